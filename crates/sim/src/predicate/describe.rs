//! English descriptions of predicates.

use faultline_model::Cast;

use super::eval::intervention_count;
use super::{CompareOp, CountRange, Moment, Predicate};

impl Predicate {
    /// Describes the predicate as a sentence with no final period, such as "At least one node is leader".
    pub fn describe(&self, cast: &Cast) -> String {
        let clause = self.clause(cast);
        let mut chars = clause.chars();
        match chars.next() {
            Some(first) if !self.starts_with_node_name() => {
                format!("{}{}", first.to_ascii_uppercase(), chars.as_str())
            }
            _ => clause,
        }
    }

    fn starts_with_node_name(&self) -> bool {
        matches!(self, Predicate::Field { .. })
    }

    fn clause(&self, cast: &Cast) -> String {
        match self {
            Predicate::Role { role, amount: range } => describe_role(role, *range),
            Predicate::Field { node, path, compare: op, value } => {
                format!("{} {} {}", describe_field(cast, node, path), describe_comparison(*op), value)
            }
            Predicate::Violated(id) => format!("property {id} is violated"),
            Predicate::Holds(id) => format!("property {id} holds"),
            Predicate::Operation { process, call, result, amount: range } => {
                describe_operation(cast, process.as_deref(), call.as_deref(), result.as_deref(), *range)
            }
            Predicate::Fault { verb, amount: range } => describe_fault(verb, *range),
            Predicate::InFlight { from, to, kind } => {
                describe_in_flight(cast, from.as_deref(), to.as_deref(), kind.as_deref())
            }
            Predicate::Tuned { knob, value } => format!("the knob {knob} has been tuned to {value}"),
            Predicate::Cut(ends) if ends.is_empty() => "a link is cut".to_owned(),
            Predicate::Cut(ends) => format!("a link of {} is cut", ends.join(" and ")),
            Predicate::Becomes(part) => format!("it becomes true that {}", part.nested_clause(cast)),
            Predicate::Increases(name) => format!("the count {name} increases"),
            Predicate::Quiet => "nothing is in flight or pending".to_owned(),
            Predicate::Before(time) => format!("the time is before {time}"),
            Predicate::After(time) => format!("the time is {time} or later"),
            Predicate::All(parts) => join_clauses(parts, cast, "and"),
            Predicate::Any(parts) => format!("either {}", join_clauses(parts, cast, "or")),
            Predicate::Not(part) => match part.as_ref() {
                Predicate::Quiet => "something is in flight or pending".to_owned(),
                part => format!("it is not the case that {}", part.nested_clause(cast)),
            },
            Predicate::Then(parts) => {
                let clauses: Vec<String> = parts.iter().map(|part| part.nested_clause(cast)).collect();
                format!("first {}", clauses.join(", then "))
            }
        }
    }

    /// Returns the clause, in parentheses if it has several operands.
    fn nested_clause(&self, cast: &Cast) -> String {
        let clause = self.clause(cast);
        if self.parts().len() > 1 { format!("({clause})") } else { clause }
    }

    /// Describes the actual state that the predicate tests. Returns an empty string if there is nothing to add.
    pub(super) fn describe_actual(&self, moment: &Moment<'_>) -> String {
        let cast = moment.world().cast();
        match self {
            Predicate::Role { role, .. } => {
                let names: Vec<&str> = moment.nodes_with_role(role).map(|node| node.id.as_str()).collect();
                match names.as_slice() {
                    [] => format!("no node is {role}"),
                    [name] => format!("{name} is {role}"),
                    names => format!("{} are {role}", names.join(", ")),
                }
            }
            Predicate::Field { node, path, .. } => match moment.value(node, path) {
                Ok(value) => format!("{} is {}", describe_field(cast, node, path), value.text(cast)),
                Err(reason) => format!("{}: {reason}", canonical_name(cast, node)),
            },
            Predicate::Violated(id) | Predicate::Holds(id) => match Predicate::verdict(id, moment) {
                None => format!("unknown property `{id}`"),
                Some(verdict) if verdict.holds => format!("{id} holds"),
                Some(verdict) if verdict.reason.is_empty() => format!("{id} does not hold"),
                Some(verdict) => format!("{id} does not hold: {}", verdict.reason),
            },
            Predicate::Operation { process, call, result, .. } => {
                let count = moment.count_operations(process.as_deref(), call.as_deref(), result.as_deref());
                format!("{count} matching {}", pluralize(count as u32, "operation", "operations"))
            }
            Predicate::Fault { verb, .. } => {
                format!("used {}", format_times(intervention_count(moment.counts(), verb)))
            }
            Predicate::InFlight { from, to, kind } => {
                let count = moment.matching_messages(from.as_deref(), to.as_deref(), kind.as_deref()).count();
                format!("{count} matching {} in flight", pluralize(count as u32, "message", "messages"))
            }
            Predicate::Quiet => match moment.pending_counts() {
                (0, 0, 0) => "nothing is in flight or pending".to_owned(),
                (in_flight, queued, pending_writes) => {
                    format!("{in_flight} in flight, {queued} queued, {pending_writes} being written")
                }
            },
            Predicate::Before(_) | Predicate::After(_) => format!("the time is {}", moment.world().now()),
            _ => String::new(),
        }
    }
}

/// Returns the canonical spelling of a node's name.
fn canonical_name<'a>(cast: &'a Cast, name: &'a str) -> &'a str {
    cast.find(name).map_or(name, |node| cast.name(node))
}

fn describe_field(cast: &Cast, node: &str, path: &str) -> String {
    match path {
        "operation" => format!("{}’s last operation", canonical_name(cast, node)),
        _ => format!("{}’s {path}", canonical_name(cast, node)),
    }
}

fn describe_comparison(op: CompareOp) -> &'static str {
    match op {
        CompareOp::Equal => "is",
        CompareOp::NotEqual => "is not",
        CompareOp::Less => "is less than",
        CompareOp::AtMost => "is at most",
        CompareOp::Greater => "is more than",
        CompareOp::AtLeast => "is at least",
    }
}

fn pluralize<'a>(count: u32, singular: &'a str, plural: &'a str) -> &'a str {
    if count == 1 { singular } else { plural }
}

fn format_times(count: u32) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        count => format!("{count} times"),
    }
}

fn format_count(range: CountRange, singular: &str, plural: &str) -> String {
    match range {
        CountRange { min: 0, max: Some(0) } => format!("no {singular}"),
        CountRange { min, max: Some(max) } if min == max => {
            format!("exactly {min} {}", pluralize(min, singular, plural))
        }
        CountRange { min: 0, max: Some(max) } => {
            format!("at most {max} {}", pluralize(max, singular, plural))
        }
        CountRange { min, max: Some(max) } => format!("{min} to {max} {plural}"),
        CountRange { min, max: None } => format!("at least {min} {}", pluralize(min, singular, plural)),
    }
}

fn verb_form(range: CountRange) -> &'static str {
    let singular = match range {
        CountRange { min: 1, max: None } => true,
        CountRange { max, .. } => matches!(max, Some(0 | 1)),
    };
    if singular { "is" } else { "are" }
}

fn describe_operation(
    cast: &Cast,
    process: Option<&str>,
    call: Option<&str>,
    result: Option<&str>,
    range: CountRange,
) -> String {
    let count = match range {
        CountRange::AT_LEAST_ONE => "an operation".to_owned(),
        range => format_count(range, "operation", "operations"),
    };
    let call = call.map_or(String::new(), |call| format!(" “{call}”"));
    let by = process.map_or(String::new(), |process| format!(" by {}", canonical_name(cast, process)));
    let verb = if range == CountRange::AT_LEAST_ONE { "is" } else { verb_form(range) };
    match result {
        None => format!("{count}{call}{by} {verb} invoked"),
        Some(super::eval::PENDING_RESULT) => format!("{count}{call}{by} {verb} pending"),
        Some(result) => format!("{count}{call}{by} {verb} completed with result “{result}”"),
    }
}

fn describe_role(role: &str, range: CountRange) -> String {
    match (range.min, range.max) {
        (0, Some(0)) => format!("no node is {role}"),
        (1, None) => format!("at least one node is {role}"),
        (1, Some(1)) => format!("exactly one node is {role}"),
        _ => format!(
            "{} {} the role {role}",
            format_count(range, "node", "nodes"),
            if verb_form(range) == "is" { "has" } else { "have" }
        ),
    }
}

fn describe_fault(verb: &str, range: CountRange) -> String {
    let noun = if verb == "any" { "fault".to_owned() } else { format!("“{verb}” fault") };
    format!("{} {} injected", format_count(range, &noun, &format!("{noun}s")), verb_form(range))
}

fn describe_in_flight(cast: &Cast, from: Option<&str>, to: Option<&str>, kind: Option<&str>) -> String {
    let kind = kind.unwrap_or("message");
    let article = if kind.starts_with(['A', 'E', 'I', 'O', 'U']) { "an" } else { "a" };
    let from = from.map_or(String::new(), |from| format!(" from {}", canonical_name(cast, from)));
    let to = to.map_or(String::new(), |to| format!(" to {}", canonical_name(cast, to)));
    format!("{article} {kind}{from}{to} is in flight")
}

fn join_clauses(parts: &[Predicate], cast: &Cast, conjunction: &str) -> String {
    let clauses: Vec<String> = parts.iter().map(|part| part.nested_clause(cast)).collect();
    match clauses.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        [first, second] => format!("{first} {conjunction} {second}"),
        [rest @ .., last] => format!("{}, {conjunction} {last}", rest.join(", ")),
    }
}
