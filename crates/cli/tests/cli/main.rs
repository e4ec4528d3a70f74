//! This crate's integration tests. They share one binary, so that it's linked only once.

mod command;
mod examples;
mod grade;
mod history;
mod lab;
mod simulate;
mod standalone;
mod test;
