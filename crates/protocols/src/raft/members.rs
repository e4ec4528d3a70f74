//! Changes of membership: one server at a time (dissertation §4.1–4.3), or any number by joint consensus (Raft §6).
//! Each is an entry of the log, and "a server always uses the latest configuration in its log, regardless of whether
//! the entry is committed".

use faultline_model::{Argument, RuleId};

use super::*;

/// A server as operations name it: "S2".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Named(pub NodeId);

impl fmt::Display for Named {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "S{}", self.0.0 + 1)
    }
}

impl Argument for Named {
    fn read(text: &str) -> Option<Named> {
        let number: u16 = text.strip_prefix('S')?.parse().ok()?;
        number.checked_sub(1).map(|index| Named(NodeId(index)))
    }
    fn expected() -> String {
        "a server, such as S2".to_owned()
    }
}

/// A removed server's confirmation that it knows its removal is committed, so the leader can stop contacting it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Departed {
    pub term: u64,
    /// Index of the entry that removed it.
    pub index: u64,
}

/// Several servers as operations name them: "S1,S2,S4".
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Group(pub Vec<Named>);

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<String> = self.0.iter().map(ToString::to_string).collect();
        f.write_str(&names.join(","))
    }
}

impl Argument for Group {
    fn read(text: &str) -> Option<Group> {
        text.split(',').map(Named::read).collect::<Option<Vec<Named>>>().map(Group)
    }
    fn expected() -> String {
        "servers with commas between them, such as S1,S2,S4".to_owned()
    }
}

/// Who belongs to the cluster, as far as one log says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Members {
    /// Index of the latest change; 0 when there has been none.
    pub index: u64,
    pub servers: SortedSet<NodeId>,
    /// Who belonged to it before, while both memberships count together ("joint consensus", Raft §6); else nobody.
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub old: SortedSet<NodeId>,
    /// Who gets the log and has no vote (dissertation §4.2.1).
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub learners: SortedSet<NodeId>,
}

impl Hash for Members {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.index.hash(state);
        self.servers.hash(state);
        // Nothing where there are none, so that digests of such runs stay what they were.
        for more in [&self.old, &self.learners].into_iter().filter(|more| !more.is_empty()) {
            more.hash(state);
        }
    }
}

impl Members {
    /// Takes a change up; false, and nothing happens, when the operation is none. The first entry with a new
    /// membership begins the joint one, a second ends it.
    fn take(&mut self, op: &Op) -> bool {
        match op {
            Op::Add(Named(server)) => {
                self.learners.remove(server);
                self.servers.insert(*server);
            }
            Op::Remove(Named(server)) => {
                self.learners.remove(server);
                self.servers.remove(server);
            }
            Op::Learn(Named(server)) => {
                self.learners.insert(*server);
            }
            Op::Configure(Group(servers)) if self.old.is_empty() => {
                let next: SortedSet<NodeId> = servers.iter().map(|Named(server)| *server).collect();
                next.iter().for_each(|server| {
                    self.learners.remove(server);
                });
                self.old = std::mem::replace(&mut self.servers, next);
            }
            Op::Configure(_) => self.old = SortedSet::new(),
            _ => return false,
        }
        true
    }

    /// Whether a server gets the log.
    fn hears(&self, id: &NodeId) -> bool {
        self.votes(id) || self.learners.contains(id)
    }

    fn votes(&self, id: &NodeId) -> bool {
        self.servers.contains(id) || self.old.contains(id)
    }
}

impl Server {
    /// The membership according to the log up to an index; `None` where it is fixed.
    pub(super) fn members_at(&self, last: u64, cx: &Ctx<'_>) -> Option<Arc<Members>> {
        let first = cx.params().members as usize;
        if first == 0 {
            return None;
        }
        let known = self.snapshot.as_ref().and_then(|snapshot| snapshot.members.as_deref().cloned());
        let mut members = known.unwrap_or_else(|| Members {
            index: 0,
            servers: cx.cast().of_role("server").take(first).collect(),
            old: SortedSet::new(),
            learners: SortedSet::new(),
        });
        for (index, entry) in self.log.iter().take_while(|(index, _)| *index <= last) {
            let Command::Do(op, _) = &entry.command else { continue };
            if members.take(op) {
                members.index = index;
            }
        }
        Some(Arc::new(members))
    }

    /// Takes up the membership that the log now holds.
    pub(super) fn read_members(&mut self, cx: &Ctx<'_>) {
        self.members = self.members_at(u64::MAX, cx);
    }

    /// Whether these are a majority of the cluster; while two memberships are joint, of each of them. A leader that is being removed "does not count itself in
    /// majorities" (dissertation §4.2.2).
    pub(super) fn is_majority(&self, who: impl Iterator<Item = NodeId>, cx: &Ctx<'_>) -> bool {
        match &self.members {
            None => who.count() >= cx.majority(),
            Some(members) if members.old.is_empty() => {
                who.filter(|id| members.servers.contains(id)).count() > members.servers.len() / 2
            }
            Some(members) => {
                let who: Vec<NodeId> = who.collect();
                let most = |group: &SortedSet<NodeId>| {
                    who.iter().filter(|id| group.contains(*id)).count() > group.len() / 2
                };
                most(&members.servers) && most(&members.old)
            }
        }
    }

    /// The other members.
    pub(super) fn others<'a>(&self, cx: &Ctx<'a>) -> impl Iterator<Item = NodeId> + use<'a> {
        let members = self.members.clone();
        cx.peers().filter(move |id| members.as_ref().is_none_or(|members| members.hears(id)))
    }

    /// Sends the same message to the other members.
    pub(super) fn tell_others(&self, msg: &Msg, cx: &mut Ctx<'_>) {
        for other in self.others(cx) {
            cx.send(other, msg.clone());
        }
    }

    /// Whether this server has no part in the cluster, as far as it knows for certain. One whose removal is not
    /// committed "might still be needed" (dissertation §4.2.2).
    pub(super) fn stands_aside(&self, cx: &Ctx<'_>) -> bool {
        let Some(members) = self.members.as_ref().filter(|members| !members.votes(&cx.me())) else {
            return false;
        };
        // Only a voter can still be needed. A learner or an outsider never is, whatever change is pending.
        members.index <= self.commit_index.max(self.committed_removal) || !self.was_voter(cx.me(), cx)
    }

    /// Whether a server is a voter in the latest configuration or, during joint consensus, in the new one.
    pub(super) fn is_voter(&self, id: NodeId) -> bool {
        self.members.as_ref().is_none_or(|members| members.servers.contains(&id))
    }

    /// Whether a server was a voter just before the latest configuration change. False once that is compacted.
    fn was_voter(&self, id: NodeId, cx: &Ctx<'_>) -> bool {
        let change = self.members.as_ref().map_or(0, |members| members.index);
        change > self.log.base_index()
            && self.members_at(change - 1, cx).is_some_and(|before| before.votes(&id))
    }

    /// Whether the latest configuration change removed this voter.
    pub(super) fn is_departing(&self, id: NodeId, cx: &Ctx<'_>) -> bool {
        self.members.as_ref().is_some_and(|members| !members.hears(&id)) && self.was_voter(id, cx)
    }

    /// Keeps replicating to removed voters until they know that their removal is committed. Otherwise they would
    /// time out and disrupt the cluster with elections (dissertation §4.2.3).
    pub(super) fn replicate_to_departing(&self, cx: &mut Ctx<'_>) {
        for peer in cx.peers() {
            if self.is_departing(peer, cx) && !self.departed.contains(&peer) {
                self.replicate(peer, cx);
            }
        }
    }

    /// Tells the leader if this server knows that the latest configuration change has removed it.
    pub(super) fn confirm_departure(&self, leader: NodeId, cx: &mut Ctx<'_>) {
        let index = self.committed_removal;
        if index > 0 && self.members.as_ref().is_some_and(|members| members.index == index) {
            cx.send(leader, Msg::Departed(Departed { term: self.current_term, index }));
        }
    }

    pub(super) fn on_departed(&mut self, from: NodeId, departed: Departed, cx: &mut Ctx<'_>) {
        let latest = self.members.as_ref().is_some_and(|members| members.index == departed.index);
        if self.role == Role::Leader && latest {
            cx.because(CONFIRM_DEPARTURE);
            self.departed.insert(from);
        } else {
            cx.because(NOT_ADDRESSED);
        }
    }

    /// Records that this server's own removal is committed. Returns whether that is news, to be persisted: the commit
    /// index is volatile, so after a restart the server would otherwise campaign again.
    pub(super) fn record_own_removal(&mut self, cx: &Ctx<'_>) -> bool {
        let Some(members) = &self.members else { return false };
        let news = (self.committed_removal + 1..=self.commit_index).contains(&members.index)
            && self.is_departing(cx.me(), cx);
        if news {
            self.committed_removal = members.index;
        }
        news
    }

    /// Why a change cannot begin now.
    pub(super) fn refuses_change(&self, op: &Op, cx: &Ctx<'_>) -> Option<RuleId> {
        let named = match op {
            Op::Add(server) | Op::Remove(server) | Op::Learn(server) => std::slice::from_ref(server),
            Op::Configure(Group(servers)) => servers,
            _ => return None,
        };
        let Some(members) = &self.members else { return Some(FIXED_MEMBERS) };
        let known = |Named(server): &Named| cx.cast().of_role("server").any(|id| id == *server);
        let mut next = (**members).clone();
        next.take(op);
        let nothing = match op {
            // A member does not become a learner: it would have a vote all the same.
            Op::Learn(Named(server)) => members.hears(server),
            _ => next == **members || next.servers == members.servers && next.learners == members.learners,
        };
        if !named.iter().all(known) || nothing || next.servers.is_empty() {
            return Some(NOTHING_TO_CHANGE);
        }
        if members.index > self.commit_index || !members.old.is_empty() {
            return Some(CHANGE_PENDING);
        }
        let committed = self.log.term(self.commit_index) == Some(self.current_term);
        (cx.params().change_after_commit && !committed).then_some(CHANGE_TOO_EARLY)
    }

    /// "Once Cold,new has been committed", a leader "can create a log entry describing Cnew" (Raft §6).
    pub(super) fn end_joint_membership(&mut self, cx: &mut Ctx<'_>) {
        let Some(members) = &self.members else { return };
        if self.role == Role::Leader && !members.old.is_empty() && members.index <= self.commit_index {
            let servers = Group(members.servers.iter().map(|&server| Named(server)).collect());
            cx.because(END_JOINT);
            self.append_own(Command::Do(Op::Configure(servers), None), cx);
        }
    }

    /// "Once Cnew is committed", a leader that is not in it "steps down" (dissertation §4.2.2).
    pub(super) fn leave_if_removed(&mut self, cx: &mut Ctx<'_>) {
        if self.role == Role::Leader && self.stands_aside(cx) {
            cx.because(LEAVE_OFFICE);
            self.follow(self.current_term, cx);
            self.leader = None;
        }
    }
}
