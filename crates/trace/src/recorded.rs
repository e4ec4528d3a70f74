//! A log as a run: every view of runs shows it. Nothing can be done to it; it only happens again.

use std::rc::Rc;

use faultline_model::{About, Cast, Clock, MsgId, NodeId, OpForm, Time};
use faultline_sim::{
    Action, Alarm, AnnotationRecord, AnyWorld, Event, Load, Measure, NodeView, Operation, Refused, Scenario,
    Sentence, Timeline, Tree, VerdictView, What, WorldView,
};

use crate::log::{Log, Logged};

const ABOUT: About = About {
    slug: "log",
    name: "A log",
    claim: "What happened, as those tell it to whom it happened.",
    source: "",
    servers: 0,
    rules: &[],
};

/// What is written on the arrows.
const MESSAGE: &str = "message";

/// A log, played back.
#[derive(Clone)]
struct Recorded {
    tape: Rc<Tape>,
    /// How many events have happened.
    at: u32,
}

struct Tape {
    cast: Cast,
    events: Vec<Event>,
    /// For each event its line and its text.
    told: Vec<(u32, String)>,
}

/// The log as a run, with its cursor at the beginning.
pub fn run(log: Log) -> Timeline {
    let tape = Tape::of(log);
    let all = tape.events.len();
    let scenario = Scenario { protocol: ABOUT.slug.to_owned(), ..Scenario::default() };
    let mut timeline = Timeline::new(scenario, Box::new(Recorded { tape: Rc::new(tape), at: 0 }));
    for _ in 0..all {
        timeline.step();
    }
    timeline.seek(0);
    timeline
}

impl Tape {
    fn of(log: Log) -> Tape {
        let Log { hosts, events: logged, .. } = log;
        let cast = hosts.iter().fold(Cast::default(), |cast, host| cast.one(host, "host"));
        let mut tape = Tape { cast, events: vec![], told: vec![] };
        // Which event of the run each event of the log is.
        let mut numbers = Vec::with_capacity(logged.len());
        let whose: Vec<u16> = logged.iter().map(|event| event.host).collect();
        for Logged { host, line, text, heard } in logged {
            let node = NodeId(host);
            // A receipt has one message. Where a log tells of more at once, the others arrived unlogged.
            let (last, more) = heard.split_last().map_or((None, &[][..]), |(last, more)| (Some(last), more));
            let sender = |from: u32| (NodeId(whose[from as usize]), numbers[from as usize]);
            for &from in more {
                let (peer, cause) = sender(from);
                let text = format!("hears from {}, which the log does not say", tape.cast.name(peer));
                tape.push(node, Some((peer, cause)), line, text);
            }
            tape.push(node, last.map(|&from| sender(from)), line, text);
            numbers.push(tape.events.len() as u32);
        }
        tape
    }

    /// Adds an event; `heard` is whose message it received, and the event that sent it.
    fn push(&mut self, node: NodeId, heard: Option<(NodeId, u32)>, line: u32, text: String) {
        let number = self.events.len() as u32 + 1;
        let event = Event::new(Time(u64::from(number)), What::Fired, node);
        self.events.push(match heard {
            None => event,
            Some((peer, cause)) => {
                let (peer, msg) = (Some(peer), Some(MsgId(number)));
                Event { what: What::Delivered, peer, msg, cause, kind: MESSAGE, ..event }
            }
        });
        self.told.push((line, text));
    }
}

impl AnyWorld for Recorded {
    fn about(&self) -> &'static About {
        &ABOUT
    }
    fn cast(&self) -> &Cast {
        &self.tape.cast
    }
    fn now(&self) -> Time {
        Time(u64::from(self.at))
    }
    fn events(&self) -> u32 {
        self.at
    }
    fn digest(&self) -> u64 {
        0
    }
    fn view(&self) -> WorldView {
        WorldView { time: self.now(), event: self.at, ..WorldView::default() }
    }
    fn step(&mut self) -> Option<Event> {
        let event = self.tape.events.get(self.at as usize).copied()?;
        self.at += 1;
        Some(event)
    }
    fn next_due(&mut self) -> Option<Time> {
        self.tape.events.get(self.at as usize).map(|event| event.at)
    }
    fn narrate(&self, event: &Event, _: Option<&Action>) -> Sentence {
        let told = (event.at.0 as usize).checked_sub(1).and_then(|index| self.tape.told.get(index));
        let Some((line, text)) = told else { return Sentence::default() };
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
        Err(Refused("what a log tells has happened, and cannot be changed".to_owned()))
    }

    // A log has no states, no clients' operations, no timers and nothing that must hold.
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
        u64::from(self.at)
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
