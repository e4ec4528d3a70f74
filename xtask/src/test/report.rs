//! The summary of a test run: the time of each step, and the slowest tests.

use std::cmp::Reverse;
use std::time::Duration;

use crate::progress::format_duration;

const SLOWEST_TEST_COUNT: usize = 10;

/// The result of a step.
#[derive(Clone)]
pub enum Outcome {
    Passed,
    Failed,
    /// The step didn't run, for the given reason.
    Skipped(String),
}

/// The result of one test, native or in a browser.
#[derive(Debug, PartialEq)]
pub struct TestResult {
    pub name: String,
    pub passed: bool,
    pub elapsed: Duration,
}

/// The results of a run so far.
#[derive(Default)]
pub struct Report {
    steps: Vec<(&'static str, Outcome, Duration)>,
    /// Sorted from slowest to fastest.
    tests: Vec<TestResult>,
}

impl Report {
    pub fn add_step(&mut self, name: &'static str, outcome: Outcome, elapsed: Duration) {
        self.steps.push((name, outcome, elapsed));
    }

    pub fn add_tests(&mut self, results: Vec<TestResult>) {
        self.tests.extend(results);
        self.tests.sort_by_key(|test| Reverse(test.elapsed));
    }

    pub fn has_tests(&self) -> bool {
        !self.tests.is_empty()
    }

    /// Returns the text that ends a run that took `total`.
    pub fn summary(&self, total: Duration) -> String {
        let row = |elapsed: Duration, label: &str| format!("  {:>11}  {label}\n", format_duration(elapsed));
        let mut text = String::new();
        if self.has_tests() {
            text += "Slowest tests\n";
            text.extend(self.tests.iter().take(SLOWEST_TEST_COUNT).map(|test| row(test.elapsed, &test.name)));
        }
        text += "Time\n";
        text.extend(self.steps.iter().map(|(name, outcome, elapsed)| match outcome {
            Outcome::Passed => row(*elapsed, name),
            Outcome::Failed => row(*elapsed, &format!("{name}: FAILED")),
            Outcome::Skipped(reason) => format!("  {:>11}  {name}: {reason}\n", "SKIPPED"),
        }));
        text += &row(total, "Total");
        if self.has_tests() {
            let failed: Vec<_> = self.tests.iter().filter(|test| !test.passed).collect();
            text.extend(failed.iter().map(|test| format!("FAILED {}\n", test.name)));
            text += &format!("Tests: {} passed, {} failed\n", self.tests.len() - failed.len(), failed.len());
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_has_the_slowest_tests_and_hides_neither_skips_nor_failures() {
        let (mut report, second) = (Report::default(), Duration::from_secs(1));
        report.add_step("Clippy", Outcome::Passed, second);
        report.add_step("WebKit", Outcome::Skipped("not installed".to_owned()), second);
        report.add_tests(
            (1..=12)
                .map(|n| TestResult { name: format!("t{n}"), passed: n > 1, elapsed: second * n })
                .collect(),
        );
        let text = report.summary(second * 61);
        let lines: Vec<&str> = text.lines().map(str::trim).collect();
        assert_eq!([lines[1], lines[10], lines[11]], ["12.0 s  t12", "3.0 s  t3", "Time"]);
        let expected = [
            "1.0 s  Clippy",
            "SKIPPED  WebKit: not installed",
            "1 min 01 s  Total",
            "FAILED t1",
            "Tests: 11 passed, 1 failed",
        ];
        assert_eq!(lines[12..], expected);
    }
}
