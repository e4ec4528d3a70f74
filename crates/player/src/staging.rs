//! The lesson's contribution to the stage: the cast, the banner, the notes and the room that they need.

use faultline_course::moves::Spent;
use faultline_course::{Lesson, Note, NoteAnchor, OutcomeRule, Settings, Step};
use faultline_model::{Cast, SystemVerdict};
use faultline_scene::{
    self as scene, Banner, Clocks, Handle, Overlay, Requirements, Scene, Staging, Tone, describe,
};
use faultline_sim::{Action, ActionCounts, AnyWorld, Moment, Timeline, WorldView, system_verdict};

use super::hands::clock_handle;
use super::playback::Playback;
use super::runs::alternative_runs;
use super::{Player, RunId};
use crate::pacing::Pacing;
use crate::runner::{Phase, PreparedRun, Watcher, prepare_step};

/// The number of events after which no further run of a step is rehearsed in advance. Those runs reserve
/// their room when they're loaded.
const MAX_REHEARSED_EVENTS: u32 = 6_000;
/// The length of the longest run that is followed event by event. Longer runs are sampled.
const MAX_FOLLOWED_EVENTS: u32 = 200;

impl Player {
    /// Returns the staging at the cursor. `view` is the world there, with or without the lesson's labels.
    pub fn staging(&self, timeline: &Timeline, view: &WorldView) -> Staging {
        let index = self.runner.step_index();
        let mut casting = self.lesson.casting_at(index);
        let phase = if self.run_id() == Some(RunId::Quiz) { Phase::Done } else { self.runner.phase() };
        // A skewed clock would give away the answer.
        if phase <= Phase::Watch && casting.clocks == Clocks::Offset {
            casting.clocks = Clocks::Hidden;
        }
        if self.is_demonstrating && self.step().is_some_and(|step| step.order.is_some()) {
            // Every client in the history takes part in the run behind it.
            casting.parts.iter_mut().for_each(|(_, part)| part.hidden = None);
        }
        let mut staging =
            Staging { casting, arrangement: self.lesson.layout_at(index).clone(), ..Staging::default() };
        let Some(playback) = &self.playback else { return staging };
        if matches!(playback.id, RunId::Trial(_))
            && timeline.scenario().protocol != self.lesson.scenario(&self.lesson.settings_at(index)).protocol
        {
            return Staging::default();
        }
        let reserved =
            self.requirements.iter().find(|(step, cast, _)| *step == index && *cast == playback.cast);
        staging.requirements = reserved.map(|(.., requirements)| requirements.clone()).unwrap_or_default();

        let is_at_end = match playback.id {
            RunId::Attempt => self.visit.result.is_some() && playback.is_at_end(timeline),
            // The step discusses the end of an earlier step's run.
            RunId::Main if playback.end.is_none() => {
                self.runner.phase() == Phase::Done && self.next_follow_up().is_none()
            }
            _ => playback.is_at_end(timeline),
        };
        let awaits_answer = phase == Phase::Predict && !self.is_demonstrating;
        let is_secret = awaits_answer
            || playback.id == RunId::Preview && self.step().is_none_or(|it| it.repairs().is_none());
        let mut overlay = match self.step().filter(|_| !matches!(playback.id, RunId::Trial(_))) {
            Some(step) => annotate(step, playback, timeline, is_at_end, is_secret),
            None => Overlay::default(),
        };
        if let Some(banner) = overlay.banner.as_mut().filter(|banner| banner.tone == Tone::Good)
            && playback.id == RunId::Attempt
            && self.playground().is_none()
            && self.runner.phase() == Phase::Solve
        {
            banner.is_muted = true;
            overlay.outlines.clear();
        }
        let now = timeline.world().now();
        let is_scripted_now = || {
            let mut at_once = timeline.interventions().iter().filter(|it| it.at == now);
            at_once.any(|it| matches!(it.action, Action::Deliver(_) | Action::Drop(_)))
        };
        let is_scripted = !matches!(playback.id, RunId::Attempt | RunId::Linked);
        let is_time_needed = timeline.event(timeline.cursor() + 1).is_some_and(|next| next.at > now);
        overlay.paused = !playback.playhead.is_past(now)
            && (self.is_task() && !is_time_needed || is_scripted && is_scripted_now());
        overlay.arriving = playback.playhead.arriving().to_vec();
        overlay.tappable = self.marked_nodes(timeline, view);
        overlay.handles = self.handles(timeline, view);
        // A run that is followed message by message gets the whole stage, and is compared once it's over.
        let is_compared = staging.casting.dots || is_at_end && playback.hold_ms <= 0.0;
        if playback.previous.is_some() && is_compared {
            staging.previous.clone_from(&playback.previous);
            overlay.title = self.caption();
        }
        Staging { overlay, ..staging }
    }

    /// Returns the staging and the scene at the cursor, as the quiet page shows them.
    pub fn staged_scene(&self, timeline: &Timeline) -> (Staging, Scene) {
        let mut view = timeline.world().stage_view();
        self.lesson.labels_at(self.runner.step_index()).apply(&mut view);
        let staging = self.staging(timeline, &view);
        let scene =
            describe(&view, staging.casting.figure_in(timeline.world()), &staging.casting, &staging.overlay);
        (staging, scene)
    }

    pub(super) fn scene(&self, timeline: &Timeline) -> Scene {
        self.staged_scene(timeline).1
    }

    /// Reserves room for a run that is about to be loaded and, the first time, for the step's other runs.
    pub(super) fn reserve_room(&mut self, timeline: &mut Timeline, notes: &[Note]) {
        if self.skips_layout {
            return;
        }
        let (lesson, index) = (self.lesson.clone(), self.runner.step_index());
        let Some(step) = lesson.steps.get(index) else { return };
        let is_new = !self.requirements.iter().any(|(step, ..)| *step == index);
        self.include(step, timeline, notes);
        if !is_new {
            return;
        }
        let mut event_count = timeline.len();
        let mut runs = alternative_runs(&lesson, index).flatten();
        while event_count <= MAX_REHEARSED_EVENTS
            && let Some(PreparedRun { mut timeline, notes, .. }) = runs.next()
        {
            event_count += timeline.len();
            self.include(step, &mut timeline, &notes);
        }
    }

    /// Grows the requirements of the run's cast to fit the run from its cursor on, and restores the cursor.
    fn include(&mut self, step: &Step, timeline: &mut Timeline, notes: &[Note]) {
        let index = self.runner.step_index();
        let (labels, casting) = (self.lesson.labels_at(index), self.lesson.casting_at(index));
        let cast = timeline.world().cast().clone();
        let known = self.requirements.iter().position(|(step, known, _)| *step == index && *known == cast);
        let position = known.unwrap_or(self.requirements.len());
        if known.is_none() {
            self.requirements.push((index, cast.clone(), Requirements::default()));
        }
        let requirements = &mut self.requirements[position].2;
        let mut include = |world: &dyn AnyWorld, overlays: &[Overlay]| {
            let mut view = world.stage_view();
            labels.apply(&mut view);
            for overlay in overlays {
                requirements.include(&describe(&view, casting.figure_in(world), &casting, overlay));
            }
        };

        let (start, end) = (timeline.cursor(), timeline.len());
        // The longer strides match the timeline's checkpoints, so that seeking replays nothing.
        let stride = match end - start {
            0..=MAX_FOLLOWED_EVENTS => 1,
            201..=1_024 => 16,
            1_025..=16_384 => 512,
            _ => 8_192,
        };
        let mut watcher = (stride == 1 && !notes.is_empty()).then(|| Watcher::new(notes, &[], timeline));
        loop {
            let active = watcher.as_ref().map_or(&[][..], Watcher::active_notes);
            let overlay = Overlay {
                notes: place_notes(notes, active, &cast),
                handles: possible_handles(step, timeline.world()),
                banner: Some(Banner::default()),
                ..Overlay::default()
            };
            include(timeline.world(), &[overlay]);
            if timeline.cursor() >= end {
                break;
            }
            timeline.seek((timeline.cursor() / stride + 1) * stride);
            watcher.iter_mut().for_each(|watcher| _ = watcher.observe(timeline));
        }
        // The learner's own run can trigger any note or banner.
        let mut overlays = vec![];
        for note in 0..notes.len() {
            overlays.push(Overlay { notes: place_notes(notes, &[note], &cast), ..Overlay::default() });
        }
        for rule in &step.outcome {
            overlays
                .push(Overlay { banner: Some(banner(rule, timeline.world(), true)), ..Overlay::default() });
        }
        include(timeline.world(), &overlays);
        timeline.seek(start);
    }
}

/// Returns the handles that `world` would have in the step with its whole budget left.
fn possible_handles(step: &Step, world: &dyn AnyWorld) -> Vec<Handle> {
    let rules = step.rules().into_iter();
    let handles = rules.flat_map(|rules| rules.handles(world, &rules.legal_moves(world, &Spent::default())));
    handles.chain(step.dial.as_ref().and_then(|dial| clock_handle(dial, world, 0))).collect()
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
    if watcher.is_current(timeline) {
        overlay.notes = place_notes(&playback.notes, watcher.active_notes(), world.cast());
    }
    let counts = ActionCounts::at_cursor(timeline);
    let moment = Moment::new(world, &counts);
    let applies = |rule: &&OutcomeRule| {
        (!rule.at_end || is_at_end)
            && (!is_secret || rule.tone == Tone::Neutral && !rule.at_end)
            && rule.when.as_ref().is_none_or(|when| watcher.holds(when, &moment))
    };
    if let Some(rule) = step.outcome.iter().find(applies) {
        overlay.banner = Some(banner(rule, world, is_at_end && playback.hold_ms <= 0.0));
        let marked = rule.marks.iter().filter_map(|name| world.cast().find(name));
        overlay.outlines = marked.map(|node| (node, rule.tone)).collect();
    } else {
        let SystemVerdict { tone, text, nodes } = system_verdict(world);
        let (tone, is_final) =
            (if is_secret { Tone::Neutral } else { tone }, is_at_end && playback.hold_ms <= 0.0);
        overlay.banner = Some(Banner { tone, text, is_final, ..Banner::default() });
        overlay.outlines = nodes.into_iter().map(|node| (node, tone)).collect();
    }
    // A job's run is shown only because it fails, so no part of it may look like a success.
    if let (RunId::Job(_), Some(banner @ Banner { tone: Tone::Good, .. })) =
        (playback.id, &mut overlay.banner)
    {
        banner.tone = Tone::Neutral;
        overlay.outlines.clear();
    }
    overlay
}

fn banner(rule: &OutcomeRule, world: &dyn AnyWorld, is_final: bool) -> Banner {
    let (mut number, mut text) = (rule.number.clone(), rule.text.clone());
    if number.contains('{') || text.contains('{') {
        for observable in world.observables() {
            let placeholder = format!("{{{}}}", observable.name);
            number = number.replace(&placeholder, &observable.value);
            text = text.replace(&placeholder, &observable.value);
        }
    }
    Banner { tone: rule.tone, number, text, is_final, is_muted: false }
}

/// Resolves the anchors of the notes with the given indexes, leaving out empty notes.
fn place_notes(notes: &[Note], indexes: &[usize], cast: &Cast) -> Vec<scene::Note> {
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
    let mut playback = Playback::new(RunId::Main, &timeline, notes, Some(content), Pacing::default());
    while at_outcome && outcome.is_some_and(|end| timeline.cursor() < end) && timeline.step().is_some() {
        playback.watcher.observe(&timeline);
    }
    let mut casting = lesson.casting_at(step);
    if !at_outcome && casting.clocks == Clocks::Offset {
        casting.clocks = Clocks::Hidden;
    }
    let overlay =
        Overlay { paused: true, ..annotate(content, &playback, &timeline, at_outcome, !at_outcome) };
    let mut view = timeline.world().stage_view();
    lesson.labels_at(step).apply(&mut view);
    let scene = describe(&view, casting.figure_in(timeline.world()), &casting, &overlay);
    Some((
        Staging { casting, arrangement: lesson.layout_at(step).clone(), overlay, ..Staging::default() },
        scene,
    ))
}
