//! The group's accuracy and completeness.

use faultline_model::prelude::*;

use super::{Health, Swim};

pub(super) fn all() -> Vec<Property<Swim>> {
    vec![
        Property::always("accuracy", "No live member is declared faulty", "SWIM §2", |global| {
            let Some((observer, member)) = find_live_member_marked(global, Health::Faulty) else {
                return Ok(());
            };
            let reason = tr!(
                "{member} is up, but {observer} has declared it faulty",
                member = global.name(member),
                observer = global.name(observer)
            );
            violation(reason, &[observer, member])
        })
        .checker(Checker::FailureDetection),
        Property::sometimes("false-suspicion", "A live member is suspected", "SWIM §4.2", |global| {
            match find_live_member_marked(global, Health::Suspect) {
                Some(_) => Ok(()),
                None => violation(tr!("no live member is suspected"), &[]),
            }
        }),
        Property::eventually(
            "detected",
            "Every crash is eventually detected by some member",
            "SWIM §3.1",
            |global| check_detection(global, |members| members.saturating_sub(1)),
        ),
        Property::eventually(
            "completeness",
            "Every crash is eventually detected by every live member",
            "SWIM §2",
            |global| check_detection(global, |_| 0),
        )
        .checker(Checker::FailureDetection),
    ]
}

/// Returns the first `(observer, member)` pair of live nodes in which `observer` sees `member` as `health`.
pub(super) fn find_live_member_marked(
    global: &GlobalState<'_, Swim>,
    health: Health,
) -> Option<(NodeId, NodeId)> {
    global.live_nodes().find_map(|(observer, member)| {
        let marked = member.members.iter().find(|&(&id, state)| state.health == health && global.is_up(id));
        marked.map(|(&id, _)| (observer, id))
    })
}

/// Checks that each crash is unknown to at most `max_unaware(n)` of the `n` live members.
fn check_detection(global: &GlobalState<'_, Swim>, max_unaware: fn(usize) -> usize) -> Verdict {
    let down: Vec<NodeId> = global.cast.iter().map(|(id, _)| id).filter(|&id| !global.is_up(id)).collect();
    let members: Vec<(NodeId, &Swim)> = global.live_nodes().collect();
    for crashed in down {
        let has_detected = |member: &Swim| member.member_state(crashed).health == Health::Faulty;
        let undetected: Vec<NodeId> =
            members.iter().filter(|(_, m)| !has_detected(m)).map(|&(id, _)| id).collect();
        if undetected.len() > max_unaware(members.len()) {
            let reason = tr!(
                "{member} is down, but {count} of {total} members haven't detected it",
                member = global.name(crashed),
                count = undetected.len(),
                total = members.len()
            );
            return violation(reason, &undetected);
        }
    }
    Ok(())
}
