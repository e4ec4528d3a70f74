//! The toolbar panel that partitions the network by assigning each node to a group.

use faultline_model::NodeId;
use faultline_sim::Action;

use super::groups::{Grouping, grouping};
use crate::session::{CurrentRun, use_editor, use_run};
use crate::stage::context::use_stage;
use crate::ui::*;

/// Larger clusters get a text field instead of one selector per node.
const MAX_SELECTORS: usize = 24;
/// One group per digit key.
const MAX_GROUPS: u16 = 9;

/// A node's ID, its name, whether it's a client, and its group. Group 0 can reach all others.
type Row = (NodeId, String, bool, u16);

/// The partition panel. While it's open, dragging across the stage draws a partition.
#[component]
pub fn PartitionTool() -> impl IntoView {
    let (run, editor) = (use_run(), use_editor());
    let is_open = use_stage().partition_tool_open;
    is_open.set(true);
    on_cleanup(move || is_open.set(false));
    let split = Memo::new(move |_| run.view().links.iter().any(|link| link.cut));
    let many = untrack(|| run.view().nodes.len()) > MAX_SELECTORS;
    view! {
        <span class="dimmed whole">
            {if many { tr!("Draw a line across the stage, or write the groups:") } else { tr!("Draw a line across the stage, or choose a group for each:") }}
        </span>
        {if many { view! { <GroupsField/> } } else { view! { <GroupSelectors/> } }}
        <Show when=move || split.get()>
            <button class="btn" on:click=move |_| editor.act_or_warn(Action::HealAll)>{tr!("Heal all")}</button>
        </Show>
    }
}

/// Returns the current groups or, if there is no partition, a majority and a minority.
fn rows(run: CurrentRun) -> Vec<Row> {
    let view = run.view();
    let grouping = grouping(&view.nodes, &view.links);
    let servers = view.nodes.iter().filter(|node| !node.is_client).count();
    let first = servers / 2 + servers % 2;
    let group = |index: usize, client: bool| match &grouping {
        Some(grouping) => grouping[index].map_or(0, |group| (group as u16 + 1).min(MAX_GROUPS)),
        None if client => 0,
        None => 1 + u16::from(index >= first),
    };
    let nodes = view.nodes.iter().enumerate();
    nodes.map(|(index, it)| (it.node, it.id.clone(), it.is_client, group(index, it.is_client))).collect()
}

/// One group selector per node.
#[component]
fn GroupSelectors() -> impl IntoView {
    let (run, editor) = (use_run(), use_editor());
    let rows = RwSignal::new(untrack(|| rows(run)));
    // Follow partitions that are made in other ways, such as by drawing.
    let links = Memo::new(move |_| run.view().links.clone());
    let grouping = Memo::new(move |_| links.with(|links| grouping(&untrack(|| run.view()).nodes, links)));
    effect(move |known: Option<Option<Grouping>>| {
        let now = grouping.get();
        if known.is_some_and(|known| known != now) {
            rows.set(untrack(|| self::rows(run)));
        }
        now
    });
    let selector = move |index: usize, (_, name, client, _): Row| {
        let name = run.name(&name);
        let choose = move |text: String| {
            rows.update(|rows| rows[index].3 = text.parse().unwrap_or(0).min(MAX_GROUPS));
        };
        let chosen = move |group: u16| rows.with(|rows| rows[index].3 == group);
        let first = if client { 0 } else { 1 };
        let most = MAX_GROUPS.min(rows.with_untracked(Vec::len) as u16).max(2);
        let option = move |group: u16| {
            let word = if group == 0 { tr!("any").to_owned() } else { group.to_string() };
            view! { <option value=group selected=move || chosen(group)>{word}</option> }
        };
        view! {
            <label class="group">
                <span>{name.clone()}</span>
                <select class="select" aria-label=tr!("Group of {name}") on:change=move |event| choose(event_target_value(&event))>
                    {(first..=most).map(option).collect_view()}
                </select>
            </label>
        }
    };
    let groups = move || rows.with(|rows| groups_of(rows));
    view! {
        <div class="groups" role="group" aria-label=tr!("Groups")>
            {rows.get_untracked().into_iter().enumerate().map(|(index, row)| selector(index, row)).collect_view()}
        </div>
        <Show when=move || { groups().len() < 2 }><span class="dimmed">{tr!("choose at least two groups")}</span></Show>
        <Show when=move || { groups().len() > 1 }>
            <button class="btn p" on:click=move |_| editor.act_or_warn(Action::Partition(groups()))>{tr!("Partition")}</button>
        </Show>
    }
}

/// Returns the nonempty groups in numerical order.
fn groups_of(rows: &[Row]) -> Vec<Vec<NodeId>> {
    let of = |group: u16| rows.iter().filter(|row| row.3 == group).map(|row| row.0).collect::<Vec<_>>();
    (1..=MAX_GROUPS).map(of).filter(|group| !group.is_empty()).collect()
}

/// A text field for the groups, in script syntax.
#[component]
fn GroupsField() -> impl IntoView {
    let (run, editor) = (use_run(), use_editor());
    let start = untrack(|| {
        let rows = rows(run);
        let names = |group: u16| {
            rows.iter().filter(|row| row.3 == group).map(|row| row.1.as_str()).collect::<Vec<_>>().join(" ")
        };
        let named = (1..=MAX_GROUPS).map(names).filter(|names| !names.is_empty());
        named.collect::<Vec<_>>().join(" | ")
    });
    let line = RwSignal::new(start);
    let split = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let line = line.get_untracked();
        if let Err(error) = editor.perform(&format!("partition {}", line.trim())) {
            notify(Severity::Warning, error.0);
        }
    };
    view! {
        <form class="groups-line" on:submit=split>
            <label class="field">
                <span>{tr!("Groups, with a bar between them")}</span>
                <input
                    class="input"
                    type="text"
                    autocomplete="off"
                    spellcheck="false"
                    prop:value=move || line.get()
                    on:input=move |event| line.set(event_target_value(&event))
                />
            </label>
            <button class="btn p" type="submit">{tr!("Partition")}</button>
        </form>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_groups_by_number() {
        let row = |node: u16, group: u16| (NodeId(node), format!("S{node}"), false, group);
        let rows = [row(1, 2), row(2, 7), row(3, 2), row(4, 0), row(5, 1)];
        assert_eq!(groups_of(&rows), [vec![NodeId(5)], vec![NodeId(1), NodeId(3)], vec![NodeId(2)]]);
    }
}
