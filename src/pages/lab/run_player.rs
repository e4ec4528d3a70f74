//! Puts the runs of a learner's code on the stage, plays them, and relates their events to the source.

use std::rc::Rc;

use faultline_course::Labels;
use faultline_lab::exercise::Exercise;
use faultline_lab::judge::{self, CodeError, Example, Failure, Step};
use faultline_lab::{Config, Topology, inspect};
use faultline_player::Input;
use faultline_player::pacing::{Pacing, PlaybackMode, Playhead};
use faultline_scene::{Arrangement, Banner, Casting, Overlay, Requirements, Target, Tone, describe};
use faultline_sim::{EventKind, InFlightMessage, Loss, Run, Timeline, VerdictView};

use crate::platform::exchange::use_exchange;
use crate::platform::worker::{LabError, LabWorker, interpreter};
use crate::session::{
    CurrentRun, Feature, Flow, Navigator, Playback, RunEditor, SessionError, Speed, StageSetup,
    flight_fraction, use_controller, use_editor, use_navigator, use_playback, use_restrictions, use_run,
    use_stage_setup,
};
use crate::ui::widgets::editor::{Highlight, HighlightStyle};
use crate::ui::*;

/// The time scale of a run that the learner drives, at which a message takes about a second.
const FREE_PLAY_TIME_SCALE: f64 = 0.6;
/// The number of events for which the stage reserves room in advance.
const MAX_REHEARSED_EVENTS: u32 = 200;
/// The most events after an explanation's last step that are still played. More than that is only the judge
/// waiting for the cluster to settle.
const MAX_TRAILING_EVENTS: u32 = 4;
/// The most dropped messages that stay marked at once.
const MAX_MARKED_DROPS: usize = 3;

/// A run that the judge has made and explained.
#[derive(Clone, PartialEq)]
pub enum JudgedRun {
    Failing(Rc<Failure>),
    Passing(Rc<Example>),
}

impl JudgedRun {
    fn run(&self) -> &Run {
        match self {
            JudgedRun::Failing(failure) => &failure.run,
            JudgedRun::Passing(example) => &example.run,
        }
    }

    fn steps(&self) -> &[Step] {
        match self {
            JudgedRun::Failing(failure) => &failure.steps,
            JudgedRun::Passing(example) => &example.steps,
        }
    }

    fn last_step(&self) -> u32 {
        self.steps().last().map_or(self.run().length, |step| step.event)
    }

    /// Returns the event at which playback stops.
    fn last_event(&self) -> u32 {
        let (step, length) = (self.last_step(), self.run().length);
        if length <= step + MAX_TRAILING_EVENTS { length } else { step }
    }
}

/// A dropped message, with the fraction of its path that it covered.
type DropMarker = (InFlightMessage, f64, Loss);

/// A copyable handle to the run on the stage.
#[derive(Clone, Copy)]
pub struct RunPlayer {
    run: CurrentRun,
    navigator: Navigator,
    playback: Playback,
    editor: RunEditor,
    setup: StageSetup,
    /// The code that the stage is running.
    pub source: Memo<Option<Rc<str>>>,
    /// The error that the code has run into by the cursor, if any.
    pub error: Memo<Option<CodeError>>,
    /// The judge's run while it is on the stage, which ends when the learner intervenes.
    pub judged: Memo<Option<JudgedRun>>,
    last_judged: RwSignal<Option<JudgedRun>>,
    pacing: StoredValue<Pacing>,
    /// The position of guided playback, with the cursor that it belongs to.
    playhead: StoredValue<(Playhead, u32)>,
    worker: LabWorker,
}

impl RunPlayer {
    pub fn new() -> RunPlayer {
        let (run, navigator, playback) = (use_run(), use_navigator(), use_playback());
        let setup = use_stage_setup();
        let revision = Memo::new(move |_| run.events_revision());
        let scenario = Memo::new(move |_| {
            revision.track();
            untrack(|| run.scenario())
        });
        let last_judged = RwSignal::new(None::<JudgedRun>);
        let has_faults = !use_restrictions().disables(Feature::Faults);
        let player = RunPlayer {
            run,
            navigator,
            playback,
            editor: use_editor(),
            setup,
            source: Memo::new(move |_| {
                Some(Config::from_scenario(scenario.read().as_ref().as_ref()?)?.source)
            }),
            error: Memo::new(move |_| {
                let (_, error) = run.with_timeline(|timeline| inspect::error(timeline.world()))??;
                Some(error)
            }),
            judged: Memo::new(move |_| {
                revision.track();
                let is_shown = |run: &Run, timeline: &Timeline| {
                    *timeline.scenario() == run.scenario && timeline.interventions() == run.interventions
                };
                last_judged.get().filter(|judged| {
                    untrack(|| run.with_timeline(|timeline| is_shown(judged.run(), timeline))) == Some(true)
                })
            }),
            last_judged,
            pacing: StoredValue::new(Pacing::default()),
            playhead: StoredValue::new((Playhead::default(), 0)),
            worker: LabWorker::new(),
        };
        playback.set_speed(Speed::Guided);
        setup.update_config(|config| config.has_menus = has_faults);
        setup.update_staging(|staging| staging.casting = casting());
        use_controller().attach(move |input| player.handle(&input), |_| false);
        effect(move |_| navigator.set_end_cursor(player.judged.get().as_ref().map(JudgedRun::last_event)));
        setup.set_view_filter(|timeline, view| {
            inspect::show_crashes(timeline.world(), timeline.events(), view)
        });
        // The stage's own markers expire, but here a drop is often the cause of everything that follows.
        let drops = Memo::new(move |_| run.with_timeline(inspect::outstanding_drops).unwrap_or_default());
        let markers = Memo::new(move |_| {
            revision.track();
            let marker = |event: &u32| untrack(|| run.with_timeline(|it| drop_marker(it, *event)))?;
            drops.get().iter().take(MAX_MARKED_DROPS).filter_map(marker).collect::<Vec<_>>()
        });
        let overlay = Memo::new(move |_| Overlay { lost: markers.get(), ..player.overlay() });
        effect(move |_| {
            let overlay = overlay.get();
            setup.update_staging(|staging| staging.overlay = overlay);
        });
        use_exchange().ready(move || player.arrange());
        player
    }

    /// Tries `run` in the worker. If `on_done` receives `Ok`, it is safe to [open](RunPlayer::open).
    pub fn rehearse(self, run: Run, on_done: impl Fn(Result<(), LabError>) + 'static) {
        let on_done = Rc::new(on_done);
        self.worker.rehearse(run, move |result| {
            let on_done = on_done.clone();
            leptos::task::spawn_local(async move {
                let installed = interpreter::install().await.map_err(LabError::Other);
                on_done(result.and(installed));
            });
        });
    }

    pub fn cancel_rehearsal(self) {
        self.worker.cancel();
    }

    /// Shows a run whose code has already run in a worker.
    pub fn open(self, run: &Run) {
        let run = run.clone();
        self.with_interpreter(move || self.restore(&run));
    }

    /// Plays the judge's failing run.
    pub fn show_failure(self, failure: Rc<Failure>) {
        self.with_interpreter(move || {
            self.play(JudgedRun::Failing(failure.clone()))?;
            announce(failure.headline.clone());
            Ok(())
        });
    }

    /// Plays one of the runs that `source` survived. It must have passed the judge with the same `variant`.
    pub fn show_example(self, exercise: Exercise, source: String, variant: u32) {
        self.with_interpreter(move || {
            match judge::example(&exercise, &source, variant) {
                Some(example) => self.play(JudgedRun::Passing(Rc::new(example)))?,
                None => self.restore(&Run::new(exercise.scenario(&source)))?,
            }
            announce(tr!("Your code survived every stage."));
            Ok(())
        });
    }

    /// Calls `open` once the page can run JavaScript, and reports any error.
    fn with_interpreter(self, open: impl FnOnce() -> Result<(), SessionError> + 'static) {
        widgets::spawn_eager(Box::pin(async move {
            let installed = interpreter::install().await.map_err(SessionError);
            if let Err(SessionError(reason)) = installed.and_then(|()| open()) {
                notify(Severity::Warning, tr!("The run cannot be opened: {reason}."));
            }
        }));
    }

    fn restore(self, run: &Run) -> Result<(), SessionError> {
        self.editor.restore(run)?;
        self.last_judged.set(None);
        self.pacing.set_value(Pacing { time_scale: FREE_PLAY_TIME_SCALE, ..Pacing::default() });
        self.arrange();
        Ok(())
    }

    /// Plays a run from its start. With reduced motion, shows its end instead.
    fn play(self, judged: JudgedRun) -> Result<(), SessionError> {
        let end = judged.last_event();
        self.restore(&Run { cursor: 0, ..judged.run().clone() })?;
        let pacing =
            |timeline: &Timeline| Pacing::new(PlaybackMode::Single, timeline, Some(end), &Labels::default());
        self.pacing.set_value(untrack(|| self.run.with_timeline(pacing)).unwrap_or_default());
        self.last_judged.set(Some(judged));
        if untrack(|| self.playback.reduces_motion()) {
            self.navigator.step_by(end);
        } else {
            self.playback.play();
        }
        Ok(())
    }

    /// Lays out the stage for the current run, with room for everything that happens in it.
    fn arrange(self) {
        self.navigator.set_start_cursor(0);
        self.playhead.set_value((Playhead::default(), 0));
        let plan = |timeline: &Timeline| {
            let topology = Config::from_scenario(timeline.scenario()).map(|config| config.topology);
            let arrangement = match (timeline.world().cast().len(), topology) {
                (0..=2, _) => Arrangement::Pair,
                (_, Some(Topology::Line)) => Arrangement::Chain,
                (_, Some(Topology::Star)) => Arrangement::Star,
                _ => Arrangement::Ring,
            };
            (arrangement, requirements(timeline))
        };
        let Some(plan) = untrack(|| self.run.with_timeline(plan)) else { return };
        self.setup.update_staging(|staging| (staging.arrangement, staging.requirements) = plan);
    }

    /// Drives guided playback, which stops at the end of the judge's run.
    fn handle(self, input: &Input) -> Flow {
        let cursor = || untrack(|| self.run.with_timeline(Timeline::cursor)).unwrap_or_default();
        match *input {
            Input::Tick(delta_ms) => {
                let (mut playhead, expected) = self.playhead.get_value();
                if expected != cursor() {
                    playhead = Playhead::default();
                }
                let tick = |timeline: &Timeline| playhead.tick(&self.pacing.read_value(), timeline, delta_ms);
                match untrack(|| self.run.with_timeline(tick)).flatten() {
                    Some(advance) => self.playback.advance_guided(advance),
                    None => self.finish(),
                }
                self.playhead.set_value((playhead, cursor()));
            }
            Input::Event if self.navigator.end_cursor() == Some(cursor()) => {
                self.playback.pause();
                return Flow::Stop;
            }
            _ => {}
        }
        Flow::Continue
    }

    /// Stops playback when nothing visible is left to happen, skipping to the end of the judge's run.
    fn finish(self) {
        self.playback.pause();
        if let Some(end) = self.navigator.end_cursor().filter(|end| *end > untrack(|| self.run.cursor())) {
            self.navigator.seek(end);
        }
    }

    /// Returns the banner and the outlines at the cursor. Reactive.
    fn overlay(self) -> Overlay {
        let view = self.run.view();
        let judged = self.judged.get();
        let is_concluded = judged.as_ref().is_some_and(|judged| self.run.cursor() >= judged.last_step());
        let (outcome, culprits) = match judged {
            Some(JudgedRun::Failing(failure)) => {
                let culprits = if is_concluded { failure.nodes.clone() } else { vec![] };
                (Some(banner(Tone::Bad, &failure.headline)), culprits)
            }
            Some(JudgedRun::Passing(example)) => (
                Some(banner(Tone::Good, &tr!("{stage}: no violation", stage = translate(&example.stage)))),
                vec![],
            ),
            None => match view.verdicts.iter().find(|verdict| verdict.is_violated()) {
                Some(VerdictView { reason, nodes, .. }) => (Some(banner(Tone::Bad, reason)), nodes.clone()),
                None => (None, vec![]),
            },
        };
        let culprits = view.nodes.iter().filter(|node| culprits.contains(&node.id));
        // A search's run takes no time, so its messages move only when playback says that they are arriving.
        self.playback.time_us();
        let (playhead, expected) = &*self.playhead.read_value();
        let is_following = *expected == self.run.cursor();
        let is_moving = is_following && playhead.is_past(view.time);
        Overlay {
            banner: outcome,
            outlines: culprits.map(|node| (node.node, Tone::Bad)).collect(),
            arriving: if is_following { playhead.arriving().to_vec() } else { vec![] },
            paused: !is_moving && self.is_scripted_now(),
            ..Overlay::default()
        }
    }

    /// Returns `true` if the next event is an intervention that happens without any time passing.
    fn is_scripted_now(self) -> bool {
        let is_scripted = |timeline: &Timeline| {
            let next = timeline.interventions().iter().find(|next| next.after == timeline.cursor());
            next.is_some_and(|next| next.at == timeline.world().now())
        };
        self.run.with_timeline(is_scripted) == Some(true)
    }

    /// Returns the number of steps of the judge's run that have happened, and the total. Reactive.
    pub fn position(self) -> Option<(usize, usize)> {
        let (judged, cursor) = (self.judged.get()?, self.run.cursor());
        Some((judged.steps().iter().filter(|step| step.event <= cursor).count(), judged.steps().len()))
    }

    /// Returns the lines to highlight at the cursor: the handler that ran, and the line that is to blame. Reactive.
    pub fn highlights(self) -> Vec<Highlight> {
        let highlight = |(first, last): (u32, u32), style| Highlight {
            first_line: first as usize,
            last_line: last as usize,
            style,
        };
        let concluded = self.judged.get().filter(|judged| self.run.cursor() >= judged.last_step());
        let (handler, sender) = self.run.with_timeline(lines_at_cursor).flatten().unwrap_or_default();
        let is_at_cause = |failure: &Failure| {
            failure.cause.is_some_and(|step| failure.steps[step].event == self.run.cursor())
        };
        let blamed = match self.judged.get() {
            Some(JudgedRun::Failing(failure)) if concluded.is_some() || is_at_cause(&failure) => failure.line,
            _ => None,
        };
        // The events that trail an explanation aren't part of it.
        let handler = handler.filter(|_| {
            concluded.is_none_or(|judged| {
                self.run.cursor() == judged.last_step() || self.run.cursor() > judged.last_event()
            })
        });
        let offending = blamed.or(sender).or(self.error.get().and_then(|error| error.line));
        let offending = offending.map(|line| highlight((line, line), HighlightStyle::Offending));
        handler.map(|lines| highlight(lines, HighlightStyle::Executed)).into_iter().chain(offending).collect()
    }
}

/// The first and last line of the handler that an event ran, and the line that sent the message it interfered with.
type EventLines = (Option<(u32, u32)>, Option<u32>);

fn lines_at_cursor(timeline: &Timeline) -> Option<EventLines> {
    let previous = timeline.cursor().checked_sub(1)?;
    let event = timeline.event(timeline.cursor())?;
    Some(match event.kind {
        EventKind::Lost(_) | EventKind::Duplicated | EventKind::Delayed => {
            (None, inspect::message(&*timeline.world_after(previous), event.msg_id?)?.line)
        }
        _ => (inspect::activity(timeline.world(), event)?.handler.lines, None),
    })
}

/// Returns the marker for the message that the event with this number lost.
fn drop_marker(timeline: &Timeline, number: u32) -> Option<DropMarker> {
    let event = timeline.event(number)?;
    let EventKind::Lost(loss) = event.kind else { return None };
    let in_flight = timeline.world_after(number - 1).stage_view().in_flight;
    let message = in_flight.into_iter().find(|message| Some(message.msg_id) == event.msg_id)?;
    let covered = flight_fraction(&message, event.at.0 as f64);
    Some((message, covered, loss))
}

fn casting() -> Casting {
    Casting { has_tools: true, ..Casting::default() }
}

fn banner(tone: Tone, text: &str) -> Banner {
    // An error in the code has a long explanation, which the card below the stage shows.
    let text = text.split(". ").next().unwrap_or_default();
    Banner { tone, text: text.replace('`', ""), is_final: true, ..Banner::default() }
}

/// Returns the room for the start of a run and a banner, so that the picture holds still while it plays.
fn requirements(timeline: &Timeline) -> Requirements {
    // Marking the links as tappable makes the stage draw them before any message has used them.
    let view = timeline.world().stage_view();
    let tappable = view.links.iter().map(|link| Target::Link(link.from.node, link.to.node)).collect();
    let overlay = Overlay { banner: Some(banner(Tone::Bad, "")), tappable, ..Overlay::default() };
    let mut requirements = Requirements::default();
    for event in 0..=timeline.len().min(MAX_REHEARSED_EVENTS) {
        let world = timeline.world_after(event);
        let mut view = world.stage_view();
        inspect::show_crashes(&*world, timeline.events(), &mut view);
        Labels::default().apply(&mut view);
        requirements.include(&describe(&view, None, &casting(), &overlay));
    }
    requirements
}
