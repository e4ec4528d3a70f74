//! Compares each protocol's trace digest with the one pinned in the `DIGEST` file in its folder.
//!
//! `e2e/tests/digest.spec.ts` runs the same check in the browser. Changing a digest breaks shared links, so
//! mention it in the changelog.

use std::collections::BTreeSet;

use faultline_catalog::digest::{SEED_COUNT, combined_digest, seed_digest};

macro_rules! digest_tests {
    ($($module:ident $protocol:ident $slug:literal;)+) => {$(
        #[test]
        fn $module() {
            check($slug);
        }
    )+};
}

faultline_protocols::every_protocol!(digest_tests);

#[allow(clippy::disallowed_methods, reason = "the variables don't affect the runs")]
fn check(slug: &str) {
    let path = format!("{}/src/{}/DIGEST", env!("CARGO_MANIFEST_DIR"), slug.replace('-', "_"));
    let digest = combined_digest(slug).unwrap();
    // The first run pins a new protocol. CI must find the file committed.
    let is_new = !std::fs::exists(&path).unwrap() && std::env::var_os("CI").is_none();
    if is_new || std::env::var_os("FAULTLINE_UPDATE_DIGESTS").is_some() {
        return std::fs::write(path, digest + "\n").unwrap();
    }
    let pinned = std::fs::read_to_string(path).unwrap();
    assert_eq!(
        digest,
        pinned.trim(),
        "if this change is intentional, run `cargo xtask test --update-digests`"
    );
}

#[test]
fn different_seeds_give_different_traces() {
    let digests: BTreeSet<u64> =
        (0..SEED_COUNT).map(|seed| seed_digest("unreliable-link", seed).unwrap()).collect();
    assert_eq!(digests.len() as u64, SEED_COUNT);
}
