//! The switch between a lesson's step and the sandbox's view of its run.

use crate::session::{Feature, ViewMode, use_restrictions, use_view_mode};
use crate::ui::widgets::{Icon, LazyPane, PaneFuture, focus_on, spawn_eager};
use crate::ui::*;

/// Opens and closes Details. The lesson supplies its contents.
#[derive(Clone, Copy)]
pub struct Details {
    mode: ViewMode,
    is_allowed: bool,
    /// Downloads the view, once the page has a lesson.
    fetch: RwSignal<Option<Callback<(), PaneFuture>>>,
    /// The view, while it's open.
    pane: RwSignal<Option<LazyPane>>,
}

pub fn use_details() -> Details {
    expect_context()
}

impl Details {
    pub(super) fn provide() {
        provide_context(Details {
            mode: use_view_mode(),
            is_allowed: !use_restrictions().disables(Feature::Details),
            fetch: RwSignal::new(None),
            pane: RwSignal::new(None),
        });
    }

    /// Sets the function that downloads the view.
    pub fn offer(self, fetch: impl Fn() -> PaneFuture + 'static) {
        self.fetch.set(Some(Callback::new(move |()| fetch())));
    }

    /// Returns `true` if the page has Details, and the URL allows it.
    pub fn is_available(self) -> bool {
        self.is_allowed && self.fetch.with(Option::is_some)
    }

    /// Closes the view, or opens it once it has loaded. Until then, the step stays on the screen.
    pub fn toggle(self) {
        match self.fetch.get_untracked() {
            Some(fetch) if self.pane.with_untracked(Option::is_none) => spawn_eager(Box::pin(async move {
                match fetch.run(()).await {
                    Ok(pane) => self.show(Some(pane)),
                    Err(reason) => notify(
                        Severity::Warning,
                        tr!("{name} could not be loaded: {reason}.", name = tr!("The sandbox")),
                    ),
                }
            })),
            _ => self.close(),
        }
    }

    pub fn close(self) {
        self.show(None);
    }

    fn show(self, pane: Option<LazyPane>) {
        let is_open = pane.is_some();
        if self.pane.with_untracked(Option::is_some) != is_open {
            self.pane.set(pane);
            self.mode.set_details(is_open);
            // Each view has a button of its own.
            request_animation_frame(|| _ = focus_on("button.details"));
        }
    }

    /// Renders the view while it's open.
    pub fn view(self) -> View {
        (move || self.pane.get().map(|pane| untrack(&*pane))).into_view()
    }

    /// Renders the button that opens and closes the view.
    pub fn button(self) -> View {
        view! {
            <button
                type="button" class="btn quiet details" aria-label=tr!("Details") title=tr!("Explore this run in the sandbox (W)")
                hidden=use_restrictions().hidden.contains(&Feature::Details) disabled=move || !self.is_available()
                aria-pressed=move || self.mode.shows_details().to_string() on:click=move |_| self.toggle()
            >
                {Icon::Sliders.view()}<span class="word">{tr!("Details")}</span>
            </button>
        }
    }
}
