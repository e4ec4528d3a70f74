//! The verdict: what became of the latest page.

use faultline_model::{format, prelude::*};

use super::properties::page_loads;
use super::{LIKES, RequestChain, Ret};
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, RequestChain>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let browser = global.cast.node_with_role("browser");
    let user = global.name(browser);
    let has_token =
        |&id: &NodeId| matches!((global.node)(id).0, RequestChain::Eavesdropper { token: Some(_), .. });
    if let Some(id) = global.cast.of_role("eavesdropper").find(has_token) {
        return Some(SystemVerdict::new(Tone::Bad, tr!("An eavesdropper has {user}’s login token"), &[id]));
    }
    let needed = ["gateway", "user service", "photo service"].map(|role| global.cast.node_with_role(role));
    if let Some(&id) = needed.iter().find(|&&id| !conditions.is_running(id)) {
        return Some(SystemVerdict::new(
            Tone::Bad,
            tr!("{node} has stopped, so pages can’t load", node = global.name(id)),
            &[id],
        ));
    }
    // A batching database or a busy server can still answer, although nothing is in flight.
    let is_idle = global.is_quiescent
        && global.params.administrators == 1
        && global.params.parse_time == Duration::ZERO
        && global.nodes().all(|(id, ..)| conditions.backlog(id) == 0);
    if is_idle && page_loads(global).next_back().is_some_and(|record| record.returned.is_none()) {
        return Some(SystemVerdict::new(
            Tone::Bad,
            tr!("{user} is waiting for a page that will never come"),
            &[browser],
        ));
    }
    let finished =
        page_loads(global).rev().find_map(|record| Some((record.invoked, record.returned.as_ref()?)));
    let Some((invoked, (result, returned))) = finished else {
        return Some(SystemVerdict::new(Tone::Neutral, tr!("No page has loaded yet"), &[]));
    };
    let elapsed = returned.since(invoked);
    let time = format::brief_duration(elapsed.0);
    Some(match result {
        Ret::Likes(LIKES) if elapsed <= global.params.objective => {
            all_clear(global, tr!("{user}’s last page loaded in {time}"))
        }
        Ret::Likes(LIKES) => SystemVerdict::new(
            Tone::Warn,
            tr!("{user}’s last page took {time}, which is too slow"),
            &[browser],
        ),
        Ret::Likes(likes) => SystemVerdict::new(
            Tone::Bad,
            tr!("{user} sees {likes} likes instead of {expected}", expected = LIKES),
            &[browser],
        ),
        _ => SystemVerdict::new(Tone::Bad, tr!("{user} got an error instead of the page"), &[browser]),
    })
}
