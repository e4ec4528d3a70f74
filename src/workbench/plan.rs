//! The fault plan: faults scheduled for a future point in virtual time.
//!
//! A lane below the timeline has a marker for each entry, which can be moved by dragging or with the arrow
//! keys. The editor schedules script commands and generates random faults.

mod axis;
mod editor;
mod lane;
mod marker;

use std::rc::Rc;

use axis::Axis;
use faultline_chunk::chunk;
use faultline_sim::{Plan, PlanChange, PlanError, PlanView, Timeline};

use crate::session::{Session, SessionError, Severity, use_session};
use crate::ui::widgets::{Icon, LazyPane, focus_on, lazy};
use crate::ui::*;

/// The form that is open in the editor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PlanForm {
    /// Adds an entry.
    Add,
    /// Generates random faults.
    Chaos,
    /// Edits the command or time of the entry with this id.
    Edit(u32),
}

/// An undoable change to the plan.
#[derive(Clone, Debug)]
struct UndoRecord {
    /// The current branch after the change.
    branch: usize,
    /// The previous branch, if the change altered the past and therefore forked the run.
    previous_branch: Option<usize>,
    /// The plan before the change.
    previous_plan: Plan,
    /// The entry that was moved, if any. Consecutive moves of an entry are undone together.
    moved_entry: Option<u32>,
}

chunk! { panels: fn load_plan(plan: Planner) -> LazyPane { Rc::new(move || plan.render_panel()) } }

const MAX_UNDO_DEPTH: usize = 100;

/// The UI state for displaying and editing the current run's plan.
#[derive(Clone, Copy)]
pub struct Planner {
    session: Session,
    entries: Memo<Vec<PlanView>>,
    axis: Memo<Axis>,
    /// Whether the editor is open.
    is_editor_open: RwSignal<bool>,
    active_form: RwSignal<Option<PlanForm>>,
    /// The id of the entry being dragged and its tentative time, in microseconds.
    dragged: RwSignal<Option<(u32, u64)>>,
    /// The id of the entry that is in the tab order (a roving tabindex).
    tab_stop: RwSignal<u32>,
    undo_stack: RwSignal<Vec<UndoRecord>>,
}

impl Planner {
    /// Creates a planner for the session in the current context.
    pub fn new() -> Planner {
        let session = use_session();
        let entries = Memo::new(move |_| session.view().plan.clone());
        let axis = Memo::new(move |_| {
            let view = session.view();
            let recorded =
                session.with_timeline(|timeline| timeline.events().last().map_or(0, |event| event.at.0));
            let planned = entries.with(|entries| entries.last().map_or(0, |entry| entry.at.0));
            Axis::covering(recorded.unwrap_or(0).max(view.time.0).max(planned))
        });
        Planner {
            session,
            entries,
            axis,
            is_editor_open: RwSignal::new(false),
            active_form: RwSignal::new(None),
            dragged: RwSignal::new(None),
            tab_stop: RwSignal::new(0),
            undo_stack: RwSignal::new(vec![]),
        }
    }

    /// Renders the editor's toggle button. It is hidden if the faults are restricted and none are planned.
    pub fn button(self) -> View {
        let is_visible = Memo::new(move |_| {
            self.session.config.with(|config| config.palette.is_none())
                || self.entries.with(|entries| !entries.is_empty())
        });
        let button = move || {
            view! {
                <button
                    class="btn plan-open"
                    aria-label=tr!("Plan")
                    aria-expanded=move || self.is_editor_open.get().to_string()
                    title=tr!("Schedule faults")
                    on:click=move |_| self.is_editor_open.update(|open| *open = !*open)
                >
                    {Icon::Plan.view()}
                    <span class="word">{tr!("Plan")}</span>
                </button>
            }
        };
        (move || is_visible.get().then(button)).into_view()
    }

    /// Renders the lane and, if it is open, the editor.
    pub fn view(self) -> View {
        let is_visible =
            Memo::new(move |_| self.is_editor_open.get() || self.entries.with(|entries| !entries.is_empty()));
        let content = move || lazy(tr!("The plan"), move || load_plan(self));
        (move || is_visible.get().then(content)).into_view()
    }

    fn render_panel(self) -> View {
        view! {
            <section class="plan" aria-label=tr!("Plan")>
                {lane::view(self)}
                {move || self.is_editor_open.get().then(|| editor::view(self))}
            </section>
        }
    }

    fn entry(self, id: u32) -> Option<PlanView> {
        self.entries.with(|entries| entries.iter().find(|entry| entry.id == id).cloned())
    }

    /// Applies `change` to the plan and records it for undo.
    fn edit_plan(
        self,
        moved_entry: Option<u32>,
        change: impl FnOnce(&mut Timeline) -> Result<PlanChange, PlanError>,
    ) -> Result<PlanChange, SessionError> {
        let outcome = self.session.edit_plan(change)?;
        let (previous_plan, previous_branch) = (outcome.previous_plan.clone(), outcome.previous_branch);
        let branch = self.current_branch();
        self.undo_stack.update(|stack| {
            let continues_move = |last: &UndoRecord| {
                moved_entry.is_some() && last.moved_entry == moved_entry && last.branch == branch
            };
            if previous_branch.is_some() || !stack.last().is_some_and(continues_move) {
                stack.push(UndoRecord { branch, previous_branch, previous_plan, moved_entry });
            }
            let excess = stack.len().saturating_sub(MAX_UNDO_DEPTH);
            stack.drain(..excess);
        });
        Ok(outcome)
    }

    /// Like [`Self::edit_plan`], but reports a failure as a warning.
    fn edit_plan_or_warn(
        self,
        moved_entry: Option<u32>,
        change: impl FnOnce(&mut Timeline) -> Result<PlanChange, PlanError>,
    ) -> Option<PlanChange> {
        let result = self.edit_plan(moved_entry, change);
        result.map_err(|SessionError(message)| self.session.notify(Severity::Warning, message)).ok()
    }

    fn current_branch(self) -> usize {
        let branches = untrack(|| self.session.branches());
        branches.iter().position(|branch| branch.current).unwrap_or(0)
    }

    /// Undoes the last change, provided that it was made on the current branch.
    fn undo(self) {
        let branch = self.current_branch();
        let last = self.undo_stack.try_update(|stack| stack.pop_if(|last| last.branch == branch)).flatten();
        match last {
            None => self.session.announce(tr!("Nothing to undo on this branch.")),
            Some(UndoRecord { previous_branch: Some(branch), .. }) => self.session.switch(branch),
            Some(UndoRecord { previous_plan, .. }) => {
                if let Err(SessionError(message)) = self.session.set_plan(previous_plan) {
                    self.session.notify(Severity::Warning, message);
                }
                self.session.announce(tr!("Plan change undone."));
            }
        }
    }

    /// Moves an entry to the time `to`, in microseconds, and announces the change.
    fn reschedule(self, id: u32, to: u64) {
        let to = faultline_model::Time(to);
        let Some(outcome) = self.edit_plan_or_warn(Some(id), |timeline| timeline.plan_move(id, to)) else {
            return;
        };
        if let Some(entry) = untrack(|| self.entry(id)) {
            self.session.announce(if outcome.previous_branch.is_some() {
                tr!("{command} at {time}, on a new branch", command = entry.text, time = entry.at)
            } else {
                tr!("{command} at {time}", command = entry.text, time = entry.at)
            });
        }
    }

    /// Removes an entry and moves the focus to its neighbor.
    fn remove(self, id: u32) {
        let neighbor = self.neighbor(id, 1).or_else(|| self.neighbor(id, -1));
        let Some(entry) = untrack(|| self.entry(id)) else { return };
        if self.edit_plan_or_warn(None, |timeline| timeline.plan_remove(id)).is_none() {
            return;
        }
        if self.active_form.get_untracked() == Some(PlanForm::Edit(id)) {
            self.active_form.set(None);
        }
        self.session.announce(tr!("{command} is no longer planned", command = entry.text));
        request_animation_frame(move || {
            if !neighbor.is_some_and(|id| focus_on(&format!("#plan-{id}"))) {
                focus_on(".plan-open");
            }
        });
    }

    /// Returns the id of the entry `offset` positions from `id` in time order.
    fn neighbor(self, id: u32, offset: isize) -> Option<u32> {
        self.entries.with_untracked(|entries| {
            let index = entries.iter().position(|entry| entry.id == id)?;
            entries.get(index.checked_add_signed(offset)?).map(|entry| entry.id)
        })
    }

    /// Opens the edit form for an entry.
    fn open_edit_form(self, id: u32) {
        self.is_editor_open.set(true);
        self.active_form.set(Some(PlanForm::Edit(id)));
        request_animation_frame(|| {
            focus_on(".plan-editor input");
        });
    }
}
