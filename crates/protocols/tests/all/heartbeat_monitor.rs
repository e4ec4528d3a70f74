//! Simulation tests for the heartbeat monitor.

use faultline_model::{NodeId, Time};
use faultline_protocols::heartbeat_monitor::HeartbeatMonitor;
use faultline_sim::Tree;

use crate::golden;

/// Returns the monitor's state at the given time in a golden script.
fn monitor_state(name: &str, time: Time) -> Tree {
    let script = golden::script::<HeartbeatMonitor>(name);
    let mut timeline = golden::timeline::<HeartbeatMonitor>(&script);
    script.run(&mut timeline).unwrap_or_else(|failure| panic!("{failure}"));
    while timeline.world().now() > time && timeline.step_back() {}
    timeline.world().node_state(NodeId(0)).expect("the monitor should exist")
}

/// The monitor only observes pongs, so different failures of the same server leave it in the same state.
#[test]
fn one_way_partition_looks_like_pause() {
    let time = Time(2_400_000);
    assert_eq!(monitor_state("one-way-partition", time), monitor_state("paused", time));
}
