//! Diffing of trees, used to highlight changes.

use super::Tree;

/// The state of a subtree before the last event.
#[derive(Clone, Copy, Debug)]
pub(super) enum Previous<'t> {
    /// Unchanged or unknown. Nothing is highlighted.
    Unchanged,
    /// Newly added. The whole subtree is highlighted.
    Added,
    /// Changed from the given value. Only the differences are highlighted.
    Changed(&'t Tree),
}

impl<'t> Previous<'t> {
    pub fn new(before: Option<&'t Tree>, after: &Tree) -> Previous<'t> {
        match before {
            None => Previous::Added,
            Some(before) if before == after => Previous::Unchanged,
            Some(before) => Previous::Changed(before),
        }
    }

    /// Returns `true` if the subtree was added or changed.
    pub fn differs(self) -> bool {
        !matches!(self, Previous::Unchanged)
    }

    /// Treats a change as an addition, for subtrees that can't be compared child by child.
    pub fn coarsen(self) -> Previous<'static> {
        if self.differs() { Previous::Added } else { Previous::Unchanged }
    }
}

/// The size limit of the LCS table. Above it, no elements are matched beyond the common prefix and suffix.
const MAX_COMPARISONS: usize = 1 << 16;

/// Returns the previous state of each element of `now`.
///
/// Elements are matched along a longest common subsequence (LCS), so an insertion or append highlights only
/// the new elements. A run replaced by another of the same length is compared pairwise.
pub(super) fn diff_lists<'t>(before: &'t [Tree], after: &[Tree]) -> Vec<Previous<'t>> {
    let head = before.iter().zip(after).take_while(|(a, b)| a == b).count();
    let (old, new) = (&before[head..], &after[head..]);
    let tail = old.iter().rev().zip(new.iter().rev()).take_while(|(a, b)| a == b).count();
    let (old, new) = (&old[..old.len() - tail], &new[..new.len() - tail]);
    let mut states = vec![Previous::Unchanged; head];
    let mut from = (0, 0);
    for (i, j) in longest_common_subsequence(old, new).into_iter().chain([(old.len(), new.len())]) {
        push_gap(&old[from.0..i], j - from.1, &mut states);
        if j < new.len() {
            states.push(Previous::Unchanged);
        }
        from = (i + 1, j + 1);
    }
    states.extend(std::iter::repeat_n(Previous::Unchanged, tail));
    states
}

/// Records the states of `count` unmatched elements that replace `old`.
fn push_gap<'t>(old: &'t [Tree], count: usize, states: &mut Vec<Previous<'t>>) {
    if old.len() == count {
        states.extend(old.iter().map(Previous::Changed));
    } else {
        states.extend(std::iter::repeat_n(Previous::Added, count));
    }
}

/// Returns the index pairs of a longest common subsequence, or no pairs if the inputs are too long.
fn longest_common_subsequence(old: &[Tree], new: &[Tree]) -> Vec<(usize, usize)> {
    if old.len().saturating_mul(new.len()) > MAX_COMPARISONS {
        return vec![];
    }
    let width = new.len() + 1;
    let mut longest = vec![0u32; (old.len() + 1) * width];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            longest[i * width + j] = if old[i] == new[j] {
                longest[(i + 1) * width + j + 1] + 1
            } else {
                longest[(i + 1) * width + j].max(longest[i * width + j + 1])
            };
        }
    }
    let (mut i, mut j, mut pairs) = (0, 0, vec![]);
    while i < old.len() && j < new.len() {
        if old[i] == new[j] {
            pairs.push((i, j));
            (i, j) = (i + 1, j + 1);
        } else if longest[(i + 1) * width + j] >= longest[i * width + j + 1] {
            i += 1;
        } else {
            j += 1;
        }
    }
    pairs
}
