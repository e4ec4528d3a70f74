//! Playback controls: step and play buttons, the timeline slider, the speed menu and the branch tree.

mod tree;

use faultline_model::{SortedSet, Time, format};

use self::tree::BranchTree;
pub use self::tree::fork_origin;
use crate::platform::page_url::Controls;
use crate::session::{Session, Speed, use_session};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The playback controls. Embeds can request a subset with `controls`.
#[component]
pub fn Transport(#[prop(default = Controls::Full)] controls: Controls) -> impl IntoView {
    let full = controls == Controls::Full;
    view! {
        <div class="trans" role="group" aria-label=tr!("Transport")>
            {full.then(|| view! { <Button icon=Icon::Start label=tr!("To the start") action=Session::seek_to_start/> })}
            {full.then(|| view! { <Button icon=Icon::Back label=tr!("One event back") action=|session| { session.step_back(); }/> })}
            <PlayButton/>
            {full.then(|| view! { <Button icon=Icon::Forward label=tr!("One event forward") action=|session| { session.step(); }/> })}
            {full.then(|| view! { <Button icon=Icon::End label=tr!("To the end") action=Session::seek_to_end/> })}
            {full.then(|| view! { <Rail/> })}
            <Position/>
            {full.then(|| view! { <SpeedMenu/> })}
            {full.then(|| view! { <ForkButton/> })}
        </div>
        {full.then(|| view! { <BranchTree/> })}
    }
}

#[component]
fn Button(icon: Icon, label: &'static str, action: fn(Session)) -> impl IntoView {
    let session = use_session();
    view! {
        <button class="btn square" aria-label=label title=label on:click=move |_| action(session)>
            {icon.view()}
        </button>
    }
}

#[component]
fn PlayButton() -> impl IntoView {
    let session = use_session();
    let label = move || {
        if session.playing.get() { tr!("Pause") } else { tr!("Play") }
    };
    view! {
        <button class="btn p play" on:click=move |_| session.toggle()>
            {move || if session.playing.get() { Icon::Pause.view() } else { Icon::Play.view() }}
            {label}
        </button>
    }
}

/// The timeline slider, with a mark for each intervention and fork.
#[component]
pub fn Rail() -> impl IntoView {
    let session = use_session();
    let marks = Memo::new(move |_| {
        session.events_revision();
        untrack(|| session.intervention_events())
    });
    // The events at which this branch forked from another, or another forked from it.
    let forks = Memo::new(move |_| {
        session.events_revision();
        let branches = untrack(|| session.branches());
        let current = branches.iter().position(|branch| branch.current);
        let related = branches.iter().filter(|branch| {
            branch.parent.is_some() && (branch.current || fork_origin(&branches, branch.index) == current)
        });
        related.map(|branch| branch.base).collect::<SortedSet<_>>()
    });
    // In a lesson, the slider skips the setup events that ran before the step started.
    let first = move || {
        let setup =
            if session.is_simplified() { session.start_cursor.get().min(session.cursor()) } else { 0 };
        setup.max(session.start())
    };
    let position_style = move |event: u32| {
        let (event, len) = (event.saturating_sub(first()), (session.len() - first()).max(1));
        format!("left: calc(8px + (100% - 16px) * {event} / {len})")
    };
    let progress =
        move || format!("calc({} / {})", session.cursor() - first(), (session.len() - first()).max(1));
    let text = move || {
        let time = format::timestamp(session.view().time);
        tr!("event {event} of {total}, {time}", event = session.cursor(), total = session.len())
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
                max=move || session.len()
                aria-valuetext=text
                // The browser clamps the value to the range, so set it again when the range changes.
                prop:value=move || { first(); session.len(); session.cursor().to_string() }
                on:input=move |event| {
                    if let Ok(event) = event_target_value(&event).parse() {
                        session.pause();
                        session.seek(event);
                    }
                }
            />
        </div>
    }
}

/// The current event number and time.
#[component]
fn Position() -> impl IntoView {
    let session = use_session();
    view! {
        <span class="place">
            <span class="position-event">
                {move || tr!("event {event} / {total}", event = session.cursor(), total = session.len()) + " · "}
            </span>
            <span class="time-now">{move || format::timestamp(Time(session.display_time.get() as u64))}</span>
        </span>
    }
}

#[component]
fn SpeedMenu() -> impl IntoView {
    let session = use_session();
    // Include a nonstandard speed that was set in the URL.
    let choices = move || {
        let current = session.speed.get();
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
                    session.speed.set(speed);
                }
            }
        >
            {move || choices().into_iter().map(|speed| view! {
                <option value=speed.to_param() selected=speed == session.speed.get()>{speed.label()}</option>
            }).collect_view()}
        </select>
    }
}

/// The fork button, followed by a toggle for the branch tree if there are several branches.
#[component]
fn ForkButton() -> impl IntoView {
    let session = use_session();
    let count = Memo::new(move |_| {
        session.events_revision();
        untrack(|| session.branches().len())
    });
    view! {
        <button class="btn square fork-here" aria-label=tr!("Fork here") title=tr!("Fork here (F)") on:click=move |_| session.fork()>
            {Icon::Fork.view()}
        </button>
        {move || (count.get() > 1).then(|| view! {
            <button
                class="btn fold-tree"
                aria-expanded=move || (!session.branches_collapsed.get()).to_string()
                aria-label=move || trn!("{n} branch", "{n} branches", count.get())
                title=tr!("Show or hide the branch tree")
                on:click=move |_| session.branches_collapsed.update(|collapsed| *collapsed = !*collapsed)
            >
                {count.get()}<span class="word">" "{tr!("branches")}</span>
            </button>
        })}
    }
}
