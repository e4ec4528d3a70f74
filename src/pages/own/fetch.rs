//! Fetching a lesson from anywhere, without trusting who sends it.

use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortSignal, ReadableStreamDefaultReader, RequestCredentials, RequestInit, Response, Url};

use crate::ui::*;

/// The longest text that is read, bytes: the compiler says what is too long for a lesson.
const MAX_BYTES: usize = 256 * 1024;
/// How long its server may take, milliseconds.
const PATIENCE: u32 = 20_000;

/// The text at that address; or why there is none, as the end of a sentence.
pub async fn text_at(address: &str) -> Result<String, String> {
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let target = Url::new_with_base(&raw(address), &base).map_err(|_| "this is no address".to_owned())?;
    if !["https:", "http:"].contains(&target.protocol().as_str()) {
        return Err("its address must begin with https://".to_owned());
    }
    let asked = RequestInit::new();
    // Nobody learns from it who reads what.
    asked.set_credentials(RequestCredentials::Omit);
    asked.set_signal(Some(&AbortSignal::timeout_with_u32(PATIENCE)));
    let unreachable = |_: JsValue| {
        format!(
            "{} does not answer, or does not let other sites read it (it must send the header \
             Access-Control-Allow-Origin: *)",
            target.host()
        )
    };
    let response = window().fetch_with_str_and_init(&target.href(), &asked);
    let response: Response = JsFuture::from(response).await.map_err(unreachable)?.unchecked_into();
    if !response.ok() {
        return Err(format!("{} answers {}", target.host(), response.status()));
    }
    let Some(body) = response.body() else { return Ok(String::new()) };
    let reader: ReadableStreamDefaultReader = body.get_reader().unchecked_into();
    let mut bytes = vec![];
    loop {
        let piece = JsFuture::from(reader.read()).await.map_err(unreachable)?;
        if Reflect::get(&piece, &"done".into()).is_ok_and(|done| done.is_truthy()) {
            break;
        }
        let piece = Reflect::get(&piece, &"value".into()).unwrap_or_default();
        let piece: Uint8Array = piece.unchecked_into();
        if bytes.len() + piece.length() as usize > MAX_BYTES {
            let _ = reader.cancel();
            return Err(format!("it is longer than {} KB, which no lesson is", MAX_BYTES / 1_024));
        }
        bytes.extend(piece.to_vec());
    }
    String::from_utf8(bytes).map_err(|_| "it is no text".to_owned())
}

/// Where the text itself is, if the address is that of GitHub's page around it.
fn raw(address: &str) -> String {
    let on_page = address.strip_prefix("https://github.com/").and_then(|path| path.split_once("/blob/"));
    match on_page {
        Some((repository, path)) => format!("https://raw.githubusercontent.com/{repository}/{path}"),
        None => address.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_on_github_is_read_and_not_the_page_around_it() {
        let page = "https://github.com/ana/course/blob/main/lessons/one.md";
        assert_eq!(raw(page), "https://raw.githubusercontent.com/ana/course/main/lessons/one.md");
        for other in ["https://github.com/ana/course", "https://example.org/blob/one.md", "one.md"] {
            assert_eq!(raw(other), other);
        }
    }
}
