//! Tells the linker to keep the relocations that code splitting needs.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let wasm = std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32");
    if wasm && std::env::var_os("CARGO_FEATURE_SPLIT").is_some() {
        // Relocations locate every address and function index in the code and data sections.
        println!("cargo::rustc-link-arg-bins=--emit-relocs");
    }
}
