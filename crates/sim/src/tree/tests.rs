use std::collections::{BTreeMap, BTreeSet};

use faultline_model::{Cast, Duration, NodeId, Offset, Time};
use serde::Serialize;

use super::*;

fn cast() -> Cast {
    Cast::servers_and_clients(5, 1)
}

#[derive(Clone, Serialize)]
struct Entry {
    term: u64,
    command: Command,
}

#[derive(Clone, Serialize)]
enum Command {
    Noop,
    #[serde(untagged)]
    Write(String),
}

#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
struct Server {
    current_term: u64,
    voted_for: Option<NodeId>,
    votes: BTreeSet<NodeId>,
    log: Vec<Entry>,
    next_index: BTreeMap<NodeId, u64>,
    since: Time,
    lease: Option<Lease>,
}

#[derive(Clone, Serialize)]
struct Lease {
    holder: NodeId,
    length: Duration,
}

#[derive(Clone, Serialize)]
enum Node {
    Server(Server),
    Candidate(Server),
}

fn server() -> Server {
    let entry = |term, text: &str| Entry { term, command: Command::Write(text.to_owned()) };
    Server {
        current_term: 3,
        voted_for: Some(NodeId(1)),
        votes: BTreeSet::from([NodeId(1), NodeId(2)]),
        log: vec![entry(1, "x=1"), entry(2, "y=4")],
        next_index: BTreeMap::from([(NodeId(0), 3), (NodeId(2), 3)]),
        since: Time(150_000),
        lease: Some(Lease { holder: NodeId(0), length: Duration::secs(3) }),
    }
}

fn format_rows(rows: &[Row]) -> Vec<String> {
    let value = |row: &Row| {
        let runs = row.runs.iter();
        runs.map(|p| if p.highlighted { format!("<{}>", p.text) } else { p.text.clone() }).collect::<String>()
    };
    rows.iter()
        .map(|row| format!("{}{} {}", row.label, if row.changed { "*" } else { "" }, value(row)))
        .collect()
}

#[test]
fn renders_state_in_paper_notation() {
    let tree = Tree::from_value(&Node::Server(server()));
    assert_eq!(
        format_rows(&rows(None, &tree, &cast())),
        [
            "currentTerm 3",
            "votedFor S2",
            "votes {S2, S3}",
            "log [1:x=1 2:y=4]",
            "nextIndex S1 3 · S3 3",
            "since 150ms",
            "lease Lease(holder S1, length 3s)",
        ]
    );
}

#[test]
fn highlights_only_changes() {
    let before = Tree::from_value(&Node::Server(server()));
    let mut server = server();
    server.voted_for = None;
    server.votes.insert(NodeId(0));
    server.log.push(Entry { term: 3, command: Command::Noop });
    server.next_index.insert(NodeId(2), 4);
    server.next_index.insert(NodeId(4), 1);
    server.lease = Some(Lease { holder: NodeId(3), length: Duration::secs(3) });
    let now = Tree::from_value(&Node::Server(server));
    assert_eq!(
        format_rows(&rows(Some(&before), &now, &cast())),
        [
            "currentTerm 3",
            "votedFor* <none>",
            "votes* {<S1>, S2, S3}",
            "log* [1:x=1 2:y=4 <3:Noop>]",
            "nextIndex* S1 3 · <S3 4> · <S5 1>",
            "since 150ms",
            "lease* Lease(holder <S4>, length 3s)",
        ]
    );
}

#[test]
fn outline_opens_long_values_into_their_parts() {
    #[derive(Serialize)]
    struct Host {
        peer: Node,
        leases: Vec<Option<Node>>,
    }
    let host = |current_term| {
        let leases = vec![Some(Node::Server(server())), None, None, None];
        Tree::from_value(&Host { peer: Node::Candidate(Server { current_term, ..server() }), leases })
    };
    let lines = |toggled: &[String]| -> Vec<String> {
        let outline = outline(Some(&host(3)), &host(4), &cast(), toggled).into_iter();
        outline.map(|line| "  ".repeat(line.depth) + &format_rows(&[line.row])[0]).collect()
    };
    assert_eq!(
        lines(&[]),
        [
            "peer* Candidate",
            "  currentTerm* <4>",
            "  votedFor S2",
            "  votes {S2, S3}",
            "  log [1:x=1 2:y=4]",
            "  nextIndex S1 3 · S3 3",
            "  since 150ms",
            "  lease Lease(holder S1, length 3s)",
            "leases 4 items",
        ]
    );
    let toggled = lines(&["/peer".to_owned(), "/leases".to_owned()]);
    assert_eq!(toggled[..4], ["peer* <Candidate>", "leases 4 items", "  #1 Server", "    currentTerm 3"]);
}

#[test]
fn removal_marks_row_without_highlighting() {
    let before = Tree::from_value(&server());
    let mut after = server();
    after.votes.remove(&NodeId(1));
    after.log.truncate(1);
    after.next_index.clear();
    let rows = format_rows(&rows(Some(&before), &Tree::from_value(&after), &cast()));
    assert_eq!(rows[2..5], ["votes* {S3}", "log* [1:x=1]", "nextIndex* {}"]);
}

#[test]
fn renders_large_records_one_per_line() {
    #[derive(Serialize)]
    struct Peer {
        last: Time,
        count: u32,
        mean: Duration,
        suspected: bool,
    }
    #[derive(Serialize)]
    struct Monitor {
        peers: BTreeMap<NodeId, Peer>,
        removed: Vec<Peer>,
    }
    let monitor = |count: u32| {
        let peer = |count| Peer { last: Time(7_000_000), count, mean: Duration::secs(1), suspected: false };
        let peers = [(NodeId(0), peer(1)), (NodeId(1), peer(count))].into_iter().collect();
        Tree::from_value(&Monitor { peers, removed: vec![peer(1), peer(2)] })
    };
    let (before, now) = (monitor(4), monitor(5));
    let fields = |count: &str| format!("last 7s, count {count}, mean 1s, suspected false");
    assert_eq!(
        format_rows(&rows(Some(&before), &now, &cast())),
        [
            format!("peers* S1 {}\nS2 {}", fields("1"), fields("5").replace("count 5", "count <5>")),
            format!("removed [{},\n{}]", fields("1"), fields("2")),
        ]
    );
    // Scripts compare against the compact form.
    let Tree::Record(_, parts) = &now else { panic!("expected a record") };
    assert_eq!(parts[0].1.text(&cast()), "S1 7s:1:1s:false · S2 7s:5:1s:false");
}

#[test]
fn truncates_large_maps_but_keeps_changes() {
    let keys = |changed: u64| -> BTreeMap<u64, u64> {
        (1..=1_024).map(|key| (key, u64::from(key == changed))).collect()
    };
    let (before, now) = (Tree::from_value(&keys(0)), Tree::from_value(&keys(700)));
    let rows = rows(Some(&before), &now, &cast());
    let text: String = rows[0].runs.iter().map(|run| run.text.as_str()).collect();
    assert!(text.starts_with("1 0 · 2 0") && text.ends_with("10 0 · 700 1 · 1013 more"), "{text}");
    let highlighted: Vec<&str> =
        rows[0].runs.iter().filter(|run| run.highlighted).map(|run| &*run.text).collect();
    assert_eq!(highlighted, ["700 1"]);
}

#[test]
fn highlights_replaced_log_entries() {
    let log = |entries: &[(u64, &str)]| {
        let entry = |&(term, text): &(u64, &str)| Entry { term, command: Command::Write(text.to_owned()) };
        let mut server = server();
        server.log = entries.iter().map(entry).collect();
        Tree::from_value(&server)
    };
    let render_diff = |before: &[(u64, &str)], now: &[(u64, &str)]| {
        format_rows(&rows(Some(&log(before)), &log(now), &cast()))[3].clone()
    };
    assert_eq!(
        render_diff(&[(1, "a"), (2, "b"), (2, "c")], &[(1, "a"), (3, "d")]),
        "log* [1:a <3:d>]",
        "conflicting entries are truncated and replaced"
    );
    assert_eq!(
        render_diff(&[(1, "a"), (2, "b")], &[(1, "a"), (3, "b")]),
        "log* [1:a <3>:b]",
        "logs of equal length are compared pairwise"
    );
    assert_eq!(
        render_diff(&[(1, "a"), (1, "b"), (1, "c")], &[(1, "b"), (1, "c"), (1, "d")]),
        "log* [1:b 1:c <1:d>]"
    );
}

#[test]
fn adds_role_row_when_variant_name_differs() {
    let before = Tree::from_value(&Node::Server(server()));
    let now = Tree::from_value(&Node::Candidate(server()));
    let rows = format_rows(&rows(Some(&before), &now, &cast()));
    assert_eq!(rows[..2], ["role* <Candidate>", "currentTerm 3"]);
}

#[test]
fn out_of_range_numbers_become_text() {
    assert_eq!(Tree::from_value(&u64::MAX), Tree::Text("18446744073709551615".to_owned()));
    assert_eq!(Tree::from_value(&i128::MIN), Tree::Text(i128::MIN.to_string()));
    assert_eq!(Tree::from_value(&1u128), Tree::Int(1));
    assert_eq!(Tree::from_value(&Time(u64::MAX)), Tree::Time(u64::MAX));
    assert_eq!(Tree::from_value(&Offset(-20_000)), Tree::Offset(-20_000));
    assert_eq!(Tree::from_value(&0.5f64), Tree::Text("0.5".to_owned()));
}

#[test]
fn converts_every_serde_shape() {
    #[derive(Serialize)]
    struct Unit;
    #[derive(Serialize)]
    struct Pair(u8, bool);
    #[derive(Serialize)]
    struct Wrapped(u8);
    #[derive(Serialize)]
    enum Shape {
        Bare,
        One(Option<u8>),
        Two(u8, NodeId),
        Named { value: char },
    }
    let list = |items: &[Tree]| Tree::List(items.to_vec());
    assert_eq!(Tree::from_value(&(Unit, (), None::<u8>)), list(&[Tree::Null, Tree::Null, Tree::Null]));
    assert_eq!(Tree::from_value(&Pair(1, true)), list(&[Tree::Int(1), Tree::Bool(true)]));
    assert_eq!(Tree::from_value(&Some(Wrapped(4))), Tree::Int(4));
    assert_eq!(Tree::from_value(&Shape::Bare), Tree::Variant("Bare", vec![]));
    assert_eq!(Tree::from_value(&Shape::One(Some(2))), Tree::Variant("One", vec![Tree::Int(2)]));
    let two = Tree::from_value(&Shape::Two(1, NodeId(2)));
    assert_eq!(two, Tree::Variant("Two", vec![Tree::Int(1), Tree::Node(NodeId(2))]));
    assert_eq!(two.text(&cast()), "Two(1, S3)");
    let named = Tree::from_value(&Shape::Named { value: 'x' });
    assert_eq!(named, Tree::Record("Named", vec![("value", Tree::Text("x".to_owned()))]));
}

#[test]
#[should_panic = "unsupported"]
fn serialization_error_panics() {
    struct Unserializable;
    impl Serialize for Unserializable {
        fn serialize<S: serde::Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
            Err(serde::ser::Error::custom("unsupported"))
        }
    }
    Tree::from_value(&vec![Unserializable]);
}

#[test]
fn resolves_paths() {
    let (cast, tree) = (cast(), Tree::from_value(&Node::Server(server())));
    let lookup = |path: &str| tree.get(path, &cast).map(|part| part.text(&cast)).map_err(|e| e.to_string());
    assert_eq!(lookup("log.1.term"), Ok("1".to_owned()));
    assert_eq!(lookup("log.2.command"), Ok("y=4".to_owned()));
    assert_eq!(lookup("log.last.term"), Ok("2".to_owned()));
    assert_eq!(lookup("log.len"), Ok("2".to_owned()));
    assert_eq!(lookup("nextIndex.S3"), Ok("3".to_owned()));
    assert_eq!(lookup("nextindex.s3"), Ok("3".to_owned()));
    assert_eq!(lookup("nextIndex.len"), Ok("2".to_owned()));
    assert_eq!(lookup("lease.holder"), Ok("S1".to_owned()));
    assert_eq!(lookup("log.3.term"), Err("no element 3 in a list of length 2".to_owned()));
    assert_eq!(lookup("log.0"), Err("no element 0 in a list of length 2".to_owned()));
    assert_eq!(lookup("nextIndex.S2"), Err("no entry `S2` (available: S1, S3)".to_owned()));
    assert_eq!(lookup("currentTerm.x"), Err("`3` has no field `x`".to_owned()));
    let error = lookup("term").unwrap_err();
    assert!(error.contains("no field `term`") && error.contains("currentTerm, votedFor"), "{error}");
}

#[test]
fn serializes_to_plain_json() {
    #[derive(Serialize)]
    enum Reply {
        Ok,
        Value(u8),
        Pair(u8, u8),
    }
    let json = |tree: &Tree| serde_json::to_value(TreeJson(tree, &cast())).unwrap();
    assert_eq!(
        json(&Tree::from_value(&server())),
        serde_json::json!({
            "currentTerm": 3, "votedFor": "S2", "votes": ["S2", "S3"],
            "log": [{"term": 1, "command": "x=1"}, {"term": 2, "command": "y=4"}],
            "nextIndex": {"S1": 3, "S3": 3}, "since": 150_000,
            "lease": {"holder": "S1", "length": 3_000_000},
        })
    );
    let replies = Tree::from_value(&(Reply::Ok, Reply::Value(1), Reply::Pair(1, 2), ()));
    assert_eq!(json(&replies), serde_json::json!(["Ok", {"Value": 1}, {"Pair": [1, 2]}, null]));
}
