//! The header of the pages that have no stage.

use faultline_course::SITE_LINKS;

use super::ThemeButton;
use crate::ui::*;

/// The same header as the static pages' `site_header`, plus the theme button.
#[component]
pub fn SiteHeader(
    /// The path of the link to mark as the current page.
    #[prop(optional)]
    current: &'static str,
) -> impl IntoView {
    let link = |(label, path): &(&'static str, &'static str)| {
        view! { <a href=*path aria-current=(*path == current).then_some("page")>{translate(label)}</a> }
    };
    view! {
        <header class="site-head">
            <a class="site-name" href="./"><img src="assets/favicon.svg" alt=""/>"Faultline"</a>
            <nav aria-label=tr!("Site")>{SITE_LINKS.iter().map(link).collect_view()}</nav>
            <ThemeButton/>
        </header>
    }
}
