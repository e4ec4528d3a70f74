//! Reports a build's stage, its elapsed time and roughly what remains.

use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

const REPORT_INTERVAL: Duration = Duration::from_secs(20);

/// The seconds of work at the typical pace that the measured pace is averaged with, which steadies early estimates.
const PRIOR_SECONDS: f64 = 90.0;

/// A stage of a build.
pub struct Stage {
    pub name: &'static str,
    /// Its duration in a first build on two cores.
    pub typical_seconds: f64,
}

/// Prints a line at each stage and at regular intervals, until it's dropped.
pub struct Progress {
    state: Arc<Mutex<State>>,
    start: Instant,
}

struct State {
    stages: &'static [Stage],
    index: usize,
    /// The share of the current stage that is still to do, from 0 to 1.
    pending: f64,
    /// The work done so far, in typical seconds.
    done: f64,
}

impl Progress {
    /// Begins the first of `stages`.
    pub fn start(stages: &'static [Stage]) -> Progress {
        let (state, start) = (Arc::new(Mutex::new(State::new(stages))), Instant::now());
        let watched = Arc::downgrade(&state);
        thread::spawn(move || {
            loop {
                thread::sleep(REPORT_INTERVAL);
                let Some(state) = watched.upgrade() else { return };
                println!("{}", Progress { state, start }.state().report(start.elapsed()));
            }
        });
        let progress = Progress { state, start };
        println!("{}", progress.state().heading());
        progress
    }

    /// Begins the next stage.
    pub fn next_stage(&self) {
        let mut state = self.state();
        state.next_stage();
        println!("{}", state.heading());
    }

    /// Records that `share` of the current stage, from 0 to 1, has just been done.
    pub fn advance(&self, share: f64) {
        self.state().advance(share);
    }

    /// Records that `share` of the current stage, from 0 to 1, needs no work.
    pub fn skip(&self, share: f64) {
        self.state().pending -= share;
    }

    /// Prints the total time.
    pub fn finish(self) {
        println!("Built in {}", format_duration(self.start.elapsed()));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no thread panics while it holds the lock")
    }
}

impl State {
    fn new(stages: &'static [Stage]) -> State {
        State { stages, index: 0, pending: 1.0, done: 0.0 }
    }

    fn advance(&mut self, share: f64) {
        self.pending -= share;
        self.done += share * self.stages[self.index].typical_seconds;
    }

    fn next_stage(&mut self) {
        self.advance(self.pending);
        (self.index, self.pending) = (self.index + 1, 1.0);
    }

    fn heading(&self) -> String {
        format!("[{}/{}] {}", self.index + 1, self.stages.len(), self.stages[self.index].name)
    }

    fn report(&self, elapsed: Duration) -> String {
        let later: f64 = self.stages[self.index + 1..].iter().map(|stage| stage.typical_seconds).sum();
        let work = self.pending * self.stages[self.index].typical_seconds + later;
        let pace = (elapsed.as_secs_f64() + PRIOR_SECONDS) / (self.done + PRIOR_SECONDS);
        let minutes = (work * pace / 60.0).round().max(1.0);
        format!("{}: {} elapsed, about {minutes} min left", self.heading(), format_duration(elapsed))
    }
}

/// Formats a duration as `4.2 s` or `3 min 05 s`.
pub fn format_duration(duration: Duration) -> String {
    let seconds = duration.as_secs();
    if seconds < 60 {
        format!("{:.1} s", duration.as_secs_f32())
    } else {
        format!("{} min {:02} s", seconds / 60, seconds % 60)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_estimate_follows_the_pace_of_the_machine() {
        let mut state = State::new(&[
            Stage { name: "Compiling", typical_seconds: 600.0 },
            Stage { name: "Pages", typical_seconds: 60.0 },
        ]);
        state.advance(0.5);
        let after = |seconds| state.report(Duration::from_secs(seconds));
        assert_eq!(after(300), "[1/2] Compiling: 5 min 00 s elapsed, about 6 min left");
        assert!(after(690).ends_with("about 12 min left") && after(105).ends_with("about 3 min left"));
        state.next_stage();
        assert_eq!(
            state.report(Duration::from_secs(600)),
            "[2/2] Pages: 10 min 00 s elapsed, about 1 min left"
        );
    }
}
