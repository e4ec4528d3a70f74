//! Node summaries, message labels, observables and the figure that compares vector clocks.

use faultline_model::{Graph, GraphEdge, prelude::*};

use super::properties::{GlobalRef, replicas};
use super::{
    Client, Conflicts, DynamoVersions, Knobs, Msg, Op, Replica, VectorClock, Version, comma_separated,
};

impl ProtocolDisplay for DynamoVersions {
    type DisplayState = ();

    fn summary(&self, _: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        let versions = match self {
            DynamoVersions::Replica(replica) => &replica.versions,
            DynamoVersions::Client(Client { context, pending, .. }) => {
                let mood = if pending.is_some() { Mood::Busy } else { Mood::Fine };
                let mut summary = NodeSummary::new("client", Body::Laptop, Hue::Gray).mood(mood);
                summary.timer_arc = pending.as_ref().map(|_| "timeout");
                return if context.0.is_empty() {
                    summary
                } else {
                    summary.cell("knows", context.format(cast))
                };
            }
        };
        // Put the sibling count in the role, which is visible even when there is no room for cells.
        let summary = match versions.len() {
            0 | 1 => NodeSummary::new("replica", Body::Database, Hue::Blue),
            siblings => NodeSummary::new(format!("{siblings} siblings"), Body::Database, Hue::Pink)
                .mood(Mood::Worried),
        };
        if versions.is_empty() {
            return summary;
        }
        // Use separate rows so that a lesson can hide the clocks.
        let row = |label, texts: Vec<String>| {
            let cards = texts.iter().map(|text| Card::new(text).solid(true)).collect();
            Cell::cards(label, texts.join("; "), cards)
        };
        let carts = versions.iter().map(Version::format_items).collect();
        let clocks = versions.iter().map(|version| version.clock.format(cast)).collect();
        summary.cells([row("cart", carts), row("clocks", clocks)])
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    /// Shows the items of a single version, or just the count if there are several versions.
    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let summarize = |versions: &[Version]| match versions {
            [only] => only.format_items(),
            siblings => format!("{} carts", siblings.len()),
        };
        match msg {
            Msg::Get(_) => MessageLabel::new("get", "", Hue::Blue),
            Msg::Versions(_, versions) => {
                MessageLabel::new("versions", summarize(versions), Hue::Green).reply()
            }
            Msg::Put(_, items, _) => MessageLabel::new("put", comma_separated(items), Hue::Amber),
            Msg::Stored(_, versions) => MessageLabel::new("stored", summarize(versions), Hue::Green).reply(),
            Msg::Replicate(versions) => MessageLabel::new("replicate", summarize(versions), Hue::Teal),
        }
    }

    fn figure(global: GlobalRef<'_, '_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Graph).then(|| Figure::Graph(clock_comparison(global)))
    }

    fn observables(global: GlobalRef<'_, '_>) -> Vec<Observable> {
        let stored = stored_writes(global);
        let has_all = |replica: &Replica| replica.versions.len() == stored.len();
        vec![
            Observable::new("cart.versions", stored.len()),
            Observable::new("cart.writes", replicas(global).map(|(_, it)| it.counter).sum::<u64>()),
            Observable::new("replicas.behind", replicas(global).filter(|(_, it)| !has_all(it)).count()),
        ]
    }
}

impl VectorClock {
    /// Formats the clock with node names, as in "Sx 2, Sy 1".
    pub fn format(&self, cast: &Cast) -> String {
        let entries = self.0.iter().map(|(&node, entry)| format!("{} {}", cast.name(node), entry.count));
        entries.collect::<Vec<_>>().join(", ")
    }
}

impl Version {
    fn format_items(&self) -> String {
        comma_separated(&self.items)
    }
}

/// Returns the writes whose versions are still stored on some replica.
pub(super) fn stored_writes(global: GlobalRef<'_, '_>) -> SortedSet<OpId> {
    replicas(global).flat_map(|(_, replica)| &replica.versions).map(|version| version.write).collect()
}

/// Returns the label and clock of each row of the figure: the stored versions, the versions that a sole
/// survivor replaced, the last loser if a winner is picked, and the merged context of each client that has just read
/// all the siblings.
fn comparison_rows<'w>(global: GlobalRef<'_, 'w>) -> Vec<(Card, &'w VectorClock)> {
    let stored = stored_writes(global);
    let replaced = stored.first().filter(|_| stored.len() == 1).and_then(|it| global.ghost.parents.get(it));
    let picks_winner = global.params.conflicts != Conflicts::Siblings;
    let loser = global.ghost.recent.0.keys().rev().find(|it| picks_winner && !stored.contains(it));
    let mut rows = vec![];
    for record in global.history.iter() {
        let Some(version) = global.ghost.recent.0.get(&record.id) else { continue };
        let is_replaced =
            replaced.is_some_and(|parents| parents.contains(&record.id)) || loser == Some(&record.id);
        if is_replaced || stored.contains(&record.id) {
            let text = format!("{}: {}", global.name(record.client), version.format_items());
            rows.push((Card::new(text).hue(Hue::Slate).struck_out(is_replaced), &version.clock));
        }
    }
    for (id, node) in global.live_nodes().filter(|_| stored.len() > 1) {
        let DynamoVersions::Client(client) = node else { continue };
        let completed = global.history.iter().filter(|it| it.client == id && it.returned.is_some());
        let last = completed.max_by_key(|record| record.id);
        let has_read = last.is_some_and(|record| matches!(record.op, Op::Read(_)));
        if has_read && stored.iter().all(|write| client.based_on.contains(write)) {
            let text = tr!("{client} has read", client = global.name(id));
            rows.push((Card::new(text).hue(Hue::Slate), &client.context));
        }
    }
    rows
}

/// Draws one vector clock per row, and highlights each counter that is higher than the rest of its column.
fn clock_comparison(global: GlobalRef<'_, '_>) -> Graph {
    let rows = comparison_rows(global);
    let higher = |text: String| Card::new(text).hue(Hue::Amber).solid(true);
    let mut graph = Graph { key: vec![higher(tr!("higher counter").to_string())], ..Graph::default() };
    graph.columns.push(tr!("Version").to_string());
    graph.columns.extend(replicas(global).map(|(id, _)| global.name(id).to_owned()));
    for (row, (label, clock)) in rows.iter().enumerate() {
        let half_row = 2 * row as u16;
        let mut from = graph.add_vertex(0, half_row, label.clone());
        for (column, (id, _)) in (1..).zip(replicas(global)) {
            let count = clock.count(id);
            // A client's context repeats the counters of the versions, so it doesn't compete with them.
            let is_version = |card: &Card| card.solid || card.struck_out;
            let rivals =
                rows.iter().enumerate().filter(|(other, (card, _))| *other != row && is_version(card));
            let best = rivals.map(|(_, (_, other))| other.count(id)).max();
            let card = if best.is_some_and(|best| count > best) {
                higher(count.to_string())
            } else {
                Card { text: count.to_string(), ..label.clone() }
            };
            let to = graph.add_vertex(column, half_row, Card { struck_out: false, ..card });
            graph.edges.push(GraphEdge { from, to, ..GraphEdge::default() });
            from = to;
        }
    }
    graph
}
