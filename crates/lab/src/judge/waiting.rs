//! Says what each node of a stuck run is waiting for.
//!
//! This reports only what the run shows: timers, messages, and whether a state changes. It never interprets a field.

use faultline_i18n::tr;
use faultline_model::NodeId;
use faultline_sim::{EventKind, Timeline};

use super::Step;
use super::execution::Execution;
use super::narrator::{Scene, first_line, join, quote};
use crate::inspect::ActionKind;

/// The most kinds of repeating event that are listed for one node.
const MAX_REPEATS: usize = 3;

/// The end of a run that never finishes.
pub(super) struct StuckRun<'a> {
    execution: &'a Execution,
    scenes: &'a [Scene],
    /// The second half of the events since the last fault, if the run goes on forever.
    steady: &'a [Scene],
}

fn changes_state(scene: &&Scene) -> bool {
    scene.activity.as_ref().is_some_and(|activity| activity.changed_state)
}

fn handler_line(scene: &Scene) -> Option<u32> {
    first_line(&scene.activity.as_ref()?.handler)
}

impl<'a> StuckRun<'a> {
    /// Examines a run in which no faults occur from event `first_settling` on.
    pub fn new(execution: &'a Execution, scenes: &'a [Scene], first_settling: u32) -> StuckRun<'a> {
        let settling = scenes.iter().rev().take_while(|scene| scene.number >= first_settling).count();
        let length = if execution.next_pending(|_| true).is_some() { settling / 2 } else { 0 };
        StuckRun { execution, scenes, steady: &scenes[scenes.len() - length..] }
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.execution.world.system().is_up(node)
    }

    /// Returns the event after which a node's state stays the same, unless it keeps changing.
    pub fn last_change(&self, node: NodeId) -> Option<&'a Scene> {
        let last = self.scenes.iter().filter(|scene| scene.event.node == node).rfind(changes_state)?;
        (self.is_up(node) && self.steady.first().is_none_or(|first| last.number < first.number))
            .then_some(last)
    }

    /// Returns the latest instance of each kind of handler call that keeps occurring at a node.
    fn repeats(&self, node: NodeId) -> Vec<&'a Scene> {
        let calls = || self.steady.iter().filter(|it| it.event.node == node && it.activity.is_some());
        let kind = |scene: &Scene| (scene.event.kind, scene.event.variant);
        let mut latest: Vec<&Scene> = vec![];
        for scene in calls().rev() {
            if latest.iter().all(|it| kind(it) != kind(scene))
                && calls().filter(|it| kind(it) == kind(scene)).count() > 1
            {
                latest.push(scene);
            }
        }
        // A timer is what keeps a loop going, so it comes first.
        faultline_model::sort_by_key(&mut latest, |scene| {
            (scene.event.kind != EventKind::Fired, scene.number)
        });
        latest
    }

    /// Returns the line to look at for a node that makes no progress: the timer that it keeps repeating, the line
    /// that cleared its last timer, or else the handler that last changed its state.
    pub fn line(&self, node: NodeId) -> Option<u32> {
        let timer = self.repeats(node).into_iter().find(|scene| scene.event.kind == EventKind::Fired);
        timer
            .and_then(handler_line)
            .or_else(|| self.last_timer(node)?.1)
            .or_else(|| handler_line(self.last_change(node)?))
    }

    /// Describes one node, in whole sentences that refer to `steps` by number.
    pub fn describe(&self, node: NodeId, timeline: &Timeline, steps: &[Step]) -> String {
        let name = timeline.world().cast().name(node);
        if !self.is_up(node) {
            return tr!("{name} is down, and the others have to manage without it.");
        }
        let repeats = self.repeats(node);
        let mut sentences = vec![];
        if !self.has_timer(node) {
            sentences.push(match repeats.is_empty() {
                true => tr!("{name} has no timer set, so it waits for a message, and none comes."),
                false => tr!("{name} has no timer set, so it only reacts to messages."),
            });
            sentences.extend(self.last_timer(node).map(|(timer, line)| match line {
                Some(line) => tr!("Line {line} cleared its `{timer}` timer, and nothing set another."),
                None => tr!("Its `{timer}` timer fired last, and nothing set another."),
            }));
        }
        sentences.extend(repeats.iter().take(MAX_REPEATS).map(|scene| self.describe_repeat(scene, timeline)));
        let position = |scene: &Scene| steps.iter().position(|step| step.event == scene.number);
        if let Some(index) = self.last_change(node).and_then(position) {
            sentences.push(tr!("{name}’s state doesn’t change after step {step}.", step = index + 1));
        }
        sentences.join(" ")
    }

    fn has_timer(&self, node: NodeId) -> bool {
        self.execution.timers.iter().any(|timer| timer.node == node)
    }

    /// For a node without a timer, returns the last one that it had since it booted, and the line that cleared it,
    /// unless it fired.
    fn last_timer(&self, node: NodeId) -> Option<(&'a str, Option<u32>)> {
        let own = self.scenes.iter().rev().filter(|scene| scene.event.node == node && !self.has_timer(node));
        own.take_while(|scene| scene.event.kind != EventKind::Crashed).find_map(|scene| {
            let cleared =
                scene.activity.as_ref()?.actions.iter().rev().find_map(|action| match action.kind {
                    ActionKind::ClearTimer(timer) => Some((timer, Some(action.line?))),
                    _ => None,
                });
            cleared.or((scene.event.kind == EventKind::Fired).then_some((scene.event.variant, None)))
        })
    }

    /// Describes a call that keeps occurring, by its latest instance.
    fn describe_repeat(&self, scene: &Scene, timeline: &Timeline) -> String {
        let cast = timeline.world().cast();
        let (name, kind) = (cast.name(scene.event.node), scene.event.variant);
        let line = handler_line(scene).map_or(String::new(), |line| format!(" ({})", tr!("line {line}")));
        let is_alike = |it: &&Scene| {
            (it.event.node, it.event.kind, it.event.variant) == (scene.event.node, scene.event.kind, kind)
        };
        let alike = || self.steady.iter().filter(is_alike);
        let names = |nodes: &mut dyn Iterator<Item = NodeId>| {
            let distinct: std::collections::BTreeSet<NodeId> = nodes.collect();
            join(distinct.into_iter().map(|node| cast.name(node).to_owned()).collect())
        };
        let trigger = match &scene.message {
            Some(message) if scene.event.kind == EventKind::Delivered => tr!(
                "{name} keeps receiving {message} from {senders}{line}",
                message = quote(&message.body),
                senders = names(&mut alike().filter_map(|it| it.event.peer))
            ),
            _ => tr!("{name}’s `{kind}` timer keeps firing{line}"),
        };
        let sends = || {
            let actions =
                alike().filter_map(|it| it.activity.as_ref()).flat_map(|activity| &activity.actions);
            actions.filter_map(|it| {
                if let ActionKind::Send(to, body) = &it.kind { Some((*to, body)) } else { None }
            })
        };
        let Some((_, latest)) = sends().next_back() else { return tr!("{trigger}, and it sends nothing.") };
        let (message, recipients) = (quote(latest), names(&mut sends().map(|(to, _)| to)));
        match sends().all(|(_, body)| quote(body) == message) {
            true => tr!("{trigger}, and it sends the same {message} to {recipients} every time."),
            false => tr!("{trigger}, and it sends messages such as {message} to {recipients}."),
        }
    }
}
