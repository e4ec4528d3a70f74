//! File downloads.

use faultline_sim::Timeline;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, Url};

use crate::session::CurrentRun;
use crate::ui::*;

/// Creates a blob from text.
pub fn text_blob(text: &str, media_type: &str) -> Result<Blob, String> {
    blob_from_parts(&Array::of1(&JsValue::from_str(text)), media_type)
}

/// Creates a blob from bytes.
pub fn byte_blob(bytes: &[u8], media_type: &str) -> Result<Blob, String> {
    blob_from_parts(&Array::of1(&Uint8Array::from(bytes)), media_type)
}

/// Concatenates strings, byte arrays or blobs into one blob.
pub fn blob_from_parts(parts: &Array, media_type: &str) -> Result<Blob, String> {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    Blob::new_with_str_sequence_and_options(parts, &options)
        .map_err(|_| tr!("not enough memory to create the file").to_owned())
}

/// Downloads `blob` as a file called `name`.
pub fn download(name: &str, blob: &Blob) -> Result<(), String> {
    let failed = |_: JsValue| tr!("this browser doesn't allow downloads from this page").to_owned();
    let url = Url::create_object_url_with_blob(blob).map_err(failed)?;
    let anchor: HtmlAnchorElement =
        document().create_element("a").map_err(failed)?.dyn_into().map_err(|_| failed(JsValue::NULL))?;
    anchor.set_href(&url);
    anchor.set_download(name);
    anchor.click();
    // The browser reads the blob asynchronously after the click, so the URL can't be revoked yet.
    Timeout::new(60_000, move || {
        let _ = Url::revoke_object_url(&url);
    })
    .forget();
    Ok(())
}

/// Builds a file name from the protocol slug, the digest at the cursor and `suffix`.
pub fn file_name(run: CurrentRun, suffix: &str) -> String {
    let slug = untrack(|| run.metadata()).map_or("run", |metadata| metadata.slug);
    let digest = untrack(|| run.with_timeline(Timeline::digest)).unwrap_or_default();
    format!("faultline-{slug}-{digest:016x}{suffix}")
}
