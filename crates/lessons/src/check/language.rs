//! Checks the text of a story (see [`Lesson::is_story`]) for plain language, terms that are introduced before
//! they are used, and an accurate duration.

use std::cmp::Ordering;

use super::{LessonCheck, Report};
use crate::glossary::{Entry, entries};
use crate::lesson::Lesson;
use crate::prose::{Block, Inline, TermTarget};
use crate::transcript::{Line, LineKind, Transcript, transcribe};

/// The maximum average sentence length, in words.
const MAX_MEAN_SENTENCE_WORDS: f64 = 15.0;

/// Checks the transcript of a story. Does nothing for other lessons.
pub(super) fn check_language(lesson: &Lesson, report: &mut Report) {
    if !lesson.is_story() {
        return;
    }
    let transcript = match transcribe(lesson) {
        Ok(transcript) => transcript,
        Err(error) => {
            return report.record(LessonCheck::LanguageIsPlain, "the lesson", Err(error.to_string()));
        }
    };
    let titles = lesson.main_steps().iter().map(|step| step.title.as_str()).chain(["the end"]);
    for (index, title) in titles.enumerate() {
        let lines =
            transcript.lines.iter().filter(|line| line.step == index + 1 && line.kind != LineKind::Run);
        let subject = format!("step {} ({title})", index + 1);
        report.record(LessonCheck::LanguageIsPlain, &subject, check_plain(lines));
    }
    for entry in entries() {
        let result = match entry.lesson.cmp(&lesson.id) {
            Ordering::Less => continue,
            Ordering::Equal => check_introduced(lesson, entry),
            Ordering::Greater => check_unused(&transcript, entry),
        };
        report.record(LessonCheck::TermsAreIntroduced, &entry.term, result);
    }
    report.record(LessonCheck::SizesAreWithinLimits, "the sentences", check_sentence_length(&transcript));
    report.record(LessonCheck::SizesAreWithinLimits, "the time", check_duration(&transcript, lesson.minutes));
}

fn check_plain<'r>(lines: impl Iterator<Item = &'r Line>) -> Result<String, String> {
    let (mut count, mut problems) = (0, vec![]);
    for line in lines {
        count += 1;
        let problem = find_code_like(&line.text).map(|reason| format!("“{}” contains {reason}", line.text));
        problems.extend(problem.filter(|problem| !problems.contains(problem)));
    }
    if problems.is_empty() {
        Ok(format!("{count} lines of plain language"))
    } else {
        Err(problems.join("; "))
    }
}

/// Checks that the lesson that introduces a term links it to its definition.
fn check_introduced(lesson: &Lesson, entry: &Entry) -> Result<String, String> {
    let has_link = |text: &[Block]| {
        let lines = text.iter().flat_map(|block| match block {
            Block::Paragraph(line) => std::slice::from_ref(line),
            Block::List(items) => items.as_slice(),
        });
        let is_link = |inline: &Inline| matches!(inline, Inline::Term { target: TermTarget::Word(tooltip), .. } if tooltip.ends_with(&entry.definition));
        lines.flatten().any(is_link)
    };
    if lesson.main_steps().iter().any(|step| has_link(&step.prose) || has_link(&step.explanation)) {
        Ok("introduced here".to_owned())
    } else {
        Err(format!(
            "according to words.txt, {} introduces this term; mark it as [{}](word:{})",
            lesson.id,
            entry.term,
            entry.term.replace(' ', "-")
        ))
    }
}

fn check_unused(transcript: &Transcript, entry: &Entry) -> Result<String, String> {
    let is_visible = |line: &&Line| line.kind != LineKind::Run;
    match transcript.lines.iter().filter(is_visible).find(|line| entry.occurs_in(&line.text)) {
        None => Ok(format!("not used before {}", entry.lesson)),
        Some(line) => {
            Err(format!("“{}” uses a term that isn't introduced until {}", line.text, entry.lesson))
        }
    }
}

fn check_sentence_length(transcript: &Transcript) -> Result<String, String> {
    let (mut word_count, mut sentence_count) = (0, 0);
    for line in transcript.lines.iter().filter(|line| line.kind.is_prose()) {
        let tokens: Vec<&str> = line.text.split_whitespace().collect();
        let ends_sentence =
            |word: &&&str| word.trim_end_matches(['”', '’', '"']).ends_with(['.', '!', '?', '…']);
        let is_terminated = tokens.last().is_some_and(|word| ends_sentence(&word));
        word_count += tokens.len();
        sentence_count += tokens.iter().filter(ends_sentence).count() + usize::from(!is_terminated);
    }
    let average = word_count as f64 / f64::from(sentence_count.max(1) as u32);
    let summary = format!("{average:.1} words per sentence");
    if average <= MAX_MEAN_SENTENCE_WORDS {
        Ok(summary)
    } else {
        Err(format!("{summary}; the limit is {MAX_MEAN_SENTENCE_WORDS}"))
    }
}

fn check_duration(transcript: &Transcript, stated_minutes: u8) -> Result<String, String> {
    let summary = format!("takes {:.1} minutes", transcript.minutes);
    if (transcript.minutes.round() - f64::from(stated_minutes)).abs() <= 1.0 {
        Ok(summary)
    } else {
        Err(format!("{summary}, but `minutes` is {stated_minutes}"))
    }
}

/// Phrases typical of simulator output.
const SIMULATOR_PHRASES: [&str; 4] = ["timer fires", "dropped by hand", "expected:", "found:"];

/// Describes the first code-like element in `text`, if any.
fn find_code_like(text: &str) -> Option<String> {
    if let Some(symbol) = text.chars().find(|c| "()[]{}<>=_|`µμ".contains(*c)) {
        return Some(format!("the character {symbol}"));
    }
    let lower = text.to_lowercase();
    if let Some(phrase) = SIMULATOR_PHRASES.into_iter().find(|phrase| lower.contains(phrase)) {
        return Some(format!("the phrase “{phrase}”"));
    }
    let words = text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    words.into_iter().find(|word| is_code_like(word)).map(|word| format!("the word {word}"))
}

/// Returns `true` if `word` looks like `votedFor`, `received.len`, `m17` or `150ms`.
fn is_code_like(word: &str) -> bool {
    let chars: Vec<char> = word.chars().collect();
    let is_camel_case = chars.windows(2).any(|pair| pair[0].is_lowercase() && pair[1].is_uppercase());
    let is_path = chars
        .windows(3)
        .any(|window| window[1] == '.' && window[0].is_alphabetic() && window[2].is_alphabetic());
    let all_digits = |chars: &[char]| !chars.is_empty() && chars.iter().all(char::is_ascii_digit);
    let is_id = chars.first().is_some_and(char::is_ascii_lowercase) && all_digits(&chars[1..]);
    let number = word.trim_end_matches(|c: char| c.is_ascii_lowercase());
    let unit = &word[number.len()..];
    // "3s" is code-like, but "1990s" and "2nd" are ordinary English.
    let is_english_suffix = ["", "st", "nd", "rd", "th"].contains(&unit) || unit == "s" && number.len() == 4;
    let has_unit_suffix = number.ends_with(|c: char| c.is_ascii_digit()) && !is_english_suffix;
    is_camel_case || is_path || is_id || has_unit_suffix
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinguishes_code_from_prose() {
        for code in [
            "log [1 2]",
            "write x=1",
            "votedFor is S2",
            "B.received.len is 2",
            "Bo lacks m2.",
            "after 150ms",
            "in 3s",
            "1.2 µs",
            "The timer fires.",
            "m4 is dropped by hand",
            "Expected: one leader. Found: two.",
            "Version(value red)",
            "two_leaders",
        ] {
            assert!(find_code_like(code).is_some(), "{code}");
        }
        for prose in [
            "1 and 3. Where is 2?",
            "“12:00:15 beats 12:00:11.”",
            "S1 still has more than half.",
            "150 ms, or 0.4 s later",
            "It was the 2nd of the 1990s.",
            "As you expected, Bo found it.",
            "The clock is 5 seconds fast: +5 s",
            "Two-phase commit, 2PC",
        ] {
            assert_eq!(find_code_like(prose), None, "{prose}");
        }
    }
}
