//! Presents a log as a read-only run, so that the app's existing views can display it.

use std::rc::Rc;

use faultline_i18n::tr;
use faultline_model::{About, Cast, Clock, MsgId, NodeId, OpForm, Time};
use faultline_sim::{
    Action, Alarm, AnnotationRecord, AnyWorld, Event, Load, Measure, NodeView, Operation, Refused, Scenario,
    Sentence, Timeline, Tree, VerdictView, What, WorldView,
};

use crate::log::{Log, LogEvent};

const ABOUT: About = About {
    slug: "log",
    name: "Recorded log",
    claim: "The events that a real system logged.",
    source: "",
    servers: 0,
    rules: &[],
};

/// The label of every message arrow.
const MESSAGE: &str = "message";

/// A world that replays a log.
#[derive(Clone)]
struct Playback {
    tape: Rc<Tape>,
    /// The number of events replayed so far.
    cursor: u32,
}

struct Tape {
    cast: Cast,
    events: Vec<Event>,
    /// The line number and text of each event.
    entries: Vec<(u32, String)>,
}

/// Converts a log into a timeline with its cursor at the start.
pub fn to_timeline(log: Log) -> Timeline {
    let tape = Tape::new(log);
    let event_count = tape.events.len();
    let scenario = Scenario { protocol: ABOUT.slug.to_owned(), ..Scenario::default() };
    let mut timeline = Timeline::new(scenario, Box::new(Playback { tape: Rc::new(tape), cursor: 0 }));
    for _ in 0..event_count {
        timeline.step();
    }
    timeline.seek(0);
    timeline
}

impl Tape {
    fn new(log: Log) -> Tape {
        let Log { hosts, events: log_events, .. } = log;
        let cast = hosts.iter().fold(Cast::default(), |cast, host| cast.one(host, "host"));
        let mut tape = Tape { cast, events: vec![], entries: vec![] };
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
                let text = tr!("receives an unlogged message from {peer}", peer = tape.cast.name(peer));
                tape.push(node, Some((peer, cause)), line, text);
            }
            tape.push(node, last.map(|&from| sender(from)), line, text);
            numbers.push(tape.events.len() as u32);
        }
        tape
    }

    /// Appends an event. `received` is the sender and its send event, if this is a delivery.
    fn push(&mut self, node: NodeId, received: Option<(NodeId, u32)>, line: u32, text: String) {
        let number = self.events.len() as u32 + 1;
        let event = Event::new(Time(u64::from(number)), What::Fired, node);
        self.events.push(match received {
            None => event,
            Some((peer, cause)) => {
                let (peer, msg) = (Some(peer), Some(MsgId(number)));
                Event { what: What::Delivered, peer, msg, cause, kind: MESSAGE, ..event }
            }
        });
        self.entries.push((line, text));
    }
}

impl AnyWorld for Playback {
    fn about(&self) -> &'static About {
        &ABOUT
    }
    fn cast(&self) -> &Cast {
        &self.tape.cast
    }
    fn now(&self) -> Time {
        Time(u64::from(self.cursor))
    }
    fn events(&self) -> u32 {
        self.cursor
    }
    fn digest(&self) -> u64 {
        0
    }
    fn view(&self) -> WorldView {
        WorldView { time: self.now(), event: self.cursor, ..WorldView::default() }
    }
    fn step(&mut self) -> Option<Event> {
        let event = self.tape.events.get(self.cursor as usize).copied()?;
        self.cursor += 1;
        Some(event)
    }
    fn next_due(&mut self) -> Option<Time> {
        self.tape.events.get(self.cursor as usize).map(|event| event.at)
    }
    fn narrate(&self, event: &Event, _: Option<&Action>) -> Sentence {
        let entries = (event.at.0 as usize).checked_sub(1).and_then(|index| self.tape.entries.get(index));
        let Some((line, text)) = entries else { return Sentence::default() };
        let host = self.tape.cast.name(event.node);
        Sentence { text: format!("{host}: {text}"), source: format!("line {line}"), ..Sentence::default() }
    }
    fn fork(&self) -> Box<dyn AnyWorld> {
        Box::new(self.clone())
    }
    fn by_hand(&self) -> Box<dyn AnyWorld> {
        self.fork()
    }
    fn apply(&mut self, _: &Action) -> Result<Event, Refused> {
        Err(Refused(tr!("a recorded log can't be changed").to_owned()))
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
    fn detail(&self, _: NodeId) -> Option<Tree> {
        None
    }
    fn payload(&self, _: MsgId) -> Option<Tree> {
        None
    }
    fn history(&self) -> Vec<Operation> {
        vec![]
    }
    fn verdicts(&self) -> Vec<VerdictView> {
        vec![]
    }
    fn load(&self) -> Load {
        Load::default()
    }
    fn measures(&self) -> &[Measure] {
        &[]
    }
    fn annotations(&self) -> &[AnnotationRecord] {
        &[]
    }
    fn linked(&self, _: NodeId, _: NodeId) -> bool {
        false
    }
    fn enabled(&self) -> Vec<Action> {
        vec![]
    }
    fn fingerprint(&self) -> u64 {
        u64::from(self.cursor)
    }
    fn broken(&self, _: Option<&str>) -> Option<&'static str> {
        None
    }
    fn interchangeable(&self) -> Vec<NodeId> {
        vec![]
    }
    fn is_same_for(&self, _: &str, _: NodeId, _: NodeId) -> bool {
        false
    }
    fn set_symmetry(&mut self, _: Vec<Vec<NodeId>>) {}
    fn receiver(&self, _: MsgId) -> Option<NodeId> {
        None
    }
    fn same_observations(&self, _: &dyn AnyWorld) -> bool {
        true
    }
    fn become_copy(&mut self, _: &dyn AnyWorld) -> bool {
        false
    }
    fn add_enabled(&self, _: &mut Vec<Action>) {}
    fn add_alarms(&self, _: &mut Vec<Alarm>) {}
}
