//! The list of editorial checks that the course is known to fail.

use crate::{Finding, LessonCheck, Report};

/// Turns the failures that `list` names into warnings. With `is_strict`, an entry whose subject passes is a failure.
pub(super) fn apply(list: &str, is_strict: bool, report: &mut Report) {
    let prefix = format!("{} ", report.slug);
    for (check, subject) in list.lines().filter_map(|line| line.strip_prefix(&prefix)?.split_once(' ')) {
        let Some(check) = check.parse().ok().filter(|it: &LessonCheck| it.is_editorial()) else { continue };
        let is_listed = |it: &Finding| it.check == check && it.subject.starts_with(subject);
        let failures: Vec<_> = report.findings.extract_if(.., |it| is_listed(it) && !it.passed).collect();
        if is_strict && failures.is_empty() && report.findings.iter().any(is_listed) {
            report.record(
                check,
                subject,
                Err("this passes now; remove it from known-failures.txt".to_owned()),
            );
        }
        report.known_failures.extend(failures);
    }
}
