//! Having a text read beside the page, and giving up on one that would never be done.

use std::rc::Rc;

use gloo_timers::callback::Timeout;

use crate::ui::*;
use crate::worker::{self, LessonReading, LessonText, WorkerTask};

/// How long a lesson may take until everything in it has been read and played once, milliseconds. Those of the course
/// take a fraction of a second.
const LIMIT: u32 = 10_000;

type Listener = Rc<dyn Fn(Result<LessonReading, String>)>;

/// Has one text at a time read. Another one takes the place of a text that is still being read.
#[derive(Clone, Copy)]
pub struct LessonReader {
    told: StoredValue<Listener>,
    worker: StoredValue<Option<WorkerTask>>,
    /// Ends the worker when it fires; there is one while the text is being read.
    deadline: StoredValue<Option<Timeout>>,
    busy: StoredValue<bool>,
}

impl LessonReader {
    /// `told` hears what is said of each text, once.
    pub fn new(told: impl Fn(Result<LessonReading, String>) + 'static) -> LessonReader {
        LessonReader {
            told: StoredValue::new(Rc::new(told)),
            worker: StoredValue::new(None),
            deadline: StoredValue::new(None),
            busy: StoredValue::new(false),
        }
    }

    /// Has a text read.
    pub fn read(self, text: String) {
        let text = LessonText { text, check: false };
        let busy = self.busy.try_update_value(|busy| std::mem::replace(busy, true)) == Some(true);
        let again = |worker: &Option<WorkerTask>| {
            worker.as_ref().is_some_and(|worker| !busy && worker.read_next(text.clone()))
        };
        if !self.worker.with_value(again) {
            self.deadline.set_value(None);
            self.worker.set_value(Some(worker::read(text, move |said| self.hear(said))));
        }
    }

    fn hear(self, said: Result<LessonReading, String>) {
        if let Ok(LessonReading::Checking(..)) = said {
            let give_up = move || {
                self.worker.set_value(None);
                self.tell(Err(format!(
                    "it takes longer than {} seconds to play once: look for a run that is too long, or for too many \
                     nodes",
                    LIMIT / 1_000
                )));
            };
            return self.deadline.set_value(Some(Timeout::new(LIMIT, give_up)));
        }
        self.deadline.set_value(None);
        self.tell(said);
    }

    fn tell(self, said: Result<LessonReading, String>) {
        // One that has failed is asked no more.
        self.busy.set_value(said.is_err());
        if let Some(told) = self.told.try_get_value() {
            told(said);
        }
    }
}
