//! Scroll arithmetic for virtualized lists with a fixed row height.

use std::ops::Range;

/// The number of extra rows rendered on each side, so that scrolling doesn't expose a gap.
const OVERSCAN_ROWS: usize = 8;

/// Returns the rows to render for a list of `count` rows that is scrolled to `top_px`.
pub fn visible_rows(count: usize, row_px: f64, top_px: f64, height_px: f64) -> Range<usize> {
    let first = (top_px.max(0.0) / row_px) as usize;
    let visible_count = (height_px.max(0.0) / row_px).ceil() as usize + 1;
    let end = (first + visible_count + OVERSCAN_ROWS).min(count);
    first.saturating_sub(OVERSCAN_ROWS).min(end)..end
}

/// Returns a scroll position that shows `row` and its neighbor, or `None` if `row` is already visible.
pub fn scroll_to_reveal(row: usize, row_px: f64, top_px: f64, height_px: f64) -> Option<f64> {
    let (row_top, row_bottom) = (row as f64 * row_px, (row + 1) as f64 * row_px);
    if row_top < top_px {
        Some((row_top - row_px).max(0.0))
    } else if row_bottom > top_px + height_px {
        Some((row_bottom - height_px + row_px).max(0.0))
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renders_visible_rows_with_overscan() {
        assert_eq!(visible_rows(100_000, 50.0, 0.0, 400.0), 0..17);
        assert_eq!(visible_rows(100_000, 50.0, 500_000.0, 400.0), 9_992..10_017);
        assert_eq!(visible_rows(5, 50.0, 0.0, 400.0), 0..5);
        assert_eq!(visible_rows(0, 50.0, 900.0, 400.0), 0..0);
        assert_eq!(visible_rows(10, 50.0, 90_000.0, 400.0), 10..10, "scrolled past the end of the list");
    }

    #[test]
    fn reveals_row_and_neighbor() {
        assert_eq!(scroll_to_reveal(3, 50.0, 0.0, 400.0), None);
        assert_eq!(scroll_to_reveal(8, 50.0, 0.0, 400.0), Some(100.0));
        assert_eq!(scroll_to_reveal(0, 50.0, 600.0, 400.0), Some(0.0));
        assert_eq!(scroll_to_reveal(5, 50.0, 600.0, 400.0), Some(200.0));
    }
}
