//! Cards of messages that meet step aside, so that both can be read. Pure but for [`Cards`].

use faultline_model::MsgId;
use faultline_sim::InFlightMessage;

use super::geometry::{Geometry, Lane, Point};
use super::labels::text_width;
use super::way::Ways;
use super::words;
use crate::session::Session;
use crate::ui::*;

/// With more messages than this their cards would cover each other: they are envelopes.
const MAX_CARDS: usize = 9;
/// How high a card is, and how far the middles of two lie apart that stand one above the other, pixels.
pub const HEIGHT: f64 = 25.0;
const APART: f64 = HEIGHT + 3.0;
/// They begin to step aside when there is less than this between them.
const SOON: f64 = 26.0;
/// Two whose heights differ by more than this keep their order.
const ORDERED: f64 = 3.0;
/// Where there is no room for it between two nodes a card passes above them, unless it is this far below their middle.
const UNDER: f64 = 8.0;
/// How often all pairs are looked at: a card that gives way to one may meet the next.
const ROUNDS: usize = 12;

/// A card at its place on its own way.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Card {
    at: Point,
    /// Half its width.
    half: f64,
}

/// The way of a message's card.
#[derive(Clone, Debug, PartialEq)]
struct Course {
    flight: InFlightMessage,
    way: Lane,
    half: f64,
}

/// The cards of all messages on a stage; none where messages are envelopes.
#[derive(Clone, Copy)]
pub struct Cards {
    courses: Memo<Vec<Course>>,
    geometry: Memo<Geometry>,
    ways: Ways,
}

/// How wide the card with that text is.
pub fn width(text: &str) -> f64 {
    text_width(text) + 16.0
}

impl Cards {
    /// The cards on the stage of a session that is seen in plain words.
    pub fn on(session: Session, plain: Memo<bool>, geometry: Memo<Geometry>, ways: Ways) -> Cards {
        let course = |flight: &InFlightMessage, geometry: &Geometry| {
            let lane = geometry.lane(flight.from.node.index(), flight.to.node.index());
            let half = width(&words::label_of(flight)) / 2.0;
            Course { flight: flight.clone(), way: between(lane, half), half }
        };
        // In a stream they are dots.
        let streams = move || session.config.with(|staging| staging.labels.is_streaming());
        let courses = Memo::new(move |_| {
            session.snapshot().with(|moment| match moment.view.in_flight.len() {
                count if count > MAX_CARDS || !plain.get() || streams() => vec![],
                _ => geometry
                    .with(|it| moment.view.in_flight.iter().map(|flight| course(flight, it)).collect()),
            })
        });
        Cards { courses, geometry, ways }
    }

    /// Whether messages are cards; subscribes.
    pub fn shown(self) -> bool {
        self.courses.with(|courses| !courses.is_empty())
    }

    /// How far the card of a message is off its way at `time`, pixels down; subscribes to who else is there.
    pub fn aside(self, msg: MsgId, time: f64) -> f64 {
        self.courses.with(|courses| {
            let Some(mine) = courses.iter().position(|course| course.flight.msg_id == msg) else {
                return 0.0;
            };
            let card = |course: &Course| Card {
                at: course.way.at(self.ways.share(&course.flight, time)),
                half: course.half,
            };
            let cards: Vec<Card> = courses.iter().map(card).collect();
            self.geometry.with(|it| stepped_aside(&cards, &it.places, it.radius))[mine]
        })
    }
}

/// The way of a card of that half width, which lies between the nodes.
pub fn between(lane: Lane, half: f64) -> Lane {
    lane.inset(half - 9.0)
}

/// How far each card steps up or down, clear of the others and of nodes of that radius. It is a steady function of
/// where they are: nobody jumps.
fn stepped_aside(cards: &[Card], nodes: &[Point], radius: f64) -> Vec<f64> {
    let mut off = vec![0.0; cards.len()];
    for _ in 0..ROUNDS {
        for (card, off) in cards.iter().zip(&mut off) {
            for node in nodes {
                let out = ((card.at.x - node.x).abs() - card.half).max(0.0);
                if out < radius {
                    let side = (card.at.y - node.y - UNDER).signum();
                    let near = (2.0 * (radius - out) / radius).min(1.0);
                    let clear = (radius + HEIGHT / 2.0) * near;
                    *off += (clear - (card.at.y + *off - node.y) * side).max(0.0) * side;
                }
            }
        }
        for a in 0..cards.len() {
            for b in a + 1..cards.len() {
                let between = (cards[b].at.x - cards[a].at.x).abs() - cards[a].half - cards[b].half;
                let near = (1.0 - between / SOON).clamp(0.0, 1.0);
                // Of two at one height the later one gives way downwards.
                let order = cards[b].at.y - cards[a].at.y + 0.5;
                let below = cards[b].at.y + off[b] - cards[a].at.y - off[a];
                let missing = APART * near - below * order.signum();
                if missing > 0.0 {
                    let step = missing / 2.0 * order.signum() * (order.abs() / ORDERED).clamp(0.3, 1.0);
                    off[a] -= step;
                    off[b] += step;
                }
            }
        }
    }
    off
}

#[cfg(test)]
mod tests {
    use super::*;

    fn card(x: f64, y: f64) -> Card {
        Card { at: Point { x, y }, half: 40.0 }
    }

    fn overlaps(cards: &[Card]) -> usize {
        let off = stepped_aside(cards, &[], 0.0);
        let pairs = (0..cards.len()).flat_map(|a| (a + 1..cards.len()).map(move |b| (a, b)));
        let covers = |&(a, b): &(usize, usize)| {
            let beside = (cards[a].at.x - cards[b].at.x).abs() >= cards[a].half + cards[b].half;
            let above = (cards[a].at.y + off[a] - cards[b].at.y - off[b]).abs() >= HEIGHT - 1.0;
            !beside && !above
        };
        pairs.filter(covers).count()
    }

    #[test]
    fn cards_that_meet_can_both_be_read() {
        let alone = stepped_aside(&[card(0.0, 0.0), card(200.0, 0.0)], &[], 0.0);
        assert_eq!(alone, [0.0, 0.0], "who is alone keeps its way");
        assert_eq!(overlaps(&[card(0.0, 0.0), card(30.0, 0.0)]), 0, "one behind the other");
        assert_eq!(overlaps(&[card(0.0, 5.0), card(0.0, -5.0)]), 0, "there and back");
        assert_eq!(overlaps(&[card(0.0, 0.0), card(50.0, 0.0), card(100.0, 0.0)]), 0, "three on a line");
        assert_eq!(overlaps(&[card(0.0, 0.0), card(0.0, 10.0), card(10.0, 20.0), card(20.0, 60.0)]), 0);
    }

    #[test]
    fn between_two_who_stand_close_a_card_passes_above_them() {
        let nodes = [Point { x: -60.0, y: 0.0 }, Point { x: 60.0, y: 0.0 }];
        for x in [-10.0, 0.0, 10.0] {
            let off = stepped_aside(&[card(x, 5.0)], &nodes, 33.0)[0];
            let highest = |dx: f64| (33.0_f64.powi(2) - dx * dx).sqrt();
            assert!(5.0 + off + HEIGHT / 2.0 <= -highest(30.0) + 1.0, "{off} at {x}");
        }
        assert_eq!(stepped_aside(&[card(0.0, 60.0)], &nodes, 33.0), [0.0], "below them it has its room");
    }

    #[test]
    fn who_passes_moves_steadily() {
        let nodes = [Point { x: -120.0, y: 0.0 }, Point { x: 120.0, y: 0.0 }];
        let at = |x: f64| stepped_aside(&[card(x, 5.0), card(-x, -5.0), card(0.0, 40.0)], &nodes, 33.0)[0];
        let steps = (-43..43).map(|x| (at(f64::from(x) + 1.0) - at(f64::from(x))).abs());
        assert!(steps.fold(0.0, f64::max) < 4.0, "pixels aside for one ahead");
    }
}
