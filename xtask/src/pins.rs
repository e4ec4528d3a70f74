//! Pinned versions of external tools. A test checks that the files that repeat them stay in sync.

/// The Trunk version. 0.22 requires a newer rustc than ours.
pub const TRUNK: &str = "0.21.14";

/// The wasm-bindgen CLI version, which must match the library version in Cargo.lock exactly.
pub const WASM_BINDGEN: &str = "0.2.130";

/// The wasm-opt version installed from conda-forge.
pub const WASM_OPT: &str = "121";

/// The npm fallback for wasm-opt: the package version and the output of `wasm-opt --version`.
#[cfg(test)]
const BINARYEN: (&str, &str) = ("132.0.0", "version_132");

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
        assert_contains("Trunk.toml", &format!("wasm_opt = \"{}\"", BINARYEN.1));
        assert_contains("Trunk.toml", &format!("trunk-version = \"={TRUNK}\""));
        assert_contains("tools/wasm-bindgen/Cargo.toml", &format!("version = \"{WASM_BINDGEN}\""));
        assert_contains("tools/wasm-bindgen/Cargo.toml", &format!("\"={WASM_BINDGEN}\""));
        assert_contains("Cargo.toml", &format!("wasm-bindgen = \"={WASM_BINDGEN}\""));
        assert_contains("e2e/package.json", &format!("\"binaryen\": \"{}\"", BINARYEN.0));
    }
}
