//! What is wrong with the text, place by place; and what the gates find, which play every run of it.

use std::collections::BTreeSet;

use faultline_lessons::check::{Finding, Gate, Report};

use super::editor::Editor;
use crate::ui::*;
use crate::widgets::words::counted;
use crate::worker::{self, Fault, LessonReading, LessonText, WorkerTask};

/// What the compiler says of the text.
#[derive(Clone, Debug, PartialEq)]
pub enum Judged {
    /// Nothing yet.
    Reading,
    Good,
    Faults(Vec<Fault>),
    /// It cannot be read to its end; this is why, as the end of a sentence.
    Stuck(String),
}

impl Judged {
    /// Where something is wrong.
    pub fn lines(&self) -> Vec<usize> {
        match self {
            Judged::Faults(faults) => faults.iter().map(|fault| fault.line).collect(),
            _ => vec![],
        }
    }

    /// The text has changed since. Faults stay in sight until it has been read again.
    pub fn outdate(&mut self) {
        if matches!(self, Judged::Good | Judged::Stuck(_)) {
            *self = Judged::Reading;
        }
    }
}

/// How far the gates are.
#[derive(Clone)]
enum Gates {
    Shut,
    /// How many looks have been taken, and how many there are.
    Open(usize, usize),
    Done(Report),
    Failed(String),
}

#[component]
pub fn Findings(
    editor: Editor,
    judged: RwSignal<Judged>,
    /// Counts how often the lesson beside the text is to begin anew.
    anew: RwSignal<u32>,
) -> impl IntoView {
    let gates = RwSignal::new(Gates::Shut);
    let task = StoredValue::new(None::<WorkerTask>);
    let cancel = move || {
        task.set_value(None);
        gates.set(Gates::Shut);
    };
    // What was found of another text says nothing of this one.
    effect(move |_| {
        if judged.get() == Judged::Reading {
            cancel();
        }
    });
    let check = move |_| {
        gates.set(Gates::Open(0, 0));
        let text = LessonText { text: editor.text(), check: true };
        let told = move |said| {
            gates.set(match said {
                Ok(LessonReading::Checking(done, count)) => Gates::Open(done, count),
                Ok(LessonReading::Checked(report)) => Gates::Done(report),
                Ok(_) => Gates::Failed("the text has changed".to_owned()),
                Err(why) => Gates::Failed(why),
            });
        };
        task.set_value(Some(worker::read(text, told)));
    };
    let verdict = move || match judged.get() {
        Judged::Reading => view! { <p role="status">"Reading…"</p> },
        Judged::Stuck(why) => {
            view! { <p class="bad" role="status">{format!("It cannot be played: {why}.")}</p> }
        }
        Judged::Faults(faults) => view! {
            <p class="bad" role="status">{counted(faults.len(), "fault")}</p>
            <ul role="list">
                {faults.into_iter().map(|fault| place(editor, Some(fault.line), fault.message)).collect_view()}
            </ul>
        },
        Judged::Good => match gates.get() {
            Gates::Shut => view! {
                <p class="good" role="status">"It can be played."</p>
                <button type="button" class="btn" on:click=check title="Plays every run: solutions, wrong paths, words, minutes">
                    "Check everything"
                </button>
                <button type="button" class="btn quiet" on:click=move |_| anew.update(|count| *count += 1) title="Forgets what was answered in it">
                    "Play it from the start"
                </button>
            },
            Gates::Open(done, count) => view! {
                <label>"Playing every run"<progress max=count.max(1) value=done></progress></label>
                <button type="button" class="btn" on:click=move |_| cancel()>"Cancel"</button>
            },
            Gates::Failed(why) => view! {
                <p class="bad" role="status">{format!("It could not be checked: {why}.")}</p>
                <button type="button" class="btn" on:click=check>"Try again"</button>
            },
            Gates::Done(report) => told(editor, &report).into_view(),
        },
    };
    view! { <div class="findings">{verdict}</div> }
}

/// A line of the list, which leads to its place in the text.
fn place(editor: Editor, line: Option<usize>, message: String) -> impl IntoView {
    let at = line.map(|line| view! { <b>{format!("Line {line}")}</b>" " });
    view! {
        <li>
            <button type="button" disabled=line.is_none() on:click=move |_| line.into_iter().for_each(|line| editor.go_to(line))>
                {at}{message}
            </button>
        </li>
    }
}

/// What the gates have found.
fn told(editor: Editor, report: &Report) -> View {
    let failed: BTreeSet<Gate> = report.failures().map(|finding| finding.gate).collect();
    let summary = if failed.is_empty() {
        format!("It passes all {} gates: {} things were looked at.", Gate::ALL.len(), report.findings.len())
    } else {
        format!("{} of {} gates are passed.", Gate::ALL.len() - failed.len(), Gate::ALL.len())
    };
    let text = editor.text();
    let gate = |gate: Gate| {
        let found: Vec<_> = report.failures().filter(|finding| finding.gate == gate).collect();
        let found = found
            .into_iter()
            .map(|Finding { what, why, .. }| place(editor, line_of(&text, what), format!("{what}: {why}")));
        view! { <h2>{format!("Not so: {}", gate.sentence())}</h2><ul role="list">{found.collect_view()}</ul> }
    };
    view! {
        <p class=if failed.is_empty() { "good" } else { "bad" } role="status">{summary}</p>
        {failed.iter().copied().map(gate).collect_view()}
    }
}

/// The line where that begins which a finding speaks of: "step 2 (A slow network), its dial", "quiz question 3".
fn line_of(text: &str, what: &str) -> Option<usize> {
    let number =
        |rest: &str| rest.split([' ', ',', ':']).next().and_then(|number| number.parse::<usize>().ok());
    let step = |line: &str| {
        line.strip_prefix("## ")
            .is_some_and(|title| !["Challenges", "Quiz", "Sources"].contains(&title.trim()))
    };
    let question = |line: &str| line.trim_end() == "```quiz";
    let lines = text.lines().zip(1..);
    let named = [("the time", "minutes:"), ("the quiz", "## Quiz"), ("the sources", "## Sources")];
    if let Some((_, begins)) = named.iter().find(|(named, _)| *named == what) {
        return lines.into_iter().find(|(line, _)| line.starts_with(begins)).map(|(_, at)| at);
    }
    if let Some(wanted) = what.strip_prefix("step ").and_then(number) {
        lines.filter(|(line, _)| step(line)).nth(wanted.checked_sub(1)?).map(|(_, at)| at)
    } else {
        let wanted = what.strip_prefix("quiz question ").and_then(number)?;
        lines.filter(|(line, _)| question(line)).nth(wanted.checked_sub(1)?).map(|(_, at)| at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finding_leads_to_its_step_or_question() {
        let text = "---\n---\n## One\n\n## Challenges\n\n## Two\n\n## Quiz\n\n```quiz\n```\n\n```quiz\n```\n";
        assert_eq!(line_of(text, "step 1 (One), its run"), Some(3));
        assert_eq!(line_of(text, "step 2 (Two)"), Some(7));
        assert_eq!(line_of(text, "quiz question 2, belief “x”"), Some(14));
        assert_eq!(line_of(text, "the quiz"), Some(9));
        assert_eq!((line_of(text, "step 3 (the end)"), line_of(text, "the time")), (None, None));
    }
}
