//! Describes a run by a few *features*, so that the explorer can tell which runs are unusual.
//!
//! Features need no knowledge of a solution's fields or messages. The most useful ones follow the clients' values,
//! which are recognized by their digits: which disks hold each value, which have lost it, and whether a node has
//! announced it. Features only guide the exploration, and never decide a verdict.

use faultline_model::NodeId;
use faultline_sim::AnyWorld;

use super::adversary::Observer;
use super::execution::Execution;
use super::plan::Plan;
use crate::Value;
use crate::outcome::Effect;
use crate::value::stable_hash;

/// The first value of `{n}` in explored runs. It's unlikely to be confused with a term, an index or a ballot.
pub(super) const FIRST_VALUE: u32 = 701;
/// The number of values that are followed.
const MAX_VALUES: usize = 32;

/// A kind of feature. The explorer divides its time among the kinds, however many features each has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// The fate of one value.
    Fate,
    /// The fates of two values that different nodes hold.
    Conflict,
    /// The order of the numbers on the disks, such as terms and ballots.
    Order,
    /// The effects of one handler call in the latest round.
    Behavior,
}

/// Everything that has happened to one value. Sets of nodes are bit masks.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Fate {
    holders: u32,
    /// The nodes that hold it or once did.
    past_holders: u32,
    /// The first node to hold it.
    origin: u32,
    /// Whether it has appeared in a reply or an event.
    is_announced: bool,
}

impl Fate {
    /// Returns a summary that doesn't depend on which node is which.
    fn class(self) -> (u32, u32, bool, bool) {
        let is_at_origin = self.holders & self.origin != 0;
        (self.holders.count_ones(), self.past_holders.count_ones(), is_at_origin, self.is_announced)
    }
}

/// The features of one run.
#[derive(Clone, Default)]
pub(super) struct Coverage {
    fates: [Fate; MAX_VALUES],
    /// The hashes of the handler calls since [`Coverage::take_features`].
    behaviors: Vec<u64>,
    /// A majority that lacks an announced value, if there is one. It may well contradict the announcement.
    pub uninformed: Option<Vec<NodeId>>,
}

impl Observer for Coverage {
    /// Ends the round as soon as a majority becomes uninformed, before a later message repairs the damage.
    fn observe(&mut self, execution: &Execution, node: NodeId, is_late: bool) -> bool {
        let (state, bit) = (execution.world.state(node), 1 << node.index());
        let held = state.disk.as_ref().map_or(0, values_in);
        let (mut announced, mut has_lost_value) = (0, false);
        let effects = state.last_outcome().map_or(&[][..], |outcome| &outcome.effects);
        for (effect, _) in effects {
            if let Effect::Reply(_, body) | Effect::Emit(body) = effect {
                announced |= values_in(body);
            }
        }
        for (index, fate) in self.fates.iter_mut().enumerate() {
            let holder = if held >> index & 1 == 1 { bit } else { 0 };
            has_lost_value |= fate.holders & bit != holder && holder == 0;
            fate.holders = fate.holders & !bit | holder;
            fate.origin = if fate.origin == 0 { holder } else { fate.origin };
            fate.past_holders |= holder;
            fate.is_announced |= announced >> index & 1 == 1;
        }
        if let Some(outcome) = state.last_outcome() {
            let mut lines: Vec<Option<u32>> = effects.iter().map(|(_, line)| *line).collect();
            faultline_model::sort(&mut lines);
            lines.dedup();
            let handler = outcome.handler.as_ref().map(|handler| &*handler.name);
            self.behaviors.push(stable_hash(&(
                handler,
                lines,
                outcome.state.is_some(),
                is_late,
                has_lost_value,
            )));
        }
        let nodes = || execution.world.cast().iter().map(|(node, _)| node);
        let is_at_risk =
            |fate: &&Fate| fate.is_announced && 2 * (fate.holders.count_ones() as usize) < nodes().count();
        let lacking = |fate: &Fate| nodes().filter(|node| fate.holders >> node.index() & 1 == 0).collect();
        let before = std::mem::replace(&mut self.uninformed, self.fates.iter().find(is_at_risk).map(lacking));
        before.is_none() && self.uninformed.is_some()
    }
}

impl Coverage {
    /// Hashes the fates of all values, whichever node is which. Without campaigns, a round doesn't start afresh, so
    /// the order of the ballots and the types of the undelivered messages count too.
    pub fn layout(&self, execution: &Execution, plan: &Plan) -> u64 {
        let has_ballots = !plan.has_campaigns();
        let view_of = |node: &NodeId| {
            let has = |nodes: u32| nodes >> node.index() & 1 == 1;
            let fates =
                self.fates.map(|it| (has(it.holders), has(it.past_holders), has(it.origin), it.is_announced));
            let unheard =
                execution.messages.iter().filter(|it| has_ballots && !it.is_copy && it.key.from == *node);
            stable_hash(&(fates, Vec::from_iter(unheard.map(|message| message.key.kind))))
        };
        let mut views: Vec<u64> = plan.nodes.iter().map(view_of).collect();
        faultline_model::sort(&mut views);
        stable_hash(&(views, has_ballots.then(|| order_of_numbers(execution, &plan.nodes))))
    }

    /// Returns the run's distinct features, and forgets its handler calls.
    pub fn take_features(&mut self, execution: &Execution, nodes: &[NodeId]) -> Vec<(Kind, u64)> {
        let mut features: Vec<(Kind, u64)> =
            self.behaviors.drain(..).map(|hash| (Kind::Behavior, hash)).collect();
        let values: Vec<Fate> = self.fates.iter().copied().filter(|fate| fate.origin != 0).collect();
        // Consecutive values with the same fate count as one batch.
        let batches: Vec<&[Fate]> = values.chunk_by(|a, b| a == b).collect();
        for (index, batch) in batches.iter().enumerate() {
            let fate = batch[0];
            features.push((Kind::Fate, stable_hash(&(fate.class(), batch.len() >= 10))));
            // A value that is gone, or that was announced, is no longer in the running.
            let is_open = |fate: Fate| fate.holders != 0 && !fate.is_announced;
            for earlier in
                batches[..index].iter().filter(|it| is_open(it[0]) && it[0].holders != fate.holders)
            {
                let relation = (earlier[0].holders & fate.holders != 0, earlier.len() > batch.len());
                features.push((Kind::Conflict, stable_hash(&(earlier[0].class(), fate.class(), relation))));
            }
        }
        features.push((Kind::Order, order_of_numbers(execution, nodes)));
        faultline_model::sort(&mut features);
        features.dedup();
        features
    }
}

/// Returns the whole numbers in `text`.
fn numbers(text: &str) -> impl Iterator<Item = u32> {
    let digits = text.as_bytes().split(|byte| !byte.is_ascii_digit()).filter(|digits| !digits.is_empty());
    digits.map(|digits| {
        digits.iter().fold(0u32, |sum, digit| sum.wrapping_mul(10).wrapping_add((digit - b'0').into()))
    })
}

/// Returns the clients' values that appear in `value`, as a bit mask.
pub(super) fn values_in(value: &Value) -> u32 {
    let indexes = numbers(value.text()).filter_map(|number| number.checked_sub(FIRST_VALUE));
    indexes.fold(0, |mask, index| mask | 1u32.checked_shl(index).unwrap_or(0))
}

/// Hashes the relative order of the numbers on all disks, whichever node has which. Lists are left out, because
/// they grow without bound.
fn order_of_numbers(execution: &Execution, nodes: &[NodeId]) -> u64 {
    fn collect(json: &serde_json::Value, found: &mut Vec<u64>) {
        found.extend(json.as_u64());
        json.as_object().into_iter().flatten().for_each(|(_, field)| collect(field, found));
    }
    let on_disk = |node: &NodeId| {
        let mut found = vec![];
        execution.world.state(*node).disk.iter().for_each(|disk| collect(disk, &mut found));
        found
    };
    let disks: Vec<Vec<u64>> = nodes.iter().map(on_disk).collect();
    let mut all = disks.concat();
    faultline_model::sort(&mut all);
    all.dedup();
    let rank = |number: &u64| all.partition_point(|other| other < number) as u32;
    let mut hashes: Vec<u64> =
        disks.iter().map(|disk| stable_hash(&Vec::from_iter(disk.iter().map(rank)))).collect();
    faultline_model::sort(&mut hashes);
    stable_hash(&hashes)
}
