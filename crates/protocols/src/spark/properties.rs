//! The guarantees that the job ends, and that every pass matches a sequential run.

use faultline_model::prelude::*;

use super::display::format_rows;
use super::rdd::{self, Output};
use super::{DRIVER, Driver, Spark};

pub(super) fn all() -> Vec<Property<Spark>> {
    let sentence = "Every pass returns the same result as a sequential run";
    vec![
        Property::always("correct-result", sentence, "Spark §2.1", check_correct_result)
            .checker(Checker::ExactlyOnce),
        Property::eventually("job-finishes", "The job eventually finishes", "Spark §5.1", |global| {
            match &driver(global).failure {
                Some(failure) => violation(failure.describe(), &[DRIVER]),
                None => check_job_ends(global),
            }
        })
        .checker(Checker::Liveness),
        Property::eventually("job-ends", "The job finishes or fails", "Spark, task failures", check_job_ends)
            .checker(Checker::Liveness),
    ]
}

pub(super) fn driver<'a>(global: &GlobalState<'a, Spark>) -> &'a Driver {
    match (global.node)(DRIVER).0 {
        Spark::Driver(driver) => driver,
        _ => unreachable!("the first node is the driver"),
    }
}

fn check_job_ends(global: &GlobalState<'_, Spark>) -> Verdict {
    match driver(global).job {
        Some(_) => violation(tr!("the job is still running"), &[DRIVER]),
        None => Ok(()),
    }
}

/// Compares the latest pass with the same action run on one machine, with no partitions or shuffles.
pub(super) fn check_correct_result(global: &GlobalState<'_, Spark>) -> Verdict {
    let Some((action, output)) = &driver(global).last_pass else { return Ok(()) };
    let expected = rdd::run_sequentially(global.params);
    if *output == action.run(&expected) {
        return Ok(());
    }
    let reason = match output {
        Output::Rows(rows) => tr!(
            "duplicated rows: {duplicated}; missing rows: {missing}",
            duplicated = format_rows(&rdd::difference(rows, &expected)),
            missing = format_rows(&rdd::difference(&expected, rows))
        ),
        Output::Clusters(_) => tr!("the k-means sums differ from those of a sequential run").to_owned(),
    };
    violation(reason, &[DRIVER])
}
