//! Impatient attempts at an open task.

use std::sync::Arc;

use faultline_course::Lesson;
use faultline_model::{Conditions, Rng};
use faultline_player::activity::TaskState;
use faultline_player::moves::{Move, move_keys, winning_frame};
use faultline_player::rehearsal::Driver;
use faultline_player::task::Adviser;
use faultline_player::{Input, Touch};
use faultline_scene::Handle;
use faultline_sim::{Action, AnyWorld, Event, EventKind};

use super::{FRAME_MS, MAX_FRAMES, MAX_TAPS, Result, check_handles, choose, rng_for};

/// The number of positions that the search expands per frame, so that its answers come at any moment too.
const SEARCH_EFFORT: usize = 4;

/// Makes `plays` attempts. The first follows the solution, and the others leave it at a random move.
pub(super) fn play(lesson: &Arc<Lesson>, step: usize, plays: u32) -> Result {
    let goal = lesson.steps[step].goals.first().ok_or("the task has no goal")?;
    let (solution, mut adviser) = (move_keys(&goal.solution), Adviser::default());
    for number in 0..plays {
        let mut rng = rng_for(number);
        let followed =
            if number == 0 { solution.len() } else { rng.between(0, solution.len() as u64) as usize };
        let driver = Driver::attempting(lesson, step, "")?;
        let mut play =
            Play { driver, adviser: &mut adviser, rng, announced: Announcements::default(), early: None };
        if let Err(error) = play.run(&solution[..followed]) {
            return Err(
                format!("play {number}, after [{}]: {error}", play.driver.moves_made().join("; ")).into()
            );
        }
    }
    Ok(())
}

/// Returns `true` if the receiver of a delivery isn't running in `world`, or is cut off from the sender.
fn prevents(world: &dyn AnyWorld, delivery: &Event) -> bool {
    let (links, ends) = (world.view().links, (delivery.peer, delivery.node));
    world.as_system().is_some_and(|system| !system.is_running(delivery.node))
        || links.iter().any(|link| link.cut && (Some(link.from.node), link.to.node) == ends)
}

/// Everything that the page says about an attempt.
#[derive(Default, PartialEq)]
struct Announcements {
    verdicts: usize,
    goals: usize,
    stars: u8,
    is_won: bool,
}

struct Play<'a> {
    driver: Driver,
    adviser: &'a mut Adviser,
    rng: Rng,
    /// The announcements as of the last frame.
    announced: Announcements,
    /// The handles in the last frame, if a move was playing out in it.
    early: Option<Vec<Handle>>,
}

impl Play<'_> {
    fn task(&self) -> Result<&TaskState> {
        Ok(self.driver.player.task().ok_or("the attempt has left the stage")?)
    }

    /// Returns the position at which the last move ends.
    fn move_end(&self) -> Option<u32> {
        self.driver.player.run()?.end
    }

    fn run(&mut self, opening: &[&str]) -> Result {
        for index in 0..opening.len() + MAX_TAPS {
            let (handles, mut moves) = (self.driver.scene().handles, self.task()?.next_moves().to_vec());
            match opening.get(index) {
                Some(key) => moves.retain(|it| Move::is_named(&it.key, key)),
                None => moves.retain(|it| handles.iter().any(|handle| handle.gesture == it.open.gesture)),
            }
            if let Some(aimed) = choose(&moves, &mut self.rng) {
                let made = self.driver.moves_made().len();
                self.tap(aimed)?;
                // The rest of the solution depends on this move, so a fault that had to wait is tried again.
                if index < opening.len() && self.driver.moves_made().len() == made {
                    while self.driver.is_playing {
                        self.draw_frame()?;
                    }
                    self.tap(aimed)?;
                }
            }
            for _ in 0..self.rng.between(1, MAX_FRAMES) {
                self.draw_frame()?;
                if !self.driver.is_playing {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Returns the kind of a message whose delivery is yet to be drawn, and which the simulator would stop if `aimed`
    /// were applied to the frame on screen.
    fn stopped_message(&self, aimed: &Move) -> Option<&'static str> {
        let (timeline, rules) = (&self.driver.timeline, self.task().ok()?.offer().rules?);
        let mut faulty = timeline.copy_until(timeline.cursor());
        for action in rules.actions(timeline.world(), aimed.open) {
            if matches!(action, Action::Crash(_) | Action::Pause(_) | Action::Cut(..) | Action::Partition(_))
            {
                faulty.act(action).ok()?;
            }
        }
        if faulty.cursor() == timeline.cursor() {
            return None;
        }
        (timeline.cursor() + 1..=self.move_end()?)
            .filter_map(|number| timeline.event(number))
            .filter(|event| event.kind == EventKind::Delivered)
            .find(|event| prevents(faulty.world(), event) && !prevents(timeline.world(), event))
            .map(|event| event.variant)
    }

    /// Uses a move's handle, which has to make that move, skip to a win, or get a remark.
    fn tap(&mut self, aimed: &Move) -> Result {
        let (made, remarks) = (self.driver.moves_made().len(), self.driver.remarks.len());
        let (end, stopped) = (self.move_end(), self.stopped_message(aimed));
        self.driver.send(Touch::Use(aimed.open))?;
        self.check_announcements(end)?;
        // The page reports the end of the move that the tap has skipped.
        self.driver.send(Input::Seek)?;
        self.check_announcements(end)?;
        self.early = None;
        if let Some(kind) = stopped.filter(|_| self.driver.moves_made().len() > made) {
            return Err(
                format!("a tap on `{}` let a {kind} through that it should have stopped", aimed.key).into()
            );
        }
        match self.driver.moves_made().get(made) {
            Some(key) if *key == aimed.key => Ok(()),
            Some(key) => Err(format!("a tap on `{}` made the move `{key}`", aimed.key).into()),
            None if self.driver.remarks.len() > remarks || self.task()?.is_won() => Ok(()),
            None => Err(format!("a tap on `{}` was ignored", aimed.key).into()),
        }
    }

    fn draw_frame(&mut self) -> Result {
        if self.driver.is_playing {
            self.driver.tick(FRAME_MS)?;
        }
        if let Some(inquiry) = self.driver.player.inquiry()
            && let Some(advice) =
                self.adviser.advise(self.driver.player.staged_lesson(), &inquiry, SEARCH_EFFORT)
        {
            self.driver.send(Input::Advise(inquiry, advice))?;
        }
        self.check_announcements(self.move_end())?;
        let mut scene = self.driver.scene();
        check_handles(&scene)?;
        // Tips wait for the search, and faults for the events that they would change. Neither moves a handle.
        for handle in &mut scene.handles {
            (handle.allows_tip, handle.is_disabled) = (false, false);
        }
        let is_new = |handle: &&Handle| self.early.as_ref().is_some_and(|early| !early.contains(handle));
        if let Some(late) = scene.handles.iter().filter(|it| it.gesture.node().is_some()).find(is_new) {
            return Err(format!("the handle {:?} appears or changes during the move", late.gesture).into());
        }
        self.early = self.task()?.is_playing().then_some(scene.handles);
        Ok(())
    }

    /// Checks that nothing new is announced before position `move_end`, and a win only on a frame that shows it.
    fn check_announcements(&mut self, move_end: Option<u32>) -> Result {
        let Driver { player, timeline, conclusions, .. } = &self.driver;
        let (runner, run) = (player.runner(), player.run().ok_or("there is no run")?);
        let announced = Announcements {
            verdicts: conclusions.len(),
            goals: runner.progress().goals.len(),
            stars: runner.progress().stars,
            is_won: self.task()?.is_won(),
        };
        if announced != self.announced && Some(timeline.cursor()) < move_end {
            return Err("a verdict or a star comes before the move has been drawn".into());
        }
        let has_won = announced.is_won && !self.announced.is_won || announced.stars > self.announced.stars;
        let shows = |goal| winning_frame(goal, timeline, run.start()) == Some(timeline.cursor());
        if has_won && !runner.current_step().is_some_and(|step| step.goals.iter().any(shows)) {
            return Err("the win is announced on a frame that doesn't show it".into());
        }
        self.announced = announced;
        Ok(())
    }
}
