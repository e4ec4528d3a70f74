//! The left pane: the goal, the editor, the judge's results and the main button.

use faultline_lab::exercise::blank_workloads;
use faultline_lab::judge::{CodeError, Report, StageReport, StageStatus};
use leptos::ev::keydown;

use super::workspace::{Judging, Workspace};
use super::{completion, markdown, task};
use crate::platform::exchange::{download, text_blob, use_exchange};
use crate::platform::worker::LabError;
use crate::ui::widgets::editor::{CodeEditor, Language};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

pub fn view(workspace: Workspace) -> View {
    on_window(keydown, move |event| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            event.prevent_default();
            workspace.start_judging();
        }
    });
    let editor = CodeEditor {
        editor: workspace.editor,
        language: Language::JavaScript,
        label: tr!("Your code"),
        on_change: Callback::new(move |text| workspace.on_edit(text)),
        on_submit: Some(Callback::new(move |()| workspace.start_judging())),
        complete: Callback::new(completion::complete),
    };
    view! {
        <section class="lab-pane" aria-label=tr!("Exercise")>
            {task::goal(workspace)}
            {workspace.is_blank.then(|| workload_menu(workspace))}
            <div class="lab-editor"><div>{editor.view()}</div></div>
            {tools(workspace)}
            {notices(workspace)}
            {footer(workspace)}
        </section>
    }
}

fn workload_menu(workspace: Workspace) -> View {
    let option = move |name: String| {
        let chosen = name.clone();
        let is_chosen = move || workspace.exercise.with(|exercise| exercise.workload == chosen);
        view! { <option value=name.clone() prop:selected=is_chosen>{name}</option> }
    };
    let choose = move |event| {
        workspace.choose_workload(&event_target_value(&event));
        workspace.start_run(|| {});
    };
    view! {
        <label class="lab-settings">
            {tr!("Workload")}
            <select class="select" on:change=choose>{blank_workloads().into_iter().map(option).collect_view()}</select>
        </label>
    }
}

fn tools(workspace: Workspace) -> View {
    let exchange = use_exchange();
    let reset = move |_| {
        let starter = workspace.exercise.with_untracked(|exercise| exercise.starter.clone());
        workspace.replace_draft(&starter, tr!("The starter code replaced your draft."));
    };
    let save_file = move |_| {
        let name = workspace.exercise.with_untracked(|exercise| format!("{}.js", exercise.slug));
        let blob = text_blob(&workspace.editor.text().get_untracked(), "text/javascript");
        if let Err(reason) = blob.and_then(|blob| download(&name, &blob)) {
            exchange.warn(reason);
        }
    };
    let has_earlier_draft = move || {
        workspace.replacement.get().is_none() && workspace.work.with(|work| !work.earlier_drafts.is_empty())
    };
    view! {
        <div class="lab-tools">
            {task::hint_button(workspace)}
            <button type="button" class="btn quiet" on:click=reset>{tr!("Reset")}</button>
            <Show when=has_earlier_draft>
                <button type="button" class="btn quiet" on:click=move |_| workspace.restore_draft()>{tr!("Earlier draft")}</button>
            </Show>
            <button type="button" class="btn quiet" on:click=save_file>{tr!("Download")}</button>
            <button type="button" class="btn quiet lab-run" title=tr!("Start a new run, and send the requests yourself") on:click=move |_| workspace.run_by_hand()>
                {Icon::Play.view()}{tr!("Run")}
            </button>
        </div>
    }
}

fn notices(workspace: Workspace) -> View {
    let undo = move |_| {
        workspace.restore_draft();
        focus_on("#go");
    };
    view! {
        {move || workspace.replacement.get().map(|message| view! {
            <div class="notice">
                <p>{message}</p>
                <button type="button" class="btn" on:click=undo>{Icon::Undo.view()}{tr!("Undo")}</button>
                <button type="button" class="btn square quiet" aria-label=tr!("Dismiss this message") on:click=move |_| workspace.replacement.set(None)>
                    {Icon::Close.view()}
                </button>
            </div>
        })}
        {workspace.work.notices(tr!("“Earlier draft” switches between them."))}
    }
}

fn footer(workspace: Workspace) -> View {
    let is_running =
        Memo::new(move |_| workspace.judging.with(|judging| matches!(judging, Judging::Running(..))));
    let is_outdated = Memo::new(move |_| {
        workspace.judging.with(|judging| matches!(judging, Judging::Done(_, source) if *source != *workspace.editor.text().read()))
    });
    let results = move || match workspace.judging.get() {
        Judging::Idle => None,
        Judging::Running(_, None) => {
            Some(view! { <p class="lab-result pending running">{tr!("Loading your code…")}</p> })
        }
        Judging::Running(_, Some(report)) | Judging::Done(report, _) => Some(stage_results(&report)),
    };
    let fraction = move || match workspace.judging.get() {
        Judging::Running(fraction, _) => f64::from(fraction),
        _ => 0.0,
    };
    let press = move |_| {
        if is_running.get_untracked() {
            workspace.stop_judging();
            announce(tr!("Canceled."));
        } else {
            workspace.start_judging();
        }
    };
    view! {
        <div class="lab-foot">
            <div role="alert">{move || workspace.problem.get().map(|error| problem(workspace, error))}</div>
            <div class:lab-outdated=is_outdated>{results}</div>
            <Show when=move || is_running.get()><progress aria-label=tr!("Progress") value=fraction></progress></Show>
            <button type="button" id="go" class="go" class:soft=is_running title="Ctrl+Enter" on:click=press>
                {move || if is_running.get() { tr!("Cancel") } else { tr!("Try to break my code") }}
            </button>
        </div>
    }
}

fn stage_results(report: &Report) -> View {
    let line = |StageReport { name, status, summary, bounds, .. }: &StageReport| {
        let (class, spoken) = match status {
            StageStatus::NotRun | StageStatus::Running => ("pending running", tr!("Running")),
            StageStatus::Passed => ("passed", tr!("Passed")),
            StageStatus::Failed => ("failed", tr!("Failed")),
        };
        let name = translate(name);
        let text = if summary.is_empty() { name.to_owned() } else { format!("{name}: {summary}") };
        view! { <li class=format!("lab-result {class}") title=bounds.clone()><span class="sr">{spoken}". "</span>{text}</li> }
    };
    view! {
        <ul class="lab-results" role="list" aria-label=tr!("Results") data-digest=report.digest.clone()>
            {report.stages.iter().filter(|stage| stage.status != StageStatus::NotRun).map(line).collect_view()}
        </ul>
    }
}

fn problem(workspace: Workspace, error: LabError) -> View {
    let (line, message) = match error {
        LabError::Code(CodeError { message, line, .. }) => (line, message),
        LabError::Other(reason) => (None, tr!("Your code could not be run: {reason}.")),
    };
    let link = line.map(|line| {
        view! {
            <button type="button" class="lab-line" on:click=move |_| workspace.editor.go_to_line(line as usize)>{tr!("Line {line}")}</button>": "
        }
    });
    view! { <p class="lab-result failed">{link}{markdown::sentence(&message)}</p> }
}
