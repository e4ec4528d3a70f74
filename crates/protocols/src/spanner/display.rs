//! Cards, message labels, the verdict and the values that lessons observe.

use faultline_model::format::{self, rounded_millis};
use faultline_model::{EntryState, ScreenEntry, prelude::*};

use super::client::Client;
use super::leader::{COMMIT_WAIT_MICROS, Leader};
use super::properties::{Inversion, check_others};
use super::replica::{Replica, Role, Store};
use super::{
    COMMIT, COMMIT_WAIT, Knobs, Msg, Op, Outcome, READ, Row, SAFE_TIME, SHARD_NAMES, SYNCHRONIZE, Sharding,
    Spanner, Writes, timeline,
};

pub type Global<'a> = GlobalState<'a, Spanner>;

const MAX_CARDS: usize = 3;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The clock's reading at the node's last message or timer.
    clock: Time,
    last_wait: Duration,
}

impl ProtocolDisplay for Spanner {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        let Spanner::Replica(replica) = self else { return };
        let truetime = &replica.store.truetime;
        // A correction takes effect only after this step, so the clock still has its old reading.
        let clock =
            if step.rule == Some(SYNCHRONIZE) { truetime.synchronized_at } else { step.cx.time_of_day() };
        if !matches!(step.trigger, Trigger::Request(_) | Trigger::Persisted) {
            display.clock = clock;
        }
        if let Some(micros) = step.samples(COMMIT_WAIT_MICROS).last() {
            display.last_wait = Duration(micros.unsigned_abs());
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Spanner::TimeMaster {} => NodeSummary::new(msg!("time master"), Body::Clock, Hue::Gray),
            Spanner::Replica(replica) => {
                // Without TrueTime, the clock is taken as exact.
                let micros =
                    if knobs.truetime { replica.store.truetime.epsilon(display.clock, knobs).0 } else { 0 };
                let epsilon =
                    Cell::interval("ε", format::short_millis(micros), -(micros as i64), micros as i64);
                replica_summary(replica, display).cells([epsilon])
            }
            Spanner::Client(client) => {
                NodeSummary { screen: snapshot_screen(client), ..client_summary(client) }
            }
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let keys = |keys: &[Symbol]| keys.iter().map(|key| &**key).collect::<Vec<_>>().join(" ");
        let values =
            |rows: &[Row]| assignments(&rows.iter().map(|it| (it.key.clone(), it.value.clone())).collect());
        match msg {
            Msg::Poll(_) => MessageLabel::new("Poll", "", Hue::Gray).pulse(),
            Msg::Time { now, .. } => MessageLabel::new(msg!("Time"), stamp(*now), Hue::Gray).reply().pulse(),
            Msg::Lock(_, locked) => MessageLabel::new("Lock", keys(locked), Hue::Blue),
            Msg::Locked(_, rows) => MessageLabel::new("Locked", values(rows), Hue::Blue).reply(),
            Msg::Commit(_, request) => MessageLabel::new("Commit", assignments(&request.writes), Hue::Amber),
            Msg::Prepared(_, timestamp) => MessageLabel::new("Prepared", stamp(*timestamp), Hue::Violet),
            Msg::Abort(_) => MessageLabel::new("Abort", "", Hue::Red),
            Msg::Outcome(_, Outcome::Committed(at)) => {
                MessageLabel::new("Committed", stamp(*at), Hue::Green).reply()
            }
            Msg::Outcome(_, Outcome::Aborted) => MessageLabel::new(msg!("Aborted"), "", Hue::Red).reply(),
            Msg::Read(_, read, at) => {
                MessageLabel::new("Read", format!("{} {}", keys(read), stamp(*at)), Hue::Blue)
            }
            Msg::Snapshot(_, rows) => MessageLabel::new("Value", values(rows), Hue::Green).reply(),
            Msg::Redirect(leader) => {
                MessageLabel::new(msg!("Redirect"), cast.name(*leader), Hue::Gray).reply()
            }
            Msg::Advance(timestamp) => MessageLabel::new(msg!("Advance"), stamp(*timestamp), Hue::Blue),
            Msg::Accept { records, .. } if records.is_empty() => {
                MessageLabel::new("Renew", "", Hue::Gray).pulse()
            }
            Msg::Accept { .. } => MessageLabel::new("Accept", "", Hue::Teal),
            Msg::Accepted(..) => MessageLabel::new("Accepted", "", Hue::Teal).reply().pulse(),
            Msg::Apply { .. } => MessageLabel::new("Apply", "", Hue::Teal).pulse(),
            Msg::RequestLease(_) => MessageLabel::new(msg!("Lease?"), "", Hue::Violet),
            Msg::GrantLease { .. } => MessageLabel::new("Grant", "", Hue::Violet).reply(),
            Msg::Reject(_) => MessageLabel::new("Reject", "", Hue::Red).reply(),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if let Some(Inversion { client, timestamp, predecessor }) = global.ghost.last_inversion.0 {
            let [timestamp, predecessor] = [timestamp, predecessor].map(|time| rounded_millis(time.0));
            let text = tr!("Out of order: a write stamped {timestamp} came after {predecessor}");
            return Some(SystemVerdict::new(Tone::Bad, text, &[client]));
        }
        check_others(global).ok()?;
        let sharding = Sharding::of(global.params, global.cast);
        let mut waiting = None;
        for shard in 0..sharding.shards {
            let has_majority = |node: NodeId| {
                let reachable = sharding.group(shard).filter(|&peer| conditions.are_connected(node, peer));
                2 * reachable.count() > sharding.group(shard).len()
            };
            let Some((node, _, leader)) = newest_leader(global, shard).filter(|it| has_majority(it.0)) else {
                let text = tr!("A shard has no working leader, so its writes have stopped");
                return Some(SystemVerdict::new(Tone::Warn, text, &[]));
            };
            waiting = waiting.or(leader.waiting_for.map(|at| (global.name(node), rounded_millis(at.0))));
        }
        let (tone, text) = if let Some((node, timestamp)) = waiting {
            (Tone::Neutral, tr!("{node} is waiting for timestamp {timestamp} to pass"))
        } else if global.ghost.inversion.is_some() {
            (Tone::Warn, tr!("In order for now, but an earlier transaction wasn’t").to_owned())
        } else if global.ghost.outcomes.is_empty() {
            (Tone::Neutral, tr!("No write is confirmed yet").to_owned())
        } else {
            (Tone::Good, tr!("The timestamps follow the real order").to_owned())
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Intervals).then(|| Figure::Intervals(timeline::figure(global)))
    }

    /// Returns the last two commit timestamps and the last read, and for each shard the state of its newest
    /// running leader: `x.leader`, `x.epsilon-us`, `x.latest-ms`, `x.wait-us` and so on. For `x.sent-after` and
    /// `x.stamped-before`, see `timeline::compare_last_writes`.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let ghost = global.ghost;
        let aborted = ghost.outcomes.values().filter(|&&outcome| outcome == Outcome::Aborted).count();
        let mut observables = vec![
            Observable::new("commit.count", ghost.outcomes.len() - aborted),
            Observable::new("commit.previous-ms", rounded_millis(ghost.last_commits[0].0)),
            Observable::new("commit.timestamp-ms", rounded_millis(ghost.last_commits[1].0)),
            Observable::new("read.values", &ghost.last_read),
            Observable::new(
                "read.timestamp-us",
                timeline::read_timestamps(global).last().map_or(0, |at| at.0),
            ),
        ];
        let sharding = Sharding::of(global.params, global.cast);
        for (shard, name) in (0..sharding.shards).zip(SHARD_NAMES) {
            let newest = newest_leader(global, shard);
            let (leader, epsilon, wait) = newest.map_or(("none", 0, 0), |(node, store, _)| {
                let wait = global.display(node).last_wait;
                let clock = (global.clock)(node).local(global.now);
                (global.name(node), store.truetime.epsilon(clock, global.params).0, wait.0)
            });
            let interval = newest.and_then(|(node, ..)| timeline::interval(global, node));
            let (earliest, latest) = interval.map_or((0, 0), |it| (it.earliest.0, it.latest.0));
            let name = name.to_ascii_lowercase();
            observables.push(Observable::new(format!("{name}.leader"), leader));
            let is_last = timeline::last_written_shard(global) == Some(shard);
            observables.push(Observable::new(format!("{name}.written-last"), is_last));
            let (is_sent_after, is_stamped_before) =
                timeline::compare_last_writes(global, shard).unwrap_or_default();
            observables.push(Observable::new(format!("{name}.sent-after"), is_sent_after));
            observables.push(Observable::new(format!("{name}.stamped-before"), is_stamped_before));
            for (quantity, micros) in
                [("epsilon", epsilon), ("earliest", earliest), ("latest", latest), ("wait", wait)]
            {
                observables.push(Observable::new(format!("{name}.{quantity}-us"), micros));
                observables.push(Observable::new(format!("{name}.{quantity}-ms"), rounded_millis(micros)));
            }
        }
        observables
    }
}

/// Formats a timestamp to the nearest millisecond, such as "104 ms".
fn stamp(time: Time) -> String {
    format!("{} ms", rounded_millis(time.0))
}

fn assignments(writes: &Writes) -> String {
    writes.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(" ")
}

fn row_card(Row { key, value, .. }: &Row) -> Card {
    let text = format!("{key}={value}");
    Card { detail: text.clone(), text, ..Card::value(value) }
}

fn replica_summary(replica: &Replica, display: &DisplayState) -> NodeSummary {
    let tablet = &replica.store.tablet;
    let summary = match &replica.role {
        Role::Follower => NodeSummary::new(msg!("follower"), Body::Database, Hue::Blue),
        Role::Candidate { .. } => NodeSummary::new(msg!("candidate"), Body::Database, Hue::Pink),
        Role::Leader(leader) => {
            let is_busy = leader.waiting_for.is_some() || !tablet.prepared.is_empty();
            // A shard's only replica has no one to lead.
            let has_followers = replica.store.group_of(replica.store.paxos.promised.leader).count() > 1;
            let summary = NodeSummary::new(msg!("leader"), Body::Database, Hue::Amber).leader(has_followers);
            summary.mood(if is_busy { Mood::Busy } else { Mood::Fine }).timer_arc(msg!("wait"))
        }
    };
    let card = |key: &Symbol| {
        let row = tablet.read_latest(key);
        row_card(&row).tag(stamp(row.timestamp.unwrap_or_default()))
    };
    let wait_us = display.last_wait.0;
    let wait = Cell::new(msg!("waited"), format!("{} ms", rounded_millis(wait_us))).detail();
    summary.cells([Cell::row(msg!("data"), tablet.versions.keys().take(MAX_CARDS).map(card)), wait])
}

fn client_summary(client: &Client) -> NodeSummary {
    if let Some((_, txn)) = client.open.first_key_value() {
        let summary = NodeSummary::new(msg!("waiting"), Body::Laptop, Hue::Gray);
        return summary.mood(Mood::Busy).cell(msg!("asks"), &txn.op);
    }
    let summary = NodeSummary::new(msg!("client"), Body::Laptop, Hue::Gray);
    let Some(last) = &client.last else { return summary };
    match last.outcome {
        None => summary.cell(msg!("result"), msg!("unknown")),
        Some(Outcome::Aborted) => summary.cell(msg!("result"), msg!("aborted")),
        Some(Outcome::Committed(timestamp)) => {
            let result = match last.txn.read_timestamp {
                None => Cell::new(msg!("result"), msg!("committed")),
                Some(_) => {
                    let written = last.txn.rows.values().filter(|row| row.timestamp.is_some());
                    Cell::row(msg!("result"), written.map(row_card))
                }
            };
            summary.cells([result, Cell::new(msg!("timestamp"), stamp(timestamp)).detail()])
        }
    }
}

/// Returns the values in a reader's latest snapshot. Unlike other reads, it doesn't add to the earlier ones.
fn snapshot_screen(client: &Client) -> Option<Vec<ScreenEntry>> {
    let last = client.last.as_ref().filter(|last| client.open.is_empty() && last.outcome.is_some())?;
    last.txn.read_timestamp?;
    let written = last.txn.rows.values().filter(|row| row.timestamp.is_some());
    Some(written.map(|row| ScreenEntry::new(&row.value, EntryState::Received)).collect())
}

fn reason(node: &Spanner, _: &DisplayState, step: &Transition<'_, Spanner>) -> Option<Reason> {
    let (now, knobs) = (node.truetime()?.now(step.cx), step.cx.params());
    let [earliest, latest] = [now.earliest, now.latest].map(|time| rounded_millis(time.0));
    let Spanner::Replica(replica) = node else {
        let Trigger::Request(Op::Read(..)) = step.trigger else { return None };
        let time = rounded_millis(now.pick(knobs.read_time).0);
        return Some(
            Reason::new(tr!("It’s {earliest} to {latest}. I read at {time}")).brief(tr!("read at {time}")),
        );
    };
    let Store { paxos, tablet, .. } = &replica.store;
    Some(match (step.rule?, step.trigger) {
        (COMMIT | COMMIT_WAIT, Trigger::Message(_, Msg::Commit(..))) => {
            let time = rounded_millis(paxos.log.last()?.timestamp()?.0);
            let text = if knobs.truetime {
                tr!("It’s {earliest} to {latest}. I stamp {time}")
            } else {
                tr!("My clock reads {latest}")
            };
            Reason::new(text).brief(tr!("I stamp {time}"))
        }
        (COMMIT, Trigger::Timer(_)) => {
            let timestamp = paxos.log[..tablet.applied as usize].last()?.timestamp()?;
            let time = rounded_millis(timestamp.0);
            if now.earliest > timestamp {
                Reason::new(tr!("OK: {time} has certainly passed")).brief(tr!("{time} is past"))
            } else {
                Reason::new(tr!("OK, but it could still be {earliest}")).brief(tr!("OK"))
            }
        }
        (SAFE_TIME, Trigger::Message(_, Msg::Read(.., at))) => {
            let (time, safe) = (rounded_millis(at.0), tablet.safe_time().0 / 1_000);
            Reason::refusal(tr!("Wait: {time} is past my safe time, {safe}")).brief(tr!("Not yet"))
        }
        (READ, Trigger::Message(_, Msg::Read(.., at))) if *at > now.latest => {
            Reason::new(tr!("I answered before {time} was safe", time = rounded_millis(at.0)))
                .brief(tr!("Too soon"))
        }
        (READ, Trigger::Timer(_) | Trigger::Message(_, Msg::Outcome(..))) => {
            Reason::new(tr!("Now it’s safe to answer")).brief(tr!("Safe now"))
        }
        _ => return None,
    })
}

pub fn replicas<'a>(global: &'a Global<'_>) -> impl Iterator<Item = (NodeId, &'a Replica, bool)> {
    global.nodes().filter_map(|(id, node, is_up)| match node {
        Spanner::Replica(replica) => Some((id, &**replica, is_up)),
        _ => None,
    })
}

/// Returns the running leader of `shard` that has the highest ballot.
pub fn newest_leader<'a>(global: &'a Global<'_>, shard: u16) -> Option<(NodeId, &'a Store, &'a Leader)> {
    let sharding = Sharding::of(global.params, global.cast);
    let leaders = replicas(global).filter_map(|(node, replica, is_up)| match &replica.role {
        Role::Leader(leader) if is_up && sharding.shard_of_replica(node) == shard => {
            Some((node, &replica.store, leader))
        }
        _ => None,
    });
    leaders.max_by_key(|(_, store, _)| store.paxos.promised)
}
