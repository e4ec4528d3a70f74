//! SVG path data for lines and point markers. Paths can be combined by concatenating them.

use faultline_scene::Px;

/// An `(x, y)` position in SVG user units.
pub type Point = (f64, f64);

fn move_to((x, y): Point) -> String {
    format!("M{} {}", Px(x), Px(y))
}

/// Returns a horizontal line from `start` to `x`.
pub fn horizontal(start: Point, x: f64) -> String {
    format!("{}H{}", move_to(start), Px(x))
}

/// Returns a vertical line from `start` to `y`.
pub fn vertical(start: Point, y: f64) -> String {
    format!("{}V{}", move_to(start), Px(y))
}

/// Returns a rectangle with the given opposite corners.
pub fn rectangle(corner: Point, (x, y): Point) -> String {
    format!("{}H{}V{}Z", vertical(corner, y), Px(x), Px(corner.1))
}

/// Returns straight lines between consecutive points.
pub fn polyline(points: &[Point]) -> String {
    let Some((&first, rest)) = points.split_first() else { return String::new() };
    rest.iter().fold(move_to(first), |path, &(x, y)| path + &format!("L{} {}", Px(x), Px(y)))
}

/// Returns a step line that holds each y until the next point, and the last one until `end_x`.
///
/// Consecutive points with the same x are merged into one vertical stroke that covers all of them.
pub fn steps(points: &[Point], end_x: f64) -> String {
    let mut path = String::new();
    for column in points.chunk_by(|a, b| a.0 == b.0) {
        let (x, y) = column[column.len() - 1];
        let (top, bottom) = column.iter().fold((y, y), |(top, bottom), (_, y)| (y.min(top), y.max(bottom)));
        path += &if path.is_empty() { move_to((x, y)) } else { format!("H{}", Px(x)) };
        if top < bottom {
            path += &format!("V{}V{}", Px(bottom), Px(top));
        }
        path += &format!("V{}", Px(y));
    }
    if path.is_empty() { path } else { format!("{path}H{}", Px(end_x)) }
}

/// Returns a zero-length line at each point, which `stroke-linecap: round` turns into a dot. Unlike a circle,
/// it takes its size from the style sheet.
pub fn dots(points: &[Point]) -> String {
    points.iter().map(|&point| move_to(point) + "h0").collect()
}

/// Returns a diamond around each point.
pub fn diamonds(points: &[Point]) -> String {
    points.iter().map(|&(x, y)| move_to((x - 6.0, y)) + "l6 -6l6 6l-6 6Z").collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coordinates_have_at_most_one_decimal() {
        assert_eq!(polyline(&[(0.0, 1.26), (10.04, 2.0), (20.5, 3.0)]), "M0 1.3L10 2L20.5 3");
        assert_eq!(horizontal((1.0, 2.0), 3.33) + &vertical((1.0, 2.0), 4.0), "M1 2H3.3M1 2V4");
        assert_eq!(rectangle((1.0, 9.0), (4.0, 2.0)), "M1 9V2H4V9Z");
    }

    #[test]
    fn step_line_merges_points_with_the_same_x() {
        let points = [(0.0, 9.0), (5.0, 1.0), (5.0, 8.0), (5.0, 4.0)];
        assert_eq!(steps(&points, 20.0), "M0 9V9H5V8V1V4H20");
    }

    #[test]
    fn markers_are_centered_on_their_points() {
        assert_eq!(dots(&[(1.0, 2.0), (3.0, 4.0)]), "M1 2h0M3 4h0");
        assert_eq!(diamonds(&[(11.0, 6.0)]), "M5 6l6 -6l6 6l-6 6Z");
    }

    #[test]
    fn no_points_give_an_empty_path() {
        assert_eq!([polyline(&[]), steps(&[], 9.0), dots(&[])], ["", "", ""]);
    }
}
