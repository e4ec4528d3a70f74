//! The stage's state, and the reactive pipeline from the session to a scene and its layout.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_model::NodeId;
use faultline_player::Touch;
use faultline_scene::{
    Canvas, Casting, Gesture, Layout, Message, Overlay, Planner, Point, Rect, Requirements, Scene, Tone,
    describe,
};
use faultline_sim::{LinkView, Loss};
use leptos::html::Div;

use super::renderer::{Renderer, set};
use super::viewport::Viewport;
use crate::session::{
    Controller, CurrentRun, Feature, LostMessage, Playback, Restrictions, RunEditor, Selection, Snapshot,
    StageEffects, StageSetup, Target, ViewMode, use_controller, use_current_lesson, use_editor, use_playback,
    use_restrictions, use_run, use_selection, use_stage_effects, use_stage_setup, use_view_mode,
};
use crate::stage::faults::{MenuAnchor, has_actions};
use crate::ui::*;

/// The smallest size that a scene is laid out for, in pixels. A smaller stage scales it down.
const MIN_SIZE: (f64, f64) = (280.0, 200.0);
/// The number of events for which a lesson keeps a lost message on the stage.
const LOSS_EVENTS: u32 = 4;

/// The stage's calls to the sandbox's tools, which keep their code out of a lesson's download.
#[derive(Clone, Copy)]
pub struct ToolHooks {
    /// Gives an overlay the chosen tool's handles.
    pub draw: Callback<Overlay, Overlay>,
    /// Responds to a touch, or returns `false`.
    pub touch: Callback<Touch, bool>,
}

handle! {
    /// A copyable handle to the stage's state.
    StageContext of StageSignals
}

/// The state behind a [`StageContext`].
pub struct StageSignals {
    pub run: CurrentRun,
    pub playback: Playback,
    pub editor: RunEditor,
    pub selection: Selection,
    pub mode: ViewMode,
    pub controller: Controller,
    pub setup: StageSetup,
    pub effects: StageEffects,
    pub restrictions: Restrictions,
    pub tools: Option<ToolHooks>,
    /// The element that contains the picture and receives pointer events.
    pub field: NodeRef<Div>,
    pub viewport: RwSignal<Viewport>,
    /// The size of the whole picture, including the parts that are out of view when zoomed in.
    pub canvas: Memo<Canvas>,
    pub scene: Memo<Rc<Scene>>,
    pub layout: Memo<Rc<Layout>>,
    /// Plans the layout again. See [`Layout::awaits_fallback`].
    pub fallback_arrived: RwSignal<()>,
    /// Notifies its subscribers on every animation frame in which something moved.
    pub renderer: RwSignal<Renderer>,
    /// Stays `true` once a frame has had particles, so that the canvas isn't recreated as traffic varies.
    pub has_had_particles: Memo<bool>,
    pub menu: RwSignal<Option<MenuAnchor>>,
    /// The target under the pointer when it was pressed. A message may move away before the click.
    pub pressed: StoredValue<Option<Target>>,
    /// Whether the last press became a drag, so that the click that follows it means nothing.
    pub has_dragged: StoredValue<bool>,
    /// The partition line being drawn, in picture coordinates.
    pub sketch: RwSignal<Vec<Point>>,
}

/// Returns the enclosing stage. Panics outside of one.
pub fn use_stage() -> StageContext {
    expect_context::<StageContext>()
}

impl StageContext {
    /// Creates the state for a stage and adds it to the context.
    pub fn provide() -> StageContext {
        let (run, mode) = (use_run(), use_view_mode());
        let (setup, effects) = (use_stage_setup(), use_stage_effects());
        let field = NodeRef::new();
        let stretch = RwSignal::new(Stretch::default());
        let viewport = track_viewport(field, stretch);
        let canvas = Memo::new(move |_| {
            let Viewport { width, height, zoom, .. } = viewport.get();
            let Stretch { spare, taken } = stretch.get();
            Canvas { width: width * zoom, height: (height - taken) * zoom, spare_height: spare }
        });
        let arrangement = Memo::new(move |_| {
            let chosen = mode.arrangement().filter(|_| mode.shows_details());
            chosen.unwrap_or_else(|| setup.staging().arrangement.clone())
        });
        let casting = Memo::new(move |_| setup.staging().casting.clone());
        let selection = use_selection();
        let tools = use_context::<ToolHooks>();
        let scene = Memo::new_owning(move |_| {
            let overlay = Overlay { drag: effects.drag(), ..setup.staging().overlay.clone() };
            let overlay = if let Some(tools) = tools { tools.draw.run(overlay) } else { overlay };
            let mut scene = scene(run, setup, overlay, &casting.read());
            if mode.shows_details() {
                mark_violators(&mut scene, selection);
            }
            (Rc::new(scene), true)
        });
        let requirements = track_requirements(casting, scene);
        let planner = RefCell::new(Planner::default());
        let fallback_arrived = RwSignal::new(());
        let layout = Memo::new_owning(move |_| {
            fallback_arrived.track();
            let (requirements, arrangement, canvas) = (requirements.get(), arrangement.read(), canvas.get());
            let layout = planner.borrow_mut().plan(&requirements.borrow(), &arrangement, canvas);
            (Rc::new(layout), true)
        });
        effect(move |_| {
            let taken = layout.get().height() - canvas.get().height;
            set(&field.get()?.into(), "style", &format!("--taken:{}", taken as u32));
            Some(())
        });
        let renderer = RwSignal::new(Renderer::default());
        let stage = StageContext::from_signals(StageSignals {
            run,
            playback: use_playback(),
            editor: use_editor(),
            selection,
            mode,
            controller: use_controller(),
            setup,
            effects,
            restrictions: use_restrictions(),
            tools,
            field,
            viewport,
            canvas,
            scene,
            layout,
            fallback_arrived,
            renderer,
            has_had_particles: Memo::new(move |had| {
                had == Some(&true) || !renderer.read().particles().is_empty()
            }),
            menu: RwSignal::new(None),
            pressed: StoredValue::new(None),
            has_dragged: StoredValue::new(false),
            sketch: RwSignal::new(vec![]),
        });
        provide_context(stage);
        stage
    }

    /// Returns the bounds of a node's card, or `None` if the node is hidden.
    pub fn card(self, node: NodeId) -> Option<Rect> {
        let place = || self.renderer.with_untracked(|renderer| renderer.frame()?.hosted_bounds(node));
        self.layout.get_untracked().card(node).or_else(place)
    }

    /// Passes on a touch to the tools, or else to the page.
    pub fn touch(self, touch: Touch) {
        if !self.tools.is_some_and(|tools| tools.touch.run(touch.clone())) {
            self.controller.send(touch);
        }
    }

    /// Passes on a tap. Returns `false` if the target's menu should open instead.
    pub fn tap(self, target: faultline_scene::Target) -> bool {
        match self.tools {
            Some(tools) => tools.touch.run(Touch::Tap(target)),
            None => self.controller.tap(target),
        }
    }

    /// Returns `true` if dragging across the stage draws a partition. Reactive.
    pub fn can_draw(self) -> bool {
        self.scene.with(|scene| scene.handles.iter().any(|it| it.gesture == Gesture::Partition))
    }

    /// Returns `true` if every node, message and link has a menu of all its faults.
    pub fn has_menus(self) -> bool {
        let is_sandbox = self.tools.is_some() && !self.restrictions.disables(Feature::Faults);
        is_sandbox || untrack(|| self.setup.config().has_menus)
    }

    /// Returns the different messages that lie in one stack with `target`, if there are any.
    pub fn stack_of(self, target: &Target) -> Option<Vec<Message>> {
        // The list is of moves, and under the tools a tap makes none.
        let (Target::Msg(id), None) = (target.clone(), self.tools) else { return None };
        let scene = self.scene.get_untracked();
        let stack = self.renderer.with_untracked(|renderer| renderer.frame()?.stack_of(&scene, id))?;
        Some(stack.into_iter().cloned().collect())
    }

    /// Selects `target` and opens its menu. Opens none that would be empty or of no use yet.
    pub fn open_menu(self, target: Target) {
        if !has_actions(self, &target) {
            self.touch(Touch::Explain(target.on_stage()));
            return;
        }
        if self.editor.check_unlocked().is_err() {
            return;
        }
        let Some((center, radius)) = self.renderer.with(|renderer| renderer.locate(&target)) else { return };
        self.selection.select(Some(target.clone()));
        let bounds = self.to_field(Rect::around(center, 2.0 * radius, 2.0 * radius));
        let Point { x, y } = bounds.center();
        self.menu.set(Some(MenuAnchor::beside(
            target,
            (x, y),
            bounds.width / 2.0 + 8.0,
            self.field_size().x,
        )));
    }

    /// Converts a rectangle from picture coordinates to CSS pixels within the field.
    pub fn to_field(self, bounds: Rect) -> Rect {
        self.viewport.get().to_field(bounds, self.field_size())
    }

    fn field_size(self) -> Point {
        let size =
            self.field.get().map(|it| Point { x: it.client_width().into(), y: it.client_height().into() });
        size.unwrap_or_default()
    }
}

/// The height that the style sheet lets the field add for a crowded picture, and the part of it in use, in pixels.
#[derive(Clone, Copy, Default)]
struct Stretch {
    spare: f64,
    taken: f64,
}

impl Stretch {
    fn of(field: &web_sys::Element) -> Option<Stretch> {
        let style = window().get_computed_style(field).ok()??;
        let read = |name| Some(f64::from(style.get_property_value(name).ok()?.trim().parse::<u32>().ok()?));
        let spare = read("--spare")?;
        Some(Stretch { spare, taken: read("--taken").unwrap_or(0.0).min(spare) })
    }
}

/// Creates a viewport that follows the size of `field`, and keeps `stretch` in step with it.
fn track_viewport(field: NodeRef<Div>, stretch: RwSignal<Stretch>) -> RwSignal<Viewport> {
    let (size, viewport) = (use_element_size(field), RwSignal::new(Viewport::new(MIN_SIZE.0, MIN_SIZE.1)));
    let (setup, lesson) = (use_stage_setup(), use_current_lesson());
    let rigid_parts = Memo::new(move |_| {
        let (is_lesson, staging) = (lesson.status().is_some(), setup.staging());
        (is_lesson && staging.casting.has_screens(), staging.casting.figure.filter(|_| is_lesson))
    });
    effect(move |_| {
        let (has_screens, figure) = rigid_parts.get();
        size.width.track();
        size.height.track();
        // Measure directly, because the first resize event arrives only after the first render.
        let field = field.get()?;
        let (width, height) = (f64::from(field.client_width()), f64::from(field.client_height()));
        if width > 0.0 {
            let room = Stretch::of(&field).unwrap_or_default();
            let (width, height) = (width.max(MIN_SIZE.0), height.max(MIN_SIZE.1));
            let canvas = Canvas { width, height, spare_height: room.spare - room.taken };
            let Canvas { width, height, .. } = canvas.enlarged_for(has_screens, figure);
            stretch.set(room);
            viewport.update(|viewport| viewport.resize(width, height));
        }
        Some(())
    });
    viewport
}

/// Describes the world at the cursor, adding the messages that have just been lost.
fn scene(run: CurrentRun, setup: StageSetup, mut overlay: Overlay, casting: &Casting) -> Scene {
    let (snapshot, config) = (run.snapshot(), setup.config());
    for lost in snapshot.lost_messages.iter().filter(|lost| is_recent(lost, &snapshot)) {
        // The page may already mark this loss itself.
        if overlay.lost.iter().any(|(message, ..)| message.msg_id == lost.message.msg_id) {
            continue;
        }
        // A loss during a step's setup isn't part of what the learner watches.
        let message = config.labels.label_lost(&lost.message).filter(|_| lost.event > run.start_cursor());
        overlay.lost.extend(message.map(|message| (message, lost.progress, lost.loss)));
    }
    let mut scene = run
        .with_timeline(|timeline| describe(&snapshot.view, Some(timeline.world()), casting, &overlay))
        .unwrap_or_else(|| describe(&snapshot.view, None, casting, &overlay));
    scene.has_menus = config.has_menus;
    scene
}

/// Outlines the nodes that are involved in a violated property.
fn mark_violators(scene: &mut Scene, selection: Selection) {
    let evidence = selection.evidence();
    for node in scene.nodes.iter_mut().filter(|node| evidence.nodes.contains(&node.id)) {
        node.outline = Tone::Bad;
        node.description = tr!("{name}, in a violation", name = node.description);
    }
}

/// Returns `true` if a lost message should still be marked. Its age is in events, because playback skips idle time.
fn is_recent(lost: &LostMessage, snapshot: &Snapshot) -> bool {
    let age = snapshot.cursor.saturating_sub(lost.event);
    let is_cut = |link: &LinkView| {
        link.cut && (link.from.node, link.to.node) == (lost.message.from.node, lost.message.to.node)
    };
    match lost.loss {
        // The crashed receiver is explanation enough.
        Loss::Down => age == 0,
        // On a link that has healed, the mark would suggest a new loss.
        Loss::Cut if !snapshot.view.links.iter().any(is_cut) => false,
        _ => age <= LOSS_EVENTS,
    }
}

/// Returns the room needed by all scenes so far. The memo notifies only when that room grows or is reset, which
/// happens when the scenario, the casting or the lesson's own requirements change.
fn track_requirements(casting: Memo<Casting>, scene: Memo<Rc<Scene>>) -> Memo<Rc<RefCell<Requirements>>> {
    let (run, setup) = (use_run(), use_stage_setup());
    let scenario = Memo::new(move |_| run.scenario());
    let rehearsed = Memo::new(move |_| setup.staging().requirements.clone());
    let initial = Memo::new_owning(move |_| {
        scenario.track();
        casting.track();
        (Rc::new(RefCell::new(rehearsed.get())), true)
    });
    Memo::new_owning(move |old: Option<Rc<RefCell<Requirements>>>| {
        let requirements = initial.get();
        let grew = requirements.borrow_mut().include(&scene.get());
        let was_reset = old.is_none_or(|old| !Rc::ptr_eq(&old, &requirements));
        (requirements, grew || was_reset)
    })
}
