//! The student's page: their ID, the state of each item, and the file to hand in.

use faultline_homework::{
    Answer, Assignment, AssignmentError, Hints, Import, Item, Mark, Outcome, StudentId, Submission,
};
use leptos::ev;
use web_sys::File;

use super::grader::Grader;
use super::listing::{Listing, Listings, with_listings};
use super::{
    alert, assignment_url, link_problem, on_dropped_files, outcome_class, outcome_label, read_file,
    replace_url, save_file, storage,
};
use crate::platform::location::build_name;
use crate::ui::widgets::{FileButton, focus_on};
use crate::ui::*;

/// The state of the page.
#[derive(Clone, Copy)]
struct PageState {
    assignment: RwSignal<Option<Assignment>>,
    student: RwSignal<Option<StudentId>>,
    /// Grades the student's work exactly as the teacher will.
    grader: Grader,
    /// The result of the last action: a confirmation or an error.
    message: RwSignal<Option<Result<String, String>>>,
    /// The code in the last opened file that differs from this browser's, until the student chooses between them.
    conflicts: RwSignal<Vec<(Item, Answer)>>,
    /// The submission that `grader` holds.
    checked: StoredValue<Option<Submission>>,
}

pub fn view(assignment: Result<Assignment, AssignmentError>) -> View {
    let page = PageState {
        message: RwSignal::new(link_problem(&assignment).map(Err)),
        assignment: RwSignal::new(assignment.ok()),
        student: RwSignal::new(storage::current_student()),
        grader: Grader::new(),
        conflicts: RwSignal::new(vec![]),
        checked: StoredValue::new(None),
    };
    page.check_work();
    // Work can be saved in another tab, or on a page that the student has come back from.
    on_window(ev::storage, move |_| page.reload());
    on_window(ev::pageshow, move |_| page.reload());
    on_dropped_files(move |files| files.into_iter().take(1).for_each(|file| page.open(file)));
    let assignment = Memo::new(move |_| page.assignment.get());
    let student = Memo::new(move |_| page.student.get());
    let content = move || {
        let Some(assignment) = assignment.get() else { return page.welcome() };
        document().set_title(&format!("{} · Faultline", assignment.title()));
        if !storage::remember(&assignment) {
            page.message.set(Some(Err(storage_error())));
        }
        with_listings(Some(assignment.items().to_vec()), move |listings| {
            let (title, terms) = (assignment.title().to_owned(), terms(&assignment));
            let (listings, assignment) = (listings.with_own(&assignment), assignment.clone());
            view! {
                <p class="homework-kicker">{tr!("Homework")}</p>
                <h1>{title}</h1>
                {terms}
                {move || page.work(&assignment, student.get(), &listings)}
            }
        })
    };
    view! { <div class="homework-narrow">{content}</div> }
}

impl PageState {
    fn submission(self) -> Option<Submission> {
        Some(storage::submission(&self.student.get_untracked()?, &self.assignment.get_untracked()?))
    }

    fn reload(self) {
        let student = storage::current_student();
        if self.student.with_untracked(|shown| *shown != student) {
            self.conflicts.set(vec![]);
        }
        self.student.set(student);
        self.check_work();
    }

    /// Grades the saved work, unless it hasn't changed.
    fn check_work(self) {
        let submission = self.submission();
        if self.checked.with_value(|checked| *checked != submission) {
            self.grader.update(|book| {
                book.clear_files();
                submission.iter().for_each(|submission| book.add_file("", Ok(submission.to_json())));
            });
            self.checked.set_value(submission);
        }
    }

    fn set_student(self, student: Option<StudentId>) {
        let is_stored = storage::set_current_student(student.as_ref());
        self.message.set((!is_stored).then(|| Err(storage_error())));
        self.reload();
        request_animation_frame(|| _ = focus_on("#student-id, .homework-items .btn"));
    }

    /// Continues from a file that was downloaded earlier.
    fn open(self, file: File) {
        leptos::task::spawn_local(async move {
            let parsed =
                read_file(&file).await.and_then(|text| Submission::parse(&text).map_err(|it| it.to_string()));
            let restored = parsed
                .map_err(|reason| tr!("{name} can’t be opened: {reason}.", name = file.name()))
                .and_then(|submission| {
                    Ok((storage::restore(&submission).ok_or_else(storage_error)?, submission))
                });
            let (Import { conflicts, foreign_count, .. }, Submission { student, assignment, .. }) =
                match restored {
                    Ok(restored) => restored,
                    Err(reason) => return self.message.set(Some(Err(reason))),
                };
            self.message.set(match foreign_count {
                0 => conflicts.is_empty().then(|| {
                    Ok(tr!("Loaded the work of {student} on “{title}”.", title = assignment.title()))
                }),
                count => Some(Err(trn!(
                    "{n} answer in the file was saved under another ID, so it wasn’t loaded.",
                    "{n} answers in the file were saved under another ID, so they weren’t loaded.",
                    count
                ))),
            });
            if self.assignment.with_untracked(Option::is_none) {
                replace_url(&assignment_url("", &assignment));
                self.assignment.set(Some(assignment));
            }
            self.reload();
            self.conflicts.set(conflicts);
        });
    }

    /// Renders the choice between this browser's code and a file's, if they differ.
    fn conflict_view(self, listings: Listings) -> View {
        let resolve = move |item: &Item, answer: Option<&Answer>| {
            if let (Some(answer), Some(student)) = (answer, self.student.get_untracked()) {
                let is_saved = storage::save_answer(&student, item, answer.hints, answer);
                let done = match item {
                    Item::Design(_) => {
                        tr!("Loaded the file’s design. Your other one is on the problem’s page, under Open.")
                    }
                    _ => tr!(
                        "Loaded the file’s code. To get your other code back, open the exercise and choose Earlier draft."
                    ),
                };
                self.message.set(Some(is_saved.then(|| done.to_owned()).ok_or_else(storage_error)));
            }
            self.conflicts.update(|conflicts| conflicts.retain(|(other, _)| other != item));
            self.check_work();
            focus_on(".homework-hand-in .btn.p");
        };
        let question = move |(item, answer): (Item, Answer)| {
            let (title, kept) = (listings.describe(&item).title, item.clone());
            view! {
                <div class="homework-notice unsolved" role="alert">
                    <p>{tr!("The file’s code for “{title}” differs from the code in this browser, which hasn’t been changed.")}</p>
                    <div class="homework-actions">
                        <button type="button" class="btn" on:click=move |_| resolve(&kept, None)>{tr!("Keep this browser’s code")}</button>
                        <button type="button" class="btn" on:click=move |_| resolve(&item, Some(&answer))>{tr!("Use the file’s code")}</button>
                    </div>
                </div>
            }
        };
        (move || self.conflicts.get().into_iter().map(&question).collect_view()).into_view()
    }

    /// Renders a note if the student has work that doesn't count, because it was done with hints.
    fn hinted_work_view(self, assignment: &Assignment, student: &StudentId) -> View {
        let (assignment, student) = (assignment.clone(), student.clone());
        let note = move || {
            // Opening a file changes the saved work, and always sets this signal.
            self.conflicts.track();
            let has = |item, hints| storage::answer(&student, item, hints).is_some();
            let is_hinted = |item| has(item, Hints::On) && !has(item, Hints::Off);
            (!assignment.allows_hints() && assignment.items_for(&student).into_iter().any(is_hinted)).then(|| view! {
                <p class="homework-notice unsolved">{tr!("Work that you did under a link with hints is still saved there, but doesn’t count here.")}</p>
            })
        };
        note.into_view()
    }

    /// Renders a note if the site no longer has one of the student's items as the teacher assigned it.
    fn changed_items_view(self, assignment: &Assignment, student: &StudentId, listings: &Listings) -> View {
        let (assignment, student, listings) = (assignment.clone(), student.clone(), listings.clone());
        let titles = Memo::new(move |_| {
            let has_changed =
                |item: &&Item| self.grader.book.with(|book| book.has_changed(item, &assignment));
            listings.titles(assignment.items_for(&student).into_iter().filter(has_changed))
        });
        let note = |titles: String| {
            let text = tr!(
                "An update of Faultline has changed {titles} since this link was made. Tell your teacher, because your grade may differ from the one shown here."
            );
            view! { <p class="homework-notice unsolved" role="status">{text}</p> }
        };
        (move || titles.get().map(note)).into_view()
    }

    fn download(self) {
        let Some(mut submission) = self.submission() else { return };
        submission.build = self.grader.book.with_untracked(|book| book.build_for(&build_name(), &submission));
        let name = submission.file_name();
        let saved = save_file(&name, &submission.to_json(), "application/json");
        self.message.set(Some(saved.map(|()| tr!("Downloaded {name}. Now send it to your teacher."))));
    }

    fn message_view(self) -> View {
        let confirmation =
            move || self.message.get()?.ok().map(|text| view! { <p class="homework-notice">{text}</p> });
        view! { <div role="status">{confirmation}</div>{move || self.message.get()?.err().map(alert)} }
    }

    fn open_button(self) -> View {
        view! { <FileButton label=tr!("Continue from a file") accept=".json" on_select=move |file| self.open(file)/> }
    }

    /// Renders the page for a visitor who has no assignment.
    fn welcome(self) -> View {
        view! {
            <h1>{tr!("Homework")}</h1>
            <p class="lead">{tr!("Open the link that your teacher gave you, or continue from a file that you downloaded earlier.")}</p>
            <p class="homework-actions">
                {self.open_button()}
                <a class="btn" href="homework/new/">{tr!("Create an assignment")}</a>
                <a class="btn" href="homework/grade/">{tr!("Grade homework")}</a>
            </p>
            {self.message_view()}
        }
    }

    fn work(self, assignment: &Assignment, student: Option<StudentId>, listings: &Listings) -> View {
        let marks = Memo::new(move |_| self.grader.book.with(|book| book.rows().pop().map(|row| row.marks)));
        let total = assignment.items_per_student();
        let drawn = match (&student, assignment.draw()) {
            (Some(student), _) => assignment.items_for(student),
            (None, None) => assignment.items().iter().collect(),
            (None, Some(_)) => {
                let note = tr!(
                    "You get {total} of this assignment’s {pool_size} items, drawn by your ID. If you change your ID, your work stays saved under the old one.",
                    pool_size = assignment.items().len()
                );
                return view! { <p class="lead">{note}</p>{self.id_form()} };
            }
        };
        let own_items = assignment.items().iter().enumerate().filter(|(_, item)| drawn.contains(item));
        let weights: Vec<u32> = assignment.items().iter().map(|item| assignment.weight(item)).collect();
        let items = own_items.map(|(index, item)| {
            let mark = Memo::new(move |_| marks.with(|marks| marks.as_ref()?.get(index).cloned()));
            let url = student.as_ref().map(|student| solve_url(assignment, item, student));
            self.item(listings.describe(item), weights[index], url, mark)
        });
        let items =
            view! { <ol class="homework-items homework-card" role="list">{items.collect_view()}</ol> };
        let Some(student) = &student else { return view! { {self.id_form()}{items} } };
        let solved = move || {
            marks.with(|it| it.iter().flatten().filter(|mark| mark.outcome == Outcome::Solved).count())
        };
        let out_of = assignment.max_score_for(student);
        let score = Memo::new(move |_| {
            let earned = |(mark, weight): (&Mark, &u32)| mark.credit * f64::from(*weight);
            marks.with(|marks| marks.iter().flatten().zip(&weights).map(earned).fold(0.0, |a, b| a + b))
        });
        let summary = move || match self.grader.progress.with(Option::is_some) {
            true => tr!("Checking your work…").to_owned(),
            false => format!(
                "{} · {}",
                tr!("{solved} of {total} solved", solved = solved()),
                points(score.get(), out_of)
            ),
        };
        view! {
            <p class="homework-student">
                <span>{tr!("Working as")}" "<b>{student.as_str()}</b></span>
                <button type="button" class="btn" on:click=move |_| self.set_student(None)>{tr!("Change ID")}</button>
            </p>
            {self.changed_items_view(assignment, student, listings)}
            {self.hinted_work_view(assignment, student)}
            {items}
            <section class="homework-card homework-hand-in" aria-label=tr!("Hand in")>
                <h2>{summary}</h2>
                <progress max=out_of value=move || score.get() aria-hidden="true"></progress>
                <p>{tr!("Your work is saved in this browser only. To hand it in, download your file and send it the way your teacher asked. The same file lets you continue on another device.")}</p>
                <p class="homework-actions">
                    <button type="button" class="btn p" disabled=move || self.grader.is_fingerprinting() on:click=move |_| self.download()>
                        {tr!("Download my file")}
                    </button>
                    {self.open_button()}
                </p>
                {self.conflict_view(listings.clone())}
                {self.message_view()}
            </section>
        }
    }

    fn id_form(self) -> View {
        let (text, error) = (StoredValue::new(String::new()), RwSignal::new(None::<&str>));
        let submit = move |event: ev::SubmitEvent| {
            event.prevent_default();
            match text.get_value().parse() {
                Ok(student) => self.set_student(Some(student)),
                Err(_) => error.set(Some(tr!("Enter your student ID first."))),
            }
        };
        view! {
            <form class="homework-card homework-id" on:submit=submit>
                <label for="student-id">{tr!("Student ID")}</label>
                <p id="student-id-help">{tr!("Use your school email address, unless your teacher asked for another ID, and check it for typos. Your work is tied to it, and doesn’t count under any other ID.")}</p>
                <div class="homework-actions">
                    <input
                        id="student-id" class="input" type="text" maxlength=StudentId::MAX_CHARS autocomplete="username"
                        autocapitalize="none" spellcheck="false" aria-describedby="student-id-help"
                        aria-invalid=move || error.get().map(|_| "true")
                        on:input=move |event| text.set_value(event_target_value(&event))
                    />
                    <button type="submit" class="btn p">{tr!("Start working")}</button>
                    {self.open_button()}
                </div>
                {move || error.get().map(|error| alert(error.to_owned()))}
                {self.message_view()}
            </form>
        }
    }

    /// Renders an item. It has a `url` and a `mark` once the student has entered an ID.
    fn item(self, listing: Listing, weight: u32, url: Option<String>, mark: Memo<Option<Mark>>) -> View {
        let outcome = move || mark.with(|mark| mark.as_ref().map(|mark| mark.outcome));
        let is_checking =
            move || outcome() == Some(Outcome::Ungraded) && self.grader.progress.with(Option::is_some);
        let badge = move || {
            let outcome = outcome()?;
            if mark.with(|mark| mark.as_ref().is_some_and(Mark::is_partial)) {
                return Some(
                    view! { <span class="homework-badge unsolved partial">{tr!("Partial credit")}</span> },
                );
            }
            let label = if is_checking() { tr!("Checking…") } else { outcome_label(outcome) };
            Some(view! { <span class=format!("homework-badge {}", outcome_class(outcome))>{label}</span> })
        };
        let reason = move || {
            let mark = mark.get().filter(|mark| mark.outcome != Outcome::Missing && !is_checking())?;
            Some(view! { <span>{mark.reason}</span> })
        };
        let worth = move || match mark.with(|mark| mark.as_ref().map_or(0.0, |mark| mark.credit)) {
            credit if credit > 0.0 => points(credit * f64::from(weight), weight),
            _ => trn!("{n} point", "{n} points", weight),
        };
        let (language, language_note) = (listing.language(), listing.language_note());
        let Listing { title, goal, source, lesson, .. } = listing;
        // A puzzle builds on its lesson, which the student may not have taken.
        let source = match lesson.is_empty() {
            true => source.into_view(),
            false => view! { <a href=format!("lesson/{lesson}/")>{source}</a> },
        };
        let action = url.map(|url| {
            let label = move || match outcome() {
                Some(Outcome::Solved) => tr!("Open"),
                Some(Outcome::Missing) | None => tr!("Solve"),
                Some(_) => tr!("Continue"),
            };
            let is_open = move || outcome() != Some(Outcome::Solved);
            view! { <a class="btn" class:p=is_open href=url>{label}<span class="sr">" "{title.clone()}</span></a> }
        });
        view! {
            <li class:solved=move || outcome() == Some(Outcome::Solved)>
                <div>
                    <h2><span lang=language>{title}</span>" "<small>{source}{language_note}</small></h2>
                    <p lang=language>{goal}</p>
                    <p class="homework-result">{badge}" "<b>{worth}</b>" "{reason}</p>
                </div>
                {action}
            </li>
        }
    }
}

/// Renders the due date, the rule on hints and the instructions.
fn terms(assignment: &Assignment) -> View {
    let (due, instructions) = (assignment.due(), assignment.instructions());
    let due = (!due.is_empty()).then(|| tr!("Due: {due}"));
    let hints = (!assignment.allows_hints()).then(|| tr!("Hints are off").to_owned());
    let facts = due.into_iter().chain(hints).collect::<Vec<_>>().join(" · ");
    view! {
        {(!facts.is_empty()).then(|| view! { <p class="homework-terms">{facts}</p> })}
        {(!instructions.is_empty()).then(|| view! { <p class="homework-instructions">{instructions}</p> })}
    }
}

/// Formats a score with at most two decimals.
fn points(score: f64, out_of: u32) -> String {
    let score = (score * 100.0).round() / 100.0;
    trn!("{score} of {n} point", "{score} of {n} points", out_of)
}

fn solve_url(assignment: &Assignment, item: &Item, student: &StudentId) -> String {
    let page = match item {
        Item::Exercise(slug) => format!("lab/{slug}/?"),
        Item::Design(slug) => format!("design/{slug}/?"),
        Item::OwnExercise(slug) => format!("lab/custom/?file={slug}&"),
        Item::Puzzle(_) | Item::OwnPuzzle(_) => {
            return assignment.to_link().replacen('?', &format!("?solve={item}&"), 1);
        }
    };
    let encode = js_sys::encode_uri_component;
    let (owner, variant) = (encode(&storage::owner(student, assignment.hints())), student.lab_variant());
    let hidden = if assignment.allows_hints() { "answers,share" } else { "answers,share,hints" };
    let back = encode(&format!("homework/?saved={}", assignment.id()));
    let (student, title) = (encode(student.as_str()), encode(assignment.title()));
    format!(
        "{page}owner={owner}&student={student}&assignment={title}&variant={variant}&hide={hidden}&back={back}"
    )
}

fn storage_error() -> String {
    tr!("This browser’s storage is blocked or full, so it can’t keep your work. Allow this site to store data, or use another browser.")
        .to_owned()
}
