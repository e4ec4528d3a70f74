//! The bank, which executes calls and recognizes duplicates.

use faultline_model::{Annotation, RuleId, prelude::*};

use super::interleaving::{Interleaving, Step};
use super::{
    Ctx, Dedup, EXECUTE, EXECUTE_UNCHECKED, EXPIRE, Msg, Op, QUEUE, READ, RECOVER, RESEND_REPLY, START,
    Timer, UNEXPECTED,
};
use crate::display_only::DisplayOnly;

/// A request that is queued or executing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Job {
    pub from: NodeId,
    pub call: OpId,
    pub op: Op,
}

/// An entry in the deduplication table, holding an executed call's ID and result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct CompletedCall {
    pub call: OpId,
    pub balance: u64,
}

/// A line of the account statement. Only the property checks and the stage read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct StatementEntry {
    pub call: OpId,
    pub amount: u64,
}

/// The bank's durable state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Account {
    pub balance: u64,
    pub statement: Vec<StatementEntry>,
    /// The deduplication table. Empty unless `dedup` is `durable`.
    pub completed: Vec<CompletedCall>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Bank {
    pub balance: u64,
    pub statement: Vec<StatementEntry>,
    /// The deduplication table.
    pub completed: Vec<CompletedCall>,
    /// The job running on each thread.
    pub running: Vec<Option<Job>>,
    /// Requests waiting for a free thread.
    pub waiting: Vec<Job>,
    #[serde(skip)]
    pub(super) interleaving: DisplayOnly<Interleaving>,
}

impl Bank {
    pub(super) fn boot(disk: Option<Account>, cx: &mut Ctx<'_>) -> Bank {
        if disk.is_some() {
            cx.because(RECOVER);
        }
        let Account { balance, statement, completed } = disk.unwrap_or_default();
        let bank = Bank {
            balance,
            statement,
            completed,
            running: vec![None; cx.params().threads as usize],
            waiting: vec![],
            interleaving: DisplayOnly::default(),
        };
        bank.completed.iter().for_each(|entry| schedule_expiry(entry.call, cx));
        bank
    }

    fn recorded_result(&self, call: OpId) -> Option<u64> {
        self.completed.iter().find(|entry| entry.call == call).map(|entry| entry.balance)
    }

    /// Resends the recorded result if `job` is a known duplicate. Returns `true` if it was. The lookup doesn't
    /// need a thread, but is drawn on `thread` if there is one.
    fn reply_if_duplicate(&mut self, job: &Job, thread: Option<usize>, cx: &mut Ctx<'_>) -> bool {
        let Some(balance) = self.recorded_result(job.call) else { return false };
        cx.because(RESEND_REPLY);
        if let Some(thread) = thread {
            self.interleaving.0.record(thread, Step::Hit);
        }
        // The reply must wait until the effect is durable.
        cx.flush();
        cx.send(job.from, Msg::Reply { call: job.call, balance, is_repeat: DisplayOnly(true) });
        true
    }

    pub(super) fn on_request(&mut self, job: Job, cx: &mut Ctx<'_>) {
        let free_thread = self.running.iter().position(Option::is_none);
        if self.reply_if_duplicate(&job, free_thread, cx) {
            return;
        }
        match free_thread {
            Some(thread) => self.start(thread, job, cx),
            None => {
                cx.because(QUEUE);
                self.waiting.push(job);
            }
        }
    }

    fn start(&mut self, thread: usize, job: Job, cx: &mut Ctx<'_>) {
        if cx.params().dedup != Dedup::Off && !cx.params().checks_atomically() && job.op != Op::Balance {
            self.interleaving.0.record(thread, Step::Miss);
        }
        let execution_time = cx.params().execution_time;
        if execution_time == Duration::ZERO {
            let rule = self.finish(thread, &job, cx);
            return cx.because(rule);
        }
        cx.because(START);
        self.running[thread] = Some(job);
        cx.set_timer(Timer::Executed(thread as u64), execution_time);
    }

    pub(super) fn on_executed(&mut self, thread: u64, cx: &mut Ctx<'_>) {
        let thread = thread as usize;
        let Some(job) = self.running.get_mut(thread).and_then(Option::take) else {
            return cx.because(UNEXPECTED);
        };
        let rule = self.finish(thread, &job, cx);
        while !self.waiting.is_empty() && self.running[thread].is_none() {
            let next = self.waiting.remove(0);
            if !self.reply_if_duplicate(&next, Some(thread), cx) {
                self.start(thread, next, cx);
            }
        }
        cx.because(rule);
    }

    /// Applies the call and sends the reply. Returns the rule that describes the outcome.
    fn finish(&mut self, thread: usize, job: &Job, cx: &mut Ctx<'_>) -> RuleId {
        let &Job { from, call, ref op } = job;
        let (dedup, is_atomic) = (cx.params().dedup, cx.params().checks_atomically());
        let mut rule = READ;
        if let Op::Credit(amount) = *op {
            // Check atomically with the effect, in case a concurrent duplicate finished first.
            if is_atomic && self.reply_if_duplicate(job, Some(thread), cx) {
                return RESEND_REPLY;
            }
            rule = if dedup == Dedup::Off { EXECUTE_UNCHECKED } else { EXECUTE };
            self.balance += amount;
            self.statement.push(StatementEntry { call, amount });
            cx.annotate(Annotation::TakesEffect(call));
            if dedup != Dedup::Off {
                self.completed.push(CompletedCall { call, balance: self.balance });
                schedule_expiry(call, cx);
            }
            let step = if is_atomic { Step::ExecuteAtomically } else { Step::Execute };
            self.interleaving.0.record(thread, step);
            self.persist(cx);
        }
        // Don't reveal a balance that isn't durable yet.
        cx.flush();
        cx.send(from, Msg::Reply { call, balance: self.balance, is_repeat: DisplayOnly(false) });
        rule
    }

    fn persist(&self, cx: &mut Ctx<'_>) {
        let completed = if cx.params().dedup == Dedup::Durable { self.completed.clone() } else { vec![] };
        cx.persist(Account { balance: self.balance, statement: self.statement.clone(), completed });
    }

    pub(super) fn on_expire(&mut self, call: OpId, cx: &mut Ctx<'_>) {
        cx.because(EXPIRE);
        self.completed.retain(|entry| entry.call != call);
        if cx.params().dedup == Dedup::Durable {
            self.persist(cx);
        }
    }
}

/// Schedules the expiry of a call ID, unless IDs are kept forever.
fn schedule_expiry(call: OpId, cx: &mut Ctx<'_>) {
    if cx.params().id_lifetime > Duration::ZERO {
        cx.set_timer(Timer::Expire(call), cx.params().id_lifetime);
    }
}
