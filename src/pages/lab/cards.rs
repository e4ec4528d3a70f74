//! The card below the stage, which explains a failing run, celebrates a pass or takes requests, and the transport.

use std::rc::Rc;

use faultline_lab::exercise::{BLANK, BUILTINS};
use faultline_lab::judge::{Failure, Step, Verdict};
use faultline_model::{Annotation, NodeId, OpForm};
use faultline_sim::Action;
use leptos::ev::SubmitEvent;

use super::markdown;
use super::run_player::JudgedRun;
use super::workspace::{Judging, Workspace};
use crate::platform::lab::way_back;
use crate::session::{CurrentRun, SessionError, use_editor, use_playback, use_run, use_view_mode};
use crate::shell::CompactTransport;
use crate::ui::widgets::reveal;
use crate::ui::*;

/// The number of lines of `console.log` output to show.
const MAX_OUTPUT_LINES: usize = 3;

pub fn view(workspace: Workspace) -> View {
    let (run, mode) = (use_run(), use_view_mode());
    let player = workspace.player;
    let has_passed = Memo::new(move |_| {
        workspace
            .judging
            .with(|judging| matches!(judging, Judging::Done(report, _) if report.verdict == Verdict::Passed))
    });
    let is_loaded = Memo::new(move |_| run.is_loaded());
    let card = move || match player.judged.get() {
        Some(JudgedRun::Failing(failure)) => explanation(workspace, &failure),
        Some(JudgedRun::Passing(example)) => success(workspace, &example.steps),
        None if has_passed.get() => success(workspace, &[]),
        None if is_loaded.get() => requests(workspace),
        None => {
            view! { <div class="lab-card"><p>{tr!("Press Run to put your nodes on the stage.")}</p></div> }
        }
    };
    let position = Memo::new(move |_| player.position());
    view! {
        <Show when=move || !mode.shows_details()>
            {card}
            <div class="lab-transport">
                <CompactTransport always=true/>
                {move || position.get().map(|(step, total)| view! { <span class="lab-position">{tr!("step {step} of {total}")}</span> })}
            </div>
        </Show>
    }
}

/// Renders the steps of the judge's run as buttons that seek to them, and marks the one at index `cause`.
fn step_list(workspace: Workspace, steps: &[Step], cause: Option<usize>) -> View {
    let playback = use_playback();
    let current = Memo::new(move |_| workspace.player.position().map_or(0, |(step, _)| step));
    effect(move |_| {
        current.track();
        request_animation_frame(|| reveal(".lab-steps [aria-current]"));
    });
    let step = |(step, number): (&Step, usize)| {
        let event = step.event;
        let seek = move |_| playback.pause_at(event);
        view! {
            <li class=if cause == Some(number - 1) { "lab-cause" } else { "" }>
                <button type="button" aria-current=move || (current.get() == number).then_some("step") on:click=seek>
                    <b>{number}</b>" "<span>{step_text(step)}</span>
                </button>
            </li>
        }
    };
    view! { <ol class="lab-steps" role="list">{steps.iter().zip(1..).map(step).collect_view()}</ol> }
}

fn explanation(workspace: Workspace, failure: &Failure) -> View {
    // The banner has room only for the first sentence, and can't show code.
    let detail = (failure.cause.is_some() || failure.headline.contains(". ")).then_some(&failure.headline);
    let waiting = (!failure.waiting.is_empty()).then(|| {
        let nodes = failure.waiting.iter().map(|text| view! { <li>{markdown::sentence(text)}</li> });
        view! { <h3>{tr!("What each node is waiting for")}</h3><ul class="lab-waiting">{nodes.collect_view()}</ul> }
    });
    let conclusion = Some(&failure.conclusion).filter(|text| !text.is_empty());
    view! {
        <section class="lab-card" aria-label=tr!("Shortest failing run") tabindex="0">
            <h2>
                {tr!("Shortest failing run")}
                <Show when=move || !workspace.is_run_current()>" "<small>{tr!("before your latest edits")}</small></Show>
            </h2>
            {detail.map(|text| view! { <p class="lab-result failed">{markdown::sentence(text)}</p> })}
            {step_list(workspace, &failure.steps, failure.cause)}
            {conclusion.map(|text| view! { <p>{markdown::sentence(text)}</p> })}
            {waiting}
            {output}
        </section>
    }
}

/// Renders a step, with the first clause of a fault in bold.
fn step_text(step: &Step) -> View {
    let is_outside_code = |index: &usize| step.text[..*index].matches('`').count().is_multiple_of(2);
    let clause_end = step.text.match_indices([',', '.']).map(|(index, _)| index).find(is_outside_code);
    let (fault, rest) =
        step.text.split_at(if step.is_fault { clause_end.unwrap_or(step.text.len()) } else { 0 });
    view! { {step.is_fault.then(|| view! { <strong>{markdown::sentence(fault)}</strong> })}{markdown::sentence(rest)} }
}

/// Renders the verdict on code that passed, with the steps of the run on the stage.
fn success(workspace: Workspace, steps: &[Step]) -> View {
    let next =
        workspace.builtin.map(|current| BUILTINS.iter().find(|next| next.number == current.number + 1));
    let (href, label) = match (way_back(), next) {
        (Some(url), _) => (url, tr!("Back to the assignment").to_owned()),
        (None, Some(Some(next))) => {
            (format!("lab/{}/", next.slug), tr!("Next: {title}", title = translate(&next.exercise().title)))
        }
        (None, Some(None)) => (format!("lab/{BLANK}/"), tr!("Open the blank page").to_owned()),
        (None, None) => ("lab/".to_owned(), tr!("All exercises").to_owned()),
    };
    view! {
        <section class="lab-card lab-solved" aria-labelledby="lab-solved">
            <div class="lab-solved-head">
                <h2 id="lab-solved">{tr!("Your code survived")}</h2>
                <a class="btn p" href=href>{label}</a>
            </div>
            <div class="lab-solved-body">
                <p class="lab-aside">
                    {tr!("Faultline found no violation within these bounds. That’s strong evidence, but not a proof.")}" "
                    <button type="button" class="lab-line" on:click=move |_| workspace.run_by_hand()>{tr!("Try to break it by hand")}</button>
                </p>
                {(!steps.is_empty()).then(|| step_list(workspace, steps, None))}
            </div>
        </section>
    }
}

/// Renders the form that sends a client request to a node.
fn requests(workspace: Workspace) -> View {
    let (run, playback, editor) = (use_run(), use_playback(), use_editor());
    let targets = Memo::new(move |_| {
        let view = run.view();
        let nodes = view.nodes.iter().filter(|node| !node.operations.is_empty());
        nodes.map(|node| (node.node, node.id.clone())).collect::<Vec<_>>()
    });
    let (chosen, text, error) =
        (RwSignal::new(None::<String>), RwSignal::new(String::new()), RwSignal::new(None::<String>));
    let node = Memo::new(move |_| {
        let targets = targets.get();
        targets
            .iter()
            .find(|(_, name)| Some(name) == chosen.get().as_ref())
            .or(targets.first())
            .map(|(node, _)| *node)
    });
    let examples = Memo::new(move |_| examples(run, node.get()));
    effect(move |_| text.set(examples.get().first().cloned().unwrap_or_default()));
    let send = move |event: SubmitEvent| {
        event.prevent_default();
        let (Some(node), request) = (node.get_untracked(), text.get_untracked()) else { return };
        workspace.with_current_run(move || {
            let result = editor.act(Action::Invoke(node, request.trim().to_owned()));
            error.set(result.err().map(|SessionError(reason)| reason));
            playback.play();
        });
    };
    let option = move |(id, name): (NodeId, String)| {
        view! { <option value=name.clone() prop:selected=move || node.get() == Some(id)>{name}</option> }
    };
    let chip = move |example: String| {
        let label = example.clone();
        view! { <button type="button" class="chip" on:click=move |_| text.set(example.clone())>{label}</button> }
    };
    view! {
        <section class="lab-card" aria-labelledby="lab-requests">
            <h2 id="lab-requests">{tr!("Try it by hand")}</h2>
            <form class="lab-request" on:submit=send>
                <select class="select" aria-label=tr!("Node") on:change=move |event| chosen.set(Some(event_target_value(&event)))>
                    {move || targets.get().into_iter().map(option).collect_view()}
                </select>
                <input
                    class="input" aria-label=tr!("Request") autocomplete="off" autocapitalize="off" spellcheck="false"
                    prop:value=move || text.get() on:input=move |event| text.set(event_target_value(&event))
                />
                <button class="btn">{tr!("Send")}</button>
                {move || Some(examples.get()).filter(|all| all.len() > 1).map(|all| all.into_iter().map(chip).collect_view())}
                {move || last_failure(workspace).map(|failure| view! {
                    <button type="button" class="chip on" on:click=move |_| workspace.player.show_failure(failure.clone())>{tr!("Show the failing run")}</button>
                })}
            </form>
            {move || error.get().map(|reason| view! { <p class="error" role="alert">{reason}</p> })}
            {move || workspace.player.error.get().map(|error| view! {
                <p class="lab-result failed" role="alert">{markdown::sentence(&error.to_string())}</p>
            })}
            {output}
            <p class="lab-aside">{move || status(workspace)}</p>
        </section>
    }
}

fn examples(run: CurrentRun, node: Option<NodeId>) -> Vec<String> {
    let forms = node.and_then(|node| run.with_timeline(|timeline| timeline.world().forms(node)));
    forms.unwrap_or_default().into_iter().map(|OpForm { example, .. }| example).collect()
}

fn last_failure(workspace: Workspace) -> Option<Rc<Failure>> {
    let Judging::Done(report, _) = workspace.judging.get() else { return None };
    report.failure.clone().map(Rc::new)
}

/// Describes the latest request and its reply. Reactive.
fn status(workspace: Workspace) -> View {
    let Some(operation) = workspace.run.with_timeline(|it| it.world().history().pop()).flatten() else {
        return ().into_view();
    };
    let reply =
        operation.result.map_or(tr!("no reply yet").into_view(), |result| view! { <code>{result}</code> });
    view! { <code>{operation.call}</code>" → "{reply} }
}

/// Renders the latest output of `console.log` up to the cursor. Reactive.
fn output() -> Option<View> {
    let run = use_run();
    let lines = run.with_timeline(|timeline| {
        let logs = timeline.annotations().filter_map(|record| match &record.annotation {
            Annotation::Log(line) => Some((record.node, line)),
            _ => None,
        });
        let logs: Vec<_> = logs.collect();
        let latest = &logs[logs.len().saturating_sub(MAX_OUTPUT_LINES)..];
        latest
            .iter()
            .map(|(node, line)| format!("{}: {line}", timeline.world().cast().name(*node)))
            .collect::<Vec<_>>()
    })?;
    (!lines.is_empty()).then(|| view! { <pre class="lab-code lab-output">{lines.join("\n")}</pre> })
}
