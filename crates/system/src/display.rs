//! The appearance of a system on the stage.

use faultline_model::prelude::*;

use crate::ghost::{Counter, MAX_HELD, Tally, Usage};
use crate::message::Msg;
use crate::report::{find_bottleneck, percent, usage};
use crate::{Config, Node};

impl ProtocolDisplay for Node {
    fn summary(&self, config: &Config, _: &Cast) -> NodeSummary {
        let (role, gauges) = (config.system.machines[self.id.index()].role, self.gauges);
        let (body, hue) = match role {
            "clients" => (Body::Crowd, Hue::Blue),
            "balancer" => (Body::Balancer, Hue::Violet),
            "cache" => (Body::Cache, Hue::Violet),
            "queue" => (Body::Disk, Hue::Amber),
            "database" => (Body::Database, Hue::Teal),
            "monitor" => (Body::Monitor, Hue::Slate),
            _ => (Body::Server, Hue::Blue),
        };
        let (label, hue) = match self.is_primary() {
            _ if self.is_failing() => ("failing", Hue::Gray),
            _ if role == "service" && gauges.workers == 0 => ("spare", Hue::Gray),
            Some(is_primary) => (if is_primary { "primary" } else { "replica" }, hue),
            None => (role, hue),
        };
        let mood = match gauges.queued / gauges.workers.max(1) {
            _ if self.is_failing() => Mood::Worried,
            0..2 => Mood::Fine,
            2..6 => Mood::Busy,
            _ => Mood::Overloaded,
        };
        let summary = NodeSummary::new(label, body, hue).mood(mood);
        match role {
            "monitor" => summary,
            "clients" | "balancer" => summary.cell("waiting", gauges.pending),
            _ => summary.cells([
                Cell::waiting("queue", gauges.queued),
                Cell::level("workers", gauges.busy_workers.into(), gauges.workers.max(1).into()),
            ]),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let label = |verb, hue| MessageLabel::new(verb, "", hue);
        match msg {
            Msg::Request(request) if request.is_retry => label("retry", Hue::Amber),
            Msg::Request(request) if request.context.is_write => label("write", Hue::Pink),
            Msg::Request(_) => label("request", Hue::Blue),
            Msg::Reply(_, Ok(_)) => label("response", Hue::Green).reply(),
            Msg::Reply(_, Err(_)) => label("error", Hue::Red).reply(),
            Msg::Version(..) => label("version", Hue::Violet).reply(),
            Msg::Started(_) => label("started", Hue::Violet).reply(),
            Msg::Cancel(_) => label("cancel", Hue::Violet),
            Msg::RouteHere => label("route here", Hue::Gray),
            Msg::Invalidate(_) => label("invalidate", Hue::Violet),
            Msg::Replicate(_) => label("replicate", Hue::Teal),
            Msg::CatchUp => label("catch up", Hue::Teal),
            Msg::Snapshot(_) => label("snapshot", Hue::Teal).reply(),
            Msg::Ping | Msg::Heartbeat(_) | Msg::View(..) | Msg::Poll | Msg::Scale(_) => {
                label("check", Hue::Gray).pulse()
            }
            Msg::Pong | Msg::Ack(_) | Msg::Load(_) => label("status", Hue::Gray).pulse().reply(),
        }
    }

    /// Judges the last few seconds.
    fn verdict(state: &GlobalState<'_, Node>, _: &dyn Conditions) -> Option<SystemVerdict> {
        let ghost = state.ghost;
        if ghost.is_over_limit() {
            return Some(SystemVerdict::new(
                Tone::Bad,
                format!("More than {MAX_HELD} requests have piled up"),
                &[],
            ));
        }
        let current = (state.now.0 / ghost.window_length().0) as usize;
        let recent =
            ghost.windows.iter().skip(current.saturating_sub(2)).copied().fold(Tally::default(), Tally::plus);
        let usage: Vec<Usage> =
            state.nodes().map(|(id, _, is_up)| ghost.meters[id.index()].recent(state.now, is_up)).collect();
        let bottleneck = find_bottleneck(&state.params.system, ghost, &usage).filter(|it| it.is_saturated);
        let finished = recent.succeeded + recent.failed;
        let pending: u32 = state.cast.of_role("clients").map(|id| (state.node)(id).0.gauges.pending).sum();
        let bad = (finished - recent.timely) as f64 / finished.max(1) as f64;
        let (tone, text) = match finished {
            0 if pending == 0 => (Tone::Neutral, "There is no traffic".to_owned()),
            0 => (Tone::Warn, "Requests are waiting, and none have finished".to_owned()),
            _ if bad > 0.01 => (
                if bad > 0.1 { Tone::Bad } else { Tone::Warn },
                format!("{} of requests fail or are late", percent(bad)),
            ),
            _ => (
                if bottleneck.is_some() { Tone::Warn } else { Tone::Good },
                format!("{} of requests succeed in time", percent(1.0 - bad)),
            ),
        };
        Some(match bottleneck {
            Some(bottleneck) => {
                SystemVerdict::new(tone, format!("{text}: {}", bottleneck.reason), &[bottleneck.node])
            }
            None => SystemVerdict::new(tone, text, &[]),
        })
    }

    fn observables(state: &GlobalState<'_, Node>) -> Vec<Observable> {
        let (totals, audit, usage) = (state.ghost.totals, &state.ghost.audit, usage(state));
        let mut observables = Vec::from(
            [
                ("requests.started", totals.requests),
                ("requests.succeeded", totals.succeeded),
                ("requests.timely", totals.timely),
                ("requests.failed", totals.failed),
                ("requests.pending", totals.requests - totals.succeeded - totals.failed),
                ("reads.stale", audit.stale_reads),
                ("writes.lost", audit.lost_writes),
                ("writes.duplicated", audit.duplicate_effects),
            ]
            .map(|(name, value)| Observable::new(name, value)),
        );
        for component in &state.params.system.components {
            let total =
                component.instances().map(|node| &usage[node.index()]).fold(Usage::default(), Usage::plus);
            let queued =
                component.instances().map(|node| u64::from((state.node)(node).0.gauges.queued)).sum();
            let counts = [
                ("received", total.get(Counter::Requests)),
                ("retries", total.get(Counter::Retries)),
                ("queued", queued),
            ];
            observables.extend(
                counts.map(|(name, value)| Observable::new(format!("{}.{name}", component.name), value)),
            );
        }
        observables
    }
}
