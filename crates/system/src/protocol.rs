//! The [`Protocol`] that runs a system.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{KnobError, Params};
use faultline_sim::{Scenario, Setup, World};

use crate::file::Network;
use crate::ghost::{Ghost, MAX_HELD};
use crate::message::{Msg, Op, RULES, Timer};
use crate::node::{Durable, Node};
use crate::{Config, System};

/// The protocol's identifier in scenarios and links.
pub const SLUG: &str = "service";

impl System {
    /// Returns a scenario that runs this system. Its faults are separate; see [`System::plan`].
    pub fn scenario(&self, seed: u64) -> Scenario {
        let overrides = [("system", self.file.to_flow()), ("figures", "off".to_owned())];
        let overrides = overrides.map(|(knob, value)| (knob.to_owned(), value)).to_vec();
        Scenario { protocol: SLUG.to_owned(), lesson: None, nodes: 0, seed, overrides }
    }

    /// Boots the system's nodes.
    pub fn world(&self, seed: u64) -> World<Node> {
        let params = Config::without_figures(self.clone());
        World::new(Setup { cast: self.cast(), params, environment: Node::environment(), seed })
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
        name: "Service under load",
        claim: "Every request gets a reply, as long as capacity exceeds demand.",
        source: "Kleinrock: Queueing Systems. 1975. Beyer et al.: Site Reliability Engineering. 2016.",
        default_servers: 1,
        rules: RULES,
    };

    /// Any setting can change, or the whole system at once, as long as its structure stays the same.
    fn tune(config: &Config, knob: &str, value: &str) -> Option<Result<Config, KnobError>> {
        let mut tuned = config.clone();
        match tuned.set(knob, value) {
            Err(KnobError::Unknown { .. }) => None,
            Err(error) => Some(Err(error)),
            Ok(()) => {
                (knob != "figures" && config.system.has_same_structure(&tuned.system)).then_some(Ok(tuned))
            }
        }
    }

    fn cast(config: &Config, _: usize) -> Cast {
        config.system.cast()
    }

    fn environment() -> Environment {
        Environment { latency: Network::default().latency.0, fifo: true, ..Environment::default() }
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
        // Where the file leaves the latency at its default, the environment's knob decides.
        Some(config.system.latency(from, to)).filter(|&latency| latency != Network::default().latency.0)
    }

    fn deadline(msg: &Msg) -> Option<Time> {
        if let Msg::Request(request) = msg { request.deadline } else { None }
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
                "request-conservation",
                "Every request is counted as pending, succeeded or failed",
                "Kleinrock 1975, ch. 1",
                check_accounting,
            ),
            require(
                "bounded-backlog",
                "The work in progress stays within the limit",
                "SRE ch. 22",
                |global| {
                    let reason = || tr!("More than {limit} requests have piled up", limit = MAX_HELD);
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
                    count => violation(
                        trn!("{n} acknowledged write is lost", "{n} acknowledged writes are lost", count),
                        &[],
                    ),
                },
            ),
            Property::eventually(
                "all-succeed",
                "Every request eventually succeeds",
                "SRE ch. 22",
                |global| match global.ghost.totals.failed {
                    0 => Ok(()),
                    count => violation(trn!("{n} request failed", "{n} requests failed", count), &[]),
                },
            ),
        ]
    }
}

/// Checks that each client that keeps a history has an outcome or an open call for every request it has sent.
fn check_accounting(global: &GlobalState<'_, Node>) -> Verdict {
    // Clients are the first nodes.
    for (id, node, _) in global.nodes().take_while(|(id, ..)| global.cast.role(*id) == "clients") {
        let Some(tally) = node.history.as_ref().map(|history| history.tally) else { break };
        if tally.requests != tally.succeeded + tally.failed + u64::from(node.gauges.pending) {
            return violation(tr!("{node} has lost track of a request", node = global.name(id)), &[id]);
        }
    }
    Ok(())
}
