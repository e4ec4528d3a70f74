//! Builds a run file incrementally, keeping the page responsive.

use faultline_catalog as catalog;
use faultline_sim::file::{RunFileWriter, behavior_digest};
use faultline_sim::{RunFile, Scenario};

use super::formats::ProgressFn;
use super::{json, yield_to_browser};
use crate::session::CurrentRun;
use crate::ui::*;

/// The number of events to process before yielding to the browser.
const BATCH_EVENTS: u32 = 2_000;

/// The app's version.
pub const APP_VERSION: &str = env!("CARGO_PKG_VERSION");

/// Returns a fingerprint of the protocol's behavior, or an empty string if the slug is unknown.
pub fn protocol_version(slug: &str) -> String {
    let scenario = Scenario { protocol: slug.to_owned(), ..Scenario::default() };
    catalog::build(&scenario).map(behavior_digest).unwrap_or_default()
}

/// Serializes the current run as a JSON run file.
pub async fn to_json(run: CurrentRun, report: ProgressFn<'_>) -> Result<String, String> {
    json::to_string_pretty(&build(run, report).await?)
}

async fn build(run: CurrentRun, report: ProgressFn<'_>) -> Result<RunFile, String> {
    let no_run = || tr!("no run is loaded yet").to_owned();
    let mut writer = untrack(|| run.with_timeline(RunFileWriter::new)).ok_or_else(no_run)?;
    loop {
        let before = writer.progress();
        match untrack(|| run.with_timeline(|timeline| writer.advance(timeline, BATCH_EVENTS))) {
            Some(true) => break,
            Some(false) if writer.progress().0 > before.0 => {}
            _ => return Err(tr!("the run changed during the export; try again").to_owned()),
        }
        let (done, total) = writer.progress();
        if !report(done, total) {
            return Err(tr!("the operation was canceled").to_owned());
        }
        yield_to_browser().await;
    }
    let slug = untrack(|| run.scenario()).map(|scenario| scenario.protocol).unwrap_or_default();
    Ok(writer.finish(APP_VERSION, protocol_version(&slug)))
}
