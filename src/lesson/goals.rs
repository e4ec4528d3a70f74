//! A step's goals, with their hints, moves and feedback.

use faultline_lessons::player::{Input, Move};
use faultline_lessons::runner::{LessonRunner, Phase};
use faultline_lessons::{Goal, GoalCost, Par, plain_text};

use super::fix_search::show_fix_search;
use super::player::LessonPlayer;
use super::prose::line;
use super::scroll::{show_feedback, show_moves};
use crate::checks::load_distance;
use crate::ui::*;
use crate::widgets::{focus_on, hand_off_focus, is_focus_lost, lazy};

/// The goals and their revealed hints, followed by the possible moves or the feedback on a failed attempt.
#[component]
pub fn Goals(player: LessonPlayer, goals: Vec<Goal>, phase: Memo<Phase>) -> impl IntoView {
    let several = goals.len() > 1;
    let items = StoredValue::new(goals);
    let item = move |goal: Goal| {
        let id = goal.id.clone();
        let met = Memo::new(move |_| player.with(|runner| runner.goal_cost(&id).is_some()));
        let id = goal.id.clone();
        let hint_count = Memo::new(move |_| player.with(|runner| runner.revealed_hints(&id)));
        let spoken = plain_text(&goal.text);
        let hints = goal.hints.clone();
        let shown = move || {
            let hints = hints
                .iter()
                .take(hint_count.get())
                .map(|hint| view! { <li>{line(hint)}</li> })
                .collect_view();
            (hint_count.get() > 0).then(|| view! { <ul class="hints" role="list">{hints}</ul> })
        };
        view! {
            <li class:met=move || met.get()>
                <span class="goal-text">{line(&goal.text)}</span>
                {move || met.get().then(|| view! { <span class="goal-done" aria-label=tr!("{goal}: done", goal = spoken)>"✓"</span> })}
                {shown}
            </li>
        }
    };
    let is_open = Memo::new(move |_| phase.get() >= Phase::Solve);
    move || {
        is_open.get().then(|| {
            let items = items.get_value().into_iter().map(item).collect_view();
            view! {
                <ul class="goals" role="list" class:several=several>{items}</ul>
                <MoveList player/>
                <TaskStatus player/>
                <AttemptFeedback player/>
            }
        })
    }
}

/// The state of an open task: what is left of its budget, and what the search has to say.
#[component]
pub fn TaskStatus(player: LessonPlayer) -> impl IntoView {
    let budget = Memo::new(move |_| {
        player.read(|it| {
            Some(it.rules().filter(|_| it.is_task() && !it.moves().is_empty())?.remaining(&it.spent()))
        })
    });
    let is_dead_end = Memo::new(move |_| player.read(|it| it.is_dead_end() && it.feedback().is_none()));
    let remark = Memo::new(move |_| {
        player.read(|it| {
            it.win_summary().or_else(|| Some(tr!("Try this: {step}", step = it.hinted_move()?.label)))
        })
    });
    let budget = move || {
        let faults = budget.get().filter(|faults| !faults.is_empty())?.into_iter();
        let faults =
            faults.map(|(text, is_spent)| view! { " "<b class:spent=is_spent>{text}</b> }).collect_view();
        Some(view! { <p class="budget">{tr!("You have")}{faults}</p> })
    };
    let dead_end = move || {
        let back = move |event| {
            hand_off_focus(&event, ".lesson", ".lesson-foot .btn");
            player.send(Input::Backtrack);
        };
        is_dead_end.get().then(|| {
            show_feedback();
            view! {
                <p class="lesson-said dead-end">
                    {tr!("There’s no way to win from here.")}
                    <button type="button" class="btn" on:click=back>{tr!("Go back and try again")}</button>
                </p>
            }
        })
    };
    view! { {budget} {dead_end} {move || remark.get().map(|text| view! { <p class="lesson-then">{text}</p> })} }
}

/// The feedback on a failed attempt or dial value.
#[component]
pub fn AttemptFeedback(player: LessonPlayer) -> impl IntoView {
    let feedback = Memo::new(move |_| player.read(|it| Some((it.feedback()?, it.is_exploring()))));
    move || {
        let (feedback, is_exploring) = feedback.get()?;
        let verdict = (!is_exploring).then(|| view! { <b>{tr!("Not quite.")}</b>" " });
        let can_restart = untrack(|| player.read(|it| !it.offered_moves().is_empty()));
        let restart = can_restart.then(|| view! { " "{tr!("Pick another move to start over.")} });
        Some(view! { <p class="lesson-said">{verdict}{line(&feedback)}{restart}</p> })
    }
}

/// A button for each scripted move of a task. A move chosen while another plays out is highlighted until its turn.
#[component]
fn MoveList(player: LessonPlayer) -> impl IntoView {
    let moves = Memo::new(move |old: Option<&Vec<(Move, bool)>>| {
        player.read(|player| {
            let scripted = if player.rules().is_some() { &[] } else { player.offered_moves() };
            keep_places(old.map_or(&[], Vec::as_slice), scripted, |a, b| a.label == b.label)
        })
    });
    let is_busy =
        Memo::new(move |_| !player.test(|it, timeline| it.awaits_move(timeline) || it.moves().is_empty()));
    let is_locked = player.faults_disabled();
    let (has_focus, is_first) = (StoredValue::new(false), StoredValue::new(true));
    move || {
        let moves = Some(moves.get()).filter(|moves| !moves.is_empty())?;
        // The new buttons replace the one that had the focus.
        if has_focus.try_update_value(std::mem::take) == Some(true) {
            request_animation_frame(|| _ = is_focus_lost() && focus_on(".move:enabled"));
        }
        // At first, the learner reads from the top.
        if is_first.try_update_value(std::mem::take) == Some(false) {
            show_moves();
        }
        let buttons = moves.into_iter().map(|(item, is_available)| {
            let (key, own_key, offered) = (item.key.clone(), item.key.clone(), item.clone());
            let is_queued = Memo::new(move |_| player.read(|it| it.queued_moves().iter().any(|it| it.key == own_key)));
            let press = move |event: leptos::ev::MouseEvent| {
                // A click from the keyboard has no click count.
                has_focus.set_value(event.detail() == 0);
                if !is_locked {
                    player.send(Input::Move(item.key.clone()));
                }
            };
            view! {
                <button
                    type="button" class="move" data-move=is_available.then_some(key)
                    disabled=!is_available aria-hidden=(!is_available).then_some("true")
                    class:queued=is_queued data-queued=move || is_queued.get().then(|| tr!("up next"))
                    aria-disabled=move || (is_locked || player.read(|it| it.is_spent(&offered))).then_some("true")
                    on:click=press
                >
                    {item.label}
                </button>
            }
        });
        Some(view! {
            <div class="moves" role="group" aria-label=tr!("Moves") aria-busy=move || is_busy.get().then_some("true")>
                {buttons.collect_view()}
            </div>
        })
    }
}

/// Returns the items of `new` in the places that they have in `old`, each with `true`. Other new items fill the
/// gaps. An old item whose gap is left over stays, with `false`, unless it's at the end.
fn keep_places<T: Clone>(old: &[(T, bool)], new: &[T], is_same: fn(&T, &T) -> bool) -> Vec<(T, bool)> {
    let mut places: Vec<(T, bool)> = old.iter().map(|(item, _)| (item.clone(), false)).collect();
    let mut rest = vec![];
    for item in new {
        match places.iter_mut().find(|(other, is_taken)| !is_taken && is_same(other, item)) {
            Some(place) => *place = (item.clone(), true),
            None => rest.push(item),
        }
    }
    for item in rest {
        match places.iter_mut().find(|(_, is_taken)| !is_taken) {
            Some(place) => *place = (item.clone(), true),
            None => places.push((item.clone(), true)),
        }
    }
    places.truncate(places.iter().rposition(|(_, is_taken)| *is_taken).map_or(0, |last| last + 1));
    places
}

/// A goal's workbench card: its par, the distance to it, and the search of the fixed system.
#[component]
pub fn GoalDetails(player: LessonPlayer, goal: Goal) -> impl IntoView {
    let id = goal.id.clone();
    let met = Memo::new(move |_| player.with(|runner| runner.goal_cost(&id)));
    let par = goal.par;
    let has_fix = goal.search.is_some() && goal.fix.is_some();
    let cost = move || {
        let text = format_par(par);
        met.get().map_or(text.clone(), |met| format!("{text} {}", format_cost(par, met)))
    };
    let open = Memo::new(move |_| player.with(LessonRunner::phase) >= Phase::Solve);
    let goal = StoredValue::new(goal);
    view! {
        <Show when=move || open.get()>
            <div class="lesson-card">
                <span class="goal-par">{cost}</span>
                {move || goal.with_value(|goal| goal.predicate.violated_property().map(str::to_owned)).filter(|_| met.get().is_none()).map(|property| {
                    lazy(tr!("The distance"), move || load_distance(Some(property.clone())))
                })}
                {move || met.get().filter(|_| has_fix).map(|_| {
                    lazy(tr!("The search"), move || show_fix_search(player, goal.get_value()))
                })}
            </div>
        </Show>
    }
}

fn format_par(par: Option<Par>) -> String {
    match par {
        Some(Par::Steps(count)) => trn!("par {n} step", "par {n} steps", count),
        Some(Par::Drops(count)) => trn!("par {n} drop", "par {n} drops", count),
        Some(Par::Faults(count)) => trn!("par {n} fault", "par {n} faults", count),
        None => String::new(),
    }
}

/// Formats the cost of the learner's best attempt, in the unit of par.
fn format_cost(par: Option<Par>, met: GoalCost) -> String {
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
    fn remaining_moves_keep_their_places() {
        let old = [('a', true), ('b', true), ('c', true)];
        assert_eq!(keep_places(&old, &['b', 'c', 'd'], char::eq), [('d', true), ('b', true), ('c', true)]);
        assert_eq!(keep_places(&old, &['b'], char::eq), [('a', false), ('b', true)]);
    }

    #[test]
    fn par_is_formatted_in_its_unit() {
        assert_eq!(format_par(Some(Par::Drops(1))), "par 1 drop");
        assert_eq!(format_par(Some(Par::Steps(3))), "par 3 steps");
        assert_eq!(format_cost(Some(Par::Steps(3)), GoalCost { steps: 4, faults: 1 }), "· you 4");
        assert_eq!(format_cost(Some(Par::Faults(1)), GoalCost { steps: 4, faults: 1 }), "· you 1");
    }
}
