//! Lessons that are no part of the course: the page that plays them, and what it shares with the page on which they
//! are written. Their text may be anybody's.

mod fetch;
mod play;
mod reader;

pub use fetch::text_at;
pub use play::OwnLesson;
pub use reader::LessonReader;
