//! The `export` call, which serializes the run or an image of it.

use faultline_sim::Timeline;
use wasm_bindgen::JsValue;

use super::{ApiResult, Page, to_js};
use crate::platform::exchange::{ExportFormat, export_text};
use crate::ui::*;

/// Returns the run as an object for `"json"`, and a string for every [`ExportFormat`]. A PNG is returned as
/// a `data:` URL.
pub async fn export(page: Page, argument: &JsValue) -> ApiResult {
    let name = argument.as_string().unwrap_or_default();
    if name == "json" {
        return untrack(|| to_js(&page.run.with_timeline(Timeline::to_run)));
    }
    let format = ExportFormat::parse(&name).ok_or_else(|| {
        let names: Vec<String> =
            ExportFormat::ALL.iter().map(|format| format!("\"{}\"", format.name())).collect();
        format!("export expects one of \"json\", {}", names.join(", "))
    })?;
    export_text(page.run, page.lesson, format, &|_, _| true).await.map(Into::into)
}
