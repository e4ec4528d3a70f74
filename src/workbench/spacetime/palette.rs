//! The color of each message kind.
//!
//! A message's color depends on its payload, which the event log doesn't store. The palette therefore samples
//! an in-flight message of each kind and caches its style.

use faultline_catalog as catalog;
use faultline_model::{Hue, MsgId, SortedMap, sort};
use faultline_sim::{InFlightMessage, Run, Timeline};
use faultline_trace::LOG_SLUG;

use super::drawing::ArrowStyle;
use super::trace::Trace;

/// The maximum number of events to replay for a sample. Kinds that first appear later may stay gray.
const MAX_REPLAY_EVENTS: u32 = 20_000;

/// The maximum number of messages to sample per kind.
const MAX_SAMPLES: usize = 4;

/// A cache of arrow styles by message kind.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Palette {
    styles: SortedMap<String, ArrowStyle>,
    /// The number of messages sampled so far for each kind.
    sample_counts: SortedMap<&'static str, usize>,
}

impl Palette {
    /// Returns the style for `kind`, or gray if it is unknown.
    pub fn style(&self, kind: &str) -> ArrowStyle {
        self.styles.get(kind).copied().unwrap_or(ArrowStyle { hue: Hue::Gray, reply: false })
    }

    /// Records the styles of in-flight messages. Rejections are red regardless of kind, so any other
    /// color takes precedence.
    fn record_styles(&mut self, messages: &[InFlightMessage]) {
        for message in messages {
            let style = ArrowStyle { hue: message.hue, reply: message.reply };
            match self.styles.get_mut(&message.kind) {
                None => {
                    self.styles.insert(message.kind.clone(), style);
                }
                Some(cached) if cached.hue == Hue::Red => *cached = style,
                Some(_) => {}
            }
        }
    }

    fn is_resolved(&self, kind: &str) -> bool {
        self.styles.get(kind).is_some_and(|style| style.hue != Hue::Red)
    }

    /// Colors the kinds of a log, which has no protocol to ask. As in Maelstrom, `x_ok` is the reply to `x`.
    fn assign_by_name(&mut self, kinds: &[&str]) {
        const HUES: [Hue; 6] = [Hue::Teal, Hue::Violet, Hue::Amber, Hue::Blue, Hue::Pink, Hue::Green];
        let mut requests: Vec<&str> = vec![];
        for &kind in kinds.iter().filter(|kind| !kind.is_empty()) {
            let request = kind.strip_suffix("_ok").unwrap_or(kind);
            let index = requests.iter().position(|known| *known == request).unwrap_or_else(|| {
                requests.push(request);
                requests.len() - 1
            });
            let style = match kind {
                "error" => ArrowStyle { hue: Hue::Red, reply: true },
                _ => ArrowStyle { hue: HUES[index % HUES.len()], reply: request != kind },
            };
            self.styles.insert(kind.to_owned(), style);
        }
    }

    /// Resolves the unknown kinds in `trace` by replaying the run until such a message is in flight.
    /// This is cheap because most kinds first appear early in a run.
    pub fn resolve(&mut self, trace: &Trace, timeline: &Timeline) {
        if timeline.scenario().protocol == LOG_SLUG {
            return self.assign_by_name(trace.kinds());
        }
        for (index, &kind) in trace.kinds().iter().enumerate() {
            let sampled = self.sample_counts.get(kind).copied().unwrap_or(0);
            if sampled >= MAX_SAMPLES || self.is_resolved(kind) {
                continue;
            }
            // Consider only the start of each flow. Scanning all messages would cost more than drawing them.
            let flows = trace.flows().filter(|(flow, _)| usize::from(flow.kind) == index);
            let mut candidates: Vec<u32> =
                flows.flat_map(|(_, arrows)| arrows.iter().take(MAX_SAMPLES)).copied().collect();
            if candidates.is_empty() {
                // This is a timer kind.
                continue;
            }
            sort(&mut candidates);
            // Avoid the replay if a message of this kind is currently in flight.
            if sampled == 0 && !self.styles.contains_key(kind) {
                self.record_styles(&timeline.world().stage_view().in_flight);
            }
            let samples = candidates.iter().filter_map(|&arrow| trace.arrows().get(arrow as usize));
            for arrow in samples.skip(sampled).take(MAX_SAMPLES - sampled) {
                *self.sample_counts.entry(kind).or_default() += 1;
                self.record_styles(&replay_in_flight(timeline, arrow.cause, arrow.msg).unwrap_or_default());
                if self.is_resolved(kind) {
                    break;
                }
            }
        }
    }
}

/// Replays the run through event `cause` and returns the in-flight messages, if `msg` is one of them.
fn replay_in_flight(timeline: &Timeline, cause: u32, msg: MsgId) -> Option<Vec<InFlightMessage>> {
    if cause > MAX_REPLAY_EVENTS {
        return None;
    }
    let world = catalog::build(timeline.scenario()).ok()?;
    let prefix = |interventions: &[faultline_sim::Intervention]| {
        interventions.iter().take_while(|intervention| intervention.after < cause).cloned().collect()
    };
    let run = Run {
        version: Run::VERSION,
        scenario: timeline.scenario().clone(),
        interventions: prefix(timeline.interventions()),
        cursor: cause,
        length: cause,
        plan: vec![],
        digest: None,
    };
    let replayed = Timeline::restore(&run, world).ok()?;
    let in_flight = replayed.world().stage_view().in_flight;
    in_flight.iter().any(|message| message.msg_id == msg).then_some(in_flight)
}
