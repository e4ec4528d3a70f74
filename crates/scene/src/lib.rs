//! The stage as a value.
//!
//! A picture is made in four pure steps, so that tests and the command line see exactly what a learner sees:
//!
//! 1. [`describe`] turns a world's view into a [`Scene`]: what is on the stage, with no pixels.
//! 2. [`Requirements::include`] collects the largest extent of everything over a run's scenes, and [`plan`]
//!    turns that into a [`Layout`] for one [`Canvas`]. Room is reserved up front, so nothing moves or gets
//!    covered later. A [`Planner`] also keeps the machines in place from one layout to the next.
//! 3. [`frame`] draws a scene in a layout as keyed [`Item`]s with known bounds.
//! 4. [`check`] lists a frame's [`Defect`]s, and [`Frame::to_svg`] serializes it.
//!
//! In a split build, a stage lacks whatever is drawn by a chunk that hasn't been fetched. See [`chunks_for`].
//!
//! The crate knows nothing about browsers or lessons. Colors are defined by `style/scene.css`.

mod annotations;
mod arrangement;
pub mod art;
mod bubble_slots;
mod buttons;
mod canvas;
mod card;
mod casting;
mod check;
mod chunks;
mod clock_face;
mod continuity;
mod controls;
mod crack;
mod describe;
mod envelope;
mod figure;
mod frame;
mod geometry;
mod gremlin;
mod handle;
mod layout;
mod legend;
mod mark;
mod messages;
mod names;
mod package;
mod padlock;
mod picture;
mod props;
mod reasons;
mod remark;
mod requirements;
mod scale;
mod scene;
mod screen;
mod svg;
mod text;
mod tile;
mod tip;
mod tools;
mod waiting;
mod wire;

pub use arrangement::{Arrangement, ArrangementError, NodeMap, NodePosition, Region};
pub use canvas::{Canvas, MAIN_WINDOWS, WINDOWS, Window, WindowMode};
pub use casting::{Casting, Clocks, Part};
pub use check::{Defect, MIN_TEXT_SIZE, check};
pub use chunks::{Feature, all_chunks, chunks_for, common_chunks};
pub use continuity::{Planner, keeps_formation};
pub use describe::describe;
pub use faultline_model::Tone;
pub use figure::{figure_chunk, is_panel_figure, panel_figure};
pub use frame::{Frame, Item, Key, Particle, frame};
pub use geometry::{Point, Rect};
pub use gremlin::{Gremlin, Mood};
pub use handle::{Gesture, Handle, MIN_HANDLE_DISTANCE};
pub use layout::{Layout, plan};
pub use legend::Swatch;
pub use mark::{Align, Icon, Mark, Shape};
pub use names::Names;
pub use picture::Picture;
pub use requirements::Requirements;
pub use scale::Scale;
pub use scene::{
    Banner, Dial, Drag, Face, Link, Message, Node, Note, Overlay, Place, Queue, Row, Scene, Staging, Target,
    Timer, Travel, Value,
};
pub use screen::{App, DeviceKind, Screen, ScreenSpec};
pub use svg::{Px, hue_name};
pub use text::{Font, Weight};
pub use tip::Tip;
