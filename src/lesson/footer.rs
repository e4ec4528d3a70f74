//! The footer of a step: the main button, and the aids for reaching a goal.

use faultline_player::activity::{DesignPhase, DesignState, TaskState};
use faultline_player::deck::CardKind;
use faultline_player::runner::{LessonRunner, Phase};
use faultline_player::{AttemptInput, DesignAction, DesignInput, DialInput, Input, Player, PrimaryAction};

use super::deck::Pager;
use super::design;
use super::player::LessonPlayer;
use crate::session::{Feature, use_restrictions};
use crate::ui::widgets::{Icon, hand_off_focus};
use crate::ui::*;

const CONFETTI_PIECES: u32 = 24;
/// Where the focus goes after Reset, which then disappears.
const STAGE_TAB_STOP: &str = ".picture [tabindex='0']";

#[component]
pub fn Footer(player: LessonPlayer, pager: Pager) -> impl IntoView {
    let action = Memo::new(move |_| match player.primary_action() {
        _ if pager.intro_action().is_some() => None,
        Some(PrimaryAction::TryAnother) if pager.shows(CardKind::Choices) => None,
        action => action,
    });
    let is_loading = player.loader.is_slow;
    let text = Memo::new(move |_| match action.get() {
        _ if is_loading.get() => Some(tr!("Loading…").to_owned()),
        Some(action) => Some(player.with(|runner| label(action, runner))),
        None => pager.intro_action().map(str::to_owned),
    });
    let press = move |event| match action.get_untracked() {
        _ if is_loading.get_untracked() => {}
        None => pager.leave_intro(),
        Some(PrimaryAction::TryAnother) => {
            pager.turn_to(CardKind::Choices);
            player.press_primary();
        }
        Some(PrimaryAction::Reset) => {
            hand_off_focus(&event, ".app", STAGE_TAB_STOP);
            player.press_primary();
        }
        Some(_) => player.press_primary(),
    };
    let phase = Memo::new(move |_| player.with(LessonRunner::phase));
    let has_acted = Memo::new(move |_| player.test(Player::has_acted));
    let has_hint = Memo::new(move |_| player.read(has_hint));
    let is_stuck = move || {
        action.get() == Some(PrimaryAction::Reset)
            && player.read(|it| it.task().is_some_and(|task| task.feedback().is_some()))
    };
    let is_soft = move || action.get().is_some_and(is_secondary);
    let limits = use_restrictions();
    let (hides_hints, locks_hints) =
        (limits.hidden.contains(&Feature::Hints), limits.disables(Feature::Hints));
    let aid = move |icon, label, input, disabled| aid(player, icon, label, input, disabled);
    // A task that was solved on an earlier visit can still be played.
    let can_undo = Memo::new(move |_| {
        has_acted.get()
            && player.read(|it| it.task().is_some_and(|task| !task.is_won() || task.is_past_win()))
    });
    let can_reset = Memo::new(move |_| {
        can_undo.get() && action.get() != Some(PrimaryAction::Reset)
            || has_acted.get() && player.read(|it| it.playground().is_some())
    });
    let design_phase = Memo::new(move |_| player.design(DesignState::phase));
    let can_skip = Memo::new(move |_| {
        let is_open = matches!(phase.get(), Phase::Adjust | Phase::Solve);
        design_phase
            .get()
            .map_or(is_open, |phase| matches!(phase, DesignPhase::Drafting | DesignPhase::Explained))
            && !player.lesson().is_playground()
            && action.get() != Some(PrimaryAction::Next)
    });
    let can_play_on = Memo::new(move |_| player.read(|it| it.task().is_some_and(TaskState::can_play_on)));
    let can_attack = Memo::new(move |_| {
        player.read(|it| {
            it.activity().repair().zip(it.run_id()).is_some_and(|(repair, run)| repair.is_attackable(run))
        })
    });
    let skip_attack = move || {
        let action = DesignAction::SkipToEnd;
        (design_phase.get() == Some(DesignPhase::Watching))
            .then(|| aid(Icon::End, design::label(action), DesignInput::Press(action).into(), false))
    };
    let skip = move |event: web_sys::MouseEvent| {
        // The second half of a double click was meant for the previous step's button.
        if event.detail() < 2 {
            player.next();
        }
    };
    let has_no_main = move || text.read().is_none();
    let has_only_skip = move || can_skip.get() && has_no_main() && pager.has_one_card() && !has_hint.get();
    view! {
        <div class="lesson-foot" class:may-skip=!player.lesson().is_playground() class:no-main=has_no_main class:only-skip=has_only_skip>
            {pager.buttons()}
            <button
                type="button" id="go" class="go" class:soft=is_soft class:stuck=is_stuck
                hidden=has_no_main aria-busy=move || is_loading.get().then_some("true") on:click=press
            >
                {text}
                {move || player.is_celebrating.get().then(confetti)}
            </button>
            {move || can_undo.get().then(|| aid(Icon::Undo, tr!("Undo"), AttemptInput::Undo.into(), false))}
            {move || (has_hint.get() && !hides_hints).then(|| aid(Icon::Hint, tr!("Hint"), AttemptInput::Hint.into(), locks_hints))}
            {pending_hint(player)}
            {move || can_reset.get().then(|| aid(Icon::Restart, tr!("Reset"), AttemptInput::Reset.into(), false))}
            {move || can_play_on.get().then(|| aid(Icon::Play, tr!("Play on"), AttemptInput::PlayOn.into(), false))}
            {move || can_attack.get().then(|| aid(Icon::Restart, tr!("Attack it anyway"), DialInput::AttackRepair.into(), false))}
            {skip_attack}
            {move || can_skip.get().then(|| view! {
                <button type="button" class="btn quiet skip" on:click=skip>{tr!("Skip")}</button>
            })}
        </div>
    }
}

/// Renders a secondary button that sends `input`, and may disappear as a result.
fn aid(player: LessonPlayer, icon: Icon, label: &'static str, input: Input, disabled: bool) -> View {
    let press = move |event| {
        match input {
            Input::Attempt(AttemptInput::Reset) => hand_off_focus(&event, ".app", STAGE_TAB_STOP),
            _ => hand_off_focus(&event, ".lesson-foot", "#go:not([hidden]), .btn"),
        }
        player.send(input.clone());
    };
    view! { <button type="button" class="btn quiet aid" disabled=disabled on:click=press>{icon.view()}{label}</button> }
}

/// Returns `true` if the main button shouldn't draw attention to `action`.
fn is_secondary(action: PrimaryAction) -> bool {
    matches!(
        action,
        PrimaryAction::SkipAhead
            | PrimaryAction::Reset
            | PrimaryAction::TryAnother
            | PrimaryAction::Design(DesignAction::FillIn | DesignAction::Cancel | DesignAction::Explain)
    )
}

/// Stands in for the Hint button while the adviser is still downloading or searching.
fn pending_hint(player: LessonPlayer) -> impl IntoView {
    let is_pending =
        Memo::new(move |_| player.read(|it| it.task().is_some_and(|task| task.hints().is_pending())));
    view! {
        <Show when=move || is_pending.get()>
            <button type="button" class="btn quiet aid" disabled=true aria-busy="true">{Icon::Hint.view()}{tr!("Loading…")}</button>
        </Show>
    }
}

/// Renders a burst from the main button, where it doesn't cover the picture.
fn confetti() -> View {
    let piece = |index: u32| view! { <i style=format!("--i:{index};--reach:{}", 40 + index * 53 % 60)></i> };
    view! { <span class="confetti" aria-hidden="true">{(0..CONFETTI_PIECES).map(piece).collect_view()}</span> }
}

/// Returns `true` if a task or a design has another hint: one of the author's, or else one from the search.
fn has_hint(player: &Player) -> bool {
    player.runner().hinted_goal().is_some()
        || player.task().is_some_and(TaskState::has_hint)
        || player.activity().design().is_some_and(DesignState::has_hint)
}

/// Returns the text of the main button.
pub fn label(action: PrimaryAction, runner: &LessonRunner) -> String {
    let label = match action {
        PrimaryAction::Watch => tr!("Watch"),
        PrimaryAction::SkipAhead => tr!("Skip ahead"),
        PrimaryAction::FollowUp(index) => {
            match runner.current_step().and_then(|step| step.follow_ups.get(index)) {
                Some(run) if !run.button.is_empty() => &run.button,
                Some(run) if run.continues => tr!("Continue"),
                _ => tr!("Watch the next run"),
            }
        }
        PrimaryAction::TryAnother => tr!("Try another answer"),
        PrimaryAction::Design(action) => design::label(action),
        PrimaryAction::Try => tr!("Your turn"),
        PrimaryAction::Reset => tr!("Reset"),
        PrimaryAction::Next if runner.step_index() + 1 >= runner.lesson().steps.len() => {
            if runner.lesson().has_summary() { tr!("See the summary") } else { tr!("Finish") }
        }
        PrimaryAction::Next if runner.lesson().steps[runner.step_index() + 1].repairs().is_some() => {
            tr!("Now fix it")
        }
        PrimaryAction::Next => tr!("Next"),
    };
    label.to_owned()
}
