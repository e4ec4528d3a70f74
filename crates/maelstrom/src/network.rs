//! The network: it delays, drops, duplicates and counts messages. It has no clock and does no I/O.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;

use faultline_model::Rng;
use serde::Serialize;

use crate::journal::{DropReason, Fate, Journal, MessageRecord, NemesisOp};
use crate::message::Message;
use crate::options::{FaultOptions, LatencyDistribution, NemesisKind};
use crate::services::Service;

/// The most by which a duplicate trails its original, apart from latency.
const MAX_DUPLICATE_DELAY: Duration = Duration::from_millis(100);

/// The approximate memory used by a message in flight, apart from its body, in bytes.
const PACKET_OVERHEAD: usize = 300;

/// A participant in the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Address {
    Node(usize),
    /// The client that sends `init` and the workload's setup request to a node.
    Setup(usize),
    Client(usize),
    Service(Service),
}

impl Address {
    fn is_client(self) -> bool {
        matches!(self, Address::Setup(_) | Address::Client(_))
    }
}

/// A message in flight.
pub(crate) struct Packet {
    /// The actual sender. It differs from the message's `src` when a node forwards a client's request.
    pub from: Address,
    pub to: Address,
    pub message: Message,
    /// The message's number in the journal.
    pub number: u64,
}

/// The number of messages sent, counted as in Maelstrom: a dropped message counts, and so does setup.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct MessageCounts {
    /// Messages to or from clients.
    pub clients: u64,
    /// Messages among nodes and services.
    pub servers: u64,
    /// Messages that a fault discarded.
    pub dropped: u64,
}

pub(crate) struct Network {
    options: FaultOptions,
    rng: Rng,
    addresses: HashMap<Arc<str>, Address>,
    names: HashMap<Address, Arc<str>>,
    /// Messages by arrival time and number.
    in_flight: BTreeMap<(Duration, u64), Packet>,
    bytes_in_flight: usize,
    /// The sorted pairs of nodes that a partition separates.
    cut_links: Vec<(usize, usize)>,
    /// Whether loss and duplication apply, if they were requested.
    pub is_unreliable: bool,
    pub counts: MessageCounts,
    pub journal: Journal,
}

impl Network {
    pub fn new(options: &FaultOptions, nodes: &[String], client_count: usize, rng: Rng) -> Network {
        let clients = (0..nodes.len()).map(Address::Setup).chain((0..client_count).map(Address::Client));
        let names: HashMap<Address, Arc<str>> = (clients.enumerate())
            .map(|(number, address)| (address, format!("c{number}").into()))
            .chain(nodes.iter().enumerate().map(|(index, name)| (Address::Node(index), name.as_str().into())))
            .chain(Service::ALL.map(|(name, service)| (Address::Service(service), name.into())))
            .collect();
        Network {
            options: options.clone(),
            rng,
            addresses: names.iter().map(|(address, name)| (name.clone(), *address)).collect(),
            names,
            in_flight: BTreeMap::new(),
            bytes_in_flight: 0,
            cut_links: Vec::new(),
            is_unreliable: false,
            counts: MessageCounts::default(),
            journal: Journal::default(),
        }
    }

    pub fn name(&self, address: Address) -> &str {
        &self.names[&address]
    }

    /// Accepts a message. If its `src` or `dest` is unknown, the error completes the sentence "n1 printed …".
    pub fn send(
        &mut self,
        now: Duration,
        from: Address,
        message: &Message,
        operation: Option<usize>,
    ) -> Result<(), String> {
        let Some(&src) = self.addresses.get(message.src.as_str()) else {
            return Err("a message with an unknown `src`. Use the `node_id` from `init`".to_owned());
        };
        let Some(&to) = self.addresses.get(message.dest.as_str()) else {
            let services = Service::ALL.map(|(name, _)| name).join(", ");
            return Err(format!(
                "a message with an unknown `dest`. It must be one of the `node_ids` from `init`, a client, or one of {services}"
            ));
        };
        let counter = if src.is_client() || to.is_client() {
            &mut self.counts.clients
        } else {
            &mut self.counts.servers
        };
        *counter += 1;

        let is_between_nodes = matches!((from, to), (Address::Node(a), Address::Node(b)) if a != b);
        let mut strikes = |kind, probability| {
            self.is_unreliable
                && is_between_nodes
                && self.options.injects(kind)
                && self.rng.next_f64() < probability
        };
        let is_lost = strikes(NemesisKind::Loss, self.options.loss_probability);
        let is_duplicated = strikes(NemesisKind::Duplicate, self.options.duplicate_probability);
        for copy in 0..=u8::from(is_duplicated && !is_lost) {
            let number = self.journal.record(MessageRecord {
                src: self.names[&from].clone(),
                dest: self.names[&to].clone(),
                kind: message.kind.as_str().into(),
                body: message.body.as_str().into(),
                operation,
                sent: now,
                fate: Fate::InFlight,
            });
            if is_lost {
                self.settle(number, Fate::Dropped(now, DropReason::Loss));
                break;
            }
            // Delaying clients would only widen each operation's interval, which hides anomalies.
            let mut delay =
                if from.is_client() || to.is_client() { Duration::ZERO } else { self.sample_latency() };
            if copy > 0 {
                delay += MAX_DUPLICATE_DELAY.mul_f64(self.rng.next_f64());
            }
            self.bytes_in_flight += message.body.len() + PACKET_OVERHEAD;
            self.in_flight
                .insert((now + delay, number), Packet { from, to, message: message.clone(), number });
        }
        Ok(())
    }

    fn sample_latency(&mut self) -> Duration {
        self.options.latency.mul_f64(match self.options.latency_dist {
            LatencyDistribution::Constant => 1.0,
            LatencyDistribution::Uniform => 2.0 * self.rng.next_f64(),
            LatencyDistribution::Exponential => -(1.0 - self.rng.next_f64()).ln(),
        })
    }

    pub fn next_arrival(&self) -> Option<Duration> {
        self.in_flight.first_key_value().map(|((time, _), _)| *time)
    }

    pub fn bytes_in_flight(&self) -> usize {
        self.bytes_in_flight
    }

    /// Returns the next message that has arrived by `now`. The caller must [settle](Self::settle) it.
    pub fn receive(&mut self, now: Duration) -> Option<Packet> {
        loop {
            let packet = self.in_flight.first_entry().filter(|entry| entry.key().0 <= now)?.remove();
            self.bytes_in_flight -= packet.message.body.len() + PACKET_OVERHEAD;
            match (packet.from, packet.to) {
                (Address::Node(a), Address::Node(b))
                    if self.cut_links.binary_search(&(a.min(b), a.max(b))).is_ok() =>
                {
                    self.settle(packet.number, Fate::Dropped(now, DropReason::Partition));
                }
                _ => return Some(packet),
            }
        }
    }

    /// Records what became of a message.
    pub fn settle(&mut self, number: u64, fate: Fate) {
        self.counts.dropped += u64::from(matches!(fate, Fate::Dropped(..)));
        self.journal.settle(number, fate);
    }

    /// Records a fault, and carries it out if it concerns the network.
    pub fn apply(&mut self, now: Duration, fault: &NemesisOp) {
        match fault {
            NemesisOp::Partition(links) => {
                self.cut_links.clone_from(links);
                self.cut_links.sort_unstable();
            }
            NemesisOp::Heal => self.cut_links.clear(),
            _ => {}
        }
        self.journal.faults.push((now, fault.clone()));
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Purpose;
    use serde_json::json;

    use super::*;
    use crate::options::tests::parse;

    const LATER: Duration = Duration::from_secs(1000);

    fn network(line: &str) -> Network {
        let options = parse(&format!("--node-count 3 {line}"));
        let mut network =
            Network::new(&options.faults, &options.node_names(), 1, Rng::new(1, Purpose::new("test"), 0, 0));
        network.is_unreliable = true;
        network
    }

    /// Sends 1,000 messages at time zero, and returns the arrival times in milliseconds.
    fn arrivals(network: &mut Network, src: &str, dest: &str) -> Vec<u128> {
        let (from, message) = (network.addresses[src], Message::new(src, dest, &json!({})));
        (0..1000).for_each(|_| network.send(Duration::ZERO, from, &message, None).unwrap());
        let times =
            std::iter::from_fn(|| network.next_arrival().filter(|_| network.receive(LATER).is_some()));
        times.map(|time| time.as_millis()).collect()
    }

    #[test]
    fn each_distribution_has_the_requested_mean() {
        for (distribution, longest) in
            [("constant", 100..101), ("uniform", 190..200), ("exponential", 400..2000)]
        {
            let times =
                arrivals(&mut network(&format!("--latency 100 --latency-dist {distribution}")), "n0", "n1");
            assert!((90..110).contains(&(times.iter().sum::<u128>() / 1000)), "{distribution}");
            assert!(longest.contains(&times[999]), "{distribution}");
        }
    }

    #[test]
    fn a_message_does_not_arrive_early() {
        let mut network = network("--latency 100");
        network.send(Duration::ZERO, Address::Node(0), &Message::new("n0", "n1", &json!({})), None).unwrap();
        assert!(network.receive(Duration::from_millis(99)).is_none());
        assert!(network.receive(Duration::from_millis(100)).is_some());
        assert_eq!(network.bytes_in_flight(), 0);
    }

    #[test]
    fn faults_spare_clients_and_services() {
        let mut network = network("--latency 100 --nemesis loss,duplicate --loss-probability 1");
        assert_eq!(arrivals(&mut network, "n0", "c3"), [0; 1000]);
        assert_eq!(arrivals(&mut network, "n0", "lin-kv"), [100; 1000]);
        assert!(arrivals(&mut network, "n0", "n1").is_empty());
        assert_eq!(
            [network.counts.clients, network.counts.servers, network.counts.dropped],
            [1000, 2000, 1000]
        );
    }

    #[test]
    fn loss_and_duplication_last_until_recovery() {
        for (fault, expected) in [("loss", 860..940), ("duplicate", 1060..1140)] {
            let mut network = network(&format!("--nemesis {fault}"));
            assert!(expected.contains(&arrivals(&mut network, "n0", "n1").len()), "{fault}");
            network.is_unreliable = false;
            assert_eq!(arrivals(&mut network, "n0", "n1").len(), 1000);
        }
    }

    #[test]
    fn a_partition_cuts_both_directions_even_for_forwarded_requests() {
        let mut network = network("");
        network.apply(Duration::ZERO, &NemesisOp::Partition(vec![(0, 2), (0, 1)]));
        let delivered =
            [("n0", "n1"), ("n2", "n0"), ("n1", "n2")].map(|(a, b)| arrivals(&mut network, a, b).len());
        assert_eq!(delivered, [0, 0, 1000]);
        network.send(Duration::ZERO, Address::Node(0), &Message::new("c3", "n1", &json!({})), None).unwrap();
        assert!(network.receive(LATER).is_none());
        network.apply(Duration::ZERO, &NemesisOp::Heal);
        assert_eq!(arrivals(&mut network, "n0", "n1").len(), 1000);
    }
}
