//! The dots that travel along the wires. There are far too many requests to draw, so the number of dots grows with the
//! fourth root of a call's measured rate, and their colors are in proportion to its retries.

use std::fmt::Write;

use faultline_system::live::{CallRates, InjectionKind, MachineState, Snapshot};

use crate::layout::Layout;

/// The speed of a dot, in pixels per second.
const SPEED: f64 = 110.0;
/// The most dots that enter a wire in a second, at which they touch.
const MAX_DOT_RATE: f64 = 11.0;

/// The meaning of a dot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dot {
    /// A first attempt.
    Request,
    /// A retry or a hedged request.
    Retry,
}

#[derive(Clone, Debug, Default)]
struct Lane {
    /// The fraction of the next dot that has accumulated, and likewise of the next retry.
    credit: [f64; 2],
    /// Each dot, and the distance that it has traveled.
    dots: Vec<(Dot, f64)>,
}

/// The dots on every wire of a layout.
#[derive(Clone, Debug, Default)]
pub struct Traffic {
    lanes: Vec<Lane>,
}

/// Returns the dots per second for a call. Retries multiply them as they multiply the load.
fn dot_rate(CallRates { first, repeated, .. }: CallRates) -> f64 {
    let plain = first.min(0.8 * first.sqrt().sqrt()).max(0.1);
    (plain * (first + repeated) / first.max(0.1)).min(MAX_DOT_RATE)
}

impl Lane {
    fn advance(&mut self, rates: CallRates, length: f64, seconds: f64) {
        self.dots.iter_mut().for_each(|(_, distance)| *distance += SPEED * seconds);
        self.dots.retain(|(_, distance)| *distance < length);
        let attempts = rates.first + rates.repeated;
        if attempts == 0.0 {
            return;
        }
        let [sent, retried] = &mut self.credit;
        *sent += dot_rate(rates) * seconds;
        let take = |credit: &mut f64| {
            let is_due = *credit >= 1.0;
            *credit = credit.fract();
            is_due
        };
        if take(sent) {
            *retried += rates.repeated / attempts;
            self.dots.push((if take(retried) { Dot::Retry } else { Dot::Request }, 0.0));
        }
    }
}

impl Traffic {
    /// Moves the dots on by some seconds of screen time.
    pub fn advance(&mut self, layout: &Layout, snapshot: &Snapshot, seconds: f64) {
        self.lanes.resize(layout.wires.len(), Lane::default());
        for (lane, wire) in self.lanes.iter_mut().zip(&layout.wires) {
            let is_down = |machine: &MachineState| machine.faults.contains(&InjectionKind::Crash);
            let caller = snapshot.components.get(&wire.caller);
            // The rates are a few seconds old, but a crash stops the calls at once.
            let running = caller.filter(|it| it.machines.is_empty() || !it.machines.iter().all(is_down));
            let rates = running.and_then(|caller| caller.calls.get(wire.index));
            lane.advance(rates.copied().unwrap_or_default(), wire.length(), seconds);
        }
    }

    /// Returns SVG path data with a line of no length for each dot of one kind.
    pub fn path(&self, layout: &Layout, kind: Dot) -> String {
        let mut path = String::new();
        for (lane, wire) in self.lanes.iter().zip(&layout.wires) {
            for &(_, distance) in lane.dots.iter().filter(|(other, _)| *other == kind) {
                let _ = write!(path, "M{}h0", wire.at(distance));
            }
        }
        path
    }
}
