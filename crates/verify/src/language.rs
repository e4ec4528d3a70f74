//! Checks a lesson's text for raw program values, sentence length and an accurate duration.

use faultline_course::Lesson;
use faultline_player::rehearsal::Rehearsal;

use super::{LessonCheck, Report};
use crate::transcript::{Line, LineKind, Transcript};

/// The maximum average sentence length, in words.
const MAX_MEAN_SENTENCE_WORDS: f64 = 20.0;

/// Checks the transcript of a puzzle, or of a lesson that has a summary.
pub(super) fn check_language(lesson: &Lesson, rehearsals: &[Rehearsal], report: &mut Report) {
    if !lesson.has_house_style() {
        return;
    }
    let transcript = Transcript::new(lesson, rehearsals);
    let titles = lesson.steps.iter().map(|step| step.title.as_str()).chain(["the end"]);
    for (index, title) in titles.enumerate() {
        let lines = transcript.lines.iter().filter(|line| line.step == index + 1 && line.kind.is_plain());
        let subject = format!("step {} ({title})", index + 1);
        report.record(LessonCheck::LanguageIsPlain, &subject, check_plain(lines));
    }
    report.record(LessonCheck::LanguageIsPlain, "the feedback", check_feedback(lesson, &transcript));
    if lesson.puzzle.is_some() {
        return;
    }
    let lines = transcript.extras.iter().filter(|line| line.kind.is_plain());
    report.record(LessonCheck::LanguageIsPlain, "the quiz", check_plain(lines));
    super::terms::check_terms(lesson, &transcript, report);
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

/// Openings that stutter after the player's verdict on an answer, such as "Not quite."
const ANSWER_ECHOES: &[&str] = &["Not quite", "Not right", "Not yet."];
/// Openings that stutter after its verdict on a repair, such as "Your attack still works."
const REPAIR_ECHOES: &[&str] =
    &["That works", "That stops", "Your attack", "Another attack", "Fixed.", "But "];

/// Checks that no feedback repeats the verdict that the player puts in front of it.
fn check_feedback(lesson: &Lesson, transcript: &Transcript) -> Result<String, String> {
    for line in transcript.lines.iter().chain(&transcript.extras) {
        if matches!(line.kind, LineKind::Feedback | LineKind::MistakeFeedback) {
            check_opening(&line.text, ANSWER_ECHOES)?;
        }
    }
    for dial in lesson.steps.iter().filter_map(|step| step.dial.as_ref()) {
        for (index, repair) in dial.repairs.iter().flat_map(|repairs| &repairs.options).enumerate() {
            check_opening(dial.feedback_for(index).unwrap_or(&repair.why), REPAIR_ECHOES)?;
        }
    }
    Ok("no verdict is repeated".to_owned())
}

fn check_opening(text: &str, echoes: &[&str]) -> Result<(), String> {
    match echoes.iter().find(|echo| text.starts_with(**echo)) {
        Some(_) => Err(format!("“{text}” follows the player’s own verdict; start with the reason")),
        None => Ok(()),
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
const SIMULATOR_PHRASES: [&str; 3] = ["dropped by hand", "expected:", "found:"];

/// Describes the first raw program value in `text`, if any. Text in backticks is meant to be code.
fn find_code_like(text: &str) -> Option<String> {
    let text = text.split('`').step_by(2).collect::<Vec<_>>().join(" ");
    if let Some(symbol) = text.chars().find(|c| "[]{}_|".contains(*c)) {
        return Some(format!("the character {symbol}"));
    }
    let lower = text.to_lowercase();
    if let Some(phrase) = SIMULATOR_PHRASES.into_iter().find(|phrase| lower.contains(phrase)) {
        return Some(format!("the phrase “{phrase}”"));
    }
    let words = text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    words.into_iter().find(|word| is_code_like(word)).map(|word| format!("the word {word}"))
}

/// Returns `true` if `word` looks like `votedFor`, `received.len`, `Some(1`, `m17` or `150ms`.
fn is_code_like(word: &str) -> bool {
    let chars: Vec<char> = word.chars().collect();
    // Message names such as AppendEntries are standard terms, and so are gRPC and macOS.
    let is_camel_case = word.starts_with(char::is_lowercase)
        && chars.windows(4).any(|four| {
            four.iter().map(|c| c.is_lowercase()).eq([true, true, false, true]) && four[2].is_uppercase()
        });
    let is_path_or_call = chars.windows(4).any(|four| {
        four[..2].iter().all(|c| c.is_alphabetic()) && matches!(four[2], '.' | '(') && four[3].is_alphabetic()
    });
    let is_number = |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_digit() || c == '.');
    let is_message_id = word.strip_prefix('m').is_some_and(is_number);
    // "3s" is code-like, but "1990s" is ordinary English.
    let has_unit_suffix = ["ms", "us", "µs", "s"].into_iter().any(|unit| {
        word.strip_suffix(unit).is_some_and(|number| is_number(number) && (unit, number.len()) != ("s", 4))
    });
    is_camel_case || is_path_or_call || is_message_id || has_unit_suffix
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_feedback_that_repeats_the_verdict() {
        assert!(check_opening("Not yet. That breaks later.", ANSWER_ECHOES).is_err());
        assert!(check_opening("That works, but one crash stops it.", REPAIR_ECHOES).is_err());
        assert!(check_opening("One crash stops every read.", REPAIR_ECHOES).is_ok());
    }

    #[test]
    fn distinguishes_code_from_prose() {
        for code in [
            "log [1 2]",
            "votedFor is S2",
            "B.received.len is 2",
            "Bo lacks m2.",
            "after 150ms",
            "in 3s",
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
            "S1 sends AppendEntries over gRPC (twice).",
            "Set 1–0 #7",
            "Accept 1 · pink",
            "R + W > N, 3f + 1, p99 and 1/(1 − ρ)",
            "Set `min.insync.replicas=2`.",
        ] {
            assert_eq!(find_code_like(prose), None, "{prose}");
        }
    }
}
