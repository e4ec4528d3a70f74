//! Takes out of wasm-bindgen's script, and of the main piece, what nobody needs of them.

use anyhow::{Result, bail, ensure};
use wasm_encoder::{EntityType, ImportSection};
use wasmparser::{Payload, TypeRef};

use super::module::{rewrite, without_exports};

/// Leptos brings streams for talking to a server, and wasm-bindgen exports their classes whether used or not.
const STREAMS: &str = "IntoUnderlying";

/// The program without those streams. Before it is cut: afterwards the table of functions holds on to their code.
pub fn without_stream_exports(wasm: &[u8]) -> Result<Vec<u8>> {
    without_exports(wasm, &STREAMS.to_lowercase())
}

/// The script without those streams, and both with numbers for the names of imports: each name ends in a
/// hash, which cannot be packed.
pub fn trim(wasm: &[u8], script: &str) -> Result<(Vec<u8>, String)> {
    let mut script = without_streams(script);
    let wasm = rewrite(wasm, |payload, module| {
        let Payload::ImportSection(section) = payload else { return Ok(false) };
        let mut imports = ImportSection::new();
        for (number, import) in section.clone().into_imports().enumerate() {
            let import = import?;
            let TypeRef::Func(signature) = import.ty else { bail!("{} is no function", import.name) };
            let mut name = import.name.to_owned();
            if name.starts_with("__wb") {
                let entry = format!(" {name}: ");
                ensure!(
                    script.matches(&entry).count() == 1,
                    "wasm-bindgen's script does not define {name} once"
                );
                name = number.to_string();
                script = script.replace(&entry, &format!(" {name}: "));
            }
            imports.import(import.module, &name, EntityType::Function(signature));
        }
        module.section(&imports);
        Ok(true)
    })?;
    Ok((wasm, script))
}

/// A statement begins at the left edge, and what is indented or closes it belongs to it.
fn without_streams(script: &str) -> String {
    let mut wanted = true;
    let kept = script.split_inclusive('\n').filter(|line| {
        if line.starts_with(char::is_alphabetic) {
            wanted = !line.contains(STREAMS);
        }
        wanted
    });
    kept.collect()
}

#[test]
fn program_and_script_agree_on_shorter_names() -> Result<()> {
    let importing = |name: &str| {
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
    assert_eq!(trim(&importing("__wbg_log_1f"), script)?, (importing("0"), "all = { 0: log };\n".to_owned()));
    assert!(trim(&importing("__wbg_other_2e"), script).is_err());
    Ok(())
}
