//! The process-wide measures that make sure that the nodes are gone before the command ends.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::{flag, low_level};

use crate::Error;

/// Postpones Ctrl+C and SIGTERM while nodes are running and, on Linux, kills descendants that have left their node's
/// process group. The default value does neither, so it suits a process that has other children or other tests.
#[derive(Debug, Default)]
pub struct Cleanup {
    is_installed: bool,
    signal: Arc<AtomicUsize>,
    is_idle: Arc<AtomicBool>,
}

impl Cleanup {
    /// Installs handlers for SIGINT and SIGTERM, which last as long as the process.
    ///
    /// # Errors
    ///
    /// Fails if the operating system refuses a handler.
    pub fn install() -> Result<Cleanup, Error> {
        let cleanup = Cleanup { is_installed: true, signal: Arc::default(), is_idle: Arc::new(true.into()) };
        for signal in [SIGINT, SIGTERM] {
            flag::register_conditional_default(signal, cleanup.is_idle.clone())
                .and_then(|_| flag::register_usize(signal, cleanup.signal.clone(), signal as usize))
                // A second signal takes effect at once, in case the runner is blocked on its own output.
                .and_then(|_| flag::register(signal, cleanup.is_idle.clone()))
                .map_err(Error::Resources)?;
        }
        Ok(cleanup)
    }

    pub(crate) fn is_interrupted(&self) -> bool {
        self.signal.load(Ordering::SeqCst) != 0
    }

    /// Runs `body`, which must poll [`Self::is_interrupted`]. Afterward, a postponed signal ends the process.
    pub(crate) fn around<T>(&self, body: impl FnOnce() -> T) -> T {
        if !self.is_installed {
            return body();
        }
        self.is_idle.store(false, Ordering::SeqCst);
        let result = {
            #[cfg(target_os = "linux")]
            let _orphans = linux::Orphans::adopt();
            body()
        };
        self.is_idle.store(true, Ordering::SeqCst);
        if self.is_interrupted() {
            let _ = low_level::emulate_default_handler(self.signal.load(Ordering::SeqCst) as i32);
        }
        result
    }
}

#[cfg(target_os = "linux")]
mod linux {
    use std::fs;

    use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, set_child_subreaper, waitpid};

    /// Makes this process the parent of its orphaned descendants, and kills them when it's dropped.
    pub struct Orphans {
        /// Children that the nodes didn't start, such as the `tee` in `faultline test > >(tee log)`.
        spared: Vec<Pid>,
    }

    impl Orphans {
        pub fn adopt() -> Orphans {
            let _ = set_child_subreaper(Some(getpid()));
            Orphans { spared: children().collect() }
        }
    }

    impl Drop for Orphans {
        fn drop(&mut self) {
            // Killing one generation makes the next one our children.
            loop {
                let orphans = children().filter(|pid| !self.spared.contains(pid));
                let killed: Vec<Pid> =
                    orphans.filter(|pid| kill_process(*pid, Signal::KILL).is_ok()).collect();
                if killed.is_empty() {
                    return;
                }
                for pid in killed {
                    let _ = waitpid(Some(pid), WaitOptions::empty());
                }
            }
        }
    }

    /// Lists this process's children. Not every kernel has `/proc/self/task/*/children`.
    fn children() -> impl Iterator<Item = Pid> {
        fs::read_dir("/proc").into_iter().flatten().filter_map(|entry| {
            let pid = entry.ok()?.file_name().to_str()?.parse().ok()?;
            // The file begins "pid (name) state parent", and the name may contain anything.
            let stat = fs::read(format!("/proc/{pid}/stat")).ok()?;
            let parent: u32 =
                String::from_utf8_lossy(&stat).rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()?;
            Pid::from_raw(pid).filter(|_| parent == std::process::id())
        })
    }
}
