//! The text beside a playground: its dares and its controls.

use faultline_course::{Control, Goal, plain_text};
use faultline_player::activity::Dares;
use faultline_player::runner::LessonRunner;
use faultline_player::{AttemptInput, Input, Player, PlaygroundInput};

use super::goals::Checklist;
use super::player::LessonPlayer;
use super::prose::line;
use super::step::ticks;
use crate::session::{Feature, use_restrictions, use_run};
use crate::ui::widgets::hand_off_focus;
use crate::ui::*;

/// The most values that a control shows side by side. With more, it's a slider.
const MAX_SEGMENTS: usize = 3;

#[component]
pub fn PlaygroundPane(player: LessonPlayer, dares: Vec<Goal>, controls: Vec<Control>) -> impl IntoView {
    view! { {dare_list(player, dares)} {control_list(player, controls)} }
}

pub fn dare_list(player: LessonPlayer, dares: Vec<Goal>) -> View {
    let heading = if player.lesson().is_outage() { tr!("Goals") } else { tr!("Dares") };
    let count = dares.len();
    let dares = dares.into_iter().enumerate().map(|(index, goal)| dare(player, index, goal)).collect_view();
    view! { <ul class="dares" role="list" aria-label=heading hidden={count == 0} style=format!("--rows:{count}")>{dares}</ul> }
}

pub fn control_list(player: LessonPlayer, controls: Vec<Control>) -> View {
    let controls = controls.into_iter().enumerate().map(|(index, it)| control(player, index, it));
    view! { <div class="controls">{controls.collect_view()}</div> }
}

/// A dare, which is a single line unless it's the current one.
fn dare(player: LessonPlayer, index: usize, goal: Goal) -> View {
    let (id, name, text) = (goal.id.clone(), plain_text(&goal.text), line(&goal.text));
    let is_met = Memo::new(move |_| player.with(|runner| runner.goal_cost(&id).is_some()));
    let is_current = Memo::new(move |_| read_dares(player, Dares::current) == Some(index));
    let was_met = is_met.get_untracked();
    let details = move || {
        is_current
            .get()
            .then(|| if is_met.get() { explanation(player, &goal) } else { progress(player, index, &goal) })
    };
    view! {
        <li class:met=is_met class:earned=move || is_met.get() && !was_met class:current=is_current style=format!("--row:{index}")>
            <button
                type="button" class="goal-text" aria-expanded=move || if is_current.get() { "true" } else { "false" }
                aria-label=move || if is_met.get() { tr!("{goal}: done", goal = name) } else { name.clone() }
                on:click=move |_| player.send(PlaygroundInput::Pick(index))
            >
                <span>{text}</span>
            </button>
            {details}
        </li>
    }
}

fn read_dares<T>(player: LessonPlayer, read: impl FnOnce(&Dares) -> T) -> Option<T> {
    player.read(|it| Some(read(it.activity().playground()?.dares())))
}

/// The conditions of an open dare, its Hint button, and one line of advice.
fn progress(player: LessonPlayer, index: usize, goal: &Goal) -> View {
    let Goal { id, text, conditions, hints, needs_reset, .. } = goal.clone();
    let (name, total_hints) = (plain_text(&text), hints.len());
    let hint_count = Memo::new(move |_| player.with(|runner| runner.revealed_hints(&id)));
    let near_miss = Memo::new(move |_| read_dares(player, |it| it.near_miss().map(str::to_owned)).flatten());
    let asks_for_reset =
        Memo::new(move |_| needs_reset && read_dares(player, Dares::is_run_fresh) == Some(false));
    let has_help = !use_restrictions().disables(Feature::Hints);
    let button = move || {
        let (label, input) = match hint_count.get() < total_hints {
            _ if asks_for_reset.get() => (tr!("Reset"), AttemptInput::Reset.into()),
            _ if !has_help => return None,
            true => (tr!("Hint"), PlaygroundInput::HintFor(index).into()),
            false => (tr!("Show me"), PlaygroundInput::ShowDare(index).into()),
        };
        Some(action(player, label, format!("{label}: {name}"), input))
    };
    let advice = move || {
        if asks_for_reset.get() {
            Some(
                view! { <p class="dare-alert" role="alert">{tr!("Earlier moves can spoil this dare, so reset first.")}</p> },
            )
        } else if let Some(text) = near_miss.get() {
            Some(view! { <p class="dare-alert">{text}</p> })
        } else {
            hints.iter().take(hint_count.get()).next_back().map(|hint| view! { <p>{line(hint)}</p> })
        }
    };
    let has_advice = move || asks_for_reset.get() || near_miss.read().is_some() || hint_count.get() > 0;
    view! {
        {button}
        <div class="dare-progress" class:has-advice=has_advice><Checklist player goal=index conditions/>{advice}</div>
    }
}

/// The explanation of a dare that is met. The run has moved on, so it's marked as being about the past.
fn explanation(player: LessonPlayer, goal: &Goal) -> View {
    let open = Memo::new(move |_| player.with(LessonRunner::open_goal));
    let next = move || {
        let label = if player.lesson().is_outage() { tr!("Next goal") } else { tr!("Next dare") };
        Some(action(player, label, label.to_owned(), PlaygroundInput::Pick(open.get()?).into()))
    };
    let is_empty = goal.explanation.is_empty();
    view! { {next} <p hidden=is_empty><b>{tr!("What happened:")}</b>" "{line(&goal.explanation)}</p> }
}

/// The button beside the current dare.
fn action(player: LessonPlayer, label: &'static str, spoken: String, input: Input) -> View {
    let press = move |event| {
        hand_off_focus(&event, ".dares", ".btn, .current:not(:has(.btn)) > button");
        player.send(input.clone());
    };
    view! { <button type="button" class="btn quiet" aria-label=spoken on:click=press>{label}</button> }
}

fn control(player: LessonPlayer, index: usize, Control { label, values, start, .. }: Control) -> View {
    let run = use_run();
    let value = Memo::new(move |_| {
        player
            .read(|it| run.with_timeline(|timeline| it.playground()?.control_value(index, timeline)))
            .flatten()
            .unwrap_or(start)
    });
    let is_disabled =
        Memo::new(move |_| player.faults_disabled() || player.read(|it| Player::playground(it).is_none()));
    let names: Vec<String> = values.into_iter().map(|value| value.label).collect();
    if names.len() <= MAX_SEGMENTS {
        let segment = |(position, name): (usize, String)| {
            view! {
                <button
                    type="button" aria-pressed=move || if value.get() == position { "true" } else { "false" }
                    disabled=is_disabled on:click=move |_| player.send(PlaygroundInput::Set { control: index, value: position })
                >
                    {name}
                </button>
            }
        };
        let segments = names.into_iter().enumerate().map(segment).collect_view();
        return view! { <div class="control" role="group" aria-label=label.clone()><span>{label}</span><div class="segments">{segments}</div></div> };
    }
    let (last, ticks) = (names.len() - 1, ticks(names.clone()));
    let names = StoredValue::new(names);
    let name = move || names.with_value(|names| names[value.get()].clone());
    let on_input = move |event| {
        _ = event_target_value(&event)
            .parse()
            .map(|to| player.send(PlaygroundInput::Set { control: index, value: to }))
    };
    view! {
        <label class="dial-turned">
            <span>{label.clone()}</span>
            <output>{name}</output>
            <input
                type="range" min="0" max=last step="1" aria-label=label aria-valuetext=name disabled=is_disabled
                prop:value=move || value.get().to_string() on:input=on_input
            />
            {ticks}
        </label>
    }
}
