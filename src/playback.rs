//! The clock behind Play: once a frame it moves the drawn time on, and the session lets happen what
//! is due until then.

use std::cell::Cell;

use faultline_lessons::story::{Beat, in_words};
use faultline_model::{MsgId, Span};

use crate::session::{Session, Speed, use_session};
use crate::ui::*;

/// The longest step of one frame, milliseconds: a tab that slept does not jump.
const MAX_FRAME: f64 = 100.0;
/// How long an event takes when every event takes the same, milliseconds.
const EVENT: f64 = 700.0;
/// How long it takes when it is due at the same moment as the one before.
const SAME_MOMENT: f64 = 260.0;
/// While time runs, sentences are said at least this far apart, milliseconds.
const SENTENCE: f64 = 1_500.0;
/// and those of a story, which are short.
const TOLD: f64 = 900.0;

/// While the learner points at a message that is to be touched, a story goes on this much more slowly,
const NEAR: f64 = 0.2;
/// but not for longer than this, milliseconds: the pointer may lie there by chance.
const NEAR_MS: f64 = 2_500.0;

/// How much quiet time is worth a word when it is left out.
const WORTH_A_WORD: Span = Span::millis(750);

/// What the clock remembers from frame to frame.
#[derive(Clone, Copy, Debug, Default)]
struct Clock {
    /// The time reached, drawn or not, microseconds.
    time: f64,
    /// How long the present event has been on show, milliseconds.
    on_show: f64,
    /// How long ago the last sentence was said, milliseconds.
    silent: f64,
    /// The beat of the story that is on show, and how much had been done by hand when it began.
    beat: Option<(Beat, usize)>,
    /// The message that the pointer is at, and for how long, milliseconds.
    near: Option<(MsgId, f64)>,
}

/// Runs the clock for as long as the page lives.
pub fn run() {
    let session = use_session();
    let still = use_media_query("(prefers-reduced-motion: reduce)");
    effect(move |_| session.still.set(still.get()));

    effect(move |_| {
        if session.playing.get() {
            let time = session.display_time.get_untracked();
            let clock = Cell::new(Clock { time, ..Clock::default() });
            every_frame(move |delta| {
                if session.playing.get_untracked() {
                    clock.set(tick(session, delta.clamp(0.0, MAX_FRAME), clock.get()));
                }
            });
        } else {
            session.catch_up();
        }
    });
}

/// One frame of `delta` milliseconds.
fn tick(session: Session, delta: f64, clock: Clock) -> Clock {
    let (world, due, cursor) =
        session.moment().with_untracked(|moment| (moment.view.time.0 as f64, moment.next_due, moment.cursor));
    if session.speed.get_untracked() == Speed::Story {
        return tell(session, delta, clock);
    }
    let Some(due) = due else {
        session.pause();
        session.announce("Nothing more is due: the run has come to rest.");
        return clock;
    };
    let due = due.0 as f64;
    let still = session.still.get_untracked();
    let now = if still { clock.time } else { session.display_time.get_untracked() }.max(world);
    let mut clock = Clock { on_show: clock.on_show + delta, silent: clock.silent + delta, ..clock };
    match session.speed.get_untracked() {
        Speed::Scaled(factor) => {
            // A millisecond of the viewer's is a thousand microseconds of the run's.
            clock.time = now + delta * 1_000.0 * factor;
            if !still || clock.time >= due {
                // Time that nobody sees passing is drawn only where something happens.
                session.advance(if still { due } else { clock.time });
            }
        }
        Speed::Story => {}
        Speed::ByEvent => {
            let takes = if due - world >= 1.0 { EVENT } else { SAME_MOMENT };
            clock.time = world + (due - world) * (clock.on_show / takes).min(1.0);
            if clock.on_show >= takes {
                session.step();
                clock.on_show = 0.0;
            } else if !still {
                session.display_time.set(clock.time.max(now));
            }
        }
    }
    let happened = session.moment().with_untracked(|moment| moment.cursor != cursor);
    if happened && clock.silent >= SENTENCE {
        session.say_what_happened();
        clock.silent = 0.0;
    }
    clock
}

/// One frame of a run that is told as a story.
fn tell(session: Session, delta: f64, mut clock: Clock) -> Clock {
    clock.silent += delta;
    if session.stands_still(delta) {
        return clock;
    }
    let deeds = session.deeds();
    let going = clock.beat.filter(|(_, then)| *then == deeds).map(|(beat, _)| beat);
    let beat = going.or_else(|| {
        clock.on_show = 0.0;
        session.beat()
    });
    let Some(beat) = beat else {
        session.come_to_rest();
        return Clock::default();
    };
    clock.beat = Some((beat, deeds));
    if let Some(gap) = beat.skipped.filter(|gap| clock.on_show == 0.0 && *gap >= WORTH_A_WORD) {
        session.later.set(Some(format!("{} later", in_words(gap))));
    }
    clock.near = session.pointed_at().map(|msg| match clock.near {
        Some((before, ms)) if before == msg => (msg, ms + delta),
        _ => (msg, 0.0),
    });
    let near = clock.near.is_some_and(|(_, ms)| ms < NEAR_MS);
    clock.on_show += if near { delta * NEAR } else { delta };
    let share = (clock.on_show / beat.ms.max(1.0)).min(1.0);
    if share < 1.0 && session.still.get_untracked() {
        return clock;
    }
    let (from, until) = (beat.from.0 as f64, beat.until.0 as f64);
    let (sentence, said) = (session.sentence(), session.spoken.get_untracked());
    session.advance(from + (until - from) * share);
    if clock.silent >= TOLD && session.sentence() != sentence {
        session.say_with_note(&said);
        clock.silent = 0.0;
    }
    if share >= 1.0 {
        clock.beat = None;
    }
    clock
}
