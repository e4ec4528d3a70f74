//! Finds JavaScript that is the same apart from comments, spacing, names and the order of its functions.
//!
//! Code is compared by its k-grams of normalized tokens, as in Schleimer, Wilkerson and Aiken, "Winnowing: Local
//! Algorithms for Document Fingerprinting" (2003). Solutions are short enough to keep every k-gram.

use crate::stable_hash;

/// The number of tokens in a k-gram, which is about one statement.
const GRAM_TOKENS: usize = 12;
/// The fewest shared k-grams in a match. Solutions of a few lines are alike without anyone copying.
const MIN_SHARED: usize = 50;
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

/// The part of a solution that its author wrote, in a form that can be compared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fingerprint {
    /// The sorted hashes of the k-grams.
    grams: Vec<u64>,
}

impl Fingerprint {
    /// Creates the fingerprint of `code`, without anything that is also in `starter`.
    pub(crate) fn new(code: &str, starter: &str) -> Fingerprint {
        let (mut own, given) = (grams(code), grams(starter));
        own.retain(|gram| given.binary_search(gram).is_err());
        Fingerprint { grams: own }
    }

    /// Returns the percentage of the shorter solution that is in the other, if it's high enough to report. Padding a
    /// copy with unused code doesn't lower it.
    pub(crate) fn matches(&self, other: &Fingerprint) -> Option<usize> {
        let mut pair = [&self.grams, &other.grams];
        pair.sort_by_key(|grams| grams.len());
        let [shorter, longer] = pair;
        let shared = shorter.iter().filter(|gram| longer.binary_search(gram).is_ok()).count();
        let percent = (100 * shared).checked_div(shorter.len())?;
        (shared >= MIN_SHARED && percent >= MIN_PERCENT).then_some(percent)
    }
}

fn grams(code: &str) -> Vec<u64> {
    let tokens = tokens(code);
    // No k-gram spans two functions, so their order doesn't matter.
    let functions = tokens.split(|token| *token == "function");
    let windows = functions.flat_map(|function| function.windows(GRAM_TOKENS));
    let mut grams: Vec<u64> = windows.map(|window| stable_hash(window.iter().copied())).collect();
    grams.sort_unstable();
    grams.dedup();
    grams
}

/// Splits code into tokens, in which every name, number and string becomes `x`.
fn tokens(mut code: &str) -> Vec<&str> {
    let fixed_words: Vec<&str> = FIXED_WORDS.split(' ').collect();
    let is_word = |c: char| c.is_alphanumeric() || c == '_' || c == '$';
    let mut tokens = vec![];
    while let Some(first) = code.chars().next().filter(|_| tokens.len() < MAX_TOKENS) {
        let (length, token) = if code.starts_with("//") {
            (code.find('\n').unwrap_or(code.len()), None)
        } else if let Some(comment) = code.strip_prefix("/*") {
            (comment.find("*/").map_or(code.len(), |end| end + 4), None)
        } else if matches!(first, '\'' | '"' | '`') {
            (string_length(code, first), Some("x"))
        } else if is_word(first) {
            let word = &code[..code.find(|c| !is_word(c)).unwrap_or(code.len())];
            (
                word.len(),
                Some(if fixed_words.contains(&word) || IGNORED.contains(&word) { word } else { "x" }),
            )
        } else {
            (first.len_utf8(), (!first.is_whitespace()).then(|| &code[..first.len_utf8()]))
        };
        tokens.extend(token.filter(|token| !IGNORED.contains(token)));
        code = &code[length..];
    }
    tokens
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
    use super::*;

    #[test]
    fn comments_spacing_and_names_are_ignored() {
        let plain = tokens("const a = b.get('c') + 1");
        assert_eq!(plain, ["x", "x", ".", "get", "(", "x", ")", "+", "x"]);
        assert_eq!(tokens("let año=/* it's */ $b\n  .get(\"\\\"//\")+20; // é"), plain);
    }
}
