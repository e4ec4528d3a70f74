//! Playback controls: step and play buttons, the timeline slider, the speed menu and the branch tree.

mod tree;
mod violations;

use faultline_model::{SortedSet, Time, format};
use faultline_sim::{Action, Timeline};

use self::tree::BranchList;
pub use self::tree::fork_origin;
pub use self::violations::{Violation, watch_violations};
use crate::platform::page_url::Controls;
use crate::session::{Navigator, Speed, use_navigator, use_playback, use_run, use_view_mode};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The playback controls. Embeds can request a subset with `controls`.
#[component]
pub fn Transport(
    #[prop(default = Controls::Full)] controls: Controls,
    /// The run's violations, if the page already watches them.
    #[prop(optional)]
    violations: Option<Memo<Vec<Violation>>>,
) -> impl IntoView {
    let full = controls == Controls::Full;
    let violations = violations.unwrap_or_else(watch_violations);
    let violations = Signal::derive(move || violations.read().iter().map(|it| it.number).collect());
    view! {
        <div class="trans" role="group" aria-label=tr!("Transport")>
            <PlayButton/>
            {full.then(|| view! {
                <Button icon=Icon::Start label=tr!("To the start") action=Navigator::seek_to_start/>
                <Button icon=Icon::Back label=tr!("One event back") action=|it| _ = it.step_back()/>
                <Button icon=Icon::Forward label=tr!("One event forward") action=|it| _ = it.step()/>
                <Button icon=Icon::End label=tr!("To the end") action=Navigator::seek_to_end/>
                <Rail violations/>
            })}
            <Position/>
            {full.then(|| view! { <SpeedMenu/> <BranchList/> })}
        </div>
    }
}

#[component]
fn Button(icon: Icon, label: &'static str, action: fn(Navigator)) -> impl IntoView {
    let (navigator, playback) = (use_navigator(), use_playback());
    let press = move |_| {
        playback.pause();
        action(navigator);
    };
    let is_jump = matches!(icon, Icon::Start | Icon::End);
    view! { <button class="btn square quiet" class:jump=is_jump aria-label=label title=label on:click=press>{icon.view()}</button> }
}

#[component]
fn PlayButton() -> impl IntoView {
    let playback = use_playback();
    let label = move || {
        if playback.is_playing() { tr!("Pause") } else { tr!("Play") }
    };
    view! {
        <button class="btn p play" on:click=move |_| playback.toggle()>
            {move || if playback.is_playing() { Icon::Pause.view() } else { Icon::Play.view() }}
            <span class="word">{label}</span>
        </button>
    }
}

/// The timeline slider, with a mark for each fault and fork.
#[component]
pub fn Rail(
    /// The events to mark as violations.
    #[prop(default = Signal::stored(vec![]))]
    violations: Signal<Vec<u32>>,
) -> impl IntoView {
    let (run, playback, mode) = (use_run(), use_playback(), use_view_mode());
    let marks = Memo::new(move |_| {
        run.with_timeline(|timeline| fault_events(timeline, run.start_cursor().max(run.start())))
            .unwrap_or_default()
    });
    // The events at which this branch forked from another, or another forked from it.
    let forks = Memo::new(move |_| {
        run.events_revision();
        let branches = untrack(|| run.branches());
        let current = branches.iter().position(|branch| branch.current);
        let related = branches.iter().filter(|branch| {
            branch.parent.is_some() && (branch.current || fork_origin(&branches, branch.index) == current)
        });
        related.map(|branch| branch.base).collect::<SortedSet<_>>()
    });
    // In a lesson, the slider skips the setup events that ran before the step started.
    let first = move || {
        let setup = if mode.shows_details() { 0 } else { run.start_cursor().min(run.cursor()) };
        setup.max(run.start())
    };
    let position_style = move |event: u32| {
        let (event, len) = (event.saturating_sub(first()), (run.len() - first()).max(1));
        format!("left: calc(8px + (100% - 16px) * {event} / {len})")
    };
    let progress = move || format!("calc({} / {})", run.cursor() - first(), (run.len() - first()).max(1));
    let text = move || {
        let time = format::timestamp(run.view().time);
        tr!("event {event} of {total}, {time}", event = run.cursor(), total = run.len())
    };
    view! {
        <div class="rail" style:--done=progress>
            <For each=move || forks.get() key=|base| *base let(base)>
                <i class="fork" style=move || position_style(base)></i>
            </For>
            <For each=move || marks.get() key=|mark| *mark let(mark)>
                <i style=move || position_style(mark)></i>
            </For>
            <For each=move || violations.get() key=|event| *event let(event)>
                <i class="violated-at" style=move || position_style(event)></i>
            </For>
            <input
                type="range"
                aria-label=tr!("Timeline")
                min=first
                step="1"
                max=move || run.len()
                aria-valuetext=text
                // The browser clamps the value to the range, so set it again when the range changes.
                prop:value=move || { first(); run.len(); run.cursor().to_string() }
                on:input=move |event| {
                    if let Ok(event) = event_target_value(&event).parse() {
                        playback.pause_at(event);
                    }
                }
            />
        </div>
    }
}

/// Returns the event numbers of this branch's faults after position `start`.
fn fault_events(timeline: &Timeline, start: u32) -> Vec<u32> {
    let is_routine = |action: &Action| {
        matches!(action, Action::Invoke(..) | Action::Deliver(_) | Action::Sync(_) | Action::ProcessNext(_))
    };
    let interventions = timeline.interventions().iter().filter(|it| it.after >= start);
    interventions.filter(|it| !is_routine(&it.action)).map(|it| it.after + 1).collect()
}

/// The displayed time and, for a moment, the idle time that playback has skipped.
#[component]
fn Position() -> impl IntoView {
    let playback = use_playback();
    let skipped = move || {
        let label = playback.time_skip_label()?;
        // A nested view is never reused, so each label restarts its fade.
        Some(move || view! { <span class="time-skipped">{label.clone()}</span> })
    };
    view! { <span class="time-now">{move || format::timestamp(Time(playback.time_us() as u64))}</span> {skipped} }
}

#[component]
fn SpeedMenu() -> impl IntoView {
    let playback = use_playback();
    // Include a nonstandard speed that was set in the URL.
    let choices = move || {
        let current = playback.speed();
        let mut speeds = Speed::CHOICES.to_vec();
        if !speeds.contains(&current) {
            speeds.push(current);
        }
        speeds
    };
    view! {
        <select
            class="select speed"
            aria-label=tr!("Speed")
            on:change=move |event| {
                if let Some(speed) = Speed::parse(&event_target_value(&event)) {
                    playback.set_speed(speed);
                }
            }
        >
            {move || choices().into_iter().map(|speed| view! {
                <option value=speed.to_param() selected=speed == playback.speed()>{speed.label()}</option>
            }).collect_view()}
        </select>
    }
}
