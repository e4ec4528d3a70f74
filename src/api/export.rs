//! The `export` call, which serializes the run or an image of it.

use wasm_bindgen::JsValue;

use super::{ApiResult, to_js};
use crate::platform::exchange::{ExportFormat, export_text};
use crate::session::Session;
use crate::ui::*;

/// Returns the run as an object for `"json"`, and a string for every [`ExportFormat`]. A PNG is returned as
/// a `data:` URL.
pub async fn export(session: Session, argument: &JsValue) -> ApiResult {
    let name = argument.as_string().unwrap_or_default();
    if name == "json" {
        return untrack(|| to_js(&session.run()));
    }
    let format = ExportFormat::parse(&name).ok_or_else(|| {
        let names: Vec<String> =
            ExportFormat::ALL.iter().map(|format| format!("\"{}\"", format.name())).collect();
        format!("export expects one of \"json\", {}", names.join(", "))
    })?;
    export_text(session, format, &|_, _| true).await.map(Into::into)
}
