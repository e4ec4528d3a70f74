//! The options of `faultline test`. Those that Maelstrom also has keep its names and defaults.

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::RangedU64ValueParser;
use clap::{Args, ValueEnum};

use crate::Error;
use crate::services::Service;
use crate::workload::{self, Kind};

const MAX_NODES: u64 = 1000;
const MAX_CLIENTS: usize = 100_000;

/// The settings of a test.
#[derive(Clone, Debug, Args)]
#[command(args_override_self = true)]
#[group(id = "test")]
pub struct Options {
    /// The program to run as each node.
    #[arg(long, value_name = "PROGRAM")]
    pub bin: PathBuf,
    /// Arguments for the program. Put `--` before them if any starts with a dash.
    pub args: Vec<String>,
    /// The workload and its settings.
    #[command(flatten)]
    pub workload: workload::Options,
    /// The number of nodes, which are named n0, n1 and so on. Overrides --nodes.
    #[arg(long, value_name = "COUNT", value_parser = RangedU64ValueParser::<usize>::new().range(1..=MAX_NODES))]
    pub node_count: Option<usize>,
    /// The names of the nodes.
    #[arg(
        short,
        long,
        alias = "node",
        value_name = "NAMES",
        value_delimiter = ',',
        default_value = "n1,n2,n3,n4,n5"
    )]
    pub nodes: Vec<String>,
    /// The number of clients. `2n` means two for each node.
    #[arg(long, value_name = "COUNT", default_value = "1n", value_parser = parse_concurrency)]
    pub concurrency: Concurrency,
    /// The average number of operations per second, over all clients.
    #[arg(long, default_value = "5", value_parser = parse_number)]
    pub rate: f64,
    /// How long clients send requests, not counting recovery and the final reads.
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = parse_seconds)]
    pub time_limit: Duration,
    /// The fraction of operations that must succeed: a number from 0 to 1, or `total`.
    #[arg(long, value_name = "FRACTION", value_parser = parse_availability)]
    pub availability: Option<f64>,
    /// Repeat the test this many times, stopping at the first that doesn't pass.
    #[arg(long, value_name = "COUNT", default_value = "1", value_parser = clap::value_parser!(u32).range(1..))]
    pub test_count: u32,
    /// How long a client waits for a reply. Defaults to 5, or for lin-kv to ten times the latency and at least 1.
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    pub timeout: Option<Duration>,
    /// How long a node may take to start and answer `init`.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = parse_seconds)]
    pub init_timeout: Duration,
    /// Seeds the choice of operations and faults. Timing still differs from run to run.
    #[arg(long)]
    pub seed: Option<u64>,
    /// The network's behavior and the faults to inject.
    #[command(flatten, next_help_heading = "Faults")]
    pub faults: FaultOptions,
    /// Options for logging and for saving the results.
    #[command(flatten, next_help_heading = "Output")]
    pub output: OutputOptions,
}

/// The network's behavior and the faults to inject.
#[derive(Clone, Debug, Args)]
pub struct FaultOptions {
    /// The mean delay of a message between servers. Messages to and from clients aren't delayed.
    #[arg(long, value_name = "MILLISECONDS", default_value = "0", value_parser = parse_milliseconds)]
    pub latency: Duration,
    /// The distribution of that delay.
    #[arg(long, value_name = "DISTRIBUTION", default_value = "constant")]
    pub latency_dist: LatencyDistribution,
    /// The faults to inject, separated by commas.
    #[arg(long, value_name = "FAULTS", value_delimiter = ',')]
    pub nemesis: Vec<NemesisKind>,
    /// The average length of a partition, pause or outage, and of the gap before the next one.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = parse_seconds)]
    pub nemesis_interval: Duration,
    /// The probability that `--nemesis loss` drops a message.
    #[arg(long, value_name = "FRACTION", default_value = "0.1", value_parser = parse_fraction)]
    pub loss_probability: f64,
    /// The probability that `--nemesis duplicate` delivers a message twice.
    #[arg(long, value_name = "FRACTION", default_value = "0.1", value_parser = parse_fraction)]
    pub duplicate_probability: f64,
    /// How long nodes have to converge between the end of all faults and the final reads.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = parse_seconds)]
    pub recovery_time: Duration,
}

/// Options for logging and for saving the results.
#[derive(Clone, Debug, Args)]
pub struct OutputOptions {
    /// The directory for histories, recordings and the nodes' logs.
    #[arg(long, value_name = "DIRECTORY", default_value = "store")]
    pub store: PathBuf,
    /// Print what the nodes write to stderr.
    #[arg(long)]
    pub log_stderr: bool,
    /// Print each message when it's sent.
    #[arg(long)]
    pub log_net_send: bool,
    /// Print each message when it's delivered.
    #[arg(long)]
    pub log_net_recv: bool,
}

/// The number of clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concurrency {
    /// This many in all.
    Total(usize),
    /// This many for each node.
    PerNode(usize),
}

/// The distribution of message delays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LatencyDistribution {
    /// Always the mean.
    Constant,
    /// Between zero and twice the mean.
    Uniform,
    /// Usually short, with a long tail.
    Exponential,
}

/// A kind of fault that `--nemesis` selects. None of them affects the links to clients and services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum NemesisKind {
    /// Cut the links between groups of nodes.
    Partition,
    /// Drop messages between nodes at random.
    Loss,
    /// Deliver some messages between nodes a second time, a little later.
    #[value(alias = "duplication")]
    Duplicate,
    /// Suspend nodes and resume them (Unix only).
    Pause,
    /// Kill nodes and restart them.
    Kill,
}

impl Options {
    /// Returns the names of the nodes.
    pub fn node_names(&self) -> Vec<String> {
        self.node_count
            .map_or_else(|| self.nodes.clone(), |count| (0..count).map(|i| format!("n{i}")).collect())
    }

    pub(crate) fn client_count(&self) -> usize {
        match self.concurrency {
            Concurrency::Total(count) => count,
            Concurrency::PerNode(count) => count.saturating_mul(self.node_names().len()),
        }
    }

    pub(crate) fn client_timeout(&self) -> Duration {
        self.timeout.unwrap_or(match self.workload.kind {
            Kind::LinKv => (self.faults.latency * 10).max(Duration::from_secs(1)),
            _ => Duration::from_secs(5),
        })
    }

    /// Returns the fraction of operations that must succeed. Maelstrom's `echo` requires all of them to.
    pub(crate) fn required_availability(&self) -> f64 {
        let stops_nodes = self.faults.injects(NemesisKind::Kill) || self.faults.injects(NemesisKind::Pause);
        self.availability.unwrap_or(if self.workload.kind == Kind::Echo && !stops_nodes { 1.0 } else { 0.0 })
    }

    /// Checks the rules that involve more than one value.
    pub(crate) fn validate(&self) -> Result<(), Error> {
        let names = self.node_names();
        let is_reserved =
            |name: &str| name.starts_with('c') || Service::ALL.iter().any(|(service, _)| *service == name);
        let is_word =
            |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "-_".contains(c));
        for (index, name) in names.iter().enumerate() {
            if !is_word(name) || is_reserved(name) || names[..index].contains(name) {
                return Err(Error::Options(format!(
                    "`{name}` can't name a node. Use distinct names such as n1,n2,n3; those that start with c are for clients"
                )));
            }
        }
        if self.client_count() > MAX_CLIENTS {
            return Err(Error::Options(format!("--concurrency allows at most {MAX_CLIENTS} clients")));
        }
        if cfg!(not(unix)) && self.faults.injects(NemesisKind::Pause) {
            return Err(Error::Options(
                "`--nemesis pause` needs Unix signals. Try `--nemesis kill`".to_owned(),
            ));
        }
        Ok(())
    }
}

impl FaultOptions {
    pub(crate) fn injects(&self, kind: NemesisKind) -> bool {
        self.nemesis.contains(&kind)
    }
}

fn parse_concurrency(text: &str) -> Result<Concurrency, &'static str> {
    let count = text.strip_suffix('n').unwrap_or(text).parse().ok().filter(|count| *count > 0);
    count
        .map(if text.ends_with('n') { Concurrency::PerNode } else { Concurrency::Total })
        .ok_or("expected a positive number such as 10, or a multiple of the node count such as 2n")
}

/// The upper limit keeps all arithmetic on durations from overflowing.
fn parse_number(text: &str) -> Result<f64, &'static str> {
    text.parse()
        .ok()
        .filter(|number| (0.0..=1e7).contains(number))
        .ok_or("expected a number from 0 to 10000000")
}

fn parse_seconds(text: &str) -> Result<Duration, &'static str> {
    parse_number(text).map(Duration::from_secs_f64)
}

fn parse_milliseconds(text: &str) -> Result<Duration, &'static str> {
    parse_seconds(text).map(|duration| duration / 1000)
}

fn parse_fraction(text: &str) -> Result<f64, &'static str> {
    text.parse().ok().filter(|number| (0.0..=1.0).contains(number)).ok_or("expected a number from 0 to 1")
}

fn parse_availability(text: &str) -> Result<f64, &'static str> {
    if text == "total" {
        Ok(1.0)
    } else {
        parse_fraction(text).or(Err("expected `total` or a number from 0 to 1"))
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use clap::{Command, FromArgMatches};

    use super::*;

    fn try_parse(line: &str) -> Result<Options, String> {
        let words = ["test", "--bin", "node"].into_iter().chain(line.split_whitespace());
        let matches = Options::augment_args(Command::new("test")).try_get_matches_from(words);
        let options =
            matches.and_then(|matches| Options::from_arg_matches(&matches)).map_err(|e| e.to_string())?;
        options.validate().map_err(|error| error.to_string())?;
        Ok(options)
    }

    pub fn parse(line: &str) -> Options {
        try_parse(line).unwrap_or_else(|error| panic!("{line}: {error}"))
    }

    #[test]
    fn accepts_the_command_lines_of_gossip_glomers_and_maelstrom() {
        for line in [
            "-w echo --nodes n1 --time-limit 10 --log-stderr",
            "-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition",
            "-w broadcast --node-count 25 --rate 100 --topology tree4 --latency 100 --latency-dist exponential",
            "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
            "-w kafka --node-count 2 --concurrency 2n --time-limit 20 --rate 1000",
            "-w txn-rw-register --concurrency 2n --consistency-models read-uncommitted --availability total",
            "-w txn-list-append --consistency-models serializable --key-count 3 --max-txn-length 2",
            "-w lin-kv --concurrency 10n --rate 0 --nemesis partition --nemesis-interval 3 --test-count 5",
            "-w g-set --log-net-send --log-net-recv --rate 1 --rate 0.5",
        ] {
            parse(line);
        }
    }

    #[test]
    fn derives_nodes_clients_and_arguments() {
        let options =
            parse("script.py --nodes a,b --node-count 3 --concurrency 2n --latency 250 -- --verbose");
        assert_eq!(options.node_names(), ["n0", "n1", "n2"]);
        assert_eq!(options.client_count(), 6);
        assert_eq!(options.args, ["script.py", "--verbose"]);
        assert_eq!(options.client_timeout(), Duration::from_millis(2500));
        assert_eq!(parse("-n a -n b --concurrency 7").client_count(), 7);
    }

    #[test]
    fn rejects_unusable_values() {
        for (line, expected) in [
            ("--concurrency 0n", "such as 2n"),
            ("--rate NaN", "a number from 0"),
            ("--availability 99", "`total`"),
            ("--nemesis clock", "partition"),
            ("--nodes n1,n1", "distinct"),
            ("--nodes c1", "for clients"),
            ("--nodes ../n1", "can't name"),
        ] {
            assert!(try_parse(line).unwrap_err().contains(expected), "{line}");
        }
    }
}
