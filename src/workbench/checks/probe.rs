//! The liveness probe, which forks the current run, heals every fault and sends a request.

use faultline_check::checkers::CheckResult;
use faultline_check::probe::{LivenessProbe, ProbeOutcome};
use faultline_model::{Checker, Duration};
use faultline_sim::Timeline;
use gloo_timers::future::TimeoutFuture;

use crate::session::{use_playback, use_run};
use crate::ui::*;

/// Virtual time allowed for a response. It covers any protocol's timeout after a few doublings.
const RESPONSE_TIMEOUT: Duration = Duration::secs(10);
/// Maximum number of events to simulate.
const MAX_EVENTS: u32 = 40_000;
/// Number of events to simulate before yielding to the browser. A batch takes a few milliseconds.
const BATCH_EVENTS: u32 = 250;
/// Time that the run must stay unchanged before the probe starts.
const DEBOUNCE_MS: u32 = 300;

/// Returns the liveness verdict at the cursor, recomputed shortly after playback pauses. The value is `None`
/// if no node accepts requests.
pub fn use_liveness_probe() -> Signal<Option<CheckResult>> {
    let (run, playback) = (use_run(), use_playback());
    let verdict = RwSignal::new(None::<CheckResult>);
    let generation = StoredValue::new(0_u32);
    effect(move |_| {
        let (revision, playing) = (run.revision(), playback.is_playing());
        let current = generation.try_update_value(|generation| {
            *generation += 1;
            *generation
        });
        if playing || revision == 0 {
            return;
        }
        let is_stale = move || generation.try_get_value() != current;
        leptos::task::spawn_local(async move {
            TimeoutFuture::new(DEBOUNCE_MS).await;
            if is_stale() {
                return;
            }
            let started = untrack(|| run.with_timeline(start_probe)).flatten();
            let Some((request, started)) = started else { return verdict.set(None) };
            let mut probe = match started {
                Ok(probe) => probe,
                Err(reason) => {
                    return verdict.set(Some(to_verdict(
                        &request,
                        &ProbeOutcome::Rejected(reason),
                        RESPONSE_TIMEOUT,
                    )));
                }
            };
            for _ in 0..MAX_EVENTS / BATCH_EVENTS {
                if let Some(outcome) = probe.run_for(BATCH_EVENTS) {
                    return verdict.set(Some(to_verdict(&request, &outcome, probe.elapsed())));
                }
                TimeoutFuture::new(0).await;
                if is_stale() {
                    return;
                }
            }
            verdict.set(Some(to_verdict(&request, &ProbeOutcome::TimedOut, probe.elapsed())));
        });
    });
    verdict.into()
}

/// Starts a probe with the first operation of a client, or of a server if no client has one. Returns a
/// description of the request along with the probe.
fn start_probe(timeline: &Timeline) -> Option<(String, Result<LivenessProbe, String>)> {
    let view = timeline.world().view();
    let find_requester = |is_client: bool| {
        view.nodes.iter().find(|node| node.is_client == is_client && !node.operations.is_empty())
    };
    let node = find_requester(true).or_else(|| find_requester(false))?;
    let operation = node.operations.first()?;
    let probe = LivenessProbe::start(timeline.world(), node.node, operation, RESPONSE_TIMEOUT);
    let request = tr!("`{operation}` at {node}", node = node.id);
    Some((request, probe.map_err(|error| error.to_string())))
}

fn to_verdict(request: &str, outcome: &ProbeOutcome, elapsed: Duration) -> CheckResult {
    let mut verdict = CheckResult::new(Checker::Liveness, msg!("Responds once all faults are healed"));
    match outcome {
        ProbeOutcome::Completed { response, latency } => {
            verdict.holds = Some(true);
            verdict.reason = tr!(
                "if all faults are healed now, {request} returns `{response}` after {latency}",
                request = request,
                response = response,
                latency = latency
            );
        }
        ProbeOutcome::TimedOut => {
            verdict.holds = Some(false);
            verdict.reason = tr!(
                "if all faults are healed now, {request} gets no response within {elapsed}",
                request = request
            );
        }
        ProbeOutcome::Rejected(reason) => {
            verdict.reason = tr!("{request} was rejected: {reason}", request = request)
        }
    }
    verdict
}
