//! `cargo xtask size`: reports download sizes by file and code size by crate.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use xtask::files::walk;
use xtask::shell::{root, target_dir};

use crate::module::functions;

/// Prints the size report for the most recent release build.
pub fn run() -> Result<()> {
    let dist = root().join("dist");
    ensure!(dist.is_dir(), "dist/ is missing: run `cargo xtask build --release` first");
    let bundle_gzip_bytes = print_downloads(&dist)?;
    print_size_by_crate(bundle_gzip_bytes)
}

/// Prints the size of every file and lesson, and returns the gzipped size of the main bundle in bytes.
fn print_downloads(dist: &Path) -> Result<usize> {
    let mut files = walk(dist)?;
    files.retain(|path| path.extension().is_none_or(|extension| extension != "br" && extension != "gz"));
    let mut sizes = Vec::new();
    for path in files {
        let content = fs::read(&path)?;
        let gzip_bytes =
            fs::read(path.with_added_extension("gz")).map_or_else(|_| gzip_size(&content), |copy| copy.len());
        sizes.push((path.strip_prefix(dist)?.to_owned(), content.len(), gzip_bytes));
    }
    let lessons: Vec<&Path> = sizes
        .iter()
        .map(|(path, ..)| path.as_path())
        .filter(|path| path.starts_with("lesson") && path.ends_with("index.html"))
        .collect();
    let mut pages = Vec::new();
    for lesson in lessons {
        let document = fs::read_to_string(dist.join(lesson))?;
        let needed = |path: &Path| path == lesson || is_first_download(path, &document);
        let total: usize =
            sizes.iter().filter(|(path, ..)| needed(path)).map(|(.., gzip_bytes)| gzip_bytes).sum();
        pages.push((total, lesson, document));
    }
    pages.sort();
    let (total, lesson, document) = pages.last().context("no lesson page in dist/")?;

    println!("{:>9} {:>9}  file (* = needed before the largest lesson can start)", "bytes", "gzip");
    let mut bundle_gzip_bytes = 0;
    for (path, bytes, gzip_bytes) in &sizes {
        let needed = path == lesson || is_first_download(path, document);
        if needed && path.to_string_lossy().ends_with("_bg.wasm") {
            bundle_gzip_bytes = *gzip_bytes;
        }
        println!("{bytes:>9} {gzip_bytes:>9} {} {}", if needed { '*' } else { ' ' }, path.display());
    }
    for (total, lesson, _) in &pages {
        println!("{:>9} {total:>9}  to play {}", "", lesson.display());
    }
    let is_code = |path: &Path| {
        path.extension()
            .is_some_and(|extension| extension == "wasm" || extension == "js" || extension == "css")
    };
    let code_total: usize =
        sizes.iter().filter(|(path, ..)| is_code(path)).map(|(.., gzip_bytes)| gzip_bytes).sum();
    println!("{:>9} {total:>9}  to play the largest lesson", "");
    println!("{:>9} {code_total:>9}  all code, including every chunk", "");
    Ok(bundle_gzip_bytes)
}

/// Returns `true` if the file is part of a lesson's first download. The document preloads every such
/// file by name. The full stylesheet is excluded because it is loaded later.
fn is_first_download(relative: &Path, document: &str) -> bool {
    let name = relative.to_string_lossy();
    !name.starts_with("style-")
        && !name.ends_with(".html")
        && !name.ends_with(".png")
        && document.contains(&*name)
}

/// Returns the size that `gzip -9` would produce: the deflate stream plus 18 bytes of header and trailer.
fn gzip_size(content: &[u8]) -> usize {
    18 + miniz_oxide::deflate::compress_to_vec(content, 9).len()
}

/// Prints the main bundle's code size by crate, measured after splitting but before wasm-opt, which removes
/// about a third. Inlined code counts toward its caller, and generic code toward the crate that defines it.
fn print_size_by_crate(gzip_bytes: usize) -> Result<()> {
    let bundle = target_dir().join("split/faultline-app.wasm");
    let wasm = fs::read(bundle).context("no release build: run `cargo xtask build --release` first")?;
    let mut sizes = BTreeMap::<String, usize>::new();
    for (symbol, bytes) in functions(&wasm)? {
        *sizes.entry(crate_of(&symbol)).or_default() += bytes;
    }
    let total: usize = sizes.values().sum();
    ensure!(sizes.contains_key("faultline_sim"), "the main bundle has no function symbols");
    let mut rows: Vec<_> = sizes.into_iter().collect();
    rows.sort_by_key(|(_, bytes)| std::cmp::Reverse(*bytes));

    println!(
        "\n{:>9} {:>6}  main bundle by crate ({gzip_bytes} bytes gzipped, including data)",
        "bytes", "share"
    );
    for (name, bytes) in rows.iter().take(30) {
        println!("{bytes:>9} {:>5.1}%  {name}", *bytes as f64 * 100.0 / total as f64);
    }
    println!("{total:>9} 100.0%  total");
    Ok(())
}

/// Returns the crate that defines a function, taken from the first path in its demangled name.
fn crate_of(symbol: &str) -> String {
    let name = format!("{:#}", rustc_demangle::demangle(symbol));
    let path = name.trim_start_matches(['<', '&', '(', '[', '*']);
    let path = ["mut ", "const ", "dyn "]
        .iter()
        .fold(path, |path, prefix| path.strip_prefix(prefix).unwrap_or(path));
    match path.split_once("::") {
        Some((first, _)) if first.chars().all(|c| c.is_alphanumeric() || c == '_') => first.to_owned(),
        // `<T as faultline_sim::world::AnyWorld>::step` for a T without a path, and C symbols.
        _ => match path.split_once(" as ").and_then(|(_, rest)| rest.split_once("::")) {
            Some((first, _)) => first.to_owned(),
            None => "(compiler and C)".to_owned(),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_symbols_to_crates() {
        for (symbol, name) in [
            ("_ZN13faultline_sim5world4step17h0123456789abcdefE", "faultline_sim"),
            ("<leptos::View as core::fmt::Debug>::fmt", "leptos"),
            ("<&mut serde_json::de::Deserializer<R> as serde::Deserializer>::x", "serde_json"),
            ("<u8 as core::fmt::Display>::fmt", "core"),
            ("memcpy", "(compiler and C)"),
        ] {
            assert_eq!(crate_of(symbol), name, "{symbol}");
        }
    }
}
