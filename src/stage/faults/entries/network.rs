//! Menu entries for messages and links.

use faultline_course::Verb;
use faultline_i18n::tr;
use faultline_model::{Bandwidth, Latency, NodeId, Probability, SortedSet};
use faultline_sim::{Action, InFlightMessage, LinkView, Status, WorldView};

use super::{Entry, MenuAction, MenuContext, delays, join_sections, or_default};
use crate::session::StageConfig;
use crate::ui::widgets::Icon;

/// Returns the directed link from `from` to `to`, if the view includes it.
pub fn find_link(view: &WorldView, from: NodeId, to: NodeId) -> Option<&LinkView> {
    view.links.iter().find(|link| (link.from.node, link.to.node) == (from, to))
}

/// Returns the menu entries for an in-flight message.
pub fn message_entries(message: &InFlightMessage, context: MenuContext<'_>) -> Vec<Entry> {
    let (id, from, to) = (message.msg_id, message.from.node, message.to.node);
    let mut entries = vec![Entry::action(tr!("Deliver now"), Icon::Deliver, Action::Deliver(id))];
    if context.allows(Verb::Drop) {
        entries.push(Entry::action(tr!("Drop"), Icon::Drop, Action::Drop(id)).with_shortcut("D"));
    }
    if context.allows(Verb::Delay) {
        entries.push(
            Entry::presets(tr!("Delay"), Icon::Delay, delays(), |by| vec![Action::Delay(id, by)])
                .under(tr!("Delay a message")),
        );
    }
    if context.allows(Verb::Duplicate) {
        entries.push(
            Entry::action(tr!("Duplicate"), Icon::Copy, Action::Duplicate(id))
                .under(tr!("Duplicate a message")),
        );
    }
    // A message can outlive its link.
    if context.view.nodes.iter().any(|node| [from, to].contains(&node.node) && node.status == Status::Left) {
        return entries;
    }
    let mut advanced = vec![];
    if context.allows(Verb::DropAll) {
        advanced.push(Entry::action(
            tr!("Drop all like this"),
            Icon::Drop,
            Action::DropAll(from, to, message.kind.clone()),
        ));
    }
    if context.allows(Verb::Hold) {
        advanced.push(if message.held {
            Entry::action(tr!("Release"), Icon::Play, Action::Release(from, to))
        } else {
            Entry::action(tr!("Hold all on this link"), Icon::Hold, Action::Hold(from, to))
        });
    }
    join_sections(entries, advanced)
}

fn probabilities() -> [(Probability, String); 4] {
    const PPM_PER_PERCENT: u32 = 10_000;
    [10, 30, 70, 0].map(|percent| (Probability(percent * PPM_PER_PERCENT), format!("{percent}%")))
}

/// The two directions of a link.
struct Directions<'a> {
    forward: &'a LinkView,
    reverse: Option<&'a LinkView>,
}

impl Directions<'_> {
    /// Creates a submenu whose values apply to both directions.
    fn presets<T: Copy>(
        &self,
        label: &str,
        icon: Icon,
        values: impl IntoIterator<Item = (T, String)>,
        action: fn(NodeId, NodeId, T) -> Action,
    ) -> Entry {
        let both = self.matching(|_| true, true);
        Entry::presets(label, icon, values, |value| {
            both.iter().map(|&(from, to)| action(from, to, value)).collect()
        })
    }

    /// Lists an entry for both directions under `heading`, for only one of them.
    fn once_under(&self, heading: &'static str, entry: Entry) -> Entry {
        let is_first = self.reverse.is_none() || self.forward.from.node < self.forward.to.node;
        if is_first { entry.under(heading) } else { entry }
    }

    /// Returns the endpoints of each direction for which `predicate` returns `expected`.
    fn matching(&self, predicate: impl Fn(&LinkView) -> bool, expected: bool) -> Vec<(NodeId, NodeId)> {
        let both = [Some(self.forward), self.reverse];
        let matches = both.into_iter().flatten().filter(|link| predicate(link) == expected);
        matches.map(|link| (link.from.node, link.to.node)).collect()
    }
}

/// Returns an entry that applies an action to each of `directions`, or `None` if there are none.
fn entry_for_directions(
    label: &str,
    icon: Icon,
    directions: &[(NodeId, NodeId)],
    make_action: impl Fn(NodeId, NodeId) -> Action,
) -> Option<Entry> {
    let actions = directions.iter().map(|&(from, to)| make_action(from, to)).collect();
    (!directions.is_empty()).then(|| Entry::new(label, icon, MenuAction::Apply(actions)))
}

/// Returns the menu entries for a link.
pub fn link_entries(forward: &LinkView, reverse: Option<&LinkView>, config: &StageConfig) -> Vec<Entry> {
    let (from, to) = (forward.from.node, forward.to.node);
    let directions = Directions { forward, reverse };
    let mut entries = vec![];
    let can_cut = config.allows(Verb::Cut);
    if can_cut {
        entries.extend(
            entry_for_directions(
                tr!("Cut"),
                Icon::Cut,
                &directions.matching(|link| link.cut, false),
                Action::Cut,
            )
            .map(|entry| directions.once_under(tr!("Cut a link"), entry)),
        );
    }
    if can_cut || config.allows(Verb::Partition) {
        entries.extend(entry_for_directions(
            tr!("Heal"),
            Icon::Heal,
            &directions.matching(|link| link.cut, true),
            Action::Heal,
        ));
    }
    if can_cut && !forward.cut && reverse.is_some() {
        entries.push(
            Entry::action(tr!("Cut one way"), Icon::OneWay, Action::Cut(from, to))
                .under(tr!("Cut a link one way")),
        );
    }
    if config.allows(Verb::Loss) {
        let entry = directions.presets(tr!("Lose packets"), Icon::Dice, probabilities(), Action::SetLoss);
        entries.push(directions.once_under(tr!("Make a link lossy"), entry));
    }
    if config.allows(Verb::Duplicate) {
        entries.push(directions.presets(
            tr!("Duplicate packets"),
            Icon::Copy,
            probabilities(),
            Action::SetDuplication,
        ));
    }
    if config.allows(Verb::Latency) {
        let (label, fifo) = if forward.fifo == Some(true) {
            (tr!("Allow reordering"), false)
        } else {
            (tr!("Preserve order"), true)
        };
        entries.push(Entry::action(label, Icon::Forward, Action::SetFifo(from, to, fifo)));
        let latencies = or_default(delays().map(|(delay, label)| (Latency::Constant(delay), label)));
        let entry = directions.presets(tr!("Latency"), Icon::Delay, latencies, Action::Latency);
        entries.push(directions.once_under(tr!("Slow down a link"), entry));
    }
    join_sections(entries, advanced_link_entries(&directions, config))
}

/// Returns the entries for bandwidth limits and for persistent hold and drop rules.
fn advanced_link_entries(directions: &Directions<'_>, config: &StageConfig) -> Vec<Entry> {
    let mut entries = vec![];
    if config.allows(Verb::Bandwidth) {
        let rates = or_default(
            [1, 10, 100].map(|kilobytes| (Bandwidth(kilobytes * 1_000), format!("{kilobytes} KB/s"))),
        );
        entries.push(directions.presets(tr!("Bandwidth"), Icon::Slow, rates, Action::Bandwidth));
    }
    if config.allows(Verb::Hold) {
        let not_held = directions.matching(|link| link.held, false);
        entries.extend(entry_for_directions(
            tr!("Hold all on this link"),
            Icon::Hold,
            &not_held,
            Action::Hold,
        ));
        entries.extend(entry_for_directions(
            tr!("Release"),
            Icon::Play,
            &directions.matching(|link| link.held, true),
            Action::Release,
        ));
    }
    if config.allows(Verb::DropAll) {
        let kinds: SortedSet<&String> = [Some(directions.forward), directions.reverse]
            .into_iter()
            .flatten()
            .flat_map(|link| &link.dropped_kinds)
            .collect();
        for kind in kinds {
            let dropping = directions.matching(|link| link.dropped_kinds.contains(kind), true);
            let make_action = |from, to| Action::StopDropping(from, to, kind.clone());
            entries.extend(entry_for_directions(
                &tr!("Let {kind} through"),
                Icon::Heal,
                &dropping,
                make_action,
            ));
        }
    }
    entries
}
