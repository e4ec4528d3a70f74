//! Splits the WebAssembly module into chunks, so that each page downloads only the code it needs.
//!
//! Trunk builds a single module with relocations, and this splits it at every `chunk!` (see `crates/chunk`).
//! Code reachable from one chunk moves into that chunk's file. Code reachable from several moves into a
//! shared file or is duplicated, and the rest stays in the main bundle. The main bundle then goes through
//! wasm-bindgen, and every file through wasm-opt.

mod glue;
mod link;
mod module;
mod order;
mod size;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Mutex;
use std::thread;

use anyhow::{Context, Result, anyhow, ensure};
use wasm_split_cli_support::{Options, transform};
use xtask::files::{CHUNKS_FILE, Chunks, hash};
use xtask::shell::{self, program as command, target_dir, which};

/// The name of the app's binary target.
const APP_NAME: &str = "faultline-app";
/// The file name that wasm-bindgen gives the main bundle.
const MAIN_BUNDLE: &str = "faultline-app_bg.wasm";
/// The minimum size of code that gets a shared file. Anything smaller is copied into each chunk that uses it,
/// because a separate file costs a request and compresses worse.
const MIN_SHARED_FILE_BYTES: usize = 24_000;

/// Code that this many chunks share stays in the main bundle. That's most of the protocols, so nearly every page needs it.
const MIN_USERS_OF_MAIN_CODE: usize = 45;

/// The WebAssembly features that rustc enables by default. With more, such as `--all-features`, wasm-opt
/// emits code that browsers reject.
const FEATURES: &[&str] = &[
    "--enable-bulk-memory",
    "--enable-bulk-memory-opt",
    "--enable-reference-types",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-multivalue",
];

fn main() -> ExitCode {
    shell::exit_code(match &std::env::args_os().skip(1).collect::<Vec<_>>()[..] {
        [task, dist] if task == "split" => split_app(Path::new(dist)),
        [task] if task == "size" => size::run(),
        _ => Err(anyhow!("use `cargo xtask build --release` or `cargo xtask size`")),
    })
}

/// Replaces Trunk's single module in `dist` with a main bundle and chunks, which it lists in [`CHUNKS_FILE`]. Fails if
/// a tool is missing or fails.
fn split_app(dist: &Path) -> Result<()> {
    let input = target_dir().join("wasm32-unknown-unknown/release").join(format!("{APP_NAME}.wasm"));
    let work_dir = target_dir().join("split");
    shell::remove_dir(&work_dir)?;
    let optimized_dir = work_dir.join("small");
    fs::create_dir_all(&optimized_dir)?;
    let wasm = fs::read(&input).with_context(|| format!("cannot read {}", input.display()))?;
    let chunks = split(&glue::without_stream_exports(&wasm)?, &work_dir)?;
    let bindgen = which("wasm-bindgen").context("run `cargo xtask setup` first")?;
    let flags = ["--target=web", "--no-typescript", "--keep-lld-exports"];
    let out = [format!("--out-name={APP_NAME}"), format!("--out-dir={}", work_dir.display())];
    shell::run(command(bindgen).args(flags).args(out).arg(work_dir.join(format!("{APP_NAME}.wasm"))))?;
    let (main, script) = (work_dir.join(MAIN_BUNDLE), work_dir.join(format!("{APP_NAME}.js")));
    let trimmed = glue::trim(&fs::read(&main)?, &fs::read_to_string(&script)?)?;
    fs::write(main, module::without_null_elements(&trimmed.0)?).and(fs::write(script, trimmed.1))?;
    let files: BTreeSet<&str> = chunks.values().flatten().map(String::as_str).collect();
    // The main bundle takes about as long as all the chunks together, so it's popped first.
    let queue: Mutex<Vec<&str>> = Mutex::new(files.iter().copied().chain([MAIN_BUNDLE]).collect());
    let next = || queue.lock().ok()?.pop();
    let work = || {
        std::iter::from_fn(next)
            .try_for_each(|file| optimize(&work_dir.join(file), &optimized_dir.join(file)))
    };
    thread::scope(|scope| {
        let second_worker = scope.spawn(work);
        work().and(second_worker.join().map_err(|_| anyhow!("an optimizer thread panicked"))?)
    })?;
    let installed = install(&work_dir, dist, &chunks, &files)?;
    Ok(fs::write(dist.join(CHUNKS_FILE), serde_json::to_vec(&installed)?)?)
}

/// Splits the module in two passes. The first finds the code that most chunks share, mainly the engine. The
/// second keeps that code in the main bundle by exporting it.
fn split(wasm: &[u8], work_dir: &Path) -> Result<Chunks> {
    let first_pass = split_once(wasm, work_dir)?;
    let mut pinned = BTreeSet::new();
    for (file, users) in count_users(&first_pass) {
        if users >= MIN_USERS_OF_MAIN_CODE {
            let functions = module::functions(&fs::read(work_dir.join(&file))?)?;
            pinned.extend(functions.into_iter().map(|(name, _)| name));
        }
        fs::remove_file(work_dir.join(file))?;
    }
    let mut chunks = split_once(&module::with_exports(wasm, &pinned)?, work_dir)?;
    let main = work_dir.join(format!("{APP_NAME}.wasm"));
    fs::write(&main, module::without_exports(&fs::read(&main)?, module::PINNED_EXPORT_PREFIX)?)?;
    let mut shared_files = BTreeSet::new();
    for (file, _) in count_users(&chunks).into_iter().filter(|(_, users)| *users > 1) {
        let content = fs::read(work_dir.join(&file))?;
        let code_bytes: usize = module::functions(&content)?.iter().map(|(_, bytes)| bytes).sum();
        // Mutable data can't be duplicated: loading a second copy would reinitialize it.
        if code_bytes >= MIN_SHARED_FILE_BYTES || module::has_mutable_data(&content)? {
            merge(work_dir, std::slice::from_ref(&file), &file)?;
            shared_files.insert(file);
        }
    }
    for (chunk, files) in &mut chunks {
        let parts: Vec<String> = files.extract_if(.., |file| !shared_files.contains(file)).collect();
        let chunk_file = format!("split_{chunk}.wasm");
        merge(work_dir, &parts, &chunk_file)?;
        files.push(chunk_file);
    }
    Ok(chunks)
}

/// Merges several modules into one. Each imports the memory and table separately, so they are linked against
/// a forwarding module that imports them once.
fn merge(work_dir: &Path, parts: &[String], merged: &str) -> Result<()> {
    let contents = parts.iter().map(|part| fs::read(work_dir.join(part))).collect::<Result<Vec<_>, _>>()?;
    for (part, content) in parts.iter().zip(&contents) {
        fs::write(work_dir.join(part), module::with_function_names_only(content)?)?;
    }
    fs::write(work_dir.join("imports.wasm"), module::forwarding_module(&contents, link::MAIN_MODULE)?)?;
    let mut merge = command(which("wasm-merge").context("run `cargo xtask setup` first")?);
    merge.current_dir(work_dir).args(FEATURES).args(["--enable-multimemory", "--debuginfo", "-o", merged]);
    merge.args(["imports.wasm", "__wasm_split"]).args(parts.iter().flat_map(|part| [part, part]));
    let output = merge.output()?;
    ensure!(output.status.success(), "merging {merged}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

fn split_once(wasm: &[u8], work_dir: &Path) -> Result<Chunks> {
    let main = work_dir.join(format!("{APP_NAME}.wasm"));
    let mut options = Options::new(wasm);
    options.output_dir = work_dir;
    options.main_out_path = &main;
    options.link_name = link::LOADER_MODULE;
    let split = transform(options).map_err(|error| anyhow!("failed to split the module: {error:#}"))?;
    let files = |stems: Vec<String>| stems.into_iter().map(|stem| format!("{stem}.wasm")).collect();
    Ok(split.prefetch_map.into_iter().map(|(chunk, stems)| (chunk, files(stems))).collect())
}

/// Counts the chunks that need each file.
fn count_users(chunks: &Chunks) -> BTreeMap<String, usize> {
    let mut users = BTreeMap::new();
    chunks.values().flatten().for_each(|file| *users.entry(file.clone()).or_default() += 1);
    users
}

/// Optimizes one module for size. The input keeps its symbol names for `cargo xtask size`.
///
/// A second round saves almost 1%. Functions are ordered between the rounds, when their bytes are nearly final.
fn optimize(input: &Path, output: &Path) -> Result<()> {
    // Stack IR leaves values on the stack, and wasm-opt would add locals for them when it reads the module again.
    run_wasm_opt(input, output, "--no-stack-ir")?;
    fs::write(output, order::with_ranks_as_names(&fs::read(output)?)?)?;
    run_wasm_opt(output, output, "--reorder-functions-by-name")
}

/// Runs one round of `wasm-opt -Oz`.
fn run_wasm_opt(input: &Path, output: &Path, extra_flag: &str) -> Result<()> {
    let wasm_opt = which("wasm-opt").context("run `cargo xtask setup` first")?;
    let mut command = command(wasm_opt);
    // `--low-memory-unused` is safe because the lowest kilobyte is the far end of the stack.
    // Inlining large functions and the skipped passes save a few bytes, but the result compresses worse.
    // Alignment is only a hint, and loads and stores compress better if they all give the same one.
    command
        .args(FEATURES)
        .args([
            "-Oz",
            "--one-caller-inline-max-function-size=20",
            "--skip-pass=local-cse",
            "--skip-pass=code-folding",
            "--skip-pass=merge-similar-functions",
            "--skip-pass=dae-optimizing",
            "--low-memory-unused",
            "--dealign",
            extra_flag,
            "--strip-debug",
            "--strip-producers",
            "-o",
        ])
        .args([output, input]);
    shell::run(&mut command)
}

/// Copies the optimized files to `dist` under content-hashed names and updates all references to them.
fn install(work_dir: &Path, dist: &Path, chunks: &Chunks, files: &BTreeSet<&str>) -> Result<Chunks> {
    let optimized_dir = work_dir.join("small");
    let mut hashed_names = BTreeMap::new();
    for file in files {
        let content = fs::read(optimized_dir.join(file))?;
        let stem = match file.strip_prefix("split_") {
            Some(chunk) => chunk.trim_end_matches(".wasm").replace('_', "-"),
            None => "shared".to_owned(),
        };
        let name = format!("{stem}-{}.wasm", hash(&content));
        fs::write(dist.join(&name), content)?;
        hashed_names.insert((*file).to_owned(), name);
    }
    let hashed_name =
        |file: &String| hashed_names.get(file).cloned().with_context(|| format!("unknown file {file}"));
    let chunks = chunks
        .iter()
        .map(|(chunk, files)| Ok((chunk.clone(), files.iter().map(hashed_name).collect::<Result<_>>()?)))
        .collect::<Result<Chunks>>()?;
    let script = fs::read_to_string(work_dir.join(format!("{APP_NAME}.js")))?;
    let bundle = fs::read(optimized_dir.join(MAIN_BUNDLE))?;
    // The two scripts import each other, so they share one hash.
    let build_hash = hash(&[link::script(&chunks, APP_NAME).as_bytes(), script.as_bytes(), &bundle].concat());
    let (stem, loader) = (format!("{APP_NAME}-{build_hash}"), format!("./chunks-{build_hash}.js"));
    replace_trunk_output(dist, &stem, &loader)?;
    fs::write(dist.join(&loader), link::script(&chunks, &stem))?;
    // Only the JavaScript import changes. The module still refers to the loader by its original name.
    let import_clause = |name: &str| format!("from \"{name}\"");
    ensure!(script.contains(&import_clause(link::LOADER_MODULE)), "the app has no chunks");
    let script = script
        .replace(&import_clause(link::LOADER_MODULE), &import_clause(&loader))
        .replace(MAIN_BUNDLE, &format!("{stem}_bg.wasm"));
    fs::write(dist.join(format!("{stem}.js")), script)?;
    fs::write(dist.join(format!("{stem}_bg.wasm")), bundle)?;
    Ok(chunks)
}

/// Deletes Trunk's output files and points `index.html` at the split app and its chunk loader.
fn replace_trunk_output(dist: &Path, stem: &str, loader: &str) -> Result<()> {
    let mut old = None;
    for entry in fs::read_dir(dist)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        if name.starts_with(&format!("{APP_NAME}-")) {
            fs::remove_file(dist.join(&name))?;
            old = name.strip_suffix(".js").map(str::to_owned).or(old);
        }
    }
    let old = old.context("Trunk produced no script")?;
    let index = dist.join("index.html");
    let html = fs::read_to_string(&index)?;
    ensure!(html.contains(&old), "index.html does not reference {old}");
    let preload = format!("<link rel=\"modulepreload\" href=\"{loader}\" crossorigin=\"anonymous\"></head>");
    fs::write(index, html.replace(&old, stem).replace("</head>", &preload))?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_users_of_each_file() {
        let files = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
        let chunks = Chunks::from([
            ("a".to_owned(), files(&["chunk_1.wasm", "split_a.wasm"])),
            ("b".to_owned(), files(&["chunk_1.wasm", "chunk_2.wasm", "split_b.wasm"])),
            ("c".to_owned(), files(&["chunk_2.wasm", "chunk_1.wasm"])),
        ]);
        assert_eq!(count_users(&chunks).into_values().collect::<Vec<_>>(), [3, 2, 1, 1]);
    }

    #[test]
    fn rewrites_references_in_index() -> Result<()> {
        let dist = std::env::temp_dir().join(format!("faultline-split-{}", std::process::id()));
        fs::create_dir_all(&dist)?;
        fs::write(dist.join("faultline-app-1.js"), "")?;
        fs::write(dist.join("faultline-app-1_bg.wasm"), "")?;
        fs::write(dist.join("index.html"), "<a ./faultline-app-1.js><b ./faultline-app-1_bg.wasm></head>")?;
        replace_trunk_output(&dist, "faultline-app-2", "./chunks-2.js")?;
        let html = fs::read_to_string(dist.join("index.html"))?;
        assert_eq!(
            html,
            "<a ./faultline-app-2.js><b ./faultline-app-2_bg.wasm>\
             <link rel=\"modulepreload\" href=\"./chunks-2.js\" crossorigin=\"anonymous\"></head>"
        );
        assert!(!dist.join("faultline-app-1.js").exists() && !dist.join("faultline-app-1_bg.wasm").exists());
        assert!(
            replace_trunk_output(&dist, "faultline-app-3", "").is_err(),
            "Trunk's files are already gone"
        );
        fs::remove_dir_all(dist)?;
        Ok(())
    }
}
