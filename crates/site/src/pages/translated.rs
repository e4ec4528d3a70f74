//! Translations of the pages that don't load the app.
//!
//! Such a page is rendered once per language. Its translations follow the English in `<template>` elements, and
//! `scripts/static.js` swaps in the one for the visitor's language.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use faultline_course::content;

use super::escape;

/// The messages of one language, from `locales/<language>.po`. The default is English.
///
/// `tr!` can't be used here, because a process has only one catalog.
#[derive(Debug, Default)]
pub(super) struct Messages {
    pub(super) language: String,
    translations: BTreeMap<String, String>,
}

impl Messages {
    /// Returns the messages of every language but English.
    pub(super) fn all() -> &'static [Messages] {
        static ALL: OnceLock<Vec<Messages>> = OnceLock::new();
        ALL.get_or_init(|| content::interface_languages().into_iter().map(Messages::load).collect())
    }

    /// Reads a catalog. A malformed one has no messages; the build reports it when it compiles the catalogs.
    fn load(language: String) -> Messages {
        let catalog = content::interface_messages(&language);
        let translations = (catalog.iter().flat_map(|catalog| catalog.messages()))
            .filter_map(|message| Some((message.msgid().to_owned(), message.msgstr().ok()?.to_owned())))
            .collect();
        Messages { language, translations }
    }

    /// Returns the unescaped translation of `message`, or else `message` itself. Mark literals with `msg!`.
    pub(super) fn get<'m>(&'m self, message: &'m str) -> &'m str {
        self.translations.get(message).map_or(message, String::as_str)
    }

    /// Returns the escaped translation of `message`.
    pub(super) fn html(&self, message: &str) -> String {
        escape(self.get(message))
    }

    /// Wraps `html` in a template that replaces the content of the element `selector`. `data` is the name and
    /// the unescaped value of one more `data-` attribute.
    pub(super) fn template(&self, selector: &str, data: Option<(&str, &str)>, html: &str) -> String {
        let data =
            data.map(|(name, value)| format!(" data-{name}=\"{}\"", escape(value))).unwrap_or_default();
        let language = escape(&self.language);
        format!("<template lang=\"{language}\" data-for=\"{selector}\"{data}>{html}</template>\n")
    }
}

/// Renders a static page's body in English, followed by its translations. `title` is the page's name, without
/// the site's.
pub(super) fn with_translations(title: &str, render: impl Fn(&Messages) -> String) -> String {
    let mut html = render(&Messages::default());
    for text in Messages::all() {
        let title = format!("{} · Faultline", text.get(title));
        html.push_str(&text.template("#prose", Some(("title", &title)), &render(text)));
    }
    html
}

/// Splits the result of [`with_translations`] into the English and the translations.
#[cfg(test)]
pub(super) fn split(html: &str) -> (&str, &str) {
    html.split_once("<template ").unwrap_or((html, ""))
}
