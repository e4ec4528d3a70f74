//! The sandbox: a run with every tool, the panel and the timeline. A lesson's Details is the same view.
//!
//! Its run is played by an ordinary [`LessonPlayer`], as a playground of one step. Whenever a run with other settings
//! arrives, from the header, the panel, a link or the API, [`faultline_player::sandbox`] derives a playground for it.

mod caption;
mod details;
mod header;
mod layout;

use faultline_catalog as catalog;
use faultline_course::moves::last_move;
use faultline_course::sandbox::Sandbox as Definition;
use faultline_course::{Lesson, plain_text};
use faultline_player::sandbox::adapt;
use faultline_player::{AttemptInput, Navigation, Player, RunId};
use faultline_sim::{Scenario, Timeline};

use self::details::SuspendedStep;
pub use self::details::fetch_details;
use super::player::LessonPlayer;
use crate::platform::exchange::use_exchange;
use crate::platform::progress::ProgressStore;
use crate::session::{CurrentRun, Playback, RunEditor, SessionError, use_editor, use_playback, use_run};
use crate::ui::*;

/// The number of restarts that can be undone.
const MAX_UNDO: usize = 8;

handle! {
    /// A copyable handle to a running sandbox. It keeps the player's lesson fitted to the run on the stage.
    Sandbox of SandboxState
}

pub struct SandboxState {
    run: CurrentRun,
    playback: Playback,
    editor: RunEditor,
    pub player: LessonPlayer,
    /// Empty in Details if the protocol's sandbox isn't available.
    definition: StoredValue<Definition>,
    /// The step that this is the Details of, if any.
    step: Option<SuspendedStep>,
    scenario: Memo<Scenario>,
    /// Notifies its readers when the player gets another lesson.
    refitted: RwSignal<()>,
    /// The runs that Undo brings back, oldest first.
    previous: RwSignal<Vec<Timeline>>,
}

impl Sandbox {
    /// Starts a protocol's own sandbox, on the session's run.
    pub fn of_protocol(definition: Definition, store: ProgressStore) -> Sandbox {
        let player = LessonPlayer::attached(Some(store), definition.situations[0].clone());
        let this = Sandbox::start(definition, player, None);
        use_exchange().ready(move || this.adopt());
        this
    }

    fn start(definition: Definition, player: LessonPlayer, step: Option<SuspendedStep>) -> Sandbox {
        let run = use_run();
        let this = Sandbox::from_signals(SandboxState {
            run,
            playback: use_playback(),
            editor: use_editor(),
            player,
            definition: StoredValue::new(definition),
            step,
            scenario: Memo::new(move |_| run.scenario().unwrap_or_default()),
            refitted: RwSignal::new(()),
            previous: RwSignal::new(vec![]),
        });
        this.adopt();
        // The API and the model checker replace the run without going through the exchange.
        effect(move |_| {
            if !player.lesson().is_run_of(0, &this.scenario.read()) {
                untrack(|| this.adopt());
            }
        });
        this
    }

    /// Returns `true` if a new run starts without waiting for Play or the first move.
    pub fn plays_by_itself(self) -> bool {
        let waits = self.player.lesson().steps.iter().flat_map(|step| &step.playground).any(|it| it.waits);
        !waits && !self.playback.reduces_motion()
    }

    /// Returns `true` unless the URL or an open question keeps the learner from changing the run.
    fn is_editable(self) -> bool {
        !self.player.faults_disabled() && self.player.refusal.get_value().is_none()
    }

    /// Renders a view of the player's lesson, and again for each new one.
    fn with_lesson(self, render: impl Fn(&Lesson) -> View + 'static) -> View {
        let view = move || {
            self.refitted.track();
            untrack(|| render(&self.player.lesson()))
        };
        view.into_view()
    }

    /// Takes over the run on the stage.
    fn adopt(self) {
        let fit = |timeline: &Timeline| match self.step {
            Some(step) => step.playground_for(timeline),
            None => adapt(&self.definition.read_value(), timeline.scenario()),
        };
        if let Some(lesson) = untrack(|| self.run.with_timeline(fit)) {
            self.refit(lesson);
            self.player.adopt(None);
        }
    }

    fn refit(self, lesson: Lesson) {
        self.refitted.set(());
        self.player.set_lesson(lesson);
    }

    /// Opens a run, paused, and takes it over.
    fn open(self, timeline: Timeline) {
        self.replace_run(timeline);
        self.adopt();
    }

    /// Puts a run on the stage, and keeps the current one for Undo.
    fn replace_run(self, timeline: Timeline) {
        let replaced = self.editor.open(timeline);
        self.previous.update(|previous| {
            previous.extend(replaced);
            previous.drain(..previous.len().saturating_sub(MAX_UNDO));
        });
    }

    /// Starts a new run of `scenario`, which keeps playing if the old one was. Fails if the scenario is invalid.
    fn restart(self, scenario: &Scenario) -> Result<(), SessionError> {
        let empty = Timeline::new(scenario.clone(), catalog::build(scenario)?);
        let was_playing = untrack(|| self.playback.is_playing());
        if let Some(step) = self.step {
            self.open(step.replay_on(empty));
        } else {
            self.replace_run(empty);
            self.refit(adapt(&self.definition.read_value(), scenario));
            self.player.send(Navigation::Enter);
        }
        self.playback.set_playing(was_playing && self.plays_by_itself());
        Ok(())
    }

    /// Like [`Sandbox::restart`], but says how it went.
    fn start_over(self, scenario: &Scenario) {
        match self.restart(scenario) {
            Ok(()) => announce(tr!("The sandbox has been reset.")),
            Err(SessionError(reason)) => notify(Severity::Warning, reason),
        }
    }

    /// Discards the learner's faults. Details returns to the run that it opened with.
    fn reset(self) {
        match self.step.and_then(SuspendedStep::copy_run) {
            Some(copy) => self.open(copy),
            None => {
                self.start_over(&self.scenario.get_untracked());
                self.playback.set_playing(self.plays_by_itself());
            }
        }
    }

    /// Returns `true` if there is a move or a restart to undo. Reactive.
    fn can_undo(self) -> bool {
        self.is_editable() && (self.player.test(Player::has_acted) || !self.previous.with(Vec::is_empty))
    }

    /// Takes back the last move or, if there is none, brings back the run from before the last restart.
    fn undo(self) {
        let has_acted = self.player.test(Player::has_acted);
        if has_acted && self.run.branches().len() == 1 {
            self.player.send(AttemptInput::Undo);
        } else if has_acted {
            // The player would keep only the current branch.
            let start = self.run.start_cursor();
            self.playback.pause_at(self.run.with_timeline(|run| last_move(run, start)).unwrap_or(start));
            self.editor.fork();
        } else if let Some(timeline) = self.previous.try_update(Vec::pop).flatten() {
            self.editor.open(timeline);
            self.adopt();
            announce(tr!("Returned to the previous run."));
        }
    }

    /// Returns the text of each dare, and whether it has been met. Reactive.
    fn dares(self) -> Vec<(String, bool)> {
        self.player.with(|runner| {
            let dares = runner.lesson().steps[0].goals.iter();
            dares.map(|dare| (plain_text(&dare.text), runner.goal_cost(&dare.id).is_some())).collect()
        })
    }

    /// Returns the index of the dare whose solution is on the stage, if any. Reactive.
    fn demonstrated_dare(self) -> Option<usize> {
        self.player.read(|it| {
            let playground =
                it.activity().playground().filter(|_| it.run_id() == Some(RunId::Demonstration))?;
            Some(playground.dares().current())
        })
    }

    /// Returns the index of the situation that the run began as, whatever has been changed since. Reactive.
    fn situation(self) -> Option<usize> {
        self.definition.read_value().situation_of(&self.scenario.read())
    }

    /// Returns the settings of the step or the situation that the run began as. Reactive.
    fn defaults(self) -> Scenario {
        match (self.step, self.situation()) {
            (Some(step), _) => step.player.run.scenario().unwrap_or_default(),
            (None, Some(index)) => self.definition.read_value().scenario(index),
            (None, None) => Scenario { overrides: vec![], ..self.scenario.get() },
        }
    }
}
