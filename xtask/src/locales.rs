//! Reads and compiles the gettext catalogs in `locales/`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use polib::catalog::Catalog;
use polib::message::{CatalogMessageMutView, MessageView};
use polib::{mo_file, po_file};

use crate::files::list_files;
use crate::shell::root;

/// Returns the path of each translation.
pub fn po_files() -> Result<Vec<PathBuf>> {
    list_files(&root().join("locales"), "po")
}

/// Reads a translation. Fails if it's malformed.
pub fn parse(path: &Path) -> Result<Catalog> {
    // polib panics on CRLF, and on the byte order mark or empty comment that some editors start the file with.
    let text = fs::read_to_string(path)?.replace("\r\n", "\n");
    let text = text.trim_start_matches('\u{feff}').trim_start_matches("#\n");
    po_file::parse_from_reader(text.as_bytes()).with_context(|| format!("cannot parse {}", path.display()))
}

/// Compiles each translation to `locales/<language>.mo` in `dist`, without the messages in `omitted`, and returns the
/// paths of those files.
pub fn compile(dist: &Path, omitted: &[String]) -> Result<Vec<PathBuf>> {
    let dir = dist.join("locales");
    fs::create_dir_all(&dir)?;
    let compile = |source: PathBuf| {
        let output = dir.join(source.file_name().unwrap_or_default()).with_extension("mo");
        let mut catalog = parse(&source)?;
        prune(&mut catalog, omitted);
        mo_file::write(&catalog, &output).with_context(|| format!("cannot write {}", output.display()))?;
        Ok(output)
    };
    po_files()?.into_iter().map(compile).collect()
}

/// Removes the `omitted` messages, and the unfinished ones, so that those appear in English instead of blank.
fn prune(catalog: &mut Catalog, omitted: &[String]) {
    for mut message in catalog.messages_mut() {
        if !message.is_translated() || message.is_fuzzy() || omitted.iter().any(|it| it == message.msgid()) {
            message.delete();
        }
    }
}

#[cfg(test)]
mod tests {
    use polib::message::Message;

    use super::*;

    #[test]
    fn reads_a_catalog_that_was_saved_on_windows() -> Result<()> {
        let (original, copy) = (root().join("locales/es.po"), tempfile::NamedTempFile::new()?);
        fs::write(&copy, format!("\u{feff}{}", fs::read_to_string(&original)?.replace('\n', "\r\n")))?;
        assert_eq!(parse(copy.path())?.count(), parse(&original)?.count());
        Ok(())
    }

    #[test]
    fn untranslated_and_omitted_messages_are_not_compiled() {
        let mut catalog = Catalog::new(Default::default());
        for (english, spanish) in [("Play", "Reproducir"), ("Pause", ""), ("Hint", "Pista")] {
            let mut message = Message::build_singular();
            catalog.append_or_update(message.with_msgid(english.into()).with_msgstr(spanish.into()).done());
        }
        prune(&mut catalog, &["Hint".to_owned()]);
        assert!(catalog.messages().map(MessageView::msgid).eq(["Play"]));
    }
}
