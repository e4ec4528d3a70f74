//! Checks a failure detector's suspicions against the actual crashes.
//!
//! The properties come from Chandra and Toueg, *Unreliable Failure Detectors for Reliable Distributed
//! Systems*, JACM 1996, §2. *Strong completeness* requires that every crashed process is eventually suspected
//! permanently by every correct process. *Strong accuracy* requires that no process is suspected before it
//! crashes. Runs are finite, so "eventually" is replaced with a deadline.

use faultline_model::{Duration, NodeId, Time};
use serde::Serialize;

/// A change in a node's status or in its suspicions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum DetectorEvent {
    /// The node crashed or left.
    Down(NodeId),
    /// The node restarted.
    Up(NodeId),
    /// The first node started suspecting the second.
    Suspects(NodeId, NodeId),
    /// The first node stopped suspecting the second.
    Trusts(NodeId, NodeId),
}

/// A violation of accuracy or completeness.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Mistake {
    /// Accuracy violation: the first node suspected the second at this time, although it was up.
    FalseSuspicion(NodeId, NodeId, Time),
    /// Completeness violation: the second node was down, but the first, although up, didn't suspect it by
    /// this deadline.
    MissedCrash(NodeId, NodeId, Time),
}

/// Returns all mistakes made up to `end`, in chronological order. `events` must be sorted by time.
///
/// A crash counts as missed if an observer that has been up long enough to notice doesn't suspect the crashed
/// node after `detection_time`.
pub fn find_mistakes(
    node_count: usize,
    events: &[(Time, DetectorEvent)],
    end: Time,
    detection_time: Duration,
) -> Vec<Mistake> {
    let mut mistakes = vec![];
    let mut missed = vec![];
    let mut down_since: Vec<Option<Time>> = vec![None; node_count];
    let mut up_since = vec![Time::ZERO; node_count];
    let mut suspects = vec![vec![false; node_count]; node_count];
    let mut checked = vec![vec![false; node_count]; node_count];
    let events_then_end = events.iter().copied().map(Some).chain([None]);
    for event in events_then_end {
        let now = event.map_or(end, |(time, _)| time.min(end));
        for target in 0..node_count {
            let Some(deadline) =
                down_since[target].map(|since| Time(since.0.saturating_add(detection_time.0)))
            else {
                continue;
            };
            for observer in (0..node_count).filter(|&node| node != target && deadline <= now) {
                let could_detect = down_since[observer].is_none()
                    && up_since[observer].0.saturating_add(detection_time.0) <= deadline.0;
                if could_detect && !suspects[observer][target] && !checked[observer][target] {
                    missed.push(Mistake::MissedCrash(
                        NodeId(observer as u16),
                        NodeId(target as u16),
                        deadline,
                    ));
                }
                checked[observer][target] = true;
            }
        }
        match event.map(|(_, event)| event) {
            Some(DetectorEvent::Down(node)) => {
                down_since[node.index()] = Some(now);
                // A crashed node forgets its suspicions.
                suspects[node.index()].fill(false);
                checked.iter_mut().for_each(|row| row[node.index()] = false);
            }
            Some(DetectorEvent::Up(node)) => {
                down_since[node.index()] = None;
                up_since[node.index()] = now;
            }
            Some(DetectorEvent::Suspects(observer, target)) => {
                suspects[observer.index()][target.index()] = true;
                if down_since[target.index()].is_none() {
                    mistakes.push(Mistake::FalseSuspicion(observer, target, now));
                }
            }
            Some(DetectorEvent::Trusts(observer, target)) => {
                suspects[observer.index()][target.index()] = false
            }
            None => {}
        }
    }
    let time_of = |mistake: &Mistake| match *mistake {
        Mistake::FalseSuspicion(_, _, time) | Mistake::MissedCrash(_, _, time) => time,
    };
    mistakes.extend(missed);
    mistakes.sort_by_key(time_of);
    mistakes
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);
    const C: NodeId = NodeId(2);

    fn check(events: &[(u64, DetectorEvent)]) -> Vec<Mistake> {
        let events: Vec<(Time, DetectorEvent)> =
            events.iter().map(|&(time, event)| (Time(time), event)).collect();
        find_mistakes(3, &events, Time(100), Duration(20))
    }

    #[test]
    fn accepts_timely_detection() {
        let events = [
            (30, DetectorEvent::Down(C)),
            (40, DetectorEvent::Suspects(A, C)),
            (49, DetectorEvent::Suspects(B, C)),
        ];
        assert_eq!(check(&events), []);
    }

    #[test]
    fn reports_false_suspicion() {
        assert_eq!(check(&[(30, DetectorEvent::Suspects(A, C))]), [Mistake::FalseSuspicion(A, C, Time(30))]);
        // Suspecting a node that has already restarted is also a mistake.
        let events =
            [(10, DetectorEvent::Down(C)), (15, DetectorEvent::Up(C)), (18, DetectorEvent::Suspects(B, C))];
        assert_eq!(check(&events), [Mistake::FalseSuspicion(B, C, Time(18))]);
    }

    #[test]
    fn reports_crash_missed_by_live_observer() {
        let events = [(30, DetectorEvent::Down(C)), (40, DetectorEvent::Suspects(A, C))];
        assert_eq!(check(&events), [Mistake::MissedCrash(B, C, Time(50))]);
        // A withdraws its suspicion and so misses the crash. B is excused because it crashes too.
        let withdrawn = [
            (30, DetectorEvent::Down(C)),
            (35, DetectorEvent::Suspects(A, C)),
            (45, DetectorEvent::Trusts(A, C)),
        ];
        let events = [&withdrawn[..], &[(46, DetectorEvent::Down(B))]].concat();
        assert_eq!(
            check(&events),
            [Mistake::MissedCrash(A, C, Time(50)), Mistake::MissedCrash(A, B, Time(66))]
        );
    }

    #[test]
    fn brief_outage_may_go_undetected() {
        assert_eq!(check(&[(30, DetectorEvent::Down(C)), (45, DetectorEvent::Up(C))]), []);
    }
}
