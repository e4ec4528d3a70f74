//! Tests of how crashes and dropped messages appear on the stage.

use faultline_lab::{build, inspect};
use faultline_sim::{Action, Timeline};

use super::{S1, config};

fn timeline(source: &str) -> Timeline {
    let peek = "export function peek(node, msg) { node.reply(msg, { type: 'peek_ok', value: null }) }";
    let mut scenario = config(&format!("{source}\n{peek}")).scenario(2, 1);
    scenario.overrides.extend([("disk".to_owned(), "5ms".to_owned())]);
    let world = build(&scenario).unwrap();
    Timeline::new(scenario, world)
}

fn read(timeline: &mut Timeline) {
    timeline.act(Action::Invoke(S1, "read".to_owned())).unwrap();
}

#[test]
fn crashed_node_shows_what_it_lost_and_what_reached_the_disk() {
    let source = "export function init(node) { node.state = { term: 0, votes: new Set() } }
        export function read(node) { node.persist({ term: ++node.state.term }) }";
    let cells_after = |completed_writes: usize, pending_writes: usize, crash: Action| -> Vec<String> {
        let mut timeline = timeline(source);
        for _ in 0..completed_writes {
            read(&mut timeline);
            timeline.step();
        }
        (0..pending_writes).for_each(|_| read(&mut timeline));
        timeline.act(crash).unwrap();
        let mut view = timeline.view();
        inspect::show_crashes(timeline.world(), timeline.events(), &mut view);
        let cells = &view.nodes[0].cells;
        for cell in cells {
            assert_eq!(cell.drawing.cards().iter().any(|card| card.struck_out), cell.label.ends_with("lost"));
        }
        cells.iter().map(|cell| format!("{}: {}", cell.label, cell.text)).collect()
    };
    assert_eq!(cells_after(0, 1, Action::Crash(S1)), ["term lost: 1", "on disk: nothing"]);
    assert_eq!(cells_after(1, 0, Action::Crash(S1)), ["term on disk: 1"]);
    assert_eq!(cells_after(1, 1, Action::Crash(S1)), ["term lost: 2", "term on disk: 1"]);
    assert_eq!(cells_after(1, 1, Action::Kill(S1)), ["term on disk: 2"]);
}

#[test]
fn drop_is_outstanding_until_a_retry_arrives() {
    let source = "export function read(node) { node.send('K', { type: 'gossip' }) }
        export function gossip() {}";
    let mut timeline = timeline(source);
    read(&mut timeline);
    timeline.act(Action::Drop(timeline.view().in_flight[0].msg_id)).unwrap();
    read(&mut timeline);
    timeline.step();
    let drops = [4, 3, 2, 1].map(|cursor| {
        timeline.seek(cursor);
        inspect::outstanding_drops(&timeline)
    });
    assert_eq!(drops, [vec![], vec![2], vec![2], vec![]]);
}
