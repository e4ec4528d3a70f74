//! This crate's integration tests. They share one binary, so that it's linked only once.

mod causes;
mod exercises;
mod judge;
mod regressions;
mod runtime;
mod wrong_solutions;
