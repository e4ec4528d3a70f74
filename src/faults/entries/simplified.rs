//! The simplified menus that lessons show until the learner opens Details.

use faultline_i18n::tr;
use faultline_lessons::Verb;
use faultline_model::{Duration, NodeId};
use faultline_sim::{Action, Disk, LinkView, WorldView};

use super::{Entry, MenuAction, MenuContext};
use crate::faults::form::Form;
use crate::session::Target;
use crate::widgets::Icon;

/// The delay added to a message, as a multiple of its latency (taken to be at least 1 ms).
const DELAY_FACTOR: u64 = 12;

/// Reduces a full menu to the basic faults, none of which opens a form.
pub fn simplify(items: Vec<Entry>, context: MenuContext<'_>, target: &Target) -> Vec<Entry> {
    let MenuContext { view, config, .. } = context;
    let simplify_entry = |entry: Entry| {
        let entry = Entry { starts_section: false, ..entry };
        let action = match &entry.action {
            MenuAction::Apply(actions) => actions.first()?,
            MenuAction::OpenForm(Form::Delay(_)) => {
                return Some(Entry {
                    label: tr!("Delay").to_owned(),
                    action: delay_action(view, target)?,
                    ..entry
                });
            }
            MenuAction::OpenForm(_) | MenuAction::OpenSubmenu(_) => return None,
        };
        let label = match action {
            Action::Cut(..) if entry.icon != Icon::OneWay => tr!("Cut the link"),
            Action::Heal(..) => tr!("Heal the link"),
            Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Crash(_)
            | Action::Restart(_, Disk::Kept)
            | Action::Pause(_)
            | Action::Resume(_) => return Some(entry),
            _ => return None,
        };
        Some(Entry { label: label.to_owned(), ..entry })
    };
    let partition = match target {
        Target::Node(node) if config.allows(Verb::Partition) => Some(partition_entry(*node, view)),
        _ => None,
    };
    items.into_iter().filter_map(simplify_entry).chain(partition).collect()
}

/// Returns an entry that moves `node` across the partition, as an alternative to drawing a line.
fn partition_entry(node: NodeId, view: &WorldView) -> Entry {
    let cut_links: Vec<&LinkView> = view.links.iter().filter(|link| link.cut).collect();
    let is_unreachable =
        |other: &NodeId| cut_links.iter().any(|link| (link.from.node, link.to.node) == (node, *other));
    let nodes = view.nodes.iter().map(|node| node.node);
    let (mut other_side, mut same_side): (Vec<NodeId>, Vec<NodeId>) = nodes.partition(is_unreachable);
    same_side.retain(|other| *other != node);
    if same_side.is_empty() {
        let heal = cut_links.iter().map(|link| Action::Heal(link.from.node, link.to.node)).collect();
        return Entry::new(tr!("Heal the partition"), Icon::Heal, MenuAction::Apply(heal));
    }
    let label = if other_side.is_empty() { tr!("Isolate") } else { tr!("Move to the other side") };
    other_side.push(node);
    Entry::action(label, Icon::Cut, Action::Partition(vec![other_side, same_side]))
}

/// Returns an action that delays a message long enough for later messages to overtake it.
fn delay_action(view: &WorldView, target: &Target) -> Option<MenuAction> {
    let Target::Msg(id) = target else { return None };
    let message = view.in_flight.iter().find(|message| message.msg_id == *id)?;
    let delay = Duration(message.due.since(message.sent_at).0.max(1_000) * DELAY_FACTOR);
    Some(MenuAction::Apply(vec![Action::Delay(*id, delay)]))
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::Scenario;

    use super::super::{MenuContext, entries};
    use super::*;
    use crate::session::StageConfig;

    #[test]
    fn message_menu_offers_drop_delay_and_duplicate() {
        let scenario = Scenario { protocol: "unreliable-link".into(), ..Scenario::default() };
        let mut world = catalog::build(&scenario).unwrap();
        let view = world.view();
        let target = Target::Msg(view.in_flight[0].msg_id);
        let config = StageConfig::default();
        let context = MenuContext { view: &view, config: &config, world: Some(world.as_ref()) };
        let items = simplify(entries(context, &target).unwrap().1, context, &target);
        let labels: Vec<&str> = items.iter().map(|item| item.label.as_str()).collect();
        assert_eq!(labels, ["Drop", "Delay", "Duplicate"]);
        let MenuAction::Apply(actions) = &items[1].action else { panic!("Delay should not open a form") };
        world.apply(&actions[0]).unwrap();
    }

    #[test]
    fn partitions_one_node_at_a_time() {
        let scenario = Scenario { protocol: "raft".into(), nodes: 5, ..Scenario::default() };
        let mut world = catalog::build(&scenario).unwrap();
        let config = StageConfig { palette: Some(vec![Verb::Partition]), ..StageConfig::default() };
        let mut move_node = |node: u16| {
            let (view, target) = (world.view(), Target::Node(NodeId(node)));
            let context = MenuContext { view: &view, config: &config, world: None };
            let items = simplify(entries(context, &target).unwrap().1, context, &target);
            let Some(Entry { label, action: MenuAction::Apply(actions), .. }) = items.last() else {
                panic!()
            };
            for action in actions {
                world.apply(action).unwrap();
            }
            let cut_count = world.view().links.iter().filter(|link| link.cut).count();
            (label.clone(), cut_count)
        };
        assert_eq!(move_node(0), ("Isolate".to_owned(), 2 * 5), "the client is cut off from S1 too");
        assert_eq!(move_node(1), ("Move to the other side".to_owned(), 2 * 2 * 4));
        assert_eq!(move_node(1), ("Move to the other side".to_owned(), 2 * 5));
        assert_eq!(move_node(0), ("Heal the partition".to_owned(), 0));
    }
}
