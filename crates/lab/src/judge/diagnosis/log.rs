//! The rules of Raft's log (Ongaro and Ousterhout, USENIX ATC 2014, §5.3 and §5.4).

use faultline_i18n::tr;
use faultline_model::NodeId;
use faultline_sim::EventKind;
use serde_json::Value as Json;

use super::call::Call;
use super::history::Round;
use super::log_layout::Layout;
use super::{Cause, History, election, quorum, restart};
use crate::display::excerpt;
use crate::judge::narrator::{join, quote};
use crate::trace::AccessKind;

/// An entry, with what was true when a leader created it.
struct Entry<'a> {
    json: Json,
    position: usize,
    /// The entry that it followed.
    previous: Json,
    creator: &'a Call,
    term: Option<Round>,
    /// The first call that applies or acknowledges it, and the index that the call gives it.
    commit: Option<(&'a Call, u64)>,
}

/// Every node's log throughout a run.
pub(super) struct Logs<'a> {
    history: &'a History,
    layout: Layout,
    entries: Vec<Entry<'a>>,
    /// The log before and after each call.
    logs: Vec<(Vec<Json>, Vec<Json>)>,
}

impl<'a> Logs<'a> {
    /// Returns `None` if no field looks like a log.
    pub fn new(history: &'a History) -> Option<Logs<'a>> {
        let layout = history.calls.iter().find_map(Layout::infer)?;
        let logs: Vec<_> =
            history.calls.iter().map(|call| (layout.read(&call.before), layout.read(&call.after))).collect();
        let mut entries: Vec<Entry<'a>> = vec![];
        for (call, (before, after)) in history.calls.iter().zip(&logs) {
            for (position, json) in after.iter().enumerate().skip(before.len()) {
                let is_new =
                    call.kind == EventKind::Invoked || entries.iter().all(|entry| entry.json != *json);
                if is_new && !json.is_null() && call.kind != EventKind::Restarted {
                    let (json, previous, term) =
                        (json.clone(), previous(after, position), history.own_round(call));
                    entries.push(Entry { json, position, previous, creator: call, term, commit: None });
                }
            }
            for (event, _) in call.results("apply") {
                let is_applied = |entry: &&mut Entry<'_>| {
                    entry.creator.input.get("value") == event.get("value")
                        && after.get(entry.position) == Some(&entry.json)
                };
                if let Some(entry) = entries.iter_mut().find(is_applied) {
                    entry.commit.get_or_insert((call, event["index"].as_u64()?));
                }
            }
        }
        Some(Logs { history, layout, entries, logs })
    }

    /// Returns the cause if `call` breaks a rule.
    pub fn check(&self, call: &Call) -> Option<Cause> {
        let mut committed =
            self.entries.iter().filter(|it| it.commit.is_some_and(|(by, _)| by.index == call.index));
        self.lost_entry(call)
            .or_else(|| self.mismatch(call))
            .or_else(|| self.outdated_candidate(call))
            .or_else(|| committed.find_map(|entry| self.early_commit(call, entry)))
    }

    /// Says how far the value that `request` appends gets, in a run in which its client is never answered.
    pub fn stalled(&self, request: &Call) -> Option<Cause> {
        let entry = self.entries.iter().find(|entry| entry.creator.index == request.index)?;
        let (history, node, shown) = (self.history, request.name(), show(&entry.json));
        let later = || history.calls[request.index..].iter();
        let holders = self.holders(entry, history.calls.last()?);
        let names = join(holders.iter().map(|&it| history.name(it).to_owned()).collect());
        let detail = tr!("The entry reaches {names}.");
        let is_applied =
            |call: &&Call| call.results("apply").any(|(event, _)| event["value"] == request.input["value"]);
        if let Some(call) = later().filter(|it| it.node == request.node).find(is_applied) {
            let headline = tr!("{node} applies {shown}, but never answers the client");
            return Some(Cause::new(call, call.results("apply").last()?.1, headline, detail));
        }
        if history.is_majority(holders.len()) {
            let is_acknowledgment = |it: &&Call| {
                history.is_answer(it) && history.sender(it).is_some_and(|it| self.holds(it, entry))
            };
            let call = later().filter(|it| it.node == request.node).find(is_acknowledgment)?;
            return Some(Cause::new(
                call,
                None,
                tr!("{node} never commits {shown}, although a majority has it"),
                detail,
            ));
        }
        let is_offer = |it: &&Call| it.sender.is_some() && self.layout.carries(&it.input, &entry.json);
        let call = later().filter(|it| !holders.contains(&it.node)).find(is_offer)?;
        Some(Cause::new(
            call,
            None,
            tr!("{node} receives {shown}, but never stores it", node = call.name()),
            detail,
        ))
    }

    fn after(&self, call: &Call) -> &[Json] {
        &self.logs[call.index].1
    }

    fn entry(&self, json: &Json) -> Option<&Entry<'a>> {
        self.entries.iter().find(|entry| entry.json == *json)
    }

    fn holds(&self, call: &Call, entry: &Entry<'_>) -> bool {
        self.after(call).get(entry.position) == Some(&entry.json)
    }

    /// Returns the nodes that have had `entry` at any time up to `call`.
    fn holders(&self, entry: &Entry<'_>, call: &Call) -> Vec<NodeId> {
        let calls = self.history.calls[..=call.index].iter().filter(|it| self.holds(it, entry));
        calls.map(|it| it.node).collect::<std::collections::BTreeSet<_>>().into_iter().collect()
    }

    /// Describes how `call` changes the log, and returns the line that does it.
    fn change(&self, call: &Call) -> (String, Option<u32>) {
        let (old, new) = &self.logs[call.index];
        let text = tr!("The log changes from `{old}` to `{new}`.", old = show_log(old), new = show_log(new));
        let write = call.write_until(|state| self.layout.read(state) != *old);
        // If the handler assigns a whole new log, the line that built it from the old one says more.
        let builder = write
            .as_ref()
            .filter(|it| it.target == self.layout.path())
            .and_then(|_| call.line_consulting(self.layout.path()));
        (text, builder.or_else(|| write?.line()))
    }

    /// Checks that an entry that gets committed is removed only in favor of a leader's, and only before that.
    fn lost_entry(&self, call: &Call) -> Option<Cause> {
        let (entry, (committer, _)) = self.entries.iter().find_map(|entry| {
            let had_it = self.logs[call.index].0.get(entry.position) == Some(&entry.json);
            Some((entry, entry.commit.filter(|_| had_it && !self.holds(call, entry))?))
        })?;
        let (node, shown, is_committed) = (call.name(), show(&entry.json), committer.index < call.index);
        let commit =
            tr!("{node} commits {shown} in step {step}.", node = committer.name(), step = committer.step);
        if call.kind == EventKind::Restarted {
            let writer = self.history.up_to(call).skip(1).take_while(|it| self.holds(it, entry)).last()?;
            // A leader may send an entry before writing it, as long as it doesn't count its own copy.
            let is_counted = is_committed || entry.creator.node != call.node;
            return restart::explain_loss(self.history, writer, call, self.layout.path(), &commit)
                .filter(|_| is_counted);
        }
        let rival = self.history.sender(call).and_then(|leader| self.after(leader).get(entry.position));
        let is_conflict = self.history.sender(call).is_some_and(|leader| {
            self.after(leader).iter().zip(&self.logs[call.index].0).any(|(theirs, own)| theirs != own)
        });
        if is_conflict && !is_committed {
            return None;
        }
        let ((change, line), kind) = (self.change(call), call.handler());
        let headline = match rival {
            Some(rival) if *rival != entry.json => {
                tr!("{node} overwrites the committed entry {shown} with {rival}", rival = show(rival))
            }
            _ if self.entries.iter().any(|it| self.layout.carries(&call.input, &it.json)) => {
                tr!("{node} erases {shown}, although nothing in the `{kind}` message conflicts with it")
            }
            _ => tr!("{node} erases {shown} because the `{kind}` message has no entries"),
        };
        let cause = Cause::new(call, line, headline, format!("{change} {commit}"));
        quorum::stale_request(self.history, call).filter(|_| is_conflict).or(Some(cause))
    }

    /// Checks the Log Matching Property: an entry always follows the one that it followed in its leader's log.
    fn mismatch(&self, call: &Call) -> Option<Cause> {
        let (before, after) = Some(&self.logs[call.index]).filter(|(before, after)| before != after)?;
        let (position, entry) = after.iter().enumerate().find_map(|(position, json)| {
            let fits = |it: &Entry<'_>| it.json == *json && it.previous == previous(after, position);
            Some((position, self.entry(json).filter(|_| !self.entries.iter().any(fits))?))
        })?;
        let (node, shown, found) = (call.name(), show(&entry.json), show(&previous(after, position)));
        let headline = if before.get(position) == Some(&entry.json) {
            tr!("{node} replaces a conflicting entry, but keeps {shown} after it")
        } else if position == entry.position {
            tr!("{node} appends {shown} after {found}, which isn’t in the leader’s log")
        } else {
            tr!("{node} stores {shown} at the wrong index")
        };
        let (change, line) = self.change(call);
        let origin = tr!(
            "When {leader} created {shown} in step {step}, its log was `{log}`.",
            leader = entry.creator.name(),
            step = entry.creator.step,
            log = show_log(self.after(entry.creator))
        );
        Some(Cause::new(call, line, headline, format!("{change} {origin}")))
    }

    /// Checks the election restriction: a candidate's log is at least as up to date as its voter's.
    fn outdated_candidate(&self, call: &Call) -> Option<Cause> {
        let request = self.history.sender(call)?;
        election::vote(self.history, call).filter(|vote| vote.candidate == request.node)?;
        let end = |call| {
            let log = self.after(call);
            (log.last().and_then(|json| self.entry(json)?.term.clone()), log.len())
        };
        let (own, theirs, node, candidate) = (end(call), end(request), call.name(), request.name());
        let headline = match theirs.0 == own.0 || theirs.0.is_none() {
            _ if theirs >= own => return None,
            true => tr!("{node} votes for {candidate}, whose log is shorter than its own"),
            false => tr!("{node} votes for {candidate}, whose log ends in an older term than its own"),
        };
        let detail = tr!(
            "{node} has `{own}`, and {candidate} has `{theirs}`.",
            own = show_log(self.after(call)),
            theirs = show_log(self.after(request))
        );
        Some(Cause::new(call, call.line_consulting(self.layout.path()), headline, detail))
    }

    /// Checks that an entry is committed only once a majority has it, or a later entry, from the leader's own term.
    fn early_commit(&self, call: &Call, entry: &Entry<'_>) -> Option<Cause> {
        let (history, node, shown) = (self.history, call.name(), show(&entry.json));
        let holders = self.holders(entry, call);
        if !history.is_majority(holders.len()) {
            return self.minority_commit(call, entry, &holders);
        }
        let term = history.own_round(call).filter(|_| history.is_answer(call))?;
        let is_covered = self.entries.iter().any(|it| {
            let is_later = it.term.as_ref() >= Some(&term) && it.position >= entry.position;
            is_later && history.is_majority(self.holders(it, call).len())
        });
        if is_covered || holders.len() == history.cluster.peers.len() {
            return None;
        }
        let detail = tr!(
            "{node} leads term {term}, and no entry from that term is on a majority yet, so another leader can still overwrite {shown}."
        );
        let own =
            self.entries.iter().rfind(|it| it.term.as_ref() == Some(&term) && it.creator.index < call.index);
        own.and_then(|own| self.false_acknowledgment(call, own, &detail)).or_else(|| {
            let headline = tr!("{node} commits {shown}, from an earlier term, by counting its copies");
            Some(Cause::new(call, line_committing(call), headline, detail))
        })
    }

    fn minority_commit(&self, call: &Call, entry: &Entry<'_>, holders: &[NodeId]) -> Option<Cause> {
        let (history, node, shown) = (self.history, call.name(), show(&entry.json));
        let detail = tr!(
            "{node} commits {shown} in step {step}, when it’s only in the log of {holders}.",
            step = call.step,
            holders = join(holders.iter().map(|&it| history.name(it).to_owned()).collect())
        );
        let Some(leader) = history.sender(call).filter(|_| !history.is_answer(call)) else {
            return self.false_acknowledgment(call, entry, &detail).or_else(|| {
                let headline = tr!("{node} commits {shown} before a majority has it");
                Some(Cause::new(call, line_committing(call), headline, detail))
            });
        };
        let due = self.after(leader).get(entry.position).and_then(|json| self.entry(json));
        let cause = match due {
            Some(due) if due.json == entry.json => {
                let headline = tr!("{node} applies {shown} before a majority has it");
                Cause::new(call, line_committing(call), headline, detail)
            }
            Some(due) if self.layout.carries(&call.input, &due.json) => self.ignored(call, due, &detail),
            // One such index is the leader's commit index. Another means that the message starts after the entry.
            _ if self.indexes_reaching(call, entry) > 1 => {
                let headline = tr!(
                    "{node} accepts `{kind}`, although its {shown} differs from the leader’s entry",
                    kind = call.input.kind()
                );
                Cause::new(call, call.first_read(self.layout.path()), headline, detail)
            }
            _ => {
                let headline = tr!("{node} applies its own {shown}, which the leader doesn’t have");
                Cause::new(call, line_committing(call), headline, detail)
            }
        };
        Some(cause)
    }

    /// Looks for an answer that made the leader believe that a follower has `entry`, although it doesn't.
    fn false_acknowledgment(&self, call: &Call, entry: &Entry<'_>, detail: &str) -> Option<Cause> {
        let (history, holders) = (self.history, self.holders(entry, call));
        let term = history.own_round(call)?;
        let in_term = history.up_to(call).take_while(|it| history.own_round(it).as_ref() == Some(&term));
        let mut answers = in_term
            .filter(|it| it.input.kind() == call.input.kind() && history.is_answer(it) && it.changes_state());
        answers.find_map(|answer| {
            let follower = history.sender(answer).filter(|it| !holders.contains(&it.node))?;
            quorum::stale_answer(history, answer, &term, detail).or_else(|| {
                if self.indexes_reaching(answer, entry) == 0 {
                    return None;
                }
                if self.layout.carries(&follower.input, &entry.json) {
                    return Some(self.ignored(follower, entry, detail));
                }
                let (node, reply) = (follower.name(), quote(&answer.input));
                let headline = tr!("{node} acknowledges more than the leader has sent, with {reply}");
                Some(Cause::new(follower, history.answer(follower)?.line, headline, detail.to_owned()))
            })
        })
    }

    /// Counts the numbers in `call`'s message, other than terms, that are at least `entry`'s index.
    fn indexes_reaching(&self, call: &Call, entry: &Entry<'_>) -> usize {
        let index = entry.commit.map_or(entry.position as u64 + 1, |(_, index)| index);
        let history = self.history;
        // An answer may repeat its request's term under any name.
        let is_echo = |name: &str| {
            let mut alike = history.calls.iter().filter(|it| it.input.kind() == call.input.kind());
            history.is_answer(call) && alike.all(|it| it.input.get(name).map(Round::new) == history.round(it))
        };
        let is_term =
            |name: &str| name.to_lowercase().contains(&history.round_field.to_lowercase()) || is_echo(name);
        let fields = call.input.as_object().into_iter().flatten();
        fields.filter(|(name, value)| !is_term(name) && value.as_u64() >= Some(index)).count()
    }

    fn ignored(&self, call: &Call, entry: &Entry<'_>, detail: &str) -> Cause {
        let (node, shown, log) = (call.name(), show(&entry.json), show_log(self.after(call)));
        let detail = tr!("Its log is `{log}` afterward. {detail}");
        Cause::new(
            call,
            call.line_consulting(self.layout.path()),
            tr!("{node} acknowledges {shown} without storing it"),
            detail,
        )
    }
}

fn previous(log: &[Json], position: usize) -> Json {
    position.checked_sub(1).map_or(Json::Null, |position| log[position].clone())
}

fn show_log(log: &[Json]) -> String {
    excerpt(&log.into())
}

fn show(entry: &Json) -> String {
    format!("`{}`", excerpt(entry))
}

/// Returns the line that advances the commit index, or the one that calls the function which does that and applies.
fn line_committing(call: &Call) -> Option<u32> {
    let accesses = call.accesses();
    let emit =
        accesses.iter().position(|access| access.kind == AccessKind::Effect && access.target == ["emit"])?;
    // The leader's indexes for its followers are one level further down.
    let writes = accesses[..emit].iter().filter(|access| access.kind == AccessKind::Write);
    let write = writes.min_by_key(|access| access.target.len())?;
    let callers = write.stack.get(1..)?;
    callers.first().filter(|_| accesses[emit].stack.get(1..) == Some(callers)).copied().or(write.line())
}
