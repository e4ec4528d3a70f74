//! Moving through a run that is told as a story: thin, below the stage.

use crate::session::use_session;
use crate::transport::Rail;
use crate::ui::*;
use crate::widgets::Icon;

/// Back, play, forward, and the line of time.
#[component]
pub fn StoryTransport() -> impl IntoView {
    let session = use_session();
    let play = move || if session.playing.get() { "Pause" } else { "Play" };
    let go = move |back: bool| {
        session.pause();
        session.go_to_next_sight(back);
    };
    view! {
        <div class="thin" role="group" aria-label="Transport" hidden=move || session.staging.with(|staging| staging.order)>
            <button type="button" aria-label="One event back" on:click=move |_| go(true)>{Icon::Back.view()}</button>
            <button type="button" aria-label=play on:click=move |_| session.play_again()>
                {move || if session.playing.get() { Icon::Pause.view() } else { Icon::Play.view() }}
            </button>
            <button type="button" aria-label="One event forward" on:click=move |_| go(false)>{Icon::Forward.view()}</button>
            <Rail/>
        </div>
    }
}
