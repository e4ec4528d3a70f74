//! A cycle in what depends on what, of the worst kind that there is.

use std::collections::VecDeque;

use super::infer::Edges;
use super::{Anomaly, Objects, Outcome, Transactions};
use crate::transactions::Dependency;

/// The number of steps after which a shorter cycle is no longer looked for, and the one at hand is taken.
const MAX_STEPS: usize = 3_000_000;

/// Transactions and, for real time, events: what ended before an event leads to it, it leads to the next and to
/// what begins there.
struct Graph<'e> {
    edges: &'e Edges,
    /// For each event the transaction that begins with it; empty where real time does not count.
    begins: Vec<Option<usize>>,
    ended: Vec<Option<usize>>,
}

/// Which dependencies count.
type Counts = fn(Dependency) -> bool;

impl Graph<'_> {
    fn len(&self) -> usize {
        self.edges.len() + self.begins.len()
    }

    fn next(&self, node: usize, counts: Counts, mut visit: impl FnMut(usize)) {
        let transactions = self.edges.len();
        let event = |event: usize| transactions + event;
        let Some(edges) = self.edges.get(node) else {
            let now = node - transactions;
            self.begins[now].into_iter().for_each(&mut visit);
            return if now + 1 < self.begins.len() {
                visit(event(now + 1))
            };
        };
        edges.iter().filter(|edge| counts(edge.kind)).for_each(|edge| visit(edge.to));
        if !self.begins.is_empty() {
            self.ended[node].map(event).into_iter().for_each(visit);
        }
    }

    /// A transaction on a cycle, and the nodes that may be on one. Those from which nothing leads on are on none and
    /// are taken away, until there are none; among the others every way goes round.
    fn on_cycle(&self, counts: Counts, walk: &mut Walk) -> Option<(usize, Vec<usize>)> {
        let mut before: Vec<Vec<u32>> = vec![vec![]; self.len()];
        let mut after = vec![0u32; self.len()];
        for (node, after) in after.iter_mut().enumerate() {
            self.next(node, counts, |next| {
                before[next].push(node as u32);
                *after += 1;
            });
        }
        let mut open: Vec<usize> = (0..self.len()).filter(|&node| after[node] == 0).collect();
        while let Some(node) = open.pop() {
            for &previous in &before[node] {
                after[previous as usize] -= 1;
                if after[previous as usize] == 0 {
                    open.push(previous as usize);
                }
            }
        }
        let mut at = after.iter().position(|&left| left > 0)?;
        let mut seen = vec![false; self.len()];
        while !seen[at] {
            seen[at] = true;
            let mut onward = None;
            self.next(at, counts, |next| onward = onward.or(Some(next).filter(|&next| after[next] > 0)));
            at = onward?;
        }
        // Events lead only forward, so there is a transaction on every cycle.
        let start =
            self.path(at, at, counts, usize::MAX, walk)?.into_iter().find(|&node| node < self.edges.len())?;
        Some((start, (0..self.edges.len()).filter(|&node| after[node] > 0).collect()))
    }

    /// A shortest way of at least one edge and at most `most`, both ends included.
    fn path(
        &self,
        from: usize,
        to: usize,
        counts: Counts,
        most: usize,
        walk: &mut Walk,
    ) -> Option<Vec<usize>> {
        walk.round += 1;
        let mut open = VecDeque::from([(from, 0)]);
        while let Some((node, length)) = open.pop_front() {
            if length == most || walk.before(to).is_some() {
                break;
            }
            self.next(node, counts, |next| {
                walk.steps += 1;
                if walk.before(next).is_none() {
                    walk.came_from[next] = (walk.round, node);
                    open.push_back((next, length + 1));
                }
            });
        }
        let mut path = vec![to];
        loop {
            let before = walk.before(*path.last()?)?;
            path.push(before);
            if before == from {
                path.reverse();
                return Some(path);
            }
        }
    }

    /// The shortest cycle with one read that was overtaken, if there is one; else the shortest.
    fn cycle(&self, counts: Counts) -> Option<Vec<usize>> {
        let mut walk = Walk { came_from: vec![(0, 0); self.len()], round: 0, steps: 0 };
        let (start, others) = self.on_cycle(counts, &mut walk)?;
        let mut best = self.path(start, start, counts, usize::MAX, &mut walk)?;
        // Those on the cycle at hand first: in a long history time may end before all have been looked at.
        let mut all: Vec<usize> = best[1..].iter().copied().filter(|&node| node < self.edges.len()).collect();
        all.extend(others);
        if counts(Dependency::ReadWrite) {
            let mut single: Option<Vec<usize>> = None;
            let overtaken = all.iter().flat_map(|&from| {
                let overtaken = self.edges[from].iter().filter(|edge| edge.kind == Dependency::ReadWrite);
                overtaken.map(move |edge| (from, edge.to))
            });
            for (from, to) in overtaken {
                let most = single.as_ref().map_or(usize::MAX, |single| single.len() - 3);
                if most == 0 || walk.steps > MAX_STEPS {
                    break;
                }
                if let Some(path) = self.path(to, from, |kind| kind != Dependency::ReadWrite, most, &mut walk)
                {
                    single = Some([from].into_iter().chain(path).collect());
                }
            }
            if single.is_some() {
                return single;
            }
        }
        for node in all {
            if best.len() <= 3 || walk.steps > MAX_STEPS {
                break;
            }
            best = self.path(node, node, counts, best.len() - 2, &mut walk).unwrap_or(best);
        }
        Some(best)
    }
}

/// What one search after the other notes down, so that none has to begin with a blank sheet.
struct Walk {
    /// For each node the search that came there last, and from where.
    came_from: Vec<(u32, usize)>,
    /// The number of the search that is on.
    round: u32,
    /// How many steps all of them have taken.
    steps: usize,
}

impl Walk {
    fn before(&self, node: usize) -> Option<usize> {
        let (round, before) = self.came_from[node];
        (round == self.round).then_some(before)
    }
}

const KINDS: [Counts; 3] =
    [|kind| kind == Dependency::WriteWrite, |kind| kind != Dependency::ReadWrite, |_| true];

pub(super) fn find(all: &Transactions, edges: &Edges, strict: bool) -> Option<Anomaly> {
    let mut graph = Graph { edges, begins: vec![], ended: vec![] };
    if let Some(cycle) = KINDS.into_iter().find_map(|counts| graph.cycle(counts)) {
        return Some(explain(all, edges, &cycle));
    }
    if !strict {
        return None;
    }
    graph.begins = vec![None; all.events];
    for (place, transaction) in all.all.iter().enumerate() {
        // What failed, or was never seen, has no place in the order.
        if transaction.outcome != Outcome::Aborted {
            graph.begins[transaction.invoked] = Some(place);
        }
        graph.ended.push(transaction.ended);
    }
    KINDS.into_iter().find_map(|counts| graph.cycle(counts)).map(|cycle| explain(all, edges, &cycle))
}

fn explain(all: &Transactions, edges: &Edges, cycle: &[usize]) -> Anomaly {
    let places: Vec<usize> = cycle[1..].iter().copied().filter(|&node| node < edges.len()).collect();
    // The cycle may begin with an event; its transactions are the same from any of them on.
    let verb = if all.objects == Objects::ListAppend { "appended" } else { "wrote" };
    let (mut kinds, mut because) = (vec![], vec![]);
    for (nth, &from) in places.iter().enumerate() {
        let to = places[(nth + 1) % places.len()];
        let (a, b) = (nth + 1, (nth + 1) % places.len() + 1);
        let edge = edges[from].iter().filter(|edge| edge.to == to).min_by_key(|edge| edge.kind);
        kinds.push(edge.map_or(Dependency::RealTime, |edge| edge.kind));
        let why = edge.map_or_else(
            || format!("T{a} had ended before T{b} began"),
            |edge| match edge.kind {
                Dependency::WriteWrite => {
                    format!("T{b} {verb} {} to {} after what T{a} {verb}", edge.value, edge.key)
                }
                Dependency::WriteRead => {
                    format!("T{b} read {} of {}, which T{a} {verb}", edge.value, edge.key)
                }
                _ => format!("T{a} read {} without the {} that T{b} {verb}", edge.key, edge.value),
            },
        );
        because.push(format!("T{a} comes before T{b}: {why}"));
    }
    let overtaken = kinds.iter().filter(|kind| **kind == Dependency::ReadWrite).count();
    let (name, meaning) = match overtaken {
        0 if kinds.contains(&Dependency::WriteRead) => ("G1c", "information flows in a circle"),
        0 => ("G0", "writes in a circle"),
        1 => ("G-single", "a read that misses what must have come before"),
        _ => ("G2-item", "reads that miss each other's writes"),
    };
    let only_in_real_time = kinds.contains(&Dependency::RealTime);
    Anomaly {
        name: format!("{name}{}", if only_in_real_time { "-realtime" } else { "" }),
        meaning,
        only_in_real_time,
        transactions: places.iter().map(|&place| all.describe(place)).collect(),
        because,
    }
}
