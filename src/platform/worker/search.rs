//! Runs a counterexample search in time slices.

use faultline_catalog as catalog;
use faultline_check::{Counterexample, Search, SearchOutcome, play};
use faultline_sim::{Run, Timeline, link, script};

use super::message::{Finding, SearchEnd, SearchReport, SearchRequest, SearchStats};

/// The number of states to expand between checks of the time and memory limits.
const BATCH_SIZE: u32 = 32;

/// A running search and its starting point.
pub struct SearchJob {
    search: Search,
    timeline: Timeline,
    run: Run,
    memory_limit_mib: u32,
    start_ms: f64,
    /// The memory in use before the search started.
    baseline_mib: u32,
    /// Whether the search was stopped for exceeding the memory limit.
    out_of_memory: bool,
}

/// Returns the size of the WebAssembly linear memory in MiB.
fn memory_mib() -> u32 {
    #[cfg(target_arch = "wasm32")]
    let pages = core::arch::wasm32::memory_size::<0>();
    #[cfg(not(target_arch = "wasm32"))]
    let pages = 0_usize;
    // A WebAssembly page is 64 KiB.
    (pages / 16) as u32
}

/// Returns the wall-clock time in milliseconds.
pub fn now_ms() -> f64 {
    js_sys::Date::now()
}

impl SearchJob {
    /// Fetches the run's protocol and starts the search.
    pub async fn start(request: &SearchRequest) -> Result<SearchJob, String> {
        let run = link::decode(&request.run).map_err(|error| error.to_string())?;
        if run.scenario.protocol == faultline_lab::SLUG {
            super::interpreter::install().await?;
        }
        catalog::fetch(&run.scenario.protocol).await.map_err(|error| error.to_string())?;
        SearchJob::new(request, run)
    }

    fn new(request: &SearchRequest, run: Run) -> Result<SearchJob, String> {
        let timeline = restore(&run)?;
        let search = Search::new(timeline.world(), request.property.as_deref(), request.bounds.clone())
            .map_err(|error| error.to_string())?;
        Ok(SearchJob {
            search,
            timeline,
            run,
            memory_limit_mib: request.memory,
            start_ms: now_ms(),
            baseline_mib: memory_mib(),
            out_of_memory: false,
        })
    }

    /// Runs for about `millis` milliseconds. Returns the result if the search has finished.
    pub fn run_for(&mut self, millis: f64) -> Option<Result<SearchReport, String>> {
        let deadline = now_ms() + millis;
        loop {
            if let Some(outcome) = self.search.run_for(BATCH_SIZE) {
                let outcome = outcome.clone();
                return Some(self.report(&outcome));
            }
            if memory_mib().saturating_sub(self.baseline_mib) > self.memory_limit_mib {
                self.out_of_memory = true;
                self.search.abort();
            }
            if now_ms() >= deadline {
                return None;
            }
        }
    }

    /// Returns the current statistics.
    pub fn stats(&self) -> SearchStats {
        let progress = self.search.progress();
        SearchStats {
            states: progress.states,
            depth: progress.depth,
            millis: now_ms() - self.start_ms,
            memory: memory_mib().saturating_sub(self.baseline_mib),
            forecast: self.search.forecast(),
        }
    }

    fn report(&mut self, outcome: &SearchOutcome) -> Result<SearchReport, String> {
        let end = match outcome {
            SearchOutcome::Found(_) => SearchEnd::Found,
            SearchOutcome::Exhausted if self.search.is_truncated() => SearchEnd::TooDeep,
            SearchOutcome::Exhausted => SearchEnd::Exhausted,
            SearchOutcome::LimitReached if self.out_of_memory => SearchEnd::OutOfMemory,
            SearchOutcome::LimitReached => SearchEnd::TooManyStates,
        };
        let (stats, bounds) = (self.stats(), self.search.bounds().describe());
        let finding = match outcome {
            SearchOutcome::Found(counterexample) => Some(self.build_finding(counterexample)?),
            SearchOutcome::Exhausted | SearchOutcome::LimitReached => None,
        };
        Ok(SearchReport { end, stats, bounds, finding })
    }

    fn build_finding(&mut self, counterexample: &Counterexample) -> Result<Finding, String> {
        let base = self.timeline.cursor();
        let mut timeline = restore(&self.run)?;
        play(&mut timeline, counterexample).map_err(|error| error.to_string())?;
        let new_events = base + 1..=timeline.len();
        let narration =
            new_events.filter_map(|event| timeline.narrate(event)).map(|narration| narration.text).collect();
        let script = script::export(&timeline).to_string();
        timeline.seek(timeline.len().saturating_sub(1).max(base));
        Ok(Finding {
            property: counterexample.property.clone(),
            steps: counterexample.steps,
            run: link::encode(&timeline.to_run()),
            base,
            script: format!("{script}expect violated {}\n", counterexample.property),
            narration,
        })
    }
}

fn restore(run: &Run) -> Result<Timeline, String> {
    let world = catalog::build(&run.scenario).map_err(|error| error.to_string())?;
    Timeline::restore(run, world).map_err(|error| error.to_string())
}
