//! The least part of a history that nobody can order, small enough to be looked at.
//!
//! Whatever is left out here could be left out of any order that there is: so if the rest has none, the whole has none,
//! and for the same reason.

use std::iter;

use crate::history::{History, Operation, Outcome};
use crate::linear::{Check, Disorder, Order, OrderVerdict};
use crate::spec::{Model, Ret, Verb, Word};

/// What the check of a part may hold, bytes: many parts are tried.
const BYTES: usize = 1 << 20;
/// In how many operations a part is looked for.
const MAX_LOOKED_AT: usize = 2_000;
/// Of how many changes it may be open whether they came before a part or in it.
const MAX_OPEN: usize = 4;
/// How many operations back a write is looked for.
const FAR_BACK: usize = 64;
/// What is there where nobody looks.
const OTHER: &str = "something";

/// What an operation may leave behind.
#[derive(PartialEq)]
enum Left<'a> {
    Nothing,
    Value(Option<&'a Word>),
    /// It depends on what was there.
    Something,
}

fn left(operation: &Operation) -> Left<'_> {
    match (&operation.call.verb, &operation.outcome) {
        (_, Outcome::Failed | Outcome::Returned(Ret::Mismatch)) | (Verb::Read, _) => Left::Nothing,
        (Verb::Write(value) | Verb::Cas(_, value), _) => Left::Value(Some(value)),
        (Verb::Delete, _) => Left::Value(None),
        _ => Left::Something,
    }
}

/// The value that an operation found, or would have needed to find.
fn sought(operation: &Operation) -> Option<Option<&Word>> {
    match (&operation.call.verb, &operation.outcome) {
        (Verb::Read, Outcome::Returned(Ret::Value(value))) => Some(value.as_ref()),
        (Verb::Cas(old, _), _) => Some(old.as_ref()),
        _ => None,
    }
}

/// Whether `other` may have gone as it did because of what `operation` left.
fn depends(other: &Operation, operation: &Operation) -> bool {
    let failed = other.outcome == Outcome::Returned(Ret::Mismatch);
    other.call.key == operation.call.key
        && match left(operation) {
            Left::Nothing => false,
            Left::Value(value) => failed || left(other) == Left::Something || sought(other) == Some(value),
            Left::Something => true,
        }
}

fn is_broken(operations: Vec<Operation>, initial: Option<&Word>, model: Model) -> bool {
    let Ok(part) = History::new(operations) else { return false };
    let check = Check::new(part.starting_with(initial.cloned()), model, Order::Linearizable, BYTES);
    check.is_ok_and(|mut check| matches!(check.finish(), OrderVerdict::Broken(_)))
}

fn chosen(all: &[Operation], places: impl IntoIterator<Item = usize>) -> Vec<Operation> {
    places.into_iter().map(|place| all[place].clone()).collect()
}

/// Takes away what can be taken away while the rest stays broken: many at once as long as that helps, at last one by one.
/// Who saw a value goes with who wrote it.
fn shorten(all: &[Operation], broken: impl Fn(Vec<Operation>) -> bool) -> Option<Vec<usize>> {
    let mut places: Vec<usize> = (0..all.len()).collect();
    if !broken(all.to_vec()) {
        return None;
    }
    let mut size = places.len().div_ceil(2);
    loop {
        let mut at = 0;
        while at < places.len() {
            let mut gone = places[at..places.len().min(at + size)].to_vec();
            let mut next = 0;
            while let Some(&place) = gone.get(next) {
                let with = |other: &&usize| !gone.contains(other) && depends(&all[**other], &all[place]);
                let with: Vec<usize> = places.iter().filter(with).copied().collect();
                gone.extend(with);
                next += 1;
            }
            let rest: Vec<usize> = places.iter().copied().filter(|place| !gone.contains(place)).collect();
            if !rest.is_empty() && broken(chosen(all, rest.iter().copied())) {
                places = rest;
            } else {
                at += size;
            }
        }
        if size <= 1 {
            return Some(places);
        }
        size = size.div_ceil(2);
    }
}

/// The least part of a history that cannot be ordered: nothing can be taken away from it without the rest having an
/// order. `None` if the whole can be ordered, or if nobody can tell.
pub fn contradiction(history: &History, model: Model) -> Option<Vec<usize>> {
    shorten(history.operations(), |part| is_broken(part, history.initial(), model))
}

/// The least part of a history that a check found no order for, as a history of its own; `None` if it is too long to be
/// looked for.
pub fn least(history: &History, model: Model, disorder: &Disorder) -> Option<History> {
    let until = history.prefix(disorder.prefix?);
    let counts = |operation: &&Operation| {
        Some(&operation.call.key) == disorder.key.as_ref()
            && operation.outcome != Outcome::Failed
            && (!operation.call.is_read() || operation.result().is_some())
    };
    let all: Vec<Operation> = until.operations().iter().filter(counts).cloned().collect();
    if let Some(recent) = recent(&all, model) {
        // Any would do; with this one it goes well for as long as it can.
        let initial = recent.iter().find_map(sought).unwrap_or(Some(&OTHER.into())).cloned();
        return numbered_anew(history, recent, initial);
    }
    if all.len() > MAX_LOOKED_AT {
        return None;
    }
    let places = shorten(&all, |part| is_broken(part, history.initial(), model))?;
    numbered_anew(history, chosen(&all, places), history.initial().cloned())
}

/// Some of the last operations, if they contradict each other whatever was there before them. Most often few do, and then
/// nobody has to know how the history began.
fn recent(all: &[Operation], model: Model) -> Option<Vec<Operation>> {
    if all.iter().any(|operation| left(operation) == Left::Something) {
        return None;
    }
    let mut found = None;
    let sizes = iter::successors(Some(2usize), |size| Some(size * 2));
    for size in sizes.take_while(|&size| size < all.len().min(MAX_LOOKED_AT)) {
        let from = all[all.len() - size].invoked;
        // A change that was under way may have come before, or come now.
        let late = |operation: &&Operation| {
            let open = operation.returned.is_none_or(|returned| returned > from);
            operation.invoked >= from || open && left(operation) != Left::Nothing
        };
        let part: Vec<Operation> = all.iter().filter(late).cloned().collect();
        if let Some(places) = shorten(&part, |part| is_hopeless(&part, from, model)) {
            // Who wrote says more than who read, if that is not too far back.
            let wrote = places.iter().any(|&place| left(&part[place]) != Left::Nothing);
            found = Some(chosen(&part, places));
            if wrote {
                return found;
            }
        }
        if found.is_some() && size >= FAR_BACK {
            return found;
        }
    }
    found
}

/// Whether operations cannot be ordered, whatever had happened before the event `from`.
fn is_hopeless(part: &[Operation], from: u32, model: Model) -> bool {
    let is_open = |place: &usize| part[*place].invoked < from && part[*place].returned.is_some();
    let open: Vec<usize> = (0..part.len()).filter(is_open).collect();
    let other: Word = OTHER.into();
    let mut starts = vec![Some(&other)];
    for value in part.iter().filter_map(sought) {
        if !starts.contains(&value) {
            starts.push(value);
        }
    }
    let broken_without = |gone: u32| {
        let came_before = |place: &usize| {
            open.iter().position(|open| open == place).is_some_and(|nth| gone >> nth & 1 == 1)
        };
        let rest = chosen(part, (0..part.len()).filter(|place| !came_before(place)));
        starts.iter().all(|start| is_broken(rest.clone(), *start, model))
    };
    open.len() <= MAX_OPEN && (0..1 << open.len()).all(broken_without)
}

/// Some operations of a history as one without gaps.
fn numbered_anew(whole: &History, mut operations: Vec<Operation>, initial: Option<Word>) -> Option<History> {
    let ends = |operation: &Operation| iter::once(operation.invoked).chain(operation.returned);
    let mut events: Vec<u32> = operations.iter().flat_map(ends).collect();
    events.sort_unstable();
    let number = |event: u32| events.partition_point(|other| *other <= event) as u32;
    for operation in &mut operations {
        operation.invoked = number(operation.invoked);
        operation.returned = operation.returned.map(number);
    }
    let lines = events.iter().filter_map(|event| whole.line(*event)).collect();
    Some(History::new(operations).ok()?.starting_with(initial).on_lines(lines))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is left of operations that came one after the other.
    fn least_of(operations: &[(u32, &str, &str, &str)]) -> (Option<String>, Vec<String>) {
        let line = |(process, verb, asked, answer): &(u32, &str, &str, &str)| {
            format!("{process} :invoke :{verb} {asked}\n{process} :ok :{verb} {answer}\n")
        };
        let history = History::parse(&operations.iter().map(line).collect::<String>()).unwrap();
        let model = history.model();
        let mut check = Check::new(history.clone(), model, Order::Linearizable, Check::BYTES).unwrap();
        let OrderVerdict::Broken(disorder) = check.finish() else { panic!("it can be ordered") };
        let least = least(&history, model, disorder).unwrap();
        assert!(contradiction(&least, model).is_some_and(|all| all.len() == least.operations().len()));
        let told = least.operations().iter().map(Operation::describe).collect();
        (least.initial().map(ToString::to_string), told)
    }

    #[test]
    fn of_a_long_history_only_what_contradicts_itself_is_left() {
        let mut operations = vec![];
        for _ in 0..300 {
            operations.extend([(0, "write", "1", "1"), (1, "read", "nil", "1"), (0, "write", "2", "2")]);
            operations.push((1, "cas", "[2 3]", "[2 3]"));
        }
        operations.extend([(2, "read", "nil", "3"), (0, "write", "4", "4"), (1, "read", "nil", "4")]);
        operations.push((2, "read", "nil", "3"));
        let (initial, left) = least_of(&operations);
        assert_eq!(initial.as_deref(), Some("3"));
        assert_eq!(left, ["process 0: write 4", "process 2: read = 3"]);
    }

    #[test]
    fn who_saw_a_value_goes_with_who_wrote_it() {
        // Without the second write of 1 its read would be wrong, too, and that would be no reason.
        let (_, left) = least_of(&[
            (0, "write", "1", "1"),
            (0, "write", "2", "2"),
            (0, "write", "1", "1"),
            (1, "read", "nil", "1"),
            (0, "write", "5", "5"),
            (1, "read", "nil", "2"),
        ]);
        assert_eq!(left, ["process 0: write 5", "process 1: read = 2"]);
    }

    #[test]
    fn what_nobody_wrote_contradicts_itself() {
        let (initial, left) = least_of(&[(0, "write", "1", "1"), (1, "read", "nil", "7")]);
        assert_eq!((initial, left), (None, vec!["process 1: read = 7".to_owned()]));
    }
}
