//! What the front page begins with: two nodes and a message that the visitor can lose, right there.

use std::rc::Rc;

use faultline_catalogue as catalogue;
use faultline_lessons::story::Story;
use faultline_lessons::{Layout, NotePlace, Verb, Words};
use faultline_sim::{Scenario, Timeline, What};
use gloo_timers::callback::Timeout;

use crate::session::{Session, Staging, Touch};
use crate::stage::Stage;
use crate::ui::*;
use crate::widgets::{LazyPane, LiveRegion, PaneFuture, lazy_from};
use crate::{checks, playback};

const PROTOCOL: &str = "unreliable-link";
/// How much longer the message is on its way than in a lesson: nobody knows yet that it can be touched.
const PACE: f64 = 2.2;
/// How long the outcome stays before the message is sent again, milliseconds.
const AGAIN_MS: u32 = 5_000;

/// The stage, and its place until it is there.
#[component]
pub fn Live() -> impl IntoView {
    let fetch = || -> PaneFuture {
        Box::pin(async {
            catalogue::fetch(PROTOCOL).await.map_err(|error| error.to_string())?;
            let stage: LazyPane = Rc::new(running);
            Ok(stage)
        })
    };
    view! { <div class="live">{lazy_from("The stage", fetch)}</div> }
}

fn words() -> Words {
    let pair = |own: &str, words: &str| (own.to_owned(), words.to_owned());
    Words {
        roles: vec![pair("sender", "invites"), pair("receiver", "waits")],
        messages: vec![pair("Message", "Party at 8")],
        cells: vec![pair("", "")],
        ..Words::default()
    }
}

fn running() -> View {
    let session = Session::provide();
    checks::Evidence::provide(session);
    session.set_details(false);
    session.staging.set(Staging {
        layout: Layout::Pair,
        palette: Some(vec![Verb::Drop]),
        words: words(),
        tap: String::new(),
        touch: Some(Touch::Message),
        clocks: true,
        diagram: false,
        order: false,
    });
    playback::run();
    send(session);
    effect(move |before: Option<u32>| {
        let now = session.rested.get();
        if before.is_some_and(|before| before != now) {
            untrack(|| say_what_came_of_it(session));
            Timeout::new(AGAIN_MS, move || {
                if session.playing.try_get_untracked() == Some(false) {
                    send(session);
                }
            })
            .forget();
        }
        now
    });
    view! { <Stage bar=false/> <LiveRegion/> }
}

/// Ana sends her message.
fn send(session: Session) {
    let set = [("messages", "1"), ("latency", "constant 5ms"), ("name-A", "Ana"), ("name-B", "Bo")];
    let set = set.map(|(knob, value)| (knob.to_owned(), value.to_owned())).to_vec();
    let scenario = Scenario { protocol: PROTOCOL.to_owned(), seed: 7, set, ..Scenario::default() };
    if let Ok(world) = catalogue::build(&scenario) {
        session.tell_by(Story { words: words(), pace: PACE });
        session.open(Timeline::new(scenario, world));
        session.play();
    }
}

fn say_what_came_of_it(session: Session) {
    let lost =
        session.look(|timeline| timeline.events().iter().any(|event| matches!(event.what, What::Lost(_))));
    let cast = session.cast();
    let say = |name: &str, text: &str| session.note(&cast, &NotePlace::Node(name.to_owned()), text);
    if lost == Some(true) {
        say("Ana", "Bo knows.");
        say("Bo", "Party? What party?");
    } else {
        say("Bo", "Party at 8! I’ll come.");
    }
}
