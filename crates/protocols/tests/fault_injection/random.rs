//! Random knob values and operations.

use faultline_catalogue::KnobInfo;
use faultline_model::{Bandwidth, Cast, Chance, Draw, KnobKind, Latency, OpForm, ParamField, Purpose, Span};

pub struct Rng(Draw);

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng(Draw::new(seed, Purpose::new("fault injection"), 0, 0))
    }

    pub fn bits(&mut self) -> u64 {
        self.0.bits()
    }

    pub fn between(&mut self, low: u64, high: u64) -> u64 {
        self.0.between(low, high)
    }

    pub fn one_in(&mut self, count: u64) -> bool {
        self.between(1, count) == 1
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        let last = items.len().checked_sub(1)?;
        Some(items[self.between(0, last as u64) as usize].clone())
    }

    /// Any number in the range. Every order of magnitude is equally likely, and both ends are likelier.
    pub fn magnitude(&mut self, low: u64, high: u64) -> u64 {
        match self.between(0, 15) {
            0 => low,
            1 => high,
            _ => {
                let bits = self.between(0, (high - low).max(1).ilog2().into()) + 1;
                low + self.between(0, (high - low).min(u64::MAX >> (64 - bits)))
            }
        }
    }

    pub fn signed(&mut self, max: u64) -> i64 {
        self.magnitude(0, max) as i64 * if self.one_in(2) { -1 } else { 1 }
    }

    pub fn span(&mut self, max: Span) -> Span {
        if self.one_in(2) {
            Span(self.magnitude(0, max.0))
        } else {
            Span::millis(self.magnitude(0, max.0 / 1_000))
        }
    }

    pub fn chance(&mut self) -> Chance {
        Chance(self.magnitude(0, 100) as u32 * 10_000)
    }

    pub fn bandwidth(&mut self, min: u64) -> Bandwidth {
        Bandwidth(self.magnitude(min, Bandwidth::MAX.0))
    }

    pub fn latency(&mut self, max: Span) -> Latency {
        let (one, other) = (self.span(max), self.span(max));
        let latency = match self.between(0, 4) {
            0 => Latency::Constant(one),
            1 => Latency::Uniform(one.min(other), one.max(other)),
            2 => Latency::Normal(one, other),
            3 => Latency::Exponential(one),
            _ => Latency::Pareto(one, self.between(15, 40) as u32 * 100),
        };
        let is_valid = Latency::read(&latency.write(), &KnobKind::Latency).is_ok();
        if is_valid { latency } else { Latency::Constant(one) }
    }

    /// Any valid value of a knob.
    pub fn knob_value(&mut self, knob: &KnobInfo) -> String {
        match knob.knob.kind {
            KnobKind::Flag | KnobKind::Rule { .. } => self.one_in(2).write(),
            KnobKind::Span { min, max } => (min + self.span(Span(max.0 - min.0))).write(),
            KnobKind::Count { min, max } => self.magnitude(min, max).write(),
            KnobKind::Chance => self.chance().write(),
            KnobKind::Choice { options } => self.pick(options).expect("an option").to_owned(),
            KnobKind::Latency => self.latency(Latency::MAX).write(),
            KnobKind::Bandwidth => self.bandwidth(1).write(),
            KnobKind::Texts => self.pick(&["a", "a|b|a", "café|東京"]).expect("a text").to_owned(),
        }
    }

    /// An operation of that form, with random keys, values, numbers and node names. It may be invalid.
    pub fn operation(&mut self, form: &OpForm, cast: &Cast) -> String {
        let mut text = String::new();
        for piece in form.template.split_inclusive([' ', ',', '=']) {
            let word = piece.trim_end_matches([' ', ',', '=']);
            text += &match word {
                _ if text.is_empty() => word.to_owned(),
                "{key}" => format!("k{}", 1 + u8::from(self.one_in(4))),
                "{value}" | "{old}" => self.between(1, 1_000_000).to_string(),
                _ if word.parse::<u64>().is_ok() && self.one_in(2) => self.magnitude(0, 1_000).to_string(),
                _ if is_node_name(word, cast) && !self.one_in(8) => {
                    let names: Vec<&str> = cast.iter().map(|(_, member)| member.name.as_str()).collect();
                    self.pick(&names).expect("a node").to_owned()
                }
                _ => word.to_owned(),
            };
            text += &piece[word.len()..];
        }
        text
    }
}

/// Examples may name a node that this run doesn't have.
fn is_node_name(word: &str, cast: &Cast) -> bool {
    word.starts_with(char::is_uppercase) || cast.find(word).is_some()
}
