//! The keyboard on the stage: Tab comes to one mark, the arrows up and down lead from there to the others, Escape
//! away from the stage.

use faultline_model::NodeId;
use faultline_sim::{InFlightMessage, WorldView};
use leptos::ev::{FocusEvent, KeyboardEvent};
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::StageContext;
use crate::faults::{parse_target_id, target_id};
use crate::session::{Session, TapTarget, Target};
use crate::ui::*;
use crate::widgets::{focus_on, is_focus_lost};

/// The marks in the order in which they are reached.
const MARKS: [&str; 3] = [".picture [id^=node-]", ".picture [id^=msg-]", ".picture [id^=link-]"];
/// Where the keyboard goes that leaves the stage: to the next thing to be pressed, in a lesson or below the stage.
const BEYOND: &str = ".answer:enabled, #go:not([hidden]), .trans button, .thin button";

/// The mark that Tab reaches: where the keyboard was last, else what is to be touched, else the first node.
pub fn stop(session: Session, last: RwSignal<Option<Target>>) -> Memo<Target> {
    let wanted = Memo::new(move |_| session.config.with(|staging| staging.tap_target));
    effect(move |_| {
        // Whoever comes to the stage for something else begins there.
        if wanted.get().is_some()
            && document().query_selector(".picture :focus").is_ok_and(|mark| mark.is_none())
        {
            last.set(None);
        }
    });
    Memo::new(move |_| {
        let touch = wanted.get().filter(|_| session.is_simplified());
        session.snapshot().with(|moment| {
            let there = last.get().filter(|target| is_there(&moment.view, target));
            let wanted = moment.view.in_flight.first().filter(|_| touch == Some(TapTarget::Message));
            there.or(wanted.map(|flight| Target::Msg(flight.msg_id))).unwrap_or(Target::Node(NodeId(0)))
        })
    })
}

fn is_there(view: &WorldView, target: &Target) -> bool {
    match target {
        Target::Msg(msg) => view.in_flight.iter().any(|flight| flight.msg_id == *msg),
        Target::Node(node) => node.index() < view.nodes.len(),
        _ => true,
    }
}

/// The keyboard has come to something on the stage, or has left it. Marks do not listen for this themselves: Chromium
/// makes a stop of every SVG element that does.
pub fn follow_focus(stage: StageContext, event: &FocusEvent, came: bool) {
    let element: Option<Element> = event.target().and_then(|target| target.dyn_into().ok());
    let Some(target) = element.and_then(|element| parse_target_id(&element.id())) else { return };
    stage.point_at(came.then(|| target.clone()));
    if came {
        if let Target::Node(node) = target {
            stage.viewport.reveal(stage.geometry.with_untracked(|it| it.place(node.index())));
        }
        stage.roving.set(Some(target));
    }
}

/// Leads on from the mark in focus. Among a crowd of nodes the arrows to the sides do the same.
pub fn rove(stage: StageContext, event: &KeyboardEvent) {
    if event.default_prevented() || event.shift_key() || stage.menu.with_untracked(Option::is_some) {
        return;
    }
    let crowded = stage.crowded.get_untracked();
    let forward = match event.key().as_str() {
        "ArrowDown" => true,
        "ArrowUp" => false,
        "ArrowRight" if crowded => true,
        "ArrowLeft" if crowded => false,
        "Escape" if stage.drawing.line.with_untracked(Vec::is_empty) => {
            event.prevent_default();
            focus_on(BEYOND);
            return;
        }
        _ => return,
    };
    let marks = marks();
    let here = document().active_element().and_then(|active| marks.iter().position(|mark| *mark == active));
    let Some(here) = here else { return };
    event.prevent_default();
    event.stop_propagation();
    let next = (here + if forward { 1 } else { marks.len() - 1 }) % marks.len();
    focus_on(&format!("#{}", marks[next].id()));
}

fn marks() -> Vec<Element> {
    let of_kind = |selector: &&str| document().query_selector_all(selector).ok();
    let lists = MARKS.iter().filter_map(of_kind);
    let each = lists.flat_map(|list| (0..list.length()).filter_map(move |number| list.item(number)));
    each.filter_map(|mark| mark.dyn_into().ok()).collect()
}

/// To be called right before messages are drawn anew: where one had the focus that is gone then, its receiver gets it.
pub fn follow_message(before: &[InFlightMessage]) {
    let focused = document().active_element().and_then(|active| parse_target_id(&active.id()));
    let Some(Target::Msg(msg)) = focused else { return };
    let Some(receiver) = before.iter().find(|flight| flight.msg_id == msg).map(|flight| flight.to.node)
    else {
        return;
    };
    request_animation_frame(move || {
        // One that is made late is drawn anew.
        if is_focus_lost() && !focus_on(&format!("#{}", target_id(&Target::Msg(msg)))) {
            focus_on(&format!("#{}", target_id(&Target::Node(receiver))));
        }
    });
}
