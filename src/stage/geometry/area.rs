//! Rectangles to fill with nodes: how much room a node needs, and who stands in rows and columns.

use super::beneath::depth;
use super::{AROUND, LABELS_FROM, NARROW, Point, RADIUS, ROLE_FROM, WORDS_FROM};

/// An upright rectangle of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Area {
    pub left: f64,
    pub top: f64,
    pub width: f64,
    pub height: f64,
    /// How many pixels the rows beneath each node in it take.
    pub rows: f64,
    /// The radius of a node where there is room.
    pub largest: f64,
}

/// Nodes of one size at their places.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Placement {
    pub radius: f64,
    pub places: Vec<Point>,
}

/// The least radius of a node, however many there are.
pub const MIN: f64 = 1.5;

impl Area {
    pub fn middle(self) -> Point {
        Point { x: self.left + self.width / 2.0, y: self.top + self.height / 2.0 }
    }

    /// Without a margin on every side.
    pub fn inset(self, margin: f64) -> Area {
        Area {
            left: self.left + margin,
            top: self.top + margin,
            width: (self.width - 2.0 * margin).max(1.0),
            height: (self.height - 2.0 * margin).max(1.0),
            ..self
        }
    }
}

/// How much room a node takes with what stands beneath it: across, above its middle, below it.
pub fn need(radius: f64, rows: f64) -> (f64, f64, f64) {
    let below = radius + depth(radius, rows);
    match radius {
        r if r >= ROLE_FROM => (r + 96.0, r + AROUND, below),
        r if r >= WORDS_FROM => (r + 92.0, r + AROUND, below),
        r if r >= LABELS_FROM => (2.0 * r + 22.0, r + 9.0, below),
        r => (2.4 * r, 1.2 * r, below),
    }
}

/// The largest radius at which a node and its labels fit a cell of that area.
fn fit(width: f64, height: f64, area: Area) -> f64 {
    let fits = |radius: f64| {
        let (across, above, below) = need(radius, area.rows);
        across <= width && above + below <= height
    };
    let mut radius = area.largest;
    while radius > MIN && !fits(radius) {
        radius -= 0.5;
    }
    radius.max(MIN)
}

/// Rows and columns.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Cells {
    pub area: Area,
    pub columns: usize,
    pub rows: usize,
}

impl Cells {
    /// The division of `area` for `count` nodes in which they are largest; `wide` prefers few rows.
    pub fn best(area: Area, count: usize, wide: bool) -> Cells {
        let cells = |columns: usize| Cells { area, columns, rows: count.div_ceil(columns).max(1) };
        let value = |cells: Cells| {
            let (width, height) = cells.size();
            let radius = cells.radius();
            // Among divisions of one radius the one with cells of a good shape, or the widest.
            let shape = if wide { cells.columns as f64 } else { -(width / height.max(1.0)).ln().abs() };
            (radius, shape)
        };
        (1..=count.max(1))
            .map(cells)
            .max_by(|a, b| {
                let (a, b) = (value(*a), value(*b));
                a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1))
            })
            .unwrap_or(cells(1))
    }

    fn size(self) -> (f64, f64) {
        (self.area.width / self.columns as f64, self.area.height / self.rows as f64)
    }

    /// How large a node is that fits.
    pub fn radius(self) -> f64 {
        let (width, height) = self.size();
        fit(width, height, self.area)
    }

    /// Where a node of that radius stands in a cell.
    pub fn place(self, column: usize, row: usize, radius: f64) -> Point {
        let (width, height) = self.size();
        let (_, above, below) = need(radius, self.area.rows);
        Point {
            x: self.area.left + width * (column as f64 + 0.5),
            y: self.area.top + height * row as f64 + (height - above - below) / 2.0 + above,
        }
    }
}

/// Nodes in rows, left to right.
pub fn grid(area: Area, count: usize) -> Placement {
    let cells = Cells::best(area, count, false);
    let radius = cells.radius();
    let place = |node: usize| cells.place(node % cells.columns, node / cells.columns, radius);
    Placement { radius, places: (0..count).map(place).collect() }
}

/// Nodes along a line: from left to right on a flat arch, so that the line between two of them does
/// not run through a third; where one row has no room, to and fro.
pub fn chain(area: Area, count: usize) -> Placement {
    // The words under the first and the last are a little wider than their share of the row.
    let inner = Area { left: area.left + 10.0, width: area.width - 20.0, ..area };
    let one = Cells { area: inner, columns: count.max(1), rows: 1 };
    if count <= 3 || one.radius() >= LABELS_FROM && area.width > area.height {
        let radius = one.radius();
        let (_, above, below) = need(radius, area.rows);
        let rise = if count < 3 { 0.0 } else { ((area.height - above - below) * 0.6).clamp(0.0, 150.0) };
        let place = |node: usize| {
            let off = 2.0 * (node as f64 + 0.5) / count as f64 - 1.0;
            let at = one.place(node, 0, radius);
            Point { y: at.y + rise * (off * off - 0.5), ..at }
        };
        return Placement { radius, places: (0..count).map(place).collect() };
    }
    let cells = Cells::best(area, count, true);
    let radius = cells.radius();
    let place = |node: usize| {
        let (row, column) = (node / cells.columns, node % cells.columns);
        let column = if row % 2 == 0 { column } else { cells.columns - 1 - column };
        cells.place(column, row, radius)
    };
    Placement { radius, places: (0..count).map(place).collect() }
}

/// The maximum distance between two tiers that stand side by side, pixels.
const MAX_TIER_GAP: f64 = 330.0;

/// Tiers of one node each, from left to right: so what goes between them is seen longest, and on a phone, too, all have
/// their names.
fn in_a_row(area: Area, count: usize) -> Placement {
    let cells = Cells { area, columns: count, rows: 1 };
    // Two on a phone leave more room for the way between them than they take themselves.
    let (radius, gap) = match count {
        2 if area.width < NARROW => (cells.radius().min(area.width / 9.0), area.width * 0.6),
        _ => (cells.radius(), (area.width / count as f64).min(MAX_TIER_GAP)),
    };
    let place = |node: usize| {
        let off = node as f64 - (count as f64 - 1.0) / 2.0;
        Point { x: area.middle().x + gap * off, ..cells.place(node, 0, radius) }
    };
    Placement { radius, places: (0..count).map(place).collect() }
}

/// Rows with these numbers of nodes, top to bottom, each in the middle of its row.
pub fn tiers(area: Area, counts: &[usize]) -> Placement {
    if counts.len() > 1 && counts.iter().all(|&count| count == 1) {
        return in_a_row(area, counts.len());
    }
    // Little is written in a story: there a few equals stay side by side on a phone, too.
    let widest = counts.iter().copied().max().unwrap_or(1);
    let close = area.largest > RADIUS && area.width < NARROW && (4..=5).contains(&widest);
    let mut radius =
        if close { area.largest.min((area.width / widest as f64 - AROUND) / 2.0) } else { area.largest };
    let lines = |radius: f64| -> (usize, f64) {
        let (across, above, below) = need(radius, area.rows);
        let together = if close { widest } else { ((area.width / across) as usize).max(1) };
        let lines = counts.iter().map(|count| count.div_ceil(together)).sum::<usize>().max(1);
        (together, area.height / lines as f64 - above - below)
    };
    while radius > MIN && lines(radius).1 < 0.0 {
        radius -= 0.5;
    }
    let radius = radius.max(MIN);
    let (together, slack) = lines(radius);
    let (_, above, below) = need(radius, area.rows);
    let mut places = vec![];
    let mut top = area.top;
    for &count in counts {
        // Rows of one length, one more in the first: a single node would stand as if behind the one before it.
        let lines = count.div_ceil(together);
        for line in 0..lines {
            let here = count / lines + usize::from(line < count % lines);
            // A row that need not be full is not pulled apart to the edges.
            let gap = (area.width / here as f64).min(need(radius, area.rows).0 + 120.0);
            let first = area.middle().x - gap * (here as f64 - 1.0) / 2.0;
            let y = top + slack / 2.0 + above;
            places.extend((0..here).map(|i| Point { x: first + gap * i as f64, y }));
            top += above + below + slack;
        }
    }
    Placement { radius, places }
}
