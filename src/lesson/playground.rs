//! The text beside a playground: its dares and its controls.

use faultline_course::{Control, Goal, plain_text};
use faultline_player::{Player, PlaygroundInput};

use super::player::LessonPlayer;
use super::prose::line;
use super::step::ticks;
use crate::session::{Feature, use_restrictions, use_run};
use crate::ui::widgets::{hand_off_focus, reveal};
use crate::ui::*;

/// The most values that a control shows side by side. With more, it's a slider.
const MAX_SEGMENTS: usize = 3;

#[component]
pub fn PlaygroundPane(player: LessonPlayer, dares: Vec<Goal>, controls: Vec<Control>) -> impl IntoView {
    let (has_dares, is_outage) = (!dares.is_empty(), player.lesson().is_outage());
    let dares = dares.into_iter().enumerate().map(|(index, goal)| dare(player, index, goal)).collect_view();
    let controls =
        controls.into_iter().enumerate().map(|(index, it)| control(player, index, it)).collect_view();
    view! {
        <ul class="dares" class:briefed=is_outage role="list" aria-label=tr!("Dares") hidden=!has_dares>{dares}</ul>
        <div class="controls">{controls}</div>
    }
}

fn dare(player: LessonPlayer, index: usize, goal: Goal) -> View {
    let Goal { id, text, hints, explanation, .. } = goal;
    let (id, name) = (StoredValue::new(id), plain_text(&text));
    let is_met = Memo::new(move |_| player.with(|runner| runner.goal_cost(&id.read_value()).is_some()));
    let hint_count = Memo::new(move |_| player.with(|runner| runner.revealed_hints(&id.read_value())));
    let has_help = !use_restrictions().disables(Feature::Hints);
    // On a phone, the dare that was just met may be out of view.
    effect(move |was_met: Option<bool>| {
        if is_met.get() && was_met == Some(false) {
            request_animation_frame(move || reveal(&format!(".dares > :nth-child({})", index + 1)));
        }
        is_met.get()
    });
    let rest = move || {
        if is_met.get() {
            return view! { <span class="sr">{tr!("{goal}: done", goal = name)}</span><p>{line(&explanation)}</p> };
        }
        let (label, input) = match hint_count.get() < hints.len() {
            true => (tr!("Hint"), PlaygroundInput::HintFor(index)),
            false => (tr!("Show me"), PlaygroundInput::ShowDare(index)),
        };
        let (spoken, hint) =
            (format!("{label}: {name}"), hint_count.get().checked_sub(1).and_then(|it| hints.get(it)));
        let press = move |event| {
            hand_off_focus(&event, "li", ".btn");
            player.send(input);
        };
        view! {
            {has_help.then(|| view! { <button type="button" class="btn quiet" aria-label=spoken on:click=press>{label}</button> })}
            {hint.map(|hint| view! { <p>{line(hint)}</p> })}
        }
    };
    view! { <li class:met=is_met><span class="goal-text">{line(&text)}</span>{rest}</li> }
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
