//! Parsers for the logs and traces that other systems produce.
//!
//! - [`Format`] identifies a file, so that it reaches the right parser or gets an accurate error.
//! - [`LogFile`] splits a ShiViz log into executions, [`LogParser`] parses one into a [`Log`], and
//!   [`to_timeline`] converts that into a run that the app's views can display.
//! - [`TestRun`] reads the times, faults and verdict in a log that `faultline test` saved.
//! - [`parse_traces`] reads OpenTelemetry, Jaeger and Zipkin spans.
//!
//! This crate does no I/O and treats all input as untrusted.

// Items whose names and types are self-explanatory have no doc comment.
#![allow(missing_docs)]

mod causality;
mod clocks;
mod executions;
mod format;
mod log;
mod pattern;
mod playback;
mod spans;
mod test_run;

pub use executions::{Execution, LogFile};
pub use format::{Format, decode};
pub use log::{EventRef, Log, LogError, LogEvent, LogParser};
pub use pattern::{PRESETS, Pattern, detect_pattern};
pub use playback::{LOG_SLUG, to_timeline};
pub use spans::{Span, SpanError, Trace, parse_traces};
pub use test_run::{CitedOperation, TestRun};
