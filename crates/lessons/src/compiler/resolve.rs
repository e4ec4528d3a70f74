//! Name resolution for a complete lesson: every run must be able to start, and every node, rule and property
//! that the prose links to must exist.

use std::collections::BTreeSet;
use std::ops::Range;

use faultline_catalog as catalog;
use faultline_model::Cast;
use faultline_sim::Scenario;

use super::error::{CompileResult, Diagnostic};
use crate::lesson::{Lesson, Settings};
use crate::runs;

/// Rejects unknown protocols, knobs and link targets, and invalid knob values.
pub(super) fn check(text: &str, lesson: &Lesson, front: &Range<usize>) -> CompileResult<()> {
    let mut casts: Vec<(Scenario, Cast)> = vec![];
    let base = [(String::new(), Settings::default())].into_iter();
    let runs = runs::all(lesson).into_iter().map(|run| (format!("{}: ", run.name), run.settings));
    for (prefix, settings) in base.chain(runs) {
        let scenario = lesson.scenario(&settings);
        if casts.iter().any(|(known, _)| *known == scenario) {
            continue;
        }
        match catalog::cast(&scenario) {
            Ok(cast) => casts.push((scenario, cast)),
            Err(error) => return Diagnostic::err(front.clone(), format!("{prefix}{error}")),
        }
    }
    check_knobs(lesson, front)?;
    check_term_links(text, lesson, &casts.iter().map(|(_, cast)| cast).collect::<Vec<_>>())
}

/// Checks that the adjustable knobs exist.
fn check_knobs(lesson: &Lesson, front: &Range<usize>) -> CompileResult<()> {
    let known = catalog::describe(&lesson.protocol).map(|info| info.knobs).unwrap_or_default();
    match lesson.knobs.iter().find(|name| known.iter().all(|knob| knob.knob.name != name.as_str())) {
        None => Ok(()),
        Some(name) => {
            let known: Vec<_> = known.iter().map(|knob| knob.knob.name).collect();
            let message = format!("unknown knob `{name}`; expected one of: {}", known.join(", "));
            Diagnostic::err(front.clone(), message)
        }
    }
}

/// Checks that each linked node, rule and property exists in at least one run. Scans the source text, because
/// the compiled lesson has no locations.
fn check_term_links(text: &str, lesson: &Lesson, casts: &[&Cast]) -> CompileResult<()> {
    let infos: Vec<_> =
        lesson.protocols().into_iter().filter_map(|slug| catalog::describe(slug).ok()).collect();
    let nodes = casts.iter().flat_map(|cast| cast.iter().map(|(_, member)| &*member.name)).collect();
    let rules = infos.iter().flat_map(|info| info.rules.iter().map(|rule| rule.id)).collect();
    let properties =
        infos.iter().flat_map(|info| info.properties.iter().map(|property| property.id)).collect();
    let known: [(&str, BTreeSet<&str>); 3] = [("node", nodes), ("rule", rules), ("property", properties)];
    for (kind, known) in known {
        let prefix = format!("]({kind}:");
        for (index, _) in text.match_indices(&prefix) {
            let start = index + prefix.len();
            let name = text[start..].split([')', '\n']).next().unwrap_or_default();
            // A node can be referenced by its display name or its original name.
            let is_node = kind == "node" && casts.iter().any(|cast| cast.find(name).is_some());
            if !is_node && !known.contains(name) {
                let candidates: Vec<&str> = known.iter().take(12).copied().collect();
                let message = format!("unknown {kind} `{name}`; expected one of: {}", candidates.join(", "));
                return Diagnostic::err(start..start + name.len(), message);
            }
        }
    }
    Ok(())
}
