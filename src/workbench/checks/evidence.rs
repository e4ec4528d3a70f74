//! Evidence for a violation: the nodes, events and messages involved.
//!
//! Every pane highlights the evidence for invariants that are violated at the cursor. A violation that the
//! learner selects stays highlighted when the cursor moves, so its earlier events can be inspected.

use faultline_check::checkers::CheckResult;
use faultline_chunk::chunk;
use faultline_model::{MilestoneRef, NodeId, sort_by_key};
use faultline_scene::Names;
use faultline_sim::{Event, EventKind, LastChange, Operation, Timeline, VerdictView};

use super::verdict_history::VerdictHistory;
use crate::session::{
    CurrentRun, Highlights, Playback, Selection, Target, use_navigator, use_playback, use_run, use_selection,
};
use crate::ui::widgets::{focus_on, when_fetched};
use crate::ui::*;
use crate::workbench::event_chain::ChainItem;

/// A violated property and its evidence.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Violation {
    /// The property's display name.
    pub name: String,
    /// A one-sentence explanation.
    pub reason: String,
    /// The cursor position at which the violation was observed.
    pub cursor: u32,
    /// The index of the branch on which it was observed.
    branch: usize,
    /// The events that demonstrate the violation, in order.
    pub steps: Vec<ChainItem>,
    nodes: Vec<NodeId>,
    events: Vec<u32>,
}

impl Violation {
    /// Collects the evidence for a protocol property that is violated at the cursor.
    pub fn from_property(
        timeline: &Timeline,
        names: &Names,
        verdict: &VerdictView,
        since: Option<LastChange>,
    ) -> Violation {
        let violating_event = match since {
            Some(LastChange::Event(event)) => Some(event),
            _ => None,
        };
        let mut steps: Vec<ChainItem> =
            verdict.milestones.iter().filter_map(|mark| step_for_mark(timeline, names, *mark)).collect();
        if let Some(event) = violating_event {
            match steps.iter_mut().find(|step| step.event == event) {
                Some(step) => step.relation = tr!("{fact}: this causes the violation", fact = step.relation),
                None => {
                    let delivery = timeline.event(event).filter(|event| event.msg_id.is_some());
                    let send_event = delivery.map(|event| event.cause).filter(|cause| *cause > 0);
                    steps.extend(
                        send_event.map(|cause| ChainItem::new(timeline, names, cause, tr!("earlier"))),
                    );
                    steps.push(ChainItem::new(timeline, names, event, tr!("this causes the violation")));
                }
            }
        }
        let find_node = |name: &String| timeline.world().cast().find(name);
        let nodes = verdict.nodes.iter().filter_map(find_node).collect();
        Violation::new(
            timeline,
            translate(&verdict.sentence).to_owned(),
            names.in_text(&verdict.reason),
            nodes,
            steps,
        )
    }

    /// Collects the evidence for a violation that a checker reported.
    pub fn from_check_result(
        timeline: &Timeline,
        names: &Names,
        result: &CheckResult,
        operations: &[Operation],
    ) -> Violation {
        let CheckResult { name, reason, operations: indices, events, .. } = result;
        let involved = indices.iter().filter_map(|&index| operations.get(index));
        let to_step = |operation: &Operation| {
            let response = operation.result.as_deref().unwrap_or(tr!("no response yet"));
            let label = format!("{}: {} → {response}", names.of(&operation.process), operation.call);
            ChainItem::new(
                timeline,
                names,
                operation.returned_event.unwrap_or(operation.invoked_event),
                label,
            )
        };
        let mut steps: Vec<ChainItem> = involved.clone().map(to_step).collect();
        steps.extend(events.iter().map(|&event| ChainItem::new(timeline, names, event, "")));
        let client = |operation: &Operation| timeline.world().cast().find(&operation.process);
        let nodes = result.nodes.iter().copied().chain(involved.clone().filter_map(client)).collect();
        let mut violation =
            Violation::new(timeline, translate(name).to_owned(), names.in_text(reason), nodes, steps);
        violation.events.extend(involved.map(|operation| operation.invoked_event));
        violation
    }

    /// Returns a violation that only highlights events of the first branch.
    pub fn from_events(events: Vec<u32>) -> Violation {
        Violation { events, ..Violation::default() }
    }

    fn add_to(&self, highlights: &mut Highlights, timeline: &Timeline) {
        highlights.nodes.extend(&self.nodes);
        highlights.events.extend(&self.events);
        highlights.messages.extend(self.events.iter().filter_map(|&event| timeline.event(event)?.msg_id));
    }

    fn new(
        timeline: &Timeline,
        name: String,
        reason: String,
        nodes: Vec<NodeId>,
        mut steps: Vec<ChainItem>,
    ) -> Violation {
        sort_by_key(&mut steps, |step| step.event);
        let branch = timeline.branches().iter().position(|branch| branch.current).unwrap_or(0);
        let events = steps.iter().map(|step| step.event).filter(|event| *event > 0).collect();
        Violation { name, reason, cursor: timeline.cursor(), branch, steps, nodes, events }
    }
}

/// Returns the step for the event that `mark` refers to, noting whether the node has crashed since.
///
/// The crash matters for properties over the whole history. In the shortest run with two leaders in one
/// term, the first leader crashes before the second is elected, yet election safety is still violated.
fn step_for_mark(timeline: &Timeline, names: &Names, mark: MilestoneRef) -> Option<ChainItem> {
    let matches_mark = |fact: &faultline_model::Annotation| {
        *fact == faultline_model::Annotation::Milestone(mark.label, mark.number)
    };
    let annotation =
        timeline.annotations().find(|record| record.node == mark.node && matches_mark(&record.annotation))?;
    let name = names.of(timeline.world().cast().name(mark.node));
    let events = timeline.events().after(annotation.event).until(timeline.cursor());
    let is_crash = |(_, event): &(u32, &Event)| {
        event.node == mark.node
            && matches!(event.kind, EventKind::Crashed | EventKind::Killed | EventKind::Left)
    };
    let crash = events.numbered().find(is_crash);
    let fact = format!("{name} {}", translate(mark.label));
    let label = match crash {
        Some((event, _)) => tr!("{fact} until it crashes in event {event}"),
        None => fact,
    };
    Some(ChainItem::new(timeline, names, annotation.event, label))
}

/// A handle to the evidence for the page's run.
#[derive(Clone, Copy)]
pub struct Evidence {
    run: CurrentRun,
    playback: Playback,
    selection: Selection,
    /// `None` until the chunk that computes the evidence has loaded.
    history: RwSignal<Option<Memo<Option<VerdictHistory>>>>,
    /// The selected violation, and the event at which it was reported, which identifies its run.
    selected: RwSignal<Option<(Violation, Option<Event>)>>,
}

chunk! { extras: fn load_tracker() -> fn(Evidence) { Evidence::start_tracking } }

/// Returns the [`Evidence`] from the current context.
pub fn use_evidence() -> Evidence {
    expect_context::<Evidence>()
}

impl Evidence {
    /// Provides the evidence for the page's run as context.
    pub fn provide() {
        let evidence = Evidence {
            run: use_run(),
            playback: use_playback(),
            selection: use_selection(),
            history: RwSignal::new(None),
            selected: RwSignal::new(None),
        };
        provide_context(evidence);
        when_fetched(load_tracker, move |start_tracking| start_tracking(evidence));
    }

    fn start_tracking(self) {
        // Don't recompute during playback, when the result would change too fast to read.
        let history = Memo::new(move |previous: Option<&Option<VerdictHistory>>| {
            let previous = previous.and_then(Option::as_ref);
            if self.playback.is_playing() {
                return previous.cloned();
            }
            let holds = self.run.view().verdicts.iter().map(|verdict| verdict.holds).collect();
            let run_id = self.run.events_revision();
            self.run.with_timeline(|timeline| VerdictHistory::at_cursor(previous, timeline, run_id, holds))
        });
        self.history.set(Some(history));
        let highlights = Memo::new(move |_| {
            let view = self.run.view();
            let mut highlights = Highlights::default();
            for (index, verdict) in
                view.verdicts.iter().enumerate().filter(|(_, verdict)| verdict.is_violated())
            {
                let since = self.last_change(index);
                self.run.with_timeline(|timeline| {
                    Violation::from_property(timeline, &self.run.names(), verdict, since)
                        .add_to(&mut highlights, timeline)
                });
            }
            if let Some(violation) = self.selected() {
                self.run.with_timeline(|timeline| violation.add_to(&mut highlights, timeline));
            }
            highlights
        });
        self.selection.set_evidence(highlights.into());
    }

    /// Returns when the verdict at `index` last changed, or `None` during playback.
    pub fn last_change(self, index: usize) -> Option<LastChange> {
        let since = self.history.get()?.with(|history| history.as_ref()?.last_changes.get(index).copied());
        since.filter(|_| !self.playback.is_playing())
    }

    /// Returns the violation that the learner selected, if its events are still part of the current branch.
    pub fn selected(self) -> Option<Violation> {
        let (violation, event) = self.selected.get()?;
        let branch = self.run.branches().iter().position(|branch| branch.current);
        (branch == Some(violation.branch) && self.run.event(violation.cursor) == event).then_some(violation)
    }

    /// Keeps `violation` highlighted, or clears the selection if it is `None`.
    pub fn select(self, violation: Option<Violation>) {
        let event = violation.as_ref().and_then(|violation| untrack(|| self.run.event(violation.cursor)));
        self.selected.set(violation.map(|violation| (violation, event)));
    }

    /// Selects `violation` and seeks to `event`.
    fn go_to(self, violation: &Violation, event: u32) {
        self.select(Some(violation.clone()));
        self.selection.highlight(None);
        self.playback.pause_at(event);
        // Seeking rerenders the list, so restore keyboard focus to the same step.
        request_animation_frame(move || {
            focus_on(&format!(".evidence-panel [data-piece=\"{event}\"]"));
        });
    }

    /// Renders a violation's steps as a list of buttons.
    pub fn render_steps(self, violation: Violation) -> View {
        let name = tr!("Evidence: {property}", property = violation.name);
        let stored = StoredValue::new(violation.clone());
        let item = move |ChainItem { event, relation, text, time }: ChainItem| {
            let highlight = move |on: bool| self.selection.highlight(on.then_some(Target::Event(event)));
            let is_current = move || self.run.cursor() == event;
            view! {
                <li class="step">
                    <button
                        type="button"
                        data-piece=event
                        disabled=event == 0
                        aria-current=move || is_current().then_some("true")
                        on:click=move |_| stored.with_value(|violation| self.go_to(violation, event))
                        on:mouseenter=move |_| highlight(true)
                        on:mouseleave=move |_| highlight(false)
                        on:focus=move |_| highlight(true)
                        on:blur=move |_| highlight(false)
                    >
                        <span class="step-lead">{relation}</span>
                        <span class="step-text">{text}</span>
                        <span class="step-position">{tr!("event {event}, {time}", time = time)}</span>
                    </button>
                </li>
            }
        };
        let items = violation.steps.into_iter().map(item).collect_view();
        view! { <ol class="event-chain evidence" aria-label=name>{items}</ol> }
    }

    /// Renders the selected violation, which stays visible until dismissed.
    pub fn render_selected(self) -> View {
        let navigator = use_navigator();
        let render = move |violation: Violation| {
            let cursor = violation.cursor;
            let back = (self.run.cursor() != cursor).then(|| {
                view! {
                    <button type="button" class="btn" on:click=move |_| navigator.seek(cursor)>
                        {tr!("Back to event {event}", event = cursor)}
                    </button>
                }
            });
            view! {
                <section class="evidence-panel" aria-label=tr!("Evidence")>
                    <p class="evidence-title"><b>{violation.name.clone()}</b></p>
                    <p class="verdict-reason">{violation.reason.clone()}</p>
                    {self.render_steps(violation)}
                    <div class="result-actions">
                        {back}
                        <button type="button" class="btn quiet" on:click=move |_| self.select(None)>{tr!("Dismiss")}</button>
                    </div>
                </section>
            }
        };
        (move || self.selected().map(render)).into_view()
    }
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::{Scenario, Script};

    use super::*;

    /// Returns a run in which a lost vote elects two leaders in one term. The first has already crashed.
    fn two_leaders() -> Timeline {
        let overrides =
            vec![("persist-vote".to_owned(), "off".to_owned()), ("clients".to_owned(), "0".to_owned())];
        let scenario =
            Scenario { protocol: "raft".to_owned(), nodes: 3, seed: 1, overrides, ..Scenario::default() };
        let world = catalog::build(&scenario).expect("the scenario should be valid");
        let mut timeline = Timeline::new(scenario, world);
        let lines = "\
            fire S1 election\n\
            deliver S1->S2 RequestVote\n\
            deliver S2->S1 RequestVoteReply\n\
            crash S2\n\
            restart S2\n\
            crash S1\n\
            fire S3 election\n\
            deliver S3->S2 RequestVote\n\
            deliver S2->S3 RequestVoteReply\n";
        let script = Script::parse(lines).expect("the script should parse");
        script.run(&mut timeline).expect("the script should run");
        timeline
    }

    #[test]
    fn evidence_covers_both_elections_and_the_crash() {
        let mut timeline = two_leaders();
        let election_safety = |timeline: &Timeline| {
            let view = timeline.view();
            view.verdicts
                .into_iter()
                .find(|verdict| verdict.property == "election-safety")
                .expect("Raft should declare election-safety")
        };
        let verdict = election_safety(&timeline);
        assert!(!verdict.holds, "{verdict:?}");
        let last = timeline.cursor();
        let since = faultline_sim::verdict_changes(&timeline, last, last)[0];
        assert_eq!(since, LastChange::Event(last));
        let violation = Violation::from_property(&timeline, &Names::default(), &verdict, Some(since));
        let labels: Vec<&str> = violation.steps.iter().map(|step| step.relation.as_str()).collect();
        assert_eq!(labels, ["S1 leads until it crashes in event 6", "S3 leads: this causes the violation"]);
        assert_eq!(violation.events, [3, last]);
        let mut highlights = Highlights::default();
        violation.add_to(&mut highlights, &timeline);
        assert_eq!(
            (highlights.nodes.len(), highlights.messages.len()),
            (2, 2),
            "both leaders and their deciding votes should be highlighted"
        );
        timeline.seek(last - 1);
        assert!(election_safety(&timeline).holds && election_safety(&timeline).milestones.is_empty());
    }
}
