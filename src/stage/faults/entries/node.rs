//! Menu entries for nodes.

use faultline_course::Verb;
use faultline_i18n::{tr, translate};
use faultline_sim::{Action, Disk, NodeView, Status};

use super::super::form::Form;
use super::{Entry, MenuAction, MenuContext, join_sections};
use crate::ui::widgets::Icon;

/// The change in a clock's offset from one of the [`skew_entries`].
const SKEW_STEP_US: i64 = 5_000_000;

/// Returns the menu entries for a node.
pub fn node_entries(view: &NodeView, context: MenuContext<'_>) -> Vec<Entry> {
    let node = view.node;
    let can_crash = context.allows(Verb::Crash) || context.allows(Verb::Restart);
    match view.status {
        Status::Left => return vec![],
        Status::Down => {
            let restart = |disk| Action::Restart(node, disk);
            let mut entries = vec![];
            if can_crash {
                entries.push(
                    Entry::action(tr!("Restart"), Icon::Restart, restart(Disk::Kept)).with_shortcut("C"),
                );
                entries.push(Entry::action(
                    tr!("Restart with empty disk"),
                    Icon::Restart,
                    restart(Disk::Empty),
                ));
            }
            let mut advanced = vec![];
            advanced.extend(entry_if_supported(
                tr!("Corrupt a record"),
                Icon::Drop,
                Action::Corrupt(node),
                context,
            ));
            advanced.extend(entry_if_supported(tr!("Remove"), Icon::Close, Action::Remove(node), context));
            return join_sections(entries, advanced);
        }
        Status::Up | Status::Busy | Status::Paused => {}
    }
    let mut entries = operation_entries(view, context);
    if can_crash {
        entries.push(Entry::action(tr!("Crash"), Icon::Crash, Action::Crash(node)).with_shortcut("C"));
    }
    if context.allows(Verb::Pause) {
        entries.push(match view.status {
            Status::Paused => Entry::action(tr!("Resume"), Icon::Play, Action::Resume(node)),
            _ => Entry::action(tr!("Pause"), Icon::Pause, Action::Pause(node)),
        });
    }
    if context.allows(Verb::Skew) {
        entries.extend(skew_entries(view));
    }
    if context.allows(Verb::Skew) || context.allows(Verb::Drift) {
        entries.push(Entry::form(tr!("Set clock…"), Icon::Clock, Form::Clock(node)));
    }
    if context.allows(Verb::Slow) {
        entries.push(Entry::form(tr!("Slow down…"), Icon::Slow, Form::Slow(node)));
    }
    let mut advanced = vec![];
    advanced.extend(submenu(tr!("Clock"), Icon::Clock, clock_entries(view, context)));
    advanced.extend(submenu(tr!("Disk"), Icon::Disk, disk_entries(view, context)));
    if context.allows(Verb::Lie) && !view.byzantine_behaviors.is_empty() {
        advanced.push(match view.active_behavior {
            Some(_) => Entry::action(tr!("Stop lying"), Icon::Heal, Action::MakeHonest(node)),
            None => Entry::form(tr!("Lie…"), Icon::Mask, Form::Byzantine(node)),
        });
    }
    advanced.extend(entry_if_supported(tr!("Remove"), Icon::Close, Action::Remove(node), context));
    join_sections(entries, advanced)
}

/// Returns an entry for each operation that the node accepts.
fn operation_entries(view: &NodeView, context: MenuContext<'_>) -> Vec<Entry> {
    let forms = context.world.map(|world| world.forms(view.node)).unwrap_or_default();
    let entry = |form: faultline_model::OpForm| {
        let verb = form.example.split_whitespace().next().unwrap_or("request");
        let mut label: String = verb.chars().take(1).map(|first| first.to_ascii_uppercase()).collect();
        label.extend(verb.chars().skip(1));
        Entry::form(&format!("{}…", translate(&label)), Icon::Pen, Form::Invoke(view.node, vec![form]))
    };
    forms.into_iter().map(entry).collect()
}

/// Returns entries that change a clock's offset without opening a form.
fn skew_entries(view: &NodeView) -> Vec<Entry> {
    let skew = |label, offset| Entry::action(label, Icon::Clock, Action::Skew(view.node, offset));
    let mut entries = vec![
        skew(tr!("Skew clock +5 s"), view.offset.saturating_add(SKEW_STEP_US)),
        skew(tr!("Skew clock −5 s"), view.offset.saturating_sub(SKEW_STEP_US)),
    ];
    entries.extend((view.offset != 0).then(|| skew(tr!("Reset clock"), 0)));
    entries
}

fn clock_entries(view: &NodeView, context: MenuContext<'_>) -> Vec<Entry> {
    let node = view.node;
    let mut entries = vec![];
    if context.allows(Verb::Jump) {
        entries.push(Entry::form(tr!("Jump clock…"), Icon::Forward, Form::Jump(node)));
    }
    let is_running = |status| matches!(status, Status::Up | Status::Busy);
    let has_reference = context.view.nodes.iter().any(|other| other.node != node && is_running(other.status));
    if context.allows(Verb::SyncClock) && has_reference && is_running(view.status) {
        entries.push(Entry::form(tr!("Synchronize clock…"), Icon::Clock, Form::SyncClock(node)));
    }
    entries
}

/// Returns the disk fault entries, including a process crash that keeps unsynced writes.
fn disk_entries(view: &NodeView, context: MenuContext<'_>) -> Vec<Entry> {
    let node = view.node;
    let mut entries = vec![];
    if view.is_client {
        return entries;
    }
    if context.allows(Verb::Crash) {
        entries.push(Entry::action(tr!("Crash, keep unsynced writes"), Icon::Crash, Action::Kill(node)));
    }
    if context.allows(Verb::Disk) {
        entries.push(Entry::form(tr!("Disk latency…"), Icon::Delay, Form::DiskLatency(node)));
        // Probe with an arbitrary factor (200%). It is rejected if the disk has zero write latency.
        if context.can_apply(&Action::DiskSlow(node, 200)) {
            entries.push(Entry::form(tr!("Slow the disk…"), Icon::Slow, Form::DiskSlow(node)));
        }
        let label = if view.disk_full { tr!("Free the disk") } else { tr!("Fill the disk") };
        entries.push(Entry::action(label, Icon::Disk, Action::DiskFull(node, !view.disk_full)));
    }
    entries.extend(entry_if_supported(tr!("Corrupt a record"), Icon::Drop, Action::Corrupt(node), context));
    entries
}

/// Wraps `items` in a submenu, unless there are fewer than two.
fn submenu(label: &str, icon: Icon, mut items: Vec<Entry>) -> Option<Entry> {
    match items.len() {
        0 | 1 => items.pop(),
        _ => Some(Entry::new(label, icon, MenuAction::OpenSubmenu(items))),
    }
}

/// Returns an entry for `action` if the palette allows it and the protocol accepts it.
fn entry_if_supported(label: &str, icon: Icon, action: Action, context: MenuContext<'_>) -> Option<Entry> {
    let in_palette = Verb::from_action(&action).is_some_and(|verb| context.allows(verb));
    (in_palette && context.can_apply(&action)).then(|| Entry::action(label, icon, action))
}
