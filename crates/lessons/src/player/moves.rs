//! The moves of a task in paused time: which are available, and what each does to the run.

use faultline_i18n::tr;
use faultline_model::{Cast, MsgId, NodeId};
use faultline_scene::{Gesture, Overlay, Scene, Target, describe};
use faultline_sim::{Action, ActionCounts, InFlightMessage, Moment, Progress, Timeline};

use crate::runner::{PrepareError, run_script};
use crate::task::{OpenMove, Spent};
use crate::{Lesson, Moves, NoteAnchor, Rules};

/// The maximum number of automatic events after a move. It ends an endless exchange of messages.
const MAX_AUTOMATIC_EVENTS: usize = 300;

/// A move that the learner can make.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    /// The move's name in solutions: an action's ID, or a command such as `deliver S1->K Set`. A second
    /// message of the same kind on the same link has the suffix ` #2`, and a drag is followed by its position.
    pub key: String,
    /// The text on the move's button.
    pub label: String,
    /// The part of the stage that makes the move when tapped.
    pub target: Option<Target>,
    effect: Effect,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    Deliver(MsgId),
    Drop(MsgId),
    /// Runs the script of the action with this index.
    Script(usize),
    /// Runs the script of the action with this index for a position on a ring, once one is chosen.
    Place(usize, Option<u64>),
    /// A move of an open task, and what the attempt has used once it's made.
    Open(OpenMove, Spent),
}

impl Move {
    /// Returns the move among `moves` that `key` names, ignoring case and spacing.
    pub(super) fn find(moves: &[Move], key: &str) -> Option<Move> {
        moves.iter().find_map(|it| match (it.effect, key.split_once(' ')) {
            (Effect::Place(index, None), Some((id, position))) if id == it.key => {
                let effect = Effect::Place(index, Some(position.parse().ok()?));
                Some(Move { key: key.to_owned(), effect, ..it.clone() })
            }
            _ => Move::is_named(&it.key, key).then(|| it.clone()),
        })
    }

    /// Returns `true` if an author could write `key` as `name`. Case, spacing and the spelling of signs don't matter, and
    /// the kind of a timer can be left out.
    pub(super) fn is_named(key: &str, name: &str) -> bool {
        let normalize = |key: &str| key.replace([' ', '+'], "").replace('−', "-");
        let short =
            key.rsplit_once(' ').filter(|_| key.starts_with("timeout ")).map_or(key, |(short, _)| short);
        [key, short].iter().any(|key| normalize(key).eq_ignore_ascii_case(&normalize(name)))
    }

    /// Returns the gesture and stop, if this is a move of an open task.
    pub fn open(&self) -> Option<OpenMove> {
        if let Effect::Open(open, _) = self.effect { Some(open) } else { None }
    }

    /// Returns the faults and requests that an open task has used once this move is made.
    pub(super) fn spent(&self) -> Spent {
        if let Effect::Open(_, spent) = self.effect { spent } else { Spent::default() }
    }

    /// Returns the node to drag, if the move still needs a position.
    pub(super) fn dragged_node(&self) -> Option<NodeId> {
        match (self.effect, self.target) {
            (Effect::Place(_, None), Some(Target::Node(node))) => Some(node),
            _ => None,
        }
    }

    /// Returns the move among `moves`, those of a later decision, that a learner would take for this one. Keys
    /// don't tell, because messages are renumbered and two actions can share a label.
    pub(super) fn counterpart(&self, moves: &[Move]) -> Option<Move> {
        let is_same = |other: &&Move| match (self.effect, other.effect) {
            (Effect::Script(_), Effect::Script(_)) => self.label == other.label,
            (Effect::Open(open, _), Effect::Open(other, _)) => open == other,
            (effect, other) => effect == other,
        };
        match self.effect {
            Effect::Place(..) => Move::find(moves, &self.key),
            _ => moves.iter().find(is_same).cloned(),
        }
    }

    /// Returns `true` if tapping `target` makes this move. A link can be tapped in either direction.
    pub(super) fn is_at(&self, target: Target) -> bool {
        self.target == Some(target)
            || matches!(target, Target::Link(from, to) if self.target == Some(Target::Link(to, from)))
    }

    /// Applies the move and the automatic deliveries that follow it to a copy of the run up to the cursor.
    pub(super) fn apply(&self, timeline: &Timeline, moves: &Moves) -> Result<Timeline, PrepareError> {
        let mut next = timeline.copy_until(timeline.cursor());
        let mut act = |action| next.act(action).map(drop).map_err(|error| PrepareError::Script(error.0));
        match self.effect {
            Effect::Deliver(id) => act(Action::Deliver(id))?,
            Effect::Drop(id) => act(Action::Drop(id))?,
            Effect::Open(open, _) => {
                let mut rules = moves.rules.iter();
                rules
                    .try_for_each(|rules| rules.perform(&mut next, open))
                    .map_err(|error| PrepareError::Script(error.0))?;
            }
            Effect::Script(index) => run_script(&mut next, &moves.actions[index].script)?,
            Effect::Place(index, position) => {
                run_script(&mut next, &moves.actions[index].script_at(position.unwrap_or(0)))?
            }
        }
        if !moves.deliver.is_empty() {
            deliver_automatically(&mut next, moves);
        }
        Ok(next)
    }
}

fn is_listed(kinds: &[String], message: &InFlightMessage) -> bool {
    kinds.iter().any(|kind| kind.eq_ignore_ascii_case(&message.kind))
}

/// Completes pending work at the nodes, and delivers every message that doesn't wait for the learner.
fn deliver_automatically(timeline: &mut Timeline, moves: &Moves) {
    for _ in 0..MAX_AUTOMATIC_EVENTS {
        let world = timeline.world();
        let mut actions = world.enabled();
        actions.retain(|action| matches!(action, Action::Sync(_) | Action::ProcessNext(_)));
        for message in world.stage_view().in_flight {
            if !message.held && !is_listed(&moves.deliver, &message) {
                actions.push(Action::Deliver(message.msg_id));
            }
        }
        if !actions.into_iter().any(|action| timeline.act(action).is_ok()) {
            return;
        }
    }
}

/// Returns the moves that are possible at the cursor, after the moves in `made`. Deliveries
/// come before drops, and have no labels yet (see [`add_labels`]).
pub(super) fn available(timeline: &Timeline, moves: &Moves, made: &[Move]) -> Vec<Move> {
    if let Some(rules) = &moves.rules {
        let (world, spent) = (timeline.world(), made.last().map(Move::spent).unwrap_or_default());
        let to_move = |open: OpenMove| Move {
            key: rules.key(world, open),
            label: String::new(),
            target: None,
            effect: Effect::Open(open, rules.spend(spent, world, open.gesture)),
        };
        return rules.legal_moves(world, &spent).into_iter().map(to_move).collect();
    }
    let counts = ActionCounts::at_cursor(timeline);
    let moment = Moment::new(timeline.world(), &counts);
    let mut available = vec![];
    for (index, action) in moves.actions.iter().enumerate() {
        let uses = made.iter().filter(|it| it.key.split(' ').next() == Some(&action.id)).count();
        let is_offered = action.times.is_none_or(|times| uses < usize::from(times))
            && action.when.as_ref().is_none_or(|when| when.is_met(&moment, &Progress::new(when)))
            && run_script(&mut timeline.copy_until(timeline.cursor()), &action.script_at(0)).is_ok();
        if is_offered {
            let target = action.tap.as_ref().and_then(|anchor| resolve(anchor, timeline.world().cast()));
            let (key, label) = (action.id.clone(), action.label.clone());
            let effect = if action.is_drag { Effect::Place(index, None) } else { Effect::Script(index) };
            available.push(Move { key, label, target, effect });
        }
    }
    let in_flight = &moment.view().in_flight;
    for (verb, kinds) in [("deliver", &moves.deliver), ("drop", &moves.drop)] {
        for (index, message) in in_flight.iter().enumerate().filter(|(_, it)| is_listed(kinds, it)) {
            let InFlightMessage { from, to, kind, msg_id, .. } = message;
            let (effect, action) = match verb {
                "deliver" => (Effect::Deliver(*msg_id), Action::Deliver(*msg_id)),
                _ => (Effect::Drop(*msg_id), Action::Drop(*msg_id)),
            };
            if timeline.world().fork().apply(&action).is_err() {
                continue;
            }
            let twins =
                in_flight[..index].iter().filter(|it| (&it.from, &it.to, &it.kind) == (from, to, kind));
            let key = match twins.count() {
                0 => format!("{verb} {}->{} {kind}", from.name, to.name),
                count => format!("{verb} {}->{} {kind} #{}", from.name, to.name, count + 1),
            };
            available.push(Move {
                key,
                label: String::new(),
                target: Some(Target::Message(*msg_id)),
                effect,
            });
        }
    }
    available
}

/// Labels the deliveries and drops with the names that `scene` shows. Moves on hidden messages get their key.
pub(super) fn add_labels(moves: &mut [Move], rules: Option<&Rules>, scene: &Scene) {
    let name = |id| scene.node(id).map_or("", |node| node.name.as_str());
    for item in moves {
        let (id, is_delivery) = match (item.effect, item.open().map(|it| it.gesture)) {
            (Effect::Deliver(id), _) | (_, Some(Gesture::Deliver(id))) => (id, true),
            (Effect::Drop(id), _) | (_, Some(Gesture::Drop(id))) => (id, false),
            _ => {
                rules.zip(item.open()).inspect(|(rules, open)| item.label = rules.label(*open, scene));
                continue;
            }
        };
        let Some(message) = scene.messages.iter().find(|message| message.id == id) else {
            item.label.clone_from(&item.key);
            continue;
        };
        let (label, from, to) = (&message.label, name(message.from), name(message.to));
        let is_ambiguous = scene
            .messages
            .iter()
            .any(|it| it.label == *label && it.to == message.to && it.from != message.from);
        // Between two nodes, the label says enough, unless the same one also travels the other way.
        let is_pair = scene.nodes.len() == 2
            && !scene.messages.iter().any(|it| it.label == *label && it.to != message.to);
        item.label = match (is_delivery, is_ambiguous) {
            (true, false) if is_pair => tr!("Deliver “{label}”"),
            (_, false) if is_pair => tr!("Drop “{label}”"),
            (true, false) => tr!("Deliver {label} to {to}"),
            (true, true) => tr!("Deliver {label} from {from} to {to}"),
            (_, false) => tr!("Drop {label} to {to}"),
            (_, true) => tr!("Drop {label} from {from} to {to}"),
        };
    }
}

/// Returns the text on the button of the move `key`, or `None` if the step doesn't offer that move at the cursor.
pub fn move_label(lesson: &Lesson, step: usize, timeline: &Timeline, key: &str) -> Option<String> {
    let mut chosen = [Move::find(&available(timeline, lesson.steps.get(step)?.moves.as_ref()?, &[]), key)?];
    let (mut view, casting) = (timeline.world().stage_view(), lesson.casting_at(step));
    lesson.labels_at(step).apply(&mut view);
    add_labels(
        &mut chosen,
        lesson.steps[step].task(),
        &describe(&view, casting.figure_in(timeline.world()), &casting, &Overlay::default()),
    );
    let [Move { label, .. }] = chosen;
    Some(label)
}

pub(super) fn resolve(anchor: &NoteAnchor, cast: &Cast) -> Option<Target> {
    Some(match anchor {
        NoteAnchor::Node(name) => Target::Node(cast.find(name)?),
        NoteAnchor::Link(from, to) => Target::Link(cast.find(from)?, cast.find(to)?),
    })
}

/// Makes the moves with the given keys at the cursor, skipping those that aren't possible. Returns the number
/// of moves made.
pub fn replay_moves(timeline: &mut Timeline, moves: &Moves, keys: &[&str]) -> usize {
    let mut made = vec![];
    keys.iter().filter(|key| replay_move(timeline, moves, &mut made, key)).count()
}

/// Makes a move at the cursor, after those in `made`, and adds it to them. Returns `false` if it isn't possible.
pub(crate) fn replay_move(timeline: &mut Timeline, moves: &Moves, made: &mut Vec<Move>, key: &str) -> bool {
    let Some(chosen) = Move::find(&available(timeline, moves, made), key) else { return false };
    let Ok(next) = chosen.apply(timeline, moves) else { return false };
    *timeline = next;
    made.push(chosen);
    true
}
