//! What happened to others: each incident is a run of the real protocol, and a switch plays it mended.

use std::rc::Rc;

use faultline_catalogue as catalogue;

use crate::address::Address;
use crate::api;
use crate::lesson::IncidentsPane;
use crate::session::Pane;
use crate::shell::{self, Heading, Player};
use crate::ui::*;

/// The page of the incidents.
#[component]
pub fn Incidents(address: Address) -> impl IntoView {
    let session = shell::begin(&address);
    session.set_details(shell::details_were_open());
    api::install(session);
    let heading = Signal::derive(move || Heading {
        kick: "Incidents".to_owned(),
        title: "Incidents, played".to_owned(),
        embed: None,
        free_play: session
            .about()
            .map(|about| about.slug.to_owned())
            .filter(|slug| catalogue::find(slug).is_ok()),
        left: "Incidents",
    });
    let left = Rc::new(|| view! { <IncidentsPane/> });
    view! { <Player heading first=Pane::Lesson left lesson=true/> }
}
