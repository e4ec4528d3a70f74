//! Removes unused code from the main bundle and its wasm-bindgen bindings.

use anyhow::{Result, bail, ensure};
use wasm_encoder::{EntityType, ImportSection};
use wasmparser::{Payload, TypeRef};

use super::link::LOADER_MODULE;
use super::module::{rewrite, without_exports};

/// The name prefix of the stream classes that Leptos pulls in. wasm-bindgen exports them even when unused.
const STREAM_CLASS_PREFIX: &str = "IntoUnderlying";

/// Removes the stream exports. Must run before splitting, after which the function table keeps their code
/// alive.
pub fn without_stream_exports(wasm: &[u8]) -> Result<Vec<u8>> {
    without_exports(wasm, &STREAM_CLASS_PREFIX.to_lowercase())
}

/// Removes the stream classes and duplicate imports from the script, and replaces import names with numbers in
/// both the module and the script. The original names end in hashes, which don't compress.
pub fn trim(wasm: &[u8], script: &str) -> Result<(Vec<u8>, String)> {
    let mut script = with_one_loader_import(&without_streams(script));
    let wasm = rewrite(wasm, |payload, module| {
        let Payload::ImportSection(section) = payload else { return Ok(false) };
        let mut imports = ImportSection::new();
        for (index, import) in section.clone().into_imports().enumerate() {
            let import = import?;
            let TypeRef::Func(signature) = import.ty else { bail!("{} is not a function", import.name) };
            let mut name = import.name.to_owned();
            if name.starts_with("__wb") {
                let entry = format!(" {name}: ");
                ensure!(
                    script.matches(&entry).count() == 1,
                    "expected exactly one definition of {name} in wasm-bindgen's script"
                );
                name = index.to_string();
                script = script.replace(&entry, &format!(" {name}: "));
            }
            imports.import(import.module, &name, EntityType::Function(signature));
        }
        module.section(&imports);
        Ok(true)
    })?;
    Ok((wasm, script))
}

/// Drops the top-level statements that mention a stream class. A statement starts at an unindented word.
fn without_streams(script: &str) -> String {
    let mut keep = true;
    let lines = script.split_inclusive('\n').filter(|line| {
        if line.starts_with(char::is_alphabetic) {
            keep = !line.contains(STREAM_CLASS_PREFIX);
        }
        keep
    });
    lines.collect()
}

/// Keeps the first import of the chunk loader, and its entry in the import object. wasm-bindgen repeats both for
/// every chunk.
fn with_one_loader_import(script: &str) -> String {
    let mut patterns =
        [format!(" from \"{LOADER_MODULE}\""), format!("\"{LOADER_MODULE}\": ")].map(|it| (it, false));
    let lines = script.split_inclusive('\n').filter(|line| {
        let matched = patterns.iter_mut().find(|(pattern, _)| line.contains(pattern));
        matched.is_none_or(|(_, seen)| !std::mem::replace(seen, true))
    });
    lines.collect()
}

#[test]
fn imports_the_loader_once() {
    let import = |n| format!("import * as import{n} from \"./chunks.js\"\n");
    let entry = |n| format!("  \"./chunks.js\": import{n},\n");
    let script = format!("{}{}all = {{\n{}{}}};\n", import(1), import(2), entry(1), entry(2));
    assert_eq!(with_one_loader_import(&script), format!("{}all = {{\n{}}};\n", import(1), entry(1)));
}

#[test]
fn shortens_imports_in_module_and_script() -> Result<()> {
    let module_with_import = |name: &str| {
        let (mut module, mut imports) = (wasm_encoder::Module::new(), ImportSection::new());
        imports.import("script", name, EntityType::Function(0)).import(
            "chunks",
            "load",
            EntityType::Function(0),
        );
        module.section(&imports);
        module.finish()
    };
    let script = "class IntoUnderlyingSink {\n  free() {}\n}\nall = { __wbg_log_1f: log };\n";
    assert_eq!(
        trim(&module_with_import("__wbg_log_1f"), script)?,
        (module_with_import("0"), "all = { 0: log };\n".to_owned())
    );
    assert!(trim(&module_with_import("__wbg_other_2e"), script).is_err());
    Ok(())
}
