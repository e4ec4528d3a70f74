//! The result of a task's search, in a form that a page can download and use without parsing it.

/// The length of a record: the top bytes of a fingerprint, and one byte of data.
const RECORD_LEN: usize = 6;
/// The distance of a position from which the goal is out of reach.
const UNREACHABLE: u8 = u8::MAX;

type Record = [u8; RECORD_LEN];

fn record(fingerprint: u64, data: u8) -> Record {
    let [a, b, c, d, e, ..] = fingerprint.to_be_bytes();
    [a, b, c, d, e, data]
}

/// The number of moves from each position of a task to a win.
#[derive(Clone, Copy)]
pub(super) struct Solution<'a> {
    /// Whether the positions are all that the task has.
    pub is_exhaustive: bool,
    /// The positions and their distances, sorted.
    positions: &'a [Record],
}

impl<'a> Solution<'a> {
    /// Appends a solution to `bytes`: a record with the task's `id`, one with the number of positions, and one for each
    /// position. `distances` must be sorted by fingerprint.
    pub fn write(
        bytes: &mut Vec<u8>,
        id: u64,
        is_exhaustive: bool,
        distances: impl ExactSizeIterator<Item = (u64, Option<u8>)>,
    ) {
        bytes.extend(record(id, u8::from(is_exhaustive)));
        bytes.extend(record((distances.len() as u64) << 32, 0));
        for (fingerprint, distance) in distances {
            bytes.extend(record(fingerprint, distance.unwrap_or(UNREACHABLE)));
        }
    }

    /// Splits off the first solution, and returns its header, its positions and the remaining records.
    fn split(records: &[Record]) -> Option<(Record, &[Record], &[Record])> {
        let (&[header, [a, b, c, d, ..]], body) = records.split_first_chunk()?;
        let (positions, rest) = body.split_at_checked(u32::from_be_bytes([a, b, c, d]) as usize)?;
        Some((header, positions, rest))
    }

    /// Returns `true` if `bytes` consists of whole solutions.
    pub fn is_intact(bytes: &[u8]) -> bool {
        let (mut records, remainder) = bytes.as_chunks();
        while let Some((.., rest)) = Solution::split(records) {
            records = rest;
        }
        records.is_empty() && remainder.is_empty()
    }

    /// Finds the solution of the task `id` among those in `bytes`.
    pub fn find(bytes: &'a [u8], id: u64) -> Option<Solution<'a>> {
        let mut records = bytes.as_chunks().0;
        loop {
            let (header @ [.., flag], positions, rest) = Solution::split(records)?;
            if header == record(id, flag) {
                return Some(Solution { is_exhaustive: flag != 0, positions });
            }
            records = rest;
        }
    }

    pub fn position_count(self) -> usize {
        self.positions.len()
    }

    /// Returns the number of moves from a position to a win, if it has one, or `None` if the position is unknown.
    pub fn distance(self, fingerprint: u64) -> Option<Option<usize>> {
        let found = *self.positions.get(self.positions.partition_point(|it| *it < record(fingerprint, 0)))?;
        let [.., distance] = found;
        (found == record(fingerprint, distance))
            .then_some((distance != UNREACHABLE).then_some(distance.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: u64 = 1 << 40;

    fn two_solutions() -> Vec<u8> {
        let mut bytes = vec![];
        Solution::write(&mut bytes, ONE, false, [(ONE, Some(0))].into_iter());
        Solution::write(&mut bytes, 2 * ONE, true, [(ONE, Some(7)), (3 * ONE, None)].into_iter());
        bytes
    }

    #[test]
    fn tells_dead_ends_from_unknown_positions() {
        let bytes = two_solutions();
        let solution = Solution::find(&bytes, 2 * ONE).unwrap();
        assert_eq!((solution.is_exhaustive, solution.position_count()), (true, 2));
        assert_eq!(
            [1, 2, 3, 4].map(|it| solution.distance(it * ONE)),
            [Some(Some(7)), None, Some(None), None]
        );
    }

    #[test]
    fn missing_or_truncated_solution_is_not_found() {
        let bytes = two_solutions();
        assert!(Solution::find(&bytes, 3 * ONE).is_none());
        assert!(Solution::is_intact(&bytes) && !Solution::is_intact(&bytes[..bytes.len() - RECORD_LEN]));
        assert!((0..bytes.len()).all(|len| Solution::find(&bytes[..len], 2 * ONE).is_none()));
    }
}
