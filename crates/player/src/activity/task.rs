//! The learner's attempts at a step's goals.
//!
//! In a *task*, time is paused between moves. In a playground, the learner injects faults while time runs.

use faultline_course::runs::PrepareError;
use faultline_course::{Inline, Settings, plain_text};
use faultline_i18n::tr;
use faultline_sim::{Action, Intervention, Timeline};

use super::moves::{Move, add_labels, available, play_opening};
use super::{Command, Player, RunId};
use crate::pacing::Advance;
use crate::runner::{Phase, prepare_setup};

/// The limit for the screen time of one move and its consequences, not counting notes.
const MAX_MOVE_MS: f64 = 6_000.0;
/// The factor on the screen time of a move. Learners needn't study a delivery that they made themselves.
const MOVE_TIME_SCALE: f64 = 0.5;

impl Player {
    /// Returns `true` if the run on the stage is an attempt in paused time.
    pub fn is_task(&self) -> bool {
        self.run_id() == Some(RunId::Attempt) && self.step().is_some_and(|step| step.task.is_some())
    }

    /// Returns the moves of the last decision, or none once the attempt is over.
    pub fn moves(&self) -> &[Move] {
        if self.is_task() && self.visit.result.is_none() { &self.visit.moves } else { &[] }
    }

    /// Returns the keys of the moves that the learner has made in this attempt, in order.
    pub fn moves_made(&self) -> impl Iterator<Item = &str> {
        self.visit.moves_made.iter().map(|(made, _)| made.key.as_str())
    }

    /// Returns the moves that were made before the learner took over.
    pub fn opening(&self) -> &[Move] {
        &self.visit.opening
    }

    /// Returns the moves that lead from the task's setup to the current position.
    pub(super) fn history(&self) -> impl Iterator<Item = &Move> {
        self.visit.opening.iter().chain(self.visit.moves_made.iter().map(|(made, _)| made))
    }

    /// Returns the length of the run that earned a goal in this attempt, as soon as that is certain.
    pub fn winning_length(&self) -> Option<u32> {
        self.playback.as_ref()?.winning_length
    }

    /// Returns `true` if the task is paused for the learner's next move.
    pub fn awaits_move(&self, timeline: &Timeline) -> bool {
        !self.moves().is_empty()
            && self.playback.as_ref().is_some_and(|it| it.has_finished && it.is_at_end(timeline))
    }

    /// Returns `true` if the learner has intervened in this attempt.
    pub fn has_acted(&self, timeline: &Timeline) -> bool {
        self.last_intervention(timeline).is_some() || self.is_task() && !self.visit.moves_made.is_empty()
    }

    /// Returns the feedback on a failed attempt or dial value.
    pub fn feedback(&self) -> Option<Vec<Inline>> {
        if let Some(Err(feedback)) = &self.visit.result {
            return Some(feedback.clone());
        }
        self.dial_feedback(self.visit.value?)
    }

    /// Returns the feedback on a dial value that has been tried and has failed.
    pub fn dial_feedback(&self, value: usize) -> Option<Vec<Inline>> {
        let dial = self.step()?.dial.as_ref().filter(|_| self.dial_result(value) == Some(false))?;
        if dial.repairs.is_some() {
            return self.repair_report(value);
        }
        // If no value works, trying one is exploration, not a mistake.
        let is_open = self.runner.phase() == Phase::Adjust;
        let is_mistake = is_open && dial.no_solution_label.is_empty() && !self.is_baseline(value);
        if !is_open && !dial.no_solution_label.is_empty() {
            // Feedback on an earlier try would read as a reply to the right answer.
            return None;
        }
        let fallback = if dial.buttons {
            tr!("That doesn’t work. Try another.")
        } else {
            tr!("Now try another value.")
        };
        let text = dial.feedback_for(value).or(is_mistake.then_some(fallback))?;
        Some(vec![Inline::Text(text.to_owned())])
    }

    /// Returns the index of the first open goal, if it has another hint.
    fn hinted_goal(&self) -> Option<usize> {
        let goals = &self.step()?.goals;
        let index = goals.iter().position(|goal| self.runner.goal_cost(&goal.id).is_none())?;
        let has_another = self.runner.revealed_hints(&goals[index].id) < goals[index].hints.len();
        (self.runner.phase() == Phase::Solve && has_another).then_some(index)
    }

    /// Returns `true` if there is another hint: one of the author's, or else the next move. Dares have their own.
    pub fn has_hint(&self) -> bool {
        self.step().is_some_and(|step| step.playground.is_none())
            && (self.hinted_goal().is_some() || self.has_move_hint())
    }

    /// Returns the cost of a hint, between the learner's first request for one and the second.
    pub fn hint_warning(&self) -> Option<&'static str> {
        (self.visit.knows_hint_cost && self.runner.hint_costs_star())
            .then(|| tr!("A hint limits this puzzle to two stars. Press Hint again to take it."))
    }

    /// Returns the stars that this attempt at a puzzle has earned, once its verdict is in.
    pub fn stars(&self) -> Option<u8> {
        self.visit.stars.filter(|_| self.visit.result == Some(Ok(())))
    }

    pub(super) fn reveal_hint(&mut self) {
        if self.runner.hint_costs_star() && !std::mem::replace(&mut self.visit.knows_hint_cost, true) {
            return self.commands.extend(self.hint_warning().map(|text| Command::Conclude(text.to_owned())));
        }
        self.runner.record_hint();
        if let Some(index) = self.hinted_goal() {
            return self.reveal_hint_for(index);
        }
        self.visit.wants_hint = true;
        self.commands.extend(self.hinted_move().map(|next| Command::Announce(next.label.clone())));
    }

    pub(super) fn reveal_hint_for(&mut self, index: usize) {
        let lesson = self.lesson.clone();
        let Some(goal) = lesson.steps.get(self.runner.step_index()).and_then(|step| step.goals.get(index))
        else {
            return;
        };
        let hint = self.runner.reveal_hint(&goal.id).checked_sub(1).and_then(|last| goal.hints.get(last));
        self.commands.extend(hint.map(|hint| Command::Announce(plain_text(hint))));
    }

    /// Starts a new attempt at the learner's request. A playground starts running.
    pub(super) fn restart(&mut self) -> Result<(), PrepareError> {
        self.begin_attempt()?;
        self.start_playground();
        Ok(())
    }

    pub(super) fn begin_attempt(&mut self) -> Result<(), PrepareError> {
        let (lesson, step) = (self.lesson.clone(), self.runner.step_index());
        let mut run = prepare_setup(&lesson, step, &self.overrides)?;
        self.visit.opening = play_opening(&lesson, step, &mut run.timeline)?;
        if self.runner.puzzle().is_some() {
            self.visit.earned.clear();
            self.runner.reopen_puzzle();
        }
        let is_task = self.step().is_some_and(|step| step.task.is_some());
        let decision = is_task.then(|| run.timeline.copy_until(run.timeline.cursor()));
        self.visit.moves_made.clear();
        self.visit.queued_move = None;
        (self.visit.controls, self.visit.picked) = (vec![], None);
        self.visit.is_off_track = false;
        self.load(RunId::Attempt, run);
        if let Some(decision) = decision {
            self.pause_for_move(&decision);
        }
        Ok(())
    }

    /// Makes the cursor the task's current decision.
    fn pause_for_move(&mut self, timeline: &Timeline) {
        if let Some(playback) = &mut self.playback {
            (playback.end, playback.has_finished) = (Some(timeline.cursor()), true);
        }
        let Some(rules) = self.step().and_then(|step| step.task.as_ref()) else { return };
        let mut moves = available(timeline, rules, self.history().last());
        add_labels(&mut moves, rules, &self.scene(timeline));
        (self.visit.moves, self.visit.next_moves, self.visit.wants_hint) = (moves, None, false);
        (self.visit.knows_hint_cost, self.visit.stars) = (false, None);
    }

    pub(super) fn make_move(&mut self, key: &str, timeline: &Timeline) -> Result<(), PrepareError> {
        let Some(chosen) = Move::find(self.moves(), key) else { return Ok(()) };
        self.visit.queued_move = Some(chosen.open);
        if !self.awaits_move(timeline) {
            self.commands.push(Command::Play);
        }
        self.make_queued_move(timeline)
    }

    /// At a decision, makes the queued move if it's still possible.
    pub(super) fn make_queued_move(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        if !self.awaits_move(timeline) && !self.moves().is_empty() {
            return Ok(());
        }
        let (queued, lesson) = (self.visit.queued_move.take(), self.lesson.clone());
        let chosen = self.moves().iter().find(|it| Some(it.open) == queued).cloned();
        let rules = lesson.steps.get(self.runner.step_index()).and_then(|step| step.task.as_ref());
        let (Some(chosen), Some(rules)) = (chosen, rules) else {
            let text = || tr!("Too late: your last move had already played out").to_owned();
            self.commands.extend(queued.map(|_| Command::Remark(None, text())));
            return Ok(());
        };
        let mut next = chosen.apply(timeline, rules)?;
        self.visit.next_moves = Some(available(&next, rules, Some(&chosen)));
        self.visit.moves_made.push((chosen, timeline.cursor()));
        let end = next.cursor();
        self.earn_goals_of_move(&mut next, timeline.cursor());
        next.seek(timeline.cursor());
        self.visit.wants_hint = false;
        let time_scale = if rules.flow.0 == 0 { MOVE_TIME_SCALE } else { 1.0 };
        if let Some(playback) = &mut self.playback {
            playback.restart_clock();
            (playback.end, playback.has_finished, playback.pacing.time_scale) =
                (Some(end), false, time_scale);
            playback.pacing.limit_to(MAX_MOVE_MS, &next, end);
        }
        self.commands.extend([Command::Load(Box::new(next)), Command::Play]);
        Ok(())
    }

    /// Earns the goals that `run` meets after position `start`. A move's banner can appear before its goal is met.
    fn earn_goals_of_move(&mut self, run: &mut Timeline, start: u32) {
        let is_judged = self.is_judged();
        let Some(playback) = self.playback.as_mut().filter(|_| is_judged) else { return };
        let (mut watcher, end, known) = (playback.watcher.clone(), run.cursor(), self.visit.earned.len());
        run.seek(start);
        while run.cursor() < end && run.step().is_some() {
            self.visit.earned.extend(watcher.observe(run).goals);
        }
        if self.visit.earned.len() > known {
            playback.winning_length = Some(end);
            // Par says nothing about a run that the workbench or the URL has changed.
            if !self.visit.is_off_track && self.overrides == Settings::default() {
                self.visit.stars = self.runner.record_win(self.visit.moves_made.len() as u32);
            }
            let moves = self.history().map(|it| it.key.as_str()).collect::<Vec<_>>().join("\n");
            self.runner.record_attack(&self.visit.earned[known].0, moves);
            self.commands.push(Command::Save);
        }
    }

    /// Returns the learner's last intervention before the cursor in this attempt, unless it's too old to undo.
    fn last_intervention<'t>(&self, timeline: &'t Timeline) -> Option<&'t Intervention> {
        let (start, _) = self.start().filter(|_| self.run_id() == Some(RunId::Attempt))?;
        let is_by_hand =
            |it: &&Intervention| it.after < timeline.cursor() && !timeline.is_planned(it.after + 1);
        timeline
            .interventions()
            .iter()
            .rev()
            .find(is_by_hand)
            .filter(|last| last.after >= start.max(timeline.start()))
    }

    pub(super) fn undo(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        if self.visit.queued_move.take().is_some() {
            return Ok(());
        }
        let last_move = if self.is_task() { self.visit.moves_made.pop() } else { None };
        let (length, time) = match (last_move, self.last_intervention(timeline)) {
            (Some((_, before)), _) => (before, None),
            (None, Some(last)) => {
                // Cutting or healing a link takes one intervention per direction.
                let is_other_half = match (&last.action, timeline.action_at(last.after)) {
                    (Action::Cut(a, b), Some(Action::Cut(c, d)))
                    | (Action::Heal(a, b), Some(Action::Heal(c, d))) => {
                        (a, b) == (d, c) && self.start().is_some_and(|(start, _)| last.after > start)
                    }
                    _ => false,
                };
                (last.after - u32::from(is_other_half), Some(last.at).filter(|_| !self.is_task()))
            }
            (None, None) => return Ok(()),
        };
        let earlier = timeline.copy_until(length);
        self.visit.result = None;
        if let Some(playback) = &mut self.playback {
            playback.restart_clock();
            playback.watcher.observe(&earlier);
            (playback.end, playback.mistake, playback.goals_met) = (None, None, vec![]);
            playback.winning_length = None;
        }
        if self.is_task() {
            self.pause_for_move(&earlier);
        }
        self.commands
            .extend([Command::Load(Box::new(earlier)), Command::Announce(tr!("Undone.").to_owned())]);
        self.commands.extend(time.map(|time| {
            Command::Advance(Advance {
                time_us: time.0 as f64,
                limit: Some(length),
                is_last: true,
                skipped: None,
            })
        }));
        Ok(())
    }

    /// Returns `true` if the run on the stage is checked against the step's goals. With other knobs than the
    /// step's own, a goal would mean something else.
    pub(super) fn is_judged(&self) -> bool {
        match self.run_id() {
            Some(RunId::Demonstration) => true,
            Some(RunId::Attempt) => self.runner.phase() >= Phase::Solve && self.overrides.set.is_empty(),
            _ => false,
        }
    }

    /// Gives the verdict on the goals and mistakes since the last one. Returns `true` if there was any.
    pub(super) fn judge(&mut self, timeline: &Timeline) -> bool {
        let is_task = self.is_task();
        let Some(playback) = &mut self.playback else { return false };
        let (goals_met, mistake) = (std::mem::take(&mut playback.goals_met), playback.mistake.take());
        if !goals_met.is_empty() {
            playback.winning_length.get_or_insert(timeline.cursor());
        }
        for (goal, cost) in &goals_met {
            self.runner.complete_goal(goal, *cost);
        }
        if self.visit.result.is_some() && (is_task || goals_met.is_empty()) {
            return true;
        }
        if !goals_met.is_empty() {
            self.visit.result = (self.runner.phase() == Phase::Done).then_some(Ok(()));
            let verdict = tr!("Done. {verdict}", verdict = self.verdict());
            self.commands.extend([Command::Celebrate, Command::Conclude(verdict)]);
        } else if let Some((goal, index)) = mistake {
            let feedback = self.step().map(|step| step.goals[goal].mistakes[index].feedback.clone());
            self.fail(feedback.unwrap_or_default());
        }
        if is_task && self.visit.result.is_none() {
            self.pause_for_move(timeline);
            if self.visit.moves.is_empty() {
                let text = tr!("No moves are left, and the goal isn’t met. Undo a move, or reset.");
                self.fail(vec![Inline::Text(text.to_owned())]);
            }
        }
        !goals_met.is_empty() || mistake.is_some()
    }

    fn fail(&mut self, feedback: Vec<Inline>) {
        if self.runner.phase() == Phase::Solve {
            self.runner.record_failure();
        }
        self.commands.push(Command::Conclude(plain_text(&feedback)));
        self.visit.result = Some(Err(feedback));
    }
}
