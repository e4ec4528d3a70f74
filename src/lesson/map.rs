//! The summary map: the learner's runs, grouped by whether a client read stale data, with their mean latencies.

use std::rc::Rc;

use faultline_check::client_stats::ClientStats;
use faultline_chunk::chunk;
use faultline_model::format;
use faultline_player::PlottedRun;

use super::player::LessonPlayer;
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;

/// The length of the slowest run's bar, as a percentage of the column.
const SLOWEST_BAR_PERCENT: f64 = 30.0;
/// The length of the bar for a run in which a request got no response.
const NO_RESPONSE_BAR_PERCENT: f64 = 48.0;

chunk! {
    panels: fn show_map(player: LessonPlayer) -> LazyPane { Rc::new(move || map(&points(player.plotted_runs()))) }
}

/// Renders the map, or nothing if the learner has made no run that belongs on it.
pub fn view(player: LessonPlayer) -> View {
    if player.plotted_runs().is_empty() {
        return ().into_view();
    }
    lazy(tr!("The map of your runs"), move || show_map(player))
}

/// A run and its clients' statistics.
#[derive(Clone, Debug, PartialEq)]
struct Point {
    name: String,
    stats: ClientStats,
}

impl Point {
    /// Returns the mean latency in microseconds, or `None` if a request got no response.
    fn latency(&self) -> Option<u64> {
        let ClientStats { invoked, succeeded, mean_latency, .. } = self.stats;
        mean_latency.filter(|_| succeeded == invoked).map(|latency| latency.0)
    }
}

/// Computes each run's statistics, skipping runs whose history can't be checked.
fn points(runs: Vec<PlottedRun>) -> Vec<Point> {
    let point = |run: PlottedRun| {
        Some(Point { stats: ClientStats::from_operations(&run.operations, run.since).ok()?, name: run.name })
    };
    runs.into_iter().filter_map(point).collect()
}

fn map(points: &[Point]) -> View {
    let slowest = points.iter().filter_map(Point::latency).fold(1, u64::max) as f64;
    let row = |point: &Point| {
        let width = point.latency().map_or(NO_RESPONSE_BAR_PERCENT, |latency| {
            SLOWEST_BAR_PERCENT * (latency as f64 / slowest).sqrt()
        });
        view! {
            <tr>
                <th scope="row">{point.name.clone()}</th>
                <td><i style:width=format!("{width:.0}%")></i>{point.latency().map_or(tr!("no response").to_owned(), format::duration)}</td>
            </tr>
        }
    };
    let group = |(stale, name): (bool, &'static str)| {
        let rows: Vec<_> =
            points.iter().filter(|point| (point.stats.stale_reads > 0) == stale).map(row).collect();
        (!rows.is_empty()).then(|| view! { <tbody class:stale=stale><tr><th scope="rowgroup" colspan="2">{name}</th></tr>{rows}</tbody> })
    };
    view! {
        <div class="recap"><table class="runs-map">
            <caption>{tr!("Your runs, by mean latency")}</caption>
            {[(false, tr!("No stale reads")), (true, tr!("Stale reads"))].map(group).collect_view()}
        </table></div>
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Duration;

    use super::*;

    #[test]
    fn latency_is_undefined_if_a_request_got_no_response() {
        let latency = |succeeded| {
            let stats =
                ClientStats { invoked: 2, succeeded, stale_reads: 0, mean_latency: Some(Duration(20)) };
            Point { name: String::new(), stats }.latency()
        };
        assert_eq!((latency(1), latency(2)), (None, Some(20)));
    }
}
