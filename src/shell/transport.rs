//! The compact playback controls below the stage in a lesson.

use faultline_player::Input;
use faultline_sim::{InFlightMessage, NodeView};

use crate::session::{
    CurrentRun, use_controller, use_current_lesson, use_navigator, use_playback, use_run, use_stage_setup,
};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;
use crate::workbench::transport::Rail;

/// The maximum number of events that a step skips while looking for a visible change.
const MAX_SKIPPED_EVENTS: u32 = 600;

/// The replay, play and step buttons, and the timeline.
#[component]
pub fn CompactTransport(
    /// Whether to show the controls from the start, rather than once there is something to replay.
    #[prop(optional)]
    always: bool,
) -> impl IntoView {
    let (run, navigator, playback) = (use_run(), use_navigator(), use_playback());
    let (controller, setup) = (use_controller(), use_stage_setup());
    let (current_lesson, layout) = (use_current_lesson(), use_page_layout());
    // Once shown, the controls stay for the rest of the step, even if its run is rewound or replaced.
    let shown = Memo::new(move |previous: Option<&(_, bool)>| {
        let screen = current_lesson.screen();
        let has_run = playback.is_playing() || run.cursor() > run.start_cursor();
        // A playground that opens paused needs its Play button.
        let is_live = setup.config().has_menus;
        (screen, always || is_live || has_run || previous == Some(&(screen, true)))
    });
    let is_idle = move || !shown.get().1 || !always && setup.config().show_ordering;
    effect(move |_| layout.has_transport.set_if_changed(!is_idle()));
    let play_label = move || if playback.is_playing() { tr!("Pause") } else { tr!("Play") };
    // On a phone, only Play shows until the learner pauses. The rest then covers the footer until the lesson goes on.
    let is_unfolded = layout.is_transport_unfolded;
    let place = Memo::new(move |_| current_lesson.status().map(|lesson| (lesson.step, lesson.phase)));
    effect(move |_| {
        place.track();
        is_unfolded.set(false);
    });
    effect(move |_| {
        if playback.is_playing() {
            is_unfolded.set(false);
        }
    });
    let fold = move |_| {
        is_unfolded.set(false);
        focus_on(".thin-play");
    };
    let replay = move |_| {
        navigator.seek(run.start_cursor());
        playback.play();
    };
    let step = move |backward: bool| {
        playback.pause();
        let before = visible_state(run);
        for _ in 0..MAX_SKIPPED_EVENTS {
            let moved = if backward { navigator.step_back() } else { navigator.step() };
            if !moved || visible_state(run) != before {
                break;
            }
        }
    };
    let toggle = move |_| {
        if playback.is_playing() {
            playback.pause();
            return is_unfolded.set(true);
        }
        controller.send(Input::Play);
        // A finished run starts over, unless the lesson has just started its next one.
        if !playback.is_playing() && (navigator.is_at_end() || run.snapshot().next_due.is_none()) {
            navigator.seek(run.start_cursor());
        }
        playback.play();
    };
    let awaits_move = Memo::new(move |_| {
        (setup.config().awaits_move || setup.staging().overlay.held_at.is_some()) && !playback.is_playing()
    });
    view! {
        <div class="thin" class:in-bar=layout.has_bar class:idle=is_idle class:unfolded=is_unfolded role="group" aria-label=tr!("Transport")>
            <button type="button" class="thin-box" aria-label=tr!("Replay") on:click=replay>
                {Icon::Restart.view()}<span>{tr!("Replay")}</span>
            </button>
            <button type="button" class="thin-box thin-play" aria-label=play_label on:click=toggle>
                {move || if playback.is_playing() { Icon::Pause.view() } else { Icon::Play.view() }}
            </button>
            <div class="thin-box">
                <button type="button" aria-label=tr!("One event back") on:click=move |_| step(true)>{Icon::Back.view()}</button>
                <span aria-hidden="true">{tr!("Step")}</span>
                <button type="button" aria-label=tr!("One event forward") on:click=move |_| step(false)>{Icon::Forward.view()}</button>
            </div>
            <Rail/>
            <span class="thin-status"><span>{move || awaits_move.get().then(|| tr!("Paused for your move"))}</span></span>
            <button type="button" class="thin-fold" aria-label=tr!("Hide the playback controls") on:click=fold>{Icon::Close.view()}</button>
        </div>
    }
}

fn visible_state(run: CurrentRun) -> (Vec<NodeView>, Vec<InFlightMessage>) {
    let view = run.view();
    let mut nodes = view.nodes.clone();
    nodes.iter_mut().for_each(|node| node.timers.clear());
    (nodes, view.in_flight.clone())
}
