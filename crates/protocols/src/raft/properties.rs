//! What Raft promises (Raft Fig. 3), what an observer notes for it, and where its values name servers.

use std::hash::Hash;

use faultline_model::{Mark, OpRecord, Renamed, Renaming, StableHasher, renamed, sort, sort_by_key};

use super::*;

type Global<'a> = GlobalState<'a, Raft>;

pub fn all() -> Vec<Property<Raft>> {
    vec![
        Property::always(
            "election-safety",
            "At most one leader is elected in a term",
            "Raft §5.2, Fig. 3",
            election_safety,
        )
        .is("K6")
        .marked(rivals),
        Property::always(
            "log-matching",
            "Logs with an entry of the same index and term are identical up to there",
            "Raft §5.3, Fig. 3",
            log_matching,
        )
        .is("K7"),
        Property::always(
            "leader-completeness",
            "An entry committed in a term is in the logs of the leaders of all later terms",
            "Raft §5.4, Fig. 3",
            leader_completeness,
        )
        .is("K8")
        .marked(incomplete),
        Property::always(
            "state-machine-safety",
            "No two servers apply different entries at one index",
            "Raft §5.4.3, Fig. 3",
            state_machine_safety,
        )
        .is("K9"),
        Property::always(
            "no-stale-read",
            "A read returns no value older than one acknowledged before the read began",
            "Raft §8",
            no_stale_read,
        ),
        Property::eventually(
            "leader-elected",
            "A leader has the latest term, and a majority follows it, so that entries can be committed",
            "Raft §5.2, §5.3",
            leader_elected,
        ),
        Property::sometimes(
            "two-leaders",
            "Two servers believe at once that they lead, in different terms",
            "Raft §5.2, §8",
            two_leaders,
        ),
    ]
}

/// What a server testifies when it is elected in a term, and when it commits entries in one.
pub const LEADS: &str = "leads";
/// See [`LEADS`].
pub const COMMITS: &str = "commits";

fn leads(node: NodeId, number: u64) -> Mark {
    Mark { node, did: LEADS, number }
}

/// When the two leaders of one term came to power.
fn rivals(global: &Global<'_>) -> Vec<Mark> {
    let found = global.witness.rivals;
    found.map_or(vec![], |found| vec![leads(found.first, found.term), leads(found.second, found.term)])
}

/// When an entry was committed, and when a leader came to power that lacks it.
fn incomplete(global: &Global<'_>) -> Vec<Mark> {
    let Some(found) = global.witness.incomplete else { return vec![] };
    let committed = Mark { node: found.committed_by, did: COMMITS, number: found.committed_in };
    vec![committed, leads(found.leader, found.term)]
}

fn servers<'l>(global: &'l Global<'_>) -> impl Iterator<Item = (NodeId, &'l Server)> {
    global.up().filter_map(|(id, node)| match node {
        Raft::Server(server) => Some((id, &**server)),
        Raft::Halted(_) | Raft::Client(_) => None,
    })
}

fn election_safety(global: &Global<'_>) -> Verdict {
    let Some(rivals) = global.witness.rivals else {
        return Ok(());
    };
    let (first, second) = (global.name(rivals.first), global.name(rivals.second));
    broken(
        format!("{first} and {second} were both elected leader in term {}", rivals.term),
        &[rivals.first, rivals.second],
    )
}

/// The first index at which two logs differ although they agree on index and term further on.
fn mismatch(a: &Log, b: &Log) -> Option<(u64, u64)> {
    let last = a.last_index().min(b.last_index());
    let base = a.base_index().max(b.base_index());
    let agreed = (base + 1..=last).rev().find(|&i| a.term(i) == b.term(i))?;
    let differs = (base + 1..=agreed).find(|&i| a.get(i) != b.get(i))?;
    Some((differs, agreed))
}

fn log_matching(global: &Global<'_>) -> Verdict {
    for (a, one) in servers(global) {
        for (b, other) in servers(global).filter(|&(b, _)| b > a) {
            if let Some((index, agreed)) = mismatch(&one.log, &other.log) {
                let (left, right) = (global.name(a), global.name(b));
                let term = one.log.term(agreed).unwrap_or(0);
                let why = if index == agreed {
                    format!("{left} and {right} hold different commands at index {index} of term {term}")
                } else {
                    format!(
                        "{left} and {right} agree at index {agreed} (term {term}) but not at index {index}"
                    )
                };
                return broken(why, &[a, b]);
            }
        }
    }
    Ok(())
}

fn leader_completeness(global: &Global<'_>) -> Verdict {
    let Some(found) = global.witness.incomplete else {
        return Ok(());
    };
    let (leader, by) = (global.name(found.leader), global.name(found.committed_by));
    let why = format!(
        "{leader}, leader of term {}, lacks the entry at index {} that {by} committed in term {}",
        found.term, found.index, found.committed_in
    );
    broken(why, &[found.leader, found.committed_by])
}

fn state_machine_safety(global: &Global<'_>) -> Verdict {
    let Some(clash) = global.witness.clash else {
        return Ok(());
    };
    let (first, second) = (global.name(clash.first), global.name(clash.second));
    broken(
        format!("{second} applied another entry at index {} than {first}, which committed it", clash.index),
        &[clash.first, clash.second],
    )
}

fn leader_elected(global: &Global<'_>) -> Verdict {
    let latest = servers(global).map(|(_, server)| server.current_term).max().unwrap_or(0);
    let leads = |server: &Server| server.role == Role::Leader && server.current_term == latest;
    let Some((leader, office)) = servers(global).find(|(_, server)| leads(server)) else {
        return broken(format!("no server that is up leads term {latest}"), &[]);
    };
    // A leader follows itself.
    let follows = |server: &Server| server.current_term == latest && server.leader == Some(leader);
    let members = office.members.as_ref().map(|members| &members.servers);
    let counts = |id: &NodeId| members.is_none_or(|members| members.contains(id));
    let following = servers(global).filter(|(id, server)| follows(server) && counts(id)).count();
    let all = members.map_or_else(|| global.cast.of_role("server").count(), SortedSet::len);
    if following > all / 2 {
        return Ok(());
    }
    let name = global.name(leader);
    let why = format!(
        "{name} leads term {latest} with {following} of {all} servers, no majority: nothing can be committed"
    );
    broken(why, &[leader])
}

fn two_leaders(global: &Global<'_>) -> Verdict {
    let leaders = || servers(global).filter(|(_, server)| server.role == Role::Leader);
    let differ = leaders().any(|(_, a)| leaders().any(|(_, b)| a.current_term != b.current_term));
    if differ {
        return Ok(());
    }
    let ids: Vec<NodeId> = leaders().map(|(id, _)| id).collect();
    let why = match ids.first() {
        None => "no server believes that it leads".to_owned(),
        Some(&leader) => format!("only {} believes that it leads", global.name(leader)),
    };
    broken(why, &ids)
}

type Record = OpRecord<Raft>;

#[derive(Default)]
struct Writes<'a> {
    /// By when each value had been written for certain; never, if a write of it may still be under way.
    since: SortedMap<&'a str, u32>,
    /// The acknowledged ones in the order in which they ended; of each the one that began last so far.
    ended: Vec<(u32, &'a Record)>,
}

fn written(op: &Op) -> Option<(&Word, &Word)> {
    match op {
        Op::Write(register, value) | Op::Cas(register, _, value) => Some((register, value)),
        _ => None,
    }
}

/// Asked only where reads do not go through the log. By value: of equal values any write that fits counts.
fn no_stale_read(global: &Global<'_>) -> Verdict {
    if global.params.reads == Reads::Log {
        return Ok(());
    }
    let mut registers: SortedMap<&Word, Writes<'_>> = SortedMap::new();
    for record in global.history.iter() {
        let Some((register, value)) = written(&record.op) else { continue };
        let acknowledged = record.returned.as_ref().is_some_and(|(ret, _)| *ret == Ret::Ok);
        let ended = record.returned_event.filter(|_| acknowledged);
        let writes = registers.entry(register).or_default();
        let since = writes.since.entry(value).or_default();
        *since = (*since).max(ended.unwrap_or(u32::MAX));
        writes.ended.extend(ended.map(|ended| (ended, record)));
    }
    for writes in registers.values_mut() {
        sort_by_key(&mut writes.ended, |&(ended, _)| ended);
        for place in 1..writes.ended.len() {
            let before = writes.ended[place - 1].1;
            if before.invoked_event > writes.ended[place].1.invoked_event {
                writes.ended[place].1 = before;
            }
        }
    }
    let stale = global.history.iter().find_map(|read| missed(read, &registers).map(|write| (read, write)));
    let Some((read, write)) = stale else { return Ok(()) };
    let got = read.returned.as_ref().map_or_else(String::new, |(ret, _)| ret.to_string());
    let (reader, writer) = (global.name(read.client), global.name(write.client));
    let why = format!(
        "{reader}’s `{}` returned {got}, although {writer}’s `{}` had been acknowledged before it began",
        read.op, write.op
    );
    broken(why, &[read.client, write.client])
}

/// The acknowledged write that a read should have seen, or a later one.
fn missed<'a>(read: &Record, registers: &SortedMap<&Word, Writes<'a>>) -> Option<&'a Record> {
    let (Op::Read(register), Some((ret, _))) = (&read.op, &read.returned) else {
        return None;
    };
    let writes = registers.get(register)?;
    let since = match ret {
        Ret::Value(value) => writes.since.get(&**value).copied().unwrap_or(u32::MAX),
        Ret::Nil => 0,
        _ => return None,
    };
    let before = writes.ended.partition_point(|&(ended, _)| ended < read.invoked_event);
    let (_, latest) = writes.ended[..before].last()?;
    (latest.invoked_event > since).then_some(*latest)
}

/// The history of a run as far as the properties of Raft Fig. 3 need it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Witness {
    pub leaders: SortedMap<u64, Reign>,
    /// The first two leaders of one term.
    pub rivals: Option<Rivals>,
    /// The entry that was applied first at each index.
    pub ledger: Log,
    /// By whom and in which term the entries of the ledger were committed, in order of their indices.
    pub commits: Vec<Commit>,
    /// The first entry that was applied where another had been.
    pub clash: Option<Clash>,
    /// The first leader that lacked a committed entry.
    pub incomplete: Option<Incomplete>,
    /// Up to where each node's applied entries have been noted.
    pub applied: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Reign {
    pub leader: NodeId,
    /// Its log when it came to power. It only appends to it while it leads.
    pub log: Log,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Rivals {
    pub term: u64,
    pub first: NodeId,
    pub second: NodeId,
}

/// Entries that were committed together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Commit {
    pub through: u64,
    /// The term **in which** they were committed: that of the leader which committed them, not their own.
    pub term: u64,
    pub leader: NodeId,
}

/// Two nodes applied different entries at one index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Clash {
    pub index: u64,
    /// Who committed the entry that was applied first.
    pub first: NodeId,
    pub second: NodeId,
}

/// A leader lacks an entry that was committed in an earlier term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Incomplete {
    pub index: u64,
    pub committed_in: u64,
    pub committed_by: NodeId,
    pub leader: NodeId,
    pub term: u64,
}

impl Witness {
    pub fn is_news(&self, me: NodeId, server: &Server) -> bool {
        let reign = || self.leaders.get(&server.current_term);
        self.applied.get(me.index()) != Some(&server.last_applied)
            || server.role == Role::Leader && reign().is_none_or(|reign| reign.leader != me)
    }

    pub fn note(&mut self, me: NodeId, server: &Server) {
        if server.role == Role::Leader {
            self.note_leader(me, server);
        }
        if self.applied.len() <= me.index() {
            self.applied.resize(me.index() + 1, 0);
        }
        let noted = self.applied[me.index()];
        if noted == server.last_applied {
            return;
        }
        self.applied[me.index()] = server.last_applied;
        if noted < server.last_applied {
            self.note_applied(me, server, noted + 1);
        }
    }

    fn note_leader(&mut self, me: NodeId, server: &Server) {
        let term = server.current_term;
        match self.leaders.get(&term) {
            Some(reign) if reign.leader == me => {}
            Some(reign) => {
                let rivals = Rivals { term, first: reign.leader, second: me };
                self.rivals.get_or_insert(rivals);
                self.demand_completeness(me, term, &server.log);
            }
            None => {
                self.demand_completeness(me, term, &server.log);
                self.leaders.insert(term, Reign { leader: me, log: server.log.clone() });
            }
        }
    }

    /// "If a log entry is committed in a given term, then that entry will be present in the logs of the
    /// leaders for all higher-numbered terms" (Raft Fig. 3).
    fn demand_completeness(&mut self, leader: NodeId, term: u64, log: &Log) {
        if self.incomplete.is_some() {
            return;
        }
        let mut first = 1;
        for commit in &self.commits {
            if commit.term < term
                && let Some(index) = (first..=commit.through).find(|&i| lacks(log, &self.ledger, i))
            {
                let (committed_in, committed_by) = (commit.term, commit.leader);
                self.incomplete = Some(Incomplete { index, committed_in, committed_by, leader, term });
                return;
            }
            first = commit.through + 1;
        }
    }

    fn note_applied(&mut self, me: NodeId, server: &Server, first: u64) {
        for index in first..=server.last_applied {
            let Some(entry) = server.log.get(index) else {
                continue;
            };
            match self.ledger.get(index) {
                Some(noted) if noted == entry => {}
                Some(_) => {
                    let first = self.committed(index).map_or(me, |commit| commit.leader);
                    self.clash.get_or_insert(Clash { index, first, second: me });
                }
                None if index == self.ledger.last_index() + 1 => self.ledger.push(entry.clone()),
                None => {}
            }
        }
        let known = self.commits.last().map_or(0, |commit| commit.through);
        if self.ledger.last_index() > known {
            let through = self.ledger.last_index();
            self.commits.push(Commit { through, term: server.current_term, leader: me });
        }
        if server.role == Role::Leader {
            self.demand_of_later_leaders(me, server, first);
        }
    }

    /// A leader that does not know that it is deposed commits entries: those who lead later terms
    /// already must have them.
    fn demand_of_later_leaders(&mut self, me: NodeId, server: &Server, first: u64) {
        let committed_in = server.current_term;
        for (&term, reign) in self.leaders.range(committed_in + 1..) {
            let missing = (first..=server.last_applied).find(|&i| lacks(&reign.log, &server.log, i));
            if let Some(index) = missing {
                let leader = reign.leader;
                self.incomplete.get_or_insert(Incomplete {
                    index,
                    committed_in,
                    committed_by: me,
                    leader,
                    term,
                });
                return;
            }
        }
    }

    fn committed(&self, index: u64) -> Option<&Commit> {
        self.commits.get(self.commits.partition_point(|commit| commit.through < index))
    }
}

/// Whether `log` lacks the entry that `other` has at an index. By the Log Matching Property index and
/// term identify an entry.
fn lacks(log: &Log, other: &Log, index: u64) -> bool {
    index > log.base_index() && other.get(index).is_some_and(|e| log.term(index) != Some(e.term))
}

// Where servers are named, for a search that takes interchangeable ones for the same

renamed!(nameless Role, Timer, Ret, Session, Halted, AppendEntriesReply);
renamed!(nameless RequestVote, RequestVoteReply, InstallSnapshotReply, Confirm, TimeoutNow, Departed);
renamed!(struct Request { serial, op });
renamed!(struct Handover { to, ticket, told });
renamed!(struct Members { index, servers, old, learners });
renamed!(struct Ticket { client, serial });
renamed!(struct Read { ticket, register, index, confirmed });
renamed!(struct Entry { term, command });
renamed!(struct Machine { store, sessions });
renamed!(struct Snapshot { last_included_index, last_included_term, machine, members });
renamed!(struct AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit });
renamed!(struct InstallSnapshot { term, snapshot });
renamed!(struct Response { serial, outcome });
renamed! { enum Outcome { Done(result), NotLeader(leader) } }
renamed! {
    enum Msg {
        RequestVote(it), RequestVoteReply(it), PreVote(it), PreVoteReply(it), AppendEntries(it), AppendEntriesReply(it),
        InstallSnapshot(it), InstallSnapshotReply(it), Request(it), Response(it), Confirm(it), ConfirmReply(it),
        TimeoutNow(it), Departed(it),
    }
}
renamed!(struct Client { open, asks, queue });
renamed! { enum Raft { Server(server), Client(client), Halted(halted) } }
renamed!(struct Reign { leader, log });
renamed!(struct Rivals { term, first, second });
renamed!(struct Commit { through, term, leader });
renamed!(struct Clash { index, first, second });
renamed!(struct Incomplete { index, committed_in, committed_by, leader, term });
renamed!(struct Durable { current_term, voted_for, log, snapshot, staged_leader, damaged, committed_removal });
renamed!(struct Server {
    role, current_term, voted_for, log, commit_index, last_applied, leader, votes, next_index, match_index,
    machine, snapshot, heard, waiting, reads, active, handover, members, committed_removal, departed, staged
});

impl Renamed for Op {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        std::mem::discriminant(self).hash(state);
        match self {
            Op::Transfer(Named(server))
            | Op::Add(Named(server))
            | Op::Remove(Named(server))
            | Op::Learn(Named(server)) => server.hash_renamed(names, state),
            Op::Configure(Group(servers)) => {
                servers.iter().for_each(|Named(server)| server.hash_renamed(names, state));
            }
            Op::Write(..) | Op::Read(_) | Op::Cas(..) => self.hash(state),
        }
    }
}

impl Renamed for Command {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        let Command::Do(op, ticket) = self else {
            return false.hash(state);
        };
        op.hash_renamed(names, state);
        ticket.hash_renamed(names, state);
    }
}

impl Renamed for Log {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        let base = self.base_index();
        (base, self.term(base), self.last_index()).hash(state);
        self.iter().for_each(|(_, entry)| entry.hash_renamed(names, state));
    }
}

impl Renamed for Witness {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        let Witness { leaders, rivals, ledger, commits, clash, incomplete, applied } = self;
        leaders.hash_renamed(names, state);
        rivals.hash_renamed(names, state);
        ledger.hash_renamed(names, state);
        commits.hash_renamed(names, state);
        clash.hash_renamed(names, state);
        incomplete.hash_renamed(names, state);
        // It has a place for every server: each is noted when it boots.
        let mut by_name: Vec<(NodeId, u64)> = (0..)
            .map(NodeId)
            .zip(applied.iter().copied())
            .map(|(node, index)| (names.of(node), index))
            .collect();
        sort(&mut by_name);
        by_name.hash(state);
    }
}
