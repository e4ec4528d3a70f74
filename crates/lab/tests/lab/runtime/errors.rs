//! Every kind of bad code gets a clear message and a line.

use faultline_lab::ErrorKind::{self, *};
use faultline_lab::{CodeError, compile, inspect, properties};

use super::{boot, on_read, read, settle};

/// Code, and the kind, line and part of the message of the error that it causes.
pub type Case = (&'static str, ErrorKind, u32, &'static str);

/// Bodies of the `read` handler, which start on line 2.
pub const HANDLERS: &[Case] = &[
    ("let = 3", Syntax, 2, "Syntax error"),
    ("\nnode.send('K', { type: 'read' )", Syntax, 3, "This `{` is never closed"),
    ("console.log(“hi”)", Syntax, 2, "unexpected character “"),
    ("/* oops", Syntax, 2, "This `/*` is never closed"),
    ("console.log('oops)", Syntax, 2, "This `'` is never closed"),
    ("\n\nnode.state.a.b = 1", Exception, 4, "TypeError"),
    ("throw new RangeError('too far')", Exception, 2, "RangeError: too far"),
    ("throw 'plain'", Exception, 1, "plain"),
    ("seen.add(1)", Exception, 2, "`seen` is not defined"),
    ("\nwhile (true) {}", Timeout, 3, "runs for too long"),
    ("for (;;) try { node.state.n = 1 } catch {}", Timeout, 2, "runs for too long"),
    ("/(a+)+b/.test('a'.repeat(50))", Timeout, 2, "runs for too long"),
    ("function f(n) { return n && f(n - 1) }\nf(200)", Recursion, 2, "nested too deeply"),
    ("const f = n => f(n + 1)\ntry { f(0) } catch {}", Recursion, 2, "nested too deeply"),
    ("\nnew Array(1e9).fill(0)", Memory, 3, "out of memory"),
    ("let text = 'x'; for (;;) text += text", Memory, 2, "out of memory"),
    ("try { 'x'.repeat(1e8) } catch {}", Memory, 2, "out of memory"),
    ("node.state.text = 'x'.repeat(1e5)", Memory, 2, "`node.state` is too large"),
    ("for (;;) node.send('K', { type: 'read' })", Flood, 2, "at most 1000 times"),
    ("\nfor (const to of node.neighbors) node.send(to, msg)", Flood, 3, "floods the network"),
    ("node.send(node.id, msg)", Flood, 2, "floods the network"),
    ("for (let n = 0; n < 600; n++) node.setTimer('read', 5, n)", Flood, 2, "at most 500 timers"),
    (
        "\nnode.state.jobs = [{ done: () => 1 }]",
        NotPlainData,
        3,
        "`node.state.jobs[0].done` has the type `function`",
    ),
    ("node.state.point = new (class Point {})()", NotPlainData, 2, "has the type `Point`"),
    ("node.state.self = node.state", NotPlainData, 2, "`node.state.self` contains itself"),
    ("node.state.votes = new Map()\nnode.state.votes.n1 = true", NotPlainData, 2, "Use its methods"),
    ("node.send('K', { type: 'read', id: 1n })", NotPlainData, 2, "`body.id` has the type `bigint`"),
    ("node.count = 1", HiddenState, 2, "Keep your data in `node.state`"),
    ("globalThis.count = 1", HiddenState, 2, "can’t be changed"),
    ("Array.prototype.count = 1", HiddenState, 2, "can’t be changed"),
    ("Object.getPrototypeOf([].values()).count = 1", HiddenState, 2, "can’t be changed"),
    ("read.count = 1", HiddenState, 2, "can’t be changed"),
    ("await 1", Unsupported, 2, "Handlers can’t wait"),
    ("Promise.resolve()", Unsupported, 2, "Handlers can’t wait"),
    ("setTimeout(() => {}, 5)", Unsupported, 2, "`node.setTimer('retry', 100)`"),
    ("new Date()", Unsupported, 2, "`node.now()`"),
    ("try { Math.sin(1) } catch {}", Unsupported, 2, "`Math.sin` isn’t available"),
    ("fetch('/')", Unsupported, 2, "`fetch` isn’t available"),
    ("document.title", Unsupported, 2, "`document` isn’t available"),
    ("localStorage.clear()", Unsupported, 2, "`localStorage` isn’t available"),
    ("read.constructor('return 1')", Unsupported, 2, "`Function` isn’t available"),
    ("import('fs')", Unsupported, 2, "can’t import"),
    ("\nnode.rpc('K', msg, () => {})", Unsupported, 3, "no RPCs or callbacks"),
    ("node.send('K', msg, () => {})", Unsupported, 2, "no RPCs or callbacks"),
    ("node.on('read', () => {})", Unsupported, 2, "nothing to create, register or start"),
    ("console.log(node.nodeId)", Unsupported, 2, "no `node.nodeId` here. Write `node.id`"),
    ("node.seen.add(1)", Unsupported, 2, "no `node.seen`. Your own data belongs in `node.state`"),
    ("console.log(node.body.key)", Unsupported, 2, "the message comes second"),
    ("node.state.done = True", Unsupported, 2, "Write `true`"),
    ("\nconst seen: number[] = []", Unsupported, 3, "TypeScript"),
    ("node.state.seen = new Set<number>()", Unsupported, 2, "TypeScript"),
    ("const value = msg.value as number", Unsupported, 2, "TypeScript"),
    ("node.state.seen.get(1)!.add(2)", Unsupported, 2, "TypeScript"),
    ("node.send('K', { type: 'read as it is' key: 1 })", Syntax, 2, "Syntax error"),
    ("\nreturn { type: 'ok' }", Misuse, 3, "must have the type `read_ok`"),
    ("node.send('n9', { type: 'read' })", Misuse, 2, "no node named `n9`. The nodes are S1, S2, K, D"),
    ("node.send('S2', { type: 'read' })", Misuse, 2, "S1 has no link to S2"),
    ("node.send(node.peers, { type: 'read' })", Misuse, 2, "one node’s id"),
    ("node.send('K', { kind: 'read' })", Misuse, 2, "needs an object with a `type`"),
    ("node.send('K', { type: 'gossip' })", Misuse, 2, "Add `export function gossip(node, msg)`"),
    ("node.setTimer('Read', 5)", Misuse, 2, "Did you mean `read`?"),
    ("node.setTimer(() => {}, 5)", Misuse, 2, "A timer needs a handler’s name"),
    ("node.reply({ type: 'read_ok' })", Misuse, 2, "pass the message that you’re answering"),
    ("node.reply(msg, { type: 'ok' })", Misuse, 2, "must have the type `read_ok`"),
    ("node.reply({ ...msg, src: 'c2' }, { type: 'read_ok' })", Misuse, 2, "c2 isn’t connected to S1"),
];

/// Whole modules.
pub const MODULES: &[Case] = &[
    ("export function read() {\n  if (1) {\n}\nexport function other() {}", Syntax, 1, "never closed"),
    ("export function read() {}\n}", Syntax, 2, "nothing to close"),
    ("\nlet count = 0", HiddenState, 2, "`count` is a top-level variable"),
    ("\nconst seen = new Set()\nexport const read = () => seen.add(1)", HiddenState, 2, "top-level `seen`"),
    ("const a = 1, b = { c: [] }\nexport function read() { b.c.push(a) }", HiddenState, 1, "top-level `b`"),
    (
        "\nconst next = (() => { let n = 0; return () => n++ })()\nexport function read(node) { node.state = next() }",
        HiddenState,
        2,
        "`next` or another top-level value hides state",
    ),
    ("export async function read() {}", Unsupported, 1, "Handlers can’t wait"),
    ("export function read() {}\nexport function read() {}", Syntax, 2, "redeclaration of 'read'"),
    ("\nexport function read(node: any, { src }: Msg): void {}", Unsupported, 2, "TypeScript"),
    ("type Id = string", Unsupported, 1, "TypeScript"),
    ("import sys\n# It's a node.\nasync def read(req):\n  pass", Unsupported, 3, "looks like Python"),
    ("package main\nimport \"log\"\nfunc main() {}", Unsupported, 1, "looks like Go"),
    ("use std::io;\nfn read<'a>(id: &'a str) {}", Unsupported, 1, "looks like Rust"),
    ("\npublic class Echo {}", Unsupported, 2, "looks like Java,"),
    ("/*\ndef read(node):\n*/\nconst = 1", Syntax, 4, "Syntax error"),
    ("\nvar node = require('./node')", Unsupported, 2, "needs no Maelstrom library"),
    ("import { Node } from 'maelstrom'", Unsupported, 1, "needs no Maelstrom library"),
    ("\nnode.on('read', (req) => {})", Unsupported, 2, "nothing to create, register or start"),
    ("export default {}", Unsupported, 1, "Export each handler by name"),
    ("\nconst id = Math.random()", Unsupported, 2, "only inside a handler"),
    ("\nfor (;;) {}", Timeout, 2, "runs for too long"),
    (
        "export function read() {}\nexport function invariant(nodes) {\n  nodes.a.b }",
        Exception,
        3,
        "TypeError",
    ),
];

/// Sends a request to `source` and returns the error that follows.
pub fn error_in(source: &str) -> CodeError {
    let mut world = boot(source, 1, &[]);
    read(world.as_mut());
    settle(world.as_mut());
    assert!(world.violation(None).is_some(), "{source}");
    inspect::error(world.as_ref()).unwrap_or_else(|| panic!("no error in {source}")).1
}

/// Checks every case with this thread's interpreter.
pub fn check_all() {
    let handlers = HANDLERS.iter().map(|case| (on_read(case.0), case));
    let mut mismatches = vec![];
    for (source, &(_, kind, line, text)) in
        handlers.chain(MODULES.iter().map(|case| (case.0.to_owned(), case)))
    {
        let error = error_in(&source);
        if (error.kind, error.line) != (kind, Some(line)) || !error.message.contains(text) {
            mismatches.push(format!("{source}\n=> {error:?}"));
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
}

#[test]
fn bad_code_is_explained_at_its_line() {
    check_all();
}

#[test]
fn request_without_a_handler_names_the_function_to_add() {
    let error = error_in("");
    assert_eq!(error.to_string(), "There is no handler named `read`. Add `export function read(node, msg)`");
}

#[test]
fn exception_halts_the_node_and_keeps_only_its_logs() {
    let body = "console.log('before')\nnode.state.a = 1\nnode.send('K', msg)\nnull.x";
    let mut world = boot(&on_read(body), 1, &[]);
    let event = read(world.as_mut());
    assert_eq!(inspect::activity(world.as_ref(), &event).unwrap().logs, ["before"]);
    let view = world.view();
    assert_eq!(
        (view.in_flight.len(), view.nodes[0].cells.len(), view.nodes[0].role.as_str()),
        (0, 0, "halted")
    );
    let verdict = view.verdicts.iter().find(|verdict| verdict.property == properties::NO_ERRORS).unwrap();
    assert!(verdict.reason.starts_with("S1 fails on line 5. TypeError"), "{}", verdict.reason);
}

#[test]
fn error_in_a_probe_has_its_line() {
    let scenario = super::config("export function peek() {\n  missing()\n}").scenario(1, 1);
    let world = faultline_lab::build(&scenario).unwrap();
    assert_eq!(world.violation(None), Some(properties::SAFETY));
    assert_eq!(inspect::error(world.as_ref()).unwrap().1.line, Some(2));
}

#[test]
fn any_realistic_source_that_fits_in_a_link_compiles() {
    let module = include_str!("cache_aside.js").replace("export ", "").replace("  ", "");
    let copies =
        (0..32_000 / (module.len() + 20)).map(|number| format!("function f{number}() {{{module}}}\n"));
    assert_eq!(compile(&copies.collect::<String>()), Ok(vec![]));
    assert_eq!(compile(&" ".repeat(40_000)).unwrap_err().kind, Memory);
}
