//! Checks that each dare can be won without quick hands, and without Pause.
//!
//! An unhurried learner follows the dare's solution at the pace of the page, whose [`Playhead`] measures the screen time.

use faultline_course::{Goal, Lesson, Playground};
use faultline_model::Time;
use faultline_player::moves::move_keys;
use faultline_player::pacing::{Pacing, Playhead};

use super::{LINGER_SECONDS, Play};
use crate::{LessonCheck, Report, step_subject};

/// The least screen time between two moves.
const GAP_MS: f64 = 3_000.0;
/// The screen time by which every move comes late. A dare has to be winnable with each of these.
const DELAYS_MS: [f64; 2] = [0.0, 500.0];
/// The screen time that the learner takes to react to the result of their own request, which doesn't come again.
const REACTION_MS: f64 = 2_000.0;
const FRAME_MS: f64 = 50.0;
/// The factors of slow motion that a failure may recommend.
const FACTORS: [u8; 7] = [2, 3, 4, 6, 8, 12, 16];

/// Checks the goals of a step's playground.
pub(crate) fn check_pace(lesson: &Lesson, index: usize, report: &mut Report) {
    let Some(start) = Play::new(lesson, index) else { return };
    let pacing = Pacing { labels: lesson.labels_at(index), ..Pacing::default() };
    for dare in &lesson.steps[index].goals {
        let (turns, ending) = turns(&dare.solution, start.playground);
        let wins_with = |slow_motion: u8| {
            DELAYS_MS.into_iter().all(|delay_ms| {
                Learner { dare, ending: &ending, pacing: &pacing, slow_motion, delay_ms }.wins(
                    start.clone(),
                    None,
                    &turns,
                )
            })
        };
        let result = if wins_with(start.playground.slow_motion) {
            Ok("can be won with three seconds between moves".to_owned())
        } else {
            let advice = match FACTORS.into_iter().find(|&factor| wins_with(factor)) {
                Some(factor) => format!("give the playground `slow-motion: {factor}`"),
                None => "let its chance come again, and have the solution `run until` then".to_owned(),
            };
            Err(format!("the solution fails with three seconds between moves; {advice}"))
        };
        let subject = format!("{}, goal {}", step_subject(lesson, index), dare.id);
        report.record(LessonCheck::DaresAreUnhurried, &subject, result);
    }
}

/// One move of a solution, as lines of its script.
struct Turn<'s> {
    /// The waits that come before the move.
    cue: Vec<&'s str>,
    lines: Vec<&'s str>,
}

impl Turn<'_> {
    fn has_verb(&self, verbs: &[&str]) -> bool {
        self.lines[0].split(' ').next().is_some_and(|verb| verbs.contains(&verb))
    }

    fn awaits_event(&self) -> bool {
        self.cue.iter().any(|line| line.starts_with("run until"))
    }
}

/// Divides a solution into its moves and the waits after the last one. A control's whole script is one move.
fn turns<'s>(solution: &'s str, playground: &Playground) -> (Vec<Turn<'s>>, Vec<&'s str>) {
    let controls: Vec<String> =
        playground.controls.iter().flat_map(|it| (0..).map_while(|value| it.script(value))).collect();
    let (mut rest, mut turns) = (move_keys(solution), vec![]);
    while let Some(waits) = rest.iter().position(|line| !line.starts_with("run ")) {
        let cue = rest.drain(..waits).collect();
        let control = controls.iter().map(|script| move_keys(script)).find(|lines| rest.starts_with(lines));
        turns
            .push(Turn { cue, lines: rest.drain(..control.map_or(1, |lines| lines.len().max(1))).collect() });
    }
    (turns, rest)
}

struct Learner<'a> {
    dare: &'a Goal,
    ending: &'a [&'a str],
    pacing: &'a Pacing,
    slow_motion: u8,
    delay_ms: f64,
}

impl Learner<'_> {
    /// Returns `true` if the remaining `turns` can earn the dare in `play`, which has just had the `previous` one.
    fn wins(&self, mut play: Play<'_>, previous: Option<&Turn<'_>>, turns: &[Turn<'_>]) -> bool {
        if play.has_earned(self.dare) {
            return true;
        }
        let Some((turn, later)) = turns.split_first() else {
            play.perform(self.ending);
            if !play.has_earned(self.dare) {
                play.wait(LINGER_SECONDS);
            }
            return play.has_earned(self.dare);
        };
        let make_move = |mut play: Play<'_>| {
            play.has_earned(self.dare) || play.perform(&turn.lines) && self.wins(play, Some(turn), later)
        };
        let mut cued = play.clone();
        cued.perform(&turn.cue);
        // Another check makes sure that the first move can come late.
        let Some(previous) = previous else { return make_move(cued) };
        let mut playhead = Playhead::default();
        playhead.slow_down(self.slow_motion);
        // Missing a message costs nothing but another request.
        let must_react =
            previous.has_verb(&["invoke"]) && turn.awaits_event() && !turn.has_verb(&["catch", "drop"]);
        let reaction_ms = if must_react { REACTION_MS } else { self.delay_ms };
        let (mut elapsed_ms, mut ready_ms) = (0.0, GAP_MS + self.delay_ms);
        while elapsed_ms < ready_ms {
            elapsed_ms += FRAME_MS;
            let Some(advance) = playhead.tick(self.pacing, &play.timeline, FRAME_MS) else { break };
            play.run_to(Time(advance.time_us as u64));
            if reaction_ms > 0.0 && play.now() < cued.now() {
                ready_ms = ready_ms.max(elapsed_ms + reaction_ms);
            }
        }
        if play.now() <= cued.now() {
            return make_move(cued);
        }
        // The learner has missed the cue, and either makes the move late or waits for the next chance.
        make_move(play.clone()) || turn.awaits_event() && play.perform(&turn.cue) && make_move(play)
    }
}
