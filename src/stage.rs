//! The animated picture of nodes, links and messages.
//!
//! `faultline_scene` decides what is drawn and where. This module puts its frames into the document and adds
//! interaction: focus, highlighting, gestures and menus.
//!
//! A lesson's player supplies the handles. In a playground, a tap makes its target's move if it has exactly one, and
//! otherwise opens a menu of all its faults. Under [`Tools`], the chosen tool supplies the handles for faults, and a tap
//! inspects its target. A right click, a long press and Shift+Enter always open the menu.

mod context;
mod early_input;
pub mod faults;
mod focus;
mod gestures;
mod handles;
mod particles;
mod partition;
mod picture;
mod reactions;
mod renderer;
mod ring;
mod tips;
mod tools;
mod viewport;

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_player::Touch;
use faultline_scene::Gesture;
use leptos::ev::{FocusEvent, KeyboardEvent, MouseEvent};

use self::context::StageContext;
use self::early_input::InputRecorder;
pub use self::faults::Actions;
use self::focus::event_target_of;
use self::particles::ParticleCanvas;
use self::picture::Picture;
pub use self::tools::{ClockUse, ToolButton, ToolStrip, Toolbar, Tools};
use crate::session::{Target, use_stage_effects, use_stage_setup};
use crate::stage::faults::Menu;
use crate::ui::widgets::{LazyPane, deferred, lazy, when_fetched};
use crate::ui::*;

/// The longest time between the two taps of a double tap.
const DOUBLE_TAP_MS: f64 = 400.0;

chunk! {
    extras: fn load_interaction(stage: StageContext, recorder: InputRecorder) -> LazyPane {
        Rc::new(move || {
            gestures::listen(stage, recorder.finish());
            view! {
                <Menu open=stage.menu/>
                {reactions::view(stage)}
                <p id="stage-keys">{tr!("Up and down arrows move focus. Enter activates. Esc leaves.")}</p>
            }
        })
    }
}
chunk! { extras: fn load_menu_opener() -> fn(StageContext, Target) { StageContext::open_menu } }
chunk! { figures: fn load_canvas(stage: StageContext) -> LazyPane { Rc::new(move || view! { <ParticleCanvas stage/> }) } }

/// The picture with its notices and menus.
#[component]
pub fn Stage() -> impl IntoView {
    let stage = StageContext::provide();
    let setup = use_stage_setup();
    view! {
        <section class="stage" role="region" aria-label=tr!("Stage") data-chapter=move || setup.config().chapter.to_string()>
            <Notices/>
            <Field stage/>
            <div class="stage-chart" node_ref=setup.chart_slot()></div>
        </section>
    }
}

/// Says that the picture is still loading, or in slow motion.
#[component]
fn Status(stage: StageContext) -> impl IntoView {
    // An effect waits until the field has been measured, whereas a memo would lay out a stage of the wrong size.
    let is_misfit = RwSignal::new(false);
    effect(move |_| {
        is_misfit.set_if_changed(stage.field.get().is_some() && stage.layout.get().awaits_fallback())
    });
    view! {
        <Show when=move || is_misfit.get()>{lazy(tr!("The picture"), move || fetch_fallback(stage))}</Show>
        <Show when=move || stage.setup.config().is_slowed && stage.playback.is_playing()>
            <span class="slow-motion">{tr!("Slow motion")}</span>
        </Show>
    }
}

/// Fetches the layouts for a window that the step's template doesn't fit, and lays the stage out again.
fn fetch_fallback(stage: StageContext) -> faultline_chunk::ChunkFuture<LazyPane> {
    Box::pin(async move {
        faultline_scene::Feature::Patterns.chunk().fetch().await?;
        stage.fallback_arrived.set(());
        Ok(Rc::new(|| ().into_view()) as LazyPane)
    })
}

/// The interactive area. It handles the events of all buttons in the picture.
#[component]
fn Field(stage: StageContext) -> impl IntoView {
    let effects = use_stage_effects();
    let recorder = InputRecorder::start();
    let last_catch = StoredValue::new(None);
    // A lesson's first step may ask for a tap, so only the menu waits for a chunk.
    let open_menu = move |target: Target| when_fetched(load_menu_opener, move |open| open(stage, target));
    let activate = move |target: Target| {
        if let Target::Msg(id) = target {
            // The second half of a double tap would release the message that the first half caught.
            let (now_ms, is_catch) =
                (js_sys::Date::now(), handles::find(stage, Gesture::Catch(id)).is_some());
            match last_catch.get_value() {
                Some((caught, at_ms)) if caught == id && now_ms - at_ms < DOUBLE_TAP_MS => return,
                _ => last_catch.set_value(is_catch.then_some((id, now_ms))),
            }
        }
        let is_picked_up = stage.tools.is_none() && ring::pick_up(stage, &target);
        if !is_picked_up && !target.on_stage().is_some_and(|it| stage.tap(it)) {
            open_menu(target);
        }
    };
    let on_click = move |event: MouseEvent| {
        let pressed = stage.pressed.try_update_value(Option::take).flatten();
        if stage.has_dragged.try_update_value(std::mem::take) == Some(true) && event.detail() > 0 {
            return;
        }
        let is_early = recorder.click(&event, stage.scene.get_untracked());
        if let Some(target) = pressed.or_else(|| event_target_of(&event)) {
            // A tap on a wire may be a near miss of a message, which only the code for gestures can tell.
            if is_early && matches!(target, Target::Link(..)) && !handles::can_cut(stage) {
                return;
            }
            recorder.discard();
            // The keyboard and screen readers reach each message of a stack, but a pointer only its top.
            if event.detail() > 0 && stage.stack_of(&target).is_some() {
                open_menu(target)
            } else {
                activate(target)
            }
        } else if let Some(handle) = handles::handle_of(stage, &event) {
            recorder.discard();
            handles::activate(stage, &handle);
        } else if event.target() == event.current_target() && !stage.scene.get_untracked().handles.is_empty()
        {
            stage.touch(Touch::Explain(None));
        }
    };
    let on_keydown = move |event: KeyboardEvent| {
        // While a member of a ring is being moved, Enter drops it.
        let is_activation =
            event.key() == "Enter" && !event.default_prevented() && untrack(|| effects.drag()).is_none();
        if let Some(target) = event_target_of(&event).filter(|_| is_activation) {
            event.prevent_default();
            if event.shift_key() && stage.has_menus() { open_menu(target) } else { activate(target) }
        } else if let Some(handle) = handles::handle_of(stage, &event).filter(|_| is_activation) {
            event.prevent_default();
            handles::activate(stage, &handle);
        }
    };
    let on_focus = move |event: FocusEvent| {
        stage.field.get().inspect(|field| focus::update_tab_stop(field));
        let Some(target) = event_target_of(&event) else { return };
        if let Target::Node(node) = target
            && let Some(card) = stage.card(node).filter(|_| stage.pressed.with_value(Option::is_none))
        {
            stage.viewport.update(|viewport| viewport.reveal(card.center()));
        }
        stage.selection.highlight(Some(target));
    };
    view! {
        <div
            class="stage-field"
            class:drawing=move || stage.can_draw()
            class:previewing=move || stage.effects.drag().is_some()
            class:zoomed=move || stage.viewport.get().is_zoomed()
            node_ref=stage.field
            on:pointerdown=move |event| recorder.press(event)
            on:click=on_click
            on:keydown=on_keydown
            on:focusin=on_focus
            on:focusout=move |_| stage.selection.highlight(None)
            on:pointerleave=move |_| stage.selection.highlight(None)
        >
            <Picture stage/>
            <Status stage/>
            <Show when=move || stage.has_had_particles.get()>
                {deferred(move || load_canvas(stage))}
            </Show>
            {deferred(move || load_interaction(stage, recorder))}
        </div>
    }
}
