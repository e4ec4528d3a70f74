//! The text of an exercise: its goal above the editor, and its rules and hints in a panel.

use super::markdown;
use super::panels::Panel;
use super::workspace::Workspace;
use crate::session::Feature;
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

pub fn goal(workspace: Workspace) -> View {
    let text = move || workspace.exercise.with(|exercise| markdown::blocks(translate(&exercise.goal)));
    view! { <div class="lab-goal lab-prose">{text}</div> }
}

/// Renders the rules, the judge's stages and the hints that have been revealed.
pub fn rules(workspace: Workspace) -> View {
    let description = move || {
        workspace.exercise.with(|exercise| {
            // A teacher's own exercise may be in any language.
            let is_untranslated = crate::platform::language::active().is_some()
                && faultline_lab::exercise::builtin(&exercise.slug).is_some();
            let stages = exercise.stages.iter().map(|stage| view! { <li>{translate(&stage.name).to_owned()}</li> });
            let lesson = exercise.lesson.as_deref().map(|lesson| {
                view! { <p><a href=format!("lesson/{lesson}/")>{tr!("Review the lesson behind this exercise")}</a></p> }
            });
            view! {
                {is_untranslated.then(|| view! { <p class="lesson-quiet">{tr!("The exercises are only available in English.")}</p> })}
                {markdown::blocks(translate(&exercise.text))}
                <h3>{tr!("Faultline will try")}</h3>
                <ol class="lab-stages" role="list">{stages.collect_view()}</ol>
                {lesson}
            }
        })
    };
    let revealed =
        Memo::new(move |_| workspace.work.with(|work| work.hints as usize).min(hint_count(workspace)));
    let hint = move |index: usize| {
        let text = workspace.exercise.with(|exercise| exercise.hints.get(index).cloned().unwrap_or_default());
        view! {
            <div class="lab-hint lab-prose" tabindex="-1">
                <b>{tr!("Hint {number}:", number = index + 1)}</b>{markdown::blocks(translate(&text))}
            </div>
        }
    };
    view! {
        {goal(workspace)}
        <div class="lab-prose">{description}</div>
        {move || (0..revealed.get()).map(hint).collect_view()}
    }
}

/// Returns the number of hints that the learner may see. Reactive.
fn hint_count(workspace: Workspace) -> usize {
    if workspace.allows(Feature::Hints) {
        workspace.exercise.with(|exercise| exercise.hints.len())
    } else {
        0
    }
}

/// Renders the button that reveals the next hint, or returns to the last one.
pub fn hint_button(workspace: Workspace) -> View {
    let reveal = move |_| {
        let revealed =
            (untrack(|| workspace.work.with(|work| work.hints)) + 1).min(hint_count(workspace) as u32);
        workspace.work.update(|work| work.hints = revealed);
        workspace.show(Some(Panel::Task));
        request_animation_frame(|| _ = focus_on(".lab-hint:last-child"));
    };
    view! {
        <Show when=move || hint_count(workspace) != 0>
            <button type="button" class="btn quiet" on:click=reveal>{Icon::Hint.view()}{tr!("Hint")}</button>
        </Show>
    }
}
