//! Carries a playground's look and requests over to a run whose nodes differ in number or in name.

use faultline_course::{Arrangement, Lesson};
use faultline_model::Cast;
use faultline_sim::Predicate;

/// Rewrites the names of nodes in `lesson`, which was written for the cast `old`.
pub(super) fn recast(lesson: &mut Lesson, old: &Cast, new: &Cast) {
    let counterpart = |name: &str| {
        let (_, member) = old.iter().find(|(_, member)| member.name == name)?;
        Some(new.name(new.find(member.original_name())?))
    };
    let rename = |text: &mut String| {
        *text = text.split(' ').map(|word| counterpart(word).unwrap_or(word)).collect::<Vec<_>>().join(" ");
    };
    for (key, part) in &mut lesson.casting.parts {
        let clients = part.screen.iter_mut().map(|screen| &mut screen.of);
        part.links.iter_mut().flatten().chain(clients).chain([key]).for_each(rename);
    }
    let has_same_nodes = old.len() == new.len() && old.iter().all(|(_, it)| counterpart(&it.name).is_some());
    match &mut lesson.layout {
        Arrangement::Map(map) if has_same_nodes => map.wide.iter_mut().chain(&mut map.tall).for_each(rename),
        Arrangement::Tiers(tiers) if has_same_nodes => tiers.iter_mut().flatten().for_each(rename),
        layout if names_nodes(layout) => *layout = Arrangement::Auto,
        _ => {}
    }
    let Some(playground) = &mut lesson.steps[0].playground else { return };
    let rules = &mut playground.rules;
    rules.targets.iter_mut().for_each(rename);
    rules.hidden.iter_mut().for_each(|(key, _)| rename(key));
    rules.requests.iter_mut().flat_map(|it| [&mut it.by, &mut it.at, &mut it.run]).for_each(rename);
    let is_gone = |word: &str| old.find(word).is_some() && new.find(word).is_none();
    // A condition on a node that has been renamed would never hold.
    let is_renamed = |name: &String| is_gone(name) && counterpart(name).is_some();
    for request in &mut rules.requests {
        request.when.take_if(|when| nodes_in(when).into_iter().any(is_renamed));
    }
    let can_run = |script: &str| !script.split(|c: char| !c.is_alphanumeric()).any(is_gone);
    rules.requests.retain(|request| can_run(&request.run));
    playground.controls.retain(|it| can_run(&it.run) && it.values.iter().all(|value| can_run(&value.value)));
}

/// Returns the names in a predicate that may refer to nodes.
fn nodes_in(predicate: &Predicate) -> Vec<&String> {
    match predicate {
        Predicate::Field { node, value, .. } => vec![node, value],
        Predicate::Operation { process, .. } => process.iter().collect(),
        Predicate::InFlight { from, to, .. } => from.iter().chain(to).collect(),
        Predicate::Cut(ends) => ends.iter().collect(),
        _ => predicate.parts().iter().flat_map(nodes_in).collect(),
    }
}

/// Shows the clients that a lesson leaves out, unless another node's screen represents them.
pub(super) fn show_clients(lesson: &mut Lesson, cast: &Cast) {
    let screens = lesson.casting.parts.iter().filter_map(|(_, part)| part.screen.as_ref());
    let represented: Vec<String> = screens.map(|screen| screen.of.clone()).collect();
    for (key, part) in &mut lesson.casting.parts {
        let is_client = cast.find(key).is_some_and(|node| cast.role(node) == "client");
        if is_client && !represented.contains(key) && part.hidden.take() == Some(true) {
            for playground in lesson.steps.iter_mut().flat_map(|step| &mut step.playground) {
                playground.rules.hidden.retain(|(other, _)| other != key);
            }
            if names_nodes(&lesson.layout) {
                lesson.layout = Arrangement::Auto;
            }
        }
    }
}

fn names_nodes(layout: &Arrangement) -> bool {
    matches!(
        layout,
        Arrangement::Map(_) | Arrangement::Tiers(_) | Arrangement::Regions(_) | Arrangement::Free(_)
    )
}
