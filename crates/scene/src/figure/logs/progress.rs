//! A leader's pointers into its followers' logs, and the key to them. Only the sandbox's panel has room for these.

use faultline_i18n::tr;
use faultline_model::{Hue, Logs};

use super::Grid;
use crate::figure::{CAPTION_HEIGHT, FigureNeeds, HEADING, SWATCH_WIDTH};
use crate::geometry::{Point, Rect, point, rect};
use crate::layout::Dock;
use crate::mark::{Align, Pen};
use crate::{Item, Key, Scene};

/// The room for the pointers under a row.
pub(crate) const POINTER_HEIGHT: f64 = 10.0;
const UP: Point = point(0.0, -1.0);

/// Returns the pointers and the key below the logs, or `None` if the protocol doesn't report its progress.
pub(crate) fn item(logs: &Logs, scene: &Scene, dock: &Dock, needs: &FigureNeeds) -> Option<Item> {
    logs.progress.first()?;
    let (grid, mut pen, mut spoken) = (Grid::new(logs, scene, dock, needs), Pen::default(), vec![]);
    for progress in &logs.progress {
        let (Some([matched, next]), Some(row)) = (progress.pointers, dock.row(progress.node)) else {
            continue;
        };
        let under = |slot: u64| point(grid.x(slot), row.bottom() + POINTER_HEIGHT * 0.3);
        if grid.shown.contains(&matched) {
            draw_match(&mut pen, under(matched));
        }
        match next {
            _ if next < grid.shown.start => {
                draw_next(&mut pen, point(row.x, under(next).y), point(-1.0, 0.0))
            }
            _ if next >= grid.shown.end => {
                draw_next(&mut pen, point(row.right() - POINTER_HEIGHT, under(next).y), point(1.0, 0.0))
            }
            _ => draw_next(&mut pen, under(next), UP),
        }
        spoken.push(format!("{}: matchIndex {matched}, nextIndex {next}", scene.node(progress.node)?.name));
    }
    let key = rect(0.0, dock.footer.bottom() + POINTER_HEIGHT, dock.footer.right(), 2.0 * CAPTION_HEIGHT);
    draw_key(&mut pen, key);
    Some(Item::fixed(Key::Legend, "figure", key, pen, spoken.join(". ")))
}

fn draw_key(pen: &mut Pen, mut rest: Rect) {
    let styles = tr!("Solid: committed, as far as that server knows.");
    pen.text("dim", rest.take_top(CAPTION_HEIGHT), Align::Left, HEADING, styles);
    let heading = tr!("The leader’s pointers:");
    let words_width: f64 = [heading, "matchIndex", "nextIndex"].iter().map(|text| HEADING.width(text)).sum();
    let heading_fits = words_width + 2.0 * SWATCH_WIDTH <= rest.right();
    let first_swatch = rest.take_left(if heading_fits { 0.0 } else { SWATCH_WIDTH }).center();
    let mut write = |pen: &mut Pen, text: &str| {
        pen.text("dim", rest.take_left(HEADING.width(text) + 8.0), Align::Left, HEADING, text);
        rest.take_left(SWATCH_WIDTH).center()
    };
    let swatch = if heading_fits { write(pen, heading) } else { first_swatch };
    draw_match(pen, swatch);
    let swatch = write(pen, "matchIndex");
    draw_next(pen, swatch, UP);
    write(pen, "nextIndex");
}

fn draw_match(pen: &mut Pen, center: Point) {
    *pen.dot("marker-head", center, POINTER_HEIGHT - 1.0) = Some(Hue::Amber);
}

fn draw_next(pen: &mut Pen, center: Point, heading: Point) {
    let tip = center.moved(heading, POINTER_HEIGHT / 2.0);
    *pen.arrowhead("marker-head", tip, heading, POINTER_HEIGHT * 0.7) = Some(Hue::Amber);
}
