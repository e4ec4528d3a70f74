//! Tests for request processing: the inbox of a busy node, and replies delayed by work.

use faultline_model::NoParams;
use faultline_model::prelude::*;
use faultline_sim::{Action, AnyWorld, Event, EventKind, Setup, World};

rules! {
    SERVE = "serve", "processes the request and replies", "none";
    NOTE = "note", "records the response", "none";
}

operations! {
    pub enum Op for "client" {
        Ask(number: u64) = "ask {number}", "ask 9";
    }
}

/// A client that records its responses, or a server that works on each request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Service {
    responses: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum Msg {
    Request(u64),
    Response(u64),
}

const WORK: Duration = Duration::millis(10);

impl Protocol for Service {
    type Msg = Msg;
    type Timer = Never;
    type Op = Op;
    type Ret = Response<bool>;
    type Durable = ();
    type Ghost = ();
    type Params = NoParams;

    const METADATA: Metadata = Metadata {
        slug: "service",
        name: "Service",
        claim: "serves",
        source: "none",
        default_servers: 1,
        rules: RULES,
    };

    fn cast(_: &NoParams, servers: usize) -> Cast {
        Cast::servers_and_clients(servers, 1)
    }
    fn environment() -> Environment {
        Environment { latency: Latency::Constant(Duration::millis(1)), fifo: true, ..Environment::default() }
    }
    fn boot(_: Option<()>, _: &mut Cx<'_, Self>) -> Service {
        Service { responses: vec![] }
    }
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Self>) {
        match msg {
            Msg::Request(number) => {
                cx.because(SERVE);
                cx.work(WORK);
                cx.send(from, Msg::Response(number));
            }
            Msg::Response(number) => {
                cx.because(NOTE);
                self.responses.push(number);
            }
        }
    }
    fn on_request(&mut self, id: OpId, Op::Ask(number): Op, cx: &mut Cx<'_, Self>) {
        cx.send(NodeId(0), Msg::Request(number));
        cx.reply(id, Response::Done(true));
    }
    fn properties() -> Vec<Property<Self>> {
        vec![]
    }
}

impl ProtocolDisplay for Service {
    type DisplayState = ();

    fn summary(&self, _: &NoParams, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary::default()
    }

    fn label(_: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::default()
    }
}

const SERVER: NodeId = NodeId(0);
const CLIENT: NodeId = NodeId(1);

fn new_world() -> World<Service> {
    World::new(Setup {
        cast: Service::cast(&NoParams {}, 1),
        params: NoParams {},
        environment: Service::environment(),
        seed: 1,
    })
}

/// Issues all requests simultaneously, runs to completion, and returns the final world and the events.
fn serve_all(requests: &[u64]) -> (World<Service>, Vec<Event>) {
    let mut world = new_world();
    for number in requests {
        world.apply(&Action::Invoke(CLIENT, format!("ask {number}"))).expect("the client accepts operations");
    }
    let events = std::iter::from_fn(|| world.step()).collect();
    (world, events)
}

fn responses(world: &World<Service>) -> &[u64] {
    &world.state(CLIENT).responses
}

fn completion_times_ms(events: &[Event]) -> Vec<u64> {
    events
        .iter()
        .filter(|event| event.kind == EventKind::JobFinished)
        .map(|event| event.at.0 / 1_000)
        .collect()
}

#[test]
fn busy_node_serves_requests_in_order_of_arrival() {
    let (world, events) = serve_all(&[3, 1, 2]);
    assert_eq!(completion_times_ms(&events), [11, 21, 31]);
    assert_eq!(responses(&world), [3, 1, 2]);
    assert_eq!(world.now(), Time(32_000));
}

#[test]
fn crash_loses_running_and_queued_requests() {
    let mut world = new_world();
    for number in [1, 2] {
        world.apply(&Action::Invoke(CLIENT, format!("ask {number}"))).unwrap();
    }
    while world.view().nodes[0].inbox_len == 0 {
        world.step().expect("the second request should be queued");
    }
    world.apply(&Action::Crash(SERVER)).unwrap();
    while world.step().is_some() {}
    assert!(responses(&world).is_empty());
}

/// A search explores events in any order, so finishing work must be an explicit action.
#[test]
fn finishing_work_is_an_action_in_search() {
    let world = new_world();
    let mut world = world.fork_for_search();
    world.apply(&Action::Invoke(CLIENT, "ask 1".to_owned())).unwrap();
    let mut kinds = vec![];
    while let Some(action) = world.enabled().into_iter().next() {
        kinds.push(world.apply(&action).unwrap().kind);
    }
    assert_eq!(kinds, [EventKind::Delivered, EventKind::JobFinished, EventKind::Delivered]);
}
