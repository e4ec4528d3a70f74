//! Continuity: each layout of a lesson keeps the machines where the last one had them, as far as there is room.
//!
//! The stage is laid out again in each step, and whenever a learner's run needs more room than was reserved.
//! A template keeps the formation, but a card that grows would still push its neighbors aside.

use crate::geometry::Point;
use crate::layout::plan_after;
use crate::{Arrangement, Canvas, Layout, Requirements};

/// The most machines whose directions are compared, which bounds the cost for a crowd.
const MAX_COMPARED: usize = 12;
/// Lays out a stage over time, so that its machines keep their places.
#[derive(Clone, Debug, Default)]
pub struct Planner {
    last: Option<Plan>,
}

/// A layout and its inputs.
#[derive(Clone, Debug)]
struct Plan {
    needs: Requirements,
    arrangement: Arrangement,
    canvas: Canvas,
    layout: Layout,
}

impl Planner {
    /// Like [`crate::plan`], but stays close to the last layout.
    pub fn plan(&mut self, needs: &Requirements, arrangement: &Arrangement, canvas: Canvas) -> Layout {
        let precedent = self.last.as_ref().filter(|last| last.is_precedent_for(needs, arrangement, canvas));
        if let Some(last) = precedent.filter(|last| last.needs == *needs) {
            return last.layout.clone();
        }
        let layout = plan_after(precedent.map(|last| &last.layout), needs, arrangement, canvas);
        self.last = (!layout.awaits_fallback()).then(|| Plan {
            needs: needs.clone(),
            arrangement: arrangement.clone(),
            canvas,
            layout: layout.clone(),
        });
        layout
    }
}

impl Plan {
    /// Returns `true` if a plan with the given inputs has the same machines in the same room.
    fn is_precedent_for(&self, needs: &Requirements, arrangement: &Arrangement, canvas: Canvas) -> bool {
        let figure = |needs: &Requirements| needs.figure.as_ref().map(|figure| figure.kind);
        let has_same_cast =
            self.needs.nodes.iter().map(|it| &it.key).eq(needs.nodes.iter().map(|it| &it.key));
        has_same_cast
            && self.layout.cards.len() == needs.nodes.len()
            && (&self.arrangement, self.canvas, figure(&self.needs)) == (arrangement, canvas, figure(needs))
    }
}

/// Returns `true` if the direction from each machine to each other turns by at most 45°, given their old and new places.
pub fn keeps_formation(moves: &[[Point; 2]]) -> bool {
    let keeps_direction = |a: &[Point; 2], b: &[Point; 2]| {
        let (old, new) = (a[0].direction(b[0]), a[1].direction(b[1]));
        old.x * new.x + old.y * new.y >= std::f64::consts::FRAC_1_SQRT_2
    };
    let mut compared = moves.iter().enumerate().take(MAX_COMPARED);
    compared.all(|(index, a)| moves[..index].iter().all(|b| keeps_direction(a, b)))
}
