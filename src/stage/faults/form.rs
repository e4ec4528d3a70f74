//! Field definitions for the forms that menu entries ending in "…" open.
//!
//! [`super::form_view`] renders a form, and [`parse`] turns its values into actions.

mod operation;
mod parse;

use faultline_i18n::{msg, tr, translate};
use faultline_model::{KnobKind, Latency, MsgId, NodeId, OpForm, ParamField, format_decimal};
use faultline_sim::{LinkView, NodeView, WorldView};

pub use operation::{operation_fields, sync_operation_fields};

use super::fields::{Field, Preview, Values, to_sentence};

/// A form that collects the parameters of an action.
#[derive(Clone, Debug, PartialEq)]
pub enum Form {
    /// Sets a clock's offset and drift.
    Clock(NodeId),
    /// Makes a clock jump forward or backward.
    Jump(NodeId),
    /// Synchronizes a clock with another node's.
    SyncClock(NodeId),
    /// Scales a node's processing time.
    Slow(NodeId),
    /// Sets a disk's write latency.
    DiskLatency(NodeId),
    /// Scales a disk's write latency.
    DiskSlow(NodeId),
    /// Selects a Byzantine behavior.
    Byzantine(NodeId),
    /// Invokes one of the given operations on a node.
    Invoke(NodeId, Vec<OpForm>),
    /// Delays a message.
    Delay(MsgId),
    /// Sets a link's loss probability.
    Loss(NodeId, NodeId),
    /// Sets a link's duplication probability.
    Duplication(NodeId, NodeId),
    /// Sets a link's latency distribution.
    Latency(NodeId, NodeId),
    /// Sets a link's bandwidth.
    Bandwidth(NodeId, NodeId),
}

const TIME_UNITS: &[(&str, &str)] = &[("ms", "ms"), ("s", "s")];
const RATE_UNITS: &[(&str, &str)] =
    &[("KB/s", "KB/s"), ("MB/s", "MB/s"), ("B/s", "B/s"), ("kbit/s", "kbit/s"), ("Mbit/s", "Mbit/s")];
const DISTRIBUTIONS: &[(&str, &str)] = &[
    ("constant", msg!("constant")),
    ("uniform", msg!("uniform")),
    ("normal", msg!("normal")),
    ("exponential", msg!("exponential")),
    ("pareto", msg!("Pareto")),
    ("mixture", msg!("mixture of two")),
    ("usual", msg!("default")),
];

impl Form {
    /// Returns the form's fields, prefilled with the current setting or a typical value.
    pub fn fields(&self, view: &WorldView) -> Vec<Field> {
        let node = |node: &NodeId| view.nodes.get(node.index());
        match self {
            Form::Clock(id) => clock_fields(node(id)),
            Form::Jump(_) => vec![
                Field::number("value", msg!("Jump by"), 5),
                Field::choice("unit", msg!("Unit"), TIME_UNITS, "s"),
                Field::choice(
                    "way",
                    msg!("Direction"),
                    &[("+", msg!("forward")), ("-", msg!("backward"))],
                    "+",
                ),
            ],
            Form::SyncClock(id) => sync_clock_fields(view, *id),
            Form::Slow(id) => {
                vec![slowdown_field(
                    msg!("Processing time (% of normal)"),
                    node(id).map_or(100, |node| node.slowdown_percent),
                )]
            }
            Form::DiskSlow(id) => vec![slowdown_field(
                msg!("Write time (% of normal)"),
                node(id).map_or(100, |node| node.disk_slowdown_percent),
            )],
            Form::DiskLatency(_) => vec![
                Field::choice(
                    "kind",
                    msg!("Write latency"),
                    &[("fixed", msg!("fixed")), ("usual", msg!("default"))],
                    "fixed",
                ),
                Field::number("value", msg!("Duration"), 20).visible_when("kind", &["fixed"]),
                Field::choice("unit", msg!("Unit"), TIME_UNITS, "ms").visible_when("kind", &["fixed"]),
            ],
            Form::Byzantine(id) => {
                let behaviors = node(id).map_or(&[][..], |node| &node.byzantine_behaviors);
                let labels: Vec<String> =
                    behaviors.iter().map(|behavior| behavior.id.replace('-', " ")).collect();
                let options: Vec<_> = behaviors
                    .iter()
                    .zip(&labels)
                    .map(|(behavior, label)| (behavior.id, label.as_str()))
                    .collect();
                vec![Field::choice(
                    "lie",
                    msg!("Behavior"),
                    &options,
                    behaviors.first().map_or("", |first| first.id),
                )]
            }
            Form::Invoke(_, forms) => operation_fields(forms),
            Form::Delay(_) => {
                vec![
                    Field::number("value", msg!("Delay by"), 20),
                    Field::choice("unit", msg!("Unit"), TIME_UNITS, "ms"),
                ]
            }
            Form::Loss(..) => vec![probability_field(msg!("Loss (%)")), both_directions_field()],
            Form::Duplication(..) => {
                vec![probability_field(msg!("Duplication (%)")), both_directions_field()]
            }
            Form::Latency(from, to) => latency_fields(find_link(view, *from, *to)),
            Form::Bandwidth(..) => {
                let kinds = [
                    ("limited", msg!("limited")),
                    ("unlimited", msg!("unlimited")),
                    ("usual", msg!("default")),
                ];
                vec![
                    Field::choice("kind", msg!("Bandwidth"), &kinds, "limited"),
                    Field::number("value", msg!("Rate"), 10).visible_when("kind", &["limited"]),
                    Field::choice("unit", msg!("Unit"), RATE_UNITS, "KB/s")
                        .visible_when("kind", &["limited"]),
                    both_directions_field(),
                ]
            }
        }
    }

    /// Returns the translated label of the submit button.
    pub fn submit_label(&self) -> &'static str {
        match self {
            Form::Invoke(..) => tr!("Send"),
            Form::Delay(_) => tr!("Delay"),
            Form::Jump(_) => tr!("Jump"),
            Form::SyncClock(_) => tr!("Synchronize"),
            Form::Byzantine(_) => tr!("Lie"),
            _ => tr!("Set"),
        }
    }

    /// Returns a preview of the form's effect, which is empty while the values are invalid.
    pub fn preview(&self, values: &Values, view: &WorldView) -> Preview {
        let mut preview = Preview::default();
        match self {
            Form::Latency(..) => preview.latency = parse::parse_latency(values).ok().flatten(),
            Form::Bandwidth(..) => {
                if let Ok(Some(bandwidth)) = parse::parse_bandwidth(values)
                    && bandwidth.is_limited()
                {
                    preview.description = tr!(
                        "A 1000-byte message occupies the link for {duration}.",
                        duration = bandwidth.transmission_time(1_000)
                    );
                }
            }
            Form::Byzantine(id) => {
                let node = view.nodes.get(id.index());
                let selected = node.and_then(|node| {
                    Some((
                        node,
                        node.byzantine_behaviors.iter().find(|behavior| behavior.id == values.get("lie"))?,
                    ))
                });
                preview.description = selected
                    .map(|(node, behavior)| {
                        to_sentence(&format!("{} {}", node.id, translate(behavior.sentence)))
                    })
                    .unwrap_or_default();
            }
            _ => {}
        }
        preview
    }
}

fn find_link(view: &WorldView, from: NodeId, to: NodeId) -> Option<&LinkView> {
    view.links.iter().find(|link| (link.from.node, link.to.node) == (from, to))
}

/// Splits a clock offset into a number and a unit. Suggests 5 s if the offset is zero.
fn offset_with_unit(micros: u64) -> (String, &'static str) {
    match micros {
        0 => ("5".to_owned(), "s"),
        _ if micros.is_multiple_of(1_000_000) => ((micros / 1_000_000).to_string(), "s"),
        _ => (format_decimal(micros, 3), "ms"),
    }
}

fn clock_fields(node: Option<&NodeView>) -> Vec<Field> {
    let offset = node.map_or(0, |node| node.offset);
    let (value, unit) = offset_with_unit(offset.unsigned_abs());
    let sign = if offset < 0 { "-" } else { "+" };
    vec![
        Field::number("value", msg!("Offset"), value),
        Field::choice("unit", msg!("Unit"), TIME_UNITS, unit),
        Field::choice("way", msg!("Direction"), &[("+", msg!("ahead")), ("-", msg!("behind"))], sign),
        Field::text(
            "drift",
            msg!("Drift (ppm, or microseconds gained per second)"),
            node.map_or(0, |node| node.drift).to_string(),
        ),
    ]
}

fn sync_clock_fields(view: &WorldView, id: NodeId) -> Vec<Field> {
    use faultline_sim::Status;
    let is_eligible =
        |node: &&NodeView| node.node != id && !matches!(node.status, Status::Down | Status::Left);
    let candidates: Vec<(String, &str)> = view
        .nodes
        .iter()
        .filter(is_eligible)
        .map(|node| (node.node.0.to_string(), node.id.as_str()))
        .collect();
    let options: Vec<(&str, &str)> =
        candidates.iter().map(|(number, name)| (number.as_str(), *name)).collect();
    vec![
        Field::choice(
            "with",
            msg!("Reference clock"),
            &options,
            options.first().map_or("", |(number, _)| number),
        ),
        Field::choice(
            "how",
            msg!("Method"),
            &[("step", msg!("step (immediate)")), ("slew", msg!("slew (gradual)"))],
            "step",
        ),
    ]
}

/// Returns a percentage field that suggests 200% if nothing is slowed down yet.
fn slowdown_field(label: &'static str, current: u32) -> Field {
    Field::number("value", label, if current == 100 { 200 } else { current })
}

fn probability_field(label: &'static str) -> Field {
    Field::number("value", label, 10)
}

fn both_directions_field() -> Field {
    Field::checkbox("both", msg!("both directions"), true)
}

fn latency_fields(link: Option<&LinkView>) -> Vec<Field> {
    let current = link.and_then(|link| link.latency.as_deref());
    let current = current.and_then(|text| Latency::parse(text, &KnobKind::Latency).ok());
    let mut initial = Values::default();
    for (key, value) in [
        ("shape", "constant"),
        ("constant", "80"),
        ("low", "40"),
        ("high", "120"),
        ("mean", "80"),
        ("deviation", "20"),
        ("exponent", "2.5"),
        ("mixture", "90% constant 10ms else exponential 200ms"),
    ] {
        initial.set(key, value.to_owned());
    }
    let mut prefill = |shape: &str, values: &[(&'static str, String)]| {
        initial.set("shape", shape.to_owned());
        values.iter().for_each(|(key, value)| initial.set(key, value.clone()));
    };
    match current {
        None => {}
        Some(Latency::Constant(duration)) => {
            prefill("constant", &[("constant", format_decimal(duration.0, 3))])
        }
        Some(Latency::Uniform(low, high)) => {
            prefill("uniform", &[("low", format_decimal(low.0, 3)), ("high", format_decimal(high.0, 3))])
        }
        Some(Latency::Normal(mean, deviation)) => {
            prefill(
                "normal",
                &[("mean", format_decimal(mean.0, 3)), ("deviation", format_decimal(deviation.0, 3))],
            );
        }
        Some(Latency::Exponential(mean)) => prefill("exponential", &[("mean", format_decimal(mean.0, 3))]),
        Some(Latency::Pareto(scale, shape)) => {
            prefill(
                "pareto",
                &[
                    ("low", format_decimal(scale.0, 3)),
                    ("exponent", (f64::from(shape) / 1_000.0).to_string()),
                ],
            );
        }
        Some(mixture @ Latency::Mixture(..)) => {
            prefill("mixture", &[("mixture", mixture.format().trim_start_matches("mixture ").to_owned())]);
        }
    }
    let number =
        |key, label, shapes| Field::number(key, label, initial.get(key)).visible_when("shape", shapes);
    let shapes_with_unit: &[&str] = &["constant", "uniform", "normal", "exponential", "pareto"];
    vec![
        Field::choice("shape", msg!("Distribution"), DISTRIBUTIONS, initial.get("shape")),
        number("constant", msg!("Latency"), &["constant"]),
        number("low", msg!("Minimum"), &["uniform", "pareto"]),
        number("high", msg!("Maximum"), &["uniform"]),
        number("mean", msg!("Mean"), &["normal", "exponential"]),
        number("deviation", msg!("Standard deviation"), &["normal"]),
        number("exponent", msg!("Exponent"), &["pareto"]),
        Field::text("mixture", msg!("Mixture"), initial.get("mixture")).visible_when("shape", &["mixture"]),
        Field::choice("unit", msg!("Unit"), TIME_UNITS, "ms").visible_when("shape", shapes_with_unit),
        both_directions_field(),
    ]
}
