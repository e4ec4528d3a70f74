//! A blank in the rule card: a button that opens its choices or, after an attack, accuses its line.

use faultline_course::WordedLine;
use faultline_player::DesignInput;
use leptos::ev::KeyboardEvent;

use crate::lesson::player::LessonPlayer;
use crate::ui::widgets::{focus_on, reveal};
use crate::ui::*;

/// The height of a choice with its share of the menu's padding, in pixels.
const CHOICE_HEIGHT: f64 = 54.0;

#[derive(Clone, Copy)]
pub struct Blank {
    pub player: LessonPlayer,
    pub index: usize,
    /// The index of the blank whose choices are showing.
    pub open: RwSignal<Option<usize>>,
    /// Whether the learner is asked which rule has failed.
    pub is_asking: Memo<bool>,
}

impl Blank {
    /// Renders the blank of `line`, given the words of its choices.
    pub fn view(self, line: &WordedLine, choices: Vec<String>) -> View {
        let Blank { player, index, open, is_asking } = self;
        let pick = choices.iter().position(|choice| *choice == line.choice);
        let words = if pick.is_some() { line.choice.clone() } else { tr!("choose").to_owned() };
        let name = WordedLine { choice: words.clone(), ..line.clone() }.text();
        let heading = format!("{}: {}…{}", line.role, line.before, line.after);
        let (is_empty, is_open) = (pick.is_none(), move || open.get() == Some(index));
        let expanded = move || (!is_asking.get()).then(|| is_open().to_string());
        let press = move |_| match is_asking.get_untracked() {
            true => player.send(DesignInput::Accuse(index)),
            false => {
                open.set(Some(index));
                request_animation_frame(move || {
                    reveal(".blank-choices");
                    focus_choice(pick.unwrap_or(0));
                });
            }
        };
        view! {
            <button
                type="button" id=format!("blank-{index}") class="blank" class:empty=is_empty aria-label=name
                aria-expanded=expanded on:click=press
            >
                {words}
            </button>
            {move || is_open().then(|| self.menu(heading.clone(), &choices, pick))}
        }
    }

    fn menu(self, heading: String, choices: &[String], pick: Option<usize>) -> View {
        let count = choices.len();
        let item = move |(choice, words): (usize, String)| {
            let choose = move |_| {
                self.close();
                // Choosing ends the attack on the stage.
                if pick != Some(choice) {
                    self.player.send(DesignInput::Choose { blank: self.index, choice });
                }
            };
            let on_key = move |event: KeyboardEvent| {
                match event.key().as_str() {
                    "ArrowDown" | "ArrowRight" => focus_choice((choice + 1) % count),
                    "ArrowUp" | "ArrowLeft" => focus_choice((choice + count - 1) % count),
                    "Escape" | "Tab" => self.close(),
                    _ => return,
                }
                event.prevent_default();
            };
            let checked = if pick == Some(choice) { "true" } else { "false" };
            view! { <button type="button" role="menuitemradio" aria-checked=checked on:click=choose on:keydown=on_key>{words}</button> }
        };
        let items = choices.iter().cloned().enumerate().map(item).collect_view();
        let opens_upward = self.opens_upward(count).unwrap_or(false);
        view! {
            <div class="blank-backdrop" on:click=move |_| self.close()></div>
            <div class="blank-choices" class:upward=opens_upward role="menu" aria-label=heading>{items}</div>
        }
    }

    /// Returns `true` if `count` choices don't fit below the blank's line, and there is more room above it.
    fn opens_upward(self, count: usize) -> Option<bool> {
        let button = document().get_element_by_id(&format!("blank-{}", self.index))?;
        let bounds = |selector| Some(button.closest(selector).ok()??.get_bounding_client_rect());
        let (line, page) = (bounds("li")?, bounds(".lesson-page")?);
        let (above, below) = (line.top() - page.top(), page.bottom() - line.bottom());
        Some(below < count as f64 * CHOICE_HEIGHT && above > below)
    }

    fn close(self) {
        self.open.set(None);
        let selector = format!("#blank-{}", self.index);
        request_animation_frame(move || _ = focus_on(&selector));
    }
}

fn focus_choice(index: usize) {
    focus_on(&format!(".blank-choices > :nth-child({})", index + 1));
}
