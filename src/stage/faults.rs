//! The menus of everything that can be done to a node, a message or a link.
//!
//! The available actions depend on the world's state and the lesson's fault palette. Actions that don't
//! currently apply are omitted rather than disabled.

mod entries;
mod menu;
mod request;

use faultline_model::{MsgId, NodeId};

use crate::session::Target;

pub use entries::shortcut_action;
pub use menu::{Actions, Menu, MoreMenu, example_commands, has_actions, keep_focus_on_stage, pause_while};
pub use request::{RequestForm, choice};

/// The target and position of an open menu.
#[derive(Clone, Debug, PartialEq)]
pub struct MenuAnchor {
    /// The node, message or link that the menu acts on.
    pub target: Target,
    /// Distance from the left or right edge of the stage, in pixels.
    side: Side,
    /// Distance from the top of the stage, in pixels.
    top: f64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Side {
    Left(f64),
    Right(f64),
}

/// Maximum width of a menu.
const MENU_WIDTH_PX: f64 = 250.0;

impl MenuAnchor {
    /// Places a menu `clearance` pixels from `center`: to the right if it fits on the stage, otherwise to
    /// the left, otherwise below.
    pub fn beside(target: Target, center: (f64, f64), clearance: f64, stage_width: f64) -> MenuAnchor {
        let (x, y) = center;
        if x + clearance + MENU_WIDTH_PX <= stage_width {
            MenuAnchor { target, side: Side::Left(x + clearance), top: y - 24.0 }
        } else if x - clearance - MENU_WIDTH_PX >= 0.0 {
            MenuAnchor { target, side: Side::Right(stage_width - x + clearance), top: y - 24.0 }
        } else {
            MenuAnchor { target, side: Side::Left(x - MENU_WIDTH_PX / 2.0), top: y + clearance }
        }
    }

    /// Returns the inline CSS that positions a menu `height` pixels tall within the stage.
    fn style(&self, height: usize) -> String {
        let (edge, x) = match self.side {
            Side::Left(x) => ("left", x),
            Side::Right(x) => ("right", x),
        };
        let top = self.top;
        format!(
            "{edge}: clamp(4px, {x:.0}px, max(4px, 100% - {MENU_WIDTH_PX}px)); \
             top: clamp(4px, {top:.0}px, max(4px, 100% - {height}px))"
        )
    }
}

/// Returns the DOM id of the element for `target`, or an empty string if it has no element.
pub fn target_id(target: &Target) -> String {
    match target {
        Target::Node(node) => format!("node-{}", node.0),
        Target::Msg(msg) => format!("msg-{}", msg.0),
        Target::Link(from, to) => format!("link-{}-{}", from.0, to.0),
        Target::Event(event) => format!("event-{event}"),
        Target::Kind(_) => String::new(),
    }
}

/// Parses the DOM id of a node, message or link. This is the inverse of [`target_id`].
pub fn parse_target_id(id: &str) -> Option<Target> {
    let mut parts = id.split('-');
    let kind = parts.next()?;
    let mut next_number = || parts.next()?.parse::<u32>().ok();
    let node = |number: u32| u16::try_from(number).ok().map(NodeId);
    match kind {
        "node" => Some(Target::Node(node(next_number()?)?)),
        "msg" => Some(Target::Msg(MsgId(next_number()?))),
        "link" => Some(Target::Link(node(next_number()?)?, node(next_number()?)?)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn target_ids_round_trip() {
        for target in [Target::Node(NodeId(3)), Target::Msg(MsgId(17)), Target::Link(NodeId(0), NodeId(12))] {
            assert_eq!(parse_target_id(&target_id(&target)), Some(target));
        }
        assert_eq!(parse_target_id("node-99999999"), None);
        assert_eq!(parse_target_id("inspector-tab-state"), None);
    }

    #[test]
    fn menu_opens_on_the_side_with_room() {
        let side_at = |x| MenuAnchor::beside(Target::Node(NodeId(0)), (x, 200.0), 46.0, 700.0).side;
        assert_eq!(side_at(100.0), Side::Left(146.0));
        assert_eq!(side_at(600.0), Side::Right(146.0));
        let narrow = MenuAnchor::beside(Target::Node(NodeId(0)), (180.0, 200.0), 46.0, 360.0);
        assert_eq!(narrow.top, 246.0);
    }
}
