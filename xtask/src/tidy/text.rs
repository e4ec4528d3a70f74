//! Line-based lints.

use super::Finding;

/// Markers of unfinished work, split up so that this file passes its own lint.
const UNFINISHED: &[&str] = &[
    concat!("todo", "!("),
    concat!("unimplemented", "!("),
    concat!("dbg", "!("),
    concat!("FIX", "ME"),
    concat!("XX", "X:"),
];

/// The lint that only the files that declare WebAssembly imports and exports may allow.
const UNSAFE_LINT: &str = concat!("unsafe", "_code");
const UNSAFE_EXEMPT_FILES: [&str; 2] = ["crates/chunk/src/lib.rs", "crates/site/src/generator/host.rs"];

/// Machine-specific paths and registry hosts, which must not be committed.
const EXTERNAL_LOCATIONS: &[&str] = &[
    concat!("/wo", "rk/"),
    concat!("/ro", "ot/"),
    concat!("/tm", "p/"),
    concat!("/ho", "me/"),
    concat!("/Us", "ers/"),
    concat!("registry.npm", "js"),
    concat!("index.cra", "tes.io"),
];

/// Crates in which iteration order affects the simulation.
const DETERMINISTIC_CRATES: &[&str] = &["crates/model/", "crates/sim/", "crates/protocols/"];

/// Returns the findings for one file. `file` is relative to the repository root.
pub fn check(file: &str, content: &str) -> Vec<Finding> {
    let mut findings = Vec::new();
    check_locations(file, content, &mut findings);
    if file.ends_with(".rs") {
        check_unfinished(file, content, &mut findings);
        check_crate_docs(file, content, &mut findings);
        check_unsafe(file, content, &mut findings);
    }
    if file.ends_with(".rs") && DETERMINISTIC_CRATES.iter().any(|dir| file.starts_with(dir)) {
        check_hash_collections(file, content, &mut findings);
    }
    if must_use_color_tokens(file) {
        check_colors(file, content, &mut findings);
    }
    if file.ends_with(".css") {
        check_has_selectors(file, content, &mut findings);
    }
    findings
}

fn report(findings: &mut Vec<Finding>, file: &str, line: usize, message: impl Into<String>) {
    findings.push(Finding { file: file.to_owned(), line, message: message.into() });
}

fn check_unfinished(file: &str, content: &str, findings: &mut Vec<Finding>) {
    for (line, text) in numbered(content) {
        for marker in UNFINISHED.iter().filter(|marker| text.contains(**marker)) {
            report(findings, file, line, format!("{marker} marks unfinished work"));
        }
    }
}

/// The workspace denies unsafe code instead of forbidding it, so this stops other files from opting out.
fn check_unsafe(file: &str, content: &str, findings: &mut Vec<Finding>) {
    for (line, text) in numbered(content) {
        if !UNSAFE_EXEMPT_FILES.contains(&file) && text.contains(UNSAFE_LINT) {
            report(
                findings,
                file,
                line,
                format!("only {} may allow {UNSAFE_LINT}", UNSAFE_EXEMPT_FILES.join(" and ")),
            );
        }
    }
}

fn check_crate_docs(file: &str, content: &str, findings: &mut Vec<Finding>) {
    let is_crate_root = file.ends_with("src/lib.rs") || file.ends_with("src/main.rs");
    if is_crate_root && !content.starts_with("//!") {
        report(findings, file, 1, "a crate root must start with a `//!` comment");
    }
}

fn check_locations(file: &str, content: &str, findings: &mut Vec<Finding>) {
    if file == "Cargo.lock" {
        return;
    }
    for (line, text) in numbered(content) {
        for location in EXTERNAL_LOCATIONS.iter().filter(|location| mentions(text, location)) {
            report(findings, file, line, format!("{location} is outside this repository"));
        }
        if file.ends_with("package-lock.json") && text.contains("\"resolved\":") {
            report(findings, file, line, "the lock file must not name a registry; see e2e/.npmrc");
        }
    }
}

/// Returns `true` if `location` occurs in `text` other than as the tail of a longer path.
fn mentions(text: &str, location: &str) -> bool {
    text.match_indices(location).any(|(index, _)| {
        !text[..index]
            .ends_with(|c: char| c.is_alphanumeric() || matches!(c, '.' | '_' | '-' | '/' | '}' | '>'))
    })
}

fn check_hash_collections(file: &str, content: &str, findings: &mut Vec<Finding>) {
    for (line, text) in numbered(content) {
        let code = strip_comment(text);
        for name in ["HashMap", "HashSet"].iter().filter(|name| code.contains(**name)) {
            report(findings, file, line, format!("{name} iterates in random order; use a sorted collection"));
        }
    }
}

fn must_use_color_tokens(file: &str) -> bool {
    let is_app_source = file.starts_with("src/") && file.ends_with(".rs");
    is_app_source || file.starts_with("style/") && file.ends_with(".css") && file != "style/tokens.css"
}

fn check_colors(file: &str, content: &str, findings: &mut Vec<Finding>) {
    for (line, text) in numbered(content) {
        let code = strip_comment(text);
        let function = ["rgb(", "rgba(", "hsl(", "hsla(", "hwb(", "lab(", "lch(", "oklab(", "oklch("]
            .into_iter()
            .find(|name| {
                let is_identifier = |c: char| c.is_alphanumeric() || c == '_';
                code.match_indices(name).any(|(index, _)| !code[..index].ends_with(is_identifier))
            });
        if let Some(color) = function.or_else(|| hex_color(code)) {
            report(findings, file, line, format!("the color {color} belongs in style/tokens.css"));
        }
    }
}

/// Chromium merges the effects of all `:has()` rules. If one of them can restyle any descendant, then adding an
/// element to the stage restyles the whole page, which costs several milliseconds per frame.
fn check_has_selectors(file: &str, content: &str, findings: &mut Vec<Finding>) {
    for (line, text) in numbered(content) {
        let Some((selectors, _)) = text.rsplit_once('{') else { continue };
        let selectors = selectors.replace(":not(:has(", ":has((");
        let mut depth = 0;
        let outside_parentheses = |c: &char| {
            depth += i32::from(*c == '(') - i32::from(*c == ')');
            depth == 0 && *c != ')'
        };
        let selectors: String = selectors.chars().filter(outside_parentheses).collect();
        let restyles_anything = |selector: &str| {
            selector.trim().rsplit_once(' ').is_some_and(|(ancestors, subject)| {
                ancestors.contains(":has") && subject.starts_with([':', '*']) && !subject.starts_with(":is")
            })
        };
        if selectors.split(',').any(restyles_anything) {
            report(
                findings,
                file,
                line,
                "after `:has()`, select by class or tag, not by `*` or `:not()` alone",
            );
        }
    }
}

/// Finds a hex color such as `#abc` or `#aabbccdd`, ignoring attributes and URL fragments.
fn hex_color(code: &str) -> Option<&str> {
    code.match_indices('#').find_map(|(index, _)| {
        let rest = &code[index + 1..];
        let length = rest.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '-').unwrap_or(rest.len());
        let is_hex = rest[..length].bytes().all(|byte| byte.is_ascii_hexdigit());
        let starts_token = !code[..index].ends_with(|c: char| c.is_alphanumeric() || c == '&');
        (starts_token && is_hex && matches!(length, 3 | 4 | 6 | 8)).then(|| &code[index..=index + length])
    })
}

/// Returns the line without its comment. A `//` after a colon is part of a URL.
fn strip_comment(text: &str) -> &str {
    let comment =
        text.match_indices("//").map(|(index, _)| index).find(|&index| !text[..index].ends_with(':'));
    let end = comment.into_iter().chain(text.find("/*")).min().unwrap_or(text.len());
    &text[..end]
}

fn numbered(content: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(content.lines())
}

#[cfg(test)]
mod tests {
    use super::*;

    const NO_LINES: [usize; 0] = [];

    /// Returns the line numbers of the findings.
    fn lines(file: &str, content: &str) -> Vec<usize> {
        check(file, content).into_iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn only_exempt_files_may_allow_unsafe() {
        let source = format!("//! Words.\n#![allow({UNSAFE_LINT})]\n");
        assert_eq!(check("crates/sim/src/lib.rs", &source).len(), 1);
        assert_eq!(check(UNSAFE_EXEMPT_FILES[0], &source), []);
    }

    #[test]
    fn flags_unfinished_work() {
        for marker in UNFINISHED {
            assert_eq!(lines("src/a.rs", &format!("//! a\n{marker}\n")), [2], "{marker}");
        }
    }

    #[test]
    fn requires_crate_docs() {
        assert_eq!(lines("crates/x/src/lib.rs", "use a;\n"), [1]);
        assert_eq!(lines("crates/x/src/lib.rs", "//! Owns x.\n"), NO_LINES);
        assert_eq!(lines("crates/x/src/other.rs", "use a;\n"), NO_LINES);
    }

    #[test]
    fn flags_external_locations() {
        for location in &EXTERNAL_LOCATIONS[..5] {
            assert_eq!(lines("README.md", &format!("in {location}main")), [1], "{location}");
            assert_eq!(lines("README.md", &format!("in target{location}main")), NO_LINES, "{location}");
        }
        assert_eq!(lines("e2e/package-lock.json", "  \"resolved\": \"x\""), [1]);
    }

    #[test]
    fn flags_hash_maps_in_deterministic_crates() {
        let code = "use std::collections::HashMap;\n// not a HashMap\n";
        assert_eq!(lines("crates/sim/src/a.rs", code), [1]);
        assert_eq!(lines("crates/cli/src/a.rs", code), NO_LINES);
    }

    #[test]
    fn flags_has_selectors_that_restyle_any_descendant() {
        for selector in ["p, .a:has(> .b) > :not(.b)", ".a:not(:has(.b)) *"] {
            assert_eq!(lines("style/a.css", &format!("{selector} {{ order: 1; }}")), [1], "{selector}");
        }
        for selector in [".a:has(> .b) > .c:not(.b)", ".a > :has(~ .b), .b ~ *", ".a:has(.b) :is(p, .c)"] {
            assert_eq!(lines("style/a.css", &format!("{selector} {{ order: 1; }}")), NO_LINES, "{selector}");
        }
    }

    #[test]
    fn flags_colors_outside_tokens() {
        for color in ["color: #fff;", "fill=\"#0b62c4\"", "rgb(0 0 0)", "oklch(50% 0 0)", "#12345678"] {
            assert_eq!(lines("style/stage.css", color), [1], "{color}");
            assert_eq!(lines("style/tokens.css", color), NO_LINES, "{color}");
        }
        for other in [
            "#[cfg(test)]",
            "href=\"#s=\"",
            "#stage {",
            "&#123;",
            "// #fff",
            "#added-node",
            "{:#010x}",
            "r#\"a\"#",
        ] {
            assert_eq!(lines("src/a.rs", other), NO_LINES, "{other}");
        }
    }
}
