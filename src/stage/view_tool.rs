//! The learner's choice of arrangement, clock display and zoom. None of these affects the run.

use faultline_model::NodeId;
use faultline_scene::{Arrangement, NodePosition, Point};
use serde::Serialize;

use super::context::{StageContext, use_stage};
use super::viewport::Viewport;
use crate::ui::*;

/// The zoom factor of one button press.
const ZOOM_STEP: f64 = 1.5;

/// The toolbar's View panel.
#[component]
pub fn ViewTool() -> impl IntoView {
    let stage = use_stage();
    let current = Memo::new(move |_| stage.arrangement.with(Arrangement::slug));
    let is_free = Memo::new(move |_| matches!(*stage.arrangement.read(), Arrangement::Free(_)));
    let authored = move || untrack(|| stage.setup.staging().arrangement.clone());
    let choices = Memo::new(move |_| {
        let own = Some(stage.setup.staging().arrangement.clone());
        let is_pair =
            stage.scene.with(|scene| scene.nodes.iter().filter(|node| !node.is_client).count() <= 2);
        let general = Arrangement::all().into_iter().filter(|it| is_pair || *it != Arrangement::Pair);
        own.filter(|it| Arrangement::from_slug(it.slug()).is_none())
            .into_iter()
            .chain(general)
            .collect::<Vec<_>>()
    });
    let on_change = move |event| {
        let arrangement = Arrangement::from_slug(&event_target_value(&event)).unwrap_or_else(authored);
        announce(tr!("Layout: {layout}", layout = arrangement.label()));
        select(stage, arrangement);
    };
    let option = move |arrangement: Arrangement| {
        let slug = arrangement.slug();
        view! { <option value=slug selected=move || current.get() == slug>{arrangement.label()}</option> }
    };
    let switch = move |label: &'static str, on: RwSignal<bool>| {
        view! {
            <label class="switch">
                <input
                    type="checkbox"
                    role="switch"
                    prop:checked=move || on.get()
                    on:change=move |event| on.set(event_target_checked(&event))
                />
                <span>{label}</span>
            </label>
        }
    };
    let button = move |label: &'static str, change: fn(&mut Viewport)| {
        view! { <button class="btn" on:click=move |_| stage.viewport.update(change)>{label}</button> }
    };
    view! {
        <label class="field">
            <span>{tr!("Layout")}</span>
            <select class="select" on:change=on_change>{move || choices.get().into_iter().map(option).collect_view()}</select>
        </label>
        {move || is_free.get().then(|| switch(tr!("Arrange: drag nodes, or arrow keys"), stage.arranging))}
        {switch(tr!("Clocks"), stage.show_clocks)}
        {untrack(|| stage.setup.staging().casting.figure).map(|_| switch(tr!("Figure"), stage.show_figure))}
        <div class="row">
            {button(tr!("Larger"), |viewport| viewport.zoom_by(ZOOM_STEP, None))}
            {button(tr!("Smaller"), |viewport| viewport.zoom_by(1.0 / ZOOM_STEP, None))}
            {button(tr!("Fit"), Viewport::fit)}
        </div>
    }
}

/// Switches to another kind of arrangement. The free one starts from the nodes' current positions.
fn select(stage: StageContext, arrangement: Arrangement) {
    let choice = if let Arrangement::Free(_) = arrangement {
        stage.arranging.set(true);
        let scene = stage.scene.get_untracked();
        let positions =
            scene.nodes.iter().filter_map(|node| position_at(stage, node.id, stage.card(node.id)?.center()));
        Some(Arrangement::Free(positions.collect()))
    } else {
        // Prefer the lesson's arrangement of the same kind, which may have parameters.
        let lesson = untrack(|| stage.setup.staging().arrangement.slug());
        (lesson != arrangement.slug()).then_some(arrangement)
    };
    save(stage, choice);
}

/// Returns the entry of a free arrangement that centers `node` on `center`.
fn position_at(stage: StageContext, node: NodeId, center: Point) -> Option<NodePosition> {
    let name = stage.scene.get_untracked().node(node)?.key.clone();
    let Point { x, y } = stage.layout.get_untracked().free_position(node, center)?;
    let thousandths = |fraction: f64| (fraction.clamp(0.0, 1.0) * 1_000.0).round() as u16;
    Some(NodePosition { node: name, x: thousandths(x), y: thousandths(y) })
}

/// Moves a node in the free arrangement and returns its new position.
pub fn move_node(stage: StageContext, node: NodeId, center: Point) -> Option<NodePosition> {
    let Arrangement::Free(mut positions) = stage.arrangement.get_untracked() else { return None };
    let position = position_at(stage, node, center)?;
    positions.retain(|other| other.node != position.node);
    positions.push(position.clone());
    save(stage, Some(Arrangement::Free(positions)));
    Some(position)
}

/// Returns the session storage and this page's key in it. Storage is unavailable in some iframes.
fn storage() -> Option<(web_sys::Storage, String)> {
    let page = document().document_element()?.get_attribute("data-page").unwrap_or_default();
    Some((window().session_storage().ok()??, format!("faultline.layout.{page}")))
}

/// Returns the arrangement that the learner chose before reloading the page.
pub fn saved_arrangement() -> Option<Arrangement> {
    let (storage, key) = storage()?;
    crate::platform::json::from_value(&js_sys::JSON::parse(&storage.get_item(&key).ok()??).ok()?)
}

/// Applies and stores the learner's choice. `None` restores the page's default.
fn save(stage: StageContext, choice: Option<Arrangement>) {
    let json = choice.as_ref().and_then(|arrangement| {
        let value = arrangement.serialize(&serde_wasm_bindgen::Serializer::json_compatible()).ok()?;
        js_sys::JSON::stringify(&value).ok().map(String::from)
    });
    // If storage is full, the choice lasts until the page is closed.
    let _ = storage().map(|(storage, key)| match json {
        Some(json) => storage.set_item(&key, &json),
        None => storage.remove_item(&key),
    });
    stage.mode.set_arrangement(choice);
}
