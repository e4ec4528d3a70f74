//! Everything behind the Details button.

pub mod charts;
pub mod checks;
pub mod history;
pub mod inspector;
pub mod spacetime;
pub mod transport;
