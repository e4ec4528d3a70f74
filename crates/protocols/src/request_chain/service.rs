//! The user service and the photo services.

use faultline_model::prelude::*;

use super::{
    ByteOrder, Ctx, Field, LIKES, MOVE, Msg, QUERY_DATABASE, REPLY, Ret, SEND_ORIGINAL, STALE_ADDRESS, Timer,
    UNEXPECTED, UPGRADE,
};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Service {
    pub moved: bool,
    /// Whether this service encodes numbers as little-endian.
    pub little_endian: bool,
}

impl Service {
    pub(super) fn boot(cx: &mut Ctx<'_>) -> Service {
        if cx.role() == "photo service" && cx.params().move_after > Duration::ZERO {
            cx.set_timer(Timer::Move, cx.params().move_after);
        }
        let little_endian = cx.role() == "user service" && cx.params().byte_order == ByteOrder::Mixed;
        Service { moved: false, little_endian }
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Call { page, .. } | Msg::BatchCall { page, .. } if self.moved => {
                cx.because(STALE_ADDRESS);
                cx.send(from, Msg::Gone(page));
            }
            // Only the first call to each service queries the database. Photos are stored locally.
            Msg::Call { page, number } | Msg::BatchCall { page, number }
                if cx.params().extra_nodes && (number <= 1 || cx.params().batching) =>
            {
                cx.because(QUERY_DATABASE);
                cx.send(cx.cast().node_with_role("database"), Msg::Find { page, number });
            }
            Msg::Call { page, number } | Msg::BatchCall { page, number } | Msg::Found { page, number } => {
                self.reply(page, number, cx);
            }
            _ => cx.because(UNEXPECTED),
        }
    }

    fn reply(&self, page: OpId, number: u64, cx: &mut Ctx<'_>) {
        cx.because(if number == 0 { REPLY } else { SEND_ORIGINAL });
        let is_batch = number > 0 && cx.params().batching;
        let photo_count = if is_batch { number } else { number.min(1) };
        let bytes = u32::try_from(photo_count.saturating_mul(cx.params().photo_size)).unwrap_or(u32::MAX);
        let field = match cx.params().byte_order {
            ByteOrder::Mirrored if cx.role() == "user service" => Field::mirrored(LIKES),
            _ => Field::encode(LIKES, self.little_endian),
        };
        let reply = if is_batch {
            Msg::BatchReply { page, number, field, bytes }
        } else {
            Msg::Reply { page, number, field, bytes }
        };
        cx.send(cx.cast().node_with_role("gateway"), reply);
    }

    pub(super) fn upgrade(&mut self, cx: &mut Ctx<'_>) -> Ret {
        cx.because(UPGRADE);
        self.little_endian = true;
        Ret::Done
    }

    pub(super) fn relocate(&mut self, cx: &mut Ctx<'_>) {
        cx.because(MOVE);
        self.moved = true;
        if cx.params().extra_nodes {
            cx.send(
                cx.cast().node_with_role("database"),
                Msg::Register(cx.cast().node_with_role("new photo service")),
            );
        }
    }
}
