//! A bounded model checker for simulated protocols, and consistency checkers for client histories.
//!
//! [`Search`] explores a protocol's state space within given [`Bounds`] and reports a replayable
//! [`Counterexample`] if a property can be violated. It uses the same `enabled` and `apply` methods as the
//! scheduler and the UI. Because it works on type-erased worlds, it is compiled once for all protocols.
//!
//! [`linear`] and [`sessions`] check a client [`history`], either simulated or recorded from a real system,
//! against a sequential [`spec`].
//!
//! This crate must not depend on any particular protocol, the browser, the file system or threads. Searches
//! run incrementally, so the caller decides how much work to do at a time and when to stop.

// Self-explanatory fields and variants are left undocumented in this crate.
#![allow(missing_docs)]

mod bounds;
pub mod checkers;
pub mod client_stats;
mod depth_table;
pub mod exactly_once;
pub mod failure_detector;
mod forecast;
mod graph;
pub mod history;
pub mod isolation;
mod iterative_deepening;
pub mod limits;
pub mod linear;
pub mod manual_order;
pub mod minimize;
mod outcome;
mod path_cache;
mod playback;
pub mod probe;
pub mod run;
mod search;
pub mod sessions;
mod shard;
mod shrink;
mod sleep_set;
pub mod spec;
pub mod staleness;
pub mod transactions;
mod transition;
mod visited;

pub use bounds::default_requests;
pub use forecast::Forecast;
pub use outcome::{Counterexample, Progress, SearchError, SearchOutcome};
pub use playback::play;
pub use search::Search;
pub use shard::{Discovery, DiscoveryKey, Shard, SharedState};
pub use shrink::shrink;
pub use transition::{Bounds, BudgetUsage, Request};
