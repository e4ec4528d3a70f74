//! Turns taps, drags and swipes on the stage into legal moves, or says why they make none.

use faultline_course::moves::{OpenMove, Spent, only_partition};
use faultline_course::{FaultMove, Rules};
use faultline_i18n::tr;
use faultline_model::{Cast, Duration, MsgId, NodeId};
use faultline_scene::{Face, Gesture, Overlay, Scene, Target, Travel};
use faultline_sim::AnyWorld;

use crate::Touch;

/// The moves that the learner can make at this moment.
#[derive(Default)]
pub struct Offer<'a> {
    /// The rules of the task or playground on the stage, which explain a refusal.
    pub rules: Option<&'a Rules>,
    pub moves: Vec<OpenMove>,
    pub spent: Spent,
    /// The gesture of a dial's clock, which takes effect while it's being dragged.
    pub clock: Option<Gesture>,
    /// The reason why there are no moves, if there are none.
    pub idle_reason: &'static str,
}

/// The meaning of a [`Touch`].
pub enum Intent {
    /// A legal move.
    Move(OpenMove),
    /// A touch that is refused or needs another, with a note to show at a target.
    Remark(Option<Target>, String),
    /// A machine that changed sides in the partition being picked, and whether it will be cut off.
    Pick(NodeId, bool),
    /// A tap on something that doesn't have exactly one move, or on the ground.
    Inspect(Option<Target>),
    /// A knob that has moved without taking effect.
    Preview,
}

/// The gestures that the learner is in the middle of.
#[derive(Clone, Default)]
pub struct GestureRecognizer {
    /// The knob that is being dragged.
    dragged: Option<OpenMove>,
    /// The machines that have been tapped to form one side of a partition, while the learner is picking them.
    picked: Option<Vec<NodeId>>,
}

impl GestureRecognizer {
    /// Returns the meaning of a touch, given the earlier ones and the moves on offer.
    pub fn interpret(&mut self, touch: &Touch, offer: &Offer<'_>, cast: &Cast) -> Intent {
        match *touch {
            Touch::Tap(target) => self.tap(target, offer, cast),
            Touch::Explain(target) => Intent::Inspect(target),
            Touch::Use(chosen) | Touch::Drag(chosen) if offer.clock == Some(chosen.gesture) => {
                Intent::Move(chosen)
            }
            Touch::Use(chosen) => self.press(chosen, offer, cast),
            Touch::Partition(ref side) => self.partition(side, offer, cast),
            Touch::Drag(dragged) => {
                self.dragged = Some(dragged);
                Intent::Preview
            }
            Touch::CancelDrag => {
                self.dragged = None;
                Intent::Preview
            }
        }
    }

    /// Moves the dragged knob in `overlay`, and marks the picked machines.
    pub fn draw(&self, overlay: &mut Overlay) {
        for handle in &mut overlay.handles {
            handle.stop =
                self.dragged.filter(|it| it.gesture == handle.gesture).map_or(handle.stop, |it| it.stop);
        }
        overlay.tappable.extend(self.picked.iter().flatten().copied().map(Target::Node));
    }

    fn tap(&mut self, target: Target, offer: &Offer<'_>, cast: &Cast) -> Intent {
        if let (Target::Node(node), Some(picked)) = (target, &mut self.picked) {
            return match picked.binary_search(&node) {
                Ok(index) => {
                    picked.remove(index);
                    Intent::Pick(node, false)
                }
                Err(index) => {
                    picked.insert(index, node);
                    Intent::Pick(node, true)
                }
            };
        }
        let mut moves = offer.moves.iter().filter(|it| it.gesture.is_on(target));
        // Nothing about a machine says that a tap would break it, so that takes its button.
        let needs_button = |gesture: Gesture| gesture.node().is_some() && FaultMove::of(gesture).is_some();
        match (moves.next(), moves.next()) {
            (Some(&only), None) if !needs_button(only.gesture) => self.press(only, offer, cast),
            _ => Intent::Inspect(Some(target)),
        }
    }

    /// Makes the move of a handle, or says why it isn't allowed.
    fn press(&mut self, chosen: OpenMove, offer: &Offer<'_>, cast: &Cast) -> Intent {
        self.dragged = None;
        let Some(rules) = offer.rules else { return Intent::Remark(None, offer.idle_reason.to_owned()) };
        if offer.moves.contains(&chosen) {
            self.picked = None;
            return Intent::Move(chosen);
        }
        let reason = match chosen.gesture {
            Gesture::Partition if chosen.stop == 0 && offer.has(Gesture::Partition) => {
                return self.press_partition(offer, cast);
            }
            _ if offer.moves.is_empty() => offer.idle_reason.to_owned(),
            Gesture::Skew(_) if offer.has(chosen.gesture) => {
                tr!("Drag the knob farther around the clock").to_owned()
            }
            gesture => rules.refusal(gesture, &offer.spent),
        };
        Intent::Remark(chosen.gesture.node().map(Target::Node), reason)
    }

    /// Handles the Partition button, which first lets the learner tap the machines of one side, and then parts them.
    fn press_partition(&mut self, offer: &Offer<'_>, cast: &Cast) -> Intent {
        match (only_partition(&offer.moves), self.picked.take()) {
            (Some(only), _) => Intent::Move(only),
            (None, Some(side)) => self.partition(&side, offer, cast),
            (None, None) => {
                self.picked = Some(vec![]);
                Intent::Remark(None, tr!("Tap the machines on one side, then Partition again").to_owned())
            }
        }
    }

    /// Partitions the network into `side` and the rest.
    fn partition(&mut self, side: &[NodeId], offer: &Offer<'_>, cast: &Cast) -> Intent {
        self.picked = None;
        let Some(rules) = offer.rules else { return Intent::Remark(None, offer.idle_reason.to_owned()) };
        match rules.partition(cast, side) {
            OpenMove { stop: 0, .. } => Intent::Remark(None, rules.refusal(Gesture::Partition, &offer.spent)),
            chosen => self.press(chosen, offer, cast),
        }
    }
}

impl Offer<'_> {
    fn has(&self, gesture: Gesture) -> bool {
        self.moves.iter().any(|it| it.gesture == gesture)
    }

    /// Turns a tap on a message into a tap on the link that it covers, if that can be cut and messages flow by themselves.
    pub(crate) fn tap_through(&self, touch: &Touch, world: &dyn AnyWorld) -> Option<Touch> {
        let Touch::Tap(Target::Message(id)) = *touch else { return None };
        if self.rules?.flow == Duration::ZERO || self.moves.iter().any(|it| message_of(it.gesture).is_some())
        {
            return None;
        }
        let view = world.stage_view();
        let message = view.in_flight.iter().find(|message| message.msg_id == id)?;
        let (from, to) = (message.from.node, message.to.node);
        self.has(Gesture::Cut(from.min(to), from.max(to))).then_some(Touch::Tap(Target::Link(from, to)))
    }

    /// Answers [`Intent::Inspect`]: a machine says what it's doing, unless that `is_secret`, and anything else says why it
    /// stays as it is.
    pub(crate) fn explain(
        &self,
        target: Option<Target>,
        scene: &Scene,
        world: &dyn AnyWorld,
        is_secret: bool,
    ) -> String {
        if let Some(Target::Node(id)) = target
            && scene.node(id).is_some_and(|node| !matches!(node.face, Face::Crashed | Face::Paused))
            && let Some(metrics) = metrics(world, id)
        {
            return metrics;
        }
        let text = match (target, self.rules.filter(|_| !self.moves.is_empty())) {
            (Some(Target::Node(id)), _) if !is_secret => return self.describe_node(id, scene),
            (None, _) if metrics(world, NodeId(0)).is_some() => tr!("Tap a machine to inspect it"),
            (Some(Target::Link(a, b)), Some(rules)) => return rules.refusal(Gesture::Cut(a, b), &self.spent),
            (_, None) => self.idle_reason,
            (Some(Target::Message(id)), Some(rules)) => describe_message(id, rules, scene, world),
            (Some(Target::Node(_)), _) => self.idle_reason,
            (None, _) if self.has(Gesture::Partition) => {
                tr!("Swipe between the machines to partition the network")
            }
            (None, _) if self.moves.iter().any(|it| matches!(it.gesture, Gesture::Cut(..))) => {
                tr!("Tap a wire to cut it")
            }
            (None, _) if scene.messages.is_empty() => tr!("Tap one of the buttons"),
            (None, _) => tr!("Tap a message or a button"),
        };
        text.to_owned()
    }

    fn describe_node(&self, id: NodeId, scene: &Scene) -> String {
        let has_handles = self.moves.iter().any(|it| it.gesture.node() == Some(id));
        let text = match scene.node(id).map(|node| (node.face, node.status.as_str())) {
            _ if self.clock == Some(Gesture::Skew(id)) => tr!("Drag the hand to set the clock"),
            _ if has_handles => tr!("Use one of the buttons beside me"),
            Some((Face::Crashed, _)) => tr!("This machine is down"),
            Some((Face::Paused, _)) => tr!("This machine is paused"),
            Some((Face::Overloaded, _)) => tr!("I have more work than I can handle"),
            Some((Face::Busy | Face::Worried, "")) => tr!("I’m waiting"),
            Some((_, "")) | None => tr!("I’m up and running"),
            Some((_, status)) => return tr!("Right now: {status}"),
        };
        text.to_owned()
    }
}

/// Returns the message that a gesture acts on, if any.
pub(crate) fn message_of(gesture: Gesture) -> Option<MsgId> {
    match gesture {
        Gesture::Deliver(id) | Gesture::Catch(id) | Gesture::Drop(id) => Some(id),
        _ => None,
    }
}

/// Says why a tap doesn't deliver a message.
fn describe_message(id: MsgId, rules: &Rules, scene: &Scene, world: &dyn AnyWorld) -> &'static str {
    let is_arriving = scene.messages.iter().any(|it| it.id == id && matches!(it.travel, Travel::Arriving));
    match world.stage_view().in_flight.iter().find(|message| message.msg_id == id) {
        Some(message) if message.will_be_lost => tr!("This message won’t get through"),
        Some(_) if is_arriving => tr!("This message is already on its way"),
        Some(message) if message.held || rules.stalls(&message.kind) => {
            tr!("This message is stuck in the network")
        }
        Some(_) if scene.paused && rules.flow > Duration::ZERO => {
            tr!("Time stands still. This message travels on after your next move")
        }
        _ => tr!("This message arrives by itself"),
    }
}

/// Returns a machine's metrics, if the protocol publishes them as the observable `metrics.<machine>`.
fn metrics(world: &dyn AnyWorld, node: NodeId) -> Option<String> {
    let name = ["metrics.", world.cast().name(node)].concat();
    world.observables_of("metrics").into_iter().find(|it| it.name == name).map(|it| it.value)
}
