//! Many nodes, links and messages: painted on canvas instead of being elements of the document.
//!
//! What the keyboard and a screen reader meet stays in the document: a button for every node, and
//! buttons for the messages that arrive next while the run stands still.

mod course;
mod dots;
mod inks;
mod label;
mod paint;

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_model::sort_by_key;
use leptos::html::{Canvas, Div};
use wasm_bindgen::JsCast;
use web_sys::CanvasRenderingContext2d;

use super::geometry::Point;
use super::{StageContext, StageSignals};
use crate::session::{HEAVY_TRAFFIC_THRESHOLD, Target};
use crate::ui::*;
use crate::widgets::LazyPane;
use course::{Course, courses, nearest};
use inks::{Inks, Probes};
use paint::{Look, looks};

chunk! { figures: pub fn show_painting(stage: StageContext) -> LazyPane { Rc::new(move || view! { <Painting stage/> }) } }
chunk! {
    figures: pub fn show_dots(stage: StageContext) -> LazyPane {
        Rc::new(move || view! { <dots::Rings stage/><dots::Dots stage/> })
    }
}

/// What is painted in bulk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bulk {
    pub nodes: bool,
    pub links: bool,
    pub messages: bool,
}

/// More nodes than this are painted, and only one of them is a stop of Tab.
pub const NODES: usize = 60;
/// More pairs of linked nodes than this are painted.
const PAIRS: usize = 240;
/// More messages than this are painted, until there are fewer than the second number.
const MESSAGES: (usize, usize) = (120, 80);

impl Bulk {
    /// What there is too much of for elements; `before` keeps the messages from changing to and fro.
    pub fn of(nodes: usize, pairs: usize, messages: usize, before: Option<&Bulk>) -> Bulk {
        let painted = before.is_some_and(|before| before.messages);
        Bulk {
            nodes: nodes > NODES,
            links: pairs > PAIRS,
            messages: messages > if painted { MESSAGES.1 } else { MESSAGES.0 },
        }
    }

    /// Whether anything is painted.
    pub fn any(self) -> bool {
        self.nodes || self.links || self.messages
    }
}

/// The messages as they were last seen, for painting and for pointing at.
#[derive(Clone, Copy)]
pub struct Courses {
    known: StoredValue<(u64, Vec<Course>)>,
}

impl Courses {
    /// None yet.
    pub fn new() -> Courses {
        Courses { known: StoredValue::new((u64::MAX, vec![])) }
    }

    /// The message at a point of the stage, if it is one of those that are painted.
    pub fn at(self, stage: StageContext, at: Point) -> Option<Target> {
        if !stage.bulk.with_untracked(|bulk| bulk.messages) {
            return None;
        }
        let now = stage.session.display_time.get_untracked();
        self.known.with_value(|(_, known)| nearest(known, now, at)).map(Target::Msg)
    }

    /// Brings them up to date; cheap when nothing has happened since.
    fn refresh(self, stage: StageContext, anew: bool) {
        let revision = stage.session.snapshot().with_untracked(|moment| moment.revision);
        if anew || self.known.with_value(|(known, _)| *known != revision) {
            let mut all = stage.session.snapshot().with_untracked(|moment| {
                stage.geometry.with_untracked(|geometry| courses(&moment.view.in_flight, geometry))
            });
            sort_by_key(&mut all, |course| course.hue as u8);
            self.known.set_value((revision, all));
        }
    }
}

/// The two canvases: what stands, and above it what moves.
#[component]
fn Painting(stage: StageContext) -> impl IntoView {
    let (still, moving) = (NodeRef::<Canvas>::new(), NodeRef::<Canvas>::new());
    let probes = NodeRef::<Div>::new();
    let inks = Memo::new(move |_| {
        stage.theme.track();
        probes.get().map(|probes| Inks::of(&probes)).unwrap_or_default()
    });
    paint_what_stands(stage, still, inks);
    paint_what_moves(stage, moving, inks);
    view! {
        <canvas class="painting" node_ref=still aria-hidden="true"></canvas>
        <canvas class="painting" node_ref=moving aria-hidden="true"></canvas>
        <Probes place=probes/>
    }
}

fn paint_what_stands(stage: StageContext, canvas: NodeRef<Canvas>, inks: Memo<Inks>) {
    let StageSignals { session, geometry, viewport, bulk, links, .. } = *stage;
    let nodes = Memo::new(move |_| -> Vec<Look> {
        if !bulk.get().nodes {
            return vec![];
        }
        session.snapshot().with(|moment| looks(&moment.view.nodes))
    });
    effect(move |_| {
        let Some(ctx) = fresh(stage, canvas) else { return };
        let (corner, field) = (viewport.corner(), viewport.field());
        geometry.with(|geometry| {
            inks.with(|inks| {
                if bulk.get().links {
                    stage.grouping.with(|grouping| {
                        links.with(|links| paint::links(&ctx, links, grouping.as_ref(), geometry, inks));
                    });
                }
                if bulk.get().nodes {
                    stage.ties.with(|ties| paint::ties(&ctx, ties, geometry, inks));
                    let paint = |labels: &Vec<_>| {
                        nodes
                            .with(|nodes| paint::nodes(&ctx, nodes, labels, geometry, inks, (corner, field)));
                    };
                    stage.labels.with(paint);
                }
            });
        });
    });
}

fn paint_what_moves(stage: StageContext, canvas: NodeRef<Canvas>, inks: Memo<Inks>) {
    let StageSignals { session, geometry, viewport, bulk, courses, .. } = *stage;
    let dirty = StoredValue::new(true);
    let depends = move || {
        geometry.track();
        inks.track();
        canvas.track();
        session.reduced_motion.track();
        bulk.track();
        viewport.corner();
        viewport.field();
        dirty.set_value(true);
    };
    stage.movement.join(depends, move |time| {
        let anew = dirty.with_value(|dirty| *dirty);
        dirty.set_value(false);
        let Some(ctx) = (if anew { fresh(stage, canvas) } else { wiped(stage, canvas) }) else {
            return;
        };
        if !bulk.get_untracked().messages {
            return;
        }
        courses.refresh(stage, anew);
        let window = (viewport.corner(), viewport.field());
        let (trails, streams) = (session.reduced_motion.get(), untrack(|| stage.streams()));
        inks.with(|inks| {
            courses.known.with_value(|(_, all)| match streams {
                _ if all.len() > HEAVY_TRAFFIC_THRESHOLD => paint::specks(&ctx, all, time, inks),
                true => paint::drops(&ctx, all, time, inks, window),
                false => paint::messages(&ctx, all, time, inks, window, trails),
            });
        });
    });
}

/// The context of a canvas in the size of the field, empty, and moved to what is seen of the stage.
fn fresh(stage: StageContext, canvas: NodeRef<Canvas>) -> Option<CanvasRenderingContext2d> {
    let canvas = canvas.get()?;
    let (width, height) = stage.viewport.field();
    let ratio = window().device_pixel_ratio();
    // A new size empties the canvas and takes its transform back.
    canvas.set_width((width * ratio) as u32);
    canvas.set_height((height * ratio) as u32);
    let ctx: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    let corner = stage.viewport.corner();
    ctx.scale(ratio, ratio).ok()?;
    ctx.translate(-corner.x, -corner.y).ok()?;
    Some(ctx)
}

/// The same for a canvas whose size and place have not changed: only empty.
fn wiped(stage: StageContext, canvas: NodeRef<Canvas>) -> Option<CanvasRenderingContext2d> {
    let ctx: CanvasRenderingContext2d = canvas.get()?.get_context("2d").ok()??.dyn_into().ok()?;
    let (corner, (width, height)) = (stage.viewport.corner(), stage.viewport.field());
    ctx.clear_rect(corner.x, corner.y, width, height);
    Some(ctx)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_do_not_change_to_and_fro() {
        let few = Bulk::of(5, 10, 100, None);
        assert!(!few.any());
        let many = Bulk::of(5, 10, 121, Some(&few));
        assert_eq!(many, Bulk { nodes: false, links: false, messages: true });
        assert!(Bulk::of(5, 10, 100, Some(&many)).messages);
        assert!(!Bulk::of(5, 10, 80, Some(&many)).messages);
        assert_eq!(Bulk::of(200, 241, 0, None), Bulk { nodes: true, links: true, messages: false });
    }
}
