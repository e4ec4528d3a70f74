//! Each protocol's digest against the one that is pinned beside its scripts; `e2e/tests/digest.spec.ts` holds the page
//! to the same. A change of a digest breaks shared links: it belongs in the change log.

use std::collections::BTreeSet;

use faultline_catalogue::digest::{SEEDS, of_all_seeds, of_seed};

macro_rules! pinned {
    ($($module:ident $protocol:ident $slug:literal;)+) => {$(
        #[test]
        fn $module() {
            let file = concat!("scripts/", $slug, "/DIGEST");
            let pinned = include_str!(concat!("../../scripts/", $slug, "/DIGEST")).trim();
            let digest = of_all_seeds($slug).unwrap();
            assert_eq!(digest, pinned, "if runs were meant to change, write {digest} into {file}");
        }
    )+};
}

faultline_protocols::every_protocol!(pinned);

#[test]
fn different_seeds_give_different_traces() {
    let digests: BTreeSet<u64> = (0..SEEDS).map(|seed| of_seed("unreliable-link", seed).unwrap()).collect();
    assert_eq!(digests.len() as u64, SEEDS);
}
