//! The appearance of servers and messages.

use faultline_model::prelude::*;

use super::{Msg, Server};

impl ProtocolDisplay for Server {
    type DisplayState = ();

    fn summary(&self, _: &Self::Params, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary::new("server", Body::Server, Hue::Blue).cell("informed", self.informed)
    }

    fn label(Msg::News: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::new("news", "", Hue::Blue)
    }
}
