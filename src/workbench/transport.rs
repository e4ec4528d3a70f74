//! Playback controls: step and play buttons, the timeline slider, the speed menu and the branch tree.

mod tree;

use faultline_model::{SortedSet, Time, format};
use faultline_sim::Timeline;

use self::tree::BranchTree;
pub use self::tree::fork_origin;
use crate::platform::page_url::Controls;
use crate::session::{Navigator, Speed, use_editor, use_navigator, use_playback, use_run, use_view_mode};
use crate::ui::widgets::Icon;
use crate::ui::*;
use crate::workbench::use_panes;

/// The playback controls. Embeds can request a subset with `controls`.
#[component]
pub fn Transport(#[prop(default = Controls::Full)] controls: Controls) -> impl IntoView {
    let full = controls == Controls::Full;
    view! {
        <div class="trans" role="group" aria-label=tr!("Transport")>
            {full.then(|| view! { <Button icon=Icon::Start label=tr!("To the start") action=Navigator::seek_to_start/> })}
            {full.then(|| view! { <Button icon=Icon::Back label=tr!("One event back") action=|it| _ = it.step_back()/> })}
            <PlayButton/>
            {full.then(|| view! { <Button icon=Icon::Forward label=tr!("One event forward") action=|it| _ = it.step()/> })}
            {full.then(|| view! { <Button icon=Icon::End label=tr!("To the end") action=Navigator::seek_to_end/> })}
            {full.then(|| view! { <Rail/> })}
            <Position/>
            {full.then(|| view! { <SpeedMenu/> })}
            {full.then(|| view! { <ForkButton/> })}
        </div>
        {full.then(|| view! { <BranchTree/> })}
    }
}

#[component]
fn Button(icon: Icon, label: &'static str, action: fn(Navigator)) -> impl IntoView {
    let navigator = use_navigator();
    view! {
        <button class="btn square" aria-label=label title=label on:click=move |_| action(navigator)>
            {icon.view()}
        </button>
    }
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
            {label}
        </button>
    }
}

/// The timeline slider, with a mark for each intervention and fork.
#[component]
pub fn Rail() -> impl IntoView {
    let (run, playback, mode) = (use_run(), use_playback(), use_view_mode());
    let marks = Memo::new(move |_| {
        run.events_revision();
        untrack(|| run.with_timeline(intervention_events)).unwrap_or_default()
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

/// Returns the event numbers of this branch's interventions, except for forgotten ones.
fn intervention_events(timeline: &Timeline) -> Vec<u32> {
    let remembered = timeline.interventions().iter().filter(|it| it.after >= timeline.start());
    remembered.map(|it| it.after + 1).collect()
}

/// The current event number and time.
#[component]
fn Position() -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    view! {
        <span class="place">
            <span class="position-event">
                {move || tr!("event {event} / {total}", event = run.cursor(), total = run.len()) + " · "}
            </span>
            <span class="time-now">{move || format::timestamp(Time(playback.time_us() as u64))}</span>
        </span>
    }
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

/// The fork button, followed by a toggle for the branch tree if there are several branches.
#[component]
fn ForkButton() -> impl IntoView {
    let (run, editor, panes) = (use_run(), use_editor(), use_panes());
    let count = Memo::new(move |_| {
        run.events_revision();
        untrack(|| run.branches().len())
    });
    view! {
        <button class="btn square fork-here" aria-label=tr!("Fork here") title=tr!("Fork here (F)") on:click=move |_| editor.fork()>
            {Icon::Fork.view()}
        </button>
        {move || (count.get() > 1).then(|| view! {
            <button
                class="btn fold-tree"
                aria-expanded=move || (!panes.branches_collapsed.get()).to_string()
                aria-label=move || trn!("{n} branch", "{n} branches", count.get())
                title=tr!("Show or hide the branch tree")
                on:click=move |_| panes.branches_collapsed.update(|collapsed| *collapsed = !*collapsed)
            >
                {count.get()}<span class="word">" "{tr!("branches")}</span>
            </button>
        })}
    }
}
