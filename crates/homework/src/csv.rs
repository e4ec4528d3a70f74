//! Reading CSV, and writing it with protection against formula injection in text that students control.

use csv_core::{ReadFieldResult, ReaderBuilder};
use faultline_model::text::write_csv_row;

/// The most cells in a table once its rows are padded, which bounds its memory.
const MAX_CELLS: usize = 5_000_000;

/// A CSV file that can be edited and written back in its own dialect.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Table {
    /// The header and the other rows, all of the same length.
    pub rows: Vec<Vec<String>>,
    delimiter: char,
}

impl Table {
    /// Parses text that is separated by commas, semicolons or tabs. Returns `None` if it's empty or too large.
    pub fn parse(text: &str) -> Option<Table> {
        let text = text.trim_start_matches('\u{feff}');
        let delimiter = text.chars().find(|c| matches!(c, ',' | ';' | '\t'))?;
        let mut reader = ReaderBuilder::new().delimiter(delimiter as u8).build();
        let (mut input, mut field, mut length) = (text.as_bytes(), vec![0; text.len() + 1], 0);
        let (mut rows, mut cells) = (vec![], vec![]);
        loop {
            let (result, read, written) = reader.read_field(input, &mut field[length..]);
            (input, length) = (&input[read..], length + written);
            match result {
                ReadFieldResult::InputEmpty => {}
                ReadFieldResult::Field { record_end } => {
                    cells.push(String::from_utf8_lossy(&field[..length]).into_owned());
                    length = 0;
                    rows.extend(record_end.then(|| std::mem::take(&mut cells)));
                }
                ReadFieldResult::End | ReadFieldResult::OutputFull => break,
            }
        }
        let width =
            rows.iter().map(Vec::len).max().filter(|width| width.saturating_mul(rows.len()) <= MAX_CELLS)?;
        rows.iter_mut().for_each(|cells| cells.resize(width, String::new()));
        Some(Table { rows, delimiter })
    }

    /// Returns the indices of the columns with these lowercase headings, in the order of `headings`.
    pub fn columns(&self, headings: &[&str]) -> Vec<usize> {
        let position =
            |heading: &&str| self.rows[0].iter().position(|cell| cell.trim().to_lowercase() == *heading);
        headings.iter().filter_map(position).collect()
    }

    /// Returns the first of [`Table::columns`].
    pub fn column(&self, headings: &[&str]) -> Option<usize> {
        self.columns(headings).first().copied()
    }

    /// Returns the file with every cell unchanged, as the program that exported it expects.
    pub fn to_csv(&self) -> String {
        let quote = |cell: &String| match cell.contains(['"', '\n', '\r', self.delimiter]) {
            true => format!("\"{}\"", cell.replace('"', "\"\"")),
            false => cell.clone(),
        };
        let delimiter = self.delimiter.to_string();
        self.rows
            .iter()
            .map(|cells| Vec::from_iter(cells.iter().map(quote)).join(&delimiter) + "\r\n")
            .collect()
    }
}

/// Appends a row. Spreadsheets evaluate a cell that starts like a formula, even inside quotes, so such a cell gets
/// a leading apostrophe (OWASP, "CSV Injection").
pub(crate) fn write_row(csv: &mut String, fields: impl IntoIterator<Item = String>) {
    write_csv_row(csv, &Vec::from_iter(fields.into_iter().map(|field| cell(&field))));
}

/// Returns `field` in a form that no spreadsheet evaluates.
pub(crate) fn cell(field: &str) -> String {
    const FORMULA_STARTS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];
    let mut text = String::new();
    // In many locales, a spreadsheet splits rows at semicolons and ignores the quotes around them.
    let mut starts_cell = true;
    for c in field.chars() {
        // Control characters could also forge a row, or take over the terminal that displays it.
        let c = if c.is_control() { ' ' } else { c };
        if starts_cell && FORMULA_STARTS.contains(&c) {
            text.push('\'');
        }
        starts_cell = c == ';' || starts_cell && (c.is_whitespace() || c == '"');
        text.push(c);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_starts_a_formula() {
        let cases = [
            ("ana-2@example.org", "ana-2@example.org"),
            ("=1+1", "'=1+1"),
            ("\t@SUM(A1)", " '@SUM(A1)"),
            ("-2", "'-2"),
            ("a;+cmd", "a;'+cmd"),
            ("a\r\n=1", "a  =1"),
            ("=HYPERLINK(\"x\",\"y\")", "'=HYPERLINK(\"x\",\"y\")"),
        ];
        for (field, expected) in cases {
            assert_eq!(cell(field), expected);
        }
    }
}
