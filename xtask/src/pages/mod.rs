//! Turns Trunk's single `index.html` into a static site.
//!
//! 1. Runs the page generator (`crates/site`) for the pages' content and data files, the pictures on the cards and, in
//!    release builds, the solutions of the open tasks.
//! 2. Compiles the message catalogs in `locales/`, and bundles the JavaScript in `scripts/modules/`.
//! 3. Moves Trunk's inline start script to a file, so that the CSP can forbid inline scripts.
//! 4. Concatenates `style/*.css`, so that pages are styled before the app loads.
//! 5. Writes one HTML document per page, with its title, content and link preview. Each is readable without the app
//!    and can be served under any path prefix.
//! 6. Embeds a manifest of the site's files in the lesson export script and the service worker.

mod assets;
mod document;
mod generator;
mod handout;
mod language;
mod modules;
mod offline;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::thread;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use xtask::files::{CHUNKS_FILE, Chunks, hash, walk};
use xtask::locales;

pub use self::document::with_head;
pub use self::generator::Generator;
use crate::provenance::Provenance;
use crate::shell::root;

/// Stylesheets needed for a lesson's first paint. The full bundle loads when the lesson starts playing.
const CRITICAL_STYLES: &[&str] =
    &["tokens", "fonts", "lesson", "phone", "plot", "scene", "shell", "stage", "transport", "widgets"];

/// The chunks that a lesson's page never loads, and that a handout therefore leaves out.
const CHUNKS_OF_OTHER_PAGES: &[&str] =
    &["author", "compiler", "design", "embed", "home", "homework", "lab", "trace"];

/// The page generator's description of the site; see `crates/site/src/manifest.rs`.
#[derive(Deserialize)]
struct Manifest {
    pages: Vec<Page>,
    not_found: Page,
    static_messages: Vec<String>,
}

/// An HTML page of the site. All of its text is already escaped.
#[derive(Default, Deserialize)]
struct Page {
    /// Directory with a trailing slash, such as `lesson/raft-elections/`. Empty for the home page.
    path: String,
    title: String,
    description: String,
    /// Static content, which the app replaces. Every page has a `<base>` element, so links are relative
    /// to the site root (`lesson/raft-elections/`) regardless of the page's depth.
    body: String,
    /// Whether the page is static text and doesn't load the app.
    is_static: bool,
    /// The names of the chunks that the page needs at startup.
    chunks: Vec<String>,
    /// The slug of the course's lesson that the page shows or embeds.
    lesson: Option<String>,
}

impl Page {
    /// Returns the value of the `data-page` attribute, such as `home` or `lesson:raft-elections`.
    fn id(&self) -> String {
        match self.path.trim_end_matches('/') {
            "" => "home".to_owned(),
            path => path.replacen('/', ":", 1),
        }
    }

    /// Returns `true` if the page may fetch lessons from other origins.
    fn fetches_cross_origin(&self) -> bool {
        ["author", "play"].contains(&&*self.id())
    }

    /// Returns the chunk files that the page always needs at startup, excluding the main bundle.
    fn preloads(&self, chunks: &Chunks) -> BTreeSet<String> {
        self.chunks.iter().filter_map(|name| chunks.get(name)).flatten().cloned().collect()
    }

    /// Returns the relative URL from this page to the site root.
    fn relative_root(&self) -> String {
        match self.path.matches('/').count() {
            0 => "./".to_owned(),
            depth => "../".repeat(depth),
        }
    }
}

/// The part of the site that doesn't depend on the app, and so can be generated while the app is being built.
pub struct Content {
    manifest: Manifest,
    /// The script that [`modules::bundle`] returned.
    modules: String,
    provenance: Provenance,
    release: bool,
}

impl Content {
    /// Writes the data files, pictures, message catalogs and JavaScript modules to `dist`.
    pub fn generate(dist: &Path, generator: &Generator, release: bool) -> Result<Content> {
        let provenance = Provenance::detect();
        let (manifest, modules) = thread::scope(|scope| {
            let modules = scope.spawn(|| modules::bundle(dist));
            (
                generator.write_pages(dist, release, &provenance),
                modules.join().expect("bundling doesn't panic"),
            )
        });
        let (manifest, modules) = (manifest?, modules?);
        if release {
            // Searching takes too long to repeat on every save, so only a release build has solutions.
            generator.solve_tasks(dist)?;
        }
        generator.draw_pictures(dist, None, release)?;
        for catalog in locales::compile(dist, &manifest.static_messages)? {
            generator.draw_pictures(dist, Some(&catalog), release)?;
        }
        Ok(Content { manifest, modules, provenance, release })
    }

    /// Completes the site in `dist`, which must also hold the built app by now. `site_url` is where it will be
    /// published, if known.
    pub fn finish(self, dist: &Path, site_url: Option<&str>) -> Result<()> {
        let mut chunks = Chunks::new();
        if dist.join(CHUNKS_FILE).exists() {
            chunks = serde_json::from_slice(&fs::read(dist.join(CHUNKS_FILE))?)?;
            fs::remove_file(dist.join(CHUNKS_FILE))?;
        }
        write_documents(dist, &self, &chunks, site_url)?;
        println!("  {} pages", self.manifest.pages.len() + 1);
        Ok(())
    }
}

/// Writes the HTML documents, and the styles and scripts that they load.
fn write_documents(dist: &Path, content: &Content, chunks: &Chunks, site_url: Option<&str>) -> Result<()> {
    let Content { manifest: Manifest { pages, not_found, .. }, modules, provenance, .. } = content;
    let release = content.release;
    let index = dist.join("index.html");
    let html = fs::read_to_string(&index).with_context(|| format!("failed to read {}", index.display()))?;
    let style = assets::bundle_styles(&root().join("style"), dist, "style", |_| true)?;
    let critical_style = |extra: &str| {
        let is_critical = |name: &str| name == extra || CRITICAL_STYLES.contains(&name);
        assets::bundle_styles(&root().join("style"), dist, "quiet", is_critical)
    };
    let (critical_style, ordering_style) = (critical_style("")?, critical_style("order")?);
    let protocols: Vec<&str> =
        pages.iter().filter_map(|page| page.path.strip_prefix("sandbox/")?.strip_suffix('/')).collect();
    assets::copy_script(&root().join("scripts/first.js"), dist)?;
    assets::copy_script(&root().join("scripts/worksheet.js"), dist)?;
    let failure_script = assets::copy_script(&root().join("scripts/failure.js"), dist)?;
    // A page from an earlier deployment imports this copy, because it can't know the current hash.
    fs::create_dir_all(dist.join("latest"))?;
    fs::copy(dist.join(&failure_script), dist.join("latest/failure.js"))?;
    let html = assets::catch_start_failure(&html, &failure_script)?;
    assets::report_caught_traps(dist)?;
    // Handouts import this copy. Pages have their own in the start script, which saves a request.
    assets::copy_script(&root().join("scripts/visit.js"), dist)?;
    // Neither the service worker nor a handout should download the lab for a lesson.
    let lab_files = own_files(chunks, &["lab"]);
    let unused = own_files(chunks, CHUNKS_OF_OTHER_PAGES);
    let handout = handout::write(&root().join("scripts/handout"), dist, &style, &protocols, &unused)?;
    let offer = language::write_offer(dist)?;
    let static_script = fs::read_to_string(root().join("scripts/static.js"))? + &offer;
    let static_script = assets::write_script("static", &static_script, dist)?;
    let pictures_script = write_pictures_script(dist)?;
    let script = |name: &str| fs::read_to_string(root().join("scripts").join(name));
    let visit = script("visit.js")?
        + &format!("if (globalThis.document) trackVisit(() => import(\"./{failure_script}\"));\n");
    let prefetch = if release { script("prefetch.js")? } else { String::new() };
    let prefix = visit + &offer + modules + &script("translated.js")? + &prefetch;
    let suffix = handout::loader(&handout) + &if release { offline::registration() } else { String::new() };
    let template = assets::move_inline_script(&html, dist, &prefix, &suffix)?;
    for page in pages {
        let mut document = document::render(&template, page, &style, &page.preloads(chunks), site_url)?;
        if page.path.starts_with("lesson/") {
            let style = if page.chunks.iter().any(|name| name == "order") {
                &ordering_style
            } else {
                &critical_style
            };
            document = document::with_critical_styles(&document, style)?;
        }
        if page.is_static {
            document = document::with_static_script(&document, &static_script, &template)?;
        }
        if ["", "incidents/", "puzzles/", "sandbox/"].contains(&page.path.as_str()) {
            document = document::with_module(&document, &pictures_script)?;
        }
        if page.path.is_empty() || page.path.starts_with("homework/") {
            document = with_head(&document, &provenance.meta_tags())?;
        }
        write_page(dist, page, &document)?;
    }
    let not_found = document::not_found(&template, not_found, &style, site_url)?;
    fs::write(dist.join("404.html"), document::with_static_script(&not_found, &static_script, &template)?)?;
    let version = if release { hash_all(dist)? } else { String::new() };
    offline::write(&root().join("scripts/offline.js"), dist, release, &version, &lab_files)
}

/// Returns a hash that changes whenever a file below `dir` does.
fn hash_all(dir: &Path) -> Result<String> {
    let hashes = walk(dir)?.into_iter().map(|file| Ok(hash(&fs::read(file)?)));
    Ok(hash(hashes.collect::<Result<String>>()?.as_bytes()))
}

/// Writes the script that defines `<lazy-picture>`, and returns its file name.
fn write_pictures_script(dist: &Path) -> Result<String> {
    let read = |path: &str| fs::read_to_string(root().join(path));
    let style = serde_json::to_string(&(read("style/tokens.css")? + &read("style/scene.css")?))?;
    let script = format!("const STYLE = {style};\n{}", read("scripts/lazy-picture.js")?);
    assets::write_script("pictures", &script, dist)
}

/// Returns the WebAssembly files that only the chunks in `names` need.
fn own_files(chunks: &Chunks, names: &[&str]) -> Vec<String> {
    let (own, others): (Vec<_>, Vec<_>) = chunks.iter().partition(|(name, _)| names.contains(&name.as_str()));
    let is_shared = |file: &String| others.iter().any(|(_, files)| files.contains(file));
    own.into_iter().flat_map(|(_, files)| files).filter(|file| !is_shared(file)).cloned().collect()
}

fn write_page(dist: &Path, page: &Page, document: &str) -> Result<()> {
    ensure!(
        page.path.is_empty() || page.path.ends_with('/') && !page.path.starts_with('/'),
        "page path {:?} must be relative and end with a slash",
        page.path
    );
    let dir = dist.join(&page.path);
    fs::create_dir_all(&dir)?;
    fs::write(dir.join("index.html"), document)?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(path: &str) -> Page {
        Page { path: path.to_owned(), ..Page::default() }
    }

    #[test]
    fn derives_id_and_root_from_path() {
        assert_eq!(page("").id(), "home");
        assert_eq!(page("").relative_root(), "./");
        assert_eq!(page("author/").id(), "author");
        assert_eq!(page("lesson/raft-elections/").id(), "lesson:raft-elections");
        assert_eq!(page("lesson/raft-elections/").relative_root(), "../../");
    }

    #[test]
    fn preloads_required_chunks() {
        let files = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let chunks = Chunks::from([
            ("two_phase_commit".to_owned(), files(&["shared-1.wasm", "two-phase-commit-2.wasm"])),
            ("sandbox".to_owned(), files(&["shared-1.wasm", "sandbox-3.wasm"])),
            ("raft".to_owned(), files(&["raft-4.wasm"])),
        ]);
        let preloads =
            |names: &[&str]| Vec::from_iter(Page { chunks: files(names), ..page("") }.preloads(&chunks));
        assert_eq!(preloads(&["home"]), [""; 0]);
        assert_eq!(preloads(&["lesson", "two_phase_commit"]), chunks["two_phase_commit"]);
        assert_eq!(
            preloads(&["sandbox", "two_phase_commit"]),
            ["sandbox-3.wasm", "shared-1.wasm", "two-phase-commit-2.wasm"]
        );
    }
}
