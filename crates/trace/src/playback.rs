//! Presents a log as a read-only run, so that the app's existing views can display it.

use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_i18n::tr;
use faultline_model::{Cast, Clock, Metadata, MsgId, NodeId, OpForm, Time};
use faultline_sim::{
    Action, ActionError, AnnotationRecord, AnyWorld, Event, EventKind, Load, Measurement, Narration,
    NodeView, Operation, PendingTimer, Scenario, Timeline, Tree, VerdictView, WorldView,
};

use crate::log::{Log, LogEvent};

/// The protocol slug in the scenario of a log's timeline.
pub const LOG_SLUG: &str = "log";

const METADATA: Metadata = Metadata {
    slug: LOG_SLUG,
    name: "Recorded log",
    claim: "The events that a real system logged.",
    source: "",
    default_servers: 0,
    rules: &[],
};

/// The kind of a message whose type is unknown.
pub(crate) const MESSAGE_LABEL: &str = "message";

/// A world that replays a log.
#[derive(Clone)]
struct Playback {
    recording: Rc<Recording>,
    /// The number of events replayed so far.
    cursor: u32,
}

/// The contents of a log, in the simulator's terms.
#[derive(Default)]
pub(crate) struct Recording {
    pub cast: Cast,
    /// The events. Their times strictly increase, so a time identifies an event.
    pub events: Vec<Event>,
    /// The description of each event. The headline is the diagram's label for it or its message, and may be empty.
    pub narrations: Vec<Narration>,
}

/// Converts a log into a timeline with its cursor at the start.
pub fn to_timeline(log: Log) -> Timeline {
    Recording::new(log).into_timeline(BTreeMap::new())
}

impl Recording {
    /// Returns a timeline with its cursor at the start. `partitions` has the groups of each partition, by event
    /// number, because the views look for them in the timeline's interventions.
    pub fn into_timeline(self, mut partitions: BTreeMap<u32, Action>) -> Timeline {
        let event_count = self.events.len() as u32;
        let scenario = Scenario { protocol: LOG_SLUG.to_owned(), ..Scenario::default() };
        let mut timeline =
            Timeline::new(scenario, Box::new(Playback { recording: Rc::new(self), cursor: 0 }));
        for number in 1..=event_count {
            if partitions.remove(&number).is_none_or(|action| timeline.act(action).is_err()) {
                timeline.step();
            }
        }
        timeline.seek(0);
        timeline
    }

    fn new(log: Log) -> Recording {
        let Log { hosts, events: log_events, .. } = log;
        let cast = hosts.iter().fold(Cast::default(), |cast, host| cast.with_node(host, "host"));
        let mut recording = Recording { cast, ..Recording::default() };
        // The timeline's event number for each log event.
        let mut numbers = Vec::with_capacity(log_events.len());
        let event_hosts: Vec<u16> = log_events.iter().map(|event| event.host).collect();
        for LogEvent { host, line, text, senders, .. } in log_events {
            let node = NodeId(host);
            // A timeline event delivers one message, so any additional senders get synthetic events.
            let (last, earlier) =
                senders.split_last().map_or((None, &[][..]), |(last, earlier)| (Some(last), earlier));
            let sender = |from: u32| (NodeId(event_hosts[from as usize]), numbers[from as usize]);
            for &from in earlier {
                let (peer, cause) = sender(from);
                let text = tr!("receives an unlogged message from {peer}", peer = recording.cast.name(peer));
                recording.push(node, Some((peer, cause)), line, text);
            }
            recording.push(node, last.map(|&from| sender(from)), line, text);
            numbers.push(recording.events.len() as u32);
        }
        recording
    }

    /// Appends an event. `received` is the sender and its send event, if this is a delivery.
    fn push(&mut self, node: NodeId, received: Option<(NodeId, u32)>, line: u32, text: String) {
        let number = self.events.len() as u32 + 1;
        let event = Event::new(Time(u64::from(number)), EventKind::Fired, node);
        self.events.push(match received {
            None => event,
            Some((peer, cause)) => {
                let (peer, msg_id) = (Some(peer), Some(MsgId(number)));
                Event { kind: EventKind::Delivered, peer, msg_id, cause, variant: MESSAGE_LABEL, ..event }
            }
        });
        let text = format!("{}: {text}", self.cast.name(node));
        self.narrations.push(Narration { text, source: format!("line {line}"), ..Narration::default() });
    }
}

impl AnyWorld for Playback {
    fn metadata(&self) -> &'static Metadata {
        &METADATA
    }
    fn cast(&self) -> &Cast {
        &self.recording.cast
    }
    fn now(&self) -> Time {
        self.recording.events[..self.cursor as usize].last().map_or(Time::ZERO, |event| event.at)
    }
    fn event_count(&self) -> u32 {
        self.cursor
    }
    fn digest(&self) -> u64 {
        0
    }
    fn view(&self) -> WorldView {
        WorldView { time: self.now(), event: self.cursor, ..WorldView::default() }
    }
    fn observables(&self) -> Vec<faultline_model::Observable> {
        vec![]
    }
    fn step(&mut self) -> Option<Event> {
        let event = self.recording.events.get(self.cursor as usize).copied()?;
        self.cursor += 1;
        Some(event)
    }
    fn next_due(&mut self) -> Option<Time> {
        self.recording.events.get(self.cursor as usize).map(|event| event.at)
    }
    fn narrate(&self, event: &Event, _: Option<&Action>) -> Narration {
        let index = self.recording.events.partition_point(|other| other.at < event.at);
        self.recording.narrations.get(index).cloned().unwrap_or_default()
    }
    fn fork(&self) -> Box<dyn AnyWorld> {
        Box::new(self.clone())
    }
    fn fork_for_search(&self) -> Box<dyn AnyWorld> {
        self.fork()
    }
    fn apply(&mut self, action: &Action) -> Result<Event, ActionError> {
        let next = self.recording.events.get(self.cursor as usize).map(|event| event.kind);
        let is_recorded = matches!((action, next), (Action::Partition(_), Some(EventKind::Partitioned)));
        let event = if is_recorded { self.step() } else { None };
        event.ok_or_else(|| ActionError(tr!("a recorded log can't be changed").to_owned()))
    }

    // A log has no node state, client operations, timers or properties.
    fn wait(&mut self, _: Time) {}
    fn node(&self, _: NodeId) -> Option<NodeView> {
        None
    }
    fn forms(&self, _: NodeId) -> Vec<OpForm> {
        vec![]
    }
    fn clock(&self, _: NodeId) -> Option<Clock> {
        None
    }
    fn node_state(&self, _: NodeId) -> Option<Tree> {
        None
    }
    fn payload(&self, _: MsgId) -> Option<Tree> {
        None
    }
    fn history_from(&self, _: usize) -> Vec<Operation> {
        vec![]
    }
    fn verdicts(&self) -> Vec<VerdictView> {
        vec![]
    }
    fn load(&self) -> Load {
        Load::default()
    }
    fn measurements(&self) -> &[Measurement] {
        &[]
    }
    fn annotations(&self) -> &[AnnotationRecord] {
        &[]
    }
    fn has_link(&self, _: NodeId, _: NodeId) -> bool {
        false
    }
    fn enabled(&self) -> Vec<Action> {
        vec![]
    }
    fn violation(&self, _: Option<&str>) -> Option<&'static str> {
        None
    }
    fn interchangeable(&self) -> Vec<NodeId> {
        vec![]
    }
    fn is_symmetric_in(&self, _: &str, _: NodeId, _: NodeId) -> bool {
        false
    }
    fn set_symmetry(&mut self, _: Vec<Vec<NodeId>>) {}
    fn receiver(&self, _: MsgId) -> Option<NodeId> {
        None
    }
    fn same_observations(&self, _: &dyn AnyWorld) -> bool {
        true
    }
    fn copy_from(&mut self, _: &dyn AnyWorld) -> bool {
        false
    }
    fn collect_enabled(&self, _: &mut Vec<Action>) {}
    fn collect_timers(&self, _: &mut Vec<PendingTimer>) {}
}
