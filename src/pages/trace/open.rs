//! Loads a file in the background, yielding regularly so that the page stays responsive.

use std::rc::Rc;

use faultline_check::history::{Analysis, Options, Report, Verdict};
use faultline_trace::{
    Execution, Format, LogError, LogFile, LogParser, Pattern, TestRun, decode, parse_traces, to_timeline,
};
use js_sys::{Date, Uint8Array};
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File};

use super::history::HistoryResult;
use super::{Content, PageState, Source, to_sentence};
use crate::platform::exchange::yield_to_browser;
use crate::session::Target;
use crate::ui::*;
use crate::workbench::checks::Violation;

const MAX_FILE_MB: f64 = 128.0;
/// The number of log events to parse between checks of the clock.
const LOG_EVENTS_PER_BATCH: usize = 1_000;
/// The number of search steps to run between checks of the clock.
const SEARCH_STEPS_PER_BATCH: u32 = 20_000;
/// The longest that a task runs before yielding to the browser.
const TIME_SLICE_MS: f64 = 100.0;

impl PageState {
    /// Opens a dropped or pasted file or text.
    pub fn open_transfer(self, data: &DataTransfer, name: &str) {
        if let Some(file) = data.files().and_then(|files| files.get(0)) {
            return self.open_file(file);
        }
        let text = data.get_data("text/plain").unwrap_or_default();
        if !text.trim().is_empty() {
            self.open_text(name.to_owned(), text.into());
        }
    }

    /// Cancels any background task and returns to the file picker.
    pub fn close(self) {
        self.task.update_value(|task| *task += 1);
        self.source.set(Source::None);
        self.content.set(Content::Empty);
    }

    /// Reads, decodes and opens a file.
    pub fn open_file(self, file: File) {
        let task = self.start_file(file.name());
        let size = file.size() / 1_048_576.0;
        if size > MAX_FILE_MB {
            return self
                .show_error(tr!("The file is {size:.0} MB, and the limit is {max} MB.", max = MAX_FILE_MB));
        }
        spawn_local(async move {
            let buffer = JsFuture::from(file.array_buffer()).await;
            if !self.is_current(task) {
                return;
            }
            match buffer.map(|buffer| decode(Uint8Array::new(&buffer).to_vec())) {
                Ok(Ok(text)) => self.open_text(file.name(), text.into()),
                Ok(Err(format)) => self.show_error(format.describe()),
                Err(_) => self.show_error(tr!("The browser couldn't read the file.")),
            }
        });
    }

    /// Detects a text's format and opens it in the matching view.
    pub fn open_text(self, name: String, text: Rc<str>) {
        let task = self.start_file(name.clone());
        spawn_local(async move {
            if !self.wait_for_paint(task).await {
                return;
            }
            match Format::detect(&text) {
                Format::Spans => match parse_traces(&text) {
                    Ok(traces) => self.content.set(Content::Traces(Rc::new(traces))),
                    Err(error) => self.show_error(error.to_string()),
                },
                Format::History => {
                    self.source.set(Source::History(text));
                    self.reload();
                }
                Format::Log => match LogFile::parse(&text) {
                    Ok(file) => {
                        self.pattern.set(file.pattern.clone());
                        self.source.set(Source::Log(Rc::new(file)));
                        self.reload();
                    }
                    Err(error) => self.show_log_error(error),
                },
                Format::Run => {
                    self.close();
                    self.exchange.open_text(&name, &text);
                }
                unsupported => self.show_error(unsupported.describe()),
            }
        });
    }

    /// Processes the open log or history with the current settings.
    pub fn reload(self) {
        let task = self.start_task();
        spawn_local(async move {
            if !self.wait_for_paint(task).await {
                return;
            }
            match self.source.get_untracked() {
                Source::None => None,
                Source::Log(file) => self.load_log(task, &file.executions[self.execution.get_value()]).await,
                Source::History(text) => self.load_history(task, &text).await,
            };
        });
    }

    fn start_file(self, name: String) -> u32 {
        self.file_name.set(name);
        self.source.set(Source::None);
        self.execution.set_value(0);
        self.options.set_value(Options::default());
        self.start_task()
    }

    fn start_task(self) -> u32 {
        self.task.update_value(|task| *task += 1);
        self.show_progress(None);
        self.task.get_value()
    }

    fn is_current(self, task: u32) -> bool {
        self.task.try_get_value() == Some(task)
    }

    /// Lets the browser show the loading message before slow work starts. Returns `false` if canceled.
    async fn wait_for_paint(self, task: u32) -> bool {
        yield_to_browser().await;
        yield_to_browser().await;
        self.is_current(task)
    }

    /// Calls `step` until it returns a result instead of its progress. Returns `None` if canceled.
    async fn run_in_slices<T>(
        self,
        task: u32,
        mut step: impl FnMut() -> Result<T, Option<(u32, u32)>>,
    ) -> Option<T> {
        let mut slice_start = Date::now();
        loop {
            match step() {
                Ok(result) => return Some(result),
                Err(_) if Date::now() - slice_start < TIME_SLICE_MS => continue,
                Err(progress) => self.show_progress(progress),
            }
            yield_to_browser().await;
            slice_start = self.is_current(task).then(Date::now)?;
        }
    }

    fn show_progress(self, progress: Option<(u32, u32)>) {
        let loading =
            Content::Loading(tr!("Processing {name}…", name = self.file_name.get_untracked()), progress);
        if self.content.with_untracked(|content| *content != loading) {
            self.content.set(loading);
        }
    }

    fn show_error(self, message: impl Into<String>) {
        self.content.set(Content::Error(message.into(), vec![]));
    }

    fn show_log_error(self, error: LogError) {
        self.content.set(Content::Error(error.to_string(), error.conflict));
    }

    async fn load_log(self, task: u32, execution: &Execution) -> Option<()> {
        let pattern =
            Pattern::new(&self.pattern.get_untracked()).map_err(|error| self.show_error(error)).ok()?;
        let mut parser = LogParser::new(execution, pattern);
        let step = move || parser.advance(LOG_EVENTS_PER_BATCH).ok_or_else(|| Some(parser.progress()));
        let log = self.run_in_slices(task, step).await?.map_err(|error| self.show_log_error(error)).ok()?;
        let (run, timeline) = TestRun::from_log(&log).unzip();
        let host_count = timeline.as_ref().map_or(log.hosts.len(), |timeline| timeline.world().cast().len());
        let mut summary = tr!(
            "{events} on {hosts}.",
            events = trn!("{n} event", "{n} events", log.events.len()),
            hosts = trn!("{n} host", "{n} hosts", host_count)
        );
        if let Some((line, count)) = log.skipped {
            summary.push(' ');
            summary += &trn!(
                "Skipped line {line}, which doesn't match the pattern.",
                "Skipped {n} lines that don't match the pattern, starting at line {line}.",
                count
            );
        }
        let timeline = timeline.unwrap_or_else(|| to_timeline(log));
        let cursor = timeline.cursor();
        self.editor.open(timeline);
        self.selection.select((cursor > 0).then_some(Target::Event(cursor)));
        let cited = run.iter().flat_map(|run| &run.operations).flat_map(|operation| &operation.events);
        self.evidence.select(Some(Violation::from_events(cited.copied().collect())));
        announce(run.as_ref().map_or(&summary, |run| &run.headline).clone());
        self.content.set(Content::Log(summary, run.map(Rc::new)));
        Some(())
    }

    async fn load_history(self, task: u32, text: &str) -> Option<()> {
        let options = self.options.get_value();
        let mut report = self.analyze(task, text, &options).await?;
        // The page has no `--initial` option, so it tries the suggested value itself.
        if let Some(initial) = report.suggested_initial().cloned() {
            let retry = self.analyze(task, text, &Options { initial: Some(initial), ..options }).await?;
            if retry.findings.verdict == Verdict::Valid {
                report = retry;
            }
        }
        self.content.set(Content::History(Rc::new(HistoryResult::new(report))));
        Some(())
    }

    async fn analyze(self, task: u32, text: &str, options: &Options) -> Option<Report> {
        let analysis = Analysis::new(text, options);
        let mut analysis = analysis.map_err(|error| self.show_error(to_sentence(&error.to_string()))).ok()?;
        self.run_in_slices(task, || analysis.run_for(SEARCH_STEPS_PER_BATCH).cloned().ok_or(None)).await
    }
}
