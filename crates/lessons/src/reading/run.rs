//! What is read and heard while a run is played.

use faultline_model::Drawing;
use faultline_sim::{Ahead, NodeView, WorldView};

use super::{Line, LineKind, Reader};
use crate::Goal;
use crate::runner::{Rehearsed, Watch};
use crate::story::{Beat, Story, reading_ms};

impl Reader<'_> {
    /// Plays a run to its outcome by that clock. One that is an attempt at a goal ends
    /// where that is met, or where something is said to it.
    pub(super) fn play(&mut self, what: &str, run: Rehearsed, clock: Story, aims: &[Goal]) {
        self.say(LineKind::Run, what);
        let Rehearsed { mut timeline, outcome, notes } = run;
        let end = outcome.unwrap_or(timeline.cursor());
        let words = self.lesson.words_at(self.step);
        let mut watch = Watch::over(None, &notes, aims, &timeline);
        let (mut ms, mut before) = (0.0, timeline.world().view());
        let mut shown: Vec<String> = vec![];
        self.shown(&before, &mut shown, ms);
        let mut beat = None;
        while timeline.cursor() < end {
            let Some(due) = timeline.next_due() else { break };
            if beat.is_none_or(|beat: Beat| due > beat.until) {
                beat = clock.beat(&Ahead::of(&timeline));
                // Where nothing is to be seen any more, the rest takes no time.
                ms += beat.map_or(0.0, |beat| beat.ms);
            }
            let Some(event) = timeline.step() else { break };
            let after = timeline.world().view();
            let told = words.tell(&event, &before, &after, timeline.action_at(timeline.cursor()));
            if let Some(told) = told {
                self.push(LineKind::Told, Some(ms), told.text);
            }
            if !words.streams() || timeline.cursor() == end {
                self.shown(&after, &mut shown, ms);
            }
            let noticed = watch.observe(&timeline);
            for note in
                noticed.notes.iter().filter_map(|&note| notes.get(note)).filter(|note| !note.says.is_empty())
            {
                let (step, kind, text) = (self.step + 1, LineKind::Note, note.says.clone());
                self.lines.push(Line { step, kind, at: Some(ms), place: note.at.to_string(), text });
                // The picture waits until it has been read.
                ms += reading_ms(&note.says);
            }
            if !noticed.tries.is_empty() || !noticed.goals.is_empty() {
                break;
            }
            before = after;
        }
        self.ms += ms;
    }

    /// What stands at each node, where it is not what stood there before.
    fn shown(&mut self, view: &WorldView, last: &mut Vec<String>, ms: f64) {
        let mut view = view.clone();
        self.lesson.words.apply(&mut view);
        let now: Vec<String> = view.nodes.iter().map(at_node).collect();
        for (node, text) in now.iter().enumerate() {
            if last.get(node) != Some(text) {
                self.push(LineKind::Shown, Some(ms), text.clone());
            }
        }
        *last = now;
    }
}

fn at_node(node: &NodeView) -> String {
    let mut parts = vec![node.role.clone()];
    parts.extend(node.epoch.map(|epoch| format!("{} {epoch}", node.epoch_name)));
    for cell in &node.cells {
        let text = match &cell.drawing {
            Drawing::Cards(cards) => {
                let cards = cards.iter().map(|card| format!("{} {}", card.text, card.tag).trim().to_owned());
                cards.collect::<Vec<_>>().join(", ")
            }
            _ => cell.text.clone(),
        };
        parts.push(format!("{} {text}", cell.label).trim().to_owned());
    }
    parts.retain(|part| !part.is_empty());
    format!("{}: {}", node.id, parts.join("; "))
}
