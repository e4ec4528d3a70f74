//! How a run is told to a learner: in plain words, and no faster than it can be followed.

use std::sync::Arc;

use faultline_lessons::story::{Beat, Story, reading_ms};
use faultline_lessons::{Inline, NotePlace, plain};
use faultline_model::{Cast, MsgId};
use faultline_sim::{Ahead, Timeline, WorldView};

use super::{Engine, Session, ShownNote, Speed, Target, Touch};

/// How many events are taken at once at most until there is something new to be seen.
const UNSEEN: u32 = 600;

impl Session {
    /// Opens the details or shuts them, around the same run.
    pub fn set_details(self, open: bool) {
        if self.details.get_untracked() != open {
            self.details.set(open);
            self.publish();
        }
    }

    /// The world at the cursor in the protocol's own words, whatever the learner sees; subscribes.
    pub fn whole_view(self) -> Arc<WorldView> {
        if self.details.get() { self.view() } else { Arc::new(self.look(Timeline::view).unwrap_or_default()) }
    }

    /// Whether the learner sees the stage in plain words; subscribes.
    pub fn plain(self) -> bool {
        !self.details.get()
    }

    /// Has what happens from now on be told by that clock.
    pub fn tell_by(self, story: Story) {
        self.drive(|engine| engine.story = story);
        self.read_on();
        self.notes.set(vec![]);
        self.later.set(None);
        // What was told of the run before is no part of this one.
        self.moment.maybe_update(|moment| {
            Arc::make_mut(&mut moment.view).because = None;
            false
        });
        // Who has chosen another speed keeps it.
        if self.speed.get_untracked() == Speed::default() {
            self.speed.set(Speed::Story);
        }
    }

    /// The pace at which the run on stage is told.
    pub fn pace(self) -> f64 {
        self.drive(|engine| engine.story.pace)
    }

    /// The next stretch of the run, as long as it is on show; `None` when nothing is to be seen any more.
    pub fn beat(self) -> Option<Beat> {
        let shown = self.shown();
        self.drive(|engine| {
            if engine.story.words.streams() {
                // Time goes by even where nothing happens.
                engine.wait_until(shown);
            }
            engine.story.beat(&Ahead::of(engine.timeline.as_ref()?))
        })
    }

    /// Nothing more is to be seen: time stops, and whoever tells the run hears of it.
    pub fn come_to_rest(self) {
        self.playing.set(false);
        self.rested.update(|count| *count += 1);
    }

    /// Plays or pauses; from its beginning where nothing more is to be seen.
    pub fn play_again(self) {
        if !self.playing.get_untracked() && self.beat().is_none() {
            let start = self.start.get_untracked();
            self.notes.set(vec![]);
            self.seek(start);
        }
        self.toggle();
    }

    /// How many things have been done by hand on this branch: a beat does not outlive another one.
    pub fn deeds(self) -> usize {
        self.engine.with_value(|engine| {
            engine.timeline.as_ref().map_or(0, |timeline| timeline.interventions().len())
        })
    }

    /// The picture says something, and stands still until it has been read. Can be called while a tap runs.
    pub fn note(self, cast: &Cast, place: &NotePlace, text: &str) {
        let (at, to) = match place {
            NotePlace::Node(name) => (cast.find(name), None),
            NotePlace::Way(from, to) => (cast.find(from), cast.find(to)),
        };
        let Some(at) = at else { return };
        self.notes.update(|notes| {
            notes.retain(|note| (note.at, note.to) != (at, to));
            notes.extend((!text.is_empty()).then(|| ShownNote { at, to, text: text.to_owned() }));
        });
        // Who reads one note has half an eye on the next.
        let takes = reading_ms(text);
        self.reading_ms.update_value(|ms| *ms = ms.max(takes) + ms.min(takes) / 2.0);
    }

    /// Says under the stage what a run is about that now begins.
    pub fn tell_first(self, about: &[Inline]) {
        let text = plain(about);
        self.about.set(text.clone());
        self.reading_ms.update_value(|ms| *ms += reading_ms(&text));
        self.announce(text);
    }

    /// The notes have been read.
    pub fn read_on(self) {
        self.reading_ms.set_value(0.0);
    }

    /// For how many more milliseconds the picture stands still.
    pub fn reading(self) -> f64 {
        self.reading_ms.get_value()
    }

    /// Lets that many milliseconds pass of the time in which the picture stands still; whether it still does.
    pub fn stands_still(self, ms: f64) -> bool {
        let still = self.reading();
        self.reading_ms.set_value((still - ms).max(0.0));
        still > 0.0
    }

    /// Time stands still after what the learner has just done.
    pub fn halt(self) {
        self.halted.set_value(true);
        self.playing.set(false);
    }

    /// Time goes on after the learner has done something at a goal: what comes of it is what one waits for.
    pub fn go_on(self) {
        let asked = self.staging.with_untracked(|staging| staging.touch.is_some());
        if asked && !self.details.get_untracked() && !self.halted.get_value() {
            self.play();
        }
    }

    /// The message that the learner points at, where messages are to be touched.
    pub fn pointed_at(self) -> Option<MsgId> {
        let Some(Target::Msg(msg)) = self.lit.get_untracked() else { return None };
        let asked = self.staging.with_untracked(|staging| staging.touch == Some(Touch::Message));
        let there =
            || self.moment.with_untracked(|moment| moment.view.flights.iter().any(|it| it.msg == msg));
        (asked && there()).then_some(msg)
    }

    /// On, or back, to the next moment at which there is something else to be seen.
    pub fn go_to_next_sight(self, back: bool) {
        let before = self.sight();
        for _ in 0..UNSEEN {
            let gone = if back { self.back() } else { self.step() };
            if !gone || self.details.get_untracked() || self.sight() != before {
                return;
            }
        }
    }

    fn sight(self) -> WorldView {
        let view = self.moment.with_untracked(|moment| moment.view.clone());
        let nodes = view.nodes.iter().cloned().map(|mut node| {
            node.timers.clear();
            node
        });
        WorldView { nodes: nodes.collect(), flights: view.flights.clone(), ..WorldView::default() }
    }
}

impl Engine {
    /// What is seen of the world at the cursor. `last` is what was told before, which stays where there is nothing
    /// new to tell.
    pub(super) fn seen(&self, timeline: &Timeline, plain: bool, last: &WorldView) -> WorldView {
        let mut view = timeline.view();
        if !plain {
            return view;
        }
        let words = &self.story.words;
        if words.streams() {
            // Of a stream no single event is told: what was before it need not be looked at.
            view.because = last.because.clone();
            words.apply(&mut view);
            return view;
        }
        let event =
            (timeline.cursor() as usize).checked_sub(1).and_then(|index| timeline.events().get(index));
        let action = timeline.action_at(timeline.cursor());
        let told = event
            .zip(self.before.as_ref())
            .map(|(event, before)| words.tell(event, &before.view(), &view, action));
        view.because = match told {
            Some(told) => told.or_else(|| last.because.clone()),
            None => None,
        };
        words.apply(&mut view);
        view
    }
}
