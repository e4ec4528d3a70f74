//! Deliveries that have no effect. The envelope would just vanish, so its receiver says why.

use faultline_course::moves::timers;
use faultline_i18n::{tr, translate};
use faultline_model::NodeId;
use faultline_scene::Gesture;
use faultline_sim::{Action, AnyWorld, Decision, Event, EventKind, Loss, PendingMessage, Timeline};

use crate::context::Context;

/// The reason why a delivery has no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Futility {
    /// The receiver is down, or the link is cut.
    Lost(Loss),
    /// The receiver ignores the message, and has its own words for that.
    Decided(Decision),
    /// The receiver ignores the message under the rule with this sentence.
    Ruled(&'static str),
    /// The receiver ignores the message, and cites no rule.
    Unexplained,
}

impl Futility {
    /// Returns the reason in words. `node` is the receiver's name.
    fn describe(&self, node: &str) -> String {
        match self {
            Futility::Lost(Loss::Down) => tr!("{node} is down, so the message is lost"),
            Futility::Lost(_) => tr!("The message can’t reach {node}, so it’s lost"),
            Futility::Decided(decision) => decision.reason.text.clone(),
            Futility::Ruled(sentence) => [node, translate(sentence)].join(" "),
            Futility::Unexplained => tr!("{node} ignores this message"),
        }
    }
}

/// If `gesture` would deliver a message to no effect, returns the event of that delivery and the reason.
pub(crate) fn futility(gesture: Gesture, world: &dyn AnyWorld) -> Option<(Event, Futility)> {
    let Gesture::Deliver(id) = gesture else { return None };
    let mut after = world.fork();
    let event = after.apply(&Action::Deliver(id)).ok()?;
    if let EventKind::Lost(loss) = event.kind {
        return Some((event, Futility::Lost(loss)));
    }
    let (system, node) = (after.as_system()?, event.node);
    let state = |world: &dyn AnyWorld| {
        (world.node_state(node), world.node(node).map(|it| (it.status, it.pending_writes)), timers(world))
    };
    // A reply to a machine that is down tells nobody anything.
    let earlier = world.as_system()?.pending_messages();
    let is_heard = |it: &PendingMessage| system.is_up(it.to) && earlier.iter().all(|old| old.id != it.id);
    let has_sent = system.pending_messages().iter().any(is_heard);
    if event.kind != EventKind::Delivered || has_sent || state(world) != state(&*after) {
        return None;
    }
    let decision = system.decisions(node).last().filter(|it| it.event == after.event_count());
    let reason = match (decision, event.rules.last().and_then(|rule| world.metadata().rule(rule))) {
        (Some(decision), _) => Futility::Decided(Decision::clone(decision)),
        (None, Some(rule)) => Futility::Ruled(rule.sentence),
        (None, None) => Futility::Unexplained,
    };
    Some((event, reason))
}

/// Returns the receiver and its note for `gesture` at the cursor, if it delivers a message to no effect and no speech bubble says why.
pub(crate) fn remark(gesture: Gesture, cx: &Context, timeline: &Timeline) -> Option<(NodeId, String)> {
    let (event, reason) = futility(gesture, timeline.world())?;
    let shown_rules = &cx.run.as_ref()?.pacing.labels.reasons;
    if matches!(&reason, Futility::Decided(it) if shown_rules.iter().any(|rule| rule == it.rule)) {
        return None;
    }
    let receiver = timeline.world().receiver(event.msg_id?)?;
    Some((receiver, reason.describe(&cx.name_of(receiver, timeline))))
}
