//! The mistakes that the judge must name in the wrong solutions to the consensus exercises.

use faultline_lab::judge::Failure;

/// The name of a wrong solution, part of its headline, and part of the line to blame.
type Case = (&'static str, &'static str, &'static str);

const LEADER_ELECTION: &[Case] = &[
    ("counts-old-votes", "counts `vote` for `term: ", "votes.add(src)"),
    ("forgets-vote", "loses `votedFor` in a restart", "votedFor = candidate"),
    ("leader-stays", "doesn’t step down", "votedFor: null"),
    ("no-heartbeats", "leads, but sends", "type: 'heartbeat'"),
    ("votes-before-saving", "` is on disk", "node.send(src"),
];

const PAXOS: &[Case] = &[
    ("accepts-without-promising", "obeys `accept`", "state.accepted ="),
    ("breaks-promise", "obeys `accept`", "state.accepted ="),
    ("counts-duplicate-accepts", "counts the same `accept_ok`", "accepts.push"),
    ("counts-duplicate-promises", "counts the same `promise`", "promises.push"),
    ("counts-old-accepts", "counts `accept_ok` for", "accepts.add"),
    ("counts-old-promises", "ballot", "promises[src] ="),
    ("first-value", "although the highest ballot", "return accepted[0]"),
    ("forgets-accepted", "loses `accepted` in a restart", "state.accepted ="),
    ("forgets-promise", "loses `promised` in a restart", "state.promised ="),
    ("keeps-first-ballot", "doesn’t record that", "type: 'accept_ok'"),
    ("own-value", "although the highest ballot", "pickValue("),
    ("picks-twice", "proposes both", "promises[src] ="),
    ("reuses-ballot", "loses `ballot` in a restart", "state.ballot ="),
];

const REPLICATED_LOG: &[Case] = &[
    ("acknowledges-whole-log", "acknowledges more than the leader has sent", "type: 'replicated'"),
    ("always-truncates", "erases `{term: ", "log.slice(0, prevIndex)"),
    ("checks-first-entry", "without storing it", "isKnown(entries[0], 0)"),
    ("commits-past-batch", "which the leader doesn’t have", "s.commit = Math.max("),
    ("counts-old-acknowledgments", "counts `replicated` for", "state.match[src] ="),
    ("counts-old-votes", "counts `vote` for", "votes.add(src)"),
    ("figure-8", "from an earlier term, by counting its copies", "if (canCommit("),
    ("forgets-vote", "loses `votedFor` in a restart", "votedFor = msg.src"),
    ("heartbeat-truncates", "has no entries", "log.slice(0, prevIndex)"),
    ("leader-forgets-entry", "loses `log` in a restart", "log.push("),
    ("longest-log", "ends in an older term", "lastIndex >= log.length"),
    ("never-truncates", "but keeps `{term: ", "log.slice(0, prevIndex)"),
    ("no-consistency-check", "the leader’s", "log"),
    ("saves-when-length-changes", "loses `log` in a restart", "state.log = log"),
    ("uses-old-replies", "counts `result` for", "s.match[msg.src] ="),
];

/// Checks the headline, the step and the line of a wrong solution's failure, if it's listed above.
pub fn check(slug: &str, name: &str, source: &str, failure: &Failure) {
    let cases = match slug {
        "leader-election" => LEADER_ELECTION,
        "paxos" => PAXOS,
        "replicated-log" => REPLICATED_LOG,
        _ => return assert_eq!((failure.cause, &failure.headline), (None, &failure.evidence), "{name}"),
    };
    let Some((_, headline, code)) = cases.iter().find(|case| case.0 == name) else { return };
    let line = source.lines().nth(failure.line.unwrap() as usize - 1).unwrap();
    assert!(
        failure.headline.contains(headline) && line.contains(code),
        "{name}: {}\n{line}",
        failure.headline
    );
    assert_eq!(failure.steps[failure.cause.unwrap()].line, failure.line, "{name}");
    assert!(failure.conclusion.contains(&failure.evidence), "{name}");
}
