//! Each protocol's claims and their assumptions, as declared in its `assumptions.txt`.
//!
//! The fault-injection tests check each claim within its assumptions, and the sandbox names those that a run breaks.

mod hazard;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use faultline_model::{KnobKind, Observable, Scope};
use faultline_sim::Scenario;
use serde::{Deserialize, Serialize};

pub use self::hazard::{FaultHistory, Hazard};
use crate::{KnobInfo, ProtocolInfo};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Goal {
    /// This property holds after every event.
    Safety(&'static str),
    /// This property eventually holds after the faults heal.
    Liveness(&'static str),
    /// A new request completes after the faults heal.
    Progress,
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Goal::Safety(property) | Goal::Liveness(property) => f.write_str(property),
            Goal::Progress => f.write_str("progress"),
        }
    }
}

/// Two quorums that have to intersect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quorums {
    /// The knobs that set their sizes. A size of 0 lets the protocol choose a safe one.
    pub knobs: [String; 2],
    /// Whether they have to share more than the `f` servers out of `3f + 1` that may lie.
    pub is_byzantine: bool,
}

impl Quorums {
    /// Returns `true` if any two such quorums among `nodes` servers intersect, given the `value` of each knob.
    pub fn intersect(&self, nodes: u16, value: impl Fn(&str) -> Option<String>) -> bool {
        let size = |knob: &String| value(knob)?.parse::<u16>().ok().filter(|size| *size > 0);
        let liars = if self.is_byzantine { nodes.saturating_sub(1) / 3 } else { 0 };
        self.knobs.iter().map(size).sum::<Option<u16>>().is_none_or(|total| total > nodes + liars)
    }
}

/// A goal, and the assumptions under which the protocol meets it.
#[derive(Clone, Debug)]
pub struct Claim {
    pub goal: Goal,
    pub excluded: BTreeSet<Hazard>,
    /// The allowed values of each restricted knob.
    pub knobs: BTreeMap<&'static str, Vec<&'static str>>,
    /// Pairs of knob settings. The first is required whenever the second is in effect.
    pub conditional: Vec<[(&'static str, &'static str); 2]>,
    /// Faults that are excluded only if a condition holds when the goal fails: that an observable has the given
    /// value (`true`), or that it doesn't.
    pub excluded_if: Vec<(Hazard, Observable, bool)>,
    pub quorums: Option<Quorums>,
    pub min_nodes: u16,
    pub max_nodes: u16,
    /// Whether the goal must be met even if crashed nodes stay down and cut links stay cut.
    pub despite_permanent_faults: bool,
    /// A role, two of whose nodes can never reach each other.
    pub despite_cut_between: Option<&'static str>,
}

impl Claim {
    /// Creates the default claim, which assumes that every rule is on, no knob changes and no node is Byzantine.
    /// Liveness and progress also assume default timing.
    pub fn strict(goal: Goal, info: &ProtocolInfo) -> Claim {
        let rules = info.knobs.iter().filter(|entry| matches!(entry.knob.kind, KnobKind::Rule { .. }));
        let mut excluded = BTreeSet::from([Hazard::Byzantine, Hazard::LiveChange]);
        if !matches!(goal, Goal::Safety(_)) {
            excluded.insert(Hazard::Tuning);
        }
        let knobs = rules.map(|entry| (entry.knob.name, vec!["on"])).collect();
        Claim {
            goal,
            excluded,
            knobs,
            conditional: vec![],
            excluded_if: vec![],
            quorums: None,
            min_nodes: 1,
            max_nodes: u16::MAX,
            despite_permanent_faults: false,
            despite_cut_between: None,
        }
    }

    fn assume(&mut self, assumption: &'static str, info: &ProtocolInfo) {
        let known = |knob: &'static str| {
            assert!(
                info.knobs.iter().any(|entry| entry.knob.name == knob),
                "{} has no knob `{knob}`",
                info.slug
            );
            knob
        };
        let setting = |text: &'static str| {
            let (knob, values) = text.split_once(" = ").expect("`knob = value`");
            (known(knob), values)
        };
        let fault = assumption.strip_prefix("no ");
        if let Some((fault, condition)) = fault.and_then(|fault| fault.split_once(" if ")) {
            let (name, value) = condition.split_once("= ").expect("`observable = value`");
            let (name, is_equal) =
                name.strip_suffix(" !").map_or((name.trim_end(), true), |name| (name, false));
            self.excluded_if.push((Hazard::parse(fault), Observable::new(name, value), is_equal));
        } else if let Some(fault) = fault {
            self.excluded.insert(Hazard::parse(fault));
        } else if assumption == "despite permanent faults" {
            self.despite_permanent_faults = true;
        } else if let Some(role) = assumption.strip_prefix("despite a cut between two of ") {
            self.despite_cut_between = Some(role);
        } else if let Some(count) = assumption.strip_prefix("nodes >= ") {
            self.min_nodes = count.parse().expect("a number of nodes");
        } else if let Some(count) = assumption.strip_prefix("nodes <= ") {
            self.max_nodes = count.parse().expect("a number of nodes");
        } else if let Some((sum, bound @ ("nodes" | "nodes + f"))) = assumption.split_once(" > ") {
            let (first, second) = sum.split_once(" + ").expect("`knob + knob`");
            let knobs = [first, second].map(|knob| known(knob).to_owned());
            self.quorums = Some(Quorums { knobs, is_byzantine: bound != "nodes" });
        } else if let Some((required, condition)) = assumption.split_once(" if ") {
            self.conditional.push([required, condition].map(setting));
        } else {
            let (knob, values) = setting(assumption);
            self.knobs.insert(knob, values.split(" | ").collect());
        }
    }

    pub fn tolerates(&self, faults: &[Hazard]) -> bool {
        !faults.iter().any(|fault| self.excluded.contains(fault))
    }

    /// Returns `true` if this claim's assumptions allow `knob` to have `value`.
    pub fn allows(&self, knob: &KnobInfo, value: &str) -> bool {
        if let Some(values) = self.knobs.get(knob.knob.name) {
            return values.contains(&value);
        }
        let mut faults =
            Vec::from_iter(Hazard::of_network(knob.knob.name, value).filter(|_| knob.environment));
        let is_timing = matches!(
            knob.knob.kind,
            KnobKind::Duration { .. } | KnobKind::Latency | KnobKind::Bandwidth | KnobKind::Probability
        );
        if is_timing && value != knob.default {
            faults.push(Hazard::Tuning);
        }
        self.tolerates(&faults)
    }

    pub fn covers(&self, scenario: &Scenario, info: &ProtocolInfo) -> bool {
        let value = |knob: &KnobInfo| {
            let setting = scenario.overrides.iter().find(|(name, _)| name == knob.knob.name);
            setting.map_or(&knob.default, |(_, value)| value).clone()
        };
        let value_of = |name: &str| info.knobs.iter().find(|knob| knob.knob.name == name).map(value);
        let has_setting = |(name, expected)| value_of(name).is_some_and(|value| value == expected);
        (self.min_nodes..=self.max_nodes).contains(&scenario.nodes)
            && self.quorums.iter().all(|quorums| quorums.intersect(scenario.nodes, value_of))
            && info.knobs.iter().all(|knob| self.allows(knob, &value(knob)))
            && self
                .conditional
                .iter()
                .all(|&[required, condition]| has_setting(required) || !has_setting(condition))
    }
}

/// A protocol and its claims.
pub struct Spec {
    pub info: ProtocolInfo,
    pub claims: Vec<Claim>,
    /// The request used to test progress. Defaults to the first operation that a node offers.
    pub probe: Option<&'static str>,
    /// Whether the protocol's source relies on the time of day. If not, a clock jump must have no effect at all.
    pub reads_time_of_day: bool,
}

impl Spec {
    /// Parses the text of a protocol's `assumptions.txt`, which may be empty.
    ///
    /// # Panics
    ///
    /// Panics if the protocol is unknown or the text is malformed. Only the tests and the build read these files.
    pub fn parse(slug: &str, text: &'static str) -> Spec {
        let info = crate::describe(slug).expect("a protocol");
        let scenario = Scenario { protocol: slug.to_owned(), ..Scenario::default() };
        let verdicts = crate::build(&scenario).expect("the default scenario").verdicts();
        let goal = |name: &str| {
            let index = info.properties.iter().position(|property| property.id == name)?;
            let id = info.properties[index].id;
            match verdicts[index].scope {
                Scope::Always => Some(Goal::Safety(id)),
                Scope::Eventually => Some(Goal::Liveness(id)),
                _ => None,
            }
        };
        let goals = info.properties.iter().filter_map(|property| goal(property.id));
        let goals = goals.chain((!info.operations.is_empty()).then_some(Goal::Progress));
        let mut claims: Vec<Claim> = goals.map(|goal| Claim::strict(goal, &info)).collect();
        let (mut probe, mut reads_time_of_day) = (None, false);
        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let (targets, assumptions) = line.split_once(": ").expect("`targets: assumptions`");
            if targets == "probe" {
                probe = Some(assumptions);
                continue;
            }
            if targets == "time of day" {
                reads_time_of_day = true;
                continue;
            }
            for target in targets.split(", ") {
                let is_targeted = |claim: &Claim| match (target, &claim.goal) {
                    ("all", _) | ("safety", Goal::Safety(_)) => true,
                    ("liveness", Goal::Liveness(_) | Goal::Progress) => true,
                    (_, goal) => goal.to_string() == target,
                };
                assert!(claims.iter().any(is_targeted), "{slug} has no property `{target}`");
                if assumptions == "not guaranteed" {
                    claims.retain(|claim| !is_targeted(claim));
                }
                for claim in claims.iter_mut().filter(|claim| is_targeted(claim)) {
                    assumptions.split(", ").for_each(|assumption| claim.assume(assumption, &info));
                }
            }
        }
        assert!(
            reads_time_of_day || claims.iter().all(|claim| claim.tolerates(&[Hazard::ClockJump])),
            "{slug} excludes clock jumps, but cites no source that relies on the time of day"
        );
        Spec { info, claims, probe, reads_time_of_day }
    }
}
