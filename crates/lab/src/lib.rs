//! The code lab, which runs and judges protocols written in JavaScript.
//!
//! The lab is one more [`faultline_model::Protocol`], so faults, time travel, links and the model checker work
//! unchanged. A [`Config`] names the learner's source code and a [`Workload`], and becomes the knobs of an
//! ordinary scenario. Each [`Node`] holds its state as a [`Value`], and handles an event by passing that state
//! to a JavaScript function. The function runs in QuickJS, behind the [`interpreter::Interpreter`] trait. Since
//! handlers are pure, most calls are answered from a cache.
//!
//! `docs/lab-api.md` describes the API that learners use.

mod cluster;
mod config;
mod display;
mod error;
pub mod exercise;
pub mod inspect;
pub mod interpreter;
pub mod judge;
mod message;
mod names;
#[cfg(feature = "native")]
mod native;
mod outcome;
mod program;
pub mod properties;
mod protocol;
mod trace;
mod value;
pub mod workload;
pub mod workloads;

pub use config::{Config, Topology, build, register};
pub use display::truncate;
pub use error::{CodeError, ErrorKind};
pub use message::{Message, Request, Response, Timer};
#[cfg(feature = "native")]
pub use native::Supervisor;
pub use program::{Handler, compile};
pub use protocol::{Node, SLUG};
pub use value::Value;
pub use workload::Workload;

/// The one-page reference for the node API, in Markdown.
pub const API_REFERENCE: &str = include_str!("../../../docs/lab-api.md");
