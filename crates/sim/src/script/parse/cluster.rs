//! Parsing of workload, membership and Byzantine-behavior commands.

use super::reader::Reader;
use super::{ParseResult, workload};
use crate::Act;

/// Parses the arguments of `verb`, or returns `None` if it isn't one of these commands.
pub(super) fn cluster_command(verb: &str, reader: &mut Reader<'_>) -> Option<ParseResult<Act>> {
    Some(match verb {
        "workload" if reader.try_keyword("stop") => Ok(Act::EndWorkload),
        "workload" => workload::workload(reader).map(|spec| Act::Workload(Box::new(spec))),
        "arrive" => super::act::ordinal(reader)
            .map(|session| Act::IssueNextRequest(session.map_or(0, |ordinal| ordinal - 1))),
        "add" => reader.keyword("node").map(|()| Act::AddNode),
        "lie" => lie(reader),
        "skip" => reader.rest_of_line("the skipped action and the reason").map(Act::Skip),
        _ => return None,
    })
}

fn lie(reader: &mut Reader<'_>) -> ParseResult<Act> {
    let node = reader.node()?;
    Ok(Act::MakeByzantine(node, reader.name("a Byzantine behavior, such as forget-promises")?))
}
