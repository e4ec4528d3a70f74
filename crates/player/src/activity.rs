//! The things that a learner can do in a step, each a small state machine.
//!
//! A step may begin with a prediction and a script to watch. After those, it has at most one activity. To add a kind,
//! give it a module here and a variant of [`Activity`].
//!
//! A machine owns the state that only its kind needs. It reads two shared facts from the context: the step's [`Phase`],
//! and the [`RunId`], since a follow-up, a trial or a linked run can take the stage in any step.

mod dead_end;
mod design;
mod dial;
mod hints;
mod ordering;
pub(crate) mod playground;
mod repair;
mod task;

use faultline_course::Step;
use faultline_course::moves::OpenMove;
use faultline_i18n::tr;
use faultline_scene::Handle;
use faultline_sim::{Timeline, WorldView};

pub use self::dead_end::describe_dead_end;
pub(crate) use self::design::introduce_gremlin;
pub use self::design::{DesignPhase, DesignState};
pub use self::dial::DialState;
pub(crate) use self::dial::clock_handle;
pub use self::hints::Hints;
pub use self::ordering::{OrderingState, linearization_points};
pub use self::playground::{Dares, PlaygroundState};
pub use self::repair::RepairState;
pub use self::task::{TaskState, Win};
use crate::context::Context;
use crate::gestures::{Offer, message_of};
use crate::replays::replays;
use crate::runner::Phase;
use crate::task::Inquiry;
use crate::{AttemptInput, Input, PrimaryAction, Result, RunId, WatchReport};

/// The state of the current step's activity. It lasts for one visit to the step.
#[derive(Clone)]
pub enum Activity {
    /// The learner only predicts or watches.
    None,
    Dial(Box<DialState>),
    Repair(Box<RepairState>),
    Design(Box<DesignState>),
    Ordering(OrderingState),
    Task(Box<TaskState>),
    Playground(Box<PlaygroundState>),
}

impl Activity {
    pub(crate) fn new(step: &Step, index: usize) -> Activity {
        match step {
            Step { dial: Some(dial), .. } if dial.repairs.is_some() => {
                Activity::Repair(RepairState::new(dial).into())
            }
            Step { dial: Some(dial), .. } => Activity::Dial(DialState::new(dial).into()),
            Step { design: Some(task), .. } => Activity::Design(DesignState::new(task).into()),
            Step { order: Some(_), .. } => Activity::Ordering(OrderingState::Unsolved),
            Step { task: Some(rules), .. } => Activity::Task(TaskState::new(rules, Some(index)).into()),
            Step { playground: Some(playground), .. } => {
                Activity::Playground(PlaygroundState::new(playground).into())
            }
            _ => Activity::None,
        }
    }

    /// Returns the slider or choice, which may be among repairs.
    pub fn dial(&self) -> Option<&DialState> {
        match self {
            Activity::Dial(dial) => Some(dial),
            Activity::Repair(repair) => Some(&repair.choice),
            _ => None,
        }
    }

    /// Returns the playground, even while a dare's solution is on the stage.
    pub fn playground(&self) -> Option<&PlaygroundState> {
        if let Activity::Playground(playground) = self { Some(playground) } else { None }
    }

    pub fn design(&self) -> Option<&DesignState> {
        if let Activity::Design(design) = self { Some(design) } else { None }
    }

    pub fn repair(&self) -> Option<&RepairState> {
        if let Activity::Repair(repair) = self { Some(repair) } else { None }
    }

    /// Returns the task, or the learner's attack on a repair, even while another run is on the stage.
    pub fn task(&self) -> Option<&TaskState> {
        match self {
            Activity::Task(task) => Some(task),
            Activity::Repair(repair) => repair.attack.as_ref(),
            _ => None,
        }
    }

    pub(crate) fn task_mut(&mut self) -> Option<&mut TaskState> {
        match self {
            Activity::Task(task) => Some(task),
            Activity::Repair(repair) => repair.attack.as_mut(),
            _ => None,
        }
    }

    /// Loads the run that the step begins with.
    pub(crate) fn enter(&mut self, cx: &mut Context) -> Result {
        match self {
            Activity::Dial(dial) => dial.enter(cx),
            Activity::Repair(repair) => (replays()?.repair.enter)(repair, cx),
            Activity::Design(design) => (replays()?.design.enter)(design, cx),
            Activity::Task(task) => task.enter(cx),
            Activity::Playground(playground) => playground.enter(cx),
            Activity::None | Activity::Ordering(_) => cx.load_main(),
        }
    }

    /// Handles an input from the text pane or the search, or a tick or a seek that playback has already seen.
    pub(crate) fn update(&mut self, input: Input, cx: &mut Context, timeline: &Timeline) -> Result {
        match (self, input) {
            (Activity::Dial(dial), Input::Dial(input)) => dial.update(input, cx),
            (Activity::Repair(repair), input) => (replays()?.repair.update)(repair, input, cx, timeline),
            (Activity::Design(design), Input::Design(input)) => (replays()?.design.update)(design, input, cx),
            (Activity::Design(design), Input::Attempt(AttemptInput::Hint)) => {
                (replays()?.design.hint)(design, cx);
                Ok(())
            }
            (Activity::Ordering(_), Input::Ordered) => {
                ordering::complete(cx);
                Ok(())
            }
            (Activity::Task(task), input) => task.update(input, cx, timeline),
            (Activity::Playground(playground), input) => playground.update(input, cx, timeline),
            _ => Ok(()),
        }
    }

    /// Makes one of the moves in [`Activity::offer`].
    pub(crate) fn make_move(&mut self, chosen: OpenMove, cx: &mut Context, timeline: &Timeline) -> Result {
        match self {
            Activity::Dial(dial) => dial.turn_clock(chosen.stop, cx),
            Activity::Playground(playground) => {
                playground.make_move(chosen, cx, timeline);
                Ok(())
            }
            _ => self.task_mut().map_or(Ok(()), |task| task.make_move_now(chosen, cx, timeline)),
        }
    }

    /// Handles the goals and mistakes at an event of the run.
    pub(crate) fn on_event(&mut self, report: WatchReport, cx: &mut Context, timeline: &Timeline) {
        if let Activity::Playground(playground) = self {
            playground.on_event(report, cx, timeline);
        } else if let Some(task) = self.task_mut() {
            task.on_event(report, cx, timeline);
        } else if let (Some(repair), Some(RunId::Dial(_))) = (self.repair(), cx.run_id()) {
            repair.on_event(cx, timeline);
        }
    }

    /// Judges a run that has been seen to its end. A dial's value is judged only the first time.
    pub(crate) fn on_finish(&mut self, is_first: bool, cx: &mut Context, timeline: &Timeline) -> Result {
        match (self, cx.run_id()) {
            (Activity::Dial(dial), Some(RunId::Dial(value))) if is_first => dial.judge(value, cx, timeline),
            (Activity::Repair(repair), Some(RunId::Dial(option) | RunId::Flaw(option))) if is_first => {
                (replays()?.repair.judge)(repair, option, cx)?
            }
            (Activity::Design(design), Some(RunId::Attack { .. })) => {
                (replays()?.design.on_finish)(design, cx, timeline)
            }
            (activity, Some(RunId::Attempt)) => {
                if let Some(task) = activity.task_mut() {
                    task.judge(cx, timeline);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns `true` if the run on the stage completes the activity and leads to the step's follow-up runs.
    pub(crate) fn is_won(&self, cx: &Context) -> bool {
        match cx.run_id() {
            Some(RunId::Dial(_)) => {
                !cx.step().has_script() && self.dial().is_some_and(|dial| dial.is_won(cx.runner.phase()))
            }
            Some(RunId::Attempt) => self.task().is_some_and(TaskState::is_won),
            _ => false,
        }
    }

    /// Returns the effect of the main button once the prediction and the script are over.
    pub(crate) fn primary_action(&self, cx: &Context, is_playing: bool) -> Option<PrimaryAction> {
        match (cx.runner.phase(), cx.run_id()?, self) {
            (.., Activity::Design(design)) => {
                Some(design.action().map_or(PrimaryAction::Next, PrimaryAction::Design))
            }
            (Phase::Adjust, ..) => self.dial()?.primary_action(cx.run.as_ref()?, is_playing),
            (_, RunId::Dial(_), _) if self.is_won(cx) && !cx.step().follow_ups.is_empty() => {
                Some(PrimaryAction::FollowUp(0))
            }
            (_, RunId::Demonstration, _) if !cx.is_demonstrating => Some(PrimaryAction::Try),
            (_, RunId::Attempt, Activity::Playground(_)) => {
                playground::can_leave(cx).then_some(PrimaryAction::Next)
            }
            (Phase::Solve, RunId::Attempt, _) => self.task()?.is_over().then_some(PrimaryAction::Reset),
            (Phase::Solve, ..) => Some(PrimaryAction::Try),
            _ => Some(PrimaryAction::Next),
        }
    }

    /// Returns the question that the search has yet to answer.
    pub(crate) fn inquiry(&self, cx: &Context) -> Option<Inquiry> {
        match (self, cx.run_id()?) {
            (Activity::Repair(repair), _) => repair.inquiry(cx),
            (Activity::Task(task), RunId::Attempt) => task.hints().inquiry().cloned(),
            _ => None,
        }
    }

    /// Returns the moves that the learner can make on the stage.
    pub(crate) fn offer(&self, cx: &Context, timeline: &Timeline) -> Offer<'_> {
        let offer = match (self, cx.run_id()) {
            (Activity::Dial(dial), _) => {
                Offer { clock: dial.clock(cx, timeline).map(|it| it.gesture), ..Offer::default() }
            }
            (Activity::Playground(playground), Some(RunId::Attempt)) => playground.offer(cx, timeline),
            (_, Some(RunId::Attempt)) => self.task().map(TaskState::offer).unwrap_or_default(),
            _ => Offer::default(),
        };
        Offer { idle_reason: idle_reason(cx, self.task().filter(|_| offer.rules.is_some())), ..offer }
    }

    /// Returns the handles to draw. `view` has only the messages that are visible.
    pub(crate) fn handles(&self, cx: &Context, timeline: &Timeline, view: &WorldView) -> Vec<Handle> {
        if let Activity::Dial(dial) = self {
            return Vec::from_iter(dial.clock(cx, timeline));
        }
        let Offer { rules: Some(rules), moves, .. } = self.offer(cx, timeline) else { return vec![] };
        let mut handles = match self.task() {
            Some(task) => task.handles(timeline),
            None => rules.handles(timeline.world(), &moves),
        };
        let is_drawn = |id| view.in_flight.iter().any(|message| message.msg_id == id);
        handles.retain(|handle| message_of(handle.gesture).is_none_or(is_drawn));
        handles
    }
}

/// Says why the stage has no moves at the moment.
fn idle_reason(cx: &Context, attempt: Option<&TaskState>) -> &'static str {
    match cx.runner.phase() {
        _ if cx.is_demonstrating => tr!("This run plays by itself"),
        _ if cx.step().design.is_some() => tr!("In this step, the gremlin makes the moves"),
        Phase::Predict if cx.step().is_answered_on_stage() => {
            tr!("Answer by tapping one of the marked machines")
        }
        Phase::Predict => tr!("Answer the question first"),
        Phase::Watch => tr!("This run plays by itself"),
        Phase::Adjust => tr!("Make your choice beside the text"),
        _ if attempt.is_some_and(TaskState::is_playing) => tr!("Your last move is still playing out"),
        _ if attempt.is_some_and(TaskState::can_play_on) => {
            tr!("This step is done, but you can press “Play on”")
        }
        _ if attempt.and_then(TaskState::feedback).is_some() => {
            tr!("This attempt is over. Undo a move, or reset")
        }
        Phase::Solve => tr!("That isn’t one of your moves in this step"),
        Phase::Done => tr!("This step is done"),
    }
}
