//! A history that somebody puts into an order by hand, and what that order does not explain.
//!
//! [`crate::linear`] says whether there is an order at all; this judges the one that is there, as one judges a proof.

use std::collections::BTreeMap;

use faultline_model::sort_by;

use crate::history::{History, HistoryError, Operation, Outcome};
use crate::spec::{Model, Ret, Spec, Verb, Word};

/// An answer that an order does not explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unexplained {
    /// Whose answer: a place in [`History::operations`].
    pub operation: usize,
    /// The last operation before it in that order that has changed the object; `None` if nobody has.
    pub changed: Option<usize>,
}

/// The first answer that an order of operations does not explain; `None` if it explains all of them.
pub fn unexplained(history: &History, model: Model, order: &[usize]) -> Option<Unexplained> {
    all_unexplained(history, model, order).into_iter().next()
}

/// Every answer that an order does not explain. Whether it keeps to real time is not looked at.
pub fn all_unexplained(history: &History, model: Model, order: &[usize]) -> Vec<Unexplained> {
    let mut objects: BTreeMap<&Word, (Option<Word>, Option<usize>)> = BTreeMap::new();
    let mut all = vec![];
    for &operation in order {
        let Some(asked) = history.operations().get(operation) else { break };
        let start = || (model.holding(history.initial()), None);
        let (state, changed) = objects.entry(&asked.call.key).or_insert_with(start);
        if asked.outcome == Outcome::Failed {
            continue;
        }
        let Some(next) = model.after(state, &asked.call.verb, asked.result()) else {
            all.push(Unexplained { operation, changed: *changed });
            continue;
        };
        if next != *state || matches!(asked.call.verb, Verb::Write(_)) {
            (*state, *changed) = (next, Some(operation));
        }
    }
    all
}

/// What was done, for people: "read 1".
pub fn deed(operation: &Operation) -> String {
    match (&operation.call.verb, &operation.outcome) {
        (Verb::Write(value), Outcome::Returned(_)) => format!("saved {value}"),
        (Verb::Write(value), _) => format!("tried to save {value}"),
        (Verb::Read, Outcome::Returned(Ret::Value(value))) => {
            format!("read {}", value.as_deref().unwrap_or("nothing"))
        }
        (Verb::Cas(old, new), Outcome::Returned(ret)) => {
            let verb = if *ret == Ret::Done { "changed" } else { "could not change" };
            format!("{verb} {} to {new}", old.as_deref().unwrap_or("nothing"))
        }
        (Verb::Append(text), _) => format!("added {text}"),
        (Verb::Acquire, Outcome::Returned(Ret::Done)) => "took the lock".to_owned(),
        (Verb::Release, Outcome::Returned(Ret::Done)) => "gave the lock back".to_owned(),
        (_, Outcome::Returned(ret)) => format!("got {ret} for {}", operation.call),
        _ => format!("asked for {}", operation.call),
    }
}

/// Who did what: "Bo read 1".
pub fn who_did(operation: &Operation) -> String {
    format!("{} {}", operation.process, deed(operation))
}

/// What is put into an order: without the writes that had ended before anything else began, which say what was there at
/// first, and without what nobody saw.
pub fn puzzle(history: &History) -> Result<History, HistoryError> {
    let mut initial = history.initial().cloned();
    let mut left: Vec<Operation> = history.operations().to_vec();
    left.retain(|operation| {
        operation.outcome != Outcome::Failed && (!operation.call.is_read() || operation.result().is_some())
    });
    let one_key = left.iter().all(|operation| operation.call.key == left[0].call.key);
    while let Some(Verb::Write(value)) = left.first().map(|first| &first.call.verb)
        && one_key
        && left.len() > 1
        && left[1..].iter().all(|other| left[0].precedes(other))
    {
        initial = Some(value.clone());
        left.remove(0);
    }
    Ok(History::new(left)?.starting_with(initial))
}

/// Where each operation's point stands at first: in the middle between its beginning and its end, by the numbers of
/// events. What has not ended goes on until after the last event. Those with the same middle stand a little apart.
pub fn middles(history: &History) -> Vec<f64> {
    let end = history.events() + 1;
    let middle =
        |operation: &Operation| f64::from(operation.invoked + operation.returned.unwrap_or(end)) / 2.0;
    let middles: Vec<f64> = history.operations().iter().map(middle).collect();
    let apart = |(place, own): (usize, &f64)| {
        let same = |others: &[f64]| others.iter().filter(|other| *other == own).count() as f64;
        own + (same(&middles[..place]) - same(&middles[place + 1..])) / same(&middles) / 4.0
    };
    middles.iter().enumerate().map(apart).collect()
}

/// The operations in the order of their points.
pub fn order_of(points: &[f64]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..points.len()).collect();
    sort_by(&mut order, |one, other| points[*one].total_cmp(&points[*other]));
    order
}

/// What an object holds after each operation of an order, whatever was answered.
pub fn held(history: &History, model: Model, order: &[usize]) -> Vec<Option<Word>> {
    let mut state = model.holding(history.initial());
    let after = |&operation: &usize| {
        state = model.apply(&state, &history.operations()[operation].call.verb).0;
        state.clone()
    };
    order.iter().map(after).collect()
}

impl Unexplained {
    /// Why, in plain words: "Bo read 1, but Ana saved 2 before."
    pub fn sentence(&self, history: &History) -> String {
        let all = history.operations();
        let guilty = who_did(&all[self.operation]);
        match (self.changed, history.initial()) {
            (Some(changed), _) => format!("{guilty}, but {} before that.", who_did(&all[changed])),
            (None, Some(initial)) => format!("{guilty}, but at that moment it was still {initial}."),
            (None, None) => format!("{guilty}, but nothing had been saved yet."),
        }
    }
}

/// The two that clash in the least part that cannot be ordered: the last answer, and what had ended before it was asked
/// for.
pub fn clash(history: &History, places: &[usize]) -> Option<[usize; 2]> {
    let all = history.operations();
    let answers = places.iter().copied().filter(|place| !matches!(all[*place].call.verb, Verb::Write(_)));
    let late = answers.max_by_key(|place| all[*place].invoked)?;
    let earlier = places.iter().copied().filter(|place| all[*place].precedes(&all[late]));
    Some([earlier.max_by_key(|place| all[*place].returned)?, late])
}

/// What contradicts itself in the least part that cannot be ordered, in one sentence.
pub fn why_not(history: &History, places: &[usize]) -> String {
    let Some(two) = clash(history, places) else {
        return match places {
            &[alone] => Unexplained { operation: alone, changed: None }.sentence(history),
            _ => "These answers contradict each other.".to_owned(),
        };
    };
    let [early, late] = two.map(|place| &history.operations()[place]);
    format!("{}. Only after that did {} ask, and {}.", who_did(early), late.process, who_did(late))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::least::contradiction;

    fn history(lines: &[(&str, &str, &str, u32, u32)]) -> History {
        let operation = |&(process, verb, value, invoked, returned): &(&str, &str, &str, u32, u32)| {
            let value: Word = value.into();
            let (verb, ret) = match verb {
                "write" => (Verb::Write(value), Ret::Done),
                _ => (Verb::Read, Ret::Value(Some(value))),
            };
            let call = crate::spec::Call { key: "x".into(), verb };
            let outcome = Outcome::Returned(ret);
            Operation { process: process.into(), call, outcome, invoked, returned: Some(returned) }
        };
        History::new(lines.iter().map(operation).collect()).unwrap().starting_with(Some("0".into()))
    }

    #[test]
    fn an_order_explains_every_answer_or_the_first_that_it_does_not_is_named() {
        let history =
            history(&[("Ana", "write", "1", 1, 6), ("Bo", "read", "0", 2, 4), ("Cleo", "read", "1", 3, 5)]);
        let judged = |order: &[usize]| {
            unexplained(&history, Model::Register, order).map(|wrong| wrong.sentence(&history))
        };
        assert_eq!(judged(&[1, 0, 2]), None);
        assert_eq!(judged(&[0, 1, 2]).unwrap(), "Bo read 0, but Ana saved 1 before that.");
        assert_eq!(judged(&[1, 2, 0]).unwrap(), "Cleo read 1, but at that moment it was still 0.");
        assert_eq!(all_unexplained(&history, Model::Register, &[2, 0, 1]).len(), 2);
        assert_eq!(contradiction(&history, Model::Register), None);
    }

    #[test]
    fn of_what_cannot_be_ordered_only_that_is_left_which_contradicts_itself() {
        let history = history(&[
            ("Ana", "write", "1", 1, 12),
            ("Dan", "read", "0", 2, 3),
            ("Bo", "read", "1", 4, 6),
            ("Dan", "read", "1", 5, 7),
            ("Cleo", "read", "0", 8, 9),
            ("Bo", "read", "1", 10, 11),
        ]);
        let least = contradiction(&history, Model::Register).unwrap();
        assert_eq!(least, [0, 3, 4]);
        let why = "Dan read 1. Only after that did Cleo ask, and Cleo read 0.";
        assert_eq!(why_not(&history, &least), why);
    }

    #[test]
    fn what_had_ended_before_all_else_began_was_there_at_first() {
        let history =
            history(&[("Ana", "write", "5", 1, 2), ("Ana", "write", "1", 3, 6), ("Bo", "read", "5", 4, 5)]);
        let puzzle = puzzle(&history).unwrap();
        assert_eq!((puzzle.operations().len(), puzzle.initial().map(|value| &**value)), (2, Some("5")));
        assert_eq!(middles(&puzzle), [4.375, 4.625]);
        assert_eq!(order_of(&[4.5, 4.2]), [1, 0]);
    }
}
