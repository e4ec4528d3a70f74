//! The chart renderer, the waterfall of a trace and the interval diagram of a history.
//!
//! The inspector, lessons and experiments each describe their chart as a [`Plot`], which `style/plot.css` styles.
//! Only lazily loaded views use this module, which keeps it out of a lesson's first download.

mod intervals;
mod layout;
mod path;
mod render;
mod table;
mod track;
mod waterfall;

pub use faultline_scene::Scale;
pub use intervals::{Interval, IntervalStatus, interval_diagram};
pub use layout::{Domain, Layout, Margins, Mark};
pub use render::{Axes, Axis, Plot, Series, Style, legend};
pub use table::{Table, series_table};
pub use track::{Extent, Track};
pub use waterfall::{SpanBar, waterfall};
