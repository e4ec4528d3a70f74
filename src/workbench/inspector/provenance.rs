//! The provenance of a node's state, which is the event that last changed each of its values.
//! Computed on demand, because it replays part of the run.

use faultline_lab::truncate;
use faultline_model::NodeId;
use faultline_sim::{FieldOrigin, LastChange, Timeline};

use crate::session::Session;
use crate::ui::widgets::event_chain::{self, ChainItem};
use crate::ui::*;

const MAX_VALUE_CHARS: usize = 48;

/// Renders a button that expands to show the provenance of a node's state.
pub fn provenance_panel(session: Session, node: NodeId) -> View {
    let open = RwSignal::new(false);
    let name = untrack(|| session.node(node)).map(|view| view.id).unwrap_or_default();
    let title = tr!("How {node} reached this state", node = name);
    let entries = Memo::new(move |_| {
        // During playback, this would be recomputed every frame and change too fast to read.
        if !open.get() || session.playing.get() {
            return vec![];
        }
        session.with_timeline(|timeline| provenance_steps(timeline, node)).unwrap_or_default()
    });
    let content = {
        let title = title.clone();
        move || match (open.get(), session.playing.get()) {
            (false, _) => ().into_view(),
            (true, true) => view! { <p class="panel-lead">{tr!("Pause playback to see this.")}</p> },
            (true, false) => event_chain::list(session, &title, "past", entries.get(), |_| ()),
        }
    };
    view! {
        <div class="past-box">
            <button
                type="button"
                class="chip"
                aria-expanded=move || open.get().to_string()
                on:click=move |_| open.update(|open| *open = !*open)
            >
                {title.clone()}
            </button>
            {content}
        </div>
    }
}

/// Returns an entry such as "term 3 (was 2)" for each value, linked to the event that set it.
fn provenance_steps(timeline: &Timeline, node: NodeId) -> Vec<ChainItem> {
    let origins = timeline.origins(node, timeline.cursor());
    let (stage, fields): (Vec<_>, Vec<_>) = origins.into_iter().partition(|origin| origin.on_stage);
    // Skip fields that duplicate a value shown on the stage.
    let is_duplicate =
        |field: &FieldOrigin| stage.iter().any(|value| value.label.eq_ignore_ascii_case(&field.label));
    let fields: Vec<FieldOrigin> = fields.into_iter().filter(|field| !is_duplicate(field)).collect();
    stage.iter().chain(&fields).map(|origin| step(timeline, origin)).collect()
}

fn step(timeline: &Timeline, origin: &FieldOrigin) -> ChainItem {
    let FieldOrigin { label, value, previous, last_change, .. } = origin;
    let value = truncate(value, MAX_VALUE_CHARS);
    let description = match previous.is_empty() {
        true => format!("{label} {value}"),
        false => tr!("{label} {value} (was {previous})", previous = truncate(previous, MAX_VALUE_CHARS)),
    };
    match last_change {
        LastChange::Event(event) => ChainItem::new(timeline, *event, description),
        LastChange::Start => ChainItem {
            text: tr!("since the start of the run").to_owned(),
            ..ChainItem::new(timeline, 0, description)
        },
        LastChange::Earlier => ChainItem {
            text: tr!("no recent changes").to_owned(),
            time: String::new(),
            ..ChainItem::new(timeline, 0, description)
        },
    }
}
