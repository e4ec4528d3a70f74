//! The cross where a message died. It fades as slowly as the message had traveled.

use faultline_sim::Loss;
use leptos::svg::G;

use super::captions::beside_loss;
use super::geometry::{Geometry, WORDS_FROM};
use super::message::letter;
use super::movement::draw;
use super::passing::{between, width};
use super::words;
use super::{StageContext, StageSignals};
use crate::session::LostMessage;
use crate::ui::*;
use crate::widgets::hue_attr;

/// For how many events a story remembers what was lost, and where there is little room.
const REMEMBERED: u32 = 4;
const SOON_FORGOTTEN: u32 = 1;

/// A message that was lost, where it was lost.
#[component]
pub fn LostMessageMark(stage: StageContext, lost: LostMessage) -> impl IntoView {
    let StageSignals { session, geometry, taken, .. } = *stage;
    let (from, to, place) = (lost.message.from.node, lost.message.to.node, lost.progress);
    let half = width(&stage.on_card(&lost.message)) / 2.0;
    // Where its card was.
    let lane = Memo::new(move |_| {
        let lane = geometry.with(|it| it.lane(from.index(), to.index()));
        if stage.plain.get() { between(lane, half) } else { lane }
    });
    let nobody = lost.loss == Loss::Down;
    let (died, scale, event) = (lost.at.0 as f64, lost.fade_scale(), lost.event);
    // The one that the cursor stands at stays.
    let here = move || session.cursor() == event;
    let remembered = move || {
        if geometry.with_untracked(Geometry::is_narrow) { SOON_FORGOTTEN } else { REMEMBERED }
    };
    let mark = NodeRef::<G>::new();
    let depends = move || {
        here();
        mark.track();
    };
    stage.movement.join(depends, move |time| {
        let age = ((time - died) / scale).max(0.0);
        let left = match stage.plain.get_untracked() {
            // Who is not there hears nothing, and that is to be seen without a mark.
            true if nobody => 0.0,
            true if here() => 1.0,
            // In a story what was lost is in mind for a while, whatever the clock says.
            true if session.snapshot().with_untracked(|moment| moment.cursor) <= event + remembered() => 0.7,
            true => 0.0,
            false if here() => 1.0,
            false => (1.0 - age).max(0.0),
        };
        draw(mark.get(), "opacity", &format!("{left:.2}"));
    });
    let (label, hue) = (words::loss_label(&lost), hue_attr(lost.message.hue));
    let lost = StoredValue::new(lost);
    view! {
        <g
            class="lost-message"
            node_ref=mark
            data-hue=hue
            transform=move || {
                let at = lane.get().at(place);
                format!("translate({:.1} {:.1})", at.x, at.y)
            }
        >
            {move || stage.plain.get().then(|| lost.with_value(|lost| view! {
                <g class="falls">
                    <text class="ml" y="27">{tr!("✕ lost")}</text>
                    {letter(&stage.on_card(&lost.message))}
                </g>
            }))}
            <Show when=move || !stage.plain.get()>
            <path
                class="env"
                d="M -8 -6 H 5 L 11 0 L 5 6 H -8 Z"
                transform=move || format!("rotate({:.1})", lane.get().degrees())
            />
            <path class="lost" d="M -6 -6 L 6 6 M 6 -6 L -6 6"/>
            </Show>
            {move || (here() && !stage.plain.get() && geometry.with(|it| it.radius) >= WORDS_FROM).then(|| {
                let off = taken.with(|taken| {
                    lost.with_value(|lost| geometry.with(|it| beside_loss(it, taken, lost)))
                });
                view! { <text class="ml" x=off.x y=off.y + 4.0>{label.clone()}</text> }
            })}
        </g>
    }
}
