//! Ties a process and its descendants to the runner's lifetime, however the runner ends.

pub(super) use platform::Group;

#[cfg(unix)]
mod platform {
    use std::io;
    use std::os::unix::process::CommandExt;
    use std::process::{Child, Command, Stdio};

    use rustix::process::{Pid, Signal, kill_process_group};

    /// Waits for the end of its input, and then kills its process group. If the runner dies while the group is
    /// paused, the kernel sends the group SIGHUP and then SIGCONT.
    const GUARD_SCRIPT: &str = "trap '' HUP INT TERM; read line; kill -s KILL 0";

    /// A process group, which is killed when this value is dropped.
    ///
    /// Destructors don't run after SIGKILL or an aborting panic, so the group's leader is a shell that reads a pipe
    /// from the runner. The leader also keeps the group's ID from being reused. A process that leaves the group
    /// is left to [`Cleanup`](crate::Cleanup).
    pub struct Group {
        guard: Child,
    }

    impl Group {
        pub fn new() -> io::Result<Group> {
            let mut shell = Command::new("/bin/sh");
            shell
                .args(["-c", GUARD_SCRIPT])
                .stdin(Stdio::piped())
                .stdout(Stdio::null())
                .stderr(Stdio::null());
            Ok(Group { guard: shell.process_group(0).spawn()? })
        }

        pub fn spawn(&self, command: &mut Command) -> io::Result<Child> {
            command.process_group(Pid::from_child(&self.guard).as_raw_nonzero().get()).spawn()
        }

        pub fn set_paused(&self, paused: bool) {
            self.signal(if paused { Signal::STOP } else { Signal::CONT });
        }

        fn signal(&self, signal: Signal) {
            // This fails only if every member has already exited.
            let _ = kill_process_group(Pid::from_child(&self.guard), signal);
        }
    }

    impl Drop for Group {
        fn drop(&mut self) {
            self.signal(Signal::KILL);
            let _ = self.guard.wait();
        }
    }
}

#[cfg(windows)]
mod platform {
    use std::io;
    use std::os::windows::io::AsRawHandle;
    use std::process::{Child, Command};
    use std::sync::OnceLock;

    use win32job::{ExtendedLimitInfo, Job, JobError};

    /// A job that contains the runner itself. It catches any process that a node starts before it joins its own job.
    static RUNNER_JOB: OnceLock<Result<Job, JobError>> = OnceLock::new();

    /// A job object. Windows kills its processes when the handle is closed, which also happens if the runner dies.
    pub struct Group(Job);

    fn new_job() -> Result<Job, JobError> {
        Job::create_with_limit_info(ExtendedLimitInfo::new().limit_kill_on_job_close())
    }

    impl Group {
        pub fn new() -> io::Result<Group> {
            RUNNER_JOB.get_or_init(|| new_job().and_then(|job| job.assign_current_process().map(|()| job)));
            new_job().map(Group).map_err(io::Error::other)
        }

        pub fn spawn(&self, command: &mut Command) -> io::Result<Child> {
            let mut child = command.spawn()?;
            match self.0.assign_process(child.as_raw_handle() as isize) {
                // A process that has already exited can't be assigned, and the caller will report its exit.
                Err(error) if child.try_wait()?.is_none() => child.kill().and(Err(io::Error::other(error))),
                _ => Ok(child),
            }
        }

        pub fn set_paused(&self, _paused: bool) {
            unreachable!("`--nemesis pause` is rejected on Windows");
        }
    }
}
