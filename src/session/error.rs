//! The error type for session operations.

use faultline_catalog::ScenarioError;
use faultline_sim::{ActionError, PlanError};

use crate::ui::tr;

/// The reason a session operation failed, as a message for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionError(pub String);

impl SessionError {
    pub(super) fn no_run() -> SessionError {
        SessionError(tr!("no run is loaded yet").to_owned())
    }
}

impl From<ActionError> for SessionError {
    fn from(error: ActionError) -> SessionError {
        SessionError(error.0)
    }
}

impl From<ScenarioError> for SessionError {
    fn from(error: ScenarioError) -> SessionError {
        SessionError(error.to_string())
    }
}

impl From<PlanError> for SessionError {
    fn from(error: PlanError) -> SessionError {
        SessionError(error.to_string())
    }
}
