//! The compact playback controls below the stage in a lesson.

use crate::session::use_session;
use crate::transport::Rail;
use crate::ui::*;
use crate::widgets::Icon;

/// The back, play and forward buttons, and the timeline.
#[component]
pub fn CompactTransport() -> impl IntoView {
    let session = use_session();
    let play_label = move || if session.playing.get() { tr!("Pause") } else { tr!("Play") };
    let step = move |backward: bool| {
        session.pause();
        session.step_to_visible_change(backward);
    };
    view! {
        <div class="thin" role="group" aria-label=tr!("Transport") hidden=move || session.config.with(|config| config.show_ordering)>
            <button type="button" aria-label=tr!("One event back") on:click=move |_| step(true)>{Icon::Back.view()}</button>
            <button type="button" aria-label=play_label on:click=move |_| session.toggle_or_replay()>
                {move || if session.playing.get() { Icon::Pause.view() } else { Icon::Play.view() }}
            </button>
            <button type="button" aria-label=tr!("One event forward") on:click=move |_| step(false)>{Icon::Forward.view()}</button>
            <Rail/>
        </div>
    }
}
