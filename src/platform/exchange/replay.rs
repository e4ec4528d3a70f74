//! Replays a script or a run in batches, so that the page stays responsive and the user can cancel.

use faultline_catalog as catalog;
use faultline_sim::script::{Command, Header, Line, Statement, Step};
use faultline_sim::{Restorer, Run, Scenario, Script, ScriptRunner, Timeline};

/// Returns the scenario that a script starts from. Settings missing from its header come from `current`, or
/// from the defaults if the script names a protocol.
pub fn scenario_for_script(script: &Script, current: Scenario) -> Scenario {
    let names_protocol = script.header().any(|header| matches!(header, Header::Protocol(_)));
    script.scenario(if names_protocol { Scenario::default() } else { current })
}

/// The state of a replay after a batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplayStatus {
    /// More events remain.
    Pending,
    /// The replay is complete.
    Done,
    /// The replay can't continue, for the given reason.
    Stopped(String),
}

/// A replay in progress.
pub enum Replay {
    Run(Box<Restorer>),
    Script(Box<ScriptReplay>),
}

impl Replay {
    /// Starts replaying a run. Fails if the run or its scenario is invalid.
    pub fn from_run(run: &Run) -> Result<Replay, String> {
        run.validate().map_err(|error| error.to_string())?;
        let world = catalog::build(&run.scenario).map_err(|error| error.to_string())?;
        let restorer = Restorer::new(run.clone(), world).map_err(|error| error.to_string())?;
        Ok(Replay::Run(Box::new(restorer)))
    }

    /// Starts replaying a script. Fails if the scenario is invalid.
    pub fn from_script(script: Script, scenario: Scenario) -> Result<Replay, String> {
        scenario.validate().map_err(|error| error.to_string())?;
        let world = catalog::build(&scenario).map_err(|error| error.to_string())?;
        let timeline = Timeline::new(scenario, world);
        Ok(Replay::Script(Box::new(ScriptReplay { lines: script.lines, next: 0, timeline })))
    }

    /// Advances by roughly `max_events` events.
    pub fn advance(&mut self, max_events: u32) -> ReplayStatus {
        match self {
            Replay::Run(restorer) => match restorer.advance(max_events) {
                Ok(false) => ReplayStatus::Pending,
                Ok(true) => ReplayStatus::Done,
                Err(error) => ReplayStatus::Stopped(error.to_string()),
            },
            Replay::Script(script) => script.advance(max_events),
        }
    }

    /// Returns the number of steps completed and the total.
    pub fn progress(&self) -> (u32, u32) {
        match self {
            Replay::Run(restorer) => restorer.progress(),
            Replay::Script(script) => (script.next as u32, script.lines.len() as u32),
        }
    }

    /// Returns the timeline replayed so far.
    pub fn finish(self) -> Timeline {
        match self {
            Replay::Run(restorer) => restorer.finish(),
            Replay::Script(script) => script.timeline,
        }
    }
}

/// A script replay in progress.
pub struct ScriptReplay {
    lines: Vec<Line>,
    next: usize,
    timeline: Timeline,
}

impl ScriptReplay {
    fn advance(&mut self, max_events: u32) -> ReplayStatus {
        let until = self.timeline.cursor().saturating_add(max_events);
        while let Some(line) = self.lines.get_mut(self.next) {
            if self.timeline.cursor() >= until {
                return ReplayStatus::Pending;
            }
            let remaining = until - self.timeline.cursor();
            if let Some(Statement::Step(step)) = &mut line.statement
                && !advance_toward(step, &mut self.timeline, remaining)
            {
                return ReplayStatus::Pending;
            }
            let single_line = Script { lines: vec![line.clone()] };
            if let Some(Err(failure)) = ScriptRunner::new(&single_line).step(&mut self.timeline) {
                let number = self.next + 1;
                return ReplayStatus::Stopped(format!(
                    "line {number}: `{}`: {}",
                    failure.statement, failure.reason
                ));
            }
            self.next += 1;
        }
        ReplayStatus::Done
    }
}

/// Runs up to `max_events` of the events that `step` waits for, and updates `step` to cover only the rest.
/// Returns `true` once the remainder is small enough to execute in one call.
fn advance_toward(step: &mut Step, timeline: &mut Timeline, max_events: u32) -> bool {
    if let Some(event) = step.after {
        for _ in 0..max_events {
            if timeline.cursor() >= event || timeline.step().is_none() {
                break;
            }
        }
        // If the simulation went idle before reaching `event`, executing the step reports the error.
        if timeline.cursor() < event && timeline.next_due().is_some() {
            return false;
        }
    } else if let Some(time) = step.at
        && timeline.world().now() < time
        && !timeline.run_to(time, max_events)
    {
        return false;
    }
    match &mut step.command {
        Command::RunEvents(count) if *count > max_events => {
            let before = timeline.cursor();
            while timeline.cursor() - before < max_events && timeline.step().is_some() {}
            *count -= timeline.cursor() - before;
            step.after = None;
            step.at = None;
            // If the simulation is idle, let the step itself handle it.
            timeline.next_due().is_none()
        }
        Command::RunFor(duration) => {
            let start = timeline.world().now();
            let until = start + *duration;
            if timeline.run_to(until, max_events) {
                *duration = faultline_model::Duration::ZERO;
                step.after = None;
                step.at = None;
                return true;
            }
            *duration = until.since(timeline.world().now());
            step.after = None;
            step.at = None;
            false
        }
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "protocol raft\nnodes 5\nseed 42\n\n# The first election.\nrun until leader\nrun 300ms\n\
        at 900ms crash S1\nafter event 400 restart S1\nrun 250 events\nrun 1s\nexpect time >= 1s\n";

    fn run_to_end(replay: Result<Replay, String>, batch_size: u32) -> (Timeline, ReplayStatus) {
        let mut replay = replay.unwrap();
        let mut status = ReplayStatus::Pending;
        for _ in 0..100_000 {
            status = replay.advance(batch_size);
            if status != ReplayStatus::Pending {
                break;
            }
        }
        (replay.finish(), status)
    }

    #[test]
    fn batched_replay_matches_direct_run() {
        let script = Script::parse(SCRIPT).unwrap();
        let scenario = scenario_for_script(&script, Scenario::default());
        let mut expected = Timeline::new(scenario.clone(), catalog::build(&scenario).unwrap());
        script.run(&mut expected).unwrap();
        for batch_size in [1, 7, 100, 100_000] {
            let (timeline, status) =
                run_to_end(Replay::from_script(script.clone(), scenario.clone()), batch_size);
            assert_eq!(status, ReplayStatus::Done, "batch size {batch_size}");
            assert_eq!(
                (timeline.digest(), timeline.len()),
                (expected.digest(), expected.len()),
                "batch size {batch_size}"
            );
            assert_eq!(timeline.world().now(), expected.world().now(), "batch size {batch_size}");
            let (restored, status) = run_to_end(Replay::from_run(&timeline.to_run()), batch_size);
            assert_eq!((restored.digest(), status), (expected.digest(), ReplayStatus::Done));
        }
    }

    #[test]
    fn failing_script_reports_line_and_keeps_earlier_events() {
        let text = "protocol raft\nseed 1\nrun 50 events\n\ncrash S9\nrun 10 events";
        let script = Script::parse(text).unwrap();
        let (timeline, status) = run_to_end(
            Replay::from_script(script.clone(), scenario_for_script(&script, Scenario::default())),
            8,
        );
        assert!(
            matches!(&status, ReplayStatus::Stopped(reason) if reason.starts_with("line 5: `crash S9`: unknown node `S9`"))
        );
        assert_eq!(timeline.len(), 50);
    }

    #[test]
    fn script_without_protocol_uses_current_scenario() {
        let current = Scenario { protocol: "raft".to_owned(), nodes: 3, seed: 7, ..Scenario::default() };
        let scenario_for = |text: &str| scenario_for_script(&Script::parse(text).unwrap(), current.clone());
        assert_eq!(scenario_for("crash S1"), current);
        assert_eq!(scenario_for("seed 9\ncrash S1"), Scenario { seed: 9, ..current.clone() });
        let other = Scenario { protocol: "paxos".to_owned(), ..Scenario::default() };
        assert_eq!(scenario_for("protocol paxos\ncrash S1"), other);
    }

    #[test]
    fn splits_long_wait_into_batches() {
        let text = "protocol raft\nseed 1\nrun 3000s";
        let script = Script::parse(text).unwrap();
        let mut replay =
            Replay::from_script(script.clone(), scenario_for_script(&script, Scenario::default())).unwrap();
        assert_eq!(
            (replay.advance(500), replay.advance(500)),
            (ReplayStatus::Pending, ReplayStatus::Pending)
        );
        let events = replay.finish().len();
        assert!((900..=1_100).contains(&events), "{events}");
    }

    #[test]
    fn rejects_unknown_protocol_and_newer_version() {
        let script = Script::parse("protocol no-such\ncrash S1").unwrap();
        let error = Replay::from_script(script.clone(), scenario_for_script(&script, Scenario::default()))
            .err()
            .unwrap();
        assert!(error.contains("unknown protocol `no-such`"), "{error}");
        let run = Run {
            version: 9,
            scenario: Scenario::default(),
            interventions: vec![],
            plan: vec![],
            digest: None,
            cursor: 0,
            length: 0,
        };
        assert!(Replay::from_run(&run).err().unwrap().contains("newer Faultline"));
    }
}
