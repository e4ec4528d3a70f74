//! Errors in a learner's code, and the sentences that explain them.

use std::fmt;

use faultline_i18n::tr;
use faultline_model::{Evidence, NodeId};
use serde::{Deserialize, Serialize};

/// The category of a [`CodeError`]. Unlike the message, it doesn't depend on the language.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ErrorKind {
    /// The source is not valid JavaScript.
    Syntax,
    /// The code uses a feature that the lab leaves out, such as `await`.
    Unsupported,
    /// The code keeps state outside `node.state`.
    HiddenState,
    /// The code threw an exception.
    Exception,
    /// The code took too many steps.
    Timeout,
    /// A watchdog stopped the code, which may be slow or may have had no share of the processor.
    Stalled,
    /// Function calls are nested too deeply.
    Recursion,
    /// The code ran out of memory, or built a value that is too large.
    Memory,
    /// The code sent too many messages or set too many timers.
    Flood,
    /// A state or a message is not plain data.
    NotPlainData,
    /// The code called the node API incorrectly, or lacks a handler.
    Misuse,
    /// The interpreter is unavailable or broke.
    Internal,
}

/// An error in a learner's code. It halts the node on which it occurs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CodeError {
    /// The category.
    pub kind: ErrorKind,
    /// A translated explanation without a final period. Code is in backticks.
    pub message: String,
    /// The line to blame, counting from 1. It's `None` if no line is at fault, as when a handler is missing.
    pub line: Option<u32>,
}

impl CodeError {
    pub(crate) fn new(kind: ErrorKind, message: impl Into<String>, line: Option<u32>) -> CodeError {
        CodeError { kind, message: message.into(), line }
    }

    /// Creates the error that a watchdog reports about the handler that starts on `line`.
    pub fn stalled(line: Option<u32>) -> CodeError {
        let message = tr!(
            "This call didn’t finish in time, so there is no verdict. If the computer was busy, try again. Otherwise, look for a slow regular expression, or a huge string or array"
        );
        CodeError::new(ErrorKind::Stalled, message, line)
    }

    /// Returns `true` if the same code might work on another machine or at another time.
    pub fn is_inconclusive(&self) -> bool {
        matches!(self.kind, ErrorKind::Stalled | ErrorKind::Internal)
    }

    /// Describes the error as the reason that a property is violated at `node`.
    pub(crate) fn evidence(&self, node: NodeId, name: &str) -> Evidence {
        let reason = match self.line {
            Some(line) => tr!("{name} fails on line {line}. {message}", message = self.message),
            None => tr!("{name} fails. {message}", message = self.message),
        };
        Evidence { reason, nodes: vec![node] }
    }

    /// Explains the `Err` of an [`crate::interpreter::Interpreter::call`].
    pub(crate) fn from_abort(text: &str) -> CodeError {
        let (message, stack) = text.split_once('\n').unwrap_or((text, ""));
        let after_file = stack.split_once("<input>:").map(|(_, rest)| rest);
        let line = after_file.and_then(|rest| rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok());
        let code = match message {
            crate::interpreter::STALLED => return CodeError::stalled(line),
            _ if message.contains("interrupted") => "timeout",
            _ if message.contains("out of memory") || message.contains("too long") || message == "null" => {
                "memory"
            }
            _ if message.contains("call stack") || message.contains("too much recursion") => "recursion",
            _ => "",
        };
        let (kind, message) = explain(code, message, "");
        CodeError { kind, message, line }
    }
}

impl fmt::Display for CodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => f.write_str(&tr!("Line {line}: {message}", message = self.message)),
            None => f.write_str(&self.message),
        }
    }
}

impl std::error::Error for CodeError {}

/// A failure as `runtime/errors.js` reports it.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Failure {
    pub code: String,
    /// The line, or 0 if it's unknown.
    line: u32,
    args: Vec<String>,
}

impl From<Failure> for CodeError {
    fn from(failure: Failure) -> CodeError {
        let argument = |index: usize| failure.args.get(index).map_or("", String::as_str);
        let (kind, message) = explain(&failure.code, argument(0), argument(1));
        CodeError { kind, message, line: Some(failure.line).filter(|&line| line > 0) }
    }
}

/// Returns the category and the message for a failure code and its arguments.
fn explain(code: &str, name: &str, detail: &str) -> (ErrorKind, String) {
    explain_foreign_idiom(code, name)
        .map(|message| (ErrorKind::Unsupported, message))
        .or_else(|| explain_language(code, name))
        .or_else(|| explain_limit(code, name))
        .or_else(|| explain_hidden_state(code, name).map(|message| (ErrorKind::HiddenState, message)))
        .or_else(|| explain_data(code, name, detail).map(|message| (ErrorKind::NotPlainData, message)))
        .or_else(|| explain_misuse(code, name).map(|message| (ErrorKind::Misuse, message)))
        .unwrap_or_else(|| {
            (ErrorKind::Internal, tr!("The JavaScript interpreter failed: {reason}", reason = name))
        })
}

/// Says what to write in place of something from another language or from one of Maelstrom's libraries.
fn explain_foreign_idiom(code: &str, name: &str) -> Option<String> {
    let instead = |replacement: &str| {
        let name = if code == "member" { format!("node.{name}") } else { name.to_owned() };
        tr!("There is no `{name}` here. Write `{replacement}` instead")
    };
    Some(match (code, name) {
        ("other-language", language) => tr!(
            "This looks like {language}, but the lab runs JavaScript. Write each handler as in `export function echo(node, msg)`. To test a Maelstrom program in any language, use `faultline test`"
        ),
        ("typescript", _) => tr!(
            "This looks like TypeScript, but the lab runs plain JavaScript. Remove the types: write `(node, msg)` for `(node: Node, msg: Message)`, and delete every `interface`, `type`, `as` and `<T>`"
        )
        .into(),
        ("callback", _) | ("member", "rpc" | "RPC" | "syncRPC" | "retryRPC" | "call" | "request") => tr!(
            "There are no RPCs or callbacks, because a handler can’t wait. Call `node.send(dest, body)`, answer with `node.reply`, and export a handler named after the reply’s type. Keep what it needs in `node.state`"
        )
        .into(),
        ("member", "on" | "handle" | "handler" | "main" | "run") | ("undefined-name", "node" | "Node" | "maelstrom") => tr!(
            "`node` is each handler’s first parameter, and there is nothing to create, register or start. Export a function named after the message’s type, as in `export function echo(node, msg)`"
        )
        .into(),
        ("member", "nodeId" | "nodeID" | "node_id" | "ID" | "name") => instead("node.id"),
        ("member", "node_ids" | "nodeIDs" | "NodeIDs" | "nodes") => instead("node.nodeIds"),
        ("member", "neighbours" | "topology") => instead("node.neighbors"),
        ("member", "broadcast") => instead("for (const peer of node.peers) node.send(peer, body)"),
        ("member", "set_timer" | "setTimeout" | "setInterval" | "every") | ("undefined-name", "sleep") => {
            instead("node.setTimer('retry', 100)")
        }
        ("member", "log") | ("undefined-name", "print") => instead("console.log(…)"),
        ("member", "body" | "src" | "type" | "msg_id") => {
            tr!("A handler’s first parameter is the node, and the message comes second: `(node, msg)`").into()
        }
        ("member", _) => tr!("There is no `node.{name}`. Your own data belongs in `node.state`, and the message’s in `msg`"),
        ("undefined-name", "True" | "False") => instead(&name.to_lowercase()),
        ("undefined-name", "None" | "nil") => instead("null"),
        ("undefined-name", "len") => instead("array.length"),
        ("undefined-name", "self") => instead("node.state"),
        _ => return None,
    })
}

fn explain_language(code: &str, name: &str) -> Option<(ErrorKind, String)> {
    use ErrorKind::{Exception, Syntax, Unsupported};
    Some(match (code, name) {
        ("syntax", reason) => (Syntax, tr!("Syntax error: {reason}")),
        ("unclosed", "`") => (Syntax, tr!("This template string is never closed").into()),
        ("unclosed", bracket) => (Syntax, tr!("This `{bracket}` is never closed")),
        ("unopened", bracket) => (Syntax, tr!("This `{bracket}` has nothing to close")),
        ("exception", _) => (Exception, name.to_owned()),
        ("async", _) | ("undefined-name", "Promise" | "queueMicrotask") => (
            Unsupported,
            tr!("Handlers can’t wait, so there is no `async`, `await` or `Promise`. Send a message, and continue in the handler for its reply").into(),
        ),
        ("import", _) | ("undefined-name", "require") => {
            (Unsupported, tr!("The lab can’t import modules, and needs no Maelstrom library. Put all the code in this file, and export each handler, as in `export function echo(node, msg)`").into())
        }
        ("export-default", _) | ("undefined-name", "module" | "exports") => {
            (Unsupported, tr!("Export each handler by name, as in `export function read(node, msg)`").into())
        }
        ("undefined-name", "setTimeout" | "setInterval" | "clearTimeout" | "clearInterval") => {
            (Unsupported, tr!("There is no `{name}` here. Export the callback as a handler, such as `retry`, and call `node.setTimer('retry', 100)` or `node.clearTimer('retry')`. To repeat it, set the timer again in the handler"))
        }
        ("date", _) | ("undefined-name", "performance") => {
            (Unsupported, tr!("Time is simulated here. Use `node.now()` to read this node’s clock").into())
        }
        ("unavailable", _)
        | (
            "undefined-name",
            "eval" | "Function" | "fetch" | "window" | "document" | "localStorage" | "process" | "crypto" | "Proxy",
        ) => (Unsupported, tr!("`{name}` isn’t available, because a run must be the same on every computer")),
        ("undefined-name", _) => (Exception, tr!("`{name}` is not defined")),
        ("power-assignment", _) => (Unsupported, tr!("`**=` isn’t available. Write `x = x ** y` instead").into()),
        ("outside-handler", _) => (Unsupported, tr!("`{name}` works only inside a handler")),
        _ => return None,
    })
}

fn explain_limit(code: &str, name: &str) -> Option<(ErrorKind, String)> {
    Some(match code {
        "timeout" => (
            ErrorKind::Timeout,
            tr!("This code runs for too long. Look for a loop that never ends. To wait for something, set a timer and return").into(),
        ),
        "recursion" => (
            ErrorKind::Recursion,
            tr!("Function calls are nested too deeply. Look for recursion that never ends").into(),
        ),
        "memory" => (ErrorKind::Memory, tr!("This code runs out of memory. A handler can use about 8 MB").into()),
        "data-size" => (ErrorKind::Memory, tr!("`{name}` is too large. The limit is 64 KB")),
        "too-many-effects" => (
            ErrorKind::Flood,
            tr!("One call of a handler can send messages, set timers and so on at most {limit} times", limit = name),
        ),
        _ => return None,
    })
}

fn explain_hidden_state(code: &str, name: &str) -> Option<String> {
    Some(match code {
        "top-level-variable" => tr!(
            "`{name}` is a top-level variable, which all nodes would share and a crash wouldn’t erase. Keep it in `node.state`, or make it a `const`"
        ),
        "top-level-change" => tr!(
            "A handler changes the top-level `{name}`, which all nodes would share and a crash wouldn’t erase. Create it in `init` and keep it in `node.state`"
        ),
        "hidden-state" => tr!(
            "A handler gives different results for the same input, so `{name}` or another top-level value hides state. Keep all state in `node.state`"
        ),
        "frozen" => tr!(
            "{error}. Constants, built-in objects and `node` itself can’t be changed. Keep your data in `node.state`",
            error = name
        ),
        _ => return None,
    })
}

fn explain_data(code: &str, name: &str, kind: &str) -> Option<String> {
    Some(match code {
        "data-type" | "data-instance" => tr!(
            "`{name}` has the type `{kind}`, which isn’t plain data. Use numbers, strings, booleans, arrays, plain objects, `Set` and `Map`"
        ),
        "data-nested" => tr!("`{name}` contains itself or is nested too deeply"),
        "data-property" => {
            tr!("`{name}` is a `{kind}` with a property of its own. Use its methods instead of `[]` or `.`")
        }
        _ => return None,
    })
}

fn explain_misuse(code: &str, name: &str) -> Option<String> {
    Some(match code {
        "missing-type" => tr!("This call needs an object with a `type`, as in `{example}`", example = name),
        "destination-type" => tr!("The destination must be one node’s id, but it is `{value}`", value = name),
        "not-a-request" => {
            tr!("To reply, pass the message that you’re answering, with its `src` and `msg_id`: `node.reply(msg, body)`").into()
        }
        "timer-arguments" => {
            tr!("A timer needs a handler’s name and a delay in milliseconds, as in `node.setTimer('retry', 100)`").into()
        }
        "persist-nothing" => tr!("`node.persist` needs the value to write, as in `node.persist(node.state)`").into(),
        _ => return None,
    })
}

/// Reports that no handler is named `name`, and suggests one of `existing` if its spelling is close.
pub(crate) fn missing_handler<'a>(name: &str, existing: impl IntoIterator<Item = &'a str>) -> String {
    let simplify = |name: &str| name.replace(['_', '-'], "").to_lowercase();
    let name: String = name.chars().take(60).collect();
    match existing.into_iter().find(|other| simplify(other) == simplify(&name)) {
        Some(similar) => tr!("There is no handler named `{name}`. Did you mean `{similar}`?"),
        None => tr!("There is no handler named `{name}`. Add `export function {name}(node, msg)`"),
    }
}
