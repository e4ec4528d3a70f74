//! Draws the stills of a rehearsal and collects their layout defects, for `faultline frames` and the frame check.

pub mod sandbox;

use std::fmt;
use std::sync::Arc;

use faultline_course::Lesson;
use faultline_player::rehearsal::{Rehearsal, Still, rehearse, rehearse_quiz};
use faultline_scene::{
    Arrangement, Canvas, Frame, MAIN_WINDOWS, Planner, Requirements, Window, check, frame,
};
use serde::{Serialize, Serializer};

/// The maximum number of stills that a [`DefectGroup`] names when it's displayed.
const MAX_LISTED_STILLS: usize = 2;
/// The most nodes in a scene whose machines have a minimum size.
const MAX_FULL_SIZE_NODES: usize = 7;
const INCIDENTS: &str = include_str!("../../../content/incidents.txt");

/// Returns `true` if learners see the step on the lesson's stage. An ordering exercise replaces the stage.
pub fn is_staged(lesson: &Lesson, step: usize) -> bool {
    lesson.steps.get(step).is_some_and(|step| step.order.is_none())
}

/// Returns the canvas on which the page lays out a still.
pub(crate) fn canvas(still: &Still, window: Window) -> Canvas {
    let casting = &still.staging.casting;
    Canvas::lesson(window, still.has_lower_pane).enlarged_for(casting.has_screens(), casting.figure)
}

/// Draws the stills of one step as the page does for a learner who follows a link to it.
pub fn draw(stills: &[Still], window: Window) -> Vec<Frame> {
    draw_after(stills, window, &mut Planner::default())
}

/// Draws the stills of one step as the page does for a learner who has seen whatever `planner` has laid out.
pub fn draw_after(stills: &[Still], window: Window, planner: &mut Planner) -> Vec<Frame> {
    let (mut reserved, mut needs, mut frames) = (None, Requirements::default(), vec![]);
    for still @ Still { staging, scene, .. } in stills {
        if reserved.replace(&staging.requirements) != Some(&staging.requirements) {
            needs.clone_from(&staging.requirements);
        }
        needs.include(scene);
        let layout = planner.plan(&needs, &staging.arrangement, canvas(still, window));
        frames.push(frame(&layout, scene, scene.time.0 as f64));
    }
    frames
}

/// A part of a lesson that has a picture of its own. It's displayed as `step-2` or `quiz-1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The step with this index.
    Step(usize),
    /// The run of the quiz question with this index.
    Quiz(usize),
}

impl Part {
    /// Returns the staged steps of a lesson, followed by its quiz questions.
    pub fn all(lesson: &Lesson) -> Vec<Part> {
        let steps = (0..lesson.steps.len()).filter(|&step| is_staged(lesson, step));
        steps.map(Part::Step).chain((0..lesson.quiz.len()).map(Part::Quiz)).collect()
    }

    /// Plays the part and returns its stills. A question without a run has none.
    ///
    /// # Errors
    ///
    /// Returns a message that names the part if it can't be played.
    pub fn stills(self, lesson: &Arc<Lesson>) -> Result<Vec<Still>, String> {
        let rehearsal = match self {
            Part::Step(index) => rehearse(lesson, index),
            Part::Quiz(index) => rehearse_quiz(lesson, index).unwrap_or_else(|| Ok(Rehearsal::default())),
        };
        rehearsal
            .map(|it| it.stills)
            .map_err(|error| format!("{self} of {} can't be played: {error}", lesson.slug))
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Part::Step(index) => write!(f, "step-{}", index + 1),
            Part::Quiz(index) => write!(f, "quiz-{}", index + 1),
        }
    }
}

/// The frame check's requirements for a picture. Each standard includes the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standard {
    /// Nothing overlaps or is cut off. The default layout may take the place of one that doesn't fit.
    Legible,
    /// The picture fits the template that the lesson names.
    Composed,
    /// Its machines have the window's minimum size.
    FullSize,
}

impl Standard {
    /// Returns the standard for a part of a lesson.
    pub fn of(lesson: &Lesson, part: Part) -> Standard {
        let is_built_in = lesson.has_house_style()
            || lesson.slug.ends_with("-playground")
            || INCIDENTS.lines().any(|slug| slug == lesson.slug);
        match is_built_in {
            false => Standard::Legible,
            true if cramped_scenes()
                .any(|[_, slug, name]| slug == lesson.slug && name == part.to_string()) =>
            {
                Standard::Composed
            }
            true => Standard::FullSize,
        }
    }

    /// Describes the defects of the frame that shows `still` in `window`.
    pub fn defects(self, still: &Still, frame: &Frame, window: Window) -> Vec<String> {
        let mut defects: Vec<String> = check(frame).iter().map(ToString::to_string).collect();
        if let Some(template) = frame.misfit.filter(|_| self >= Standard::Composed) {
            defects.insert(
                0,
                format!("the cast and the figure don't fit `layout: {template}`; try another, or `auto`"),
            );
        }
        let has_minimum = self == Standard::FullSize
            && still.staging.arrangement != Arrangement::Auto
            && still.scene.nodes.len() <= MAX_FULL_SIZE_NODES;
        let minimum = window.min_machine_height();
        if let Some(height) = machine_height(still, frame, window).filter(|&it| has_minimum && it < minimum) {
            defects.push(format!("a machine is {height} px high, and should be at least {minimum}"));
        }
        defects
    }
}

/// Returns the scenes in `content/cramped.txt`: the lesson that each is listed with, its own slug, and its [`Part`].
pub fn cramped_scenes() -> impl Iterator<Item = [&'static str; 3]> {
    let lines = include_str!("../../../content/cramped.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(':')).flat_map(|(lesson, scenes)| {
        let scenes = scenes.split_whitespace().map(move |it| it.split_once('/').unwrap_or((lesson, it)));
        scenes.map(move |(slug, part)| [lesson, slug, part])
    })
}

/// Returns the height of the smallest machine in whole pixels, after the page has scaled the picture to fit.
pub fn machine_height(still: &Still, frame: &Frame, window: Window) -> Option<f64> {
    let room = Canvas::lesson(window, still.has_lower_pane);
    let scale = (room.width / frame.width).min((room.height + room.spare_height) / frame.height);
    Some((frame.machine_height(&still.scene)? * scale).round())
}

/// One defect, with every place in a step where it occurs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DefectGroup {
    /// The description, such as "the card of S1 overlaps a note".
    pub defect: String,
    /// The windows in which it occurs.
    #[serde(serialize_with = "serialize_names")]
    pub windows: Vec<Window>,
    /// The names of the stills in which it occurs.
    pub stills: Vec<String>,
}

fn serialize_names<S: Serializer>(windows: &[Window], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(windows.iter().map(Window::to_string))
}

impl fmt::Display for DefectGroup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let windows: Vec<String> = self.windows.iter().map(Window::to_string).collect();
        let (listed, rest) = self.stills.split_at(self.stills.len().min(MAX_LISTED_STILLS));
        write!(f, "{} [{}: {}", self.defect, windows.join(", "), listed.join(", "))?;
        if rest.is_empty() { f.write_str("]") } else { write!(f, " and {} more]", rest.len()) }
    }
}

/// Checks the frames that [`draw`] made from `stills`, and merges their defects into `groups`.
pub fn collect_defects(
    groups: &mut Vec<DefectGroup>,
    stills: &[Still],
    frames: &[Frame],
    window: Window,
    standard: Standard,
) {
    for (still, frame) in stills.iter().zip(frames) {
        for defect in standard.defects(still, frame, window) {
            add_defect(groups, defect, window, &still.name);
        }
    }
}

fn add_defect(groups: &mut Vec<DefectGroup>, defect: String, window: Window, still: &str) {
    let index = groups.iter().position(|group| group.defect == defect).unwrap_or_else(|| {
        groups.push(DefectGroup { defect, windows: vec![], stills: vec![] });
        groups.len() - 1
    });
    let group = &mut groups[index];
    if !group.windows.contains(&window) {
        group.windows.push(window);
    }
    if !group.stills.iter().any(|name| name == still) {
        group.stills.push(still.to_owned());
    }
}

/// Returns the defects of one step's stills in the main windows.
pub fn defects(stills: &[Still], standard: Standard) -> Vec<DefectGroup> {
    let mut groups = vec![];
    for window in MAIN_WINDOWS {
        collect_defects(&mut groups, stills, &draw(stills, window), window, standard);
    }
    groups
}
