//! Network partitions that are drawn across the stage.

mod line;

use faultline_model::NodeId;
use faultline_player::Touch;
use faultline_scene::{Point, Rect};
pub use line::extend;

use super::context::StageContext;
use crate::ui::*;

/// Returns the nodes on the first node's side of `line`, or `None` if it separates no nodes.
fn first_side(stage: StageContext, line: &[Point]) -> Option<Vec<NodeId>> {
    let (view, canvas) = (stage.run.view(), stage.canvas.get());
    let cards: Vec<_> = view.nodes.iter().map(|node| stage.card(node.node).map(Rect::center)).collect();
    // Nodes that the lesson hides stay with the first visible node.
    let fallback = *cards.iter().flatten().next()?;
    let positions: Vec<Point> = cards.iter().map(|center| center.unwrap_or(fallback)).collect();
    let sides = line::sides(line, &positions, canvas.width, canvas.height)?;
    Some(view.nodes.iter().map(|node| node.node).filter(|node| sides[node.index()] == sides[0]).collect())
}

/// Partitions the network along `line`, in place of any earlier partition.
pub fn partition_along(stage: StageContext, line: &[Point]) {
    stage.touch(Touch::Partition(first_side(stage, line).unwrap_or_default()));
}

/// The line being drawn.
#[component]
pub fn Sketch(stage: StageContext) -> impl IntoView {
    move || {
        let points: String = stage.sketch.read().iter().map(|point| format!("{point} ")).collect();
        (!points.is_empty())
            .then(|| view! { <path class="sketch" aria-hidden="true" d=format!("M{points}")/> })
    }
}
