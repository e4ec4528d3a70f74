//! Cache-aside: on a miss, the reader fetches the value from the database and stores it in the cache.
//!
//! A write to the database invalidates the cached value. This leaves a race called a *stale set*: a slow
//! reader that fetched the old value can store it after the invalidation, and the cache then serves it
//! indefinitely. With leases, each miss returns a token, an invalidation revokes all outstanding tokens, and
//! the cache rejects a set whose token was revoked (Nishtala et al., *Scaling Memcache at Facebook*,
//! NSDI 2013, §3.2.1).

use faultline_model::prelude::*;

use crate::all_clear::all_clear;
use crate::display_only::DisplayOnly;

rules! {
    GET = "get", "checks the cache first", "Nishtala et al. 2013, §2";
    HIT = "hit", "replies with the cached value", "Nishtala et al. 2013, §2";
    MISS = "miss", "reports a cache miss", "Nishtala et al. 2013, §2";
    FETCH = "fetch", "fetches the value from the database", "Nishtala et al. 2013, §2";
    READ = "read", "replies with the current value", "Nishtala et al. 2013, §2";
    FILL = "fill", "returns the value and stores it in the cache", "Nishtala et al. 2013, §2";
    SET = "set", "caches the value", "Nishtala et al. 2013, §2";
    LEASE = "lease", "rejects the value because an invalidation revoked its lease",
        "Nishtala et al. 2013, §3.2.1";
    WRITE = "write", "stores the new value and invalidates the cache", "Nishtala et al. 2013, §4.1";
    INVALIDATE = "invalidate", "deletes the cached value", "Nishtala et al. 2013, §4.1";
    COMPLETE = "complete", "returns the cached value", "Nishtala et al. 2013, §2";
    REPLAY = "replay", "repeats its last invalidation, which the crash may have lost",
        "Nishtala et al. 2013, §4.1";
}

choice! {
    /// What the database sends to the cache after a write.
    pub enum Invalidation {
        Delete = "delete",
        /// The second Delete is meant to remove a stale set, but a Set can be later than both.
        DeleteTwice = "delete-twice",
        /// The new value itself, which an older one can overwrite.
        Update = "update",
    }
}

params! {
    pub struct Knobs {
        /// Whether the cache rejects a value whose miss predates the latest invalidation.
        "leases" leases: bool = true, KnobKind::rule("lease");
        /// What the database sends to the cache after a write.
        "invalidation" invalidation: Invalidation = Invalidation::Delete, KnobKind::Choice { options: Invalidation::OPTIONS };
    }
}

operations! {
    pub enum Op for "reader" {
        Read = "read", "read";
        Write(value: Symbol) = "write {value}", "write new" for "database";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Get(OpId),
    Hit(OpId, Symbol),
    /// A miss, with a lease token: the cache's current delete count. The flag tells whether leases are on.
    Miss(OpId, u64, #[serde(skip)] DisplayOnly<bool>),
    Read(OpId, u64),
    Row(OpId, u64, Symbol),
    /// A lease token and the value to cache. The flag tells whether leases are on.
    Set(u64, Symbol, #[serde(skip)] DisplayOnly<bool>),
    Delete,
    /// An invalidation that carries the new value.
    Update(Symbol),
}

/// The state of a reader, the cache or the database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct CacheAside {
    pub role: &'static str,
    /// The stored value, the cached value or the result of the last read, depending on the role.
    pub value: Option<Symbol>,
    /// The number of invalidations the cache has received.
    pub deletes: u64,
}

type Ctx<'a> = Cx<'a, CacheAside>;

impl CacheAside {
    /// Caches `value` unless its lease has been revoked.
    fn on_set(&mut self, lease: u64, value: Symbol, cx: &mut Ctx<'_>) {
        if cx.params().leases && lease != self.deletes {
            return cx.because(LEASE);
        }
        self.value = Some(value);
        cx.because(SET);
    }

    /// Reports a miss to `reader` and grants it a lease.
    fn on_miss(&self, reader: NodeId, id: OpId, cx: &mut Ctx<'_>) {
        cx.send_because(MISS, reader, Msg::Miss(id, self.deletes, DisplayOnly(cx.params().leases)));
    }

    /// Completes a read with `value`.
    fn complete_read(&mut self, id: OpId, value: Symbol, cx: &mut Ctx<'_>) {
        self.value = Some(value.clone());
        cx.reply(id, Response::Done(value));
    }
}

impl Protocol for CacheAside {
    type Msg = Msg;
    type Timer = ();
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = Symbol;
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "cache-aside",
        name: "Cache-aside",
        claim: "Once writes stop, the cache never disagrees with the database.",
        source: "Nishtala et al.: Scaling Memcache at Facebook. NSDI 2013.",
        default_servers: 2,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["leases"];

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().with_nodes("S", servers, "reader").with_node("K", "cache").with_node("D", "database")
    }

    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cast.role(from) != cast.role(to)
    }

    fn boot(disk: Option<Symbol>, cx: &mut Ctx<'_>) -> CacheAside {
        if disk.is_some() {
            // A committed write implies an invalidation, as when mcsqueal replays the commit log.
            cx.send_because(REPLAY, cx.cast().node_with_role("cache"), Msg::Delete);
        }
        let value = (cx.role() == "database").then(|| disk.unwrap_or_else(|| "old".into()));
        CacheAside { role: cx.role(), value, ..CacheAside::default() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Get(id) => match &self.value {
                Some(value) => cx.send_because(HIT, from, Msg::Hit(id, value.clone())),
                None => self.on_miss(from, id, cx),
            },
            Msg::Hit(id, value) => {
                self.complete_read(id, value, cx);
                cx.because(COMPLETE);
            }
            Msg::Miss(id, lease, _) => {
                cx.send_because(FETCH, cx.cast().node_with_role("database"), Msg::Read(id, lease))
            }
            Msg::Read(id, lease) => {
                let value = self.value.clone().unwrap_or_default();
                // A crash could still undo a write that isn't on disk yet.
                cx.flush();
                cx.send_because(READ, from, Msg::Row(id, lease, value));
            }
            Msg::Row(id, lease, value) => {
                self.complete_read(id, value.clone(), cx);
                let set = Msg::Set(lease, value, DisplayOnly(cx.params().leases));
                cx.send_because(FILL, cx.cast().node_with_role("cache"), set);
            }
            Msg::Set(lease, value, _) => self.on_set(lease, value, cx),
            Msg::Delete => {
                self.value = None;
                self.deletes += 1;
                cx.because(INVALIDATE);
            }
            Msg::Update(value) => {
                self.value = Some(value);
                self.deletes += 1;
                cx.because(SET);
            }
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let cache = cx.cast().node_with_role("cache");
        match op {
            Op::Read => cx.send_because(GET, cache, Msg::Get(id)),
            Op::Write(value) => {
                self.value = Some(value.clone());
                cx.persist(value.clone());
                match cx.params().invalidation {
                    Invalidation::Delete => cx.send_because(WRITE, cache, Msg::Delete),
                    Invalidation::DeleteTwice => {
                        cx.send_because(WRITE, cache, Msg::Delete);
                        cx.send(cache, Msg::Delete);
                    }
                    Invalidation::Update => cx.send_because(WRITE, cache, Msg::Update(value.clone())),
                }
                cx.reply(id, Response::Done(value));
            }
        }
    }

    fn properties() -> Vec<Property<CacheAside>> {
        vec![
            Property::always(
                "cache-consistent",
                "When no messages are in flight, the cache is empty or matches the database",
                "Nishtala et al. 2013, §3.2.1",
                check_cache_consistent,
            )
            .checker(Checker::BoundedStaleness),
        ]
    }
}

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The last two leases that the cache granted, oldest first.
    granted: [Option<u64>; 2],
    /// The number of sets that the cache has rejected.
    rejected: u64,
    /// Whether an invalidation overtook the last set that the cache accepted.
    is_late: bool,
}

impl ProtocolDisplay for CacheAside {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        let [_, latest] = display.granted;
        match (step.rule, step.trigger) {
            (Some(MISS), _) if latest != Some(self.deletes) => display.granted = [latest, Some(self.deletes)],
            (Some(LEASE), _) => display.rejected += 1,
            (Some(SET), Trigger::Message(_, Msg::Set(lease, ..))) => display.is_late = *lease != self.deletes,
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        let (body, hue) = match self.role {
            "cache" => (Body::Cache, Hue::Violet),
            "database" => (Body::Database, Hue::Teal),
            _ => (Body::Server, Hue::Blue),
        };
        let value = self.value.as_deref().map_or_else(|| Card::new(tr!("empty")).hue(Hue::Gray), Card::value);
        NodeSummary::new(self.role, body, hue)
            .cells([Cell::row("value", [value])])
            .cells((self.role == "cache" && knobs.leases).then(|| lease_cell(self, display)))
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let ids = ["cache", "database"].map(|role| global.cast.node_with_role(role));
        let [cached, stored] = ids.map(|id| (global.node)(id).0.value.as_deref());
        let stopped = ids.into_iter().find(|&id| !conditions.is_running(id));
        Some(match (cached, stored, stopped) {
            (Some(cached), Some(stored), _) if cached != stored && stopped != Some(ids[0]) => {
                SystemVerdict::new(
                    Tone::Bad,
                    tr!("The cache serves {cached}, but the database has {stored}"),
                    &ids[..1],
                )
            }
            (_, _, Some(id)) => SystemVerdict::new(
                Tone::Warn,
                tr!("{node} has stopped, so its requests go unanswered", node = global.name(id)),
                &[id],
            ),
            (Some(cached), ..) => all_clear(global, tr!("The cache serves {cached}, which is up to date")),
            _ => {
                SystemVerdict::new(Tone::Neutral, tr!("The cache is empty, so reads go to the database"), &[])
            }
        })
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Get(_) => MessageLabel::new("Get", "", Hue::Blue),
            Msg::Hit(_, value) => MessageLabel::new("Hit", value, Hue::Green).reply(),
            Msg::Miss(_, lease, DisplayOnly(true)) => {
                MessageLabel::new("Miss", format!("· #{lease}"), Hue::Gray).reply()
            }
            Msg::Miss(..) => MessageLabel::new("Miss", "", Hue::Gray).reply(),
            Msg::Read(..) => MessageLabel::new("Read", "", Hue::Blue),
            Msg::Row(_, _, value) => MessageLabel::new("Row", value, Hue::Green).reply(),
            Msg::Set(lease, value, DisplayOnly(true)) => {
                MessageLabel::new("Set", format!("{value} · #{lease}"), Hue::Amber)
            }
            Msg::Set(_, value, _) => MessageLabel::new("Set", value, Hue::Amber),
            Msg::Delete => MessageLabel::new("Delete", "", Hue::Red),
            Msg::Update(value) => MessageLabel::new("Update", value, Hue::Violet),
        }
    }

    fn observables(global: &GlobalState<'_, CacheAside>) -> Vec<Observable> {
        let [cache, database] =
            ["cache", "database"].map(|role| (global.node)(global.cast.node_with_role(role)).0);
        let display = global.display(global.cast.node_with_role("cache"));
        vec![
            Observable::new("cache.value", cache.value.as_deref().unwrap_or("empty")),
            Observable::new("cache.rejected", display.rejected),
            Observable::new("cache.late-set", u8::from(display.is_late)),
            Observable::new("cache.stale", u8::from(cache.value.is_some() && cache.value != database.value)),
            Observable::new("cache.leases", u8::from(global.params.leases)),
            Observable::new("database.value", database.value.as_deref().unwrap_or("empty")),
        ]
    }
}

/// Returns the cell that shows the cache's recent leases, with the revoked ones struck out.
fn lease_cell(cache: &CacheAside, display: &DisplayState) -> Cell {
    let card =
        |lease: u64| Card::new(format!("#{lease}")).hue(Hue::Violet).struck_out(lease != cache.deletes);
    match display.granted {
        [None, None] => Cell::new("lease", tr!("none")),
        granted => Cell::row("lease", granted.into_iter().flatten().map(card)),
    }
}

fn check_cache_consistent(global: &GlobalState<'_, CacheAside>) -> Verdict {
    let [cache, database] = ["cache", "database"].map(|role| global.cast.node_with_role(role));
    let [cached, stored] = [cache, database].map(|node| (global.node)(node).0.value.as_deref());
    let is_database_up = global.live_nodes().any(|(_, node)| node.role == "database");
    match (cached, stored) {
        (Some(cached), Some(stored)) if global.is_quiescent && is_database_up && cached != stored => {
            let reason = tr!(
                "{cache} holds {cached}, but {database} holds {stored}",
                cache = global.name(cache),
                cached = cached,
                database = global.name(database),
                stored = stored
            );
            violation(reason, &[cache, database])
        }
        _ => Ok(()),
    }
}
