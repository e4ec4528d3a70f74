//! The stage's passing reactions, which take no room in the layout: remarks, tips and bounces.

use std::rc::Rc;
use std::time::Duration;

use faultline_course::moves::gesture_tip;
use faultline_model::Prominence;
use faultline_scene::{Gesture, Key, Px, Rect, Scene};
use faultline_sim::EventKind;

use super::context::StageContext;
use crate::session::{
    Remark, Target, use_current_lesson, use_run, use_stage_effects, use_stage_setup, use_view_mode,
};
use crate::stage::faults::target_id;
use crate::ui::*;

const MIN_REMARK_DURATION: Duration = Duration::from_millis(3_500);
/// The time that it takes to read one character of a long remark.
const READING_TIME: Duration = Duration::from_millis(70);
/// The time for which a message has to have been on the stage before a tip points at it.
const TIP_DELAY: Duration = Duration::from_millis(500);
/// The key in local storage of the names of the tips that have been shown.
const TIPS_KEY: &str = "faultline.tips";
/// The longest distance that a remark's tail spans.
const TAIL_REACH_PX: f64 = 20.0;
/// The longest animation of a machine in `style/stage.css`.
const ANIMATION_DURATION: Duration = Duration::from_millis(600);
/// The most events in one update that machines react to. More than that is a jump, or a blur.
const MAX_ANIMATED_EVENTS: u32 = 12;

/// Renders the reactions on top of the picture.
pub fn view(stage: StageContext) -> View {
    let effects = use_stage_effects();
    show_tips(stage);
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
    let origin = stage.viewport.get().origin;
    let position = |Rect { x, y, width, height }| {
        let [x, y, width, height] = [x - origin.x, y - origin.y, width, height].map(Px);
        format!("inset:{y}px auto auto {x}px;width:{width}px;min-height:{height}px")
    };
    let tail = bounds.zip(anchor).and_then(|(bounds, anchor)| {
        let offset = anchor.center().x - bounds.x;
        let is_near =
            (0.0..bounds.width).contains(&offset) && bounds.inflated(TAIL_REACH_PX).overlaps(anchor);
        is_near.then_some((if bounds.y < anchor.y { "remark above" } else { "remark below" }, Px(offset)))
    });
    let (class, offset) = tail.unwrap_or(("remark", Px(0.0)));
    let style = bounds.map(|bounds| format!("{};--tail:{offset}px", position(bounds))).unwrap_or_default();
    // A ring marks an anchor that the tail can't reach.
    let ring = anchor.filter(|_| tail.is_none()).map(|anchor| {
        view! { <i class="remark-ring" style=position(anchor.inflated(4.0))></i> }
    });
    // A handle may appear after the remark has been placed.
    let is_in_the_way =
        move |bounds| stage.renderer.with(|it| it.frame().is_some_and(|it| it.is_obscured_by(bounds)));
    let class = move || if bounds.is_none_or(is_in_the_way) { "remark sr" } else { class };
    let text = remark.text.clone();
    view! { <p class=class style=style role="note" aria-label=text.clone()>{text}</p> {ring} }
}

/// In a lesson, explains each kind of gesture the first time that its handle is on the stage, and then the menus.
fn show_tips(stage: StageContext) {
    let (mode, setup) = (use_view_mode(), use_stage_setup());
    let (effects, current_lesson) = (use_stage_effects(), use_current_lesson());
    let shown = RwSignal::new(local_storage().and_then(|it| it.get_item(TIPS_KEY).ok()?).unwrap_or_default());
    let menu_tip = match use_media_query("(pointer: coarse)").get_untracked() {
        true => tr!("Touch and hold a machine for more faults"),
        false => tr!("Right-click a machine for more faults"),
    };
    let next = Memo::new(move |_| {
        let (scene, shown) = (stage.scene.get(), shown.get());
        let anchor = |gesture| match gesture {
            Gesture::Deliver(id) => Some(Key::Message(id)),
            // Pointing at one timer among several would look like a hint.
            Gesture::Catch(_) | Gesture::Cut(..) | Gesture::Split | Gesture::TimeOut(_) => None,
            _ => Some(Key::Handle(gesture)),
        };
        let tips = scene.handles.iter().filter_map(|it| match it.gesture {
            Gesture::Slide(node, _) if scene.movable_member(node).is_some() => {
                Some((Some(Key::Node(node)), ("ring", tr!("Drag me around the ring"))))
            }
            gesture => Some((anchor(gesture), gesture_tip(gesture, &scene.handles)?)),
        });
        // Someone who is on call isn't looking for more faults.
        let offers_faults = scene.has_menus && !mode.shows_details() && !setup.config().inspects;
        let mut tips = tips.chain(offers_faults.then_some((None, ("menu", menu_tip))));
        let is_due = effects.remark().is_none()
            && stage.menu.with(Option::is_none)
            && !mode.is_presenting()
            && current_lesson.status().is_some();
        tips.find(|(_, (name, _))| is_due && !shown.split(' ').any(|it| it == *name))
    });
    effect(move |_| {
        let due @ (anchor, (name, text)) = next.get()?;
        let show = move || {
            if next.try_get_untracked() == Some(Some(due)) {
                effects.set_remark(Some(Remark { anchor, text: text.to_owned() }));
                shown.update(|shown| *shown = format!("{shown} {name}"));
                // If storage is unavailable, the tip is shown once per page.
                let _ = local_storage().map(|storage| storage.set_item(TIPS_KEY, &shown.get_untracked()));
            }
        };
        set_timeout(show, TIP_DELAY);
        Some(())
    });
}

/// Makes a machine bounce when an envelope reaches it, and reel when it restarts.
fn animate_machines(stage: StageContext) {
    let (run, mode) = (use_run(), use_view_mode());
    effect(move |last: Option<(u32, Rc<Scene>)>| {
        let (scene, cursor) = (stage.scene.get(), untrack(|| run.cursor()));
        let last = last.filter(|(from, _)| (1..=MAX_ANIMATED_EVENTS).contains(&cursor.saturating_sub(*from)));
        if let Some((from, earlier)) = last.filter(|_| !scene.dots && untrack(|| !mode.shows_details())) {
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
