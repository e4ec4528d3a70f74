//! What the lower pane shows of the run: the space-time diagram, the nodes' logs, the trace of a
//! request, or two branches side by side. One at a time, in the same place.

mod compare;
mod logs;
mod order;
mod plots;
mod waterfall;

use std::rc::Rc;

use faultline_check::history::History as Operations;
use faultline_chunk::chunk;

use crate::session::{Lower, Session, use_session};
use crate::spacetime::show_diagram;
use crate::stage::Stage;
use crate::ui::*;
use crate::widgets::{LazyPane, Tabs, lazy};

chunk! { rooms: fn show_logs() -> LazyPane { Rc::new(|| view! { <logs::Logs/> }) } }
chunk! { rooms: fn show_trace() -> LazyPane { Rc::new(|| view! { <waterfall::Waterfall/> }) } }
chunk! { rooms: fn show_compare() -> LazyPane { Rc::new(|| view! { <compare::Compare/> }) } }

chunk! { order: pub fn show_order() -> LazyPane { Rc::new(|| view! { <order::RunInOrder/> }) } }
chunk! {
    order: fn show_given(session: Session, history: Operations) -> LazyPane {
        Rc::new(move || order::given(session, history.clone()))
    }
}

/// The operations of a history that somebody brought, to be put into an order by hand.
pub fn in_order(session: Session, history: Operations) -> View {
    lazy("The history", move || show_given(session, history.clone()))
}

/// The stage, or in its place the operations of the run, where a lesson has them put into an order.
#[component]
pub fn StageOrHistory(
    /// Whether the stage has the bar with the faults.
    #[prop(default = true)]
    bar: bool,
) -> impl IntoView {
    let session = use_session();
    let ordered = Memo::new(move |_| !session.details.get() && session.staging.with(|staging| staging.order));
    move || match ordered.get() {
        true => lazy("The history", show_order),
        false => view! { <Stage bar/> },
    }
}

/// The lower pane: a strip of tabs and the view that is chosen.
#[component]
pub fn History() -> impl IntoView {
    let session = use_session();
    let shown = Memo::new(move |_| session.lower.get());
    let place = move || Lower::ALL.iter().position(|view| *view == shown.get()).unwrap_or(0);
    let tabs = Tabs {
        label: "Views of the run",
        class: "tab-strip lower-tabs",
        prefix: "lower",
        names: Lower::ALL.map(Lower::name).to_vec(),
        chosen: Signal::derive(place),
        choose: Callback::new(move |index: usize| session.lower.set(Lower::ALL[index])),
        badge: Callback::new(|_| ().into_view()),
    };
    view! {
        <div class="lower">
            {tabs.view()}
            <div
                class="lower-panel"
                id="lower-panel"
                role="tabpanel"
                aria-labelledby=move || format!("lower-{}", place())
            >
                {move || match shown.get() {
                    Lower::Spacetime => lazy("The diagram", show_diagram),
                    Lower::Logs => lazy("The view of the logs", show_logs),
                    Lower::Trace => lazy("The trace", show_trace),
                    Lower::Compare => lazy("The comparison", show_compare),
                }}
            </div>
        </div>
    }
}
