//! The page of a real-world incident: an outage to handle on call, or a short replay with its fix.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_course::find_lesson;

use crate::api;
use crate::lesson::IncidentPane;
use crate::platform::page_url::PageUrl;
use crate::session::use_run;
use crate::shell::{self, Heading, Player};
use crate::ui::*;

/// Renders the page of the incident that `url` names.
#[component]
pub fn Incident(url: PageUrl) -> impl IntoView {
    let slug = url.page.slug();
    let owner = url.startup.run.as_ref().and_then(|run| run.scenario.lesson.as_deref());
    if let Some(other) = owner.filter(|owner| is_other_incident(owner, &slug)) {
        let location = window().location();
        let (query, run) = (location.search().unwrap_or_default(), location.hash().unwrap_or_default());
        let _ = location.replace(&format!("incidents/{other}/{query}{run}"));
        return ().into_view();
    }
    shell::start_session(&url);
    let run = use_run();
    api::install();
    let title = RwSignal::new(None::<String>);
    let heading = Signal::derive(move || Heading {
        title: title.get().unwrap_or_else(|| tr!("Incidents").to_owned()),
        embed: None,
        sandbox: run
            .metadata()
            .map(|metadata| metadata.slug.to_owned())
            .filter(|slug| catalog::find(slug).is_ok()),
    });
    let step = url.step;
    let left = Rc::new(move || view! { <IncidentPane slug=slug.clone() step title/> });
    view! { <Player heading left/> }
}

/// Returns `true` if a linked run of the lesson `owner` belongs on another incident's page than `slug`'s.
///
/// Older links have the run on the index, which can't decode it and forwards them all to the same page.
fn is_other_incident(owner: &str, slug: &str) -> bool {
    // The link is untrusted, and `owner` becomes part of a path.
    let is_slug = !owner.is_empty() && owner.chars().all(|c| c.is_ascii_lowercase() || c == '-');
    is_slug && owner != slug && find_lesson(owner).is_none()
}
