//! Hand-made scenes that resemble those of the lessons.

use faultline_model::{
    Bar, Body, Card, Figure, Graph, GraphEdge, Hue, Lane, Lanes, LogColumns, LogRow, LogSlot, Logs, MsgId,
    Network, NodeId, Prominence, Ring, RingArrow, RingKey, RingMember, Tally, TallyAnswer, TallyCell,
    TallyRound, Time, Vertex,
};
use faultline_scene::{
    Arrangement, Banner, Face, Link, Message, Node, Note, Queue, Row, Scene, Staging, Tone, Travel, Value,
};

pub fn node(id: u16, group: &'static str, name: &str, body: Body, status: &str, rows: Vec<Row>) -> Node {
    Node {
        id: NodeId(id),
        key: name.to_owned(),
        spoken_name: name.to_owned(),
        group,
        is_client: group == "client",
        name: name.to_owned(),
        body,
        face: Face::Fine,
        hue: [Hue::Blue, Hue::Violet, Hue::Teal][group.len() % 3],
        status: status.to_owned(),
        is_leader: status.starts_with("leader"),
        screen: None,
        holds_lock: false,
        tokens: None,
        timer: None,
        dial: None,
        clock_badge: String::new(),
        takes_tools: false,
        outline: Tone::Neutral,
        tappable: false,
        rows,
        queue: None,
        pointers: vec![],
        description: name.to_owned(),
    }
}

pub fn text(label: &str, text: &str) -> Row {
    Row { label: label.to_owned(), value: Value::Text(text.to_owned()), place: None }
}

pub fn chips(label: &str, values: &[&str]) -> Row {
    Row {
        place: None,
        label: label.to_owned(),
        value: Value::Chips(values.iter().map(|value| Card::value(value)).collect()),
    }
}

/// Adds a message that is `percent` of the way at time 100, and its link.
pub fn send(scene: &mut Scene, from: u16, to: u16, label: &str, percent: u64) {
    let (from, to) = (NodeId(from), NodeId(to));
    let ends = [from.min(to), from.max(to)];
    if !scene.links.iter().any(|link| link.ends == ends) {
        scene.links.push(Link {
            ends,
            exists: [true; 2],
            cut: [false; 2],
            faults: String::new(),
            is_pinned: false,
            tappable: false,
        });
    }
    scene.time = Time(100);
    scene.messages.push(Message {
        id: MsgId(scene.messages.len() as u32),
        from,
        to,
        label: label.to_owned(),
        kind: label.split(' ').next().unwrap_or_default().to_owned(),
        hue: [Hue::Pink, Hue::Blue, Hue::Amber][label.len() % 3],
        value: None,
        is_reply: from > to,
        prominence: Prominence::Envelope,
        travel: Travel::Moving(Time(100 - percent), Time(200 - percent), 1.0),
        tappable: scene.paused,
        description: label.to_owned(),
    });
}

pub fn note(node: u16, text: &str) -> Note {
    Note { node: NodeId(node), to: None, text: text.to_owned() }
}

fn banner(tone: Tone, number: &str, text: &str) -> Option<Banner> {
    Some(Banner {
        tone,
        number: number.to_owned(),
        text: text.to_owned(),
        is_final: tone != Tone::Neutral,
        ..Banner::default()
    })
}

fn staged(arrangement: Arrangement, scene: Scene) -> (Staging, Scene) {
    (Staging { arrangement, ..Staging::default() }, scene)
}

pub fn herd() -> (Staging, Scene) {
    let database = Node {
        face: Face::Overloaded,
        outline: Tone::Bad,
        queue: Some(Queue { label: "queued".to_owned(), len: 16, expired: 0, is_lifo: false, hues: vec![] }),
        ..node(2, "database", "Database", Body::Database, "overloaded", vec![chips("score", &["1–0"])])
    };
    let mut scene = Scene {
        nodes: vec![
            node(0, "client", "Fans", Body::Crowd, "waiting", vec![text("asking", "20/s")]),
            node(1, "caches", "Cache", Body::Cache, "miss", vec![chips("score", &["expired"])]),
            database,
        ],
        banner: banner(Tone::Bad, "21", "identical queries hit the database"),
        notes: vec![note(2, "You’re all asking the same thing!")],
        dots: true,
        ..Scene::default()
    };
    for percent in [15, 40, 60, 90] {
        send(&mut scene, 0, 1, "request", percent);
        send(&mut scene, 1, 2, "query", percent);
    }
    staged(Arrangement::Tiers(vec![]), scene)
}

pub fn pair() -> (Staging, Scene) {
    let mut scene = Scene {
        nodes: vec![
            node(0, "phone", "Ana", Body::Ana, "waiting", vec![chips("sent", &["#1", "#2"])]),
            node(1, "phone", "Bo", Body::Bo, "", vec![chips("inbox", &["Lunch?", "At noon"])]),
        ],
        banner: banner(Tone::Neutral, "2", "messages delivered"),
        notes: vec![note(0, "No reply. Did Bo get my message, or not?")],
        ..Scene::default()
    };
    send(&mut scene, 0, 1, "#3 Bring cake", 40);
    staged(Arrangement::Pair, scene)
}

pub fn raft() -> (Staging, Scene) {
    let entry = |text: &str, term: u64| {
        Some(Card::new(text).tag(format!("term {term}")).epoch(term).solid(text == "tea"))
    };
    let row = |node: u16, last: Option<Card>, erased: Option<&str>| LogRow {
        node: NodeId(node),
        slots: vec![
            LogSlot::new(entry("tea", 1)),
            LogSlot { entry: last, erased: erased.map(str::to_owned) },
        ],
    };
    let mut scene = Scene {
        nodes: vec![
            Node {
                face: Face::Crashed,
                hue: Hue::Gray,
                ..node(0, "server", "S1", Body::Server, "crashed", vec![])
            },
            node(1, "server", "S2", Body::Server, "leader · term 4", vec![]),
            node(2, "server", "S3", Body::Server, "follower · term 4", vec![]),
        ],
        figure: Some(Figure::Logs(Logs {
            columns: LogColumns::Numbered("index".to_owned()),
            rows: vec![
                row(0, entry("milk", 1), None),
                row(1, entry("eggs", 2), None),
                row(2, entry("eggs", 2), Some("milk")),
            ],
            ..Logs::default()
        })),
        banner: banner(Tone::Warn, "", "Milk was on a majority and still got overwritten"),
        notes: vec![note(2, "S2’s last entry has a later term, so I voted yes.")],
        ..Scene::default()
    };
    send(&mut scene, 1, 2, "Append eggs", 50);
    send(&mut scene, 0, 2, "Append milk", 30);
    staged(Arrangement::Ring, scene)
}

pub fn paxos() -> (Staging, Scene) {
    let proposer = |id: u16, value: &str| {
        node(
            id,
            "client",
            &format!("Proposer {}", id + 1),
            Body::Laptop,
            "",
            vec![chips("ballot 1", &[value])],
        )
    };
    let acceptor = |id: u16| node(id, "acceptor", &format!("Acceptor {}", id - 1), Body::Server, "", vec![]);
    let ballot = |label: &str, value: &str, answers: [Option<TallyAnswer>; 3], result: &str| TallyRound {
        label: label.to_owned(),
        value: Some(Card::value(value)),
        cells: answers.map(|answer| TallyCell { answer, ..TallyCell::default() }).to_vec(),
        result: result.to_owned(),
        tone: Tone::Neutral,
    };
    let rounds = vec![
        ballot(
            "ballot 1",
            "pink",
            [TallyAnswer::Promised, TallyAnswer::Rejected, TallyAnswer::Closed].map(Some),
            "",
        ),
        ballot("ballot 2", "blue", [None, Some(TallyAnswer::Voted), Some(TallyAnswer::Voted)], "chosen"),
    ];
    let mut scene = Scene {
        nodes: vec![proposer(0, "pink"), proposer(1, "blue"), acceptor(2), acceptor(3), acceptor(4)],
        figure: Some(Figure::Tally(Tally { needed: Some(2), voters: (2..5).map(NodeId).collect(), rounds })),
        banner: banner(Tone::Neutral, "1", "value chosen"),
        paused: true,
        ..Scene::default()
    };
    for (from, to) in [(0, 2), (0, 3), (1, 3), (1, 4)] {
        send(&mut scene, from, to, if from == 0 { "Accept 1 · pink" } else { "Prepare 2" }, 0);
    }
    staged(Arrangement::Tiers(vec![]), scene)
}

/// Returns four workers without cards, 50 s into a job. The last is still running its first task.
pub fn straggler() -> (Staging, Scene) {
    const SECOND: u64 = 1_000_000;
    let task = |number: u64, start: u64, end: Option<u64>| Bar {
        start: start * SECOND,
        end: end.map(|end| end * SECOND),
        card: Card::new(number).detail(format!("map task {number}")).hue(Hue::Blue).solid(end.is_some()),
    };
    let lane = |id: u16| Lane {
        node: Some(NodeId(id)),
        label: format!("Worker {}", id + 1),
        bars: match u64::from(id) {
            3 => vec![task(4, 0, None)],
            id => (0..3).map(|round| task(round * 4 + id + 1, round * 10, Some(round * 10 + 10))).collect(),
        },
        pins: vec![],
    };
    let key = vec![Card::new("finished").hue(Hue::Blue).solid(true), Card::new("running").hue(Hue::Blue)];
    let scene = Scene {
        time: Time(50 * SECOND),
        row_heads: (0..4).map(|id| node(id, "worker", "", Body::Worker, "idle", vec![])).collect(),
        figure: Some(Figure::Lanes(Lanes { lanes: (0..4).map(lane).collect(), key, ..Lanes::default() })),
        banner: banner(Tone::Neutral, "9", "of 10 tasks have finished"),
        ..Scene::default()
    };
    staged(Arrangement::Ring, scene)
}

/// Returns two users above a graph in which each one's transaction depends on the other's.
pub fn cycle() -> (Staging, Scene) {
    let vertex = |column, name: &str| Vertex { column, half_row: 0, card: Card::value(name).tag("off call") };
    let edge = |from, to, label: &str| GraphEdge { from, to, label: label.to_owned(), hue: Some(Hue::Red) };
    let graph = Graph {
        title: "Dependencies".to_owned(),
        vertices: vec![vertex(0, "Ana"), vertex(1, "Bo")],
        edges: vec![edge(0, 1, "saw Bo on call"), edge(1, 0, "saw Ana on call")],
        ..Graph::default()
    };
    let (staging, scene) = pair();
    (staging, Scene { figure: Some(Figure::Graph(graph)), notes: vec![], ..scene })
}

/// Returns a ring of servers in which the first sends a message to each of the next four.
pub fn cluster(servers: u16) -> (Staging, Scene) {
    let server = |id: u16| {
        let status = if id == 0 { "leader · term 3" } else { "follower · term 3" };
        node(id, "server", &format!("S{}", id + 1), Body::Server, status, vec![])
    };
    let mut scene = Scene { nodes: (0..servers).map(server).collect(), ..Scene::default() };
    (1..servers.min(5)).for_each(|to| send(&mut scene, 0, to, "Heartbeat", 55));
    staged(Arrangement::Ring, scene)
}

fn hosted(names: impl Iterator<Item = String>, figure: Figure) -> (Staging, Scene) {
    let nodes: Vec<Node> =
        names.zip(0..).map(|(name, id)| node(id, "server", &name, Body::Server, "", vec![])).collect();
    let (hosted, banner) =
        (nodes.iter().map(|node| node.id).collect(), banner(Tone::Good, "12", "keys moved"));
    staged(Arrangement::Ring, Scene { nodes, hosted, figure: Some(figure), banner, ..Scene::default() })
}

fn member(id: usize, tokens: Vec<u64>, hue: Hue, label: &str) -> RingMember {
    let (node, label) = (NodeId(id as u16), label.to_owned());
    RingMember { node, tokens, hue, label, is_highlighted: false, move_operation: Some("place") }
}

/// Returns a ring of 1,000 positions with a server at each of up to five `tokens`, and one more beside it.
pub fn hash_ring(tokens: &[u64], keys: u64) -> (Staging, Scene) {
    const HUES: [Hue; 6] = [Hue::Blue, Hue::Teal, Hue::Amber, Hue::Violet, Hue::Pink, Hue::Green];
    let server = |id: usize| member(id, tokens.get(id).copied().into_iter().collect(), HUES[id], "15 keys");
    let key = |index: u64| {
        let position = (index * index * 7_919 + index * 613) % 997;
        let owner = tokens.iter().position(|token| *token >= position).unwrap_or(0);
        RingKey { position, hue: HUES[owner], is_marked: owner == 1, ..RingKey::default() }
    };
    let ring = Ring {
        size: 1_000,
        members: (0..=tokens.len()).map(server).collect(),
        keys: (0..keys).map(key).collect(),
        caption: "Each key belongs to the next server clockwise".to_owned(),
        ..Ring::default()
    };
    hosted(('A'..).take(tokens.len() + 1).map(String::from), Figure::Ring(ring))
}

/// Returns five servers with 100 virtual nodes each, and their loads.
pub fn virtual_nodes() -> (Staging, Scene) {
    let (staging, mut scene) = hash_ring(&[100, 400, 650, 850], 10_000);
    if let Some(Figure::Ring(ring)) = &mut scene.figure {
        for (member, id) in ring.members.iter_mut().zip(1_u64..) {
            member.tokens = (1..=100).map(|index| (id * 211 + index * index * id * 37) % 1_000).collect();
            member.label.clear();
            ring.bars.push((Card::new(id).hue(member.hue).tag("2,140"), 1_800 + id * 90));
        }
    }
    (staging, scene)
}

/// Returns the ten nodes of the Chord paper's example, with a lookup for key 54.
pub fn chord() -> (Staging, Scene) {
    const IDS: [u64; 10] = [1, 8, 14, 21, 32, 38, 42, 48, 51, 56];
    let (finger, hop) =
        (Card::new("finger").hue(Hue::Slate), Card::new("lookup").hue(Hue::Amber).solid(true));
    let arrow = |from, to, card: &Card, text: &str| RingArrow {
        from,
        to,
        card: Card { text: text.to_owned(), ..card.clone() },
    };
    let ring = Ring {
        size: 64,
        members: IDS.iter().enumerate().map(|(id, token)| member(id, vec![*token], Hue::Blue, "")).collect(),
        keys: vec![RingKey {
            copies: vec![],
            position: 54,
            hue: Hue::Pink,
            is_marked: true,
            label: "key 54".to_owned(),
        }],
        arrows: vec![
            arrow(8, 14, &finger, "+4"),
            arrow(8, 21, &finger, "+8"),
            arrow(8, 32, &finger, "+16"),
            arrow(8, 42, &hop, ""),
            arrow(42, 51, &hop, ""),
            arrow(51, 56, &hop, ""),
        ],
        key: vec![finger, hop],
        ..Ring::default()
    };
    hosted(IDS.iter().map(|id| format!("N{id}")), Figure::Ring(ring))
}

/// Returns an overlay in which each peer has about four links, and a query has traveled one hop.
pub fn overlay(peers: u16) -> (Staging, Scene) {
    let (asked, idle) = (Card::new("asked").hue(Hue::Amber).solid(true), Card::new("not asked"));
    let ends = (0..peers).flat_map(|id| [[id, (id + 1) % peers], [id, (id * id * 3 + id * 7 + 11) % peers]]);
    let links: Vec<_> = ends.map(|ends| (ends, ends.contains(&0).then_some(Hue::Amber))).collect();
    let peer = |id: u16| {
        let style =
            if links.iter().any(|(ends, hue)| hue.is_some() && ends.contains(&id)) { &asked } else { &idle };
        (NodeId(id), Card { text: if id == 0 { "Ana".to_owned() } else { String::new() }, ..style.clone() })
    };
    let network = Network {
        nodes: (0..peers).map(peer).collect(),
        links,
        reach: 1,
        key: vec![asked, idle],
        ..Network::default()
    };
    hosted((0..peers).map(|id| format!("P{id}")), Figure::Network(network))
}

pub fn all() -> Vec<(&'static str, (Staging, Scene))> {
    vec![
        ("herd", herd()),
        ("pair", pair()),
        ("raft", raft()),
        ("paxos", paxos()),
        ("straggler", straggler()),
        ("cycle", cycle()),
        ("hash ring", hash_ring(&[100, 400, 650, 850], 60)),
        ("virtual nodes", virtual_nodes()),
        ("chord", chord()),
        ("overlay", overlay(64)),
        ("five servers", cluster(5)),
        ("a dozen servers", cluster(12)),
        ("64 servers", cluster(64)),
        ("1,000 servers", cluster(1_000)),
    ]
}
