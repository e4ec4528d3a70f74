//! The learner's attempts at a step's goals.
//!
//! A step with [`crate::Moves`] is a *task*: time is paused between moves. In any other step, the learner
//! injects faults while time runs.

use faultline_i18n::tr;
use faultline_model::NodeId;
use faultline_sim::{Action, Intervention, Timeline};

use super::moves::{Move, add_labels, available};
use super::runs::move_keys;
use super::{Command, Player, PrimaryAction, RunId, TapTarget};
use crate::pacing::Advance;
use crate::runner::{Phase, PrepareError, prepare_setup};
use crate::{Goal, Inline, Moves, plain_text};

/// The limit for the screen time of one move and its consequences, not counting notes.
const MAX_MOVE_MS: f64 = 6_000.0;
/// The factor on the screen time of an open task's move. Learners needn't study a delivery that they made themselves.
const OPEN_MOVE_TIME_SCALE: f64 = 0.5;

impl Player {
    /// Returns `true` if the run on the stage is an attempt in paused time.
    pub fn is_task(&self) -> bool {
        self.run_id() == Some(RunId::Attempt) && self.step().is_some_and(|step| step.moves.is_some())
    }

    /// Returns the moves of the last decision, or none once the attempt is over.
    pub fn moves(&self) -> &[Move] {
        if self.is_task() && self.visit.result.is_none() { &self.visit.moves } else { &[] }
    }

    /// Returns the moves that the learner can choose. If the first move was a mistake, the opening moves
    /// stay on offer, and choosing one starts over.
    pub fn offered_moves(&self) -> &[Move] {
        if self.has_failed_at_first_move() { &self.visit.moves } else { self.moves() }
    }

    pub(super) fn has_failed_at_first_move(&self) -> bool {
        self.is_task()
            && self.rules().is_none()
            && matches!(self.visit.result, Some(Err(_)))
            && self.visit.moves_made.len() == 1
            // A drag is aimed at the picture, which no longer shows the starting state.
            && self.visit.moves.iter().all(|it| it.dragged_node().is_none())
    }

    /// Returns the keys of the moves that the learner has made in this attempt, in order.
    pub fn moves_made(&self) -> impl Iterator<Item = &str> {
        self.visit.moves_made.iter().map(|(made, _)| made.key.as_str())
    }

    /// Returns the moves that are possible at the cursor, after those that the learner has made.
    fn available(&self, timeline: &Timeline, moves: &Moves) -> Vec<Move> {
        let made: Vec<Move> = self.visit.moves_made.iter().map(|(made, _)| made.clone()).collect();
        available(timeline, moves, &made)
    }

    /// Returns the length of the run that earned a goal in this attempt, as soon as that is certain.
    pub fn winning_length(&self) -> Option<u32> {
        self.playback.as_ref()?.winning_length
    }

    /// Returns a copy of that run, with the cursor at its end.
    pub fn winning_run(&self, timeline: &Timeline) -> Option<Timeline> {
        Some(timeline.copy_until(self.winning_length()?))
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
        let is_mistake = is_open && dial.no_solution_label.is_empty();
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

    /// Returns `true` if the step's goals can only be reached with the workbench, by choosing deliveries or
    /// timers by hand.
    pub fn needs_workbench(&self) -> bool {
        let is_manual = |command: &str| {
            let has_verb = |verb: &&str| command.starts_with(verb);
            ["deliver ", "fire ", "sync ", "take "].iter().any(has_verb) && !command.starts_with("sync clock")
        };
        let needs_it = |goal: &Goal| move_keys(&goal.solution).into_iter().any(is_manual);
        self.step()
            .is_some_and(|step| step.challenge && step.moves.is_none() && step.goals.iter().any(needs_it))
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

    pub(super) fn reveal_hint(&mut self) {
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

    pub(super) fn attempt_action(&self, timeline: &Timeline, is_playing: bool) -> Option<PrimaryAction> {
        if self.is_task() {
            return self.visit.result.is_some().then_some(PrimaryAction::Reset);
        }
        let (start, start_time) = self.start()?;
        // Several nodes can be given the tap command before time starts.
        let is_queuing = !self.tap_command().is_empty() && timeline.world().now() <= start_time;
        if is_playing || !is_queuing && timeline.cursor() > start {
            return Some(PrimaryAction::Reset);
        }
        let starts_by_itself = self.tap_target() == Some(TapTarget::Network) || self.taps_resume_playback();
        (!starts_by_itself).then_some(PrimaryAction::Start)
    }

    /// Starts a new attempt at the learner's request. A playground starts running.
    pub(super) fn restart(&mut self) -> Result<(), PrepareError> {
        self.begin_attempt()?;
        self.start_playground();
        Ok(())
    }

    pub(super) fn begin_attempt(&mut self) -> Result<(), PrepareError> {
        let run = prepare_setup(&self.lesson, self.runner.step_index(), &self.overrides)?;
        let has_moves = self.step().is_some_and(|step| step.moves.is_some());
        let decision = has_moves.then(|| run.timeline.copy_until(run.timeline.cursor()));
        self.visit.moves_made.clear();
        self.visit.queued_moves.clear();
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
        let Some(moves) = self.step().and_then(|step| step.moves.as_ref()) else { return };
        let mut moves = self.available(timeline, moves);
        add_labels(&mut moves, self.rules(), &self.scene(timeline));
        (self.visit.moves, self.visit.next_moves, self.visit.wants_hint) = (moves, None, false);
    }

    pub(super) fn make_move(&mut self, key: &str, timeline: &Timeline) -> Result<(), PrepareError> {
        let chosen = Move::find(self.offered_moves(), key).filter(|chosen| !self.is_spent(chosen));
        let Some(chosen) = chosen else { return Ok(()) };
        if self.has_failed_at_first_move() {
            let start = timeline.copy_until(self.visit.moves_made[0].1);
            self.begin_attempt()?;
            return self.make_move(key, &start);
        }
        if let Some(node) = chosen.dragged_node() {
            self.commands.extend(self.awaits_move(timeline).then_some(Command::PickUp(node)));
            return Ok(());
        }
        self.visit.queued_moves.push(chosen);
        if !self.awaits_move(timeline) {
            self.commands.push(Command::Play);
        }
        self.make_queued_move(timeline)
    }

    /// Returns the nodes that make a move when they're dragged along the ring.
    pub fn draggable_nodes(&self) -> Vec<NodeId> {
        self.moves().iter().filter_map(Move::dragged_node).collect()
    }

    pub(super) fn place(
        &mut self,
        node: NodeId,
        position: u64,
        timeline: &Timeline,
    ) -> Result<(), PrepareError> {
        let drag = self.moves().iter().find(|it| it.dragged_node() == Some(node));
        drag.map(|it| format!("{} {position}", it.key)).map_or(Ok(()), |key| self.make_move(&key, timeline))
    }

    /// Returns `true` if a move of the last decision won't be possible once the current one has played out, or
    /// has just failed.
    pub fn is_spent(&self, offered: &Move) -> bool {
        if self.has_failed_at_first_move() {
            return self.visit.moves_made[0].0.key == offered.key;
        }
        self.visit.next_moves.as_ref().is_some_and(|next| offered.counterpart(next).is_none())
    }

    /// Returns the moves that will be made once the current one has played out.
    pub fn queued_moves(&self) -> &[Move] {
        &self.visit.queued_moves
    }

    /// At a decision, makes the first queued move that is still possible, and discards those before it.
    pub(super) fn make_queued_move(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        let mut chosen = None;
        while chosen.is_none()
            && !self.visit.queued_moves.is_empty()
            && (self.awaits_move(timeline) || self.moves().is_empty())
        {
            let queued = self.visit.queued_moves.remove(0);
            chosen = queued.counterpart(self.moves());
        }
        let lesson = self.lesson.clone();
        let moves = lesson.steps.get(self.runner.step_index()).and_then(|step| step.moves.as_ref());
        let (Some(chosen), Some(moves)) = (chosen, moves) else {
            return Ok(());
        };
        let mut next = chosen.apply(timeline, moves)?;
        self.visit.moves_made.push((chosen, timeline.cursor()));
        self.visit.next_moves = Some(self.available(&next, moves));
        let end = next.cursor();
        self.earn_goals_of_move(&mut next, timeline.cursor());
        next.seek(timeline.cursor());
        self.visit.wants_hint = false;
        let time_scale =
            if self.rules().is_some_and(|it| it.flow.0 == 0) { OPEN_MOVE_TIME_SCALE } else { 1.0 };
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
            if self.rules().is_some() {
                let moves = self.moves_made().collect::<Vec<_>>().join("\n");
                self.runner.record_attack(&self.visit.earned[known].0, moves);
            }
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
        if self.visit.queued_moves.pop().is_some() {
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
            Some(RunId::Attempt | RunId::Main | RunId::Linked) => {
                self.runner.phase() >= Phase::Solve && self.overrides.set.is_empty()
            }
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
                self.fail(text(tr!("No moves are left, and the goal isn’t met. Undo a move, or reset.")));
            }
        }
        !goals_met.is_empty() || mistake.is_some()
    }

    /// Ends playback of an attempt in running time when nothing is left to happen.
    pub(super) fn run_out(&mut self, timeline: &Timeline) {
        self.commands.push(Command::Pause);
        if self.runner.phase() != Phase::Solve || self.visit.result.is_some() {
            return;
        }
        if self.has_acted(timeline) {
            if let Some(playback) = &mut self.playback {
                playback.end = Some(timeline.cursor());
            }
            self.fail(text(tr!(
                "Nothing more will happen, and the goal isn’t met. Undo, or reset and try something else."
            )));
        } else if !self.tap_command().is_empty() {
            self.give_feedback(text(tr!("No request has been sent yet. Tap first, then let it run.")));
        }
    }

    fn fail(&mut self, mut feedback: Vec<Inline>) {
        if let Some(queued) = self.visit.queued_moves.first().filter(|it| !it.label.is_empty()) {
            let too_late = tr!("The attempt ended before “{label}” could start.", label = queued.label);
            feedback.insert(0, Inline::Text(too_late + " "));
        }
        if self.runner.phase() == Phase::Solve {
            self.runner.record_failure();
        }
        self.give_feedback(feedback);
    }

    fn give_feedback(&mut self, feedback: Vec<Inline>) {
        self.commands.push(Command::Conclude(plain_text(&feedback)));
        self.visit.result = Some(Err(feedback));
    }
}

fn text(text: &str) -> Vec<Inline> {
    vec![Inline::Text(text.to_owned())]
}
