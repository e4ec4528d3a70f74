//! `faultline test`: tests a program that speaks Maelstrom's protocol.

use std::io::{IsTerminal, Write};
use std::time::Duration;

use faultline_maelstrom::workload::Verdict;
use faultline_maelstrom::{Cleanup, Options, Progress};
use miette::{Result, miette};

use crate::outcome::{Outcome, print, print_json};

/// Runs the test `--test-count` times or until one doesn't pass. With `--json`, only the last report is printed.
pub fn run(options: &Options, json: bool) -> Result<Outcome> {
    let cleanup = Cleanup::install().map_err(|error| miette!("{error}"))?;
    for number in 1..=options.test_count {
        let mut display = ProgressDisplay::new(options);
        let report =
            faultline_maelstrom::run(options, &cleanup, &mut |time, progress| display.show(time, progress));
        display.write("");
        let report = report.map_err(|error| miette!("{error}"))?;
        let verdict = report.assessment.verdict;
        if !json {
            print(&format!("\n{report}"));
        } else if verdict != Verdict::Valid || number == options.test_count {
            print_json(&report.to_json())?;
        }
        match verdict {
            Verdict::Valid => {}
            Verdict::Invalid => return Ok(Outcome::Fail),
            Verdict::Unknown => return Err(miette!("no verdict: {}", report.assessment.summary)),
        }
    }
    Ok(Outcome::Pass)
}

/// Prints progress on stderr.
struct ProgressDisplay {
    /// Whether the operation count is redrawn in place, which needs a terminal with nothing else printing to it.
    redraws: bool,
    last_count: Duration,
    /// The width of the unfinished line on the terminal.
    width: usize,
}

impl ProgressDisplay {
    fn new(options: &Options) -> ProgressDisplay {
        let output = &options.output;
        let is_logging = output.log_stderr || output.log_net_send || output.log_net_recv;
        ProgressDisplay {
            redraws: std::io::stderr().is_terminal() && !is_logging,
            last_count: Duration::ZERO,
            width: 0,
        }
    }

    fn show(&mut self, time: Duration, progress: Progress) {
        let (interval, end) =
            if self.redraws { (Duration::from_millis(100), "") } else { (Duration::from_secs(5), "\n") };
        let seconds = time.as_secs_f64();
        match progress {
            Progress::Event(event) => self.write(&format!("{seconds:5.1}s  {event}\n")),
            Progress::Operations { invoked, ok } if time >= self.last_count + interval => {
                self.last_count = time;
                self.write(&format!("{seconds:5.1}s  {invoked} operations, {ok} ok{end}"));
            }
            Progress::Operations { .. } => {}
        }
    }

    /// Replaces the unfinished line, if there is one, with `text`.
    fn write(&mut self, text: &str) {
        let erase = if self.width > 0 { format!("\r{}\r", " ".repeat(self.width)) } else { String::new() };
        let _ = std::io::stderr().write_all((erase + text).as_bytes());
        self.width = if text.ends_with('\n') { 0 } else { text.len() };
    }
}
