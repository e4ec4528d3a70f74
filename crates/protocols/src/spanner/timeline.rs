//! The figure: clients' writes and shards' timestamps and clocks, on an axis of true time.

use faultline_model::prelude::*;
use faultline_model::{Axis, Bar, Lane, Lanes};

use super::display::{Global, newest_leader, replicas, rounded_millis, stamp};
use super::leader::COMMIT_WAIT_MICROS;
use super::replica::{Replica, Role};
use super::tablet::Record;
use super::truetime::Interval;
use super::{Op, Sharding, Spanner, TxnId, push_recent};

/// The axis starts at a multiple of this many microseconds, so that it stays put when a clock is adjusted.
const START_STEP_US: u64 = 10_000;

/// A commit that a leader coordinated. Times are readings of the leader's clock.
#[derive(Clone, Copy, Debug)]
struct RecentCommit {
    /// The record's position in the log.
    index: usize,
    txn: TxnId,
    timestamp: Time,
    picked_at: Time,
    /// `None` until commit wait and replication are both over.
    visible_at: Option<Time>,
}

/// The commits that a replica has coordinated since it became the leader.
#[derive(Clone, Debug, Default)]
pub struct Commits {
    recent: Vec<RecentCommit>,
    pub last_wait: Duration,
    /// The length of the log after the leader's previous step.
    log_len: Option<usize>,
}

impl Commits {
    pub fn update(&mut self, Replica { role, store, .. }: &Replica, step: &Transition<'_, Spanner>) {
        let Role::Leader(_) = role else { return *self = Commits::default() };
        let (log, now) = (&store.paxos.log, step.cx.time_of_day());
        let first_new = self.log_len.replace(log.len()).unwrap_or(log.len());
        for (index, record) in log.iter().enumerate().skip(first_new) {
            if let Record::Commit { txn, timestamp, is_coordinator: true, .. } = **record {
                let commit = RecentCommit { index, txn, timestamp, picked_at: now, visible_at: None };
                push_recent(&mut self.recent, commit);
            }
        }
        for commit in self.recent.iter_mut().filter(|commit| commit.index < store.tablet.applied as usize) {
            commit.visible_at.get_or_insert(now);
        }
        if let Some(micros) = step.samples(COMMIT_WAIT_MICROS).last() {
            self.last_wait = Duration(micros as u64);
        }
    }
}

/// A read-write transaction that a client was asked to run, in true time.
struct Span {
    id: TxnId,
    client: NodeId,
    shard: u16,
    card: Card,
    invoked: Time,
    returned: Option<Time>,
}

/// Returns the clients' lanes, followed by a lane for each shard with a pin for each timestamp. A shard's bar
/// is its current TrueTime interval. A snapshot is about the past, so it replaces the intervals and the true time.
pub fn lanes(global: &Global<'_>) -> Lanes {
    let sharding = Sharding::of(global.params, global.cast);
    let spans = spans(global, sharding);
    let mut markers = read_markers(global);
    let shows_present = markers.is_empty();
    let first_request = spans.first().map_or(global.now, |span| span.invoked);
    let (mut lanes, mut first) = (client_lanes(global, &spans), first_request.0);
    for shard in 0..sharding.shards {
        let node = newest_leader(global, shard).map_or(sharding.initial_leader(shard), |leader| leader.0);
        let mut lane = Lane { node: Some(node), ..Lane::default() };
        for span in spans.iter().filter(|span| span.shard == shard) {
            if let Some(commit) = commit_of(global, span.id) {
                let text = format!("{} {}", span.card.text, stamp(commit.timestamp));
                lane.pins.push((commit.timestamp.0, Card { text, ..span.card.clone() }));
            }
        }
        if let Some(interval) = interval_at(global, node, global.now)
            && global.params.truetime
            && shows_present
        {
            // The axis starts where the interval was at first, so that it doesn't move along with it.
            first = interval_at(global, node, first_request).map_or(first, |it| first.min(it.earliest.0));
            lane.bars = vec![interval_bar(
                interval,
                interval_hue(interval, global.now, lane.pins.last().map(|pin| Time(pin.0))),
            )];
        }
        lanes.push(lane);
    }
    markers.extend(shows_present.then(|| (global.now.0, tr!("true time").to_owned())));
    let pins = lanes.iter().flat_map(|lane| &lane.pins).map(|pin| pin.0);
    let first = pins.chain(markers.iter().map(|marker| marker.0)).fold(first, u64::min);
    Lanes {
        dispatcher: None,
        axis: Axis::AbsoluteTime,
        start: first - first % START_STEP_US,
        lanes,
        markers,
        key: vec![],
    }
}

/// Returns a lane of writes for the first client, and for each other client that has written recently.
fn client_lanes(global: &Global<'_>, spans: &[Span]) -> Vec<Lane> {
    let mut lanes: Vec<Lane> = vec![];
    for (client, _, _) in global.nodes().filter(|(_, node, _)| matches!(node, Spanner::Client(_))) {
        let mut lane = Lane { node: Some(client), ..Lane::default() };
        for span in spans.iter().filter(|span| span.client == client) {
            add_write(&mut lane, span, write_card(global, span));
        }
        if lanes.is_empty() || !lane.bars.is_empty() {
            lanes.push(lane);
        }
    }
    lanes
}

/// Returns the card for a write's bar. Its detail describes the commit wait, if there is one.
fn write_card(global: &Global<'_>, span: &Span) -> Card {
    let commit = commit_of(global, span.id).filter(|_| global.params.truetime && global.params.commit_wait);
    let Some(commit) = commit else { return span.card.clone() };
    let value = &span.card.text;
    let detail = match commit.visible_at {
        None => tr!("{value}: no OK yet"),
        Some(end) => {
            let millis = rounded_millis(end.0.saturating_sub(commit.picked_at.0));
            tr!("{value}: OK held {millis} ms")
        }
    };
    Card { detail, ..span.card.clone() }
}

/// Returns the recent read-write transactions, oldest first. Each belongs to the shard that coordinates it.
fn spans(global: &Global<'_>, sharding: Sharding) -> Vec<Span> {
    let span = |&(op_id, id): &(OpId, TxnId)| {
        let record = global.history.iter().rfind(|record| record.id == op_id)?;
        let (keys, card) = match &record.op {
            Op::Write(key, value) => ([key, key], Card::value(value)),
            Op::WriteBoth(a, value, b, _) => ([a, b], Card::value(value)),
            Op::Swap(a, b) => ([a, b], Card::value("swap")),
            Op::Read(..) | Op::Snapshot(..) => return None,
        };
        let shard = keys.into_iter().map(|key| sharding.shard_of_key(key)).min()?;
        let returned = record.returned.as_ref().map(|(_, time)| *time);
        Some(Span { id, client: record.client, shard, card, invoked: record.invoked, returned })
    };
    global.ghost.recent.0.iter().filter_map(span).collect()
}

/// Compares the last write to `shard` with the last one to any other shard. Returns whether it was sent after that one was
/// acknowledged, and whether it got an earlier timestamp, or `None` if either write is missing.
pub fn compare_last_writes(global: &Global<'_>, shard: u16) -> Option<(bool, bool)> {
    let spans = spans(global, Sharding::of(global.params, global.cast));
    let own = spans.iter().rfind(|span| span.shard == shard)?;
    let other = spans.iter().rfind(|span| span.shard != shard)?;
    let timestamp =
        |span: &Span| span.returned.and(commit_of(global, span.id)).map(|commit| commit.timestamp);
    let is_sent_after = other.returned.is_some_and(|returned| returned <= own.invoked);
    let is_stamped_before = timestamp(own).zip(timestamp(other)).is_some_and(|(own, other)| own < other);
    Some((is_sent_after, is_stamped_before))
}

/// Returns the coordinator's record of a commit, with the start and end of its wait converted to true time.
/// The conversion assumes that the coordinator's clock hasn't been set since.
fn commit_of(global: &Global<'_>, id: TxnId) -> Option<RecentCommit> {
    replicas(global).find_map(|(node, ..)| {
        let commit = global.display(node).commits.recent.iter().find(|commit| commit.txn == id)?;
        let offset = (global.clock)(node).offset(global.now);
        let to_true = |local: Time| Time(local.0.saturating_add_signed(-offset));
        let (picked_at, visible_at) = (to_true(commit.picked_at), commit.visible_at.map(to_true));
        Some(RecentCommit { picked_at, visible_at, ..*commit })
    })
}

/// Adds a bar from the request to the response.
fn add_write(lane: &mut Lane, span: &Span, card: Card) {
    // Of two concurrent transactions, the later one is drawn from where the earlier one ends.
    if let Some(free_from) = lane.bars.last().map_or(Some(0), |bar| bar.end) {
        let (start, end) = (span.invoked.0.max(free_from), span.returned.map(|end| end.0));
        if end.is_none_or(|end| end > start) {
            lane.bars.push(Bar { start, end, card });
        }
    }
}

/// Returns a node's interval at the true time `at`.
pub fn interval_at(global: &Global<'_>, node: NodeId, at: Time) -> Option<Interval> {
    let clock = Time(at.0.saturating_add_signed((global.clock)(node).offset(global.now)));
    Some((global.node)(node).0.truetime()?.interval(clock, global.params))
}

/// Returns red for an interval that misses the true time, and green for one that has cleared `timestamp`.
fn interval_hue(Interval { earliest, latest }: Interval, true_time: Time, timestamp: Option<Time>) -> Hue {
    match timestamp {
        _ if !(earliest..=latest).contains(&true_time) => Hue::Red,
        Some(timestamp) if earliest > timestamp => Hue::Green,
        _ => Hue::Blue,
    }
}

fn interval_bar(Interval { earliest, latest }: Interval, hue: Hue) -> Bar {
    let text = format!("{}–{}", rounded_millis(earliest.0), rounded_millis(latest.0));
    let card = Card { detail: tr!("clock: {text}"), ..Card::new(&text) };
    Bar { start: earliest.0, end: Some(latest.0), card: card.hue(hue).solid(true) }
}

/// Returns a marker for each client whose latest transaction reads at a timestamp.
fn read_markers(global: &Global<'_>) -> Vec<(u64, String)> {
    read_timestamps(global).map(|at| (at.0, tr!("snapshot {timestamp}", timestamp = stamp(at)))).collect()
}

/// Returns the timestamp of each client's current or last transaction, if that is a read.
pub fn read_timestamps(global: &Global<'_>) -> impl Iterator<Item = Time> {
    global.nodes().filter_map(|(_, node, _)| {
        let Spanner::Client(client) = node else { return None };
        client.open.values().next().or(client.last.as_ref().map(|last| &last.txn))?.read_timestamp
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interval_turns_green_once_all_of_it_is_past_the_timestamp() {
        let interval = Interval { earliest: Time(30), latest: Time(40) };
        let hues =
            [(35, 30), (35, 29), (25, 29)].map(|(now, at)| interval_hue(interval, Time(now), Some(Time(at))));
        assert_eq!(hues, [Hue::Blue, Hue::Green, Hue::Red]);
    }
}
