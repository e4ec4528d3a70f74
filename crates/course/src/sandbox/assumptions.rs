//! A protocol's assumptions in plain words, derived from the claims that its fault-injection tests check.

use faultline_catalog::KnobInfo;
use faultline_catalog::claims::{Claim, Goal, Hazard, Quorums, Spec};
use faultline_model::KnobKind;
use serde::{Deserialize, Serialize};

use crate::Lesson;

/// A condition on which a protocol's guarantees depend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assumption {
    pub breach: Breach,
    /// The sentence that says that it's broken. `{name}` is replaced with the node, the operation, the knob or the number.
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
    /// These quorums are too small to intersect.
    Quorums(Quorums),
    /// There are fewer servers than this.
    FewerNodes(u16),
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
                    Breach::Knob(..) | Breach::Quorums(_) | Breach::FewerNodes(_) => false,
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
    let is_safety = matches!(claim.goal, Goal::Safety(_));
    let of_knob = |knob: &KnobInfo| {
        let allowed = claim.knobs.get(knob.knob.name).filter(|_| starts_within(claim, knob, default))?;
        let is_quorum = claim.quorums.iter().flat_map(|it| &it.knobs).any(|name| name == knob.knob.name);
        // Any other numbers that a claim lists are only those that the tests try.
        let is_required = is_safety && allowed.len() == 1 && !is_quorum;
        let is_choice = matches!(knob.knob.kind, KnobKind::Flag | KnobKind::Choice { .. });
        let text = match knob.knob.kind {
            KnobKind::Rule { .. } => "The rule “{name}” is turned off.",
            _ if is_choice || is_required => "The protocol’s guarantees assume another setting of “{name}”.",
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
    let quorums = claim.quorums.clone().map(|quorums| {
        let text = match quorums.is_byzantine {
            true => "Broken assumption: any two quorums share an honest server.",
            false => "Broken assumption: read and write quorums overlap.",
        };
        (Breach::Quorums(quorums), text)
    });
    let size = (is_safety && claim.min_nodes > 1).then_some((
        Breach::FewerNodes(claim.min_nodes),
        "Broken assumption: there are at least {name} nodes.",
    ));
    spec.info.knobs.iter().filter_map(of_knob).chain(quorums).chain(size).chain(faults).collect()
}

/// Returns the sentence for a hazard, or `None` if it only bounds the tests.
fn describe(hazard: &Hazard) -> Option<&'static str> {
    Some(match hazard {
        Hazard::Loss => "Broken assumption: no message is lost.",
        Hazard::Duplication => "Broken assumption: no message is duplicated.",
        Hazard::Reordering => "Broken assumption: messages arrive in order.",
        Hazard::Delay => "Broken assumption: nothing is paused or delayed for long.",
        Hazard::ClockJump => "Broken assumption: the clocks agree on the time.",
        Hazard::ClockDrift => "Broken assumption: the clocks run at the same rate.",
        Hazard::Crash => "Broken assumption: no machine crashes.",
        Hazard::CrashOf(_) => "Broken assumption: {name} doesn’t crash.",
        Hazard::MajorityDown => "Broken assumption: a majority of the servers stays up.",
        Hazard::FailedOneIn(1) => "Broken assumption: at least one server never fails.",
        Hazard::FailedOneIn(2) => "Broken assumption: fewer than half of the servers fail.",
        Hazard::FailedOneIn(_) => "Broken assumption: fewer than a third of the servers crash or lie.",
        Hazard::Restart => "Broken assumption: a crashed machine stays down.",
        Hazard::DiskLossOf(_) => "Broken assumption: {name} keeps what it has saved to disk.",
        Hazard::Byzantine => "Broken assumption: no machine lies.",
        Hazard::Membership => "Broken assumption: no machine joins or leaves.",
        Hazard::Operation(_) => "Broken assumption: nobody requests “{name}”.",
        Hazard::Tuning | Hazard::LiveChange => return None,
    })
}
