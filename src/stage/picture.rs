//! The drawing itself: what stands on the stage, bottom to top.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_model::SortedSet;
use faultline_sim::InFlightMessage;

use super::bulk::show_dots;
use super::clock::TrueTime;
use super::context::{StageContext, StageSignals};
use super::decor::Backdrop;
use super::geometry::LABELS_FROM;
use super::link::LinkMark;
use super::links::Pair;
use super::lost_message::LostMessageMark;
use super::message::MessageMark;
use super::node::{Covered, NodeMark};
use super::notes::{Elapsed, Notes, Pointers, placed};
use super::partition::{Sketch, boundary};
use super::roving::{follow_message, rove};
use super::ties::Ties;
use crate::session::{LostMessage, Target};
use crate::ui::*;
use crate::widgets::{LazyPane, deferred};

/// With more nodes than this the links between them are drawn fainter.
const MANY: usize = 12;
/// How many painted messages have a mark of their own while the run stands still.
const NEXT: usize = 40;
/// How many painted links have a mark of their own.
const OWN: usize = 80;

chunk! { figures: fn show_edge(stage: StageContext) -> LazyPane { Rc::new(move || view! { <Edge stage/> }) } }
chunk! { extras: fn show_sketch(stage: StageContext) -> LazyPane { Rc::new(move || view! { <Sketch stage/> }) } }

/// The drawing.
#[component]
pub fn Picture(stage: StageContext) -> impl IntoView {
    let StageSignals { session, geometry, viewport, bulk, players, .. } = *stage;
    let nodes = Memo::new(move |_| match bulk.get().nodes {
        true => vec![],
        false => session.view().nodes.iter().map(|node| node.node).collect::<Vec<_>>(),
    });
    let links = Memo::new(move |_| links(stage));
    let lost_messages = Memo::new(move |_| {
        let plain = stage.plain.get();
        let shows = |lost: &LostMessage| {
            !plain || session.config.with(|staging| staging.labels.is_visible(&lost.message))
        };
        session.snapshot().with(|moment| {
            moment.lost_messages.iter().filter(|lost| shows(lost)).cloned().collect::<Vec<_>>()
        })
    });
    let notes = placed(stage);
    let many = move || players.with(|players| players.len() > MANY);
    let tiny = move || geometry.with(|geometry| geometry.radius < LABELS_FROM);
    let frame = move || {
        let (corner, (width, height)) = (viewport.corner(), viewport.field());
        format!("{:.1} {:.1} {:.0} {:.0}", corner.x, corner.y, width.max(240.0), height.max(200.0))
    };
    view! {
        <svg class="picture" class:many=many class:tiny=tiny class:plain=stage.plain viewBox=frame role="group" aria-label=tr!("The system") on:keydown=move |event| rove(stage, &event)>
            <Backdrop geometry/>
            {deferred(move || show_edge(stage))}
            <g class="links">
                <For each=move || links.get() key=|pair| (pair.a, pair.b) let(pair)>
                    <LinkMark stage a=pair.a b=pair.b/>
                </For>
            </g>
            <Ties stage/>
            <Pointers placed=notes/>
            <Show when=move || bulk.get().nodes>
                {deferred(move || show_dots(stage))}
            </Show>
            // A card with words on it would hide a node that it passes, and what stands beneath one would hide the card.
            <Show when=move || stage.covers()>
                <For each=move || nodes.get() key=|node| *node let(node)>
                    <Covered stage node/>
                </For>
                <Messages stage/>
            </Show>
            <g class="nodes">
                <For each=move || nodes.get() key=|node| *node let(node)>
                    <NodeMark stage node/>
                </For>
            </g>
            <g class="lost-messages" aria-hidden="true">
                <For each=move || lost_messages.get() key=|lost| (lost.event, lost.message.msg_id, lost.message.kind.clone()) let(lost)>
                    <LostMessageMark stage lost/>
                </For>
            </g>
            <Show when=move || !stage.covers()><Messages stage/></Show>
            <Notes stage placed=notes/>
            <Elapsed stage/>
            <TrueTime stage/>
            {deferred(move || show_sketch(stage))}
        </svg>
    }
}

/// The messages on their way.
#[component]
fn Messages(stage: StageContext) -> impl IntoView {
    let flights = Memo::new(move |before: Option<&Vec<InFlightMessage>>| {
        follow_message(before.map_or(&[], Vec::as_slice));
        flights(stage)
    });
    view! {
        <g class="messages">
            <For each=move || flights.get() key=|flight| (flight.msg_id, flight.due) let(flight)>
                <MessageMark stage flight/>
            </For>
        </g>
    }
}

/// Where the network is split.
#[component]
fn Edge(stage: StageContext) -> impl IntoView {
    let StageSignals { geometry, players, grouping, .. } = *stage;
    let edge = Memo::new(move |_| {
        grouping.with(|grouping| {
            let grouping = grouping.as_ref()?;
            players.with(|players| geometry.with(|geometry| boundary(grouping, players, geometry)))
        })
    });
    move || {
        edge.get().map(|edge| {
            view! {
                <g class="partition" aria-hidden="true">
                    <path d=edge.path/>
                    <Show when=move || !stage.plain.get()>
                        <text x=edge.name.x y=edge.name.y text-anchor=edge.anchor>{tr!("partition")}</text>
                    </Show>
                </g>
            }
        })
    }
}

/// The messages that have a mark of their own: all of them, or of a painted crowd the one that is
/// chosen and, while the run stands still, those that arrive next.
fn flights(stage: StageContext) -> Vec<InFlightMessage> {
    let StageSignals { session, bulk, .. } = *stage;
    let crowd = bulk.get().messages;
    session.snapshot().with(|moment| {
        if !crowd {
            let mut all = moment.view.in_flight.clone();
            // What begins with the same words lies under what was sent before, so that both beginnings are seen.
            if stage.plain.get() {
                all.reverse();
            }
            return all;
        }
        let chosen = session.selected.get();
        let next: SortedSet<_> = match session.playing.get() {
            true => SortedSet::new(),
            false => moment.view.next.iter().filter_map(|next| next.msg_id).take(NEXT).collect(),
        };
        let own = |flight: &&InFlightMessage| {
            next.contains(&flight.msg_id) || chosen == Some(Target::Msg(flight.msg_id))
        };
        moment.view.in_flight.iter().filter(own).cloned().collect()
    })
}

/// The links that have a mark of their own: all of them, or of a painted crowd those of the node or
/// link that is chosen.
fn links(stage: StageContext) -> Vec<Pair> {
    let pairs = stage.links.with(|links| links.pairs());
    if !stage.bulk.get().links {
        return pairs;
    }
    let chosen = stage.session.selected.get();
    let own = |pair: &Pair| match chosen {
        Some(Target::Node(node)) => pair.a == node || pair.b == node,
        Some(Target::Link(from, to)) => (pair.a, pair.b) == (from.min(to), from.max(to)),
        _ => false,
    };
    pairs.into_iter().filter(own).take(OWN).collect()
}
