//! Design problems: a system that misses its objectives, and the rules for changing it.

use serde::Deserialize;

use crate::file::{Access, Autoscale, Cache, Call, from_yaml};
use crate::system::Kind;
use crate::{FileError, Report, System, SystemFile, simulate};

/// The seeds on which a design must meet the objectives.
const SEEDS: [u64; 5] = [1, 2, 3, 4, 5];

/// The settings that describe the problem rather than the design: of the file, of clients, and of servers.
const GIVEN: &[&str] = &["duration", "warmup", "zones", "network", "faults", "objectives"];
const GIVEN_TRAFFIC: &[&str] =
    &["instances", "zones", "rate", "arrivals", "profile", "users", "think", "mix", "writes", "keys", "zipf"];
const GIVEN_HARDWARE: &[&str] = &[
    "zones",
    "time",
    "times",
    "cores",
    "io-wait",
    "contention",
    "coherence",
    "errors",
    "outages",
    "lag",
    "optimistic",
    "warm",
];

macro_rules! sources {
    ($($slug:literal),+) => { &[$(($slug, include_str!(concat!("../problems/", $slug, ".yaml")))),+] };
}

const SOURCES: &[(&str, &str)] = sources![
    "launch-day",
    "hot-key",
    "slow-dependency",
    "lost-zone",
    "flash-sale",
    "read-your-writes",
    "cold-cache",
    "write-load"
];

/// A design problem.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Problem {
    /// The title.
    pub title: String,
    /// The situation and the goal.
    pub brief: String,
    /// The slugs of the lessons that it needs.
    pub lessons: Vec<String>,
    /// The paths of further settings that a design can't change.
    #[serde(default)]
    pub fixed: Vec<String>,
    /// The components that a request can do without.
    #[serde(default)]
    pub optional: Vec<String>,
    /// The design to start from.
    pub system: SystemFile,
    /// Designs that are known to pass.
    pub solutions: Vec<Solution>,
}

/// A design that passes.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Solution {
    /// The idea, in one sentence.
    pub idea: String,
    /// Its changes to the starting design, for [`System::with`].
    pub changes: Vec<String>,
}

impl Problem {
    /// Returns the slugs of all problems.
    pub fn slugs() -> impl Iterator<Item = &'static str> {
        SOURCES.iter().map(|(slug, _)| *slug)
    }

    /// Looks up a problem by its slug.
    pub fn find(slug: &str) -> Option<Problem> {
        let (_, source) = SOURCES.iter().find(|(other, _)| *other == slug)?;
        Some(from_yaml(source).unwrap_or_else(|error| panic!("{slug}: {error}")))
    }

    /// Returns the starting design with some changes.
    ///
    /// # Errors
    ///
    /// Fails if a change is invalid.
    pub fn design(&self, changes: &[impl AsRef<str>]) -> Result<System, FileError> {
        changes
            .iter()
            .try_fold(System::new(self.system.clone())?, |system, change| system.with(change.as_ref()))
    }

    /// Runs a design on five seeds. Returns the first report that misses an objective, or else the last.
    ///
    /// # Errors
    ///
    /// Fails if the design breaks the rules; see [`Problem::check`].
    pub fn judge(&self, design: &System) -> Result<Report, FileError> {
        self.check(design)?;
        let [earlier @ .., last] = SEEDS;
        let missed = earlier.into_iter().map(|seed| simulate(design, seed)).find(|report| !report.passed);
        Ok(missed.unwrap_or_else(|| simulate(design, last)))
    }

    /// Checks that a design faces the same problem and does the same work.
    ///
    /// # Errors
    ///
    /// Fails if the design changes the traffic, faults, objectives or hardware, adds anything but balancers, caches
    /// and queues, or lets a request succeed without one of its calls.
    pub fn check(&self, design: &System) -> Result<(), FileError> {
        let given = System::new(self.system.clone())?;
        let mut paths: Vec<String> =
            GIVEN.iter().map(|&key| key.to_owned()).chain(self.fixed.clone()).collect();
        for component in &given.components {
            let keys =
                if matches!(component.kind, Kind::Clients(_)) { GIVEN_TRAFFIC } else { GIVEN_HARDWARE };
            paths.extend(keys.iter().map(|key| format!("{}.{key}", component.path())));
        }
        if let Some(path) = paths.iter().find(|path| given.file.get(path) != design.file.get(path)) {
            return Err(FileError::new(format!("`{path}` is part of the problem, and can't be changed")));
        }
        for component in &design.components {
            let is_new = given.components.iter().all(|other| other.name != component.name);
            let is_allowed = match &component.kind {
                Kind::Service(service) => {
                    !is_new
                        && service
                            .autoscale
                            .as_ref()
                            .is_none_or(|it| it.delay.0 >= Autoscale::default().delay.0)
                }
                _ if !is_new => true,
                Kind::Balancer(balancer) => balancer.zones.is_empty(),
                Kind::Queue(queue) => queue.zones.is_empty(),
                Kind::Cache(it) => {
                    it.zones.is_empty()
                        && !it.warm
                        && it.times.is_empty()
                        && (it.time, it.cores) == (Cache::default().time, Cache::default().cores)
                }
                Kind::Clients(_) | Kind::Database(_) => false,
            };
            if !is_allowed {
                let rule = "a design can add only balancers, queues and cold caches, on standard machines that take 30 s to start";
                return Err(FileError::new(format!("`{}` isn't allowed: {rule}", component.name)));
            }
        }
        for (caller, call) in
            given.components.iter().flat_map(|it| it.calls.iter().map(move |call| (it, &call.policy)))
        {
            for kind in given.types.iter().filter(|kind| makes(call, kind)) {
                if !self.reaches(design, &caller.name, call, kind) {
                    return Err(FileError::new(format!(
                        "each `{kind}` at `{}` must still reach `{}`",
                        caller.name, call.to
                    )));
                }
            }
        }
        Ok(())
    }

    /// Returns `true` if requests of this `kind` at `from` still make the `required` call, perhaps through balancers,
    /// caches and queues.
    fn reaches(&self, design: &System, from: &str, required: &Call, kind: &String) -> bool {
        let is_write = |access: Option<Access>| match access {
            Some(access) => access == Access::Write,
            None => {
                kind == "write" || self.system.clients.values().any(|clients| clients.writes.contains(kind))
            }
        };
        // Callers come before their targets, so one pass finds every path.
        let mut reached = vec![from];
        for component in &design.components {
            let passes_on = match component.kind {
                Kind::Balancer(_) | Kind::Cache(_) => true,
                // A queue can't return data.
                Kind::Queue(_) => is_write(required.access),
                _ => false,
            };
            if component.name == from || passes_on && reached.contains(&&*component.name) {
                let calls = component.calls.iter().map(|call| &call.policy).filter(|call| {
                    makes(call, kind)
                        && is_write(call.access) == is_write(required.access)
                        && call.share.0 >= required.share.0
                        && (!call.optional || self.optional.contains(&required.to))
                });
                reached.extend(calls.map(|call| &*call.to));
            }
        }
        reached.contains(&&*required.to)
    }
}

fn makes(call: &Call, kind: &String) -> bool {
    call.only.is_empty() || call.only.contains(kind)
}
