//! Real-world incidents, each reproduced as a protocol run that can be replayed with the fix applied.

use std::rc::Rc;

use faultline_catalog as catalog;

use crate::api;
use crate::lesson::IncidentsPane;
use crate::page_url::PageUrl;
use crate::session::Pane;
use crate::shell::{self, Heading, Player};
use crate::ui::*;

/// Renders the incidents page.
#[component]
pub fn Incidents(url: PageUrl) -> impl IntoView {
    let session = shell::start_session(&url);
    session.set_details(shell::details_were_open());
    api::install(session);
    let heading = Signal::derive(move || Heading {
        title: tr!("Incident replays").to_owned(),
        embed: None,
        sandbox: session
            .metadata()
            .map(|metadata| metadata.slug.to_owned())
            .filter(|slug| catalog::find(slug).is_ok()),
        left_tab_label: tr!("Incidents"),
    });
    let left = Rc::new(|| view! { <IncidentsPane/> });
    view! { <Player heading first=Pane::Lesson left/> }
}
