//! Checks that machines and their buttons stay where they are, by drawing a whole lesson in order, as the page does.

use std::sync::Arc;

use faultline_course::Lesson;
use faultline_model::FigureKind;
use faultline_player::rehearsal::{Still, rehearse};
use faultline_scene::{
    Canvas, Frame, Gesture, Key, MIN_HANDLE_DISTANCE, Planner, Point, Window, check, keeps_formation,
};

use crate::random_play::play_randomly;
use crate::{LessonCheck, Report, frames, step_subject};

const WINDOWS: [Window; 2] = [Window::new(390, 750), Window::LAPTOP];
/// The farthest that anything may shift during a step, in pixels. A pointer on the middle of a button stays on it.
const MAX_SHIFT: f64 = MIN_HANDLE_DISTANCE / 2.0;
/// The farthest that a machine may shift to make room for a new step's bubbles and values, as a fraction of the
/// stage's shorter side.
const MAX_STEP_SHIFT: f64 = 0.15;
/// The number of random attempts at a task or a playground, and the most inputs in each.
const PLAYS: (u32, u64) = (6, 12);

/// Checks every step on a phone and on a laptop.
pub(super) fn check_places(lesson: &Arc<Lesson>, report: &mut Report) {
    let mut stages = WINDOWS.map(Stage::new);
    for (index, step) in lesson.steps.iter().enumerate().filter(|it| frames::is_staged(lesson, it.0)) {
        // Other checks report a step that can't be played.
        let mut stills = rehearse(lesson, index).unwrap_or_default().stills;
        if step.rules().is_some() {
            stills.extend(play_randomly(lesson, index, PLAYS.0, PLAYS.1).unwrap_or_default());
        }
        let may_rearrange = !step.rearranged.is_empty();
        let faults: Vec<String> =
            stages.iter_mut().filter_map(|it| it.play(&stills, may_rearrange)).collect();
        let result = if faults.is_empty() { Ok("nothing moves".to_owned()) } else { Err(faults.join("; ")) };
        report.record(LessonCheck::MachinesKeepPlaces, &step_subject(lesson, index), result);
    }
}

/// The stage of one window.
struct Stage {
    window: Window,
    planner: Planner,
    last: Option<Places>,
}

impl Stage {
    fn new(window: Window) -> Stage {
        Stage { window, planner: Planner::default(), last: None }
    }

    /// Draws the stills of a step, and returns the first fault.
    fn play(&mut self, stills: &[Still], may_rearrange: bool) -> Option<String> {
        self.last.take_if(|_| may_rearrange);
        let drawn = frames::draw_after(stills, self.window, &mut self.planner);
        let mut first_fault = None;
        for (index, (still, frame)) in stills.iter().zip(&drawn).enumerate() {
            let canvas = frames::canvas(still, self.window);
            let places = Places::new(still, frame, canvas);
            let fault = self.last.as_ref().and_then(|last| places.change_from(last, index == 0));
            // The frame check sees each step on its own, with a layout that owes nothing to earlier ones.
            let fault = fault.or_else(|| Some(check(frame).first()?.to_string()));
            first_fault =
                first_fault.or(fault.map(|fault| format!("{fault} [{}: {}]", self.window, still.name)));
            self.last = Some(places);
        }
        first_fault
    }
}

/// The positions of the machines and their buttons in one frame.
struct Places {
    /// The name of each machine that has a card, and the middle of its drawing.
    machines: Vec<(String, Point)>,
    /// The gesture that identifies each button, its name and its middle.
    buttons: Vec<(Gesture, String, Point)>,
    canvas: Canvas,
    figure: Option<FigureKind>,
}

impl Places {
    fn new(Still { scene, staging, .. }: &Still, frame: &Frame, canvas: Canvas) -> Places {
        // In a ring or a network, a machine's position is part of the data.
        let card = |id| scene.node(id).filter(|_| !scene.hosted.contains(&id));
        let (mut machines, mut buttons) = (vec![], vec![]);
        for item in &frame.items {
            match item.key {
                Key::Node(id) if let Some(node) = card(id) => {
                    // The drawing on a screen's card is its user.
                    let drawing = item.drawing().filter(|_| node.screen.is_none());
                    machines.push((node.key.clone(), drawing.unwrap_or(item.bounds).center()));
                }
                Key::Handle(gesture) if gesture.node().is_none_or(|id| !scene.hosted.contains(&id)) => {
                    buttons.extend(button_of(gesture).map(|button| (button, item.label.clone(), item.at)));
                }
                _ => {}
            }
        }
        Places { machines, buttons, canvas, figure: staging.casting.figure }
    }

    /// Describes the first thing that has moved too far since `earlier`, if the cast is the same.
    fn change_from(&self, earlier: &Places, is_new_step: bool) -> Option<String> {
        let moved = |(name, to): &(String, Point)| {
            earlier.machines.iter().find(|(other, _)| other == name).map(|(_, from)| [*from, *to])
        };
        let moves: Vec<[Point; 2]> = self.machines.iter().map(moved).collect::<Option<_>>()?;
        if moves.len() != earlier.machines.len() {
            return None;
        }
        if !keeps_formation(&moves) {
            return Some("the machines are rearranged".to_owned());
        }
        // A new figure or chart takes its room from the machines.
        if (self.canvas, self.figure) != (earlier.canvas, earlier.figure) {
            return None;
        }
        let limit =
            if is_new_step { MAX_STEP_SHIFT * self.canvas.width.min(self.canvas.height) } else { MAX_SHIFT };
        let machines =
            self.machines.iter().zip(moves).map(|((name, _), [from, to])| (name, from.distance(to)));
        let buttons = self.buttons.iter().filter(|_| !is_new_step).filter_map(|(button, name, to)| {
            let (.., from) = earlier.buttons.iter().find(|(other, ..)| other == button)?;
            Some((name, from.distance(*to)))
        });
        let (name, distance) = machines.chain(buttons).find(|(_, distance)| *distance > limit)?;
        Some(format!("“{name}” moves by {distance:.0} px"))
    }
}

/// Returns the same gesture for all those that share a button, or `None` if the handle has no fixed place.
fn button_of(gesture: Gesture) -> Option<Gesture> {
    match gesture {
        Gesture::Crash(node) | Gesture::Restart(node) => Some(Gesture::Crash(node)),
        Gesture::Pause(node) | Gesture::Resume(node) => Some(Gesture::Pause(node)),
        Gesture::Request(..) | Gesture::TimeOut(_) | Gesture::Reboot(_) | Gesture::Partition => Some(gesture),
        _ => None,
    }
}
