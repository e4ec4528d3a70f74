//! A learner's way through one lesson: which screen is on, what waits for the learner, what is told.
//!
//! Pure bookkeeping over a [`Lesson`] and a [`LessonProgress`]. It draws nothing and runs nothing; who
//! shows the lesson tells it what the learner did and what the simulation reached.
//!
//! Nothing here ever refuses to go on: a learner predicts and then sees the outcome at once, which is what makes
//! a demonstration teach (Crouch et al. 2004; Miller et al. 2013), and may leave out whatever does not invite.

mod link;
mod matching;
mod rehearsal;
mod watch;

use std::sync::Arc;

use crate::{Answered, Goal, GoalCost, Lesson, LessonProgress, Predicted, Step};

pub use matching::Pairing;
pub use rehearsal::{
    Attempt, RehearsalError, Rehearsed, Trying, attempt, opening, parting, rehearse, scene, searched, stage,
    turned,
};
pub use watch::{Watch, WatchReport};

/// What the learner sees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Screen {
    /// A step, from 0.
    Step(usize),
    /// What there is to take away, and where one can go on.
    End,
}

/// What a step waits for. A step that has several parts has them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// For an answer, which starts the run.
    Ask,
    /// For the outcome of its run.
    Watch,
    /// For the learner to turn the dial to where it does what is asked, or to put the history into an order.
    Turn,
    /// For the learner to bring its goals about.
    Do,
    /// For nothing: all is told.
    Told,
}

impl Phase {
    /// Its name in `window.faultline.lesson()`.
    pub fn word(self) -> &'static str {
        match self {
            Phase::Ask => "ask",
            Phase::Watch => "watch",
            Phase::Turn => "turn",
            Phase::Do => "do",
            Phase::Told => "told",
        }
    }
}

/// A learner in a lesson.
#[derive(Clone, Debug)]
pub struct Runner {
    lesson: Arc<Lesson>,
    record: LessonProgress,
    screen: Screen,
    /// Up to which phase the step on screen is done in this visit.
    done: Option<Phase>,
    /// Whether nobody answers here: a question's run can then be seen without an answer.
    asks_nobody: bool,
}

impl Runner {
    /// Takes up a lesson where it was left. A record of another edition of the lesson is used as far as
    /// it fits.
    pub fn new(lesson: Arc<Lesson>, mut record: LessonProgress) -> Runner {
        let last = lesson.story().len().saturating_sub(1) as u32;
        record.step = record.step.min(last);
        record.reached = record.reached.clamp(record.step, last);
        record.predictions.retain(|known| {
            let prediction = lesson.steps.get(known.step as usize).and_then(|step| step.prediction.as_ref());
            prediction.is_some_and(|prediction| (known.option as usize) < prediction.options.len())
        });
        record.matchings.retain(|known| matching::fits(&lesson, known));
        record.quiz.retain(|known| {
            let question = lesson.quiz.get(known.question as usize);
            question.is_some_and(|question| (known.option as usize) < question.options.len())
        });
        record.goals.retain(|id, _| goals(&lesson).any(|goal| goal.id == *id));
        record.hints.retain(|id, _| goals(&lesson).any(|goal| goal.id == *id));
        let step = record.step as usize;
        let mut runner =
            Runner { lesson, record, screen: Screen::Step(step), done: None, asks_nobody: false };
        runner.show(step);
        runner
    }

    pub fn lesson(&self) -> &Arc<Lesson> {
        &self.lesson
    }

    /// The record to be kept between visits.
    pub fn record(&self) -> &LessonProgress {
        &self.record
    }

    pub fn screen(&self) -> Screen {
        self.screen
    }

    /// The step that is on screen or, at the end, the last one.
    pub fn step(&self) -> usize {
        self.record.step as usize
    }

    /// That step's content; `None` only in a lesson without steps.
    pub fn content(&self) -> Option<&Step> {
        self.lesson.steps.get(self.step())
    }

    /// What the step on screen waits for.
    pub fn phase(&self) -> Phase {
        let Some(step) = self.content() else { return Phase::Told };
        if step.predicts() && !self.answered_here() && !self.asks_nobody {
            return Phase::Ask;
        }
        // Who comes back has seen it all, but what came of an answer that is given only now.
        let seen = self.record.completed || self.record.reached > self.record.step;
        if seen && !step.challenge && !(step.predicts() && self.done.is_none()) {
            return Phase::Told;
        }
        let open = |phase: Phase| self.done.is_none_or(|done| done < phase);
        let solved = step.goals.iter().all(|goal| self.record.goals.contains_key(&goal.id));
        if step.plays() && open(Phase::Watch) {
            Phase::Watch
        } else if (step.dial.is_some() || step.order.is_some()) && open(Phase::Turn) {
            Phase::Turn
        } else if !solved && open(Phase::Do) {
            Phase::Do
        } else {
            Phase::Told
        }
    }

    /// Whether the step's "why" may be read: where it asks, as soon as the outcome has been seen; else it
    /// explains what the learner is to find out.
    pub fn explained(&self) -> bool {
        let phase = self.phase();
        phase == Phase::Told || phase > Phase::Watch && self.content().is_some_and(Step::predicts)
    }

    /// What the step waited for has come about, or the learner has seen enough of it.
    pub fn finish(&mut self, phase: Phase) {
        self.done = self.done.max(Some(phase));
    }

    /// Has no step wait for an answer, for a class that answers aloud.
    pub fn ask_nobody(&mut self) {
        self.asks_nobody = true;
    }

    /// The answer to the question of the step on screen.
    pub fn predicted(&self) -> Option<Predicted> {
        self.record.predictions.iter().copied().find(|known| known.step == self.record.step)
    }

    fn answered_here(&self) -> bool {
        self.predicted().is_some() || self.matched().is_some()
    }

    /// Answers the question of the step on screen. What was answered first stays; `None` where there is no
    /// such answer.
    pub fn predict(&mut self, option: usize) -> Option<Predicted> {
        if let Some(known) = self.predicted() {
            return Some(known);
        }
        let right = self.content()?.prediction.as_ref()?.options.get(option)?.right;
        let known = Predicted { step: self.record.step, option: option as u32, right };
        self.record.predictions.push(known);
        Some(known)
    }

    /// A goal has become true at this cost. Keeps the best of all attempts; says whether it is the first.
    pub fn meet(&mut self, goal: &str, cost: GoalCost) -> bool {
        if !goals(&self.lesson).any(|known| known.id == goal) {
            return false;
        }
        let first = !self.record.goals.contains_key(goal);
        let best = self.record.goals.entry(goal.to_owned()).or_insert(cost);
        if (cost.faults, cost.steps) < (best.faults, best.steps) {
            *best = cost;
        }
        first
    }

    /// At what cost a goal has been met.
    pub fn met(&self, goal: &str) -> Option<GoalCost> {
        self.record.goals.get(goal).copied()
    }

    /// An attempt at the step's goals has failed.
    pub fn fail(&mut self) {
        self.record.tries = self.record.tries.saturating_add(1);
    }

    /// Takes the next of a goal's hints and says how many are taken.
    pub fn hint(&mut self, goal: &str) -> usize {
        let all = goals(&self.lesson).find(|known| known.id == goal).map_or(0, |known| known.hints.len());
        if all == 0 {
            return 0;
        }
        let taken = self.record.hints.entry(goal.to_owned()).or_default();
        *taken = (*taken + 1).min(all as u32);
        *taken as usize
    }

    /// How many of a goal's hints are taken.
    pub fn hints(&self, goal: &str) -> usize {
        self.record.hints.get(goal).map_or(0, |taken| *taken as usize)
    }

    /// Answers a question of the quiz; `None` where there is no such answer. What was chosen first stays.
    pub fn answer(&mut self, question: usize, option: usize) -> Option<bool> {
        if let Some(answered) = self.answered(question) {
            return Some(answered.right);
        }
        let right = self.lesson.quiz.get(question)?.options.get(option)?.right;
        self.record.quiz.push(Answered { question: question as u32, option: option as u32, right });
        Some(right)
    }

    /// The answer to a question of the quiz.
    pub fn answered(&self, question: usize) -> Option<Answered> {
        self.record.quiz.iter().copied().find(|known| known.question as usize == question)
    }

    /// Which share of the answers were right and of the goals met, from 0 to 1.
    pub fn score(&self) -> f64 {
        let asked = self.lesson.story().iter().filter(|step| step.predicts()).count();
        let right = self.record.predictions.iter().filter(|known| known.right).count();
        let paired =
            self.record.matchings.iter().filter(|known| known.rights() == known.effects.len()).count();
        let aims = || self.lesson.story().iter().flat_map(|step| &step.goals);
        let met = aims().filter(|goal| self.record.goals.contains_key(&goal.id)).count();
        (right + paired + met) as f64 / (asked + aims().count()).max(1) as f64
    }

    /// One screen on.
    pub fn advance(&mut self) -> Screen {
        match self.screen {
            Screen::Step(step) if step + 1 < self.lesson.story().len() => self.show(step + 1),
            _ => {
                self.screen = Screen::End;
                self.record.completed = true;
            }
        }
        self.screen
    }

    /// One screen back; nothing at the beginning. From a challenge that is the end, where it was chosen.
    pub fn back(&mut self) -> Screen {
        match self.screen {
            Screen::Step(step) if step >= self.lesson.story().len() => self.screen = Screen::End,
            Screen::Step(step) => self.show(step.saturating_sub(1)),
            Screen::End => self.show(self.lesson.story().len().saturating_sub(1)),
        }
        self.screen
    }

    /// To any step: what an address names, or a challenge. Its own question still comes first.
    pub fn open_at(&mut self, step: usize) {
        self.show(step.min(self.lesson.steps.len().saturating_sub(1)));
    }

    fn show(&mut self, step: usize) {
        self.screen = Screen::Step(step);
        self.record.step = step as u32;
        // Who has answered has seen what came of it.
        self.done = self.answered_here().then_some(Phase::Watch);
        let last = self.lesson.story().len().saturating_sub(1) as u32;
        self.record.reached = self.record.reached.max(self.record.step.min(last));
    }
}

fn goals(lesson: &Lesson) -> impl Iterator<Item = &Goal> {
    lesson.steps.iter().flat_map(|step| &step.goals)
}

#[cfg(test)]
mod tests;
