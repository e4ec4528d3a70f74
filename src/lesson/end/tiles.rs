//! The tiles below the summary, which lead to the quiz, the puzzles, the experiments, the code lab and the
//! sandbox.

use faultline_course::PuzzleEntry;
use faultline_player::runner::LessonRunner;

use super::super::player::LessonPlayer;
use super::super::puzzle::fetch_campaign;
use crate::platform::progress::ProgressStore;
use crate::platform::{lab, language};
use crate::session::{Feature, use_restrictions};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The fill and outline paths of a duotone icon from Phosphor (MIT), on a 256×256 grid.
type TileIcon = [&'static str; 2];

const EXAM: TileIcon = [
    "M224,56V216l-32-16-32,16-32-16L96,216,64,200,32,216V56a8,8,0,0,1,8-8H216A8,8,0,0,1,224,56Z",
    "M216,40H40A16,16,0,0,0,24,56V216a8,8,0,0,0,11.58,7.16L64,208.94l28.42,14.22a8,8,0,0,0,7.16,0L128,208.94l28.42,14.22a8,8,0,0,0,7.16,0L192,208.94l28.42,14.22A8,8,0,0,0,232,216V56A16,16,0,0,0,216,40Zm0,163.06-20.42-10.22a8,8,0,0,0-7.16,0L160,207.06l-28.42-14.22a8,8,0,0,0-7.16,0L96,207.06,67.58,192.84a8,8,0,0,0-7.16,0L40,203.06V56H216ZM60.42,167.16a8,8,0,0,0,10.74-3.58L76.94,152h38.12l5.78,11.58a8,8,0,1,0,14.32-7.16l-32-64a8,8,0,0,0-14.32,0l-32,64A8,8,0,0,0,60.42,167.16ZM96,113.89,107.06,136H84.94ZM136,128a8,8,0,0,1,8-8h16V104a8,8,0,0,1,16,0v16h16a8,8,0,0,1,0,16H176v16a8,8,0,0,1-16,0V136H144A8,8,0,0,1,136,128Z",
];
const TROPHY: TileIcon = [
    "M200,48v63.1c0,39.7-31.75,72.6-71.45,72.9A72,72,0,0,1,56,112V48Z",
    "M232,64H208V48a8,8,0,0,0-8-8H56a8,8,0,0,0-8,8V64H24A16,16,0,0,0,8,80V96a40,40,0,0,0,40,40h3.65A80.13,80.13,0,0,0,120,191.61V216H96a8,8,0,0,0,0,16h64a8,8,0,0,0,0-16H136V191.58c31.94-3.23,58.44-25.64,68.08-55.58H208a40,40,0,0,0,40-40V80A16,16,0,0,0,232,64ZM48,120A24,24,0,0,1,24,96V80H48v32q0,4,.39,8Zm144-8.9c0,35.52-29,64.64-64,64.9a64,64,0,0,1-64-64V56H192ZM232,96a24,24,0,0,1-24,24h-.5a81.81,81.81,0,0,0,.5-8.9V80h24Z",
];
const CHART: TileIcon = [
    "M224,64V208H32V48H208A16,16,0,0,1,224,64Z",
    "M232,208a8,8,0,0,1-8,8H32a8,8,0,0,1-8-8V48a8,8,0,0,1,16,0V156.69l50.34-50.35a8,8,0,0,1,11.32,0L128,132.69,180.69,80H160a8,8,0,0,1,0-16h40a8,8,0,0,1,8,8v40a8,8,0,0,1-16,0V91.31l-58.34,58.35a8,8,0,0,1-11.32,0L96,123.31l-56,56V200H224A8,8,0,0,1,232,208Z",
];
const CODE: TileIcon = [
    "M240,128l-48,40H64L16,128,64,88H192Z",
    "M69.12,94.15,28.5,128l40.62,33.85a8,8,0,1,1-10.24,12.29l-48-40a8,8,0,0,1,0-12.29l48-40a8,8,0,0,1,10.24,12.3Zm176,27.7-48-40a8,8,0,1,0-10.24,12.3L227.5,128l-40.62,33.85a8,8,0,1,0,10.24,12.29l48-40a8,8,0,0,0,0-12.29ZM162.73,32.48a8,8,0,0,0-10.25,4.79l-64,176a8,8,0,0,0,4.79,10.26A8.14,8.14,0,0,0,96,224a8,8,0,0,0,7.52-5.27l64-176A8,8,0,0,0,162.73,32.48Z",
];
const FLASK: TileIcon = [
    "M208,216H48a8,8,0,0,1-6.86-12.12l30.48-50.8h0c13.23-2.48,32-1.41,56.37,10.92,32.25,16.33,54.75,12.91,67.5,7.65h0l19.34,32.23A8,8,0,0,1,208,216Z",
    "M221.69,199.77,160,96.92V40h8a8,8,0,0,0,0-16H88a8,8,0,0,0,0,16h8V96.92L34.31,199.77A16,16,0,0,0,48,224H208a16,16,0,0,0,13.72-24.23ZM110.86,103.25A7.93,7.93,0,0,0,112,99.14V40h32V99.14a7.93,7.93,0,0,0,1.14,4.11L183.36,167c-12,2.37-29.07,1.37-51.75-10.11-15.91-8.05-31.05-12.32-45.22-12.81ZM48,208l28.54-47.58c14.25-1.73,30.31,1.85,47.82,10.72,19,9.61,35,12.88,48,12.88a69.89,69.89,0,0,0,19.55-2.7L208,208Z",
];

/// Renders a tile for each activity that the lesson has and the page allows.
pub fn tiles(player: LessonPlayer) -> View {
    let lesson = player.lesson();
    let restrictions = use_restrictions();
    let mut tiles = vec![];
    if !lesson.quiz.is_empty() {
        let count = lesson.quiz.len();
        let status = move || match player.with(LessonRunner::quiz_scores) {
            (Some(first), Some(score)) => tr!("{score} of {count} right, {first} at first"),
            (Some(score), None) => tr!("{score} of {count} right"),
            (None, _) => trn!("{n} question", "{n} questions", count),
        };
        tiles.push(view! {
            <button type="button" class="tile" on:click=move |_| player.quiz_open.set(true)>
                {content(EXAM, tr!("Check yourself"), status.into_view())}
            </button>
        });
    }
    if let Some(experiment) = lesson.experiments.first() {
        tiles.push(view! {
            <button type="button" class="tile" on:click=move |_| open_experiment()>
                {content(CHART, tr!("Experiment"), translate(&experiment.title).to_owned().into_view())}
            </button>
        });
    }
    if !restrictions.disables(Feature::Share) {
        let (campaign, slug) = (fetch_campaign(), lesson.slug.clone());
        let puzzles =
            move || campaign.get().iter().filter(|entry| entry.lesson == slug).map(puzzle).collect_view();
        tiles.push(puzzles.into_view());
        tiles.extend(lab::exercise_for_lesson(&lesson.slug).map(|slug| {
            view! {
                <a class="tile" href=format!("lab/{slug}/")>
                    {content(CODE, tr!("Code lab"), tr!("Write it yourself").into_view())}
                </a>
            }
        }));
        tiles.push(view! {
            <a class="tile" href=format!("sandbox/{}/", lesson.protocol)>
                {content(FLASK, tr!("Sandbox"), tr!("Every knob and fault").into_view())}
            </a>
        });
    }
    view! { <div class="tiles">{tiles}</div> }
}

fn puzzle(entry: &PuzzleEntry) -> View {
    let is_solved = untrack(|| ProgressStore::provide().lesson(&entry.slug).stars > 0);
    let title = if is_solved { tr!("Puzzle solved") } else { tr!("Puzzle") };
    view! {
        <a class="tile" class:solved=is_solved href=format!("puzzles/{}/", entry.slug)>
            {content(TROPHY, title, entry.title(language::active().unwrap_or_default()).to_owned().into_view())}
        </a>
    }
}

/// Expands the first experiment, which is listed below the summary, and moves the focus to it.
fn open_experiment() {
    if let Ok(Some(experiment)) = document().query_selector(".lesson-experiment") {
        // This only fails for an invalid attribute name.
        let _ = experiment.set_attribute("open", "");
        experiment.scroll_into_view();
        focus_on(".lesson-experiment .btn");
    }
}

fn content([fill, outline]: TileIcon, title: &'static str, subtitle: View) -> View {
    view! {
        <svg class="icon" viewBox="0 0 256 256" aria-hidden="true"><path d=fill opacity="0.2"/><path d=outline/></svg>
        <b>{title}</b>" "<span>{subtitle}</span>
    }
}
