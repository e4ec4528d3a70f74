//! The event loop, which connects the clients, the nodes and the services through the network.
//!
//! One thread makes every decision, so the history and the journal agree on the order of events.

use std::io::Write;
use std::time::{Duration, Instant};

use faultline_model::{Purpose, Rng};
use serde_json::Value;

use crate::clients::{Clients, Request};
use crate::cluster::Cluster;
use crate::journal::{DropReason, Fate, NemesisOp};
use crate::message::Message;
use crate::nemesis::{self, Nemesis};
use crate::network::{Address, Network, Packet};
use crate::options::Options;
use crate::process::{Event, MAX_LOG_BYTES, Program};
use crate::report::Misbehavior;
use crate::services::Services;
use crate::store::Files;
use crate::{Cleanup, Error, workload};

/// How often to look for timeouts, faults that are due, exited nodes and signals.
const TICK: Duration = Duration::from_millis(20);

/// The time allowed for starting final operations, in client timeouts.
const FINAL_PHASE_TIMEOUTS: u32 = 6;

/// The number of unexpected messages to clients that counts as a flood, in addition to ten for each operation.
const MAX_UNEXPECTED: usize = 10_000;

/// News from a test in progress.
#[derive(Clone, Debug)]
pub enum Progress {
    /// A new phase or a fault, as a lowercase clause.
    Event(String),
    /// The number of operations so far. It's reported about 50 times a second.
    Operations {
        /// The number that have been invoked.
        invoked: usize,
        /// The number that have succeeded.
        ok: usize,
    },
}

/// A function that receives [`Progress`] with the time since the test began.
pub type Observer<'a> = &'a mut dyn FnMut(Duration, Progress);

/// A reason to end a run early.
enum Stop {
    Misbehavior(Box<Misbehavior>),
    Error(Error),
}

impl From<Box<Misbehavior>> for Stop {
    fn from(misbehavior: Box<Misbehavior>) -> Stop {
        Stop::Misbehavior(misbehavior)
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Stop {
        Stop::Error(error)
    }
}

/// When clients begin operations.
#[derive(Clone, Copy)]
enum Pace {
    Never,
    /// At the requested rate. The next operation is due at this time.
    Next(Duration),
    Immediately,
}

/// A finished run, before its history has been checked.
pub(crate) struct Run {
    pub clients: Clients,
    pub network: Network,
    /// Misbehavior that fails the test regardless of the history.
    pub misbehavior: Option<Misbehavior>,
    /// Suspicious behavior that doesn't fail the test.
    pub suspicious: Vec<Misbehavior>,
    pub warnings: Vec<String>,
}

pub(crate) struct Runner<'a> {
    options: &'a Options,
    cleanup: &'a Cleanup,
    observer: Observer<'a>,
    seed: u64,
    start: Instant,
    next_tick: Duration,
    pace: Pace,
    rng: Rng,
    nemesis: Option<Nemesis>,
    cluster: Cluster<'a>,
    clients: Clients,
    network: Network,
    services: Services,
    /// The number of messages to clients that weren't waiting for them.
    unexpected_count: usize,
    /// The first message to a client that answered no request at all.
    stray_reply: Option<Misbehavior>,
}

fn rng(seed: u64, purpose: &str) -> Rng {
    Rng::new(seed, Purpose::new(purpose), 0, 0)
}

impl<'a> Runner<'a> {
    pub fn new(
        options: &'a Options,
        program: &'a Program,
        files: &'a Files,
        seed: u64,
        cleanup: &'a Cleanup,
        observer: Observer<'a>,
    ) -> Runner<'a> {
        let clients = Clients::new(options, seed);
        let cluster = Cluster::new(options, program, files, clients.setup_request());
        Runner {
            options,
            cleanup,
            observer,
            seed,
            start: Instant::now(),
            next_tick: Duration::ZERO,
            pace: Pace::Never,
            rng: rng(seed, "clients"),
            nemesis: None,
            network: Network::new(&options.faults, &cluster.names, clients.count(), rng(seed, "network")),
            cluster,
            clients,
            services: Services::new(rng(seed, "services")),
            unexpected_count: 0,
            stray_reply: None,
        }
    }

    /// Runs the test. All processes have been killed when this returns.
    pub fn run(mut self) -> Result<Run, Error> {
        let mut misbehavior = match self.run_phases() {
            Ok(()) => None,
            Err(Stop::Misbehavior(misbehavior)) => Some(*misbehavior),
            Err(Stop::Error(error)) => return Err(error),
        };
        let mut suspicious = Vec::from_iter(self.stray_reply);
        let names = self.cluster.names.clone();
        // One lost request isn't a hang, unless nothing else worked either.
        let has_succeeded = self.clients.stats.values().any(|stats| stats.ok > 0);
        let threshold = if has_succeeded { 2 } else { 1 };
        if misbehavior.is_none() {
            let hang = (0..names.len()).find_map(|node| self.cluster.hang(node, threshold));
            if hang.is_none() && !has_succeeded {
                suspicious.extend(self.cluster.unresponsive());
            }
            // A node may wait forever for a message that a fault dropped. That only costs availability.
            if self.options.faults.nemesis.is_empty() { misbehavior = hang } else { suspicious.extend(hang) }
        }
        let mut warnings = Vec::new();
        for (name, tail) in names.iter().zip(self.cluster.stop()) {
            misbehavior
                .iter_mut()
                .chain(&mut suspicious)
                .filter(|m| m.node == *name)
                .for_each(|m| m.attach(&tail));
            if tail.log_is_full {
                warnings.push(format!(
                    "{name} flooded stderr, so its log stops after {} MB",
                    MAX_LOG_BYTES >> 20
                ));
            }
        }
        Ok(Run { clients: self.clients, network: self.network, misbehavior, suspicious, warnings })
    }

    fn run_phases(&mut self) -> Result<(), Stop> {
        let options = self.options;
        for node in 0..self.cluster.names.len() {
            self.cluster.start(self.now(), node)?;
        }
        self.run_until(Duration::MAX, |runner| runner.cluster.is_ready())?;

        self.announce(format!("all nodes are ready; sending requests for {:?}", options.time_limit));
        self.nemesis = Some(Nemesis::new(options, self.now(), rng(self.seed, "nemesis")));
        self.network.is_unreliable = true;
        self.pace = if options.rate > 0.0 { Pace::Next(self.now()) } else { Pace::Never };
        self.run_until(self.now() + options.time_limit, |_| false)?;

        self.pace = Pace::Never;
        self.network.is_unreliable = false;
        for repair in self.nemesis.take().into_iter().flat_map(Nemesis::finish) {
            self.inject(&repair)?;
        }
        self.run_until(Duration::MAX, |runner| runner.cluster.is_ready() && !runner.clients.has_pending())?;
        if !options.workload.kind.has_final_phase() {
            return Ok(());
        }

        self.announce(format!("waiting {:?} for the nodes to converge", options.faults.recovery_time));
        self.run_until(self.now() + options.faults.recovery_time, |_| false)?;

        self.announce("final reads".to_owned());
        self.clients.begin_final_phase();
        self.pace = Pace::Immediately;
        let deadline = self.now() + options.client_timeout() * FINAL_PHASE_TIMEOUTS;
        self.run_until(deadline, |runner| !runner.clients.has_idle() && !runner.clients.has_pending())?;
        self.pace = Pace::Never;
        self.run_until(Duration::MAX, |runner| !runner.clients.has_pending())
    }

    fn now(&self) -> Duration {
        self.start.elapsed()
    }

    fn announce(&mut self, event: String) {
        (self.observer)(self.start.elapsed(), Progress::Event(event));
    }

    fn run_until(&mut self, deadline: Duration, is_done: fn(&Self) -> bool) -> Result<(), Stop> {
        loop {
            let next_invocation = self.invoke_if_due();
            self.route()?;
            let now = self.now();
            if self.next_tick <= now {
                self.tick()?;
                self.route()?;
            }
            if is_done(self) || deadline <= now {
                return Ok(());
            }
            let times = [
                Some(self.next_tick),
                self.network.next_arrival(),
                next_invocation.filter(|_| self.clients.has_idle()),
            ];
            let wake = times.into_iter().flatten().fold(deadline, Duration::min);
            if let Ok(event) = self.cluster.events.recv_timeout(wake.saturating_sub(self.now())) {
                self.accept(event)?;
            }
        }
    }

    /// Begins an operation if one is due and a client is idle. Returns when the next one is due.
    fn invoke_if_due(&mut self) -> Option<Duration> {
        let now = self.now();
        let due = match self.pace {
            Pace::Never => return None,
            Pace::Next(due) => due,
            Pace::Immediately => now,
        };
        if due > now || !self.clients.has_idle() {
            return Some(due);
        }
        self.clients.invoke(now, &mut self.rng);
        if let Pace::Next(next) = &mut self.pace {
            // Small delays are made up, to keep the rate, but a long stall isn't followed by a burst.
            let gap =
                (2.0 * self.rng.next_f64() / self.options.rate).min(self.options.time_limit.as_secs_f64());
            *next = due.max(now.saturating_sub(TICK)) + Duration::from_secs_f64(gap);
            return Some(*next);
        }
        Some(now)
    }

    fn tick(&mut self) -> Result<(), Stop> {
        if self.cleanup.is_interrupted() {
            return Err(Error::Interrupted.into());
        }
        let now = self.now();
        self.next_tick = now + TICK;
        self.cluster.check_health(now)?;
        for (node, sent, request) in self.clients.expire(now) {
            self.cluster.note_timeout(node, sent, request);
        }
        let faults = self.nemesis.as_mut().map(|nemesis| nemesis.poll(now, self.cluster.healthy()));
        faults.iter().flatten().try_for_each(|fault| self.inject(fault))?;
        let ok = self.clients.stats.values().map(|stats| stats.ok).sum();
        (self.observer)(now, Progress::Operations { invoked: self.clients.invoked, ok });
        Ok(())
    }

    fn inject(&mut self, fault: &NemesisOp) -> Result<(), Error> {
        let (now, description) = (self.now(), nemesis::describe(fault, &self.cluster.names));
        self.network.apply(now, fault);
        self.clients.record_fault(now, &description);
        self.announce(description);
        self.cluster.apply(now, fault)
    }

    /// Puts a node's output on the network.
    fn accept(&mut self, event: Event) -> Result<(), Stop> {
        let (now, node) = (self.now(), event.node);
        let Some(message) = self.cluster.observe(now, event)? else { return Ok(()) };
        self.send(Address::Node(node), &message, None)
            .map_err(|problem| Box::new(self.cluster.blame_line(node, &problem, &message.to_json())))?;
        Ok(self.cluster.check_backlog(now, self.network.bytes_in_flight())?)
    }

    fn send(&mut self, from: Address, message: &Message, operation: Option<usize>) -> Result<(), String> {
        if self.options.output.log_net_send {
            log("send", message);
        }
        self.network.send(self.now(), from, message, operation)
    }

    /// Sends a message from a client or a service.
    fn send_body(&mut self, from: Address, dest: &str, body: &Value, operation: Option<usize>) {
        let message = Message::new(self.network.name(from), dest, body);
        self.send(from, &message, operation).expect("the runner only uses known addresses");
    }

    /// Sends the clients' requests, and delivers every message that is due.
    fn route(&mut self) -> Result<(), Stop> {
        loop {
            for (node, body) in std::mem::take(&mut self.cluster.outbox) {
                self.send_body(Address::Setup(node), &self.cluster.names[node].clone(), &body, None);
            }
            for Request { client, node, body } in std::mem::take(&mut self.clients.outbox) {
                let operation = self.clients.operation(client);
                self.send_body(Address::Client(client), &self.cluster.names[node].clone(), &body, operation);
            }
            let now = self.now();
            let Some(packet) = self.network.receive(now) else { return Ok(()) };
            if matches!(packet.to, Address::Node(node) if !self.cluster.deliver(node, &packet)) {
                self.network.settle(packet.number, Fate::Dropped(now, DropReason::NodeDown));
                continue;
            }
            self.network.settle(packet.number, Fate::Delivered(now));
            if self.options.output.log_net_recv {
                log("recv", &packet.message);
            }
            if let Address::Node(sender) = packet.from {
                self.handle(now, sender, &packet).map_err(|problem| {
                    Box::new(self.cluster.blame_line(sender, &problem, &packet.message.to_json()))
                })?;
            }
        }
    }

    /// Handles a node's message to a client or a service. The error completes the sentence "n1 printed …".
    fn handle(&mut self, now: Duration, sender: usize, packet: &Packet) -> Result<(), String> {
        let Packet { to, message, number, .. } = packet;
        let parse = |body: &str| {
            serde_json::from_str::<Value>(body).map_err(|error| format!("unusable JSON ({error})"))
        };
        let was_expected = match *to {
            Address::Node(_) => true,
            Address::Service(service) => {
                let reply = self.services.handle(service, &message.src, &parse(&message.body)?);
                self.send_body(*to, &message.src, &reply, None);
                true
            }
            Address::Setup(node) => self.cluster.receive_setup(now, node, &parse(&message.body)?)?,
            Address::Client(client) => {
                let (reply, operation) =
                    (parse(&workload::quote_big_integers(&message.body))?, self.clients.operation(client));
                if self.stray_reply.is_none() && !self.clients.has_asked(client, &reply) {
                    let problem = "a message that a client ignored, because its `in_reply_to` isn't the `msg_id` of a request";
                    self.stray_reply = Some(self.cluster.blame_line(sender, problem, &message.to_json()));
                }
                let was_expected = self.clients.receive(now, client, reply)?;
                if let Some(record) = self.network.journal.get_mut(*number).filter(|_| was_expected) {
                    record.operation = operation;
                }
                was_expected
            }
        };
        self.unexpected_count += usize::from(!was_expected);
        if self.unexpected_count > MAX_UNEXPECTED + 10 * self.clients.invoked {
            return Err(format!(
                "a flood of messages that no client was waiting for, {} in {now:.1?}",
                self.unexpected_count
            ));
        }
        Ok(())
    }
}

fn log(label: &str, message: &Message) {
    let _ = std::io::stderr().write_all(format!("{label} {}\n", message.to_json()).as_bytes());
}
