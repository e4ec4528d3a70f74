//! Reorders a WebAssembly module's functions so that it compresses better.
//!
//! gzip only finds matches within a 32 KB window. Instantiations of a generic function are nearly identical
//! but end up far apart, so making them adjacent shrinks the gzipped module by about 8%.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use wasm_encoder::{Module, NameMap, NameSection, RawSection, Section};
use wasmparser::{Parser, Payload, TypeRef};

use crate::shell::{self, program, which};

/// The WebAssembly features that rustc enables by default. With more, such as `--all-features`, wasm-opt
/// emits code that browsers reject.
pub const FEATURES: &[&str] = &[
    "--enable-bulk-memory",
    "--enable-bulk-memory-opt",
    "--enable-reference-types",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-multivalue",
];

/// Reorders the functions of the module at `path` in place.
pub fn reorder_functions(path: &Path) -> Result<()> {
    reorder(path).with_context(|| format!("failed to reorder the functions of {}", path.display()))
}

/// Names each function after its target position, has wasm-opt sort by name, then strips the names.
fn reorder(path: &Path) -> Result<()> {
    let mut wasm = fs::read(path)?;
    let (imports, bodies) = function_bodies(&wasm)?;
    let mut positions = vec![0; bodies.len()];
    for (position, function) in similarity_order(&bodies).into_iter().enumerate() {
        positions[function] = position;
    }
    let mut names = NameMap::new();
    for import in 0..imports {
        names.append(import, &format!("import{import:07}"));
    }
    for (index, position) in (imports..).zip(&positions) {
        names.append(index, &format!("function{position:07}"));
    }
    let mut section = NameSection::new();
    section.functions(&names);
    section.append_to(&mut wasm);
    let named = path.with_extension("named.wasm");
    fs::write(&named, wasm)?;

    let wasm_opt = which("wasm-opt").context("run `cargo xtask setup` first")?;
    let mut command = program(wasm_opt);
    command.args(FEATURES).args(["--debuginfo", "--reorder-functions-by-name", "-o"]);
    shell::run(command.arg(path).arg(&named))?;
    fs::remove_file(named)?;
    fs::write(path, without_names(&fs::read(path)?)?)?;
    Ok(())
}

/// Returns the module without the name section that `--debuginfo` preserved.
fn without_names(wasm: &[u8]) -> Result<Vec<u8>> {
    let mut module = Module::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let payload = payload?;
        let is_names = matches!(&payload, Payload::CustomSection(section) if section.name() == "name");
        if let Some((id, range)) = payload.as_section().filter(|_| !is_names) {
            module.section(&RawSection { id, data: &wasm[range] });
        }
    }
    Ok(module.finish())
}

/// Returns the number of imported functions and the bodies of the defined ones.
fn function_bodies(wasm: &[u8]) -> Result<(u32, Vec<&[u8]>)> {
    let (mut imports, mut bodies) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imports += u32::from(matches!(import?.ty, TypeRef::Func(_) | TypeRef::FuncExact(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    Ok((imports, bodies))
}

/// The number of hash values in a [`Sketch`].
const SKETCH_SIZE: usize = 64;
/// The length of a shingle: a run of consecutive bytes that is hashed as a unit.
const SHINGLE_BYTES: usize = 4;

/// A MinHash sketch of a function body. The fraction of values that two sketches share estimates the
/// fraction of shingles they share (Broder, *On the Resemblance and Containment of Documents*, 1997).
type Sketch = [u32; SKETCH_SIZE];

fn sketch(code: &[u8]) -> Sketch {
    let mut minima = [u32::MAX; SKETCH_SIZE];
    for shingle in code.windows(SHINGLE_BYTES) {
        let shingle = u64::from(u32::from_le_bytes(shingle.try_into().expect("a shingle is four bytes")));
        for (seed, minimum) in (1u64..).zip(&mut minima) {
            *minimum = (*minimum).min((mix(shingle + (seed << 32)) >> 32) as u32);
        }
    }
    minima
}

/// The SplitMix64 finalizer.
fn mix(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    value ^ (value >> 31)
}

/// Orders functions greedily: starts with the longest, then repeatedly appends the most similar one.
fn similarity_order(bodies: &[&[u8]]) -> Vec<usize> {
    let sketches: Vec<Sketch> = bodies.iter().map(|body| sketch(body)).collect();
    let mut remaining: Vec<usize> = (0..bodies.len()).collect();
    remaining.sort_by_key(|&function| (std::cmp::Reverse(bodies[function].len()), function));
    let mut order = Vec::with_capacity(bodies.len());
    let mut next = if remaining.is_empty() { None } else { Some(0) };
    while let Some(index) = next {
        order.push(remaining.remove(index));
        next = most_similar(&remaining, &order, &sketches, bodies);
    }
    order
}

/// Returns the index in `remaining` of the function most similar to the last three in `order`, breaking
/// ties by closest length.
fn most_similar(
    remaining: &[usize],
    order: &[usize],
    sketches: &[Sketch],
    bodies: &[&[u8]],
) -> Option<usize> {
    let recent: Vec<&Sketch> = order.iter().rev().take(3).map(|&function| &sketches[function]).collect();
    let length = bodies[*order.last()?].len();
    let similarity = |function: usize| {
        let candidate = &sketches[function];
        let weight = |slot: usize| {
            let found = recent.iter().position(|other| other[slot] == candidate[slot]);
            found.map_or(0, |age| recent.len() - age)
        };
        let score: usize = (0..SKETCH_SIZE).map(weight).sum();
        (score, std::cmp::Reverse(bodies[function].len().abs_diff(length)))
    };
    let mut best = None;
    for (index, &function) in remaining.iter().enumerate() {
        let score = similarity(function);
        if best.is_none_or(|(_, best_score)| score > best_score) {
            best = Some((index, score));
        }
    }
    best.map(|(index, _)| index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_functions_become_adjacent() {
        let code = |seed: u64| -> Vec<u8> { (0..200u64).map(|i| mix(seed * 1_000 + i) as u8).collect() };
        let near_copy = |body: &[u8]| {
            let mut body = body.to_vec();
            body[100] ^= 1;
            body
        };
        let [one, two, three] = [code(1), code(2), code(3)];
        let bodies =
            [one.clone(), two.clone(), three.clone(), near_copy(&one), near_copy(&three), near_copy(&two)];
        let order = similarity_order(&bodies.iter().map(Vec::as_slice).collect::<Vec<_>>());
        let mut sorted = order.clone();
        sorted.sort_unstable();
        assert_eq!(sorted, [0, 1, 2, 3, 4, 5], "each function appears once");
        for pair in [[0, 3], [1, 5], [2, 4]] {
            let position = |function| order.iter().position(|&other| other == function).unwrap();
            assert_eq!(position(pair[0]).abs_diff(position(pair[1])), 1, "{order:?}");
        }
    }

    #[test]
    fn strips_only_the_name_section() -> Result<()> {
        let mut types = wasm_encoder::TypeSection::new();
        types.ty().function([], []);
        let mut names = NameMap::new();
        names.append(0, "function0000000");
        let mut section = NameSection::new();
        section.functions(&names);
        let mut module = Module::new();
        module.section(&types);
        let bare = module.clone().finish();
        module.section(&section);
        assert_eq!(without_names(&module.finish())?, bare);
        Ok(())
    }

    #[test]
    fn handles_bodies_shorter_than_a_shingle() {
        assert_eq!(similarity_order(&[b"ab", b"abcdef"]), [1, 0]);
        assert_eq!(similarity_order(&[]), [0; 0]);
    }
}
