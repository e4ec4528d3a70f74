//! Demonstration mode, for an embed that shows only the stage. Nobody can answer a question or press the main
//! button there, so Play goes through the step's runs one after another.

use faultline_course::Dial;
use faultline_sim::Timeline;

use crate::activity::{Activity, DialState, OrderingState, RepairState};
use crate::context::Context;
use crate::prepare::prepare_step;
use crate::runner::Phase;
use crate::{Command, Player, Result, RunId, Transport, script};

/// The part of a demonstration that follows a finished run.
enum Sequel {
    /// The dial value with this index.
    Dial(usize),
    /// The follow-up run with this index.
    FollowUp(usize),
    /// The solution of the ordering exercise.
    Order,
    /// The attack on a design that survives it.
    Survivor,
}

/// Handles a remote's forward key: plays the run, skips to its end, or plays the next one. Returns `None` once
/// the last run is over, or if the run has no known end.
pub fn advance(player: &mut Player, timeline: &Timeline, transport: Transport) -> Option<Vec<Command>> {
    let end = player.run()?.end?;
    let result = if transport != Transport::Paused {
        player.skip_ahead(timeline)
    } else if timeline.cursor() >= end {
        sequel(player)?;
        play_next_run(player, timeline)
    } else {
        return Some(vec![Command::Play]);
    };
    Some(player.cx.take_commands(result))
}

/// Handles a remote's back key by returning to the start of the first run. Returns `None` if it's already
/// there, or if the run has no known end.
pub fn rewind(player: &mut Player, timeline: &Timeline, transport: Transport) -> Option<Vec<Command>> {
    let run = player.run().filter(|run| run.end.is_some())?;
    let is_first = match run.id {
        RunId::Dial(value) => dial_order(&player.cx).first() == Some(&value),
        id => matches!(id, RunId::Main | RunId::Demonstration | RunId::Attack { survives: false }),
    };
    if is_first && transport == Transport::Paused && timeline.cursor() <= run.start() {
        return None;
    }
    let result = restart(player);
    Some(player.cx.take_commands(result))
}

/// Loads the first run: the goal's solution, a choice's first failing option, the attack on a near miss, or the run behind
/// an ordering exercise.
pub(crate) fn start(player: &mut Player) -> Result {
    let cx = &mut player.cx;
    cx.is_demonstrating = true;
    if player.activity.design().is_some() && cx.run_id() == Some(RunId::Preview) {
        return load(player, RunId::Attack { survives: false });
    }
    let step = cx.step();
    let shows_solution = match cx.runner.phase() {
        Phase::Predict => step.predicts_moves(),
        Phase::Watch | Phase::Adjust => false,
        Phase::Solve => true,
        // Saved progress can mark a task complete, and it still has no other run to play.
        Phase::Done => !step.has_script(),
    };
    match (cx.run_id(), step.goals.first()) {
        (Some(RunId::Linked { .. }), _) => Ok(()),
        (Some(RunId::Preview), _) => {
            dial_order(cx).first().map_or(Ok(()), |&value| load(player, RunId::Dial(value)))
        }
        (_, Some(goal)) if shows_solution => cx.load_demonstration(&goal.solution.clone()),
        // The step only discusses a finished run, so show how it got there.
        (Some(RunId::Main), _) if !step.has_script() => {
            let mut run = prepare_step(&cx.lesson, cx.step_index(), &cx.overrides)?;
            run.outcome = Some(run.timeline.cursor());
            run.timeline.seek(0);
            cx.load(RunId::Demonstration, run);
            Ok(())
        }
        _ => Ok(()),
    }
}

fn restart(player: &mut Player) -> Result {
    player.load_step()?;
    start(player)
}

/// If the demonstration's run is over, plays the next one. After the last, starts over.
pub(crate) fn play_next_run(player: &mut Player, timeline: &Timeline) -> Result {
    if !player.cx.is_demonstrating || !player.run().is_some_and(|run| run.is_at_end(timeline)) {
        return Ok(());
    }
    match sequel(player) {
        Some(Sequel::Dial(value)) => load(player, RunId::Dial(value))?,
        Some(Sequel::FollowUp(index)) => {
            // A follow-up run may continue from the option that works, which needn't be the last.
            if let Some(repair) = player.activity.get_mut::<RepairState>() {
                repair.choice.select_solution();
            } else if let Some(dial) = player.activity.get_mut::<DialState>() {
                dial.select_solution();
            }
            return script::play_follow_up(player, index);
        }
        Some(Sequel::Order) => player.activity = Activity::of(OrderingState::Revealed),
        Some(Sequel::Survivor) => load(player, RunId::Attack { survives: true })?,
        None => restart(player)?,
    }
    player.cx.commands.push(Command::Play);
    Ok(())
}

/// Returns what follows the run on the stage, or `None` if it's the last.
fn sequel(player: &Player) -> Option<Sequel> {
    let follow_up = |index| (index < player.cx.step().follow_ups.len()).then_some(Sequel::FollowUp(index));
    match player.run_id()? {
        _ if player.activity.ordering() == Some(OrderingState::Unsolved) => Some(Sequel::Order),
        RunId::Dial(value) | RunId::Flaw(value) => {
            let next = dial_order(&player.cx).into_iter().skip_while(|other| *other != value).nth(1);
            next.map(Sequel::Dial).or(follow_up(0))
        }
        RunId::Main | RunId::Demonstration => follow_up(0),
        RunId::Attack { survives: false } => Some(Sequel::Survivor),
        RunId::FollowUp(index) => follow_up(index + 1),
        _ => None,
    }
}

fn load(player: &mut Player, run: RunId) -> Result {
    player.activity.machine.demonstrate(run, &mut player.cx)
}

/// Returns the values of the step's dial in [`Dial::demonstration_order`].
pub(crate) fn dial_order(cx: &Context) -> Vec<usize> {
    cx.step().dial.as_ref().map(Dial::demonstration_order).unwrap_or_default()
}
