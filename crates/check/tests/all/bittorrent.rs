//! Model-checks BitTorrent's hash check against a peer that uploads fake pieces.

use faultline_check::Bounds;
use faultline_protocols::bittorrent::BitTorrent;
use faultline_sim::{Action, AnyWorld, World};

use crate::support::{expect_safe, expect_violation, world};

/// Connects two idle peers, makes the first a liar, and tells both to download a file of one piece.
fn swarm_with_liar(verify_hashes: &str) -> World<BitTorrent> {
    let knobs = [
        ("verify-hashes", verify_hashes),
        ("pieces", "1"),
        ("autostart", "off"),
        ("seed-upload", "unlimited"),
        ("peer-upload", "unlimited"),
        ("peer-download", "unlimited"),
    ];
    let mut world: World<BitTorrent> = world(2, &knobs);
    while !world.view().in_flight.is_empty() {
        world.step();
    }
    let [liar, victim] = ["P1", "P2"].map(|name| world.cast().find(name).expect("a peer"));
    world.apply(&Action::MakeByzantine(liar, "forge-pieces".to_owned())).expect("a known behavior");
    for peer in [liar, victim] {
        world.apply(&Action::Invoke(peer, "start".to_owned())).expect("a valid operation");
    }
    world
}

fn bounds(faults: u8) -> Bounds {
    Bounds { timeouts: 0, drops: faults, duplicates: faults, depth: 60, ..Bounds::default() }
}

#[test]
fn unverified_pieces_can_be_forged() {
    assert_eq!(expect_violation(&swarm_with_liar("off"), "piece-integrity", bounds(0)).steps, 6);
}

#[test]
fn hashes_stop_forged_pieces() {
    expect_safe(&swarm_with_liar("on"), None, bounds(1));
}
