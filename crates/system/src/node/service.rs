//! A service: it spends its service time, makes its calls, and replies.

use faultline_model::NodeId;
use serde::Serialize;

use super::caller::{Caller, Origin};
use super::{Behavior, Env, Task, settings};
use crate::ghost::{Counter, Gauges};
use crate::message::{self, Answer, Msg, Stamp};
use crate::system::Component;
use crate::treap::TreapSet;

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Service {
    /// Whether the autoscaler has this instance in service.
    is_active: bool,
    /// Whether it still has the sessions that it began the run with, which are those that `sticky` sends here.
    has_first_sessions: bool,
    /// The users who have started a session here since.
    #[serde(skip)]
    sessions: TreapSet<u32>,
}

impl Service {
    pub fn boot(env: &Env<'_, '_>) -> Service {
        Service {
            is_active: env.instance < env.component.initial_count(),
            has_first_sessions: env.cx.incarnation() == 0,
            sessions: TreapSet::default(),
        }
    }

    /// Returns whether a user's session is the one that the run began with, or `None` if there is none here.
    pub fn session(&self, key: u32, instance: u16, component: &Component) -> Option<bool> {
        let is_home =
            self.has_first_sessions && key % u32::from(component.initial_count()) == u32::from(instance);
        (is_home || self.sessions.contains(&key)).then_some(is_home)
    }

    pub fn forget_sessions(&mut self) {
        self.has_first_sessions = false;
        self.sessions = TreapSet::default();
    }
}

impl Behavior for Service {
    fn serve(&mut self, task: Task, caller: &mut Caller, env: &mut Env<'_, '_>) -> bool {
        let (settings, context) = (settings!(env, Service), task.request.context);
        if settings.sessions && self.session(context.key, env.instance, env.component).is_none() {
            self.sessions.insert(context.key);
            env.count(Counter::SessionMisses);
            env.headline = Some(message::SESSION_MISS);
        }
        // A service without calls replies now in any case. The stamp lets the user's screen show the loss.
        if settings.sessions
            && env.component.calls.is_empty()
            && !env.cx.params().values.is_empty()
            && self.session(context.key, env.instance, env.component) == Some(false)
        {
            env.reply(task.reply_to(), Ok(Answer::complete(Some(Stamp::NEW_SESSION))));
            return false;
        }
        let origin = Origin::Remote { to: task.reply_to(), holds_worker: settings.blocking };
        caller.start(origin, context, task.request.deadline.filter(|_| settings.propagate_deadline), env);
        settings.blocking
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        if let Msg::Scale(count) = msg {
            self.is_active = env.instance < count;
        }
    }

    fn measure(&self, gauges: &mut Gauges, _: &Env<'_, '_>) {
        if !self.is_active && gauges.busy_workers == 0 {
            (gauges.cores, gauges.workers) = (0, 0);
        }
    }
}
