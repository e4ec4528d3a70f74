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
