//! The ordinary client: it asks, waits, asks again, and gives up.

use std::fmt::Display;

use serde::Serialize;

use crate::{Cx, Hue, NodeSummary, OpId, Protocol, RuleId, Shape, Span};

/// How the clients of a protocol ask. The rest is [`Calls`], and the first line of [`crate::rules!`], which
/// declares the rules that they name.
#[derive(Clone, Debug)]
pub struct Asking<P: Protocol> {
    /// The result of an operation that the client gives up on: usually [`crate::Answer::Unknown`].
    pub unknown: P::Ret,
    /// The timer that ends its patience with an operation.
    pub timer: fn(OpId) -> P::Timer,
    /// How long it waits for an answer, and how many times it asks.
    pub patience: fn(&P::Params) -> (Span, u64),
}

const ASK: RuleId = RuleId(0);
const ANSWERED: RuleId = RuleId(1);
const GIVE_UP: RuleId = RuleId(2);
const LATE_ANSWER: RuleId = RuleId(3);
const ASK_AGAIN: RuleId = RuleId(4);

/// An operation that has no answer yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Call<Op> {
    /// The operation's id in the client history.
    pub id: OpId,
    /// The operation itself.
    pub op: Op,
    /// How many times it was asked.
    pub tries: u64,
}

/// A client's operations that have no answer yet, oldest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Calls<Op>(pub Vec<Call<Op>>);

impl<Op> Default for Calls<Op> {
    fn default() -> Calls<Op> {
        Calls(vec![])
    }
}

impl<Op: Display> Calls<Op> {
    /// A client as it is usually drawn: with what it waits for.
    pub fn summary(&self) -> NodeSummary {
        match self.0.first() {
            None => NodeSummary::new("client", Shape::Square, Hue::Grey),
            Some(call) => NodeSummary::new("waiting", Shape::Square, Hue::Grey).cell("asks", &call.op),
        }
    }
}

impl<Op> Calls<Op> {
    /// Whether that operation has neither been answered nor given up.
    pub fn awaits(&self, id: OpId) -> bool {
        self.0.iter().any(|call| call.id == id)
    }

    /// The client is given an operation and asks the system to do it: `send` chooses the receiver and the
    /// message.
    pub fn ask<P: Protocol<Op = Op>>(
        &mut self,
        (id, op): (OpId, Op),
        how: &Asking<P>,
        cx: &mut Cx<'_, P>,
        send: impl FnOnce(&Call<Op>, &mut Cx<'_, P>),
    ) {
        cx.because(ASK);
        self.0.push(Call { id, op, tries: 0 });
        self.send(self.0.len() - 1, how, cx, send);
    }

    fn send<P: Protocol<Op = Op>>(
        &mut self,
        place: usize,
        how: &Asking<P>,
        cx: &mut Cx<'_, P>,
        send: impl FnOnce(&Call<Op>, &mut Cx<'_, P>),
    ) {
        let call = &mut self.0[place];
        call.tries += 1;
        send(call, cx);
        cx.arm((how.timer)(call.id), (how.patience)(cx.params()).0);
    }

    /// Its patience with an operation has ended: it asks again, or gives up.
    pub fn impatient<P: Protocol<Op = Op>>(
        &mut self,
        id: OpId,
        how: &Asking<P>,
        cx: &mut Cx<'_, P>,
        send: impl FnOnce(&Call<Op>, &mut Cx<'_, P>),
    ) {
        match self.0.iter().position(|call| call.id == id) {
            None => cx.because(LATE_ANSWER),
            Some(place) if self.0[place].tries < (how.patience)(cx.params()).1 => {
                cx.because(ASK_AGAIN);
                self.send(place, how, cx, send);
            }
            Some(place) => {
                cx.because(GIVE_UP);
                self.0.remove(place);
                cx.reply(id, how.unknown.clone());
            }
        }
    }

    /// An answer arrives; the first one counts.
    pub fn answered<P: Protocol<Op = Op>>(
        &mut self,
        id: OpId,
        ret: impl Into<P::Ret>,
        how: &Asking<P>,
        cx: &mut Cx<'_, P>,
    ) {
        let Some(place) = self.0.iter().position(|call| call.id == id) else {
            return cx.because(LATE_ANSWER);
        };
        cx.because(ANSWERED);
        self.0.remove(place);
        cx.disarm((how.timer)(id));
        cx.reply(id, ret.into());
    }
}
