//! Orders a module's functions so that similar ones are adjacent, which makes it compress about 2% better.
//!
//! Brotli encodes repeated bytes as a distance to an earlier copy, and short distances take fewer bits.

use anyhow::Result;
use wasm_encoder::{NameMap, NameSection};
use wasmparser::{Parser, Payload};

use super::module::{imported_functions, rewrite};

/// Functions are compared by their substrings of this length.
const GRAM_BYTES: usize = 6;
/// A substring that occurs in more functions than this says little about them, and is ignored.
const MAX_OCCURRENCES: usize = 100;
/// How much a placed function still counts after each later one.
const DECAY: f64 = 0.9;

/// Renames each function to its rank in the order, for wasm-opt's `--reorder-functions-by-name`.
pub fn with_ranks_as_names(wasm: &[u8]) -> Result<Vec<u8>> {
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(wasm) {
        if let Payload::CodeSectionEntry(body) = payload? {
            bodies.push(body.as_bytes());
        }
    }
    let (mut names, mut section) = (NameMap::new(), NameSection::new());
    for (index, rank) in (imported_functions(wasm)?..).zip(ranks(&bodies)) {
        names.append(index, &format!("{rank:06}"));
    }
    section.functions(&names);
    rewrite(wasm, |payload, module| {
        if matches!(payload, Payload::End(_)) {
            module.section(&section);
        }
        Ok(matches!(payload, Payload::CustomSection(custom) if custom.name() == "name"))
    })
}

/// Returns each function's position. The next function is always the one most like those just placed.
fn ranks(bodies: &[&[u8]]) -> Vec<usize> {
    let mut occurrences = Vec::new();
    for (function, body) in bodies.iter().enumerate() {
        occurrences.extend(body.windows(GRAM_BYTES).map(|gram| (gram, function)));
    }
    occurrences.sort_unstable();
    occurrences.dedup();
    // For each function, the groups of functions that it shares a substring with.
    let mut groups = vec![vec![]; bodies.len()];
    for group in occurrences.chunk_by(|a, b| a.0 == b.0) {
        if (2..=MAX_OCCURRENCES).contains(&group.len()) {
            group.iter().for_each(|&(_, function)| groups[function].push(group));
        }
    }

    let (mut ranks, mut scores) = (vec![0; bodies.len()], vec![0.0_f64; bodies.len()]);
    let mut unplaced: Vec<usize> = (0..bodies.len()).rev().collect();
    while let Some(best) =
        (0..unplaced.len()).max_by(|&a, &b| scores[unplaced[a]].total_cmp(&scores[unplaced[b]]))
    {
        let placed = unplaced.remove(best);
        ranks[placed] = bodies.len() - unplaced.len() - 1;
        unplaced.iter().for_each(|&function| scores[function] *= DECAY);
        for group in &groups[placed] {
            // Rare substrings count for more, and long functions don't win by length alone.
            for &(_, other) in *group {
                let lengths = bodies[placed].len() as f64 * bodies[other].len() as f64;
                scores[other] += 1.0 / (group.len() as f64 * lengths).sqrt();
            }
        }
    }
    ranks
}

#[test]
fn places_similar_functions_together() {
    let bodies = ["append an entry", "count the votes", "append a record", "", "count the replies"];
    assert_eq!(ranks(&bodies.map(str::as_bytes)), [0, 2, 1, 4, 3]);
}
