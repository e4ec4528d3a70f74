//! The stage's passing reactions, which take no room in the layout: remarks and bounces.

use std::rc::Rc;
use std::time::Duration;

use faultline_model::Prominence;
use faultline_scene::{Canvas, Px, Rect, Scene};
use faultline_sim::EventKind;

use super::context::StageContext;
use crate::session::{Remark, Target, use_run, use_stage_effects};
use crate::stage::faults::target_id;
use crate::ui::*;

const MIN_REMARK_DURATION: Duration = Duration::from_millis(3_500);
/// The time that it takes to read one character of a long remark.
const READING_TIME: Duration = Duration::from_millis(70);
/// The longest distance that a remark's tail spans.
const TAIL_REACH_PX: f64 = 20.0;
/// The longest animation of a machine in `style/stage.css`.
const ANIMATION_DURATION: Duration = Duration::from_millis(600);
/// The most events in one update that machines react to. More than that is a jump, or a blur.
const MAX_ANIMATED_EVENTS: u32 = 12;

/// Renders the reactions on top of the picture.
pub fn view(stage: StageContext) -> View {
    let effects = use_stage_effects();
    // A remark is placed once, so it doesn't outlast the picture that it was placed in.
    effect(move |last: Option<Canvas>| {
        let canvas = stage.canvas.get();
        if last.is_some() {
            effects.set_remark(None);
        }
        canvas
    });
    animate_machines(stage);
    let remark = move || {
        let remark = effects.remark()?;
        let bubble = untrack(|| bubble(stage, &remark));
        let duration = MIN_REMARK_DURATION.max(READING_TIME * remark.text.chars().count() as u32);
        set_timeout(move || effects.expire_remark(&remark), duration);
        Some(bubble)
    };
    view! { {remark} }
}

/// Renders a remark on free ground. While it has no room, only screen readers get it.
fn bubble(stage: StageContext, remark: &Remark) -> View {
    let (anchor, bounds) = stage.renderer.with(|renderer| {
        let anchor = remark.anchor.and_then(|key| renderer.bounds(key));
        (anchor, renderer.frame().and_then(|frame| frame.place_remark(&remark.text, anchor)))
    });
    let position = |bounds: Rect| {
        let Rect { x, y, width: scaled, .. } = stage.to_field(bounds);
        let [x, y, width, height, percent] =
            [x, y, bounds.width, bounds.height, 100.0 * scaled / bounds.width].map(Px);
        format!(
            "inset:{y}px auto auto {x}px;width:{width}px;min-height:{height}px;transform-origin:0 0;transform:scale({percent}%)"
        )
    };
    let tail = bounds.zip(anchor).and_then(|(bounds, anchor)| {
        let offset = anchor.center().x - bounds.x;
        let is_near =
            (0.0..bounds.width).contains(&offset) && bounds.inflated(TAIL_REACH_PX).overlaps(anchor);
        is_near.then_some((if bounds.y < anchor.y { "remark above" } else { "remark below" }, Px(offset)))
    });
    let (class, offset) = tail.unwrap_or(("remark", Px(0.0)));
    let style = bounds.map(|bounds| format!("{};--tail:{offset}px", position(bounds))).unwrap_or_default();
    let key = remark.anchor;
    let has_left = Memo::new(move |_| {
        key.zip(anchor).is_some_and(|(key, anchor)| {
            stage.renderer.with(|it| it.bounds(key)).is_none_or(|now| !now.overlaps(anchor))
        })
    });
    // A ring marks an anchor that the tail can't reach.
    let ring_style = anchor.filter(|_| tail.is_none()).map(|anchor| position(anchor.inflated(4.0)));
    let ring = move || {
        let style = ring_style.clone().filter(|_| !has_left.get())?;
        Some(view! { <i class="remark-ring" style=style></i> })
    };
    // A remark about a passing message ends with the run.
    let is_stale = move || has_left.get() && !stage.playback.is_playing();
    // A handle may appear after the remark has been placed.
    let is_in_the_way =
        move |bounds| stage.renderer.with(|it| it.frame().is_some_and(|it| it.is_obscured_by(bounds)));
    let class = move || if is_stale() || bounds.is_none_or(is_in_the_way) { "remark sr" } else { class };
    let text = remark.text.clone();
    view! { <p class=class style=style role="note" aria-label=text.clone()>{text}</p> {ring} }
}

/// Makes a machine bounce when an envelope reaches it, and reel when it restarts.
fn animate_machines(stage: StageContext) {
    let run = use_run();
    effect(move |last: Option<(u32, Rc<Scene>)>| {
        let (scene, cursor) = (stage.scene.get(), untrack(|| run.cursor()));
        let last = last.filter(|(from, _)| (1..=MAX_ANIMATED_EVENTS).contains(&cursor.saturating_sub(*from)));
        if let Some((from, earlier)) = last.filter(|_| !scene.dots) {
            // Bouncing at every heartbeat would keep the whole picture repainting.
            let envelopes = || earlier.messages.iter().filter(|it| it.prominence == Prominence::Envelope);
            for event in (from + 1..=cursor).filter_map(|number| untrack(|| run.event(number))) {
                let class = match event.kind {
                    EventKind::Delivered if envelopes().any(|it| Some(it.id) == event.msg_id) => "bounce",
                    EventKind::Restarted => "rebooting",
                    _ => continue,
                };
                let button = document().get_element_by_id(&target_id(&Target::Node(event.node)));
                if let Some(classes) = button.and_then(|it| it.parent_element()).map(|it| it.class_list()) {
                    // These calls fail only for an invalid class name.
                    let _ = classes.toggle_with_force(class, true);
                    set_timeout(move || _ = classes.toggle_with_force(class, false), ANIMATION_DURATION);
                }
            }
        }
        (cursor, scene)
    });
}
