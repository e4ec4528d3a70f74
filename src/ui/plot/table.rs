//! A chart's data as a table.

use faultline_model::text::write_csv_row;

use crate::ui::*;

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
