//! The fields of a message, which stay readable after it has arrived or been lost.

use faultline_model::MsgId;
use faultline_scene::Names;
use faultline_sim::{AnyWorld, Row, Timeline, rows};

use super::state::value;
use crate::session::{Target, use_run};
use crate::stage::Actions;
use crate::ui::*;

/// A message's heading and fields, with its actions while it's in flight.
#[component]
pub fn Message(id: MsgId) -> impl IntoView {
    let run = use_run();
    let (heading, fields) = untrack(|| run.with_timeline(|timeline| describe(timeline, &run.names(), id)))??;
    let is_in_flight =
        Memo::new(move |_| run.with_timeline(|it| it.world().receiver(id)).flatten().is_some());
    Some(view! {
        <h2 class="node-name">
            {heading}
            <span class="node-note">{move || if is_in_flight.get() { tr!("in flight") } else { tr!("not in flight") }}</span>
        </h2>
        <Show when=move || is_in_flight.get()><Actions target=Target::Msg(id)/></Show>
        {fields}
    })
}

/// Returns a message's heading and the table of its fields, replaying the run if it isn't in flight at the cursor.
pub fn describe(timeline: &Timeline, names: &Names, id: MsgId) -> Option<(String, View)> {
    let describe = |world: &dyn AnyWorld| {
        let message = world.in_flight().into_iter().find(|message| message.msg_id == id)?;
        let cast = names.rename(world.cast());
        let (from, to) = (cast.name(message.from.node), cast.name(message.to.node));
        let field = |row: Row| view! { <tr><th scope="row">{row.label}</th><td>{value(row.runs)}</td></tr> };
        let fields = rows(None, &world.payload(id)?, &cast).into_iter().map(field).collect_view();
        Some((
            tr!("{kind} from {from} to {to}", kind = message.kind),
            view! { <table class="state"><tbody>{fields}</tbody></table> },
        ))
    };
    describe(timeline.world()).or_else(|| {
        let mut events = timeline.events().numbered().filter(|(_, event)| event.msg_id == Some(id));
        events.find_map(|(number, _)| describe(&*timeline.world_after(number - 1)))
    })
}
