//! A step's goals, with their hints and feedback.

use faultline_course::{Goal, plain_text};
use faultline_player::runner::Phase;
use faultline_player::{AttemptInput, Player};

use super::player::LessonPlayer;
use super::prose::line;
use crate::session::use_run;
use crate::ui::widgets::hand_off_focus;
use crate::ui::*;

/// The goals and their revealed hints, followed by the state of the task or the feedback on a failed attempt.
#[component]
pub fn Goals(player: LessonPlayer, goals: Vec<Goal>, phase: Memo<Phase>) -> impl IntoView {
    let several = goals.len() > 1;
    let items = StoredValue::new(goals);
    let item = move |(index, goal): (usize, Goal)| {
        let id = goal.id.clone();
        let met = Memo::new(move |_| player.with(|runner| runner.goal_cost(&id).is_some()));
        let id = goal.id.clone();
        let hint_count = Memo::new(move |_| player.with(|runner| runner.revealed_hints(&id)));
        let spoken = plain_text(&goal.text);
        let conditions = goal.conditions.clone();
        let is_current = Memo::new(move |_| {
            player.read(|it| it.activity().playground().is_none_or(|it| it.dares().current() == index))
        });
        let checklist = move || {
            (conditions.len() > 1 && is_current.get() && !met.get())
                .then(|| view! { <Checklist player goal=index conditions=conditions.clone()/> })
        };
        let hints = goal.hints.clone();
        let shown = move || {
            let hints = hints
                .iter()
                .take(hint_count.get())
                .zip(1..)
.map(|(hint, number)| view! { <li class:earlier={number < hint_count.get()}>{line(hint)}</li> })
                .collect_view();
            (hint_count.get() > 0).then(|| view! { <ul class="hints" role="list">{hints}</ul> })
        };
        view! {
            <li class:met=move || met.get()>
                <span class="goal-text">{line(&goal.text)}</span>
                {move || met.get().then(|| view! { <span class="goal-done" aria-label=tr!("{goal}: done", goal = spoken)>"✓"</span> })}
                {checklist}
                {shown}
            </li>
        }
    };
    let is_open = Memo::new(move |_| phase.get() >= Phase::Solve);
    move || {
        is_open.get().then(|| {
            let items = items.get_value().into_iter().enumerate().map(item).collect_view();
            view! {
                <ul class="goals" role="list" class:several=several>{items}</ul>
                <TaskStatus player/>
                <AttemptFeedback player/>
            }
        })
    }
}

/// The named conditions of the goal with the given index, each ticked while the frame on the stage meets it.
#[component]
pub fn Checklist(player: LessonPlayer, goal: usize, conditions: Vec<String>) -> impl IntoView {
    let run = use_run();
    let ticks: Memo<Vec<Option<bool>>> = Memo::new(move |_| {
        let ticks = player.read(|it| run.with_timeline(|timeline| it.checklist(goal, timeline)));
        ticks.into_iter().flatten().map(|is_met| is_met.then_some(true)).collect()
    });
    let (names, step) = (conditions.clone(), player.place().1);
    effect(move |before: Option<Vec<Option<bool>>>| {
        let now = ticks.get();
        // The next step's ticks can arrive before this list is removed.
        if let Some(before) = before.filter(|_| player.place().1 == step) {
            describe_changes(&names, &before, &now).into_iter().for_each(announce);
        }
        now
    });
    checklist(conditions, ticks)
}

/// Returns the name and new state of each condition that has changed.
fn describe_changes(names: &[String], before: &[Option<bool>], now: &[Option<bool>]) -> Vec<String> {
    let changed = names.iter().zip(before.iter().zip(now)).filter(|(_, (before, now))| before != now);
    changed.map(|(name, (_, now))| format!("{name}: {}", describe_tick(*now))).collect()
}

fn describe_tick(tick: Option<bool>) -> &'static str {
    if tick == Some(true) { tr!("met") } else { tr!("not met") }
}

/// A slider's aims, each ticked while the frame on the stage meets it, and crossed out if the run ends without.
#[component]
pub fn SliderAims(player: LessonPlayer, aims: Vec<String>) -> impl IntoView {
    let run = use_run();
    let ticks = Memo::new(move |_| {
        let ticks = player.read(|it| {
            let (dial, playback) = (it.activity().dial()?, it.run()?);
            run.with_timeline(|timeline| dial.aims(playback, timeline))
        });
        ticks.unwrap_or_default()
    });
    view! { <div class="slider-aims">{checklist(aims, ticks)}</div> }
}

/// Renders a list in which each item is met, missed, or with `None`, still open.
pub fn checklist(items: Vec<String>, ticks: Memo<Vec<Option<bool>>>) -> View {
    let item = move |(index, text): (usize, String)| {
        let tick = Memo::new(move |_| ticks.with(|ticks| ticks.get(index).copied().flatten()));
        let (is_met, is_missed) = (move || tick.get() == Some(true), move || tick.get() == Some(false));
        let state = move || describe_tick(tick.get());
        view! { <li class:ticked=is_met class:missed=is_missed>{text}<span class="sr">": "{state}</span></li> }
    };
    let items = items.into_iter().enumerate().map(item).collect_view();
    view! { <ul class="checklist" role="list" aria-label=tr!("Conditions")>{items}</ul> }
}

/// The state of an open task: what is left of its budget, and what the search has to say.
#[component]
pub fn TaskStatus(player: LessonPlayer) -> impl IntoView {
    let budget = Memo::new(move |_| {
        player.read(|it| {
            let offer = it.task().filter(|task| !task.is_over() || !task.is_won())?.offer();
            Some([
                offer.rules?.remaining(&offer.spent),
                offer.rules?.remaining_requests(&offer.spent, &offer.moves),
            ])
        })
    });
    let dead_end = Memo::new(move |_| player.read(|it| it.task()?.dead_end().map(str::to_owned)));
    let remark = Memo::new(move |_| player.read(task_remark));
    let budget = move || {
        let [faults, requests] = budget.get().filter(|limits| limits.iter().any(|it| !it.is_empty()))?;
        let pills = |limits: Vec<(String, bool)>, is_request: bool| {
            let pill = |(text, is_spent): (String, bool)| view! { " "<b class:request=is_request class:spent=is_spent>{text}</b> };
            limits.into_iter().map(pill).collect_view()
        };
        Some(
            view! { <p class="budget"><span>{tr!("Left:")}{pills(faults, false)}{pills(requests, true)}</span></p> },
        )
    };
    let dead_end = move || {
        let back = move |event| {
            hand_off_focus(&event, ".lesson", ".lesson-foot .btn");
            player.send(AttemptInput::Backtrack);
        };
        dead_end.get().map(|explanation| {
            view! {
                <p class="lesson-said dead-end">
                    {explanation}
                    <button type="button" class="btn" on:click=back>{tr!("Undo back to there")}</button>
                </p>
            }
        })
    };
    view! { {budget} {dead_end} {move || remark.get().map(|text| view! { <p class="lesson-then task-remark">{text}</p> })} }
}

fn task_remark(player: &Player) -> Option<String> {
    let (task, runner) = (player.task()?, player.runner());
    if task.is_past_win() {
        return Some(tr!("You’re playing on. The text is about your win.").to_owned());
    }
    let remark = task
        .hints()
        .warning(runner)
        .or(task.comment())
        .map(str::to_owned)
        .or_else(|| task.win_summary(runner));
    remark.or_else(|| Some(tr!("Try this: {step}", step = task.hinted_move()?.label)))
}

/// Returns the style sheet's name for the latest text under a task's goal. A card has no room for earlier ones.
pub fn latest_news(player: &Player) -> Option<&'static str> {
    let (task, runner) = (player.task()?, player.runner());
    if task.dead_end().is_some() {
        Some("dead-end")
    } else if task.feedback().is_some() || task_remark(player).is_some() {
        Some("remark")
    } else {
        runner.current_step()?.goals.iter().any(|goal| runner.revealed_hints(&goal.id) > 0).then_some("hint")
    }
}

/// The feedback on a failed attempt or dial value.
#[component]
pub fn AttemptFeedback(player: LessonPlayer) -> impl IntoView {
    let feedback = Memo::new(move |_| player.read(Player::feedback));
    move || {
        let (feedback, is_exploring) = feedback.get()?;
        let verdict = (!is_exploring).then(|| view! { <b>{tr!("Not quite.")}</b>" " });
        Some(view! { <p class="lesson-said">{verdict}{line(&feedback)}</p> })
    }
}

#[cfg(test)]
mod tests {
    use super::describe_changes;

    #[test]
    fn only_changed_conditions_are_announced() {
        let (names, met) = (["Sent", "Lost", "Waiting"].map(str::to_owned), Some(true));
        let changes = describe_changes(&names, &[met, None, met], &[met, met, None]);
        assert_eq!(changes, ["Lost: met", "Waiting: not met"]);
    }
}
