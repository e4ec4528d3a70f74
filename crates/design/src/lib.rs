//! The logic of the architecture editor at `/design/`, without a browser.
//!
//! The text of the system file is the only document. [`edit`] and [`form`] change it through [`document`], which keeps
//! its comments and layout. A [`Graph`] is read from it, and [`layout`] places that. A [`remote::Host`] runs it in a
//! worker, and the snapshots that come back become a [`Verdict`] and the dots of [`traffic`].

pub mod document;
pub mod edit;
pub mod form;
mod graph;
pub mod layout;
pub mod remote;
pub mod traffic;
mod verdict;

pub use graph::{Component, Graph, Kind, Part};
pub use verdict::{Verdict, condition, deepest_failure, grouped, is_zone_down};
