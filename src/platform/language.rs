//! Selects the page's language and loads its message catalog, `locales/<language>.mo`.
//!
//! A catalog is fetched only if the visitor has chosen a language. Pages that don't load the app, such as the
//! glossary, carry their translations in `<template>` elements, which `scripts/static.js` swaps in.

use std::sync::OnceLock;

use faultline_i18n::Catalog;
use js_sys::{Function, Promise, Reflect, Uint8Array};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::Response;

use crate::ui::*;

/// The tags of the languages that have a catalog.
const TRANSLATIONS: [&str; 1] = ["es"];
/// The local storage key for the visitor's choice of language. `scripts/` uses it too.
const STORAGE_KEY: &str = "faultline.language";

/// The entry of [`TRANSLATIONS`] whose catalog is installed.
static ACTIVE: OnceLock<&str> = OnceLock::new();

/// Returns `true` if the app is available in `language`.
pub fn is_supported(language: &str) -> bool {
    language == "en" || TRANSLATIONS.contains(&language)
}

/// Returns the tag of the active translation, or `None` if the app is in English.
pub fn active() -> Option<&'static str> {
    ACTIVE.get().copied()
}

/// Translates a message of the form `context|text`, for English text that has several meanings. The context is
/// never displayed.
pub fn translate_in_context(message: &'static str) -> &'static str {
    let translated = translate(message);
    translated.split_once('|').map_or(translated, |(_, text)| text)
}

/// Installs the page's catalog and sets the document's language and title. Call before producing any text.
///
/// English pages fetch nothing. The page stays in English if the catalog can't be loaded.
pub async fn init() {
    let Some(root) = document().document_element() else { return };
    let is_embedded = root.get_attribute("data-page").is_some_and(|page| page.starts_with("embed:"));
    let Some(language) = preferred(is_embedded, root.get_attribute("lang")) else { return };
    install(&language).await;
    // This only fails for an invalid attribute name.
    let _ = root.set_attribute("lang", active().unwrap_or("en"));
    document().set_title(&translate_title(&document().title()));
}

/// Returns the language in the URL, or else the one that a handout was exported in, or else the one saved by
/// an earlier visit. Embedded pages neither read nor save the visitor's choice.
fn preferred(is_embedded: bool, document_language: Option<String>) -> Option<String> {
    let storage = local_storage().filter(|_| !is_embedded);
    let query = window().location().search().unwrap_or_default();
    let mut parameters = query.trim_start_matches('?').split('&');
    if let Some(requested) =
        parameters.find_map(|pair| pair.strip_prefix("lang=").filter(|tag| is_supported(tag)))
    {
        if let Some(storage) = storage {
            // If storage is full, the choice only applies to this page.
            let _ = storage.set_item(STORAGE_KEY, requested);
        }
        return Some(requested.to_owned());
    }
    document_language.filter(|tag| tag != "en").or_else(|| storage?.get_item(STORAGE_KEY).ok()?)
}

/// Fetches and installs the catalog for `language`, if there is one. Works in both pages and workers.
pub async fn install(language: &str) {
    if let Some(translation) = TRANSLATIONS.into_iter().find(|tag| *tag == language)
        && let Some(catalog) = fetch_catalog(language).await
    {
        catalog.install();
        ACTIVE.get_or_init(|| translation);
    }
}

async fn fetch_catalog(language: &str) -> Option<Catalog> {
    // Workers have no `window`, so look up `fetch` on the global object.
    let global = js_sys::global();
    let fetch: Function = Reflect::get(&global, &"fetch".into()).ok()?.unchecked_into();
    let request: Promise =
        fetch.call1(&global, &format!("locales/{language}.mo").into()).ok()?.unchecked_into();
    let response: Response = JsFuture::from(request).await.ok()?.unchecked_into();
    let body = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
    // An error page fails to parse, so the status needs no separate check.
    Catalog::from_mo(Uint8Array::new(&body).to_vec().leak())
}

/// Translates each part of a title such as "Who leads now? · Raft elections · Faultline".
fn translate_title(title: &str) -> String {
    let translate_part = |part: &str| match part.trim().strip_suffix(" sandbox") {
        Some(protocol) => tr!("{name} sandbox", name = translate(protocol)),
        None => translate(part.trim()).to_owned(),
    };
    title.split('·').map(translate_part).collect::<Vec<_>>().join(" · ")
}
