//! __title__ (Author, *Title*, Venue Year).
//!
//! This skeleton is a best-effort broadcast. Name messages, fields and rules as your paper does. If it has several
//! roles, give each a type and a file, as `chain_replication` does.

mod display;
mod properties;

use faultline_model::NoParams;
use faultline_model::prelude::*;

rules! {
    ANNOUNCE = "announce", "sends the news to every other server", "Author Year §1";
    LEARN = "learn", "learns the news", "Author Year §1";
}

operations! {
    pub enum Op for "server" {
        Announce = "announce", "announce";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// The announcement.
    News,
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Server {
    informed: bool,
}

impl Protocol for Server {
    type Msg = Msg;
    type Timer = Never;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    type Ghost = ();
    type Params = NoParams;

    const METADATA: Metadata = Metadata {
        slug: "__slug__",
        name: "__title__",
        claim: "State the protocol's guarantee in one line.",
        source: "Author: Title. Venue, year.",
        default_servers: 3,
        rules: RULES,
    };

    fn boot(_: Option<()>, _: &mut Cx<'_, Self>) -> Self {
        Server::default()
    }

    fn on_request(&mut self, id: OpId, Op::Announce: Op, cx: &mut Cx<'_, Self>) {
        cx.because(ANNOUNCE);
        self.informed = true;
        cx.broadcast(&Msg::News);
        cx.reply(id, Response::Done("ok".into()));
    }

    fn on_message(&mut self, _: NodeId, Msg::News: Msg, cx: &mut Cx<'_, Self>) {
        cx.because(LEARN);
        self.informed = true;
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
    }
}
