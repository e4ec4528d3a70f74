//! The failed requests that the picture shows. Each is a sampled request, with its trace.

use faultline_i18n::{tr, translate};
use faultline_model::{Duration, Time};
use faultline_system::live::{ComponentState, InjectionKind, Snapshot};
use faultline_system::report::{Cause, Trace};

use crate::condition;

/// The least screen time for which a request is shown, so that it can be tapped.
const HOLD: Duration = Duration::secs(4);

/// The failed request that is shown at one component.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FailureMark {
    /// The request, if there is one.
    pub trace: Option<Trace>,
    /// The simulated time of the last update.
    now: Time,
    /// The screen time for which the request has been shown, in microseconds. Pauses don't count.
    age: f64,
}

impl FailureMark {
    /// Moves on to the component's `latest` failure if the current one has been shown for long enough and the user isn't
    /// pointing at it, or if the run has gone back in time. `speed` is the simulated time per unit of screen time.
    pub fn update(&mut self, latest: Option<&Trace>, now: Time, speed: f64, is_pointed_at: bool) {
        self.age += now.0.saturating_sub(self.now.0) as f64 / speed;
        if self.trace.is_none() || now < self.now || self.age >= HOLD.0 as f64 && !is_pointed_at {
            (self.trace, self.age) = (latest.cloned(), 0.0);
        }
        self.now = now;
    }
}

/// Returns a translated clause such as "db didn't reply in time".
pub(crate) fn describe(component: &str, cause: Cause) -> String {
    format!("{component} {}", translate(cause.phrase()))
}

/// Returns the fault that keeps all of a component's machines from replying, if there is one.
pub(crate) fn silencing_fault(state: &ComponentState) -> Option<InjectionKind> {
    let affects_all = |fault: &InjectionKind| state.machines.iter().all(|it| it.faults.contains(fault));
    [InjectionKind::Crash, InjectionKind::Pause, InjectionKind::Isolate].into_iter().find(affects_all)
}

/// Returns the translated reason that a request failed, if it did.
pub fn explain_failure(trace: &Trace, snapshot: &Snapshot) -> Option<String> {
    let origin = trace.origin.as_ref()?;
    let reason = describe(&origin.component, origin.cause);
    // The current faults are also those at the request's end, unless one has started or ended since.
    let end = Time(((trace.start_ms + trace.duration_ms) * 1e3) as u64);
    let is_current = snapshot.last_fault <= Some(end) && end <= snapshot.now;
    let fault = snapshot.components.get(&origin.component).and_then(silencing_fault).filter(|_| is_current);
    Some(match fault {
        _ if !origin.is_unserved => reason,
        Some(fault) => tr!("{reason}, because it’s {condition}", condition = condition(fault)),
        None => {
            tr!("{reason}, and hasn’t worked on it: the request is still in its queue, or never reached it")
        }
    })
}
