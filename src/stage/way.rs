//! How far messages have come. One that is made late goes on from where it is, only more slowly.

use faultline_model::{MsgId, SortedMap, Time};
use faultline_sim::InFlightMessage;

use crate::session::progress;
use crate::ui::*;

/// A message on its way, since it was last made late.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Leg {
    sent_at: Time,
    due: Time,
    /// When it began, and how far the message had come by then.
    from: (f64, f64),
}

impl Leg {
    fn share(&self, time: f64) -> f64 {
        let (since, gone) = self.from;
        let takes = (self.due.0 as f64 - since).max(1.0);
        gone + (1.0 - gone) * ((time - since) / takes).clamp(0.0, 1.0)
    }

    /// That of a message which is drawn from `now` on, after `last`: from where it is if it has been made late, else
    /// from its sender, once it has left.
    fn next(last: Option<Leg>, flight: &InFlightMessage, now: f64) -> Leg {
        let is_late =
            |last: &Leg| last.sent_at == flight.sent_at && last.due <= flight.due && last.from.0 <= now;
        let left = flight.queued_until.unwrap_or(flight.sent_at).0 as f64;
        let from = last.filter(is_late).map_or((left, 0.0), |last| (now, last.share(now)));
        Leg { sent_at: flight.sent_at, due: flight.due, from }
    }
}

/// The ways of all messages that are drawn as elements.
#[derive(Clone, Copy)]
pub struct Ways(StoredValue<SortedMap<MsgId, Leg>>);

impl Ways {
    pub fn new() -> Ways {
        Ways(StoredValue::new(SortedMap::new()))
    }

    /// A message is drawn from now on; anew when its due time has changed.
    pub fn begin(self, flight: &InFlightMessage, now: f64) {
        self.0.update_value(|legs| {
            let leg = Leg::next(legs.get(&flight.msg_id).copied(), flight, now);
            legs.retain(|_, leg| leg.due.0 as f64 >= now);
            legs.insert(flight.msg_id, leg);
        });
    }

    /// How far a message has come at `time`, from 0 at its sender to 1 at its receiver.
    pub fn share(self, flight: &InFlightMessage, time: f64) -> f64 {
        let leg = self.0.with_value(|legs| legs.get(&flight.msg_id).copied());
        let leg = leg.filter(|leg| leg.due == flight.due && leg.from.0 <= time);
        // Whoever goes back in time sees it where it was by its due time alone.
        leg.filter(|_| !flight.held && !flight.will_be_lost)
            .map_or_else(|| progress(flight, time), |leg| leg.share(time))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_made_late_goes_on_from_where_it_is() {
        let sent = Leg { sent_at: Time(0), due: Time(100), from: (0.0, 0.0) };
        let leg = Leg { due: Time(250), from: (50.0, sent.share(50.0)), ..sent };
        assert_eq!([50.0, 150.0, 250.0].map(|time| leg.share(time)), [0.5, 0.75, 1.0]);
    }

    #[test]
    fn a_late_message_that_is_drawn_anew_stays_where_it_is() {
        let scenario = faultline_sim::Scenario { protocol: "raft".into(), ..Default::default() };
        let mut world = faultline_catalog::build(&scenario).unwrap();
        world.step();
        let flight = InFlightMessage { sent_at: Time(0), due: Time(250), ..world.view().in_flight.remove(0) };
        let late = Leg { sent_at: Time(0), due: Time(250), from: (50.0, 0.5) };
        assert_eq!(Leg::next(Some(late), &flight, 150.0).share(150.0), 0.75);
    }
}
