//! The course search: matches a query against a lesson's title, hook, chapter and search terms.

use faultline_i18n::translate;

use super::{Chapter, LessonEntry};

/// A search query. A lesson matches if every word of the query begins one of the lesson's words, in English or
/// in the active language. Case, accents, punctuation and plural endings are ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    stems: Vec<String>,
}

impl Query {
    /// Parses the text of a search box.
    pub fn new(text: &str) -> Query {
        Query { stems: words(text).iter().map(|word| stem(word).to_owned()).collect() }
    }

    /// Returns `true` if the query has no words, in which case it matches every lesson.
    pub fn is_empty(&self) -> bool {
        self.stems.is_empty()
    }

    /// Returns `true` if `lesson` matches.
    pub fn matches(&self, chapter: &Chapter, lesson: &LessonEntry) -> bool {
        let mut texts = vec![lesson.title, lesson.hook, lesson.slug, chapter.title];
        texts.extend(lesson.search_terms());
        self.is_found_in(&texts)
    }

    /// Returns the search term that explains a match, unless the title and hook already do.
    pub fn matching_term(&self, lesson: &LessonEntry) -> Option<&'static str> {
        if self.is_found_in(&[lesson.title, lesson.hook]) {
            return None;
        }
        lesson.search_terms().find(|term| self.is_found_in(&[term]))
    }

    /// Returns `true` if the words of `texts` match.
    pub fn is_found_in(&self, texts: &[&str]) -> bool {
        let words: Vec<String> =
            texts.iter().flat_map(|text| [words(text), words(translate(text))]).flatten().collect();
        self.stems.iter().all(|stem| words.iter().any(|word| word.starts_with(stem.as_str())))
    }
}

/// Splits `text` into lowercase words without accents.
fn words(text: &str) -> Vec<String> {
    const COMBINING_ACCENTS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{36f}';
    let folded: String = text.chars().filter(|c| !COMBINING_ACCENTS.contains(c)).map(fold_letter).collect();
    folded.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// Maps a Latin-1 letter to its lowercase base letter.
pub fn fold_letter(c: char) -> char {
    match c {
        'À'..='Å' | 'à'..='å' => 'a',
        'Ç' | 'ç' => 'c',
        'È'..='Ë' | 'è'..='ë' => 'e',
        'Ì'..='Ï' | 'ì'..='ï' => 'i',
        'Ñ' | 'ñ' => 'n',
        'Ò'..='Ö' | 'ò'..='ö' => 'o',
        'Ù'..='Ü' | 'ù'..='ü' => 'u',
        _ => c.to_ascii_lowercase(),
    }
}

/// Removes the ending by which singular and plural differ, so that "retry" and "retries" find each other.
fn stem(word: &str) -> &str {
    /// Shorter stems would match unrelated words: "dns" must not become "dn".
    const MIN_STEM_BYTES: usize = 4;
    let stems = ["ies", "es", "s", "y"].into_iter().filter_map(|ending| word.strip_suffix(ending));
    stems.into_iter().find(|stem| stem.len() >= MIN_STEM_BYTES).unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use super::super::parse_outline;
    use super::*;

    const OUTLINE: &str = "4 Load and latency\n\
        caches 5 5 Caching | The thundering herd | Redis;request coalescing\n\
        backoff 5 5 Retries | Making an outage worse | jitter;DNS\n\
        5 Replicación\n\
        quorums 5 5 Quórums | Por qué R + W > N\n\
        streams 9 6 Kafka | Logs, offsets and exactly-once\n";

    fn search(text: &str) -> Vec<&'static str> {
        let (query, mut slugs) = (Query::new(text), vec![]);
        for chapter in parse_outline(OUTLINE) {
            let matches = chapter.lessons.iter().filter(|lesson| query.matches(&chapter, lesson));
            slugs.extend(matches.map(|lesson| lesson.slug));
        }
        slugs
    }

    #[test]
    fn searches_titles_hooks_chapters_and_terms() {
        assert_eq!(search("cach"), ["caches"]);
        assert_eq!(search("herd"), ["caches"]);
        assert_eq!(search("latency"), ["caches", "backoff"]);
        assert_eq!(search("redis"), ["caches"]);
        assert_eq!(search("exactly once"), ["streams"]);
    }

    #[test]
    fn every_word_must_begin_a_word() {
        assert_eq!(search("latency jitter"), ["backoff"]);
        assert_eq!(search("redis jitter"), [""; 0]);
        assert_eq!(search("aching"), [""; 0]);
        assert!(Query::new(" ?! ").is_empty());
    }

    #[test]
    fn ignores_case_accents_and_plurals() {
        for text in ["QUORUM", "quórums", "QUÓRUM", "quo\u{301}rum", "por que"] {
            assert_eq!(search(text), ["quorums"], "{text}");
        }
        assert_eq!(search("retry"), ["backoff"]);
        assert_eq!(search("herds"), ["caches"]);
    }

    #[test]
    fn explains_matches_that_the_card_does_not_show() {
        let caching = &parse_outline(OUTLINE)[0].lessons[0];
        assert_eq!(Query::new("coalesc").matching_term(caching), Some("request coalescing"));
        assert_eq!(Query::new("herd").matching_term(caching), None);
    }
}
