//! Pages that show many frames side by side, and the files that they need.

use std::fs;
use std::path::Path;

use faultline_model::text::escape;
use faultline_scene::Window;
use miette::{IntoDiagnostic, Result, WrapErr};

/// The style sheets that a frame needs, for a file next to [`TYPEFACE_FILE`].
pub const STYLE: &str = concat!(
    "@font-face { font-family: Figtree; font-weight: 400 800; src: url(figtree.woff2); }\n",
    include_str!("../../../style/tokens.css"),
    include_str!("../../../style/scene.css"),
);
const TYPEFACE: &[u8] = include_bytes!("../../../assets/fonts/figtree.woff2");
const TYPEFACE_FILE: &str = "figtree.woff2";

const CONTACT_SHEET_STYLE: &str =
    "body { margin: 16px; font: 14px var(--sans); color: var(--ink); background: var(--bg); }
h2 { margin: 16px 0 8px; }
figure { display: inline-table; width: 0; margin: 0 12px 12px 0; vertical-align: top; }
figure > svg { display: block; outline: 1px solid gray; }
figcaption p { margin: 0; color: crimson; }";

/// Returns an entry of a contact sheet, given the markup of a frame and of its caption.
pub fn figure(svg: &str, caption: &str) -> String {
    format!("<figure>{svg}<figcaption>{caption}</figcaption></figure>\n")
}

/// Writes `index-<window>.html` into `dir`, along with its style sheet and typeface.
pub fn write(dir: &Path, title: &str, window: Window, body: &str) -> Result<()> {
    write_file(dir, TYPEFACE_FILE, TYPEFACE)?;
    write_file(dir, "sheet.css", [STYLE, CONTACT_SHEET_STYLE].concat().as_bytes())?;
    let head = r#"<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="sheet.css">"#;
    let page = format!("{head}<title>{}</title>\n{body}", escape(title));
    write_file(dir, &format!("index-{window}.html"), page.as_bytes())
}

/// Writes a file, and creates `dir` if necessary.
pub fn write_file(dir: &Path, name: &str, contents: &[u8]) -> Result<()> {
    let path = dir.join(name);
    let result = fs::create_dir_all(dir).and_then(|()| fs::write(&path, contents));
    result.into_diagnostic().wrap_err_with(|| format!("cannot write {}", path.display()))
}
