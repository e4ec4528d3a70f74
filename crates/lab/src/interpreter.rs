//! The boundary between the lab and a QuickJS instance.
//!
//! Everything that affects results is in [`RUNTIME`], which runs inside QuickJS. A host only passes strings to it
//! and enforces the limits below. There are two hosts: `native.rs`, and the browser's
//! `scripts/modules/quickjs/host.js`.

use std::cell::RefCell;

/// The script that a host evaluates once per instance, under the file name `runtime.js`. Its result is the
/// function that [`Interpreter::call`] calls.
pub const RUNTIME: &str = concat!(
    "(() => {'use strict';\n",
    include_str!("runtime/errors.js"),
    include_str!("runtime/encoding.js"),
    include_str!("runtime/tokens.js"),
    include_str!("runtime/rewrite.js"),
    include_str!("runtime/math.js"),
    include_str!("runtime/sandbox.js"),
    include_str!("runtime/program.js"),
    include_str!("runtime/node.js"),
    include_str!("runtime/trace.js"),
    include_str!("runtime/dialects.js"),
    include_str!("runtime/serve.js"),
    "return serve;})()"
);

/// The size of the interpreter's heap, in bytes.
pub const HEAP_BYTES: u32 = 8 << 20;
/// The number of times that QuickJS may poll the interrupt handler during one call. It polls once per 10,000 jumps
/// and function calls, regardless of the machine's speed.
pub const MAX_POLLS: u32 = 150;
/// The real time after which a call is interrupted, in milliseconds. This is a backstop for loops over slow
/// built-in functions, each of which counts as a single step. It never decides a verdict.
pub const MAX_MILLIS: u32 = 1_000;
/// The message of the error from a call that the clock, and not the count of polls, has interrupted.
pub const STALLED: &str = "stalled";

/// A QuickJS instance that has evaluated [`RUNTIME`].
///
/// An instance keeps nothing but a cache between calls, so a host may replace it at any time.
pub trait Interpreter {
    /// Passes `request` to the runtime and returns its response.
    ///
    /// # Errors
    ///
    /// Fails if the call was interrupted or the instance broke. The error is the exception's message, followed by
    /// its stack trace on the next lines.
    fn call(&mut self, request: &str) -> Result<String, String>;

    /// Announces that the next call runs the handler that starts on `line`. A host that can be killed from outside
    /// uses this to report where it was stuck.
    fn entering(&mut self, _line: u32) {}
}

thread_local! {
    static INSTALLED: RefCell<Option<Box<dyn Interpreter>>> = const { RefCell::new(None) };
}

/// Makes `interpreter` run all JavaScript on this thread. With the `native` feature, this is optional.
pub fn install(interpreter: Box<dyn Interpreter>) {
    INSTALLED.set(Some(interpreter));
}

/// Calls this thread's interpreter. `line` is the first line of the handler that will run, if any.
pub(crate) fn call(request: &str, line: Option<u32>) -> Result<String, String> {
    INSTALLED.with_borrow_mut(|installed| {
        #[cfg(feature = "native")]
        if installed.is_none() {
            *installed = Some(Box::new(crate::native::QuickJs::new()?));
        }
        let interpreter = installed.as_mut().ok_or("no interpreter is installed")?;
        if let Some(line) = line {
            interpreter.entering(line);
        }
        // Calls are pure, so one that stalled because the process was suspended can simply be repeated.
        match interpreter.call(request) {
            Err(error) if error.starts_with(STALLED) => interpreter.call(request),
            result => result,
        }
    })
}
