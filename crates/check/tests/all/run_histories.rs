//! Tests converting simulated runs to histories and checking them.

use faultline_check::history::{History, HistoryErrorKind, Outcome};
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::sessions::{Guarantee, SessionChecker, WriteOrder};
use faultline_check::spec::{Model, Output};
use faultline_model::{NodeId, Time};
use faultline_protocols::last_writer_wins::LastWriterWins;
use faultline_protocols::raft::Raft;
use faultline_sim::{Action, AnyWorld, Operation, World, run_to};

fn raft(clients: &str) -> World<Raft> {
    World::with(3, 7, &[("clients", clients)])
}

fn last_writer_wins() -> World<LastWriterWins> {
    World::with(2, 7, &[])
}

fn holds(history: &History, consistency: Consistency) -> bool {
    let mut check = OrderChecker::new(
        history.clone(),
        Model::CasRegister,
        consistency,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    )
    .unwrap();
    matches!(check.finish(), OrderVerdict::Holds { .. })
}

#[test]
fn raft_is_linearizable_across_crashes() {
    let mut world = raft("3");
    let ops = ["write x=1", "read x", "cas x 1 2", "read x", "write x=3", "cas x 9 4", "write y=5", "read y"];
    for round in 0..40u64 {
        let client = NodeId(3 + (round % 3) as u16);
        let op = ops[(round * 5 % 8) as usize];
        world.apply(&Action::Invoke(client, op.to_owned())).unwrap();
        if round % 10 == 4 {
            world.apply(&Action::Crash(NodeId((round / 10 % 3) as u16))).unwrap();
        }
        if round % 10 == 8 {
            let node = NodeId((round / 10 % 3) as u16);
            world.apply(&Action::Restart(node, faultline_sim::Disk::Kept)).unwrap();
        }
        run_to(&mut world, Time(1_000_000 + round * 80_000));
    }
    run_to(&mut world, Time(10_000_000));
    let history = History::from_run(&world.history()).unwrap();
    let count_results = |predicate: fn(&Output) -> bool| {
        history.operations().iter().filter_map(|op| op.result()).filter(|r| predicate(r)).count()
    };
    assert!(count_results(|output| matches!(output, Output::Value(Some(_)))) > 3, "{history:?}");
    assert!(
        count_results(|output| *output == Output::Mismatch) > 0
            && count_results(|output| *output == Output::Done) > 10
    );
    assert!(holds(&history, Consistency::Linearizable) && holds(&history, Consistency::Sequential));
}

#[test]
fn stale_read_is_sequentially_consistent_but_not_linearizable() {
    let mut world = last_writer_wins();
    let [writer, reader] = [NodeId(2), NodeId(3)];
    world.apply(&Action::Cut(NodeId(0), NodeId(1))).unwrap();
    world.apply(&Action::Invoke(writer, "write x=red".to_owned())).unwrap();
    run_to(&mut world, Time(1_000_000));
    world.apply(&Action::Invoke(reader, "read x".to_owned())).unwrap();
    run_to(&mut world, Time(2_000_000));
    let history = History::from_run(&world.history()).unwrap();
    assert_eq!(
        history.operations()[1].result(),
        Some(&Output::Value(None)),
        "the read should miss the write"
    );
    assert!(!holds(&history, Consistency::Linearizable) && holds(&history, Consistency::Sequential));
    let sessions = SessionChecker::new(&history, WriteOrder::RealTime).unwrap();
    assert_eq!(sessions.find_violation(Guarantee::ReadYourWrites), None, "the reader has written nothing");
}

fn operation(process: &str, call: &str, result: Option<&str>, invoked: u64, returned: u64) -> Operation {
    Operation {
        process: process.to_owned(),
        call: call.to_owned(),
        result: result.map(str::to_owned),
        failed: false,
        invoked: Time(invoked),
        invoked_event: 0,
        returned: result.map(|_| Time(returned)),
        returned_event: result.map(|_| 0),
    }
}

#[test]
fn maps_protocol_results_to_outcomes() {
    let run = [
        operation("C1", "write x=1", Some("ok"), 0, 10),
        operation("C1", "cas x 2 3", Some("failed"), 11, 12),
        operation("C2", "write x=9", Some("not leader"), 11, 12),
        operation("C1", "read x", Some("nil"), 13, 14),
        operation("C2", "write x=4", None, 15, 0),
    ];
    let history = History::from_run(&run).unwrap();
    let outcomes: Vec<&Outcome> = history.operations().iter().map(|operation| &operation.outcome).collect();
    assert_eq!(outcomes[0], &Outcome::Returned(Output::Done));
    assert_eq!(outcomes[1], &Outcome::Returned(Output::Mismatch));
    assert_eq!(outcomes[2], &Outcome::Failed);
    assert_eq!(outcomes[3], &Outcome::Returned(Output::Value(None)));
    assert_eq!(outcomes[4], &Outcome::Unknown);
    assert!(!holds(&history, Consistency::Linearizable), "the read misses a completed write");
}

#[test]
fn operations_sharing_an_instant_are_concurrent() {
    let read = |invoked| operation("C2", "read x", Some("nil"), invoked, 20);
    let run = |invoked| {
        History::from_run(&[operation("C1", "write x=1", Some("ok"), 0, 10), read(invoked)]).unwrap()
    };
    assert!(holds(&run(10), Consistency::Linearizable) && !holds(&run(11), Consistency::Linearizable));
}

#[test]
fn rejects_invalid_runs() {
    let error_for = |call: &str| History::from_run(&[operation("C1", call, None, 0, 0)]).unwrap_err().kind;
    assert_eq!(error_for("write x=nil"), HistoryErrorKind::Reserved("nil".to_owned()));
    assert!(error_for("send hello").to_string().contains("`write x=1`"));
    assert_eq!(History::from_run(&[]).unwrap_err().kind, HistoryErrorKind::Empty);
}
