//! A lesson's printable worksheet: each step with its picture, its question and space to answer, followed by an
//! answer key. It's added to the page just before printing and removed afterward.
//!
//! Until this code has loaded, `scripts/worksheet.js` prints a copy that the build rendered with it.

use faultline_chunk::{chunk, fetch_all};
use faultline_course::{DesignTask, Dial, Lesson, LessonPart, Settings, Step, WordedLine};
use faultline_player::prepare::PreparedRun;
use faultline_player::rule_card::StepCard;
use faultline_player::{prepare, still_staging};
use faultline_scene::Canvas;
use leptos::ev::Custom;

use super::player::LessonPlayer;
use super::prose::{blocks, line};
use super::{fetch_code, rule_card};
use crate::session::{self, use_editor};
use crate::shell::extra_chunks;
use crate::ui::widgets::LazyPane;
use crate::ui::*;
use crate::workbench::history::load_order;

/// The size in pixels that a question's picture is laid out for. It's scaled to the width of the page, and two
/// steps fit on a page.
const QUESTION_SIZE: (f64, f64) = (900.0, 312.0);
/// The same for a picture that shares the width with a rule card.
const NARROW_QUESTION_SIZE: (f64, f64) = (600.0, 312.0);
/// The size in pixels that the picture next to an answer is laid out for.
const ANSWER_SIZE: (f64, f64) = (600.0, 380.0);

/// The worksheet's mounted views. Dropping them removes them from the page.
type Worksheet = Vec<Mounted>;

type Printer = fn(LessonPlayer, Option<&LazyPane>) -> Worksheet;

chunk! { panels: fn printer() -> Printer { lay_out } }

/// Loads the code needed to lay out `lesson` synchronously. Returns `None` if a download fails.
pub async fn load(lesson: &Lesson) -> Option<(Printer, Option<LazyPane>)> {
    let _ = fetch_all(&extra_chunks()).await;
    fetch_code(lesson, LessonPart::Steps).await.ok()?;
    let lay_out = printer().await.ok()?;
    let has_ordering = lesson.steps.iter().any(|step| step.order.is_some());
    Some((lay_out, if has_ordering { load_order().await.ok() } else { None }))
}

/// Makes the page print the worksheet, regardless of how printing is started.
pub fn listen(player: LessonPlayer) {
    let owner = Owner::current().unwrap_or_default();
    let lesson = player.lesson();
    let (ready, paper) = (StoredValue::new(None), StoredValue::new(Worksheet::new()));
    leptos::task::spawn_local(async move {
        prerender::wait_for_first_run().await;
        if let (Some(loaded), Some(root)) = (load(&lesson).await, document().document_element()) {
            ready.set_value(Some(loaded));
            // Tells `scripts/worksheet.js` that its copy is no longer needed.
            let _ = root.set_attribute("data-printable", "");
        }
    });
    on_window(Custom::<web_sys::Event>::new("beforeprint"), move |_| {
        paper.set_value(vec![]);
        if let Some((lay_out, history)) = ready.get_value()
            && let Ok(None) = document().query_selector(".paper")
        {
            paper.set_value(owner.with(|| untrack(|| lay_out(player, history.as_ref()))));
        }
    });
    on_window(Custom::<web_sys::Event>::new("afterprint"), move |_| paper.set_value(vec![]));
}

/// Mounts the worksheet. `history` renders the client history for steps with an ordering exercise.
fn lay_out(player: LessonPlayer, history: Option<&LazyPane>) -> Worksheet {
    let Some(body) = document().body() else { return vec![] };
    let lesson = player.lesson();
    let sheet_lesson = lesson.clone();
    let mut paper: Worksheet = vec![mount_to(&body, move || sheet(&sheet_lesson))];
    // Mount each picture separately, since it may need its own session.
    for (step, content) in lesson.steps.iter().enumerate() {
        for at_outcome in [false, true].into_iter().filter(|at_outcome| !at_outcome || content.has_script()) {
            let container = document().get_element_by_id(&picture_id(step, at_outcome));
            if let Some(container) = container {
                let (lesson, history) =
                    (lesson.clone(), history.filter(|_| content.order.is_some()).cloned());
                paper.push(mount_to(&container, move || picture(&lesson, step, at_outcome, history)));
            }
        }
    }
    paper
}

/// Returns the ID of the element that holds the picture of a step's question or outcome.
fn picture_id(step: usize, at_outcome: bool) -> String {
    format!("paper-{}-{step}", if at_outcome { "outcome" } else { "question" })
}

fn sheet(lesson: &Lesson) -> View {
    let base_url = document().base_uri().ok().flatten().unwrap_or_default();
    let steps = || lesson.steps.iter().enumerate();
    view! {
        <article class="paper">
            <header>
                <h1>{lesson.title.clone()}</h1>
                <p class="paper-name">{tr!("Name")}</p>
            </header>
            <p class="paper-link">{tr!("See it happen: {url}", url = format!("{base_url}lesson/{}/", lesson.slug))}</p>
            {steps().map(|(index, step)| question_section(lesson, index, step)).collect_view()}
            <section class="paper-answers">
                <h1>{tr!("Answers to “{title}”", title = lesson.title)}</h1>
                {steps().map(|(index, step)| answer_section(lesson, index, step)).collect_view()}
                <p><b>{lesson.takeaway.clone()}</b></p>
                {rule_card::still(lesson.summary_card())}
                {super::end::omissions_panel(lesson)}
            </section>
        </article>
    }
}

/// Renders a step's text and questions.
fn question_section(lesson: &Lesson, index: usize, step: &Step) -> View {
    let Step { prediction, dial, goals, .. } = step;
    let answer_line = |prompt: &'static str| view! { <p class="paper-line">{prompt}</p> };
    let prediction_question = prediction.as_ref().map(|prediction| {
        let options = prediction.options.iter().map(|option| line(&option.text));
        view! { {choices(line(&prediction.question), options)}{answer_line(tr!("Why?"))} }
    });
    let dial_question = dial.as_ref().map(|dial| {
        if dial.is_observation {
            return view! { <p class="question">{dial.combined_label()}</p>{answer_line(tr!("What will happen?"))} };
        }
        let aims = dial.aims.iter().map(|aim| view! { <p>"• "{aim.clone()}</p> }).collect_view();
        let none = Some(&dial.no_solution_label).filter(|none| !none.is_empty());
        let values = dial.values.iter().map(|value| &value.label).chain(none);
        view! { {aims}{choices(dial.combined_label().into_view(), values.map(|value| value.clone().into_view()))} }
    });
    let goal_questions =
        goals.iter().map(|goal| view! { <p class="question">{line(&goal.text)}</p>{answer_line(tr!("How?"))}{answer_line("")} });
    let open_question = match step.order {
        Some(_) => Some(tr!("Number them so that one order explains every answer. Or is there none?")),
        None if step.design.is_some() => Some(tr!("Why?")),
        None if step.has_prediction() || dial.is_some() || !goals.is_empty() => None,
        None => Some(tr!("What will happen?")),
    };
    let rules = rules_at(lesson, index).and_then(rule_card::still);
    view! {
        <section class="paper-step">
            <h2>{format!("{}. {}", index + 1, step.title)}</h2>
            {blocks(&step.prose)}
            <div class="paper-stage"><div class="paper-picture" id=picture_id(index, false)></div>{rules}</div>
            {prediction_question}
            {dial_question}
            {step.design.as_ref().map(|design| design_question(lesson, design))}
            {goal_questions.collect_view()}
            {open_question.map(|question| view! { <p class="question">{question}</p>{answer_line("")} })}
        </section>
    }
}

/// Renders the aims of a design step, and a question for each blank.
fn design_question(lesson: &Lesson, design: &DesignTask) -> View {
    let aims = design.aims.iter().map(|aim| view! { <p>"• "{aim.text.clone()}</p> }).collect_view();
    let blanks = design.blanks.iter().filter_map(|blank| {
        let line = lesson.card.line(&blank.line)?.filled_with("…".to_owned());
        let options = blank.words(&lesson.card).into_iter().map(IntoView::into_view);
        Some(choices(format!("{}: {}", line.role, line.text()).into_view(), options))
    });
    view! { {aims}{blanks.collect_view()} }
}

/// Lists the choices of each design that survives.
fn design_answer(lesson: &Lesson, design: &DesignTask) -> View {
    let survivor = |picks: &Vec<usize>| {
        let words =
            design.blanks.iter().zip(picks).map(|(blank, &pick)| blank.words(&lesson.card).swap_remove(pick));
        let text = words.collect::<Vec<_>>().join("; ");
        view! { <p><b>{text}</b></p> }
    };
    design.survivors().map(survivor).collect_view().into_view()
}

/// Returns the lines to print beside a step's picture.
fn rules_at(lesson: &Lesson, step: usize) -> Option<Vec<WordedLine>> {
    StepCard::new(lesson, step)?.opening
}

/// Renders a multiple-choice question with checkboxes.
fn choices(question: View, options: impl Iterator<Item = View>) -> View {
    let options = options.map(|option| view! { <li>{option}</li> }).collect_view();
    view! { <p class="question">{question}</p><ul class="paper-choices">{options}</ul> }
}

/// Renders a step's entry in the answer key.
fn answer_section(lesson: &Lesson, index: usize, step: &Step) -> View {
    let correct =
        step.prediction.iter().flat_map(|prediction| &prediction.options).filter(|option| option.correct);
    let correct = correct.map(|option| view! { <p><b>{line(&option.text)}</b></p> }).collect_view();
    let dial_answer = step
        .dial
        .as_ref()
        .filter(|dial| !dial.is_observation)
        .map(|dial| view! { <p><b>{dial_solutions(lesson, index, dial)}</b></p> });
    let order = step.order.map(|order| match order.linearizable {
        true => view! { <p><b>{tr!("There is an order.")}</b></p> },
        false => view! { <p><b>{tr!("No order explains it.")}</b></p> },
    });
    // The last hint says what to do.
    let hints = step.goals.iter().filter_map(|goal| goal.hints.last());
    let hints = hints.map(|hint| view! { <p>{line(hint)}</p> }).collect_view();
    view! {
        <section class="paper-answer">
            <div class="paper-picture" id=picture_id(index, true)></div>
            <div>
                <h2>{format!("{}. {}", index + 1, step.title)}</h2>
                {correct}{dial_answer}{order}{hints}
                {step.design.as_ref().map(|design| design_answer(lesson, design))}
                {blocks(&step.explanation)}
            </div>
        </section>
    }
}

/// Lists the dial values that meet the step's goal.
fn dial_solutions(lesson: &Lesson, step: usize, dial: &Dial) -> String {
    let solves = |value: &usize| matches!(prepare::prepare_dial(lesson, step, *value), Some(Ok((_, true))));
    let labels = (0..dial.values.len()).filter(solves).filter_map(|value| dial.values.get(value));
    let labels: Vec<_> = labels.map(|value| value.label.clone()).collect();
    if labels.is_empty() { dial.no_solution_label.clone() } else { labels.join(", ") }
}

/// Draws a step at its question or, with `at_outcome`, at its outcome. `history` replaces the stage.
fn picture(lesson: &Lesson, step: usize, at_outcome: bool, history: Option<LazyPane>) -> View {
    let Some(history) = history else {
        let (width, height) = if at_outcome {
            ANSWER_SIZE
        } else if rules_at(lesson, step).is_some() {
            NARROW_QUESTION_SIZE
        } else {
            QUESTION_SIZE
        };
        let canvas = Canvas::new(width, height);
        let still = still_staging(lesson, step, at_outcome);
        let svg = still.map(|(staging, scene)| staging.still(&scene, canvas).to_svg()).unwrap_or_default();
        return view! { <div prop:innerHTML=svg></div> };
    };
    let Ok(run) = prepare::prepare_step(lesson, step, &Settings::default()) else { return ().into_view() };
    let PreparedRun { mut timeline, outcome, .. } = run;
    if let Some(outcome) = outcome.filter(|_| at_outcome) {
        timeline.seek(outcome);
    }
    session::provide();
    use_editor().open(timeline);
    history()
}
