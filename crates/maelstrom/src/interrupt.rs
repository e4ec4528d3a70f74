//! Handles Ctrl+C and SIGTERM, so that the nodes are gone before the command ends.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::{flag, low_level};

use crate::Error;

/// Postpones termination signals while nodes are running. The default value leaves signals alone.
#[derive(Debug, Default)]
pub struct Interrupt {
    signal: Arc<AtomicUsize>,
    is_idle: Arc<AtomicBool>,
}

impl Interrupt {
    /// Installs handlers for SIGINT and SIGTERM, which last as long as the process.
    ///
    /// # Errors
    ///
    /// Fails if the operating system refuses a handler.
    pub fn install() -> Result<Interrupt, Error> {
        let interrupt = Interrupt { signal: Arc::default(), is_idle: Arc::new(AtomicBool::new(true)) };
        for signal in [SIGINT, SIGTERM] {
            flag::register_conditional_default(signal, interrupt.is_idle.clone())
                .and_then(|_| flag::register_usize(signal, interrupt.signal.clone(), signal as usize))
                // A second signal takes effect at once, in case the runner is blocked on its own output.
                .and_then(|_| flag::register(signal, interrupt.is_idle.clone()))
                .map_err(Error::Resources)?;
        }
        Ok(interrupt)
    }

    pub(crate) fn is_pending(&self) -> bool {
        self.signal.load(Ordering::SeqCst) != 0
    }

    /// Runs `body`, which must poll [`Self::is_pending`]. Afterward, a pending signal ends the process.
    pub(crate) fn postpone<T>(&self, body: impl FnOnce() -> T) -> T {
        self.is_idle.store(false, Ordering::SeqCst);
        let result = body();
        self.is_idle.store(true, Ordering::SeqCst);
        if self.is_pending() {
            let _ = low_level::emulate_default_handler(self.signal.load(Ordering::SeqCst) as i32);
        }
        result
    }
}
