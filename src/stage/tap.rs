//! What a tap on the stage does by itself, and which message it is meant for.

use faultline_chunk::chunk;
use faultline_sim::{InFlightMessage, NodeView};

use super::StageContext;
use super::geometry::Point;
use crate::session::Target;
use crate::ui::*;
use crate::widgets::when_fetched;

chunk! { extras: fn opener() -> fn(StageContext, Target, Point, f64) { StageContext::open } }

impl StageContext {
    /// A tap on `target`, which reaches `clear` pixels around a point of the stage: does what the lesson says, or else
    /// opens its menu. Lessons begin with the former, so only the menu waits for a chunk.
    pub fn tap(self, target: Target, at: Point, clear: f64) {
        if !self.asks(&target) {
            when_fetched(opener, move |open| open(self, target, at, clear));
        }
    }

    /// A tap on a node asks it for what the lesson says, if it takes that; whether it does.
    fn asks(self, target: &Target) -> bool {
        let (true, &Target::Node(node)) = (self.plain.get_untracked(), target) else { return false };
        let view = untrack(|| self.session.node(node));
        let action =
            view.and_then(|view| self.session.config.with_untracked(|staging| staging.tap_action(&view)));
        let asks = action.is_some();
        if let Some(action) = action {
            self.touched.set(true);
            self.session.act_or_warn(action);
            // Where no time is told each may be asked before anything comes of it.
            if untrack(|| self.streams()) {
                self.session.auto_resume();
            }
        }
        asks
    }

    /// Whether a tap on a node asks it for something; subscribes.
    pub fn takes(self, view: &NodeView) -> bool {
        self.session.config.with(|staging| staging.tap_action(view).is_some())
    }

    /// Whether messages are dots in a stream; subscribes.
    pub fn streams(self) -> bool {
        self.plain.get() && self.session.config.with(|staging| staging.labels.is_streaming())
    }

    /// The message that a press at a point is meant for, within a finger's width.
    pub fn message_near(self, at: Point) -> Option<Target> {
        const FINGER_PX: f64 = 44.0;
        let reach = FINGER_PX / self.scale.get_untracked();
        let time = self.session.display_time.get_untracked();
        let far = |flight: &InFlightMessage| {
            let lane =
                self.geometry.with_untracked(|it| it.lane(flight.from.node.index(), flight.to.node.index()));
            let here = lane.at(self.ways.share(flight, time));
            Point { y: here.y + self.cards.aside(flight.msg_id, time), ..here }.distance(at)
        };
        self.session.snapshot().with_untracked(|moment| {
            let near = moment.view.in_flight.iter().map(|flight| (far(flight), flight.msg_id));
            let nearest = near.filter(|(far, _)| *far <= reach).min_by(|a, b| a.0.total_cmp(&b.0));
            nearest.map(|(_, msg)| Target::Msg(msg))
        })
    }
}
