//! The space-time diagram, which draws each node as a lane and each message as an arrow between lanes.
//!
//! [`trace`], [`geometry`], [`drawing`], [`aggregate`], [`cones`] and [`axis`] are pure data and arithmetic.
//! The other modules connect them to the session. Rendering cost depends on the visible window, not on the
//! length of the run: sparse windows use SVG, dense ones use a canvas, and very dense ones show only counts.

mod aggregate;
mod axis;
mod bands;
mod canvas;
mod chain;
mod clocks;
mod conditions;
mod cones;
mod controls;
mod diagram;
mod drawing;
mod event_buttons;
mod geometry;
mod gestures;
mod happened_before;
mod hit_test;
mod labels;
mod lanes;
mod model;
mod palette;
mod sequence;
mod state;
mod svg;
mod trace;
mod viewport;

use std::rc::Rc;

pub use diagram::Diagram;
pub use drawing::Drawing;
use faultline_chunk::chunk;
pub use geometry::Frame;
pub use model::DiagramModel;
pub use state::RunKind;
pub use state::gutter_width;

use crate::ui::widgets::LazyPane;
use crate::ui::*;

chunk! { panes: pub fn load_diagram() -> LazyPane { Rc::new(|| view! { <Diagram/> }) } }
