//! The map at a lesson's end: each run that the learner has made is a point. It lies below if anybody heard something
//! old, and the farther right the longer people waited. All of it is measured in the run itself.

use std::rc::Rc;

use faultline_check::client_stats::ClientStats;
use faultline_chunk::chunk;

use super::study::{Made, Study};
use crate::ui::*;
use crate::widgets::format::format_duration;
use crate::widgets::{LazyPane, lazy};

/// How far right the slowest run lies, and one in which somebody got no answer, per cent of the width.
const SLOWEST: f64 = 30.0;
const NEVER: f64 = 48.0;

chunk! {
    panels: fn show_map(study: Study) -> LazyPane { Rc::new(move || map(&points(study.made()))) }
}

/// The map, if there is a run on it.
pub fn place(study: Study) -> View {
    if study.made().is_empty() {
        return ().into_view();
    }
    lazy(tr!("The map of your runs"), move || show_map(study))
}

/// A run at its place.
#[derive(Clone, Debug, PartialEq)]
struct Point {
    name: String,
    served: ClientStats,
}

impl Point {
    /// How long an answer took, microseconds, if everybody got one.
    fn wait(&self) -> Option<u64> {
        let ClientStats { invoked, succeeded, mean_latency, .. } = self.served;
        mean_latency.filter(|_| succeeded == invoked).map(|took| took.0)
    }
}

/// What cannot be judged is no point.
fn points(made: Vec<Made>) -> Vec<Point> {
    let point = |run: Made| {
        Some(Point { served: ClientStats::from_operations(&run.operations, run.since).ok()?, name: run.name })
    };
    made.into_iter().filter_map(point).collect()
}

fn map(points: &[Point]) -> View {
    let slowest = points.iter().filter_map(Point::wait).fold(1, u64::max) as f64;
    let row = |point: &Point| {
        let far = point.wait().map_or(NEVER, |wait| SLOWEST * (wait as f64 / slowest).sqrt());
        view! {
            <tr>
                <th scope="row">{point.name.clone()}</th>
                <td><i style:width=format!("{far:.0}%")></i>{point.wait().map_or(tr!("forever").to_owned(), format_duration)}</td>
            </tr>
        }
    };
    let group = |(old, name): (bool, &'static str)| {
        let rows: Vec<_> =
            points.iter().filter(|point| (point.served.stale_reads > 0) == old).map(row).collect();
        (!rows.is_empty()).then(|| view! { <tbody class:old=old><tr><th scope="rowgroup" colspan="2">{name}</th></tr>{rows}</tbody> })
    };
    view! {
        <table class="runs-map">
            <caption>{tr!("Your runs, and how long somebody waited")}</caption>
            {[(false, tr!("Nobody missed what was saved")), (true, tr!("Somebody heard old news"))].map(group).collect_view()}
        </table>
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Duration;

    use super::*;

    #[test]
    fn a_quick_answer_does_not_make_up_for_a_missing_one() {
        let wait = |succeeded| {
            let served =
                ClientStats { invoked: 2, succeeded, stale_reads: 0, mean_latency: Some(Duration(20)) };
            Point { name: String::new(), served }.wait()
        };
        assert_eq!((wait(1), wait(2)), (None, Some(20)));
    }
}
