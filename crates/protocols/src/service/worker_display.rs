//! Display data for concurrency and parallelism: how each of a server's workers spends its time.

use faultline_model::{Bar, Lane, Lanes, prelude::*};

use super::Service;

/// The most requests recorded. Later ones aren't drawn.
const MAX_REQUESTS: usize = 24;
/// The most workers that a timeline has room for.
const MAX_WORKERS: u64 = 4;
/// The color of each core. A server with more cores has no timeline.
const CORE_HUES: [Hue; 2] = [Hue::Blue, Hue::Pink];

/// A server's first requests: when a worker took each one, and when it got and released a core.
#[derive(Clone, Debug, Default)]
pub struct WorkLog(Vec<[Time; 3]>);

impl WorkLog {
    /// Records a request that a worker took at `taken`, and that computes for `work` until `computed`.
    pub(super) fn record(&mut self, taken: Time, work: Duration, computed: Time) {
        if self.0.len() < MAX_REQUESTS {
            self.0.push([taken, Time(computed.0 - work.0), computed]);
        }
    }
}

/// Reserves the first worker or core that is free at `start`, and returns its index.
fn reserve(busy_until: &mut [Time], start: Time, end: Time) -> usize {
    let index = busy_until.iter().position(|&time| time <= start).unwrap_or_default();
    busy_until[index] = end;
    index
}

/// Returns a timeline with a lane for each worker of the first server, if it has few workers and cores. A
/// request is drawn in full as soon as a worker takes it. A core that is never used gets a lane that says so.
pub(super) fn timeline(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    let knobs = global.params;
    let hues = CORE_HUES.get(..knobs.cores as usize)?;
    if hues.is_empty() || knobs.workers > MAX_WORKERS {
        return None;
    }
    let server = (global.node)(global.cast.of_role("server").next()?).0;
    let requests = &server.work_log.0.0;
    let start = requests.first().map_or(global.now, |request| request[0]);
    let (mut workers, mut cores) = (vec![start; knobs.workers as usize], vec![start; hues.len()]);
    let mut lanes: Vec<Lane> = (1..=knobs.workers)
        .map(|number| Lane { label: tr!("Worker {number}", number = number), ..Lane::default() })
        .collect();
    let bar = |start: Time, end: Time, card: Card| Bar { start: start.0, end: Some(end.0), card };
    let on_core =
        |core: usize| Card::new(tr!("core {number}", number = core + 1)).hue(hues[core]).solid(true);
    let for_disk = |text: &str| Card::new(text).hue(Hue::Amber).solid(true);
    let for_core = |text: &str| Card::new(text).hue(Hue::Gray).solid(false);
    for &[taken, started, computed] in requests {
        let done = computed + knobs.io_wait;
        let bars = [
            bar(taken, started, for_core(tr!("waiting"))),
            bar(started, computed, on_core(reserve(&mut cores, started, computed))),
            bar(computed, done, for_disk(tr!("disk"))),
        ];
        let lane = &mut lanes[reserve(&mut workers, taken, done)];
        lane.bars.extend(bars.into_iter().filter(|bar| bar.end != Some(bar.start)));
    }
    let end = workers.into_iter().fold(start, Time::max);
    for core in (1..cores.len()).filter(|&core| cores[core] == start && global.now > start) {
        let bars = vec![bar(start, end, Card::new(tr!("idle")).hue(Hue::Slate).solid(true))];
        lanes.push(Lane { label: tr!("Core {number}", number = core + 1), bars, ..Lane::default() });
    }
    // The time that one worker would need is a baseline, and gives runs of the same requests the same scale.
    let serial: u64 =
        requests.iter().map(|[_, started, computed]| computed.0 - started.0 + knobs.io_wait.0).sum();
    let sent: u64 = global.cast.of_role("clients").map(|id| (global.node)(id).0.calls_sent.0).sum();
    let has_baseline = knobs.workers > 1 && requests.len() as u64 == sent && start.0 + serial > end.0;
    let markers =
        Vec::from_iter(has_baseline.then(|| (start.0 + serial, tr!("one worker’s time").to_owned())));
    let waits = [for_disk(tr!("waiting for disk")), for_core(tr!("waiting for a core"))];
    let key = (0..hues.len()).map(on_core).chain(waits).collect();
    Some(Lanes { start: start.0, lanes, markers, key, ..Lanes::default() })
}
