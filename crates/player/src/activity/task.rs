//! An open task, in which time stands still between the learner's moves.
//!
//! ```text
//! Deciding ──move──► Playing ──its last frame──► Won, Lost, or Deciding again
//! ```
//!
//! A move is executed at once and then played back. Its goals are earned at once too, so that leaving early loses nothing,
//! but its verdict waits for the last frame.

use faultline_course::moves::{OpenMove, Spent};
use faultline_course::{Inline, Rules, Settings, plain_text};
use faultline_i18n::tr;
use faultline_sim::Timeline;

use super::Hints;
use crate::context::Context;
use crate::gestures::Offer;
use crate::moves::{Move, add_labels, available, play_opening};
use crate::prepare::prepare_setup;
use crate::runner::{LessonRunner, Phase};
use crate::staging::bare_scene;
use crate::task::Inquiry;
use crate::{AttemptInput, Command, Feedback, GoalCost, Input, Question, Result, RunId, WatchReport};

/// The factor on the screen time of a move. Learners needn't study a delivery that they made themselves.
const MOVE_TIME_SCALE: f64 = 0.5;

#[derive(Clone)]
enum Turn {
    /// The learner chooses among these moves.
    Deciding(Vec<Move>),
    /// A move that was chosen from `before` plays out, and `after` will be offered next.
    Playing {
        before: Vec<Move>,
        after: Vec<Move>,
    },
    Won,
    /// The attempt has ended with this feedback.
    Lost(Vec<Inline>),
}

/// A win, known from the moment that its move is made.
#[derive(Clone, Copy)]
pub struct Win {
    /// The number of events in the run, up to the end of the move.
    pub length: u32,
    /// The stars that it earns in a puzzle.
    pub stars: Option<u8>,
}

/// The learner's attempts at a task.
#[derive(Clone)]
pub struct TaskState {
    rules: Rules,
    /// The index of the step, or `None` for an attack on a repair.
    step: Option<usize>,
    /// Whether the attempt is on the task as written and consists only of its moves. If not, neither par nor the search applies.
    is_unmodified: bool,
    /// The moves that a puzzle's variant starts with, which can't be undone.
    opening: Vec<Move>,
    /// The learner's moves, each with the cursor position before it.
    made: Vec<(Move, u32)>,
    turn: Turn,
    /// The move that the learner chose while an earlier one was still playing.
    queued: Option<OpenMove>,
    win: Option<Win>,
    /// The goals that any attempt has earned. The runner gets them only with the verdict.
    pub(crate) earned: Vec<(String, GoalCost)>,
    hints: Hints,
}

/// Queries.
impl TaskState {
    /// Returns the moves of the last decision, or none once the attempt is over.
    pub fn moves(&self) -> &[Move] {
        match &self.turn {
            Turn::Deciding(moves) | Turn::Playing { before: moves, .. } => moves,
            Turn::Won | Turn::Lost(_) => &[],
        }
    }

    /// Returns the moves that were made before the learner took over.
    pub fn opening(&self) -> &[Move] {
        &self.opening
    }

    /// Returns the keys of the moves that the learner has made in this attempt, in order.
    pub fn moves_made(&self) -> impl Iterator<Item = &str> {
        self.made.iter().map(|(made, _)| made.key.as_str())
    }

    /// Returns the keys of the moves that lead from the task's setup to the current position.
    fn history(&self) -> Vec<String> {
        self.opening.iter().map(|it| it.key.as_str()).chain(self.moves_made()).map(str::to_owned).collect()
    }

    /// Returns the current position, if the search can reach it.
    fn position(&self) -> Option<Inquiry> {
        Some(Inquiry { step: self.step.filter(|_| self.is_unmodified)?, repair: None, moves: self.history() })
    }

    fn last_move(&self) -> Option<&Move> {
        self.made.last().map(|(made, _)| made).or(self.opening.last())
    }

    /// Returns the legal moves. While one plays out, those are the moves that will follow it.
    pub fn offer(&self) -> Offer<'_> {
        let moves = match &self.turn {
            Turn::Deciding(moves) | Turn::Playing { after: moves, .. } if self.win.is_none() => {
                moves.iter().map(|it| it.open).collect()
            }
            _ => vec![],
        };
        let spent = self.last_move().map_or_else(Spent::default, |made| made.spent);
        Offer { rules: Some(&self.rules), moves, spent, ..Offer::default() }
    }

    /// Returns `true` once a win or a loss has had its verdict.
    pub fn is_over(&self) -> bool {
        matches!(self.turn, Turn::Won | Turn::Lost(_))
    }

    /// Returns `true` once a win has had its verdict.
    pub fn is_won(&self) -> bool {
        matches!(self.turn, Turn::Won)
    }

    /// Returns the win, even if its move is still playing.
    pub fn win(&self) -> Option<Win> {
        self.win
    }

    /// Returns the feedback on a failed attempt.
    pub fn feedback(&self) -> Option<&[Inline]> {
        if let Turn::Lost(feedback) = &self.turn { Some(feedback) } else { None }
    }

    pub fn hints(&self) -> &Hints {
        &self.hints
    }

    /// Returns the move that a hint circles.
    pub fn hinted_move(&self) -> Option<&Move> {
        let key = self.hints.next_move()?;
        self.moves().iter().find(|it| it.key == key)
    }

    /// Compares the winning attempt with the shortest one.
    pub fn win_summary(&self, runner: &LessonRunner) -> Option<String> {
        // A task that tests a prediction is an experiment, and has no shortest way. A puzzle shows its stars instead.
        if !self.is_won() || runner.current_step()?.has_prediction() || runner.puzzle().is_some() {
            return None;
        }
        let (advice, count) = (self.hints.advice()?, self.made.len());
        match advice.fewest.filter(|fewest| advice.is_exhaustive && *fewest > 1)? {
            fewest if count <= fewest => Some(tr!("You did it in {count} moves, the fewest possible.")),
            fewest => Some(tr!("You did it in {count} moves. It can also be done in {fewest}.")),
        }
    }
}

/// Transitions.
impl TaskState {
    pub(super) fn new(rules: &Rules, step: Option<usize>) -> TaskState {
        TaskState {
            rules: rules.clone(),
            step,
            is_unmodified: true,
            opening: vec![],
            made: vec![],
            turn: Turn::Deciding(vec![]),
            queued: None,
            win: None,
            earned: vec![],
            hints: Hints::default(),
        }
    }

    pub(super) fn enter(&mut self, cx: &mut Context) -> Result {
        match cx.runner.phase() {
            Phase::Solve | Phase::Done if !cx.step().has_script() => self.begin(cx),
            Phase::Solve if !cx.step().has_prediction() => self.begin(cx),
            _ => cx.load_main(),
        }
    }

    pub(super) fn update(&mut self, input: Input, cx: &mut Context, timeline: &Timeline) -> Result {
        match input {
            Input::Attempt(AttemptInput::Reset) => self.begin(cx)?,
            Input::Attempt(AttemptInput::Hint) => {
                self.hints.reveal(cx);
                if let Some(next) = self.hinted_move() {
                    cx.show(Feedback::Announcement(next.label.clone()));
                }
            }
            Input::Attempt(AttemptInput::Replay(moves)) => {
                cx.runner.record_hint();
                cx.load_demonstration(&moves)?;
                cx.commands.push(Command::Play);
            }
            // The other inputs are about the attempt, so it has to be on the stage.
            _ if cx.run_id() != Some(RunId::Attempt) => {}
            Input::Attempt(AttemptInput::Move(key)) => {
                let Some(chosen) = Move::find(self.moves(), &key) else { return Ok(()) };
                self.queued = Some(chosen.open);
                cx.commands.extend((!is_at_decision(cx, timeline)).then_some(Command::Play));
                self.make_queued_move(cx, timeline)?;
            }
            Input::Attempt(AttemptInput::Undo) if self.queued.is_some() => self.queued = None,
            Input::Attempt(AttemptInput::Undo) => self.undo(cx, timeline),
            Input::Attempt(AttemptInput::Backtrack) => {
                let Some(count) = self.hints.advice().and_then(|advice| advice.last_winnable) else {
                    return Ok(());
                };
                self.queued = None;
                self.made.truncate(count.saturating_sub(self.opening.len()) + 1);
                self.undo(cx, timeline);
            }
            Input::Advise(inquiry, advice) => self.hints.accept(inquiry, advice, cx),
            Input::Tick(_) | Input::Seek => self.make_queued_move(cx, timeline)?,
            _ => {}
        }
        Ok(())
    }

    /// Starts a new attempt.
    pub(super) fn begin(&mut self, cx: &mut Context) -> Result {
        let mut run = prepare_setup(&cx.lesson, cx.step_index(), &cx.overrides)?;
        self.opening = play_opening(&cx.lesson, cx.step_index(), &mut run.timeline)?;
        (self.made, self.queued) = (vec![], None);
        self.is_unmodified = cx.overrides == Settings::default();
        if cx.runner.puzzle().is_some() {
            self.earned.clear();
            cx.runner.reopen_puzzle();
        }
        let start = run.timeline.copy_until(run.timeline.cursor());
        cx.load(RunId::Attempt, run);
        self.await_move(cx, &start);
        Ok(())
    }

    /// Makes the cursor the current decision.
    fn await_move(&mut self, cx: &mut Context, timeline: &Timeline) {
        if let Some(run) = &mut cx.run {
            run.wait_at(timeline.cursor());
        }
        let mut moves = available(timeline, &self.rules, self.last_move());
        add_labels(&mut moves, &self.rules, &bare_scene(&cx.lesson, cx.step_index(), timeline));
        (self.turn, self.win) = (Turn::Deciding(moves), None);
        self.hints.move_to(self.position());
    }

    /// Makes a move, cutting the previous one short. An animation never makes the learner wait.
    pub(super) fn make_move_now(
        &mut self,
        chosen: OpenMove,
        cx: &mut Context,
        timeline: &Timeline,
    ) -> Result {
        self.queued = Some(chosen);
        if !is_at_decision(cx, timeline) && !cx.skip_to_end(timeline) {
            cx.finish_run(timeline);
            self.judge(cx, timeline);
        }
        self.make_queued_move(cx, timeline)
    }

    /// Once the previous move has played out, makes the queued one if it's still possible.
    fn make_queued_move(&mut self, cx: &mut Context, timeline: &Timeline) -> Result {
        let is_due = self.is_over() || is_at_decision(cx, timeline);
        let Some(queued) = self.queued.take_if(|_| is_due) else { return Ok(()) };
        let Some(chosen) = self.moves().iter().find(|it| it.open == queued).cloned() else {
            cx.show(Feedback::Remark(
                None,
                tr!("Too late: your last move had already played out").to_owned(),
            ));
            return Ok(());
        };
        let mut next = chosen.apply(timeline, &self.rules)?;
        let (start, end) = (timeline.cursor(), next.cursor());
        self.turn = Turn::Playing {
            before: self.moves().to_vec(),
            after: available(&next, &self.rules, Some(&chosen)),
        };
        self.made.push((chosen, start));
        self.hints.move_to(self.position());
        self.earn_goals(cx, &mut next, start);
        next.seek(start);
        if let Some(run) = &mut cx.run {
            run.play_move(&next, end, if self.rules.flow.0 == 0 { MOVE_TIME_SCALE } else { 1.0 });
        }
        cx.commands.extend([Command::Load(Box::new(next)), Command::Play]);
        Ok(())
    }

    /// Earns the goals that `timeline` meets between position `start` and its cursor.
    fn earn_goals(&mut self, cx: &mut Context, timeline: &mut Timeline, start: u32) {
        let Some(run) = cx.run.as_ref().filter(|_| cx.counts_goals()) else { return };
        let (mut watcher, length, mut goals) = (run.watcher.clone(), timeline.cursor(), vec![]);
        timeline.seek(start);
        while timeline.cursor() < length && timeline.step().is_some() {
            goals.extend(watcher.observe(timeline).goals);
        }
        let Some((goal, _)) = goals.first() else { return };
        cx.runner.record_attack(goal, self.history().join("\n"));
        let stars = if self.is_unmodified { cx.runner.record_win(self.made.len() as u32) } else { None };
        self.win = Some(Win { length, stars });
        self.earned.extend(goals);
    }

    fn undo(&mut self, cx: &mut Context, timeline: &Timeline) {
        let Some(run) = &mut cx.run else { return };
        let before_move = self.made.pop().map(|(_, before)| before);
        let Some(length) = before_move.or_else(|| Some(run.undo_point(timeline)?.0)) else { return };
        let earlier = run.truncate(timeline, length);
        self.await_move(cx, &earlier);
        cx.commands.push(Command::Load(Box::new(earlier)));
        cx.show(Feedback::Announcement(tr!("Undone.").to_owned()));
    }

    pub(super) fn on_event(&mut self, report: WatchReport, cx: &mut Context, timeline: &Timeline) {
        let (cursor, counts_goals) = (timeline.cursor(), cx.counts_goals());
        let Some(run) = &mut cx.run else { return };
        if run.id == RunId::Attempt && cursor == timeline.len() && run.end != Some(cursor) {
            // The workbench has changed the run, so its moves no longer describe it.
            self.made.retain(|(_, before)| *before < cursor);
            self.is_unmodified = false;
            self.hints.move_to(None);
            self.turn = Turn::Deciding(self.moves().to_vec());
            run.play_until(cursor);
        }
        match run.id {
            RunId::Attempt if counts_goals => self.earned.extend(report.goals.iter().cloned()),
            // A move plays out first, but a demonstration ends at once.
            RunId::Demonstration => {
                let is_new = |(goal, _): &(String, GoalCost)| cx.runner.goal_cost(goal).is_none();
                if !report.mistakes.is_empty() || report.goals.iter().any(is_new) {
                    run.play_until(cursor);
                }
            }
            _ => return,
        }
        run.unjudged.append(report);
    }

    /// Gives the verdict on the move that has just played out.
    pub(super) fn judge(&mut self, cx: &mut Context, timeline: &Timeline) {
        let Some(run) = &mut cx.run else { return };
        let WatchReport { goals, mistakes, .. } = std::mem::take(&mut run.unjudged);
        for (goal, cost) in &goals {
            cx.runner.complete_goal(goal, *cost);
        }
        if self.is_over() {
            return;
        }
        if !goals.is_empty() {
            cx.show(Feedback::Win);
            cx.show(Feedback::Verdict(tr!("Done. {verdict}", verdict = Question { cx }.verdict(None))));
            if cx.runner.phase() == Phase::Done {
                self.win.get_or_insert(Win { length: timeline.cursor(), stars: None });
                self.turn = Turn::Won;
                return;
            }
        } else if let Some(&(goal, mistake)) = mistakes.first() {
            return self.lose(cx.step().goals[goal].mistakes[mistake].feedback.clone(), cx);
        }
        self.await_move(cx, timeline);
        if self.moves().is_empty() {
            let text = tr!("No moves are left, and the goal isn’t met. Undo a move, or reset.");
            self.lose(vec![Inline::Text(text.to_owned())], cx);
        }
    }

    fn lose(&mut self, feedback: Vec<Inline>, cx: &mut Context) {
        if cx.runner.phase() == Phase::Solve {
            cx.runner.record_failure();
        }
        cx.show(Feedback::Verdict(plain_text(&feedback)));
        self.turn = Turn::Lost(feedback);
    }
}

/// Returns `true` if the last move has played out, and hasn't been rewound.
fn is_at_decision(cx: &Context, timeline: &Timeline) -> bool {
    cx.run.as_ref().is_some_and(|run| run.has_finished && run.is_at_end(timeline))
}
