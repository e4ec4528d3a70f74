//! Reads an exercise from its Markdown file.

use std::fmt;

use super::Exercise;

/// The maximum size of an exercise file, in bytes.
const MAX_BYTES: usize = 128 * 1_024;

/// An error in an exercise file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct ExerciseError {
    /// The 1-based line in the file, if known.
    pub line: Option<u32>,
    /// A description of the problem.
    pub message: String,
}

impl fmt::Display for ExerciseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.message),
            None => f.write_str(&self.message),
        }
    }
}

impl From<String> for ExerciseError {
    fn from(message: String) -> ExerciseError {
        ExerciseError { line: None, message }
    }
}

impl Exercise {
    /// Parses an exercise file. This doesn't run any JavaScript.
    ///
    /// # Errors
    ///
    /// Fails if the file is malformed, or refers to a workload, node or operation that doesn't exist.
    pub fn parse(file: &str) -> Result<Exercise, ExerciseError> {
        if file.len() > MAX_BYTES {
            return Err(format!("the file is {} bytes long; the limit is {MAX_BYTES}", file.len()).into());
        }
        let file = faultline_model::text::normalize(file);
        let (front_matter, body) =
            file.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n")).ok_or(ExerciseError {
                line: Some(1),
                message: "expected YAML front matter between two `---` lines".to_owned(),
            })?;
        let mut exercise = parse_front_matter(front_matter)?;
        let mut text = String::new();
        for (heading, section) in sections(body) {
            let code =
                || code_block(&section).ok_or_else(|| format!("expected a code block under `## {heading}`"));
            match heading.to_ascii_lowercase().as_str() {
                "starter code" => exercise.starter = code()?,
                "invariant" => exercise.invariant = Some(code()?),
                "hints" => exercise.hints = list_items(&section),
                "" => text.push_str(&section),
                _ => text.push_str(&format!("## {heading}\n{section}")),
            }
        }
        let (goal, details) = text.trim().split_once("\n\n").unwrap_or((text.trim(), ""));
        (exercise.goal, exercise.text) = (goal.replace('\n', " "), details.trim().to_owned());
        if exercise.goal.is_empty() {
            return Err("expected a paragraph that states the task after the front matter".to_owned().into());
        }
        if exercise.starter.is_empty() {
            return Err("expected a `## Starter code` heading with a code block".to_owned().into());
        }
        crate::judge::plan::compile(&exercise)?;
        Ok(exercise)
    }
}

fn parse_front_matter(yaml: &str) -> Result<Exercise, ExerciseError> {
    // Aliases of aliases grow exponentially, and the default limit allows seconds of that.
    let alias_limits = serde_saphyr::alias_limits! { max_total_replayed_events: 5_000 };
    let options = serde_saphyr::options! { with_snippet: false, alias_limits: alias_limits };
    serde_saphyr::from_str_with_options(&format!("{yaml}\n"), options).map_err(|error| {
        // The parser counts lines from the start of the front matter, which is the file's second line.
        let line = error.location().and_then(|location| u32::try_from(location.line() + 1).ok());
        let text = error.without_snippet().to_string();
        let text = text.lines().next().unwrap_or_default().trim_start_matches("error: ");
        let message = text.rsplit_once(" at line ").map_or(text, |(message, _)| message);
        ExerciseError { line, message: message.to_owned() }
    })
}

/// Splits Markdown at its second-level headings. The first section's heading is empty.
fn sections(body: &str) -> Vec<(&str, String)> {
    let mut sections = vec![];
    let (mut current, mut is_in_code) = (("", String::new()), false);
    for line in body.split_inclusive('\n') {
        is_in_code ^= line.starts_with("```");
        match line.strip_prefix("## ").filter(|_| !is_in_code) {
            Some(heading) => sections.push(std::mem::replace(&mut current, (heading.trim(), String::new()))),
            None => current.1.push_str(line),
        }
    }
    sections.push(current);
    sections
}

/// Returns the contents of the first fenced code block.
fn code_block(section: &str) -> Option<String> {
    let (_, fenced) = section.split_once("```")?;
    let (_language, code) = fenced.split_once('\n')?;
    Some(code[..=code.find("\n```")?].to_owned())
}

/// Returns the items of a numbered or bulleted list, without their markers and indentation.
fn list_items(section: &str) -> Vec<String> {
    let mut items: Vec<String> = vec![];
    let mut indent = 0;
    for line in section.lines() {
        let numbered = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        if let Some(first_line) = numbered.map(|(_, rest)| rest).or_else(|| line.strip_prefix("- ")) {
            indent = line.len() - first_line.len();
            items.push(first_line.to_owned());
        } else if let Some(item) = items.last_mut() {
            let spaces = line.len() - line.trim_start_matches(' ').len();
            item.extend(["\n", &line[spaces.min(indent)..]]);
        }
    }
    items.iter().map(|item| item.trim().to_owned()).collect()
}
