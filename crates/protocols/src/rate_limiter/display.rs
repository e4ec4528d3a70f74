//! Cards, message labels, observables and the figure. Tokens are amber, successes green and refusals red.

use faultline_model::prelude::*;
use faultline_model::{EntryState, Limits, Meter, OpRecord, ScreenEntry};

use super::properties::latest_excess;
use super::{
    Algorithm, Allowance, COMPLETE, EXHAUSTED, FALL_BACK, Fallback, Global, Knobs, Msg, OVERWRITE, Op, Quota,
    RECONNECT, RateLimiter, SPEND, Scope, Status, Timer,
};

/// The pictures that the user asks for, in rotation.
const PICTURES: [&str; 4] = ["cat", "dog", "fox", "cow"];
const MAX_TILES: usize = 3;
/// The number of requests that the figure gets.
const MAX_REQUESTS: usize = 80;
/// The number of windows that the figure gets.
const MAX_WINDOWS: u64 = 8;
/// The period of the observable `requests.peak`. As in the verdict, it includes the wait for the responses.
const PEAK_PERIOD: Duration = Duration::secs(2);

/// The client's requests.
#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    sent: usize,
    /// The number of responses with the status 429.
    limited: usize,
    /// The number of responses with the status 503.
    unavailable: usize,
    tiles: Vec<(OpId, ScreenEntry)>,
}

impl ProtocolDisplay for RateLimiter {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if let (RateLimiter::Client(_), Some((_, Msg::Request { op, .. }))) = (self, step.sent().next()) {
            let tile = ScreenEntry::new(PICTURES[display.sent % PICTURES.len()], EntryState::Pending);
            push_bounded(&mut display.tiles, (*op, tile), MAX_TILES);
            display.sent += 1;
        }
        let (op, state) = match *step.trigger {
            Trigger::Message(_, Msg::Response { op, status }) if step.rule == Some(COMPLETE) => {
                display.limited += usize::from(status == Status::TooManyRequests);
                display.unavailable += usize::from(status == Status::Unavailable);
                (op, if status == Status::Ok { EntryState::Done } else { EntryState::Failed })
            }
            Trigger::Timer(Timer::Deadline(op)) => (op, EntryState::Unknown),
            _ => return,
        };
        if let Some((_, tile)) = display.tiles.iter_mut().find(|(id, _)| *id == op) {
            tile.state = state;
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Client(_) => NodeSummary::new(msg!("client"), Body::Phone, Hue::Blue)
                .screen(display.tiles.iter().map(|(_, tile)| tile.clone())),
            Self::Balancer { .. } => NodeSummary::new(msg!("balancer"), Body::Balancer, Hue::Slate),
            Self::Server(server) => NodeSummary::new(msg!("server"), Body::Server, Hue::Teal)
                .mood(if server.waiting.is_empty() { Mood::Fine } else { Mood::Busy }),
            Self::Store(_) => NodeSummary::new(msg!("store"), Body::Cache, Hue::Violet),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match *msg {
            Msg::Request { .. } => MessageLabel::new(msg!("Draw"), "", Hue::Blue),
            Msg::Response { status: Status::Ok, .. } => MessageLabel::new(msg!("OK"), "", Hue::Green).reply(),
            Msg::Response { status, .. } => MessageLabel::new(msg!("error"), status as u16, Hue::Red).reply(),
            Msg::Take { .. } => MessageLabel::new(msg!("Take"), 1, Hue::Amber),
            Msg::Decision { status: Status::Ok, .. } => {
                MessageLabel::new(msg!("yes"), "", Hue::Amber).reply()
            }
            Msg::Decision { .. } => MessageLabel::new(msg!("no"), "", Hue::Red).reply(),
            Msg::Read { .. } => MessageLabel::new(msg!("read"), "", Hue::Amber),
            Msg::Value { left, .. } => MessageLabel::new(msg!("value"), left, Hue::Amber).reply(),
            Msg::Write { left, .. } => MessageLabel::new(msg!("write"), left, Hue::Amber),
            Msg::Decrement => MessageLabel::new(msg!("Subtract"), 1, Hue::Amber),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let (knobs, store) = (global.params, global.cast.node_with_role("store"));
        let is_cut_off = knobs.scope == Scope::Shared
            && global.cast.of_role("server").all(|server| !conditions.are_connected(server, store));
        let stopped = global.cast.of_kind(Kind::Server).find(|&id| id != store && !conditions.is_running(id));
        let refused: usize = global.displays().map(|it| it.limited + it.unavailable).sum();
        let served = global.ghost.served.len();
        let (tone, text) = match (latest_excess(global), stopped) {
            (Some(excess), _) if global.now < excess.to + Quota::whole(knobs).window() => {
                (Tone::Bad, excess.describe())
            }
            (_, Some(id)) => (Tone::Warn, tr!("Requests to {name} get no response", name = global.name(id))),
            _ if is_cut_off => (Tone::Warn, describe_outage(knobs.fallback).to_owned()),
            (Some(_), _) => return None,
            _ if served + refused == 0 => (Tone::Neutral, tr!("Nothing has been served yet").to_owned()),
            _ => {
                (Tone::Neutral, tr!("{served} served, {refused} refused", served = served, refused = refused))
            }
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Limits).then(|| Figure::Limits(limits(global)))
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (served, client) = (&global.ghost.served, global.display(global.cast.node_with_role("client")));
        let runs = served.iter().enumerate().map(|(index, first)| {
            served[index..].iter().take_while(|call| call.answered < first.sent + PEAK_PERIOD).count()
        });
        let left: i64 =
            allowances(global).iter().map(|&(_, allowance, quota)| allowance.balance(quota)).sum();
        let refusal = global.history.iter().find(|it| matches!(it.returned, Some((Response::Refused, _))));
        let streak = served.iter().filter(|call| refusal.is_none_or(|it| call.op < it.id)).count();
        vec![
            Observable::new("requests.served", served.len()),
            Observable::new("requests.before-refusal", streak),
            Observable::new("requests.limited", client.limited),
            Observable::new("requests.unavailable", client.unavailable),
            Observable::new("requests.peak", runs.max().unwrap_or(0)),
            Observable::new("allowance.left", left),
        ]
    }
}

fn describe_outage(fallback: Fallback) -> &'static str {
    match fallback {
        Fallback::Closed => tr!("Without Redis, every request is refused"),
        Fallback::Open => tr!("Without Redis, there is no limit"),
        Fallback::Local | Fallback::Split => tr!("Without Redis, each server counts alone"),
    }
}

/// Returns the allowances that can decide a request under the current knobs, as of now.
fn allowances(global: &Global<'_>) -> Vec<(NodeId, Allowance, Quota)> {
    let knobs = global.params;
    let is_shared = knobs.scope == Scope::Shared;
    let is_local = !is_shared || matches!(knobs.fallback, Fallback::Local | Fallback::Split);
    let held = global.nodes().filter_map(|(id, node, _)| {
        let is_used = if matches!(node, RateLimiter::Store(_)) { is_shared } else { is_local };
        let (allowance, quota) = allowance_of(node, knobs, global.cast).filter(|_| is_used)?;
        Some((id, allowance.at(global.now, quota), quota))
    });
    held.collect()
}

fn allowance_of(node: &RateLimiter, knobs: &Knobs, cast: &Cast) -> Option<(Allowance, Quota)> {
    match node {
        RateLimiter::Server(server) => Some((server.allowance, Quota::of_server(knobs, cast))),
        RateLimiter::Store(allowance) => Some((*allowance, Quota::whole(knobs))),
        _ => None,
    }
}

fn limits(global: &Global<'_>) -> Limits {
    let (algorithm, mut limits) = (global.params.algorithm, Limits::default());
    let is_bucket = algorithm == Algorithm::TokenBucket;
    for (id, Allowance { used, since }, quota) in allowances(global) {
        let period = if is_bucket { quota.refill } else { quota.window() };
        if algorithm == Algorithm::FixedWindow {
            let next = since.0 / period.0 + 1;
            limits.edges =
                (next.saturating_sub(MAX_WINDOWS)..=next).map(|index| Time(index * period.0)).collect();
        } else if !is_bucket && used > 0 {
            limits.edges = vec![since, since + period];
        }
        limits.meters.push(Meter {
            name: global.name(id).to_owned(),
            is_bucket,
            capacity: quota.burst,
            used: global.is_up(id).then_some(used),
            since,
            period,
        });
    }
    let outcome = |record: &OpRecord<RateLimiter>| {
        (record.invoked, record.returned.as_ref().map(|(result, _)| matches!(result, Response::Done(_))))
    };
    limits.requests =
        global.history.iter().rev().filter(|it| it.op == Op::Draw).take(MAX_REQUESTS).map(outcome).collect();
    limits.requests.reverse();
    limits.excess = latest_excess(global).map(|excess| [excess.from, excess.to]);
    limits
}

fn reason(node: &RateLimiter, _: &DisplayState, step: &Transition<'_, RateLimiter>) -> Option<Reason> {
    if let (RateLimiter::Client(client), Some(RECONNECT)) = (node, step.rule) {
        return Some(Reason::new(tr!("Connection {number}", number = client.connection + 1)));
    }
    let knobs = step.cx.params();
    let (allowance, quota) = allowance_of(node, knobs, step.cx.cast())?;
    let (is_bucket, left) = (quota.algorithm == Algorithm::TokenBucket, allowance.balance(quota));
    Some(match (step.rule?, step.trigger) {
        (SPEND, Trigger::Message(_, Msg::Value { left, .. })) => {
            Reason::new(tr!("I read {left}: OK", left = left))
        }
        (SPEND, _) if left < 0 => Reason::new(tr!("Down to {left}", left = left)),
        (SPEND, _) => Reason::new(tr!("OK: {left} left", left = left)),
        (OVERWRITE, _) => Reason::new(tr!("Set to {left}", left = left)),
        (EXHAUSTED, _) if is_bucket => Reason::refusal(tr!("No: the bucket is empty")).brief(tr!("No token")),
        (EXHAUSTED, _) => Reason::refusal(tr!("No: the limit is {limit} per window", limit = quota.burst))
            .brief(tr!("Too many")),
        (FALL_BACK, _) if knobs.fallback == Fallback::Open => {
            Reason::new(tr!("No answer, so I serve it")).brief(tr!("Fail open"))
        }
        (FALL_BACK, _) => Reason::refusal(tr!("No answer, so I refuse it")).brief(tr!("Fail closed")),
        _ => return None,
    })
}
