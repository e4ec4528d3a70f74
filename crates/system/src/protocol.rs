//! The [`Protocol`] that runs a system, and the knobs that carry its file into links and scripts.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{KnobError, Params};
use faultline_sim::{Scenario, Setup, World};
use serde::Serializer;

use crate::ghost::{Ghost, MAX_HELD};
use crate::message::{Msg, Op, RULES, Timer};
use crate::node::{Durable, Node};
use crate::{EXAMPLE, System};

/// The protocol's identifier in scenarios and links.
pub const SLUG: &str = "system";

/// The knobs: a system file, and the settings that have been changed since.
#[derive(Clone, Debug)]
pub struct Config {
    source: Rc<str>,
    /// Assignments in the order that they were made, with only the latest for each path.
    changes: Vec<String>,
    pub(crate) system: Rc<System>,
}

impl System {
    /// Returns a scenario that runs this system. Its faults are separate; see [`System::plan`].
    pub fn scenario(&self, seed: u64) -> Scenario {
        let overrides = vec![("system".to_owned(), self.file.to_yaml())];
        Scenario { protocol: SLUG.to_owned(), lesson: None, nodes: 0, seed, overrides }
    }

    /// Boots the system's nodes.
    pub fn world(&self, seed: u64) -> World<Node> {
        let params =
            Config { source: self.file.to_yaml().into(), changes: vec![], system: Rc::new(self.clone()) };
        World::new(Setup { cast: self.cast(), params, environment: Node::environment(), seed })
    }
}

impl Default for Config {
    fn default() -> Config {
        let system = Rc::new(System::parse(EXAMPLE).expect("the example is valid"));
        Config { source: EXAMPLE.into(), changes: vec![], system }
    }
}

impl PartialEq for Config {
    fn eq(&self, other: &Config) -> bool {
        self.system.file == other.system.file
    }
}

impl Serialize for Config {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(Config::knobs().iter().map(|knob| (knob.name, self.get(knob.name))))
    }
}

impl Params for Config {
    fn knobs() -> &'static [Knob] {
        const fn knob(name: &'static str, description: &'static str) -> Knob {
            Knob { name, description, group: "", kind: KnobKind::StringList }
        }
        const KNOBS: &[Knob] = &[
            knob("system", "The system file, in YAML."),
            knob("set", "Settings to change, as in `web.cores=4|users.rate=500`. Earlier changes remain."),
        ];
        KNOBS
    }

    fn get(&self, name: &str) -> Option<String> {
        match name {
            "system" => Some(self.source.to_string()),
            "set" => Some(self.changes.join("|")),
            _ => None,
        }
    }

    fn set(&mut self, name: &str, text: &str) -> Result<(), KnobError> {
        let invalid = |error: crate::FileError| KnobError::InvalidValue {
            name: name.to_owned(),
            text: text.chars().take(60).collect(),
            expected: error.to_string(),
        };
        match name {
            "system" => {
                let system = Rc::new(System::parse(text).map_err(invalid)?);
                *self = Config { source: text.into(), changes: vec![], system };
            }
            "set" => {
                for assignment in text.split('|').filter(|assignment| !assignment.is_empty()) {
                    self.system = Rc::new(self.system.with_live(assignment).map_err(invalid)?);
                    self.changes.retain(|earlier| earlier.split('=').next() != assignment.split('=').next());
                    self.changes.push(assignment.to_owned());
                }
            }
            _ => return Err(Config::unknown_knob(name)),
        }
        Ok(())
    }
}

impl Protocol for Node {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Duration>;
    type Durable = Durable;
    type Ghost = Ghost;
    type Params = Config;

    const METADATA: Metadata = Metadata {
        slug: SLUG,
        name: "Your own system",
        claim: "Runs the services, caches, queues and databases that a file describes.",
        source: "Kleinrock: Queueing Systems. 1975. Beyer et al.: Site Reliability Engineering. 2016.",
        default_servers: 1,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["set"];

    fn cast(config: &Config, _: usize) -> Cast {
        config.system.cast()
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn allows_link(config: &Config, from: NodeId, to: NodeId) -> bool {
        let system = &config.system;
        let [a, b] = [from, to].map(|node| &system.machines[node.index()]);
        let calls = |caller, target| system.component(caller).calls.iter().any(|call| call.target == target);
        let are_peers = [a, b].iter().any(|machine| matches!(machine.role, "cache" | "database" | "monitor"));
        a.component == b.component && are_peers
            || calls(a.component, b.component)
            || calls(b.component, a.component)
    }

    fn latency(config: &Config, from: NodeId, to: NodeId) -> Option<Latency> {
        Some(config.system.latency(from, to))
    }

    fn boot(disk: Option<Durable>, cx: &mut Cx<'_, Node>) -> Node {
        Node::new(disk, cx)
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Node>) {
        self.handle(cx, |machine, env| machine.on_message(from, msg, env));
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_, Node>) {
        self.handle(cx, |machine, env| machine.on_timer(timer, env));
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Cx<'_, Node>) {
        self.handle(cx, |machine, env| machine.on_operation(id, &op, env));
    }

    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Ghost>) {
        self.publish(me, Rc::make_mut(ghost));
    }

    fn properties() -> Vec<Property<Node>> {
        let require = Property::<Node>::always;
        vec![
            require(
                "bounded-backlog",
                "The work in progress stays within the limit",
                "SRE ch. 22",
                |global| {
                    let reason = || format!("more than {MAX_HELD} requests are in progress at once");
                    if global.ghost.is_over_limit() { violation(reason(), &[]) } else { Ok(()) }
                },
            )
            .checker(Checker::BoundedResources),
            require(
                "acknowledged-writes-durable",
                "No acknowledged write is lost",
                "Kleppmann 2017, ch. 5",
                |global| match global.ghost.audit.lost_writes {
                    0 => Ok(()),
                    count => violation(format!("acknowledged writes lost: {count}"), &[]),
                },
            ),
        ]
    }
}
