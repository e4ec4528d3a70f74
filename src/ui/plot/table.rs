//! A chart's data as a table.

use faultline_model::text::write_csv_row;

use crate::ui::*;

/// The most rows in a [`series_table`], which is rebuilt as its chart grows.
const MAX_SERIES_ROWS: usize = 30;

/// A chart's data in tabular form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The untranslated column headers.
    pub headers: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

impl Table {
    /// Renders the table without its first `skipped` rows.
    pub fn render(&self, skipped: usize) -> View {
        let head = self.headers.iter().map(|name| view! { <th scope="col">{translate(name)}</th> });
        let row = |row: &Vec<String>| {
            let cells = row.iter().map(|cell| view! { <td>{cell.clone()}</td> });
            view! { <tr>{cells.collect_view()}</tr> }
        };
        view! {
            <table>
                <thead><tr>{head.collect_view()}</tr></thead>
                <tbody>{self.rows[skipped..].iter().map(row).collect_view()}</tbody>
            </table>
        }
    }

    pub fn to_csv(&self) -> String {
        let mut csv = String::new();
        std::iter::once(&self.headers).chain(&self.rows).for_each(|row| write_csv_row(&mut csv, row));
        csv
    }
}

/// Renders a series as a table that only screen readers see. `name` may be empty, and `cells` formats a point.
pub fn series_table(
    x_header: &str,
    name: &str,
    points: &[(f64, f64)],
    cells: &dyn Fn(f64, f64) -> Vec<String>,
) -> View {
    let name = if name.is_empty() { msg!("Value") } else { name };
    let table = Table {
        headers: vec![x_header.to_owned(), name.to_owned()],
        rows: downsample(points).map(|(x, y)| cells(x, y)).collect(),
    };
    view! { <div class="sr">{table.render(0)}</div> }
}

/// Divides `points` into at most [`MAX_SERIES_ROWS`] groups, and returns the highest point of each.
fn downsample(points: &[(f64, f64)]) -> impl Iterator<Item = (f64, f64)> {
    let groups = points.chunks(points.len().div_ceil(MAX_SERIES_ROWS).max(1));
    groups.filter_map(|group| group.iter().copied().max_by(|a, b| a.1.total_cmp(&b.1)))
}

#[cfg(test)]
mod tests {
    use super::{MAX_SERIES_ROWS, downsample};

    #[test]
    fn a_long_series_keeps_its_spike() {
        let mut points = [(0.0, 1.0); 100];
        points[41] = (41.0, 9.0);
        assert!(downsample(&points).any(|point| point == points[41]));
        assert!(downsample(&points).count() <= MAX_SERIES_ROWS);
        assert_eq!([0, 5].map(|len| downsample(&points[..len]).count()), [0, 5]);
    }
}
