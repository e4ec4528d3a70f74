//! The export formats and the code that produces each one.

use faultline_sim::export;

use super::image::{CaptureTarget, capture_image, find_target, font_style};
use super::save::{byte_blob, download, file_name, text_blob};
use super::{Exchange, ExchangeStatus, embedded, events, run_file};
use crate::platform::page_url::{share_link, shareable_run};
use crate::session::{CurrentLesson, CurrentRun};
use crate::ui::*;

/// A format in which a run, or an image of it, can be exported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    /// A JSON run file.
    File,
    /// The run as a script.
    Script,
    /// The run as a link.
    Link,
    /// The event list as CSV.
    Csv,
    /// The stage as SVG.
    Svg,
    /// The stage as PNG.
    Png,
    /// The space-time diagram as SVG.
    DiagramSvg,
    /// The space-time diagram as PNG.
    DiagramPng,
}

impl ExportFormat {
    pub const ALL: [ExportFormat; 8] = [
        ExportFormat::File,
        ExportFormat::Script,
        ExportFormat::Link,
        ExportFormat::Csv,
        ExportFormat::Svg,
        ExportFormat::Png,
        ExportFormat::DiagramSvg,
        ExportFormat::DiagramPng,
    ];

    /// Returns the format's name in `window.faultline.export`.
    pub fn name(self) -> &'static str {
        match self {
            ExportFormat::File => "file",
            ExportFormat::Script => "script",
            ExportFormat::Link => "link",
            ExportFormat::Csv => "csv",
            ExportFormat::Svg => "svg",
            ExportFormat::Png => "png",
            ExportFormat::DiagramSvg => "diagram-svg",
            ExportFormat::DiagramPng => "diagram-png",
        }
    }

    /// Returns the format with the given name.
    pub fn parse(name: &str) -> Option<ExportFormat> {
        ExportFormat::ALL.into_iter().find(|format| format.name() == name)
    }

    /// Returns the label and tooltip of the format's button.
    pub fn label(self) -> (&'static str, &'static str) {
        match self {
            ExportFormat::File => {
                (tr!("Run (JSON)"), tr!("Save the run as JSON, including versions and digest"))
            }
            ExportFormat::Script => (tr!("Run (script)"), tr!("Save the run as a script")),
            ExportFormat::Link => (tr!("Link"), tr!("Save a link to the run")),
            ExportFormat::Csv => (tr!("Events (CSV)"), tr!("Save the events as CSV")),
            ExportFormat::Svg => (tr!("Stage (SVG)"), tr!("Save the stage as an SVG with the run embedded")),
            ExportFormat::Png => (tr!("Stage (PNG)"), tr!("Save the stage as a PNG with the run embedded")),
            ExportFormat::DiagramSvg => {
                (tr!("Diagram (SVG)"), tr!("Save the space-time diagram as an SVG with the run embedded"))
            }
            ExportFormat::DiagramPng => {
                (tr!("Diagram (PNG)"), tr!("Save the space-time diagram as a PNG with the run embedded"))
            }
        }
    }

    /// Returns the file name suffix and the media type.
    fn file_type(self) -> (&'static str, &'static str) {
        match self {
            ExportFormat::File => (".json", "application/json"),
            ExportFormat::Script | ExportFormat::Link => (".txt", "text/plain"),
            ExportFormat::Csv => (".csv", "text/csv"),
            ExportFormat::Svg => (".svg", "image/svg+xml"),
            ExportFormat::Png => (".png", "image/png"),
            ExportFormat::DiagramSvg => ("-diagram.svg", "image/svg+xml"),
            ExportFormat::DiagramPng => ("-diagram.png", "image/png"),
        }
    }

    fn is_png(self) -> bool {
        matches!(self, ExportFormat::Png | ExportFormat::DiagramPng)
    }
}

/// A progress callback that takes `(done, total)` and returns `false` to cancel.
pub type ProgressFn<'a> = &'a dyn Fn(u32, u32) -> bool;

/// Exports the run as text. A PNG is returned as a `data:` URL.
pub async fn export_text(
    run: CurrentRun,
    lesson: CurrentLesson,
    format: ExportFormat,
    report: ProgressFn<'_>,
) -> Result<String, String> {
    let no_run = || tr!("no run is loaded yet").to_owned();
    let is_too_long = untrack(|| run.is_loaded() && shareable_run(run).is_none());
    match format {
        ExportFormat::File | ExportFormat::Script | ExportFormat::Link if is_too_long => {
            Err(tr!("this run is too long to replay").to_owned())
        }
        ExportFormat::File => run_file::to_json(run, report).await,
        ExportFormat::Script => untrack(|| run.with_timeline(|it| export(it).to_string())).ok_or_else(no_run),
        ExportFormat::Link => Ok(untrack(|| share_link(run, lesson))),
        ExportFormat::Csv => events::csv(run, report).await,
        ExportFormat::Svg | ExportFormat::Png | ExportFormat::DiagramSvg | ExportFormat::DiagramPng => {
            let element = find_target(match format {
                ExportFormat::DiagramSvg | ExportFormat::DiagramPng => CaptureTarget::Diagram,
                _ => CaptureTarget::Stage,
            })?;
            let run = if is_too_long { None } else { Some(run_file::to_json(run, report).await?) };
            let font = font_style().await;
            if !format.is_png() {
                return Ok(capture_image(&element, run.as_deref())?.with_font(&font).svg);
            }
            let url = capture_image(&element, None)?.with_font(&font).to_png_url().await?;
            let Some(run) = run else { return Ok(url) };
            let bytes = embedded::embed_in_png(&decode_png_url(&url)?, &run);
            Ok(format!("{PNG_URL_PREFIX}{}", encode_base64(&bytes)?))
        }
    }
}

const PNG_URL_PREFIX: &str = "data:image/png;base64,";

/// Decodes a PNG `data:` URL.
fn decode_png_url(url: &str) -> Result<Vec<u8>, String> {
    let failed = || tr!("the image couldn't be encoded").to_owned();
    let text = url.strip_prefix(PNG_URL_PREFIX).ok_or_else(failed)?;
    // `atob` returns a binary string with one character per byte.
    let binary = window().atob(text).map_err(|_| failed())?;
    Ok(binary.chars().map(|c| c as u8).collect())
}

pub(super) fn encode_base64(bytes: &[u8]) -> Result<String, String> {
    let binary: String = bytes.iter().map(|byte| char::from(*byte)).collect();
    window().btoa(&binary).map_err(|_| tr!("the image couldn't be encoded").to_owned())
}

impl Exchange {
    /// Exports the run in the given format and downloads the file.
    pub fn save(self, format: ExportFormat) {
        let Some(host) = self.host else { return };
        let job = self.start_job();
        leptos::task::spawn_local(async move {
            let report = move |done, total| {
                if !self.is_canceled(job) {
                    self.status.set(ExchangeStatus::Busy(tr!("Exporting").to_owned(), done, total));
                }
                !self.is_canceled(job)
            };
            let (suffix, media_type) = format.file_type();
            let name = file_name(host.run, suffix);
            let blob = match export_text(host.run, host.lesson, format, &report).await {
                Ok(text) if format.is_png() => {
                    decode_png_url(&text).and_then(|bytes| byte_blob(&bytes, media_type))
                }
                Ok(text) => text_blob(&text, media_type),
                Err(reason) => Err(reason),
            };
            if self.is_canceled(job) {
                return;
            }
            match blob.and_then(|blob| download(&name, &blob)) {
                Ok(()) => self.show_message(false, tr!("Saved as {name}."), self.can_go_back()),
                Err(reason) => self.warn(tr!("Couldn't save the file: {reason}.")),
            }
        });
    }
}
