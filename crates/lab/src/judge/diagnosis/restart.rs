//! Explains a node that contradicts itself by what it lost in a restart.

use faultline_i18n::tr;
use faultline_sim::EventKind;
use serde_json::Value as Json;

use super::call::{Call, Path, any_part, changes, contains, get};
use super::{Cause, History};
use crate::Value;
use crate::display::excerpt;
use crate::judge::narrator::quote;
use crate::outcome::{Effect, Outcome};

/// Returns the cause if `later` acts as it does only because a restart erased something that `earlier` had stored.
/// `consequence` is a sentence about `later`.
///
/// Most of what a restart erases is meant to be volatile. To find the field that isn't, this repeats `later` with the
/// lost fields put back, and keeps only those that change what it sends.
pub(super) fn forgotten(history: &History, earlier: &Call, later: &Call, consequence: &str) -> Option<Cause> {
    let written = changes(&earlier.before, &earlier.after);
    let between = history.calls.get(earlier.index + 1..later.index)?.iter();
    between.filter(|call| call.node == later.node && call.kind == EventKind::Restarted).find_map(|restart| {
        let mut lost = changes(&restart.before, &restart.after);
        lost.retain(|path| written.iter().any(|it| it.starts_with(path) || path.starts_with(it)));
        let matters = |paths: &[Path]| {
            let mut state = Json::clone(&later.before);
            paths.iter().for_each(|path| set(&mut state, path, get(&restart.before, path)));
            let repeated = later.cluster.repeat(&later.outcome, &state.into());
            repeated.is_some_and(|repeated| !outputs(&repeated).eq(outputs(&later.outcome)))
        };
        // Of several fields that would do, blame one that the code persists elsewhere, or else a scalar.
        let is_on_disk = |path: &Path| {
            let mut disks = history.calls.iter().flat_map(|call| persists(&call.outcome));
            disks.any(|(disk, _)| has_field(disk, path))
        };
        faultline_model::sort_by_key(&mut lost, |path| {
            let value = get(&restart.before, path);
            (!is_on_disk(path), value.is_array() || value.is_object())
        });
        let needed = (1..=lost.len()).find(|&count| matters(&lost[..count]))?;
        explain_loss(history, earlier, restart, &lost[needed - 1], consequence)
    })
}

/// Says why the value that `writer` gave a field didn't survive `restart`. Returns `None` if the node crashed during
/// the write without having told anyone, which is harmless.
pub(super) fn explain_loss(
    history: &History,
    writer: &Call,
    restart: &Call,
    path: &[String],
    consequence: &str,
) -> Option<Cause> {
    let (node, handler, step) = (writer.name(), writer.handler(), restart.step);
    let field = if path.is_empty() { "node.state".to_owned() } else { path.join(".") };
    let (old, new) = (get(&restart.before, path), get(&restart.after, path));
    let detail = tr!(
        "`{field}` is `{old}` before the crash, but `{new}` after the restart in step {step}. {consequence}",
        old = excerpt(old),
        new = excerpt(new)
    );
    let detail = detail.trim_end().to_owned();
    let disk = restart.outcome.arguments.as_ref()?.disk.as_ref();
    if disk.is_some_and(|disk| holds(disk, path, old)) {
        let headline = tr!("{node} has `{field}` on disk, but `init` doesn’t restore it");
        return Some(Cause::new(restart, restart.line_setting(path), headline, detail));
    }
    let calls = || history.calls[writer.index..restart.index].iter().filter(|call| call.node == writer.node);
    let saves = |call: &Call, disk: &Value| {
        holds(disk, path, get(&call.after, path)) && get(&call.after, path) != new
    };
    let writes: Vec<_> = calls()
        .flat_map(|call| persists(&call.outcome).map(move |(disk, line)| (call, saves(call, disk), line)))
        .collect();
    if !writes.iter().any(|(_, is_saved, _)| *is_saved) {
        let headline =
            tr!("{node} loses `{field}` in a restart, because `{handler}` never writes it to disk");
        return Some(Cause::new(writer, writer.line_setting(path), headline, detail));
    }
    if let Some(&(call, false, line)) = writes.last() {
        let headline = tr!("{node} replaces the contents of its disk with a value that lacks `{field}`");
        return Some(Cause::new(call, line, headline, detail));
    }
    let effects =
        calls().flat_map(|call| call.outcome.effects.iter().map(move |(effect, line)| (call, effect, *line)));
    let (call, message, line) = effects
        .take_while(|(call, effect, _)| !matches!(effect, Effect::Persist(disk) if saves(call, disk)))
        .find_map(|(call, effect, line)| match effect {
            Effect::Send(_, message) => Some((call, message, line)),
            _ => None,
        })?;
    let headline = tr!("{node} sends {message} before `{field}` is on disk", message = quote(&message.body));
    Some(Cause::new(call, line, headline, detail))
}

fn set(state: &mut Json, path: &[String], value: &Json) {
    match (path.split_first(), state) {
        (None, state) => *state = value.clone(),
        (Some((key, rest)), Json::Object(fields)) => {
            set(fields.entry(key).or_insert(Json::Null), rest, value)
        }
        _ => {}
    }
}

/// Returns the bodies that others can see.
fn outputs(outcome: &Outcome) -> impl Iterator<Item = &Value> {
    outcome.effects.iter().filter_map(|(effect, _)| match effect {
        Effect::Send(_, message) => Some(&message.body),
        Effect::Reply(_, body) | Effect::Emit(body) => Some(body),
        _ => None,
    })
}

fn persists(outcome: &Outcome) -> impl Iterator<Item = (&Value, Option<u32>)> {
    outcome.effects.iter().filter_map(|(effect, line)| match effect {
        Effect::Persist(disk) => Some((disk, *line)),
        _ => None,
    })
}

fn has_field(disk: &Json, path: &[String]) -> bool {
    path.last().is_some_and(|key| any_part(disk, &|part| part.get(key).is_some()))
}

/// Returns `true` if `disk` holds a field's value: under the field's name, or anywhere if it has no such names.
fn holds(disk: &Json, path: &[String], value: &Json) -> bool {
    match path.last() {
        Some(key) if has_field(disk, path) => any_part(disk, &|part| part.get(key) == Some(value)),
        // A number under another name is more likely to be another field.
        _ => !(value.is_number() && disk.is_object()) && contains(disk, value),
    }
}
