//! The line while it is drawn, and whom it parts.

use super::super::StageContext;
use super::super::geometry::{Geometry, Point};
use super::groups::text;
use crate::ui::*;

/// At most this many names of a group are written.
const NAMED: usize = 6;

/// The line and a ring around everybody, one kind for either side.
#[component]
pub fn Sketch(stage: StageContext) -> impl IntoView {
    let line = stage.drawing.line;
    move || {
        line.with(|line| !line.is_empty()).then(|| {
            let (drawn, [here, there], caption) = line.with(|line| picture(stage, line));
            let at = line.with(|line| line.last().copied().unwrap_or_default());
            view! {
                <g class="sketch" aria-hidden="true">
                    <path class="side" d=here/>
                    <path class="side beyond" d=there/>
                    <path class="stroke" d=drawn/>
                    <text x=at.x y=at.y - 16.0>{caption}</text>
                </g>
            }
        })
    }
}

/// The line, rings around both sides, and who would stand in which group.
fn picture(stage: StageContext, line: &[Point]) -> (String, [String; 2], String) {
    let mut drawn = String::new();
    for (i, at) in line.iter().enumerate() {
        drawn.push_str(&format!("{} {:.0} {:.0} ", if i == 0 { 'M' } else { 'L' }, at.x, at.y));
    }
    let parted = stage.parted(line);
    let caption = match &parted {
        Some((_, groups)) if !stage.plain.get_untracked() => {
            stage.players.with_untracked(|players| text(groups, &players.names, NAMED))
        }
        _ => String::new(),
    };
    let sides = parted.map(|(sides, _)| sides).unwrap_or_default();
    let rings = stage.geometry.with_untracked(|geometry| {
        [false, true].map(|side| {
            let mine = (0..sides.len()).filter(|&node| sides[node] == side);
            mine.map(|node| ring(geometry, node)).collect()
        })
    });
    (drawn, rings, caption)
}

fn ring(geometry: &Geometry, node: usize) -> String {
    let (at, r) = (geometry.place(node), geometry.radius * 1.12 + 5.0);
    format!(
        "M {:.0} {:.0} a {r:.0} {r:.0} 0 1 0 {:.0} 0 a {r:.0} {r:.0} 0 1 0 {:.0} 0 ",
        at.x - r,
        at.y,
        2.0 * r,
        -2.0 * r
    )
}
