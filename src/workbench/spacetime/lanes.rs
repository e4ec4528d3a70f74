//! Lane order and folding, and the lane header buttons that control them.

use faultline_model::NodeId;
use leptos::ev;

use super::geometry::{BOTTOM_PX, MIN_GAP_PX, TOP_PX};
use crate::session::{Target, use_selection};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The height of a folded lane.
const FOLDED_PX: f64 = 15.0;
/// The distance the pointer must move before a click becomes a drag.
const DRAG_THRESHOLD_PX: f64 = 4.0;

/// The order of the lanes and the set of folded lanes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LaneLayout {
    order: Vec<NodeId>,
    folded: Vec<NodeId>,
}

impl LaneLayout {
    /// Adjusts the layout to exactly `lanes` nodes, appending any new nodes at the bottom.
    #[must_use]
    pub fn resized(mut self, lanes: usize) -> LaneLayout {
        let exists = |node: &NodeId| node.index() < lanes;
        self.order.retain(exists);
        self.folded.retain(exists);
        for lane in 0..lanes {
            let node = NodeId(lane as u16);
            if !self.order.contains(&node) {
                self.order.push(node);
            }
        }
        self
    }

    /// Returns the nodes from top to bottom.
    pub fn order(&self) -> &[NodeId] {
        &self.order
    }

    /// Returns the nodes whose lanes are folded.
    pub fn folded(&self) -> &[NodeId] {
        &self.folded
    }

    /// Returns `true` if the node's lane is folded.
    pub fn is_folded(&self, node: NodeId) -> bool {
        self.folded.contains(&node)
    }

    /// Folds or unfolds a lane. Returns `true` if it is now folded.
    pub fn toggle_fold(&mut self, node: NodeId) -> bool {
        if self.is_folded(node) {
            self.folded.retain(|folded| *folded != node);
            return false;
        }
        self.folded.push(node);
        true
    }

    /// Returns the row of a node's lane, counting from the top.
    pub fn row(&self, node: NodeId) -> usize {
        self.order.iter().position(|other| *other == node).unwrap_or(self.order.len())
    }

    /// Moves a lane to `row`, clamped to the last row.
    pub fn move_to(&mut self, node: NodeId, row: usize) {
        let from = self.row(node);
        if from < self.order.len() {
            self.order.remove(from);
            self.order.insert(row.min(self.order.len()), node);
        }
    }

    /// Returns the y coordinate of each node's lane, filling `height` as far as the spacing limits allow.
    pub fn ys(&self, height: f64, max_gap: f64) -> Vec<f64> {
        let folded_rows: Vec<bool> = self.order.iter().map(|node| self.is_folded(*node)).collect();
        // Each gap between two lanes is split evenly between them, so sum the half-gaps of each kind.
        let pairs = folded_rows.windows(2).flatten();
        let (folded, open) =
            pairs.fold(
                (0.0, 0.0),
                |(folded, open), is_folded| {
                    if *is_folded { (folded + 0.5, open) } else { (folded, open + 0.5) }
                },
            );
        let available = height - TOP_PX - BOTTOM_PX - folded * FOLDED_PX;
        let gap = (available / f64::max(open, 1.0)).clamp(MIN_GAP_PX, max_gap);
        let size = |is_folded: bool| if is_folded { FOLDED_PX } else { gap };
        let mut ys = vec![TOP_PX; self.order.len()];
        let mut y = TOP_PX;
        for (row, node) in self.order.iter().enumerate() {
            if row > 0 {
                y += (size(folded_rows[row - 1]) + size(folded_rows[row])) / 2.0;
            }
            if let Some(slot) = ys.get_mut(node.index()) {
                *slot = y;
            }
        }
        ys
    }

    /// Returns the row closest to `y`.
    pub fn row_at(&self, ys: &[f64], y: f64) -> usize {
        let distance = |node: &NodeId| ys.get(node.index()).map_or(f64::MAX, |lane| (lane - y).abs());
        let distances = self.order.iter().map(distance).enumerate();
        distances.min_by(|a, b| a.1.total_cmp(&b.1)).map_or(0, |(row, _)| row)
    }
}

/// The diagram state that the lane headers use.
#[derive(Clone, Copy)]
pub struct HeaderState {
    /// The node names.
    pub names: Memo<Vec<String>>,
    /// The layout in effect.
    pub layout: Memo<LaneLayout>,
    /// The layout that the user chose.
    pub user_layout: RwSignal<LaneLayout>,
    /// The y coordinate of each node's lane.
    pub ys: Memo<Vec<f64>>,
}

/// The state of a header drag in progress.
#[derive(Clone, Copy)]
struct HeaderDrag {
    node: NodeId,
    start_y: f64,
    moved: bool,
}

impl HeaderState {
    fn name(self, node: NodeId) -> String {
        self.names.with_untracked(|names| names.get(node.index()).cloned().unwrap_or_default())
    }

    fn update_layout(self, edit: impl FnOnce(&mut LaneLayout)) {
        let mut layout = self.layout.get_untracked();
        edit(&mut layout);
        self.user_layout.set(layout);
    }

    fn toggle_fold(self, node: NodeId) {
        let mut folded = false;
        self.update_layout(|layout| folded = layout.toggle_fold(node));
        let lane = self.name(node);
        announce(if folded { tr!("Lane {lane} collapsed.") } else { tr!("Lane {lane} expanded.") });
    }

    fn move_by(self, node: NodeId, offset: isize) {
        let row = self.layout.with_untracked(|layout| layout.row(node));
        self.update_layout(|layout| layout.move_to(node, row.saturating_add_signed(offset)));
        let (position, count) =
            self.layout.with_untracked(|layout| (layout.row(node) + 1, layout.order().len()));
        announce(tr!("Lane {lane}: {position} of {count}.", lane = self.name(node)));
        self.focus(node);
    }

    /// Restores focus to a header after it has been moved.
    fn focus(self, node: NodeId) {
        request_animation_frame(move || {
            focus_on(&format!("[data-lane=\"{}\"]", node.0));
        });
    }

    fn on_pointer_move(self, drag: RwSignal<Option<HeaderDrag>>, event: &ev::PointerEvent) {
        let Some(current) = drag.get_untracked().filter(|_| event.buttons() & 1 == 1) else {
            return;
        };
        let dy = f64::from(event.client_y()) - current.start_y;
        if !current.moved && dy.abs() <= DRAG_THRESHOLD_PX {
            return;
        }
        let ys = self.ys.get_untracked();
        let lane_y = ys.get(current.node.index()).copied().unwrap_or_default();
        let (row, to) =
            self.layout.with_untracked(|layout| (layout.row(current.node), layout.row_at(&ys, lane_y + dy)));
        let mut next = HeaderDrag { moved: true, ..current };
        if row != to {
            self.update_layout(|layout| layout.move_to(current.node, to));
            let new_y =
                self.ys.with_untracked(|ys| ys.get(current.node.index()).copied().unwrap_or_default());
            next.start_y += new_y - lane_y;
        }
        drag.set(Some(next));
    }

    fn on_key_down(self, node: NodeId, event: &ev::KeyboardEvent) {
        if event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        let offset = match event.key().as_str() {
            "ArrowUp" => -1,
            "ArrowDown" => 1,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        if event.shift_key() {
            return self.move_by(node, offset);
        }
        let neighbor = self.layout.with_untracked(|layout| {
            let row = layout.row(node).checked_add_signed(offset)?;
            layout.order().get(row).copied()
        });
        if let Some(neighbor) = neighbor {
            focus_on(&format!("[data-lane=\"{}\"]", neighbor.0));
        }
    }
}

/// A button over each lane's name. Clicking it folds the lane. Dragging or Shift+arrow reorders it.
#[component]
pub fn LaneHeaders(headers: HeaderState) -> impl IntoView {
    let drag = RwSignal::new(None::<HeaderDrag>);
    let selection = use_selection();
    let HeaderState { layout, ys, .. } = headers;
    let header = move |node: NodeId| {
        let folded = Memo::new(move |_| layout.with(|layout| layout.is_folded(node)));
        let is_first = Memo::new(move |_| layout.with(|layout| layout.row(node) == 0));
        let top =
            move || ys.with(|ys| ys.get(node.index()).map_or_else(String::new, |y| format!("{y:.1}px")));
        let name = move || headers.names.with(|names| names.get(node.index()).cloned().unwrap_or_default());
        view! {
            <button
                type="button"
                class="lane-head captures-arrow-keys"
                data-lane=node.0
                aria-label=move || tr!("Lane {name}", name = name())
                aria-expanded=move || (!folded.get()).to_string()
                title=tr!("Click to collapse or expand. Drag, or press Shift and an arrow key, to reorder.")
                tabindex=move || if is_first.get() { "0" } else { "-1" }
                style:top=top
                on:pointerdown=move |event| {
                    event.stop_propagation();
                    let start_y = f64::from(event.client_y());
                    drag.set(Some(HeaderDrag { node, start_y, moved: false }));
                    let header: web_sys::Element = event_target(&event);
                    let _ = header.set_pointer_capture(event.pointer_id());
                }
                on:pointermove=move |event| {
                    if drag.get_untracked().is_some() {
                        event.stop_propagation();
                    }
                    headers.on_pointer_move(drag, &event);
                }
                on:pointercancel=move |_| drag.set(None)
                on:click=move |event| {
                    event.stop_propagation();
                    let dragged = drag.get_untracked().is_some_and(|drag| drag.moved);
                    drag.set(None);
                    if !dragged {
                        headers.toggle_fold(node);
                    }
                }
                on:keydown=move |event| headers.on_key_down(node, &event)
                on:mouseenter=move |_| selection.highlight(Some(Target::Node(node)))
                on:mouseleave=move |_| selection.highlight(None)
            ></button>
        }
    };
    view! {
        <div class="lane-heads" role="group" aria-label=tr!("Lanes")>
            // Keep the DOM in node order, so that a header keeps its focus when it moves.
            <For each=move || (0..headers.names.with(Vec::len)).map(|n| NodeId(n as u16)) key=|node| *node children=header/>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::super::geometry::MAX_GAP_PX;
    use super::*;

    fn order(layout: &LaneLayout) -> Vec<u16> {
        layout.order().iter().map(|node| node.0).collect()
    }

    #[test]
    fn lanes_fill_the_height_within_limits() {
        let layout = LaneLayout::default().resized(5);
        assert_eq!(layout.ys(196.0, MAX_GAP_PX), [38.0, 70.0, 102.0, 134.0, 166.0]);
        let gap = |lanes: usize, height: f64| {
            let ys = LaneLayout::default().resized(lanes).ys(height, MAX_GAP_PX);
            ys.get(1).map_or(0.0, |second| second - ys[0])
        };
        assert_eq!((gap(200, 196.0), gap(2, 900.0)), (MIN_GAP_PX, MAX_GAP_PX));
        assert_eq!(LaneLayout::default().resized(1).ys(900.0, MAX_GAP_PX), [TOP_PX]);
    }

    #[test]
    fn folding_gives_space_to_other_lanes() {
        let mut layout = LaneLayout::default().resized(5);
        assert!(layout.toggle_fold(NodeId(2)));
        let ys = layout.ys(196.0, MAX_GAP_PX);
        assert_eq!((ys[0], ys[4].round()), (TOP_PX, 196.0 - BOTTOM_PX), "lanes should still fill the height");
        assert!(ys[1] - ys[0] > 32.0 && ys[2] - ys[1] < 32.0);
        assert!(!layout.toggle_fold(NodeId(2)));
        assert_eq!(layout, LaneLayout::default().resized(5));
    }

    #[test]
    fn reorders_lanes_and_appends_new_ones() {
        let mut layout = LaneLayout::default().resized(4);
        layout.move_to(NodeId(3), 0);
        layout.move_to(NodeId(0), 99);
        assert_eq!(order(&layout), [3, 1, 2, 0]);
        assert_eq!(layout.ys(200.0, MAX_GAP_PX)[3], TOP_PX);
        assert_eq!(order(&layout.clone().resized(6)), [3, 1, 2, 0, 4, 5]);
        assert_eq!(order(&layout.resized(2)), [1, 0]);
    }

    #[test]
    fn finds_nearest_row() {
        let layout = LaneLayout::default().resized(3);
        let ys = layout.ys(132.0, MAX_GAP_PX);
        let row_at = |y: f64| layout.row_at(&ys, y);
        assert_eq!((row_at(-50.0), row_at(ys[1] + 5.0), row_at(1e9)), (0, 1, 2));
    }
}
