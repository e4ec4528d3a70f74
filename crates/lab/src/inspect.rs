//! Connects a run to the source code: which handler ran, which line sent a message, and what went wrong.
//!
//! Every function returns `None` for a world that isn't the lab's. Lines count from 1, and are `None` in code that
//! a workload provides.

use std::any::Any;
use std::rc::Rc;

use faultline_model::{MsgId, NodeId};
use faultline_sim::{AnyWorld, Event, EventKind, Events, Loss, Status, Timeline, World, WorldView};

use crate::cluster::Cluster;
use crate::outcome::{Effect, Outcome};
use crate::{CodeError, Handler, Message, Node, Value, display, properties};

/// One call of a handler.
#[derive(Clone, Debug)]
pub struct Activity {
    /// The handler that ran.
    pub handler: Handler,
    /// The handler's effects, in order. Empty if it failed.
    pub actions: Vec<Action>,
    /// The lines that the handler printed with `console.log`.
    pub logs: Vec<String>,
    /// Whether `node.state` changed.
    pub changed_state: bool,
}

/// A call of the node API.
#[derive(Clone, Debug)]
pub struct Action {
    /// The effect of the call.
    pub kind: ActionKind,
    /// The line that made the call.
    pub line: Option<u32>,
}

/// The effect of an [`Action`].
#[derive(Clone, Debug)]
pub enum ActionKind {
    /// Sends this body to a node, with `node.send` or `node.reply`.
    Send(NodeId, Value),
    /// Answers a client with this body.
    Reply(Value),
    /// Emits this event.
    Emit(Value),
    /// Writes this value to disk.
    Persist(Value),
    /// Sets the timer with this name.
    SetTimer(&'static str),
    /// Clears the timer with this name.
    ClearTimer(&'static str),
}

fn lab_world(world: &dyn AnyWorld) -> Option<&World<Node>> {
    let world: &dyn Any = world;
    world.downcast_ref()
}

pub(crate) fn cluster(world: &dyn AnyWorld) -> Option<&Rc<Cluster>> {
    Some(&lab_world(world)?.state(NodeId(0)).cluster)
}

/// Returns the full result of the most recent handler call at `node`.
pub(crate) fn last_outcome(world: &dyn AnyWorld, node: NodeId) -> Option<&Rc<Outcome>> {
    lab_world(world)?.state(node).last_outcome()
}

/// Returns the handler call that `event` made, if any. `world` must be the state right after the event.
pub fn activity(world: &dyn AnyWorld, event: &Event) -> Option<Activity> {
    use EventKind::{Delivered, Fired, Invoked, Restarted, RestartedEmpty};
    matches!(event.kind, Delivered | Fired | Invoked | Restarted | RestartedEmpty)
        .then(|| last_activity(world, event.node))?
}

/// Returns the most recent handler call at `node`. At the start of a run, that's `init`.
pub fn last_activity(world: &dyn AnyWorld, node: NodeId) -> Option<Activity> {
    let outcome = last_outcome(world, node)?;
    let action = |(effect, line): &(Effect, Option<u32>)| {
        let kind = match effect {
            Effect::Send(to, message) => ActionKind::Send(*to, message.body.clone()),
            Effect::Reply(_, body) => ActionKind::Reply(body.clone()),
            Effect::Emit(event) => ActionKind::Emit(event.clone()),
            Effect::Persist(value) => ActionKind::Persist(value.clone()),
            Effect::SetTimer(timer, _) => ActionKind::SetTimer(timer.name),
            Effect::ClearTimer(timer) => ActionKind::ClearTimer(timer.name),
        };
        Action { kind, line: *line }
    };
    Some(Activity {
        handler: outcome.handler.clone()?,
        actions: outcome.effects.iter().map(action).collect(),
        logs: outcome.logs.iter().map(ToString::to_string).collect(),
        changed_state: outcome.state.is_some(),
    })
}

/// Returns a message that is in flight, which knows the line that sent it.
pub fn message(world: &dyn AnyWorld, id: MsgId) -> Option<Message> {
    let mut in_flight = lab_world(world)?.in_flight();
    in_flight.find(|(other, ..)| *other == id).map(|(.., message)| message.clone())
}

/// Returns the error behind a violated property, if the code itself failed: in a handler, a probe or an invariant.
/// The node is `None` for an invariant.
pub fn error(world: &dyn AnyWorld) -> Option<(Option<NodeId>, CodeError)> {
    lab_world(world)?.observe(properties::first_error)
}

/// Returns `true` if nothing more can happen without a client or a fault: every node is up, no link is cut, and
/// no message, write or timer is pending.
pub fn is_at_rest(world: &dyn AnyWorld) -> bool {
    lab_world(world).is_some_and(|world| world.observe(properties::is_at_rest))
}

/// Changes the cards of the crashed nodes in `view` to show what each has lost and what is on its disk. A node's
/// summary can't do that, because a node doesn't know that it's down. `events` must include those that led to `world`.
pub fn show_crashes(world: &dyn AnyWorld, events: Events<'_>, view: &mut WorldView) {
    let Some(world) = lab_world(world) else { return };
    for card in view.nodes.iter_mut().filter(|card| card.status == Status::Down) {
        let is_crash = |event: &&Event| {
            event.node == card.node && matches!(event.kind, EventKind::Crashed | EventKind::Killed)
        };
        let crash = events.until(world.event_count()).iter().rfind(is_crash);
        let node = world.state(card.node);
        // When only the process dies, its pending writes still reach the disk.
        let disk =
            if crash.is_some_and(|it| it.kind == EventKind::Killed) { &node.disk } else { &node.durable };
        card.cells = display::crashed_cells(&node.state, &node.fields, disk.as_ref());
    }
}

/// Returns the numbers of the events up to the cursor that dropped a message which is still missing, newest first.
/// That's the latest drop on each link, unless a message of the same type has arrived since.
pub fn outstanding_drops(timeline: &Timeline) -> Vec<u32> {
    let mut drops: Vec<(u32, &Event)> = vec![];
    for (number, event) in timeline.events().until(timeline.cursor()).numbered() {
        match event.kind {
            // The cut link or the crashed receiver is already on the stage.
            EventKind::Lost(Loss::Cut | Loss::Down) => {}
            EventKind::Lost(_) => {
                drops.retain(|(_, drop)| (drop.node, drop.peer) != (event.node, event.peer));
                drops.push((number, event));
            }
            EventKind::Delivered => drops.retain(|(_, drop)| {
                (Some(drop.node), drop.peer, drop.variant) != (event.peer, Some(event.node), event.variant)
            }),
            _ => {}
        }
    }
    drops.iter().rev().map(|(number, _)| *number).collect()
}
