//! Custom lessons from outside the course: the page that plays them, and the loading code that it shares
//! with the authoring page. Their source text is untrusted.

mod compiler;
mod fetch;
mod play;

pub use compiler::LessonCompiler;
pub use fetch::fetch_text;
pub use play::CustomLesson;
