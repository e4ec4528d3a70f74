//! Opens a run: parses it, replays it, and reports where the replay differs from the file.

use faultline_chunk::chunk;
use faultline_sim::file::{Difference, TraceComparer};
use faultline_sim::{Run, RunFile, Scenario, Script, Timeline, link};
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::incoming::{MAX_BYTES, RunSource, encoded_run, recognize};
use super::replay::{Replay, ReplayStatus, scenario_for_script};
use super::run_file::{APP_VERSION, protocol_version};
use super::{Exchange, ExchangeStatus, handoff, json, yield_to_browser};
use crate::platform::lab::{ask_for_consent, needs_consent};
use crate::session::changed_run_notice;
use crate::ui::*;

/// The number of events to replay before yielding to the browser.
const BATCH_EVENTS: u32 = 2_000;

/// The parsed input.
enum FileContent {
    Run(Run, Option<Box<RunFile>>),
    Script(Script, Scenario),
}

chunk! { panels: fn opener() -> fn(Exchange, u32, String, Vec<u8>, bool) { Exchange::open_now } }

impl Exchange {
    /// Opens the run in a file.
    pub fn open_file(self, file: File) {
        let name = file.name();
        if file.size() > MAX_BYTES as f64 {
            let error = super::incoming::ImportError::TooLarge(file.size() as usize);
            self.report_open_error(&name, &error.to_string());
            return;
        }
        leptos::task::spawn_local(async move {
            match JsFuture::from(file.array_buffer()).await {
                Ok(buffer) => self.open(name, Uint8Array::new(&buffer).to_vec(), false),
                Err(_) => self.report_open_error(&name, tr!("the browser couldn't read the file")),
            }
        });
    }

    /// Opens a link, a script or JSON text.
    pub fn open_text(self, name: &str, text: &str) {
        self.open(name.to_owned(), text.as_bytes().to_vec(), false);
    }

    /// Opens `bytes`, using `name` in messages. `handed_off` is `true` if they came from another page.
    pub(super) fn open(self, name: String, bytes: Vec<u8>, handed_off: bool) {
        let job = self.start_job();
        leptos::task::spawn_local(async move {
            match opener().await {
                Ok(open) => open(self, job, name, bytes, handed_off),
                Err(error) => self.report_open_error(&name, &error.to_string()),
            }
        });
    }

    fn open_now(self, job: u32, name: String, bytes: Vec<u8>, handed_off: bool) {
        leptos::task::spawn_local(async move {
            match self.try_open(job, &name, &bytes).await {
                Err(reason) if !self.is_canceled(job) => self.report_open_error(&name, &reason),
                Ok(Some((warning, text))) if !self.is_canceled(job) => {
                    if handed_off {
                        // The replaced run was only this page's default, so don't offer to go back to it.
                        self.previous.set_value(None);
                    }
                    self.show_message(warning, text, self.can_go_back());
                }
                _ => {}
            }
        });
    }

    fn report_open_error(self, name: &str, reason: &str) {
        let reason = reason.strip_suffix('.').unwrap_or(reason);
        self.warn(if self.host.is_some() {
            tr!("{name} cannot be opened: {reason}. The current run is unchanged.")
        } else {
            tr!("{name} cannot be opened: {reason}.")
        });
    }

    /// Replays the input and makes it the current run. Returns `(is_warning, message)`, or `None` if the job
    /// was canceled or handed off to another page.
    async fn try_open(self, job: u32, name: &str, bytes: &[u8]) -> Result<Option<(bool, String)>, String> {
        let source = recognize(bytes).map_err(|error| error.to_string())?;
        let content = self.parse(&source)?;
        let scenario = match &content {
            FileContent::Run(run, _) => run.scenario.clone(),
            FileContent::Script(_, scenario) => scenario.clone(),
        };
        if needs_consent(&scenario) {
            if let FileContent::Run(run, _) = &content {
                ask_for_consent(run);
                return Ok(None);
            }
            let current = self.host.and_then(|host| untrack(|| host.run.scenario()));
            if current.is_none_or(|current| {
                current.protocol != scenario.protocol || current.overrides != scenario.overrides
            }) {
                return Err(
                    tr!("a script can’t bring its own code; open the run as a link or as JSON").to_owned()
                );
            }
        }
        self.fetch_code(&scenario.protocol).await?;
        if !self.page.with_value(|page| handoff::can_display(page, &scenario)) {
            handoff::send(self, &scenario, name, &source)?;
            return Ok(None);
        }
        let (mut replay, run, file) = match content {
            FileContent::Run(run, file) => (Replay::from_run(&run)?, Some(run), file),
            FileContent::Script(script, scenario) => (Replay::from_script(script, scenario)?, None, None),
        };
        let mut stop_reason = None;
        loop {
            match replay.advance(BATCH_EVENTS) {
                ReplayStatus::Pending => {
                    self.report_progress(job, tr!("Replaying the run"), replay.progress()).await?
                }
                ReplayStatus::Done => break,
                ReplayStatus::Stopped(reason) => {
                    stop_reason = Some(reason);
                    break;
                }
            }
        }
        let timeline = replay.finish();
        if let (Some(reason), 0) = (&stop_reason, timeline.len()) {
            return Err(reason.clone());
        }
        let differences = match &file {
            Some(file) => self.compare(job, file, &timeline).await?,
            None => vec![],
        };
        if self.is_canceled(job) {
            return Ok(None);
        }
        let mut summary = summarize(name, &timeline, stop_reason.as_deref(), &differences);
        if run.is_some_and(|run| timeline.differs_from(&run)) {
            summary = (true, format!("{} {}", summary.1, changed_run_notice()));
        }
        self.replace_run(timeline, source.screen());
        Ok(Some(summary))
    }

    fn parse(self, source: &RunSource) -> Result<FileContent, String> {
        match source {
            RunSource::Json(text) => {
                json::parse(text).map(|parsed| FileContent::Run(parsed.run, parsed.file.map(Box::new)))
            }
            RunSource::Link(text) => link::decode(encoded_run(text))
                .map(|run| FileContent::Run(run, None))
                .map_err(|error| error.to_string()),
            RunSource::Script(text) => {
                let script = Script::parse(text).map_err(|error| tr!("invalid script: {error}"))?;
                // A script without a `protocol` line applies to the current scenario.
                let current = self.host.and_then(|host| untrack(|| host.run.scenario())).unwrap_or_default();
                let scenario = scenario_for_script(&script, current);
                if scenario.protocol.is_empty() {
                    return Err(tr!(
                        "the script doesn't name a protocol; start it with a line such as `protocol raft`"
                    )
                    .to_owned());
                }
                Ok(FileContent::Script(script, scenario))
            }
        }
    }

    /// Shows the job's progress and yields to the browser. Fails if the job has been canceled.
    async fn report_progress(self, job: u32, label: &str, (done, total): (u32, u32)) -> Result<(), String> {
        if self.is_canceled(job) {
            return Err(tr!("the operation was canceled").to_owned());
        }
        self.status.set(ExchangeStatus::Busy(label.to_owned(), done, total));
        yield_to_browser().await;
        Ok(())
    }

    async fn compare(self, job: u32, file: &RunFile, timeline: &Timeline) -> Result<Vec<Difference>, String> {
        let mut differences =
            file.version_differences(APP_VERSION, &protocol_version(&file.run.scenario.protocol));
        let mut comparer = TraceComparer::new(file, timeline);
        loop {
            match comparer.advance(timeline, BATCH_EVENTS) {
                Some(difference) => {
                    differences.extend(difference);
                    return Ok(differences);
                }
                None => self.report_progress(job, tr!("Verifying the replay"), comparer.progress()).await?,
            }
        }
    }

    pub(super) fn can_go_back(self) -> bool {
        self.previous.with_value(Option::is_some) || self.previous_page_run.with_value(Option::is_some)
    }
}

/// Describes an opened run. Returns `(is_warning, message)`.
fn summarize(
    name: &str,
    timeline: &Timeline,
    stop_reason: Option<&str>,
    differences: &[Difference],
) -> (bool, String) {
    let (len, cursor) = (timeline.len(), timeline.cursor());
    let mut sentences = vec![trn!(
        "Opened {name}: {n} event, at event {cursor}.",
        "Opened {name}: {n} events, at event {cursor}.",
        len
    )];
    let divergence = differences.iter().find_map(|difference| match difference {
        Difference::Trace { by: event, .. } => Some(*event),
        _ => None,
    });
    if !differences.is_empty() {
        let details = differences.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ");
        sentences.push(match divergence.and_then(|event| timeline.narrate(event)) {
            Some(narration) => {
                tr!("It doesn't match the file: {details} (now: “{event}”).", event = narration.text)
            }
            None => tr!("It doesn't match the file: {details}."),
        });
        if divergence.is_none() && stop_reason.is_none() {
            sentences.push(tr!("Every event still replays identically.").to_owned());
        }
    }
    if let Some(reason) = stop_reason {
        let reason = reason.strip_suffix('.').unwrap_or(reason);
        sentences.push(tr!("The replay stopped at event {event}: {reason}.", event = len));
    }
    (divergence.is_some() || stop_reason.is_some(), sentences.join(" "))
}

#[cfg(test)]
mod tests {
    use faultline_sim::Scenario;

    use super::*;

    #[test]
    fn summary_lists_all_differences() {
        let scenario = Scenario { protocol: "raft".to_owned(), seed: 42, ..Scenario::default() };
        let world = faultline_catalog::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        (0..30).for_each(|_| assert!(timeline.step().is_some()));
        let plain = summarize("a.json", &timeline, None, &[]);
        assert_eq!(plain, (false, "Opened a.json: 30 events, at event 30.".to_owned()));

        let app = Difference::App { file: "9.0.0".to_owned(), current: "0.1.0".to_owned() };
        let (warning, text) = summarize("a.json", &timeline, None, std::slice::from_ref(&app));
        assert!(
            !warning && text.ends_with("this is version 0.1.0. Every event still replays identically."),
            "{text}"
        );

        let trace = Difference::Trace { after: 6, by: 7 };
        let (warning, text) = summarize("a.json", &timeline, None, &[app, trace]);
        let sentence = timeline.narrate(7).unwrap().text;
        assert!(warning && text.contains("; the replay diverges at event 7 (now: “"), "{text}");
        assert!(text.contains(&sentence), "{text}");

        let (warning, text) =
            summarize("a.txt", &timeline, Some("line 5: `crash S9`: unknown node `S9`"), &[]);
        assert!(
            warning && text.ends_with("stopped at event 30: line 5: `crash S9`: unknown node `S9`."),
            "{text}"
        );
    }
}
