//! What a learner asks about happened-before: cones, the way between two events, vector timestamps.

use super::board::Board;
use super::cones::{Cone, Lights, cone_sentence, vector_words, way, way_sentence};
use super::story::Story;
use crate::session::Target;
use crate::ui::*;

impl Board {
    /// The event that P, F and the buttons speak of: the one in focus, else the chosen one, else that at
    /// the cursor.
    pub fn subject(self) -> Option<u32> {
        let chosen = match self.session.selected.get() {
            Some(Target::Event(event)) => Some(event),
            _ => None,
        };
        let cursor = Some(self.session.cursor()).filter(|&cursor| cursor != 0);
        self.aim.get().or(chosen).or(cursor).filter(|&event| event <= self.session.len())
    }

    /// Lights the past or the future of an event, or puts it out, and says what that is.
    pub fn light(self, event: u32, future: bool) {
        self.lights.update(|lights| *lights = lights.toggled(event, future));
        self.say();
    }

    /// The next event that is clicked ends a way from the chosen one, or from that at the cursor; or not.
    pub fn begin_seeking(self) {
        let from = untrack(|| self.subject()).filter(|_| !self.seeking.get_untracked());
        self.seeking.set(from.is_some());
        if let Some(from) = from {
            self.session.selected.set(Some(Target::Event(from)));
            self.session.announce(format!("Now choose the event that the path from event {from} leads to."));
        }
    }

    /// Lights the way between the chosen event and another one, in the direction in which there is one.
    pub fn seek_way(self, to: u32) {
        self.seeking.set(false);
        let from = match self.session.selected.get_untracked() {
            Some(Target::Event(event)) if event != to => event,
            _ => {
                self.session
                    .announce("Choose the first event with Enter, then go to the second and press T.");
                return;
            }
        };
        self.lights.set(Lights { event: from, goal: to, ..Lights::default() });
        self.say();
    }

    /// Puts everything out.
    pub fn darken(self) {
        self.seeking.set(false);
        self.lights.set(Lights::default());
    }

    fn say(self) {
        if let Some(sentence) = untrack(|| self.lit_sentence()) {
            self.session.announce(sentence);
        }
    }

    /// What is lit, as a sentence.
    pub fn lit_sentence(self) -> Option<String> {
        let lights = self.lights.get();
        if !lights.any() {
            return None;
        }
        self.story.with(|story| {
            let causality = story.causality.as_ref()?;
            if lights.goal == 0 {
                return Some(cone_sentence(causality, lights.event));
            }
            let ends = in_order(lights);
            let events = self.session.events(1, ends.1);
            let way = causality.path(ends.0, ends.1);
            Some(way_sentence(&events, &story.names, ends, way.as_deref()))
        })
    }

    /// Writes vector timestamps at the events, or no longer, and says that of one.
    pub fn show_vectors(self, event: u32) {
        self.vectors.update(|shown| *shown = !*shown);
        if let Some(sentence) = untrack(|| self.vector_sentence(event)) {
            self.session.announce(sentence);
        }
    }

    /// The vector timestamp of an event with the nodes' names, when such are wanted.
    pub fn vector_sentence(self, event: u32) -> Option<String> {
        let words = |story: &Story| {
            let mut vector = story.causality.as_ref()?.vector(event);
            vector.resize(story.names.len(), 0);
            Some(format!("Vector timestamp: {}.", vector_words(&vector, &story.names)))
        };
        self.vectors.get().then(|| self.story.with(words)).flatten()
    }
}

/// A way goes from the earlier event to the later.
fn in_order(lights: Lights) -> (u32, u32) {
    (lights.event.min(lights.goal), lights.event.max(lights.goal))
}

/// What is lit, as shapes of the drawn window: class and path, bottom to top.
pub fn shapes(board: Board) -> Memo<Vec<(&'static str, String)>> {
    let lights = board.lights;
    let cones = Memo::new(move |_| {
        let lights = lights.get();
        let cone = |story: &Story| {
            let causality = story.causality.as_ref()?;
            let side = |lit: bool, future| lit.then(|| Cone::of(causality, lights.event, future));
            Some([side(lights.past, false), side(lights.future, true)])
        };
        board.story.with(cone).into_iter().flatten().flatten().collect::<Vec<Cone>>()
    });
    let path = Memo::new(move |_| {
        let lights = lights.get();
        let (from, to) = in_order(lights);
        let find = |story: &Story| story.causality.as_ref()?.path(from, to);
        (lights.goal != 0).then(|| board.story.with(find)).flatten().unwrap_or_default()
    });
    Memo::new(move |_| {
        let mut shapes = vec![];
        if cones.with(Vec::is_empty) && path.with(Vec::is_empty) {
            return shapes;
        }
        let (frame, (from, to)) = (board.frame.get(), board.window.get());
        let crowd = board.is_crowd();
        board.story.with(|story| {
            for cone in cones.get() {
                let limit = if cone.future { frame.x(to) } else { frame.x(from) };
                // In a crowd no single message is seen.
                let wires = story.trace.wires_in(from, to).copied().take_while(|_| !crowd);
                let lanes = board.lanes.with(|lanes| lanes.order().to_vec());
                let (area, inside) = if cone.future {
                    ("cone future", "cone-way future")
                } else {
                    ("cone past", "cone-way past")
                };
                shapes.push((area, cone.outline(&story.trace, &frame, &lanes, limit)));
                shapes.push((inside, cone.inside(&story.trace, &frame, limit, wires)));
            }
            let events = path.get();
            if !events.is_empty() {
                shapes.push(("way-found", way(&story.trace, &frame, &events)));
            }
        });
        shapes
    })
}
