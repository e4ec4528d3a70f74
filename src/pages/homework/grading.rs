//! The teacher's page for grading: drop the files, watch the table fill in, and download it.

use faultline_homework::{
    Assignment, AssignmentError, FilledRoster, Gradebook, Item, Mark, Outcome, Roster, Row, Status,
    SubmissionError, Titles, with_title,
};
use js_sys::Uint8Array;
use leptos::html::Input;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::grader::Grader;
use super::listing::{Listings, with_listings};
use super::{
    absolute, alert, assignment_url, link_problem, on_dropped_files, outcome_class, outcome_label,
    replace_url, save_file, to_vec,
};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The state of the page.
#[derive(Clone, Copy)]
struct Page {
    grader: Grader,
    /// The assignment from the teacher's link.
    given: RwSignal<Option<Assignment>>,
    error: RwSignal<Option<String>>,
    rows: Memo<Vec<Row>>,
    /// The assignment that the files are graded against.
    assignment: Memo<Option<Assignment>>,
    /// The LMS's gradebook and the name of its file.
    roster: RwSignal<Option<(String, Roster)>>,
    /// The items' titles, once the listings have loaded.
    titles: RwSignal<Titles>,
}

pub fn view(assignment: Result<Assignment, AssignmentError>) -> View {
    let grader = Grader::new();
    let page = Page {
        grader,
        error: RwSignal::new(link_problem(&assignment)),
        given: RwSignal::new(assignment.ok()),
        rows: Memo::new(move |_| grader.book.with(Gradebook::rows)),
        assignment: Memo::new(move |_| grader.book.with(|book| book.assignment().cloned())),
        roster: RwSignal::new(None),
        titles: RwSignal::new(Titles::new()),
    };
    grader.update(|book| book.set_assignment(page.given.get_untracked()));
    let has_rows = Memo::new(move |_| page.rows.with(|rows| !rows.is_empty()));
    view! {
        <p class="homework-kicker"><a href="teach/">{tr!("For teachers")}</a></p>
        <h1>{tr!("Grade homework")}</h1>
        <p class="lead">{tr!("Every run is replayed and all code is judged again, here in your browser. Nothing is uploaded.")}</p>
        <div class="homework-inputs">{page.drop_zone()}{page.link_field()}</div>
        {move || page.error.get().map(alert)}
        {page.version_warning()}
        {move || page.roster.get().map(|(name, roster)| page.roster_card(name, roster))}
        {move || has_rows.get().then(|| view! { {page.toolbar()}{page.results()} })}
    }
}

impl Page {
    fn add_files(self, mut files: Vec<File>) {
        files.sort_by_key(File::name);
        leptos::task::spawn_local(async move {
            let mut uploads = vec![];
            for file in &files {
                uploads.push((file.name(), read_upload(file).await));
            }
            self.grader
                .update(|book| uploads.into_iter().for_each(|(name, bytes)| self.add(book, name, bytes)));
        });
    }

    /// Adds a student's file, a zip or the LMS's gradebook. Anything unusable gets a row with the reason.
    fn add(self, book: &mut Gradebook, name: String, bytes: Result<Vec<u8>, String>) {
        match bytes {
            Ok(bytes) if name.to_ascii_lowercase().ends_with(".csv") => match Roster::parse(&bytes) {
                Ok(roster) => self.roster.set(Some((name, roster))),
                Err(reason) => book.add_file(&name, Err(reason)),
            },
            Ok(bytes) => book.add_upload(&name, &bytes),
            Err(reason) => book.add_file(&name, Err(reason)),
        }
    }

    /// Renders the LMS's gradebook: who is missing or unmatched, and the button that downloads it with the scores.
    fn roster_card(self, name: String, roster: Roster) -> View {
        let is_busy = Memo::new(move |_| self.grader.progress.with(Option::is_some));
        let maximum = RwSignal::new(Ok(None));
        let field = roster.needs_maximum().then(|| maximum_field(maximum));
        let result = Memo::new(move |_| {
            let assignment = self.assignment.get().filter(|_| !is_busy.get())?;
            let (titles, maximum) = (self.titles.get(), maximum.get().ok()?);
            let fill = |rows: &[Row]| roster.fill(assignment.title(), rows, &titles, maximum);
            self.rows.with(|rows| (!rows.is_empty()).then(|| fill(rows)))
        });
        let download = move |_| {
            let Some(FilledRoster { csv, .. }) = result.get_untracked() else { return };
            let name = self.grader.book.with_untracked(Gradebook::csv_name);
            self.error.set(save_file(&format!("import-{name}"), &csv, "text/csv").err());
        };
        let list = |heading: &'static str, lines: Vec<String>| {
            let is_empty = lines.is_empty();
            let lines = lines.into_iter().map(|line| view! { <li>{line}</li> }).collect_view();
            (!is_empty).then(|| view! { <h3>{heading}</h3><ul aria-label=heading tabindex="0">{lines}</ul> })
        };
        let details = move || match result.get() {
            None if let Err(reason) = maximum.get() => alert(reason),
            None => {
                view! { <p>{tr!("The scores will be filled in once the students’ files are graded.")}</p> }
            }
            Some(FilledRoster {
                column, warning, filled, missing, unreadable, flagged, unmatched, ..
            }) => view! {
                <p>
                    {trn!("{n} score filled in.", "{n} scores filled in.", filled)}" "
                    {tr!("The column is “{column}”.")}
                </p>
                {warning.map(|warning| view! { <div class="notice warning" role="status"><p>{warning}</p></div> })}
                {list(tr!("No file found"), missing)}
                {list(tr!("Unreadable file"), unreadable)}
                {list(tr!("Check before importing"), [unmatched, flagged].concat())}
            },
        };
        let is_pending = move || result.with(Option::is_none);
        view! {
            <section class="homework-card homework-roster" aria-label=tr!("Gradebook")>
                <h2>{tr!("Gradebook")}" "<small>{name}</small></h2>
                {field}
                {details}
                <button type="button" class="btn p" disabled=is_pending on:click=download>{tr!("Download gradebook")}</button>
            </section>
        }
    }

    fn version_warning(self) -> impl IntoView {
        let warning = Memo::new(move |_| self.grader.book.with(Gradebook::version_warning));
        move || {
            let (text, editor) = (warning.get()?, assignment_url("new/", &self.given.get()?));
            Some(view! {
                <p class="homework-notice unsolved" role="status">
                    {text}" "<a href=editor target="_blank">{tr!("Open the assignment editor")}</a>
                </p>
            })
        }
    }

    fn set_link(self, link: &str) {
        let assignment = (!link.trim().is_empty()).then(|| Assignment::from_link(link)).transpose();
        self.error.set(assignment.as_ref().err().map(|reason| tr!("That link can’t be used: {reason}.")));
        let assignment = assignment.unwrap_or_default();
        replace_url(
            &assignment.as_ref().map_or("homework/grade/".to_owned(), |it| assignment_url("grade/", it)),
        );
        self.grader.update(|book| book.set_assignment(assignment.clone()));
        self.given.set(assignment);
    }

    fn drop_zone(self) -> View {
        let is_dragging = on_dropped_files(move |files| self.add_files(files));
        let input = NodeRef::<Input>::new();
        let on_change = move |_| {
            let Some(input) = input.get_untracked() else { return };
            self.add_files(to_vec(input.files()));
            input.set_value("");
        };
        view! {
            <div class="homework-drop" class:over=is_dragging>
                <b>{tr!("Drop the students’ files here")}</b>
                <p>{tr!("The zip from Canvas or Moodle works too. Add Canvas’s gradebook or Moodle’s grading worksheet to get it back with the scores.")}</p>
                <button
                    id="homework-choose" type="button" class="btn p"
                    on:click=move |_| input.get_untracked().iter().for_each(|input| input.click())
                >
                    {tr!("Choose files")}
                </button>
                <input node_ref=input type="file" multiple hidden on:change=on_change/>
            </div>
        }
    }

    fn link_field(self) -> View {
        let link = self.given.get_untracked().map(|assignment| absolute(&assignment_url("", &assignment)));
        let help = move || match (self.assignment.get(), self.given.with(Option::is_some)) {
            (Some(it), true) => tr!(
                "Grading against “{title}”. Files made for anything else are flagged.",
                title = it.title()
            ),
            (Some(it), false) => {
                tr!(
                    "Grading against “{title}”, which most of the files name. Paste your link to be sure.",
                    title = it.title()
                )
            }
            (None, _) => {
                tr!("Paste the link that you gave to students, so that a file can’t choose its own items.")
                    .to_owned()
            }
        };
        view! {
            <div class="homework-card homework-id">
                <label for="homework-link">{tr!("Assignment link (optional)")}</label>
                <input
                    id="homework-link" class="input" type="text" inputmode="url" autocomplete="off" value=link
                    aria-describedby="homework-link-help" on:change=move |event| self.set_link(&event_target_value(&event))
                />
                <p id="homework-link-help">{help}</p>
            </div>
        }
    }

    fn toolbar(self) -> View {
        let Grader { book, progress, .. } = self.grader;
        let is_busy = Memo::new(move |_| progress.with(Option::is_some));
        let has_work = |book: &Gradebook| !book.tasks().is_empty() || !book.missing_fingerprints().is_empty();
        let is_unfinished = Memo::new(move |_| !is_busy.get() && book.with(has_work));
        let summary = move || {
            if is_busy.get() {
                return tr!("Grading…").to_owned();
            }
            let (files, flagged) = self
                .rows
                .with(|rows| (rows.len(), rows.iter().filter(|row| row.status != Status::Graded).count()));
            match flagged {
                0 => trn!("{n} file graded", "{n} files graded", files),
                _ => format!(
                    "{} · {}",
                    trn!("{n} file", "{n} files", files),
                    trn!("{n} needs attention", "{n} need attention", flagged)
                ),
            }
        };
        let download = move |_| {
            // Excel needs the byte order mark to read the file as UTF-8.
            let saved = book.with_untracked(|book| {
                let csv = book.to_csv(&self.titles.get_untracked());
                save_file(&book.csv_name(), &format!("\u{feff}{csv}"), "text/csv")
            });
            self.error.set(saved.err());
        };
        let clear = move |_| {
            self.grader.update(Gradebook::clear_files);
            self.roster.set(None);
            focus_on("#homework-choose");
        };
        // One button serves both purposes, so that it keeps the focus.
        let toggle =
            move |_| if is_busy.get_untracked() { self.grader.cancel() } else { self.grader.update(|_| {}) };
        view! {
            <div class="homework-toolbar">
                <h2 aria-live="polite">{summary}</h2>
                <progress
                    hidden=move || !is_busy.get() aria-label=tr!("Grading…")
                    max=move || progress.get().map(|(_, total)| total) value=move || progress.get().map(|(done, _)| done)
                ></progress>
                <p class="homework-actions">
                    <button type="button" class="btn" hidden=move || !is_busy.get() && !is_unfinished.get() on:click=toggle>
                        {move || if is_busy.get() { tr!("Cancel") } else { tr!("Grade the rest") }}
                    </button>
                    <button type="button" class="btn" on:click=clear>{tr!("Clear")}</button>
                    <button type="button" class="btn p" disabled=is_busy on:click=download>{tr!("Download CSV")}</button>
                </p>
            </div>
        }
    }

    fn results(self) -> impl IntoView {
        move || {
            let assignment = self.assignment.get();
            let items = assignment.as_ref().map(|it| it.items().to_vec()).unwrap_or_default();
            with_listings(Some(items.clone()), move |listings| match &assignment {
                Some(assignment) => self.table(&items, &listings.with_own(assignment)),
                None => self.table(&items, &listings),
            })
        }
    }

    fn table(self, items: &[Item], listings: &Listings) -> View {
        let described = || items.iter().map(|item| listings.describe(item));
        self.titles.set(described().map(|it| (it.item, it.title)).collect());
        let headings = described().map(|it| view! { <th scope="col" class="homework-mark">{it.title}</th> });
        let headings = headings.collect_view();
        let titles = StoredValue::new(described().map(|it| (it.item, it.title)).collect::<Titles>());
        let items = StoredValue::new(items.to_vec());
        let is_busy = Memo::new(move |_| self.grader.progress.with(Option::is_some));
        let rows = move || {
            let is_pending = |row: &Row| row.is_incomplete() && is_busy.get();
            self.rows
                .get()
                .into_iter()
                .enumerate()
                .map(|(index, row)| (index, is_pending(&row), row))
                .collect::<Vec<_>>()
        };
        let key = [Outcome::Solved, Outcome::Unsolved, Outcome::Missing, Outcome::Rejected].map(|outcome| {
            view! { <span class=format!("homework-badge {}", outcome_class(outcome))>{outcome_label(outcome)}</span> }
        });
        let has_draw = self.assignment.with_untracked(|it| it.as_ref().is_some_and(|it| it.draw().is_some()));
        view! {
            <p class="homework-key">
                {key}
                <span>
                    {tr!("Select a mark to open the student’s run or code.")}" "
                    {has_draw.then(|| tr!("An empty cell is an item that the student wasn’t assigned."))}
                </span>
            </p>
            <div class="homework-card homework-table" role="region" aria-label=tr!("Grades") tabindex="0">
                <table>
                    <thead>
                        <tr>
                            <th scope="col">{tr!("Student")}</th>
                            <th scope="col">{tr!("Score")}</th>
                            {headings}
                            <th scope="col">{tr!("Notes")}</th>
                        </tr>
                    </thead>
                    <tbody>
                        <For each=rows key=row_key let(row)>
                            {titles.with_value(|titles| table_row(row.2, row.1, &items.read_value(), titles))}
                        </For>
                    </tbody>
                </table>
            </div>
        }
    }
}

/// Renders the field for the maximum grade, for a gradebook that doesn't give it.
fn maximum_field(maximum: RwSignal<Result<Option<f64>, String>>) -> View {
    let on_input = move |event| {
        let text = event_target_value(&event);
        maximum.set((!text.trim().is_empty()).then(|| Roster::parse_maximum(&text)).transpose());
    };
    view! {
        <p class="homework-actions">
            <label for="homework-maximum">{tr!("Maximum grade in Moodle")}</label>
            <input
                id="homework-maximum" class="input" type="text" inputmode="decimal" size="6" placeholder="100" autocomplete="off"
                aria-invalid=move || maximum.with(Result::is_err).then_some("true") on:input=on_input
            />
        </p>
    }
}

/// Returns a key that changes whenever a row has to be rendered again.
fn row_key((index, is_pending, row): &(usize, bool, Row)) -> (usize, bool, String) {
    (*index, *is_pending, serde_json::to_string(row).unwrap_or_default())
}

/// Reads a file unless it's too large. The error is a clause.
async fn read_upload(file: &File) -> Result<Vec<u8>, String> {
    if file.size() > Gradebook::max_upload_bytes(&file.name()) as f64 {
        return Err(SubmissionError::TooLarge.to_string());
    }
    let buffer = JsFuture::from(file.array_buffer()).await;
    Ok(Uint8Array::new(&buffer.map_err(|_| tr!("it’s a folder, or the browser can’t read it"))?).to_vec())
}

/// Renders a file's row. While it `is_pending`, its score and notes aren't final and are left out.
fn table_row(row: Row, is_pending: bool, items: &[Item], titles: &Titles) -> View {
    let Row { file, student, status, score, out_of, marks, notes } = row;
    let cells = items.iter().enumerate().map(|(index, item)| {
        let mark = marks.get(index).filter(|mark| mark.outcome != Outcome::Unassigned);
        view! { <td class="homework-mark">{mark.map(|mark| mark_view(mark, &titles[item]))}</td> }
    });
    let problem = match status {
        _ if is_pending => None,
        Status::Graded => None,
        Status::OtherVersion => Some(tr!("Other version")),
        Status::SimilarCode => Some(tr!("Similar code")),
        Status::Duplicate => Some(tr!("Duplicate file")),
        Status::OtherAssignment => Some(tr!("Other assignment")),
        Status::Incomplete => Some(tr!("Not fully graded")),
        Status::Rejected => Some(tr!("Rejected")),
        Status::Unreadable => Some(tr!("Unreadable")),
    };
    let score = (!is_pending && student.is_some())
        .then(|| view! { <b>{score.to_string()}</b>" / "{out_of.to_string()} });
    let notes = notes.into_iter().map(|note| view! { <p>{with_title(&note, titles)}</p> });
    view! {
        <tr class:flagged=problem.is_some()>
            <th scope="row"><b>{student.map(String::from)}</b>" "<small>{file}</small></th>
            <td class="homework-score">{score}</td>
            {cells.collect_view()}
            <td class="homework-notes">{problem.map(|problem| view! { <b>{problem}</b>{notes.collect_view()} })}</td>
        </tr>
    }
}

fn mark_view(mark: &Mark, title: &str) -> View {
    let is_partial = mark.is_partial();
    let class =
        format!("homework-badge {}{}", outcome_class(mark.outcome), if is_partial { " partial" } else { "" });
    let share = is_partial.then(|| format!("{}%", (100.0 * mark.credit).round() as u32));
    let (label, reason) = (format!("{title}: {}", mark.reason), mark.reason.clone());
    match mark.link.clone() {
        Some(link) => {
            view! { <a class=class href=link target="_blank" aria-label=label title=reason>{share}</a> }
        }
        None => view! { <span class=class role="img" aria-label=label title=reason>{share}</span> },
    }
}
