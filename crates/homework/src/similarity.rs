//! Finds JavaScript that is the same apart from comments, spacing, names, aliases and the order of its functions.
//!
//! Code is compared by its k-grams of normalized tokens, as in Schleimer, Wilkerson and Aiken, "Winnowing: Local
//! Algorithms for Document Fingerprinting" (2003). Solutions are short enough to keep every k-gram.

use crate::stable_hash;

/// The number of tokens in a k-gram, which is about one statement.
const GRAM_TOKENS: usize = 12;
/// The fewest shared k-grams in a match. Solutions of a few lines are alike without anyone copying.
const MIN_SHARED: usize = 50;
/// The fewest k-grams in a match between solutions that are identical, down to their names and literals.
const MIN_IDENTICAL: usize = 30;
/// The lowest share of the shorter solution that makes a match.
const MIN_PERCENT: usize = 70;
/// The number of tokens after which the rest of a file is ignored, which bounds the time of a comparison.
const MAX_TOKENS: usize = 50_000;

/// The words that can't be renamed: keywords, the standard library and the lab's API.
const FIXED_WORDS: &str = "break case catch class continue default delete do else false for function if in new null \
    of return switch this throw true try typeof undefined while Array Map Math Object Set add entries every filter \
    find forEach from get has includes keys length map max min push reduce set shift size slice some sort values \
    clearTimer disk emit neighbors nodeIds now peers persist random reply send setTimer state";
/// The tokens that are a matter of style.
const IGNORED: [&str; 9] = [";", ",", "{", "}", "const", "export", "let", "var", "="];
const QUOTES: [char; 3] = ['\'', '"', '`'];

/// The part of a solution that its author wrote, in a form that can be compared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CodeFingerprint {
    /// The sorted hashes of the k-grams.
    grams: Vec<u64>,
    /// The hash of the whole code, apart from comments and style.
    verbatim: u64,
}

impl CodeFingerprint {
    /// Creates the fingerprint of `code`, without anything that is also in `starter`.
    pub(crate) fn new(code: &str, starter: &str) -> CodeFingerprint {
        let lexemes = lexemes(code);
        let (mut own, given) = (grams(&lexemes), grams(&self::lexemes(starter)));
        own.retain(|gram| given.binary_search(gram).is_err());
        CodeFingerprint {
            grams: own,
            verbatim: stable_hash(lexemes.into_iter().filter(|it| !IGNORED.contains(it))),
        }
    }

    /// Returns the percentage of the shorter solution that is in the other, if it's high enough to report. Padding a
    /// copy with unused code doesn't lower it.
    pub(crate) fn matches(&self, other: &CodeFingerprint) -> Option<usize> {
        let mut pair = [&self.grams, &other.grams];
        pair.sort_by_key(|grams| grams.len());
        let [shorter, longer] = pair;
        let shared = shorter.iter().filter(|gram| longer.binary_search(gram).is_ok()).count();
        let percent = (100 * shared).checked_div(shorter.len())?;
        let min_shared = if self.verbatim == other.verbatim { MIN_IDENTICAL } else { MIN_SHARED };
        (shared >= min_shared && percent >= MIN_PERCENT).then_some(percent)
    }
}

fn grams(lexemes: &[&str]) -> Vec<u64> {
    let tokens = tokens(lexemes);
    // No k-gram spans two functions, so their order doesn't matter.
    let functions = tokens.split(|token| *token == "function");
    let windows = functions.flat_map(|function| function.windows(GRAM_TOKENS));
    let mut grams: Vec<u64> = windows.map(|window| stable_hash(window.iter().copied())).collect();
    grams.sort_unstable();
    grams.dedup();
    grams
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

/// Splits code into words, strings and single punctuation marks, without comments.
pub(crate) fn lexemes(mut code: &str) -> Vec<&str> {
    let mut lexemes = vec![];
    while let Some(first) = code.chars().next().filter(|_| lexemes.len() < MAX_TOKENS) {
        let (length, is_kept) = if code.starts_with("//") {
            (code.find('\n').unwrap_or(code.len()), false)
        } else if let Some(comment) = code.strip_prefix("/*") {
            (comment.find("*/").map_or(code.len(), |end| end + 4), false)
        } else if QUOTES.contains(&first) {
            (string_length(code, first), true)
        } else if is_word(first) {
            (code.find(|c| !is_word(c)).unwrap_or(code.len()), true)
        } else {
            (first.len_utf8(), !first.is_whitespace())
        };
        lexemes.extend(is_kept.then(|| &code[..length]));
        code = &code[length..];
    }
    lexemes
}

/// Normalizes lexemes. Every name, number and string becomes `x`, and whatever can be rewritten without understanding
/// the code is dropped.
fn tokens<'a>(mut lexemes: &[&'a str]) -> Vec<&'a str> {
    let fixed_words: Vec<&str> = FIXED_WORDS.split(' ').collect();
    let mut tokens = vec![];
    while let Some(&first) = lexemes.first() {
        if let Some(rest) = skip_alias(lexemes) {
            lexemes = rest;
            continue;
        }
        if !IGNORED.contains(&first) {
            let is_free = first.starts_with(is_word) && !fixed_words.contains(&first);
            tokens.push(if is_free || first.starts_with(QUOTES) { "x" } else { first });
        }
        lexemes = match lexemes {
            ["length" | "size", ">", "0", rest @ ..]
            | ["length" | "size", "!", "=", "=", "0", rest @ ..]
            | ["length" | "size", "!", "=", "0", rest @ ..] => rest,
            _ => &lexemes[1..],
        };
    }
    tokens
}

/// Skips a declaration that only gives a value another name, such as `const { a } = b.c` or `const a = b.c.a`. Returns
/// `None` if `lexemes` doesn't start with one.
fn skip_alias<'l, 'a>(lexemes: &'l [&'a str]) -> Option<&'l [&'a str]> {
    let is_name = |it: &str| it.starts_with(|c: char| is_word(c) && !c.is_ascii_digit()) && it != "new";
    let after_pattern = match lexemes {
        ["const" | "let" | "var", "{", rest @ ..] => {
            let length = rest.iter().take_while(|it| is_name(it) || matches!(**it, "," | ":")).count();
            rest[length..].strip_prefix(&["}"])?
        }
        ["const" | "let" | "var", _, rest @ ..] => rest,
        _ => return None,
    };
    let (root, mut rest) = after_pattern.strip_prefix(&["="])?.split_first()?;
    while let [".", _, tail @ ..] = rest {
        rest = tail;
    }
    let is_end = rest.first().is_none_or(|next| is_name(next) || matches!(*next, ";" | "}"));
    (is_name(root) && is_end).then_some(rest)
}

/// Returns the length in bytes of the string literal that `code` starts with. A quote in a regular expression looks
/// like an unterminated string, which ends with its line.
fn string_length(code: &str, quote: char) -> usize {
    let mut is_escaped = false;
    for (index, c) in code.char_indices().skip(1) {
        if !is_escaped && (c == quote || c == '\n' && quote != '`') {
            return index + 1;
        }
        is_escaped = !is_escaped && c == '\\';
    }
    code.len()
}

#[cfg(test)]
mod tests {
    use faultline_lab::exercise::{BUILTINS, builtin};

    use super::*;

    fn normalized(code: &str) -> Vec<&str> {
        tokens(&lexemes(code))
    }

    #[test]
    fn comments_spacing_and_names_are_ignored() {
        let plain = normalized("const a = b.get('c') + 1");
        assert_eq!(plain, ["x", "x", ".", "get", "(", "x", ")", "+", "x"]);
        assert_eq!(normalized("let año=/* it's */ $b\n  .get(\"\\\"//\")+20; // é"), plain);
    }

    #[test]
    fn rewriting_aliases_does_not_hide_a_copy() {
        let builtin = builtin("exactly-once").unwrap();
        let edits = [
            ("const { charged } = node.state", "const charged = node.state.charged"),
            ("const { waiting } = node.state", "const waiting = node.state.waiting;"),
            ("length > 0", "length"),
        ];
        let copy = edits.iter().fold(builtin.solution.to_owned(), |code, (from, to)| {
            assert!(code.contains(from), "{from}");
            code.replace(from, to)
        });
        let starter = builtin.exercise().starter;
        let [copy, reference] = [&copy, builtin.solution].map(|code| CodeFingerprint::new(code, &starter));
        assert_eq!(copy.matches(&reference), Some(100));
    }

    #[test]
    fn a_short_solution_matches_only_an_exact_copy() {
        let starter = builtin("exactly-once").unwrap().exercise().starter;
        let emit = "node.emit({ type: 'charge', order })";
        let partial = starter
            .replace("waiting: []", "waiting: [], done: {}")
            .replace(emit, &format!("if (!node.state.done[order]) {emit}\nnode.state.done[order] = true"));
        let compare = |other: &str| {
            CodeFingerprint::new(&partial, &starter).matches(&CodeFingerprint::new(other, &starter))
        };
        assert_eq!(compare(&format!("// Mine.\n{partial};")), Some(100));
        assert_eq!(compare(&partial.replace("done", "seen")), None);
    }

    #[test]
    fn independent_solutions_do_not_match() {
        let mut count = 0;
        for builtin in BUILTINS {
            let (root, starter) = (env!("CARGO_MANIFEST_DIR"), builtin.exercise().starter);
            let folder = format!("{root}/../../content/exercises/{:02}-{}", builtin.number, builtin.slug);
            let mut seen: Vec<CodeFingerprint> = vec![];
            for file in std::fs::read_dir(folder).unwrap().flatten() {
                // The no-op variant is the reference solution with a few lines added.
                let name = file.file_name().into_string().unwrap();
                if name.ends_with(".js") && name != "solution-no-op.js" {
                    let own = CodeFingerprint::new(&std::fs::read_to_string(file.path()).unwrap(), &starter);
                    assert!(seen.iter().all(|other| other.matches(&own).is_none()), "{:?}", file.path());
                    count += seen.len();
                    seen.push(own);
                }
            }
        }
        assert!(count >= 10, "only {count} pairs");
    }
}
