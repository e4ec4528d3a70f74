//! Turns Trunk's single `index.html` into a static site.
//!
//! 1. Moves Trunk's inline start script to a file, so that the CSP can forbid inline scripts.
//! 2. Concatenates `style/*.css`, so that pages are styled before the app loads.
//! 3. In release builds, splits the WebAssembly module into chunks and optimizes them, and solves the lessons'
//!    open tasks.
//! 4. Writes one HTML document per page of the catalog, with its title, content and link preview. Each is
//!    readable without the app and can be served under any path prefix.
//! 5. Compiles the message catalogs in `locales/`.
//! 6. Bundles the JavaScript in `scripts/modules/`.
//! 7. Embeds a manifest of the site's files in the lesson export script and the service worker.
//! 8. Draws the pictures on the cards of the lessons and playgrounds.

pub mod assets;
mod catalog;
mod design;
mod document;
mod guide;
mod handout;
mod lab;
mod language;
mod lesson_format;
mod modules;
mod offline;
pub mod pictures;
#[cfg(feature = "release")]
mod solutions;
#[cfg(feature = "release")]
pub mod split;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::thread;

use anyhow::{Context, Result, ensure};
use faultline_lessons::{Lesson, LessonPart};

use crate::generate::locales;
use crate::shell::root;

/// Stylesheets needed for a lesson's first paint. The full bundle loads when the lesson starts playing.
const CRITICAL_STYLES: &[&str] =
    &["tokens", "fonts", "lesson", "plot", "scene", "shell", "stage", "transport", "widgets"];

/// The files that each chunk needs, keyed by chunk name. Empty in a development build.
pub type Chunks = BTreeMap<String, Vec<String>>;

/// An HTML page of the site.
pub struct Page {
    /// Directory with a trailing slash, such as `lesson/raft-elections/`. Empty for the home page.
    pub path: String,
    /// Title for the browser tab and link previews.
    pub title: String,
    /// One-sentence description for search engines and link previews.
    pub description: String,
    /// Static content, which the app replaces. Every page has a `<base>` element, so links are relative
    /// to the site root (`lesson/raft-elections/`) regardless of the page's depth.
    pub body_html: String,
    /// Slug of the protocol that the page runs on load, if any.
    pub protocol: Option<String>,
    /// Data files written next to the page, as `(name, content)` pairs.
    pub files: Vec<(String, Vec<u8>)>,
}

impl Page {
    /// Returns the value of the `data-page` attribute, such as `home` or `lesson:raft-elections`.
    pub fn id(&self) -> String {
        match self.path.trim_end_matches('/') {
            "" => "home".to_owned(),
            path => path.replacen('/', ":", 1),
        }
    }

    /// Returns `true` if the page is static text and doesn't load the app.
    pub fn is_static(&self) -> bool {
        ["glossary/", "guide/", "incidents/", "puzzles/", "sandbox/", "teach/", guide::PATH]
            .contains(&self.path.as_str())
    }

    /// Returns `true` if the page may fetch lessons from other origins.
    pub fn fetches_cross_origin(&self) -> bool {
        ["author", "play"].contains(&&*self.id())
    }

    /// Returns the page's lesson, if it has one.
    fn lesson(&self) -> Option<Lesson> {
        serde_json::from_slice(&self.files.iter().find(|(name, _)| name == "lesson.json")?.1).ok()
    }

    /// Returns the chunk files that the page always needs at startup, excluding the main bundle.
    fn preloads(&self, chunks: &Chunks) -> BTreeSet<String> {
        if self.is_static() || chunks.is_empty() {
            return BTreeSet::new();
        }
        let (id, lesson) = (self.id(), self.lesson());
        let kind = id.split(':').next().unwrap_or_default();
        let mut names = vec![kind];
        names.extend(self.protocol.as_deref());
        if kind == "sandbox" {
            names.push("extras");
        }
        if let Some(lesson) = &lesson {
            names.extend(lesson.protocols(LessonPart::FirstStep));
            if let Some(kind) = lesson.figures(LessonPart::FirstStep).next() {
                names.push(faultline_lessons::figure_chunk(kind));
            }
            names.extend(lesson.starts_with_figures().then_some("figures"));
            names.extend(starts_with_ordering(lesson).then_some("order"));
            names
                .extend(lesson.steps.first().and_then(|step| step.playground.as_ref()).map(|_| "playground"));
        }
        names.into_iter().filter_map(|name| chunks.get(&name.replace('-', "_"))).flatten().cloned().collect()
    }

    /// Returns the relative URL from this page to the site root.
    pub fn relative_root(&self) -> String {
        match self.path.matches('/').count() {
            0 => "./".to_owned(),
            depth => "../".repeat(depth),
        }
    }
}

fn starts_with_ordering(lesson: &Lesson) -> bool {
    lesson.steps.first().is_some_and(|step| step.order.is_some())
}

/// Turns `dist`, a copy of Trunk's output, into the site. `site_url` is where it will be published, if known.
pub fn run(dist: &Path, release: bool, site_url: Option<&str>) -> Result<()> {
    let chunks = match release {
        #[cfg(feature = "release")]
        true => split::split_app(dist)?,
        #[cfg(not(feature = "release"))]
        true => anyhow::bail!("this generator was built without the `release` feature"),
        false => Chunks::new(),
    };
    // These take about as long as each other, and all of them run whenever a lesson or a stylesheet is saved.
    let (pages, modules, format) = thread::scope(|scope| {
        let (modules, format) = (scope.spawn(|| modules::bundle(dist)), scope.spawn(lesson_format::json));
        let panicked = "a generator panicked";
        (all_pages(release), modules.join().expect(panicked), format.join().expect(panicked))
    });
    let count = generate(dist, &pages?, &modules?, &chunks, site_url)?;
    fs::write(dist.join("author/format.json"), format?)?;
    pictures::draw_all(dist, release)?;
    println!("  {count} pages");
    Ok(())
}

/// Returns the site's pages. Searching takes too long to repeat on every save, so only a release build has solutions.
fn all_pages(release: bool) -> Result<Vec<Page>> {
    let pages = catalog::all_pages()?;
    Ok(match release {
        #[cfg(feature = "release")]
        true => solutions::add(pages),
        _ => pages,
    })
}

/// Generates the site in `dist`, which holds Trunk's output, and returns the number of pages written.
/// `modules` is the script that [`modules::bundle`] returned.
fn generate(
    dist: &Path,
    pages: &[Page],
    modules: &str,
    chunks: &Chunks,
    site_url: Option<&str>,
) -> Result<usize> {
    let index = dist.join("index.html");
    let html = fs::read_to_string(&index).with_context(|| format!("failed to read {}", index.display()))?;
    let style = assets::bundle_styles(&root().join("style"), dist, "style", |_| true)?;
    let critical_style = |extra: &str| {
        let is_critical = |name: &str| name == extra || CRITICAL_STYLES.contains(&name);
        assets::bundle_styles(&root().join("style"), dist, "quiet", is_critical)
    };
    let (critical_style, ordering_style) = (critical_style("")?, critical_style("order")?);
    let sandboxes = pages.iter().filter(|page| page.path.starts_with("sandbox/"));
    let protocols: Vec<&str> = sandboxes.filter_map(|page| page.protocol.as_deref()).collect();
    assets::copy_script(&root().join("scripts/first.js"), dist)?;
    assets::copy_script(&root().join("scripts/worksheet.js"), dist)?;
    let failure_script = assets::copy_script(&root().join("scripts/failure.js"), dist)?;
    let html = assets::catch_start_failure(&html, &failure_script)?;
    assets::report_caught_traps(dist)?;
    // Handouts import this copy. Pages have their own in the start script, which saves a request.
    assets::copy_script(&root().join("scripts/visit.js"), dist)?;
    // Neither the service worker nor a handout should download the lab for a lesson.
    let lab_files = own_files(chunks, &[lab::CHUNK]);
    let unused = own_files(chunks, &[lab::CHUNK, "homework", "design"]);
    let handout = handout::write(&root().join("scripts/handout"), dist, &style, &protocols, &unused)?;
    // Only release builds are split into chunks.
    let release = !chunks.is_empty();
    let offer = language::write_offer(dist)?;
    let static_script = fs::read_to_string(root().join("scripts/static.js"))? + &offer;
    let static_script = assets::write_script("static", &static_script, dist)?;
    let pictures_script = pictures::write_script(dist)?;
    let script = |name: &str| fs::read_to_string(root().join("scripts").join(name));
    let visit = script("visit.js")?
        + &format!("if (globalThis.document) trackVisit(() => import(\"./{failure_script}\"));\n");
    let prefix = visit + &offer + modules + &script("translated.js")? + &script("more.js")?;
    let suffix = handout::loader(&handout) + &if release { offline::registration() } else { String::new() };
    let template = assets::move_inline_script(&html, dist, &prefix, &suffix)?;
    let mut hashes = String::new();
    for catalog in locales::compile(dist)? {
        hashes.push_str(&assets::hash(&fs::read(catalog)?));
    }
    for page in pages {
        let mut document = document::render(&template, page, &style, &page.preloads(chunks), site_url)?;
        if page.path.starts_with("lesson/") {
            let style = if page.lesson().is_some_and(|it| starts_with_ordering(&it)) {
                &ordering_style
            } else {
                &critical_style
            };
            document = document::with_critical_styles(&document, style)?;
        }
        if page.is_static() {
            document = document::with_static_script(&document, &static_script, &template)?;
        }
        if ["", "incidents/", "puzzles/", "sandbox/"].contains(&page.path.as_str()) {
            document = document::with_module(&document, &pictures_script)?;
        }
        write_page(dist, page, &document)?;
        hashes.push_str(&assets::hash(document.as_bytes()));
        page.files.iter().for_each(|(_, content)| hashes.push_str(&assets::hash(content)));
    }
    let not_found = document::not_found(&template, &style, site_url)?;
    fs::write(dist.join("404.html"), document::with_static_script(&not_found, &static_script, &template)?)?;
    let version = assets::hash(hashes.as_bytes());
    offline::write(&root().join("scripts/offline.js"), dist, release, &version, &lab_files)?;
    Ok(pages.len() + 1)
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
    for (name, content) in &page.files {
        let file = dir.join(name);
        fs::create_dir_all(file.parent().unwrap_or(&dir))?;
        fs::write(file, content)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(path: &str) -> Page {
        Page {
            path: path.to_owned(),
            title: String::new(),
            description: String::new(),
            body_html: String::new(),
            protocol: None,
            files: Vec::new(),
        }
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
        let preloads = |path: &str, protocol: Option<&str>| {
            let page = Page { protocol: protocol.map(str::to_owned), ..page(path) };
            page.preloads(&chunks).into_iter().collect::<Vec<_>>()
        };
        assert_eq!(preloads("", None), [""; 0]);
        assert_eq!(preloads("sandbox/", None), [""; 0]);
        assert_eq!(preloads("lesson/atomic-commit/", Some("two-phase-commit")), chunks["two_phase_commit"]);
        assert_eq!(
            preloads("sandbox/two-phase-commit/", Some("two-phase-commit")),
            ["sandbox-3.wasm", "shared-1.wasm", "two-phase-commit-2.wasm"]
        );
    }
}
