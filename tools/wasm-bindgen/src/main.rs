//! A minimal `wasm-bindgen` command for Trunk, built by Cargo so that Cargo.lock pins its version.
//!
//! The upstream CLI bundles a test runner that dominates its compile time. This one supports only the flags
//! that our build uses.

use anyhow::{Context, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen.typescript(true).omit_default_module_path(false);
    let mut out_dir = None;
    for arg in std::env::args().skip(1) {
        match arg.split_once('=').unwrap_or((&arg, "")) {
            ("--version", _) => {
                println!("wasm-bindgen {}", env!("CARGO_PKG_VERSION"));
                return Ok(());
            }
            ("--target", "web") => _ = bindgen.web(true)?,
            ("--out-dir", path) => out_dir = Some(path.to_owned()),
            ("--out-name", name) => _ = bindgen.out_name(name),
            ("--no-typescript", _) => _ = bindgen.typescript(false),
            ("--keep-lld-exports", _) => _ = bindgen.keep_lld_exports(true),
            ("--keep-debug", _) => _ = bindgen.keep_debug(true),
            (flag, _) if flag.starts_with('-') => bail!("unsupported flag {arg}"),
            _ => _ = bindgen.input_path(&arg),
        }
    }
    bindgen.generate(out_dir.context("missing --out-dir=DIR")?)
}
