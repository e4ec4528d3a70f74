//! A cache that its readers fill: who misses something there fetches it from the database and leaves a copy for others.
//!
//! When the database changes, it has the copy thrown away. A reader who fetched the old value before, and is slow, comes
//! back after that and leaves the old value for everybody, for ever. With leases, whoever misses gets a number, and
//! throwing away the copy makes all numbers that were given invalid (Nishtala et al., *Scaling Memcache at Facebook*,
//! NSDI 2013, §3.2.1).

use faultline_model::prelude::*;

rules! {
    LOOK = "look", "looks into the cache first", "Nishtala et al. 2013, §2";
    HIT = "hit", "has a copy, and answers", "Nishtala et al. 2013, §2";
    MISS = "miss", "has no copy, and says so", "Nishtala et al. 2013, §2";
    FETCH = "fetch", "goes to the database", "Nishtala et al. 2013, §2";
    TELL = "tell", "says what is so now", "Nishtala et al. 2013, §2";
    FILL = "fill", "has it, and leaves a copy for others", "Nishtala et al. 2013, §2";
    KEEP = "keep", "keeps the copy", "Nishtala et al. 2013, §2";
    LEASE = "lease", "refuses a copy that may be older than the last change", "Nishtala et al. 2013, §3.2.1";
    CHANGE = "change", "changes, and has the copy thrown away", "Nishtala et al. 2013, §4.1";
    FORGET = "forget", "throws its copy away", "Nishtala et al. 2013, §4.1";
    ANSWERED = "answered", "has its answer", "Nishtala et al. 2013, §2";
}

params! {
    pub struct Knobs {
        /// Whether a copy is refused that was fetched before the last change.
        "leases" leases: bool = true, KnobKind::rule("lease");
    }
}

operations! {
    pub enum Op for "reader" {
        Read = "read", "read";
        Write(value: Word) = "write {value}", "write new" for "database";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Get(OpId),
    Hit(OpId, Word),
    /// With the lease: how often the copy had been thrown away.
    Miss(OpId, u64),
    Read(OpId, u64),
    Row(OpId, u64, Word),
    /// A copy, and the lease with which it was fetched.
    Set(u64, Word),
    Delete,
}

/// Any node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct CacheAside {
    pub role: &'static str,
    /// What the database holds, the cache has a copy of, or a reader was told last.
    pub value: Option<Word>,
    /// How often the cache has thrown its copy away.
    pub deletes: u64,
}

type Ctx<'a> = Cx<'a, CacheAside>;

impl CacheAside {
    /// Somebody leaves a copy at the cache.
    fn keep(&mut self, lease: u64, value: Word, cx: &mut Ctx<'_>) {
        if cx.params().leases && lease != self.deletes {
            return cx.because(LEASE);
        }
        self.value = Some(value);
        cx.because(KEEP);
    }

    /// A reader knows what it wanted to know.
    fn told(&mut self, id: OpId, value: Word, cx: &mut Ctx<'_>) {
        self.value = Some(value.clone());
        cx.reply(id, Answer::Done(value));
    }
}

impl Protocol for CacheAside {
    type Msg = Msg;
    type Timer = ();
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = Word;
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "cache-aside",
        name: "Cache filled by its readers",
        claim: "Once nothing changes any more, the cache has what the database has.",
        source: "Nishtala et al.: Scaling Memcache at Facebook. NSDI 2013.",
        servers: 2,
        rules: RULES,
    };

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().many("S", servers, "reader").one("K", "cache").one("D", "database")
    }

    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cast.role(from) != cast.role(to)
    }

    fn boot(saved: Option<Word>, cx: &mut Ctx<'_>) -> CacheAside {
        let value = (cx.role() == "database").then(|| saved.unwrap_or_else(|| "old".into()));
        CacheAside { role: cx.role(), value, deletes: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Get(id) => match &self.value {
                Some(value) => cx.send_by(HIT, from, Msg::Hit(id, value.clone())),
                None => cx.send_by(MISS, from, Msg::Miss(id, self.deletes)),
            },
            Msg::Hit(id, value) => {
                self.told(id, value, cx);
                cx.because(ANSWERED);
            }
            Msg::Miss(id, lease) => cx.send_by(FETCH, cx.cast().the("database"), Msg::Read(id, lease)),
            Msg::Read(id, lease) => {
                let value = self.value.clone().unwrap_or_default();
                // A crash could still undo a write that isn't on disk yet.
                cx.flush();
                cx.send_by(TELL, from, Msg::Row(id, lease, value));
            }
            Msg::Row(id, lease, value) => {
                self.told(id, value.clone(), cx);
                cx.send_by(FILL, cx.cast().the("cache"), Msg::Set(lease, value));
            }
            Msg::Set(lease, value) => self.keep(lease, value, cx),
            Msg::Delete => {
                self.value = None;
                self.deletes += 1;
                cx.because(FORGET);
            }
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let cache = cx.cast().the("cache");
        match op {
            Op::Read => cx.send_by(LOOK, cache, Msg::Get(id)),
            Op::Write(value) => {
                self.value = Some(value.clone());
                cx.persist(value.clone());
                cx.send_by(CHANGE, cache, Msg::Delete);
                cx.reply(id, Answer::Done(value));
            }
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        let (shape, hue) = match self.role {
            "cache" => (Shape::Cylinder, Hue::Amber),
            "database" => (Shape::Cylinder, Hue::Teal),
            _ => (Shape::Circle, Hue::Sky),
        };
        let card = self.value.iter().map(|value| Card::value(value));
        NodeSummary::new(self.role, shape, hue).cells([Cell::row("has", card)])
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Get(_) => MessageLabel::new("look", "", Hue::Sky),
            Msg::Hit(_, value) => MessageLabel::new("have", value, Hue::Green).reply(),
            Msg::Miss(..) => MessageLabel::new("have nothing", "", Hue::Grey).reply(),
            Msg::Read(..) => MessageLabel::new("ask", "", Hue::Sky),
            Msg::Row(_, _, value) => MessageLabel::new("answer", value, Hue::Green).reply(),
            Msg::Set(_, value) => MessageLabel::new("keep", value, Hue::Amber),
            Msg::Delete => MessageLabel::new("throw away", "", Hue::Red),
        }
    }

    fn properties() -> Vec<Property<CacheAside>> {
        vec![
            Property::always(
                "same-in-the-end",
                "When nothing is on its way, the cache has what the database has, or nothing",
                "Nishtala et al. 2013, §3.2.1",
                same_in_the_end,
            )
            .is("K19"),
        ]
    }
}

fn same_in_the_end(global: &GlobalState<'_, CacheAside>) -> Verdict {
    let [cache, database] = ["cache", "database"].map(|role| global.cast.the(role));
    let [copy, truth] = [cache, database].map(|node| (global.node)(node).0.value.as_deref());
    match (copy, truth) {
        (Some(copy), Some(truth))
            if global.quiet && global.up().any(|(_, node)| node.role == "database") && copy != truth =>
        {
            let why = format!("{} has {copy}, and {} has {truth}", global.name(cache), global.name(database));
            broken(why, &[cache, database])
        }
        _ => Ok(()),
    }
}
