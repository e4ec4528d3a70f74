//! The bar across the bottom of an embed.

use faultline_player::Navigation;
use faultline_player::runner::Screen;

use crate::session::{Feature, use_controller, use_current_lesson, use_restrictions};
use crate::shell::use_details;
use crate::ui::widgets::Icon;
use crate::ui::*;

/// Renders the step counter of a whole lesson, the title, and a link to the full page at `path`.
pub fn view(title: String, path: String, has_steps: bool) -> Option<View> {
    let current_lesson = use_current_lesson();
    let href = move || match current_lesson.screen() {
        None | Some(Screen::Step(0)) => path.clone(),
        Some(screen) => format!("{path}?step={}", screen.to_parameter()),
    };
    let has_link = !use_restrictions().disables(Feature::Share);
    let link = has_link
        .then(|| view! { <a href=href target="_blank" rel="noopener">{tr!("Open in Faultline")}</a> });
    (has_steps || has_link).then(|| {
        view! {
            <footer class="embed-foot" class:has-steps=has_steps>
                {has_steps.then(step_counter)}
                <span class="embed-title">{title}</span>
                {has_steps.then(|| use_details().button())}
                {link}
            </footer>
        }
    })
}

fn step_counter() -> View {
    let (controller, current_lesson) = (use_controller(), use_current_lesson());
    let place = Memo::new(move |_| current_lesson.status().map(|it| (it.step, it.steps, it.screen)));
    let is_first = move || matches!(current_lesson.screen(), None | Some(Screen::Step(0)));
    let counter = move || {
        let (step, total, screen) = place.get()?;
        let text = if screen == Some(Screen::End) {
            tr!("Summary").to_owned()
        } else {
            tr!("Step {step} of {total}")
        };
        Some(view! {
            <b role="progressbar" aria-label=text.clone() aria-valuemin="1" aria-valuemax=total aria-valuenow=step>{text}</b>
        })
    };
    view! {
        <button type="button" disabled=is_first on:click=move |_| _ = controller.send(Navigation::Back)>
            {Icon::Back.view()}{tr!("Back")}
        </button>
        {counter}
    }
}
