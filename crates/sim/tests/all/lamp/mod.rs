//! A deterministic test protocol: two blinking lamps, with roles, a violated property and an operation.

use faultline_model::NoParams;
use faultline_model::prelude::*;
use faultline_sim::{Scenario, Setup, Timeline, World};

faultline_model::rules! {
    FLIP = "flip", "toggles the lamp", "none";
}

/// A lamp that notifies its peer whenever it toggles. A toggles every 10 ms and B every 15 ms.
#[derive(Clone, Debug, Hash, Serialize)]
pub struct Lamp {
    lit: bool,
    since: Time,
    log: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Flipped,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Flip,
}

operations! {
    pub enum Op for "lamp" {
        Ask = "ask", "ask";
    }
}

impl Lamp {
    fn set_flip_timer(cx: &mut Cx<'_, Lamp>) {
        let period = if cx.me() == NodeId(0) { 10 } else { 15 };
        cx.set_timer(Timer::Flip, Duration::millis(period));
    }
}

fn never_both(global: &GlobalState<'_, Lamp>) -> Verdict {
    let lit: Vec<NodeId> = global.live_nodes().filter(|(_, lamp)| lamp.lit).map(|(node, _)| node).collect();
    if lit.len() < 2 { Ok(()) } else { violation("A and B are lit", &lit) }
}

impl Protocol for Lamp {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<bool>;
    type Durable = ();
    type Ghost = ();
    type Params = NoParams;
    const METADATA: Metadata = Metadata {
        slug: "lamp",
        name: "Lamp",
        claim: "shines",
        source: "none",
        default_servers: 2,
        rules: RULES,
    };

    fn cast(_: &NoParams, _: usize) -> Cast {
        Cast::default().with_node("A", "lamp").with_node("B", "lamp")
    }
    fn boot(_: Option<()>, cx: &mut Cx<'_, Self>) -> Lamp {
        Lamp::set_flip_timer(cx);
        Lamp { lit: false, since: Time::ZERO, log: vec![] }
    }
    fn on_message(&mut self, _: NodeId, _: Msg, cx: &mut Cx<'_, Self>) {
        self.log.push(cx.time_of_day().0 / 1_000);
    }
    fn on_timer(&mut self, _: Timer, cx: &mut Cx<'_, Self>) {
        cx.because(FLIP);
        self.lit = !self.lit;
        self.since = cx.time_of_day();
        cx.broadcast(&Msg::Flipped);
        Lamp::set_flip_timer(cx);
    }
    fn on_request(&mut self, id: OpId, _: Op, cx: &mut Cx<'_, Self>) {
        if self.lit {
            cx.reply(id, Response::Done(true));
        }
    }
    fn properties() -> Vec<Property<Self>> {
        vec![
            Property::always("never-both", "Never both", "none", never_both),
            Property::sometimes("one-at-most", "Never both", "none", never_both),
        ]
    }
}

impl ProtocolDisplay for Lamp {
    type DisplayState = ();

    fn summary(&self, _: &NoParams, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary { role: (if self.lit { "lit" } else { "dark" }).to_owned(), ..NodeSummary::default() }
    }

    fn label(_: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel { verb: "flipped".to_owned(), ..MessageLabel::default() }
    }
}

/// Returns a new timeline for the two lamps.
pub fn lamps() -> Timeline {
    let environment =
        Environment { latency: Latency::Constant(Duration::millis(2)), ..Environment::default() };
    let setup =
        Setup::<Lamp> { cast: Lamp::cast(&NoParams {}, 2), params: NoParams {}, environment, seed: 1 };
    let scenario = Scenario { protocol: "lamp".to_owned(), ..Scenario::default() };
    Timeline::new(scenario, Box::new(World::<Lamp>::new(setup)))
}
