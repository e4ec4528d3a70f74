//! Compiles lesson source in a worker, with a timeout.

use std::rc::Rc;

use gloo_timers::callback::Timeout;

use crate::platform::worker::{self, LessonPurpose, LessonRequest, LessonResponse, WorkerTask};
use crate::ui::*;

/// Time limit for compiling a lesson and playing it once.
const PLAY_TIMEOUT_MS: u32 = 10_000;
/// Time limit in the editor, which executes more of the lesson and lets the author cancel by editing.
const EDIT_TIMEOUT_MS: u32 = 60_000;

type Listener = Rc<dyn Fn(Result<LessonResponse, String>)>;

/// Compiles one lesson at a time. A new request cancels the one in progress.
#[derive(Clone, Copy)]
pub struct LessonCompiler {
    purpose: LessonPurpose,
    on_result: StoredValue<Listener>,
    worker: StoredValue<Option<WorkerTask>>,
    /// The timer that terminates the worker. Set only while the worker is compiling and playing a lesson.
    deadline: StoredValue<Option<Timeout>>,
    busy: StoredValue<bool>,
}

impl LessonCompiler {
    /// Creates a compiler that calls `on_result` once for each completed request.
    pub fn new(
        purpose: LessonPurpose,
        on_result: impl Fn(Result<LessonResponse, String>) + 'static,
    ) -> LessonCompiler {
        LessonCompiler {
            purpose,
            on_result: StoredValue::new(Rc::new(on_result)),
            worker: StoredValue::new(None),
            deadline: StoredValue::new(None),
            busy: StoredValue::new(false),
        }
    }

    /// Starts compiling `text`.
    pub fn compile(self, text: String) {
        let request = LessonRequest { text, purpose: self.purpose };
        let was_busy = self.busy.try_update_value(|busy| std::mem::replace(busy, true)) == Some(true);
        let try_reuse = |worker: &Option<WorkerTask>| {
            worker.as_ref().is_some_and(|worker| !was_busy && worker.compile_next(request.clone()))
        };
        if !self.worker.with_value(try_reuse) {
            self.deadline.set_value(None);
            self.worker
                .set_value(Some(worker::compile_lesson(request, move |result| self.handle_message(result))));
        }
    }

    fn handle_message(self, result: Result<LessonResponse, String>) {
        if let Ok(LessonResponse::Checking(..)) = result {
            let timeout_ms =
                if self.purpose == LessonPurpose::Edit { EDIT_TIMEOUT_MS } else { PLAY_TIMEOUT_MS };
            let on_timeout = move || {
                self.worker.set_value(None);
                self.finish(Err(tr!(
                    "it takes longer than {seconds} seconds to play; check for a very long run or too many nodes",
                    seconds = timeout_ms / 1_000
                )));
            };
            return self.deadline.set_value(Some(Timeout::new(timeout_ms, on_timeout)));
        }
        self.deadline.set_value(None);
        self.finish(result);
    }

    fn finish(self, result: Result<LessonResponse, String>) {
        // Leave a failed worker marked as busy so that it isn't reused.
        self.busy.set_value(result.is_err());
        if let Some(on_result) = self.on_result.try_get_value() {
            on_result(result);
        }
    }
}
