//! The client requests in an exercise file, and templates for generating them.

use faultline_check::Request;
use faultline_model::{NodeId, Purpose, Rng};

use crate::Workload;
use crate::workload::Member;

/// The nodes of a stage, against which an exercise's names and operations are resolved.
#[derive(Debug)]
pub(crate) struct Roster {
    workload: &'static dyn Workload,
    members: Vec<Member>,
}

impl Roster {
    pub fn new(workload: &'static dyn Workload, node_count: u16) -> Roster {
        Roster { workload, members: workload.members(node_count.into()) }
    }

    pub fn members(&self) -> impl Iterator<Item = (NodeId, &Member)> {
        (0..).map(NodeId).zip(&self.members)
    }

    pub fn node(&self, name: &str) -> Result<NodeId, String> {
        self.members().find(|(_, member)| member.name == name).map(|(node, _)| node).ok_or_else(|| {
            let names: Vec<&str> = self.members.iter().map(|member| member.name.as_str()).collect();
            format!("unknown node `{name}`; expected one of: {}", names.join(", "))
        })
    }

    /// Parses a request to one node, such as `n0 broadcast 7`.
    pub fn request(&self, text: &str) -> Result<Request, String> {
        let (name, operation) =
            text.trim().split_once(' ').ok_or("expected a node and an operation, such as `n0 read`")?;
        let node = self.node(name)?;
        self.check_accepts(node, operation)?;
        Ok(Request { node, op: operation.to_owned() })
    }

    fn check_accepts(&self, node: NodeId, operation: &str) -> Result<(), String> {
        if self.accepting(operation)?.contains(&node) {
            return Ok(());
        }
        Err(format!("{} doesn't accept `{operation}`", self.members[node.index()].name))
    }

    /// Returns the nodes that accept an operation. Fails if there are none.
    fn accepting(&self, text: &str) -> Result<Vec<NodeId>, String> {
        let operations = self.workload.operations();
        let matching = || operations.iter().filter(|operation| operation.request(text).is_some());
        let accepts = |member: &Member| matching().any(|operation| operation.role == member.role);
        let nodes: Vec<NodeId> =
            self.members().filter(|(_, member)| accepts(member)).map(|(node, _)| node).collect();
        if nodes.is_empty() || self.workload.request(text).is_none() {
            let syntaxes: Vec<&str> = operations.iter().map(|operation| operation.syntax).collect();
            return Err(format!("unknown operation `{text}`; expected one of: {}", syntaxes.join(", ")));
        }
        Ok(nodes)
    }
}

/// A pattern for random requests, such as `n0|n1 write {a|b} {1-3} {n}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RequestTemplate {
    /// The nodes that may receive the request. Never empty.
    pub nodes: Vec<NodeId>,
    parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Part {
    /// `{a|b}`, or literal text as a single choice.
    OneOf(Vec<String>),
    /// `{1-3}`, including both ends.
    Between(u32, u32),
    /// `{n}`, a number that no earlier request of the run has used.
    Unique,
}

impl RequestTemplate {
    /// Parses a template. Unless it starts with nodes, it applies to all that accept the operation.
    pub fn parse(text: &str, roster: &Roster) -> Result<RequestTemplate, String> {
        let (named, mut rest) = match text.trim().split_once(' ') {
            Some((first, rest)) if first.split('|').any(|name| roster.node(name).is_ok()) => {
                (first.split('|').map(|name| roster.node(name)).collect::<Result<_, _>>()?, rest)
            }
            _ => (vec![], text.trim()),
        };
        let mut parts = vec![];
        while let Some((literal, after)) = rest.split_once('{') {
            let (placeholder, after) = after.split_once('}').ok_or("a `{` is never closed")?;
            parts.extend([Part::OneOf(vec![literal.to_owned()]), Part::parse(placeholder)?]);
            rest = after;
        }
        parts.push(Part::OneOf(vec![rest.to_owned()]));
        let mut template = RequestTemplate { nodes: named, parts };
        let example = template.instantiate(&mut Rng::new(0, Purpose::new("example"), 0, 0), &mut 0);
        if template.nodes.is_empty() {
            template.nodes = roster.accepting(&example)?;
        }
        template.nodes.iter().try_for_each(|node| roster.check_accepts(*node, &example))?;
        Ok(template)
    }

    /// Returns `true` if each request has a value that is new to the run.
    pub fn is_unique(&self) -> bool {
        self.parts.contains(&Part::Unique)
    }

    /// Fills in the placeholders. `last_unique` holds the latest value of `{n}`.
    pub fn instantiate(&self, rng: &mut Rng, last_unique: &mut u32) -> String {
        let fill = |part: &Part| match part {
            Part::OneOf(choices) => choices[rng.between(1, choices.len() as u64) as usize - 1].clone(),
            Part::Between(low, high) => rng.between((*low).into(), (*high).into()).to_string(),
            Part::Unique => {
                *last_unique += 1;
                last_unique.to_string()
            }
        };
        self.parts.iter().map(fill).collect()
    }
}

impl Part {
    fn parse(placeholder: &str) -> Result<Part, String> {
        let range = || {
            let (low, high) = placeholder.split_once('-')?;
            let (low, high) = (low.parse().ok()?, high.parse().ok()?);
            (low <= high).then_some(Part::Between(low, high))
        };
        match placeholder {
            "n" => Ok(Part::Unique),
            _ if placeholder.contains('|') => {
                Ok(Part::OneOf(placeholder.split('|').map(Into::into).collect()))
            }
            _ => range().ok_or_else(|| {
                format!("unknown placeholder `{{{placeholder}}}`; expected {{n}}, {{1-3}} or {{a|b}}")
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn parse(text: &str) -> RequestTemplate {
        RequestTemplate::parse(text, &Roster::new(crate::workload::find("echo").unwrap(), 3)).unwrap()
    }

    #[test]
    fn template_generates_every_combination() {
        let template = parse("n0|n2 echo {a|b}{1-2}");
        assert_eq!(template.nodes, [NodeId(0), NodeId(2)]);
        let mut rng = Rng::new(1, Purpose::new("test"), 0, 0);
        let generated: BTreeSet<String> = (0..50).map(|_| template.instantiate(&mut rng, &mut 0)).collect();
        assert_eq!(Vec::from_iter(generated), ["echo a1", "echo a2", "echo b1", "echo b2"]);
    }

    #[test]
    fn unique_numbers_count_up() {
        let template = parse("echo {n}");
        let (mut rng, mut last) = (Rng::new(1, Purpose::new("test"), 0, 0), 0);
        assert_eq!([(); 2].map(|()| template.instantiate(&mut rng, &mut last)), ["echo 1", "echo 2"]);
        assert_eq!(template.nodes.len(), 3);
    }
}
