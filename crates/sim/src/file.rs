//! The run file format: a run, the version that produced it, and sampled trace digests that let another
//! version find where its replay diverges.

use faultline_i18n::tr;
use serde::{Deserialize, Serialize};

use crate::run::{Run, RunError};
use crate::{Action, AnyWorld, Replayer, Timeline};

/// The contents of a run file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RunFile {
    /// The format identifier, [`RunFile::FORMAT`].
    pub format: String,
    /// The file format version. See [`RunFile::VERSION`].
    pub version: u16,
    /// The version of the app that wrote the file.
    #[serde(default)]
    pub app: String,
    /// The protocol's [`behavior_digest`] in the app that wrote the file.
    #[serde(default)]
    pub protocol_version: String,
    /// A summary of the run's trace.
    #[serde(default)]
    pub trace: TraceSummary,
    /// The run.
    pub run: Run,
}

/// Sampled digests of a trace. Digests are cumulative, so the first mismatch locates a divergence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TraceSummary {
    /// The name of the digest algorithm.
    pub algorithm: String,
    /// The digest at the cursor, as 16 hex digits.
    pub digest: String,
    /// The digest at the end of the run.
    pub end: String,
    /// The number of events between marks, or 0 if the file has no marks.
    #[serde(rename = "every")]
    pub mark_interval: u32,
    /// The concatenated marks. Each is the first six hex digits of the digest at that event.
    pub marks: String,
}

/// The maximum number of marks in a file.
const MAX_MARKS: u32 = 4_096;
/// The number of hex digits per mark. The chance of a collision is about 1 in 16 million.
const MARK_DIGITS: usize = 6;

impl RunFile {
    /// The expected value of [`RunFile::format`].
    pub const FORMAT: &'static str = "faultline run";
    /// The format version that this build writes, and the newest that it can read.
    pub const VERSION: u16 = 1;

    /// Validates the file.
    ///
    /// # Errors
    ///
    /// Fails if the format version is too new or the run is invalid.
    pub fn validate(&self) -> Result<(), RunError> {
        if self.version > RunFile::VERSION {
            return Err(RunError::Newer { found: self.version });
        }
        self.run.validate()
    }
}

/// Returns an eight-digit hex fingerprint of a protocol's behavior in this build.
///
/// The fingerprint is the digest of a fixed run that invokes every node's example operations. It changes
/// whenever the protocol or the engine behaves differently in that run, so no manual versioning is needed.
pub fn behavior_digest(mut world: Box<dyn AnyWorld>) -> String {
    /// Enough events to cover elections, retries and a few rounds of normal operation.
    const EVENTS: u32 = 256;
    let nodes = world.view().nodes;
    for node in &nodes {
        for operation in &node.operations {
            // A rejected operation is also part of the protocol's behavior.
            let _ = world.apply(&Action::Invoke(node.node, operation.clone()));
        }
    }
    while world.event_count() < EVENTS && world.step().is_some() {}
    let digits = format!("{:016x}", world.digest());
    digits[..8].to_owned()
}

/// An incremental builder for a [`RunFile`]. Computing the marks requires replaying the run.
pub struct RunFileWriter {
    replayer: Replayer,
    run: Run,
    trace: TraceSummary,
}

impl RunFileWriter {
    /// Creates a writer for the timeline's current branch.
    pub fn new(timeline: &Timeline) -> RunFileWriter {
        let run = timeline.to_run();
        let mark_interval = run.length.div_ceil(MAX_MARKS).max(1);
        let algorithm = Timeline::DIGEST.to_owned();
        let digest = timeline.digest_hex();
        let trace = TraceSummary { algorithm, digest, mark_interval, ..TraceSummary::default() };
        RunFileWriter { replayer: Replayer::new(timeline), run, trace }
    }

    /// Replays up to `max_events` events and returns `true` on reaching the end of the run. Never returns
    /// `true` if the timeline has since diverged from the run being written.
    pub fn advance(&mut self, timeline: &Timeline, max_events: u32) -> bool {
        for _ in 0..max_events {
            let position = self.replayer.world().event_count();
            if position > 0 && position.is_multiple_of(self.trace.mark_interval) {
                let marks_end = (position / self.trace.mark_interval) as usize * MARK_DIGITS;
                if self.trace.marks.len() < marks_end {
                    self.trace.marks.push_str(&digest_hex(self.replayer.world())[..MARK_DIGITS]);
                }
            }
            if position == self.run.length {
                self.trace.end = digest_hex(self.replayer.world());
                return true;
            }
            if !self.replayer.is_prefix_of(timeline) || self.replayer.step(timeline).is_none() {
                return false;
            }
        }
        false
    }

    /// Returns the number of events replayed and the total number of events.
    pub fn progress(&self) -> (u32, u32) {
        (self.replayer.world().event_count(), self.run.length)
    }

    /// Returns the finished file. `app` is the app's version, and `protocol_version` is the protocol's
    /// [`behavior_digest`].
    pub fn finish(self, app: &str, protocol_version: String) -> RunFile {
        RunFile {
            format: RunFile::FORMAT.to_owned(),
            version: RunFile::VERSION,
            app: app.to_owned(),
            protocol_version,
            trace: self.trace,
            run: self.run,
        }
    }
}

fn digest_hex(world: &dyn AnyWorld) -> String {
    format!("{:016x}", world.digest())
}

/// A mismatch between a run file and this build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Difference {
    /// The file was written by a different app version.
    App {
        /// The version that wrote the file.
        file: String,
        /// The version of this build.
        current: String,
    },
    /// The protocol behaved differently in the version that wrote the file.
    Protocol {
        /// The protocol's slug.
        slug: String,
        /// The [`behavior_digest`] recorded in the file.
        file: String,
        /// The [`behavior_digest`] in this build.
        current: String,
    },
    /// The file uses a different digest algorithm, so the traces can't be compared.
    Algorithm {
        /// The file's digest algorithm.
        file: String,
    },
    /// The replay diverges at an event in the range `after + 1..=by`.
    Trace {
        /// The number of events known to match.
        after: u32,
        /// The event at which the mismatch was detected.
        by: u32,
    },
}

impl std::fmt::Display for Difference {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let text = match self {
            Difference::App { file, current } => {
                tr!("it was made by Faultline {old}, but this is version {new}", old = file, new = current)
            }
            Difference::Protocol { slug, file, current } => tr!(
                "the {protocol} protocol has changed from version {old} to {new}",
                protocol = slug,
                old = file,
                new = current
            ),
            Difference::Algorithm { file } => {
                tr!("it uses the unsupported digest algorithm “{algorithm}”", algorithm = file)
            }
            Difference::Trace { after, by } if *by == after + 1 => {
                tr!("the replay diverges at event {event}", event = by)
            }
            Difference::Trace { after, by } => {
                tr!("the replay diverges between events {first} and {last}", first = after + 1, last = by)
            }
        };
        f.write_str(&text)
    }
}

/// An incremental comparison of a restored run with the digests in its file.
pub struct TraceComparer<'f> {
    file: &'f RunFile,
    replayer: Replayer,
    /// The last event at which the digests are known to match.
    last_match: u32,
}

impl<'f> TraceComparer<'f> {
    /// Creates a comparer for `timeline`, which must have been restored from `file`.
    pub fn new(file: &'f RunFile, timeline: &Timeline) -> TraceComparer<'f> {
        TraceComparer { file, replayer: Replayer::new(timeline), last_match: 0 }
    }

    /// Returns the number of events compared and the total number of events.
    pub fn progress(&self) -> (u32, u32) {
        (self.replayer.world().event_count(), self.file.run.length)
    }

    /// Compares up to `max_events` events. Returns `None` until done, then the difference, if any.
    pub fn advance(&mut self, timeline: &Timeline, max_events: u32) -> Option<Option<Difference>> {
        let trace = &self.file.trace;
        if trace.algorithm != Timeline::DIGEST {
            let file: String = trace.algorithm.chars().take(40).collect();
            return Some((!trace.algorithm.is_empty()).then_some(Difference::Algorithm { file }));
        }
        for _ in 0..max_events {
            if self.replayer.step(timeline).is_none() {
                let (position, end) =
                    (self.replayer.world().event_count(), digest_hex(self.replayer.world()));
                let is_complete = position == self.file.run.length && !trace.end.is_empty();
                let differs = is_complete && trace.end != end;
                return Some(differs.then_some(Difference::Trace { after: self.last_match, by: position }));
            }
            let position = self.replayer.world().event_count();
            if !position.is_multiple_of(trace.mark_interval.max(1)) || trace.mark_interval == 0 {
                continue;
            }
            let mark_end = (position / trace.mark_interval) as usize * MARK_DIGITS;
            match trace.marks.get(mark_end - MARK_DIGITS..mark_end) {
                Some(mark) if mark == &digest_hex(self.replayer.world())[..MARK_DIGITS] => {
                    self.last_match = position
                }
                Some(_) => return Some(Some(Difference::Trace { after: self.last_match, by: position })),
                None => {}
            }
        }
        None
    }
}

impl RunFile {
    /// Returns the app and protocol version differences, which don't require a replay.
    pub fn version_differences(&self, app: &str, protocol_version: &str) -> Vec<Difference> {
        let truncate = |text: &str| text.chars().take(40).collect::<String>();
        let mut differences = vec![];
        if !self.app.is_empty() && self.app != app {
            differences.push(Difference::App { file: truncate(&self.app), current: app.to_owned() });
        }
        if !self.protocol_version.is_empty() && self.protocol_version != protocol_version {
            let slug = truncate(&self.run.scenario.protocol);
            let (file, current) = (truncate(&self.protocol_version), protocol_version.to_owned());
            differences.push(Difference::Protocol { slug, file, current });
        }
        differences
    }
}
