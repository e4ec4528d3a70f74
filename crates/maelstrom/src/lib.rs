//! Tests real programs that speak [Maelstrom's protocol], for `faultline test`.
//!
//! Unlike the rest of Faultline, this crate is native-only and runs in real time, so its runs can't be replayed
//! exactly or searched.
//!
//! [Maelstrom's protocol]: https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md

#![allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "real processes run in real time, and nothing here reaches a digest"
)]

pub mod journal;
