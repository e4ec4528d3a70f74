//! Cards, Ana's screen, reasons, verdicts and observables.

use faultline_model::prelude::*;
use faultline_model::{EntryState, RuleId, ScreenEntry};

use super::figure::{letters, order_nonce, payee_hue};
use super::properties::{agreement, integrity, no_replay, paid, parties, secrecy};
use super::{
    ANSWER, Attacker, Authentication, Bank, CHALLENGE, CHECK_NAME, CHECK_REPLAY, CHECK_SEAL, Customer,
    Global, IMPOSSIBLE, Knobs, LOG_IN, Msg, NO_KEY, Op, Order, PAY, Party, Payment, RULES, Tag, UNEXPECTED,
    WINDOW,
};

/// The number of payments or nonces on the bank's card.
const MAX_SHOWN: usize = 3;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The rule that the node last applied.
    rule: Option<RuleId>,
    /// The node that it last exchanged a message with, other than a receipt.
    partner: Option<NodeId>,
    /// Ana's latest actions, each with the message that started it.
    entries: Vec<(Msg, ScreenEntry)>,
}

impl DisplayState {
    fn update_screen(&mut self, step: &Transition<'_, Authentication>) {
        if let (Trigger::Request(op), Some((_, msg))) = (step.trigger, step.sent().next()) {
            let text = match op {
                Op::Pay(payee, amount) => format!("{payee} ${amount}"),
                Op::Login(peer) => step.cx.cast().name(peer.node()).to_owned(),
                _ => return,
            };
            push_bounded(
                &mut self.entries,
                (msg.clone(), ScreenEntry::new(text, EntryState::Pending)),
                MAX_SHOWN,
            );
        }
        let Trigger::Message(_, reply) = step.trigger else { return };
        let is_reply_to = |sent: &Msg| match (sent, reply) {
            (Msg::Order { order, .. }, Msg::Receipt { nonce }) => order.nonce == *nonce,
            (Msg::Hello { hello: mine, .. }, Msg::Challenge { hello, .. }) => {
                mine == hello && matches!(step.rule, Some(ANSWER | CHECK_NAME))
            }
            _ => false,
        };
        if let Some((_, entry)) =
            self.entries.iter_mut().find(|(sent, entry)| entry.state != EntryState::Done && is_reply_to(sent))
        {
            entry.state = if step.rule == Some(CHECK_NAME) { EntryState::Failed } else { EntryState::Done };
        }
    }
}

impl ProtocolDisplay for Authentication {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.rule = step.rule.or(display.rule);
        display.partner = match step.trigger {
            Trigger::Message(_, Msg::Receipt { .. }) => display.partner,
            Trigger::Message(from, _) => Some(*from),
            _ => step.sent().next().map(|(to, _)| to),
        };
        if matches!(self, Self::Customer(_)) {
            display.update_screen(step);
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Customer(_) => NodeSummary::new(msg!("customer"), Body::Ana, Party::Ana.hue())
                .screen(display.entries.iter().map(|(_, entry)| entry.clone())),
            Self::Attacker(_) => NodeSummary::new(msg!("attacker"), Body::Laptop, Party::Eve.hue()),
            Self::Bank(bank) => bank_summary(bank, knobs, cast),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let hue = match msg {
            Msg::Order { order, .. } => payee_hue(&order.payment.payee),
            _ => msg.lock().map_or(Hue::Slate, Party::hue),
        };
        MessageLabel::new("send", msg.name(), hue)
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if [integrity(global), no_replay(global), agreement(global), secrecy(global)]
            .iter()
            .any(Result::is_err)
        {
            return None;
        }
        let (bank, eve, _) = parties(global);
        let is_connected = |party: Party| conditions.are_connected(party.node(), Party::Eve.node());
        let partner = global.display(Party::Eve.node()).partner;
        let (tone, text) = match partner.and_then(|node| global.display(node).rule) {
            _ if !is_connected(Party::Ana) || !is_connected(Party::Bank) => {
                (Tone::Warn, tr!("Ana can’t reach the bank"))
            }
            Some(PAY) => (Tone::Good, tr!("The bank paid what Ana ordered")),
            Some(CHECK_SEAL) => (Tone::Good, tr!("The bank refused a bad seal")),
            Some(CHECK_REPLAY) => (Tone::Good, tr!("The bank refused a repeat")),
            Some(WINDOW) => (Tone::Good, tr!("The bank refused an old order")),
            Some(CHECK_NAME) => (Tone::Good, tr!("Ana refused the challenge")),
            Some(LOG_IN) if bank.sessions.last()?.peer == Party::Ana => {
                (Tone::Good, tr!("Ana is logged in to the bank"))
            }
            _ => (Tone::Neutral, describe_hand(eve)),
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Letters).then(|| Figure::Letters(letters(global)))
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (bank, eve, ana) = parties(global);
        let held = match eve.in_hand() {
            Some(Msg::Order { order: Order { nonce: Some(_), .. }, .. }) => "numbered-order",
            Some(Msg::Order { .. }) => "order",
            Some(Msg::Hello { .. }) => "hello",
            Some(Msg::Challenge { .. }) => "challenge",
            Some(Msg::Answer { .. }) => "answer",
            Some(Msg::Receipt { .. }) | None => "nothing",
        };
        let lock = eve.in_hand().and_then(Msg::lock).map_or("nobody".to_owned(), |owner| owner.to_string());
        let rule = |party: Party| {
            global.display(party.node()).rule.map_or("none", |rule| RULES[usize::from(rule.0)].id)
        };
        vec![
            Observable::new("eve.holds", held),
            Observable::new("eve.lock", lock),
            Observable::new("eve.captured", eve.captured.len()),
            Observable::new("paid.eve", total_paid(paid(global), "Eve")),
            Observable::new("paid.bo", total_paid(paid(global), "Bo")),
            Observable::new("bank.challenges", bank.challenges),
            Observable::new("bank.logins", bank.sessions.len()),
            Observable::new("bank.rule", rule(Party::Bank)),
            Observable::new("ana.orders", ana.ordered.len()),
            Observable::new("ana.logins", ana.sessions.len()),
            Observable::new("ana.rule", rule(Party::Ana)),
        ]
    }
}

fn describe_hand(eve: &Attacker) -> &'static str {
    let Some(held) = eve.in_hand() else { return tr!("Every message goes through Eve") };
    match held.lock() {
        _ if eve.captured.iter().all(|(_, msg)| msg != held) => tr!("Eve has written her own version"),
        None => tr!("Eve can read this message"),
        Some(Party::Eve) => tr!("Eve has the key to this box"),
        Some(_) => tr!("Eve can’t see inside this box"),
    }
}

fn latest<T>(items: &[T]) -> impl Iterator<Item = &T> {
    items.iter().skip(items.len().saturating_sub(MAX_SHOWN))
}

fn total_paid<'a>(payments: impl IntoIterator<Item = &'a Payment>, payee: &str) -> u32 {
    payments.into_iter().filter(|it| it.payee == payee).map(|it| it.amount).sum()
}

fn bank_summary(bank: &Bank, knobs: &Knobs, cast: &Cast) -> NodeSummary {
    let payees: SortedSet<&Symbol> = latest(&bank.paid).map(|it| &it.payee).collect();
    let totals = payees.into_iter().map(|payee| {
        Card::new(format!("{payee} ${}", total_paid(&bank.paid, payee))).hue(payee_hue(payee)).solid(true)
    });
    NodeSummary::new(msg!("bank"), Body::Bank, Party::Bank.hue())
        .cells([
            Cell::row(msg!("paid"), totals),
            Cell::row(msg!("expects"), bank.pending.last().map(|it| it.challenge.card())),
            Cell::row(msg!("logged in"), bank.sessions.last().map(|it| it.peer.card(cast))),
        ])
        .cells(
            knobs
                .numbers_orders()
                .then(|| Cell::row(msg!("seen"), latest(&bank.recent).filter_map(order_nonce))),
        )
}

fn reason(node: &Authentication, _: &DisplayState, step: &Transition<'_, Authentication>) -> Option<Reason> {
    let name = |party: Party| step.cx.cast().name(party.node());
    let no_key = || Reason::refusal(tr!("I can’t open this box")).brief(tr!("No key"));
    let msg = match step.trigger {
        Trigger::Message(_, msg) => msg,
        Trigger::Request(Op::Relock(_)) if step.rule == Some(IMPOSSIBLE) => return Some(no_key()),
        _ => return None,
    };
    Some(match (step.rule?, msg, node) {
        (NO_KEY, ..) => no_key(),
        (UNEXPECTED, ..) => Reason::refusal(tr!("I’m not waiting for this")).brief(tr!("Ignored")),
        (PAY, Msg::Order { tag: Some(Tag::Mac(_)), .. }, _) => {
            Reason::new(tr!("The seal matches")).brief(tr!("Seal OK"))
        }
        (PAY, Msg::Order { tag: Some(Tag::Hash(_)), .. }, _) => {
            Reason::new(tr!("The hash matches")).brief(tr!("Hash OK"))
        }
        (CHECK_SEAL, ..) => Reason::refusal(tr!("The seal doesn’t match")).brief(tr!("Bad seal")),
        (CHECK_REPLAY, Msg::Order { order, .. }, _) => {
            let text = match order.nonce {
                Some(nonce) => tr!("I’ve already paid #{nonce}"),
                None => tr!("I’ve paid one just like it").to_owned(),
            };
            Reason::refusal(text).brief(tr!("Seen it"))
        }
        (WINDOW, Msg::Order { order, .. }, _) => {
            let nonce = order.nonce?;
            Reason::refusal(tr!("#{nonce} is too old to check")).brief(tr!("Too old"))
        }
        (CHALLENGE, Msg::Hello { caller, .. }, _) => {
            Reason::new(tr!("If you’re {name}, open this", name = name(*caller))).brief(tr!("Prove it"))
        }
        (
            ANSWER,
            Msg::Challenge { hello: nonce, .. },
            Authentication::Customer(Customer { sessions, .. }),
        )
        | (LOG_IN, Msg::Answer { challenge: nonce, .. }, Authentication::Bank(Bank { sessions, .. })) => {
            let (nonce, peer) = (nonce.card().text, name(sessions.last()?.peer));
            Reason::new(tr!("My {nonce} is back, so it’s {peer}")).brief(tr!("It’s {peer}"))
        }
        (CHECK_NAME, Msg::Challenge { name: Some(named), .. }, Authentication::Customer(ana)) => {
            let (called, sender) = (name(ana.calling?.0), name(*named));
            Reason::refusal(tr!("I called {called}, not {sender}")).brief(tr!("Wrong name"))
        }
        _ => return None,
    })
}
