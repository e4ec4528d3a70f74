//! The facts that a sequence diagram needs and the event log omits: each message's label, which events are only
//! heartbeats, and when a node changes its role. They come from replaying the run once.

use std::collections::{BTreeMap, BTreeSet};

use faultline_course::Labels;
use faultline_model::{MsgId, NodeId, Prominence};
use faultline_sim::{AnyWorld, Event, EventKind, Loss, Replayer, Timeline};

/// Messages go unlabeled while more than this many are in flight, since listing them at every event is slow.
const MAX_IN_FLIGHT: usize = 100;

struct Message {
    label: String,
    /// The number of the event that sent it.
    cause: u32,
    is_heartbeat: bool,
    /// Whether it repeats the last message that failed to reach its receiver.
    is_retry: bool,
}

/// The annotations of the current branch.
#[derive(Default)]
pub struct Sequence {
    replayer: Option<Replayer>,
    labels: Labels,
    messages: BTreeMap<MsgId, Message>,
    /// The label of the last message on each link that is cut or leads to a crashed node.
    undeliverable: BTreeMap<(NodeId, NodeId), String>,
    /// The events that only keep the system alive.
    routine: BTreeSet<u32>,
    roles: BTreeMap<NodeId, String>,
    /// The new role of the node of each event that changed it.
    role_changes: BTreeMap<u32, String>,
}

impl Sequence {
    /// Replays the timeline's new events, starting over if it has diverged or the labels have changed.
    pub fn sync(&mut self, timeline: &Timeline, labels: &Labels) {
        let start = timeline.start();
        let is_usable = |it: &Replayer| {
            it.is_prefix_of(timeline) && it.world().event_count() >= start && self.labels == *labels
        };
        let mut replayer = self.replayer.take().filter(is_usable).unwrap_or_else(|| {
            let replayer = Replayer::skipping_forgotten(timeline);
            let roles = replayer
                .world()
                .stage_view()
                .nodes
                .iter()
                .map(|node| (node.node, node.role.clone()))
                .collect();
            *self = Sequence { labels: labels.clone(), roles, ..Sequence::default() };
            self.record_messages(replayer.world());
            replayer
        });
        while let Some(event) = replayer.step(timeline) {
            self.record(&event, replayer.world());
        }
        self.replayer = Some(replayer);
        if self.messages.first_key_value().is_some_and(|(_, oldest)| oldest.cause < start) {
            self.messages.retain(|_, message| message.cause >= start);
            self.routine.retain(|event| *event > start);
            self.role_changes.retain(|event, _| *event > start);
        }
    }

    pub fn label(&self, id: MsgId) -> Option<&str> {
        self.messages.get(&id).map(|message| message.label.as_str())
    }

    /// Returns `true` for a heartbeat, and for a retry that will probably be lost like the last.
    pub fn is_routine_message(&self, id: MsgId) -> bool {
        self.messages.get(&id).is_some_and(|message| message.is_heartbeat || message.is_retry)
    }

    /// Returns `true` if an event handles and sends only routine messages, and changes no role.
    pub fn is_routine(&self, event: u32) -> bool {
        self.routine.contains(&event)
    }

    /// Returns the role that an event gave its node, in the lesson's words, if that is a new one.
    pub fn new_role(&self, event: u32) -> Option<&str> {
        let role = self.role_changes.get(&event)?;
        Some(self.labels.roles.iter().find(|(term, _)| term == role).map_or(role, |(_, label)| label))
    }

    /// Records `event`, given the world after it.
    fn record(&mut self, event: &Event, world: &dyn AnyWorld) {
        let (is_routine, sends_news) = (self.record_trigger(event), self.record_messages(world));
        let role = world.node(event.node).map(|node| node.role).unwrap_or_default();
        let changes_role = self.roles.insert(event.node, role.clone()).is_some_and(|old| old != role);
        if changes_role && !matches!(event.kind, EventKind::Crashed | EventKind::Killed) {
            self.role_changes.insert(world.event_count(), role);
        } else if is_routine && !sends_news {
            self.routine.insert(world.event_count());
        }
    }

    /// Records the fate of the event's message, if any. Returns `true` if what triggered the event is routine.
    fn record_trigger(&mut self, event: &Event) -> bool {
        let Some((message, peer)) = event.msg_id.and_then(|id| self.messages.get(&id)).zip(event.peer) else {
            return matches!(event.kind, EventKind::Fired | EventKind::FireQueued | EventKind::Synced);
        };
        match event.kind {
            EventKind::Delivered | EventKind::Queued => {
                self.undeliverable.remove(&(peer, event.node));
                message.is_heartbeat
            }
            EventKind::Lost(Loss::Cut | Loss::Down) if !message.is_heartbeat => {
                self.undeliverable.insert((event.node, peer), message.label.clone());
                message.is_retry
            }
            EventKind::Lost(loss) => message.is_heartbeat && loss != Loss::Dropped,
            _ => false,
        }
    }

    /// Records the new messages in flight. Returns `true` unless all of them are known to be routine.
    fn record_messages(&mut self, world: &dyn AnyWorld) -> bool {
        if world.load().in_flight as usize > MAX_IN_FLIGHT {
            return true;
        }
        let mut has_news = false;
        for message in world.in_flight() {
            if self.messages.contains_key(&message.msg_id) {
                continue;
            }
            let label = self.labels.message_label(&message);
            // Some protocols draw their votes as pulses too, but those carry a value.
            let is_pulse = message.prominence == Prominence::Pulse && message.value.is_none();
            let is_heartbeat = is_pulse || !self.labels.is_visible(&message);
            let is_retry = self.undeliverable.get(&(message.from.node, message.to.node)) == Some(&label);
            has_news |= !is_heartbeat && !is_retry;
            self.messages
                .insert(message.msg_id, Message { label, cause: message.cause, is_heartbeat, is_retry });
        }
        has_news
    }
}
