//! Filling scores into the gradebook that Canvas or Moodle exports as CSV.

use std::collections::BTreeSet;

use faultline_i18n::tr;
use serde::Serialize;

use crate::csv::{self, Table};
use crate::{Row, Status, StudentId, Titles, round_points, with_title};

// The headings are in lowercase, in English and Spanish.
const ID_HEADINGS: [&str; 8] = [
    "sis user id",
    "sis login id",
    "id number",
    "username",
    "email address",
    "número de id",
    "nombre de usuario",
    "dirección de correo",
];
/// The columns that make up a name, in order.
const NAME_HEADINGS: [&str; 9] = [
    "student",
    "full name",
    "nombre completo",
    "first name",
    "nombre",
    "last name",
    "surname",
    "apellido(s)",
    "apellidos",
];
const IDENTIFIER_HEADINGS: [&str; 2] = ["identifier", "identificador"];
const GRADE_HEADINGS: [&str; 2] = ["grade", "calificación"];
const MAXIMUM_HEADINGS: [&str; 2] = ["maximum grade", "calificación máxima"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Format {
    /// Canvas's gradebook, which has a row of maximum points above the students.
    Canvas,
    /// The grading worksheet of one Moodle assignment.
    MoodleWorksheet,
    /// Moodle's gradebook, exported as a plain text file.
    MoodleGradebook,
}

#[derive(Clone, Debug, PartialEq)]
struct Person {
    /// The index of their row in the table.
    line: usize,
    name: String,
    /// The number that the LMS puts into the names of their files. May be empty.
    number: String,
    /// The IDs that they may work under.
    ids: Vec<StudentId>,
}

/// A class's gradebook, as exported by Canvas or Moodle.
#[derive(Clone, Debug, PartialEq)]
pub struct Roster {
    format: Format,
    table: Table,
    people: Vec<Person>,
}

/// A gradebook with the scores filled in, and everything that's left for the teacher to settle.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct FilledRoster {
    /// The file to import into the LMS.
    #[serde(skip)]
    pub csv: String,
    /// The heading of the column that holds the scores.
    pub column: String,
    /// The number of students whose score was filled in.
    pub filled: usize,
    /// The names of the students to whom no file can be traced. Their cells are unchanged.
    pub missing: Vec<String>,
    /// The name of each student whose only files are unreadable, with the reason. Their cells are unchanged.
    pub unreadable: Vec<String>,
    /// The sender or name of every other file that isn't [`Status::Graded`], with its notes.
    pub flagged: Vec<String>,
    /// A sentence about each file whose score wasn't filled in, or was filled in despite an unknown ID.
    pub unmatched: Vec<String>,
}

/// Returns every ID that a username, an email address or a name stands for.
pub(crate) fn ids_of(text: &str) -> impl Iterator<Item = StudentId> + use<> {
    let mailbox = text.split_once('@').map(|(mailbox, _)| mailbox.to_owned());
    let first_name_first = text.split_once(", ").map(|(last, first)| format!("{first} {last}"));
    [Some(text.to_owned()), mailbox, first_name_first].into_iter().flatten().filter_map(|id| id.parse().ok())
}

impl Roster {
    /// Parses Canvas's gradebook, Moodle's gradebook or a Moodle grading worksheet.
    ///
    /// # Errors
    ///
    /// Fails with a clause if the file is none of these, or has no students.
    pub fn parse(bytes: &[u8]) -> Result<Roster, String> {
        let unknown = || tr!("it isn’t a gradebook from Canvas or Moodle in UTF-8").to_owned();
        let table = str::from_utf8(bytes).ok().and_then(Table::parse).ok_or_else(unknown)?;
        let (names, ids) = (table.columns(&NAME_HEADINGS), table.columns(&ID_HEADINGS));
        let (canvas_id, identifier) = (table.column(&["id"]), table.column(&IDENTIFIER_HEADINGS));
        let format = match (canvas_id, identifier, table.column(&GRADE_HEADINGS)) {
            (Some(_), ..) if table.column(&["section"]).is_some() => Format::Canvas,
            (_, Some(_), Some(_)) => Format::MoodleWorksheet,
            _ if !ids.is_empty() => Format::MoodleGradebook,
            _ => return Err(unknown()),
        };
        let person = |(line, cells): (usize, &Vec<String>)| {
            let name = Vec::from_iter(names.iter().map(|column| cells[*column].trim())).join(" ");
            let label = canvas_id.or(identifier).map_or("", |column| cells[column].trim());
            let number: String = label.chars().filter(char::is_ascii_digit).collect();
            let ids = ids.iter().map(|column| &cells[*column]).chain([&name]).flat_map(|text| ids_of(text));
            let ids: Vec<StudentId> = ids.collect();
            // Canvas lists the account behind its Student View too, and a worksheet may hide the names.
            let is_student = match format {
                Format::MoodleGradebook => !ids.is_empty(),
                _ => !number.is_empty() && name != "Student, Test",
            };
            let name = if name.is_empty() { label.to_owned() } else { name };
            is_student.then_some(Person { line, name, number, ids })
        };
        let people: Vec<Person> = table.rows.iter().enumerate().skip(1).filter_map(person).collect();
        if people.is_empty() { Err(unknown()) } else { Ok(Roster { format, table, people }) }
    }

    /// Fills in the scores of `rows`, in the column of the assignment titled `title` or else in a new one. They're
    /// scaled to that column's maximum. No other cell changes.
    pub fn fill(&self, title: &str, rows: &[Row], titles: &Titles) -> FilledRoster {
        let mut table = self.table.clone();
        let out_of = rows.iter().map(|row| row.out_of).max().unwrap_or(0);
        let column = self.find_column(title).unwrap_or_else(|| self.add_column(&mut table, title, out_of));
        let mut result = FilledRoster { column: table.rows[0][column].clone(), ..FilledRoster::default() };
        let (files, senders) = self.match_files(rows, &mut result.unmatched);
        for row in rows.iter().filter(|row| row.status != Status::Graded) {
            let sender = self.sender(&row.file);
            let name = sender.map_or(&row.file, |sender| &self.people[sender].name);
            let notes: Vec<String> = row.notes.iter().map(|note| with_title(note, titles)).collect();
            let has_nothing_readable =
                sender.is_some_and(|it| files[it].is_empty() && !senders.contains(&it));
            let list = if has_nothing_readable { &mut result.unreadable } else { &mut result.flagged };
            list.push(format!("{name}: {}", notes.join(" ")));
        }
        let uploaders: BTreeSet<usize> = rows.iter().filter_map(|row| self.sender(&row.file)).collect();
        for (index, (person, files)) in self.people.iter().zip(files).enumerate() {
            let (name, share) = (&person.name, |row: &Row| row.score / f64::from(row.out_of.max(1)));
            let Some(first) = files.first() else {
                result.missing.extend((!uploaders.contains(&index)).then(|| name.clone()));
                continue;
            };
            if files.iter().any(|row| row.is_incomplete()) {
                result.unmatched.push(tr!("{name} has a file that isn’t fully graded."));
            } else if files.iter().any(|row| share(row) != share(first)) {
                result.unmatched.push(tr!("{name} has several files with different scores."));
            } else {
                let maximum = self.maximum(&table, person, column).unwrap_or_default();
                let points = maximum.trim().replace(',', ".").parse().unwrap_or(f64::from(out_of));
                let score = round_points(share(first) * points).to_string();
                let score = if maximum.contains(',') { score.replace('.', ",") } else { score };
                table.rows[person.line][column] = score;
                result.filled += 1;
            }
        }
        FilledRoster { csv: table.to_csv(), ..result }
    }

    /// Returns the files of each person, and the indices of the people who handed in any readable file.
    fn match_files<'r>(
        &self,
        rows: &'r [Row],
        notes: &mut Vec<String>,
    ) -> (Vec<Vec<&'r Row>>, BTreeSet<usize>) {
        let readable = rows.iter().filter(|row| row.status != Status::Unreadable);
        let readable: Vec<(&Row, &StudentId, Option<usize>)> =
            readable.filter_map(|row| Some((row, row.student.as_ref()?, self.sender(&row.file)))).collect();
        let mut files = vec![vec![]; self.people.len()];
        for &(row, id, sender) in &readable {
            let (file, owners) = (&row.file, self.find(|person| person.ids.contains(id)));
            let is_shared = || readable.iter().any(|other| other.1 == id && other.2 != sender);
            match (sender, &owners[..]) {
                (Some(sender), _) if owners.contains(&sender) => files[sender].push(row),
                (None, &[owner]) => files[owner].push(row),
                (None, []) => notes.push(tr!("{file}: Nobody in the gradebook has the ID {id}.")),
                (None, _) => notes.push(tr!("{file}: Several students in the gradebook have the ID {id}.")),
                // A gradebook doesn't have every kind of ID that a teacher may have asked for.
                (Some(sender), []) if !is_shared() => {
                    let name = &self.people[sender].name;
                    notes.push(tr!(
                        "{name} used the ID {id}, which isn’t in the gradebook. The file counts anyway."
                    ));
                    files[sender].push(row);
                }
                (Some(sender), _) => {
                    let name = &self.people[sender].name;
                    notes.push(tr!("{name} handed in a file with the ID {id}, which someone else has too."));
                }
            }
        }
        (files, readable.iter().filter_map(|(.., sender)| *sender).collect())
    }

    fn find(&self, predicate: impl Fn(&Person) -> bool) -> Vec<usize> {
        (0..self.people.len()).filter(|index| predicate(&self.people[*index])).collect()
    }

    /// Returns the person who uploaded a file, according to the prefix that the LMS gave its name.
    ///
    /// Canvas writes `perezana_LATE_<user>_<attachment>_<name>`, where `LATE` is optional. Moodle writes
    /// `Ana Pérez_<participant>_assignsubmission_file`, as either a prefix or a folder. The student chooses the rest of
    /// the name, so only the first match counts.
    fn sender(&self, path: &str) -> Option<usize> {
        let found = if self.format == Format::Canvas {
            let is_number = |part: &&str| part.parse::<u64>().is_ok();
            let parts: Vec<&str> = path.rsplit(['/', '\\']).next()?.split('_').skip(1).collect();
            let number = parts.windows(2).find(|pair| pair.iter().all(is_number))?[0];
            self.find(|person| person.number == number)
        } else {
            let prefix = path.split_once("_assignsubmission_")?.0.rsplit(['/', '\\']).next()?;
            let (name, number) = prefix.rsplit_once('_')?;
            match self.format {
                Format::MoodleWorksheet => self.find(|person| person.number == number),
                _ => self.find(|person| person.name == name),
            }
        };
        (found.len() == 1).then(|| found[0])
    }

    /// Finds a heading such as Canvas's `Week 3 (1234)` or Moodle's `Assignment: Week 3 (Real)`.
    fn find_column(&self, title: &str) -> Option<usize> {
        if self.format == Format::MoodleWorksheet {
            return self.table.column(&GRADE_HEADINGS);
        }
        let title = title.to_lowercase();
        self.table.rows[0].iter().position(|heading| {
            let heading = heading.to_lowercase();
            let name = heading.rsplit_once(" (").map(|(name, _)| name);
            match self.format {
                Format::Canvas => name == Some(title.as_str()),
                _ => name.and_then(|name| name.split_once(": ")).is_some_and(|(_, name)| name == title),
            }
        })
    }

    /// Adds a column, which Canvas and Moodle offer to import as a new assignment, and returns its index.
    fn add_column(&self, table: &mut Table, title: &str, out_of: u32) -> usize {
        // Canvas's totals come last, and have "(read only)" in place of their points.
        let totals =
            self.points_line().and_then(|line| table.rows[line].iter().position(|it| it.starts_with('(')));
        let column = totals.unwrap_or(table.rows[0].len());
        table.rows.iter_mut().for_each(|cells| cells.insert(column, String::new()));
        table.rows[0][column] = csv::cell(title);
        if let Some(line) = self.points_line() {
            table.rows[line][column] = out_of.to_string();
        }
        column
    }

    /// Returns the index of Canvas's row "Points Possible".
    fn points_line(&self) -> Option<usize> {
        let is_labeled = |line: &usize| !self.table.rows[*line][0].trim().is_empty();
        (1..self.people[0].line).find(is_labeled).filter(|_| self.format == Format::Canvas)
    }

    /// Returns the cell that holds the maximum for a person's score in `column`.
    fn maximum(&self, table: &Table, person: &Person, column: usize) -> Option<String> {
        match self.points_line() {
            Some(line) => Some(table.rows[line][column].clone()),
            None => Some(table.rows[person.line][table.column(&MAXIMUM_HEADINGS)?].clone()),
        }
    }
}
