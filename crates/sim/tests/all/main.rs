//! Integration tests, built as a single binary to avoid linking the engine repeatedly.

mod analysis;
mod causality;
mod common;
mod engine;
mod faults;
mod file;
mod generated;
mod lamp;
mod persistent_faults;
mod predicate;
mod queues;
mod script;
mod window;
