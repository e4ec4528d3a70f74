//! A customer, who places orders and checks the stock.

use faultline_model::Purpose;
use faultline_model::prelude::*;

use super::{
    COMPLETE, Ctx, Disk, IGNORE, Msg, ORCHESTRATOR, OrderId, PLACE_ORDER, REPEAT_ORDER, Step, Timer,
};

const SHOPPING: Purpose = Purpose::new("background order");
/// A customer's timeout as a multiple of the orchestrator's, since an order takes several requests.
const TIMEOUT_FACTOR: u64 = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct PendingOrder {
    /// The operation to complete. Background orders have none.
    op: Option<OpId>,
    is_deliverable: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Customer {
    order_count: u32,
    orders: SortedMap<OrderId, PendingOrder>,
    checks: SortedSet<OpId>,
}

impl Customer {
    pub(super) fn boot(disk: Option<Disk>, cx: &mut Ctx<'_>) -> Customer {
        schedule_shopping(cx);
        let order_count = if let Some(Disk::OrderCount(count)) = disk { count } else { 0 };
        Customer { order_count, ..Customer::default() }
    }

    pub(super) fn is_waiting(&self) -> bool {
        !self.orders.is_empty() || !self.checks.is_empty()
    }

    pub(super) fn order(&mut self, op: Option<OpId>, is_deliverable: bool, cx: &mut Ctx<'_>) {
        self.start_waiting(cx);
        self.order_count += 1;
        let order = OrderId { customer: cx.me(), number: self.order_count };
        self.orders.insert(order, PendingOrder { op, is_deliverable });
        // An ID that was reused after a crash would be mistaken for a retry.
        cx.persist(Disk::OrderCount(self.order_count));
        cx.send_because(PLACE_ORDER, ORCHESTRATOR, Msg::Order { order, is_deliverable });
    }

    pub(super) fn check_stock(&mut self, op: OpId, cx: &mut Ctx<'_>) {
        self.start_waiting(cx);
        self.checks.insert(op);
        cx.send_because(PLACE_ORDER, Step::Reserve.service(), Msg::Check { op });
    }

    pub(super) fn shop(&mut self, cx: &mut Ctx<'_>) {
        if !self.is_waiting() {
            let is_deliverable = cx.random_between(SHOPPING, 0, 2) > 0;
            self.order(None, is_deliverable, cx);
        }
        schedule_shopping(cx);
    }

    pub(super) fn retry(&self, cx: &mut Ctx<'_>) {
        cx.because(REPEAT_ORDER);
        cx.flush();
        for (&order, pending) in &self.orders {
            cx.send(ORCHESTRATOR, Msg::Order { order, is_deliverable: pending.is_deliverable });
        }
        for &op in &self.checks {
            cx.send(Step::Reserve.service(), Msg::Check { op });
        }
        schedule_retry(cx);
    }

    pub(super) fn on_message(&mut self, msg: &Msg, cx: &mut Ctx<'_>) {
        let (op, result) = match *msg {
            Msg::Outcome { order, outcome } => {
                let Some(pending) = self.orders.remove(&order) else { return cx.because(IGNORE) };
                (pending.op, outcome.name().to_owned())
            }
            Msg::InStock { op, count } if self.checks.contains(&op) => {
                self.checks.remove(&op);
                (Some(op), count.to_string())
            }
            _ => return cx.because(IGNORE),
        };
        cx.because(COMPLETE);
        if let Some(op) = op {
            cx.reply(op, Response::Done(result.as_str().into()));
        }
        if !self.is_waiting() {
            cx.cancel_timer(Timer::Retry);
        }
    }

    fn start_waiting(&self, cx: &mut Ctx<'_>) {
        if !self.is_waiting() {
            schedule_retry(cx);
        }
    }
}

fn schedule_retry(cx: &mut Ctx<'_>) {
    cx.set_timer(Timer::Retry, Duration(cx.params().timeout.0 * TIMEOUT_FACTOR));
}

fn schedule_shopping(cx: &mut Ctx<'_>) {
    let interval = cx.params().interval;
    if interval > Duration::ZERO {
        let delay = cx.random_between(SHOPPING, 1, 2 * interval.0);
        cx.set_timer(Timer::Shop, Duration(delay));
    }
}
