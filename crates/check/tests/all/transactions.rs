//! Compares the dependency graph checker with brute force on small random executions.

use faultline_check::transactions::{IsolationLevel, Transaction, find_cycle};
use proptest::prelude::*;

/// Returns `true` if `prefix` extends to a serial order that explains every version read and written. If
/// `strict` is set, the order must also respect real time.
fn has_serial_order(transactions: &[Transaction], strict: bool, prefix: &mut Vec<usize>) -> bool {
    if prefix.len() == transactions.len() {
        return true;
    }
    for next in (0..transactions.len()).filter(|next| !prefix.contains(next)).collect::<Vec<_>>() {
        let must_precede = |other: usize| {
            !prefix.contains(&other) && transactions[other].end_event < transactions[next].start_event
        };
        if strict && (0..transactions.len()).any(must_precede) {
            continue;
        }
        let version = |key: &str| {
            let writes = prefix.iter().flat_map(|&index| &transactions[index].writes);
            writes.filter(|(other, _)| other.as_ref() == key).map(|(_, version)| *version).max().unwrap_or(0)
        };
        let reads_match = transactions[next].reads.iter().all(|(key, read)| version(key) == *read);
        let writes_match =
            transactions[next].writes.iter().all(|(key, written)| version(key) + 1 == *written);
        if reads_match && writes_match {
            prefix.push(next);
            if has_serial_order(transactions, strict, prefix) {
                return true;
            }
            prefix.pop();
        }
    }
    false
}

/// Generates up to five transactions over two keys, with consecutive versions assigned in random order.
fn executions() -> impl Strategy<Value = Vec<Transaction>> {
    let plan = (any::<[bool; 2]>(), any::<[bool; 2]>(), any::<[u8; 2]>(), any::<u16>());
    (prop::collection::vec(plan, 1..6), any::<u64>()).prop_map(|(plans, order)| {
        let mut write_order: Vec<usize> = (0..plans.len()).collect();
        write_order.sort_by_key(|&index| (order >> (index * 7)) & 127);
        let mut versions = [0u32; 2];
        let mut transactions = vec![Transaction::default(); plans.len()];
        for &index in &write_order {
            for (key, name) in ["x", "y"].into_iter().enumerate() {
                if plans[index].1[key] {
                    versions[key] += 1;
                    transactions[index].writes.push((name.into(), versions[key]));
                }
            }
        }
        for (index, (reads, _, choices, time)) in plans.iter().enumerate() {
            for (key, name) in ["x", "y"].into_iter().enumerate() {
                let writes_key = transactions[index].writes.iter().any(|(other, _)| other.as_ref() == name);
                // A writer often reads the previous version, which produces read-modify-write transactions.
                let own_version = transactions[index].writes.iter().find(|(other, _)| other.as_ref() == name);
                let version = match own_version {
                    Some((_, version)) if choices[key] % 2 == 0 => version - 1,
                    _ => u32::from(choices[key]) % (versions[key] + 1),
                };
                if reads[key] && !(writes_key && own_version.is_some_and(|(_, own)| *own == version)) {
                    transactions[index].reads.push((name.into(), version));
                }
            }
            // Keep event numbers unique.
            transactions[index].start_event = u32::from(time % 97) * 20 + index as u32;
            transactions[index].end_event =
                transactions[index].start_event + u32::from(time / 97 % 29) * 20 + 10;
        }
        transactions
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn matches_brute_force(transactions in executions()) {
        for (isolation, strict) in [(IsolationLevel::Serializable, false), (IsolationLevel::StrictSerializable, true)] {
            let cycle = find_cycle(&transactions, isolation).expect("versions should be valid");
            let has_order = has_serial_order(&transactions, strict, &mut vec![]);
            prop_assert_eq!(cycle.is_none(), has_order, "{:?}: {:?}", isolation, cycle);
        }
        // Serializability implies snapshot isolation.
        if find_cycle(&transactions, IsolationLevel::Serializable).unwrap().is_none() {
            prop_assert_eq!(find_cycle(&transactions, IsolationLevel::Snapshot).unwrap(), None);
        }
    }
}
