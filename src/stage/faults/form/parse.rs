//! Validates form values and converts them to actions.

use faultline_i18n::tr;
use faultline_model::{Bandwidth, Clock, Duration, KnobKind, Latency, NodeId, ParamField, Probability};
use faultline_sim::{Action, Correction, WorldView};

use super::Form;
use crate::stage::faults::fields::{Values, to_sentence};

/// Upper bound on message delays and disk latencies.
const MAX_DELAY: Duration = Duration::secs(3_600);

impl Form {
    /// Converts `values` to actions, or returns a validation message.
    pub fn parse(&self, values: &Values, view: &WorldView) -> Result<Vec<Action>, String> {
        let link_actions = |from: NodeId, to: NodeId, make_action: &dyn Fn(NodeId, NodeId) -> Action| {
            let mut actions = vec![make_action(from, to)];
            if values.is_checked("both") {
                actions.push(make_action(to, from));
            }
            actions
        };
        Ok(match self {
            Form::Clock(node) => return parse_clock(*node, values, view),
            Form::Jump(node) => vec![Action::JumpClock(*node, parse_offset(values)?)],
            Form::SyncClock(node) => {
                let reference = values.get("with").parse().map_err(|_| tr!("No other node is running."))?;
                let correction =
                    if values.get("how") == "slew" { Correction::Slew } else { Correction::Step };
                vec![Action::SyncClock(*node, NodeId(reference), correction)]
            }
            Form::Slow(node) => vec![Action::Slow(*node, values.integer("value", 1, 100_000)?)],
            Form::DiskSlow(node) => vec![Action::DiskSlow(*node, values.integer("value", 1, 100_000)?)],
            Form::DiskLatency(node) => {
                let fixed = (values.get("kind") == "fixed")
                    .then(|| parse_duration(values, MAX_DELAY, tr!("The maximum is one hour.")));
                vec![Action::DiskLatency(*node, fixed.transpose()?)]
            }
            Form::Byzantine(node) => vec![Action::MakeByzantine(*node, values.get("lie").to_owned())],
            Form::Invoke(..) if values.get("text").is_empty() => {
                return Err(tr!("Enter an operation, such as write x=1.").to_owned());
            }
            Form::Invoke(node, _) => vec![Action::Invoke(*node, values.get("text").to_owned())],
            Form::Delay(msg) => match parse_duration(values, MAX_DELAY, tr!("The maximum is one hour."))? {
                Duration::ZERO => return Err(tr!("Enter a number greater than 0.").to_owned()),
                delay => vec![Action::Delay(*msg, delay)],
            },
            Form::Loss(from, to) => {
                let probability = parse_probability(values)?;
                link_actions(*from, *to, &|a, b| Action::SetLoss(a, b, probability))
            }
            Form::Duplication(from, to) => {
                let probability = parse_probability(values)?;
                link_actions(*from, *to, &|a, b| Action::SetDuplication(a, b, probability))
            }
            Form::Latency(from, to) => {
                let latency = parse_latency(values)?;
                link_actions(*from, *to, &|a, b| Action::Latency(a, b, latency))
            }
            Form::Bandwidth(from, to) => {
                let bandwidth = parse_bandwidth(values)?;
                link_actions(*from, *to, &|a, b| Action::Bandwidth(a, b, bandwidth))
            }
        })
    }
}

fn parse_duration(values: &Values, max: Duration, too_long_message: &str) -> Result<Duration, String> {
    let duration = values.duration_with_unit_field("value")?;
    if duration > max { Err(too_long_message.to_owned()) } else { Ok(duration) }
}

/// Parses a signed clock offset, in microseconds.
fn parse_offset(values: &Values) -> Result<i64, String> {
    let magnitude = parse_duration(values, Duration::secs(86_400), tr!("The maximum offset is one day."))?;
    Ok(magnitude.0 as i64 * if values.get("way") == "-" { -1 } else { 1 })
}

/// Parses a clock's offset and drift. An unchanged drift produces no action.
fn parse_clock(node: NodeId, values: &Values, view: &WorldView) -> Result<Vec<Action>, String> {
    const MAX: i32 = Clock::MAX_DRIFT_PPM;
    let mut actions = vec![Action::Skew(node, parse_offset(values)?)];
    let drift =
        values.get("drift").parse().ok().filter(|drift: &i32| drift.unsigned_abs() <= MAX.unsigned_abs());
    let drift =
        drift.ok_or_else(|| tr!("Drift must be a whole number from −{max} to {max} ppm.", max = MAX))?;
    if view.nodes.get(node.index()).is_none_or(|node| node.drift != drift) {
        actions.push(Action::Drift(node, drift));
    }
    Ok(actions)
}

fn parse_probability(values: &Values) -> Result<Probability, String> {
    Probability::parse(values.get("value"), &KnobKind::Probability)
        .map_err(|_| tr!("Enter a percentage from 0 to 100.").to_owned())
}

/// Parses a link latency. `None` selects the default.
pub fn parse_latency(values: &Values) -> Result<Option<Latency>, String> {
    let duration = |key: &str| values.duration_with_unit_field(key).map(|duration| duration.to_string());
    let text = match values.get("shape") {
        "uniform" => format!("uniform {} {}", duration("low")?, duration("high")?),
        "normal" => format!("normal {} {}", duration("mean")?, duration("deviation")?),
        "exponential" => format!("exponential {}", duration("mean")?),
        "pareto" => format!("pareto {} {}", duration("low")?, values.get("exponent")),
        "mixture" => format!("mixture {}", values.get("mixture")),
        "usual" => return Ok(None),
        _ => format!("constant {}", duration("constant")?),
    };
    Latency::parse(&text, &KnobKind::Latency).map(Some).map_err(|error| to_sentence(&error))
}

/// Parses a link bandwidth. `None` selects the default.
pub fn parse_bandwidth(values: &Values) -> Result<Option<Bandwidth>, String> {
    match values.get("kind") {
        "usual" => Ok(None),
        "unlimited" => Ok(Some(Bandwidth::UNLIMITED)),
        _ => {
            let text = format!("{}{}", values.get("value"), values.get("unit"));
            Bandwidth::parse(&text, &KnobKind::Bandwidth).map(Some).map_err(|error| to_sentence(&error))
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_model::MsgId;
    use faultline_sim::Scenario;

    use super::*;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);

    fn view() -> WorldView {
        let scenario = Scenario { protocol: "raft".into(), nodes: 3, ..Scenario::default() };
        catalog::build(&scenario).unwrap().view()
    }

    /// Parses the form's default values with `overrides` applied.
    fn parse_with(form: &Form, overrides: &[(&'static str, &str)]) -> Result<Vec<Action>, String> {
        let view = view();
        let mut values = Values::from_fields(&form.fields(&view));
        overrides.iter().for_each(|(key, value)| values.set(key, (*value).to_owned()));
        form.parse(&values, &view)
    }

    #[test]
    fn parses_quantities_with_units() {
        let behind = [("value", "1.5"), ("unit", "s"), ("way", "-"), ("drift", "-200")];
        let clock = parse_with(&Form::Clock(B), &behind);
        assert_eq!(clock, Ok(vec![Action::Skew(B, -1_500_000), Action::Drift(B, -200)]));
        assert_eq!(parse_with(&Form::Clock(B), &[]), Ok(vec![Action::Skew(B, 5_000_000)]));
        assert_eq!(parse_with(&Form::Jump(A), &[("way", "-")]), Ok(vec![Action::JumpClock(A, -5_000_000)]));
        assert_eq!(
            parse_with(&Form::Delay(MsgId(3)), &[]),
            Ok(vec![Action::Delay(MsgId(3), Duration::millis(20))])
        );
        assert_eq!(parse_with(&Form::Slow(B), &[("value", "300")]), Ok(vec![Action::Slow(B, 300)]));
        let loss = parse_with(&Form::Loss(A, B), &[("value", "2.5")]).unwrap();
        assert_eq!(
            loss,
            [Action::SetLoss(A, B, Probability(25_000)), Action::SetLoss(B, A, Probability(25_000))]
        );
    }

    #[test]
    fn parses_link_disk_and_sync_forms() {
        let one_way = |extra: &[(&'static str, &str)]| {
            let mut overrides = vec![("both", "")];
            overrides.extend(extra);
            parse_with(&Form::Latency(A, B), &overrides).unwrap().remove(0)
        };
        let set_latency = |latency| Action::Latency(A, B, Some(latency));
        assert_eq!(one_way(&[]), set_latency(Latency::Constant(Duration::millis(80))));
        assert_eq!(
            one_way(&[("shape", "pareto")]),
            set_latency(Latency::Pareto(Duration::millis(40), 2_500))
        );
        let uniform = one_way(&[("shape", "uniform"), ("low", "0.5"), ("high", "2"), ("unit", "s")]);
        assert_eq!(uniform, set_latency(Latency::Uniform(Duration::millis(500), Duration::secs(2))));
        let mixture = one_way(&[("shape", "mixture")]);
        assert!(matches!(mixture, Action::Latency(_, _, Some(Latency::Mixture(..)))), "{mixture:?}");
        assert_eq!(one_way(&[("shape", "usual")]), Action::Latency(A, B, None));
        let bandwidth = parse_with(&Form::Bandwidth(A, B), &[("both", ""), ("value", "1.5")]);
        assert_eq!(bandwidth, Ok(vec![Action::Bandwidth(A, B, Some(Bandwidth(1_500)))]));
        let disk_latency = parse_with(&Form::DiskLatency(A), &[("kind", "usual")]);
        assert_eq!(disk_latency, Ok(vec![Action::DiskLatency(A, None)]));
        let sync = parse_with(&Form::SyncClock(B), &[("how", "slew")]);
        assert_eq!(sync, Ok(vec![Action::SyncClock(B, A, Correction::Slew)]));
    }

    #[test]
    fn rejects_invalid_values() {
        let cases: [(Form, &[(&'static str, &str)]); 14] = [
            (Form::Clock(A), &[("value", "soon")]),
            (Form::Clock(A), &[("value", "-5")]),
            (Form::Clock(A), &[("value", "999999999")]),
            (Form::Clock(A), &[("drift", "fast")]),
            (Form::Slow(A), &[("value", "0")]),
            (Form::Delay(MsgId(1)), &[("value", "0")]),
            (Form::Delay(MsgId(1)), &[("value", "")]),
            (Form::Loss(A, B), &[("value", "101")]),
            (Form::Invoke(A, vec![]), &[("text", "  ")]),
            (Form::Latency(A, B), &[("constant", "99999"), ("unit", "s")]),
            (Form::Latency(A, B), &[("shape", "uniform"), ("low", "500")]),
            (Form::Latency(A, B), &[("shape", "pareto"), ("exponent", "NaN")]),
            (Form::Bandwidth(A, B), &[("value", "0")]),
            (Form::DiskLatency(A), &[("value", "9999"), ("unit", "s")]),
        ];
        for (form, overrides) in cases {
            let error = parse_with(&form, overrides).unwrap_err();
            assert!(error.ends_with('.') && !error.starts_with(char::is_lowercase), "{form:?}: {error}");
        }
    }
}
