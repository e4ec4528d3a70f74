//! The parts of the static site that depend on the course or the engine: each page's content and data files, and the
//! solutions of tasks.
//!
//! The `page-generator` binary writes them during a build, and `cargo xtask build` then wraps the pages in HTML
//! documents. Lesson text becomes HTML only in this crate, which escapes it.

mod manifest;
mod pages;
pub mod solutions;

pub use manifest::Manifest;
pub use pages::{DataFile, Page, pages, puzzle_messages, teach_messages};

/// The facts about a build that aren't in the source files.
#[derive(Clone, Copy, Debug, Default)]
pub struct BuildInfo<'a> {
    /// The version and the commit, such as `0.1.0+9d9076a2`.
    pub name: &'a str,
    /// The URL of the source code, if it's known.
    pub repository: Option<&'a str>,
    /// Whether to do the work that takes too long to repeat on every save.
    pub is_release: bool,
}
