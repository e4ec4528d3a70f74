//! A lesson's Details: the sandbox on a copy of the step's run.
//!
//! The lesson's player is suspended with its run, and never hears of the copy. The sandbox's player has no goals and no
//! store. So nothing that happens here can earn anything, and leaving restores the step.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_chunk::{chunk, fetch_all};
use faultline_course::runs::run_script;
use faultline_course::{Lesson, LessonPart};
use faultline_player::runner::{Phase, Screen};
use faultline_player::sandbox::of_step;
use faultline_player::{RunId, common_chunks};
use faultline_sim::Timeline;

use super::{Definition, Sandbox};
use crate::lesson::panels::Panels;
use crate::lesson::prose::blocks;
use crate::lesson::{LessonPlayer, card, experiment, fetch_code, read};
use crate::platform::exchange::use_exchange;
use crate::platform::page_url::Controls;
use crate::session;
use crate::ui::widgets::{LazyPane, PaneFuture};
use crate::ui::*;

chunk! { panes: fn load(player: LessonPlayer) -> PaneFuture { Box::pin(SuspendedStep { player }.prepare()) } }

/// Downloads the code and the data that the Details of `player`'s step needs.
pub fn fetch_details(player: LessonPlayer) -> PaneFuture {
    Box::pin(async move { load(player).await.map_err(|error| error.to_string())?.await })
}

/// The step behind Details.
#[derive(Clone, Copy)]
pub struct SuspendedStep {
    /// The lesson's own player.
    pub player: LessonPlayer,
}

impl SuspendedStep {
    async fn prepare(self) -> Result<LazyPane, String> {
        prerender::resume_downloads();
        // Deriving the playground lays out its picture, with the tools.
        fetch_all(&common_chunks()).await.map_err(|error| error.to_string())?;
        let playground = untrack(|| self.player.run.with_timeline(|run| self.playground_for(run)));
        let playground = playground.ok_or(tr!("no run is loaded yet"))?;
        fetch_code(&playground, LessonPart::Steps).await?;
        // An exported lesson doesn't include its protocol's sandbox, and the view works without one.
        let definition = match catalog::protocols().iter().find(|it| it.slug == playground.protocol) {
            Some(protocol) => read("sandbox", protocol.slug).await.unwrap_or_default(),
            None => Definition::default(),
        };
        Ok(Rc::new(move || self.open(definition.clone(), playground.clone()).into_view()))
    }

    fn open(self, definition: Definition, playground: Lesson) -> Option<View> {
        session::suspend(self.copy_run()?);
        let player = LessonPlayer::attached(None, playground);
        player
            .refusal
            .set_value(self.player.read(|it| it.question().refusal()).filter(|_| self.is_unanswered()));
        let sandbox = Sandbox::start(definition, player, Some(self));
        use_exchange().divert(move || sandbox.adopt());
        Some(sandbox.view(Controls::Full))
    }

    /// Returns `true` if the learner has yet to predict how the run ends.
    fn is_unanswered(self) -> bool {
        self.player.read(|it| match it.runner().screen() {
            Screen::Step(_) => it.runner().phase() == Phase::Predict,
            Screen::End => it.run_id() == Some(RunId::QuizOpening),
        })
    }

    /// Returns the step's current branch, with the same cursor. It ends there if the rest is the answer to a question.
    pub fn copy_run(self) -> Option<Timeline> {
        self.player.run.with_timeline(|run| {
            let mut copy = run.copy_until(if self.is_unanswered() { run.cursor() } else { run.len() });
            copy.seek(run.cursor());
            copy
        })
    }

    /// Returns a playground that looks like the step, and can adopt `run`.
    pub fn playground_for(self, run: &Timeline) -> Lesson {
        self.player.read(|it| of_step(it.staged_lesson(), it.runner().step_index(), run))
    }

    /// Plays the step's setup and script on an empty run, for as long as its settings let them, and rewinds the script.
    pub fn replay_on(self, mut run: Timeline) -> Timeline {
        let (lesson, step) = self.player.place();
        if let Some((_, stage)) = lesson.stage_at(step)
            && run_script(&mut run, &stage.before).is_ok()
        {
            let start = run.cursor();
            _ = run_script(&mut run, &stage.script);
            run.seek(start);
        }
        run
    }

    /// Renders the step's text, with the parts of the lesson that only Details has room for.
    pub fn about(self) -> View {
        let (player, (lesson, step)) = (self.player, self.player.place());
        view! {
            <h2>{lesson.steps[step].title.clone()}</h2>
            <div class="lesson-prose">{blocks(&lesson.steps[step].prose)}</div>
            {card::belief(player)}
            <Panels player/>
            {experiment::view(player, Memo::new(move |_| !self.is_unanswered()))}
        }
    }
}
