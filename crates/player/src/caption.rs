//! The few events of a running system that are worth a caption.
//!
//! Most events are routine, such as heartbeats. The ones that tell the story are the learner's last move, a change of
//! role since then, and the decisions that machines give a reason for.

use faultline_course::moves::last_move;
use faultline_i18n::{tr, translate};
use faultline_scene::Names;
use faultline_sim::{EventKind, NodeView, Status, Timeline};

/// The number of events to look back on. A timeline's checkpoints are dense for about this long.
const RECENT_EVENTS: u32 = 1_024;
/// The most machines whose roles are followed. In a crowd, no single change is news.
const MAX_FOLLOWED_NODES: usize = 32;

/// Returns up to two sentences about the run at its cursor, the more important one first. The events up to position
/// `start` are setup.
pub fn sentences(timeline: &Timeline, names: &Names, start: u32) -> Vec<String> {
    let oldest = timeline.cursor().saturating_sub(RECENT_EVENTS).max(timeline.start());
    let since = last_move(timeline, start).min(timeline.cursor());
    let turn = role_change(timeline, names, since.max(oldest));
    let decision = latest_decision(timeline, names, turn.as_ref().map_or(since, |(event, _)| *event));
    if turn.is_some() || decision.is_some() {
        return turn.map(|(_, text)| text).into_iter().chain(decision).collect();
    }
    let the_move = Some(since + 1).filter(|&it| it <= timeline.cursor() && timeline.action_at(it).is_some());
    let event = latest_news(timeline, oldest, since).or(the_move);
    Vec::from_iter(event.and_then(|event| names.narrate(timeline, event)).map(|narration| narration.text))
}

/// Finds and describes the event after position `since` that gave a machine its role. If several machines have new
/// roles, the rarest role counts: the leader's, rather than a follower's.
fn role_change(timeline: &Timeline, names: &Names, since: u32) -> Option<(u32, String)> {
    if timeline.world().cast().iter().count() > MAX_FOLLOWED_NODES {
        return None;
    }
    let nodes_at = |position: u32| timeline.world_after(position).stage_view().nodes;
    let (before, now) = (nodes_at(since), timeline.world().stage_view().nodes);
    let servers = || now.iter().filter(|node| !node.is_client && node.status != Status::Down);
    let holders = |node: &NodeView| servers().filter(|other| other.role == node.role).count();
    // Winning the same unique role again, in a later term, counts as a change.
    let is_as_now = |nodes: &[NodeView], node: &NodeView| {
        let is_same =
            |old: &NodeView| old.role == node.role && (old.epoch == node.epoch || holders(node) > 1);
        nodes.get(node.node.index()).is_some_and(is_same)
    };
    let mut changed: Vec<&NodeView> = servers().filter(|node| !is_as_now(&before, node)).collect();
    let fewest = changed.iter().map(|node| holders(node)).min()?;
    changed.retain(|node| holders(node) == fewest);

    let (mut unchanged, mut number) = (since, timeline.cursor());
    while number - unchanged > 1 {
        let middle = unchanged.midpoint(number);
        let nodes = nodes_at(middle);
        if changed.iter().all(|node| is_as_now(&nodes, node)) { number = middle } else { unchanged = middle }
    }
    let (event, world) = (timeline.event(number)?, timeline.world());
    let rule = world.metadata().rule(event.rules.last()?)?;
    Some((number, format!("{} {}.", names.of(world.cast().name(event.node)), translate(rule.sentence))))
}

/// Quotes the last reason that a machine has given after position `since`.
fn latest_decision(timeline: &Timeline, names: &Names, since: u32) -> Option<String> {
    let (system, cast) = (timeline.world().as_system()?, timeline.world().cast());
    let latest = cast.iter().filter_map(|(node, _)| Some((node, system.decisions(node).last()?)));
    let (node, decision) = latest.filter(|(_, it)| it.event > since).max_by_key(|(_, it)| it.event)?;
    let quote = tr!("“{label}”", label = names.in_text(&decision.reason.text));
    Some(format!("{}: {quote}", names.of(cast.name(node))))
}

/// Returns the last event after position `since` that applies a rule, and either follows from the move there through
/// messages alone, or is the first after position `oldest` to apply that rule.
fn latest_news(timeline: &Timeline, oldest: u32, since: u32) -> Option<u32> {
    let (mut applied, mut consequences, mut news) = (vec![], vec![], None);
    for number in oldest + 1..=timeline.cursor() {
        let event = timeline.event(number)?;
        let is_move = number > since && timeline.action_at(number).is_some();
        let follows =
            is_move || event.kind == EventKind::Delivered && consequences.binary_search(&event.cause).is_ok();
        consequences.extend(follows.then_some(number));
        let Some(rule) = event.rules.last() else { continue };
        let is_first = !applied.contains(&rule);
        applied.extend(is_first.then_some(rule));
        // Once the window has moved on, a rule's first use in it is an accident of where it begins.
        let is_new = is_first && (oldest == 0 || number > oldest + RECENT_EVENTS / 2);
        if number > since && (follows || is_new) {
            news = Some(number);
        }
    }
    news
}
