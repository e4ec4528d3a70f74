//! The failed requests that the picture shows. Each is a sampled request, with its trace.

use faultline_i18n::{tr, translate};
use faultline_model::{Duration, Time};
use faultline_system::report::{Cause, Origin, Trace};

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

/// Returns the translated reason that a request failed.
pub fn explain_failure(origin: &Origin) -> String {
    let reason = describe(&origin.component, origin.cause);
    if origin.is_unserved {
        tr!("{reason}, and hasn’t worked on it: the request is still in its queue, or never reached it")
    } else {
        reason
    }
}
