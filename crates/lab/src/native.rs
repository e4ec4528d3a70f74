//! The QuickJS host for the command line and tests.

#![allow(clippy::disallowed_types, reason = "the clock only stops code that is stuck in slow built-ins")]

use std::cell::Cell;
use std::rc::Rc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use rquickjs::context::EvalOptions;
use rquickjs::{Context, Ctx, Function, Persistent, Runtime};

use crate::interpreter::{HEAP_BYTES, Interpreter, MAX_MILLIS, MAX_POLLS, RUNTIME, STALLED};

/// Enough for the runtime's own limit on nested calls, and within the 2 MB stack of a spawned thread.
const STACK_BYTES: usize = 1 << 20;

pub(crate) struct QuickJs {
    // Declared first, because it must be dropped before its context.
    serve: Persistent<Function<'static>>,
    context: Context,
    /// The start of the current call, and the number of polls since then.
    usage: Rc<Cell<(Instant, u32)>>,
}

impl QuickJs {
    pub fn new() -> Result<QuickJs, String> {
        let runtime = Runtime::new().map_err(|error| error.to_string())?;
        runtime.set_memory_limit(HEAP_BYTES as usize);
        runtime.set_max_stack_size(STACK_BYTES);
        let context = Context::full(&runtime).map_err(|error| error.to_string())?;
        let serve = context.with(|ctx| {
            let mut options = EvalOptions::default();
            options.filename = Some("runtime.js".to_owned());
            let serve: Function<'_> =
                ctx.eval_with_options(RUNTIME, options).map_err(|error| describe(&ctx, &error))?;
            Ok::<_, String>(Persistent::save(&ctx, serve))
        })?;

        let usage = Rc::new(Cell::new((Instant::now(), 0)));
        let shared = Rc::clone(&usage);
        runtime.set_interrupt_handler(Some(Box::new(move || {
            let (start, polls) = shared.get();
            shared.set((start, polls + 1));
            polls >= MAX_POLLS || start.elapsed() > Duration::from_millis(MAX_MILLIS.into())
        })));
        Ok(QuickJs { serve, context, usage })
    }
}

impl Interpreter for QuickJs {
    fn call(&mut self, request: &str) -> Result<String, String> {
        // After a large call, QuickJS may schedule its next collection beyond the memory limit.
        self.context.runtime().set_gc_threshold(HEAP_BYTES as usize / 4);
        self.usage.set((Instant::now(), 0));
        self.context.with(|ctx| {
            let response = self.serve.clone().restore(&ctx).and_then(|serve| serve.call((request,)));
            response.map_err(|error| {
                let text = describe(&ctx, &error);
                let is_stalled = self.usage.get().1 <= MAX_POLLS;
                text.strip_prefix("interrupted")
                    .filter(|_| is_stalled)
                    .map(|it| STALLED.to_owned() + it)
                    .unwrap_or(text)
            })
        })
    }
}

/// Takes the pending exception and returns its message and stack trace.
fn describe(ctx: &Ctx<'_>, error: &rquickjs::Error) -> String {
    let thrown = ctx.catch();
    match thrown.as_exception() {
        Some(exception) => {
            format!("{}\n{}", exception.message().unwrap_or_default(), exception.stack().unwrap_or_default())
        }
        None if error.is_exception() => thrown.type_name().to_owned(),
        None => error.to_string(),
    }
}

/// The number of times that [`Supervisor`] waits for a response, and for how long. A suspension of the process uses up
/// only one wait. The interrupt handler normally ends a call much sooner.
const WAITS: u32 = 30;
const WAIT: Duration = Duration::from_millis(MAX_MILLIS as u64 / 10);

/// An interpreter for untrusted code, which runs QuickJS on a thread of its own.
///
/// QuickJS can't be interrupted inside a built-in function, and some take minutes on a huge sparse array. The
/// supervisor abandons a call that outlasts its deadline and reports it as stalled. The abandoned thread runs
/// until the built-in returns or the process exits.
#[derive(Debug, Default)]
pub struct Supervisor {
    worker: Option<Worker>,
    /// The handlers that have been abandoned. They aren't called again, so that stuck threads can't pile up.
    stuck: Vec<String>,
    /// The first line of the handler that runs next.
    line: Option<u32>,
}

#[derive(Debug)]
struct Worker {
    requests: Sender<String>,
    responses: Receiver<Result<String, String>>,
}

impl Worker {
    #[allow(clippy::disallowed_methods, reason = "only one of the two threads runs at a time")]
    fn spawn() -> Worker {
        let ((requests, inbox), (outbox, responses)) = (channel::<String>(), channel());
        std::thread::spawn(move || {
            let mut quickjs = QuickJs::new();
            inbox.iter().try_for_each(|request| {
                outbox.send(quickjs.as_mut().map_err(|error| error.clone()).and_then(|it| it.call(&request)))
            })
        });
        Worker { requests, responses }
    }
}

impl Interpreter for Supervisor {
    fn entering(&mut self, line: u32) {
        self.line = Some(line);
    }

    fn call(&mut self, request: &str) -> Result<String, String> {
        let line = self.line;
        // A request starts with its verb, the program's key and the handler's name.
        let handler = request.split('\t').take(3).collect::<Vec<_>>().join("\t");
        if !self.stuck.contains(&handler) {
            let worker = self.worker.take().unwrap_or_else(Worker::spawn);
            worker.requests.send(request.to_owned()).map_err(|error| error.to_string())?;
            let mut waits = (0..WAITS).map(|_| worker.responses.recv_timeout(WAIT));
            match waits
                .find(|it| *it != Err(RecvTimeoutError::Timeout))
                .unwrap_or(Err(RecvTimeoutError::Timeout))
            {
                Ok(response) => {
                    self.worker = Some(worker);
                    return response;
                }
                Err(RecvTimeoutError::Timeout) => self.stuck.push(handler),
                Err(error) => return Err(error.to_string()),
            }
        }
        Err(format!("{STALLED}\n{}", line.map_or(String::new(), |line| format!("at <input>:{line}"))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exercise::builtin;
    use crate::judge::{Verdict, judge};

    /// An interpreter on a machine so busy that this many calls in a row stall, starting with the fourth.
    struct Busy(QuickJs, u32, u32);

    impl Interpreter for Busy {
        fn call(&mut self, request: &str) -> Result<String, String> {
            self.2 += 1;
            if self.2 > 3 && self.2 - 3 <= self.1 {
                Err(format!("{STALLED}\n"))
            } else {
                self.0.call(request)
            }
        }
    }

    #[test]
    fn the_clock_never_fails_correct_code() {
        for (stalls, verdict) in [(1, Verdict::Passed), (u32::MAX, Verdict::Undecided)] {
            crate::interpreter::install(Box::new(Busy(QuickJs::new().unwrap(), stalls, 0)));
            let echo = builtin("echo").unwrap();
            // Results are cached by source.
            let report = judge(&echo.exercise(), &format!("{}// {stalls}", echo.solution), 0).unwrap();
            assert_eq!((report.verdict, report.failure), (verdict, None));
        }
    }
}
