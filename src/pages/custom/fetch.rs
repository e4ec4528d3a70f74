//! Fetches lesson source from an untrusted URL.

use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortSignal, ReadableStreamDefaultReader, RequestCredentials, RequestInit, Response, Url};

use crate::ui::*;

/// Download size limit. The lesson compiler enforces its own length limit.
const MAX_BYTES: usize = 256 * 1024;
/// Time limit for the whole download.
const TIMEOUT_MS: u32 = 20_000;

/// Fetches the text at `url`. The error is a translated clause to embed in a sentence.
pub async fn fetch_text(url: &str) -> Result<String, String> {
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let target =
        Url::new_with_base(&raw_url(url), &base).map_err(|_| tr!("the URL is invalid").to_owned())?;
    if !["https:", "http:"].contains(&target.protocol().as_str()) {
        return Err(tr!("the URL must start with https://").to_owned());
    }
    let options = RequestInit::new();
    // Omit cookies so that they can't identify the reader.
    options.set_credentials(RequestCredentials::Omit);
    options.set_signal(Some(&AbortSignal::timeout_with_u32(TIMEOUT_MS)));
    let network_error = |_: JsValue| {
        tr!(
            "{host} is unreachable or doesn’t allow cross-origin requests (it must send the header \
             Access-Control-Allow-Origin: *)",
            host = target.host()
        )
    };
    let response = window().fetch_with_str_and_init(&target.href(), &options);
    let response: Response = JsFuture::from(response).await.map_err(network_error)?.unchecked_into();
    if !response.ok() {
        return Err(tr!("{host} returned HTTP {status}", host = target.host(), status = response.status()));
    }
    let Some(body) = response.body() else { return Ok(String::new()) };
    let reader: ReadableStreamDefaultReader = body.get_reader().unchecked_into();
    let mut bytes = vec![];
    loop {
        let result = JsFuture::from(reader.read()).await.map_err(network_error)?;
        if Reflect::get(&result, &"done".into()).is_ok_and(|done| done.is_truthy()) {
            break;
        }
        let value = Reflect::get(&result, &"value".into()).unwrap_or_default();
        let chunk: Uint8Array = value.unchecked_into();
        if bytes.len() + chunk.length() as usize > MAX_BYTES {
            let _ = reader.cancel();
            return Err(tr!("the file is larger than {limit} KB", limit = MAX_BYTES / 1_024));
        }
        bytes.extend(chunk.to_vec());
    }
    String::from_utf8(bytes).map_err(|_| tr!("the file isn’t UTF-8 text").to_owned())
}

/// Rewrites the URL of a GitHub file page to that of the raw file. Other URLs are unchanged.
fn raw_url(url: &str) -> String {
    let github_file = url.strip_prefix("https://github.com/").and_then(|path| path.split_once("/blob/"));
    match github_file {
        Some((repository, path)) => format!("https://raw.githubusercontent.com/{repository}/{path}"),
        None => url.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rewrites_only_github_file_urls() {
        let page = "https://github.com/ana/course/blob/main/lessons/one.md";
        assert_eq!(raw_url(page), "https://raw.githubusercontent.com/ana/course/main/lessons/one.md");
        for url in ["https://github.com/ana/course", "https://example.org/blob/one.md", "one.md"] {
            assert_eq!(raw_url(url), url);
        }
    }
}
