//! Pinned versions of external tools. A test checks that the files that repeat them stay in sync.

/// The Trunk version that we install and test, and the oldest that `Trunk.toml` accepts. 0.22 requires a newer rustc than ours.
pub const TRUNK: &str = "0.21.14";

/// The wasm-bindgen CLI version, which must match the library version in Cargo.lock exactly.
pub const WASM_BINDGEN: &str = "0.2.130";

/// The Binaryen version. conda-forge's native build and npm's slower one must match, to give the same downloads.
pub const WASM_OPT: &str = "121";

/// The major and minor version of the oldest Node.js that all npm packages support.
pub const NODE: (u32, u32) = (20, 19);

/// The version of cargo-about, which collects the licenses of crates.
pub const CARGO_ABOUT: &str = "0.9.3";

/// The version of generate-license-file, which collects those of npm packages.
pub const GENERATE_LICENSE_FILE: &str = "4.1.1";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shell::root;

    fn assert_contains(file: &str, text: &str) {
        let path = root().join(file);
        let content = std::fs::read_to_string(&path).unwrap();
        assert!(content.contains(text), "{file} must contain {text} to match pins.rs");
    }

    #[test]
    fn pinned_versions_are_in_sync() {
        assert_contains("Trunk.toml", &format!("wasm_bindgen = \"{WASM_BINDGEN}\""));
        assert_contains("README.md", &format!("{}.{} or later", NODE.0, NODE.1));
        assert_contains("Trunk.toml", &format!("trunk-version = \">={TRUNK}\""));
        assert_contains("tools/wasm-bindgen/Cargo.toml", &format!("version = \"{WASM_BINDGEN}\""));
        assert_contains("tools/wasm-bindgen/Cargo.toml", &format!("\"={WASM_BINDGEN}\""));
        assert_contains("Cargo.toml", &format!("wasm-bindgen = \"={WASM_BINDGEN}\""));
        assert_contains("e2e/package.json", &format!("\"binaryen\": \"{WASM_OPT}.0.0\""));
    }
}
