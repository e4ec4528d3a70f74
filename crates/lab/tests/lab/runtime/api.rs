//! The node API behaves as `docs/lab-api.md` says.

use faultline_lab::inspect::{self, ActionKind};
use faultline_lab::{Config, Topology, compile, properties};
use faultline_model::{Annotation, Duration, NodeId, Time};
use faultline_sim::{Action, AnyWorld, Disk, rows};

use super::{CACHE, S1, boot, config, on_read, read, settle};

/// Expressions that exercise the rewriting of source code and the replaced built-ins, with their printed values.
pub const EXPRESSIONS: &[(&str, &str)] = &[
    ("2 ** 3 ** 2, 3 * (1 + 1) ** node.peers.length + 1, [2][0] ** -1, 10n ** 3n", "512 25 0.5 1000"),
    (
        "Math.pow(2, 0.3), Math.log(10), Math.exp(1)",
        "1.2311444133449163 2.3025850929940455 2.7182818284590455",
    ),
    ("Math.log2(8), Math.log10(1000), Math.pow(9, 0.5)", "3 3 3"),
    ("`a${1 + 2}b${`{${'c'}`}`, /[/}]/.test('}'), 8 / 2 / 2, 'let x' /* ) */", "a3b{c true 2 let x"),
    ("(function f(n) { return n && [n].map(m => f(m - 1))[0] + 1 })(120)", "120"),
    ("[...(function* () { for (let i = 0; i < 3; i++) yield i })()]", "[0, 1, 2]"),
    ("(() => { let i = 0; do i++; while (i < 9); try { throw i } catch (e) { return e } })()", "9"),
    ("new (class extends Error { constructor() { super('m'); this.name = 'Mine' } })()", "Mine: m"),
    ("{ async: 1, import: 2 }.import, Object.assign({}, { constructor: 1 })", "2 {constructor: 1}"),
    ("node.id, node.role, node.peers, node.neighbors", r#"S1 reader ["S2", "K", "D"] ["K", "D"]"#),
    ("msg", r#"{type: "read", src: "c1", msg_id: 1}"#),
    (
        "structuredClone({ z: new Set([10, 9, 'a']), $set: [, undefined, -Infinity], m: new Map([[{}, 1]]) })",
        r#"{$set: [undefined, undefined, -Infinity], m: Map {{} => 1}, z: Set {9, 10, "a"}}"#,
    ),
];

/// Sends a request and returns what the handler printed.
fn printed(world: &mut dyn AnyWorld) -> String {
    read(world);
    assert_eq!(inspect::error(world), None);
    let lines = world.annotations().iter().filter_map(|record| match &record.annotation {
        Annotation::Log(line) => Some(line.to_string()),
        _ => None,
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Checks every expression with this thread's interpreter.
pub fn check_expressions() {
    for (expression, expected) in EXPRESSIONS {
        let mut world = boot(&on_read(&format!("console.log({expression})")), 1, &[]);
        assert_eq!(printed(world.as_mut()), *expected, "{expression}");
    }
}

#[test]
fn rewritten_code_keeps_its_meaning() {
    check_expressions();
}

#[test]
fn every_form_of_export_is_a_handler_with_its_lines() {
    let source = "const LIMITS = { retry: 5 }\nexport const a = () => {\n}, N = 1\n\nfunction b() {\n}\n\
        const reply = type => (node, msg) => node.reply(msg, { type })\nexport const read = reply('read_ok')\n\
        export { b as c }";
    let handlers = compile(source).unwrap();
    let found: Vec<_> = handlers.iter().map(|handler| (&*handler.name, handler.lines.unwrap())).collect();
    assert_eq!(found, [("a", (2, 3)), ("read", (8, 8)), ("c", (5, 6))]);

    // A closure is fine as long as it holds no state.
    let mut world = boot(source, 1, &[]);
    read(world.as_mut());
    assert_eq!(world.history()[0].result.as_deref(), Some("ok"));
}

#[test]
fn cached_calls_still_see_the_clock_and_fresh_random_numbers() {
    let source = on_read("console.log(node.now(), node.now() > 1 ? Math.random() : 'early')");
    let run = |seed| {
        let mut world = boot(&source, seed, &[]);
        [0, 1_500, 1_500].map(|micros| {
            world.wait(Time(micros));
            printed(world.as_mut())
        })
    };
    let first = run(1);
    assert!(first[0] == "0 early" && first[1].starts_with("1.5 0.") && first[1] != first[2], "{first:?}");
    assert_ne!(run(2)[1], first[1]);
    assert_eq!(run(1), first, "a warm cache must give the same run as a cold one");
}

#[test]
fn lines_logs_and_insertion_order_do_not_affect_digests_or_fingerprints() {
    let hashes = |body: &str| {
        let mut world = boot(&format!("{}\nexport function note() {{}}", on_read(body)), 1, &[]);
        read(world.as_mut());
        let fingerprint = world.fingerprint();
        settle(world.as_mut());
        (fingerprint, world.digest())
    };
    let plain = hashes("node.state = { a: new Set([1, 2]), b: 1 }; node.send('K', { type: 'note', n: 1 })");
    let noisy =
        "console.log(1)\nnode.state = { b: 1, a: new Set([2, 1]) }\n\nnode.send('K', { n: 1, type: 'note' })";
    assert_eq!(hashes(noisy), plain);
    let different = hashes(&noisy.replace("n: 1", "n: 2"));
    assert!(different.0 != plain.0 && different.1 != plain.1);
}

#[test]
fn effects_after_persist_wait_for_the_disk_and_die_with_it() {
    let source = "
        export function init(node) { node.state = { saved: node.disk ?? false } }
        export function read(node, msg) {
          node.emit({ type: node.state.saved ? 'later' : 'before' })
          if (!node.state.saved) { node.persist(node.state.saved = true); node.emit({ type: 'after' }) }
          node.reply(msg, { type: 'read_ok' })
        }
        export const invariant = (nodes, { events }) => events.map(({ event }) => event.type).join()";
    let observed = |world: &dyn AnyWorld| {
        let verdict = world.verdicts().into_iter().find(|verdict| verdict.property == properties::INVARIANT);
        (verdict.unwrap().reason, world.history().iter().filter(|call| call.result.is_some()).count())
    };
    let mut world = boot(source, 1, &[("disk", "5ms")]);
    read(world.as_mut());
    read(world.as_mut());
    assert_eq!(observed(world.as_ref()), ("before".to_owned(), 0));

    let mut crashed = world.fork();
    settle(world.as_mut());
    assert_eq!(observed(world.as_ref()), ("before,after,later".to_owned(), 2));
    for (world, saved) in [(&mut crashed, "false"), (&mut world, "true")] {
        world.apply(&Action::Crash(S1)).unwrap();
        world.apply(&Action::Restart(S1, Disk::Kept)).unwrap();
        settle(world.as_mut());
        assert_eq!(world.node(S1).unwrap().cells[0].text, saved);
    }
    assert_eq!(observed(crashed.as_ref()), ("before".to_owned(), 0));
}

#[test]
fn timers_are_identified_by_name_and_data() {
    let source = "
        export function read(node) {
          node.state.fired = []
          for (const [data, delay] of [['a', 10], ['b', 20], ['c', 30], ['a', 40]]) node.setTimer('tick', delay, data)
          node.clearTimer('tick', 'c')
          node.setTimer('never', 5, 1); node.setTimer('never', 5); node.clearTimer('never')
        }
        export function tick(node, data) { node.state.fired.push(data) }
        export function never() { throw new Error() }";
    let mut world = boot(source, 1, &[]);
    read(world.as_mut());
    assert!(!inspect::is_at_rest(world.as_ref()));
    settle(world.as_mut());
    assert_eq!(world.node(S1).unwrap().cells[0].text, "[b, a]");
    assert_eq!(world.now(), Time::ZERO + Duration::millis(40));
    assert!(inspect::is_at_rest(world.as_ref()));
}

#[test]
fn state_and_messages_are_displayed_and_traced_to_their_lines() {
    let source = "export function init(node) { node.state = { term: 3, seen: new Set(), acks: { K: 1 } } }
        export function read(node) {
          node.state.seen.add(7)
          node.send('K', { type: 'gossip', message: 7 })
        }
        export function gossip() {}";
    let mut world = boot(source, 1, &[]);
    let event = read(world.as_mut());
    let view = world.view();
    let cells = |node: usize| -> Vec<String> {
        view.nodes[node].cells.iter().map(|cell| format!("{} {}", cell.label, cell.text)).collect()
    };
    assert_eq!(cells(0), ["term 3", "seen {7}", "acks {K: 1}"]);
    assert_eq!(cells(1)[1], "seen empty");
    let rows = rows(None, &world.node_state(S1).unwrap(), world.cast());
    let rows: Vec<String> = rows.iter().map(|row| format!("{} {}", row.label, row.runs[0].text)).collect();
    assert_eq!(rows, ["term 3", "seen [7]", "acks K 1"]);

    let message = &view.in_flight[0];
    assert_eq!([&message.kind, &message.verb, &message.text], ["gossip", "gossip", "7"]);
    assert_eq!(inspect::message(world.as_ref(), message.msg_id).unwrap().line, Some(4));
    let activity = inspect::activity(world.as_ref(), &event).unwrap();
    assert_eq!(activity.handler.lines, Some((2, 5)));
    assert!(matches!(activity.actions[0].kind, ActionKind::Send(CACHE, _)));
    let delivery = world.step().unwrap();
    assert_eq!(&*inspect::activity(world.as_ref(), &delivery).unwrap().handler.name, "gossip");
}

#[test]
fn separate_invariant_sees_every_node() {
    let invariant = "export const invariant = nodes => nodes.every(node => node.up || !node.state.busy)";
    let mut world = boot(&on_read("node.state.busy = true"), 1, &[("invariant", invariant)]);
    read(world.as_mut());
    assert_eq!(world.violation(None), None);
    world.apply(&Action::Crash(S1)).unwrap();
    assert_eq!(world.violation(None), Some(properties::INVARIANT));
}

#[test]
fn scenario_carries_the_configuration_through_the_catalog() {
    let mut config = config("// ¡hola!\n");
    config.topology = Topology::Line;
    let scenario = config.scenario(2, 1);
    assert_eq!(Config::from_scenario(&scenario), Some(config));
    faultline_lab::register();
    let world = faultline_catalog::build(&scenario).unwrap();
    let linked = |from, to| world.has_link(NodeId(from), NodeId(to));
    assert_eq!([linked(0, 1), linked(1, 2), linked(2, 3), linked(1, 3)], [false, true, true, false]);
    assert_eq!([0, 2, 3].map(|node| world.forms(NodeId(node)).len()), [1, 0, 1]);
}
