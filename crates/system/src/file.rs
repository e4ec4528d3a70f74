//! The system file. These types are its schema, and their doc comments are the schema's descriptions.

mod components;
mod error;
mod fields;
mod values;

use faultline_model::{Duration, Latency, Probability, SortedMap};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::components::*;
pub use self::error::{FileError, yaml_options};
pub(crate) use self::error::{Outline, from_yaml};
pub use self::values::{Int, Number, Period, Text};
use crate::flow;

/// Declares a mapping of the file. Either every field has a default after `=`, or all are required.
macro_rules! mapping {
    ($(#[$meta:meta])* pub struct $name:ident { $($(#[$doc:meta])* $field:ident: $type:ty = $default:expr,)+ }) => {
        #[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
        $(#[$meta])*
        #[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
        pub struct $name { $($(#[$doc])* pub $field: $type,)+ }

        impl Default for $name {
            fn default() -> $name {
                $name { $($field: $default,)+ }
            }
        }

        impl $crate::file::fields::Fields for $name {
            const NAMES: &[&str] = &[$(stringify!($field)),+];

            fn field<'de, A: serde::de::MapAccess<'de>>(&mut self, index: usize) -> &mut dyn $crate::file::fields::Field<'de, A> {
                let fields: [&mut dyn $crate::file::fields::Field<'de, A>; _] = [$(&mut self.$field),+];
                fields[index]
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(input: D) -> Result<$name, D::Error> {
                $crate::file::fields::deserialize(input)
            }
        }
    };
    ($(#[$meta:meta])* pub struct $name:ident { $($(#[$doc:meta])* $field:ident: $type:ty,)+ }) => {
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        $(#[$meta])*
        #[serde(rename_all = "kebab-case", deny_unknown_fields)]
        pub struct $name { $($(#[$doc])* pub $field: $type,)+ }
    };
}
use mapping;

mapping! {
    /// A system of components, with its traffic, faults and objectives.
    pub struct SystemFile {
        /// How long a comparison or `faultline simulate` sends traffic.
        duration: Period = Period(Duration::secs(60)),
        /// The time at the start of the run that the figures ignore.
        warmup: Text<Duration> = Text(Duration::ZERO),
        /// The names of the zones. By default, a component's instances are spread over all of them in turn.
        zones: Vec<String> = vec![],
        /// The latencies between machines.
        network: Network = Network::default(),
        /// The sources of traffic, by name.
        clients: SortedMap<String, Clients> = SortedMap::new(),
        /// The load balancers, by name.
        balancers: SortedMap<String, Balancer> = SortedMap::new(),
        /// The services, by name.
        services: SortedMap<String, Service> = SortedMap::new(),
        /// The caches, by name.
        caches: SortedMap<String, Cache> = SortedMap::new(),
        /// The message queues, by name.
        queues: SortedMap<String, Queue> = SortedMap::new(),
        /// The databases, by name.
        databases: SortedMap<String, Database> = SortedMap::new(),
        /// The external services, by name.
        externals: SortedMap<String, External> = SortedMap::new(),
        /// The schedule of faults.
        faults: Vec<Fault> = vec![],
        /// The conditions that a run must meet.
        objectives: Objectives = Objectives::default(),
    }
}

mapping! {
    /// One-way network latencies.
    pub struct Network {
        /// The latency within a zone, and to machines that aren't in one.
        latency: Text<Latency> = Text(Latency::Constant(Duration::micros(250))),
        /// The latency between different zones.
        between_zones: Text<Latency> = Text(Latency::Constant(Duration::millis(1))),
        /// Exceptions for particular pairs of zones.
        links: Vec<ZoneLink> = vec![],
    }
}

mapping! {
    /// The latency between two zones, in both directions.
    pub struct ZoneLink {
        /// The two zones.
        between: [String; 2],
        /// The one-way latency.
        latency: Text<Latency>,
    }
}

mapping! {
    /// A scheduled fault, with exactly one action. A target is a component, an instance such as `web-2`, or a zone.
    pub struct Fault {
        /// The time at which the fault starts.
        at: Text<Duration> = Text(Duration::ZERO),
        /// How long it lasts. By default, it never ends.
        r#for: Option<Period> = None,
        /// Crashes the target, which then doesn't respond at all. Only databases and queues keep their data.
        crash: Option<String> = None,
        /// Freezes the target. Its messages wait.
        pause: Option<String> = None,
        /// Cuts the target off from every other machine.
        isolate: Option<String> = None,
        /// Makes the target reject every request at once.
        fail: Option<String> = None,
        /// Multiplies the target's service times by `times`.
        slow: Option<String> = None,
        /// The factor for `slow`.
        times: Int<2, 1_000> = Int(10),
        /// Empties a cache.
        flush: Option<String> = None,
        /// Changes a setting, as in `web.time=exponential 20ms`.
        set: Option<String> = None,
    }
}

mapping! {
    /// The conditions that a run must meet.
    pub struct Objectives {
        /// The minimum share of requests that succeed.
        success: Option<Text<Probability>> = None,
        /// The maximum median latency of successful requests.
        p50: Option<Text<Duration>> = None,
        /// The maximum 99th percentile latency of successful requests.
        p99: Option<Text<Duration>> = None,
        /// The maximum share of requests that succeed without one of their optional calls.
        degraded: Option<Text<Probability>> = None,
        /// Further objectives for single request types, by name.
        types: SortedMap<String, TypeObjectives> = SortedMap::new(),
        /// The latency beyond which a success doesn't count toward goodput. Defaults to `p99`.
        late_after: Option<Text<Duration>> = None,
        /// The minimum number of timely successes per second.
        goodput: Option<Number> = None,
        /// The maximum share of reads that miss a write which was acknowledged before they began.
        stale_reads: Option<Text<Probability>> = None,
        /// The maximum number of acknowledged writes that a failover discards, or that a queue gives up on unapplied.
        lost_writes: Option<Int<0, 1_000_000_000>> = None,
        /// The maximum number of times that a write is applied again.
        duplicate_effects: Option<Int<0, 1_000_000_000>> = None,
        /// The maximum number of messages that queues give up on.
        dead_letters: Option<Int<0, 1_000_000_000>> = None,
        /// The maximum time from queueing a message to finishing it.
        queue_delay: Option<Text<Duration>> = None,
        /// The maximum number of machines, counting an autoscaled service at its largest.
        machines: Option<Int<1, 2_000>> = None,
    }
}

mapping! {
    /// The conditions that the requests of one type must meet.
    pub struct TypeObjectives {
        /// The minimum share that succeed.
        success: Option<Text<Probability>> = None,
        /// The maximum median latency of those that succeed.
        p50: Option<Text<Duration>> = None,
        /// The maximum 99th percentile latency of those that succeed.
        p99: Option<Text<Duration>> = None,
        /// The maximum share that succeed without one of their optional calls.
        degraded: Option<Text<Probability>> = None,
    }
}

impl Objectives {
    /// Returns the latency beyond which a success of this type doesn't count toward goodput.
    pub fn latency_limit(&self, request_type: &str) -> Option<Duration> {
        self.late_after.or_else(|| self.types.get(request_type)?.p99).or(self.p99).map(|limit| limit.0)
    }
}

/// The keys that hold components.
pub(crate) const SECTIONS: [&str; 7] =
    ["clients", "balancers", "services", "caches", "queues", "databases", "externals"];

impl SystemFile {
    /// The maximum size of a file, which is what a share link can hold.
    pub const MAX_BYTES: usize = faultline_sim::Run::MAX_VALUE_BYTES;
    /// The maximum number of calls over all components.
    pub(crate) const MAX_CALLS: usize = 500;

    /// Checks the numbers of things, which bound the work of every later check.
    pub(crate) fn check_size(&self) -> Result<(), FileError> {
        let calls = (self.clients.values().map(|it| it.calls.len()))
            .chain(self.balancers.values().map(|it| it.calls.len()))
            .chain(self.services.values().map(|it| it.calls.len()))
            .chain(self.caches.values().map(|it| it.calls.len()))
            .chain(self.queues.values().map(|it| it.calls.len()));
        for (path, count, max, noun) in [
            ("", calls.sum(), SystemFile::MAX_CALLS, "calls"),
            ("clients", self.clients.values().map(|it| it.mix.len()).sum(), 100, "request types"),
            ("clients", self.clients.values().map(|it| it.profile.len()).sum(), 500, "points in profiles"),
            ("zones", self.zones.len(), 16, "zones"),
            ("faults", self.faults.len(), 200, "faults"),
        ] {
            if count > max {
                return Err(FileError::at(path, format!("a system can have at most {max} {noun}")));
            }
        }
        Ok(())
    }

    /// Returns the file format's JSON Schema.
    pub fn schema() -> Value {
        schemars::schema_for!(SystemFile).to_value()
    }

    /// Parses the syntax and checks each value's range. [`crate::System`] checks how the parts fit together.
    pub(crate) fn parse(text: &str) -> Result<SystemFile, FileError> {
        if text.len() > SystemFile::MAX_BYTES {
            return Err(FileError::new(format!("a system can be at most {} bytes", SystemFile::MAX_BYTES)));
        }
        from_yaml(text)
    }

    /// Like [`SystemFile::parse`], but for a file in flow style. Errors have no line.
    pub(crate) fn from_flow(text: &str) -> Result<SystemFile, FileError> {
        let document = flow::parse(text).map_err(FileError::new)?;
        flow::deserialize(&document).map_err(FileError::new)
    }

    /// Returns a copy with the setting at `path` replaced by `value`, which is YAML in flow style.
    ///
    /// A path is keys joined by dots. It can start at a component, and name a call by its target, as in
    /// `web.calls.db.retries`.
    pub(crate) fn with(&self, path: &str, value: &str) -> Result<SystemFile, FileError> {
        let invalid =
            |reason: &dyn std::fmt::Display| FileError::new(format!("cannot set `{path}`: {reason}"));
        let mut document = self.to_value();
        let first = path.split('.').next().unwrap_or_default();
        let sections = SECTIONS.into_iter().filter_map(|section| document[section].as_object());
        let names: Vec<&str> = sections.flat_map(|section| section.keys()).map(String::as_str).collect();
        if first != path && document.get(first).is_none() && !names.contains(&first) {
            return Err(invalid(&format!(
                "unknown component `{first}`; expected one of: {}",
                names.join(", ")
            )));
        }
        let slot = lookup(&mut document, path).ok_or_else(|| invalid(&"there is no such setting"))?;
        *slot = flow::parse(value).map_err(|error| invalid(&error))?;
        flow::deserialize(&document).map_err(|error| invalid(&error))
    }

    /// Returns the setting at `path` in the form that [`SystemFile::with`] accepts.
    pub(crate) fn get(&self, path: &str) -> Option<String> {
        lookup(&mut self.to_value(), path).map(|value| flow::print(value))
    }

    /// Returns the file as YAML, without the settings that have their default values.
    pub fn to_yaml(&self) -> String {
        serde_saphyr::to_string(&ReadingOrder(&self.without_defaults())).expect("JSON is valid YAML")
    }

    /// Like [`SystemFile::to_yaml`], but on one line, as the `system` knob takes it.
    pub fn to_flow(&self) -> String {
        flow::print(&self.without_defaults())
    }

    fn without_defaults(&self) -> Value {
        let mut document = self.to_value();
        let defaults = [
            json(Clients::default()),
            json(Balancer::default()),
            json(Service::default()),
            json(Cache::default()),
            json(Queue::default()),
            json(Database::default()),
            json(External::default()),
        ];
        let (call, fault) = (json(Call::default()), json(Fault::default()));
        let items = |list: Option<&mut Value>, default: &Value| {
            list.and_then(Value::as_array_mut).into_iter().flatten().for_each(|item| prune(item, default));
        };
        for (section, default) in SECTIONS.into_iter().zip(&defaults) {
            for component in document[section].as_object_mut().into_iter().flat_map(|map| map.values_mut()) {
                items(component.get_mut("calls"), &call);
                prune(component, default);
            }
        }
        items(document.get_mut("faults"), &fault);
        for objectives in
            document["objectives"]["types"].as_object_mut().into_iter().flat_map(|map| map.values_mut())
        {
            prune(objectives, &json(TypeObjectives::default()));
        }
        prune(&mut document, &SystemFile::default().to_value());
        document
    }

    fn to_value(&self) -> Value {
        json(self)
    }
}

/// Serializes a document with its mappings in the order that a person would write them.
struct ReadingOrder<'a>(&'a Value);

impl Serialize for ReadingOrder<'_> {
    fn serialize<S: serde::Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        let first = ["to", "at", "duration", "warmup", "zones", "network"].into_iter().chain(SECTIONS);
        let rank = |key: &str| (key == "calls", first.clone().take_while(|&other| other != key).count());
        match self.0 {
            Value::Array(items) => output.collect_seq(items.iter().map(ReadingOrder)),
            Value::Object(entries) => {
                let mut entries: Vec<_> =
                    entries.iter().map(|(key, value)| (key, ReadingOrder(value))).collect();
                entries.sort_by_key(|(key, _)| rank(key));
                output.collect_map(entries)
            }
            scalar => scalar.serialize(output),
        }
    }
}

fn json(value: impl Serialize) -> Value {
    serde_json::to_value(value).expect("every key is a string")
}

/// Removes the entries of a mapping that equal those of `default`, at any depth.
fn prune(value: &mut Value, default: &Value) {
    let Some(entries) = value.as_object_mut() else { return };
    entries.retain(|key, value| default.get(key) != Some(value));
    entries.iter_mut().for_each(|(key, value)| prune(value, &default[key]));
}

/// Finds the value at `path`. A missing key is added, so that deserializing reports the valid ones.
fn lookup<'a>(document: &'a mut Value, path: &str) -> Option<&'a mut Value> {
    let first = path.split('.').next()?;
    let section = SECTIONS.into_iter().find(|section| document[section].get(first).is_some());
    section.into_iter().chain(path.split('.')).take(16).try_fold(document, |value, key| match value {
        Value::Array(items) => {
            let index = key.parse().ok().or_else(|| items.iter().position(|item| item["to"] == key))?;
            items.get_mut(index)
        }
        Value::Object(_) | Value::Null => Some(&mut value[key]),
        _ => None,
    })
}
