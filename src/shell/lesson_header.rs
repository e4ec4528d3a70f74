//! The lesson header: a link to the home page, the title, the step navigation, the Details toggle and the More menu.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_chunk::chunk;
use faultline_player::Navigation;

use super::sheets::Sheet;
use super::{Heading, use_details};
use crate::platform::language::translate_in_context;
use crate::platform::location::collection;
use crate::session::{Feature, use_controller, use_current_lesson, use_restrictions, use_view_mode};
use crate::ui::widgets::{Icon, LazyPane, MenuBox, deferred, focus_on, use_theme};
use crate::ui::*;

#[component]
pub fn LessonHeader(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> impl IntoView {
    let (controller, current_lesson) = (use_controller(), use_current_lesson());
    let title = move || heading.with(|heading| heading.title.clone());
    let hook = move || current_lesson.status().map(|lesson| lesson.hook.clone());
    let progress =
        Memo::new(move |_| current_lesson.status().map_or((1, 1), |lesson| (lesson.step, lesson.steps)));
    let (index, index_label) = match collection() {
        Some("puzzles") => ("puzzles/", tr!("All puzzles")),
        Some(_) => ("incidents/", tr!("All incidents")),
        None => ("./", tr!("All lessons")),
    };
    let bars = move || {
        let (step, steps) = progress.get();
        (1..=steps).map(|number| view! { <i class:on=number <= step></i> }).collect_view()
    };
    view! {
        <header class="top lesson-header">
            <a class="btn square quiet" href=index aria-label=index_label title=index_label>{Icon::Back.view()}</a>
            <p class="top-title"><b>{title}</b>" "<span>{hook}</span></p>
            <div class="step-nav">
                <button
                    type="button" class="btn quiet" aria-label=tr!("Previous step") title=tr!("Previous step")
                    disabled=move || progress.get().0 == 1 on:click=move |_| _ = controller.send(Navigation::Back)
                >
                    {Icon::Back.view()}
                </button>
                <div
                    class="steps" class:single=move || progress.get().1 < 2 role="progressbar"
                    aria-label=move || tr!("Step {step} of {total}", step = progress.get().0, total = progress.get().1)
                    aria-valuemin="0" aria-valuemax=move || progress.get().1 aria-valuenow=move || progress.get().0
                >
                    {bars}
                </div>
            </div>
            {use_details().button()}
            <More heading sheet/>
        </header>
    }
}

/// The label, icon and action of an item in the More menu.
pub type MenuItem = (&'static str, Icon, Callback<()>);

/// The overflow menu and its button.
#[component]
pub fn More(
    heading: Signal<Heading>,
    sheet: RwSignal<Option<Sheet>>,
    /// The page's own items, which come first.
    #[prop(default = None)]
    own: Option<Signal<Vec<MenuItem>>>,
) -> impl IntoView {
    let open = RwSignal::new(false);
    let menu = move || open.get().then(|| deferred(move || load_menu(heading, sheet, own, open)));
    view! {
        <div class="more-menu-anchor">
            <button
                type="button" class="btn square quiet more" aria-label=tr!("More") title=tr!("More") aria-haspopup="menu"
                aria-expanded=move || open.get().to_string() on:click=move |_| open.update(|open| *open = !*open)
            >
                {Icon::More.view()}
            </button>
            {menu}
        </div>
    }
}

chunk! {
    extras: fn load_menu(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>, own: Option<Signal<Vec<MenuItem>>>, open: RwSignal<bool>) -> LazyPane {
        Rc::new(move || menu(heading, sheet, own, open))
    }
}

fn menu(
    heading: Signal<Heading>,
    sheet: RwSignal<Option<Sheet>>,
    own: Option<Signal<Vec<MenuItem>>>,
    open: RwSignal<bool>,
) -> View {
    let (mode, theme, details) = (use_view_mode(), use_theme(), use_details());
    let can_share = !use_restrictions().disables(Feature::Share);
    let close = move |restore_focus: bool| {
        open.set(false);
        if restore_focus {
            focus_on(".top .more");
        }
    };
    let show = move |target: Sheet| {
        close(true);
        sheet.set(Some(target));
    };
    let item = move |label: &'static str, icon: Icon, on_click: Callback<()>| {
        view! {
            <button class="menu-item" role="menuitem" tabindex="-1" aria-label=label on:click=move |_| on_click.run(())>
                {icon.view()}<span>{label}</span>
            </button>
        }
    };
    let own = own.into_iter().flat_map(|own| own.get_untracked()).map(|(label, icon, action)| {
        let choose = move |()| {
            close(true);
            action.run(());
        };
        item(label, icon, Callback::new(choose))
    });
    let present = move |()| {
        details.close();
        mode.set_presenting(true);
    };
    let sandbox_link = move || {
        let slug = heading.with_untracked(|heading| heading.sandbox.clone());
        slug.filter(|slug| catalog::find(slug).is_ok()).map(|slug| {
            view! {
                <a class="menu-item" role="menuitem" tabindex="-1" href=format!("sandbox/{slug}/")>
                    {Icon::Flask.view()}<span>{tr!("Sandbox")}</span>
                </a>
            }
        })
    };
    view! {
        <MenuBox label=tr!("More") style=Signal::stored(String::new()) dialog=Signal::stored(false) close=close>
            {own.collect_view()}
            {can_share.then(|| item(tr!("Share"), Icon::Share, Callback::new(move |()| show(Sheet::Share))))}
            {heading.with_untracked(|heading| can_share && heading.embed.is_some())
                .then(|| item(tr!("Embed"), Icon::Embed, Callback::new(move |()| show(Sheet::Embed))))}
            {sandbox_link()}
            {item(tr!("Present"), Icon::Present, Callback::new(present))}
            {item(tr!("Theme"), untrack(|| theme.icon()), Callback::new(move |()| theme.cycle()))}
            {item(translate_in_context(msg!("keyboard|Keys")), Icon::Help, Callback::new(move |()| show(Sheet::Keys)))}
        </MenuBox>
    }
}
