//! A node's process, and the threads that serve its three pipes so that the runner never blocks on it.

mod group;

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStderr, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Instant;

use group::Group;

use crate::Error;
use crate::message::Message;

/// The longest line accepted on stdout, in bytes.
const MAX_LINE_BYTES: usize = 4 << 20;

/// The approximate memory used by a queued line, apart from its text, in bytes.
const LINE_OVERHEAD: usize = 48;

/// The size at which a node's log stops growing, in bytes.
pub(crate) const MAX_LOG_BYTES: u64 = 32 << 20;

/// The number of stderr lines that are quoted in a report.
const TAIL_LINES: usize = 20;

/// The error code `ERROR_BAD_EXE_FORMAT` on Windows, and `ENOEXEC` elsewhere.
const BAD_EXECUTABLE_FORMAT: i32 = if cfg!(windows) { 193 } else { 8 };

/// The program under test.
pub(crate) struct Program {
    path: PathBuf,
    args: Vec<String>,
}

impl Program {
    /// Locates a program. As in Maelstrom, `bin` is relative to the current directory. `PATH` is searched only if there
    /// are arguments, as for an interpreter, so that a missing `./echo` isn't mistaken for the system's.
    pub fn find(bin: &Path, args: &[String]) -> Result<Program, Error> {
        let mut with_suffix = bin.as_os_str().to_owned();
        with_suffix.push(std::env::consts::EXE_SUFFIX);
        let path = match [bin.to_owned(), with_suffix.into()].into_iter().find(|path| path.is_file()) {
            Some(path) => Path::new(".").join(path),
            None if !args.is_empty() && bin.components().count() == 1 => bin.to_owned(),
            None => {
                let reason = if bin.is_dir() { "it's a directory" } else { "there is no such file" };
                let reason = format!("{reason}. Build your program, and pass its executable to --bin");
                return Err(Error::Spawn { program: bin.to_owned(), reason });
            }
        };
        Ok(Program { path: path.components().collect(), args: args.to_vec() })
    }

    fn spawn_error(&self, error: &io::Error) -> Error {
        let reason = match error.kind() {
            ErrorKind::PermissionDenied => {
                format!("it isn't executable. Try `chmod +x {}`", self.path.display())
            }
            ErrorKind::NotFound if self.path.is_file() => {
                "its interpreter is missing. Check its `#!` line, which mustn't end in a carriage return"
                    .to_owned()
            }
            ErrorKind::NotFound => "it isn't in the current directory or in PATH".to_owned(),
            _ if error.raw_os_error() == Some(BAD_EXECUTABLE_FORMAT) => {
                "it isn't a program for this system. To run a script, name its interpreter, as in `--bin python3 node.py`".to_owned()
            }
            _ => error.to_string(),
        };
        Error::Spawn { program: self.path.clone(), reason }
    }
}

/// Something that happened on a process's stdout.
pub(crate) enum Output {
    Message(Message),
    /// A line that isn't a message. `problem` completes the sentence "n1 printed …".
    Invalid {
        problem: String,
        line: String,
    },
    Closed,
}

/// An [`Output`] and its origin.
pub(crate) struct Event {
    pub node: usize,
    /// How many times the node had been restarted, which identifies the output of a killed process.
    pub incarnation: u32,
    pub output: Output,
}

/// The last things that a process wrote.
#[derive(Clone, Default)]
pub(crate) struct Tail {
    pub stderr: VecDeque<String>,
    /// Text on stdout that no newline followed.
    pub unfinished_line: String,
    /// Whether the log reached [`MAX_LOG_BYTES`].
    pub log_is_full: bool,
}

/// Where a process's stderr goes.
pub(crate) struct Log {
    pub file: File,
    /// If set, lines are also printed on the runner's stderr after this name.
    pub echo_as: Option<String>,
}

/// A running process. Dropping it kills the process and its descendants.
pub(crate) struct Process {
    child: Child,
    group: Option<Group>,
    stdin: Sender<String>,
    backlog: Arc<AtomicUsize>,
    tail: Arc<Mutex<Tail>>,
    /// Disconnects when both readers have finished.
    readers: Receiver<()>,
}

impl Process {
    /// Starts a process. `events` is bounded, so a process that floods stdout is slowed down instead of buffered.
    pub fn spawn(
        program: &Program,
        (node, incarnation): (usize, u32),
        log: Log,
        events: SyncSender<Event>,
    ) -> Result<Process, Error> {
        let group = Group::new().map_err(Error::Resources)?;
        let mut command = Command::new(&program.path);
        command.args(&program.args).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = group.spawn(&mut command).map_err(|error| program.spawn_error(&error))?;
        let (Some(mut stdin), Some(stdout), Some(stderr)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            unreachable!("all three streams are piped");
        };
        let (sender, lines) = mpsc::channel::<String>();
        let (running, readers) = mpsc::channel();
        let (backlog, tail) = (Arc::default(), Arc::default());
        let process = Process { child, group: Some(group), stdin: sender, backlog, tail, readers };

        let backlog = process.backlog.clone();
        spawn_thread(move || {
            for line in lines {
                if stdin.write_all(line.as_bytes()).is_ok() {
                    backlog.fetch_sub(line.capacity() + LINE_OVERHEAD, Ordering::Relaxed);
                }
            }
        })?;
        let (tail, still_running) = (process.tail.clone(), running.clone());
        spawn_thread(move || {
            copy_stderr(stderr, log, &tail);
            drop(still_running);
        })?;
        let tail = process.tail.clone();
        spawn_thread(move || {
            let send = |output| events.send(Event { node, incarnation, output }).is_ok();
            let last = read_stdout(stdout, &tail, |message| send(Output::Message(message)));
            drop(running);
            send(last);
        })?;
        Ok(process)
    }

    /// Queues a line for stdin.
    pub fn write(&self, line: String) {
        self.backlog.fetch_add(line.capacity() + LINE_OVERHEAD, Ordering::Relaxed);
        let _ = self.stdin.send(line);
    }

    /// Returns the memory used by lines that haven't fit into the pipe yet, in bytes.
    pub fn backlog(&self) -> usize {
        self.backlog.load(Ordering::Relaxed)
    }

    pub fn set_paused(&self, paused: bool) {
        self.group.iter().for_each(|group| group.set_paused(paused));
    }

    pub fn exit_status(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    /// Kills the process and its descendants, without waiting for them.
    pub fn kill(&mut self) {
        self.group = None;
        let _ = self.child.kill();
    }

    /// Kills the process, waits until `deadline` for its pipes to close, and returns its last output. The receiver of
    /// its events must have been dropped.
    pub fn finish(mut self, deadline: Instant) -> Tail {
        self.kill();
        let _ = self.readers.recv_timeout(deadline.saturating_duration_since(Instant::now()));
        lock(&self.tail).clone()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
        let _ = self.child.wait();
    }
}

fn spawn_thread(body: impl FnOnce() + Send + 'static) -> Result<(), Error> {
    thread::Builder::new().spawn(body).map(drop).map_err(Error::Resources)
}

fn lock(tail: &Mutex<Tail>) -> MutexGuard<'_, Tail> {
    tail.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Replaces `line` with the next line, or with its first `limit` bytes. Returns `false` at the end of the stream.
fn read_line(reader: &mut impl BufRead, line: &mut Vec<u8>, limit: usize) -> bool {
    line.clear();
    reader.take(limit as u64).read_until(b'\n', line).is_ok_and(|length| length > 0)
}

/// Passes messages to `send` until it returns `false`, the stream ends or a line is invalid.
fn read_stdout(stdout: ChildStdout, tail: &Mutex<Tail>, send: impl Fn(Message) -> bool) -> Output {
    let (mut reader, mut line) = (BufReader::new(stdout), Vec::new());
    while read_line(&mut reader, &mut line, MAX_LINE_BYTES) {
        let parsed = if line.ends_with(b"\n") {
            str::from_utf8(&line).map_err(|_| "a line that isn't UTF-8".to_owned()).and_then(Message::parse)
        } else if line.len() == MAX_LINE_BYTES {
            Err(format!("{} MB without a newline. End each message with one", MAX_LINE_BYTES >> 20))
        } else {
            lock(tail).unfinished_line = String::from_utf8_lossy(&line).into_owned();
            break;
        };
        match parsed.map(&send) {
            Ok(true) => {}
            Ok(false) => break,
            Err(problem) => {
                return Output::Invalid { problem, line: String::from_utf8_lossy(&line).into_owned() };
            }
        }
    }
    Output::Closed
}

fn copy_stderr(stderr: ChildStderr, log: Log, tail: &Mutex<Tail>) {
    let mut size = log.file.metadata().map_or(0, |metadata| metadata.len());
    let (mut reader, mut file, mut line) = (BufReader::new(stderr), BufWriter::new(log.file), Vec::new());
    while read_line(&mut reader, &mut line, 64 << 10) {
        let text = String::from_utf8_lossy(&line).trim_end().to_owned();
        size += line.len() as u64;
        // Write errors are ignored, because the pipe must be drained even if the disk is full.
        if size <= MAX_LOG_BYTES {
            let _ = file.write_all(&line);
            if let Some(name) = &log.echo_as {
                let _ = io::stderr().write_all(format!("{name}: {text}\n").as_bytes());
            }
        }
        if reader.buffer().is_empty() {
            let _ = file.flush();
        }
        let mut tail = lock(tail);
        tail.log_is_full = size > MAX_LOG_BYTES;
        if tail.stderr.len() == TAIL_LINES {
            tail.stderr.pop_front();
        }
        tail.stderr.push_back(text);
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_pause_also_stops_descendants() {
        let program = Program::find(Path::new("sh"), &["-c".into(), "cat; exit".into()]).unwrap();
        let log = Log { file: File::create("/dev/null").unwrap(), echo_as: None };
        let (sender, events) = mpsc::sync_channel(1);
        let process = Process::spawn(&program, (0, 0), log, sender).unwrap();
        let line = Message::new("n0", "n0", &serde_json::json!({})).to_line(0);
        process.write(line.clone());
        assert!(matches!(events.recv().unwrap().output, Output::Message(_)));
        process.set_paused(true);
        process.write(line);
        assert!(events.recv_timeout(Duration::from_millis(100)).is_err());
        process.set_paused(false);
        assert!(matches!(events.recv().unwrap().output, Output::Message(_)));
    }
}
