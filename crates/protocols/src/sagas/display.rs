//! Cards, message labels and observables. Steps are blue, compensations amber and failures red.

use faultline_model::prelude::*;

use super::orchestrator::Phase;
use super::properties::{orchestrator, service};
use super::{
    COMPLETE, Customer, Global, Knobs, Msg, ORCHESTRATOR, Orchestrator, Outcome, PRICE, Sagas, Service, Step,
};

const STEP: Hue = Hue::Blue;
const COMPENSATION: Hue = Hue::Amber;

/// A request that a service has handled, as its card shows it.
#[derive(Clone, Copy, Debug)]
pub enum Entry {
    Step,
    /// A step that was repeated, or that arrived after its compensation.
    SkippedStep,
    Failure,
    Compensation,
    SkippedCompensation,
    /// A compensation that found no step to undo.
    EmptyCompensation,
    /// An empty compensation that was recorded in order to refuse the step.
    Cancellation,
}

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The latest reply that a customer has accepted.
    last_reply: Option<Msg>,
}

impl ProtocolDisplay for Sagas {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if let (Some(COMPLETE), Trigger::Message(_, reply)) = (step.rule, step.trigger) {
            display.last_reply = Some(reply.clone());
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Sagas::Orchestrator(orchestrator) => orchestrator_summary(orchestrator),
            Sagas::Service(service) => service_summary(service, knobs, cast),
            Sagas::Customer(customer) => customer_summary(customer, display),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let orchestrator = orchestrator(global);
        if !global.is_safe() {
            let (customer, error) = billing_errors(global).pop()?;
            let name = global.name(customer);
            let text = match error {
                BillingError::ExtraRefund => tr!("{name} got back more than was charged"),
                BillingError::MissingRefund => tr!("{name} paid for an order that was canceled"),
            };
            return Some(SystemVerdict::new(Tone::Bad, text, &[Step::Charge.service()]));
        }
        let (tone, text, nodes) = match current_phase(orchestrator) {
            _ if !conditions.is_running(ORCHESTRATOR) => {
                (Tone::Warn, tr!("The orchestrator is down, so orders must wait"), vec![ORCHESTRATOR])
            }
            Some(Phase::Running(step) | Phase::Compensating(step))
                if !conditions.are_connected(ORCHESTRATOR, step.service()) =>
            {
                (Tone::Warn, tr!("An order is waiting for a service that can’t answer"), vec![step.service()])
            }
            Some(Phase::Running(_)) => {
                (Tone::Neutral, tr!("An order is committing, one step at a time"), vec![])
            }
            Some(Phase::Compensating(_)) => {
                (Tone::Warn, tr!("An order has failed, so its steps are being undone"), vec![])
            }
            Some(Phase::Ended(_)) | None => (Tone::Good, tr!("No order has been left half done"), vec![]),
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Order { .. } => MessageLabel::new(msg!("order"), "", Hue::Violet),
            Msg::Outcome { outcome, .. } => MessageLabel::new(outcome.name(), "", Hue::Violet).reply(),
            Msg::Reserve { .. } => MessageLabel::new(msg!("Reserve"), "", STEP),
            Msg::Charge { .. } => MessageLabel::new(msg!("Charge"), format!("${PRICE}"), STEP),
            Msg::Ship { .. } => MessageLabel::new(msg!("Ship"), "", STEP),
            Msg::Done { .. } => MessageLabel::new(msg!("done"), "", STEP).reply(),
            Msg::Failed { .. } => MessageLabel::new(msg!("Failed"), "", Hue::Red).reply(),
            Msg::Release { .. } => MessageLabel::new(msg!("Release"), "", COMPENSATION),
            Msg::Refund { .. } => MessageLabel::new(msg!("Refund"), format!("${PRICE}"), COMPENSATION),
            Msg::Released { .. } | Msg::Refunded { .. } => {
                MessageLabel::new(msg!("done"), "", COMPENSATION).reply()
            }
            Msg::Check { .. } => MessageLabel::new(msg!("in stock?"), "", Hue::Violet),
            Msg::InStock { count, .. } => {
                MessageLabel::new(msg!("answer"), availability(*count), Hue::Violet).reply()
            }
        }
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let [stock, payment, shipping] = Step::ALL.map(|step| service(global, step));
        let phase = match current_phase(orchestrator(global)) {
            None => "none",
            Some(Phase::Running(Step::Reserve)) => "reserve",
            Some(Phase::Running(Step::Charge)) => "charge",
            Some(Phase::Running(Step::Ship)) => "ship",
            Some(Phase::Compensating(Step::Reserve)) => "release",
            Some(Phase::Compensating(_)) => "refund",
            Some(Phase::Ended(outcome)) => outcome.name(),
        };
        let (charges, refunds) = (payment.records.values()).fold((0, 0), |(charges, refunds), record| {
            (charges + record.commits, refunds + record.compensations)
        });
        let errors = billing_errors(global);
        let count = |kind| errors.iter().filter(|(_, error)| *error == kind).count();
        let mut observables = vec![
            Observable::new("saga.phase", phase),
            Observable::new("items.available", stock.stock(global.params)),
            Observable::new("items.shipped", shipping.total_items()),
            Observable::new("payments.charges", charges),
            Observable::new("payments.refunds", refunds),
            Observable::new("payments.extra-refunds", count(BillingError::ExtraRefund)),
            Observable::new("payments.missing-refunds", count(BillingError::MissingRefund)),
        ];
        for id in global.cast.of_kind(Kind::Client) {
            let name = format!("balance.{}", global.cast.original_name(id).to_ascii_lowercase());
            observables.push(Observable::new(name, payment.balance(id, global.params)));
        }
        observables
    }
}

#[derive(Clone, Copy, PartialEq)]
enum BillingError {
    ExtraRefund,
    MissingRefund,
}

/// Returns the orders that were billed wrongly, by customer and then oldest first.
fn billing_errors(global: &Global<'_>) -> Vec<(NodeId, BillingError)> {
    let mut errors = vec![];
    for (order, record) in service(global, Step::Charge).records.iter() {
        let phase = orchestrator(global).log.get(order).map(|saga| saga.phase);
        if record.compensations > record.commits {
            errors.push((order.customer, BillingError::ExtraRefund));
        } else if record.commits > record.compensations && phase == Some(Phase::Ended(Outcome::Canceled)) {
            errors.push((order.customer, BillingError::MissingRefund));
        }
    }
    errors
}

/// Returns the phase of the first unfinished saga, or else of the last one in the log.
fn current_phase(orchestrator: &Orchestrator) -> Option<Phase> {
    let active = orchestrator.active.keys().next().and_then(|order| orchestrator.log.get(order));
    active.or(orchestrator.log.values().next_back()).map(|saga| saga.phase)
}

fn orchestrator_summary(orchestrator: &Orchestrator) -> NodeSummary {
    let pending = |text: &str, hue| Card::new(text).hue(hue);
    let record = current_phase(orchestrator).map(|phase| match phase {
        Phase::Running(Step::Reserve) => pending(tr!("Reserve pending"), STEP),
        Phase::Running(Step::Charge) => pending(tr!("Charge pending"), STEP),
        Phase::Running(Step::Ship) => pending(tr!("Ship pending"), STEP),
        Phase::Compensating(Step::Reserve) => pending(tr!("Release pending"), COMPENSATION),
        Phase::Compensating(_) => pending(tr!("Refund pending"), COMPENSATION),
        Phase::Ended(Outcome::Shipped) => Card::new(tr!("order shipped")).solid(true),
        Phase::Ended(Outcome::Canceled) => Card::new(tr!("order canceled")).solid(true),
    });
    let mood = if orchestrator.active.is_empty() { Mood::Fine } else { Mood::Busy };
    NodeSummary::new(msg!("orchestrator"), Body::Server, Hue::Slate)
        .mood(mood)
        .cells([Cell::row(msg!("log"), record)])
        .cell(msg!("running"), orchestrator.active.len())
}

fn service_summary(service: &Service, knobs: &Knobs, cast: &Cast) -> NodeSummary {
    let summary = |body| NodeSummary::new(msg!("service"), body, Hue::Slate);
    let summary = match service.step {
        Step::Reserve => summary(Body::Database).cell(msg!("in stock"), service.stock(knobs)),
        Step::Charge => summary(Body::Bank).cells(
            cast.of_kind(Kind::Client)
                .map(|id| Cell::new(cast.name(id), format!("${}", service.balance(id, knobs)))),
        ),
        Step::Ship => summary(Body::Worker).cell(msg!("shipped"), service.total_items()),
    };
    let history = &service.history.0;
    let cards = history.iter().map(|&entry| entry_card(service.step, entry));
    summary.cells((!history.is_empty()).then(|| Cell::row(msg!("history"), cards)))
}

fn entry_card(step: Step, entry: Entry) -> Card {
    let (currency, amount) = if step == Step::Charge { ("$", PRICE) } else { ("", 1) };
    let sign = if step == Step::Ship { '+' } else { '−' };
    let (text, hue) = match entry {
        Entry::Step | Entry::SkippedStep => (format!("{sign}{currency}{amount}"), STEP),
        Entry::Compensation | Entry::SkippedCompensation => (format!("+{currency}{amount}"), COMPENSATION),
        Entry::EmptyCompensation => (format!("+{currency}0"), COMPENSATION),
        Entry::Cancellation => (tr!("canceled").to_owned(), COMPENSATION),
        Entry::Failure => (tr!("Failed").to_owned(), Hue::Red),
    };
    Card::new(text).hue(hue).struck_out(matches!(entry, Entry::SkippedStep | Entry::SkippedCompensation))
}

fn customer_summary(customer: &Customer, display: &DisplayState) -> NodeSummary {
    let cell = match display.last_reply {
        Some(Msg::Outcome { outcome, .. }) => Some(Cell::new(msg!("order"), outcome.name())),
        Some(Msg::InStock { count, .. }) => Some(Cell::new(msg!("sees"), availability(count))),
        _ => None,
    };
    let mood = if customer.is_waiting() { Mood::Busy } else { Mood::Fine };
    NodeSummary::new(msg!("customer"), Body::Phone, Hue::Slate).mood(mood).cells(cell)
}

fn availability(count: i64) -> String {
    if count > 0 { tr!("{count} in stock", count = count) } else { tr!("sold out").to_owned() }
}
