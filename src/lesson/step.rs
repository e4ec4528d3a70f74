//! The text of a step: its prose, question, goals and explanation.

use std::rc::Rc;
use std::sync::Arc;

use faultline_chunk::{Chunk, chunk, code};
use faultline_course::{Block, Chart, Choice, Dial, Lesson, Prediction, Step, plain_text};
use faultline_player::DialInput;
use faultline_player::activity::DialState;
use faultline_player::runner::{LessonRunner, Phase};

use super::card::{are_many, trial_result};
use super::chart::LiveChart;
use super::design;
use super::goals::{AttemptFeedback, Goals, SliderAims, TaskStatus};
use super::player::LessonPlayer;
use super::playground::PlaygroundPane;
use super::prose::{blocks, correction, line};
use super::scroll::{focus_primary_button, show_feedback};
use crate::session::{Feature, use_restrictions, use_stage_setup};
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;

chunk! { panes: fn show_trial(player: LessonPlayer) -> LazyPane { Rc::new(move || trial_result(player).into_view()) } }
chunk! {
    figures: pub fn show_chart(player: LessonPlayer, chart: Chart) -> LazyPane {
        Rc::new(move || view! { <LiveChart player chart=chart.clone()/> })
    }
}

chunk! {
    playground: fn show_playground(player: LessonPlayer, lesson: Arc<Lesson>, step: usize) -> LazyPane {
        Rc::new(move || playground_pane(player, &lesson.steps[step]).into_view())
    }
}

/// A function that renders a part of a step. It borrows the step, so the code that clones that part stays in its chunk.
type Render = fn(LessonPlayer, &Step, Memo<Phase>) -> View;

code! { dials: static DIAL: Render = dial_pane }
code! { tasks: static TASK: Render = task_pane }

/// Returns the chunks that [`StepScreen`] renders from without waiting. They share their files with the player's.
pub fn view_chunks(step: &Step) -> Vec<&'static Chunk> {
    let dial = step.dial.is_some().then_some(DIAL.chunk());
    dial.into_iter().chain(has_task(step).then_some(TASK.chunk())).collect()
}

/// Returns `true` if the step has a task, or a repair that the learner can attack in one.
fn has_task(step: &Step) -> bool {
    step.task.is_some() || step.repairs().is_some()
}

fn playground_pane(player: LessonPlayer, step: &Step) -> Option<View> {
    let (dares, controls) = (step.goals.clone(), step.playground.as_ref()?.controls.clone());
    Some(view! { <PlaygroundPane player dares controls/> })
}

fn dial_pane(player: LessonPlayer, step: &Step, phase: Memo<Phase>) -> View {
    step.dial.clone().map(|dial| view! { <DialControl player dial phase/> }).into_view()
}

fn task_pane(player: LessonPlayer, step: &Step, phase: Memo<Phase>) -> View {
    let goals = step.goals.clone();
    match goals.is_empty() {
        true => view! { <TaskStatus player/> },
        false => view! { <Goals player goals phase/> },
    }
}

/// The step with the given index.
#[component]
pub fn StepScreen(player: LessonPlayer, step: usize) -> impl IntoView {
    let lesson = player.lesson();
    let Some(content) = lesson.steps.get(step) else {
        return ().into_view();
    };
    let (title, explanation) = (content.title.clone(), content.explanation.clone());
    let prose = blocks(&content.prose);
    let has_question = content.has_prediction() && !content.predicts_moves();
    let phase = Memo::new(move |_| player.with(LessonRunner::phase));
    let prediction = content.prediction.clone().map(|prediction| view! { <Question player prediction/> });
    let shows_dial = Memo::new(move |_| phase.get() >= Phase::Adjust);
    let dial = {
        let lesson = lesson.clone();
        move || {
            let content = lesson.steps.get(step).filter(|it| it.dial.is_some() && shows_dial.get())?;
            Some(DIAL.get().ok()?(player, content, phase))
        }
    };
    let chart = content.chart.clone().map(|chart| mount_chart(player, chart, phase));
    let goals = match &content.playground {
        Some(_) => {
            let lesson = lesson.clone();
            lazy(tr!("The playground"), move || show_playground(player, lesson.clone(), step))
        }
        None if content.design.is_some() => design::view(player),
        None if has_task(content) => TASK.get().ok().map(|render| render(player, content, phase)).into_view(),
        None => ().into_view(),
    };
    let why = view! { <Explanation player explanation/> };
    // The explanation goes below whatever it explains: the answer, or else the goal.
    let (above, below) = if has_question { (Some(why), None) } else { (None, Some(why)) };
    view! {
        <h1 class="lesson-step-title" tabindex="-1">{title}</h1>
        <div class="lesson-prose">{prose}</div>
        {prediction}
        {dial}
        {chart}
        <Caption player/>
        {above}
        {goals}
        {below}
        <FollowUp player/>
    }
}

/// Mounts the step's chart below the stage, once it can't give away the answer.
pub fn mount_chart(player: LessonPlayer, chart: Chart, phase: Memo<Phase>) -> impl IntoView {
    let setup = use_stage_setup();
    let (chart, answered) = (StoredValue::new(chart), Memo::new(move |_| phase.get() > Phase::Predict));
    move || {
        let container: web_sys::Element = setup.chart_slot().get().filter(|_| answered.get())?.into();
        Some(
            view! { <Portal mount=container>{lazy(tr!("The chart"), move || show_chart(player, chart.get_value()))}</Portal> },
        )
    }
}

/// The caption of the run on the stage, unless the step's explanation precedes it (see [`FollowUp`]).
#[component]
pub fn Caption(player: LessonPlayer) -> impl IntoView {
    let caption = Memo::new(move |_| player.read(|it| it.question().leading_caption()));
    move || {
        (!caption.read().is_empty()).then(|| view! { <p class="lesson-then run-caption">{caption.get()}</p> })
    }
}

/// The caption and, once it's over, the explanation of a follow-up run.
#[component]
pub fn FollowUp(player: LessonPlayer) -> impl IntoView {
    let texts = Memo::new(move |_| {
        player.read(|player| {
            let (run, has_finished) = (player.question().follow_up()?, player.run()?.has_finished);
            let caption =
                if player.question().explains_before_follow_up() { run.caption.clone() } else { vec![] };
            Some((caption, if has_finished { run.explanation.clone() } else { vec![] }))
        })
    });
    move || {
        let (caption, explanation) = texts.get()?;
        show_feedback();
        Some(view! {
            {(!caption.is_empty()).then(|| view! { <p class="lesson-then follow-up">{line(&caption)}</p> })}
            {(!explanation.is_empty()).then(|| view! { <div class="lesson-why lesson-prose follow-up"><p>{line(&explanation)}</p></div> })}
        })
    }
}

/// The step's explanation, once it can be displayed.
#[component]
pub fn Explanation(player: LessonPlayer, explanation: Vec<Block>) -> impl IntoView {
    let explained = Memo::new(move |_| player.read(|it| it.question().shows_explanation()));
    let explanation = StoredValue::new(explanation);
    move || {
        (explained.get() && explanation.with_value(|text| !text.is_empty())).then(|| {
            view! { <div class="lesson-why lesson-prose">{explanation.with_value(|text| blocks(text).into_view())}</div> }
        })
    }
}

/// The prediction. Pressing an answer starts the run that tests it.
#[component]
fn Question(player: LessonPlayer, prediction: Prediction) -> impl IntoView {
    let chosen =
        Memo::new(move |_| player.with(LessonRunner::prediction_answer).map(|it| it.option as usize));
    let is_revealed = Memo::new(move |_| player.read(|it| it.question().is_revealed()));
    let awaits_moves = Memo::new(move |_| {
        chosen.get().is_some() && !is_revealed.get() && player.with(LessonRunner::phase) == Phase::Solve
    });
    let limits = use_restrictions();
    let (hidden, closed) = (limits.hidden.contains(&Feature::Answers), limits.disables(Feature::Answers));
    let option = move |(index, option): (usize, Choice)| {
        let (right, name) = (option.correct, plain_text(&option.text));
        let mine = move || chosen.get() == Some(index);
        let feedback = option.feedback.clone();
        let verdict = move || match (is_revealed.get(), mine(), right) {
            (true, _, true) => tr!(", right"),
            (true, true, false) => tr!(", yours, wrong"),
            _ => "",
        };
        view! {
            <button
                type="button" class="answer" class:mine=mine
                class:right=move || is_revealed.get() && right class:wrong=move || is_revealed.get() && mine() && !right
                aria-label=move || format!("{name}{}", verdict())
                aria-pressed=move || mine().then_some("true")
                disabled=move || closed || chosen.get().is_some()
                hidden=move || hidden && !(is_revealed.get() && right)
                on:click=move |event| {
                    focus_primary_button(&event);
                    player.predict(index);
                }
            >
                {line(&option.text)}
            </button>
            {move || (is_revealed.get() && mine() && !right).then(|| correction(&feedback))}
        }
    };
    let (is_short, has_many) = (prediction.has_short_options(), are_many(prediction.options.len()));
    let options = prediction.options.into_iter().enumerate().map(option).collect_view();
    view! {
        <div class="answers asked" class:short=is_short class:many=has_many role="group" aria-labelledby="question">
            <p class="question" id="question">{line(&prediction.question)}</p>
            {options}
        </div>
        {move || awaits_moves.get().then(|| {
            show_feedback();
            view! { <p class="lesson-then try-it">{tr!("Now try it, and see if you’re right.")}</p> }
        })}
        <Show when=move || player.read(|it| it.trial().is_some())>{lazy(tr!("The answer"), move || show_trial(player))}</Show>
    }
}

/// The number of characters that fit under a slider, which labels its positions if they all do.
const MAX_TICK_CHARS: usize = 42;

/// A slider or a choice. Each value replays the run.
#[component]
pub fn DialControl(player: LessonPlayer, dial: Dial, phase: Memo<Phase>) -> impl IntoView {
    let short = dial.has_short_options();
    let Dial { label, values, second_dial, no_solution_label, buttons, aims, .. } = dial;
    let count = values.len();
    let labels = StoredValue::new(values.into_iter().map(|value| value.label).collect::<Vec<_>>());
    let open = move || phase.get() == Phase::Adjust;
    let none = (!no_solution_label.is_empty()).then(|| {
        view! {
            <button
                type="button" class="answer" class:below-slider=!buttons class:right=move || !open() disabled=move || !open()
                on:click=move |event| {
                    focus_primary_button(&event);
                    player.send(DialInput::ChooseNone);
                }
            >
                {no_solution_label}
            </button>
        }
    });
    if buttons {
        let has_none = none.is_some();
        let has_many = are_many(count + usize::from(has_none));
        let buttons = labels.get_value().into_iter().enumerate();
        let buttons = buttons.map(|(index, text)| view! { <ChoiceButton player index text/> }).collect_view();
        return view! {
            <div
                class="answers" class:short=short class:many=has_many class:none-chosen=move || has_none && !open()
                role="group" aria-labelledby="question"
            >
                <p class="question" id="question">{label}</p>
                {buttons}
                {none}
            </div>
        };
    }
    let sliders = match second_dial {
        None => vec![slider(player, labels, label, None, count, 1)],
        Some((other, each)) => vec![
            slider(player, labels, label, Some(0), count / each.max(1), each),
            slider(player, labels, other, Some(1), each, 1),
        ],
    };
    let feedback = move || (phase.get() != Phase::Solve).then(|| view! { <AttemptFeedback player/> });
    let aims = (!aims.is_empty()).then(|| view! { <SliderAims player aims/> });
    view! { {aims} <div class="dials">{sliders}</div> {none} {feedback} }
}

/// The labels under a slider's positions, if they all fit.
pub fn ticks(labels: Vec<String>) -> Option<View> {
    let longest = labels.iter().map(|label| label.chars().count()).max()?;
    ((longest + 1) * labels.len() <= MAX_TICK_CHARS).then(|| {
        let ticks = labels.into_iter().map(|label| view! { <i><span>{label}</span></i> }).collect_view();
        view! { <span class="ticks" aria-hidden="true">{ticks}</span> }
    })
}

/// A slider with `count` positions, each `stride` dial values from the next. With two sliders, `part` selects
/// this one's half of each value's label.
fn slider(
    player: LessonPlayer,
    names: StoredValue<Vec<String>>,
    label: String,
    part: Option<usize>,
    count: usize,
    stride: usize,
) -> View {
    let value = Memo::new(move |_| player.dial(DialState::value).unwrap_or_default());
    let position = move || value.get() / stride.max(1) % count.max(1);
    let name_of = move |value: usize| {
        let name = names.with_value(|names| names.get(value).cloned()).unwrap_or_default();
        part.and_then(|part| name.split(Dial::SEPARATOR).nth(part)).unwrap_or(&name).to_owned()
    };
    let word = move || name_of(value.get());
    let ticks =
        ticks((0..count).map(|position| name_of(position * stride)).collect()).filter(|_| part.is_none());
    let on_input = move |event| {
        let (value, from) = (value.get_untracked(), untrack(position));
        if let Ok(to) = event_target_value(&event).parse::<usize>()
            && to != from
        {
            player.send(DialInput::Choose(value - from * stride + to * stride));
        }
    };
    view! {
        <label class="dial-turned">
            <span>{label.clone()}</span>
            <output>{word}</output>
            <input
                type="range" min="0" max=count.saturating_sub(1) step="1" aria-label=label aria-valuetext=word
                prop:value=move || position().to_string() on:input=on_input
            />
            {ticks}
        </label>
    }
}

/// One option of a choice.
#[component]
fn ChoiceButton(player: LessonPlayer, index: usize, text: String) -> impl IntoView {
    let mine = move || player.dial(DialState::value) == Some(index);
    let right = move || player.dial(|dial| dial.mark(index)) == Some(true);
    let wrong = move || player.dial(|dial| dial.mark(index)) == Some(false);
    let name = text.clone();
    let name = move || match (right(), wrong()) {
        (true, _) => tr!("{name}, right"),
        (_, true) => tr!("{name}, wrong"),
        _ => name.clone(),
    };
    view! {
        <button
            type="button" class="answer" class:mine=mine class:right=right class:wrong=wrong aria-label=name
            aria-pressed=move || mine().then_some("true") on:click=move |_| player.send(DialInput::Choose(index))
        >
            {text}
        </button>
        <ChoiceFeedback player index/>
    }
}

/// The feedback on an option that has failed. It stays when the learner tries another, so that the options below
/// it don't move.
#[component]
pub fn ChoiceFeedback(
    player: LessonPlayer,
    index: usize,
    /// Whether the option is an incident's original run, whose feedback a phone shows among the options.
    #[prop(optional)]
    is_original: bool,
) -> impl IntoView {
    let feedback = Memo::new(move |_| player.read(|it| it.dial_feedback(index)));
    let state = Memo::new(move |_| player.dial(|dial| Some((dial.mark(index), dial.value() == Some(index)))));
    move || {
        let (feedback, has_verdict) = feedback.get()?;
        let (mark, is_chosen) = state.get().unwrap_or_default();
        let verdict = (!has_verdict).then(|| view! { <b>{tr!("Not quite.")}</b>" " });
        Some(view! {
            <p
                class="lesson-said" class:confirmation={mark == Some(true)} class:correction={mark == Some(false)}
                class:earlier=!is_chosen class:original=is_original
            >
                {verdict}{line(&feedback)}
            </p>
        })
    }
}
