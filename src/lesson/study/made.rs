//! The runs that the learner has made, for the map at the end.

use faultline_model::Time;
use faultline_sim::{Operation, Timeline};

use super::Study;

/// A run as it came out.
#[derive(Clone, Debug)]
pub struct Made {
    /// Its step, and which of that step's runs it is.
    place: (usize, usize),
    /// What it is called.
    pub name: String,
    /// What was asked and got in it, from its very beginning.
    pub operations: Vec<Operation>,
    /// When it began before the learner's eyes.
    pub since: Time,
}

impl Study {
    /// Keeps how the run on stage has come out, if it has a place on the map; of two tries the later one.
    pub(super) fn keep_made(self, timeline: &Timeline) {
        let (lesson, step) = self.place();
        let Some(content) = lesson.steps.get(step) else { return };
        let number = match (self.doing.get_untracked(), &content.dial) {
            (true, _) => content.summary_labels.len().saturating_sub(1),
            (false, Some(_)) => self.value.get_untracked(),
            (false, None) => self.scene.get_untracked(),
        };
        let Some(name) = content.summary_labels.get(number).cloned() else { return };
        let since = Time(self.session.start_time.get_untracked() as u64);
        let run = Made { place: (step, number), name, operations: timeline.world().history(), since };
        self.made.update_value(|made| {
            made.retain(|other| other.place != run.place);
            made.push(run);
        });
    }

    /// The runs that the learner has made, in the order of the lesson.
    pub fn made(self) -> Vec<Made> {
        let mut made = self.made.get_value();
        faultline_model::sort_by_key(&mut made, |run| run.place);
        made
    }
}
