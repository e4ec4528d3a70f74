//! Script execution.

use std::ops::Range;

use faultline_model::{Duration, Time};

use super::{Command, Condition, Header, Script, ScriptError, Statement, Step};
use crate::{Act, ActionCounts, Moment, Progress, Timeline};

/// The maximum number of events that `run until` executes, about a second or two of real time.
pub const MAX_UNTIL_EVENTS: u32 = 200_000;
/// The maximum simulated time that `run until` waits.
pub const MAX_UNTIL_DURATION: Duration = Duration::secs(3_600);

/// An interpreter that executes a script one line at a time.
#[derive(Clone, Debug)]
pub struct ScriptRunner<'s> {
    script: &'s Script,
    /// The index of the next line.
    next: usize,
}

/// The result of executing one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlayedLine {
    /// The 1-based line number.
    pub line: usize,
    /// The events that the line produced, as the cursor positions before and after it.
    pub events: Range<u32>,
    /// A description of the actual state for `expect` and `run until`. Empty for other commands.
    pub found: String,
}

/// The result of a script that ran to completion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transcript {
    /// The executed statements, in order.
    pub lines: Vec<PlayedLine>,
    /// The number of `expect` commands, all of which passed.
    pub check_count: usize,
}

/// A failure while executing a script.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: `{statement}`: {}", self.reason)]
pub struct ScriptFailure {
    /// The 1-based line number.
    pub line: usize,
    /// The text of the failed statement.
    pub statement: String,
    /// The reason for the failure.
    pub reason: FailureReason,
}

/// The reason that a statement failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FailureReason {
    /// The header doesn't match the run's scenario.
    #[error("the header doesn't match this run, which has {found}")]
    HeaderMismatch {
        /// The run's actual setting.
        found: String,
    },
    /// The command is invalid in the current state.
    #[error("{0}")]
    Rejected(String),
    /// An `expect` command failed.
    #[error("expected: {expected}; found: {found}")]
    ExpectationFailed {
        /// A description of the expected state.
        expected: String,
        /// A description of the actual state.
        found: String,
    },
    /// The command's time or event number is in the past.
    #[error("that point is in the past: {now}")]
    InThePast {
        /// A description of the run's current position.
        now: String,
    },
    /// An `after … at …` command would skip an event that is due earlier.
    #[error("event {event} is due earlier, at {due}")]
    EventDueFirst {
        /// The event number.
        event: u32,
        /// The time at which the event is due.
        due: Time,
    },
    /// No events are left to run.
    #[error("no events are pending after event {events}{found}")]
    Quiescent {
        /// The total number of events in the run.
        events: u32,
        /// A message suffix describing the actual state for `run until`. Empty for other commands.
        found: String,
    },
    /// A `run until` command reached its limit.
    #[error("the condition was not met after {events} events and {time}; found: {found}")]
    TimedOut {
        /// The number of events executed while waiting.
        events: u32,
        /// The simulated time spent waiting.
        time: Duration,
        /// A description of the actual state.
        found: String,
    },
    /// The run reached its event limit.
    #[error("the run exceeds the limit of {0} events")]
    TooLong(u32),
}

/// An error returned by [`perform`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PerformError {
    /// The text has a syntax error.
    #[error(transparent)]
    Parse(#[from] ScriptError),
    /// The text isn't exactly one command.
    #[error("expected exactly one command, such as crash S2")]
    NotSingleCommand,
    /// The command is well formed but failed.
    #[error("{}", _0.reason)]
    Failed(#[from] ScriptFailure),
}

impl Script {
    /// Executes the whole script, starting at the timeline's cursor.
    ///
    /// # Errors
    ///
    /// Stops at the first statement that fails. The timeline keeps the events up to that point.
    pub fn run(&self, timeline: &mut Timeline) -> Result<Transcript, ScriptFailure> {
        let mut runner = ScriptRunner::new(self);
        let mut transcript = Transcript::default();
        while let Some(result) = runner.step(timeline) {
            transcript.lines.push(result?);
        }
        transcript.check_count =
            self.steps().filter(|(_, step)| matches!(step.command, Command::Expect(_))).count();
        Ok(transcript)
    }
}

impl<'s> ScriptRunner<'s> {
    /// Creates a runner positioned before the first line.
    pub fn new(script: &'s Script) -> ScriptRunner<'s> {
        ScriptRunner { script, next: 0 }
    }

    /// Returns the 1-based line number of the next statement, or `None` at the end of the script.
    pub fn next_line(&self) -> Option<usize> {
        let rest = self.script.lines.get(self.next..)?;
        rest.iter().position(|line| line.statement.is_some()).map(|i| self.next + i + 1)
    }

    /// Executes the next statement, or returns `None` at the end of the script. After a failure, the next
    /// call continues with the following statement.
    pub fn step(&mut self, timeline: &mut Timeline) -> Option<Result<PlayedLine, ScriptFailure>> {
        let line = self.next_line()?;
        self.next = line;
        let statement = self.script.lines[line - 1].statement.as_ref()?;
        let before = timeline.cursor();
        let result = match statement {
            Statement::Header(header) => check_header(header, timeline).map(|()| String::new()),
            Statement::Step(step) => execute(step, timeline),
        };
        Some(match result {
            Ok(found) => Ok(PlayedLine { line, events: before..timeline.cursor(), found }),
            Err(reason) => Err(ScriptFailure { line, statement: statement.to_string(), reason }),
        })
    }
}

/// Parses and executes a single command at the timeline's cursor. Implements `act({script: …})`.
///
/// # Errors
///
/// Fails if `command` isn't exactly one valid command, or if executing it fails.
pub fn perform(timeline: &mut Timeline, command: &str) -> Result<PlayedLine, PerformError> {
    let script = Script::parse(command)?;
    if script.lines.len() != 1 || script.steps().count() != 1 {
        return Err(PerformError::NotSingleCommand);
    }
    match ScriptRunner::new(&script).step(timeline) {
        Some(result) => result.map_err(PerformError::from),
        None => Err(PerformError::NotSingleCommand),
    }
}

/// Checks that a header line matches the timeline's scenario.
fn check_header(header: &Header, timeline: &Timeline) -> Result<(), FailureReason> {
    let scenario = timeline.scenario();
    let found = match header {
        Header::Protocol(slug) if *slug != scenario.protocol => {
            format!("protocol {}", scenario.protocol)
        }
        Header::Seed(seed) if *seed != scenario.seed => format!("seed {}", scenario.seed),
        Header::Nodes(count) if *count != scenario.nodes => match scenario.nodes {
            0 => "the default number of nodes".to_owned(),
            other => format!("{other} nodes"),
        },
        Header::Set(name, value) => match scenario.overrides.iter().rev().find(|(knob, _)| knob == name) {
            Some((_, actual)) if actual == value => return Ok(()),
            Some((_, actual)) => format!("{name} = {actual}"),
            None => format!("the default value for {name}"),
        },
        _ => return Ok(()),
    };
    Err(FailureReason::HeaderMismatch { found })
}

fn execute(step: &Step, timeline: &mut Timeline) -> Result<String, FailureReason> {
    advance_to_step(step, timeline)?;
    match &step.command {
        Command::Act(act) => intervene(act, timeline).map(|()| String::new()),
        Command::Plan(at, act) if *at >= timeline.world().now() => {
            timeline
                .plan_add(*at, act.clone())
                .map_err(|error| FailureReason::Rejected(error.to_string()))?;
            Ok(String::new())
        }
        Command::Chaos(chaos) if chaos.from >= timeline.world().now() => {
            timeline.plan_chaos(chaos).map_err(|error| FailureReason::Rejected(error.to_string()))?;
            Ok(String::new())
        }
        // Scripts never rewind the timeline.
        Command::Plan(..) | Command::Chaos(_) => {
            Err(FailureReason::InThePast { now: format!("the time is {}", timeline.world().now()) })
        }
        Command::RunFor(duration) => {
            let until = timeline.world().now() + *duration;
            run_to(timeline, until).map(|()| String::new())
        }
        Command::RunEvents(count) => {
            for index in 0..*count {
                match step_once(timeline) {
                    // Ending early is fine, but having nothing to run at all is probably a mistake.
                    Err(FailureReason::Quiescent { .. }) if index > 0 => break,
                    other => other?,
                }
            }
            Ok(String::new())
        }
        Command::RunUntil(condition) => {
            check_names(condition, timeline)?;
            run_until(condition, timeline)
        }
        Command::Expect(condition) => {
            check_names(condition, timeline)?;
            let (met, found) = evaluate(condition, timeline);
            if met {
                return Ok(found);
            }
            Err(FailureReason::ExpectationFailed {
                expected: condition.to_predicate().describe(timeline.world().cast()),
                found,
            })
        }
    }
}

/// Rejects unknown names. Otherwise a typo would make a condition always false and its negation always true.
fn check_names(condition: &Condition, timeline: &Timeline) -> Result<(), FailureReason> {
    condition
        .to_predicate()
        .validate(timeline.world())
        .map_err(|error| FailureReason::Rejected(error.to_string()))
}

/// Advances the timeline to the step's event number and time.
fn advance_to_step(step: &Step, timeline: &mut Timeline) -> Result<(), FailureReason> {
    if let Some(event) = step.after {
        if timeline.cursor() > event {
            return Err(FailureReason::InThePast {
                now: format!("the run is at event {}", timeline.cursor()),
            });
        }
        while timeline.cursor() < event {
            step_once(timeline)?;
        }
    }
    let Some(time) = step.at else { return Ok(()) };
    if timeline.world().now() > time {
        return Err(FailureReason::InThePast { now: format!("the time is {}", timeline.world().now()) });
    }
    if step.after.is_none() {
        return run_to(timeline, time);
    }
    match timeline.next_due() {
        Some(due) if due < time => Err(FailureReason::EventDueFirst { event: timeline.cursor() + 1, due }),
        _ => {
            timeline.wait(time);
            Ok(())
        }
    }
}

fn remaining_events(timeline: &Timeline) -> u32 {
    timeline.event_limit().saturating_sub(timeline.cursor())
}

fn step_once(timeline: &mut Timeline) -> Result<(), FailureReason> {
    if remaining_events(timeline) == 0 {
        return Err(FailureReason::TooLong(timeline.event_limit()));
    }
    match timeline.step() {
        Some(_) => Ok(()),
        None => Err(FailureReason::Quiescent { events: timeline.cursor(), found: String::new() }),
    }
}

fn run_to(timeline: &mut Timeline, time: Time) -> Result<(), FailureReason> {
    // Allow one extra iteration so that time can still advance in a run that is at its event limit.
    let max_events = remaining_events(timeline).saturating_add(1);
    if timeline.run_to(time, max_events) {
        Ok(())
    } else {
        Err(FailureReason::TooLong(timeline.event_limit()))
    }
}

fn intervene(act: &Act, timeline: &mut Timeline) -> Result<(), FailureReason> {
    let actions = act.resolve(timeline.world()).map_err(FailureReason::Rejected)?;
    for action in actions {
        if remaining_events(timeline) == 0 {
            return Err(FailureReason::TooLong(timeline.event_limit()));
        }
        timeline.act(action).map_err(|error| FailureReason::Rejected(error.to_string()))?;
    }
    Ok(())
}

fn evaluate(condition: &Condition, timeline: &Timeline) -> (bool, String) {
    let counts = ActionCounts::default();
    condition.evaluate(&Moment::new(timeline.world(), &counts))
}

fn run_until(condition: &Condition, timeline: &mut Timeline) -> Result<String, FailureReason> {
    let goal = condition.to_predicate();
    let progress = Progress::new(&goal);
    let counts = ActionCounts::default();
    let (start_cursor, start_time) = (timeline.cursor(), timeline.world().now());
    loop {
        if goal.is_met(&Moment::new(timeline.world(), &counts), &progress) {
            return Ok(evaluate(condition, timeline).1);
        }
        let events = timeline.cursor() - start_cursor;
        let time = timeline.world().now().since(start_time);
        if events >= MAX_UNTIL_EVENTS || time >= MAX_UNTIL_DURATION {
            return Err(FailureReason::TimedOut { events, time, found: evaluate(condition, timeline).1 });
        }
        match step_once(timeline) {
            Err(FailureReason::Quiescent { events, .. }) => {
                let found = format!("; found: {}", evaluate(condition, timeline).1);
                return Err(FailureReason::Quiescent { events, found });
            }
            other => other?,
        }
    }
}
