//! This crate's integration tests. They share one binary, so that it's linked only once.

mod assignments;
mod grading;
mod versions;
