//! The few events of a running system that are worth a caption.
//!
//! Most events are routine, such as heartbeats. The ones that tell the story are the learner's last move, a change of
//! role since then, and the decisions that machines give a reason for.

use std::cmp::Reverse;

use faultline_course::moves::last_move;
use faultline_i18n::{tr, translate};
use faultline_model::{NodeId, RuleId};
use faultline_scene::Names;
use faultline_sim::{Event, EventKind, NodeView, Status, Timeline};

/// The number of events to look back on. A timeline's checkpoints are dense for about this long.
const RECENT_EVENTS: u32 = 1_024;
/// The most machines whose roles are followed. In a crowd, no single change is news.
const MAX_FOLLOWED_NODES: usize = 32;
/// A rule is routine if it's applied more than once in this many events.
const ROUTINE_PERIOD: u32 = 20;

/// Returns up to two sentences about the run at its cursor, the more important one first. The events up to position
/// `start` are setup. `notable` has the IDs of the rules that are always worth a mention.
pub fn sentences(timeline: &Timeline, names: &Names, notable: &[String], start: u32) -> Vec<String> {
    let oldest = timeline.cursor().saturating_sub(RECENT_EVENTS).max(timeline.start());
    let since = last_move(timeline, start).min(timeline.cursor());
    let turn = role_change(timeline, names, since.max(oldest));
    let decision_by = |speaker: Option<NodeId>, since: u32| {
        let unspoken = latest_unspoken(timeline, names, notable, since.max(oldest), speaker);
        unspoken.max(latest_decision(timeline, names, since, speaker))
    };
    // The machine whose role has changed is heard first: a deposed leader, say, that erases its entries.
    let decision = match turn.as_ref().and_then(|(number, _)| Some((*number, timeline.event(*number)?.node)))
    {
        Some((number, node)) => decision_by(Some(node), number - 1).or_else(|| decision_by(None, number)),
        None => decision_by(None, since),
    };
    let decision = decision.filter(|it| turn.as_ref() != Some(it));
    // A change of role needs no sequel, unless a machine has given a reason since.
    let is_sequel =
        |event: &u32| turn.is_none() && decision.as_ref().is_none_or(|(decided, _)| event > decided);
    let news = latest_news(timeline, oldest, since)
        .filter(is_sequel)
        .and_then(|event| names.narrate(timeline, event));
    turn.into_iter().chain(decision).map(|(_, text)| text).chain(news.map(|it| it.text)).collect()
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
    // A handler may cite everyday rules after the one that matters. Among equals, the last describes the event.
    let earlier = || (number.saturating_sub(RECENT_EVENTS) + 1..number).filter_map(|it| timeline.event(it));
    let uses = |rule: &_| earlier().flat_map(|it| it.rules.iter()).filter(|it| it == rule).count();
    let change =
        describe(timeline, names, event, event.rules.iter().max_by_key(|rule| Reverse(uses(rule)))?)?;
    let node = names.of(world.cast().name(event.node));
    let is_first = timed_out_first(timeline, since, number) == Some(true);
    Some((number, if is_first { format!("{} {change}", tr!("{node} timed out first.")) } else { change }))
}

/// Returns whether the messages behind event `number` go back to a timeout that gave the same machine a new role, and
/// that was the first of its kind after position `since`.
fn timed_out_first(timeline: &Timeline, since: u32, number: u32) -> Option<bool> {
    let (node, mut origin) = (timeline.event(number)?.node, number);
    while timeline.event(origin)?.kind == EventKind::Delivered {
        origin = timeline.event(origin)?.cause;
    }
    let timeout = timeline
        .event(origin)
        .filter(|it| it.kind == EventKind::Fired && (since + 1..number).contains(&origin))?;
    let role_at =
        |position| Some(timeline.world_after(position).stage_view().nodes.get(node.index())?.role.clone());
    let mut earlier = (since + 1..origin).filter_map(|it| timeline.event(it));
    Some(role_at(origin - 1) != role_at(origin) && earlier.all(|it| it.rules != timeout.rules))
}

/// Finds and quotes the last reason that `speaker`, or else any machine, has given after position `since`.
fn latest_decision(
    timeline: &Timeline,
    names: &Names,
    since: u32,
    speaker: Option<NodeId>,
) -> Option<(u32, String)> {
    let (system, cast) = (timeline.world().as_system()?, timeline.world().cast());
    let speakers = cast.iter().filter(|(node, _)| speaker.is_none_or(|it| it == *node));
    let latest = speakers.filter_map(|(node, _)| Some((node, system.decisions(node).last()?)));
    let (node, decision) = latest.filter(|(_, it)| it.event > since).max_by_key(|(_, it)| it.event)?;
    let quote = tr!("“{label}”", label = names.in_text(&decision.reason.text));
    Some((decision.event, format!("{}: {quote}", names.of(cast.name(node)))))
}

/// Like [`latest_decision`], for a `notable` rule that another one followed in the same event. A machine gives a reason
/// only for the last.
fn latest_unspoken(
    timeline: &Timeline,
    names: &Names,
    notable: &[String],
    since: u32,
    speaker: Option<NodeId>,
) -> Option<(u32, String)> {
    let metadata = timeline.world().metadata();
    let is_notable = |rule| metadata.rule(rule).is_some_and(|rule| notable.iter().any(|id| id == rule.id));
    (since + 1..=timeline.cursor()).rev().find_map(|number| {
        let event = timeline.event(number).filter(|event| speaker.is_none_or(|it| it == event.node))?;
        let rule = event.rules.iter().find(|&rule| event.rules.last() != Some(rule) && is_notable(rule))?;
        Some((number, describe(timeline, names, event, rule)?))
    })
}

/// Returns the sentence for one of the rules that `event` applied.
fn describe(timeline: &Timeline, names: &Names, event: &Event, rule: RuleId) -> Option<String> {
    let world = timeline.world();
    Some(format!(
        "{} {}.",
        names.of(world.cast().name(event.node)),
        translate(world.metadata().rule(rule)?.sentence)
    ))
}

/// Returns `true` for a timeout that only repeats the one that armed it, as a heartbeat's does.
fn is_periodic(timeline: &Timeline, event: &Event) -> bool {
    event.kind == EventKind::Fired
        && timeline.event(event.cause).is_some_and(|cause| cause.rules == event.rules)
}

/// Returns the last event after position `since` that is a move, or that applies a rule and either follows from a move
/// through messages alone, or hasn't been routine since position `oldest`. Nothing is news before the first move, and
/// nor are a workload's requests or periodic timeouts.
fn latest_news(timeline: &Timeline, oldest: u32, since: u32) -> Option<u32> {
    let events_after =
        |position: u32| (position + 1..=timeline.cursor()).filter_map(|it| Some((it, timeline.event(it)?)));
    let mut uses = [0; 1 << u8::BITS];
    for rule in events_after(oldest).filter_map(|(_, event)| event.rules.last()) {
        uses[usize::from(rule.0)] += 1;
    }
    let max_uses = ((timeline.cursor() - oldest) / ROUTINE_PERIOD).max(1);
    let is_move = |number: u32| number <= timeline.cursor() && timeline.action_at(number).is_some();
    let (mut consequences, mut news) = (vec![], Some(since + 1).filter(|number| is_move(*number)));
    for (number, event) in events_after(since.max(oldest)) {
        let is_reaction =
            event.kind == EventKind::Delivered && consequences.binary_search(&event.cause).is_ok();
        let follows = is_reaction || is_move(number);
        let is_background =
            event.kind == EventKind::Invoked || is_periodic(timeline, event) || news.is_none();
        consequences.extend(follows.then_some(number));
        if event
            .rules
            .last()
            .is_some_and(|rule| follows || !is_background && uses[usize::from(rule.0)] <= max_uses)
        {
            news = Some(number);
        }
    }
    news
}
