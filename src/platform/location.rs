//! Reads the page's ID, its build and single query parameters. [`crate::platform::page_url`] parses the ones that all pages share.

use crate::ui::*;

/// Returns the document's `data-page` attribute.
pub fn page_id() -> String {
    document().document_element().and_then(|html| html.get_attribute("data-page")).unwrap_or_default()
}

/// Returns the name of the site's build, such as `0.1.0+9d9076a2`.
pub fn build_name() -> String {
    metadata("build").unwrap_or_else(|| env!("CARGO_PKG_VERSION").to_owned())
}

/// Returns the URL of the repository that the site was built from, if the build knew it.
pub fn repository_url() -> Option<String> {
    metadata("repository")
}

/// Reads a `<meta>` element. If these values were compiled in, every commit would rebuild the app.
fn metadata(name: &str) -> Option<String> {
    document().query_selector(&format!("meta[name={name}]")).ok()??.get_attribute("content")
}

/// Returns `true` on the page of one of the campaign's puzzles, as opposed to homework or someone's own file.
pub fn is_puzzle_page() -> bool {
    page_id().starts_with("puzzles:")
}

/// Returns the directory of the page's puzzle or incident, or `None` on any other page.
pub fn collection() -> Option<&'static str> {
    let page = page_id();
    ["puzzles", "incidents"].into_iter().find(|name| page.split_once(':').is_some_and(|it| it.0 == *name))
}

/// Returns the decoded value of a query parameter, unless it is empty.
pub fn query_parameter(name: &str) -> Option<String> {
    raw_parameter(name).map(|value| percent_decode(&value)).filter(|value| !value.is_empty())
}

/// Returns the value of a query parameter without decoding it.
pub fn raw_parameter(name: &str) -> Option<String> {
    let query = window().location().search().unwrap_or_default();
    let mut pairs = query.trim_start_matches('?').split('&').filter_map(|pair| pair.split_once('='));
    pairs.find(|(key, _)| *key == name).map(|(_, value)| value.to_owned())
}

/// Decodes percent escapes and plus signs. Returns `value` unchanged if the result isn't valid UTF-8.
pub fn percent_decode(value: &str) -> String {
    let bytes = value.as_bytes();
    let mut decoded = Vec::with_capacity(bytes.len());
    let mut i = 0;
    while i < bytes.len() {
        let escaped = (bytes[i] == b'%').then(|| value.get(i + 1..i + 3)).flatten();
        match escaped.and_then(|hex| u8::from_str_radix(hex, 16).ok()) {
            Some(byte) => {
                decoded.push(byte);
                i += 3;
            }
            None => {
                decoded.push(if bytes[i] == b'+' { b' ' } else { bytes[i] });
                i += 1;
            }
        }
    }
    String::from_utf8(decoded).unwrap_or_else(|_| value.to_owned())
}
