//! The failure detector's metrics. Its behavior is covered by golden scripts.

use faultline_protocols::failure_detector::FailureDetector;

use crate::load_figures::run;

#[test]
fn a_suspicion_counts_as_a_false_alarm_once_a_heartbeat_disproves_it() {
    let false_alarms = |script: &str| {
        let timeline = run::<FailureDetector>(&format!("protocol failure-detector\n{script}"));
        timeline.measurements().filter(|sample| sample.series == "false alarms").count()
    };
    assert_eq!(false_alarms("crash LAN\nrun 10s"), 0);
    assert_eq!(false_alarms("cut LAN->M\nrun 10s\nheal all\nrun 10s"), 1);
}
