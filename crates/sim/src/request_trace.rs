//! Distributed traces of client requests (Sigelman et al., "Dapper", 2010).
//!
//! Each message, timer and write that results from a request becomes a span nested under its cause. The
//! recorded events already identify each parent, so no trace context needs to be propagated.

use faultline_model::{MsgId, NodeId, SortedMap, SortedSet, Time, sort_by_key};

use crate::causes::{CauseKind, cause, cause_chain};
use crate::lifecycle::endpoints;
use crate::{Event, EventKind, Events, InFlightMessage, Loss};

/// The activity that a span represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanKind {
    /// The client request, from invocation to response.
    Request,
    /// A message, from send to delivery or loss.
    Message(MsgId),
    /// A timer, from arming to firing.
    Timer,
    /// A disk write, from request to completion.
    Write,
    /// Simulated work on an input.
    Work,
    /// Any other root of a subtree, such as a restart or an intervention.
    Other,
}

/// One span of a request's trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceSpan {
    /// The activity that the span represents.
    pub kind: SpanKind,
    /// The nesting depth, which is 0 for a root.
    pub depth: u16,
    /// The node where the span started. For a message, this is the sender.
    pub node: NodeId,
    /// The receiver of a message.
    pub to: Option<NodeId>,
    /// The variant name of the message or timer.
    pub variant: String,
    /// The true time at which the span started.
    pub start: Time,
    /// The true time at which the span ended, or `None` if it is still open.
    pub end: Option<Time>,
    /// The time at which the input entered an inbox, if it was queued.
    pub queued_at: Option<Time>,
    /// The reason the message was lost, if it was.
    pub lost: Option<Loss>,
    /// The number of the event that started the span. 0 means the start of the run.
    pub start_event: u32,
    /// The number of the event that ended or last affected the span.
    pub event: Option<u32>,
}

/// The request to trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceRoot {
    /// The number of the invocation event.
    pub event: u32,
    /// The number of the response event, if there has been one.
    pub response_event: Option<u32>,
}

/// The number of events to scan after the response, or after the request if it has no response.
const MAX_SCAN_EVENTS: u32 = 100_000;

/// Returns up to about `max_spans` spans of a request in depth-first order, with siblings sorted by start
/// time.
///
/// The trace follows messages, writes and the client's own retry timers, and omits anything that started
/// after the response. If the request did not directly cause the response, for example because a leader
/// batched it into a heartbeat, the response's causal chain follows as a second tree. `in_flight` lists the
/// messages still in flight after the last event.
pub fn trace(
    events: Events<'_>,
    in_flight: &[InFlightMessage],
    root: TraceRoot,
    max_spans: usize,
) -> Vec<TraceSpan> {
    let Some(request) = events.get(root.event) else {
        return vec![];
    };
    let mut builder = TraceBuilder {
        events,
        max_spans,
        client: request.node,
        response_event: root.response_event,
        spans: vec![],
        parents: vec![],
        span_by_event: SortedMap::new(),
        span_by_message: SortedMap::new(),
    };
    let response_time = root.response_event.and_then(|response| events.get(response)).map(|event| event.at);
    builder.open(None, TraceSpan { end: response_time, ..new_span(SpanKind::Request, request, root.event) });
    builder.follow(root.event, None);
    builder.add_in_flight_messages(in_flight);
    if let Some(response) =
        root.response_event.filter(|response| !builder.span_by_event.contains_key(response))
    {
        builder.add_chain_to(response);
    }
    builder.into_ordered()
}

fn new_span(kind: SpanKind, event: &Event, start_event: u32) -> TraceSpan {
    TraceSpan {
        kind,
        depth: 0,
        node: event.node,
        to: None,
        variant: event.variant.to_owned(),
        start: event.at,
        end: None,
        queued_at: None,
        lost: None,
        start_event,
        event: Some(start_event),
    }
}

struct TraceBuilder<'e> {
    events: Events<'e>,
    max_spans: usize,
    client: NodeId,
    response_event: Option<u32>,
    spans: Vec<TraceSpan>,
    parents: Vec<Option<usize>>,
    /// The span under which each event's effects are nested.
    span_by_event: SortedMap<u32, usize>,
    span_by_message: SortedMap<MsgId, usize>,
}

impl TraceBuilder<'_> {
    fn open(&mut self, parent: Option<usize>, span: TraceSpan) -> usize {
        let depth = parent.map_or(0, |parent| self.spans[parent].depth.saturating_add(1));
        self.spans.push(TraceSpan { depth, ..span });
        self.parents.push(parent);
        self.spans.len() - 1
    }

    /// Adds a second tree for the causal chain that led to the response.
    fn add_chain_to(&mut self, response: u32) {
        // Exclude the event that armed the timer at the head of the chain.
        let causes =
            cause_chain(self.events, response).into_iter().filter(|cause| cause.kind != CauseKind::Armed);
        let is_relevant = |event: &u32| {
            // A queued timer is already represented by its firing.
            self.events.get(*event).is_some_and(|event| event.kind != EventKind::FireQueued)
        };
        let path: SortedSet<u32> =
            causes.map(|cause| cause.event).chain([response]).filter(is_relevant).collect();
        if let Some((start, event)) = path.first().and_then(|&start| Some((start, self.events.get(start)?))) {
            let kind = if event.kind == EventKind::Fired { SpanKind::Timer } else { SpanKind::Other };
            self.open(None, TraceSpan { end: Some(event.at), ..new_span(kind, event, start) });
            self.follow(start, Some(&path));
        }
    }

    /// Adds the transitive effects of event `start`, restricted to the events in `only` if it is given.
    fn follow(&mut self, start: u32, only: Option<&SortedSet<u32>>) {
        let root = self.spans.len() - 1;
        self.span_by_event.insert(start, root);
        let last = self.response_event.unwrap_or(start).saturating_add(MAX_SCAN_EVENTS);
        let later = self.events.after(start).until(last).numbered();
        for (number, event) in later.filter(|(number, _)| only.is_none_or(|only| only.contains(number))) {
            if let Some(msg_id) = event.msg_id {
                self.add_message_event(msg_id, number, event);
                continue;
            }
            let start_event = match event.kind {
                EventKind::Invoked => cause(self.events, number).map_or(0, |cause| cause.event),
                _ => event.cause,
            };
            let parent = self.span_by_event.get(&start_event).copied();
            if let Some(parent) = parent.filter(|_| self.spans.len() < self.max_spans) {
                self.add_local_event(parent, start_event, number, event);
            }
        }
    }

    /// Returns `true` if the event precedes the response. Later activity is not part of the request.
    fn is_before_response(&self, event: u32) -> bool {
        self.response_event.is_none_or(|response| event < response)
    }

    fn add_message_event(&mut self, msg_id: MsgId, number: u32, event: &Event) {
        let existing = self.span_by_message.get(&msg_id).copied();
        let parent =
            self.span_by_event.get(&event.cause).copied().filter(|_| self.is_before_response(event.cause));
        let span = match (existing, parent) {
            (Some(span), _) => span,
            (None, Some(parent)) if self.spans.len() < self.max_spans => {
                let Some((from, to)) = endpoints(event) else { return };
                let start = self.events.get(event.cause).map_or(Time::ZERO, |send_event| send_event.at);
                let span = TraceSpan {
                    start,
                    to: Some(to),
                    ..new_span(SpanKind::Message(msg_id), event, event.cause)
                };
                let span = self.open(Some(parent), TraceSpan { node: from, ..span });
                self.span_by_message.insert(msg_id, span);
                span
            }
            _ => return,
        };
        self.spans[span].event = Some(number);
        match event.kind {
            EventKind::Queued => self.spans[span].queued_at = Some(event.at),
            EventKind::Delivered => {
                self.spans[span].end = Some(event.at);
                self.span_by_event.insert(number, span);
            }
            EventKind::Lost(loss) => {
                (self.spans[span].end, self.spans[span].lost) = (Some(event.at), Some(loss))
            }
            // A duplicate becomes a sibling of the original message.
            EventKind::Duplicated => {
                if let Some(parent) = self.parents[span] {
                    self.span_by_event.insert(number, parent);
                }
            }
            _ => {}
        }
    }

    /// Adds a client timer, a write, a job or a queued operation.
    fn add_local_event(&mut self, parent: usize, start_event: u32, number: u32, event: &Event) {
        let kind = match event.kind {
            EventKind::Fired if event.node == self.client => SpanKind::Timer,
            EventKind::Synced => SpanKind::Write,
            EventKind::JobFinished => SpanKind::Work,
            EventKind::Invoked => {
                self.spans[parent].queued_at = Some(self.spans[parent].start);
                self.span_by_event.insert(number, parent);
                return;
            }
            _ => return,
        };
        if !self.is_before_response(start_event)
            || self.response_event.is_some_and(|response| number > response)
        {
            return;
        }
        let start = self.events.get(start_event).map_or(Time::ZERO, |cause| cause.at);
        let span = TraceSpan {
            start,
            end: Some(event.at),
            event: Some(number),
            ..new_span(kind, event, start_event)
        };
        let span = self.open(Some(parent), span);
        self.span_by_event.insert(number, span);
    }

    /// Adds open spans for in-flight messages that no event has involved yet.
    fn add_in_flight_messages(&mut self, in_flight: &[InFlightMessage]) {
        for message in in_flight {
            let Some(&parent) = self.span_by_event.get(&message.cause) else { continue };
            let is_new = !self.span_by_message.contains_key(&message.msg_id);
            if is_new && self.is_before_response(message.cause) && self.spans.len() < self.max_spans {
                let span = TraceSpan {
                    kind: SpanKind::Message(message.msg_id),
                    depth: 0,
                    node: message.from.node,
                    to: Some(message.to.node),
                    variant: message.kind.clone(),
                    start: message.sent_at,
                    end: None,
                    queued_at: None,
                    lost: None,
                    start_event: message.cause,
                    event: None,
                };
                self.open(Some(parent), span);
            }
        }
    }

    /// Returns the spans in depth-first order.
    fn into_ordered(self) -> Vec<TraceSpan> {
        let mut children_of: SortedMap<Option<usize>, Vec<usize>> = SortedMap::new();
        for (index, parent) in self.parents.iter().enumerate() {
            children_of.entry(*parent).or_default().push(index);
        }
        let by_start = |index: &usize| (self.spans[*index].start, self.spans[*index].start_event, *index);
        // The request stays first even if the second tree starts earlier.
        let mut stack: Vec<usize> = children_of.remove(&None).unwrap_or_default();
        children_of.values_mut().for_each(|children| sort_by_key(children, by_start));
        stack.reverse();
        let mut ordered = Vec::with_capacity(self.spans.len());
        while let Some(index) = stack.pop() {
            ordered.push(self.spans[index].clone());
            stack.extend(children_of.remove(&Some(index)).unwrap_or_default().into_iter().rev());
        }
        ordered
    }
}

/// Returns `true` if some node's log would record the end of the span. Lost and in-flight messages leave no
/// such record.
pub fn is_logged(span: &TraceSpan) -> bool {
    span.lost.is_none() && span.end.is_some()
}
