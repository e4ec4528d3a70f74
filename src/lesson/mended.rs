//! A goal that was met by breaking something, and the same system mended: now everything is tried.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_lessons::Goal;
use faultline_lessons::runner::{LessonRunner, prepare_search};
use faultline_sim::link;

use super::study::Study;
use crate::checks::{MAX_MEMORY_MIB, format_stats, format_thousands};
use crate::ui::*;
use crate::widgets::LazyPane;
use crate::worker::{self, SearchEnd, SearchProgress, SearchReport, SearchRequest, WorkerTask};

chunk! {
    panels: pub fn show_mended(study: Study, goal: Goal) -> LazyPane {
        Rc::new(move || view! { <Mended study goal=goal.clone()/> })
    }
}

/// Offers to search the mended system, and says what came of it.
#[component]
fn Mended(study: Study, goal: Goal) -> impl IntoView {
    let task = StoredValue::new(None::<WorkerTask>);
    let now = RwSignal::new(None::<SearchProgress>);
    let label = tr!("Try everything {setup}", setup = mending(&goal));
    let searching =
        move || now.with(|now| matches!(now, Some(SearchProgress::Ready | SearchProgress::Progress(_))));
    let press = move |_| {
        if untrack(searching) {
            task.set_value(None);
            now.set(None);
            return;
        }
        let step = untrack(|| study.with(LessonRunner::step_index));
        let Some(asked) = prepare_search(&study.lesson(), step, &goal, true) else { return };
        let (timeline, bounds) = match asked {
            Ok(asked) => asked,
            Err(error) => return now.set(Some(SearchProgress::Failed(error.to_string()))),
        };
        let property = goal.search.as_ref().map(|search| search.property.clone());
        let question =
            SearchRequest { run: link::encode(&timeline.to_run()), property, bounds, memory: MAX_MEMORY_MIB };
        now.set(Some(SearchProgress::Ready));
        task.set_value(Some(worker::start_search(question, move |told| {
            if let SearchProgress::Done(answer) = &told {
                study.session().announce(concluded(answer));
            }
            now.set(Some(told));
        })));
    };
    let said = move || match now.get()? {
        SearchProgress::Ready => Some(tr!("Searching…").to_owned()),
        SearchProgress::Progress(reached) => Some(format_stats(&reached)),
        SearchProgress::Failed(why) => Some(format!("{why}.")),
        SearchProgress::Done(answer) => Some(concluded(&answer)),
    };
    view! {
        <div class="distance">
            <button type="button" class="btn" on:click=press>
                {move || if searching() { tr!("Cancel").to_owned() } else { label.clone() }}
            </button>
            <p class="distance-result">{said}</p>
        </div>
    }
}

/// What mends the system, as the goal's author wrote it.
fn mending(goal: &Goal) -> String {
    let fix = goal.fix.iter().flat_map(|fix| &fix.settings.set);
    let fix: Vec<String> = fix.map(|set| format!("{} {}", set.knob, set.value)).collect();
    if fix.is_empty() {
        tr!("in the fixed system").to_owned()
    } else {
        tr!("with {settings}", settings = fix.join(", "))
    }
}

fn concluded(answer: &SearchReport) -> String {
    let states = format_thousands(answer.stats.states);
    match (&answer.end, &answer.finding) {
        (_, Some(found)) => trn!("✕ It breaks in {n} step.", "✕ It breaks in {n} steps.", found.steps),
        (SearchEnd::Exhausted, None) => tr!(
            "✓ Exhausted: {states} states, and none of them breaks it, within these bounds: {bounds}. Beyond them \
             nothing is claimed.",
            bounds = answer.bounds
        ),
        _ => tr!(
            "Stopped after {states} states; none of them breaks it. Bounds: {bounds}.",
            bounds = answer.bounds
        ),
    }
}

#[cfg(test)]
mod tests {
    use faultline_lessons::{Fix, Setting, Settings};
    use faultline_sim::Predicate;

    use super::*;
    use crate::worker::SearchStats;

    #[test]
    fn what_was_tried_is_said_with_its_bounds() {
        let mut answer = SearchReport {
            end: SearchEnd::Exhausted,
            stats: SearchStats { states: 60_813, ..SearchStats::default() },
            bounds: "no timeouts".to_owned(),
            finding: None,
        };
        assert!(concluded(&answer).starts_with("✓ Exhausted: 60,813 states"));
        assert!(concluded(&answer).contains("within these bounds: no timeouts."));
        answer.end = SearchEnd::OutOfMemory;
        assert!(concluded(&answer).starts_with("Stopped after 60,813 states"));
    }

    #[test]
    fn what_mends_is_named() {
        let setting = Setting { knob: "keep-promise".to_owned(), value: "on".to_owned() };
        let settings = Settings { set: vec![setting], ..Settings::default() };
        let goal = Goal {
            id: String::new(),
            text: vec![],
            predicate: Predicate::Quiet,
            par: None,
            mistakes: vec![],
            hints: vec![],
            solution: String::new(),
            wrong_path: String::new(),
            fix: Some(Fix { settings, before: None }),
            search: None,
        };
        assert_eq!(mending(&goal), "with keep-promise on");
        assert_eq!(mending(&Goal { fix: None, ..goal }), "in the fixed system");
    }
}
