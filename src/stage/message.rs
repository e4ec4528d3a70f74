//! One message in flight: an envelope with its trail and its label.

use faultline_sim::InFlightMessage;
use leptos::svg::{G, Line};

use super::geometry::{LABELS_FROM, Lane, Point, WORDS_FROM};
use super::handle::Handle;
use super::movement::draw;
use super::passing::{HEIGHT, between, width};
use super::words;
use super::{StageContext, StageSignals};
use crate::checks::use_evidence;
use crate::session::Target;
use crate::ui::*;
use crate::widgets::hue_attr;

/// How long the trail behind an envelope is at most, pixels.
const TRAIL: f64 = 34.0;
/// How large a message is in a stream of them.
pub const DOT: f64 = 5.5;
/// A message that is asked for, and an answer, which is drawn hollow.
const ENVELOPE: &str = "M -8 -6 H 5 L 11 0 L 5 6 H -8 Z";
const ANSWER: &str = "M -9 -6 H 5 L 11 0 L 5 6 H -9 Z M -9 -6 L -3 0 L -9 6";

/// A message on the stage. It is drawn anew when its due time changes; its place follows the drawn
/// time.
#[component]
pub fn MessageMark(stage: StageContext, flight: InFlightMessage) -> impl IntoView {
    let StageSignals { session, geometry, .. } = *stage;
    let (from, to, msg) = (flight.from.node, flight.to.node, flight.msg_id);
    stage.ways.begin(&flight, session.display_time.get_untracked());
    let lane = Memo::new(move |_| geometry.with(|it| it.lane(from.index(), to.index())));
    let small = Memo::new(move |_| geometry.with(|it| it.radius < WORDS_FROM));
    let (mark, trail) = (NodeRef::<G>::new(), NodeRef::<Line>::new());
    // In plain words a message is a card that says what it says, where there are not too many.
    let dots = Memo::new(move |_| stage.streams());
    let letters = Memo::new(move |_| stage.cards.shown());
    let text = words::label_of(&flight);
    let half = width(&text) / 2.0;
    let way = Memo::new(move |_| if stage.plain.get() { between(lane.get(), half) } else { lane.get() });
    travel(stage, &flight, way, mark, trail);
    let course = StoredValue::new(flight.clone());
    let here = move || {
        let time = session.display_time.get_untracked();
        let at = way.get().at(course.with_value(|flight| stage.ways.share(flight, time)));
        let at = Point { y: at.y + stage.cards.aside(msg, time), ..at };
        (at, if letters.get_untracked() { half + 4.0 } else { 18.0 })
    };
    let turn = move || {
        let small = if small.get() { " scale(0.7)" } else { "" };
        format!("rotate({:.1}){small}", lane.get().degrees())
    };
    let lit = Memo::new(move |_| {
        session.highlighted.with(|lit| course.with_value(|flight| is_lit(lit.as_ref(), flight)))
    });
    let chosen = Memo::new(move |_| session.selected.with(|chosen| *chosen == Some(Target::Msg(msg))));
    let evidence = use_evidence();
    let guilty = Memo::new(move |_| !stage.plain.get() && evidence.has_message(msg));
    let (name, hue, reply) =
        (words::message_name(&flight, stage.plain.get_untracked()), hue_attr(flight.hue), flight.reply);
    let name =
        Signal::derive(move || if guilty.get() { tr!("{name}, in a violation") } else { name.clone() });
    view! {
        <g
            class="msg"
            data-hue=hue
            class:reply=reply
            class:highlighted=move || lit.get()
            class:chosen=move || chosen.get()
            class:in-violation=guilty
            node_ref=mark
        >
            <Handle
                stage
                target=Target::Msg(msg)
                name
                place=here
            >
                <g transform=turn>
                    <line class="trail" node_ref=trail x1="-9" x2="-9"/>
                    <Show when=move || !letters.get()>
                        <circle class="reach" r="15"/>
                        {move || shape(dots.get(), reply)}
                    </Show>
                </g>
                {move || letters.get().then(|| letter(&text))}
            </Handle>
            <Show when=move || !letters.get() && !dots.get()>
                <Label stage flight=flight.clone() lit chosen/>
            </Show>
        </g>
    }
}

/// A dot in a stream, else an envelope.
fn shape(dot: bool, reply: bool) -> View {
    match dot {
        true => view! { <circle class="drop" r=DOT/> },
        false => view! { <path class="env" d=if reply { ANSWER } else { ENVELOPE }/> },
    }
}

/// A card with that text, around the place of its message.
pub fn letter(text: &str) -> View {
    let (width, height) = (width(text), HEIGHT);
    view! {
        <g class="letter">
            <rect x=-width / 2.0 y=-height / 2.0 width=width height=height rx="6"/>
            <text y="4.5">{text.to_owned()}</text>
        </g>
    }
}

/// Moves the mark along its lane, its trail behind it.
fn travel(
    stage: StageContext,
    flight: &InFlightMessage,
    lane: Memo<Lane>,
    mark: NodeRef<G>,
    trail: NodeRef<Line>,
) {
    let still = stage.session.reduced_motion;
    let flight = flight.clone();
    let depends = move || {
        lane.track();
        mark.track();
        still.track();
        stage.cards.shown();
    };
    stage.movement.join(depends, move |time| {
        let (lane, share) = (lane.get(), stage.ways.share(&flight, time));
        let at = lane.at(share);
        let y = at.y + stage.cards.aside(flight.msg_id, time);
        draw(mark.get(), "transform", &format!("translate({:.2} {y:.2})", at.x));
        // Without travel the trail tells where the message comes from.
        let come = lane.length() * share;
        let long = if still.get() { come } else { come.min(TRAIL) };
        draw(trail.get(), "x1", &format!("{:.1}", -long.max(9.0)));
    });
}

fn is_lit(lit: Option<&Target>, flight: &InFlightMessage) -> bool {
    match lit {
        Some(Target::Msg(msg)) => *msg == flight.msg_id,
        Some(Target::Kind(kind)) => *kind == flight.kind,
        Some(Target::Epoch(epoch)) => Some(*epoch) == flight.epoch,
        Some(Target::Link(from, to)) => (*from, *to) == (flight.from.node, flight.to.node),
        _ => false,
    }
}

/// What is written at it, where there is room; always while it is pointed at.
#[component]
fn Label(stage: StageContext, flight: InFlightMessage, lit: Memo<bool>, chosen: Memo<bool>) -> impl IntoView {
    let StageSignals { geometry, placed, .. } = *stage;
    let label = words::label_of(&flight);
    let at = Memo::new(move |_| {
        let offset = placed.with(|placed| placed.get(&flight.msg_id).copied().flatten());
        offset.or_else(|| (lit.get() || chosen.get()).then_some(Point { x: 0.0, y: -18.0 }))
    });
    move || {
        let at = at.get()?;
        (geometry.with(|it| it.radius) >= LABELS_FROM).then(|| {
            view! { <text class="ml" aria-hidden="true" x=at.x y=at.y + 4.0>{label.clone()}</text> }
        })
    }
}
