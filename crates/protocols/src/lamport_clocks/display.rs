//! Node summaries, message labels, observables and the event diagram.

use faultline_model::{Graph, GraphEdge, prelude::*};

use super::properties::Global;
use super::{Knobs, LamportClocks, Msg, Timestamp};

/// The number of events in the diagram, which is as many as fit on a phone.
const MAX_EVENTS: usize = 7;

/// The most recent events of all processes, in the order that they really occurred.
#[derive(Clone, Debug, Default)]
pub(super) struct RecentEvents(pub Vec<RecentEvent>);

#[derive(Clone, Copy, Debug)]
pub(super) struct RecentEvent {
    pub timestamp: Timestamp,
    /// The process's clock just before the event.
    pub previous_clock: u64,
    /// The matching send event, if this is a receive event.
    pub send: Option<Timestamp>,
    pub is_send: bool,
}

impl RecentEvents {
    pub fn push(&mut self, event: RecentEvent) {
        if self.0.len() == MAX_EVENTS {
            self.0.remove(0);
        }
        self.0.push(event);
    }
}

impl ProtocolDisplay for LamportClocks {
    type DisplayState = ();

    fn summary(&self, _: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        const MAX_CARDS: usize = 4;
        let summary = match self.request {
            Some(request) if request.granted => {
                NodeSummary::new("inside", Body::Server, Hue::Amber).timer_arc("leave")
            }
            Some(_) => NodeSummary::new("waiting", Body::Server, Hue::Violet).mood(Mood::Busy),
            None => NodeSummary::new("process", Body::Server, Hue::Blue),
        };
        let queue = self
            .queue
            .iter()
            .map(|request| Card::new(format!("{} {}", request.time, cast.name(request.process))));
        let start = self.events.len().saturating_sub(MAX_CARDS);
        let events = self.events[start..].iter().map(|event| Card::new(event.time).solid(true));
        // Show the request queue if it is nonempty, and recent events otherwise.
        let row = match (self.queue.is_empty(), self.events.is_empty()) {
            (false, _) => Some(Cell::row("queue", queue)),
            (true, false) => Some(Cell::row("events", events)),
            (true, true) => None,
        };
        let held_back = self.channels.buffered_count();
        summary.epoch("clock", self.clock).cells(row).cell_if(held_back > 0, "held back", held_back)
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let text = format!("at {}", msg.header().time);
        match msg {
            Msg::Message(_) => MessageLabel::new("message", text, Hue::Teal),
            Msg::Request(_) => MessageLabel::new("request", text, Hue::Violet),
            Msg::Ack(_) => MessageLabel::new("ack", text, Hue::Blue).reply(),
            Msg::Release(_) => MessageLabel::new("release", text, Hue::Amber),
            Msg::Reply(_) => MessageLabel::new("reply", text, Hue::Green).reply(),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Graph).then(|| diagram(global))
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let events = &global.ghost.recent.0.0;
        let from_end = |index| events.iter().rev().nth(index).map_or(0, |event| event.timestamp.time);
        let (latest, previous) = (from_end(0), from_end(1));
        let receive = events.iter().rfind(|event| event.send.is_some());
        vec![
            Observable::new("events.latest", latest),
            Observable::new("events.previous", previous),
            Observable::new("events.decrease", previous.saturating_sub(latest)),
            Observable::new("receive.own", receive.map_or(0, |event| event.previous_clock)),
            Observable::new("receive.sent", receive.and_then(|event| event.send).map_or(0, |send| send.time)),
            Observable::new("receive.timestamp", receive.map_or(0, |event| event.timestamp.time)),
            Observable::new(
                "receive.jump",
                receive.map_or(0, |event| event.timestamp.time - event.previous_clock),
            ),
            Observable::new(
                "receive.gain",
                receive.and_then(|it| Some(it.timestamp.time as i64 - it.send?.time as i64)).unwrap_or(0),
            ),
        ]
    }
}

/// Draws one row per process and one column per event, with an edge for each delivered message.
fn diagram(global: &Global<'_>) -> Figure {
    let style = |text: &str, hue| Card::new(text).hue(hue).solid(true);
    let mut graph = Graph {
        title: tr!("Events, from earliest to latest").to_owned(),
        key: vec![
            style(tr!("local event"), Hue::Slate),
            style(tr!("send event"), Hue::Teal),
            style(tr!("receive event"), Hue::Violet),
        ],
        ..Graph::default()
    };
    let half_row = |process: NodeId| 2 * process.index() as u16;
    // The rightmost vertex of each row, starting with the process's name.
    let mut last: Vec<u16> = global
        .nodes()
        .map(|(id, ..)| graph.add_vertex(0, half_row(id), Card::new(global.name(id)).hue(Hue::Gray)))
        .collect();
    // Each further digit of the timestamps leaves room for one event fewer.
    let events = &global.ghost.recent.0.0;
    let extra_digits = events.iter().filter_map(|event| event.timestamp.time.checked_ilog10()).max();
    let count = MAX_EVENTS - extra_digits.unwrap_or(0).min(3) as usize;
    let (events, first_event) = (&events[events.len().saturating_sub(count)..], last.len() as u16);
    for (column, event) in (1..).zip(events) {
        let Timestamp { time, process } = event.timestamp;
        let hue = match (event.send, event.is_send) {
            (Some(_), _) => Hue::Violet,
            (None, true) => Hue::Teal,
            (None, false) => Hue::Slate,
        };
        let to = graph.add_vertex(column, half_row(process), style(&time.to_string(), hue));
        let from = std::mem::replace(&mut last[process.index()], to);
        graph.edges.push(GraphEdge { from, to, ..GraphEdge::default() });
        if let Some(send) = events.iter().position(|other| Some(other.timestamp) == event.send) {
            let from = first_event + send as u16;
            graph.edges.push(GraphEdge { from, to, hue: Some(Hue::Teal), ..GraphEdge::default() });
        }
    }
    Figure::Graph(graph)
}
