//! The `act` call, which applies one intervention described by a JavaScript object.

use faultline_model::{
    Bandwidth, Cast, Duration, KnobKind, Latency, MsgId, NodeId, ParamField, ParseTimeError, Probability,
};
use faultline_sim::{Action, Correction, Disk, ScriptError, VERBS, Workload};
use serde::Serialize;
use wasm_bindgen::{JsCast, JsValue};

use super::{ApiResult, Page, get_property, to_js};
use crate::session::SessionError;

/// The event that an action produced.
#[derive(Serialize)]
struct ActionResult {
    /// The event number.
    event: u32,
    /// The virtual time, in microseconds.
    at: u64,
    /// The event's narration.
    text: String,
}

/// Applies the intervention in `argument` and returns the resulting event.
pub fn act(page: Page, argument: &JsValue) -> ApiResult {
    let to_message = |SessionError(message)| message;
    if let Some(line) = get_property(argument, "script").and_then(|line| line.as_string()) {
        page.editor.perform(&line).map_err(to_message)?;
    } else {
        let action = parse_action(argument, &page.run.cast())?;
        page.editor.act(action).map_err(to_message)?;
    }
    let view = page.view();
    let text = view.because.as_ref().map(|because| because.text.clone()).unwrap_or_default();
    to_js(&ActionResult { event: view.event, at: view.time.0, text })
}

/// Formats the error message for an unknown node name.
pub fn unknown_node_error(name: &str, cast: &Cast) -> String {
    // Truncate both, so that a large cluster or a long name can't bloat the message.
    let known: Vec<&str> = cast.iter().map(|(_, member)| member.name.as_str()).take(40).collect();
    let name: String = name.chars().take(40).collect();
    format!("unknown node {name}; expected one of: {}", known.join(", "))
}

/// The argument of `act`, with the cast that resolves its node names.
struct ActionObject<'a> {
    object: &'a JsValue,
    cast: &'a Cast,
}

impl ActionObject<'_> {
    fn node(&self, value: &JsValue) -> Result<NodeId, String> {
        let name = value.as_string().ok_or("expected a node ID such as \"S2\"")?;
        self.cast.find(&name).ok_or_else(|| unknown_node_error(&name, self.cast))
    }

    fn link(&self, value: &JsValue) -> Result<(NodeId, NodeId), String> {
        let ends: Option<&js_sys::Array> = value.dyn_ref();
        let ends = ends.filter(|ends| ends.length() == 2);
        let ends = ends.ok_or("expected a link as a pair of nodes, such as [\"S1\", \"S3\"]")?;
        Ok((self.node(&ends.get(0))?, self.node(&ends.get(1))?))
    }

    fn groups(&self, value: &JsValue) -> Result<Vec<Vec<NodeId>>, String> {
        let expected = "expected a list of groups, such as [[\"S1\", \"S2\"], [\"S3\"]]";
        let list: &js_sys::Array = value.dyn_ref().ok_or(expected)?;
        let group = |group: JsValue| {
            let group: &js_sys::Array = group.dyn_ref().ok_or(expected)?;
            group.iter().map(|name| self.node(&name)).collect()
        };
        list.iter().map(group).collect()
    }

    /// Returns `true` if the property is present and truthy.
    fn flag(&self, name: &str) -> bool {
        get_property(self.object, name).is_some_and(|value| value.is_truthy())
    }

    /// Parses an action on a link.
    fn link_action(&self, verb: &str, value: &JsValue) -> Result<Action, String> {
        let (from, to) = self.link(value)?;
        let probability = || Probability::parse(&self.string("share")?, &KnobKind::Probability);
        let optional_value = || self.flag("is").then(|| self.string("is")).transpose();
        Ok(match verb {
            "drop-all" => Action::DropAll(from, to, self.string("kind")?),
            "let-through" => Action::StopDropping(from, to, self.string("kind")?),
            "hold" => Action::Hold(from, to),
            "release" => Action::Release(from, to),
            "cut" => Action::Cut(from, to),
            "heal" => Action::Heal(from, to),
            "lose" => Action::SetLoss(from, to, probability()?),
            "repeat" => Action::SetDuplication(from, to, probability()?),
            "order" => Action::SetFifo(from, to, self.flag("kept")),
            "latency" => {
                let latency =
                    optional_value()?.map(|text| Latency::parse(&text, &KnobKind::Latency)).transpose()?;
                Action::Latency(from, to, latency)
            }
            "bandwidth" => {
                let bandwidth = optional_value()?
                    .map(|text| Bandwidth::parse(&text, &KnobKind::Bandwidth))
                    .transpose()?;
                Action::Bandwidth(from, to, bandwidth)
            }
            _ => return Err(format!("{verb} is only available through act({{script}})")),
        })
    }

    /// Parses an action on a node's disk.
    fn disk_action(&self, node: NodeId) -> Result<Action, String> {
        Ok(match () {
            () if self.string("latency").is_ok_and(|text| text == "default") => {
                Action::DiskLatency(node, None)
            }
            () if get_property(self.object, "latency").is_some() => {
                Action::DiskLatency(node, Some(self.duration("latency")?))
            }
            () if self.flag("slow") => Action::DiskSlow(node, self.integer("slow")?.max(0.0) as u32),
            () if self.flag("full") => Action::DiskFull(node, true),
            () if self.flag("free") => Action::DiskFull(node, false),
            () => {
                return Err(
                    "disk expects latency (microseconds, a string such as \"20ms\", or \"default\"), \
                            slow (percent), full: true or free: true"
                        .to_owned(),
                );
            }
        })
    }

    fn string(&self, name: &str) -> Result<String, String> {
        let text = get_property(self.object, name).and_then(|value| value.as_string());
        text.ok_or_else(|| format!("{name} is missing"))
    }

    fn duration(&self, name: &str) -> Result<Duration, String> {
        let value = get_property(self.object, name);
        let value = value.ok_or_else(|| {
            format!("{name} is missing: expected microseconds or a string such as \"20ms\"")
        })?;
        match (value.as_f64(), value.as_string()) {
            // 9e15 is just below JavaScript's `Number.MAX_SAFE_INTEGER`.
            (Some(micros), _) if (0.0..=9e15).contains(&micros) => Ok(Duration(micros as u64)),
            (_, Some(text)) => text.parse().map_err(|error: ParseTimeError| error.to_string()),
            _ => Err(format!("{name} must be a duration")),
        }
    }

    fn integer(&self, name: &str) -> Result<f64, String> {
        let value = get_property(self.object, name).and_then(|value| value.as_f64());
        let value = value.filter(|value| value.fract() == 0.0 && value.abs() < 9e15);
        value.ok_or_else(|| format!("{name} must be an integer"))
    }
}

/// Parses a workload in script syntax, such as "open 50/s" or "stop".
fn parse_workload(value: &JsValue, cast: &Cast) -> Result<Action, String> {
    let text = value.as_string().ok_or("expected a workload such as \"open 50/s\" or \"stop\"")?;
    if text == "stop" {
        return Ok(Action::EndWorkload);
    }
    let workload: Workload<String> = text.parse().map_err(|error: ScriptError| error.to_string())?;
    let node = |name: &String| cast.find(name).ok_or_else(|| unknown_node_error(name, cast));
    workload.map_clients(node).map(|spec| Action::Workload(Box::new(spec)))
}

/// Returns `(property name, verb)` pairs in order of precedence. `disk` comes first because its options
/// share names with other verbs.
fn verbs() -> impl Iterator<Item = (&'static str, &'static str)> {
    let others = VERBS.iter().copied().filter(|verb| !["disk", "fire", "arrive", "skip"].contains(verb));
    std::iter::once("disk").chain(others).map(|verb| match verb {
        "drop-all" => ("dropAll", verb),
        "let-through" => ("letThrough", verb),
        "sync-clock" => ("syncClock", verb),
        name => (name, verb),
    })
}

/// Parses an action object, in which one property names the verb and the rest are its options.
fn parse_action(argument: &JsValue, cast: &Cast) -> Result<Action, String> {
    let object = ActionObject { object: argument, cast };
    let Some((verb, value)) = verbs().find_map(|(name, verb)| Some((verb, get_property(argument, name)?)))
    else {
        let names: Vec<&str> = verbs().map(|(name, _)| name).collect();
        return Err(format!("act expects an object with one of: {}, script", names.join(", ")));
    };
    Ok(match verb {
        "drop" => Action::Drop(parse_message_id(&value)?),
        "deliver" => Action::Deliver(parse_message_id(&value)?),
        "catch" => Action::Catch(parse_message_id(&value)?),
        "duplicate" => Action::Duplicate(parse_message_id(&value)?),
        "delay" => Action::Delay(parse_message_id(&value)?, object.duration("by")?),
        "crash" if object.flag("keepingWrites") => Action::Kill(object.node(&value)?),
        "disk" => object.disk_action(object.node(&value)?)?,
        "add" => Action::AddNode,
        "lie" => Action::MakeByzantine(object.node(&value)?, object.string("as")?),
        "workload" => parse_workload(&value, cast)?,
        "jump" => Action::JumpClock(object.node(&value)?, object.integer("by")? as i64),
        "sync-clock" => {
            let correction = match object.string("how")?.as_str() {
                "step" => Correction::Step,
                "slew" => Correction::Slew,
                _ => return Err("`how` must be \"step\" or \"slew\"".to_owned()),
            };
            let reference = get_property(argument, "with").unwrap_or(JsValue::UNDEFINED);
            Action::SyncClock(object.node(&value)?, object.node(&reference)?, correction)
        }
        "restart" => {
            Action::Restart(object.node(&value)?, if object.flag("empty") { Disk::Empty } else { Disk::Kept })
        }
        "skew" => Action::Skew(object.node(&value)?, object.integer("by")? as i64),
        "drift" => Action::Drift(object.node(&value)?, object.integer("ppm")? as i32),
        "slow" => Action::Slow(object.node(&value)?, object.integer("percent")?.max(0.0) as u32),
        "invoke" => Action::Invoke(object.node(&value)?, object.string("operation")?),
        "partition" => Action::Partition(object.groups(&value)?),
        "heal" if value.as_string().as_deref() == Some("all") => Action::HealAll,
        _ => match Action::node_constructor(verb) {
            Some(constructor) => constructor(object.node(&value)?),
            None => object.link_action(verb, &value)?,
        },
    })
}

/// Parses a message ID such as "m17".
fn parse_message_id(value: &JsValue) -> Result<MsgId, String> {
    let text = value.as_string().unwrap_or_default();
    let number = text.strip_prefix('m').and_then(|number| number.parse().ok());
    number.map(MsgId).ok_or_else(|| "expected a message ID such as \"m17\"".to_owned())
}
