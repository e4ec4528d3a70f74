//! The side panel and the timeline of the sandbox.
//!
//! The panel's views show the same run as the stage, and stay in step only through [`crate::session`]. They treat
//! states, verdicts and knobs as data, so a new protocol needs no code here. They're loaded on demand, and
//! under heavy traffic they read a throttled copy of the run.

pub mod charts;
pub mod checks;
mod event_chain;
mod figure;
pub mod history;
pub mod inspector;
mod panel;
mod panes;
mod rules;
mod settings;
pub mod spacetime;
pub mod transport;

pub use self::panel::{LogPanel, Panel, PanelContent};
pub use self::panes::{PanelView, Panes, use_panes};
pub use self::settings::keeping_network;
