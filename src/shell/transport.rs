//! The compact playback controls below the stage in a lesson.

use crate::session::use_session;
use crate::ui::widgets::Icon;
use crate::ui::*;
use crate::workbench::transport::Rail;

/// The replay, play and step buttons, and the timeline.
#[component]
pub fn CompactTransport(
    /// Whether to show the controls from the start, rather than once there is something to replay.
    #[prop(optional)]
    always: bool,
) -> impl IntoView {
    let session = use_session();
    // Once shown, the controls stay for the rest of the step, even if its run is rewound or replaced.
    let shown = Memo::new(move |previous: Option<&(_, bool)>| {
        let screen = session.lesson_screen();
        let has_run = session.playing.get() || session.cursor() > session.start_cursor.get();
        // A playground that opens paused needs its Play button.
        let is_live = session.config.with(|config| config.has_menus);
        (screen, always || is_live || has_run || previous == Some(&(screen, true)))
    });
    let is_idle = move || !shown.get().1 || !always && session.config.with(|config| config.show_ordering);
    let play_label = move || if session.playing.get() { tr!("Pause") } else { tr!("Play") };
    let replay = move |_| {
        session.seek(session.start_cursor.get_untracked());
        session.play();
    };
    let step = move |backward: bool| {
        session.pause();
        session.step_to_visible_change(backward);
    };
    let awaits_move = Memo::new(move |_| {
        session.config.with(|config| config.pauses_time)
            && session.staging.with(|staging| staging.overlay.paused && !staging.overlay.handles.is_empty())
    });
    view! {
        <div class="thin" class:idle=is_idle role="group" aria-label=tr!("Transport")>
            <button type="button" class="thin-box" aria-label=tr!("Replay") on:click=replay>
                {Icon::Restart.view()}<span>{tr!("Replay")}</span>
            </button>
            <button type="button" class="thin-box" aria-label=play_label on:click=move |_| session.toggle_or_replay()>
                {move || if session.playing.get() { Icon::Pause.view() } else { Icon::Play.view() }}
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
