//! Builds the views of a world's nodes, messages, links and upcoming events.

use std::cell::RefCell;
use std::sync::Arc;

use faultline_model::{Cast, Cell, Drawing, Kind, Member, NodeId, OpForm, ParamField, Storage, Time, sort};

use crate::narrate::{Upcoming, describe_upcoming, narrate};
use crate::network::{Links, wire_size};
use crate::slot::{Health, Input, Slot};
use crate::{
    Action, ClockSyncView, EdgeView, Event, InFlightMessage, LinkView, Load, NamedNode, Narration, NextView,
    NodeView, Status, System, TimerView, VerdictView, WorldView,
};

/// Caches the link views, since links rarely change.
#[derive(Clone, Debug, Default)]
pub(super) struct LinkViewCache(RefCell<Option<CachedLinkViews>>);

/// Link views and the inputs they were built from.
#[derive(Clone, Debug)]
struct CachedLinkViews {
    links: Links,
    /// The total number of nodes, and the number that had left.
    node_counts: (usize, usize),
    views: Arc<[LinkView]>,
}

/// The maximum number of upcoming events in a view.
const MAX_UPCOMING_EVENTS: usize = 500;

/// The largest cluster for which a view lists every link. Larger ones list only links with overrides.
const MAX_NODES_FOR_ALL_LINKS: usize = 40;

/// Builds the views of the links in `pairs`. `queued` lists the link of each message awaiting bandwidth.
fn link_views(
    links: &Links,
    pairs: &[(NodeId, NodeId)],
    nodes: &[NamedNode],
    mut queued: Vec<(NodeId, NodeId)>,
) -> Arc<[LinkView]> {
    sort(&mut queued);
    let count_up_to =
        |link, inclusive| queued.partition_point(|&other| other < link || inclusive && other == link);
    let view = |&(from, to): &(NodeId, NodeId)| {
        let link = links.get(from, to);
        LinkView {
            from: nodes[from.index()].clone(),
            to: nodes[to.index()].clone(),
            cut: link.cut,
            loss: link.loss.map(|loss| loss.format()),
            duplication: link.duplication.map(|rate| rate.format()),
            fifo: link.fifo,
            latency: link.latency.map(|latency| latency.format()),
            bandwidth: link.bandwidth.map(|bandwidth| bandwidth.format()),
            queue_len: count_up_to((from, to), true) - count_up_to((from, to), false),
            held: link.held,
            dropped_kinds: link.dropped_kinds.clone(),
        }
    };
    pairs.iter().map(view).collect()
}

/// The most queued messages whose colors are looked up, since that takes building their labels.
const MAX_QUEUE_HUES: usize = 64;

/// Adds what the protocol cannot see to its cells: the contents of the inbox, and the true times of countdowns.
fn complete_cells(mut cells: Vec<Cell>, slot: &Slot, cast: &Cast, now: Time) -> Vec<Cell> {
    let live_hue = |input: &Input| match input {
        Input::Message(_, payload) if payload.deadline()? > now => Some(payload.label(cast).hue),
        _ => None,
    };
    let is_expired = |input: &&Input| matches!(input, Input::Message(_, payload) if payload.deadline().is_some_and(|due| due <= now));
    // A paused node's timers wait in its inbox too.
    let requests = || slot.inbox.iter().filter(|input| !matches!(input, Input::Timer(..)));
    for cell in &mut cells {
        if let Drawing::Queue { len, expired, hues, .. } = &mut cell.drawing {
            let own_hues = std::mem::take(hues);
            let count = requests().count();
            hues.extend(requests().rev().take(MAX_QUEUE_HUES).map_while(live_hue));
            if hues.len() == count {
                hues.extend(own_hues);
            }
            *len += count as u32;
            *expired += slot.inbox.iter().filter(is_expired).count() as u32;
            cell.text = len.to_string();
        } else if let Drawing::TimeLeft { since, until } = &mut cell.drawing {
            [*since, *until] = [*since, *until].map(|time| slot.clock.true_time(time, now));
        }
    }
    cells
}

/// Notes what each cell in memory held `before` a restart, if that has changed it.
fn mark_erased(cells: &mut [Cell], before: &[Cell]) {
    for cell in cells.iter_mut().filter(|cell| cell.storage == Some(Storage::Memory)) {
        let old = before.iter().find(|old| old.label == cell.label && old.storage == cell.storage);
        if let Some(old) = old.filter(|old| old.text != cell.text) {
            cell.erased = old.to_cards();
        }
    }
}

impl System {
    /// See [`crate::AnyWorld::stage_view`].
    pub(super) fn stage_view(&self, link_cache: &LinkViewCache) -> WorldView {
        let nodes = self.named_nodes();
        WorldView {
            time: self.now,
            event: self.event_count,
            nodes: self.node_views(),
            in_flight: self.message_views(&nodes),
            links: self.link_views(&nodes, link_cache),
            ..WorldView::default()
        }
    }

    /// See [`crate::AnyWorld::view`]. `last_action` is the intervention that caused the last event, if any.
    pub(super) fn view(
        &self,
        link_cache: &LinkViewCache,
        verdicts: Vec<VerdictView>,
        last_action: Option<&Action>,
    ) -> WorldView {
        WorldView {
            verdicts,
            next: self.next_views(&self.named_nodes()),
            because: self.last_event.as_ref().map(|event| self.narrate(event, last_action)),
            workload: self.workload.running.as_ref().map(|running| running.view(&self.cluster.cast)),
            supports_membership_changes: self.supports_membership_changes(),
            ..self.stage_view(link_cache)
        }
    }

    pub(super) fn narrate(&self, event: &Event, action: Option<&Action>) -> Narration {
        self.narrate_with(&self.cluster.cast, event, action)
    }

    /// Describes an event, calling the nodes by their names in `names`.
    pub fn narrate_with(&self, names: &Cast, event: &Event, action: Option<&Action>) -> Narration {
        let cast = &self.cluster.cast;
        let slot = self.slots.get(event.node.index());
        let epoch_name = slot.map_or("", |slot| self.protocol.summary(&*slot.state, cast).epoch_name);
        narrate(self.protocol.metadata(), names, epoch_name, event, action)
    }

    pub(super) fn forms(&self, node: NodeId) -> Vec<OpForm> {
        let cast = &self.cluster.cast;
        if node.index() >= cast.len() {
            return vec![];
        }
        let with_node_names = |form: OpForm| {
            let example = cast.substitute_names(&form.example);
            // Some operations refer to nodes by number, as in "P1", whatever their names are.
            if example != form.example && self.protocol.parse_operation(&example).is_err() {
                return form;
            }
            OpForm { example, template: cast.substitute_names(&form.template), ..form }
        };
        let manual_forms = self.protocol.manual_forms(cast.kind(node));
        self.protocol.forms(cast.role(node)).into_iter().chain(manual_forms).map(with_node_names).collect()
    }

    pub(super) fn load(&self) -> Load {
        let mut load = Load { in_flight: self.in_flight.unordered().count() as u32, ..Load::default() };
        for (node, member) in self.cluster.cast.iter() {
            let slot = &self.slots[node.index()];
            load.queued_inputs += slot.inbox.len() as u32;
            load.pending_writes += slot.pending_writes.len() as u32;
            if member.kind == Kind::Server && !member.has_left {
                load.servers += 1;
                load.running_servers += u32::from(slot.health == Health::Up);
            }
        }
        load
    }

    pub(super) fn has_link(&self, from: NodeId, to: NodeId) -> bool {
        let cast = &self.cluster.cast;
        let exists = |node: NodeId| node.index() < cast.len() && !cast.has_left(node);
        exists(from) && exists(to) && self.protocol.is_linked(cast, from, to)
    }

    /// Returns a shared name handle for every node.
    pub(super) fn named_nodes(&self) -> Vec<NamedNode> {
        let named = |(node, member): (NodeId, &Member)| NamedNode { node, name: member.name.as_str().into() };
        self.cluster.cast.iter().map(named).collect()
    }

    fn node_views(&self) -> Vec<NodeView> {
        let mut views: Vec<NodeView> = Vec::with_capacity(self.slots.len());
        for (node, _) in self.cluster.cast.iter() {
            views.push(self.node_view(node, views.last()));
        }
        views
    }

    /// Builds the view of `node`. Listing its operations is the costliest part, so they're copied from `other` if
    /// that node has the same role.
    pub(super) fn node_view(&self, node: NodeId, other: Option<&NodeView>) -> NodeView {
        let slot = &self.slots[node.index()];
        let mut summary = self.protocol.summary(&*slot.state, &self.cluster.cast);
        if let Some(state) = &slot.erased_state {
            mark_erased(&mut summary.cells, &self.protocol.summary(&**state, &self.cluster.cast).cells);
        }
        let timers: Vec<TimerView> = slot
            .timers
            .iter()
            .map(|timer| TimerView {
                kind: timer.timer.value.kind().to_ascii_lowercase(),
                armed_at: timer.armed_at,
                due: timer.due,
                length: slot.clock.true_duration(self.now, timer.delay),
                id: timer.id,
            })
            .collect();
        let cast = &self.cluster.cast;
        let name = |other: NodeId| self.name(other).to_owned();
        NodeView {
            node,
            id: self.name(node).to_owned(),
            cast_role: cast.role(node),
            is_client: cast.kind(node) == Kind::Client,
            status: match slot.health {
                Health::Down => Status::Down,
                Health::Left => Status::Left,
                Health::Paused => Status::Paused,
                Health::Up if slot.free_at(self.now) > self.now => Status::Busy,
                Health::Up => Status::Up,
            },
            role: summary.role,
            body: summary.body,
            mood: summary.mood,
            is_leader: summary.is_leader,
            holds_lock: summary.holds_lock,
            tokens: summary.tokens,
            screen: summary.screen,
            attempts: summary.attempts,
            hue: summary.hue,
            epoch: summary.epoch,
            epoch_name: summary.epoch_name,
            cells: complete_cells(summary.cells, slot, cast, self.now),
            timer_arc: summary.timer_arc.and_then(|arc| timers.iter().position(|timer| timer.kind == arc)),
            timers,
            offset: slot.clock.offset(self.now),
            drift: slot.clock.drift(),
            inbox_len: slot.inbox.len(),
            pending_writes: slot.pending_writes.len(),
            slowdown_percent: slot.slowdown_percent,
            last_sync: slot.last_sync.map(|synced| ClockSyncView {
                reference: self.name(synced.reference).to_owned(),
                round_trip: synced.round_trip,
                correction: synced.correction_micros,
                error: synced.max_error(),
            }),
            slewing_until: slot.clock.slewing_until(self.now),
            disk_latency: slot.disk_state.latency,
            disk_slowdown_percent: slot.disk_state.slowdown_percent,
            disk_full: slot.disk_state.full,
            corrupted_records: slot.pending_corruptions.len(),
            edges: summary
                .edges
                .iter()
                .map(|edge| EdgeView { to: name(edge.to), label: edge.label })
                .collect(),
            suspects: summary.suspects.into_iter().map(name).collect(),
            operations: match other.filter(|other| other.cast_role == cast.role(node)) {
                Some(other) => other.operations.clone(),
                None => self.forms(node).into_iter().map(|form| form.example).collect(),
            },
            byzantine_behaviors: self.byzantine_behaviors(node),
            active_behavior: slot.byzantine,
            status_label: None,
        }
    }

    pub(super) fn message_views(&self, nodes: &[NamedNode]) -> Vec<InFlightMessage> {
        let view = |(_, slot)| {
            let (header, payload) = self.in_flight.get(slot);
            let label = payload.label(&self.cluster.cast);
            InFlightMessage {
                msg_id: header.msg_id,
                id: format!("m{}", header.msg_id.0),
                from: nodes[header.from.index()].clone(),
                to: nodes[header.to.index()].clone(),
                kind: payload.kind().to_owned(),
                verb: label.verb,
                text: label.text,
                value: label.value,
                hue: label.hue,
                reply: label.reply,
                epoch: payload.epoch(),
                cause: header.cause,
                sent_at: header.sent_at,
                due: header.due,
                queued_until: header.queued_until(),
                bytes: self.is_bandwidth_limited(header).then(|| wire_size(&**payload)),
                held: self.is_held(header),
                caught: header.caught,
                prominence: label.prominence,
                will_be_lost: header.loss.is_some(),
                forged: header.forged,
            }
        };
        self.in_flight.sorted_slots().into_iter().map(view).collect()
    }

    fn link_views(&self, nodes: &[NamedNode], cache: &LinkViewCache) -> Arc<[LinkView]> {
        let mut cache = cache.0.borrow_mut();
        let departed = self.slots.iter().filter(|slot| slot.health == Health::Left).count();
        let node_counts = (nodes.len(), departed);
        let has_queueing = self.in_flight.unordered().any(|(header, _)| header.queued_until().is_some());
        match &*cache {
            Some(cached)
                if !has_queueing && cached.node_counts == node_counts && cached.links.ptr_eq(&self.links) =>
            {
                cached.views.clone()
            }
            _ => {
                let views = self.build_link_views(nodes);
                // Queue lengths are not part of the link state, so views that include them cannot be cached.
                let entry =
                    || CachedLinkViews { links: self.links.clone(), node_counts, views: views.clone() };
                *cache = (!has_queueing).then(entry);
                views
            }
        }
    }

    fn build_link_views(&self, nodes: &[NamedNode]) -> Arc<[LinkView]> {
        let cast = &self.cluster.cast;
        let pairs: Vec<(NodeId, NodeId)> = if cast.len() <= MAX_NODES_FOR_ALL_LINKS {
            let pairs_from = |from| cast.iter().map(move |(to, _)| (from, to));
            cast.iter()
                .flat_map(|(from, _)| pairs_from(from))
                .filter(|&(from, to)| self.has_link(from, to))
                .collect()
        } else {
            self.links.overridden().collect()
        };
        // One entry per message that is waiting for bandwidth.
        let mut queued: Vec<(NodeId, NodeId)> = vec![];
        for (header, _) in self.in_flight.unordered() {
            if header.queued_until().is_some_and(|until| until > self.now) {
                queued.push((header.from, header.to));
            }
        }
        link_views(&self.links, &pairs, nodes, queued)
    }

    fn next_views(&self, nodes: &[NamedNode]) -> Vec<NextView> {
        let in_flight = self.in_flight.sorted_slots();
        let view = |(due, _, action): (Time, u64, Action)| {
            let arrival;
            let (node, upcoming, msg_id) = match &action {
                Action::Deliver(msg_id) => {
                    let index = in_flight.binary_search_by_key(msg_id, |&(msg_id, _)| msg_id).ok()?;
                    let (_, slot) = in_flight[index];
                    let (header, payload) = self.in_flight.get(slot);
                    let message = payload.kind();
                    (header.to, Upcoming::Delivery { message, sender: self.name(header.from) }, Some(*msg_id))
                }
                Action::Fire(node, timer_id) => {
                    let timers = &self.slots[node.index()].timers;
                    let timer = timers.iter().find(|timer| timer.id == *timer_id)?;
                    (*node, Upcoming::Timer(timer.timer.value.kind()), None)
                }
                Action::Sync(node) => (*node, Upcoming::Write, None),
                Action::ProcessNext(node) => (*node, Upcoming::Input, None),
                Action::IssueNextRequest(session) => {
                    arrival = self.workload.running.as_ref()?.arrival(*session);
                    (arrival.client, Upcoming::Operation(&arrival.text), None)
                }
                _ => return None,
            };
            let text = describe_upcoming(self.name(node), upcoming);
            Some(NextView { text, due, action, node: nodes[node.index()].clone(), msg_id })
        };
        self.enabled().into_iter().filter_map(view).take(MAX_UPCOMING_EVENTS).collect()
    }
}
