//! The monitor that scales a service by target tracking, as Kubernetes' Horizontal Pod Autoscaler does.

use faultline_model::{Duration, NodeId};
use serde::Serialize;

use super::caller::Caller;
use super::{Behavior, Env, settings};
use crate::ghost::Gauges;
use crate::message::{self, Msg, Timer};

/// The longest wait for replies to a poll.
const POLL_TIMEOUT: Duration = Duration::millis(200);

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Autoscaler {
    active: u16,
    /// The number of instances once those that are starting have started.
    planned: u16,
    replies: u16,
    core_time: Duration,
}

impl Autoscaler {
    pub fn boot(env: &mut Env<'_, '_>) -> Autoscaler {
        let active = env.component.initial_count();
        if let Some(scale) = &settings!(env, Service).autoscale {
            env.after(scale.every.0, Timer::Tick, 0);
        }
        Autoscaler { active, planned: active, replies: 0, core_time: Duration::ZERO }
    }

    fn announce(&self, env: &mut Env<'_, '_>) {
        let nodes = env.component.instances().chain(env.system.callers(env.index));
        nodes.for_each(|node| env.cx.send(node, Msg::Scale(self.active)));
    }
}

impl Behavior for Autoscaler {
    fn on_timer(&mut self, timer: Timer, id: u64, _: &mut Caller, env: &mut Env<'_, '_>) {
        let settings = settings!(env, Service);
        let Some(scale) = &settings.autoscale else { return };
        match timer {
            Timer::Tick => {
                (self.replies, self.core_time) = (0, Duration::ZERO);
                env.component
                    .instances()
                    .take(self.active.into())
                    .for_each(|node| env.cx.send(node, Msg::Poll));
                env.after(POLL_TIMEOUT.min(Duration(scale.every.0.0 / 2)), Timer::Decide, self.active.into());
                env.after(scale.every.0, Timer::Tick, 0);
                return;
            }
            Timer::Decide => {
                let per_instance = scale.every.0.times(settings.cores.0.into()).0 / 1_000
                    * u64::from(scale.target.0.0)
                    / 1_000;
                // An instance that doesn't reply is replaced.
                let needed =
                    self.core_time.0.div_ceil(per_instance.max(1)) + id.saturating_sub(self.replies.into());
                let desired = needed.clamp(settings.instances.0.into(), scale.max.0.into()) as u16;
                if desired > self.planned {
                    self.planned = desired;
                    env.after(scale.delay.0, Timer::Launch, desired.into());
                } else if desired < self.active && self.planned == self.active && id == u64::from(self.active)
                {
                    (self.active, self.planned) = (self.active - 1, self.active - 1);
                    env.cx.because(message::SCALE);
                }
            }
            _ => {
                self.active = self.active.max(id as u16);
                env.cx.because(message::SCALE);
            }
        }
        // Repeating an unchanged count informs callers that have restarted.
        self.announce(env);
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, _: &mut Env<'_, '_>) {
        if let Msg::Load(core_time) = msg {
            (self.replies, self.core_time) = (self.replies.saturating_add(1), self.core_time + core_time);
        }
    }

    fn measure(&self, gauges: &mut Gauges, _: &Env<'_, '_>) {
        *gauges = Gauges::default();
    }
}
