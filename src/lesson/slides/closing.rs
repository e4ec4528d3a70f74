//! The slides that follow a lesson's steps: the summary, the experiments, the quiz and the link to the lesson.

use faultline_course::{Lesson, Question, all_lessons, plain_text};
use faultline_player::presenter::{Slide, Turn, rule_pages};

use super::super::end::{code, definition, figure, omissions};
use super::super::prose::{correction, line};
use super::super::{experiment, rule_card};
use super::Lecture;
use super::ballot::{Ballot, Mark};
use crate::platform::location::{page_id, raw_parameter};
use crate::session::{Feature, use_current_lesson, use_restrictions};
use crate::shell::present::{QrCode, audience_link};
use crate::ui::*;

/// The URL parameters that apply to any lesson, and so carry over to the next one.
const KEPT_PARAMETERS: [&str; 4] = ["theme", "lang", "hide", "lock"];

/// Renders any slide other than a step.
pub fn view(lecture: Lecture, lesson: &Lesson, slide: Slide) -> View {
    let current_lesson = use_current_lesson();
    let recap = &lesson.recap;
    // The view outlives its slide by a moment, so it must not react to the next one's state.
    let is_revealed =
        Memo::new(move |_| lecture.state().is_some_and(|state| state.slide == slide && state.is_revealed));
    let (title, body) = match slide {
        Slide::Step(_) => return ().into_view(),
        Slide::Takeaway => {
            let takeaway = if lesson.takeaway.is_empty() { &lesson.summary } else { &lesson.takeaway };
            (
                takeaway.clone(),
                view! { <div class="recap terms">{recap.terms.iter().map(definition).collect_view()}</div> },
            )
        }
        Slide::Rules(page) => rules(lesson, page),
        Slide::Omissions => (
            tr!("In a real implementation").to_owned(),
            view! { <div class="recap">{omissions(lesson)}</div> },
        ),
        Slide::Code => (
            tr!("In your code").to_owned(),
            view! { <div class="recap">{code::highlighted(&recap.code)}</div> },
        ),
        Slide::Systems => {
            let paragraphs = recap.systems.iter().map(|text| view! { <p>{line(text)}</p> }).collect_view();
            (tr!("Where you’ll meet it").to_owned(), view! { <div class="recap">{paragraphs}</div> })
        }
        Slide::Experiment(index) => {
            let info = &lesson.experiments[index];
            (translate(&info.title).to_owned(), experiment::slide(info, is_revealed))
        }
        Slide::Quiz(index) => (
            tr!("Question {number} of {count}", number = index + 1, count = lesson.quiz.len()),
            view! {
                <div class="quiz-slide">
                    <div>{quiz(lecture, &lesson.quiz[index], is_revealed)}</div>
                    {figure::of_question(lesson, index)}
                    {excerpt(lecture, index, is_revealed)}
                </div>
            },
        ),
        Slide::End => {
            let link = Memo::new(move |_| audience_link(current_lesson).replacen("step=end", "step=1", 1));
            let body = view! { <div class="invitation"><QrCode link/><p>{link}</p></div> };
            (tr!("Try it on your phone").to_owned(), body)
        }
    };
    view! { <h1 class="lesson-step-title" tabindex="-1">{title}</h1> {body} }
}

/// Returns the title and the content of a page of the rule card.
fn rules(lesson: &Lesson, page: usize) -> (String, View) {
    let (lines, count) = (lesson.summary_card(), rule_pages(lesson));
    let [start, end] = [page, page + 1].map(|page| lines.len() * page / count);
    let title =
        if count > 1 { format!("{} ({}/{count})", tr!("Rules"), page + 1) } else { tr!("Rules").to_owned() };
    (title, rule_card::still(lines[start..end].to_vec()).into_view())
}

/// Renders the controls that skip the experiments and that go on to the next lesson, on the slides that have them.
pub fn shortcuts(lecture: Lecture, slide: Memo<Option<Slide>>) -> View {
    let skip = move || {
        slide.get()?.after_experiments(&lecture.player.lesson())?;
        Some(view! {
            <button type="button" class="btn" on:click=move |_| _ = lecture.turn(Turn::SkipExperiments)>
                {tr!("Skip experiments")}
            </button>
        })
    };
    let next = move || {
        slide.get().filter(|slide| !matches!(slide, Slide::Step(_)))?;
        let href = next_lesson_url()?;
        Some(view! { <a class="btn" href=href>{tr!("Next lesson")}</a> })
    };
    view! { {skip} {next} }
}

/// Returns the URL that presents the course's next lesson, unless there is none or the page may not link elsewhere.
/// An embed leads to another embed, with the same restrictions.
fn next_lesson_url() -> Option<String> {
    if use_restrictions().disables(Feature::Share) {
        return None;
    }
    let page = page_id();
    let (kind, slug) = page.split_once(':').filter(|(kind, _)| ["lesson", "embed"].contains(kind))?;
    let next = all_lessons().skip_while(|lesson| lesson.slug != slug).nth(1)?;
    let kept = KEPT_PARAMETERS.iter().filter_map(|name| Some(format!("&{name}={}", raw_parameter(name)?)));
    Some(format!("{kind}/{}/?present=1{}", next.slug, kept.collect::<String>()))
}

/// Renders the code or rules behind a quiz question, once its answer is revealed.
fn excerpt(lecture: Lecture, index: usize, is_revealed: Memo<bool>) -> View {
    let lesson = lecture.player.lesson();
    let content = move || {
        let question = lesson.quiz.get(index).filter(|_| is_revealed.get())?;
        Some(figure::captioned(Some(tr!("From the summary")), figure::excerpt(&lesson, question)?))
    };
    content.into_view()
}

/// Renders a quiz question. Its reveal explains the correct answer and, if the vote was wrong, the class's too.
fn quiz(lecture: Lecture, question: &Question, is_revealed: Memo<bool>) -> View {
    let labels = question.options.iter().map(|option| plain_text(&option.text)).collect();
    let options = StoredValue::new(question.options.clone());
    let mark = Callback::new(move |index: usize| {
        Mark::of(lecture.has_vote(index), is_revealed.get().then(|| options.read_value()[index].correct))
    });
    let feedback = Callback::new(move |index| {
        let is_refuted = move || mark.run(index) == Mark::Wrong;
        view! { {move || is_refuted().then(|| correction(&options.read_value()[index].feedback))} }
    });
    let right = question.options.iter().cloned().enumerate().find(|(_, option)| option.correct);
    let explanation = move || {
        let (index, option) = right.as_ref().filter(|_| is_revealed.get())?;
        Some(
            view! { <p class="lesson-why"><b>{format!("{}: ", super::letter(*index))}</b>{line(&option.feedback)}</p> },
        )
    };
    let choose = Callback::new(move |index| _ = lecture.vote(index));
    view! {
        <Ballot question=line(&question.question) labels mark choose feedback/>
        {explanation}
    }
}
