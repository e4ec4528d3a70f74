//! Predicate evaluation.

use std::cell::{OnceCell, RefCell};
use std::cmp::Ordering;

use faultline_model::{Duration, Observable, Offset};
use serde::Serialize;

use super::{CompareOp, CountRange, Predicate};
use crate::{
    ActionCounts, AnyWorld, InFlightMessage, NodeView, Operation, Status, Tree, VerdictView, WorldView,
};

/// The evaluation context for one point in a run. Caches expensive views so that predicates can share them.
pub struct Moment<'a> {
    world: &'a dyn AnyWorld,
    counts: &'a ActionCounts,
    view: OnceCell<WorldView>,
    verdicts: OnceCell<Vec<VerdictView>>,
    history: OnceCell<Vec<Operation>>,
    /// The observables of the subjects that have been looked up.
    observables: RefCell<Vec<Observable>>,
}

/// The memory of a predicate's temporal parts, such as its [`Predicate::Then`] sequences.
///
/// Call [`Progress::observe`] for every moment of the run in order, including the initial state. Create a
/// new `Progress` after switching branches or rewinding.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// A slot for each temporal part, in pre-order.
    slots: Vec<Slot>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Slot {
    /// The completed steps of a sequence, or else the last value that was observed. A `usize` would hash differently in
    /// WebAssembly.
    level: Option<u32>,
    /// Whether the level rose at the last moment. It isn't kept for a sequence.
    has_risen: bool,
}

/// The result of evaluating a predicate and each of its operands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Evaluation {
    /// A description of the predicate.
    pub text: String,
    /// Whether the predicate holds. For a step of a sequence, whether the step has been completed.
    pub met: bool,
    /// A description of the actual state. Empty for combinators.
    #[serde(rename = "now")]
    pub actual: String,
    /// The results for a combinator's operands.
    pub parts: Vec<Evaluation>,
}

impl<'a> Moment<'a> {
    /// Creates a context for the current state of `world`.
    pub fn new(world: &'a dyn AnyWorld, counts: &'a ActionCounts) -> Moment<'a> {
        Moment {
            world,
            counts,
            view: OnceCell::new(),
            verdicts: OnceCell::new(),
            history: OnceCell::new(),
            observables: RefCell::default(),
        }
    }

    /// Returns the world.
    pub fn world(&self) -> &'a dyn AnyWorld {
        self.world
    }

    /// Returns the event and intervention counts so far.
    pub fn counts(&self) -> &'a ActionCounts {
        self.counts
    }

    /// Returns the world's [`AnyWorld::stage_view`], computing it on first use.
    pub fn view(&self) -> &WorldView {
        self.view.get_or_init(|| self.world.stage_view())
    }

    fn verdict(&self, property: &str) -> Option<&VerdictView> {
        let verdicts = self.verdicts.get_or_init(|| self.world.verdicts());
        verdicts.iter().find(|verdict| verdict.property == property)
    }

    fn history(&self) -> &[Operation] {
        self.history.get_or_init(|| self.world.history())
    }

    /// Returns the value of the observable named `subject.quantity`, if the protocol publishes one.
    pub(super) fn observable(&self, subject: &str, quantity: &str) -> Option<String> {
        if !is_observable_subject(subject) {
            return None;
        }
        let is_wanted = |it: &&Observable| {
            it.name.strip_prefix(subject).and_then(|rest| rest.strip_prefix('.')) == Some(quantity)
        };
        let find = |list: &[Observable]| list.iter().find(is_wanted).map(|it| it.value.clone());
        let mut known = self.observables.borrow_mut();
        find(&known).or_else(|| {
            known.extend(self.world.observables_of(subject));
            find(&known)
        })
    }

    /// Returns the value of the observable with this name, if it's a count.
    fn count(&self, name: &str) -> Option<u32> {
        let (subject, quantity) = name.split_once('.')?;
        self.observable(subject, quantity)?.parse().ok()
    }

    /// Returns the nodes that have `role` and aren't down.
    pub(super) fn nodes_with_role<'m>(&'m self, role: &'m str) -> impl Iterator<Item = &'m NodeView> {
        let nodes = self.view().nodes.iter();
        nodes.filter(move |node| node.status != Status::Down && node.role.eq_ignore_ascii_case(role))
    }

    pub(super) fn matching_messages<'m>(
        &'m self,
        from: Option<&'m str>,
        to: Option<&'m str>,
        kind: Option<&'m str>,
    ) -> impl Iterator<Item = &'m InFlightMessage> {
        let is_match = |pattern: Option<&str>, actual: &str| {
            pattern.is_none_or(|pattern| pattern.eq_ignore_ascii_case(actual))
        };
        self.view().in_flight.iter().filter(move |message| {
            is_match(from, &message.from.name)
                && is_match(to, &message.to.name)
                && is_match(kind, &message.kind)
        })
    }

    pub(super) fn count_operations(
        &self,
        process: Option<&str>,
        call: Option<&str>,
        result: Option<&str>,
    ) -> usize {
        let is_match = |pattern: Option<&str>, actual: &str| {
            pattern.is_none_or(|pattern| pattern.eq_ignore_ascii_case(actual))
        };
        let matching = self.history().iter().filter(|operation| {
            is_match(process, &operation.process)
                && is_match(call, &operation.call)
                && is_match(result, operation.result.as_deref().unwrap_or(PENDING_RESULT))
        });
        matching.count()
    }

    /// Returns the numbers of in-flight messages, queued inputs and pending writes.
    pub(super) fn pending_counts(&self) -> (usize, usize, usize) {
        let view = self.view();
        let queued = view.nodes.iter().map(|node| node.inbox_len).sum();
        let pending_writes = view.nodes.iter().map(|node| node.pending_writes).sum();
        (view.in_flight.len(), queued, pending_writes)
    }

    /// Returns the value at `path` in a node's state.
    ///
    /// # Errors
    ///
    /// Returns a message if the node or the path doesn't exist.
    pub fn value(&self, node: &str, path: &str) -> Result<Tree, String> {
        if let Some(value) = self.observable(node, path) {
            return Ok(value.parse().map_or(Tree::Text(value), Tree::Int));
        }
        let id = self.world.cast().find(node).ok_or_else(|| format!("unknown node `{node}`"))?;
        let node_view = || self.view().nodes.iter().find(|view| view.node == id);
        let builtin = match path {
            "role" => node_view().map(|view| view.role.clone()),
            "status" => node_view().map(|view| status_name(view.status).to_owned()),
            "operation" => {
                let name = self.world.cast().name(id);
                let last = self.history().iter().rev().find(|operation| operation.process == name);
                Some(last.map_or_else(
                    || "none".to_owned(),
                    |operation| operation.result.clone().unwrap_or_else(|| PENDING_RESULT.to_owned()),
                ))
            }
            _ => None,
        };
        if let Some(text) = builtin {
            return Ok(Tree::Text(text));
        }
        let state = self.world.node_state(id).ok_or_else(|| format!("{node} has no state"))?;
        let value = state.get(path, self.world.cast()).map_err(|error| error.to_string())?;
        Ok(value.into_owned())
    }

    /// Returns `true` if the value at `path` satisfies the comparison, and `false` if the path doesn't exist.
    pub fn field_matches(&self, node: &str, path: &str, op: CompareOp, value: &str) -> bool {
        self.value(node, path).is_ok_and(|actual| {
            let ordering = || compare_numeric(&actual, value);
            match op {
                CompareOp::Equal => self.equals(&actual, value),
                CompareOp::NotEqual => !self.equals(&actual, value),
                CompareOp::Less => ordering() == Some(Ordering::Less),
                CompareOp::AtMost => matches!(ordering(), Some(Ordering::Less | Ordering::Equal)),
                CompareOp::Greater => ordering() == Some(Ordering::Greater),
                CompareOp::AtLeast => matches!(ordering(), Some(Ordering::Greater | Ordering::Equal)),
            }
        })
    }

    fn equals(&self, actual: &Tree, value: &str) -> bool {
        let name_matches = matches!(actual, Tree::Variant(name, _) | Tree::Record(name, _)
            if name.eq_ignore_ascii_case(value));
        name_matches
            || compare_numeric(actual, value) == Some(Ordering::Equal)
            || actual.text(self.world.cast()).eq_ignore_ascii_case(value)
    }
}

/// Returns `true` if `name` could start an observable's name. Unlike node names, those are in lowercase.
pub(super) fn is_observable_subject(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_lowercase())
}

/// The placeholder result of an operation that hasn't returned.
pub(super) const PENDING_RESULT: &str = "open";

pub(super) fn status_name(status: Status) -> &'static str {
    match status {
        Status::Up => "up",
        Status::Busy => "busy",
        Status::Paused => "paused",
        Status::Down => "down",
        Status::Left => "left",
    }
}

/// Compares a number, time or offset with `value`. Returns `None` for other types or if `value` is malformed.
fn compare_numeric(actual: &Tree, value: &str) -> Option<Ordering> {
    match actual {
        Tree::Int(number) => value.parse::<i64>().ok().map(|value| number.cmp(&value)),
        Tree::Time(micros) => value.parse::<Duration>().ok().map(|value| micros.cmp(&value.0)),
        Tree::Offset(micros) => value.parse::<Offset>().ok().map(|value| micros.cmp(&value.0)),
        _ => None,
    }
}

impl Progress {
    /// Creates the initial progress for `goal`.
    pub fn new(goal: &Predicate) -> Progress {
        Progress { slots: vec![Slot::default(); goal.slot_count()] }
    }

    /// Advances the temporal parts of `goal` by one moment.
    pub fn observe(&mut self, goal: &Predicate, moment: &Moment<'_>) {
        if !self.slots.is_empty() {
            self.advance(goal, moment, 0);
        }
    }

    /// Advances the temporal parts of `goal`, whose slots start at `first`.
    fn advance(&mut self, goal: &Predicate, moment: &Moment<'_>, first: usize) {
        let parts = || with_slots(goal.parts(), first + usize::from(goal.is_temporal()));
        parts().for_each(|(part, slot)| self.advance(part, moment, slot));
        let holds =
            |index| parts().nth(index).is_some_and(|(part, slot)| part.is_met_from(moment, self, slot));
        let level = match goal {
            Predicate::Then(_) => {
                let completed = self.completed(first);
                if holds(completed) {
                    self.slots[first].level = Some(completed as u32 + 1);
                }
                return;
            }
            Predicate::Becomes(part) => match &**part {
                Predicate::Fault { verb, amount: CountRange::AT_LEAST_ONE } => {
                    intervention_count(moment.counts, verb)
                }
                _ => u32::from(holds(0)),
            },
            Predicate::Increases(name) => moment.count(name).unwrap_or_default(),
            _ => return,
        };
        let has_risen = self.slots[first].level.is_some_and(|earlier| level > earlier);
        self.slots[first] = Slot { level: Some(level), has_risen };
    }

    /// Returns the number of completed steps of the sequence in a slot.
    fn completed(&self, slot: usize) -> usize {
        self.slots.get(slot).and_then(|it| it.level).unwrap_or_default() as usize
    }
}

impl Predicate {
    /// Returns `true` if the predicate holds at `moment`.
    ///
    /// `progress` must belong to this predicate. If the predicate contains sequences, `progress` must have
    /// observed every moment up to and including this one.
    pub fn is_met(&self, moment: &Moment<'_>, progress: &Progress) -> bool {
        self.is_met_from(moment, progress, 0)
    }

    fn is_met_from(&self, moment: &Moment<'_>, progress: &Progress, first: usize) -> bool {
        match self {
            Predicate::Role { role, amount: range } => {
                range.contains(moment.nodes_with_role(role).count() as u32)
            }
            Predicate::Field { node, path, compare: op, value } => {
                moment.field_matches(node, path, *op, value)
            }
            Predicate::Violated(id) => moment.world.violation(Some(id)).is_some(),
            Predicate::Holds(id) => moment.verdict(id).is_some_and(|verdict| verdict.holds),
            Predicate::Operation { process, call, result, amount: range } => {
                let count = moment.count_operations(process.as_deref(), call.as_deref(), result.as_deref());
                range.contains(count as u32)
            }
            Predicate::Fault { verb, amount: range } => {
                range.contains(intervention_count(moment.counts, verb))
            }
            Predicate::InFlight { from, to, kind } => {
                moment.matching_messages(from.as_deref(), to.as_deref(), kind.as_deref()).next().is_some()
            }
            Predicate::Tuned { knob, value } => moment.counts.tuned(knob) == Some(value),
            Predicate::Cut(ends) => moment.view().links.iter().filter(|link| link.cut).any(|link| {
                let mut nodes = ends.iter().map(|name| moment.world.cast().find(name));
                nodes.all(|node| node == Some(link.from.node) || node == Some(link.to.node))
            }),
            Predicate::Quiet => moment.pending_counts() == (0, 0, 0),
            Predicate::Before(time) => moment.world.now() < *time,
            Predicate::After(time) => moment.world.now() >= *time,
            Predicate::All(parts) => {
                with_slots(parts, first).all(|(part, n)| part.is_met_from(moment, progress, n))
            }
            Predicate::Any(parts) => {
                with_slots(parts, first).any(|(part, n)| part.is_met_from(moment, progress, n))
            }
            Predicate::Not(part) => !part.is_met_from(moment, progress, first),
            Predicate::Then(parts) => progress.completed(first) >= parts.len(),
            Predicate::Becomes(_) | Predicate::Increases(_) => {
                progress.slots.get(first).is_some_and(|it| it.has_risen)
            }
        }
    }

    /// Returns whether each operand of an `all` holds or, for a sequence of them, each of their operands in turn. Those of
    /// a completed step count as met, and those of a step that hasn't been reached don't.
    pub fn checklist(&self, moment: &Moment<'_>, progress: &Progress) -> Vec<bool> {
        let (steps, first, completed) = match self {
            Predicate::Then(steps) => (&steps[..], 1, progress.completed(0)),
            _ => (std::slice::from_ref(self), 0, 0),
        };
        let mut ticks = vec![];
        for (index, (step, first)) in with_slots(steps, first).enumerate() {
            for (part, slot) in with_slots(step.parts(), first) {
                ticks.push(
                    index < completed || index == completed && part.is_met_from(moment, progress, slot),
                );
            }
        }
        ticks
    }

    /// Evaluates the predicate and all of its operands.
    pub fn evaluate(&self, moment: &Moment<'_>, progress: &Progress) -> Evaluation {
        self.evaluate_from(moment, progress, 0)
    }

    fn evaluate_from(&self, moment: &Moment<'_>, progress: &Progress, first: usize) -> Evaluation {
        let met = self.is_met_from(moment, progress, first);
        let text = self.describe(moment.world.cast());
        let inner = first + usize::from(self.is_temporal());
        let mut parts: Vec<Evaluation> = with_slots(self.parts(), inner)
            .map(|(part, n)| part.evaluate_from(moment, progress, n))
            .collect();
        if let Predicate::Then(_) = self {
            // A completed step counts as met even if its predicate no longer holds.
            for (i, part) in parts.iter_mut().enumerate() {
                part.met = i < progress.completed(first);
            }
        }
        Evaluation { text, met, actual: self.describe_actual(moment), parts }
    }

    /// Returns the verdict for the property `id`.
    pub(super) fn verdict<'m>(id: &str, moment: &'m Moment<'_>) -> Option<&'m VerdictView> {
        moment.verdict(id)
    }
}

/// Pairs each operand with the index of its first slot.
fn with_slots(parts: &[Predicate], first: usize) -> impl Iterator<Item = (&Predicate, usize)> {
    parts.iter().scan(first, |index, part| {
        let start = *index;
        *index += part.slot_count();
        Some((part, start))
    })
}

/// Returns the number of interventions with the given verb, or of all faults for `any`.
pub(super) fn intervention_count(counts: &ActionCounts, verb: &str) -> u32 {
    if verb == "any" { counts.faults() } else { counts.count(verb) }
}
