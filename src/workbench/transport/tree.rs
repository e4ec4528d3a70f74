//! The branch tree beside the timeline, which shows each branch's name, fork point and length.

use faultline_sim::BranchView;
use leptos::ev;

use crate::session::{Feature, use_editor, use_restrictions, use_run, use_selection, use_view_mode};
use crate::ui::widgets::{Icon, focus_on, popover};
use crate::ui::*;
use crate::workbench::{PanelView, use_panes};

/// Returns the branch that branch `index` diverged from.
///
/// This is an earlier ancestor than its parent if the fork point precedes the parent's own fork point.
pub fn fork_origin(branches: &[BranchView], index: usize) -> Option<usize> {
    let base = branches.get(index)?.base;
    let mut parent = branches[index].parent?;
    while branches[parent].base > base {
        parent = branches[parent].parent?;
    }
    Some(parent)
}

/// Returns the x coordinate of a cursor position, from 0 at the root's start to 1,000 at the longest branch's end.
fn x_at(branches: &[BranchView], position: u32) -> f64 {
    let start = branches.first().map_or(0, |root| root.base);
    let longest = branches.iter().map(|branch| branch.length - start).max().unwrap_or(1).max(1);
    1_000.0 * f64::from(position.saturating_sub(start)) / f64::from(longest)
}

/// Returns the SVG path of a branch. y is in rows.
fn branch_path(branches: &[BranchView], index: usize) -> String {
    let x = |position| x_at(branches, position);
    let (from, to) = (x(branches[index].base), x(branches[index].length));
    let y = index as f64 + 0.5;
    match fork_origin(branches, index) {
        Some(parent) => format!("M{from:.1} {:.1}V{y:.1}H{to:.1}", parent as f64 + 0.5),
        None => format!("M{from:.1} {y:.1}H{to:.1}"),
    }
}

/// Returns the current branch and its ancestors.
fn lineage(branches: &[BranchView]) -> Vec<usize> {
    let current = branches.iter().position(|branch| branch.current);
    std::iter::successors(current, |&index| fork_origin(branches, index)).collect()
}

/// The button that unfolds the branches and, once there are two, the one that compares them.
#[component]
pub fn BranchList() -> impl IntoView {
    let (run, selection, panes) = (use_run(), use_selection(), use_panes());
    let branches = Memo::new(move |_| run.branches());
    let (count, is_open) = (Memo::new(move |_| branches.with(Vec::len)), RwSignal::new(false));
    let has_panel =
        untrack(|| use_view_mode().shows_details()) && !use_restrictions().disables(Feature::Details);
    let compare = move || {
        let open = move |_| {
            is_open.set(false);
            selection.compare(None);
            panes.open(PanelView::Compare);
            request_animation_frame(|| _ = focus_on(".inspector-views [aria-selected=true]"));
        };
        (has_panel && count.get() > 1)
            .then(|| view! { <button class="btn compare-branches" on:click=open>{tr!("Compare")}</button> })
    };
    let label = view! { {Icon::Fork.view()}<span class="word">{move || trn!("{n} branch", "{n} branches", count.get())}</span> };
    let content = move || {
        view! {
            <div class="branches">
                <ul role="list" aria-label=tr!("Branches")>
                    <For each=move || 0..count.get() key=|index| *index children=move |index| row(branches, index)/>
                </ul>
                {drawing(branches)}
            </div>
            <div class="branch-tools">{tools(branches)}{compare}</div>
        }
    };
    view! { {popover("branch-list", label, is_open, content)} {compare} }
}

fn row(branches: Memo<Vec<BranchView>>, index: usize) -> View {
    let (run, editor) = (use_run(), use_editor());
    let is_current = move || branches.read().get(index)?.current.then_some("true");
    let text = move || {
        let BranchView { length, label, named, .. } = branches.read().get(index)?.clone();
        let (label, count) =
            (if named { label } else { run.names().in_text(&label) }, branches.with(Vec::len));
        Some(view! {
            <span class="sr">" "{trn!("of {count}, {n} event:", "of {count}, {n} events:", length)}" "</span>
            <span class="branch-label" title=label.clone()>{label}</span>
        })
    };
    view! {
        <li>
            <button class="branch" aria-current=is_current on:click=move |_| editor.switch(index)>
                <span class="sr">{tr!("Branch")}" "</span><b>{index + 1}</b>{text}
            </button>
        </li>
    }
}

/// Draws the tree and the cursor position.
fn drawing(branches: Memo<Vec<BranchView>>) -> View {
    let run = use_run();
    let lines = move || {
        branches.with(|branches| {
            let lineage = lineage(branches);
            let line = |index: usize| {
                let class = if lineage.contains(&index) { "branch-path here" } else { "branch-path" };
                view! { <path class=class d=branch_path(branches, index)/> }
            };
            // Draw the current lineage last, so that it appears on top.
            let others = (0..branches.len()).filter(|index| !lineage.contains(index));
            others.chain(lineage.iter().copied()).map(line).collect_view()
        })
    };
    let cursor = move || branches.with(|branches| x_at(branches, run.cursor()));
    let rows = move || branches.with(Vec::len);
    view! {
        <svg
            class="branch-drawing"
            aria-hidden="true"
            preserveAspectRatio="none"
            viewBox=move || format!("0 0 1000 {}", rows())
            style:--rows=move || rows().to_string()
        >
            {lines}
            <line class="branch-cursor" x1=cursor x2=cursor y1="0" y2=rows/>
        </svg>
    }
}

/// Renders the Fork and Rename buttons, or the name field while renaming.
fn tools(branches: Memo<Vec<BranchView>>) -> impl IntoView {
    let (editor, renaming) = (use_editor(), RwSignal::new(false));
    let current =
        move || branches.with_untracked(|branches| branches.iter().find(|branch| branch.current).cloned());
    let form = move |branch: BranchView| {
        let index = branch.index;
        let close = move || {
            renaming.set(false);
            request_animation_frame(|| {
                focus_on(".rename-branch");
            });
        };
        let on_key_down = move |event: ev::KeyboardEvent| match event.key().as_str() {
            "Enter" => {
                editor.rename(index, &event_target_value(&event));
                close();
            }
            "Escape" => {
                event.prevent_default();
                close();
            }
            _ => {}
        };
        view! {
            <input
                class="input branch-name"
                aria-label=tr!("Name of branch {number} (press Enter to save)", number = index + 1)
                maxlength=faultline_sim::MAX_NAME_LENGTH.to_string()
                prop:value={if branch.named { branch.label } else { String::new() }}
                on:keydown=on_key_down
            />
        }
    };
    let buttons = move || {
        view! {
            <button class="btn" title=tr!("Fork here (F)") on:click=move |_| editor.fork()>{Icon::Fork.view()}{tr!("Fork here")}</button>
            <button
                class="btn rename-branch"
                on:click=move |_| {
                    renaming.set(true);
                    request_animation_frame(|| {
                        focus_on(".branch-name");
                    });
                }
            >
                {Icon::Pen.view()}
                {tr!("Rename")}
            </button>
        }
    };
    move || current().filter(|_| renaming.get()).map_or_else(buttons, form)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn branch(index: usize, parent: Option<usize>, base: u32, length: u32) -> BranchView {
        BranchView { index, parent, base, length, current: index == 2, label: String::new(), named: false }
    }

    /// Branch 1 forks from the root at event 40. Branch 2 forks from branch 1 at event 20,
    /// which is in their shared prefix.
    fn tree() -> Vec<BranchView> {
        vec![branch(0, None, 0, 100), branch(1, Some(0), 40, 80), branch(2, Some(1), 20, 50)]
    }

    #[test]
    fn fork_origin_skips_later_forks() {
        assert_eq!([0, 1, 2, 9].map(|index| fork_origin(&tree(), index)), [None, Some(0), Some(0), None]);
        assert_eq!(lineage(&tree()), [2, 0]);
    }

    #[test]
    fn path_starts_at_fork_origin() {
        assert_eq!(branch_path(&tree(), 0), "M0.0 0.5H1000.0");
        assert_eq!(branch_path(&tree(), 2), "M200.0 0.5V2.5H500.0");
    }
}
