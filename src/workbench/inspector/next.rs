//! A node's pending messages and timers, which the user can run in any order.

use faultline_model::{NodeId, format};
use faultline_sim::NextView;

use crate::session::{Target, use_editor, use_playback, use_run, use_selection};
use crate::ui::*;
use crate::workbench::settings::use_is_locked;

/// The maximum number of pending events listed.
const MAX_LISTED: usize = 20;

/// A collapsed list of the events that are pending at `node`, soonest first.
#[component]
pub fn Next(node: NodeId) -> impl IntoView {
    let run = use_run();
    let list = move || {
        let view = run.view();
        let pending = view.next.iter().filter(|next| next.node.node == node).take(MAX_LISTED);
        let items: Vec<View> =
            pending.map(|next| item(next, format::time_until(next.due, view.time))).collect();
        match items.is_empty() {
            true => view! { <p class="empty-state">{tr!("No pending messages or timers.")}</p> },
            false => view! { <ol class="next">{items}</ol> },
        }
    };
    view! { <details class="fold"><summary>{tr!("Next on this node")}</summary>{list}</details> }
}

fn item(next: &NextView, due: String) -> View {
    let (run, playback) = (use_run(), use_playback());
    let (editor, selection) = (use_editor(), use_selection());
    let action = next.action.clone();
    let target = next.msg_id.map_or(Target::Node(next.node.node), Target::Msg);
    let text = run.names().in_text(&next.text);
    let name = tr!("Run now: {event}", event = text);
    let run = move |_| {
        playback.pause();
        editor.act_or_warn(action.clone());
    };
    view! {
        <li
            on:mouseenter=move |_| selection.highlight(Some(target.clone()))
            on:mouseleave=move |_| selection.highlight(None)
        >
            <span class="next-text">{text}<span class="next-due">{due}</span></span>
            <button type="button" class="chip" disabled=use_is_locked() aria-label=name on:click=run>{tr!("Run now")}</button>
        </li>
    }
}
