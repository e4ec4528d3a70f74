//! The browser's services: storage, drafts, recovery, workers, URLs and exports.

pub mod draft;
pub mod exchange;
pub mod json;
pub mod lab;
pub mod language;
pub mod location;
pub mod page_url;
pub mod prerender;
pub mod progress;
pub mod script;
pub mod visit;
pub mod worker;
