//! What the learner must make true: by any route, judged by the machine.

use faultline_lessons::runner::{LessonRunner, Phase};
use faultline_lessons::{Goal, GoalCost, Par, plain_text};

use super::mended::show_mended;
use super::prose::line;
use super::study::Study;
use crate::checks::load_distance;
use crate::session::Feature;
use crate::ui::*;
use crate::widgets::{hand_off_focus, lazy};

/// The goals of a step, what was said to the last attempt, and the hints that were taken.
#[component]
pub fn Goals(study: Study, goals: Vec<Goal>, phase: Memo<Phase>) -> impl IntoView {
    let several = goals.len() > 1;
    let items = StoredValue::new(goals);
    let item = move |goal: Goal| {
        let id = goal.id.clone();
        let met = Memo::new(move |_| study.with(|runner| runner.goal_cost(&id).is_some()));
        let id = goal.id.clone();
        let taken = Memo::new(move |_| study.with(|runner| runner.revealed_hints(&id)));
        let spoken = plain_text(&goal.text);
        let hints = goal.hints.clone();
        let shown = move || {
            let hints =
                hints.iter().take(taken.get()).map(|hint| view! { <li>{line(hint)}</li> }).collect_view();
            (taken.get() > 0).then(|| view! { <ul class="hints" role="list">{hints}</ul> })
        };
        view! {
            <li class:met=move || met.get()>
                <span class="goal-text">{line(&goal.text)}</span>
                {move || met.get().then(|| view! { <span class="goal-done" aria-label=tr!("{goal}: done", goal = spoken)>"✓"</span> })}
                {shown}
            </li>
        }
    };
    let said = move || study.said.get().map(|says| view! { <p class="lesson-said">{line(&says)}</p> });
    move || {
        (phase.get() >= Phase::Solve).then(|| {
            let items = items.get_value().into_iter().map(item).collect_view();
            view! {
                <ul class="goals" role="list" class:several=several>{items}</ul>
                {said}
            }
        })
    }
}

/// Takes the next hint for the first goal that is open.
#[component]
pub fn HintButton(study: Study) -> impl IntoView {
    let next = Memo::new(move |_| {
        study.with(|runner| {
            let open =
                runner.current_step()?.goals.iter().find(|goal| runner.goal_cost(&goal.id).is_none())?;
            (runner.phase() == Phase::Solve && runner.revealed_hints(&open.id) < open.hints.len())
                .then(|| open.id.clone())
        })
    });
    let take = move |id: &str| {
        let taken = study.hint(id);
        let lesson = study.lesson();
        let goal = lesson.steps.iter().flat_map(|step| &step.goals).find(|goal| goal.id == id);
        if let Some(hint) = goal.and_then(|goal| goal.hints.get(taken.checked_sub(1)?)) {
            study.session().announce(plain_text(hint));
        }
    };
    let limits = study.session().restrictions.get_value();
    let locked = limits.disables(Feature::Hints);
    move || {
        next.get().filter(|_| !limits.hidden.contains(&Feature::Hints)).map(|id| {
            view! { <button type="button" class="btn quiet" disabled=locked on:click=move |event| {
                hand_off_focus(&event, ".lesson-foot", "#go, .btn");
                take(&id);
            }>{tr!("Hint")}</button> }
        })
    }
}

/// What there is to a goal besides reaching it: its par, how far it is, and the system that withstands.
#[component]
pub fn Depth(study: Study, goal: Goal) -> impl IntoView {
    let id = goal.id.clone();
    let met = Memo::new(move |_| study.with(|runner| runner.goal_cost(&id)));
    let par = goal.par;
    let mendable = goal.search.is_some() && goal.fix.is_some();
    let cost = move || {
        let words = par_words(par);
        met.get().map_or(words.clone(), |met| format!("{words} {}", you(par, met)))
    };
    let open = Memo::new(move |_| study.with(LessonRunner::phase) >= Phase::Solve);
    let goal = StoredValue::new(goal);
    view! {
        <Show when=move || open.get()>
            <div class="lesson-card">
                <span class="goal-par">{cost}</span>
                {move || goal.with_value(|goal| goal.predicate.violated_property().map(str::to_owned)).filter(|_| met.get().is_none()).map(|property| {
                    lazy(tr!("The distance"), move || load_distance(Some(property.clone())))
                })}
                {move || met.get().filter(|_| mendable).map(|_| {
                    lazy(tr!("The search"), move || show_mended(study, goal.get_value()))
                })}
            </div>
        </Show>
    }
}

fn par_words(par: Option<Par>) -> String {
    match par {
        Some(Par::Steps(count)) => trn!("par {n} step", "par {n} steps", count),
        Some(Par::Drops(count)) => trn!("par {n} drop", "par {n} drops", count),
        Some(Par::Faults(count)) => trn!("par {n} fault", "par {n} faults", count),
        None => String::new(),
    }
}

/// What the learner's best attempt took, in the unit of par.
fn you(par: Option<Par>, met: GoalCost) -> String {
    match par {
        Some(Par::Steps(_)) => tr!("· you {count}", count = met.steps),
        Some(Par::Drops(_) | Par::Faults(_)) => tr!("· you {count}", count = met.faults),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn par_is_said_in_its_unit() {
        assert_eq!(par_words(Some(Par::Drops(1))), "par 1 drop");
        assert_eq!(par_words(Some(Par::Steps(3))), "par 3 steps");
        assert_eq!(you(Some(Par::Steps(3)), GoalCost { steps: 4, faults: 1 }), "· you 4");
        assert_eq!(you(Some(Par::Faults(1)), GoalCost { steps: 4, faults: 1 }), "· you 1");
    }
}
