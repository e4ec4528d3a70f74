//! Displays compiler errors and the results of the lesson checks, which play every run in the lesson.

use std::collections::BTreeSet;

use faultline_lessons::check::{Finding, LessonCheck, Report};

use super::editor::Editor;
use crate::ui::*;
use crate::worker::{self, LessonDiagnostic, LessonRequest, LessonResponse, WorkerTask};

/// The result of compiling the lesson.
#[derive(Clone, Debug, PartialEq)]
pub enum CompileStatus {
    /// No result is available yet.
    Compiling,
    Compiled,
    Errors(Vec<LessonDiagnostic>),
    /// Compilation didn't finish. The reason is a clause to embed in a sentence.
    Aborted(String),
}

impl CompileStatus {
    /// Returns the numbers of the lines that have errors.
    pub fn error_lines(&self) -> Vec<usize> {
        match self {
            CompileStatus::Errors(errors) => errors.iter().map(|error| error.line).collect(),
            _ => vec![],
        }
    }

    /// Marks the result as stale after an edit. Errors stay visible until the next result arrives.
    pub fn invalidate(&mut self) {
        if matches!(self, CompileStatus::Compiled | CompileStatus::Aborted(_)) {
            *self = CompileStatus::Compiling;
        }
    }
}

/// The progress of the lesson checks.
#[derive(Clone)]
enum CheckStatus {
    Idle,
    /// The number of checks completed and the total.
    Running(usize, usize),
    Done(Report),
    Failed(String),
}

#[component]
pub fn Diagnostics(
    editor: Editor,
    status: RwSignal<CompileStatus>,
    /// Incremented to restart the preview.
    restart_count: RwSignal<u32>,
) -> impl IntoView {
    let checks = RwSignal::new(CheckStatus::Idle);
    let task = StoredValue::new(None::<WorkerTask>);
    let cancel = move || {
        task.set_value(None);
        checks.set(CheckStatus::Idle);
    };
    // An edit invalidates the check results.
    effect(move |_| {
        if status.get() == CompileStatus::Compiling {
            cancel();
        }
    });
    let check = move |_| {
        checks.set(CheckStatus::Running(0, 0));
        let request = LessonRequest { text: editor.text(), check: true };
        let on_progress = move |result| {
            checks.set(match result {
                Ok(LessonResponse::Checking(done, count)) => CheckStatus::Running(done, count),
                Ok(LessonResponse::Checked(report)) => CheckStatus::Done(report),
                Ok(_) => CheckStatus::Failed(tr!("the text has changed").to_owned()),
                Err(message) => CheckStatus::Failed(message),
            });
        };
        task.set_value(Some(worker::compile_lesson(request, on_progress)));
    };
    let content = move || match status.get() {
        CompileStatus::Compiling => view! { <p role="status">{tr!("Compiling…")}</p> },
        CompileStatus::Aborted(error) => {
            view! { <p class="bad" role="status">{tr!("The lesson can’t be played: {error}.")}</p> }
        }
        CompileStatus::Errors(errors) => view! {
            <p class="bad" role="status">{trn!("{n} error", "{n} errors", errors.len())}</p>
            <ul role="list">
                {errors.into_iter().map(|error| render_diagnostic(editor, Some(error.line), error.message)).collect_view()}
            </ul>
        },
        CompileStatus::Compiled => match checks.get() {
            CheckStatus::Idle => view! {
                <p class="good" role="status">{tr!("No errors.")}</p>
                <button type="button" class="btn" on:click=check title=tr!("Plays every run and checks solutions, wrong paths, wording and duration")>
                    {tr!("Run all checks")}
                </button>
                <button type="button" class="btn quiet" on:click=move |_| restart_count.update(|count| *count += 1) title=tr!("Clears your answers in the preview")>
                    {tr!("Restart preview")}
                </button>
            },
            CheckStatus::Running(done, count) => view! {
                <label>{tr!("Playing every run")}<progress max=count.max(1) value=done></progress></label>
                <button type="button" class="btn" on:click=move |_| cancel()>{tr!("Cancel")}</button>
            },
            CheckStatus::Failed(error) => view! {
                <p class="bad" role="status">{tr!("Couldn’t run the checks: {error}.")}</p>
                <button type="button" class="btn" on:click=check>{tr!("Try again")}</button>
            },
            CheckStatus::Done(report) => render_report(editor, &report).into_view(),
        },
    };
    view! { <div class="findings">{content}</div> }
}

/// Renders a diagnostic as a button that selects its line in the editor.
fn render_diagnostic(editor: Editor, line: Option<usize>, message: String) -> impl IntoView {
    let location = line.map(|line| view! { <b>{tr!("Line {line}")}</b>" " });
    view! {
        <li>
            <button type="button" disabled=line.is_none() on:click=move |_| line.into_iter().for_each(|line| editor.select_line(line))>
                {location}{message}
            </button>
        </li>
    }
}

/// Renders the results of the lesson checks.
fn render_report(editor: Editor, report: &Report) -> View {
    let failed: BTreeSet<LessonCheck> = report.failures().map(|finding| finding.check).collect();
    let summary = if failed.is_empty() {
        tr!(
            "All {total} checks passed ({items} items examined).",
            total = LessonCheck::ALL.len(),
            items = report.findings.len()
        )
    } else {
        tr!(
            "{passed} of {total} checks passed.",
            passed = LessonCheck::ALL.len() - failed.len(),
            total = LessonCheck::ALL.len()
        )
    };
    let text = editor.text();
    let render_failures = |check: LessonCheck| {
        let failures = report.failures().filter(|finding| finding.check == check);
        let items = failures.map(|Finding { subject, detail, .. }| {
            render_diagnostic(editor, find_subject_line(&text, subject), format!("{subject}: {detail}"))
        });
        view! { <h2>{tr!("Failed: {check}", check = check.description())}</h2><ul role="list">{items.collect_view()}</ul> }
    };
    view! {
        <p class=if failed.is_empty() { "good" } else { "bad" } role="status">{summary}</p>
        {failed.iter().copied().map(render_failures).collect_view()}
    }
}

/// Returns the line on which a finding's subject, such as "step 2" or "quiz question 3", begins.
fn find_subject_line(text: &str, subject: &str) -> Option<usize> {
    let leading_number =
        |rest: &str| rest.split([' ', ',', ':']).next().and_then(|number| number.parse::<usize>().ok());
    let starts_step = |line: &str| {
        line.strip_prefix("## ")
            .is_some_and(|title| !["Challenges", "Quiz", "Sources"].contains(&title.trim()))
    };
    let starts_question = |line: &str| line.trim_end() == "```quiz";
    let lines = text.lines().zip(1..);
    let sections = [("the time", "minutes:"), ("the quiz", "## Quiz"), ("the sources", "## Sources")];
    if let Some((_, prefix)) = sections.iter().find(|(name, _)| *name == subject) {
        return lines.into_iter().find(|(line, _)| line.starts_with(prefix)).map(|(_, number)| number);
    }
    if let Some(ordinal) = subject.strip_prefix("step ").and_then(leading_number) {
        lines.filter(|(line, _)| starts_step(line)).nth(ordinal.checked_sub(1)?).map(|(_, number)| number)
    } else {
        let ordinal = subject.strip_prefix("quiz question ").and_then(leading_number)?;
        lines.filter(|(line, _)| starts_question(line)).nth(ordinal.checked_sub(1)?).map(|(_, number)| number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locates_steps_and_quiz_questions() {
        let text = "---\n---\n## One\n\n## Challenges\n\n## Two\n\n## Quiz\n\n```quiz\n```\n\n```quiz\n```\n";
        assert_eq!(find_subject_line(text, "step 1 (One), main run"), Some(3));
        assert_eq!(find_subject_line(text, "step 2 (Two)"), Some(7));
        assert_eq!(find_subject_line(text, "quiz question 2, belief “x”"), Some(14));
        assert_eq!(find_subject_line(text, "the quiz"), Some(9));
        assert_eq!(
            (find_subject_line(text, "step 3 (the end)"), find_subject_line(text, "the time")),
            (None, None)
        );
    }
}
