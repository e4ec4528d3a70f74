//! A design step: the learner fills in the rule card, watches the gremlin attack it, and finds the rule that failed.
//!
//! ```text
//! Drafting ──► (Searching) ──► Watching ──► Survived
//!    ▲                            ▼
//!    └──────── Explained ◄─── Diagnosing
//! ```

mod showing;

use faultline_course::moves::Spent;
use faultline_course::{DesignTask, Failure, Inline, plain_text};
use faultline_i18n::tr;
use faultline_scene::{Banner, Gremlin, Overlay, Staging};
use faultline_sim::Timeline;

use self::showing::{Showing, faults_left};
use super::Machine;
use super::hints::HintCost;
use crate::attack::{Turn, list};
use crate::context::Context;
use crate::prepare::prepare_setup;
use crate::{AttemptInput, DesignAction, DesignInput, Feedback, Input, Question, Result, RunId};

/// The point that the learner has reached with their current design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DesignPhase {
    /// The learner is filling in the blanks.
    Drafting,
    /// The driver is searching for an attack, because none is stored.
    Searching,
    /// An attack plays, one turn per tap.
    Watching,
    /// It has worked, and the learner is asked which rule failed.
    Diagnosing,
    /// That rule is marked and explained.
    Explained,
    /// Every attack has failed.
    Survived,
}

/// The learner's design, and its fate. Blanks and their choices are given by index.
#[derive(Clone)]
pub struct DesignState {
    task: DesignTask,
    picks: Vec<Option<usize>>,
    phase: DesignPhase,
    /// The attacks on `picks`, from [`DesignPhase::Watching`] on.
    showing: Option<Showing>,
    /// The blank that the last attack was blamed on, until it changes.
    guilty: Option<usize>,
    /// The latest hint, question or explanation. May be empty.
    remark: Vec<Inline>,
    hint_cost: HintCost,
}

/// Queries.
impl DesignState {
    pub fn phase(&self) -> DesignPhase {
        self.phase
    }

    pub fn picks(&self) -> &[Option<usize>] {
        &self.picks
    }

    pub fn guilty(&self) -> Option<usize> {
        self.guilty
    }

    pub fn remark(&self) -> &[Inline] {
        &self.remark
    }

    /// Returns the design, once every blank is filled in.
    fn design(&self) -> Option<Vec<usize>> {
        self.picks.iter().copied().collect()
    }

    /// Returns the design that the driver should search, and answer with [`DesignInput::Judge`].
    pub fn inquiry(&self) -> Option<Vec<usize>> {
        self.design().filter(|_| self.phase == DesignPhase::Searching)
    }

    /// Returns the values in the blanks, once the stage has shown that they survive.
    pub fn surviving_values(&self) -> Option<Vec<String>> {
        Some(self.task.values(&self.design().filter(|_| self.phase == DesignPhase::Survived)?))
    }

    /// Returns whether each aim holds, once the stage has shown it.
    pub fn ticks(&self) -> Vec<Option<bool>> {
        (0..self.task.aims.len()).map(|aim| self.showing.as_ref()?.tick(aim)).collect()
    }

    /// Returns the turns of the attack on the stage, the index of the current one, and the number that have been played.
    pub fn turns(&self) -> Option<(&[Turn], usize, usize)> {
        self.showing.as_ref().map(|showing| (&showing.attack().turns[..], showing.turn, showing.played))
    }

    /// Returns `true` if the stage is on the last turn of an attack that has had its verdict.
    pub fn shows_verdict(&self) -> bool {
        self.showing.as_ref().is_some_and(Showing::shows_verdict)
    }

    /// Returns `true` if the learner can ask for a hint.
    pub fn has_hint(&self) -> bool {
        self.phase == DesignPhase::Drafting && !(self.task.hints.is_empty() && self.task.verdicts.is_empty())
    }

    fn failure(&self) -> Option<&Failure> {
        self.task.failures.get(self.showing.as_ref()?.attack().failure?)
    }

    /// Returns the effect of the main button, or `None` once it leads to the next step.
    pub(super) fn action(&self) -> Option<DesignAction> {
        Some(match self.phase {
            DesignPhase::Drafting if self.design().is_none() => DesignAction::FillIn,
            DesignPhase::Drafting => DesignAction::Release,
            DesignPhase::Searching => DesignAction::Cancel,
            DesignPhase::Watching if self.shows_verdict() => DesignAction::NextAttack,
            DesignPhase::Watching => DesignAction::NextMove,
            DesignPhase::Diagnosing => DesignAction::Explain,
            DesignPhase::Explained => DesignAction::Revise,
            DesignPhase::Survived => return None,
        })
    }

    /// Returns the next input of a presenter, who tries the class's design or a near miss, and then a survivor.
    pub(crate) fn presenters_input(&self) -> Option<DesignInput> {
        Some(match self.action()? {
            DesignAction::FillIn => DesignInput::Propose(self.task.near_miss()?.clone()),
            DesignAction::Revise => DesignInput::Propose(self.nearest_survivor()?.clone()),
            action => DesignInput::Press(action),
        })
    }

    fn nearest_survivor(&self) -> Option<&Vec<usize>> {
        self.task.survivors().min_by_key(|survivor| self.differences(survivor).count())
    }

    /// Returns the blanks that aren't filled in as in `design`.
    fn differences(&self, design: &[usize]) -> impl Iterator<Item = usize> {
        (0..design.len()).filter(move |&blank| self.picks[blank] != Some(design[blank]))
    }
}

/// Puts the gremlin on a stage that it has yet to attack, and states its budget.
pub(crate) fn introduce_gremlin(overlay: &mut Overlay, task: &DesignTask) {
    let against = |aim| faults_left(&task.rules_against(aim), &Spent::default());
    let mut budgets: Vec<Vec<String>> = (0..task.aims.len())
        .filter(|&aim| !is_dominated(task, aim))
        .map(against)
        .filter(|it| !it.is_empty())
        .collect();
    budgets.dedup();
    // The aims' budgets are never searched together.
    let text = match budgets.iter().map(|it| list(it)).reduce(|a, b| tr!("{a}, or {b}")) {
        Some(_) if budgets.len() > 2 => tr!("The gremlin attacks each aim in turn").to_owned(),
        Some(faults) => tr!("The gremlin can cause {faults}"),
        None => tr!("The gremlin decides what happens when").to_owned(),
    };
    let budget = if budgets.len() == 1 { budgets.remove(0) } else { vec![] };
    overlay.banner = Some(Banner { text, ..Banner::default() });
    overlay.gremlin = Some(Gremlin { budget, ..Gremlin::default() });
    overlay.outlines.clear();
    overlay.paused = true;
}

/// Returns `true` if another aim's budget allows all the faults that this one's does, and more.
fn is_dominated(task: &DesignTask, aim: usize) -> bool {
    let covers = |a: usize, b: usize| {
        let (larger, smaller) = (task.rules_against(a).budget, task.rules_against(b).budget);
        smaller
            .iter()
            .all(|&(fault, limit)| limit == 0 || larger.iter().any(|it| it.0 == fault && it.1 >= limit))
    };
    (0..task.aims.len()).any(|other| covers(other, aim) && !covers(aim, other))
}

/// Transitions.
impl DesignState {
    pub(crate) fn new(task: &DesignTask) -> DesignState {
        DesignState {
            task: task.clone(),
            picks: vec![None; task.blanks.len()],
            phase: DesignPhase::Drafting,
            showing: None,
            guilty: None,
            remark: vec![],
            hint_cost: HintCost::default(),
        }
    }

    fn handle(&mut self, input: DesignInput, cx: &mut Context) -> Result {
        match input {
            DesignInput::Choose { blank, choice } => return self.choose([(blank, choice)], cx),
            DesignInput::Propose(picks) => return self.choose(picks.into_iter().enumerate(), cx),
            DesignInput::Press(action) => return self.press(action, cx),
            DesignInput::Judge(verdict) if self.inquiry().as_ref() == Some(&verdict.picks) => {
                // If the attack can't be replayed, the search mustn't start again.
                self.phase = DesignPhase::Drafting;
                self.watch(Showing::new(cx, &verdict)?, cx);
            }
            DesignInput::Revisit(turn) => self.showing.iter_mut().for_each(|showing| showing.play(turn, cx)),
            DesignInput::Accuse(blank) if self.phase == DesignPhase::Diagnosing => self.accuse(blank, cx),
            _ => {}
        }
        Ok(())
    }

    fn choose(&mut self, choices: impl IntoIterator<Item = (usize, usize)>, cx: &mut Context) -> Result {
        for (blank, choice) in choices {
            let exists = self.task.blanks.get(blank).is_some_and(|it| choice < it.choices.len());
            if exists && self.picks[blank].replace(choice) != Some(choice) {
                self.guilty.take_if(|guilty| *guilty == blank);
            }
        }
        self.save(cx);
        self.draft(cx)
    }

    fn save(&self, cx: &mut Context) {
        let picks = self.task.blanks.iter().zip(&self.picks);
        let values =
            picks.map(|(blank, pick)| pick.map(|pick| blank.choices[pick].clone()).unwrap_or_default());
        cx.runner.saved_design_mut().choices = values.collect();
    }

    /// Returns to the starting position, under the rules chosen so far.
    fn draft(&mut self, cx: &mut Context) -> Result {
        (self.phase, self.showing, self.remark) = (DesignPhase::Drafting, None, vec![]);
        let settings = self.task.draft_settings(&self.picks);
        cx.load(RunId::Preview, prepare_setup(&cx.lesson, cx.step_index(), &settings)?);
        Ok(())
    }

    fn press(&mut self, action: DesignAction, cx: &mut Context) -> Result {
        match (action, self.phase, &mut self.showing) {
            (DesignAction::Release, DesignPhase::Drafting, _) => self.release(cx),
            (DesignAction::NextMove | DesignAction::NextAttack, DesignPhase::Watching, Some(showing)) => {
                let has_played = showing.play_next(cx);
                if !has_played {
                    showing.skip_attack(cx);
                    self.conclude(cx);
                }
            }
            (DesignAction::SkipToEnd, DesignPhase::Watching, Some(showing)) => {
                showing.skip_all(cx);
                self.conclude(cx);
            }
            (DesignAction::Explain, DesignPhase::Diagnosing, _) => self.explain("", cx),
            (DesignAction::Cancel | DesignAction::Revise, ..) => return self.draft(cx),
            _ => {}
        }
        Ok(())
    }

    /// Replays the stored attacks on the design. Returns `None` if there are none, or if the protocol has changed under them.
    fn stored_showing(&self, cx: &Context) -> Option<Showing> {
        Showing::new(cx, self.task.verdict(&self.design()?)?).ok()
    }

    fn release(&mut self, cx: &mut Context) {
        (self.guilty, self.remark) = (None, vec![]);
        match self.stored_showing(cx) {
            Some(showing) => self.watch(showing, cx),
            None if self.design().is_some() => self.phase = DesignPhase::Searching,
            None => {}
        }
    }

    fn watch(&mut self, showing: Showing, cx: &mut Context) {
        // The attempt counts from its first move, so that leaving before the verdict doesn't take it back.
        if let Some(picks) = self.design() {
            cx.runner.record_attempt(&self.task.name(&picks));
        }
        self.phase = DesignPhase::Watching;
        self.showing.insert(showing).play(0, cx);
    }

    /// Handles the end of a turn.
    fn finish_turn(&mut self, cx: &mut Context, timeline: &Timeline) {
        let Some(showing) = self.showing.as_ref().filter(|_| self.phase == DesignPhase::Watching) else {
            return;
        };
        let is_over = showing.is_on_stage(timeline) && timeline.cursor() == showing.attack().timeline.len();
        if is_over && !cx.is_demonstrating {
            self.conclude(cx);
        }
    }

    /// Gives the verdict on an attack whose last frame is on the stage.
    fn conclude(&mut self, cx: &mut Context) {
        let Some(showing) = &mut self.showing else { return };
        let is_last = showing.judge();
        if !showing.survives {
            cx.runner.record_failure();
            self.phase = DesignPhase::Diagnosing;
            match self.failure() {
                Some(_) => self.say(remark(tr!("Which rule failed?"), tr!("Tap one of yours.")), cx),
                None => self.explain(tr!("The gremlin wins."), cx),
            }
        } else if is_last {
            let claim = match showing.is_unproven {
                true => tr!("It found no attack, but couldn’t try them all."),
                false => tr!("None of its attacks work."),
            };
            (self.phase, self.remark) = (DesignPhase::Survived, remark(tr!("The gremlin gives up."), claim));
            self.save(cx);
            if !std::mem::replace(&mut cx.runner.saved_design_mut().is_solved, true) {
                let stars = cx.runner.stars_for(cx.runner.attempts());
                cx.runner.record_stars(stars.unwrap_or_default());
                cx.celebrate();
            }
            cx.show(Feedback::Verdict(Question { cx }.verdict(Some(&self.remark))));
        }
    }

    fn accuse(&mut self, blank: usize, cx: &mut Context) {
        if self.failure().is_some_and(|failure| failure.blank == blank) {
            return self.explain(tr!("Right."), cx);
        }
        let is_flawed = !self.task.verdicts.is_empty()
            && self.task.survivors().all(|survivor| self.differences(survivor).any(|other| other == blank));
        let heading = if is_flawed { tr!("That one has a flaw too.") } else { tr!("Not that one.") };
        self.say(remark(heading, tr!("Tap another.")), cx);
    }

    /// Marks the guilty line, and explains it after `heading`.
    fn explain(&mut self, heading: &str, cx: &mut Context) {
        let why = self.failure().map(|failure| failure.why.clone()).unwrap_or_default();
        (self.phase, self.guilty) = (DesignPhase::Explained, self.failure().map(|failure| failure.blank));
        self.say([remark(heading, ""), why].concat(), cx);
    }

    /// Gives the author's next hint, or else one choice of the nearest survivor.
    fn hint(&mut self, cx: &mut Context) {
        if !self.has_hint() {
            return;
        }
        if let Some(warning) = self.hint_cost.warn_once(&cx.runner) {
            return self.say(vec![Inline::Text(warning.to_owned())], cx);
        }
        cx.runner.record_hint();
        let count = cx.runner.saved_design_mut().hints;
        cx.runner.saved_design_mut().hints = count.saturating_add(1);
        let suggestion = self.nearest_survivor().map(|survivor| {
            let words =
                |blank: usize| self.task.blanks[blank].words(&cx.lesson.card).swap_remove(survivor[blank]);
            vec![Inline::Text(match self.differences(survivor).next().map(words) {
                Some(choice) => tr!("Try “{choice}”."),
                None => tr!("This design is worth testing.").to_owned(),
            })]
        });
        let hints = &self.task.hints;
        let hint = hints.get(usize::from(count)).or(suggestion.as_ref()).or(hints.last()).cloned();
        self.say(hint.unwrap_or_default(), cx);
    }

    fn say(&mut self, remark: Vec<Inline>, cx: &mut Context) {
        cx.show(Feedback::Verdict(plain_text(&remark)));
        self.remark = remark;
    }
}

impl Machine for DesignState {
    /// Restores the saved design. One that has won opens at its last frame.
    fn enter(&mut self, cx: &mut Context) -> Result {
        let saved = cx.runner.saved_design().cloned().unwrap_or_default();
        for ((pick, blank), value) in self.picks.iter_mut().zip(&self.task.blanks).zip(&saved.choices) {
            *pick = blank.choices.iter().position(|choice| choice == value);
        }
        match self.stored_showing(cx).filter(|showing| saved.is_solved && showing.survives) {
            Some(showing) => {
                (self.phase, self.showing) = (DesignPhase::Watching, Some(showing));
                self.press(DesignAction::SkipToEnd, cx)
            }
            None => self.draft(cx),
        }
    }

    /// Continues a linked run if it's part of a stored attack. Returns `false` if it isn't.
    fn adopt(&mut self, cx: &mut Context, timeline: &Timeline) -> bool {
        let base = cx.lesson.settings_at(cx.step_index());
        let is_linked = |picks: &Vec<usize>| {
            cx.lesson.scenario(&base.with(&self.task.settings(picks))) == *timeline.scenario()
        };
        let Some(picks) = self.task.designs().into_iter().find(is_linked) else { return false };
        let Some(Ok(mut showing)) = self.task.verdict(&picks).map(|it| Showing::new(cx, it)) else {
            return false;
        };
        if !showing.adopt(cx, timeline) {
            return false;
        }
        // In a puzzle, someone else's design is both an attempt and a hint.
        if cx.runner.record_attempt(&self.task.name(&picks)) {
            cx.runner.record_hint();
        }
        self.picks = picks.into_iter().map(Some).collect();
        (self.phase, self.showing) = (DesignPhase::Watching, Some(showing));
        true
    }

    /// Loads the whole attack on a near miss or on a survivor.
    fn demonstrate(&mut self, run: RunId, cx: &mut Context) -> Result {
        let RunId::Attack { survives } = run else { return Ok(()) };
        let design = if survives { self.task.survivors().next() } else { self.task.near_miss() };
        let Some(design) = design else { return Ok(()) };
        self.picks = design.iter().copied().map(Some).collect();
        self.showing = self.stored_showing(cx);
        self.showing.iter().for_each(|showing| showing.load_whole(cx));
        Ok(())
    }

    fn update(&mut self, input: Input, cx: &mut Context, _: &Timeline) -> Result {
        match input {
            Input::Design(input) => self.handle(input, cx)?,
            Input::Attempt(AttemptInput::Hint) => self.hint(cx),
            _ => {}
        }
        Ok(())
    }

    fn on_finish(&mut self, _: bool, cx: &mut Context, timeline: &Timeline) -> Result {
        if let Some(RunId::Attack { .. }) = cx.run_id() {
            self.finish_turn(cx, timeline);
        }
        Ok(())
    }

    /// Adds the gremlin to the frame at the cursor, and words its banner.
    fn annotate(&self, staging: &mut Staging, cx: &Context, timeline: &Timeline) {
        match (cx.run_id(), &self.showing) {
            (Some(RunId::Attack { .. }), Some(showing)) if showing.is_on_stage(timeline) => {
                showing.annotate(&mut staging.overlay, &self.task, timeline)
            }
            (Some(RunId::Preview), _) => introduce_gremlin(&mut staging.overlay, &self.task),
            _ => {}
        }
    }
}

fn remark(heading: &str, text: &str) -> Vec<Inline> {
    vec![Inline::Strong(vec![Inline::Text(heading.to_owned())]), Inline::Text(format!(" {text}"))]
}
