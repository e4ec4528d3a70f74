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
const GROUP_HEADINGS: [&str; 2] = ["group", "grupo"];

/// The maximum grade that Moodle gives a new assignment or grade item.
const MOODLE_MAXIMUM: f64 = 100.0;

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
    /// The group that they submit with. May be empty.
    group: String,
}

/// The people who handed in a file, according to its name in the LMS's zip. Each is an index into [`Roster::people`].
#[derive(Clone, Debug, PartialEq)]
enum Sender {
    /// One student, or every member of a group.
    Known(Vec<usize>),
    /// One of these, whose names or groups look alike.
    Ambiguous(Vec<usize>),
    /// Moodle has named someone or some group that the gradebook doesn't have.
    Unlisted,
    /// The name doesn't say.
    Unknown,
}

impl Sender {
    fn people(&self) -> &[usize] {
        if let Sender::Known(people) = self { people } else { &[] }
    }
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
    /// A sentence about the maximum that the scores are scaled to, if neither the file nor the teacher gave one.
    pub warning: Option<String>,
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

/// Returns the words of a name in a form that survives Moodle's file names, which drop some punctuation.
fn name_key(name: &str) -> Vec<String> {
    let is_kept = |c: &char| c.is_alphanumeric() || ".-".contains(*c);
    let letters = |word: &str| word.chars().filter(is_kept).collect::<String>().to_lowercase();
    name.split([' ', '_']).map(letters).filter(|it| !it.is_empty()).collect()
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
        let group = table.column(&GROUP_HEADINGS).filter(|_| format == Format::MoodleWorksheet);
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
            let group = group.map_or("", |column| cells[column].trim()).to_owned();
            is_student.then_some(Person { line, name, number, ids, group })
        };
        let people: Vec<Person> = table.rows.iter().enumerate().skip(1).filter_map(person).collect();
        if people.is_empty() { Err(unknown()) } else { Ok(Roster { format, table, people }) }
    }

    /// Parses a maximum grade, with either decimal separator.
    ///
    /// # Errors
    ///
    /// Fails with a sentence unless it's a positive number.
    pub fn parse_maximum(text: &str) -> Result<f64, String> {
        let maximum = text.trim().replace(',', ".").parse().ok().filter(|it| (0.01..=1e6).contains(it));
        maximum.ok_or_else(|| tr!("The maximum grade must be a positive number.").to_owned())
    }

    /// Returns `true` if the file doesn't say what the scores are out of, so that the teacher should.
    pub fn needs_maximum(&self) -> bool {
        self.format != Format::Canvas && self.table.column(&MAXIMUM_HEADINGS).is_none()
    }

    /// Fills in the scores of `rows`, in the column of the assignment titled `title` or else in a new one. They're
    /// scaled to `maximum`, or else to that column's. No other cell changes.
    pub fn fill(&self, title: &str, rows: &[Row], titles: &Titles, maximum: Option<f64>) -> FilledRoster {
        let mut table = self.table.clone();
        let out_of = maximum.unwrap_or_else(|| match self.needs_maximum() {
            true => MOODLE_MAXIMUM,
            false => rows.iter().map(|row| row.out_of).max().unwrap_or(0).into(),
        });
        let column = self.find_column(title).unwrap_or_else(|| self.add_column(&mut table, title, out_of));
        let warning = (self.needs_maximum() && maximum.is_none()).then(|| {
            tr!(
                "This file doesn’t give the maximum grade, so the scores are out of {max}, Moodle’s default. Give the maximum if yours differs, or better, use the assignment’s grading worksheet.",
                max = MOODLE_MAXIMUM
            )
        });
        let mut result =
            FilledRoster { column: table.rows[0][column].clone(), warning, ..FilledRoster::default() };
        let sent: Vec<(&Row, Sender)> = rows.iter().map(|row| (row, self.sender(&row.file))).collect();
        let files = self.match_files(&sent, &mut result.unmatched);
        for (row, sender) in sent.iter().filter(|(row, _)| row.status != Status::Graded) {
            let people = sender.people();
            let name = if people.is_empty() { row.file.clone() } else { self.names(people) };
            let notes: Vec<String> = row.notes.iter().map(|note| with_title(note, titles)).collect();
            let has_nothing_readable = people.first().is_some_and(|&first| files[first].is_empty())
                && sent.iter().all(|(row, other)| other != sender || row.status == Status::Unreadable);
            let list = if has_nothing_readable { &mut result.unreadable } else { &mut result.flagged };
            list.push(format!("{name}: {}", notes.join(" ")));
        }
        let uploaders: BTreeSet<usize> =
            sent.iter().flat_map(|(_, sender)| sender.people()).copied().collect();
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
                let cell = self.maximum(&table, person, column).unwrap_or_default();
                let points = maximum.or(cell.trim().replace(',', ".").parse().ok()).unwrap_or(out_of);
                let score = round_points(share(first) * points).to_string();
                let score = if cell.contains(',') { score.replace('.', ",") } else { score };
                table.rows[person.line][column] = score;
                result.filled += 1;
            }
        }
        FilledRoster { csv: table.to_csv(), ..result }
    }

    /// Returns the readable files that count for each person, and adds a note about each doubt.
    fn match_files<'r>(&self, sent: &[(&'r Row, Sender)], notes: &mut Vec<String>) -> Vec<Vec<&'r Row>> {
        let mut files = vec![vec![]; self.people.len()];
        for (row, sender) in sent {
            let Some(id) = &row.student else { continue };
            let is_shared =
                sent.iter().any(|(row, other)| row.student.as_ref() == Some(id) && other != sender);
            let (people, note) = self.credit(&row.file, id, sender, is_shared);
            people.into_iter().for_each(|person| files[person].push(*row));
            notes.extend(note);
        }
        files
    }

    /// Returns the people for whom one file counts, and a note if there's any doubt. `is_shared` says whether another
    /// sender used the same ID.
    fn credit(
        &self,
        file: &str,
        id: &StudentId,
        sender: &Sender,
        is_shared: bool,
    ) -> (Vec<usize>, Option<String>) {
        let owners = self.find(|person| person.ids.contains(id));
        let clash = |name: &str| tr!("{name} handed in a file with the ID {id}, which someone else has too.");
        let (people, note) = match (sender, &owners[..]) {
            (Sender::Known(people), _) if owners.iter().any(|&owner| self.is_on_team(owner, people)) => {
                return (people.clone(), None);
            }
            (Sender::Unknown, [_]) => return (owners, None),
            // A gradebook doesn't have every kind of ID that a teacher may have asked for.
            (Sender::Known(people), []) if !is_shared => {
                let name = self.names(people);
                (
                    people.clone(),
                    tr!("{name} used the ID {id}, which isn’t in the gradebook. The file counts anyway."),
                )
            }
            (Sender::Known(people), _) => (vec![], clash(&self.names(people))),
            (Sender::Ambiguous(people), [owner]) if people.contains(owner) && !is_shared => {
                let (names, name) = (self.names(people), self.names(&owners));
                (owners, tr!("{file}: Its name fits {names}. It counts only for {name}, whose ID it has."))
            }
            (Sender::Ambiguous(people), _) => {
                let names = self.names(people);
                (vec![], tr!("{file}: It could be from any of these, so nobody gets its score: {names}."))
            }
            (Sender::Unlisted, [_]) if is_shared => (vec![], clash(file)),
            (Sender::Unlisted, [_]) => {
                let name = self.names(&owners);
                let note = tr!(
                    "{file}: Its sender isn’t in the gradebook, so it counts only for {name}, whose ID it has. For groups, use the grading worksheet."
                );
                (owners, note)
            }
            (_, []) => (vec![], tr!("{file}: Nobody in the gradebook has the ID {id}.")),
            _ => (vec![], tr!("{file}: Several students in the gradebook have the ID {id}.")),
        };
        (people, Some(note))
    }

    /// Returns `true` if `person` is one of `people`, or submits with one of them.
    fn is_on_team(&self, person: usize, people: &[usize]) -> bool {
        let group = &self.people[person].group;
        people.iter().any(|&other| other == person || !group.is_empty() && self.people[other].group == *group)
    }

    fn find(&self, predicate: impl Fn(&Person) -> bool) -> Vec<usize> {
        (0..self.people.len()).filter(|index| predicate(&self.people[*index])).collect()
    }

    fn names(&self, people: &[usize]) -> String {
        Vec::from_iter(people.iter().map(|&person| &*self.people[person].name)).join(" / ")
    }

    /// Reads the prefix that the LMS gave a file's name. The student chooses the rest of it, so only the first match
    /// counts.
    fn sender(&self, path: &str) -> Sender {
        let sender =
            if self.format == Format::Canvas { self.canvas_sender(path) } else { self.moodle_sender(path) };
        sender.unwrap_or(Sender::Unknown)
    }

    /// Canvas writes `perezana_LATE_<user>_<attachment>_<name>`, where `LATE` is optional.
    fn canvas_sender(&self, path: &str) -> Option<Sender> {
        let is_number = |part: &&str| part.parse::<u64>().is_ok();
        let parts: Vec<&str> = path.rsplit(['/', '\\']).next()?.split('_').skip(1).collect();
        let number = parts.windows(2).find(|pair| pair.iter().all(is_number))?[0];
        Some(self.find(|person| person.number == number)).filter(|it| it.len() == 1).map(Sender::Known)
    }

    /// Moodle writes `Ana Pérez_<participant>_assignsubmission_file` or `Team A_<group>_assignsubmission_file`, as either
    /// a prefix or a folder. Groups and participants are numbered separately, so the number means nothing by itself.
    /// Older versions write `Team A-Ana Pérez_<participant>` for each member.
    fn moodle_sender(&self, path: &str) -> Option<Sender> {
        let prefix = path.split_once("_assignsubmission_")?.0.rsplit(['/', '\\']).next()?;
        let (name, number) = prefix.rsplit_once('_')?;
        // With anonymous submissions, the name is "Participant" and the number.
        let (key, anonymous) = (name_key(name), name_key(prefix));
        let students = self.find(|person| {
            let names =
                || [person.name.clone(), format!("{}-{}", person.group, person.name)].map(|it| name_key(&it));
            (self.format == Format::MoodleGradebook || person.number == number)
                && names().iter().any(|it| *it == key || *it == anonymous)
        });
        let members = self.find(|person| !key.is_empty() && name_key(&person.group) == key);
        let groups: BTreeSet<&str> = members.iter().map(|&member| &*self.people[member].group).collect();
        let candidates = students.len() + groups.len();
        let people = Vec::from_iter(BTreeSet::from_iter(students.into_iter().chain(members)));
        Some(match (candidates, people.len()) {
            (0, _) => Sender::Unlisted,
            (1, _) | (_, 1) => Sender::Known(people),
            _ => Sender::Ambiguous(people),
        })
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
    fn add_column(&self, table: &mut Table, title: &str, out_of: f64) -> usize {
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
