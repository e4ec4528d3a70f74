//! The fallback for an unrecognized page type.

use crate::ui::*;

/// Renders an error message with a link to the home page.
#[component]
pub fn NotFound(name: String) -> impl IntoView {
    view! {
        <main class="fault">
            <h1>{tr!("Page not found")}</h1>
            <p>
                {tr!("This version of Faultline has no page of type “{name}”.")}" "
                <a href="./">{tr!("See all lessons on the home page.")}</a>
            </p>
        </main>
    }
}
