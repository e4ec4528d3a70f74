//! Splits a log file into executions, following ShiViz's conventions.

use std::rc::Rc;

use faultline_i18n::tr;

use crate::clocks::Clocks;
use crate::log::LogError;
use crate::pattern::{PRESETS, compile, detect_pattern};

/// A log file, which may record several executions of a system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogFile {
    /// The line pattern from the file's header, or else the preset that fits best.
    pub pattern: String,
    /// The executions in file order. Never empty.
    pub executions: Vec<Execution>,
}

/// One execution's part of a [`LogFile`]. Vector clocks start over in each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Execution {
    /// The label in the delimiter line. May be empty.
    pub name: String,
    /// The number of lines in the file before `text`.
    pub line_offset: u32,
    pub text: Rc<str>,
}

impl LogFile {
    /// Splits a file at lines such as `=== name ===`.
    ///
    /// As in a ShiViz upload, the first line may give the line pattern and the second a different delimiter.
    ///
    /// # Errors
    ///
    /// Fails if the header's delimiter isn't a valid regular expression.
    pub fn parse(text: &str) -> Result<LogFile, LogError> {
        let mut lines = (1u32..).zip(text.trim_start_matches('\u{feff}').lines()).peekable();
        let header = lines.next_if(|(_, line)| line.contains("(?<clock>"));
        let is_delimiter_pattern = |line: &str| line.contains("(?<trace>") || line.starts_with('^');
        let delimiter = lines.next_if(|(_, line)| is_delimiter_pattern(line) && header.is_some());
        let mut line_offset = delimiter.or(header).map_or(0, |(number, _)| number);
        let delimiter = delimiter.map(|(number, line)| {
            compile(line.trim()).map_err(|error| {
                LogError::at_line(number, tr!("The execution delimiter is invalid: {error}."))
            })
        });
        let delimiter = delimiter.transpose()?;
        let label = |line: &str| match &delimiter {
            Some(regex) => regex
                .captures(line)
                .map(|groups| groups.name("trace").map_or("", |name| name.as_str()).to_owned()),
            None => Some(line.trim().strip_prefix("=== ")?.strip_suffix(" ===")?.trim().to_owned()),
        };

        let mut executions = vec![];
        let (mut name, mut body) = (String::new(), String::new());
        for (number, line) in lines {
            let Some(next_name) = label(line) else {
                body.extend([line, "\n"]);
                continue;
            };
            executions.push(Execution { name, line_offset, text: std::mem::take(&mut body).into() });
            (name, line_offset) = (next_name, number);
        }
        let last = Execution { name, line_offset, text: body.into() };
        executions.retain(|execution| Clocks::any_in(&execution.text));
        if executions.is_empty() || Clocks::any_in(&last.text) {
            executions.push(last);
        }
        let pattern = header.map(|(_, line)| line.trim()).or_else(|| detect_pattern(&executions[0].text));
        Ok(LogFile { pattern: pattern.unwrap_or(PRESETS[0].1).to_owned(), executions })
    }
}
