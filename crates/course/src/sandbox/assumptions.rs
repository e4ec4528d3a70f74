//! A protocol's assumptions in plain words, derived from the claims that its fault-injection tests check.

use faultline_catalog::KnobInfo;
use faultline_catalog::claims::{Claim, Goal, Hazard, Spec};
use faultline_model::KnobKind;
use serde::{Deserialize, Serialize};

use crate::Lesson;

/// A condition on which a protocol's guarantees depend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assumption {
    pub breach: Breach,
    /// The sentence that says that it's broken. `{name}` is replaced with the node, the operation or the knob.
    pub text: String,
    /// The English sentence of the first property that depends on it. Empty if they all do, or only progress does.
    pub guarantee: String,
}

/// A way to break an [`Assumption`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Breach {
    Fault(Hazard),
    /// A knob has none of these values.
    Knob(String, Vec<String>),
}

impl Assumption {
    /// Returns the assumptions that a learner can break, starting from the `default` situation.
    pub(crate) fn all(spec: &Spec, default: &Lesson) -> Vec<Assumption> {
        let mut claims: Vec<&Claim> =
            spec.claims.iter().filter(|claim| applies(claim, spec, default)).collect();
        claims.sort_by_key(|claim| !matches!(claim.goal, Goal::Safety(_)));
        // Every claim excludes lies that are injected at random, even those of a protocol that is about liars.
        let expects_lies =
            default.steps[0].goals.iter().any(|dare| dare.solution.lines().any(|it| it.starts_with("lie ")));
        let mut assumptions: Vec<Assumption> = vec![];
        for claim in &claims {
            let property = spec.info.properties.iter().find(|it| it.id == claim.goal.to_string());
            for (breach, text) in breaches(claim, spec, default) {
                let is_expected = expects_lies && breach == Breach::Fault(Hazard::Byzantine);
                if is_expected || assumptions.iter().any(|it| it.breach == breach) {
                    continue;
                }
                let is_specific = match &breach {
                    Breach::Fault(hazard) => spec.claims.iter().any(|other| !other.excluded.contains(hazard)),
                    Breach::Knob(..) => false,
                };
                let guarantee = property.filter(|_| is_specific).map_or("", |it| it.sentence).to_owned();
                assumptions.push(Assumption { breach, text: text.to_owned(), guarantee });
            }
        }
        assumptions
    }
}

/// Returns `true` unless the default situation runs a variant of the protocol that doesn't make this claim.
fn applies(claim: &Claim, spec: &Spec, default: &Lesson) -> bool {
    let selects_variant = |knob: &KnobInfo| match knob.knob.kind {
        KnobKind::Rule { .. } => false,
        KnobKind::Flag | KnobKind::Choice { .. } => true,
        _ => !matches!(claim.goal, Goal::Safety(_)),
    };
    let is_variant = |knob: &KnobInfo| selects_variant(knob) && !starts_within(claim, knob, default);
    !spec.info.knobs.iter().any(is_variant)
}

/// Returns `true` if a claim allows the value that a knob has in the default situation.
fn starts_within(claim: &Claim, knob: &KnobInfo, default: &Lesson) -> bool {
    let setting = default.set.iter().rfind(|it| it.knob == knob.knob.name);
    let value = setting.map_or(&knob.default, |it| &it.value);
    claim.knobs.get(knob.knob.name).is_none_or(|allowed| allowed.contains(&value.as_str()))
}

fn breaches(claim: &Claim, spec: &Spec, default: &Lesson) -> Vec<(Breach, &'static str)> {
    let of_knob = |knob: &KnobInfo| {
        let allowed = claim.knobs.get(knob.knob.name).filter(|_| starts_within(claim, knob, default))?;
        let text = match knob.knob.kind {
            KnobKind::Rule { .. } => "The protocol relies on the rule “{name}”, which is turned off.",
            KnobKind::Flag | KnobKind::Choice { .. } => {
                "The protocol’s guarantees assume another setting of “{name}”."
            }
            // The numbers that a claim lists are only those that the tests try.
            _ => return None,
        };
        Some((
            Breach::Knob(knob.knob.name.to_owned(), allowed.iter().map(|it| (*it).to_owned()).collect()),
            text,
        ))
    };
    // For progress, the tests exclude any fault that would be too much if it were repeated.
    let is_exact = |hazard: &&Hazard| {
        claim.goal != Goal::Progress || matches!(hazard, Hazard::MajorityDown | Hazard::FailedOneIn(_))
    };
    let faults = claim
        .excluded
        .iter()
        .filter(is_exact)
        .filter_map(|hazard| Some((Breach::Fault(hazard.clone()), describe(hazard)?)));
    spec.info.knobs.iter().filter_map(of_knob).chain(faults).collect()
}

/// Returns the sentence for a hazard, or `None` if it only bounds the tests.
fn describe(hazard: &Hazard) -> Option<&'static str> {
    Some(match hazard {
        Hazard::Loss => "This run breaks the assumption that no message is lost.",
        Hazard::Duplication => "This run breaks the assumption that no message is duplicated.",
        Hazard::Reordering => "This run breaks the assumption that messages arrive in order.",
        Hazard::Delay => "This run breaks the assumption that nothing is paused or delayed for long.",
        Hazard::ClockJump => "This run breaks the assumption that the clocks agree on the time.",
        Hazard::ClockDrift => "This run breaks the assumption that the clocks run at the same rate.",
        Hazard::Crash => "This run breaks the assumption that no machine crashes.",
        Hazard::CrashOf(_) => "This run breaks the assumption that {name} doesn’t crash.",
        Hazard::MajorityDown => "This run breaks the assumption that a majority of the servers stays up.",
        Hazard::FailedOneIn(1) => "This run breaks the assumption that at least one server never fails.",
        Hazard::FailedOneIn(2) => "This run breaks the assumption that fewer than half of the servers fail.",
        Hazard::FailedOneIn(_) => {
            "This run breaks the assumption that fewer than a third of the servers fail."
        }
        Hazard::Restart => "This run breaks the assumption that a crashed machine stays down.",
        Hazard::DiskLossOf(_) => {
            "This run breaks the assumption that {name} keeps what it has saved to disk."
        }
        Hazard::Byzantine => "This run breaks the assumption that no machine lies.",
        Hazard::Membership => "This run breaks the assumption that no machine joins or leaves.",
        Hazard::Operation(_) => "This run breaks the assumption that nobody requests “{name}”.",
        Hazard::Tuning | Hazard::LiveChange => return None,
    })
}
