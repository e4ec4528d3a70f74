//! Tests that a stage asks only for the chunks of what is on it.

use faultline_chunk::chunks_used_by;
use faultline_model::NodeId;
use faultline_scene::{Feature, Gesture, Gremlin, Handle, Scene, Travel};

use crate::{fixtures, phone};

/// Returns the chunks that a changed pair of machines uses, apart from its layout.
fn chunks_after(change: impl FnOnce(&mut Scene)) -> Vec<&'static str> {
    let (staging, mut scene) = fixtures::pair();
    change(&mut scene);
    let used = chunks_used_by(|| _ = staging.still(&scene, phone()));
    assert_eq!(used[0], Feature::Patterns.chunk());
    used[1..].iter().map(|chunk| chunk.name()).collect()
}

#[test]
fn a_plain_stage_needs_only_its_layout() {
    assert!(chunks_after(|_| {}).is_empty());
}

#[test]
fn each_feature_needs_only_its_own_chunk() {
    let only = |feature: Feature| [feature.chunk().name()];
    let crash = Handle::new(Gesture::Crash(NodeId(0)));
    assert_eq!(chunks_after(|it| it.handles.push(crash)), only(Feature::Moves));
    assert_eq!(chunks_after(|it| it.messages[0].travel = Travel::Waiting(50)), only(Feature::Moves));
    assert_eq!(chunks_after(|it| it.links[0].cut = [true; 2]), only(Feature::Partitions));
    assert_eq!(chunks_after(|it| it.gremlin = Some(Gremlin::default())), only(Feature::Gremlin));
}
