//! The messages between the page and the worker that runs its system.
//!
//! The page sends one [`Request`] at a time, so a slow machine gets a slower run instead of a growing backlog.

use faultline_model::{Duration, Time};
use faultline_system::System;
use faultline_system::live::{InjectionKind, Live, Snapshot};
use faultline_system::report::Trace;
use serde::{Deserialize, Serialize};

/// A change to the run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// Starts a new run of a file with a seed.
    Start(String, u64),
    /// Switches to another version of the file. See [`Live::redesign`].
    Redesign(String),
    /// Starts or ends a fault. See [`Live::inject`].
    Inject(InjectionKind, String, bool),
    /// See [`Live::rewind`].
    Rewind(Time),
    /// Asks for [`Reply::traces`].
    Traces,
}

/// Commands, and the time to run for after them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Request {
    /// The commands, in order.
    pub commands: Vec<Command>,
    /// The simulated time.
    pub advance: Duration,
}

/// The result of a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    /// The state afterward.
    pub snapshot: Snapshot,
    /// Whether a new design restarted the run.
    pub has_restarted: bool,
    /// The sampled traces, if they were asked for.
    pub traces: Option<Vec<Trace>>,
    /// The reason that a command failed.
    pub error: Option<String>,
}

/// The worker's end.
#[derive(Debug, Default)]
pub struct Host {
    live: Option<Live>,
    until: Time,
    reply: Reply,
}

impl Host {
    /// Carries out a request's commands. Call [`Host::advance`] next, and then [`Host::reply`].
    pub fn begin(&mut self, request: Request) {
        for command in request.commands {
            if let Err(error) = self.execute(command) {
                self.reply.error = Some(error.message);
            }
        }
        self.until = self.live.as_ref().map_or(Time::ZERO, Live::now) + request.advance;
    }

    fn execute(&mut self, command: Command) -> Result<(), faultline_system::FileError> {
        match (command, &mut self.live) {
            (Command::Start(text, seed), live) => {
                // The old run's memory is freed first.
                *live = None;
                *live = Some(Live::new(&System::parse(&text)?, seed));
            }
            (Command::Redesign(text), Some(live)) => {
                self.reply.has_restarted |= live.redesign(&System::parse(&text)?)
            }
            (Command::Inject(kind, target, is_start), Some(live)) => live.inject(kind, &target, is_start)?,
            (Command::Rewind(time), Some(live)) => live.rewind(time),
            (Command::Traces, Some(live)) => self.reply.traces = Some(live.traces()),
            (_, None) => {}
        }
        Ok(())
    }

    /// Runs about `events` events. Returns `true` if the request's time has passed, or the run has stopped.
    pub fn advance(&mut self, events: u32) -> bool {
        self.live.as_mut().is_none_or(|live| live.advance(self.until, events))
    }

    /// Ends the request, whether or not all of its time has passed.
    pub fn reply(&mut self) -> Reply {
        let snapshot = self.live.as_ref().map(Live::snapshot).unwrap_or_default();
        Reply { snapshot, ..std::mem::take(&mut self.reply) }
    }
}
