//! Ben-Or's randomized consensus. With the coin disabled, it demonstrates the FLP impossibility result.
//!
//! Processes agree on one bit even though messages can be delayed arbitrarily and a minority may crash.
//! Fischer, Lynch and Paterson (*Impossibility of Distributed Consensus with One Faulty Process*, JACM 1985)
//! proved that no deterministic protocol terminates in every run. An adversary that controls the delivery
//! order can prevent a decision forever without dropping a message or crashing a process. Ben-Or's protocol
//! for crash faults (*Another Advantage of Free Choice*, PODC 1983) defeats the adversary by flipping a coin,
//! and terminates with probability 1.
//!
//! Each round has two phases. Processes first report their estimates, then propose the value reported by a
//! majority, if any. Each phase waits for only `n - f` messages, because `f` processes may have crashed.

mod display;

use std::rc::Rc;

use faultline_model::{Purpose, prelude::*};

rules! {
    REPORT = "report", "starts round 1 and reports its input", "Ben-Or 1983, protocol A, step 1";
    AWAIT_QUORUM = "await-quorum",
        "records the message and waits until it has heard from all but f processes",
        "Ben-Or 1983, protocol A, step 2";
    LATE_MESSAGE = "late-message",
        "ignores the message because it has already finished that phase", "Fischer, Lynch & Paterson 1985";
    PROPOSE = "propose",
        "proposes the value that a majority of all processes reported", "Ben-Or 1983, protocol A, step 2";
    PROPOSE_NOTHING = "propose-nothing",
        "proposes no value because it didn't see a majority for either one",
        "Ben-Or 1983, protocol A, step 2";
    DECIDE = "decide",
        "decides the value because more than f processes proposed it", "Ben-Or 1983, protocol A, step 3";
    DECIDE_EARLY = "decide-early",
        "decides on too few proposals, which the other processes may never see",
        "contrary to Ben-Or 1983, protocol A, step 3";
    ADOPT_PROPOSAL = "adopt-proposal",
        "adopts the proposed value and starts the next round", "Ben-Or 1983, protocol A, step 3";
    FLIP_COIN = "flip-coin",
        "saw no proposed value, so it flips a coin for its next estimate", "Ben-Or 1983, protocol A, step 3";
    KEEP_ESTIMATE = "keep-estimate",
        "saw no proposed value, so it starts the next round with the same estimate",
        "Fischer, Lynch & Paterson 1985, Lemma 3";
    LEARN = "learn", "learns that another process has decided and decides the same value", "Ben-Or 1983";
    ALREADY_DECIDED = "already-decided", "ignores the message because it has already decided", "Ben-Or 1983";
}

choice! {
    pub enum Inputs {
        /// Inputs alternate between 0 and 1, starting with 0.
        Split = "split",
        Zeros = "zeros",
        Ones = "ones",
    }
}

choice! {
    pub enum Coin {
        /// No coin. A process keeps its estimate, which makes the protocol deterministic.
        Disabled = "none",
        Random = "random",
    }
}

params! {
    pub struct Knobs {
        /// Initial values of the processes.
        "inputs" inputs: Inputs = Inputs::Split, KnobKind::Choice { options: Inputs::OPTIONS };
        /// Coin used to pick the next estimate when no value was proposed in a round.
        "coin" coin: Coin = Coin::Random, KnobKind::Choice { options: Coin::OPTIONS };
        /// Whether deciding requires more than f proposals for the value (step 3).
        "enough-proposals" enough_proposals: bool = true, KnobKind::rule("decide");
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Phase {
    Report,
    Proposal,
}

/// A protocol message. Rounds start at 1. A proposal is `None` if no value was reported by a majority.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Report { round: u64, value: bool },
    Proposal { round: u64, value: Option<bool> },
    Decided { value: bool },
}

/// The values received in one phase of one round, by sender. Reports are always `Some`.
type Received = SortedMap<NodeId, Option<bool>>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Process {
    /// The initial value.
    pub input: bool,
    /// The value this process currently favors.
    pub estimate: bool,
    pub round: u64,
    pub phase: Phase,
    /// Messages received for the current phase and later phases.
    pub received: SortedMap<(u64, Phase), Received>,
    /// The round, phase and sender of each message that is still outstanding from a completed phase.
    pub overdue: SortedSet<(u64, Phase, NodeId)>,
    /// Number of messages delivered to this process.
    pub deliveries: u64,
    /// The final decision, once made.
    pub decided: Option<bool>,
}

type Ctx<'a> = Cx<'a, Process>;

const COIN: Purpose = Purpose::new("Ben-Or's coin");

/// Returns `f`, the number of crashes tolerated, which is the largest minority.
fn max_faults(servers: usize) -> usize {
    servers.saturating_sub(1) / 2
}

fn bit_char(value: bool) -> char {
    if value { '1' } else { '0' }
}

impl Process {
    fn record(&mut self, from: NodeId, round: u64, phase: Phase, value: Option<bool>) {
        if !self.overdue.remove(&(round, phase, from)) && (round, phase) >= (self.round, self.phase) {
            self.received.entry((round, phase)).or_default().insert(from, value);
        }
    }

    /// Sends `msg` to every peer and records it locally.
    fn broadcast(&mut self, msg: &Msg, cx: &mut Ctx<'_>) {
        let me = cx.me();
        match *msg {
            Msg::Report { round, value } => self.record(me, round, Phase::Report, Some(value)),
            Msg::Proposal { round, value } => self.record(me, round, Phase::Proposal, value),
            Msg::Decided { .. } => {}
        }
        cx.broadcast(msg);
    }

    /// Advances through as many phases as the received messages allow.
    fn advance(&mut self, cx: &mut Ctx<'_>) {
        let quorum = cx.server_count() - max_faults(cx.server_count());
        while self.decided.is_none() {
            let current = (self.round, self.phase);
            if self.received.get(&current).is_none_or(|received| received.len() < quorum) {
                return;
            }
            let received = self.received.remove(&current).unwrap_or_default();
            let missing = cx.peers().filter(|peer| !received.contains_key(peer));
            self.overdue.extend(missing.map(|peer| (current.0, current.1, peer)));
            match self.phase {
                Phase::Report => self.propose(&received, cx),
                Phase::Proposal => self.finish_round(&received, cx),
            }
        }
    }

    /// Step 2: "If more than N/2 messages have the same v, send (2, r, v, D) to all, else (2, r, ?)".
    fn propose(&mut self, reports: &Received, cx: &mut Ctx<'_>) {
        let has_majority =
            |value| reports.values().filter(|&&report| report == Some(value)).count() > cx.server_count() / 2;
        let value = [false, true].into_iter().find(|&value| has_majority(value));
        cx.because(if value.is_some() { PROPOSE } else { PROPOSE_NOTHING });
        self.phase = Phase::Proposal;
        self.broadcast(&Msg::Proposal { round: self.round, value }, cx);
    }

    /// Step 3: decides if more than f processes proposed a value, adopts it if any did, or flips the coin.
    fn finish_round(&mut self, proposals: &Received, cx: &mut Ctx<'_>) {
        // Any two majorities overlap in a process that reported a single value, so proposals never conflict.
        let value = proposals.values().find_map(|value| *value);
        let count = proposals.values().filter(|value| value.is_some()).count();
        let needed = if cx.params().enough_proposals { max_faults(cx.server_count()) + 1 } else { 1 };
        match value {
            Some(value) if count >= needed => {
                let is_safe = count > max_faults(cx.server_count());
                cx.because(if is_safe { DECIDE } else { DECIDE_EARLY });
                return self.decide(value, cx);
            }
            Some(value) => {
                cx.because(ADOPT_PROPOSAL);
                self.estimate = value;
            }
            None => match cx.params().coin {
                Coin::Disabled => cx.because(KEEP_ESTIMATE),
                Coin::Random => {
                    cx.because(FLIP_COIN);
                    self.estimate = cx.random_between(COIN, 0, 1) == 1;
                }
            },
        }
        self.round += 1;
        self.phase = Phase::Report;
        self.broadcast(&Msg::Report { round: self.round, value: self.estimate }, cx);
    }

    fn decide(&mut self, value: bool, cx: &mut Ctx<'_>) {
        self.decided = Some(value);
        self.estimate = value;
        // Further messages can't change the decision.
        self.received.clear();
        self.overdue.clear();
        self.broadcast(&Msg::Decided { value }, cx);
    }
}

impl Protocol for Process {
    type Msg = Msg;
    type Timer = Never;
    type Op = Never;
    type Ret = Never;
    type Durable = ();
    /// The decisions that processes made before they restarted.
    type Ghost = Vec<(NodeId, bool)>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "ben-or",
        name: "Ben-Or consensus",
        claim: "No two processes decide differently, and with a random coin they all decide with probability 1.",
        source: "Ben-Or: Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols. PODC 1983. \
                 Fischer, Lynch, Paterson: Impossibility of Distributed Consensus with One Faulty Process. \
                 JACM 32(2), 1985.",
        default_servers: 3,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const LIVE_KNOBS: &'static [&'static str] = &["coin"];

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().with_nodes("S", servers, "process")
    }

    /// Starts round 1. Nothing is persisted, because the protocol assumes that crashes are permanent.
    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Process {
        let input = match cx.params().inputs {
            Inputs::Split => cx.cast().rank(cx.me()) % 2 == 1,
            Inputs::Zeros => false,
            Inputs::Ones => true,
        };
        let mut process = Process {
            input,
            estimate: input,
            round: 1,
            phase: Phase::Report,
            received: SortedMap::new(),
            overdue: SortedSet::new(),
            deliveries: 0,
            decided: None,
        };
        cx.because(REPORT);
        process.broadcast(&Msg::Report { round: 1, value: input }, cx);
        process.advance(cx);
        process
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        self.deliveries += 1;
        if self.decided.is_some() {
            return cx.because(ALREADY_DECIDED);
        }
        let current = (self.round, self.phase);
        let (round, phase, value) = match msg {
            Msg::Report { round, value } => (round, Phase::Report, Some(value)),
            Msg::Proposal { round, value } => (round, Phase::Proposal, value),
            Msg::Decided { value } => {
                cx.because(LEARN);
                return self.decide(value, cx);
            }
        };
        cx.because(if (round, phase) < current { LATE_MESSAGE } else { AWAIT_QUORUM });
        self.record(from, round, phase, value);
        self.advance(cx);
    }

    fn epoch(msg: &Msg) -> Option<u64> {
        match *msg {
            Msg::Report { round, .. } | Msg::Proposal { round, .. } => Some(round),
            Msg::Decided { .. } => None,
        }
    }

    fn record_loss(&self, me: NodeId, _: Option<&()>, ghost: &mut Rc<Self::Ghost>) {
        if let Some(value) = self.decided {
            Rc::make_mut(ghost).push((me, value));
        }
    }

    fn properties() -> Vec<Property<Process>> {
        const FLP: &str = "Fischer, Lynch & Paterson 1985";
        vec![
            Property::always("agreement", "No two processes decide differently", FLP, agreement)
                .checker(Checker::Consensus),
            Property::always("validity", "The decided value was some process's input", FLP, validity)
                .checker(Checker::Consensus),
            Property::eventually(
                "termination",
                "Every running process has decided",
                "Ben-Or 1983, Theorem 1",
                termination,
            ),
            Property::sometimes(
                "undecided",
                "After 30 deliveries, no process has crashed or decided, and no message is over a round late",
                "Fischer, Lynch & Paterson 1985, Theorem 1",
                undecided,
            ),
        ]
    }
}

type Global<'a> = GlobalState<'a, Process>;

/// Returns every decision that a process has ever made.
fn decisions(global: &Global<'_>) -> impl Iterator<Item = (NodeId, bool)> {
    let remembered = global.nodes().filter_map(|(id, process, _)| Some((id, process.decided?)));
    global.ghost.iter().copied().chain(remembered)
}

fn agreement(global: &Global<'_>) -> Verdict {
    let mut decided = decisions(global);
    let Some((first, value)) = decided.next() else {
        return Ok(());
    };
    match decided.find(|&(_, decision)| decision != value) {
        None => Ok(()),
        Some((second, _)) => {
            let (left, right) = (global.name(first), global.name(second));
            let (value, opposite) = (bit_char(value), bit_char(!value));
            violation(tr!("{left} decided {value}, but {right} decided {opposite}"), &[first, second])
        }
    }
}

fn validity(global: &Global<'_>) -> Verdict {
    let is_input = |value| global.nodes().any(|(_, process, _)| process.input == value);
    match decisions(global).find(|&(_, value)| !is_input(value)) {
        None => Ok(()),
        Some((id, value)) => violation(
            tr!(
                "{node} decided {value}, which no process had as input",
                node = global.name(id),
                value = bit_char(value)
            ),
            &[id],
        ),
    }
}

fn termination(global: &Global<'_>) -> Verdict {
    let undecided: Vec<NodeId> =
        global.live_nodes().filter(|(_, process)| process.decided.is_none()).map(|(id, _)| id).collect();
    match undecided.first() {
        None => Ok(()),
        Some(&id) => violation(tr!("{node} hasn't decided yet", node = global.name(id)), &undecided),
    }
}

/// Number of deliveries for which the adversary must prevent a decision.
const TARGET_DELIVERIES: u64 = 30;

/// Checks the adversary's goal. For fairness, no message may be delayed by more than one full round.
fn undecided(global: &Global<'_>) -> Verdict {
    let mut deliveries = 0;
    for (id, process, up) in global.nodes() {
        let node = global.name(id);
        if !up {
            return violation(tr!("{node} has crashed, but the adversary must win without crashes"), &[id]);
        }
        if process.decided.is_some() {
            return violation(tr!("{node} has decided"), &[id]);
        }
        let late = process.overdue.iter().find(|(round, _, _)| round + 1 < process.round);
        if let Some((round, _, from)) = late {
            let sender = global.name(*from);
            let reason =
                tr!("the schedule is unfair because {node} hasn't received {sender}'s round {round} message");
            return violation(reason, &[id]);
        }
        deliveries += process.deliveries;
    }
    if deliveries >= TARGET_DELIVERIES {
        return Ok(());
    }
    violation(tr!("no decision after {deliveries} of {target} deliveries", target = TARGET_DELIVERIES), &[])
}
