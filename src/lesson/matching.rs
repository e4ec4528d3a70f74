//! The matching exercise, in which the learner pairs each cause with an effect before the run starts.
//!
//! An effect can be dragged to the slot next to a cause. Dragging is optional: clicking an effect picks it up,
//! and clicking a slot drops it. With a keyboard, the arrow keys choose the slot and Escape cancels.

use faultline_course::{Matching, plain_text};
use faultline_player::runner::{Pairing, Phase, TrialId};
use leptos::ev::{KeyboardEvent, MouseEvent, PointerEvent};
use wasm_bindgen::JsCast;

use super::card::TrialButton;
use super::player::LessonPlayer;
use super::prose::line;
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The distance that a pointer must move to start a drag.
const DRAG_THRESHOLD_PX: f64 = 6.0;
/// Dragging within this distance of the pane's edge scrolls the pane.
const SCROLL_ZONE_PX: f64 = 48.0;
/// The distance scrolled per pointer event.
const SCROLL_PX: i32 = 14;

/// A pointer gesture that started on an effect.
#[derive(Clone, Copy)]
struct Drag {
    effect: usize,
    origin: (f64, f64),
    position: (f64, f64),
    /// Whether the pointer has moved far enough for this to be a drag rather than a click.
    active: bool,
}

/// The state of the exercise before the answer is submitted.
#[derive(Clone, Copy)]
struct PairBoard {
    player: LessonPlayer,
    /// The plain text of each cause and its correct effect.
    texts: StoredValue<Vec<(String, String)>>,
    /// The indices of the effects, in display order.
    effect_order: StoredValue<Vec<usize>>,
    /// The effect that has been picked up.
    held: RwSignal<Option<usize>>,
    drag: RwSignal<Option<Drag>>,
    /// Whether a drag just ended, in which case the click that follows is ignored.
    just_dragged: StoredValue<bool>,
}

/// A matching exercise. It is editable until submitted, and shows the correct pairs once the run has played.
#[component]
pub fn Match(player: LessonPlayer, matching: Matching, phase: Memo<Phase>) -> impl IntoView {
    let texts =
        matching.pairs.iter().map(|pair| (plain_text(&pair.cause), plain_text(&pair.effect))).collect();
    let board = PairBoard {
        player,
        texts: StoredValue::new(texts),
        effect_order: StoredValue::new(matching.effect_order()),
        held: RwSignal::new(None),
        drag: RwSignal::new(None),
        just_dragged: StoredValue::new(false),
    };
    player.pairing.set(Pairing::new(matching.pairs.len()));
    crate::platform::visit::keep("pairing", player.pairing);
    let submitted = Memo::new(move |_| player.with(|runner| runner.matching_answer().cloned()));
    let question = matching.question.clone();
    let matching = StoredValue::new(matching);
    let body = move || match submitted.get() {
        None => board.editor(matching).into_view(),
        Some(answer) => {
            let revealed = phase.get() > Phase::Watch;
            let pairs = answer.effects.iter().enumerate();
            let rows = pairs.map(|(cause, effect)| row(player, matching, cause, *effect as usize, revealed));
            let score = revealed.then(|| {
                tr!(
                    "{correct} of {total} are right.",
                    correct = answer.correct_count(),
                    total = answer.effects.len()
                )
            });
            view! {
                <ol class="pairs" role="list">{rows.collect_view()}</ol>
                {score.map(|score| view! { <p class="lesson-quiet">{score}</p> })}
            }
        }
    };
    view! {
        <div class="lesson-card prediction matching" role="group" aria-labelledby="matching-question">
            <h2 id="matching-question">{line(&question)}</h2>
            {body}
        </div>
    }
}

/// Renders a submitted pair. If `revealed`, marks it as right or wrong and offers to run it.
fn row(
    player: LessonPlayer,
    matching: StoredValue<Matching>,
    cause: usize,
    effect: usize,
    revealed: bool,
) -> View {
    matching.with_value(|matching| {
        let (own, chosen) = (&matching.pairs[cause], &matching.pairs[effect]);
        let right = cause == effect;
        let (class, mark) = match (revealed, right) {
            (false, _) => ("pair", tr!("yours")),
            (true, true) => ("pair right", tr!("✓ yours")),
            (true, false) => ("pair wrong", tr!("✕ yours")),
        };
        let correction = (revealed && !right).then(|| {
            view! { <p class="pair-truth"><span class="held">"✓ "</span>{line(&own.effect)}</p> }
        });
        let outcome = revealed.then(|| {
            let name = format!("{}: {}", plain_text(&own.cause), plain_text(&chosen.effect));
            let (label, name) = match right {
                true => (tr!("Run it"), tr!("Run it: {name}")),
                false => (tr!("Run what I believed"), tr!("Run what I believed: {name}")),
            };
            let feedback = (!right).then(|| view! { <p>{line(&own.feedback)}</p> });
            view! { {feedback} <TrialButton player trial=TrialId::Pair(cause, effect) label name/> }
        });
        view! {
            <li class=class>
                <span class="pair-cause">{line(&own.cause)}</span>
                <span class="pair-place">{line(&chosen.effect)}<span class="mark">{mark}</span></span>
                {correction}
                {outcome}
            </li>
        }
    })
}

impl PairBoard {
    /// Renders the causes with their slots, the tray of unpaired effects and the submit button.
    fn editor(self, matching: StoredValue<Matching>) -> impl IntoView {
        let count = self.texts.with_value(Vec::len);
        let rows = (0..count).map(|cause| self.slot_row(matching, cause)).collect_view();
        let unpaired = Memo::new(move |_| self.player.pairing.with(|pairing| self.unpaired(pairing)));
        let tray = move || {
            let effects = unpaired.get();
            let empty_note =
                effects.is_empty().then(|| view! { <p class="lesson-quiet">{tr!("All are paired.")}</p> });
            view! { {effects.into_iter().map(|effect| self.effect(effect)).collect_view()} {empty_note} }
        };
        let undo = move |_| {
            self.held.set(None);
            if self.player.pairing.try_update(Pairing::undo) == Some(true) {
                announce(tr!("Taken back."));
            }
        };
        let cannot_undo = move || !self.player.pairing.with(Pairing::can_undo);
        let ghost = move || {
            let drag = self.drag.get().filter(|drag| drag.active)?;
            let style = format!("left:{}px;top:{}px", drag.position.0, drag.position.1);
            Some(
                view! { <div class="pair-ghost" style=style aria-hidden="true">{self.effect_text(drag.effect)}</div> },
            )
        };
        view! {
            <div
                class="pair-board captures-arrow-keys" on:keydown=move |event| self.on_key_down(&event)
                on:pointermove=move |event| self.on_pointer_move(&event) on:pointerup=move |event| self.on_pointer_up(&event)
                on:pointercancel=move |_| { self.drag.set(None); self.held.set(None); }
            >
                <ol class="pairs" role="list">{rows}</ol>
                <div class="pair-tray" role="group" aria-label=tr!("Not paired yet")>{tray}</div>
                {ghost}
            </div>
            <button type="button" class="btn" disabled=cannot_undo on:click=undo>{tr!("Undo")}</button>
            <button
                type="button" class="btn p" disabled=move || !unpaired.with(Vec::is_empty) on:click=move |_| { self.player.submit_pairing(); }
            >
                {tr!("See what happens")}
            </button>
        }
    }

    /// Renders a cause and its slot.
    fn slot_row(self, matching: StoredValue<Matching>, cause: usize) -> View {
        let effect = Memo::new(move |_| self.player.pairing.with(|pairing| pairing.effect_of(cause)));
        let label = matching.with_value(|matching| line(&matching.pairs[cause].cause));
        let name = move || {
            let effect =
                effect.get().map_or_else(|| tr!("empty").to_owned(), |effect| self.effect_text(effect));
            format!("{}: {effect}", self.cause_text(cause))
        };
        let class = move || match (effect.get(), self.held.get()) {
            (Some(own), Some(held)) if own == held => "pair-place full lifted",
            (Some(_), None) => "pair-place full",
            (Some(_), Some(_)) => "pair-place full waits",
            (None, Some(_)) => "pair-place waits",
            (None, None) => "pair-place",
        };
        let press = move |event: PointerEvent| {
            if let Some(effect) = effect.get_untracked() {
                self.on_pointer_down(effect, &event);
            }
        };
        let click = move |event: MouseEvent| self.on_slot_click(cause, &event);
        view! {
            <li class="pair">
                <span class="pair-cause" aria-hidden="true">{label}</span>
                <button type="button" class=class data-cause=cause.to_string() aria-label=name on:pointerdown=press on:click=click>
                    <span class="pair-grip" aria-hidden="true">"⋮⋮"</span>
                    <span>{move || effect.get().map_or_else(|| "…".to_owned(), |effect| self.effect_text(effect))}</span>
                </button>
            </li>
        }
    }

    /// Renders an unpaired effect.
    fn effect(self, effect: usize) -> View {
        let held = move || self.held.get() == Some(effect);
        let click = move |event: MouseEvent| {
            if !self.ends_drag(&event) {
                if self.held.get_untracked() == Some(effect) { self.cancel() } else { self.pick_up(effect) }
            }
        };
        view! {
            <button
                type="button" class="pair-effect" class:held=held aria-pressed=move || held().to_string()
                data-effect=effect.to_string() on:pointerdown=move |event| self.on_pointer_down(effect, &event) on:click=click
            >
                <span class="pair-grip" aria-hidden="true">"⋮⋮"</span>
                <span>{self.effect_text(effect)}</span>
            </button>
        }
    }

    fn effect_text(self, effect: usize) -> String {
        self.texts.with_value(|texts| texts[effect].1.clone())
    }

    fn cause_text(self, cause: usize) -> String {
        self.texts.with_value(|texts| texts[cause].0.clone())
    }

    /// Picks up an effect and focuses its current slot, or else the first empty one.
    fn pick_up(self, effect: usize) {
        self.held.set(Some(effect));
        let count = self.texts.with_value(Vec::len);
        let slot = self.player.pairing.with_untracked(|pairing| {
            pairing.cause_of(effect).or_else(|| (0..count).find(|cause| pairing.effect_of(*cause).is_none()))
        });
        self.focus_slot(slot.unwrap_or(0));
        announce(tr!(
            "Picked up: {effect}. Use the arrow keys to choose a slot, Enter to drop, or Escape to cancel.",
            effect = self.effect_text(effect)
        ));
    }

    fn cancel(self) {
        if let Some(effect) = self.held.get_untracked() {
            self.held.set(None);
            focus_on(&format!("[data-effect='{effect}']"));
            announce(tr!("Put back."));
        }
    }

    /// Pairs an effect with a cause, or returns it to the tray if `cause` is `None`.
    fn pair(self, effect: usize, cause: Option<usize>) {
        self.held.set(None);
        let pairing = self.player.pairing;
        let slot = cause.or_else(|| pairing.with_untracked(|pairing| pairing.cause_of(effect)));
        let Some(slot) = slot else { return };
        pairing.update(|pairing| pairing.pair(slot, cause.map(|_| effect)));
        let (paired_count, count) =
            pairing.with_untracked(|pairing| (pairing.pair_count(), self.texts.with_value(Vec::len)));
        let content = if cause.is_some() { self.effect_text(effect) } else { tr!("empty").to_owned() };
        let message = tr!(
            "{cause}: {effect}. {paired} of {total} paired.",
            cause = self.cause_text(slot),
            effect = content,
            paired = paired_count,
            total = count
        );
        announce(message);
    }

    fn on_slot_click(self, cause: usize, event: &MouseEvent) {
        if self.ends_drag(event) {
            return;
        }
        let occupant = self.player.pairing.with_untracked(|pairing| pairing.effect_of(cause));
        match (self.held.get_untracked(), occupant) {
            (Some(held), Some(own)) if held == own => self.cancel(),
            (Some(held), _) => {
                self.pair(held, Some(cause));
                // For keyboard users, move on to the next unpaired effect.
                request_animation_frame(move || {
                    if is_using_keyboard() && !focus_on("[data-effect]") {
                        self.focus_slot(cause);
                    }
                });
            }
            (None, Some(own)) => self.pick_up(own),
            (None, None) => announce(tr!("Pick up an effect first.")),
        }
    }

    fn on_key_down(self, event: &KeyboardEvent) {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let number = |name: &str| target.as_ref()?.get_attribute(name)?.parse::<usize>().ok();
        let (cause, effect) = (number("data-cause"), number("data-effect"));
        let count = self.texts.with_value(Vec::len);
        match (event.key().as_str(), cause) {
            ("Escape", _) if self.held.get_untracked().is_some() => self.cancel(),
            ("ArrowDown" | "ArrowRight", Some(cause)) => self.focus_slot((cause + 1) % count),
            ("ArrowUp" | "ArrowLeft", Some(cause)) => self.focus_slot((cause + count - 1) % count),
            ("Home", Some(_)) => self.focus_slot(0),
            ("End", Some(_)) => self.focus_slot(count - 1),
            ("Delete" | "Backspace", Some(cause)) => {
                if let Some(own) = self.player.pairing.with_untracked(|pairing| pairing.effect_of(cause)) {
                    self.pair(own, None);
                }
            }
            ("ArrowDown" | "ArrowRight", None) => self.focus_adjacent_effect(effect, false),
            ("ArrowUp" | "ArrowLeft", None) => self.focus_adjacent_effect(effect, true),
            _ => return,
        }
        event.prevent_default();
    }

    fn focus_slot(self, cause: usize) {
        focus_on(&format!("[data-cause='{cause}']"));
    }

    /// Returns the unpaired effects, in display order.
    fn unpaired(self, pairing: &Pairing) -> Vec<usize> {
        let free = |effect: &usize| pairing.cause_of(*effect).is_none();
        self.effect_order.with_value(|effect_order| effect_order.iter().copied().filter(free).collect())
    }

    /// Focuses the next or previous unpaired effect, wrapping around.
    fn focus_adjacent_effect(self, effect: Option<usize>, backward: bool) {
        let unpaired = self.player.pairing.with_untracked(|pairing| self.unpaired(pairing));
        let current = unpaired.iter().position(|other| Some(*other) == effect);
        let offset = if backward { unpaired.len().saturating_sub(1) } else { 1 };
        if let Some(next) = current.and_then(|current| unpaired.get((current + offset) % unpaired.len())) {
            focus_on(&format!("[data-effect='{next}']"));
        }
    }

    /// Starts tracking a pointer that was pressed on an effect.
    fn on_pointer_down(self, effect: usize, event: &PointerEvent) {
        self.just_dragged.set_value(false);
        // A touch drags only from the handle, so that the page can still be scrolled.
        let element = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let on_handle = element.is_some_and(|element| element.closest(".pair-grip").ok().flatten().is_some());
        if event.button() != 0 || !event.is_primary() || event.pointer_type() == "touch" && !on_handle {
            return;
        }
        let position = (f64::from(event.client_x()), f64::from(event.client_y()));
        self.drag.set(Some(Drag { effect, origin: position, position, active: false }));
        let target = event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        // Without pointer capture, the drag would stop when the pointer leaves the board.
        let _ = target.map(|target| target.set_pointer_capture(event.pointer_id()));
    }

    /// Moves the dragged effect, and scrolls if it's near the pane's edge.
    fn on_pointer_move(self, event: &PointerEvent) {
        let Some(mut drag) = self.drag.get_untracked() else { return };
        drag.position = (f64::from(event.client_x()), f64::from(event.client_y()));
        let past_threshold =
            (drag.position.0 - drag.origin.0).hypot(drag.position.1 - drag.origin.1) > DRAG_THRESHOLD_PX;
        if !drag.active && !past_threshold {
            return;
        }
        drag.active = true;
        self.held.set(Some(drag.effect));
        self.drag.set(Some(drag));
        if let Ok(Some(page)) = document().query_selector(".lesson-page") {
            let bounds = page.get_bounding_client_rect();
            let delta = match drag.position.1 {
                y if y < bounds.top() + SCROLL_ZONE_PX => -SCROLL_PX,
                y if y > bounds.bottom() - SCROLL_ZONE_PX => SCROLL_PX,
                _ => return,
            };
            page.set_scroll_top(page.scroll_top() + delta);
        }
    }

    /// Drops the dragged effect on the slot or tray under the pointer.
    fn on_pointer_up(self, event: &PointerEvent) {
        let Some(drag) = self.drag.get_untracked() else { return };
        self.drag.set(None);
        if !drag.active {
            return;
        }
        self.just_dragged.set_value(true);
        self.held.set(None);
        let (x, y) = (event.client_x() as f32, event.client_y() as f32);
        let Some(element) = document().element_from_point(x, y) else { return };
        let within = |selector: &str| element.closest(selector).ok().flatten();
        let slot = within(".pair").and_then(|row| row.query_selector("[data-cause]").ok().flatten());
        let cause = slot.and_then(|slot| slot.get_attribute("data-cause")?.parse().ok());
        if cause.is_some() || within(".pair-tray").is_some() {
            self.pair(drag.effect, cause);
        }
    }

    /// Returns whether a click was caused by the end of a drag. Keyboard clicks have a `detail` of zero.
    fn ends_drag(self, event: &MouseEvent) -> bool {
        let just_dragged = self.just_dragged.try_update_value(std::mem::take).unwrap_or(false);
        just_dragged && event.detail() > 0
    }
}

/// Returns whether the learner is using the keyboard, judging by whether the focus ring is visible.
fn is_using_keyboard() -> bool {
    document().query_selector(":focus-visible").ok().flatten().is_some()
}
