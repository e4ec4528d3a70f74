//! The sandbox's settings and run, as they survive a reload.
//!
//! Each branch is kept in the format of a share link. Playback changes only the numbers around the links, so they
//! are encoded again only after an intervention or an edit to the plan.

use faultline_catalog as catalog;
use faultline_sim::{BranchView, PlanState, Run, Timeline, link};
use serde::{Deserialize, Serialize};

use crate::platform::exchange::yield_to_browser;
use crate::platform::visit::{self, Start};
use crate::session::{Navigator, Playback, RunEditor, SessionError, Speed, use_playback, use_run};
use crate::ui::*;

/// The key of the saved run. `scripts/visit.js` uses it too.
const KEY: &str = "run";
/// The number of events to replay before yielding to the browser.
const BATCH_EVENTS: u32 = 10_000;

/// A timeline with all of its branches, and the state of the transport.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedRun {
    branches: Vec<SavedBranch>,
    current: usize,
    cursor: u32,
    /// The digest at the cursor, which shows whether this version of the protocol replays the same run.
    digest: String,
    start_cursor: u32,
    speed: String,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedBranch {
    /// The branch up to its last intervention.
    link: String,
    /// The run in `link`, unless it has yet to be decoded.
    #[serde(skip)]
    run: Option<Run>,
    parent: Option<usize>,
    base: u32,
    length: u32,
    name: String,
}

/// Opens the run from before the page was reloaded or restarted, and returns it. If it can't be replayed, starts a
/// new run with its settings. Returns `None` if there is nothing to open.
pub async fn restore(navigator: Navigator, playback: Playback, editor: RunEditor) -> Option<SavedRun> {
    let mut saved = visit::take::<SavedRun>(KEY).filter(|_| visit::start() != Start::Fresh)?;
    saved.decode();
    let scenario = saved.branches.first()?.run.as_ref()?.scenario.clone();
    catalog::fetch(&scenario.protocol).await.ok()?;
    match saved.replay(async || yield_to_browser().await).await {
        Ok(timeline) => {
            editor.open(timeline);
            navigator.set_start_cursor(saved.start_cursor);
        }
        Err(SessionError(reason)) => {
            notify(Severity::Warning, tr!("Your previous run couldn’t be restored: {reason}."));
            editor.load(scenario).ok()?;
        }
    }
    playback.set_speed(Speed::parse(&saved.speed).unwrap_or_default());
    Some(saved)
}

/// Saves the session's run whenever it changes. `restored` is the result of [`restore`].
pub fn keep(restored: Option<SavedRun>) {
    let (run, playback) = (use_run(), use_playback());
    let saved = StoredValue::new(restored.unwrap_or_default());
    effect(move |_| {
        saved.update_value(|saved| {
            (saved.start_cursor, saved.speed) = (run.start_cursor(), playback.speed().to_param());
            if run.with_timeline(|timeline| saved.record(timeline)).is_some() {
                visit::save(KEY, saved);
            }
        });
    });
}

impl SavedRun {
    fn record(&mut self, timeline: &Timeline) {
        let views = timeline.branches();
        self.current = views.iter().position(|view| view.current).unwrap_or(0);
        (self.cursor, self.digest) = (timeline.cursor(), timeline.digest_hex());
        self.branches.resize_with(views.len(), SavedBranch::default);
        for (branch, view) in self.branches.iter_mut().zip(views) {
            branch.record(timeline, view);
        }
    }

    fn decode(&mut self) {
        self.branches.iter_mut().for_each(|branch| branch.run = link::decode(&branch.link).ok());
    }

    /// Rebuilds the timeline, and awaits `pause` between batches of events.
    async fn replay(&self, pause: impl AsyncFn()) -> Result<Timeline, SessionError> {
        let root = self.branches.first().and_then(|root| root.run.as_ref()).ok_or_else(diverged)?;
        let mut timeline = Timeline::new(root.scenario.clone(), catalog::build(&root.scenario)?);
        for (index, branch) in self.branches.iter().enumerate() {
            let run = branch.run.as_ref().ok_or_else(diverged)?;
            if let Some(parent) = branch.parent {
                timeline.switch(parent);
                timeline.seek(branch.base);
                timeline.fork();
            }
            replace_pending_plan(&mut timeline, run)?;
            while timeline.len() < branch.length {
                replay_event(&mut timeline, run)?;
                if timeline.len().is_multiple_of(BATCH_EVENTS) {
                    timeline.forget_before(self.branches[0].base);
                    pause().await;
                }
            }
            timeline.rename(index, &branch.name);
        }
        timeline.switch(self.current);
        timeline.seek(self.cursor);
        if timeline.digest_hex() == self.digest { Ok(timeline) } else { Err(diverged()) }
    }
}

impl SavedBranch {
    fn record(&mut self, timeline: &Timeline, view: BranchView) {
        let (scenario, interventions) = (timeline.scenario(), timeline.interventions_of(view.index));
        let is_same = |run: &Run| run.scenario == *scenario && run.interventions == interventions;
        // A timeline reveals only the plan of its current branch, and the others can't change.
        if view.current || !self.run.as_ref().is_some_and(is_same) {
            let run = Run {
                version: Run::VERSION,
                scenario: scenario.clone(),
                interventions: interventions.to_vec(),
                cursor: 0,
                length: interventions.last().map_or(0, |last| last.after + 1),
                plan: if view.current { timeline.to_run().plan } else { vec![] },
                digest: None,
            };
            if self.run.as_ref() != Some(&run) {
                (self.link, self.run) = (link::encode(&run), Some(run));
            }
        }
        (self.parent, self.base, self.length) = (view.parent, view.base, view.length);
        self.name = if view.named { view.label } else { String::new() };
    }
}

/// Replaces the pending entries that a new branch has inherited with the rest of the plan in `run`.
fn replace_pending_plan(timeline: &mut Timeline, run: &Run) -> Result<(), SessionError> {
    let (mut plan, inherited) = (timeline.plan().clone(), timeline.plan_views());
    // New entries would get new IDs, and the branch would be labeled as a change of plan.
    if inherited.iter().map(|it| (it.at, &it.text)).eq(run.plan.iter().map(|it| (it.at, &it.act))) {
        return Ok(());
    }
    plan.truncate(inherited.partition_point(|entry| entry.state != PlanState::Pending));
    for line in &run.plan {
        if line.performed_after.is_none_or(|after| after >= timeline.len()) {
            plan.add_line(line.at, &line.act)?;
        }
    }
    timeline.set_plan(plan);
    Ok(())
}

/// Adds the next event of `run` to the timeline, which performs the planned interventions by itself.
fn replay_event(timeline: &mut Timeline, run: &Run) -> Result<(), SessionError> {
    let after = timeline.len();
    let index = run.interventions.binary_search_by_key(&after, |intervention| intervention.after).ok();
    let is_by_hand = |_: &usize| run.plan.iter().all(|line| line.performed_after != Some(after));
    let Some(intervention) = index.filter(is_by_hand).map(|index| &run.interventions[index]) else {
        return timeline.step().map(drop).ok_or_else(diverged);
    };
    if timeline.world().now() > intervention.at
        || timeline.next_due().is_some_and(|due| due < intervention.at)
    {
        return Err(diverged());
    }
    timeline.wait(intervention.at);
    timeline.act(intervention.action.clone())?;
    Ok(())
}

fn diverged() -> SessionError {
    SessionError(tr!("it no longer replays the same way").to_owned())
}

#[cfg(test)]
mod tests {
    use faultline_chunk::now_or_never;
    use faultline_model::{NodeId, Time};
    use faultline_sim::{Action, Scenario};

    use super::*;

    /// Makes each change to a Raft run, and records the run in between as the page does.
    fn record(changes: &[fn(&mut Timeline)]) -> (Timeline, SavedRun) {
        let scenario = Scenario { protocol: "raft".to_owned(), nodes: 5, seed: 42, ..Scenario::default() };
        let mut timeline = Timeline::new(scenario.clone(), catalog::build(&scenario).unwrap());
        let mut saved = SavedRun::default();
        for change in changes {
            change(&mut timeline);
            saved.record(&timeline);
        }
        saved.decode();
        (timeline, saved)
    }

    fn run(timeline: &mut Timeline) {
        (0..100).for_each(|_| _ = timeline.step());
    }

    fn replay(saved: &SavedRun) -> Result<Timeline, SessionError> {
        now_or_never(saved.replay(async || ())).unwrap()
    }

    #[test]
    fn restores_every_branch_with_its_plan_and_name() {
        let (mut original, saved) = record(&[
            |it| it.plan_add_line(Time(100_000), "crash S2").unwrap(),
            |it| it.plan_add_line(Time(900_000_000), "restart S2").unwrap(),
            run,
            |it| it.seek(40),
            |it| _ = it.act(Action::Crash(NodeId(0))).unwrap(),
            run,
            |it| it.plan_add_line(Time(50_000), "crash S3").unwrap(),
            run,
            Timeline::fork,
            |it| _ = it.rename(1, "Without S1"),
            |it| _ = it.switch(1),
            |it| it.seek(70),
        ]);
        let mut restored = replay(&saved).unwrap();
        assert_eq!((restored.branches(), restored.branches().len()), (original.branches(), 4));
        for branch in [1, 0, 2, 3] {
            assert!(original.switch(branch) && restored.switch(branch));
            assert_eq!((restored.to_run(), restored.events()), (original.to_run(), original.events()));
        }
    }

    #[test]
    fn restores_a_branch_that_was_left_before_it_was_recorded() {
        let (original, saved) = record(&[|it| {
            it.plan_add_line(Time(100_000), "crash S2").unwrap();
            run(it);
            it.fork();
            run(it);
        }]);
        assert_eq!(replay(&saved).unwrap().events(), original.events());
    }

    #[test]
    fn rejects_a_run_that_replays_differently() {
        let (_, mut saved) = record(&[run]);
        saved.branches[0].run.as_mut().unwrap().scenario.seed += 1;
        assert_eq!(replay(&saved).err(), Some(diverged()));
    }
}
