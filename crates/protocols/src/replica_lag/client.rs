//! A client: it writes to the primary, reads from any server, and carries a session token.

use super::*;

const RETRY_POLICY: Asking<ReplicaLag> =
    Asking { unknown: Answer::Unknown, timer: Timer::Timeout, patience: |knobs| (knobs.timeout, 3) };

/// A client. It keeps nothing on disk, so a crash ends its session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub calls: Calls<Op>,
    /// The latest timeline that it knows. Writes go to that timeline's primary.
    pub timeline: Timeline,
    /// The session token: the latest write that it has made or read.
    pub seen: Position,
    /// The result of its last operation: the value read, or "saved".
    pub last_result: Option<Word>,
}

fn find_server(name: &Word, cast: &Cast) -> Option<NodeId> {
    cast.find(name).filter(|&node| cast.kind(node) == Kind::Server)
}

fn send(timeline: Timeline, seen: Position, call: &Call<Op>, cx: &mut Ctx<'_>) {
    let (client, op, cast) = (cx.me(), call.id, cx.cast());
    let server = |name| find_server(name, cast).unwrap_or(timeline.primary);
    match &call.op {
        Op::Write(key, value) => {
            let msg = Msg::Write(timeline, Write { client, op, key: key.clone(), value: value.clone() });
            // A timeout may mean that the client missed a failover, so retries go to every server.
            if call.tries > 1 { cx.broadcast(&msg) } else { cx.send(timeline.primary, msg) }
        }
        Op::Read(key, at) => {
            cx.send(server(at), Msg::Read(timeline, Read { client, op, key: key.clone(), seen }));
        }
        Op::Promote(at) => cx.send(server(at), Msg::Promote(timeline, op)),
    }
}

impl Client {
    pub(super) fn boot() -> Client {
        let timeline = Timeline::INITIAL;
        Client { calls: Calls::default(), timeline, seen: Position { timeline, index: 0 }, last_result: None }
    }

    pub(super) fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        self.last_result = None;
        if matches!(&op, Op::Promote(at) if find_server(at, cx.cast()).is_none()) {
            cx.because(NO_SUCH_SERVER);
            return cx.reply(id, Answer::Refused);
        }
        self.calls.ask((id, op), &RETRY_POLICY, cx, |call, cx| send(self.timeline, self.seen, call, cx));
    }

    pub(super) fn on_timeout(&mut self, id: OpId, cx: &mut Ctx<'_>) {
        self.calls.impatient(id, &RETRY_POLICY, cx, |call, cx| send(self.timeline, self.seen, call, cx));
    }

    pub(super) fn on_message(&mut self, msg: Msg, cx: &mut Ctx<'_>) {
        let timeline = msg.timeline();
        match msg {
            Msg::Answer(_, id, result, position) => self.on_answer(id, result, position, cx),
            _ if timeline > self.timeline => cx.because(LEARN_PRIMARY),
            _ => cx.because(IGNORE),
        }
        if timeline > self.timeline {
            self.timeline = timeline;
            for call in self.calls.0.iter().filter(|call| matches!(call.op, Op::Write(..))) {
                send(timeline, self.seen, call, cx);
            }
        }
    }

    fn on_answer(&mut self, id: OpId, result: Answer<Version>, position: Position, cx: &mut Ctx<'_>) {
        if let Some(call) = self.calls.0.iter().find(|call| call.id == id)
            && let Answer::Done(version) = &result
        {
            self.seen = self.seen.max(position);
            self.last_result = match call.op {
                Op::Read(..) => Some(version.value.clone()),
                Op::Write(..) => Some("saved".into()),
                Op::Promote(_) => None,
            };
        }
        self.calls.answered(id, result, &RETRY_POLICY, cx);
    }

    pub(super) fn summary(&self) -> NodeSummary {
        let result = self.last_result.as_ref().map(|result| Cell::row("result", [Card::value(result)]));
        self.calls.summary().cells(result)
    }
}
