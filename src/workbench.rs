//! Everything behind the Details button.

pub mod charts;
pub mod checks;
pub mod history;
pub mod inspector;
mod panes;
pub mod spacetime;
pub mod transport;

pub use self::panes::{LowerTab, Pane, Panes, use_panes};
