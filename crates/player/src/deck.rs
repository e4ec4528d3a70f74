//! A step's text as a deck of cards, for screens that only have room for one thing at a time.
//!
//! The page shows one card, and the `text-fits` check measures them all. A card has the parts that it needs and, unless
//! it's crowded, some context too. A short introduction thus shares the card of the task, and a long one gets its own.

use faultline_course::Step;

use crate::activity::{DesignPhase, DialState};
use crate::runner::Phase;
use crate::{Player, RunId};

/// The subject of a card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CardKind {
    Intro,
    /// A prediction, a choice or a slider.
    Choices,
    /// The goal of a task, or a playground's dares and controls.
    Task,
    /// The learner's answer or win, and its explanation.
    Result,
    /// A run that comes after the explanation.
    FollowUp,
}

impl CardKind {
    pub const ALL: [CardKind; 5] =
        [CardKind::Intro, CardKind::Choices, CardKind::Task, CardKind::Result, CardKind::FollowUp];

    /// Returns the name that the style sheet and the check use.
    pub fn as_str(self) -> &'static str {
        match self {
            CardKind::Intro => "intro",
            CardKind::Choices => "choices",
            CardKind::Task => "task",
            CardKind::Result => "result",
            CardKind::FollowUp => "follow-up",
        }
    }
}

/// A piece of a step's text. One that has nothing to say takes no room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The title and the prose. A puzzle has its weakened rule in place of the title.
    Intro,
    /// A puzzle's moves and par, or its attempts, and its stars.
    Score,
    Question,
    /// Every option, without feedback.
    Options,
    /// The chosen option with its feedback and, after a wrong prediction, the right one.
    Answer,
    Slider,
    Goal,
    /// The goal's conditions, and one of these: the feedback on a try, the latest hint, or the budget.
    Progress,
    /// The stars for a puzzle.
    Win,
    /// The caption of the run on the stage.
    Caption,
    Explanation,
    /// The caption and the explanation of a follow-up run.
    FollowUp,
    /// The current dare and the controls.
    Playground,
    /// The current dare's conditions, even when a hint or a near miss needs room too.
    Ticks,
    /// The aims of a design.
    Aims,
    /// The lines of the rule card that have a blank.
    Blanks,
    /// The one among them that an attack is blamed on.
    Guilty,
    /// A button for each turn of the gremlin's attack.
    Turns,
    /// The hint, question or verdict under a design.
    Remark,
}

impl Part {
    /// Returns the name that the style sheet uses.
    pub fn as_str(self) -> &'static str {
        match self {
            Part::Intro => "intro",
            Part::Score => "score",
            Part::Question => "question",
            Part::Options => "options",
            Part::Answer => "answer",
            Part::Slider => "slider",
            Part::Goal => "goal",
            Part::Progress => "progress",
            Part::Win => "win",
            Part::Caption => "caption",
            Part::Explanation => "explanation",
            Part::FollowUp => "follow-up",
            Part::Playground => "playground",
            Part::Ticks => "ticks",
            Part::Aims => "aims",
            Part::Blanks => "blanks",
            Part::Guilty => "guilty",
            Part::Turns => "turns",
            Part::Remark => "remark",
        }
    }
}

/// The parts of a step's text that are shown together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Card {
    pub kind: CardKind,
    /// The parts that have to fit.
    pub parts: &'static [Part],
    /// The parts that are added if there is room.
    pub context: &'static [Part],
}

const OPTIONS: Card =
    Card { kind: CardKind::Choices, parts: &[Part::Question, Part::Options], context: &[Part::Intro] };

/// The cards that the learner can turn to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deck {
    /// The cards, in reading order. There is at least one.
    pub cards: Vec<Card>,
    /// The index of the card that goes with the run on the stage.
    pub current: usize,
}

impl Deck {
    /// Returns the cards of the player's step. Those of the `crowded` kinds have no context.
    pub fn new(player: &Player, crowded: &[CardKind]) -> Deck {
        let runner = player.runner();
        let step = &runner.lesson().steps[runner.step_index()];
        let fit =
            |card: Card| if crowded.contains(&card.kind) { Card { context: &[], ..card } } else { card };
        let activity = activity_card(player, step).map(fit);

        let mut cards = vec![];
        if activity.is_none_or(|card| !card.context.contains(&Part::Intro)) {
            cards.push(intro_card(activity));
        }
        if step.has_prediction() && activity.is_some_and(|card| card.kind == CardKind::Task) {
            cards.push(Card { context: &[], ..OPTIONS });
        }
        cards.extend(activity);
        let activity_index = cards.len() - 1;
        cards.extend(result_card(player, step).map(fit));
        cards.extend(follow_up_card(player));
        let current = if is_learners_turn(player, step) { activity_index } else { cards.len() - 1 };
        Deck { cards, current }
    }
}

fn intro_card(activity: Option<Card>) -> Card {
    let parts: &[Part] = match activity {
        // The stage already takes moves, so the learner has to know what they're for.
        Some(card) if card.parts.contains(&Part::Goal) => &[Part::Intro, Part::Goal],
        Some(card) if card.parts.contains(&Part::Blanks) => &[Part::Score, Part::Intro, Part::Aims],
        Some(_) => &[Part::Intro],
        None => &[Part::Intro, Part::Caption],
    };
    Card { kind: CardKind::Intro, parts, context: &[] }
}

/// Returns the card that asks the learner to do something, if the step has one.
fn activity_card(player: &Player, step: &Step) -> Option<Card> {
    let card = |kind, parts: &'static [Part]| Card { kind, parts, context: &[Part::Intro] };
    let activity = player.activity();
    if player.runner().phase() <= Phase::Watch || !activity.has_runs() {
        step.has_prediction().then_some(OPTIONS)
    } else if activity.repair().is_some() {
        Some(if player.task().is_some() {
            card(CardKind::Task, &[Part::Answer, Part::Progress])
        } else {
            OPTIONS
        })
    } else if activity.dial().is_some() {
        Some(if has_slider(step) {
            card(CardKind::Choices, &[Part::Slider, Part::Progress])
        } else {
            OPTIONS
        })
    } else if let Some(task) = activity.task() {
        let shows_answer = task.is_over() && step.has_prediction() && player.question().is_revealed();
        Some(if shows_answer {
            OPTIONS
        } else {
            card(CardKind::Task, &[Part::Score, Part::Goal, Part::Progress])
        })
    } else if let Some(design) = activity.design() {
        let (parts, context): (&[Part], &[Part]) = match design.phase() {
            DesignPhase::Drafting | DesignPhase::Searching => (&[Part::Blanks, Part::Remark], &[Part::Aims]),
            DesignPhase::Diagnosing => (&[Part::Blanks, Part::Remark], &[Part::Aims, Part::Turns]),
            _ => (&[Part::Blanks, Part::Turns], &[Part::Aims]),
        };
        Some(Card { kind: CardKind::Choices, parts, context })
    } else {
        // A playground's text changes by itself, and would push an introduction out while it's being read.
        Some(Card { kind: CardKind::Task, parts: &[Part::Playground], context: &[Part::Ticks] })
    }
}

/// Returns the card with the result. An answer has one while its run still plays, so that the verdict appears below it.
fn result_card(player: &Player, step: &Step) -> Option<Card> {
    let card = |parts, context| Some(Card { kind: CardKind::Result, parts, context });
    let (question, phase) = (player.question(), player.runner().phase());
    if let Some(design) = player.activity().design() {
        let (parts, context): (&[Part], &[Part]) = match design.phase() {
            DesignPhase::Explained => (&[Part::Guilty, Part::Remark], &[Part::Aims, Part::Turns]),
            DesignPhase::Survived if player.runner().puzzle().is_some_and(|it| !it.is_homework) => {
                (&[Part::Win, Part::Explanation], &[Part::Aims])
            }
            DesignPhase::Survived => (&[Part::Remark, Part::Explanation], &[Part::Aims]),
            _ => return None,
        };
        return card(parts, context);
    }
    let has_predicted = step.has_prediction() && (phase == Phase::Watch || question.is_revealed());
    let has_chosen = !has_slider(step) && player.activity().dial().is_some_and(DialState::has_answer);
    if has_predicted || has_chosen {
        let context: &[Part] = if step.repairs().is_some() { &[] } else { &[Part::Question] };
        card(&[Part::Answer, Part::Caption, Part::Explanation], context)
    } else if question.shows_explanation() && (!step.explanation.is_empty() || step.task.is_some()) {
        card(&[Part::Win, Part::Caption, Part::Explanation], &[Part::Goal, Part::Slider])
    } else {
        None
    }
}

/// Returns the card of the follow-up run on the stage, if that has any text below the step's explanation.
fn follow_up_card(player: &Player) -> Option<Card> {
    let run = player.question().follow_up()?;
    let has_caption = player.question().explains_before_follow_up() && !run.caption.is_empty();
    let is_explained = player.run()?.has_finished && !run.explanation.is_empty();
    (has_caption || is_explained).then_some(Card {
        kind: CardKind::FollowUp,
        parts: &[Part::FollowUp],
        context: &[],
    })
}

/// Returns `true` if the stage waits for the learner, which it may even though the step has a result.
fn is_learners_turn(player: &Player, step: &Step) -> bool {
    let is_done = player.runner().phase() == Phase::Done;
    match (player.run_id(), player.activity().dial()) {
        (Some(RunId::Attempt), _) => {
            let plays_on = player.runner().lesson().has_optional_goals(step);
            player.task().map_or(!is_done || plays_on, |task| !task.is_won() || !task.is_over())
        }
        (Some(RunId::Dial(_)), Some(dial)) if has_slider(step) => {
            let has_solution = step.dial.as_ref().is_some_and(|dial| dial.no_solution_label.is_empty());
            !is_done || has_solution && !dial.meets_goal()
        }
        (Some(RunId::Dial(_) | RunId::Preview), Some(dial)) => !dial.has_answer(),
        _ => false,
    }
}

fn has_slider(step: &Step) -> bool {
    step.dial.as_ref().is_some_and(|dial| !dial.buttons)
}
