//! The chart renderer, and the placement of bars in timelines.
//!
//! The inspector, lessons and experiments each describe their chart as a [`Plot`], which `style/plot.css` styles.
//! Only lazily loaded views use this module, which keeps it out of a lesson's first download.

mod layout;
mod path;
mod render;
mod table;
mod track;

pub use faultline_scene::Scale;
pub use layout::{Domain, Layout, Margins, Mark};
pub use render::{Axes, Axis, Plot, Series, Style, legend};
pub use table::{Table, Toolbar};
pub use track::{Extent, Track};
