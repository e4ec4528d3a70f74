//! Executes and edits the plan of a timeline's current branch.

use faultline_model::Time;

use super::Timeline;
use crate::plan::{PlanEntry, PlanLine};
use crate::{Act, Action, Chaos, Event, Plan, PlanError, PlanState, PlanView, WorldView};

/// A branch's plan and the record of which entries have been performed.
#[derive(Clone, Debug, Default)]
pub(super) struct PlanProgress {
    pub plan: Plan,
    /// For each performed entry, the number of events that preceded it. Entries are performed in time
    /// order, so these correspond to a prefix of the plan.
    pub performed: Vec<u32>,
}

impl PlanProgress {
    /// Returns the progress as of event number `base`.
    pub fn as_of(&self, base: u32) -> PlanProgress {
        let count = self.performed.partition_point(|&events_before| events_before < base);
        PlanProgress { plan: self.plan.clone(), performed: self.performed[..count].to_vec() }
    }

    /// Returns the next entry to perform.
    pub fn next(&self) -> Option<&PlanEntry> {
        self.plan.entries().get(self.performed.len())
    }
}

impl Timeline {
    /// Returns the current branch's plan, including entries that have been performed.
    pub fn plan(&self) -> &Plan {
        &self.branches[self.current].progress.plan
    }

    /// Returns `true` if event number `event` came from the plan rather than a direct intervention.
    pub fn is_planned(&self, event: u32) -> bool {
        let performed = &self.branches[self.current].progress.performed;
        event.checked_sub(1).is_some_and(|events_before| performed.binary_search(&events_before).is_ok())
    }

    /// Returns the [`crate::AnyWorld::view`] at the cursor, with the plan filled in.
    pub fn view(&self) -> WorldView {
        WorldView { plan: self.plan_views(), ..self.world.view() }
    }

    /// Returns the plan's entries and their states, in time order.
    pub fn plan_views(&self) -> Vec<PlanView> {
        let progress = &self.branches[self.current].progress;
        let view = |(i, entry): (usize, &PlanEntry)| {
            let events_before = progress.performed.get(i).copied();
            let was_skipped =
                |events_before: u32| matches!(self.action_at(events_before + 1), Some(Action::Skip(_)));
            PlanView {
                id: entry.id,
                at: entry.at,
                text: entry.act.to_string(),
                state: match events_before {
                    None => PlanState::Pending,
                    Some(events_before) if was_skipped(events_before) => PlanState::Skipped,
                    Some(_) => PlanState::Done,
                },
                event: events_before.map(|events_before| events_before + 1),
            }
        };
        progress.plan.entries().iter().enumerate().map(view).collect()
    }

    /// Replaces the plan.
    ///
    /// If the change affects recorded history, because it alters a performed entry or adds one in the past,
    /// the timeline branches just before the first affected event and moves the cursor back if necessary.
    ///
    /// A change that would affect forgotten events is ignored.
    pub fn set_plan(&mut self, plan: Plan) {
        if self.changes_forgotten(&plan) {
            return;
        }
        let progress = &self.branches[self.current].progress;
        let is_unchanged = |entry: &&PlanEntry| progress.plan.entries().contains(entry);
        let removed = progress
            .plan
            .entries()
            .iter()
            .zip(&progress.performed)
            .filter(|(entry, _)| !plan.entries().contains(entry))
            .map(|(_, &events_before)| events_before);
        let events_until = |at: Time| self.events().position_at(at);
        let changed: Vec<&PlanEntry> = plan.entries().iter().filter(|entry| !is_unchanged(entry)).collect();
        let base =
            removed.chain(changed.iter().map(|entry| events_until(entry.at))).min().unwrap_or(u32::MAX);
        let changes_history = base < self.len();
        if changes_history {
            if self.cursor() > base {
                self.seek(base);
            }
            self.start_branch(base);
        }
        self.branches[self.current].progress.plan = plan;
        // Rewind to the last event if the new plan has an entry in the idle time since then.
        let due = self.branches[self.current].progress.next().map(|entry| entry.at);
        let at_end = self.cursor() == self.len();
        let events = self.cursor();
        if at_end && due.is_some_and(|due| due < self.world.now()) {
            self.seek(events);
        }
        // A new branch also starts at the time of its last event.
        if changes_history && at_end && self.world.now() > self.time_of(events) {
            self.seek(events);
        }
    }

    /// Schedules a script line, such as "crash S2", at the given time.
    pub fn plan_add_line(&mut self, at: Time, line: &str) -> Result<(), PlanError> {
        self.edit_plan(|plan| plan.add_line(at, line))
    }

    /// Schedules an action at the given time.
    ///
    /// An [`Act`] refers to nodes, messages and timers symbolically, as scripts do. It is resolved to an
    /// [`Action`], which uses ids, when the entry is performed.
    pub fn plan_add(&mut self, at: Time, act: Act) -> Result<(), PlanError> {
        self.edit_plan(|plan| plan.add(at, act))
    }

    /// Adds randomly generated faults to the plan. The result depends only on `chaos` and the topology.
    pub fn plan_chaos(&mut self, chaos: &Chaos) -> Result<(), PlanError> {
        let faults = chaos.faults(self.world());
        self.edit_plan(|plan| faults.into_iter().try_for_each(|(at, act)| plan.add(at, act)))
    }

    fn edit_plan(&mut self, edit: impl FnOnce(&mut Plan) -> Result<(), PlanError>) -> Result<(), PlanError> {
        let mut plan = self.plan().clone();
        edit(&mut plan)?;
        if self.changes_forgotten(&plan) {
            return Err(PlanError::Forgotten(self.start_time()));
        }
        self.set_plan(plan);
        Ok(())
    }

    /// Returns `true` if `plan` differs from the current one during the time that has been forgotten.
    fn changes_forgotten(&self, plan: &Plan) -> bool {
        let [old, new] = [self.plan().entries(), plan.entries()]
            .map(|entries| &entries[..entries.partition_point(|entry| entry.at <= self.start_time())]);
        self.start() > 0 && old != new
    }

    /// Returns the time of the next plan entry if it precedes every scheduled event. The cursor must be at
    /// the end of the branch.
    pub(super) fn next_planned_time(&mut self) -> Option<Time> {
        let at = self.branches[self.current].progress.next()?.at;
        self.world.next_due().is_none_or(|due| due > at).then_some(at)
    }

    /// Performs the next plan entry, or records why it was skipped.
    pub(super) fn perform_planned(&mut self) -> Option<Event> {
        let entry = self.branches[self.current].progress.next()?.clone();
        self.world.wait(entry.at);
        let cursor = self.cursor();
        self.branches[self.current].progress.performed.push(cursor);
        entry.perform(self, |timeline| timeline.world(), Timeline::act)
    }

    /// Returns the plan in its serialized form.
    pub(super) fn plan_lines(&self) -> Vec<PlanLine> {
        let progress = &self.branches[self.current].progress;
        let line = |(i, entry): (usize, &PlanEntry)| PlanLine {
            at: entry.at,
            act: entry.act.to_string(),
            performed_after: progress.performed.get(i).copied(),
        };
        progress.plan.entries().iter().enumerate().map(line).collect()
    }
}
