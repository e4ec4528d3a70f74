//! The master: the operation log, chunk locations, leases and re-replication.
//!
//! A new lease takes two log records. The master *reserves* a version number, so that it is never used
//! twice, and *commits* it once every chosen replica has recorded it. Only a committed version makes older
//! replicas stale, so a crash halfway through can't leave a chunk without an up-to-date replica.

use faultline_model::prelude::*;

use super::chunk::INITIAL_VERSION;
use super::{
    AWAIT, CHUNKSERVER, CLONE_TIMEOUT, Ctx, DECLARE_DEAD, DEFER, Disk, END_OF_FILE, GRANT, HEARTBEAT, Handle,
    IGNORE, LEASE_EXPIRES, LOCATE, Lease, Location, Msg, NEW_VERSION, RECOVER, STALE, TRACK, Timer,
};

/// The number of unanswered heartbeats after which a chunkserver is declared dead.
const MAX_MISSED_HEARTBEATS: u8 = 2;

/// A record in the operation log (§2.6.3). Chunk locations are never logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum LogRecord {
    /// A chunk is added to the end of the file.
    Create,
    Reserve(Handle, u64),
    Commit(Handle, u64),
}

/// The master's metadata for one chunk.
#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct ChunkInfo {
    /// The committed version number, or 0 while the chunk is being created.
    pub version: u64,
    /// The highest version number ever sent to a replica.
    pub reserved: u64,
    /// The live chunkservers that have an up-to-date replica.
    pub locations: SortedSet<NodeId>,
    pub lease: Option<Lease>,
    /// Whether a lease granted before the master restarted may still be running.
    pub may_be_leased: bool,
    /// The lease that is being granted, and the replicas that have yet to record its version.
    pub granting: Option<(Lease, SortedSet<NodeId>)>,
    /// The clients that need a lease, each with the last version under which its mutation failed.
    pub waiting: SortedMap<NodeId, u64>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum ServerStatus {
    /// The chunkserver hasn't reported since the master started.
    #[default]
    Unknown,
    Alive,
    Dead,
}

/// The master's view of one chunkserver.
#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct ServerInfo {
    pub status: ServerStatus,
    pub missed_heartbeats: u8,
    /// The chunks whose `locations` include this server.
    pub chunks: SortedSet<Handle>,
    /// The number of clones that this server is the source or destination of.
    pub active_clones: u32,
    /// The stale replicas to delete, and the leases to extend, with the next heartbeat.
    pub stale: Vec<Handle>,
    pub extend: Vec<Handle>,
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Master {
    pub log: Vec<LogRecord>,
    /// The file's chunks, in order.
    pub chunks: Vec<ChunkInfo>,
    pub servers: SortedMap<NodeId, ServerInfo>,
    /// The source and destination of each clone in progress.
    pub clones: SortedMap<Handle, (NodeId, NodeId)>,
    /// The number of clones of each chunk that have timed out in a row.
    pub failed_clones: SortedMap<Handle, u32>,
    /// Whether every chunkserver has reported or been declared dead since the master started.
    pub is_ready: bool,
    /// The client requests that arrived before then.
    pub backlog: Vec<(NodeId, Msg)>,
}

impl Master {
    /// Replays the log on top of the initial file, then polls the chunkservers for locations (§2.6.2).
    pub(super) fn recover(log: Vec<LogRecord>, cx: &mut Ctx<'_>) -> Master {
        let chunk = ChunkInfo { version: INITIAL_VERSION, reserved: INITIAL_VERSION, ..ChunkInfo::default() };
        let mut master = Master {
            chunks: vec![chunk; cx.params().chunks as usize],
            servers: cx.cast().of_role(CHUNKSERVER).map(|id| (id, ServerInfo::default())).collect(),
            ..Master::default()
        };
        for record in log {
            master.apply(record);
            // Leases aren't logged, so any that this version was granted for has to be waited out.
            if let LogRecord::Commit(handle, _) = record {
                master.chunk_mut(handle).may_be_leased = true;
                cx.set_timer(Timer::Lease(handle), cx.params().lease);
            }
        }
        master.send_heartbeats(cx);
        cx.because(RECOVER);
        master
    }

    /// Returns a chunk's metadata, or `None` beyond the end of the file.
    pub fn chunk(&self, handle: Handle) -> Option<&ChunkInfo> {
        self.chunks.get((handle as usize).checked_sub(1)?)
    }

    /// Returns the chunks whose creation has completed.
    pub fn created_chunks(&self) -> impl Iterator<Item = (Handle, &ChunkInfo)> {
        (1..).zip(&self.chunks).filter(|(_, chunk)| chunk.version > 0)
    }

    fn chunk_mut(&mut self, handle: Handle) -> &mut ChunkInfo {
        &mut self.chunks[handle as usize - 1]
    }

    fn server_mut(&mut self, id: NodeId) -> &mut ServerInfo {
        self.servers.get_mut(&id).expect("the node is a chunkserver")
    }

    fn live_servers(&self) -> impl Iterator<Item = (NodeId, &ServerInfo)> {
        self.servers
            .iter()
            .filter(|(_, info)| info.status == ServerStatus::Alive)
            .map(|(&id, info)| (id, info))
    }

    fn apply(&mut self, record: LogRecord) {
        self.log.push(record);
        match record {
            LogRecord::Create => self.chunks.push(ChunkInfo::default()),
            LogRecord::Reserve(handle, version) => self.chunk_mut(handle).reserved = version,
            LogRecord::Commit(handle, version) => self.chunk_mut(handle).version = version,
        }
    }

    /// Applies and logs a change. Messages sent afterward are held until the record is on disk.
    fn append_to_log(&mut self, record: LogRecord, cx: &mut Ctx<'_>) {
        self.apply(record);
        if cx.params().operation_log {
            cx.persist(Disk::Log(self.log.clone()));
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::FindLocation { .. } | Msg::FindLeaseHolder { .. } => self.on_client_request(from, msg, cx),
            Msg::Report { versions, extend } => self.on_report(from, &versions, extend, cx),
            Msg::HasVersion(handle, version) if self.servers[&from].status == ServerStatus::Alive => {
                cx.because(TRACK);
                self.track_replica(from, handle, version, cx);
                self.start_clones(cx);
            }
            _ => cx.because(IGNORE),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Heartbeat => self.on_heartbeat_due(cx),
            Timer::Lease(handle) => {
                cx.because(LEASE_EXPIRES);
                let chunk = self.chunk_mut(handle);
                (chunk.lease, chunk.may_be_leased) = (None, false);
                self.serve_waiting(handle, cx);
            }
            Timer::Clone(handle) => {
                cx.because(CLONE_TIMEOUT);
                let failures = self.failed_clones.get(&handle).map_or(1, |failures| failures + 1);
                self.end_clone(handle, cx);
                self.failed_clones.insert(handle, failures);
                self.start_clones(cx);
            }
            _ => cx.because(IGNORE),
        }
    }

    // Client requests

    fn on_client_request(&mut self, client: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            // A lease granted on partial knowledge would make healthy replicas stale.
            _ if !self.is_ready => {
                cx.because(AWAIT);
                self.backlog.push((client, msg));
            }
            Msg::FindLocation { op, first, last } => {
                let locate = |handle| {
                    let chunk = self.chunk(handle).filter(|chunk| chunk.version > 0)?;
                    let replicas = chunk.locations.iter().copied().collect();
                    Some((handle, Location { version: chunk.version, replicas }))
                };
                let chunks: Vec<_> = (first..=last).map_while(locate).collect();
                if chunks.is_empty() {
                    return cx.send_because(END_OF_FILE, client, Msg::EndOfFile(op, first));
                }
                let end = Some(first + chunks.len() as Handle).filter(|&end| end <= last);
                cx.send_because(LOCATE, client, Msg::Locations { op, chunks, end });
            }
            Msg::FindLeaseHolder { op, chunk: handle, create, failed_version } => {
                if create && handle as usize == self.chunks.len() + 1 {
                    self.append_to_log(LogRecord::Create, cx);
                }
                if self.chunk(handle).is_none() {
                    return cx.send_because(END_OF_FILE, client, Msg::EndOfFile(op, handle));
                }
                let failed = self.chunk_mut(handle).waiting.entry(client).or_default();
                *failed = failed_version.max(*failed);
                cx.because(DEFER);
                self.serve_waiting(handle, cx);
            }
            _ => cx.because(IGNORE),
        }
    }

    // Leases and versions

    /// Gives the waiting clients the current lease if it is usable, and otherwise starts granting a new one.
    fn serve_waiting(&mut self, handle: Handle, cx: &mut Ctx<'_>) {
        let chunk = self.chunk_mut(handle);
        if chunk.waiting.is_empty() || chunk.granting.is_some() || chunk.may_be_leased {
            return;
        }
        let is_usable = |lease: &&Lease| {
            lease.replicas.iter().eq(chunk.locations.iter())
                && chunk.waiting.values().all(|&failed| failed < lease.version)
        };
        if let Some(lease) = chunk.lease.as_ref().filter(is_usable) {
            for &client in chunk.waiting.keys() {
                cx.send_because(GRANT, client, Msg::LeaseHolder(handle, lease.clone()));
            }
            return chunk.waiting.clear();
        }
        let (holder, version) = (chunk.lease.as_ref().map(|lease| lease.primary), chunk.reserved + 1);
        let replicas = match chunk.version {
            0 => self.place_new_chunk(cx),
            _ => chunk.locations.iter().copied().collect(),
        };
        // A lease can't move until it expires, even if its holder seems to be dead (§3.1).
        let primary = holder.or(replicas.first().copied()).filter(|primary| replicas.contains(primary));
        let Some(primary) = primary else { return };
        self.append_to_log(LogRecord::Reserve(handle, version), cx);
        let unconfirmed = replicas.iter().copied().collect();
        self.chunk_mut(handle).granting = Some((Lease { version, primary, replicas }, unconfirmed));
        self.announce_version(handle, cx);
        cx.because(NEW_VERSION);
    }

    /// Picks the chunkservers that store the fewest chunks (§4.3), in order of id.
    fn place_new_chunk(&self, cx: &Ctx<'_>) -> Vec<NodeId> {
        let by_load: SortedSet<_> = self.live_servers().map(|(id, info)| (info.chunks.len(), id)).collect();
        let chosen: SortedSet<_> =
            by_load.iter().take(cx.params().replicas as usize).map(|&(_, id)| id).collect();
        chosen.into_iter().collect()
    }

    /// Sends the version that is being granted to the replicas that haven't confirmed it.
    fn announce_version(&self, handle: Handle, cx: &mut Ctx<'_>) {
        let Some(ChunkInfo { version: base, granting: Some((lease, unconfirmed)), .. }) = self.chunk(handle)
        else {
            return;
        };
        let Lease { version, primary, .. } = *lease;
        for &server in unconfirmed {
            cx.send(server, Msg::NewVersion { chunk: handle, base: *base, version, primary });
        }
    }

    /// Commits a version that exactly the chunkservers in `replicas` have.
    fn commit_version(&mut self, handle: Handle, version: u64, replicas: &[NodeId], cx: &mut Ctx<'_>) {
        self.append_to_log(LogRecord::Commit(handle, version), cx);
        for server in self.chunk_mut(handle).locations.clone() {
            self.set_listed(server, handle, replicas.contains(&server));
        }
    }

    fn set_listed(&mut self, server: NodeId, handle: Handle, is_listed: bool) {
        if is_listed {
            if self.chunk_mut(handle).locations.insert(server) {
                self.server_mut(server).chunks.insert(handle);
            }
        } else if self.chunk_mut(handle).locations.remove(&server) {
            self.server_mut(server).chunks.remove(&handle);
        }
    }

    /// Records that `server` has this version of a chunk, or no replica if `version` is 0. That may complete
    /// a clone, and complete or abandon a grant.
    fn track_replica(&mut self, server: NodeId, handle: Handle, version: u64, cx: &mut Ctx<'_>) {
        let Some(chunk) = self.chunk(handle) else { return };
        let is_stale = version > 0 && version < chunk.version && cx.params().version_numbers;
        let is_listed = version > 0 && !is_stale;
        if version > chunk.reserved {
            // The log has lost this version, so the replica's is taken to be up to date (§4.5).
            self.chunk_mut(handle).granting = None;
            self.append_to_log(LogRecord::Reserve(handle, version), cx);
            self.commit_version(handle, version, &[server], cx);
        }
        self.set_listed(server, handle, is_listed);
        if is_stale {
            cx.because(STALE);
            self.server_mut(server).stale.push(handle);
        }
        if is_listed && self.clones.get(&handle).is_some_and(|&(_, destination)| destination == server) {
            self.end_clone(handle, cx);
        }
        let chunk = self.chunk_mut(handle);
        if let Some((lease, mut unconfirmed)) = chunk.granting.take() {
            if version == lease.version {
                unconfirmed.remove(&server);
            }
            if unconfirmed.is_empty() {
                self.commit_version(handle, lease.version, &lease.replicas, cx);
                self.chunk_mut(handle).lease = Some(lease);
                cx.set_timer(Timer::Lease(handle), cx.params().lease);
            } else if is_listed || chunk.version == 0 || !lease.replicas.contains(&server) {
                chunk.granting = Some((lease, unconfirmed));
            }
        }
        if self.is_ready {
            self.serve_waiting(handle, cx);
        }
    }

    // Heartbeats

    fn on_report(&mut self, from: NodeId, versions: &[(Handle, u64)], extend: Vec<Handle>, cx: &mut Ctx<'_>) {
        cx.because(TRACK);
        let info = self.server_mut(from);
        (info.status, info.missed_heartbeats, info.extend) = (ServerStatus::Alive, 0, extend);
        let is_gone = |handle: &Handle| versions.binary_search_by_key(handle, |entry| entry.0).is_err();
        let gone: Vec<_> = info.chunks.iter().copied().filter(is_gone).map(|handle| (handle, 0)).collect();
        for &(handle, version) in versions.iter().chain(&gone) {
            self.track_replica(from, handle, version, cx);
        }
        self.finish_recovery(cx);
    }

    /// Starts serving once no chunkserver's status is unknown.
    fn finish_recovery(&mut self, cx: &mut Ctx<'_>) {
        if self.is_ready || self.servers.values().any(|info| info.status == ServerStatus::Unknown) {
            return;
        }
        self.is_ready = true;
        for (client, msg) in std::mem::take(&mut self.backlog) {
            self.on_client_request(client, msg, cx);
        }
        self.start_clones(cx);
    }

    fn on_heartbeat_due(&mut self, cx: &mut Ctx<'_>) {
        let is_silent = |info: &ServerInfo| {
            info.missed_heartbeats == MAX_MISSED_HEARTBEATS && info.status != ServerStatus::Dead
        };
        let silent: Vec<NodeId> =
            self.servers.iter().filter(|(_, info)| is_silent(info)).map(|(&id, _)| id).collect();
        silent.iter().for_each(|&server| self.declare_dead(server, cx));
        self.send_heartbeats(cx);
        for handle in 1..=self.chunks.len() as Handle {
            // The announcement or its replies may have been lost.
            self.announce_version(handle, cx);
            self.serve_waiting(handle, cx);
        }
        self.finish_recovery(cx);
        self.start_clones(cx);
        cx.because(if silent.is_empty() { HEARTBEAT } else { DECLARE_DEAD });
    }

    /// Sends heartbeats, which also carry lease extensions (§3.1) and garbage collection (§4.4).
    fn send_heartbeats(&mut self, cx: &mut Ctx<'_>) {
        for (&server, info) in self.servers.iter_mut() {
            info.missed_heartbeats = (info.missed_heartbeats + 1).min(MAX_MISSED_HEARTBEATS);
            let chunk = |handle: Handle| self.chunks.get(handle as usize - 1);
            let stale =
                info.stale.drain(..).filter_map(|handle| Some((handle, chunk(handle)?.version))).collect();
            let mut extended = vec![];
            for handle in info.extend.drain(..) {
                let lease = chunk(handle).and_then(|chunk| chunk.lease.as_ref());
                if let Some(lease) = lease.filter(|lease| lease.primary == server) {
                    cx.set_timer(Timer::Lease(handle), cx.params().lease);
                    extended.push((handle, lease.version));
                }
            }
            cx.send(server, Msg::HeartBeat { stale, extended });
        }
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    /// Stops listing a chunkserver, and abandons the grants and clones that depend on it.
    fn declare_dead(&mut self, server: NodeId, cx: &mut Ctx<'_>) {
        self.server_mut(server).status = ServerStatus::Dead;
        for handle in 1..=self.chunks.len() as Handle {
            self.set_listed(server, handle, false);
            self.chunk_mut(handle).granting.take_if(|(lease, _)| lease.replicas.contains(&server));
            if self.clones.get(&handle).is_some_and(|&(from, to)| from == server || to == server) {
                self.end_clone(handle, cx);
            }
        }
    }

    // Re-replication

    /// Clones under-replicated chunks, up to the cluster's limit on concurrent clones (§4.3).
    fn start_clones(&mut self, cx: &mut Ctx<'_>) {
        let knobs = cx.params();
        let limit = ((self.servers.len() * knobs.clone_limit_percent as usize + 50) / 100).max(1);
        if !self.is_ready || self.clones.len() >= limit {
            return;
        }
        let goal = knobs.goal(self.live_servers().count());
        // Each pass admits chunks with one more replica than the last.
        for max_replicas in (1..goal).filter(|count| knobs.clone_priority || count + 1 == goal) {
            for index in 0..self.chunks.len() {
                let (handle, chunk) = (index as Handle + 1, &self.chunks[index]);
                let count = chunk.locations.len();
                if count > 0
                    && count <= max_replicas
                    && chunk.version > 0
                    && !self.clones.contains_key(&handle)
                {
                    self.start_clone(handle, cx);
                    if self.clones.len() >= limit {
                        return;
                    }
                }
            }
        }
    }

    /// Starts a clone between the least busy chunkservers, preferring a destination that stores few chunks.
    /// After a timeout, it tries every pair in turn instead, in case two servers can't reach each other.
    fn start_clone(&mut self, handle: Handle, cx: &mut Ctx<'_>) {
        let Some(ChunkInfo { version, locations, .. }) = self.chunk(handle) else { return };
        let candidates = || self.live_servers().filter(|(id, _)| !locations.contains(id));
        let pair = if let Some(&failures) = self.failed_clones.get(&handle) {
            let pairs: Vec<_> =
                candidates().flat_map(|(to, _)| locations.iter().map(move |&from| (from, to))).collect();
            pairs.into_iter().cycle().nth(failures as usize)
        } else {
            let source = locations.iter().copied().min_by_key(|id| self.servers[id].active_clones);
            let destination = candidates().min_by_key(|(_, info)| (info.active_clones, info.chunks.len()));
            source.zip(destination.map(|(id, _)| id))
        };
        let Some((source, destination)) = pair else { return };
        cx.send(destination, Msg::Clone { chunk: handle, version: *version, source });
        cx.set_timer(Timer::Clone(handle), cx.params().clone_time() + cx.params().heartbeat);
        self.clones.insert(handle, (source, destination));
        self.server_mut(source).active_clones += 1;
        self.server_mut(destination).active_clones += 1;
    }

    fn end_clone(&mut self, handle: Handle, cx: &mut Ctx<'_>) {
        let Some((source, destination)) = self.clones.remove(&handle) else { return };
        cx.cancel_timer(Timer::Clone(handle));
        self.failed_clones.remove(&handle);
        self.server_mut(source).active_clones -= 1;
        self.server_mut(destination).active_clones -= 1;
    }
}
