//! The stage's state, and the reactive pipeline from the session to a scene and its layout.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_model::NodeId;
use faultline_player::Touch;
use faultline_scene::{
    Arrangement, Canvas, Casting, Clocks, Density, Gesture, Layout, Message, Planner, Point, Rect,
    Requirements, Scene, Tone, describe,
};
use faultline_sim::{LinkView, Loss};
use leptos::html::Div;

use super::renderer::{Renderer, set};
use super::view_tool::saved_arrangement;
use super::viewport::Viewport;
use crate::session::{
    Controller, CurrentRun, LostMessage, Playback, Restrictions, RunEditor, Selection, Snapshot,
    StageEffects, StageSetup, Target, ViewMode, use_controller, use_current_lesson, use_editor, use_playback,
    use_restrictions, use_run, use_selection, use_stage_effects, use_stage_setup, use_view_mode,
};
use crate::stage::faults::{MenuAnchor, has_actions};
use crate::ui::*;

/// The smallest size that a scene is laid out for, in pixels. A smaller stage scales it down.
const MIN_SIZE: (f64, f64) = (280.0, 200.0);
/// The furthest that the picture is scaled down to make room for a tool's panel. Beyond that, it's laid out again.
const MIN_SCALE: f64 = 0.55;
/// The number of events for which a lesson keeps a lost message on the stage.
const LOSS_EVENTS: u32 = 4;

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
    /// The element that contains the picture and receives pointer events.
    pub field: NodeRef<Div>,
    pub viewport: RwSignal<Viewport>,
    /// The size of the whole picture, including the parts that are out of view when zoomed in.
    pub canvas: Memo<Canvas>,
    /// The learner's arrangement in the workbench, or else the page's.
    pub arrangement: Memo<Arrangement>,
    pub scene: Memo<Rc<Scene>>,
    pub layout: Memo<Rc<Layout>>,
    /// Notifies its subscribers on every animation frame in which something moved.
    pub renderer: RwSignal<Renderer>,
    /// Stays `true` once a frame has had particles, so that the canvas isn't recreated as traffic varies.
    pub has_had_particles: Memo<bool>,
    pub menu: RwSignal<Option<MenuAnchor>>,
    /// The target under the pointer when it was pressed. A message may move away before the click.
    pub pressed: StoredValue<Option<Target>>,
    /// Whether the last press became a drag, so that the click that follows it means nothing.
    pub has_dragged: StoredValue<bool>,
    /// Whether playback is paused only because a message is being pressed.
    pub is_holding: StoredValue<bool>,
    /// The partition line being drawn, in picture coordinates.
    pub sketch: RwSignal<Vec<Point>>,
    pub partition_tool_open: RwSignal<bool>,
    pub show_clocks: RwSignal<bool>,
    /// Whether the workbench draws the page's figure, if it has one.
    pub show_figure: RwSignal<bool>,
    /// Whether the learner has enabled moving nodes in the free arrangement.
    pub arranging: RwSignal<bool>,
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
        if untrack(|| mode.arrangement().is_none()) {
            mode.set_arrangement(saved_arrangement());
        }
        let stretch = RwSignal::new(Stretch::default());
        let viewport = track_viewport(field, stretch);
        let canvas = Memo::new(move |_| {
            let Viewport { width, height, zoom, .. } = viewport.get();
            let density = if mode.shows_details() { Density::Workbench } else { Density::Lesson };
            let Stretch { spare, taken } = stretch.get();
            Canvas { width: width * zoom, height: (height - taken) * zoom, spare_height: spare, density }
        });
        let arrangement = Memo::new(move |_| {
            let chosen = mode.arrangement().filter(|_| mode.shows_details());
            chosen.unwrap_or_else(|| setup.staging().arrangement.clone())
        });
        let (show_clocks, show_figure) = (RwSignal::new(false), RwSignal::new(true));
        let casting = Memo::new(move |_| casting(mode, setup, show_clocks.get(), show_figure.get()));
        let selection = use_selection();
        let scene = Memo::new_owning(move |_| {
            (Rc::new(scene(run, mode, setup, effects, selection, &casting.read())), true)
        });
        let requirements = track_requirements(casting, scene);
        let planner = RefCell::new(Planner::default());
        let layout = Memo::new_owning(move |_| {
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
            field,
            viewport,
            canvas,
            arrangement,
            scene,
            layout,
            renderer,
            has_had_particles: Memo::new(move |had| {
                had == Some(&true) || !renderer.read().particles().is_empty()
            }),
            menu: RwSignal::new(None),
            pressed: StoredValue::new(None),
            has_dragged: StoredValue::new(false),
            is_holding: StoredValue::new(false),
            sketch: RwSignal::new(vec![]),
            partition_tool_open: RwSignal::new(false),
            show_clocks,
            show_figure,
            arranging: RwSignal::new(false),
        });
        provide_context(stage);
        stage
    }

    /// Returns the bounds of a node's card, or `None` if the node is hidden.
    pub fn card(self, node: NodeId) -> Option<Rect> {
        let place = || self.renderer.with_untracked(|renderer| renderer.frame()?.hosted_bounds(node));
        self.layout.get_untracked().card(node).or_else(place)
    }

    /// Returns `true` if dragging a node moves it. Reactive.
    pub fn can_arrange(self) -> bool {
        self.arranging.get()
            && self.arrangement.with(|arrangement| matches!(arrangement, Arrangement::Free(_)))
    }

    /// Returns `true` if dragging across the stage draws a partition. Reactive.
    pub fn can_draw(self) -> bool {
        let has_handle =
            || self.scene.with(|scene| scene.handles.iter().any(|it| it.gesture == Gesture::Partition));
        has_handle() || self.partition_tool_open.get()
    }

    /// Returns `true` if every node, message and link has a menu of all its faults.
    pub fn has_menus(self) -> bool {
        untrack(|| self.mode.shows_details() || self.setup.config().has_menus)
    }

    /// Resumes playback if it was paused because a message was pressed.
    pub fn end_hold(self) {
        if self.is_holding.try_update_value(std::mem::take) == Some(true) {
            self.playback.play();
        }
    }

    /// Returns the different messages that lie in one stack with `target`, if there are any.
    pub fn stack_of(self, target: &Target) -> Option<Vec<Message>> {
        let Target::Msg(id) = *target else { return None };
        let scene = self.scene.get_untracked();
        let stack = self.renderer.with_untracked(|renderer| renderer.frame()?.stack_of(&scene, id))?;
        Some(stack.into_iter().cloned().collect())
    }

    /// Selects `target` and opens its menu. In a lesson, opens none that would be empty or of no use yet.
    pub fn open_menu(self, target: Target) {
        if !self.mode.shows_details() && !has_actions(self, &target) {
            self.controller.send(Touch::Explain(target.on_stage()));
            return;
        }
        if !self.mode.shows_details() && self.editor.check_unlocked().is_err() {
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
    let (setup, mode, lesson) = (use_stage_setup(), use_view_mode(), use_current_lesson());
    let rigid_parts = Memo::new(move |_| {
        let (is_lesson, staging) = (lesson.status().is_some() && !mode.shows_details(), setup.staging());
        (is_lesson && staging.casting.has_screens(), staging.casting.figure.filter(|_| is_lesson))
    });
    effect(move |_| {
        let (has_screens, figure) = rigid_parts.get();
        size.width.track();
        size.height.track();
        // Measure directly, because the first resize event arrives only after the first render.
        let field = field.get()?;
        let (width, height) = (f64::from(field.client_width()), f64::from(field.client_height()));
        let fits_scaled =
            viewport.with_untracked(|old| old.width == width && height >= old.height * MIN_SCALE);
        let is_squeezed = fits_scaled && field.matches(".bar:has([aria-expanded=true]) ~ *") == Ok(true);
        if width > 0.0 && !is_squeezed {
            let room = Stretch::of(&field).unwrap_or_default();
            let (width, height) = (width.max(MIN_SIZE.0), height.max(MIN_SIZE.1));
            let canvas =
                Canvas { width, height, spare_height: room.spare - room.taken, density: Density::Lesson };
            let Canvas { width, height, .. } = canvas.enlarged_for(has_screens, figure);
            stretch.set(room);
            viewport.update(|viewport| viewport.resize(width, height));
        }
        Some(())
    });
    viewport
}

/// Returns the page's casting. The workbench keeps its drawings, colors and names, but hides nothing.
fn casting(mode: ViewMode, setup: StageSetup, show_clocks: bool, show_figure: bool) -> Casting {
    let mut casting = setup.staging().casting.clone();
    if mode.shows_details() {
        for (_, part) in &mut casting.parts {
            (part.shows, part.hidden) = (None, None);
            part.remove_screen();
        }
        casting.dots = false;
        casting.figure = casting.figure.filter(|_| show_figure);
        casting.clocks = if show_clocks { Clocks::Seconds } else { Clocks::Offset };
    }
    casting
}

/// Describes the world at the cursor, adding lost messages and, in the workbench, violated properties.
fn scene(
    run: CurrentRun,
    mode: ViewMode,
    setup: StageSetup,
    effects: StageEffects,
    selection: Selection,
    casting: &Casting,
) -> Scene {
    let (snapshot, is_lesson) = (run.snapshot(), !mode.shows_details());
    let mut overlay = setup.staging().overlay.clone();
    let config = setup.config();
    overlay.drag = effects.drag();
    // The workbench has menus instead.
    overlay.handles.retain(|_| is_lesson);
    for lost in snapshot.lost_messages.iter().filter(|lost| is_recent(lost, &snapshot, is_lesson)) {
        // The page may already mark this loss itself.
        if overlay.lost.iter().any(|(message, ..)| message.msg_id == lost.message.msg_id) {
            continue;
        }
        let message = if is_lesson {
            // A loss during a step's setup isn't part of what the learner watches.
            config.labels.label_lost(&lost.message).filter(|_| lost.event > run.start_cursor())
        } else {
            Some(lost.message.clone())
        };
        overlay.lost.extend(message.map(|message| (message, lost.progress, lost.loss)));
    }
    let mut scene = run
        .with_timeline(|timeline| describe(&snapshot.view, Some(timeline.world()), casting, &overlay))
        .unwrap_or_else(|| describe(&snapshot.view, None, casting, &overlay));
    scene.has_menus = config.has_menus;
    for node in
        scene.nodes.iter_mut().filter(|node| !is_lesson && selection.evidence().nodes.contains(&node.id))
    {
        node.outline = Tone::Bad;
        node.description = tr!("{name}, in a violation", name = node.description);
    }
    if !is_lesson && !casting.parts.is_empty() {
        // The workbench names messages by kind, like its other panes. It hides none, so the lists line up.
        let messages = scene.messages.iter_mut().zip(snapshot.view.in_flight.iter());
        for (message, view) in messages.filter(|(message, _)| !message.description.is_empty()) {
            let (kind, from, to) = (&view.kind, &view.from.name, &view.to.name);
            let route = tr!("{message} from {from} to {to}", message = kind, from = from, to = to);
            message.description = format!("{route}: {}", message.label);
        }
    }
    scene
}

/// Returns `true` if a lost message should still be marked. Lessons count events, because they skip idle time.
fn is_recent(lost: &LostMessage, snapshot: &Snapshot, is_lesson: bool) -> bool {
    let age = snapshot.cursor.saturating_sub(lost.event);
    let is_cut = |link: &LinkView| {
        link.cut && (link.from.node, link.to.node) == (lost.message.from.node, lost.message.to.node)
    };
    match lost.loss {
        _ if !is_lesson => age == 0 || (snapshot.view.time.since(lost.at).0 as f64) < lost.fade_scale(),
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
    let (run, mode, setup) = (use_run(), use_view_mode(), use_stage_setup());
    let scenario = Memo::new(move |_| run.scenario());
    let rehearsed = Memo::new(move |_| (!mode.shows_details()).then(|| setup.staging().requirements.clone()));
    let initial = Memo::new_owning(move |_| {
        scenario.track();
        casting.track();
        (Rc::new(RefCell::new(rehearsed.get().unwrap_or_else(Requirements::for_workbench))), true)
    });
    Memo::new_owning(move |old: Option<Rc<RefCell<Requirements>>>| {
        let requirements = initial.get();
        let grew = requirements.borrow_mut().include(&scene.get());
        let was_reset = old.is_none_or(|old| !Rc::ptr_eq(&old, &requirements));
        (requirements, grew || was_reset)
    })
}
