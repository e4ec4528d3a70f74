//! Runs a system on the engine without a timeline, so that memory doesn't grow with the length of the run.

use std::collections::VecDeque;

use faultline_model::{Duration, Time};
use faultline_sim::{Action, AnyWorld, World};

use crate::ghost::{Counter, Ghost, MAX_HELD, Usage};
use crate::report::{Report, Run, Series, usage};
use crate::{Node, System};

/// The number of events at which a run stops.
const MAX_EVENTS: u32 = 500_000_000;
/// The number of events by which a run can be ahead of the pace that would just reach [`MAX_EVENTS`]. Otherwise, a loop
/// in which hardly any time passes would run for minutes before it stopped.
const MAX_EVENTS_AHEAD: u32 = 2_000_000;
/// The number of retries for each request at which a run stops, once it has had [`MIN_STORM`] in all.
const MAX_RETRIES_PER_REQUEST: u64 = 1_000;
const MIN_STORM: u64 = 250_000;
/// The number of undelivered messages at which a run stops. Nothing may be waiting for them any more.
const MAX_MESSAGES: u32 = 500_000;
/// Counting messages and retries takes linear time, so it's done less often than the other checks.
const EVENTS_PER_COUNT: u32 = 1_000;
/// The time that requests have to finish once the traffic has stopped.
const DRAIN: Duration = Duration::secs(30);
/// The number of events between checks of the limits. One event can start thousands of calls.
pub(crate) const BATCH: u32 = 16;

/// Runs a system for its `duration` with its faults, and lets the last requests finish.
pub fn simulate(system: &System, seed: u64) -> Report {
    let mut simulation = Simulation::new(system, seed);
    loop {
        if let Some(report) = simulation.advance(u32::MAX) {
            return report;
        }
    }
}

/// The limits that keep a run's memory and time bounded.
#[derive(Clone, Debug)]
pub(crate) struct Limits {
    max_events: u32,
    /// The length of the traffic, unless it never ends.
    duration: Option<Duration>,
    /// The event at which the undelivered messages and the retries are next counted.
    next_count: u32,
}

impl Limits {
    pub fn new(max_events: u32, duration: Option<Duration>) -> Limits {
        Limits { max_events, duration, next_count: 0 }
    }

    /// Describes the limit that the world has exceeded, if any.
    pub fn exceeded(&mut self, world: &World<Node>) -> Option<String> {
        let events = world.event_count();
        if world.observe(|state| state.ghost.is_over_limit()) {
            return Some(format!("more than {MAX_HELD} requests were in progress at once"));
        }
        if events >= self.next_count {
            self.next_count = events + EVENTS_PER_COUNT;
            let load = world.load();
            if load.in_flight + load.queued_inputs > MAX_MESSAGES {
                return Some(format!("more than {MAX_MESSAGES} messages were waiting to be delivered"));
            }
            if world.observe(|state| is_retry_storm(state.ghost)) {
                return Some(format!(
                    "there were more than {MAX_RETRIES_PER_REQUEST} retries for each request"
                ));
            }
            let pace = |Duration(micros)| {
                u64::from(MAX_EVENTS) * world.now().0.min(micros).div_ceil(1_000) / micros.div_ceil(1_000)
            };
            if self.duration.is_some_and(|it| u64::from(events) > pace(it) + u64::from(MAX_EVENTS_AHEAD)) {
                return Some(format!("it was on course to take more than {MAX_EVENTS} events"));
            }
        }
        (events >= self.max_events).then(|| format!("it reached {} events", self.max_events))
    }
}

#[derive(Debug)]
enum Milestone {
    Fault(Action),
    EndOfWarmup,
    EndOfTraffic,
    EndOfRun,
}

/// A run of [`simulate`] that proceeds in slices, so that a page can stay responsive.
#[derive(Debug)]
pub struct Simulation {
    world: World<Node>,
    seed: u64,
    milestones: VecDeque<(Time, Milestone)>,
    /// Each node's usage at the end of the warmup.
    baseline: Vec<Usage>,
    /// Each node's usage from then to the end of the traffic, once that has come.
    measured: Option<Vec<Usage>>,
    series: Series,
    limits: Limits,
}

impl Simulation {
    /// Boots the system's nodes.
    pub fn new(system: &System, seed: u64) -> Simulation {
        let end = Time::ZERO + system.file.duration.0;
        let faults = system.schedule(&|node| node).expect("the schedule was checked");
        let mut milestones = vec![(Time::ZERO + system.file.warmup.0, Milestone::EndOfWarmup)];
        milestones.extend([(end, Milestone::EndOfTraffic), (end + DRAIN, Milestone::EndOfRun)]);
        milestones.extend(faults.into_iter().map(|(at, action)| (at, Milestone::Fault(action))));
        milestones.sort_by_key(|(at, _)| *at);
        Simulation {
            world: system.world(seed),
            seed,
            milestones: milestones.into(),
            baseline: vec![],
            measured: None,
            series: Series::new(system),
            limits: Limits::new(MAX_EVENTS, Some(system.file.duration.0)),
        }
    }

    /// Makes the run stop at fewer events than it otherwise would.
    pub(crate) fn with_event_limit(self, max_events: u32) -> Simulation {
        Simulation { limits: Limits { max_events, ..self.limits }, ..self }
    }

    /// Returns the share of the system's `duration` that has been simulated, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.world.observe(|state| state.now.0 as f64 / state.params.system.file.duration.0.0 as f64).min(1.0)
    }

    /// Returns the digest of the events so far.
    pub(crate) fn digest(&self) -> u64 {
        self.world.digest()
    }

    /// Runs about `events` more events. Returns the report if the run has ended or reached a limit.
    pub fn advance(&mut self, events: u32) -> Option<Report> {
        for _ in 0..events.div_ceil(BATCH) {
            let limit = self.limits.exceeded(&self.world);
            if limit.is_some() || self.run_batch() {
                let usage = self.measured.clone().unwrap_or_else(|| self.usage_since_warmup());
                let digest = self.world.digest();
                let run = Run {
                    series: &self.series,
                    seed: self.seed,
                    digest,
                    events: self.world.event_count(),
                    limit,
                };
                return Some(self.world.observe(|state| Report::new(state, &usage, run)));
            }
        }
        None
    }

    /// Runs a few events or passes a milestone. Returns `true` if the run has ended.
    fn run_batch(&mut self) -> bool {
        let Some(&(at, _)) = self.milestones.front() else { return true };
        if self.measured.is_some() && self.is_drained() {
            return true;
        }
        for _ in 0..BATCH {
            let due = self.world.next_due().filter(|&due| due <= at);
            while self.series.is_due(due.unwrap_or(at)) {
                self.world.observe(|state| self.series.sample(state));
            }
            if due.is_some() {
                self.world.step();
                continue;
            }
            self.world.wait(at);
            match self.milestones.pop_front().map(|(_, milestone)| milestone) {
                // Faults can overlap, and crashing a node that is already down does nothing.
                Some(Milestone::Fault(action)) => drop(self.world.apply(&action)),
                Some(Milestone::EndOfWarmup) => self.baseline = self.world.observe(usage),
                Some(Milestone::EndOfTraffic) => {
                    self.measured = Some(self.usage_since_warmup());
                    for client in self.world.cast().of_role("clients").collect::<Vec<_>>() {
                        self.world
                            .apply(&Action::Invoke(client, "stop".to_owned()))
                            .expect("faults spare clients");
                    }
                }
                Some(Milestone::EndOfRun) | None => self.milestones.clear(),
            }
            break;
        }
        false
    }

    fn is_drained(&self) -> bool {
        self.world.observe(|state| state.ghost.is_idle())
    }

    fn usage_since_warmup(&self) -> Vec<Usage> {
        let mut totals = self.world.observe(usage);
        totals.iter_mut().zip(&self.baseline).for_each(|(total, baseline)| *total = total.since(baseline));
        totals
    }
}

fn is_retry_storm(ghost: &Ghost) -> bool {
    let retries: u64 = ghost.meters.iter().map(|meter| meter.counted(Counter::Retries)).sum();
    let requests: u64 = ghost.windows.iter().map(|window| window.requests).sum();
    retries > MIN_STORM.max(MAX_RETRIES_PER_REQUEST * requests)
}
