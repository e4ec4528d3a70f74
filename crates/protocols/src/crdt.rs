//! Counters, sets and a line of text that each replica changes by itself, and that merge afterwards.
//!
//! Nobody is asked before a change, so it is done at once, also without a network. A replica tells the others all that
//! it has, and whoever hears it merges it with its own: of each number the higher one, of two sets all that is in
//! either. In whatever order, however late and however often that is heard, all have the same in the end (Shapiro,
//! Preguiça, Baquero, Zawirski, *Conflict-Free Replicated Data Types*, SSS 2011). What can be merged so is built with
//! care: a counter has a number for each replica, and a set knows each addition by itself. And that all have the same
//! does not make it right: two can take the last piece.

use faultline_model::prelude::*;

rules! {
    CHANGE = "change", "changes its own copy at once, and tells the others", "Shapiro et al. 2011 §2.1";
    NONE_LEFT = "none-left", "has none left, and refuses", "Shapiro et al., RR-7506 §3.1.4";
    MERGE = "merge", "merges what it hears with what it has", "Shapiro et al. 2011 §2.1, state-based";
    KNOWN = "known", "hears nothing new: it stays as it is", "Shapiro et al. 2011 §2.1, state-based";
    REPEAT = "repeat", "does again what another one has done", "Shapiro et al. 2011 §2.2, operation-based";
    HEARD = "heard", "knows that another one has heard it", "Shapiro et al. 2011 §2.1";
    TELL_AGAIN = "tell-again", "tells those again who have not said that they heard it", "Shapiro et al. 2011 §2.1";
}

choice! {
    /// What leaves a replica after a change.
    pub enum Tell {
        /// All that it has.
        State = "state",
        /// What was done, once; whoever hears it twice does it twice.
        Operation = "operation",
    }
}

choice! {
    /// What happens to an item that one removes while another one adds it.
    pub enum Removal {
        /// It stays: only those additions are removed that the remover has seen.
        AddWins = "add-wins",
        /// It goes, and can never be added again.
        TwoPhase = "two-phase",
    }
}

params! {
    pub struct Knobs {
        /// Whether a counter has a number for each replica; else all count in the same one.
        "own-numbers" own_numbers: bool = true, KnobKind::Flag;
        /// What happens to an item that one removes while another one adds it.
        "removal" removal: Removal = Removal::AddWins, KnobKind::Choice { options: Removal::WORDS };
        /// What a replica tells the others after a change.
        "tell" tell: Tell = Tell::State, KnobKind::Choice { options: Tell::WORDS };
        /// How long a replica waits before it tells those again who have not heard it.
        "tell-again" tell_again: Span = Span::secs(1), KnobKind::span(Span::millis(1), Span::secs(3_600));
    }
}

operations! {
    pub enum Op for "replica" {
        /// One more of something that is counted.
        More(item: Word) = "more {item}", "more egg", "One more";
        /// One less; refused where none is left.
        Less(item: Word) = "less {item}", "less egg", "One less";
        /// Puts an item into the set.
        Add(item: Word) = "add {item}", "add milk";
        /// Takes it out.
        Remove(item: Word) = "remove {item}", "remove milk";
        /// Puts a word into the line, so that it has that place, from 1; beyond the end is at the end.
        Insert(word: Word, place: u64[1..=1_000]) = "insert {word} at {place}", "insert hello at 1";
        /// Takes the word at that place out of the line, if there is one.
        Erase(place: u64[1..=1_000]) = "erase {place}", "erase 1";
    }
}

/// The number in which all count who have none of their own, and the one tag of an item that has no others.
const ALL: &str = "all";

/// A counter: how many each replica has added, and how many it has taken (PN-Counter, RR-7506 §3.1.3).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Counter {
    pub more: SortedMap<Word, u64>,
    pub less: SortedMap<Word, u64>,
}

impl Counter {
    pub fn value(&self) -> i64 {
        self.more.values().sum::<u64>() as i64 - self.less.values().sum::<u64>() as i64
    }
}

/// An addition: whose it was, and which of his.
pub type Tag = (Word, u64);

/// An item of a set, with all additions ever, and those of them that were removed (OR-Set, RR-7506 §3.3.5; with a
/// single tag 2P-Set, §3.3.2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Item {
    pub added: SortedSet<Tag>,
    pub removed: SortedSet<Tag>,
}

impl Item {
    pub fn is_in(&self) -> bool {
        self.added.iter().any(|tag| !self.removed.contains(tag))
    }
}

/// What names a word of the line for ever: a number above all that its writer had seen, and the writer.
pub type Stamp = (u64, Word);

/// A line of text in which each word knows behind which one it was written, and erased ones keep their place
/// (Replicated Growable Array, RR-7506 §3.5.1).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Line {
    /// Each word with its stamp, and that of the word before it.
    pub written: SortedSet<(Stamp, Option<Stamp>, Word)>,
    pub erased: SortedSet<Stamp>,
}

impl Line {
    /// All words ever written, in their order. Of those behind the same word the later one comes first.
    fn all(&self) -> Vec<(&Stamp, &Word)> {
        let mut words: Vec<(&Stamp, &Word)> = vec![];
        for (stamp, behind, word) in &self.written {
            let before = words.iter().position(|(other, _)| Some(*other) == behind.as_ref());
            words.insert(before.map_or(0, |place| place + 1), (stamp, word));
        }
        words
    }

    /// Those that are there.
    fn words(&self) -> Vec<(&Stamp, &Word)> {
        let mut words = self.all();
        words.retain(|(stamp, _)| !self.erased.contains(*stamp));
        words
    }

    fn insert(&mut self, word: Word, place: u64, by: Word) {
        let behind =
            self.words().into_iter().take(place as usize - 1).next_back().map(|(stamp, _)| stamp.clone());
        let highest = self.written.iter().map(|(stamp, ..)| stamp.0).max().unwrap_or(0);
        self.written.insert(((highest + 1, by), behind, word));
    }

    fn erase(&mut self, place: u64) {
        let stamp = self.words().get(place as usize - 1).map(|&(stamp, _)| stamp.clone());
        self.erased.extend(stamp);
    }

    pub fn text(&self) -> String {
        self.words().iter().map(|(_, word)| &***word).collect::<Vec<_>>().join(" ")
    }
}

/// What a replica has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Data {
    pub counters: SortedMap<Word, Counter>,
    pub items: SortedMap<Word, Item>,
    pub line: Line,
}

impl Data {
    /// Does what `by` has done.
    fn change(&mut self, op: &Op, by: &str, knobs: &Knobs) {
        let by = |own: bool| Word::from(if own { by } else { ALL });
        match op {
            Op::More(item) | Op::Less(item) => {
                let counter = self.counters.entry(item.clone()).or_default();
                let numbers = if matches!(op, Op::More(_)) { &mut counter.more } else { &mut counter.less };
                *numbers.entry(by(knobs.own_numbers)).or_default() += 1;
            }
            Op::Add(item) => {
                let by = by(knobs.removal == Removal::AddWins);
                let added = &mut self.items.entry(item.clone()).or_default().added;
                let before = added.iter().filter(|tag| tag.0 == by && &*by != ALL).count() as u64;
                added.insert((by, before));
            }
            Op::Remove(item) => {
                let Item { added, removed } = self.items.entry(item.clone()).or_default();
                removed.extend(added.iter().cloned());
            }
            Op::Insert(word, place) => self.line.insert(word.clone(), *place, by(true)),
            Op::Erase(place) => self.line.erase(*place),
        }
    }

    /// Commutative, associative and idempotent: so neither order nor repetition matters.
    pub fn merge(&mut self, other: &Data) {
        for (name, theirs) in other.counters.iter() {
            let Counter { more, less } = self.counters.entry(name.clone()).or_default();
            for (mine, theirs) in [(more, &theirs.more), (less, &theirs.less)] {
                for (by, &number) in theirs.iter() {
                    let own = mine.entry(by.clone()).or_default();
                    *own = number.max(*own);
                }
            }
        }
        for (name, theirs) in other.items.iter() {
            let Item { added, removed } = self.items.entry(name.clone()).or_default();
            added.extend(theirs.added.iter().cloned());
            removed.extend(theirs.removed.iter().cloned());
        }
        self.line.written.extend(other.line.written.iter().cloned());
        self.line.erased.extend(other.line.erased.iter().cloned());
    }

    /// The items that are in the set, what is counted, and the line.
    fn cards(&self) -> Vec<String> {
        let items = self.items.iter().filter(|(_, item)| item.is_in()).map(|(name, _)| name.to_string());
        items.chain(self.counts()).chain(Some(self.line.text()).filter(|text| !text.is_empty())).collect()
    }

    fn counts(&self) -> impl Iterator<Item = String> {
        self.counters.iter().map(|(name, counter)| match counter.value() {
            less @ ..0 => format!("{} {name} short", -less),
            value => format!("{name} × {value}"),
        })
    }

    /// Each addition and each word for itself, and whether it was taken out again.
    fn entries(&self) -> Vec<(String, bool)> {
        let mut entries = vec![];
        for (name, item) in self.items.iter() {
            let whose = |by: &Word| if by == ALL { name.to_string() } else { format!("{by}’s {name}") };
            entries.extend(item.added.iter().map(|tag| (whose(&tag.0), item.removed.contains(tag))));
        }
        let words = self.line.all().into_iter();
        entries.extend(words.map(|(stamp, word)| (word.to_string(), self.line.erased.contains(stamp))));
        entries
    }

    /// Who has added how many, where each has a number of his own and nobody has taken any.
    fn shares(&self) -> Vec<String> {
        let only_more = self.counters.values().filter(|counter| counter.less.is_empty());
        let numbers = only_more.flat_map(|counter| counter.more.iter()).filter(|(by, _)| &***by != ALL);
        numbers.map(|(by, number)| format!("{by}: {number}")).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// The number of a replica's own changes, and all that it has after them.
    State(u64, Data),
    /// It has heard all up to that change.
    Heard(u64),
    Operation(Op),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    TellAgain,
}

/// A replica, which is asked itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Crdt {
    pub data: Data,
    /// How many changes it has made itself.
    pub changes: u64,
    /// Who has not said that he heard the last one.
    pub silent: SortedSet<NodeId>,
}

type Ctx<'a> = Cx<'a, Crdt>;

impl Crdt {
    /// Tells all that it has to those who have not heard it.
    fn tell(&self, cx: &mut Ctx<'_>) {
        let state = Msg::State(self.changes, self.data.clone());
        self.silent.iter().for_each(|&peer| cx.send(peer, state.clone()));
        if !self.silent.is_empty() {
            cx.arm(Timer::TellAgain, cx.params().tell_again);
        }
    }

    fn save(&self, cx: &mut Ctx<'_>) {
        cx.persist((self.changes, self.data.clone()));
    }
}

impl Protocol for Crdt {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = (u64, Data);
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "crdt",
        name: "Data that merges",
        claim: "Everybody changes his own copy at once, and all have the same in the end.",
        source: "Shapiro, Preguiça, Baquero, Zawirski: Conflict-Free Replicated Data Types. SSS 2011. The same: A \
                 Comprehensive Study of Convergent and Commutative Replicated Data Types. INRIA RR-7506, 2011.",
        servers: 2,
        rules: RULES,
    };

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().many("S", servers, "replica")
    }

    fn boot(saved: Option<(u64, Data)>, cx: &mut Ctx<'_>) -> Crdt {
        let Some((changes, data)) = saved else { return Crdt::default() };
        let replica = Crdt { data, changes, silent: cx.peers().collect() };
        replica.tell(cx);
        replica
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Op::Less(item) = &op
            && self.data.counters.get(item).is_none_or(|counter| counter.value() < 1)
        {
            cx.because(NONE_LEFT);
            return cx.reply(id, Answer::Refused);
        }
        self.data.change(&op, cx.cast().name(cx.me()), cx.params());
        self.changes += 1;
        self.save(cx);
        cx.reply(id, Answer::Done("ok".into()));
        if cx.params().tell == Tell::Operation {
            cx.broadcast(&Msg::Operation(op));
        } else {
            self.silent = cx.peers().collect();
            self.tell(cx);
        }
        cx.because(CHANGE);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // An acknowledgment promises that the state is on disk.
        cx.flush();
        match msg {
            Msg::State(changes, theirs) => {
                let before = self.data.clone();
                self.data.merge(&theirs);
                let news = self.data != before;
                if news {
                    self.save(cx);
                }
                cx.send_by(if news { MERGE } else { KNOWN }, from, Msg::Heard(changes));
            }
            Msg::Heard(changes) => {
                if changes == self.changes {
                    self.silent.remove(&from);
                }
                if self.silent.is_empty() {
                    cx.disarm(Timer::TellAgain);
                }
                cx.because(HEARD);
            }
            Msg::Operation(op) => {
                self.data.change(&op, cx.cast().name(from), cx.params());
                self.save(cx);
                cx.because(REPEAT);
            }
        }
    }

    fn on_timer(&mut self, _: Timer, cx: &mut Ctx<'_>) {
        cx.flush();
        self.tell(cx);
        cx.because(TELL_AGAIN);
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        let entries = self.data.entries().into_iter().chain(self.data.counts().map(|text| (text, false)));
        let cards = entries.map(|(text, gone)| Card::new(text).hue(Hue::Teal).struck(gone)).collect();
        let shares = self.data.shares().into_iter().map(|text| Card::new(text).hue(Hue::Amber).firm(true));
        let cells = [Cell::cards("has", self.data.cards().join(" "), cards), Cell::row("counted", shares)];
        let cells = cells.into_iter().filter(|cell| !cell.drawing.cards().is_empty());
        NodeSummary::new("replica", Shape::Square, Hue::Sky).cells(cells)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::State(_, data) => {
                let shares = data.shares();
                let mut texts = if shares.is_empty() { data.counts().collect() } else { shares };
                texts.extend(
                    data.entries()
                        .into_iter()
                        .map(|(text, gone)| if gone { format!("{text} gone") } else { text }),
                );
                MessageLabel::new("state", texts.join(", "), Hue::Teal)
            }
            Msg::Heard(_) => MessageLabel::new("heard", "", Hue::Green).reply(),
            Msg::Operation(Op::More(item)) => MessageLabel::new("one more", item, Hue::Amber),
            Msg::Operation(Op::Less(item)) => MessageLabel::new("one less", item, Hue::Amber),
            Msg::Operation(Op::Add(item)) => MessageLabel::new("add", item, Hue::Amber),
            Msg::Operation(Op::Remove(item)) => MessageLabel::new("remove", item, Hue::Amber),
            Msg::Operation(Op::Insert(word, place)) => {
                MessageLabel::new("insert", format!("“{word}” as word {place}"), Hue::Amber)
            }
            Msg::Operation(Op::Erase(place)) => {
                MessageLabel::new("erase", format!("word {place}"), Hue::Amber)
            }
        }
    }

    fn properties() -> Vec<Property<Crdt>> {
        vec![
            Property::always(
                "convergence",
                "When nothing is in flight and every link is up, all have the same",
                "Shapiro et al. 2011 §2.3, strong eventual consistency",
                |global| {
                    let all = rested(global);
                    let differ = all.windows(2).find(|pair| pair[0].1.cards() != pair[1].1.cards());
                    differ.map_or(Ok(()), |pair| {
                        let (one, other) = (pair[0].0, pair[1].0);
                        let why = "Nothing is in flight, and yet they differ";
                        broken(
                            format!("{why}: {} and {}.", global.name(one), global.name(other)),
                            &[one, other],
                        )
                    })
                },
            )
            .is("K11"),
            Property::always(
                "every-change-counts",
                "When nothing is in flight, each counter is what was added without what was taken",
                "Shapiro et al., RR-7506 §3.1.2",
                every_change_counts,
            ),
            Property::always(
                "not-below-zero",
                "Nobody takes more than there is",
                "Shapiro et al., RR-7506 §3.1.4",
                |global| {
                    let below = |data: &Data| data.counters.values().any(|counter| counter.value() < 0);
                    let found = global.up().find(|(_, replica)| below(&replica.data));
                    found.map_or(Ok(()), |(id, _)| {
                        broken(format!("{} has less than nothing left.", global.name(id)), &[id])
                    })
                },
            ),
            Property::always(
                "added-is-there",
                "When nothing is in flight, what was added and not removed afterwards is there",
                "Shapiro et al., RR-7506 §3.3.5",
                added_is_there,
            ),
        ]
    }
}

type View<'a, 'b> = &'a GlobalState<'b, Crdt>;

/// What all have when nothing is in flight and everybody is up; empty before that.
fn rested<'a>(global: View<'_, 'a>) -> Vec<(NodeId, &'a Data)> {
    // An unacknowledged state is about to be retransmitted, so it counts as in flight.
    if !global.quiet || global.all().any(|(_, replica, up)| !up || !replica.silent.is_empty()) {
        return vec![];
    }
    global.all().map(|(id, replica, _)| (id, &replica.data)).collect()
}

/// The changes that were made, in their order.
fn made<'a>(global: View<'_, 'a>) -> impl DoubleEndedIterator<Item = &'a Op> {
    let done = global.history.iter().filter(|record| matches!(record.returned, Some((Answer::Done(_), _))));
    done.map(|record| &record.op)
}

fn every_change_counts(global: View<'_, '_>) -> Verdict {
    if has_unanswered_change(global) {
        return Ok(());
    }
    for (id, data) in rested(global) {
        for (name, counter) in data.counters.iter() {
            let count = |op: &Op| match op {
                Op::More(item) if item == name => 1,
                Op::Less(item) if item == name => -1,
                _ => 0,
            };
            let (value, wanted) = (counter.value(), made(global).map(count).sum::<i64>());
            if value != wanted {
                let why = format!("{} has {name} × {value}, and it should be {wanted}.", global.name(id));
                return broken(why, &[id]);
            }
        }
    }
    Ok(())
}

fn added_is_there(global: View<'_, '_>) -> Verdict {
    if has_unanswered_change(global) {
        return Ok(());
    }
    for (id, data) in rested(global) {
        for (name, item) in data.items.iter().filter(|(_, item)| !item.is_in()) {
            let last = made(global).rfind(|op| matches!(op, Op::Add(it) | Op::Remove(it) if it == name));
            if matches!(last, Some(Op::Add(_))) && !item.added.is_empty() {
                let why = format!("{name} was added last, and {} does not have it.", global.name(id));
                return broken(why, &[id]);
            }
        }
    }
    Ok(())
}

/// A change whose replica crashed before answering may or may not have taken effect.
fn has_unanswered_change(global: View<'_, '_>) -> bool {
    global.history.iter().any(|record| record.returned.is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// States after random changes by three replicas.
    fn some(knobs: &Knobs) -> Vec<Data> {
        let ops = ["more egg", "less egg", "add milk", "remove milk", "add tea", "insert a at 2", "erase 1"];
        let state = |number: usize| {
            let mut data = Data::default();
            for place in 0..number % 5 {
                let op = ops[(number / 5 + place * place) % ops.len()].parse().unwrap();
                data.change(&op, ["Ana", "Bo", "Cleo"][number % 3], knobs);
            }
            data
        };
        (0..40).map(state).collect()
    }

    #[test]
    fn words_stay_where_they_were_meant_whatever_another_one_writes() {
        let edit = |data: &Data, by, ops: &[&str]| {
            let mut data = data.clone();
            ops.iter().for_each(|op| data.change(&op.parse().unwrap(), by, &Knobs::default()));
            data
        };
        let both =
            edit(&Data::default(), "Ana", &["insert buy at 1", "insert apples at 9", "insert red at 2"]);
        let mut ana = edit(&both, "Ana", &["insert and at 3", "insert green at 4"]);
        ana.merge(&edit(&both, "Bo", &["insert six at 3", "insert big at 4", "erase 2", "erase 9"]));
        assert_eq!(ana.line.text(), "buy six big and green apples");
    }

    #[test]
    fn order_grouping_and_repetition_make_no_difference_to_a_merge() {
        for removal in [Removal::AddWins, Removal::TwoPhase] {
            let all = some(&Knobs { removal, ..Knobs::default() });
            let merged = |one: &Data, other: &Data| {
                let mut one = one.clone();
                one.merge(other);
                one
            };
            for a in &all {
                assert_eq!(merged(a, a), *a);
                for b in &all {
                    let ab = merged(a, b);
                    assert_eq!(ab, merged(b, a));
                    let regrouped = all.iter().all(|c| merged(&ab, c) == merged(a, &merged(b, c)));
                    assert!(regrouped, "{a:?} {b:?}");
                }
            }
        }
    }
}
