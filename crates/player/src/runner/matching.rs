//! The learner's state in a matching exercise.

use faultline_course::Lesson;
use serde::{Deserialize, Serialize};

use super::LessonRunner;
use crate::MatchingAnswer;

/// The pairs made so far in a matching exercise, with undo.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pairing {
    effects: Vec<Option<usize>>,
    undo_stack: Vec<Vec<Option<usize>>>,
}

impl Pairing {
    /// Creates an empty pairing of `count` causes and effects.
    pub fn new(count: usize) -> Pairing {
        Pairing { effects: vec![None; count], undo_stack: vec![] }
    }

    pub fn effect_of(&self, cause: usize) -> Option<usize> {
        self.effects.get(cause).copied().flatten()
    }

    pub fn cause_of(&self, effect: usize) -> Option<usize> {
        self.effects.iter().position(|paired| *paired == Some(effect))
    }

    /// Assigns an effect to a cause, or clears it. If another cause has that effect, the two swap effects, so
    /// a complete pairing stays complete. Ignores out-of-range indexes.
    pub fn pair(&mut self, cause: usize, effect: Option<usize>) {
        let count = self.effects.len();
        let out_of_range = cause >= count || effect.is_some_and(|effect| effect >= count);
        if out_of_range || self.effects[cause] == effect {
            return;
        }
        self.undo_stack.push(self.effects.clone());
        let other = effect.and_then(|effect| self.cause_of(effect));
        let previous = std::mem::replace(&mut self.effects[cause], effect);
        if let Some(other) = other {
            self.effects[other] = previous;
        }
    }

    /// Undoes the last change. Returns `false` if there was none.
    pub fn undo(&mut self) -> bool {
        let previous = self.undo_stack.pop();
        let undone = previous.is_some();
        self.effects = previous.unwrap_or_else(|| std::mem::take(&mut self.effects));
        undone
    }

    /// Returns `true` if there is a change to undo.
    pub fn can_undo(&self) -> bool {
        !self.undo_stack.is_empty()
    }

    /// Returns the number of causes that have an effect.
    pub fn pair_count(&self) -> usize {
        self.effects.iter().flatten().count()
    }

    /// Returns the effect assigned to each cause, or `None` if any is unassigned.
    pub fn assignments(&self) -> Option<Vec<u32>> {
        self.effects.iter().map(|effect| effect.map(|effect| effect as u32)).collect()
    }
}

/// Returns `true` if `answer` is valid for this version of the lesson.
pub(super) fn is_valid(lesson: &Lesson, answer: &MatchingAnswer) -> bool {
    let matching = lesson.steps.get(answer.step as usize).and_then(|step| step.matching.as_ref());
    let count = matching.map_or(0, |matching| matching.pairs.len());
    answer.effects.len() == count && (0..count as u32).all(|effect| answer.effects.contains(&effect))
}

impl LessonRunner {
    /// Returns the learner's answer to the current step's matching exercise.
    pub fn matching_answer(&self) -> Option<&MatchingAnswer> {
        self.progress.matchings.iter().find(|answer| answer.step == self.progress.step)
    }

    /// Submits a pairing. Only the first submission counts. Returns `false` if the step is still unanswered
    /// because the pairing is incomplete or has the wrong size.
    pub fn submit_pairing(&mut self, pairing: &Pairing) -> bool {
        if self.matching_answer().is_some() {
            return true;
        }
        let answer =
            pairing.assignments().map(|effects| MatchingAnswer { step: self.progress.step, effects });
        let answer = answer.filter(|answer| is_valid(&self.lesson, answer));
        let complete = answer.is_some();
        self.progress.matchings.extend(answer);
        complete
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn reassigning_an_effect_swaps_pairs() {
        let mut pairing = Pairing::new(3);
        pairing.pair(0, Some(2));
        pairing.pair(1, Some(0));
        assert_eq!((pairing.effect_of(0), pairing.cause_of(0), pairing.pair_count()), (Some(2), Some(1), 2));
        // Cause 1 takes effect 2 from cause 0, which gets effect 0 in exchange.
        pairing.pair(1, Some(2));
        assert_eq!((pairing.effect_of(0), pairing.effect_of(1)), (Some(0), Some(2)));
        assert_eq!(pairing.assignments(), None);
        pairing.pair(2, Some(1));
        assert_eq!(pairing.assignments(), Some(vec![0, 2, 1]));
        assert!(pairing.undo() && pairing.undo());
        assert_eq!((pairing.effect_of(0), pairing.effect_of(1)), (Some(2), Some(0)));
        pairing.pair(0, None);
        assert_eq!(pairing.pair_count(), 1);
        pairing.pair(7, Some(0));
        pairing.pair(0, Some(7));
        assert_eq!(pairing.pair_count(), 1, "out-of-range indexes are ignored");
    }

    proptest! {
        #[test]
        fn effects_stay_unique_and_undo_restores_start(
            changes in prop::collection::vec((0usize..9, prop::option::of(0usize..9)), 0..40)
        ) {
            let mut pairing = Pairing::new(8);
            for (cause, effect) in &changes {
                pairing.pair(*cause, *effect);
                for effect in 0..8 {
                    let cause_count = (0..8).filter(|&cause| pairing.effect_of(cause) == Some(effect)).count();
                    prop_assert!(cause_count <= 1);
                }
            }
            while pairing.undo() {}
            prop_assert_eq!(pairing, Pairing::new(8));
        }
    }
}
