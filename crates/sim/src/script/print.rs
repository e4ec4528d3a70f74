//! Script formatting. The output round-trips through [`Script::parse`].

use std::fmt::{self, Display, Formatter};

use faultline_model::{Duration, ParamField};

use super::{Command, Condition, Header, Line, MessageRef, Peer, Script, Statement, Step, Test, TimerRef};
use crate::{Act, CompareOp, Correction, Disk};

impl Display for Script {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.lines.iter().try_for_each(|line| writeln!(f, "{line}"))
    }
}

impl Display for Line {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match (&self.statement, &self.comment) {
            (None, None) => Ok(()),
            (None, Some(comment)) => write!(f, "#{comment}"),
            (Some(statement), None) => write!(f, "{statement}"),
            (Some(statement), Some(comment)) => write!(f, "{statement} #{comment}"),
        }
    }
}

impl Display for Statement {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Statement::Header(header) => header.fmt(f),
            Statement::Step(step) => step.fmt(f),
        }
    }
}

impl Display for Header {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Header::Protocol(slug) => write!(f, "protocol {slug}"),
            Header::Lesson(slug) => write!(f, "lesson {slug}"),
            Header::Nodes(count) => write!(f, "nodes {count}"),
            Header::Seed(seed) => write!(f, "seed {seed}"),
            Header::Set(name, value) => write!(f, "set {name} = {}", RestOfLine(value)),
        }
    }
}

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(events) = self.after {
            write!(f, "after event {events} ")?;
        }
        if let Some(time) = self.at {
            write!(f, "at {time} ")?;
        }
        self.command.fmt(f)
    }
}

impl Display for Command {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Command::Act(act) => act.fmt(f),
            Command::Plan(time, act) => write!(f, "plan at {time} {act}"),
            Command::Chaos(chaos) => write!(f, "chaos {chaos}"),
            Command::RunFor(duration) => write!(f, "run {duration}"),
            Command::RunEvents(1) => write!(f, "run 1 event"),
            Command::RunEvents(count) => write!(f, "run {count} events"),
            Command::RunUntil(condition) => write!(f, "run until {condition}"),
            Command::Expect(condition) => write!(f, "expect {condition}"),
        }
    }
}

impl Display for Act {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Act::Deliver(target) => write!(f, "deliver {target}"),
            Act::Drop(target) => write!(f, "drop {target}"),
            Act::Duplicate(target) => write!(f, "duplicate {target}"),
            Act::Catch(target) => write!(f, "catch {target}"),
            Act::Tune(knob, value) => write!(f, "tune {knob} to {}", RestOfLine(value)),
            Act::Delay(target, delay) => write!(f, "delay {target} by {delay}"),
            Act::Fire(node, target) => write!(f, "fire {node}{target}"),
            Act::Invoke(node, operation) => write!(f, "invoke {node} {}", RestOfLine(operation)),
            Act::Cut(from, to) => write!(f, "cut {from}{to}"),
            Act::Heal(from, to) => write!(f, "heal {from}{to}"),
            Act::HealAll => write!(f, "heal all"),
            Act::Partition(groups) => {
                let groups: Vec<String> = groups.iter().map(|group| group.join(" ")).collect();
                write!(f, "partition {}", groups.join(" | "))
            }
            Act::SetLoss(from, to, probability) => write!(f, "lose {from}{to} {}", probability.format()),
            Act::SetDuplication(from, to, probability) => {
                write!(f, "repeat {from}{to} {}", probability.format())
            }
            Act::SetFifo(from, to, true) => write!(f, "order {from}{to} kept"),
            Act::SetFifo(from, to, false) => write!(f, "order {from}{to} free"),
            Act::Latency(from, to, latency) => write!(f, "latency {from}{to} {}", OrDefault(latency)),
            Act::Restart(node, Disk::Kept) => write!(f, "restart {node}"),
            Act::Restart(node, Disk::Empty) => write!(f, "restart {node} with empty disk"),
            Act::Skew(node, micros) => write!(f, "skew {node} {}", SignedDuration(*micros)),
            Act::Drift(node, ppm) => write!(f, "drift {node} {ppm:+}ppm"),
            Act::Slow(node, percent) => write!(f, "slow {node} {percent}%"),
            Act::DropAll(from, to, kind) => write!(f, "drop all {from}{to} {kind}"),
            Act::StopDropping(from, to, kind) => write!(f, "let through {from}{to} {kind}"),
            Act::Hold(from, to) => write!(f, "hold {from}{to}"),
            Act::Release(from, to) => write!(f, "release {from}{to}"),
            Act::Bandwidth(from, to, bandwidth) => write!(f, "bandwidth {from}{to} {}", OrDefault(bandwidth)),
            Act::Kill(node) => write!(f, "crash {node} keeping writes"),
            Act::JumpClock(node, micros) => write!(f, "jump {node} {}", SignedDuration(*micros)),
            Act::SyncClock(node, reference, Correction::Step) => {
                write!(f, "sync clock {node} with {reference} step")
            }
            Act::SyncClock(node, reference, Correction::Slew) => {
                write!(f, "sync clock {node} with {reference} slew")
            }
            Act::DiskLatency(node, latency) => write!(f, "disk {node} latency {}", OrDefault(latency)),
            Act::DiskSlow(node, percent) => write!(f, "disk {node} slow {percent}%"),
            Act::DiskFull(node, true) => write!(f, "disk {node} full"),
            Act::DiskFull(node, false) => write!(f, "disk {node} free"),
            Act::Workload(spec) => write!(f, "workload {spec}"),
            Act::EndWorkload => write!(f, "workload stop"),
            Act::IssueNextRequest(0) => write!(f, "arrive"),
            Act::IssueNextRequest(session) => write!(f, "arrive #{}", session + 1),
            Act::AddNode => write!(f, "add node"),
            Act::MakeByzantine(node, behavior) => write!(f, "lie {node} {behavior}"),
            Act::Skip(reason) => write!(f, "skip {}", RestOfLine(reason)),
            act => write!(f, "{} {}", act.verb(), act.only_node().map_or("", String::as_str)),
        }
    }
}

/// Formats a signed number of microseconds with an explicit sign.
struct SignedDuration(i64);

impl Display for SignedDuration {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.0 < 0 { '-' } else { '+' }, Duration(self.0.unsigned_abs()))
    }
}

/// Formats an optional setting, writing `default` for `None`.
struct OrDefault<'a, T>(&'a Option<T>);

impl<T: ParamField> Display for OrDefault<'_, T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.as_ref().map_or_else(|| "default".to_owned(), T::format))
    }
}

impl Display for MessageRef {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}->{}", self.from, self.to)?;
        self.kind.iter().try_for_each(|kind| write!(f, " {kind}"))?;
        self.ordinal.iter().try_for_each(|ordinal| write!(f, " #{ordinal}"))
    }
}

impl Display for TimerRef {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.kind.iter().try_for_each(|kind| write!(f, " {kind}"))?;
        self.ordinal.iter().try_for_each(|ordinal| write!(f, " #{ordinal}"))
    }
}

impl Display for Peer {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.bidirectional { "<->" } else { "->" }, self.name)
    }
}

impl Display for Condition {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.negated {
            write!(f, "not ")?;
        }
        match &self.test {
            Test::Field { node, path, op, value } => {
                write!(f, "{node}.{path} {} {}", operator_symbol(*op), RestOfLine(value))
            }
            Test::Role(None, role) => write!(f, "{}", Token(role)),
            Test::Role(Some(count), role) => write!(f, "{count} {}", Token(role)),
            Test::Violated(id) => write!(f, "violated {id}"),
            Test::Holds(id) => write!(f, "holds {id}"),
            Test::InFlight { link, kind } => {
                write!(f, "in flight")?;
                link.iter().try_for_each(|(from, to)| write!(f, " {from}->{to}"))?;
                kind.iter().try_for_each(|kind| write!(f, " {kind}"))
            }
            Test::Quiet => write!(f, "quiet"),
            Test::Before(time) => write!(f, "time < {time}"),
            Test::AtOrAfter(time) => write!(f, "time >= {time}"),
        }
    }
}

/// Returns the operator for a comparison.
pub(super) fn operator_symbol(op: CompareOp) -> &'static str {
    match op {
        CompareOp::Equal => "=",
        CompareOp::NotEqual => "!=",
        CompareOp::Less => "<",
        CompareOp::AtMost => "<=",
        CompareOp::Greater => ">",
        CompareOp::AtLeast => ">=",
    }
}

/// Formats text that extends to the end of the line, quoting it only if it wouldn't round-trip otherwise.
struct RestOfLine<'a>(&'a str);

impl Display for RestOfLine<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let text = self.0;
        let bare = !text.is_empty()
            && text.trim() == text
            && !text.contains(|c: char| c == '"' || c == '#' || c.is_control());
        if bare { f.write_str(text) } else { write_quoted(text, f) }
    }
}

/// Formats arbitrary text, such as a role, as a single token, quoting it if necessary.
struct Token<'a>(&'a str);

impl Display for Token<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let bare = super::parse::is_name(self.0) && !super::parse::CONDITION_KEYWORDS.contains(&self.0);
        if bare { f.write_str(self.0) } else { write_quoted(self.0, f) }
    }
}

fn write_quoted(text: &str, f: &mut Formatter<'_>) -> fmt::Result {
    f.write_str("\"")?;
    for c in text.chars() {
        match c {
            '"' | '\\' => write!(f, "\\{c}")?,
            '\n' => f.write_str("\\n")?,
            c if c.is_control() => write!(f, "\\u{{{:x}}}", u32::from(c))?,
            c => write!(f, "{c}")?,
        }
    }
    f.write_str("\"")
}
