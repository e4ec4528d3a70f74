//! Cards, message labels, the verdict and the values that lessons can observe.

use faultline_model::prelude::*;

use super::activity::{ClientActivity, ServerActivity};
use super::client::Connection;
use super::figure;
use super::properties::{check_no_orphaned_lock, live_clients, newest_tree, servers};
use super::zab::State;
use super::{
    ACQUIRE, Call, Client, EXPIRE, IGNORE, Knobs, LOCAL_READ, Lock, Msg, NOTIFIED, Op, Outcome, Path, QUEUE,
    Server, Timer, Tree, WATCH_QUEUE, Znode, ZooKeeper,
};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    pub(super) server: ServerActivity,
    client: ClientActivity,
}

impl ProtocolDisplay for ZooKeeper {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match self {
            ZooKeeper::Server(_) => display.server.update(step),
            ZooKeeper::Client(_) => display.client.update(step),
        }
    }

    fn summary(&self, _: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            ZooKeeper::Server(server) => server_summary(server, cast),
            ZooKeeper::Client(client) => client_summary(client, display, cast),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match msg {
            Msg::Vote(vote) => MessageLabel::new(msg!("vote"), cast.name(vote.candidate), Hue::Pink),
            Msg::Leading => MessageLabel::new(msg!("leader"), "", Hue::Amber),
            Msg::FollowerInfo { accepted_epoch } => MessageLabel::new("CEPOCH", accepted_epoch, Hue::Violet),
            Msg::NewEpoch { epoch } => MessageLabel::new("NEWEPOCH", epoch, Hue::Violet),
            Msg::AckEpoch { epoch, .. } => MessageLabel::new("ACK-E", epoch, Hue::Violet).reply(),
            Msg::NewLeader { epoch, .. } => MessageLabel::new("NEWLEADER", epoch, Hue::Amber),
            Msg::AckNewLeader { epoch, .. } => MessageLabel::new("ACK-LD", epoch, Hue::Amber).reply(),
            Msg::UpToDate { epoch, .. } => MessageLabel::new("COMMIT-LD", epoch, Hue::Green),
            Msg::Proposal(txn) => match &txn.request.call {
                Call::SetData(_, data) => {
                    MessageLabel::new("PROPOSE", format!("{} {data}", txn.zxid), Hue::Teal)
                }
                _ => MessageLabel::new("PROPOSE", txn.zxid, Hue::Teal),
            },
            Msg::Ack(zxid) => MessageLabel::new("ACK", zxid, Hue::Teal).reply(),
            Msg::Commit(zxid) => MessageLabel::new("COMMIT", zxid, Hue::Green),
            Msg::Ping { .. } | Msg::Heartbeat(..) => MessageLabel::new("ping", "", Hue::Gray).pulse(),
            Msg::Pong { .. } | Msg::Alive(_) => MessageLabel::new("pong", "", Hue::Gray).reply().pulse(),
            Msg::Request(request, _) | Msg::Forward(request) => {
                let (name, argument) = describe(&request.call);
                MessageLabel::new(name, argument, Hue::Blue)
            }
            Msg::Synced(_, zxid) => MessageLabel::new("sync", zxid, Hue::Blue).reply(),
            Msg::Response(_, outcome, _) => outcome_label(outcome).reply(),
            Msg::Connect(..) => MessageLabel::new(msg!("reconnect"), "", Hue::Blue),
            Msg::Expired(_) => MessageLabel::new(msg!("expired"), "", Hue::Red).reply(),
            Msg::Notification(watch, _) => {
                MessageLabel::new(msg!("changed"), short_path(&watch.path), Hue::Violet)
            }
        }
    }

    fn verdict(global: &GlobalState<'_, ZooKeeper>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let holders: Vec<NodeId> =
            live_clients(global).filter(|(_, it)| it.lock.is_held()).map(|(id, _)| id).collect();
        if holders.len() > 1 {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("{count} clients think that they hold the lock", count = holders.len()),
                &holders,
            ));
        }
        if let Err(orphan) = check_no_orphaned_lock(global) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("An abandoned znode blocks everyone behind it"),
                &orphan.nodes,
            ));
        }
        let has_majority = |id| {
            servers(global).filter(|&(peer, ..)| conditions.are_connected(id, peer)).count()
                >= global.cast.majority()
        };
        let Some((_, leader, _)) =
            servers(global).find(|&(id, it, _)| it.peer.is_leading() && has_majority(id))
        else {
            return Some(SystemVerdict::new(
                Tone::Warn,
                tr!("No leader has a majority, so writes must wait"),
                &[],
            ));
        };
        // The properties cover reads, writes and lost transactions.
        let has_data = global.history.iter().any(|record| !matches!(record.op, Op::Lock | Op::Unlock));
        if has_data || leader.peer.stable.history.len() < global.ghost.committed.len() {
            return None;
        }
        let first =
            leader.tree.children(&Path::lock()).first().and_then(|(_, znode)| Some(znode.creator?.client));
        let Some(id) = first else {
            return Some(SystemVerdict::new(Tone::Good, tr!("No one holds the lock"), &[]));
        };
        let client = global.name(id);
        Some(if !conditions.is_running(id) {
            SystemVerdict::new(Tone::Warn, tr!("{client} has stopped, but is still first in line"), &[id])
        } else {
            SystemVerdict::new(Tone::Good, tr!("{client} has the lowest number, and so the lock"), &[])
        })
    }

    fn figure(global: &GlobalState<'_, ZooKeeper>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Locks).then(|| figure::znodes(global))?.map(Figure::Locks)
    }

    fn observables(global: &GlobalState<'_, ZooKeeper>) -> Vec<Observable> {
        let live = || servers(global).filter(|&(_, _, is_up)| is_up);
        let leaders: Vec<NodeId> =
            live().filter(|(_, it, _)| it.peer.is_leading()).map(|(id, ..)| id).collect();
        let holders: Vec<NodeId> =
            live_clients(global).filter(|(_, it)| it.lock.is_held()).map(|(id, _)| id).collect();
        let committed = global.ghost.committed.len() as u64;
        let lag = live().map(|(_, server, _)| committed.saturating_sub(server.tree.applied)).max();
        let queue = newest_tree(global).map(|tree| tree.children(&Path::lock())).unwrap_or_default();
        let owners: Vec<NodeId> = queue.iter().filter_map(|(_, znode)| Some(znode.creator?.client)).collect();
        let completed = |is_counted: fn(&Op) -> bool| {
            let done = global
                .history
                .iter()
                .filter(|record| matches!(record.returned, Some((Response::Done(_), _))));
            done.filter(|record| is_counted(&record.op)).count()
        };
        let notifications: u64 =
            live_clients(global).map(|(id, _)| global.display(id).client.notifications).sum();
        let mut observables = vec![
            Observable::new("ensemble.leader", global.cast.format_names(&leaders)),
            Observable::new("ensemble.committed", committed),
            Observable::new("ensemble.lag", lag.unwrap_or(0)),
            Observable::new("clients.reads", completed(|op| matches!(op, Op::Read(_)))),
            Observable::new("clients.writes", completed(|op| matches!(op, Op::Write(..)))),
            Observable::new("clients.notifications", notifications),
            Observable::new("lock.holder", global.cast.format_names(&holders)),
            Observable::new("lock.znodes", queue.len()),
            Observable::new("lock.queue", global.cast.format_names(&owners)),
            Observable::new("lock.first", first_in_line(global).unwrap_or("none")),
        ];
        for (number, id) in (1..).zip(global.cast.of_kind(Kind::Client)) {
            let client = &global.display(id).client;
            let name = |quantity| format!("client{number}.{quantity}");
            observables.extend([
                Observable::new(name("last-read"), client.last_read.as_deref().unwrap_or("none")),
                Observable::new(name("last-written"), client.last_written.as_deref().unwrap_or("none")),
                Observable::new(name("notifications"), client.notifications),
            ]);
        }
        observables
    }
}

fn reason(node: &ZooKeeper, _: &DisplayState, step: &Transition<'_, ZooKeeper>) -> Option<Reason> {
    let ZooKeeper::Client(client) = node else { return server_reason(step) };
    Some(match (step.rule?, &client.lock) {
        (ACQUIRE, Lock::Held { znode }) => {
            Reason::new(tr!("{znode} is the lowest, so it’s my turn", znode = short_path(znode)))
                .brief(tr!("My turn"))
        }
        (NOTIFIED, Lock::Held { .. }) => {
            Reason::new(tr!("I was notified, so it’s my turn")).brief(tr!("My turn"))
        }
        (WATCH_QUEUE, Lock::Waiting { ahead, .. }) => {
            let znode = short_path(ahead);
            Reason::new(tr!("{znode} is ahead of me, so I wait")).brief(tr!("After {znode}"))
        }
        (QUEUE, _) if client.queue.len() > 1 => {
            Reason::new(tr!("My requests run in order")).brief(tr!("In order"))
        }
        _ => return None,
    })
}

fn server_reason(step: &Transition<'_, ZooKeeper>) -> Option<Reason> {
    match (step.rule?, step.trigger, step.sent().next()) {
        (EXPIRE, Trigger::Timer(Timer::Expiry(session)), _) => {
            let client = step.cx.cast().name(session.client);
            Some(
                Reason::new(tr!("{client} went silent, so that session is over"))
                    .brief(tr!("{client} went silent")),
            )
        }
        (IGNORE, Trigger::Message(_, Msg::Proposal(_)), _) => {
            Some(Reason::refusal(tr!("This isn’t the next one, so I ignore it")))
        }
        (LOCAL_READ, _, Some((_, Msg::Response(_, Outcome::Data(Some(value), _), _))))
            if !value.is_empty() =>
        {
            Some(Reason::new(tr!("My own copy says {value}")).brief(tr!("I have {value}")))
        }
        _ => None,
    }
}

/// Describes the owner of the lowest znode in the lock's queue, in one word. Returns `None` if the queue is empty.
fn first_in_line(global: &GlobalState<'_, ZooKeeper>) -> Option<&'static str> {
    let tree = newest_tree(global)?;
    let session = tree.children(&Path::lock()).first()?.1.creator?;
    let (ZooKeeper::Client(client), is_up) = (global.node)(session.client) else { return None };
    Some(match client.lock {
        _ if !tree.is_open(session) => "expired",
        Lock::Releasing { .. } => msg!("leaving"),
        _ if !is_up || client.session != session => "crashed",
        Lock::Held { .. } => msg!("holding"),
        _ => "waiting",
    })
}

/// Shortens a lock znode's path to its sequence number, since the mark is too long for a label.
pub(super) fn short_path(path: &Path) -> String {
    match path.parent().filter(|parent| *parent == Path::lock()) {
        Some(lock) => path.sequence().map_or(lock.to_string(), |sequence| format!("#{sequence}")),
        None => path.to_string(),
    }
}

/// Returns a card for each znode in the lock's queue, with its creator's name. The holder's is solid, and one
/// that has outlived its session is red.
fn lock_queue(tree: &Tree, cast: &Cast) -> Vec<Card> {
    let queue = tree.children(&Path::lock()).into_iter().enumerate();
    let cards = queue.map(|(place, (path, znode))| {
        let owner = znode.creator.map_or("", |session| cast.name(session.client));
        let is_orphan = znode.creator.is_some_and(|session| !tree.is_open(session));
        let hue = match (is_orphan, znode.is_ephemeral) {
            (true, _) => Hue::Red,
            (false, true) => Hue::Violet,
            (false, false) => Hue::Amber,
        };
        Card::new(owner).tag(short_path(path)).hue(hue).solid(place == 0)
    });
    cards.collect()
}

/// Lists the znodes that clients have created outside the lock's queue. A lone value is labeled with its path.
fn znodes_cell(tree: &Tree) -> Cell {
    let is_listed =
        |(path, znode): &(&Path, &Znode)| znode.creator.is_some() && path.parent() != Some(Path::lock());
    let znodes: Vec<(&Path, &Znode)> = tree.znodes.iter().filter(is_listed).collect();
    if let [(path, znode)] = znodes[..]
        && !znode.data.is_empty()
    {
        return Cell::row(&path.to_string(), [Card::value(&znode.data).solid(!znode.is_ephemeral)]);
    }
    let cards = znodes.into_iter().map(|(path, znode)| {
        let card = if znode.data.is_empty() { Card::new(path) } else { Card::value(&znode.data).tag(path) };
        card.solid(!znode.is_ephemeral)
    });
    Cell::row(msg!("znodes"), cards)
}

fn server_summary(server: &Server, cast: &Cast) -> NodeSummary {
    let (role, hue) = match server.peer.state {
        State::Looking { .. } => (msg!("looking"), Hue::Pink),
        _ if !server.is_serving => (msg!("syncing"), Hue::Violet),
        State::Following { .. } => (msg!("follower"), Hue::Blue),
        State::Leading(_) => (msg!("leader"), Hue::Amber),
    };
    let queue = lock_queue(&server.tree, cast);
    NodeSummary::new(role, Body::Server, hue)
        .leader(server.peer.is_leading())
        .mood(if server.is_serving { Mood::Fine } else { Mood::Worried })
        .epoch(msg!("epoch"), server.peer.stable.current_epoch)
        .cells((!queue.is_empty()).then(|| Cell::row(msg!("lock"), queue)))
        .cells([znodes_cell(&server.tree)])
        .cell("zxid", server.tree.zxid)
}

fn client_summary(client: &Client, display: &DisplayState, cast: &Cast) -> NodeSummary {
    let (role, hue, mood) = match client.lock {
        Lock::Held { .. } => (msg!("holder"), Hue::Green, Mood::Fine),
        _ if client.connection != Connection::Connected => (msg!("connecting"), Hue::Gray, Mood::Worried),
        Lock::Free if client.queue.is_empty() => (msg!("client"), Hue::Gray, Mood::Fine),
        _ => (msg!("waiting"), Hue::Gray, Mood::Busy),
    };
    let activity = match (client.queue.front(), &display.client.last_result) {
        (Some((_, op)), _) => Some(Cell::new(msg!("request"), op)),
        (None, result) => result.as_ref().map(|result| Cell::row(msg!("result"), [Card::value(result)])),
    };
    let watched = client.watches.keys().map(|path| Card::new(short_path(path)));
    let data = |label, data: &Option<Symbol>| data.as_ref().map(|data| Cell::row(label, [Card::value(data)]));
    let notice = Card::new(tr!("changed")).hue(Hue::Violet).solid(true);
    let belief = if client.lock.is_held() {
        Card::new(tr!("my turn")).hue(Hue::Green)
    } else {
        Card::new(tr!("not yet")).hue(Hue::Slate)
    };
    NodeSummary::new(role, Body::Laptop, hue)
        .padlock(client.lock.is_held())
        .mood(mood)
        .cells(client.lock.znode().map(|znode| Cell::new(msg!("lock"), short_path(znode))))
        .cells((!client.watches.is_empty()).then(|| Cell::row(msg!("watch"), watched)))
        .cells(activity)
        .cell(msg!("server"), cast.name(client.server))
        .cells(data(msg!("last read"), &display.client.last_read))
        .cells(data(msg!("last write"), &display.client.last_written))
        .cells((display.client.notifications > 0).then(|| Cell::row(msg!("heard"), [notice])))
        .cells(client.lock.znode().map(|_| Cell::row(msg!("thinks"), [belief.solid(true)])))
}

/// Returns a call's name and its argument.
fn describe(call: &Call) -> (&'static str, String) {
    match call {
        Call::GetData { path, watch: false } => (msg!("read"), short_path(path)),
        Call::GetData { path, watch: true } => (msg!("watch"), short_path(path)),
        Call::GetChildren(path) => (msg!("list"), short_path(path)),
        Call::Sync | Call::NullTxn => ("sync", String::new()),
        Call::SetData(path, data) => (msg!("write"), format!("{}={data}", short_path(path))),
        Call::Create(path, _) => (msg!("create"), short_path(path)),
        Call::Delete(path) => (msg!("delete"), short_path(path)),
        Call::CreateSession => (msg!("session"), String::new()),
        Call::CloseSession => (msg!("expire"), String::new()),
    }
}

fn outcome_label(outcome: &Outcome) -> MessageLabel {
    match outcome {
        Outcome::Ok(_) => MessageLabel::new("ok", "", Hue::Green),
        Outcome::Data(None, _) => MessageLabel::new("NoNode", "", Hue::Gray),
        Outcome::Data(Some(data), _) => MessageLabel::new(msg!("data"), data, Hue::Green),
        Outcome::Children(children) => {
            let names: Vec<String> = children.iter().take(3).map(short_path).collect();
            MessageLabel::new("ok", names.join(" ") + if children.len() > 3 { " …" } else { "" }, Hue::Green)
        }
        Outcome::Created(path, _) => MessageLabel::new(msg!("created"), short_path(path), Hue::Green),
        Outcome::Error(code) => MessageLabel::new(code, "", Hue::Red),
    }
}
