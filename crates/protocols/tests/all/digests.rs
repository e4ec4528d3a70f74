//! Compares each protocol's trace digest with the one pinned in `scripts/<slug>/DIGEST`.
//!
//! `e2e/tests/digest.spec.ts` runs the same check in the browser. Changing a digest breaks shared links, so
//! mention it in the changelog.

use std::collections::BTreeSet;

use faultline_catalog::digest::{SEED_COUNT, combined_digest, seed_digest};

macro_rules! digest_tests {
    ($($module:ident $protocol:ident $slug:literal;)+) => {$(
        #[test]
        fn $module() {
            let file = concat!("scripts/", $slug, "/DIGEST");
            let pinned = include_str!(concat!("../../scripts/", $slug, "/DIGEST")).trim();
            let digest = combined_digest($slug).unwrap();
            assert_eq!(digest, pinned, "if this change is intentional, write {digest} to {file}");
        }
    )+};
}

faultline_protocols::every_protocol!(digest_tests);

#[test]
fn different_seeds_give_different_traces() {
    let digests: BTreeSet<u64> =
        (0..SEED_COUNT).map(|seed| seed_digest("unreliable-link", seed).unwrap()).collect();
    assert_eq!(digests.len() as u64, SEED_COUNT);
}
