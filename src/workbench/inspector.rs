//! The inspector, a tabbed pane for node state, messages, pending events, checks, causes and charts.
//!
//! It is protocol-independent: the session provides state as table rows and events as narrated text.

mod event_list;
mod lifecycle;
mod messages;
mod next;
mod provenance;
mod scroll;
mod state;
mod why;

use std::rc::Rc;

use faultline_chunk::chunk;
pub use scroll::visible_rows;

use crate::session::{Session, Target, use_session};
use crate::ui::widgets::{LazyPane, Tabs, lazy, tab_id};
use crate::ui::*;
use crate::workbench::checks;

chunk! { panes: fn load_state() -> LazyPane { Rc::new(|| view! { <state::State/> }) } }
chunk! { panels: fn load_messages() -> LazyPane { Rc::new(|| view! { <messages::Messages/> }) } }
chunk! { panels: fn load_next() -> LazyPane { Rc::new(|| view! { <next::Next/> }) } }
chunk! { panels: fn load_events() -> LazyPane { Rc::new(|| view! { <event_list::EventList/> }) } }
chunk! { panels: fn load_why() -> LazyPane { Rc::new(|| view! { <why::Why/> }) } }

/// The inspector's tabs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tab {
    State,
    Messages,
    Next,
    Checks,
    Events,
    Why,
    Charts,
}

impl Tab {
    const ALL: [Tab; 7] =
        [Tab::State, Tab::Messages, Tab::Next, Tab::Checks, Tab::Events, Tab::Why, Tab::Charts];

    /// Returns the untranslated name, which is also the panel's `data-tab` attribute.
    fn name(self) -> &'static str {
        match self {
            Tab::State => msg!("State"),
            Tab::Messages => msg!("Messages"),
            Tab::Next => msg!("Next"),
            Tab::Checks => msg!("Checks"),
            Tab::Events => msg!("Events"),
            Tab::Why => msg!("Why"),
            Tab::Charts => msg!("Charts"),
        }
    }

    fn index(self) -> usize {
        Tab::ALL.iter().position(|tab| *tab == self).unwrap_or(0)
    }
}

/// The active tab, determined by the latest tab click or selection change, whichever is more recent.
#[derive(Clone, Debug, PartialEq)]
struct ActiveTab {
    tab: Tab,
    /// The number of tab clicks so far, used to detect a new one.
    click_count: u32,
    selected: Option<Target>,
}

impl ActiveTab {
    fn next(
        previous: Option<&ActiveTab>,
        (click_count, tab): (u32, Tab),
        selected: Option<Target>,
    ) -> ActiveTab {
        let tab = match previous {
            Some(previous) if previous.click_count == click_count => match &selected {
                target if *target == previous.selected => previous.tab,
                Some(Target::Node(_)) => Tab::State,
                Some(Target::Msg(_)) => Tab::Messages,
                Some(Target::Event(_)) => Tab::Why,
                _ => previous.tab,
            },
            _ => tab,
        };
        ActiveTab { tab, click_count, selected }
    }
}

/// The inspector pane for the current session.
#[component]
pub fn Inspector() -> impl IntoView {
    let session = use_session();
    let last_click = RwSignal::new((0, Tab::State));
    let state =
        Memo::new(move |previous| ActiveTab::next(previous, last_click.get(), session.selected.get()));
    let active = Memo::new(move |_| state.with(|state| state.tab));
    let select_tab = move |tab: Tab| last_click.update(|click| *click = (click.0 + 1, tab));
    let tabs = Tabs {
        label: tr!("Inspector panels"),
        class: "tab-strip inspector-tabs",
        prefix: "inspector",
        names: Tab::ALL.map(|tab| translate(tab.name())).to_vec(),
        selected: Signal::derive(move || active.get().index()),
        on_select: Callback::new(move |index: usize| select_tab(Tab::ALL[index])),
        badge: Callback::new(move |index: usize| badge(session, Tab::ALL[index])),
    };
    view! {
        <section class="inspector" aria-label=tr!("Inspector")>
            {tabs.view()}
            <div
                class="inspector-panel"
                id="inspector-panel"
                role="tabpanel"
                tabindex="0"
                aria-labelledby=move || tab_id("inspector", active.get().index())
                data-tab=move || active.get().name()
            >
                {move || match active.get() {
                    Tab::State => lazy(tr!("The state panel"), load_state),
                    Tab::Messages => lazy(tr!("The message list"), load_messages),
                    Tab::Next => lazy(tr!("The list of pending events"), load_next),
                    Tab::Checks => lazy(tr!("The checks panel"), checks::load_checks),
                    Tab::Events => lazy(tr!("The event list"), load_events),
                    Tab::Why => lazy(tr!("The explanation"), load_why),
                    Tab::Charts => lazy(tr!("The charts panel"), crate::workbench::charts::load_charts),
                }}
            </div>
        </section>
    }
}

/// Renders a tab's badge: the number of in-flight messages, or a cross if a property is violated.
fn badge(session: Session, tab: Tab) -> View {
    match tab {
        Tab::Messages => {
            let count = session.view().in_flight.len();
            (count > 0)
                .then(|| view! { <span class="tab-badge" aria-hidden="true">{count}</span> })
                .into_view()
        }
        Tab::Checks => {
            let violated = session.view().verdicts.iter().any(faultline_sim::VerdictView::is_violated);
            violated.then(|| view! { <span class="tab-badge bad" aria-hidden="true">"✕"</span> }).into_view()
        }
        _ => ().into_view(),
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::{MsgId, NodeId};

    use super::*;

    #[test]
    fn clicked_tab_stays_until_selection_changes() {
        let node = |index: u16| Some(Target::Node(NodeId(index)));
        let first = ActiveTab::next(None, (0, Tab::State), node(1));
        let clicked = ActiveTab::next(Some(&first), (1, Tab::Events), node(1));
        assert_eq!(clicked.tab, Tab::Events);
        let after = |selected: Option<Target>| ActiveTab::next(Some(&clicked), (1, Tab::Events), selected);
        assert_eq!(after(node(1)).tab, Tab::Events);
        assert_eq!(after(node(2)).tab, Tab::State);
        assert_eq!(after(Some(Target::Msg(MsgId(2)))).tab, Tab::Messages);
        assert_eq!(after(Some(Target::Event(41))).tab, Tab::Why);
        assert_eq!(after(Some(Target::Link(NodeId(0), NodeId(2)))).tab, Tab::Events);
        assert_eq!(after(None).tab, Tab::Events);
        // Reselecting the target that was selected at the time of the click also switches tabs.
        let switched = after(Some(Target::Event(41)));
        assert_eq!(ActiveTab::next(Some(&switched), (1, Tab::Events), node(1)).tab, Tab::State);
    }
}
