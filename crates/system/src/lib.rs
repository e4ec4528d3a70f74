//! Simulates an architecture that a YAML file describes: clients, load balancers, services, caches, queues,
//! databases and external services, with the calls between them, a schedule of faults, and objectives. See
//! `docs/systems.md`.
//!
//! [`System::parse`] checks a file. [`simulate`] runs it and returns a [`Report`], and [`sweep`] finds the value of a
//! setting at which it first misses an objective. [`Node`] is the catalog's `service` protocol, so
//! [`System::scenario`] and [`System::plan`] also give a run that can be drawn, rewound and shared.
//!
//! The protocol's knobs are the file and each path into it, and each instance of a component is a node. Faults are
//! ordinary actions and measurements are ghost state, so [`simulate`] needs no timeline.
//!
//! ```
//! use faultline_system::{System, simulate};
//! let system = System::parse(
//!     "duration: 10s
//! clients:
//!   users: { rate: 150, calls: [{ to: web, timeout: 1s }] }
//! services:
//!   web: { time: 10ms }
//! objectives: { success: 99% }",
//! )?;
//! let report = simulate(&system, 1);
//! assert!(!report.passed);
//! assert_eq!(report.bottleneck.unwrap().component, "web");
//! assert!(simulate(&system.with("web.instances=2")?, 1).passed);
//! # Ok::<(), faultline_system::FileError>(())
//! ```

mod compare;
mod config;
mod display;
pub mod file;
pub mod flow;
mod ghost;
mod import;
mod link;
pub mod live;
mod message;
mod node;
mod problem;
mod protocol;
pub mod report;
mod schedule;
mod simulation;
mod sweep;
mod system;
mod treap;

pub use compare::{Compared, Comparison, Difference, Summary};
pub use config::Config;
pub use file::{FileError, SystemFile};
pub use import::{Import, ImportedLatency, import};
pub use link::{Baseline, SharedDesign};
pub use node::Node;
pub use problem::{GivenPart, Judge, Judgment, Problem, Solution, Work};
pub use protocol::SLUG;
pub use report::Report;
pub use simulation::{Simulation, simulate};
pub use sweep::{Sweep, sweep};
pub use system::System;

/// An online store with a load balancer, two services, a cache, a queue and a replicated database.
pub const EXAMPLE: &str = include_str!("../systems/store.yaml");
/// An API with an auth service, a cache-aside Redis, a replicated PostgreSQL and a payment provider.
pub const API_EXAMPLE: &str = include_str!("../systems/api.yaml");
