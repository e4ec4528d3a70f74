//! The compact playback controls below the stage in a lesson.

use faultline_player::Input;
use faultline_sim::{InFlightMessage, NodeView};

use crate::session::{
    CurrentRun, use_controller, use_current_lesson, use_navigator, use_playback, use_run, use_stage_setup,
    use_view_mode,
};
use crate::ui::widgets::Icon;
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
    let (mode, controller, setup) = (use_view_mode(), use_controller(), use_stage_setup());
    let current_lesson = use_current_lesson();
    // Once shown, the controls stay for the rest of the step, even if its run is rewound or replaced.
    let shown = Memo::new(move |previous: Option<&(_, bool)>| {
        let screen = current_lesson.screen();
        let has_run = playback.is_playing() || run.cursor() > run.start_cursor();
        // A playground that opens paused needs its Play button.
        let is_live = setup.config().has_menus;
        (screen, always || is_live || has_run || previous == Some(&(screen, true)))
    });
    let is_idle = move || !shown.get().1 || !always && setup.config().show_ordering;
    let play_label = move || if playback.is_playing() { tr!("Pause") } else { tr!("Play") };
    let replay = move |_| {
        navigator.seek(run.start_cursor());
        playback.play();
    };
    let step = move |backward: bool| {
        playback.pause();
        let before = visible_state(run);
        for _ in 0..MAX_SKIPPED_EVENTS {
            let moved = if backward { navigator.step_back() } else { navigator.step() };
            if !moved || mode.shows_details() || visible_state(run) != before {
                break;
            }
        }
    };
    let toggle = move |_| {
        if playback.is_playing() {
            return playback.pause();
        }
        controller.send(Input::Play);
        // A finished run starts over, unless the lesson has just started its next one.
        if !playback.is_playing() && (navigator.is_at_end() || run.snapshot().next_due.is_none()) {
            navigator.seek(run.start_cursor());
        }
        playback.play();
    };
    let awaits_move = Memo::new(move |_| setup.config().awaits_move && !playback.is_playing());
    view! {
        <div class="thin" class:idle=is_idle role="group" aria-label=tr!("Transport")>
            <button type="button" class="thin-box" aria-label=tr!("Replay") on:click=replay>
                {Icon::Restart.view()}<span>{tr!("Replay")}</span>
            </button>
            <button type="button" class="thin-box" aria-label=play_label on:click=toggle>
                {move || if playback.is_playing() { Icon::Pause.view() } else { Icon::Play.view() }}
            </button>
            <div class="thin-box">
                <button type="button" aria-label=tr!("One event back") on:click=move |_| step(true)>{Icon::Back.view()}</button>
                <span aria-hidden="true">{tr!("Step")}</span>
                <button type="button" aria-label=tr!("One event forward") on:click=move |_| step(false)>{Icon::Forward.view()}</button>
            </div>
            <Rail/>
            <span class="thin-status"><span>{move || awaits_move.get().then(|| tr!("Paused for your move"))}</span></span>
        </div>
    }
}

fn visible_state(run: CurrentRun) -> (Vec<NodeView>, Vec<InFlightMessage>) {
    let view = run.view();
    let mut nodes = view.nodes.clone();
    nodes.iter_mut().for_each(|node| node.timers.clear());
    (nodes, view.in_flight.clone())
}
