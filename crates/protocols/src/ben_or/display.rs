//! Ben-Or's protocol on the stage: cards, message labels, reasons and the verdict.

use faultline_model::prelude::*;

use super::{
    ADOPT_PROPOSAL, Coin, FLIP_COIN, Global, KEEP_ESTIMATE, Knobs, Msg, Phase, Process, agreement, bit_char,
    validity,
};

const ROUNDS_SHOWN: u64 = 2;

impl ProtocolDisplay for Process {
    /// The value that the process reported in each recent round.
    type DisplayState = SortedMap<u64, bool>;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, reports: &mut Self::DisplayState, step: &Transition<'_, Self>) {
        for (_, msg) in step.sent() {
            if let Msg::Report { round, value } = *msg {
                reports.insert(round, value);
            }
        }
        reports.retain(|round, _| *round + ROUNDS_SHOWN > self.round);
    }

    fn summary(&self, _: &Knobs, _: &Cast, reports: &Self::DisplayState) -> NodeSummary {
        let (role, hue) = match (self.decided, self.phase) {
            (Some(_), _) => ("decided", Hue::Green),
            (None, Phase::Report) => ("reporting", Hue::Blue),
            (None, Phase::Proposal) => ("proposing", Hue::Violet),
        };
        let tile = |(round, &value): (&u64, &bool)| {
            Card::new(bit_char(value))
                .tag(tr!("round {round}", round = round))
                .hue(value_hue(value))
                .solid(true)
        };
        NodeSummary::new(role, Body::Server, hue)
            .mood(if self.decided.is_some() { Mood::Fine } else { Mood::Busy })
            .epoch("round", self.round)
            .cells([Cell::tiles(msg!("votes"), reports.iter().map(tile).collect())])
            .cell("x", bit_char(self.estimate))
            .cell_if(!self.overdue.is_empty(), msg!("late"), self.overdue.len())
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match *msg {
            Msg::Report { round, value } => MessageLabel::new(
                "report",
                tr!("{value} in round {round}", value = bit_char(value)),
                value_hue(value),
            ),
            Msg::Proposal { round, value } => {
                let value = value.map_or('?', bit_char);
                MessageLabel::new("propose", tr!("{value} in round {round}"), Hue::Violet)
            }
            Msg::Decided { value } => MessageLabel::new("decided", bit_char(value), Hue::Green),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if let Err(evidence) = agreement(global).and(validity(global)) {
            return Some(SystemVerdict::new(Tone::Bad, evidence.reason, &evidence.nodes));
        }
        let running =
            || global.nodes().filter(|&(id, ..)| conditions.is_running(id)).map(|(_, process, _)| process);
        let round = running().map(|process| process.round).max().unwrap_or_default();
        let (tone, text) = match global.nodes().find_map(|(_, process, _)| process.decided).map(bit_char) {
            Some(value) if running().all(|process| process.decided.is_some()) => {
                (Tone::Good, tr!("The decision is {value}"))
            }
            Some(value) => (Tone::Neutral, tr!("The decision is {value}, but not everyone knows")),
            None if running().count() < global.cast.majority() => {
                (Tone::Bad, tr!("No majority, so no round can finish").to_owned())
            }
            None => (
                if round > 2 { Tone::Warn } else { Tone::Neutral },
                tr!("Round {round}, and no decision yet"),
            ),
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        vec![Observable::new("coin.enabled", global.params.coin == Coin::Random)]
    }
}

fn value_hue(value: bool) -> Hue {
    if value { Hue::Pink } else { Hue::Blue }
}

fn reason(process: &Process, _: &SortedMap<u64, bool>, step: &Transition<'_, Process>) -> Option<Reason> {
    let value = bit_char(process.estimate);
    Some(Reason::new(match step.rule? {
        KEEP_ESTIMATE => tr!("Tie: I keep {value}"),
        FLIP_COIN => tr!("Coin: {value}"),
        ADOPT_PROPOSAL => tr!("I adopt {value}"),
        _ => return None,
    }))
}
