//! Exports the current branch's events as CSV.

use faultline_model::NodeId;
use faultline_model::text::write_csv_row;
use faultline_sim::{Event, EventKind, Timeline, variant_name};

use super::formats::ProgressFn;
use super::yield_to_browser;
use crate::session::CurrentRun;
use crate::ui::*;

/// The column names.
const HEADER: [&str; 10] =
    ["event", "time_us", "what", "node", "kind", "message", "from", "to", "rule", "sentence"];
/// The number of rows to write before yielding to the browser.
const BATCH_ROWS: u32 = 2_000;

/// Returns a CSV table with one row for each event on the current branch that hasn't been forgotten.
pub async fn csv(run: CurrentRun, report: ProgressFn<'_>) -> Result<String, String> {
    let mut out = String::new();
    write_csv_row(&mut out, &HEADER);
    let mut done = untrack(|| run.start());
    loop {
        let write_batch = |timeline: &Timeline| {
            let until = timeline.len().min(done + BATCH_ROWS);
            (done + 1..=until).for_each(|event| write_event(&mut out, timeline, event));
            (until, timeline.len())
        };
        let total;
        (done, total) = untrack(|| run.with_timeline(write_batch)).ok_or(tr!("no run is loaded yet"))?;
        if done >= total {
            return Ok(out);
        }
        if !report(done, total) {
            return Err(tr!("the operation was canceled").to_owned());
        }
        yield_to_browser().await;
    }
}

fn write_event(out: &mut String, timeline: &Timeline, number: u32) {
    let (Some(event), Some(narration)) = (timeline.event(number), timeline.narrate(number)) else {
        return;
    };
    let name = |node: NodeId| timeline.world().cast().name(node).to_owned();
    let (from, to) = endpoints(event);
    write_csv_row(
        out,
        &[
            number.to_string(),
            event.at.0.to_string(),
            variant_name(&event.kind).to_owned(),
            name(event.node),
            event.variant.to_owned(),
            event.msg_id.map(|id| format!("m{}", id.0)).unwrap_or_default(),
            from.map(name).unwrap_or_default(),
            to.map(name).unwrap_or_default(),
            narration.rule,
            narration.text,
        ],
    );
}

/// Returns the sender and receiver of the event's message, if it has one.
fn endpoints(event: &Event) -> (Option<NodeId>, Option<NodeId>) {
    match (event.kind, event.peer) {
        (_, None) => (None, None),
        // These events happen at the receiver.
        (EventKind::Delivered | EventKind::Queued, from) => (from, Some(event.node)),
        (_, to) => (Some(event.node), to),
    }
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::{Action, Scenario};

    use super::*;

    #[test]
    fn writes_one_row_per_event() {
        let scenario = Scenario { protocol: "raft".to_owned(), seed: 42, ..Scenario::default() };
        let world = catalog::build(&scenario).unwrap();
        let mut timeline = Timeline::new(scenario, world);
        while timeline.events().last().is_none_or(|event| event.variant != "RequestVote") {
            timeline.step();
        }
        let number = timeline.len();
        let event = *timeline.event(number).unwrap();
        timeline.act(Action::Crash(NodeId(2))).unwrap();
        let mut out = String::new();
        write_event(&mut out, &timeline, number);
        write_event(&mut out, &timeline, number + 1);
        write_event(&mut out, &timeline, number + 2);
        let lines: Vec<&str> = out.lines().collect();
        let name = |node: NodeId| timeline.world().cast().name(node);
        let prefix = format!(
            "{number},{},delivered,{},RequestVote,m{},{},{},",
            event.at.0,
            name(event.node),
            event.msg_id.unwrap().0,
            name(event.peer.unwrap()),
            name(event.node),
        );
        assert!(lines[0].starts_with(&prefix), "{} does not start with {prefix}", lines[0]);
        assert!(lines[1].contains(",crashed,S3,,,,,,") && lines[1].contains("S3 crashes"), "{}", lines[1]);
        assert_eq!(lines.len(), 2);
    }
}
