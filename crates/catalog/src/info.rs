//! Serializable descriptions of protocols.

use faultline_model::{Checker, Environment, Kind, Knob, Operation as _, Params, ProtocolDisplay};
use serde::Serialize;

/// A full description of a protocol, as shown in forms, menus and `faultline protocols`.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ProtocolInfo {
    pub slug: &'static str,
    /// The display name.
    pub name: &'static str,
    /// A one-line summary of the protocol's guarantee.
    pub claim: &'static str,
    /// A citation of the primary source.
    pub source: &'static str,
    pub rules: Vec<RuleInfo>,
    /// The default number of servers.
    pub nodes: usize,
    /// The protocol's knobs, followed by the environment's.
    pub knobs: Vec<KnobInfo>,
    pub properties: Vec<PropertyInfo>,
    pub operations: Vec<OperationInfo>,
    /// The operations that servers accept from an administrator, which workloads never generate.
    pub admin_operations: Vec<OperationInfo>,
}

#[derive(Clone, Debug, Serialize)]
pub struct RuleInfo {
    /// The rule's `kebab-case` identifier.
    pub id: &'static str,
    pub sentence: &'static str,
    /// The paper and section that state the rule.
    pub source: &'static str,
}

/// A knob and its default value.
#[derive(Clone, Debug, Serialize)]
pub struct KnobInfo {
    /// The knob's name, description and range.
    #[serde(flatten)]
    pub knob: Knob,
    /// The default value, formatted as text.
    pub default: String,
    /// Whether this is a network or disk setting rather than a protocol parameter.
    pub environment: bool,
}

impl KnobInfo {
    /// The words that a title has in capitals.
    const ACRONYMS: [&str; 4] = ["fifo", "id", "sla", "ttl"];

    /// Converts a knob's name to its English title.
    pub fn title(name: &str) -> String {
        let spell = |word: &str| {
            if KnobInfo::ACRONYMS.contains(&word) { word.to_ascii_uppercase() } else { word.to_owned() }
        };
        let mut title = name.split('-').map(spell).collect::<Vec<_>>().join(" ");
        if let Some(initial) = title.get_mut(..1) {
            initial.make_ascii_uppercase();
        }
        title
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct PropertyInfo {
    /// The property's `kebab-case` identifier.
    pub id: &'static str,
    pub sentence: &'static str,
    /// The paper and section that state the property.
    pub source: &'static str,
    /// The standard correctness condition that the property is an instance of, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checker: Option<Checker>,
}

#[derive(Clone, Debug, Serialize)]
pub struct OperationInfo {
    /// Whether the operation is invoked on clients rather than servers.
    pub client: bool,
    /// The display name, such as "Write".
    pub name: &'static str,
    /// A complete example, such as "write x=1".
    pub example: String,
}

pub(crate) fn describe<P: ProtocolDisplay>(overrides: &[(String, String)]) -> ProtocolInfo {
    let (params, environment) = (P::Params::default(), P::environment());
    let knob_info = |knob: &Knob, default: Option<String>, environment| KnobInfo {
        knob: *knob,
        default: default.unwrap_or_default(),
        environment,
    };
    let (mut base, mut current) = (params.clone(), params.clone());
    // Errors are ignored, because some of the overrides are the environment's.
    for (name, value) in overrides {
        let _ = current.set(name, value);
        if P::Params::sets_defaults(name) {
            base = current.clone();
        }
    }
    // A knob's default is the value that it would have without an override of its own.
    let default = |name: &str| {
        let is_overridden = overrides.iter().any(|(other, _)| other == name);
        if is_overridden { &base } else { &current }.get(name)
    };
    let knobs = current.current_knobs();
    let protocol_knobs = knobs.iter().map(|k| knob_info(k, default(k.name), false));
    let environment_knobs = Environment::knobs().iter().map(|k| knob_info(k, environment.get(k.name), true));
    let cast = P::cast(&params, P::METADATA.default_servers);
    let mut operations: Vec<OperationInfo> = vec![];
    for (_, member) in cast.iter() {
        let is_client = member.kind == Kind::Client;
        for form in P::Op::forms(member.role) {
            if !operations.iter().any(|existing| (existing.client, existing.name) == (is_client, form.name)) {
                operations.push(OperationInfo { client: is_client, name: form.name, example: form.example });
            }
        }
    }
    let metadata = &P::METADATA;
    ProtocolInfo {
        slug: metadata.slug,
        name: metadata.name,
        claim: metadata.claim,
        source: metadata.source,
        rules: metadata
            .rules
            .iter()
            .map(|rule| RuleInfo { id: rule.id, sentence: rule.sentence, source: rule.source })
            .collect(),
        nodes: metadata.default_servers,
        knobs: protocol_knobs.chain(environment_knobs).collect(),
        properties: P::properties()
            .iter()
            .map(|p| PropertyInfo { id: p.id, sentence: p.sentence, source: p.source, checker: p.checker })
            .collect(),
        operations,
        admin_operations: P::Op::admin_forms()
            .into_iter()
            .map(|form| OperationInfo { client: false, name: form.name, example: form.example })
            .collect(),
    }
}
