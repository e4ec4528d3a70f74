//! How a protocol is written.
//!
//! This crate owns the vocabulary in which a distributed protocol is stated: [`Protocol`] (the state
//! of one node and the rules that change it), [`Cx`] (the only way a rule can touch the world), time
//! and clocks, keyed randomness, [`Knob`]s, [`Rule`]s, what the stage draws ([`NodeSummary`],
//! [`MessageLabel`]) and what must always hold ([`Property`]).
//!
//! It must never know of a simulator, a browser, a file or a wall clock. Nothing here runs anything.

mod annotation;
mod bandwidth;
mod client;
mod clock;
mod cx;
mod decimal;
mod density;
mod environment;
mod extras;
mod hash;
mod history;
mod id;
mod inbox;
mod keyed;
mod knob;
mod latency;
mod operation;
mod property;
mod protocol;
mod reply;
mod rule;
mod sort;
mod sorted;
mod summary;
mod symmetry;
mod time;
mod zipf;

pub use annotation::{Annotation, Mark};
pub use bandwidth::Bandwidth;
pub use client::{Asking, Call, Calls};
pub use clock::{Clock, Correction};
pub use cx::{Cx, Effect, Outbox, Surroundings, TimerChange};
pub use decimal::decimal;
pub use density::Density;
pub use environment::Environment;
pub use extras::{Lie, Membership, SearchHints};
pub use hash::StableHasher;
pub use history::History;
pub use id::{CLIENT, Cast, Kind, Member, MsgId, NodeId, OpId, SERVER};
pub use inbox::{Inbox, QueueOrder, Queueing};
pub use keyed::{Draw, Purpose};
pub use knob::{Chance, Knob, KnobError, KnobKind, NoParams, ParamField, Params};
pub use latency::{Latency, Part};
pub use operation::{Argument, OpForm, Operation, Word};
#[doc(hidden)]
pub use operation::{argument, no_operation, slots, write_operation};
pub use property::{Evidence, GlobalState, OpRecord, Property, Scope, Verdict, broken, nothing_older};
pub use protocol::{Data, Protocol};
pub use reply::{Answer, Never, Reply, Version};
pub use rule::{About, Rule, RuleId};
pub use sort::{sort, sort_by, sort_by_key};
pub use sorted::{SortedMap, SortedSet};
pub use summary::{Card, Cell, Drawing, Hue, MessageLabel, NodeSummary, Shape, Tie, Tint};
pub use symmetry::{Piece, Renamed, Renaming, Unordered};
pub use time::{Offset, ParseTimeError, Span, Time, time_of_day};
pub use zipf::Zipf;

/// Everything with which a protocol is written.
pub mod prelude {
    pub use serde::Serialize;

    pub use crate::{
        About, Answer, Asking, Call, Calls, Card, Cast, Cell, Cx, Environment, GlobalState, Hue, Kind, Knob,
        KnobKind, Latency, MessageLabel, Never, NodeId, NodeSummary, OpId, Property, Protocol, SearchHints,
        Shape, SortedMap, SortedSet, Span, Time, Verdict, Version, Word, broken, choice, nothing_older,
        operations, params, rules,
    };
}
