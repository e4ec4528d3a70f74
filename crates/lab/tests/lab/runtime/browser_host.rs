//! The browser's host, run under Node.js, gives the same results as the native one.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};

use faultline_lab::exercise::{Stage, builtin};
use faultline_lab::interpreter::{self, HEAP_BYTES, Interpreter, MAX_POLLS, RUNTIME};
use faultline_lab::judge::judge;
use serde_json::json;

use super::{api, boot, cache_aside, errors, on_read, read, settle};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/runtime");

struct NodeJs {
    process: Child,
    responses: BufReader<ChildStdout>,
}

impl NodeJs {
    /// Returns `None` if Node.js or the npm packages aren't installed.
    fn start() -> Option<NodeJs> {
        let node = || {
            let mut command = Command::new("node");
            command.current_dir(DIRECTORY);
            command
        };
        let check = node().args(["--input-type=module", "-e", "import 'quickjs-wasi'"]).output();
        check.ok().filter(|output| output.status.success())?;
        let mut process =
            node().arg("browser_host.mjs").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().ok()?;
        // No deadline, so that the results don't depend on the machine's speed.
        writeln!(process.stdin.as_mut()?, "{}", json!([RUNTIME, HEAP_BYTES, MAX_POLLS, u32::MAX])).ok()?;
        Some(NodeJs { responses: BufReader::new(process.stdout.take()?), process })
    }
}

impl Interpreter for NodeJs {
    fn call(&mut self, request: &str) -> Result<String, String> {
        let line = format!("{}\n", json!(request));
        self.process.stdin.as_mut().unwrap().write_all(line.as_bytes()).unwrap();
        let mut response = String::new();
        self.responses.read_line(&mut response).unwrap();
        serde_json::from_str(&response).unwrap()
    }
}

impl Drop for NodeJs {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        let _ = self.process.wait();
    }
}

/// Returns the results of a search and of a run that depends on the clock, random numbers and rounding.
fn results() -> impl PartialEq + std::fmt::Debug + Send {
    let body = "node.state.x = Math.log(node.random() + 1.1 ** node.now()) / 3
        if (node.now() < 300) node.send(node.neighbors[0], { type: 'read', x: node.state.x })";
    let mut world = boot(&on_read(body), 7, &[]);
    read(world.as_mut());
    settle(world.as_mut());
    assert!(world.event_count() > 20);
    let search = cache_aside::search(cache_aside::javascript(false).as_ref(), &cache_aside::bounds());
    (world.digest(), world.fingerprint(), search)
}

/// Returns the code that the judge blames for a second vote, which it finds by tracing a handler.
fn blamed_line() -> String {
    let election = builtin("leader-election").unwrap();
    let source = election.solution.replace("state.votedFor !== null", "false");
    let mut exercise = election.exercise();
    let scripts = vec!["fire n0\nfire n2\nrun 100ms".to_owned()];
    exercise.stages = vec![Stage { name: "Test".to_owned(), scripts, ..Stage::default() }];
    let line = judge(&exercise, &source, 0).unwrap().failure.unwrap().line.unwrap();
    source.lines().nth(line as usize - 1).unwrap().trim().to_owned()
}

#[test]
fn browser_host_agrees_with_the_native_host() {
    let Some(host) = NodeJs::start() else {
        return eprintln!("skipped: run `cargo xtask setup` to install the npm packages");
    };
    // Each thread has its own interpreter and caches.
    let native = std::thread::scope(|scope| scope.spawn(results).join().unwrap());
    interpreter::install(Box::new(host));
    errors::check_all();
    api::check_expressions();
    assert_eq!(results(), native);
    assert_eq!(blamed_line(), "node.state.votedFor = candidate");
}
