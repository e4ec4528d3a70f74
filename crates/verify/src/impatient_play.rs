//! Plays a task with taps at random moments of its animations, and holds every announcement and handle to the frame that
//! is drawn at the time.

use std::error::Error;
use std::sync::Arc;

use faultline_course::Lesson;
use faultline_model::{Purpose, Rng};
use faultline_player::activity::TaskState;
use faultline_player::moves::{Move, move_keys, winning_frame};
use faultline_player::rehearsal::Driver;
use faultline_player::task::Adviser;
use faultline_player::{Input, Touch};
use faultline_scene::{Face, Gesture, Handle, Scene};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

/// The most random taps in a play.
const MAX_TAPS: usize = 6;
/// The screen time between two frames.
const FRAME_MS: f64 = 250.0;
/// The most frames between two taps. Most moves take fewer.
const MAX_FRAMES: u64 = 12;
/// The number of positions that the search expands per frame, so that its answers come at any moment too.
const SEARCH_EFFORT: usize = 4;

/// Makes `plays` attempts. The first follows the solution, and the others leave it at a random move.
///
/// # Errors
///
/// Fails at the first frame that disagrees with an announcement or a handle, or if a tap makes the wrong move.
pub fn play_impatiently(lesson: &Arc<Lesson>, step: usize, plays: u32) -> Result<String> {
    let goal = lesson.steps[step].goals.first().ok_or("the task has no goal")?;
    let (solution, mut adviser) = (move_keys(&goal.solution), Adviser::default());
    for number in 0..plays {
        let mut rng = Rng::new(number.into(), Purpose::new("impatient play"), 0, 0);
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
    Ok(format!("{plays} plays"))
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
            if let Some(last) = moves.len().checked_sub(1) {
                let choice = self.rng.between(0, last as u64);
                self.tap(&moves[choice as usize])?;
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

    /// Uses a move's handle, which has to make that move, skip to a win, or get a remark.
    fn tap(&mut self, aimed: &Move) -> Result {
        let (made, remarks) = (self.driver.moves_made().len(), self.driver.remarks.len());
        let end = self.move_end();
        self.driver.send(Touch::Use(aimed.open))?;
        self.check_announcements(end)?;
        // The page reports the end of the move that the tap has skipped.
        self.driver.send(Input::Seek)?;
        self.check_announcements(end)?;
        self.early = None;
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
        let scene = self.driver.scene();
        if let Some(handle) = scene.handles.iter().find(|handle| !agrees(handle.gesture, &scene)) {
            return Err(format!("the handle {:?} contradicts the picture", handle.gesture).into());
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

/// Returns `true` if the scene draws the subject of a gesture, in a state in which the gesture makes sense.
fn agrees(gesture: Gesture, scene: &Scene) -> bool {
    let face = gesture.node().and_then(|node| scene.node(node)).map(|node| node.face);
    match gesture {
        Gesture::Deliver(id) | Gesture::Drop(id) => scene.messages.iter().any(|message| message.id == id),
        Gesture::Restart(_) => face == Some(Face::Crashed),
        Gesture::Resume(_) => face == Some(Face::Paused),
        Gesture::Crash(_) => face.is_some_and(|face| face != Face::Crashed),
        Gesture::Pause(_) => face.is_some_and(|face| face != Face::Paused),
        _ => gesture.node().is_none() || face.is_some(),
    }
}
