//! A design step: the aims, the rule card with its blanks, and the turns of the gremlin's attack.

mod blank;
mod search;

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_course::{DesignTask, WordedLine};
use faultline_player::activity::{DesignPhase, DesignState};
use faultline_player::rule_card::Row;
use faultline_player::{DesignAction, DesignInput};
use gloo_timers::callback::Timeout;
use leptos::html::Div;
use wasm_bindgen::JsCast;

use super::goals::checklist;
use super::player::LessonPlayer;
use super::prose::line;
use super::rule_card::{Marks, rule_list};
use super::scroll::use_fold;
use crate::session::{use_playback, use_run, use_stage_setup, use_view_mode};
use crate::ui::widgets::{Icon, LazyPane, lazy};
use crate::ui::*;

/// The time for taking in a turn, while an attack plays by itself.
const AUTOPLAY_PAUSE_MS: u32 = 1_400;

chunk! { gremlin: pub fn load(player: LessonPlayer) -> LazyPane { Rc::new(move || untrack(|| pane(player)).into_view()) } }

/// Renders the current design step, once its code has loaded.
pub fn view(player: LessonPlayer) -> View {
    lazy(tr!("The lesson"), move || load(player))
}

/// Returns the text of a design step's button.
pub fn label(action: DesignAction) -> &'static str {
    match action {
        DesignAction::FillIn => tr!("Fill in the blanks"),
        DesignAction::Release => tr!("Release the gremlin"),
        DesignAction::Cancel => tr!("Cancel"),
        DesignAction::NextMove => tr!("Next move"),
        DesignAction::NextAttack => tr!("Next attack"),
        DesignAction::SkipToEnd => tr!("Skip to the end"),
        DesignAction::Explain => tr!("Show me why"),
        DesignAction::Revise => tr!("Change that rule"),
    }
}

/// Shows the choices for the first blank that is open or to blame.
pub fn open_next_blank() {
    request_animation_frame(|| {
        let found = document().query_selector(".blank.empty, .guilty .blank").ok().flatten();
        if let Some(button) = found.as_ref().and_then(|it| it.dyn_ref::<web_sys::HtmlElement>()) {
            button.click();
        }
    });
}

fn pane(player: LessonPlayer) -> Option<View> {
    let (lesson, step) = player.place();
    let task = lesson.steps[step].design.clone()?;
    let phase = Memo::new(move |_| player.design(DesignState::phase));
    let ticks = Memo::new(move |_| player.design(DesignState::ticks).unwrap_or_default());
    let aims = checklist(task.aims.iter().map(|aim| aim.text.clone()).collect(), ticks);
    let remark = Memo::new(move |_| player.design(|it| it.remark().to_vec()).unwrap_or_default());
    let is_asking = Memo::new(move |_| phase.get() == Some(DesignPhase::Diagnosing));
    let is_drafting = move || phase.get() == Some(DesignPhase::Drafting);
    let has_survived = move || phase.get() == Some(DesignPhase::Survived);
    let remark = move || {
        let text = remark.get();
        (!text.is_empty()).then(|| view! { <p class="draft-remark">{line(&text)}</p> })
    };
    let is_automatic = autoplay(player, phase);
    // The turns take the place of the playback controls, which a phone doesn't have below its stage.
    let setup = use_stage_setup();
    let below_stage = move || {
        let container: web_sys::Element = setup.chart_slot().get()?.into();
        Some(view! { <Portal mount=container>{turns(player, is_automatic)}</Portal> })
    };
    let (draft, is_open) = (NodeRef::<Div>::new(), RwSignal::new(false));
    let is_folded = use_fold(draft, ".lesson-page");
    Some(view! {
        <div
            class="draft" class:drafting=is_drafting class:asking=is_asking class:survived=has_survived
            class:folded=is_folded class:open=is_open node_ref=draft
        >
            <div class="draft-aims">{aims}</div>
            {card(player, task, is_asking)}
            {search::view(player)}
            {remark}
            {unfold_button(is_open)}
            {turns(player, is_automatic)}
            {below_stage}
        </div>
    })
}

/// Returns a switch that makes an attack go on without taps. It's on for each new design, except in a presentation or with
/// reduced motion. The next attack always waits for a tap, so that it isn't mistaken for more of this one.
fn autoplay(player: LessonPlayer, phase: Memo<Option<DesignPhase>>) -> RwSignal<bool> {
    let (is_on, run, playback) = (RwSignal::new(false), use_run(), use_playback());
    let mode = use_view_mode();
    effect(move |_| {
        if phase.get() == Some(DesignPhase::Drafting) {
            is_on.set(!mode.is_presenting() && !playback.reduces_motion());
        }
    });
    let has_moves_left = Memo::new(move |_| {
        phase.get() == Some(DesignPhase::Watching) && player.design(DesignState::shows_verdict) == Some(false)
    });
    // Dropping a timeout cancels it.
    let timeout = StoredValue::new(None::<Timeout>);
    effect(move |_| {
        let is_idle = !playback.is_playing() && !run.is_suspended();
        let is_due = is_on.get() && has_moves_left.get() && is_idle;
        let next = move || player.send(DesignInput::Press(DesignAction::NextMove));
        timeout.set_value(is_due.then(|| Timeout::new(AUTOPLAY_PAUSE_MS, next)));
    });
    is_on
}

/// Renders the button with which a folded card also shows the lines that have no blank.
fn unfold_button(is_open: RwSignal<bool>) -> View {
    let expanded = move || is_open.get().to_string();
    let toggle = move |_| is_open.update(|it| *it = !*it);
    view! { <button type="button" class="draft-unfold" aria-expanded=expanded on:click=toggle>{tr!("All rules")}</button> }
}

/// Renders the rule card, with a control in each blank.
fn card(player: LessonPlayer, task: DesignTask, is_asking: Memo<bool>) -> View {
    let (run, (lesson, step), task) = (use_run(), player.place(), StoredValue::new(task));
    let card = lesson.card_at(step);
    let rows = Memo::new(move |_| {
        let picks = player.design(|it| it.picks().to_vec()).unwrap_or_default();
        let knob =
            |name: &str| untrack(|| run.with_timeline(|timeline| timeline.world().knob(name))).flatten();
        let lines = task.with_value(|task| task.word_card(&card, &picks, &knob));
        lines.into_iter().map(Row::from).collect::<Vec<Row>>()
    });
    let guilty = Memo::new(move |_| {
        let blank = player.design(DesignState::guilty)??;
        task.with_value(|task| task.blanks.get(blank).map(|blank| blank.line.clone()))
    });
    // On the verdict, a lit line would look like the one to blame.
    let cited = Marks::of(player).lit;
    let lit =
        Memo::new(
            move |_| {
                if player.design(DesignState::shows_verdict) == Some(true) { vec![] } else { cited.get() }
            },
        );
    let (marks, open) = (Marks { lit, guilty: Some(guilty), featured: None }, RwSignal::new(None));
    let control = move |line: &WordedLine| {
        let index = task.with_value(|task| task.blank_on(&line.id))?;
        let choices = task.with_value(|task| task.blanks[index].words(&lesson.card));
        Some(blank::Blank { player, index, open, is_asking }.view(line, choices))
    };
    (move || rule_list(&rows.get(), marks, &control)).into_view()
}

/// Renders a numbered button for each turn of the attack. Those that haven't been played give nothing away.
fn turns(player: LessonPlayer, is_automatic: RwSignal<bool>) -> View {
    let count = Memo::new(move |_| player.design(|it| it.turns().map_or(0, |it| it.0.len())).unwrap_or(0));
    let button = move |index: usize| {
        let played = Memo::new(move |_| {
            player.design(|it| {
                let (turns, current, played) = it.turns()?;
                let turn = turns[..played].get(index)?;
                Some((turn.caption().to_owned(), turn.target.is_some(), index == current))
            })?
        });
        let name = move || match played.get() {
            Some((caption, ..)) => tr!("Move {number}: {caption}", number = index + 1),
            None => tr!("Move {number}", number = index + 1),
        };
        let is_played = move || played.get().is_some();
        let is_fault = move || played.get().is_some_and(|(_, is_fault, _)| is_fault);
        let current = move || played.get().is_some_and(|(.., is_current)| is_current).then_some("step");
        let revisit = move |_| {
            is_automatic.set(false);
            player.send(DesignInput::Revisit(index));
        };
        view! {
            <button
                type="button" class:played=is_played class:tampered=is_fault aria-label=name title=name aria-current=current
                on:click=revisit
            >
                {(index + 1).to_string()}
            </button>
        }
    };
    let is_over = Memo::new(move |_| player.design(DesignState::phase) != Some(DesignPhase::Watching));
    let group = move || {
        let buttons = (0..count.get()).map(button).collect_view();
        let pressed = move || is_automatic.get().to_string();
        let toggle = move |_| is_automatic.update(|it| *it = !*it);
        (count.get() > 0).then(|| view! {
            <div class="attack-turns" role="group" aria-label=tr!("The gremlin’s moves")>
                {buttons}
                <button
                    type="button" class="autoplay" aria-label=tr!("Autoplay") title=tr!("Autoplay") aria-pressed=pressed
                    disabled=is_over on:click=toggle
                >
                    {move || if is_automatic.get() { Icon::Pause.view() } else { Icon::Play.view() }}
                </button>
            </div>
        })
    };
    group.into_view()
}
