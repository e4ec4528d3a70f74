//! What is followed of the run on stage, in a lesson as of an incident.

use faultline_lessons::Note;
use faultline_lessons::runner::{WatchReport, Watcher};
use faultline_sim::Timeline;

use crate::session::Session;
use crate::ui::*;

pub struct Followed {
    pub watch: Watcher,
    pub notes: Vec<Note>,
    /// The number of the event after which its outcome is there.
    pub outcome: Option<u32>,
    /// Whether it does what is asked.
    pub does: bool,
}

/// The run has gone on by one event: says what the picture says of it. What was noticed, and whether the outcome is there.
pub fn hear(
    followed: StoredValue<Option<Followed>>,
    session: Session,
    timeline: &Timeline,
) -> Option<(WatchReport, bool)> {
    let (noticed, notes, ended) = followed.try_update_value(|followed| {
        let Followed { watch, notes, outcome, .. } = followed.as_mut()?;
        let noticed = watch.observe(timeline);
        let notes: Vec<Note> = noticed.notes.iter().filter_map(|&note| notes.get(note).cloned()).collect();
        Some((noticed, notes, *outcome == Some(timeline.cursor())))
    })??;
    for note in notes {
        session.show_note(timeline.world().cast(), &note.anchor, &note.text);
        if !note.text.is_empty() {
            session.announce(note.text);
        }
    }
    Some((noticed, ended))
}
