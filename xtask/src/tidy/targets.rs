//! Finds unit tests that would never run. A crate without any sets `test = false`, because even an empty test binary
//! compiles the crate again.

use std::path::Path;

use super::Finding;
use crate::shell::root;

/// Returns a finding if `file` has a test that its crate's manifest turns off.
pub fn check(file: &str, content: &str) -> Option<Finding> {
    let (package, path) = file.split_once("/src/")?;
    let index = content.lines().position(|line| line.trim() == "#[test]")?;
    let manifest = std::fs::read_to_string(root().join(package).join("Cargo.toml")).ok()?;
    let message = format!("this test never runs: remove `test = false` from {package}/Cargo.toml");
    is_untested(&manifest, &Path::new("src").join(path)).then(|| Finding {
        file: file.to_owned(),
        line: index + 1,
        message,
    })
}

/// Returns `true` if `manifest` turns off the tests of the target that contains `path`.
fn is_untested(manifest: &str, path: &Path) -> bool {
    let owns_file = |table: &&str| {
        let main = table.lines().find_map(|line| line.strip_prefix("path = \""));
        main.and_then(|main| Path::new(main).parent()).is_some_and(|dir| path.starts_with(dir))
    };
    let tables = || manifest.split("\n\n");
    let table = tables().find(owns_file).or_else(|| tables().find(|table| table.starts_with("[lib]")));
    table.is_some_and(|table| table.lines().any(|line| line == "test = false"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_target_that_turns_its_tests_off() {
        let manifest = "[lib]\ndoctest = false\n\n[[bin]]\npath = \"src/tool/main.rs\"\ntest = false\n";
        assert!(!is_untested(manifest, Path::new("src/a.rs")));
        assert!(is_untested(manifest, Path::new("src/tool/a.rs")));
        assert!(is_untested("[lib]\ntest = false\n", Path::new("src/a.rs")));
    }
}
