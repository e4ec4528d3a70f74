//! The lesson's contribution to the stage: the cast, the banner and the notes.

mod chunks;
mod outage;
mod past;

use faultline_course::{Lesson, Note, NoteAnchor, OutcomeRule, Settings, Step};
use faultline_model::{Cast, SystemVerdict};
use faultline_scene::{self as scene, Banner, Clocks, Overlay, Scene, Staging, Tone, describe};
use faultline_sim::{
    Action, ActionCounts, AnyWorld, InFlightMessage, Loss, Moment, Predicate, Timeline, WorldView,
    system_verdict,
};

pub(crate) use self::chunks::stage_chunks;
use self::past::Past;
use crate::activity::{TaskState, introduce_gremlin};
use crate::context::Context;
use crate::pacing::Pacing;
use crate::playback::Ending;
use crate::prepare::{PreparedRun, prepare_step};
use crate::runner::Phase;
use crate::script::next_follow_up;
use crate::{Playback, RunId, reasons};

/// The most dropped messages that stay on the stage.
const MAX_DROPPED: usize = 2;

/// Returns the staging at the cursor, without handles. `task` is the attempt on the stage, if there is one.
pub(crate) fn of_run(cx: &Context, task: Option<&TaskState>, timeline: &Timeline) -> Staging {
    let (lesson, index, step) = (&cx.lesson, cx.step_index(), cx.step());
    let is_quiz = matches!(cx.run_id(), Some(RunId::QuizOpening | RunId::Quiz));
    let phase = if is_quiz { Phase::Done } else { cx.runner.phase() };
    let mut staging = of_step(lesson, index, phase <= Phase::Watch);
    if cx.is_demonstrating && step.order.is_some() {
        // Every client in the history takes part in the run behind it.
        staging.casting.parts.iter_mut().for_each(|(_, part)| part.hidden = None);
    }
    let Some(run) = &cx.run else { return staging };
    if run.id == RunId::Trial
        && timeline.scenario().protocol != lesson.scenario(&lesson.settings_at(index)).protocol
    {
        return Staging::default();
    }
    let is_at_end = match run.id {
        RunId::Attempt => task.is_some_and(TaskState::is_over) && run.is_at_end(timeline),
        // The step discusses the end of an earlier step's run.
        RunId::Main if run.end.is_none() => phase == Phase::Done && next_follow_up(cx, false).is_none(),
        _ => run.is_at_end(timeline),
    };
    let awaits_answer = phase == Phase::Predict && !cx.is_demonstrating;
    let is_secret = awaits_answer || run.id == RunId::Preview && step.repairs().is_none();
    let mut overlay = if run.id == RunId::Trial {
        Overlay::default()
    } else if run.id == RunId::QuizOpening {
        // Even a neutral banner could give the answer away.
        Overlay { start: run.start_time, ..Overlay::default() }
    } else {
        annotate(step, run, timeline, is_at_end, is_secret)
    };
    // A healthy system is no success for a learner who is trying to break it.
    if task.is_some()
        && phase == Phase::Solve
        && let Some(banner @ Banner { tone: Tone::Good, .. }) = &mut overlay.banner
    {
        banner.is_muted = true;
        overlay.outlines.clear();
    }
    overlay.paused = is_time_paused(run, task.is_some(), timeline);
    if step.playground.is_none() {
        overlay.lost = dropped_messages(lesson, index, run, timeline);
    }
    overlay.arriving = run.animation.playhead.arriving().to_vec();
    Staging { overlay, requirements: cx.reservations.get(index, &run.cast), ..staging }
}

/// Replaces a sandbox's banner if it would reassure while the system can't work. `start` is the end of the run's setup.
pub(crate) fn report_outage(staging: &mut Staging, timeline: &Timeline, start: u32) {
    let Staging { overlay, casting, .. } = staging;
    if let Some(banner) = &mut overlay.banner
        && let Some(SystemVerdict { tone, text, nodes }) =
            outage::verdict(banner.tone, casting, timeline, start)
    {
        *banner = Banner { tone, text, ..Banner::default() };
        overlay.outlines = nodes.into_iter().map(|node| (node, tone)).collect();
    }
}

/// Returns the cast and the arrangement of a step. A skewed clock would give away an outcome that `is_secret`.
fn of_step(lesson: &Lesson, step: usize, is_secret: bool) -> Staging {
    let mut casting = lesson.casting_at(step);
    if is_secret && casting.clocks == Clocks::Offset {
        casting.clocks = Clocks::Hidden;
    }
    Staging { casting, arrangement: lesson.layout_at(step).clone(), ..Staging::default() }
}

/// Returns the latest messages that a move or a script has dropped. They stay, because they explain the outcome.
fn dropped_messages(
    lesson: &Lesson,
    step: usize,
    run: &Playback,
    timeline: &Timeline,
) -> Vec<(InFlightMessage, f64, Loss)> {
    // A quiz question's setup is the situation that it asks about.
    let is_quiz = matches!(run.id, RunId::QuizOpening | RunId::Quiz);
    let dropped = timeline.dropped_since(if is_quiz { 0 } else { run.start() });
    if dropped.is_empty() {
        return vec![];
    }
    let labels = lesson.labels_at(step);
    let latest = dropped.into_iter().rev().filter_map(|message| labels.label_lost(message)).take(MAX_DROPPED);
    let mut losses: Vec<_> = latest.map(|message| (message, 0.5, Loss::Dropped)).collect();
    losses.reverse();
    losses
}

/// Returns `true` if the messages wait for a task's next move, or for a script that delivers them by hand.
fn is_time_paused(run: &Playback, is_task: bool, timeline: &Timeline) -> bool {
    let now = timeline.world().now();
    match run.id {
        _ if run.animation.playhead.is_past(now) => false,
        _ if is_task || matches!(run.id, RunId::Attack { .. }) => {
            timeline.event(timeline.cursor() + 1).is_none_or(|next| next.at <= now)
        }
        RunId::Attempt | RunId::Linked { .. } => false,
        _ => {
            let mut at_once = timeline.interventions().iter().filter(|it| it.at == now);
            at_once.any(|it| matches!(it.action, Action::Deliver(_) | Action::Drop(_)))
        }
    }
}

/// Returns the world at the cursor, in a step's words.
pub(crate) fn labeled_view(lesson: &Lesson, step: usize, timeline: &Timeline) -> WorldView {
    let mut view = timeline.world().stage_view();
    lesson.labels_at(step).apply(&mut view);
    view
}

pub(crate) fn scene(staging: &Staging, view: &WorldView, timeline: &Timeline) -> Scene {
    describe(view, Some(timeline.world()), &staging.casting, &staging.overlay)
}

/// Returns the words of the banner at the cursor.
pub(crate) fn banner_label(cx: &Context, timeline: &Timeline) -> String {
    of_run(cx, None, timeline).overlay.banner.unwrap_or_default().label()
}

/// Returns the scene at the cursor without a banner, notes or handles.
pub(crate) fn bare_scene(lesson: &Lesson, step: usize, timeline: &Timeline) -> Scene {
    scene(&of_step(lesson, step, false), &labeled_view(lesson, step, timeline), timeline)
}

/// Returns the notes, banner and outlines at the cursor. With `is_secret`, the banner makes no judgment.
fn annotate(
    step: &Step,
    playback: &Playback,
    timeline: &Timeline,
    is_at_end: bool,
    is_secret: bool,
) -> Overlay {
    let (world, watcher) = (timeline.world(), &playback.watcher);
    let mut overlay = Overlay { start: playback.start_time, ..Overlay::default() };
    overlay.reasons = reasons::at_cursor(&playback.pacing.labels, timeline, playback.start());
    if watcher.is_current(timeline) {
        overlay.notes = place_notes(&playback.notes, watcher.active_notes(), world.cast());
    }
    let counts = ActionCounts::at_cursor(timeline);
    let moment = Moment::new(world, &counts);
    let is_live = step.playground.is_some() && playback.id == RunId::Attempt;
    let past = step.per_second.filter(|_| is_live).map(|per_second| Past::new(timeline, per_second));
    let is_old = |when: &Predicate| past.as_ref().is_some_and(|past| past.explains(when));
    let applies = |rule: &&OutcomeRule| {
        (!rule.at_end || is_at_end)
            && (!is_secret || rule.tone == Tone::Neutral && !rule.at_end)
            && rule.when.as_ref().is_none_or(|when| watcher.holds(when, &moment) && !is_old(when))
    };
    if let Some(rule) = step.outcome.iter().find(applies) {
        overlay.banner = Some(banner(rule, world, is_at_end && playback.animation.hold_ms <= 0.0));
        let marked = rule.marks.iter().filter_map(|name| world.cast().find(name));
        overlay.outlines = marked.map(|node| (node, rule.tone)).collect();
    } else {
        let SystemVerdict { tone, text, nodes } =
            past.as_ref().map_or_else(|| system_verdict(world), Past::verdict);
        let (tone, is_final) =
            (if is_secret { Tone::Neutral } else { tone }, is_at_end && playback.animation.hold_ms <= 0.0);
        overlay.banner = Some(Banner { tone, text, is_final, ..Banner::default() });
        overlay.outlines = nodes.into_iter().map(|node| (node, tone)).collect();
    }
    if is_at_end
        && let Ending::Verdict { tone, text, replaces } = &playback.ending
        && let Some(banner) = &mut overlay.banner
    {
        // An author's words never cover up harm.
        let hides_harm = *tone == Tone::Good && banner.tone == Tone::Bad;
        if !text.is_empty() && !hides_harm {
            overlay.outlines.retain(|(_, outline)| outline == tone);
            (banner.tone, banner.number, banner.text) = (*tone, String::new(), text.clone());
        }
        if *replaces != banner.label() {
            banner.replaces.clone_from(replaces);
        }
    }
    // A counterexample is shown only because it fails, so no part of it may look like a success.
    if let (RunId::Flaw(_), Some(banner @ Banner { tone: Tone::Good, .. })) =
        (playback.id, &mut overlay.banner)
    {
        banner.tone = Tone::Neutral;
        overlay.outlines.clear();
    }
    overlay
}

pub(crate) fn banner(rule: &OutcomeRule, world: &dyn AnyWorld, is_final: bool) -> Banner {
    let (mut number, mut text) = (rule.number.clone(), rule.text.clone());
    if number.contains('{') || text.contains('{') {
        for observable in world.observables() {
            let placeholder = format!("{{{}}}", observable.name);
            number = number.replace(&placeholder, &observable.value);
            text = text.replace(&placeholder, &observable.value);
        }
    }
    Banner { tone: rule.tone, number, text, is_final, ..Banner::default() }
}

/// Resolves the anchors of the notes with the given indexes, leaving out empty notes.
pub(crate) fn place_notes(notes: &[Note], indexes: &[usize], cast: &Cast) -> Vec<scene::Note> {
    let place = |&index: &usize| {
        let note = notes.get(index).filter(|note| !note.text.is_empty())?;
        let (node, to) = match &note.anchor {
            NoteAnchor::Node(name) => (cast.find(name)?, None),
            NoteAnchor::Link(from, to) => (cast.find(from)?, Some(cast.find(to)?)),
        };
        Some(scene::Note { node, to, text: note.text.clone() })
    };
    indexes.iter().filter_map(place).collect()
}

/// Returns the staging and scene of a step's own run, either at its start or at its outcome, without playing
/// the lesson. Returns `None` if the run can't be prepared.
pub fn still_staging(lesson: &Lesson, step: usize, at_outcome: bool) -> Option<(Staging, Scene)> {
    let PreparedRun { mut timeline, outcome, notes } =
        prepare_step(lesson, step, &Settings::default()).ok()?;
    let content = lesson.steps.get(step)?;
    let mut playback = Playback::new(RunId::Main, &timeline, notes, content, Pacing::default());
    while at_outcome && outcome.is_some_and(|end| timeline.cursor() < end) && timeline.step().is_some() {
        playback.watcher.observe(&timeline);
    }
    let lost = dropped_messages(lesson, step, &playback, &timeline);
    let mut overlay =
        Overlay { paused: true, lost, ..annotate(content, &playback, &timeline, at_outcome, !at_outcome) };
    if let Some(design) = &content.design {
        introduce_gremlin(&mut overlay, design);
    }
    let staging = Staging { overlay, ..of_step(lesson, step, !at_outcome) };
    let scene = scene(&staging, &labeled_view(lesson, step, &timeline), &timeline);
    Some((staging, scene))
}
