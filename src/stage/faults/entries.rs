//! Computes the menu entries for a node, message or link, independently of the DOM.

mod more;
mod network;
mod node;

use faultline_course::Verb;
use faultline_i18n::tr;
use faultline_model::{Duration, NodeId, format};
use faultline_player::tools::ClockUse;
use faultline_scene::{Gesture, Handle, Message, Names};
use faultline_sim::{Action, AnyWorld, NodeView, WorldView};

pub use self::more::{commands, more_entries};
use crate::session::{StageConfig, Target};
use crate::ui::widgets::Icon;

/// A menu entry.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// The translated label and accessible name. End-to-end tests rely on the English labels.
    pub label: String,
    /// The icon next to the label.
    pub icon: Icon,
    /// The keyboard shortcut, if any.
    pub shortcut: Option<&'static str>,
    /// Whether a separator precedes this entry.
    pub starts_section: bool,
    /// The name under which More faults lists the entry's targets, if it does.
    pub heading: Option<&'static str>,
    /// The effect of selecting this entry.
    pub action: MenuAction,
}

/// The effect of selecting a menu entry.
#[derive(Clone, Debug, PartialEq)]
pub enum MenuAction {
    /// Applies these actions in order.
    Apply(Vec<Action>),
    /// Makes a lesson's move, as its handle would.
    Use(Handle),
    /// Performs a line of a script.
    Perform(String),
    /// Opens the form for a request by this node.
    OpenRequest(NodeId),
    /// Opens the command line.
    OpenCommand,
    /// Opens a submenu.
    OpenSubmenu(Vec<Entry>),
}

impl Entry {
    fn new(label: &str, icon: Icon, action: MenuAction) -> Entry {
        Entry { label: label.to_owned(), icon, shortcut: None, starts_section: false, heading: None, action }
    }
    fn action(label: &str, icon: Icon, action: Action) -> Entry {
        Entry::new(label, icon, MenuAction::Apply(vec![action]))
    }
    fn submenu(label: &str, icon: Icon, entries: Vec<Entry>) -> Entry {
        Entry::new(label, icon, MenuAction::OpenSubmenu(entries))
    }
    /// Creates a submenu with an entry for each labeled value.
    fn presets<T>(
        label: &str,
        icon: Icon,
        values: impl IntoIterator<Item = (T, String)>,
        actions: impl Fn(T) -> Vec<Action>,
    ) -> Entry {
        let entry = |(value, label): (T, String)| Entry::new(&label, icon, MenuAction::Apply(actions(value)));
        Entry::submenu(label, icon, values.into_iter().map(entry).collect())
    }
    fn under(self, heading: &'static str) -> Entry {
        Entry { heading: Some(heading), ..self }
    }
    fn with_shortcut(self, key: &'static str) -> Entry {
        Entry { shortcut: Some(key), ..self }
    }
}

/// The state from which menu entries are computed.
#[derive(Clone, Copy)]
pub struct MenuContext<'a> {
    /// The current view of the world.
    pub view: &'a WorldView,
    pub names: &'a Names,
    pub clocks: &'a ClockUse,
    /// The stage configuration, including the fault palette.
    pub config: &'a StageConfig,
    /// The world, for trying out actions. If `None`, entries that need it are omitted.
    pub world: Option<&'a dyn AnyWorld>,
}

impl MenuContext<'_> {
    fn allows(&self, verb: Verb) -> bool {
        self.config.allows(verb)
    }

    /// Returns `true` if `action` succeeds on a fork of the world.
    fn can_apply(&self, action: &Action) -> bool {
        self.world.is_some_and(|world| world.fork().apply(action).is_ok())
    }
}

/// Returns the menu title and entries for a stack of waiting messages: one for each of their handles.
pub fn stack_entries(stack: &[Message], handles: &[Handle]) -> (String, Vec<Entry>) {
    let mut entries = vec![];
    for Message { id, description: message, .. } in stack {
        for handle in handles {
            let (label, icon) = match handle.gesture {
                Gesture::Deliver(it) if it == *id => (tr!("Deliver {message}"), Icon::Deliver),
                Gesture::Drop(it) if it == *id => (tr!("Drop {message}"), Icon::Drop),
                _ => continue,
            };
            entries.push(Entry::new(&label, icon, MenuAction::Use(handle.clone())));
        }
    }
    (tr!("Which message?").to_owned(), entries)
}

/// Returns the menu title and entries for `target`, or `None` if it no longer exists or has no menu.
pub fn entries(context: MenuContext<'_>, target: &Target) -> Option<(String, Vec<Entry>)> {
    match target {
        Target::Node(node) => {
            let view = context.view.nodes.get(node.index())?;
            Some((node_title(view, context.names), node::node_entries(view, context)))
        }
        Target::Msg(msg) => {
            let message = context.view.in_flight.iter().find(|message| message.msg_id == *msg)?;
            let title = tr!(
                "{kind} from {from} to {to}",
                kind = message.kind,
                from = context.names.of(&message.from.name),
                to = context.names.of(&message.to.name)
            );
            Some((title, network::message_entries(message, context)))
        }
        Target::Link(from, to) => {
            let (forward, reverse) =
                (network::find_link(context.view, *from, *to)?, network::find_link(context.view, *to, *from));
            let title = tr!(
                "link {from} to {to}",
                from = context.names.of(&forward.from.name),
                to = context.names.of(&forward.to.name)
            );
            Some((title, network::link_entries(forward, reverse, context.config)))
        }
        Target::Event(_) | Target::Kind(_) => None,
    }
}

/// Returns a node's name and, unless the lesson hides it, its role.
pub fn node_title(node: &NodeView, names: &Names) -> String {
    match (names.of(&node.id), node.status_label.as_deref().unwrap_or(faultline_i18n::translate(&node.role)))
    {
        (name, "") => name.to_owned(),
        (name, role) => format!("{name}, {role}"),
    }
}

/// Returns the presets for a delay or a latency.
fn delays() -> [(Duration, String); 4] {
    [20, 100, 500, 2_000].map(Duration::millis).map(|delay| (delay, format::brief_duration(delay.0)))
}

/// Adds a preset that restores the default.
fn or_default<T>(values: impl IntoIterator<Item = (T, String)>) -> impl Iterator<Item = (Option<T>, String)> {
    values
        .into_iter()
        .map(|(value, label)| (Some(value), label))
        .chain([(None, tr!("Back to normal").to_owned())])
}

/// Concatenates two menu sections, with a separator if neither is empty.
fn join_sections(mut first: Vec<Entry>, mut second: Vec<Entry>) -> Vec<Entry> {
    if let (false, Some(entry)) = (first.is_empty(), second.first_mut()) {
        entry.starts_section = true;
    }
    first.append(&mut second);
    first
}

/// Returns the action that the shortcut `key` ("D" or "C") performs on `target`, if any.
pub fn shortcut_action(view: &WorldView, config: &StageConfig, target: &Target, key: &str) -> Option<Action> {
    let (_, items) = entries(
        MenuContext { clocks: &ClockUse::default(), names: &Names::default(), view, config, world: None },
        target,
    )?;
    items.into_iter().find(|entry| entry.shortcut == Some(key)).and_then(|entry| match entry.action {
        MenuAction::Apply(mut actions) if actions.len() == 1 => actions.pop(),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::Scenario;

    use super::*;

    fn build_world(protocol: &str) -> Box<dyn AnyWorld> {
        let scenario = Scenario { protocol: protocol.into(), nodes: 3, ..Scenario::default() };
        catalog::build(&scenario).unwrap()
    }

    fn raft_world() -> Box<dyn AnyWorld> {
        build_world("raft")
    }

    fn menu_entries(world: &dyn AnyWorld, config: &StageConfig, target: &Target) -> Vec<Entry> {
        entries(
            MenuContext {
                clocks: &ClockUse::default(),
                names: &Names::default(),
                view: &world.view(),
                config,
                world: Some(world),
            },
            target,
        )
        .unwrap_or_default()
        .1
    }

    fn labels(world: &dyn AnyWorld, config: &StageConfig, target: &Target) -> Vec<String> {
        menu_entries(world, config, target).into_iter().map(|entry| entry.label).collect()
    }

    #[test]
    fn a_closed_workload_follows_the_speed_of_playback() {
        let mut config = StageConfig::default();
        config.labels.per_second = Some(Duration::secs(2));
        let (clocks, names, view) = (&ClockUse::default(), &Names::default(), &build_world("gossip").view());
        let commands = commands(MenuContext { clocks, names, view, config: &config, world: None });
        assert_eq!(commands.last().unwrap(), "workload closed 1 think 2s");
    }

    /// Replaces each submenu with its entries, recursively.
    fn flatten_submenus(items: Vec<Entry>) -> Vec<Entry> {
        let expand = |entry: Entry| match entry.action {
            MenuAction::OpenSubmenu(items) => flatten_submenus(items),
            _ => vec![entry],
        };
        items.into_iter().flat_map(expand).collect()
    }

    fn targets(world: &dyn AnyWorld) -> Vec<Target> {
        let view = world.view();
        let nodes = view.nodes.iter().map(|node| Target::Node(node.node));
        let messages = view.in_flight.iter().map(|message| Target::Msg(message.msg_id));
        let links = view.links.iter().map(|link| Target::Link(link.from.node, link.to.node));
        nodes.chain(messages).chain(links).collect()
    }

    /// Applies every entry that needs no form to a fork of `world`. Returns the number of actions applied.
    fn apply_all_entries(world: &dyn AnyWorld) -> usize {
        let mut applied = 0;
        for target in targets(world) {
            for entry in flatten_submenus(menu_entries(world, &StageConfig::default(), &target)) {
                let MenuAction::Apply(actions) = entry.action else {
                    continue;
                };
                let mut fork = world.fork();
                assert!(!actions.is_empty(), "{} does nothing", entry.label);
                for action in actions {
                    let result = fork.apply(&action);
                    assert!(result.is_ok(), "{target:?}: {}: {result:?}", entry.label);
                    applied += 1;
                }
            }
        }
        applied
    }

    #[test]
    fn every_entry_without_a_form_succeeds() {
        for protocol in catalog::protocols() {
            let mut world = build_world(protocol.slug);
            assert!(apply_all_entries(world.as_ref()) > 4, "{}", protocol.slug);
            for _ in 0..12 {
                world.step();
            }
            // Repeat with faults already in effect.
            for target in targets(world.as_ref()).into_iter().step_by(2) {
                for entry in flatten_submenus(menu_entries(world.as_ref(), &StageConfig::default(), &target))
                {
                    if let (MenuAction::Apply(actions), false) =
                        (entry.action, entry.label.starts_with("Restart"))
                    {
                        actions.iter().for_each(|action| drop(world.apply(action)));
                    }
                }
            }
            assert!(apply_all_entries(world.as_ref()) > 4, "{}", protocol.slug);
        }
    }

    #[test]
    fn more_faults_and_the_example_commands_work_in_every_protocol() {
        for protocol in catalog::protocols() {
            let mut world = build_world(protocol.slug);
            (0..12).for_each(|_| _ = world.step());
            let (names, view, config) = (&Names::default(), &world.view(), &StageConfig::default());
            let context = MenuContext {
                clocks: &ClockUse::default(),
                names,
                view,
                config,
                world: Some(world.as_ref()),
            };
            let lines =
                flatten_submenus(more_entries(context)).into_iter().filter_map(|it| match it.action {
                    MenuAction::Perform(line) => Some(line),
                    _ => None,
                });
            for line in lines.chain(commands(context)) {
                let mut timeline =
                    faultline_sim::Timeline::new(Scenario::default(), build_world(protocol.slug));
                (0..12).for_each(|_| _ = timeline.step());
                let result =
                    faultline_sim::perform(&mut timeline, &line).map(drop).map_err(|it| it.to_string());
                assert_eq!(result, Ok(()), "{}: {line}", protocol.slug);
            }
        }
    }

    #[test]
    fn omits_inapplicable_entries() {
        let mut world = raft_world();
        let config = StageConfig::default();
        let node = Target::Node(NodeId(0));
        let while_up = labels(world.as_ref(), &config, &node);
        assert_eq!(while_up, ["Request…", "Crash", "Pause", "Time out", "Clock", "Slow down", "Disk"]);
        world.apply(&Action::Crash(NodeId(0))).unwrap();
        assert_eq!(labels(world.as_ref(), &config, &node), ["Restart", "Restart with empty disk"]);
        let link = Target::Link(NodeId(0), NodeId(1));
        let common = ["Lose packets", "Duplicate packets", "Preserve order", "Latency", "Bandwidth"];
        let assert_link_menu = |world: &dyn AnyWorld, before: &[&str], after: &[&str]| {
            assert_eq!(labels(world, &config, &link), [before, &common[..], after].concat());
        };
        assert_link_menu(world.as_ref(), &["Cut", "Cut one way"], &["Hold all on this link"]);
        world.apply(&Action::Cut(NodeId(0), NodeId(1))).unwrap();
        assert_link_menu(world.as_ref(), &["Cut", "Heal"], &["Hold all on this link"]);
        world.apply(&Action::Heal(NodeId(0), NodeId(1))).unwrap();
        world.apply(&Action::Hold(NodeId(0), NodeId(1))).unwrap();
        world.apply(&Action::DropAll(NodeId(1), NodeId(0), "RequestVote".into())).unwrap();
        let rule_entries = ["Hold all on this link", "Release", "Let RequestVote through"];
        assert_link_menu(world.as_ref(), &["Cut", "Cut one way"], &rule_entries);
        world.apply(&Action::Hold(NodeId(1), NodeId(0))).unwrap();
        assert_link_menu(world.as_ref(), &["Cut", "Cut one way"], &rule_entries[1..]);
    }

    #[test]
    fn omits_entries_the_protocol_does_not_support() {
        let offers = |protocol: &str, label: &str| {
            let world = build_world(protocol);
            let nodes =
                targets(world.as_ref()).into_iter().filter(|target| matches!(target, Target::Node(_)));
            let mut entries =
                nodes.flat_map(|node| menu_entries(world.as_ref(), &StageConfig::default(), &node));
            entries.any(|entry| entry.label == label)
        };
        assert!(!offers("raft", "Remove") && !offers("raft", "Lie"));
        let slugs = || catalog::protocols().iter().map(|entry| entry.slug);
        assert!(slugs().any(|slug| offers(slug, "Remove")));
        assert!(slugs().any(|slug| offers(slug, "Lie")));
    }

    #[test]
    fn palette_restricts_entries() {
        let world = raft_world();
        let crash_only = StageConfig { palette: Some(vec![Verb::Crash]), ..StageConfig::default() };
        let node = labels(world.as_ref(), &crash_only, &Target::Node(NodeId(1)));
        assert_eq!(node, ["Request…", "Crash", "Crash, keep unsynced writes"]);
        let link = Target::Link(NodeId(0), NodeId(1));
        assert!(labels(world.as_ref(), &crash_only, &link).is_empty());
    }

    #[test]
    fn shortcuts_match_their_entries() {
        let world = raft_world();
        let action_for =
            |key| shortcut_action(&world.view(), &StageConfig::default(), &Target::Node(NodeId(2)), key);
        assert_eq!(action_for("C"), Some(Action::Crash(NodeId(2))));
        assert_eq!(action_for("D"), None);
    }
}
