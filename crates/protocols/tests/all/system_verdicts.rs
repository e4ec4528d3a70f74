//! The verdicts of the Byzantine, peer-to-peer, transaction and data processing protocols.

use faultline_model::ProtocolDisplay;
use faultline_model::Tone::{self, Bad, Good, Neutral, Warn};
use faultline_protocols::{
    bittorrent, chord, consistent_hashing, frangipani, gfs, mapreduce, nakamoto, optimistic_concurrency,
    oral_messages, pbft, sagas, spark, two_phase_commit,
};
use faultline_sim::system_verdict;

use crate::load_figures::run;

/// Runs the stages one after another, and checks the verdict's tone after each.
#[track_caller]
fn assert_tones<P: ProtocolDisplay>(stages: &[(&str, Tone)]) {
    let mut script = format!("protocol {}\nset latency = constant 10ms", P::METADATA.slug);
    for (lines, tone) in stages {
        script = format!("{script}\n{lines}");
        let verdict = system_verdict(run::<P>(&script).world());
        assert_eq!(verdict.tone, *tone, "“{}” after:\n{script}", verdict.text);
    }
}

#[test]
fn byzantine_protocols_report_agreement() {
    assert_tones::<oral_messages::General>(&[("run 5ms", Neutral), ("run until quiet", Good)]);
    assert_tones::<pbft::Pbft>(&[
        ("set traitors = 0\nrun until quiet", Good),
        ("pause S1", Warn),
        ("pause S2", Bad),
    ]);
}

#[test]
fn peer_to_peer_systems_report_what_can_be_reached() {
    assert_tones::<consistent_hashing::ConsistentHashing>(&[
        ("set replicas = 2\nrun 1ms", Good),
        ("crash A", Warn),
        ("crash B", Bad),
    ]);
    assert_tones::<chord::Chord>(&[
        ("set ring = ten-nodes\nset interval = 0s\nrun 1ms", Good),
        ("crash N32", Warn),
        ("crash N38\ncrash N42", Bad),
    ]);
    assert_tones::<bittorrent::BitTorrent>(&[("run 1ms", Neutral), ("crash Seed", Bad)]);
    assert_tones::<nakamoto::Nakamoto>(&[("run 1ms", Good), ("invoke Attacker attack", Warn)]);
}

#[test]
fn a_peer_that_deletes_the_file_downloads_it_again() {
    run::<bittorrent::BitTorrent>(
        "protocol bittorrent\nrun until peers.done = 4\ninvoke P1 delete\nexpect peers.done = 3\n\
         run until peers.done = 4",
    );
}

#[test]
fn transactions_report_who_is_waiting() {
    assert_tones::<two_phase_commit::TwoPhaseCommit>(&[
        ("invoke C transfer 30 P1 P2\nrun 15ms", Neutral),
        ("crash C", Bad),
        ("run 20ms\nrestart C\nrun until 2 aborted", Good),
    ]);
    assert_tones::<optimistic_concurrency::OptimisticConcurrency>(&[
        ("set think-time = 0s\nset check-writes = off\ninvoke C1 deposit 10 x", Good),
        ("invoke C2 deposit 20 x\nrun until violated serializable", Bad),
    ]);
    assert_tones::<frangipani::Frangipani>(&[
        ("set activity = 0s\nrun 100ms", Good),
        ("invoke W1 write todo/essay=new\nrun 100ms", Neutral),
        ("crash W1", Warn),
    ]);
    assert_tones::<sagas::Sagas>(&[
        ("set interval = 0s\ninvoke Ana order undeliverable\nrun 15ms", Neutral),
        ("run until saga.phase = refund", Warn),
        ("run until saga.phase = canceled", Good),
    ]);
}

#[test]
fn data_systems_report_what_is_lost() {
    assert_tones::<gfs::Gfs>(&[
        ("set missing-replicas = 0\nrun 25ms", Good),
        ("crash S1", Warn),
        ("crash S2\ncrash S3", Bad),
    ]);
    assert_tones::<mapreduce::MapReduce>(&[
        ("run 20ms", Neutral),
        ("crash W1", Warn),
        ("run until job.status = done", Good),
    ]);
    assert_tones::<spark::Spark>(&[
        ("run until job.passes = 2", Good),
        ("crash W2", Warn),
        ("run until job.passes = 4", Good),
    ]);
}
