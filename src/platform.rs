//! The browser's services: storage, drafts, recovery, workers, URLs and exports.
//!
//! # How work survives
//!
//! [`progress`], homework and each [`draft`] are written to local storage as they change, never after a
//! delay, and only local storage counts as saved. A goal is saved when it's earned, although its verdict
//! waits for the run to play out. Tabs share that storage, so every write reads first: progress is merged,
//! and another tab's draft is set aside.
//!
//! State that belongs to one tab goes through [`visit`]: the sandbox's run, the learner's place in a lesson,
//! the moves in a task, and the tab's own draft. It survives a reload, Back and a crash, but a link always
//! opens what it names.

pub mod draft;
pub mod exchange;
pub mod json;
pub mod lab;
pub mod language;
pub mod location;
pub mod page_url;
pub mod progress;
pub mod visit;
pub mod worker;
