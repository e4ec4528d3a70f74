//! The Next tab, which lists pending events and lets the user run them in any order.

use faultline_model::format;
use faultline_sim::NextView;

use crate::session::{Session, Target, use_session};
use crate::ui::*;

/// The maximum number of pending events listed.
const MAX_LISTED: usize = 80;

/// The list of pending events, soonest first.
#[component]
pub fn Next() -> impl IntoView {
    let session = use_session();
    move || {
        let view = session.view();
        if view.next.is_empty() {
            let text = tr!("No pending messages or timers. Send a client request or restart a node.");
            return view! { <p class="empty-state">{text}</p> };
        }
        let overflow = view.next.len().saturating_sub(MAX_LISTED);
        let items = view
            .next
            .iter()
            .take(MAX_LISTED)
            .map(|next| item(session, next, format::time_until(next.due, view.time)));
        view! {
            <p class="panel-lead">{tr!("Soonest first. Run them out of order to try a different schedule.")}</p>
            <ol class="next">{items.collect_view()}</ol>
            {(overflow > 0).then(|| view! { <p class="empty-state">{tr!("and {count} more", count = overflow)}</p> })}
        }
    }
}

fn item(session: Session, next: &NextView, due: String) -> View {
    let action = next.action.clone();
    let target = next.msg_id.map_or(Target::Node(next.node.node), Target::Msg);
    let name = tr!("Run now: {event}", event = next.text);
    let run = move |_| {
        session.pause();
        session.act_or_warn(action.clone());
    };
    view! {
        <li
            on:mouseenter=move |_| session.highlighted.set(Some(target.clone()))
            on:mouseleave=move |_| session.highlighted.set(None)
        >
            <span class="next-text">{next.text.clone()}<span class="next-due">{due}</span></span>
            <button type="button" class="chip" aria-label=name on:click=run>{tr!("Run now")}</button>
        </li>
    }
}
