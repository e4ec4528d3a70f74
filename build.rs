//! Tells the linker to keep the sections that wasm-bindgen and code splitting need.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let wasm = std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "wasm32");
    if wasm {
        // Stripping the function names would remove this too.
        println!("cargo::rustc-link-arg-bins=--keep-section=target_features");
    }
    if wasm && std::env::var_os("CARGO_FEATURE_SPLIT").is_some() {
        // Relocations locate every address and function index in the code and data sections.
        println!("cargo::rustc-link-arg-bins=--emit-relocs");
    }
}
