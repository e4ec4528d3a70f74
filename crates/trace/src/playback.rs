//! Presents a log as a read-only run, so that the app's existing views can display it.

use std::rc::Rc;

use faultline_i18n::tr;
use faultline_model::{Cast, Clock, Metadata, MsgId, NodeId, OpForm, Time};
use faultline_sim::{
    Action, ActionError, AnnotationRecord, AnyWorld, Event, EventKind, Load, Measurement, Narration,
    NodeView, Operation, PendingTimer, Scenario, Timeline, Tree, VerdictView, WorldView,
};

use crate::log::{Log, LogEvent};

const METADATA: Metadata = Metadata {
    slug: "log",
    name: "Recorded log",
    claim: "The events that a real system logged.",
    source: "",
    default_servers: 0,
    rules: &[],
};

/// The label of every message arrow.
const MESSAGE_LABEL: &str = "message";

/// A world that replays a log.
#[derive(Clone)]
struct Playback {
    recording: Rc<Recording>,
    /// The number of events replayed so far.
    cursor: u32,
}

struct Recording {
    cast: Cast,
    events: Vec<Event>,
    /// The line number and text of each event.
    entries: Vec<(u32, String)>,
}

/// Converts a log into a timeline with its cursor at the start.
pub fn to_timeline(log: Log) -> Timeline {
    let recording = Recording::new(log);
    let event_count = recording.events.len();
    let scenario = Scenario { protocol: METADATA.slug.to_owned(), ..Scenario::default() };
    let mut timeline =
        Timeline::new(scenario, Box::new(Playback { recording: Rc::new(recording), cursor: 0 }));
    for _ in 0..event_count {
        timeline.step();
    }
    timeline.seek(0);
    timeline
}

impl Recording {
    fn new(log: Log) -> Recording {
        let Log { hosts, events: log_events, .. } = log;
        let cast = hosts.iter().fold(Cast::default(), |cast, host| cast.with_node(host, "host"));
        let mut recording = Recording { cast, events: vec![], entries: vec![] };
        // The timeline's event number for each log event.
        let mut numbers = Vec::with_capacity(log_events.len());
        let event_hosts: Vec<u16> = log_events.iter().map(|event| event.host).collect();
        for LogEvent { host, line, text, senders } in log_events {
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
        self.entries.push((line, text));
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
        Time(u64::from(self.cursor))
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
        let entry = (event.at.0 as usize).checked_sub(1).and_then(|index| self.recording.entries.get(index));
        let Some((line, text)) = entry else { return Narration::default() };
        let host = self.recording.cast.name(event.node);
        let text = format!("{host}: {text}");
        Narration { headline: text.clone(), text, source: format!("line {line}"), ..Narration::default() }
    }
    fn fork(&self) -> Box<dyn AnyWorld> {
        Box::new(self.clone())
    }
    fn fork_for_search(&self) -> Box<dyn AnyWorld> {
        self.fork()
    }
    fn apply(&mut self, _: &Action) -> Result<Event, ActionError> {
        Err(ActionError(tr!("a recorded log can't be changed").to_owned()))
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
