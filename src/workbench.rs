//! Everything behind the Details button.
//!
//! The panes show the same run as the stage, and stay in step only through [`crate::session`]. They treat
//! states, verdicts and knobs as data, so a new protocol needs no code here. They're loaded on demand, and
//! under heavy traffic they read a throttled copy of the run.

pub mod charts;
pub mod checks;
mod event_chain;
pub mod history;
pub mod inspector;
mod panes;
pub mod spacetime;
pub mod transport;

pub use self::panes::{LowerTab, Pane, Panes, use_panes};
