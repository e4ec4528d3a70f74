//! Finds and describes the point where two branches diverge.

use faultline_i18n::tr;
use faultline_model::{Time, format};

use crate::run::Intervention;
use crate::{Action, Events, Narration, Timeline};

/// The result of comparing two branches, A and B.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The length of the common prefix, in events.
    pub prefix_len: u32,
    /// The time of the last common event, or zero if there is none.
    pub diverged_at: Time,
    /// The number of the first event that differs, or `None` if the branches are identical.
    pub first_difference: Option<u32>,
    /// Whether A and B, respectively, continue past the common prefix.
    pub continues: [bool; 2],
    /// A description of the difference, for display.
    pub summary: String,
}

impl Timeline {
    /// Compares two branches, which the summary calls A and B.
    pub fn compare(&self, a: usize, b: usize) -> Comparison {
        self.with_events_of(a, |a_events| {
            self.with_events_of(b, |b_events| {
                self.compare_sides([
                    (a_events, self.interventions_of(a)),
                    (b_events, self.interventions_of(b)),
                ])
            })
        })
    }

    fn compare_sides(&self, sides: [(Events<'_>, &[Intervention]); 2]) -> Comparison {
        let [a, b] = sides;
        let prefix_len = common_prefix_len(a, b);
        let diverged_at = a.0.get(prefix_len).map_or_else(|| self.start_time(), |last| last.at);
        let continues = sides.map(|(events, _)| events.end() > prefix_len);
        let first_difference = (continues[0] || continues[1]).then_some(prefix_len + 1);
        let next = sides.map(|(events, interventions)| {
            let event = events.get(prefix_len + 1)?;
            Some((self.world().narrate(event, action_at(interventions, prefix_len)), event.at))
        });
        let summary = summarize(prefix_len, diverged_at, next);
        Comparison { prefix_len, diverged_at, first_difference, continues, summary }
    }
}

/// Returns the length of the longest prefix on which two runs agree in both events and interventions. Their events
/// must have the same start.
pub fn common_prefix_len(a: (Events<'_>, &[Intervention]), b: (Events<'_>, &[Intervention])) -> u32 {
    let same_events = a.0.start() + a.0.iter().zip(b.0.iter()).take_while(|(a, b)| a == b).count() as u32;
    let pairs = a.1.iter().map(Some).chain(std::iter::repeat(None));
    let mut pairs = pairs.zip(b.1.iter().map(Some).chain(std::iter::repeat(None)));
    let mismatch = pairs.find(|(a, b)| a != b || a.is_none());
    let same_interventions = match mismatch {
        Some((Some(a), Some(b))) => a.after.min(b.after),
        Some((Some(extra), None) | (None, Some(extra))) => extra.after,
        _ => same_events,
    };
    same_events.min(same_interventions)
}

fn action_at(interventions: &[Intervention], after: u32) -> Option<&Action> {
    let index = interventions.binary_search_by_key(&after, |intervention| intervention.after).ok()?;
    Some(&interventions[index].action)
}

/// `next` holds the description and time of each branch's first event after the common prefix.
fn summarize(prefix_len: u32, diverged_at: Time, next: [Option<(Narration, Time)>; 2]) -> String {
    let (event, time) = (prefix_len, format::timestamp(diverged_at));
    let difference = match next {
        [None, None] if prefix_len == 0 => return tr!("Nothing has happened in either run yet.").to_owned(),
        [None, None] => return tr!("The runs are the same up to event {event} at {time}, where both end."),
        [Some((a, _)), None] => tr!("B ends there. Next in A: {a}.", a = a.headline),
        [None, Some((b, _))] => tr!("A ends there. Next in B: {b}.", b = b.headline),
        [Some((a, _)), Some((b, _))] if a.headline != b.headline => {
            tr!("Next in A: {a}. Next in B: {b}.", a = a.headline, b = b.headline)
        }
        [Some((a, time_a)), Some((_, time_b))] if time_a != time_b => tr!(
            "{event} at {time_a} in A, but at {time_b} in B.",
            event = a.headline,
            time_a = format::timestamp(time_a),
            time_b = format::timestamp(time_b)
        ),
        // Mention the rules only when nothing else distinguishes the two events.
        [Some((a, _)), Some((b, _))] => tr!("Next in A: {a} Next in B: {b}", a = a.text, b = b.text),
    };
    match prefix_len {
        0 => tr!("The runs differ from the start. {difference}"),
        _ => tr!("The runs are the same up to event {event} at {time}. {difference}"),
    }
}
