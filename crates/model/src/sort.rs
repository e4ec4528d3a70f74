//! A stable sort optimized for code size.
//!
//! The standard library's sorts are monomorphized for every element type and comparator, and each copy adds
//! several kilobytes to the WebAssembly module. This sort is compiled once and compares and swaps elements
//! through dynamic dispatch. Comparisons are slower as a result, so prefer the standard library in hot loops.

use std::cmp::Ordering;

/// Sorts a slice in ascending order. The sort is stable.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Sorts a slice by a key. The sort is stable.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

/// Sorts a slice with a comparator. The sort is stable.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    sort_dyn(items.len(), &mut SortableSlice { items, compare });
}

/// Type-erased access to the elements of a slice, by index.
trait Sortable {
    fn compare(&self, a: usize, b: usize) -> Ordering;
    fn swap(&mut self, a: usize, b: usize);
}

struct SortableSlice<'a, T, C> {
    items: &'a mut [T],
    compare: C,
}

impl<T, C: Fn(&T, &T) -> Ordering> Sortable for SortableSlice<'_, T, C> {
    fn compare(&self, a: usize, b: usize) -> Ordering {
        (self.compare)(&self.items[a], &self.items[b])
    }

    fn swap(&mut self, a: usize, b: usize) {
        self.items.swap(a, b);
    }
}

/// Slices up to this length use insertion sort, which does not allocate.
const MAX_INSERTION_SORT_LEN: usize = 16;

#[inline(never)]
fn sort_dyn(len: usize, items: &mut dyn Sortable) {
    if len > MAX_INSERTION_SORT_LEN {
        let order = sorted_indices(len, items);
        return apply_permutation(order, items);
    }
    for next in 1..len {
        let mut index = next;
        while index > 0 && items.compare(index - 1, index).is_gt() {
            items.swap(index - 1, index);
            index -= 1;
        }
    }
}

/// Returns the indices of the elements in sorted order, using a bottom-up merge sort. Sorting the indices
/// with the standard library would add 8 KB of code.
fn sorted_indices(len: usize, items: &dyn Sortable) -> Vec<u32> {
    let is_greater = |a: u32, b: u32| items.compare(a as usize, b as usize).is_gt();
    let (mut order, mut merged): (Vec<u32>, Vec<u32>) = ((0..len as u32).collect(), vec![]);
    let mut run_len = 1;
    while run_len < len {
        merged.clear();
        for pair in order.chunks(2 * run_len) {
            let (mut left, mut right) = pair.split_at(run_len.min(pair.len()));
            // Most inputs are nearly sorted, so skip the merge if the two runs are already in order.
            let in_order = matches!((left, right), ([.., a], [b, ..]) if !is_greater(*a, *b));
            while !in_order && let ([a, rest_left @ ..], [b, rest_right @ ..]) = (left, right) {
                if is_greater(*a, *b) {
                    merged.push(*b);
                    right = rest_right;
                } else {
                    merged.push(*a);
                    left = rest_left;
                }
            }
            merged.extend_from_slice(left);
            merged.extend_from_slice(right);
        }
        std::mem::swap(&mut order, &mut merged);
        run_len *= 2;
    }
    order
}

/// Applies the permutation `order` in place, one cycle at a time.
fn apply_permutation(mut order: Vec<u32>, items: &mut dyn Sortable) {
    for start in 0..order.len() {
        let mut index = start;
        loop {
            let from = std::mem::replace(&mut order[index], index as u32) as usize;
            if from == start {
                break;
            }
            items.swap(index, from);
            index = from;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn matches_std_sort(
            keys in prop::collection::vec(0_u8..24, 0..80),
            descending in any::<bool>(),
        ) {
            let items: Vec<(u8, String)> =
                keys.into_iter().enumerate().map(|(index, key)| (key, index.to_string())).collect();
            let compare = |a: &(u8, String), b: &(u8, String)| match descending {
                true => b.0.cmp(&a.0),
                false => a.0.cmp(&b.0),
            };
            let (mut actual, mut expected) = (items.clone(), items.clone());
            sort_by(&mut actual, compare);
            expected.sort_by(compare);
            prop_assert_eq!(&actual, &expected);
            sort_by_key(&mut actual, |item| item.0 / 2);
            expected.sort_by_key(|item| item.0 / 2);
            prop_assert_eq!(&actual, &expected);
            sort(&mut actual);
            expected.sort();
            prop_assert_eq!(actual, expected);
        }
    }
}
