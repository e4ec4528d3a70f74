//! Node summaries, message labels, the verdict and observables.
//!
//! The stage shows each credit from the payer's side, as a charge to an account.

use faultline_model::{OpRecord, prelude::*};

use super::properties::{Global, bank, credits, is_confirmed, miscounted_credits};
use super::{Bank, CALL, COMPLETE, Dedup, GIVE_UP, Knobs, Msg, Op, RAISE, RETURN, RemoteProcedureCall, Stub};
use crate::all_clear::all_clear;

/// The most charges that fit in a row of the bank's summary.
const MAX_CHARGES: usize = 3;
/// The most keys that fit in a row of the bank's summary.
const MAX_KEYS: usize = 2;
/// The dollars in the payer's account before the first charge.
const OPENING_FUNDS: u64 = 100;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// Whether the last call to finish got a reply. A client forgets this when it calls again.
    succeeded: Option<bool>,
    /// The number of duplicates recognized since the bank last started.
    duplicates_caught: u32,
}

impl ProtocolDisplay for RemoteProcedureCall {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match step.rule {
            Some(CALL) => display.succeeded = None,
            Some(COMPLETE | RETURN) => display.succeeded = Some(true),
            Some(GIVE_UP | RAISE) => display.succeeded = Some(false),
            _ => {}
        }
        let repeats =
            step.sent().filter(|(_, msg)| matches!(msg, Msg::Reply { is_repeat, .. } if is_repeat.0));
        display.duplicates_caught += repeats.count() as u32;
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Stub(stub) => stub_summary(stub, display, knobs),
            Self::Bank(bank) => bank_summary(bank, knobs),
            Self::Client { pending } => {
                let (role, mood) =
                    if pending.is_empty() { ("program", Mood::Fine) } else { ("calling", Mood::Busy) };
                let result = display.succeeded.map(|succeeded| Cell::row("result", [result_card(succeeded)]));
                NodeSummary::new(role, Body::Laptop, Hue::Gray).mood(mood).cells(result)
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Call { op, .. } => MessageLabel::new("call", op, Hue::Gray).hidden(),
            Msg::Request { call, op: Op::Credit(amount), has_key } => {
                let text = if has_key.0 {
                    tr!("${amount}, key {key}", amount = amount, key = call.0)
                } else {
                    format!("${amount}")
                };
                MessageLabel::new(msg!("Pay"), text, Hue::Pink)
            }
            Msg::Request { op: Op::Balance, .. } => MessageLabel::new(msg!("Balance?"), "", Hue::Pink),
            Msg::Reply { is_repeat, .. } => {
                let verb = if is_repeat.0 { msg!("OK again") } else { msg!("OK") };
                MessageLabel::new(verb, "", Hue::Teal).reply()
            }
            Msg::Return { balance: Some(balance), .. } => {
                MessageLabel::new("return", balance, Hue::Green).reply().hidden()
            }
            Msg::Return { balance: None, .. } => {
                MessageLabel::new("exception", "", Hue::Red).reply().hidden()
            }
        }
    }

    /// Reports any double charge. Otherwise, judges the last payment to finish, or else the first to start.
    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let (bank_id, bank) = bank(global);
        let stub_id = global.cast.node_with_role("stub");
        // A double charge is news for as long as the bank's summary shows it.
        let is_shown = |call| bank.statement.iter().rev().take(MAX_CHARGES).any(|entry| entry.call == call);
        let mut miscounted = miscounted_credits(global).into_iter();
        if let Some((_, count)) = miscounted.rfind(|&(record, count)| count == 0 || is_shown(record.id)) {
            let text = match count {
                0 => tr!("The bank lost a confirmed payment").to_owned(),
                2 => tr!("One payment was charged twice").to_owned(),
                _ => tr!("One payment was charged {count} times", count = count),
            };
            return Some(SystemVerdict::new(Tone::Bad, text, &[bank_id]));
        }
        if !conditions.are_connected(stub_id, bank_id) {
            return Some(SystemVerdict::new(Tone::Warn, tr!("Payments can’t reach the bank"), &[]));
        }
        let payments = || credits(global).map(|(record, _)| record);
        let payment = payments().filter(|it| it.returned.is_some()).last().or_else(|| payments().next());
        let is_charged = payment.is_some_and(|it| bank.has_charged(it.id));
        let succeeded = payment.filter(|it| it.returned.is_some()).map(is_confirmed);
        let (tone, text) = match (succeeded, is_charged) {
            (None, false) => (Tone::Neutral, tr!("Nothing has been charged")),
            (None, true) => (Tone::Neutral, tr!("Charged once, but not confirmed yet")),
            (Some(true), _) => return Some(all_clear(global, tr!("Charged once, and confirmed"))),
            (Some(false), true) => (Tone::Warn, tr!("Charged, but the customer sees an error")),
            (Some(false), false) => (Tone::Warn, tr!("An error, and no charge so far")),
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        let (_, bank) = bank(global);
        (kind == FigureKind::Lanes)
            .then(|| bank.interleaving.0.lanes(bank.running.len()).map(Figure::Lanes))?
    }

    /// Returns these observables:
    ///
    /// - `account.balance`, the total that has been credited
    /// - `payments.charged-with-error`, the calls that took effect but raised an exception
    /// - `duplicates.caught`, the duplicates that the bank has recognized since it last started
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (id, bank) = bank(global);
        let is_charged_with_error = |record: &OpRecord<Self>| {
            record.returned.is_some() && !is_confirmed(record) && bank.has_charged(record.id)
        };
        vec![
            Observable::new("account.balance", bank.balance),
            Observable::new(
                "payments.charged-with-error",
                credits(global).filter(|(record, _)| is_charged_with_error(record)).count(),
            ),
            Observable::new("duplicates.caught", global.display(id).duplicates_caught),
        ]
    }
}

fn stub_summary(stub: &Stub, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let latest = stub.calls.last();
    let (mood, status) = match latest {
        Some(call) if call.attempts > 1 => (Mood::Worried, Some(Card::new(tr!("retrying")))),
        Some(_) => (Mood::Busy, Some(Card::new(tr!("waiting")))),
        None if display.succeeded == Some(false) => (Mood::Worried, Some(result_card(false))),
        None => (Mood::Fine, display.succeeded.map(result_card)),
    };
    let key = latest.filter(|_| knobs.dedup != Dedup::Off).map(|last| Cell::row("id", [key_card(last.call)]));
    let attempts = latest.map(|last| {
        Cell::new("asked", tr!("{count} of {total}", count = last.attempts, total = knobs.retries + 1))
    });
    NodeSummary::new("stub", Body::Server, Hue::Violet)
        .mood(mood)
        .timer_arc("timeout")
        .cells(status.map(|card| Cell::row(msg!("payment"), [card])))
        .cells(key.map(Cell::detail))
        .cells(attempts.map(Cell::detail))
}

fn bank_summary(bank: &Bank, knobs: &Knobs) -> NodeSummary {
    let job_count = bank.running.iter().flatten().count() + bank.waiting.len();
    let funds = match OPENING_FUNDS.checked_sub(bank.balance) {
        Some(funds) => format!("${funds}"),
        None => format!("−${}", bank.balance - OPENING_FUNDS),
    };
    let storage = match knobs.dedup {
        Dedup::Off => None,
        Dedup::Memory => Some(Storage::Memory),
        Dedup::Durable => Some(Storage::Disk),
    };
    NodeSummary::new("bank", Body::Bank, Hue::Teal)
        .mood(if job_count > 0 { Mood::Busy } else { Mood::Fine })
        .timer_arc("executed")
        .cells([Cell::new(msg!("account"), funds).stored(Storage::Disk)])
        .cells((!bank.statement.is_empty()).then(|| bank.charges_cell()))
        .cells(storage.map(|storage| bank.keys_cell().stored(storage)))
        .cells((job_count > 0).then(|| Cell::new("at work on", job_count).detail()))
}

impl Bank {
    fn has_charged(&self, call: OpId) -> bool {
        self.statement.iter().any(|entry| entry.call == call)
    }

    /// Returns a card for each of the latest recorded call IDs.
    fn keys_cell(&self) -> Cell {
        let latest = &self.completed[self.completed.len().saturating_sub(MAX_KEYS)..];
        let none = latest.is_empty().then(|| Card::new(tr!("no keys")));
        Cell::row(msg!("saved"), latest.iter().map(|entry| key_card(entry.call)).chain(none))
    }

    /// Returns a card for each of the latest charges, in red if it repeats a call.
    fn charges_cell(&self) -> Cell {
        let latest = self.statement.iter().enumerate().skip(self.statement.len().saturating_sub(MAX_CHARGES));
        let cards = latest.map(|(index, entry)| {
            let is_repeat = self.statement[..index].iter().any(|earlier| earlier.call == entry.call);
            Card::new(format!("−${}", entry.amount))
                .hue(if is_repeat { Hue::Red } else { Hue::Teal })
                .solid(true)
        });
        Cell::row(msg!("charges"), cards)
    }
}

fn key_card(call: OpId) -> Card {
    Card::new(tr!("key {key}", key = call.0)).hue(Hue::Pink).solid(true)
}

fn result_card(succeeded: bool) -> Card {
    let (text, hue) = if succeeded { (tr!("success"), Hue::Green) } else { (tr!("error"), Hue::Red) };
    Card::new(text).hue(hue).solid(true)
}
