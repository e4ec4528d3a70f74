//! The driver's reports to the player, grouped by the part that handles them.

use faultline_course::Verdict;
use faultline_course::moves::OpenMove;
use faultline_model::NodeId;
use faultline_scene::Target;

use crate::runner::Screen;
use crate::task::{Advice, Inquiry};

/// Something that the learner did, or that happened to the run on the stage. An input for another kind of step is ignored.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    Navigate(Navigation),
    Question(QuestionInput),
    Dial(DialInput),
    Attempt(AttemptInput),
    Design(DesignInput),
    Playground(PlaygroundInput),
    Touch(Touch),
    /// Completes the step's ordering exercise.
    Ordered,
    /// Answers [`Player::inquiry`](crate::Player::inquiry).
    Advise(Inquiry, Advice),
    /// Reports a press of Play, which moves a [demonstration](crate::demonstration) from a finished run to the next.
    Play,
    /// Reports this many milliseconds of guided playback.
    Tick(f64),
    /// Reports that the run advanced by one event.
    Event,
    /// Reports that playback is paused, and that the cursor may have moved.
    Seek,
}

/// A move between steps, or between the runs of one.
#[derive(Clone, Debug, PartialEq)]
pub enum Navigation {
    /// Opens the current step afresh.
    Enter,
    /// Follows the run on the stage, which came from a link or a file, and shows its screen. Without a
    /// screen, picks the step that matches the run's scenario.
    Adopt(Option<Screen>),
    /// Presses the main button. See [`PrimaryAction`](crate::PrimaryAction).
    Primary,
    /// Moves to the next screen, even if the step is incomplete.
    Next,
    /// Moves to the previous screen.
    Back,
    /// Opens the step with this index.
    GoTo(usize),
    /// Starts a [demonstration](crate::demonstration) of the step.
    Demonstrate,
}

/// An input to a prediction or to the quiz. Questions and options are given by index.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum QuestionInput {
    /// Answers the step's prediction.
    Predict(usize),
    /// Puts the run that tests an answer to the prediction on the stage.
    ShowTrial(usize),
    AnswerQuiz {
        question: usize,
        option: usize,
    },
    /// Starts the quiz over, once every question has been answered.
    RetryQuiz,
    /// Shows a quiz question's opening scene or, once it's answered, plays its run.
    ShowQuizRun(usize),
    /// Brings back the step's own run after a trial or a quiz question's run.
    ShowOwnRun,
}

/// An input to a slider, a choice or a repair.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum DialInput {
    /// Runs the value with this index.
    Choose(usize),
    /// Declares that no value meets the goal.
    ChooseNone,
    /// Starts an attempt on the system with the repair that is on the stage.
    AttackRepair,
}

/// An input to a task. A playground takes `Reset` and `Undo` too, and a design step takes `Hint`.
#[derive(Clone, Debug, PartialEq)]
pub enum AttemptInput {
    /// Starts a new attempt.
    Reset,
    /// Takes back the learner's last move or intervention.
    Undo,
    /// Takes back moves until the goal is within reach again.
    Backtrack,
    /// Brings the handles back after a win.
    PlayOn,
    /// Reveals the next hint.
    Hint,
    /// Makes the move with this key, as soon as the previous move has played out.
    Move(String),
    /// Plays someone else's moves, one per line. In a puzzle, that counts as a hint.
    Replay(String),
}

/// An input to a design step. Blanks, choices and turns are given by index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DesignInput {
    Choose {
        blank: usize,
        choice: usize,
    },
    /// Fills in every blank.
    Propose(Vec<usize>),
    Press(DesignAction),
    /// Plays a turn of the attack.
    Revisit(usize),
    /// Answers that this blank's rule has failed.
    Accuse(usize),
    /// Answers [`DesignState::inquiry`](crate::activity::DesignState::inquiry).
    Judge(Verdict),
}

/// A button of a design step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DesignAction {
    /// Leads to an open blank. The page shows its choices.
    FillIn,
    /// Starts the gremlin's attack.
    Release,
    /// Abandons the search for it.
    Cancel,
    NextMove,
    /// Starts the attack on the next aim, after one has failed.
    NextAttack,
    SkipToEnd,
    /// Reveals the rule that has failed.
    Explain,
    /// Returns to the blanks.
    Revise,
}

/// An input to a playground. Controls, values and dares are given by index.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PlaygroundInput {
    Set {
        control: usize,
        value: usize,
    },
    /// Lets the run stand still until the learner's next move.
    Wait,
    /// Makes a dare the current one.
    Pick(usize),
    /// Reveals a dare's next hint.
    HintFor(usize),
    /// Plays a dare's solution.
    ShowDare(usize),
}

/// Something that the learner does on the stage, with a pointer or the keyboard.
#[derive(Clone, Debug, PartialEq)]
pub enum Touch {
    /// Taps a machine, a message or a wire. It makes a move if the target has exactly one, unless that is a machine's
    /// fault. Otherwise it gets a remark.
    Tap(Target),
    /// Asks for a response to a tap that had no effect, on a target or else on the ground.
    Explain(Option<Target>),
    /// Presses a handle, or lets go of a knob.
    Use(OpenMove),
    /// Moves a knob to a stop, without letting go.
    Drag(OpenMove),
    /// Lets go of a knob without making its move.
    CancelDrag,
    /// Swipes between these machines and the rest.
    Partition(Vec<NodeId>),
}

macro_rules! impl_from {
    ($($variant:ident($group:ty)),+) => {$(
        impl From<$group> for Input {
            fn from(input: $group) -> Input {
                Input::$variant(input)
            }
        }
    )+};
}
impl_from!(
    Navigate(Navigation),
    Question(QuestionInput),
    Dial(DialInput),
    Attempt(AttemptInput),
    Design(DesignInput),
    Playground(PlaygroundInput),
    Touch(Touch)
);

/// The state of the driver's playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    Paused,
    /// Playing at the player's pace, through [`Input::Tick`].
    Guided,
    /// Playing at a speed that the learner chose.
    Manual,
}

impl Transport {
    pub fn is_playing(self) -> bool {
        self != Transport::Paused
    }
}
