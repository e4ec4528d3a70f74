//! The inspector, a tabbed pane for state, events, checks and charts.
//!
//! It is protocol-independent: the session provides state as table rows and events as narrated text.

mod event_list;
mod next;
mod scroll;
mod state;
mod why;

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_sim::VerdictView;
pub use scroll::visible_rows;

use crate::session::{Target, use_run, use_selection};
use crate::ui::widgets::{LazyPane, Tabs, lazy, tab_id};
use crate::ui::*;
use crate::workbench::checks;

chunk! { panes: fn load_state() -> LazyPane { Rc::new(|| view! { <state::State/> }) } }
chunk! { panels: fn load_events() -> LazyPane { Rc::new(|| view! { <event_list::Events/> }) } }

/// The inspector's tabs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tab {
    State,
    Events,
    Checks,
    Charts,
}

impl Tab {
    const ALL: [Tab; 4] = [Tab::State, Tab::Events, Tab::Checks, Tab::Charts];

    /// Returns the untranslated name.
    fn name(self) -> &'static str {
        match self {
            Tab::State => msg!("State"),
            Tab::Events => msg!("Events"),
            Tab::Checks => msg!("Checks"),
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
                Some(Target::Node(_) | Target::Msg(_)) => Tab::State,
                Some(Target::Event(_)) => Tab::Events,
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
    let selection = use_selection();
    let last_click = RwSignal::new((0, Tab::State));
    let state = Memo::new(move |previous| ActiveTab::next(previous, last_click.get(), selection.selected()));
    let active = Memo::new(move |_| state.with(|state| state.tab));
    let select_tab = move |tab: Tab| last_click.update(|click| *click = (click.0 + 1, tab));
    let tabs = Tabs {
        label: tr!("Inspector panels"),
        class: "tab-strip inspector-tabs",
        prefix: "inspector",
        names: Tab::ALL.map(|tab| translate(tab.name())).to_vec(),
        selected: Signal::derive(move || active.get().index()),
        on_select: Callback::new(move |index: usize| select_tab(Tab::ALL[index])),
        badge: Callback::new(move |index: usize| badge(Tab::ALL[index])),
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
            >
                {move || match active.get() {
                    Tab::State => lazy(tr!("The state panel"), load_state),
                    Tab::Events => lazy(tr!("The event list"), load_events),
                    Tab::Checks => lazy(tr!("The checks panel"), checks::load_checks),
                    Tab::Charts => lazy(tr!("The charts panel"), crate::workbench::charts::load_charts),
                }}
            </div>
        </section>
    }
}

/// Renders a cross on the Checks tab while a property is violated.
fn badge(tab: Tab) -> View {
    let run = use_run();
    let is_violated = tab == Tab::Checks && run.view().verdicts.iter().any(VerdictView::is_violated);
    is_violated.then(|| view! { <span class="tab-badge" aria-hidden="true">"✕"</span> }).into_view()
}

#[cfg(test)]
mod tests {
    use faultline_model::{MsgId, NodeId};

    use super::*;

    #[test]
    fn clicked_tab_stays_until_selection_changes() {
        let node = |index: u16| Some(Target::Node(NodeId(index)));
        let first = ActiveTab::next(None, (0, Tab::State), node(1));
        let clicked = ActiveTab::next(Some(&first), (1, Tab::Checks), node(1));
        assert_eq!(clicked.tab, Tab::Checks);
        let after = |selected: Option<Target>| ActiveTab::next(Some(&clicked), (1, Tab::Checks), selected);
        assert_eq!(after(node(1)).tab, Tab::Checks);
        assert_eq!(after(node(2)).tab, Tab::State);
        assert_eq!(after(Some(Target::Msg(MsgId(2)))).tab, Tab::State);
        assert_eq!(after(Some(Target::Event(41))).tab, Tab::Events);
        assert_eq!(after(Some(Target::Link(NodeId(0), NodeId(2)))).tab, Tab::Checks);
        assert_eq!(after(None).tab, Tab::Checks);
        // Reselecting the target that was selected at the time of the click also switches tabs.
        let switched = after(Some(Target::Event(41)));
        assert_eq!(ActiveTab::next(Some(&switched), (1, Tab::Checks), node(1)).tab, Tab::State);
    }
}
