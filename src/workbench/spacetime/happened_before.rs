//! Tools for exploring happened-before: causal cones, paths between events and vector timestamps.

use super::cones::{CausalHighlight, Cone, describe_cone, describe_path, format_vector, path_through};
use super::model::DiagramModel;
use super::state::DiagramState;
use crate::session::Target;
use crate::ui::*;

impl DiagramState {
    /// Returns the event that the causality tools act on: the focused event, the selected event or the
    /// event at the cursor, in that order of preference.
    pub fn current_event(self) -> Option<u32> {
        let selected = match self.selection.selected() {
            Some(Target::Event(event)) => Some(event),
            _ => None,
        };
        let cursor = Some(self.run.cursor()).filter(|&cursor| cursor != 0);
        self.focused_event.get().or(selected).or(cursor).filter(|&event| event <= self.run.len())
    }

    /// Toggles the highlight on the causal past or future of `event` and announces the result.
    pub fn toggle_cone(self, event: u32, future: bool) {
        self.highlight.update(|highlight| *highlight = highlight.toggled(event, future));
        self.announce_highlight();
    }

    /// Toggles path picking, in which the next click picks the end of a path from the current event.
    pub fn toggle_path_picking(self) {
        let from = untrack(|| self.current_event()).filter(|_| !self.picking_path.get_untracked());
        self.picking_path.set(from.is_some());
        if let Some(from) = from {
            self.selection.select(Some(Target::Event(from)));
            announce(tr!("Select the event to find a path to from event {from}."));
        }
    }

    /// Highlights a causal path between the selected event and `to`, whichever happened first.
    pub fn find_path(self, to: u32) {
        self.picking_path.set(false);
        let from = match untrack(|| self.selection.selected()) {
            Some(Target::Event(event)) if event != to => event,
            _ => {
                announce(tr!("Select the first event with Enter, then move to the second and press T."));
                return;
            }
        };
        self.highlight.set(CausalHighlight { event: from, path_end: to, ..CausalHighlight::default() });
        self.announce_highlight();
    }

    /// Clears the causal highlight and cancels path picking.
    pub fn clear_highlight(self) {
        self.picking_path.set(false);
        self.highlight.set(CausalHighlight::default());
    }

    fn announce_highlight(self) {
        if let Some(sentence) = untrack(|| self.describe_highlight()) {
            announce(sentence);
        }
    }

    /// Describes the causal highlight in a sentence.
    pub fn describe_highlight(self) -> Option<String> {
        let highlight = self.highlight.get();
        if !highlight.is_active() {
            return None;
        }
        self.model.with(|model| {
            let causality = model.causality.as_ref()?;
            if highlight.path_end == 0 {
                return Some(describe_cone(causality, highlight.event));
            }
            let ends = path_endpoints(highlight);
            let path = causality.path(ends.0, ends.1);
            self.run.with_timeline(|it| describe_path(it.events(), &model.names, ends, path.as_deref()))
        })
    }

    /// Toggles vector timestamps. When turning them on, announces the timestamp of `event`.
    pub fn toggle_vectors(self, event: u32) {
        self.show_vectors.update(|visible| *visible = !*visible);
        if let Some(sentence) = untrack(|| self.describe_vector(event)) {
            announce(sentence);
        }
    }

    /// Describes the vector timestamp of `event`, or returns `None` if vector timestamps are off.
    pub fn describe_vector(self, event: u32) -> Option<String> {
        let describe = |model: &DiagramModel| {
            let mut vector = model.causality.as_ref()?.vector_timestamp(event);
            vector.resize(model.names.len(), 0);
            Some(tr!("Vector timestamp: {vector}.", vector = format_vector(&vector, &model.names)))
        };
        self.show_vectors.get().then(|| self.model.with(describe)).flatten()
    }
}

/// Returns the endpoints of the highlighted path, earlier event first.
fn path_endpoints(highlight: CausalHighlight) -> (u32, u32) {
    (highlight.event.min(highlight.path_end), highlight.event.max(highlight.path_end))
}

/// Returns the causal highlight as `(CSS class, SVG path)` pairs in paint order.
pub fn causal_shapes(diagram: DiagramState) -> Memo<Vec<(&'static str, String)>> {
    let highlight = diagram.highlight;
    let cones = Memo::new(move |_| {
        let highlight = highlight.get();
        let cone = |model: &DiagramModel| {
            let causality = model.causality.as_ref()?;
            let side = |enabled: bool, future| enabled.then(|| Cone::new(causality, highlight.event, future));
            Some([side(highlight.past, false), side(highlight.future, true)])
        };
        diagram.model.with(cone).into_iter().flatten().flatten().collect::<Vec<Cone>>()
    });
    let path = Memo::new(move |_| {
        let highlight = highlight.get();
        let (from, to) = path_endpoints(highlight);
        let find = |model: &DiagramModel| model.causality.as_ref()?.path(from, to);
        (highlight.path_end != 0).then(|| diagram.model.with(find)).flatten().unwrap_or_default()
    });
    Memo::new(move |_| {
        let mut shapes = vec![];
        if cones.with(Vec::is_empty) && path.with(Vec::is_empty) {
            return shapes;
        }
        let (frame, (from, to)) = (diagram.frame.get(), diagram.window.get());
        let aggregated = diagram.is_aggregated();
        diagram.model.with(|model| {
            for cone in cones.get() {
                let limit = if cone.future { frame.x(to) } else { frame.x(from) };
                // An aggregated window doesn't show individual messages.
                let arrows = model.trace.arrows_in(from, to).copied().take_while(|_| !aggregated);
                let lanes = diagram.lanes.with(|lanes| lanes.order().to_vec());
                let (outline_class, interior_class) = if cone.future {
                    ("cone future", "cone-path future")
                } else {
                    ("cone past", "cone-path past")
                };
                shapes.push((outline_class, cone.outline(&model.trace, &frame, &lanes, limit)));
                shapes.push((interior_class, cone.interior(&model.trace, &frame, limit, arrows)));
            }
            let events = path.get();
            if !events.is_empty() {
                shapes.push(("causal-path", path_through(&model.trace, &frame, &events)));
            }
        });
        shapes
    })
}
