//! Random knob values and operations.

use faultline_catalog::KnobInfo;
use faultline_model::{
    Bandwidth, Cast, Duration, KnobKind, Latency, OpForm, ParamField, Probability, Purpose, Rng,
};

pub struct Random(Rng);

impl Random {
    pub fn new(seed: u64) -> Random {
        Random(Rng::new(seed, Purpose::new("fault injection"), 0, 0))
    }

    pub fn bits(&mut self) -> u64 {
        self.0.next_u64()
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

    /// Returns a number in `low..=high`, roughly log-uniform and with extra weight on both endpoints.
    pub fn log_uniform(&mut self, low: u64, high: u64) -> u64 {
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
        self.log_uniform(0, max) as i64 * if self.one_in(2) { -1 } else { 1 }
    }

    pub fn duration(&mut self, max: Duration) -> Duration {
        if self.one_in(2) {
            Duration(self.log_uniform(0, max.0))
        } else {
            Duration::millis(self.log_uniform(0, max.0 / 1_000))
        }
    }

    pub fn probability(&mut self) -> Probability {
        Probability(self.log_uniform(0, 100) as u32 * 10_000)
    }

    pub fn bandwidth(&mut self, min: u64) -> Bandwidth {
        Bandwidth(self.log_uniform(min, Bandwidth::MAX.0))
    }

    pub fn latency(&mut self, max: Duration) -> Latency {
        let (a, b) = (self.duration(max), self.duration(max));
        let latency = match self.between(0, 4) {
            0 => Latency::Constant(a),
            1 => Latency::Uniform(a.min(b), a.max(b)),
            2 => Latency::Normal(a, b),
            3 => Latency::Exponential(a),
            _ => Latency::Pareto(a, self.between(15, 40) as u32 * 100),
        };
        let is_valid = Latency::parse(&latency.format(), &KnobKind::Latency).is_ok();
        if is_valid { latency } else { Latency::Constant(a) }
    }

    /// Returns a random valid value for `knob`.
    pub fn knob_value(&mut self, knob: &KnobInfo) -> String {
        match knob.knob.kind {
            KnobKind::Flag | KnobKind::Rule { .. } => self.one_in(2).format(),
            KnobKind::Duration { min, max } => (min + self.duration(Duration(max.0 - min.0))).format(),
            KnobKind::Count { min, max } => self.log_uniform(min, max).format(),
            KnobKind::Probability => self.probability().format(),
            KnobKind::Choice { options } => self.pick(options).expect("an option").to_owned(),
            KnobKind::Latency => self.latency(Latency::MAX).format(),
            KnobKind::Bandwidth => self.bandwidth(1).format(),
            KnobKind::StringList => self.pick(&["a", "a|b|a", "café|東京"]).expect("a text").to_owned(),
        }
    }

    /// Fills in `form` with random keys, values, numbers and node names. The result may be invalid.
    pub fn operation(&mut self, form: &OpForm, cast: &Cast) -> String {
        let mut text = String::new();
        for piece in form.template.split_inclusive([' ', ',', '=']) {
            let word = piece.trim_end_matches([' ', ',', '=']);
            text += &match word {
                _ if text.is_empty() => word.to_owned(),
                "{key}" => format!("k{}", 1 + u8::from(self.one_in(4))),
                "{value}" | "{old}" => self.between(1, 1_000_000).to_string(),
                _ if word.parse::<u64>().is_ok() && self.one_in(2) => self.log_uniform(0, 1_000).to_string(),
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

/// Returns `true` if `word` looks like a node name. Examples may name a node that this run doesn't have.
fn is_node_name(word: &str, cast: &Cast) -> bool {
    word.starts_with(char::is_uppercase) || cast.find(word).is_some()
}
