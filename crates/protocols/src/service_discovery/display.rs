//! Node summaries, message labels, reasons, the verdict and observables.

use faultline_model::Reply;
use faultline_model::format::short_seconds;
use faultline_model::prelude::*;

use super::client::Cached;
use super::properties::{is_listening, registry, servers};
use super::{
    EXPIRE, Global, HONOR_TTL, Knobs, LOOK_UP, Msg, Op, REFUSE, RELIST, REUSE, Ret, ServiceDiscovery, Step,
    TOMBSTONE, Timer, figure,
};
use crate::all_clear::all_clear;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    hue: Hue,
    lookups: u64,
    /// The time at which the registry last renewed each registration.
    pub(super) renewed: SortedMap<NodeId, Time>,
    /// The start and the length of a server's latest wait.
    pub(super) wait: Option<(Time, Duration)>,
}

impl ProtocolDisplay for ServiceDiscovery {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.hue = server_hue(step.cx.me());
        display.lookups += u64::from(step.rule == Some(LOOK_UP));
        for timer in step.timers_set() {
            match *timer {
                Timer::Expiry(server) => _ = display.renewed.insert(server, step.now),
                Timer::Wait => {
                    display.wait = Some((step.now, step.cx.params().ttl + step.cx.params().margin))
                }
                _ => {}
            }
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Server(server) => {
                let hue = if server.is_closed && server.open.is_empty() { Hue::Gray } else { display.hue };
                NodeSummary::new(status(server.step(knobs)), Body::Server, hue)
                    .mood(if server.open.is_empty() { Mood::Fine } else { Mood::Busy })
                    .cell("requests", server.open.len())
            }
            Self::Registry(registry) => NodeSummary::new(msg!("registry"), Body::Database, Hue::Violet)
                .cells([Cell::row("servers", registry.listed.keys().map(|&id| Card::new(cast.name(id))))]),
            Self::Client(client) => NodeSummary::new(msg!("client"), Body::Phone, Hue::Pink)
                .mood(if client.pending.is_empty() { Mood::Fine } else { Mood::Busy })
                .cells([Cell::row("cache", client.cache.map(|it| Card::new(address(it.server))))]),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match *msg {
            Msg::Lookup(_) => MessageLabel::new("lookup", "", Hue::Violet),
            Msg::Answer { server: Some(id), .. } => {
                MessageLabel::new("answer", address(id), server_hue(id)).reply()
            }
            Msg::Answer { server: None, .. } => MessageLabel::new("no server", "", Hue::Red).reply(),
            Msg::Removed(id) => MessageLabel::new("removed", cast.name(id), Hue::Violet),
            Msg::Request(_) => MessageLabel::new("request", "", Hue::Pink),
            Msg::Reply(_, Ret::Done(_)) => MessageLabel::new("video", "", Hue::Green).reply(),
            Msg::Reply(_, Ret::Reset) => MessageLabel::new("reset", "", Hue::Red).reply(),
            Msg::Reply(..) => MessageLabel::new("refused", "", Hue::Red).reply(),
            Msg::Register(_) => MessageLabel::new("register", "", Hue::Violet),
            Msg::Heartbeat(_) => MessageLabel::new("heartbeat", "", Hue::Teal).pulse(),
            Msg::Deregister(_) => MessageLabel::new("deregister", "", Hue::Violet),
            Msg::Deregistered(_) => MessageLabel::new("deregistered", "", Hue::Violet).reply(),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let (client, (registry_id, registry)) = (global.cast.node_with_role("client"), registry(global));
        let cached = cached(global).map(|it| it.server);
        let can_look_up = conditions.are_connected(client, registry_id);
        if cached.is_none() && !can_look_up {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("No cached address, and no registry to ask"),
                &[],
            ));
        }
        let Some(target) = cached.or(registry.first()) else {
            return Some(SystemVerdict::new(Tone::Warn, tr!("The registry lists no servers"), &[]));
        };
        let node = global.name(target);
        let (tone, text) = if !is_listening(global, target) {
            let has_failed = results(global).last().is_some_and(|(_, is_failure)| is_failure);
            let text = if cached.is_some() {
                tr!("The cache still points at {node}")
            } else {
                tr!("The registry still points at {node}")
            };
            (if has_failed { Tone::Bad } else { Tone::Warn }, text)
        } else if !conditions.are_connected(client, target) {
            (Tone::Bad, tr!("Requests can’t reach {node}"))
        } else if !can_look_up {
            (Tone::Warn, tr!("No registry, but {node} is still cached"))
        } else if let Some((id, _)) = servers(global).find(|it| !conditions.are_connected(it.0, registry_id))
        {
            (Tone::Warn, tr!("The registry hears nothing from {node}", node = global.name(id)))
        } else {
            return Some(all_clear(global, tr!("New requests go to {node}")));
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Locks).then(|| Figure::Locks(figure::panels(global)))
    }

    /// `loads.last-failure` is the second of the run in which the latest failed load began.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (id, registry) = registry(global);
        let name = |server: Option<NodeId>| server.map_or("none", |id| global.name(id));
        let failures = || results(global).filter(|it| it.1).map(|it| it.0.0 / Duration::secs(1).0);
        let mut observables = vec![
            Observable::new("loads.done", results(global).filter(|it| !it.1).count()),
            Observable::new("loads.failed", failures().count()),
            Observable::new("loads.last-failure", failures().max().unwrap_or_default()),
            Observable::new("cache.server", name(cached(global).map(|it| it.server))),
            Observable::new("cache.misses", global.displays().map(|it| it.lookups).sum::<u64>()),
            Observable::new("list.first", name(registry.first().filter(|_| global.is_up(id)))),
            Observable::new("list.length", if global.is_up(id) { registry.listed.len() } else { 0 }),
        ];
        observables.extend(servers(global).map(|(id, server)| {
            let status = if global.is_up(id) { status(server.step(global.params)) } else { "crashed" };
            Observable::new(format!("status.s{}", id.0 + 1), status)
        }));
        observables
    }
}

pub(super) fn address(server: NodeId) -> String {
    format!("10.0.0.{}", server.0 + 1)
}

pub(super) fn server_hue(server: NodeId) -> Hue {
    [Hue::Blue, Hue::Teal, Hue::Amber][server.index() % 3]
}

pub(super) fn cached(global: &Global<'_>) -> Option<Cached> {
    global.live_nodes().find_map(|(_, node)| match node {
        ServiceDiscovery::Client(client) => client.cache,
        _ => None,
    })
}

fn status(step: Option<Step>) -> &'static str {
    match step {
        None => msg!("serving"),
        Some(Step::Deregister) => msg!("deregistering"),
        Some(Step::Wait) => msg!("waiting"),
        Some(Step::Drain) => msg!("draining"),
        Some(Step::Stop) => msg!("stopped"),
    }
}

/// Returns the start of each finished load, and whether it failed.
fn results(global: &Global<'_>) -> impl Iterator<Item = (Time, bool)> {
    let loads = global.history.iter().filter(|it| it.op == Op::Load);
    loads.filter_map(|it| Some((it.invoked, it.returned.as_ref()?.0.is_failure())))
}

fn reason(_: &ServiceDiscovery, _: &DisplayState, step: &Transition<'_, ServiceDiscovery>) -> Option<Reason> {
    let cast = step.cx.cast();
    Some(match (step.rule?, step.trigger) {
        (REUSE, _) => Reason::new(tr!("I already have an address")).brief(tr!("Cached")),
        (HONOR_TTL, _) => Reason::new(tr!("The TTL ran out")).brief(tr!("Expired")),
        (REFUSE, _) => Reason::refusal(tr!("No: my port is closed")).brief(tr!("Closed")),
        (EXPIRE, &Trigger::Timer(Timer::Expiry(server))) => {
            let (node, time) = (cast.name(server), short_seconds(step.cx.params().registration_lifetime().0));
            Reason::new(tr!("Nothing from {node} for {time}")).brief(tr!("{node} expired"))
        }
        (RELIST, &Trigger::Message(server, _)) => {
            let node = cast.name(server);
            Reason::new(tr!("A heartbeat, so {node} is back")).brief(tr!("{node} is back"))
        }
        (TOMBSTONE, _) => Reason::refusal(tr!("No: that process has left")).brief(tr!("Too late")),
        _ => return None,
    })
}
