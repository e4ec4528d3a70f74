//! Demonstration mode, for an embed that shows only the stage. Nobody can answer a question or press the main
//! button there, so Play goes through the step's runs one after another.

use faultline_course::runs::PrepareError;
use faultline_sim::Timeline;

use super::runs::prepare_attempt;
use super::{Command, Player, RunId, Transport};
use crate::runner::{Phase, prepare_step};

/// The part of a demonstration that follows a finished run.
enum Sequel {
    /// The dial value with this index.
    Dial(usize),
    /// The follow-up run with this index.
    FollowUp(usize),
    /// The solution of the ordering exercise.
    Order,
}

impl Player {
    /// Loads the first run of the demonstration.
    pub(super) fn demonstrate_solution(&mut self) -> Result<(), PrepareError> {
        self.is_demonstrating = true;
        let Some(step) = self.step().filter(|_| self.run_id() != Some(RunId::Linked)) else { return Ok(()) };
        if self.run_id() == Some(RunId::Preview) {
            return self.load_dial(self.first_value());
        }
        let shows_task = match self.runner.phase() {
            Phase::Predict => step.predicts_moves(),
            Phase::Solve => true,
            // Saved progress can mark a task complete, and it still has no other run to play.
            Phase::Done => !step.has_script() && step.dial.is_none(),
            _ => false,
        };
        if let Some(goal) = step.goals.first().filter(|_| shows_task) {
            return self.demonstrate(&goal.solution.clone());
        }
        if self.run_id() == Some(RunId::Main) && !step.has_script() {
            // The step only discusses a finished run, such as the one behind an ordering exercise. Show that run.
            let mut run = prepare_step(&self.lesson, self.runner.step_index(), &self.overrides)?;
            run.outcome = Some(run.timeline.cursor());
            run.timeline.seek(0);
            self.load(RunId::Demonstration, run);
        }
        Ok(())
    }

    pub(super) fn demonstrate(&mut self, script: &str) -> Result<(), PrepareError> {
        self.load(RunId::Demonstration, prepare_attempt(&self.lesson, self.runner.step_index(), script)?);
        Ok(())
    }

    /// Plays the solution of one of the playground's dares.
    pub(super) fn show_dare(&mut self, index: usize) -> Result<(), PrepareError> {
        let Some(goal) = self.step().and_then(|step| step.goals.get(index)).cloned() else { return Ok(()) };
        self.demonstrate(&goal.solution)?;
        self.commands.push(Command::Play);
        Ok(())
    }

    /// Returns what follows the run on the stage, or `None` if it's the last.
    fn sequel(&self) -> Option<Sequel> {
        let step = self.step()?;
        if step.order.is_some() && !self.visit.shows_order {
            return Some(Sequel::Order);
        }
        let run = match self.run_id()? {
            RunId::Job(option) => RunId::Dial(option),
            run => run,
        };
        if let Some(value) = self.dial_order().into_iter().skip_while(|it| RunId::Dial(*it) != run).nth(1) {
            return Some(Sequel::Dial(value));
        }
        let next = match run {
            RunId::Dial(_) | RunId::Main | RunId::Demonstration => 0,
            RunId::FollowUp(index) => index + 1,
            _ => return None,
        };
        (next < step.follow_ups.len()).then_some(Sequel::FollowUp(next))
    }

    /// If the demonstration's run is over, plays the next one. After the last, starts over.
    pub(super) fn play_next_run(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        if !self.is_demonstrating || !self.playback.as_ref().is_some_and(|it| it.is_at_end(timeline)) {
            return Ok(());
        }
        match self.sequel() {
            Some(Sequel::Dial(value)) => return self.choose(value),
            Some(Sequel::FollowUp(index)) => {
                // A follow-up run may continue from the option that works, which needn't be the last.
                let solution = self.visit.results.iter().find(|(_, meets_goal)| *meets_goal);
                self.visit.value = solution.map(|(value, _)| *value).or(self.visit.value);
                return self.play_follow_up(index, timeline);
            }
            Some(Sequel::Order) => self.visit.shows_order = true,
            None => self.restart_demonstration()?,
        }
        self.commands.push(Command::Play);
        Ok(())
    }

    fn restart_demonstration(&mut self) -> Result<(), PrepareError> {
        self.enter()?;
        self.demonstrate_solution()
    }

    /// Handles a remote's forward key: plays the run, skips to its end, or plays the next one. Returns `None` once
    /// the last run is over, or if the run has no known end.
    pub fn advance_demonstration(
        &mut self,
        timeline: &Timeline,
        transport: Transport,
    ) -> Option<Vec<Command>> {
        self.end()?;
        let mut result = Ok(());
        if transport != Transport::Paused {
            result = self.skip_ahead(timeline);
        } else if self.playback.as_ref()?.is_at_end(timeline) {
            self.sequel()?;
            result = self.play_next_run(timeline);
        } else {
            self.commands.push(Command::Play);
        }
        Some(self.take_commands(result))
    }

    /// Handles a remote's back key by returning to the start of the first run. Returns `None` if it's already
    /// there, or if the run has no known end.
    pub fn rewind_demonstration(
        &mut self,
        timeline: &Timeline,
        transport: Transport,
    ) -> Option<Vec<Command>> {
        self.end()?;
        let is_first =
            [RunId::Main, RunId::Demonstration, RunId::Dial(self.first_value())].contains(&self.run_id()?);
        if is_first && transport == Transport::Paused && timeline.cursor() <= self.start()?.0 {
            return None;
        }
        let result = self.restart_demonstration();
        Some(self.take_commands(result))
    }
}
