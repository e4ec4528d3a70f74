//! The rarer faults, listed by kind instead of by target.

use faultline_course::Verb;
use faultline_i18n::tr;
use faultline_model::Duration;
use faultline_sim::{Action, describe_action};

use super::{Entry, MenuAction, MenuContext, entries, join_sections};
use crate::session::Target;
use crate::ui::widgets::Icon;

/// The most machines, messages or links in a list. The others can be tapped on the stage.
const MAX_TARGETS: usize = 42;
/// The time between a client's requests if playback has no constant speed.
const DEFAULT_THINK_TIME: Duration = Duration::millis(10);

/// Returns the title and the entries of each machine, message and link.
fn menus(context: MenuContext<'_>) -> impl Iterator<Item = (String, Vec<Entry>)> {
    let view = context.view;
    let nodes = view.nodes.iter().map(|it| Target::Node(it.node)).take(MAX_TARGETS);
    let messages = view.in_flight.iter().map(|it| Target::Msg(it.msg_id)).take(MAX_TARGETS);
    let links = view.links.iter().map(|it| Target::Link(it.from.node, it.to.node)).take(MAX_TARGETS);
    nodes.chain(messages).chain(links).filter_map(move |target| entries(context, &target))
}

/// Returns a submenu of targets for each rarer fault, followed by the changes that have no target.
pub fn more_entries(context: MenuContext<'_>) -> Vec<Entry> {
    let mut faults: Vec<(&str, Vec<Entry>)> = vec![];
    for (title, entries) in menus(context) {
        for entry in entries {
            let Some(heading) = entry.heading else { continue };
            let target = Entry::new(&title, entry.icon, entry.action);
            match faults.iter_mut().find(|(other, _)| *other == heading) {
                Some((_, targets)) => targets.push(target),
                None => faults.push((heading, vec![target])),
            }
        }
    }
    let mut general: Vec<Entry> = workload_entry(context).into_iter().collect();
    if context.view.supports_membership_changes && context.allows(Verb::Add) {
        general.push(Entry::action(tr!("Add a node"), Icon::Copy, Action::AddNode));
    }
    if context.config.palette.is_none() {
        general.push(Entry::new(tr!("Type a command…"), Icon::Embed, MenuAction::OpenCommand));
    }
    let faults =
        faults.into_iter().map(|(heading, targets)| Entry::submenu(heading, targets[0].icon, targets));
    join_sections(faults.collect(), general)
}

fn workload_entry(context: MenuContext<'_>) -> Option<Entry> {
    let view = context.view;
    if !context.allows(Verb::Workload) || view.nodes.iter().all(|node| node.operations.is_empty()) {
        return None;
    }
    let start = |label: &str, line: String| Entry::new(label, Icon::Play, MenuAction::Perform(line));
    // A client waits for a second on the screen. Where requests finish at once, less would be a blur.
    let think = context.config.labels.per_second.unwrap_or(DEFAULT_THINK_TIME);
    let mut entries = vec![start(tr!("One request at a time"), format!("workload closed 1 think {think}"))];
    entries
        .extend([1, 10, 100].map(|rate| start(&tr!("{rate} per second"), format!("workload open {rate}/s"))));
    if view.workload.as_ref().is_some_and(|workload| !workload.finished) {
        entries.push(Entry::action(tr!("Stop"), Icon::Pause, Action::EndWorkload));
    }
    Some(Entry::submenu(tr!("Workload"), Icon::Pen, entries))
}

/// Returns a line of script for each verb that the menus use, as a start for the learner's own commands.
pub fn commands(context: MenuContext<'_>) -> Vec<String> {
    let mut pending: Vec<Entry> =
        menus(context).flat_map(|(_, entries)| entries).chain(workload_entry(context)).collect();
    pending.reverse();
    let mut lines: Vec<String> = vec![];
    while let Some(entry) = pending.pop() {
        let line = match entry.action {
            MenuAction::Apply(actions) => context.world.and_then(|world| describe_action(&actions[0], world)),
            MenuAction::Perform(line) => Some(line),
            MenuAction::OpenSubmenu(entries) => {
                pending.extend(entries.into_iter().rev());
                None
            }
            _ => None,
        };
        let is_new =
            |line: &String| lines.iter().all(|other| other.split(' ').next() != line.split(' ').next());
        let line = line.filter(is_new);
        lines.extend(line);
    }
    lines
}
