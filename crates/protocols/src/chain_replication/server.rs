//! A server in the chain, which passes updates toward the tail and acknowledgments toward the head.

use faultline_model::prelude::*;

use super::{
    COMMIT, CONFIRM_EARLY, Ctx, DEFER_READ, FORWARD, FORWARD_DUPLICATE, IGNORE, MARK_CLEAN, Msg, PONG,
    QUERY_SUCCESSOR, QUERY_TAIL, READ_CLEAN, READ_COMMITTED, READ_DIRTY, READ_REPORTED, RECONFIGURE,
    REPORT_VERSION, RESEND, ReadMode, ReplyFrom, Update,
};

/// The state of a server in the chain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Server {
    /// The previous server in the chain, or `None` at the head.
    pub predecessor: Option<NodeId>,
    /// The next server in the chain, or `None` at the tail.
    pub successor: Option<NodeId>,
    /// The current tail. `None`, like both neighbors, if this server is no longer in the chain.
    pub tail: Option<NodeId>,
    /// The length of the newest chain that this server knows of.
    pub chain_len: usize,
    /// All updates received, in sequence order (`Hist` in the paper).
    pub history: Vec<Update>,
    /// The highest resend count seen for each update. It tells a retry from a copy made by the network.
    #[serde(skip)]
    resends: Vec<u32>,
    /// The highest sequence number known to be committed. Later updates are dirty (`Sent` in the paper).
    pub committed: u64,
}

impl Server {
    pub(super) fn boot(chain: &[NodeId], cx: &mut Ctx<'_>) -> Server {
        // A restarted server has lost its history, so it doesn't rejoin the chain.
        let mut server = Server::default();
        server.on_chain(if cx.incarnation() == 0 { chain } else { &[] }, cx);
        server
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        if self.tail.is_none() {
            return cx.because(IGNORE);
        }
        match msg {
            Msg::Write(update) if self.predecessor.is_none() => self.on_write(update, cx),
            Msg::Update(seq, update, resends) => self.on_update(seq, update, resends, cx),
            Msg::Read(op, key) => self.on_read(from, op, key, cx),
            Msg::Chain(chain) if chain.len() < self.chain_len => self.on_chain(&chain, cx),
            Msg::Ack(seq) => self.on_ack(seq, cx),
            // The sender has heard of the tail's failure first. This server may lack the tail's last acks.
            Msg::VersionQuery(..) if self.successor.is_some() && cx.params().reads != ReadMode::Next => {
                cx.because(IGNORE)
            }
            Msg::VersionQuery(client, op, key) => {
                let seq = self.version_for_predecessor(cx).unwrap_or(self.committed);
                cx.send_because(REPORT_VERSION, from, Msg::VersionReply(client, op, key, seq));
            }
            Msg::VersionReply(client, op, key, seq) => {
                let version = self.version_at(&key, seq.max(self.committed));
                cx.send_because(READ_REPORTED, client, Msg::Reply(op, version));
            }
            Msg::Ping(chain) => {
                cx.send_because(PONG, from, Msg::Pong);
                if chain.len() < self.chain_len {
                    self.on_chain(&chain, cx);
                }
            }
            _ => cx.because(IGNORE),
        }
    }

    /// Returns the sequence number of the newest update, or 0 if there are none.
    fn last_seq(&self) -> u64 {
        self.history.len() as u64
    }

    /// Returns the version of `key` as of sequence number `seq`.
    pub(super) fn version_at(&self, key: &Symbol, seq: u64) -> Version {
        let prefix = &self.history[..seq.min(self.last_seq()) as usize];
        let latest = prefix.iter().rposition(|update| update.key == *key);
        latest.map_or(Version::initial(), |index| Version::new(index as u64 + 1, prefix[index].value.clone()))
    }

    /// Assigns a write its sequence number. A retried write keeps the number it was first given.
    fn on_write(&mut self, update: Update, cx: &mut Ctx<'_>) {
        match self.history.iter().position(|applied| applied.op == update.op) {
            Some(index) => self.on_update(index as u64 + 1, update, self.resends[index] + 1, cx),
            None => self.on_update(self.last_seq() + 1, update, 0, cx),
        }
    }

    /// Appends an update if it is next in sequence, then forwards it. Each retry is forwarded too, in case
    /// the first copy was lost further down the chain.
    fn on_update(&mut self, seq: u64, update: Update, resends: u32, cx: &mut Ctx<'_>) {
        // A new predecessor may have missed the acknowledgment.
        if let Some(predecessor) = self.predecessor.filter(|_| seq <= self.committed) {
            cx.send(predecessor, Msg::Ack(seq));
        }
        let rule = match self.resends.get_mut(seq as usize - 1) {
            Some(seen) if resends > *seen => {
                *seen = resends;
                FORWARD_DUPLICATE
            }
            None if seq == self.history.len() as u64 + 1 => {
                self.history.push(update);
                self.resends.push(resends);
                FORWARD
            }
            // Forwarding copies would multiply them at every hop, and a history must not have gaps.
            _ => return cx.because(IGNORE),
        };
        self.forward(seq, cx);
        cx.because(if self.successor.is_none() { COMMIT } else { rule });
        self.confirm_early(seq, cx);
    }

    /// Unsafe variant: a server before the tail confirms the write, which a read at the tail can then miss.
    fn confirm_early(&self, seq: u64, cx: &mut Ctx<'_>) {
        let position = if self.predecessor.is_none() { ReplyFrom::Head } else { ReplyFrom::Middle };
        if self.successor.is_some() && cx.params().confirmer == position {
            let Update { client, op, .. } = self.history[seq as usize - 1];
            cx.send_because(CONFIRM_EARLY, client, Msg::Reply(op, Version::write_ack(seq)));
        }
    }

    /// Sends an update to the successor. At the tail, commits it and replies to the client instead.
    fn forward(&mut self, seq: u64, cx: &mut Ctx<'_>) {
        let update = self.history[seq as usize - 1].clone();
        if let Some(next) = self.successor {
            return cx.send(next, Msg::Update(seq, update, self.resends[seq as usize - 1]));
        }
        cx.send(update.client, Msg::Reply(update.op, Version::write_ack(seq)));
        self.on_ack(seq, cx);
    }

    /// Marks all updates through `seq` clean and propagates the acknowledgment toward the head.
    fn on_ack(&mut self, seq: u64, cx: &mut Ctx<'_>) {
        if seq <= self.committed {
            return cx.because(IGNORE);
        }
        cx.because(MARK_CLEAN);
        self.committed = seq;
        if let Some(predecessor) = self.predecessor {
            cx.send(predecessor, Msg::Ack(seq));
        }
    }

    /// Serves a read according to the read mode.
    fn on_read(&self, client: NodeId, op: OpId, key: Symbol, cx: &mut Ctx<'_>) {
        let (clean, latest) = (self.version_at(&key, self.committed), self.version_at(&key, self.last_seq()));
        let (rule, version) = match (cx.params().reads, self.tail) {
            // The client has an outdated view of the chain. It will time out and retry.
            (ReadMode::Tail, _) if self.successor.is_some() => return cx.because(IGNORE),
            (ReadMode::Head, _) if self.predecessor.is_some() => return cx.because(IGNORE),
            (ReadMode::Any, Some(tail)) if clean != latest => {
                return cx.send_because(QUERY_TAIL, tail, Msg::VersionQuery(client, op, key));
            }
            (ReadMode::Next, _) if clean != latest => return self.query_successor(client, op, key, cx),
            (ReadMode::Retry, _) if clean != latest => return cx.because(DEFER_READ),
            (ReadMode::Latest | ReadMode::Head, _) if clean != latest => (READ_DIRTY, latest),
            (ReadMode::Clean, _) if clean != latest => (READ_CLEAN, clean),
            _ => (READ_COMMITTED, clean),
        };
        cx.send_because(rule, client, Msg::Reply(op, version));
    }

    /// Unsafe variant: spares the tail, but the successor's version may be dirty too.
    fn query_successor(&self, client: NodeId, op: OpId, key: Symbol, cx: &mut Ctx<'_>) {
        cx.because(QUERY_SUCCESSOR);
        if let Some(next) = self.successor {
            cx.send(next, Msg::VersionQuery(client, op, key));
        }
    }

    /// Unsafe variant: returns the version that [`Server::query_successor`] asks for, which may be dirty.
    fn version_for_predecessor(&self, cx: &Ctx<'_>) -> Option<u64> {
        (cx.params().reads == ReadMode::Next).then(|| self.last_seq())
    }

    /// Adopts a new chain. If the successor changed, resends every dirty update, since the failed server may
    /// not have passed it on (§3.2.3). A server that has become the tail commits those updates instead.
    fn on_chain(&mut self, chain: &[NodeId], cx: &mut Ctx<'_>) {
        let (index, old_successor) = (chain.iter().position(|&node| node == cx.me()), self.successor);
        self.predecessor = index.and_then(|index| index.checked_sub(1)).map(|index| chain[index]);
        self.successor = index.and_then(|index| chain.get(index + 1)).copied();
        self.tail = index.and(chain.last().copied());
        self.chain_len = chain.len();
        cx.because(RECONFIGURE);
        if self.tail.is_some() && self.successor != old_successor {
            for seq in self.committed + 1..=self.last_seq() {
                self.resends[seq as usize - 1] += 1;
                self.forward(seq, cx);
            }
            cx.because(RESEND);
        }
    }
}
