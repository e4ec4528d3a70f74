//! Displays each property's verdict at the cursor, with its explanation and the event that last changed it.

use faultline_model::Scope;
use faultline_sim::{LastChange, VerdictView};

use super::evidence::{Evidence, Violation, use_evidence};
use crate::session::{Target, use_navigator, use_run, use_selection};
use crate::ui::*;

/// The display state of a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum VerdictState {
    Holds,
    Violated,
    Pending,
}

impl VerdictState {
    fn from_verdict(verdict: &VerdictView) -> VerdictState {
        match (verdict.holds, verdict.scope) {
            (true, _) => VerdictState::Holds,
            (false, Scope::Always) => VerdictState::Violated,
            (false, _) => VerdictState::Pending,
        }
    }

    fn symbol(self) -> &'static str {
        match self {
            VerdictState::Holds => "✓",
            VerdictState::Violated => "✕",
            VerdictState::Pending => "○",
        }
    }

    fn class(self) -> &'static str {
        match self {
            VerdictState::Holds => "verdict holds",
            VerdictState::Violated => "verdict broken",
            VerdictState::Pending => "verdict not-yet",
        }
    }

    /// Returns the screen reader text for the symbol.
    fn label(self, scope: Scope) -> &'static str {
        match (self, scope) {
            (VerdictState::Holds, Scope::Always) => tr!("holds"),
            (VerdictState::Holds, _) => tr!("has happened"),
            (VerdictState::Violated, _) => tr!("is violated"),
            (VerdictState::Pending, _) => tr!("not yet"),
        }
    }
}

fn render_headline(verdict: &VerdictView) -> View {
    let state = VerdictState::from_verdict(verdict);
    view! {
        <span class="sign" aria-hidden="true">{state.symbol()}</span>
        <span class="sr">{state.label(verdict.scope)}": "</span>
        <span class="verdict-text">{translate(&verdict.sentence).to_owned()}</span>
    }
}

/// Renders a card for each property, with its verdict, source and evidence.
#[component]
pub fn Cards() -> impl IntoView {
    let run = use_run();
    let verdicts = Memo::new(move |_| run.view().verdicts.clone());
    let evidence = use_evidence();
    move || {
        let verdicts = verdicts.get();
        if verdicts.is_empty() {
            return view! { <p class="empty-state">{tr!("This protocol has no properties to check.")}</p> };
        }
        let cards = verdicts.into_iter().enumerate().map(|(index, verdict)| {
            render_card(evidence, verdict, Signal::derive(move || evidence.last_change(index)))
        });
        view! { <ul class="checks cards">{cards.collect_view()}</ul> }
    }
}

fn render_card(evidence: Evidence, verdict: VerdictView, since: Signal<Option<LastChange>>) -> View {
    let (run, navigator) = (use_run(), use_navigator());
    let state = VerdictState::from_verdict(&verdict);
    let kind = match verdict.scope {
        Scope::Always => tr!("must always hold"),
        Scope::Eventually => tr!("must eventually hold"),
        Scope::Sometimes => tr!("can happen"),
    };
    let explanation = (!verdict.reason.is_empty())
        .then(|| view! { <p class="verdict-reason">{run.names().in_text(&verdict.reason)}</p> });
    let nodes = verdict.nodes.iter().map(|id| render_node_chip(id)).collect_view();
    let source = verdict.source.clone();
    let class = state.class();
    let headline = render_headline(&verdict);
    let last_change = move || match since.get() {
        None | Some(LastChange::Earlier) => ().into_view(),
        Some(LastChange::Start) => view! { {tr!("since the start")}" · " },
        Some(LastChange::Event(event)) => view! {
            <button type="button" class="link" on:click=move |_| navigator.seek(event)>{tr!("since event {event}")}</button>
            " · "
        },
    };
    // Collecting evidence scans past events, so it is skipped during playback, when `since` is `None`.
    let evidence_list = move || {
        let last_change = since.get().filter(|_| verdict.is_violated())?;
        run.with_timeline(|timeline| {
            Violation::from_property(timeline, &run.names(), &verdict, Some(last_change))
        })
        .map(|violation| evidence.render_steps(violation))
    };
    view! {
        <li class=class>
            {headline}
            <div class="verdict-more">
                {explanation}
                <p class="verdict-nodes">{nodes}</p>
                <p class="verdict-source">{last_change}{kind}" · "<cite>{source}</cite></p>
                {evidence_list}
            </div>
        </li>
    }
}

/// Renders a button that highlights a node on hover or focus and selects it on click.
fn render_node_chip(id: &str) -> View {
    let (run, selection) = (use_run(), use_selection());
    let target = untrack(|| run.cast()).find(id).map(Target::Node);
    let (click_target, hover_target, focus_target) = (target.clone(), target.clone(), target);
    view! {
        <button
            type="button"
            class="node-chip"
            on:click=move |_| selection.select(click_target.clone())
            on:mouseenter=move |_| selection.highlight(hover_target.clone())
            on:mouseleave=move |_| selection.highlight(None)
            on:focus=move |_| selection.highlight(focus_target.clone())
            on:blur=move |_| selection.highlight(None)
        >
            {run.name(id)}
        </button>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verdict(scope: Scope, holds: bool) -> VerdictView {
        VerdictView {
            property: "p".to_owned(),
            sentence: "P".to_owned(),
            source: String::new(),
            checker: None,
            scope,
            holds,
            reason: String::new(),
            nodes: vec![],
            milestones: vec![],
        }
    }

    #[test]
    fn only_invariants_can_be_violated() {
        assert_eq!(VerdictState::from_verdict(&verdict(Scope::Always, false)), VerdictState::Violated);
        assert_eq!(VerdictState::from_verdict(&verdict(Scope::Eventually, false)), VerdictState::Pending);
        assert_eq!(VerdictState::from_verdict(&verdict(Scope::Sometimes, false)), VerdictState::Pending);
        assert_eq!(VerdictState::from_verdict(&verdict(Scope::Sometimes, true)), VerdictState::Holds);
    }
}
