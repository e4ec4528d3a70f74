//! The inspector: what a node holds and why, what is under way, what comes next, what is checked,
//! what has happened, and how it went.
//!
//! It reads the session and knows no protocol: state arrives as rows, events as sentences.

mod event_list;
mod lives;
mod messages;
mod next;
mod past;
mod scroll;
mod state;
mod why;

use std::rc::Rc;

use faultline_chunk::chunk;

use crate::checks;
use crate::session::{Session, Target, use_session};
use crate::ui::*;
use crate::widgets::{LazyPane, Tabs, lazy, tab_id};

pub use scroll::visible;

chunk! { panes: fn show_state() -> LazyPane { Rc::new(|| view! { <state::State/> }) } }
chunk! { rooms: fn show_messages() -> LazyPane { Rc::new(|| view! { <messages::Messages/> }) } }
chunk! { rooms: fn show_next() -> LazyPane { Rc::new(|| view! { <next::Next/> }) } }
chunk! { rooms: fn show_events() -> LazyPane { Rc::new(|| view! { <event_list::EventList/> }) } }
chunk! { rooms: fn show_why() -> LazyPane { Rc::new(|| view! { <why::Why/> }) } }

/// The panels.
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

    fn name(self) -> &'static str {
        match self {
            Tab::State => "State",
            Tab::Messages => "Messages",
            Tab::Next => "Next",
            Tab::Checks => "Checks",
            Tab::Events => "Events",
            Tab::Why => "Why",
            Tab::Charts => "Charts",
        }
    }

    fn place(self) -> usize {
        Tab::ALL.iter().position(|tab| *tab == self).unwrap_or(0)
    }
}

/// The tab that is shown: the one that somebody chose last, or that of what was selected since.
#[derive(Clone, Debug, PartialEq)]
struct TabChoice {
    tab: Tab,
    /// Which choice of a tab it knows of.
    choice: u32,
    selected: Option<Target>,
}

impl TabChoice {
    fn next(before: Option<&TabChoice>, (choice, tab): (u32, Tab), selected: Option<Target>) -> TabChoice {
        let tab = match before {
            Some(before) if before.choice == choice => match &selected {
                same if *same == before.selected => before.tab,
                Some(Target::Node(_)) => Tab::State,
                Some(Target::Msg(_)) => Tab::Messages,
                Some(Target::Event(_)) => Tab::Why,
                _ => before.tab,
            },
            _ => tab,
        };
        TabChoice { tab, choice, selected }
    }
}

/// The inspector of the session's run.
#[component]
pub fn Inspector() -> impl IntoView {
    let session = use_session();
    let choice = RwSignal::new((0, Tab::State));
    let state = Memo::new(move |before| TabChoice::next(before, choice.get(), session.selected.get()));
    let shown = Memo::new(move |_| state.with(|state| state.tab));
    let choose = move |tab: Tab| choice.update(|choice| *choice = (choice.0 + 1, tab));
    let tabs = Tabs {
        label: "What the inspector shows",
        class: "tab-strip inspector-tabs",
        prefix: "inspector",
        names: Tab::ALL.map(Tab::name).to_vec(),
        chosen: Signal::derive(move || shown.get().place()),
        choose: Callback::new(move |index: usize| choose(Tab::ALL[index])),
        badge: Callback::new(move |index: usize| badge(session, Tab::ALL[index])),
    };
    view! {
        <section class="inspector" aria-label="Inspector">
            {tabs.view()}
            <div
                class="inspector-panel"
                id="inspector-panel"
                role="tabpanel"
                tabindex="0"
                aria-labelledby=move || tab_id("inspector", shown.get().place())
                data-tab=move || shown.get().name()
            >
                {move || match shown.get() {
                    Tab::State => lazy("The state", show_state),
                    Tab::Messages => lazy("The list of messages", show_messages),
                    Tab::Next => lazy("What comes next", show_next),
                    Tab::Checks => lazy("The checks", checks::show_checks),
                    Tab::Events => lazy("The list of events", show_events),
                    Tab::Why => lazy("Why it happened", show_why),
                    Tab::Charts => lazy("The charts", crate::charts::show_charts),
                }}
            </div>
        </section>
    }
}

/// What a tab says beside its name: how many messages fly, that a check has failed.
fn badge(session: Session, tab: Tab) -> View {
    match tab {
        Tab::Messages => {
            let count = session.view().flights.len();
            (count > 0)
                .then(|| view! { <span class="tab-badge" aria-hidden="true">{count}</span> })
                .into_view()
        }
        Tab::Checks => {
            let broken = session.view().verdicts.iter().any(faultline_sim::VerdictView::broken);
            broken.then(|| view! { <span class="tab-badge bad" aria-hidden="true">"✕"</span> }).into_view()
        }
        _ => ().into_view(),
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::{MsgId, NodeId};

    use super::*;

    #[test]
    fn a_new_selection_leads_to_its_panel_and_a_choice_of_tab_holds_until_then() {
        let node = |index: u16| Some(Target::Node(NodeId(index)));
        let first = TabChoice::next(None, (0, Tab::State), node(1));
        let chosen = TabChoice::next(Some(&first), (1, Tab::Events), node(1));
        assert_eq!(chosen.tab, Tab::Events);
        let after = |selected: Option<Target>| TabChoice::next(Some(&chosen), (1, Tab::Events), selected);
        assert_eq!(after(node(1)).tab, Tab::Events);
        assert_eq!(after(node(2)).tab, Tab::State);
        assert_eq!(after(Some(Target::Msg(MsgId(2)))).tab, Tab::Messages);
        assert_eq!(after(Some(Target::Event(41))).tab, Tab::Why);
        assert_eq!(after(Some(Target::Link(NodeId(0), NodeId(2)))).tab, Tab::Events);
        assert_eq!(after(None).tab, Tab::Events);
        // What was selected when the tab was chosen leads to its own panel, too, when it is selected again.
        let away = after(Some(Target::Event(41)));
        assert_eq!(TabChoice::next(Some(&away), (1, Tab::Events), node(1)).tab, Tab::State);
    }
}
