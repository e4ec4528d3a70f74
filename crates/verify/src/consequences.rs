//! Checks that a playground responds to faults soon enough for the learner to connect cause and effect.

use std::collections::BTreeSet;
use std::mem::discriminant;
use std::sync::Arc;

use faultline_course::Lesson;
use faultline_course::moves::{OpenMove, Spent};
use faultline_course::runs::PrepareError;
use faultline_player::Touch;
use faultline_player::rehearsal::Driver;
use faultline_scene::{Gesture, Scene};

/// The screen time within which a fault has to show.
pub const CONSEQUENCE_SECONDS: u32 = 5;
/// The number of times per second that the stage is observed.
const OBSERVATIONS_PER_SECOND: u32 = 10;
/// The number of targets that are tried for each kind of fault.
const MAX_TARGETS: usize = 12;

/// Returns a gesture for each kind of fault in a playground that shows no consequence within [`CONSEQUENCE_SECONDS`],
/// whichever target it hits.
///
/// A consequence is a difference from an undisturbed run, in the verdict, the figure or another machine. Both runs make
/// the clients' requests first. Some targets may well have none: surviving a follower's crash is the point.
///
/// # Errors
///
/// Fails if the playground can't be played.
pub fn silent_faults(lesson: &Arc<Lesson>, step: usize) -> Result<Vec<Gesture>, PrepareError> {
    let Some(rules) = lesson.steps[step].rules() else { return Ok(vec![]) };
    let start = || {
        let mut driver = Driver::new(lesson, step)?;
        driver.answer(&lesson.steps[step])?;
        for index in 0..rules.requests.len() {
            let moves = rules.legal_moves(driver.timeline.world(), &Spent::default());
            let is_request = |it: &&OpenMove| matches!(it.gesture, Gesture::Request(_, other) if usize::from(other) == index);
            moves.iter().find(is_request).map_or(Ok(()), |request| driver.send(Touch::Use(*request)))?;
        }
        Ok::<_, PrepareError>(driver)
    };
    let mut driver = start()?;
    let mut faults = rules.legal_moves(driver.timeline.world(), &Spent::default());
    faults.retain(|it| {
        use Gesture::{Crash, Cut, Partition, Pause, Reboot};
        matches!(it.gesture, Crash(_) | Reboot(_) | Pause(_) | Cut(..) | Partition)
    });
    let undisturbed = watch(&mut driver)?;
    let mut silent = vec![];
    'kinds: while let Some(&first) = faults.first() {
        let (targets, others): (Vec<_>, _) =
            faults.into_iter().partition(|it| discriminant(&it.gesture) == discriminant(&first.gesture));
        faults = others;
        for fault in targets.into_iter().take(MAX_TARGETS) {
            let mut driver = start()?;
            driver.send(Touch::Use(fault))?;
            if sights(&watch(&mut driver)?, fault.gesture) != sights(&undisturbed, fault.gesture) {
                continue 'kinds;
            }
        }
        silent.push(first.gesture);
    }
    Ok(silent)
}

fn watch(driver: &mut Driver) -> Result<Vec<Scene>, PrepareError> {
    let observe = |_| {
        driver.tick(1_000.0 / f64::from(OBSERVATIONS_PER_SECOND))?;
        Ok(driver.scene())
    };
    (0..CONSEQUENCE_SECONDS * OBSERVATIONS_PER_SECOND).map(observe).collect()
}

/// Returns everything that appears in `scenes`, at whatever time, except on the machine that `fault` hits.
fn sights(scenes: &[Scene], fault: Gesture) -> BTreeSet<String> {
    let mut sights = BTreeSet::new();
    for scene in scenes {
        sights.extend([format!("{:?}", scene.banner), format!("{:?}", scene.figure)]);
        let others = scene.nodes.iter().filter(|node| Some(node.id) != fault.node());
        sights.extend(others.map(|node| format!("{:?}", (node.id, node.face, &node.status, &node.rows))));
    }
    sights
}
