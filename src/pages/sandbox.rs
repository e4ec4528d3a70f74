//! Free play: a protocol with all its knobs, and every fault.

mod knobs;

use std::rc::Rc;

use faultline_catalogue::{self as catalogue, ProtocolInfo};
use faultline_lessons::Layout;
use faultline_model::{Kind, NodeId};
use faultline_sim::Scenario;

use crate::address::Address;
use crate::api;
use crate::exchange::use_exchange;
use crate::session::{Pane, Part, Session, Tone, Trouble};
use crate::shell::{self, Heading, Player};
use crate::ui::*;
use crate::widgets::{LazyPane, PaneFuture, lazy_from};
use knobs::Knobs;

/// The sandbox of a protocol.
#[component]
pub fn Sandbox(address: Address) -> impl IntoView {
    let slug = address.page.slug();
    if let Err(error) = catalogue::find(&slug) {
        return view! { <Unknown why=error.to_string()/> };
    }
    let session = shell::begin(&address);
    api::install(session);
    let fetch = move || -> PaneFuture {
        let slug = slug.clone();
        Box::pin(async move {
            session.fetch(&slug).await.map_err(|Trouble(why)| why)?;
            let info = catalogue::describe(&slug).map_err(|error| error.to_string())?;
            let room: LazyPane = Rc::new(move || play(session, info.clone()));
            Ok(room)
        })
    };
    lazy_from("The protocol", fetch)
}

/// Begins free play with a protocol that has been fetched: as the address has it, or from its own beginning.
pub fn start(session: Session, info: &ProtocolInfo) {
    let slug = info.slug.to_owned();
    let scenario = Scenario { protocol: slug, lesson: None, nodes: info.nodes as u16, seed: 42, set: vec![] };
    if let Err(Trouble(why)) = session.begin(scenario) {
        session.notify(Tone::Warning, why);
    }
    if session.limits.with_value(|limits| limits.close(Part::Faults)) {
        session.staging.update(|staging| *staging = staging.clone().untouchable());
    }
    arrange(session);
    use_exchange().ready(move || arrange(session));
}

/// The player of a protocol that has been fetched.
fn play(session: Session, info: ProtocolInfo) -> View {
    start(session, &info);
    let heading = Heading {
        kick: "Free play".to_owned(),
        title: info.name.to_owned(),
        embed: Some(format!("free/{}", info.slug)),
        free_play: None,
        left: "Knobs",
    };
    let info = StoredValue::new(info);
    let left = Rc::new(move || view! { <Knobs info=info.get_value()/> });
    view! { <Player heading=Signal::stored(heading) first=Pane::Stage left/> }
}

#[component]
fn Unknown(why: String) -> impl IntoView {
    view! {
        <main class="fault">
            <h1>"There is nothing to play with here"</h1>
            <p>{why}"."</p>
            <ul>
                {catalogue::protocols()
                    .iter()
                    .map(|entry| view! {
                        <li><a href=format!("sandbox/{}/", entry.slug)>{entry.name}</a></li>
                    })
                    .collect_view()}
            </ul>
        </main>
    }
}

/// Two servers stand side by side, more on a ring; tiers, of which none talks to its own, stand behind each other.
fn arrange(session: Session) {
    let (servers, tiers) = untrack(|| {
        let servers: Vec<NodeId> = session.cast().of_kind(Kind::Server).collect();
        let tiers = session.look(|timeline| {
            let world = timeline.world();
            let role = |node: &NodeId| world.cast().role(*node);
            let pairs = servers.iter().flat_map(|one| servers.iter().map(move |other| (one, other)));
            let (equals, others): (Vec<_>, Vec<_>) =
                pairs.filter(|(one, other)| one != other).partition(|(one, other)| role(one) == role(other));
            (!others.is_empty() || world.cast().len() > servers.len())
                && !equals.iter().any(|(one, other)| world.linked(**one, **other))
        });
        (servers.len(), tiers.unwrap_or_default())
    });
    let layout = match servers {
        0..=2 => Layout::Pair,
        _ if tiers => Layout::Tiers(vec![]),
        _ => Layout::Ring,
    };
    session.staging.update(|staging| staging.layout = layout);
}
