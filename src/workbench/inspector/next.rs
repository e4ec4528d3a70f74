//! A node's pending messages and timers, which the user can run in any order.

use faultline_model::{NodeId, format};
use faultline_sim::NextView;

use crate::session::{Session, Target};
use crate::ui::*;

/// The maximum number of pending events listed.
const MAX_LISTED: usize = 20;

/// A collapsed list of the events that are pending at `node`, soonest first.
#[component]
pub fn Next(session: Session, node: Memo<Option<NodeId>>) -> impl IntoView {
    let list = move || {
        let view = session.view();
        let pending = view.next.iter().filter(|next| Some(next.node.node) == node.get()).take(MAX_LISTED);
        let items: Vec<View> =
            pending.map(|next| item(session, next, format::time_until(next.due, view.time))).collect();
        match items.is_empty() {
            true => view! { <p class="empty-state">{tr!("No pending messages or timers.")}</p> },
            false => view! { <ol class="next">{items}</ol> },
        }
    };
    view! { <details class="as-table"><summary>{tr!("Next on this node")}</summary>{list}</details> }
}

fn item(session: Session, next: &NextView, due: String) -> View {
    let action = next.action.clone();
    let target = next.msg_id.map_or(Target::Node(next.node.node), Target::Msg);
    let text = session.names.read().in_text(&next.text);
    let name = tr!("Run now: {event}", event = text);
    let run = move |_| {
        session.pause();
        session.act_or_warn(action.clone());
    };
    view! {
        <li
            on:mouseenter=move |_| session.highlighted.set(Some(target.clone()))
            on:mouseleave=move |_| session.highlighted.set(None)
        >
            <span class="next-text">{text}<span class="next-due">{due}</span></span>
            <button type="button" class="chip" aria-label=name on:click=run>{tr!("Run now")}</button>
        </li>
    }
}
