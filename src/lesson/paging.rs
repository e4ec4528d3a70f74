//! Page Down and Page Up in an embedded lesson that isn't being presented.

use faultline_player::runner::{LessonRunner, Screen};
use faultline_player::{Navigation, PrimaryAction, demonstration};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::player::LessonPlayer;
use crate::session::StepDirection;
use crate::ui::*;

/// Goes through a step's runs in a stage-only embed. Returns `false` at either end.
pub fn turn_demonstration(player: LessonPlayer, direction: StepDirection) -> bool {
    player.steer(&mut |player, timeline, transport| match direction {
        StepDirection::Next => demonstration::advance(player, timeline, transport),
        StepDirection::Previous => demonstration::rewind(player, timeline, transport),
    })
}

/// Scrolls the text or, at its end, goes to the adjacent card, run or step. Unlike a presentation, this never answers
/// for the learner. Returns `false` at either end of the lesson.
pub fn turn_lesson(player: LessonPlayer, direction: StepDirection) -> bool {
    if scroll_text(direction) || direction == StepDirection::Next && turn_card() {
        return true;
    }
    match (direction, player.with(LessonRunner::screen), player.primary_action()) {
        (StepDirection::Previous, Screen::Step(0), _) | (StepDirection::Next, Screen::End, _) => {
            return false;
        }
        (StepDirection::Previous, ..) => player.send(Navigation::Back),
        (_, _, Some(PrimaryAction::Watch | PrimaryAction::SkipAhead | PrimaryAction::FollowUp(_))) => {
            player.press_primary();
        }
        _ => player.next(),
    }
    true
}

/// Turns toward the card that goes with the run on the stage. Returns `false` if it's already showing.
fn turn_card() -> bool {
    let button = document().query_selector(".behind .turn.forward, .behind #go").ok().flatten();
    button.as_ref().and_then(JsCast::dyn_ref).map(HtmlElement::click).is_some()
}

/// Scrolls the text by most of its height. Returns `false` if it's already at that end.
fn scroll_text(direction: StepDirection) -> bool {
    let Ok(Some(page)) = document().query_selector(".lesson-page") else { return false };
    let (top, distance) = (page.scroll_top(), page.client_height() * 4 / 5);
    page.set_scroll_top(if direction == StepDirection::Next { top + distance } else { top - distance });
    page.scroll_top() != top
}
