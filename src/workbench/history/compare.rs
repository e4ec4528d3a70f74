//! The Compare tab, which shows where two branches diverge and how their final states differ.

use std::rc::Rc;

use faultline_model::{Cell, FigureKind, Scope, format, sort_by_key};
use faultline_scene::Names;
use faultline_sim::{BranchView, Comparison, NodeView, Timeline, VerdictView};

use super::branch_diagrams::{BranchPair, render_diagrams};
use crate::session::{use_playback, use_run, use_selection};
use crate::ui::*;
use crate::workbench::figure;
use crate::workbench::spacetime::DiagramModel;
use crate::workbench::transport::fork_origin;

/// The least time between two comparisons during playback. Each reads both branches from start to end.
const REFRESH_INTERVAL_MS: f64 = 1_000.0;

/// The comparison of two branches, formatted for display.
#[derive(Clone, Debug, PartialEq)]
struct ComparisonTable {
    comparison: Comparison,
    /// The final states, with differing rows first.
    rows: Vec<Row>,
}

#[derive(Clone, Debug, PartialEq)]
struct Row {
    label: String,
    sides: [String; 2],
    violated: [bool; 2],
}

/// The branch comparison, which draws the end of each branch as a `figure` if the protocol has one.
#[component]
pub fn Compare(figure: Option<FigureKind>) -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let playback = use_playback();
    let refreshed = Memo::new(move |last: Option<&(u64, f64)>| {
        let (revision, now) = (run.events_revision(), js_sys::Date::now());
        let is_fresh = |&(seen, at): &(u64, f64)| {
            seen == revision || playback.is_playing() && now - at < REFRESH_INTERVAL_MS
        };
        last.copied().filter(is_fresh).unwrap_or((revision, now))
    });
    let branches = Memo::new(move |_| {
        refreshed.get();
        untrack(|| run.branches())
    });
    let pair =
        Memo::new(move |_| branches.with(|branches| branches_to_compare(branches, selection.compared())));
    let results = Memo::new(move |_| {
        refreshed.get();
        let (a, b) = pair.get()?;
        untrack(|| run.with_timeline(|timeline| compare_branches(timeline, &run.names(), a, b)))
    });
    let model = DiagramModel::for_current_run();
    let diagrams = move || {
        let (results, pair) = (results.get()?, pair.get()?);
        let build = |timeline: &Timeline| {
            model.with_untracked(|model| Rc::new(BranchPair::new(timeline, model, pair, &results.comparison)))
        };
        untrack(|| run.with_timeline(build))
    };
    let end_figure = move |(side, letter): (usize, &'static str)| {
        let world = Signal::derive(move || {
            refreshed.get();
            let (a, b) = pair.get()?;
            untrack(|| run.with_timeline(|timeline| timeline.world_on([a, b][side], u32::MAX)))
        });
        let picture = figure::view(figure?, Some(world));
        Some(
            view! { <figure><figcaption>{tr!("Branch {letter}", letter = letter)}</figcaption>{picture}</figure> },
        )
    };
    move || match pair.get() {
        None => view! {
            <p class="empty-state">
                {tr!("There’s only one branch so far. To create another, rewind and do something different, or press F.")}
            </p>
        },
        Some(_) => view! {
            <div class="compare">
                <div class="history-bar">
                    {branch_menu(branches, pair, "A", 0)}
                    {branch_menu(branches, pair, "B", 1)}
                    <p class="history-status" role="status">{move || results.get().map(|results| results.comparison.summary)}</p>
                </div>
                <div class="compare-figures">{[(0, "A"), (1, "B")].into_iter().map(end_figure).collect_view()}</div>
                {move || results.get().map(table)}
                {move || diagrams().map(render_diagrams)}
            </div>
        },
    }
}

/// Returns the two branches to compare. Without a valid selection, compares the current branch with the
/// one it forked from, or with the newest branch if it is the root.
fn branches_to_compare(branches: &[BranchView], selected: Option<(usize, usize)>) -> Option<(usize, usize)> {
    let count = branches.len();
    if count < 2 {
        return None;
    }
    if let Some((a, b)) = selected.filter(|&(a, b)| a < count && b < count) {
        return Some((a, b));
    }
    let current = branches.iter().find(|branch| branch.current)?;
    let other = fork_origin(branches, current.index).unwrap_or(count - 1);
    Some((other, current.index))
}

/// Renders the menu that selects branch A (`side` 0) or B (`side` 1).
fn branch_menu(
    branches: Memo<Vec<BranchView>>,
    pair: Memo<Option<(usize, usize)>>,
    letter: &'static str,
    side: usize,
) -> View {
    let (run, selection) = (use_run(), use_selection());
    let selected = move || pair.get().map(|(a, b)| [a, b][side]);
    let option = move |branch: BranchView| {
        let index = branch.index;
        view! {
            <option value=index selected=move || selected() == Some(index)>
                {format!("{} · {}", index + 1, run.names().in_text(&branch.label))}
            </option>
        }
    };
    let on_change = move |event: web_sys::Event| {
        let (Ok(index), Some((a, b))) = (event_target_value(&event).parse(), pair.get_untracked()) else {
            return;
        };
        selection.compare(Some(if side == 0 { (index, b) } else { (a, index) }));
    };
    view! {
        <label class="compare-side">
            <b>{letter}</b>
            <select class="select" aria-label=tr!("Branch {letter}", letter = letter) on:change=on_change>
                {move || branches.get().into_iter().map(option).collect_view()}
            </select>
        </label>
    }
}

fn compare_branches(timeline: &Timeline, names: &Names, a: usize, b: usize) -> ComparisonTable {
    let mut comparison = timeline.compare(a, b);
    comparison.summary = names.in_text(&comparison.summary);
    let ends = [a, b].map(|index| timeline.world_on(index, u32::MAX).view());
    let [end_a, end_b] = &ends;
    let mut rows = vec![Row {
        label: tr!("length").to_owned(),
        sides: ends.each_ref().map(|end| {
            trn!("{n} event, {time}", "{n} events, {time}", end.event, time = format::timestamp(end.time))
        }),
        violated: [false; 2],
    }];
    let verdicts = end_a.verdicts.iter().filter_map(|a| {
        let b = end_b.verdicts.iter().find(|b| b.property == a.property)?;
        let sides = [a, b];
        Some(Row {
            label: translate(&a.sentence).to_owned(),
            sides: sides.map(|verdict| names.in_text(&describe_verdict(verdict))),
            violated: sides.map(VerdictView::is_violated),
        })
    });
    rows.extend(verdicts);
    // Membership changes can give the branches different numbers of nodes.
    let node_count = end_a.nodes.len().max(end_b.nodes.len());
    let nodes = (0..node_count).map(|node| {
        let sides = ends.each_ref().map(|end| end.nodes.get(node));
        let label =
            sides.into_iter().flatten().next().map(|node| names.of(&node.id).to_owned()).unwrap_or_default();
        Row {
            label,
            sides: sides.map(|node| names.in_text(&node.map(summarize_node).unwrap_or_default())),
            violated: [false; 2],
        }
    });
    rows.extend(nodes);
    // List the differences first.
    sort_by_key(&mut rows, |row| row.sides[0] == row.sides[1]);
    ComparisonTable { comparison, rows }
}

fn describe_verdict(verdict: &VerdictView) -> String {
    match (verdict.scope, verdict.holds) {
        (Scope::Always, true) => tr!("✓ holds").to_owned(),
        (Scope::Always, false) => tr!("✕ violated: {reason}", reason = verdict.reason),
        (_, true) => tr!("✓ reached").to_owned(),
        (_, false) => tr!("not reached").to_owned(),
    }
}

/// Summarizes a node's role, status, epoch and stage cells.
fn summarize_node(node: &NodeView) -> String {
    let epoch =
        node.epoch.map(|epoch| format!(", {} {epoch}", translate(node.epoch_name))).unwrap_or_default();
    let describe = |Cell { label, text, .. }: &Cell| match text.contains(&**label) {
        true => format!(", {text}"),
        false => format!(", {label}: {text}"),
    };
    let cells: String = node.cells.iter().map(describe).collect();
    let down = node.status == faultline_sim::Status::Down;
    let role = if down { tr!("crashed") } else { translate(&node.role) };
    format!("{role}{epoch}{cells}")
}

/// Renders the final states side by side, highlighting the differences.
fn table(results: ComparisonTable) -> View {
    let row = |row: Row| {
        let differs = row.sides[0] != row.sides[1];
        let [a, b] = row.sides;
        let [bad_a, bad_b] = row.violated;
        view! {
            <tr class:differs=differs>
                <th scope="row">{row.label}</th>
                <td class:bad=bad_a>{a}</td>
                <td class:bad=bad_b>{b}</td>
            </tr>
        }
    };
    view! {
        <table class="ends">
            <caption>{tr!("Final state")}</caption>
            <thead><tr><td></td><th scope="col">"A"</th><th scope="col">"B"</th></tr></thead>
            <tbody>{results.rows.into_iter().map(row).collect_view()}</tbody>
        </table>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn branch(index: usize, parent: Option<usize>, current: bool) -> BranchView {
        BranchView { index, parent, base: 0, length: 9, current, label: String::new(), named: false }
    }

    #[test]
    fn defaults_to_current_branch_and_its_origin() {
        let three = |current: usize| {
            let parents = [None, Some(0), Some(1)];
            (0..3).map(|index| branch(index, parents[index], index == current)).collect::<Vec<_>>()
        };
        assert_eq!(branches_to_compare(&three(2), None), Some((1, 2)));
        assert_eq!(branches_to_compare(&three(1), None), Some((0, 1)));
        assert_eq!(branches_to_compare(&three(0), None), Some((2, 0)));
        assert_eq!(branches_to_compare(&three(0), Some((2, 1))), Some((2, 1)));
        assert_eq!(
            branches_to_compare(&three(0), Some((2, 7))),
            Some((2, 0)),
            "a stale selection is ignored"
        );
        assert_eq!(branches_to_compare(&three(0)[..1], None), None);
    }
}
