//! Extracts translatable messages and maintains the gettext catalogs in `locales/`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::BufWriter;

use anyhow::{Result, anyhow};
use faultline_course::TranslationProblem::{self, Invalid, Missing, Unused};
use polib::catalog::Catalog;
use polib::message::{Message, MessageView};
use polib::metadata::CatalogMetadata;
use polib::po_file;
use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use xtask::files::repository_files;
use xtask::locales::{parse, po_files};
use xtask::shell::root;

use super::{protocols, read};

/// The catalog that translations into a new language start from.
pub const TEMPLATE: &str = "locales/messages.pot";

const TEMPLATE_METADATA: &str = "Project-Id-Version: Faultline\nMIME-Version: 1.0\n\
    Content-Type: text/plain; charset=UTF-8\nContent-Transfer-Encoding: 8bit\n\
    Plural-Forms: nplurals=2; plural=n != 1;\n";

/// Roles and values that protocols compute, and that [`stage_label`] therefore can't find. The stage translates
/// them as it draws.
const COMPUTED_WORDS: &[&str] = &[
    "2 siblings",
    "3 siblings",
    "4 siblings",
    "all up",
    "awaiting ack",
    "deleted",
    "egg",
    "figs",
    "head",
    "lieutenant",
    "middle",
    "old",
    "sender",
    "spare",
    "stub",
    "tail",
    "up",
    "yes",
];

/// The messages in the source code, keyed by their singular form.
#[derive(Default)]
struct Messages(BTreeMap<String, Usage>);

#[derive(Default)]
struct Usage {
    plural: Option<String>,
    /// The files that use the message. Line numbers are left out because they change too often.
    files: BTreeSet<String>,
}

impl Messages {
    /// Collects the arguments of `tr!`, `trn!` and `msg!`, and the text that protocols and the course declare.
    fn extract() -> Result<Messages> {
        let mut messages = Messages::default();
        let is_shipped =
            |file: &str| file.starts_with("src/") || file.starts_with("crates/") && file.contains("/src/");
        for file in repository_files()?.iter().filter(|file| is_shipped(file) && file.ends_with(".rs")) {
            let tokens = read(file)?.parse().map_err(|error| anyhow!("cannot parse {file}: {error}"))?;
            messages.scan(file, tokens);
        }
        for protocol in protocols()? {
            let file = super::reference::source_file(protocol.slug);
            let rules = protocol.rules.iter().map(|rule| rule.sentence);
            let properties = protocol.properties.iter().map(|property| property.sentence);
            let operations =
                protocol.operations.iter().chain(&protocol.admin_operations).map(|operation| operation.name);
            for text in
                [protocol.name, protocol.claim].into_iter().chain(rules).chain(properties).chain(operations)
            {
                messages.add(&file, text);
            }
            // A path into a system is never translated, and its description is marked in the source.
            for info in protocol.knobs.iter().filter(|info| !info.knob.name.contains('.')) {
                let file = if info.environment { "crates/model/src/environment.rs" } else { &file };
                messages.add(file, &faultline_catalog::KnobInfo::title(info.knob.name));
                messages.add(file, info.knob.description);
                messages.add(file, info.knob.group);
            }
        }
        for word in COMPUTED_WORDS {
            messages.add("crates/scene/src/describe.rs", word);
        }
        for chapter in faultline_course::chapters() {
            let lessons = chapter.lessons.iter().flat_map(|lesson| [lesson.title, lesson.hook]);
            for text in lessons.chain([chapter.title]) {
                messages.add("content", text);
            }
        }
        for path in faultline_course::learning_paths() {
            messages.add("content/paths.txt", path.title);
            messages.add("content/paths.txt", path.description);
        }
        for entry in faultline_course::glossary::entries() {
            messages.add("content/lessons", &entry.term);
            messages.add("content/lessons", &entry.definition);
        }
        for text in faultline_site::teach_messages() {
            messages.add("crates/site/src/pages/teach.html", text);
        }
        for text in faultline_site::puzzle_messages() {
            messages.add("content/puzzles.txt", &text);
        }
        // gettext reserves the empty message for metadata.
        messages.0.remove("");
        Ok(messages)
    }

    fn add(&mut self, file: &str, text: &str) -> &mut Usage {
        let usage = self.0.entry(text.to_owned()).or_default();
        usage.files.insert(file.to_owned());
        usage
    }

    /// Adds the messages in `tokens`. Scanning tokens instead of a syntax tree also reaches inside `view!`.
    fn scan(&mut self, file: &str, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        for (index, token) in tokens.iter().enumerate() {
            let TokenTree::Group(group) = token else { continue };
            if let [.., TokenTree::Ident(name), TokenTree::Punct(bang)] = &tokens[..index]
                && bang.as_char() == '!'
                && (name == "tr" || name == "trn" || name == "msg")
            {
                let mut arguments = group.stream().into_iter().step_by(2).map_while(string_literal);
                if let Some(singular) = arguments.next() {
                    let usage = self.add(file, &singular);
                    usage.plural = arguments.next().or(usage.plural.take());
                }
            }
            if file.starts_with("crates/protocols/")
                && let Some(label) = stage_label(&tokens[..index], group.stream())
            {
                self.add(file, &label);
            }
            self.scan(file, group.stream());
        }
    }

    /// Builds a catalog of these messages, grouped by file, keeping the translations in `previous`.
    fn merge(&self, previous: &Catalog) -> Catalog {
        let mut catalog = Catalog::new(previous.metadata.clone());
        let mut messages: Vec<_> = self.0.iter().collect();
        messages.sort_by_key(|(_, usage)| usage.files.first());
        for (text, usage) in messages {
            let mut builder =
                if usage.plural.is_some() { Message::build_plural() } else { Message::build_singular() };
            builder.with_msgid(text.clone()).with_source(Vec::from_iter(usage.files.clone()).join("\n"));
            if let Some(plural) = &usage.plural {
                builder.with_msgid_plural(plural.clone()).with_msgstr_plural(vec![String::new(); 2]);
            }
            if let Some(old) = previous.find_message(None, text, usage.plural.as_deref()) {
                builder.with_translator_comments(old.translator_comments().to_owned());
                builder.with_flags(old.flags().clone());
                match translations(old) {
                    forms if old.is_plural() => builder.with_msgstr_plural(forms),
                    forms => builder.with_msgstr(forms.concat()),
                };
            }
            catalog.append_or_update(builder.done());
        }
        catalog
    }

    /// Describes each missing, unused or malformed entry in `catalog`.
    fn problems(&self, catalog: &Catalog) -> Vec<TranslationProblem> {
        let mut problems = Vec::new();
        for (text, usage) in &self.0 {
            let entry = catalog.find_message(None, text, usage.plural.as_deref());
            let Some(entry) = entry.filter(|entry| entry.is_translated() && !entry.is_fuzzy()) else {
                problems.push(Missing(text.clone()));
                continue;
            };
            let expected = placeholders(usage.plural.as_ref().unwrap_or(text));
            let forms = translations(entry);
            // A singular form may spell out its count, so only the last form needs every placeholder.
            let is_complete = forms.last().is_some_and(|form| placeholders(form) == expected);
            if !is_complete || forms.iter().any(|form| !placeholders(form).is_subset(&expected)) {
                problems.push(mismatched_placeholders(text));
            }
        }
        let unused = catalog.messages().filter(|entry| !self.0.contains_key(entry.msgid()));
        problems.extend(unused.map(|entry| Unused(entry.msgid().to_owned())));
        problems
    }
}

/// Returns the role, cell, edge, timer or message verb at the start of a group of `arguments`, given the tokens `before`
/// it. The stage translates these as it draws. Capitalized ones are names from the protocol's paper, unless `msg!`
/// marks them.
fn stage_label(before: &[TokenTree], arguments: TokenStream) -> Option<String> {
    let arguments: Vec<TokenTree> = arguments.into_iter().take(3).collect();
    let label = string_literal(arguments.first()?.clone())?;
    let is_constructor = match before {
        [.., TokenTree::Ident(name), TokenTree::Punct(_), TokenTree::Punct(_), TokenTree::Ident(_)] => {
            name == "NodeSummary" || name == "MessageLabel" || name == "Cell"
        }
        [.., TokenTree::Ident(method)] => ["cell", "edge", "timer_arc"].iter().any(|name| method == name),
        _ => false,
    };
    // A role or verb that a `match` selects is paired with its appearance, as in `("waiting", Hue::Blue)`.
    let is_styled = matches!(arguments.get(2), Some(TokenTree::Ident(name)) if name == "Hue" || name == "Mood" || name == "Body");
    let is_word = label.starts_with(|c: char| c.is_ascii_lowercase());
    (is_word && (is_constructor || is_styled)).then_some(label)
}

fn string_literal(token: TokenTree) -> Option<String> {
    syn::parse2::<syn::LitStr>(token.into_token_stream()).ok().map(|literal| literal.value())
}

fn mismatched_placeholders(text: &str) -> TranslationProblem {
    Invalid { text: text.to_owned(), reason: "its placeholders differ".to_owned() }
}

fn placeholders(text: &str) -> BTreeSet<&str> {
    faultline_i18n::placeholders(text).into_iter().collect()
}

/// Returns an entry's translation, one string per plural form.
fn translations(entry: &dyn MessageView) -> Vec<String> {
    entry.msgstr_plural().cloned().unwrap_or_else(|_| entry.msgstr().map(str::to_owned).into_iter().collect())
}

/// Renders the content of [`TEMPLATE`].
pub fn render_template() -> Result<String> {
    let catalog = Messages::extract()?.merge(&Catalog::new(CatalogMetadata::parse(TEMPLATE_METADATA)?));
    let mut writer = BufWriter::new(Vec::new());
    po_file::write(&catalog, &mut writer)?;
    Ok(String::from_utf8(writer.into_inner()?)?)
}

/// Adds an empty entry to each translation for every new message, and removes unused entries.
pub fn update_translations() -> Result<()> {
    let messages = Messages::extract()?;
    for path in po_files()? {
        let catalog = messages.merge(&parse(&path)?);
        po_file::write_to_file(&catalog, &path)?;
        let name = path.strip_prefix(root())?.display();
        eprintln!(
            "  wrote {name} ({} entries need translating or fixing)",
            messages.problems(&catalog).len()
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn translations_are_well_formed() -> Result<()> {
        let messages = Messages::extract()?;
        for path in po_files()? {
            let name = path.strip_prefix(root())?.display();
            for problem in messages.problems(&parse(&path)?) {
                assert!(!problem.is_error(), "{name}: {problem}");
                println!("warning: {name}: {problem}");
            }
        }
        Ok(())
    }

    #[test]
    fn compiled_catalogs_can_be_loaded() -> Result<()> {
        let dist = std::env::temp_dir().join(format!("faultline-locales-{}", std::process::id()));
        let compiled = xtask::locales::compile(&dist, &[])?;
        assert!(!compiled.is_empty());
        for path in compiled {
            assert!(
                faultline_i18n::Catalog::from_mo(fs::read(&path)?.leak()).is_some(),
                "{}",
                path.display()
            );
        }
        Ok(fs::remove_dir_all(dist)?)
    }

    #[test]
    fn extracts_the_stage_labels_of_protocols() {
        let mut messages = Messages::default();
        let source = quote::quote! {
            let (role, hue) = ("waiting", Hue::Blue);
            NodeSummary::new("bank", body, hue).cell("balance", 1).cells(Cell::row("queue", cards));
            summary.timer_arc("poll").edge("next", successor);
            (MessageLabel::new("pay", "text", hue), MessageLabel::new("Prepare", "", Hue::Blue), parse("knob"));
        };
        messages.scan("crates/protocols/src/example.rs", source);
        assert_eq!(
            Vec::from_iter(messages.0.keys()),
            ["balance", "bank", "next", "pay", "poll", "queue", "waiting"]
        );
    }

    #[test]
    fn reports_missing_unused_and_malformed_entries() -> Result<()> {
        let mut messages = Messages::default();
        let source = quote::quote! {
            view! { <p title=tr!("Play")>{trn!("{n} vote", "{n} votes", count)}</p> };
            tr!("{node} crashes", node = translate(msg!("Stage")));
        };
        messages.scan("src/example.rs", source);
        let po = r#"msgid ""
msgstr "Language: es\n"

msgid "Play"
msgstr "Reproducir"

msgid "Pause"
msgstr "Pausar"

msgid "{node} crashes"
msgstr "{nodo} falla"

msgid "{n} vote"
msgid_plural "{n} votes"
msgstr[0] "un voto"
msgstr[1] "{n} votos"
"#;
        let catalog = po_file::parse_from_reader(po.as_bytes())?;
        let unresolved = [Missing("Stage".to_owned()), mismatched_placeholders("{node} crashes")];
        assert_eq!(messages.problems(&catalog), [&unresolved[..], &[Unused("Pause".to_owned())]].concat());
        assert_eq!(messages.problems(&messages.merge(&catalog)), unresolved);
        Ok(())
    }
}
