//! The figures: the tree of znodes, the lock's queue, and the share of reads that each server answers.

use faultline_model::prelude::*;
use faultline_model::{Axis, Bar, Graph, GraphEdge, Lane, Lanes};

use super::properties::{live_clients, newest_tree, servers};
use super::{Op, Path, SessionId, Tree, ZooKeeper};

type Global<'a> = GlobalState<'a, ZooKeeper>;

/// The most children that are drawn under one znode.
const MAX_CHILDREN: usize = 4;
/// The most reads that are drawn in one lane.
const MAX_TILES: u64 = 30;

/// Draws the most recent tree from left to right, with each watch as an arrow from its client. A tree that
/// holds only the lock is drawn as its queue.
pub(super) fn znodes(global: &Global<'_>) -> Option<Figure> {
    let mut drawing = TreeDrawing { global, tree: newest_tree(global)?, graph: Graph::default(), rows: 0 };
    tr!("Znodes in ZooKeeper").clone_into(&mut drawing.graph.title);
    if drawing.tree.children(&Path::root()).len() == 1 {
        drawing.add_queue();
    } else {
        drawing.add_subtree(&Path::root(), 0);
    }
    Some(Figure::Graph(drawing.graph))
}

struct TreeDrawing<'a, 'state> {
    global: &'a Global<'state>,
    tree: &'a Tree,
    graph: Graph,
    /// The number of rows that leaves have taken so far.
    rows: u16,
}

impl TreeDrawing<'_, '_> {
    /// Adds a znode, centered on its children, and returns the index of its vertex.
    fn add_subtree(&mut self, path: &Path, column: u16) -> u16 {
        let (index, first_row) = (self.add_vertex(column, self.card(path)), self.rows);
        let mut children = self.tree.children(path);
        // Every tree has `/lock`, which is only worth drawing once it has been used.
        children.retain(|(_, znode)| znode.creator.is_some() || znode.last_sequence > 0);
        for (child, _) in children.into_iter().take(MAX_CHILDREN) {
            let to = self.add_subtree(child, column + 1);
            self.graph.edges.push(GraphEdge { from: index, to, ..GraphEdge::default() });
        }
        if self.rows == first_row {
            self.add_watchers(path, index, column + 1);
            self.rows += 1;
        }
        self.graph.vertices[usize::from(index)].half_row = first_row + self.rows - 1;
        index
    }

    /// Adds the lock's queue as a single row, with an arrow from each waiter's znode to the one that it watches.
    fn add_queue(&mut self) {
        if let Some((session, card)) = self.last_released() {
            self.add_owned(session, card);
        }
        let room = MAX_CHILDREN - self.graph.vertices.len();
        let mut ahead: Vec<(&Path, u16)> = vec![];
        for (path, znode) in self.tree.children(&Path::lock()).into_iter().take(room) {
            let Some(session) = znode.creator else { continue };
            let from = self.add_owned(session, self.card(path));
            let owner = live_clients(self.global).find(|(id, _)| *id == session.client);
            for &(watched, to) in &ahead {
                if owner.is_some_and(|(_, client)| client.watches.contains_key(watched)) {
                    let label = tr!("watches").to_owned();
                    self.graph.edges.push(GraphEdge { from, to, label, hue: Some(Hue::Violet) });
                }
            }
            ahead.push((path, from));
        }
    }

    /// Appends a znode's card to the queue and returns the index of its vertex. The card names the znode's
    /// owner, and says so if the owner's heartbeat is overdue.
    fn add_owned(&mut self, session: SessionId, mut card: Card) -> u16 {
        card.text = format!("{}\n{}", card.text, self.global.name(session.client));
        let is_overdue = |seconds: &u64| Duration::secs(2 * seconds) > self.global.params.session_timeout;
        if self.tree.is_open(session)
            && let Some(seconds) = silence(self.global, session.client).filter(is_overdue)
        {
            card = card.tag(tr!("silent {seconds} s", seconds = seconds)).hue(Hue::Amber);
        }
        self.add_vertex(self.graph.vertices.len() as u16, card)
    }

    fn add_vertex(&mut self, column: u16, card: Card) -> u16 {
        self.graph.add_vertex(column, 2 * self.rows, card)
    }

    fn add_watchers(&mut self, path: &Path, to: u16, column: u16) {
        let watchers = live_clients(self.global).filter(|(_, client)| client.watches.contains_key(path));
        let watchers: Vec<NodeId> = watchers.map(|(id, _)| id).collect();
        if !watchers.is_empty() {
            let card = Card::new(self.global.cast.format_names(&watchers)).hue(Hue::Violet);
            let (from, label) = (self.add_vertex(column, card), tr!("watches").to_owned());
            self.graph.edges.push(GraphEdge { from, to, label, hue: Some(Hue::Violet) });
        }
    }

    fn card(&self, path: &Path) -> Card {
        let is_nested = path.parent().is_some_and(|parent| parent != Path::root());
        let name = if is_nested { path.name().to_owned() } else { path.to_string() };
        let queue = self.tree.children(&Path::lock());
        let Some(place) = queue.iter().position(|(other, _)| *other == path) else {
            return match self.tree.znodes.get(path).filter(|znode| !znode.data.is_empty()) {
                Some(znode) => Card { text: format!("{name} = {}", znode.data), ..Card::value(&znode.data) },
                None => Card::new(name).solid(true),
            };
        };
        let creator = queue[place].1.creator;
        let is_orphan = creator.is_some_and(|session| !self.tree.is_open(session))
            || queue[place + 1..].iter().any(|(_, later)| later.creator == creator);
        let (tag, hue) = match place {
            _ if is_orphan => (tr!("orphaned"), Hue::Red),
            0 => (tr!("lowest"), Hue::Green),
            _ => (tr!("waiting"), Hue::Slate),
        };
        Card::new(short_name(path)).tag(tag).hue(hue).solid(true)
    }

    /// Returns the session and a struck-out card for the znode that last left the front of the lock's queue.
    fn last_released(&self) -> Option<(SessionId, Card)> {
        let first = self.tree.children(&Path::lock()).first().and_then(|(path, _)| path.sequence());
        let deleted = self.tree.versions.iter().filter(|(path, _)| {
            path.parent() == Some(Path::lock())
                && !self.tree.znodes.contains_key(path)
                && first.is_none_or(|first| path.sequence() < Some(first))
        });
        let (path, &version) =
            deleted.min_by_key(|&(path, &version)| (u64::MAX - version, path.sequence()))?;
        let request = &self.global.ghost.committed.get(version as usize - 1)?.0.request;
        Some((request.id.session, Card::new(short_name(path)).tag(tr!("deleted")).struck_out(true)))
    }
}

/// Returns a lock znode's name with its unique mark, if any, cut to four characters.
fn short_name(path: &Path) -> String {
    let name = path.name();
    name.rsplit_once('-').map_or(name.to_owned(), |(mark, number)| format!("{mark:.4}-{number}"))
}

/// Returns the whole seconds since a leader last heard of a client, by the leader's clock.
fn silence(global: &Global<'_>, client: NodeId) -> Option<u64> {
    let (id, ..) = servers(global).find(|(_, server, is_up)| *is_up && server.peer.is_leading())?;
    let heard = *global.display(id).server.last_heard.get(&client)?;
    Some((global.clock)(id).monotonic(global.now).0.saturating_sub(heard.0) / Duration::secs(1).0)
}

/// Draws a tile for each read, first in the clients' lane and then in that of the server that answered it.
pub(super) fn load(global: &Global<'_>) -> Figure {
    let tiles = |count: u64, card: Card| -> Vec<Bar> {
        (0..count.min(MAX_TILES))
            .map(|start| Bar { start, end: Some(start + 1), card: card.clone() })
            .collect()
    };
    let waiting = |text: &str| Card::new(text).hue(Hue::Violet);
    let answered = |text: &str| Card::new(text).hue(Hue::Teal).solid(true);
    let asked = global.history.iter().filter(|record| matches!(record.op, Op::Read(_))).count() as u64;
    let served: u64 = global.displays().map(|display| display.server.reads).sum();
    let bars = tiles(asked.saturating_sub(served), waiting(""));
    let mut lanes = vec![Lane { label: tr!("Clients").to_owned(), bars, ..Lane::default() }];
    lanes.extend(servers(global).map(|(id, ..)| Lane {
        node: Some(id),
        bars: tiles(global.display(id).server.reads, answered("")),
        ..Lane::default()
    }));
    let key = vec![waiting(tr!("read to answer")), answered(tr!("read answered"))];
    Figure::Lanes(Lanes { axis: Axis::Order, lanes, key, ..Lanes::default() })
}
