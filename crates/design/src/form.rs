//! Forms for the settings of a system file, derived from its JSON Schema.

use faultline_i18n::{msg, tr, translate};
use serde_json::Value;

use crate::{document, edit};

/// The settings of each of the schema's types that are always shown, in order. The rest are folded away.
const COMMON: [(&str, &[&str]); 10] = [
    ("Clients", &["rate", "mix", "keys", "zipf"]),
    ("Balancer", &["instances", "rate-limit"]),
    ("Service", &["instances", "cores", "time", "workers", "blocking", "queue.limit"]),
    ("Cache", &["instances", "capacity", "ttl", "coalesce", "warm"]),
    ("Queue", &["workers", "limit", "redeliver-after"]),
    ("Database", &["cores", "time", "replicas", "shards", "replication", "failover", "queue.limit"]),
    ("Call", &["timeout", "retries", "backoff", "jitter", "budget", "breaker"]),
    ("Objectives", &["success", "p99", "goodput"]),
    ("Fault", &["at", "for"]),
    ("", &["zones", "network.latency", "network.between-zones", "duration", "warmup"]),
];

/// The times that a bare number gives in seconds. The rest are in milliseconds.
const IN_SECONDS: [&str; 11] = [
    "at",
    "for",
    "duration",
    "warmup",
    "ttl",
    "failover",
    "think",
    "redeliver-after",
    "autoscale.every",
    "autoscale.delay",
    "outages.every",
];

/// The settings whose keys don't read well as labels.
const LABELS: [(&str, &str); 20] = [
    ("rate", msg!("Requests per second")),
    ("mix", msg!("Request types")),
    ("zipf", msg!("Key skew (Zipf)")),
    ("time", msg!("Service time")),
    ("blocking", msg!("Workers block on calls")),
    ("times", msg!("Service time by type")),
    ("ttl", msg!("TTL")),
    ("io-wait", msg!("I/O wait")),
    ("coalesce", msg!("Coalesce misses")),
    ("warm", msg!("Start warm")),
    ("budget", msg!("Retry budget")),
    ("breaker", msg!("Failures that open a circuit breaker")),
    ("only", msg!("Only for types")),
    ("failover", msg!("Fail over after")),
    ("success", msg!("Success rate")),
    ("p50", msg!("Median latency")),
    ("p99", msg!("p99 latency")),
    ("at", msg!("Starts at")),
    ("for", msg!("Lasts")),
    ("network.between-zones", msg!("Latency between zones")),
];

/// The way that a setting is entered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    /// A number.
    Number,
    /// A scalar, with examples of its syntax.
    Text(Vec<String>),
    /// A checkbox.
    Toggle,
    /// One of these words.
    Choice(Vec<String>),
    /// The items of a sequence, separated by commas.
    List,
    /// The entries of a mapping, separated by commas.
    Map,
}

/// One setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// Its keys within the form's mapping, joined by dots.
    pub key: String,
    /// Its name.
    pub label: String,
    /// The schema's description, in English.
    pub help: String,
    /// The way that it's entered.
    pub control: Control,
    /// Its value if the file doesn't give one, as it would be entered. Empty if there is none.
    pub default: String,
    /// Whether it's shown even if the file doesn't give it a value.
    pub is_common: bool,
}

/// Returns the settings of one of the schema's types, or with an empty `definition`, those of the file itself. The
/// common ones come first. Nested mappings are flattened, and anything that has its own form is left out.
pub fn fields(schema: &Value, definition: &str) -> Vec<Field> {
    let mut fields = vec![];
    collect(
        schema,
        if definition.is_empty() { schema } else { &schema["$defs"][definition] },
        "",
        &mut fields,
    );
    let common = COMMON.iter().find(|(name, _)| *name == definition).map_or(&[][..], |(_, keys)| keys);
    let rank = |field: &Field| common.iter().take_while(|key| **key != field.key).count();
    fields.iter_mut().for_each(|field| field.is_common = rank(field) < common.len());
    fields.sort_by_key(rank);
    fields
}

/// Follows an optional value to its type, and a reference to its definition.
fn resolve<'a>(schema: &'a Value, property: &'a Value) -> &'a Value {
    let property = property["anyOf"].get(0).unwrap_or(property);
    property["$ref"].as_str().and_then(|path| schema.pointer(&path[1..])).unwrap_or(property)
}

fn collect(schema: &Value, mapping: &Value, prefix: &str, fields: &mut Vec<Field>) {
    for (name, property) in mapping["properties"].as_object().into_iter().flatten() {
        let (key, kind) = (format!("{prefix}{name}"), resolve(schema, property));
        let has_own_form = ["to", "calls", "faults", "objectives"].contains(&&*key)
            || resolve(schema, &kind["additionalProperties"])["properties"].is_object();
        if has_own_form {
            continue;
        }
        if kind["properties"].is_object() {
            collect(schema, kind, &format!("{key}."), fields);
            continue;
        }
        let words = |list: &Value, word: fn(&Value) -> &Value| {
            list.as_array().into_iter().flatten().map(|item| display(word(item))).collect()
        };
        let control = match kind["type"].get(0).unwrap_or(&kind["type"]).as_str() {
            _ if kind["oneOf"].is_array() => {
                Control::Choice(words(&kind["oneOf"], |option| &option["const"]))
            }
            Some("boolean") => Control::Toggle,
            Some("integer" | "number") => Control::Number,
            Some("array") => Control::List,
            Some("object") => Control::Map,
            _ => Control::Text(words(&kind["examples"], |example| example)),
        };
        fields.push(Field {
            label: label(&key, &control),
            key,
            help: property["description"].as_str().unwrap_or_default().replace('`', ""),
            control,
            default: display(&property["default"]).replace("constant ", ""),
            is_common: false,
        });
    }
}

fn label(key: &str, control: &Control) -> String {
    match LABELS.iter().find(|(other, _)| *other == key) {
        // A server has a `times` too.
        _ if key == "times" && *control == Control::Number => tr!("Slowdown factor").to_owned(),
        Some((_, label)) => translate(label).to_owned(),
        None => key[..1].to_uppercase() + &key[1..].replace(['-', '.'], " "),
    }
}

/// Writes a value as it would be entered.
fn display(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Number(number) => number.as_f64().unwrap_or_default().to_string(),
        Value::Bool(is_on) => is_on.to_string(),
        collection => {
            let text = document::flow(collection);
            text[1..text.len() - 1].trim().to_owned()
        }
    }
}

impl Field {
    fn path<'a>(&'a self, owner: &'a [String]) -> Vec<&'a str> {
        owner.iter().map(String::as_str).chain(self.key.split('.')).collect()
    }

    /// Returns the unit that a bare number is taken to have.
    fn unit(&self, examples: &[String]) -> &'static str {
        match examples.first() {
            Some(example) if example.ends_with('%') => "%",
            Some(_) if IN_SECONDS.contains(&&*self.key) => "s",
            Some(example) if example.ends_with('s') => "ms",
            _ => "",
        }
    }

    /// Returns the value that the mapping at `owner` gives it, or an empty string. `data` is from [`document::read`].
    pub fn read(&self, data: &Value, owner: &[String]) -> String {
        display(document::lookup(data, &self.path(owner)))
    }

    /// Returns `text` with the setting changed to what was entered, or removed if that's nothing.
    ///
    /// # Errors
    ///
    /// See [`document::set`]. The value isn't checked.
    pub fn write(&self, text: &str, owner: &[String], entered: &str) -> Result<String, String> {
        let (path, entered) = (self.path(owner), entered.trim());
        let value = match &self.control {
            _ if entered.is_empty() => return edit::clear(text, &path),
            Control::Toggle | Control::Choice(_) if entered == self.default => {
                return edit::clear(text, &path);
            }
            Control::List => format!("[{entered}]"),
            Control::Map => format!("{{ {entered} }}"),
            Control::Toggle => entered.to_owned(),
            Control::Text(examples) if entered.parse::<f64>().is_ok_and(f64::is_finite) => {
                document::scalar(&format!("{entered}{}", self.unit(examples)))
            }
            // YAML reads `yes` as a boolean, which would be refused for its type, with no word of what's expected.
            _ if document::read(entered).is_boolean() => Value::from(entered).to_string(),
            _ => document::scalar(entered),
        };
        document::set(text, &path, Some(&value))
    }
}
