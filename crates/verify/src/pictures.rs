//! The record of the built-in pictures, which shows a reviewer what a change has done to them.

use std::fmt::Write;
use std::hash::Hasher;
use std::sync::Arc;

use faultline_course::{Lesson, content};
use faultline_model::StableHasher;
use faultline_player::rehearsal::Still;
use faultline_scene::{Planner, Window};

use crate::frames::{self, Part};

/// The windows in which pictures are recorded.
pub const WINDOWS: [Window; 4] = [Window::LAPTOP, Window::PHONE, Window::EMBED, Window::MONITOR];

const HEADER: &str = "\
# Written by `cargo xtask pictures`, which also draws the scenes whose lines have changed.
# lesson, scene, window, layout, height of the smallest machine in pixels, digest of the drawing
";

/// The busiest still of one part of a lesson, drawn in one window.
pub struct Picture {
    pub slug: String,
    pub part: Part,
    pub window: Window,
    /// The name of the layout.
    pub layout: &'static str,
    /// The least [`frames::machine_height`] in any of the part's stills.
    pub machine_height: Option<f64>,
    /// An `<svg>` element without styles.
    pub svg: String,
}

impl Picture {
    /// Returns ten hexadecimal digits that identify the drawing.
    pub fn digest(&self) -> String {
        let mut hasher = StableHasher::default();
        hasher.write(self.svg.as_bytes());
        format!("{:010x}", hasher.finish() >> 24)
    }
}

/// Compiles every built-in lesson, playground, puzzle and incident.
///
/// # Errors
///
/// Returns the first compile error.
pub fn all_content() -> Result<Vec<Lesson>, String> {
    let kinds = [content::lessons(), content::playgrounds(), content::puzzles(), content::incidents()];
    let kinds: Result<Vec<_>, _> = kinds.into_iter().collect();
    Ok(kinds.map_err(|error| error.to_string())?.concat())
}

/// Draws the pictures of all built-in content, in course order.
///
/// # Errors
///
/// Fails if a lesson can't be compiled or played.
pub fn draw_all() -> Result<Vec<Picture>, String> {
    let lessons: Result<Vec<_>, _> = content::in_parallel(&all_content()?, draw).into_iter().collect();
    Ok(lessons?.into_iter().flatten().collect())
}

/// Returns the contents of `content/pictures.txt`, which has a line for each picture.
pub fn summary(pictures: &[Picture]) -> String {
    let mut text = HEADER.to_owned();
    for picture @ Picture { slug, part, window, layout, .. } in pictures {
        let height = picture.machine_height.map_or("-".to_owned(), |pixels| pixels.to_string());
        let _ = writeln!(text, "{slug} {part} {window} {layout} {height} {}", picture.digest());
    }
    text
}

fn draw(lesson: &Lesson) -> Result<Vec<Picture>, String> {
    let lesson = Arc::new(lesson.clone());
    let (mut planners, mut pictures) = (WINDOWS.map(|_| Planner::default()), vec![]);
    for part in Part::all(&lesson) {
        let stills = part.stills(&lesson)?;
        let Some(index) = busiest(&stills) else { continue };
        for (window, planner) in WINDOWS.into_iter().zip(&mut planners) {
            let drawn = frames::draw_after(&stills, window, planner);
            let heights =
                stills.iter().zip(&drawn).filter_map(|(still, it)| frames::machine_height(still, it, window));
            pictures.push(Picture {
                slug: lesson.slug.clone(),
                part,
                window,
                layout: stills[index].staging.arrangement.slug(),
                machine_height: heights.reduce(f64::min),
                svg: drawn[index].to_svg(),
            });
        }
    }
    Ok(pictures)
}

/// Returns the index of the last still among those with the most messages, notes and handles.
fn busiest(stills: &[Still]) -> Option<usize> {
    (0..stills.len()).max_by_key(|&index| {
        let scene = &stills[index].scene;
        scene.messages.len() + scene.notes.len() + scene.handles.len()
    })
}
