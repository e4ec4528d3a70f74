//! The frame check of a sandbox. It makes requests, uses each tool in turn, and draws the stage and the panel.

use std::sync::Arc;

use faultline_course::Lesson;
use faultline_course::moves::OpenMove;
use faultline_course::runs::PrepareError;
use faultline_course::sandbox::Sandbox;
use faultline_model::Figure;
use faultline_player::rehearsal::Driver;
use faultline_player::sandbox::{adapt, default_scenario};
use faultline_player::tools::{ClockUse, Response, Tool, Toolbox};
use faultline_player::{Command, Touch};
use faultline_scene::{
    Canvas, Frame, Gesture, Key, Planner, Requirements, Scene, Staging, Window, check, describe, frame,
    panel_figure,
};
use faultline_sim::{Scenario, WorldView};

use super::{DefectGroup, MAX_FULL_SIZE_NODES, add_defect};

/// The tools in the order of their use. Each picture also shows the faults of those before it.
const TOUR: [Tool; 5] = [Tool::Drop, Tool::Skew, Tool::Crash, Tool::Pause, Tool::Partition];
/// The screen time between two moves, in milliseconds.
const MOVE_MS: f64 = 2_500.0;
const TICK_MS: f64 = 250.0;
/// The largest network figure in which every node must have a handle.
const MAX_OVERLAY_NODES: usize = 30;

/// The room that the sandbox's page has in a window.
#[derive(Clone, Copy, Debug)]
pub struct Room {
    /// The browser's window.
    pub window: Window,
    /// The room for the picture.
    pub stage: Canvas,
    figure_width: f64,
}

/// A laptop, a phone and an embed. The last also covers a panel that has been widened.
pub const ROOMS: [Room; 3] = [
    Room { window: Window::LAPTOP, stage: Canvas::new(868.0, 502.0), figure_width: 380.0 },
    Room { window: Window::PHONE, stage: Canvas::new(390.0, 392.0), figure_width: 360.0 },
    Room { window: Window::EMBED, stage: Canvas::new(620.0, 388.0), figure_width: 700.0 },
];

/// A frame of the stage, or of a figure in the panel.
pub struct Picture {
    /// The chosen tool, or `end`, followed by the number of the figure if it is one: `crash-figure-1`.
    pub name: String,
    /// The window that it was drawn for.
    pub window: Window,
    /// The drawing.
    pub frame: Frame,
    /// The descriptions of its defects.
    pub defects: Vec<String>,
}

/// Returns the scenario of each situation, with its title.
pub fn situations(sandbox: &Sandbox) -> Vec<(String, Scenario)> {
    sandbox
        .situations
        .iter()
        .enumerate()
        .map(|(index, it)| (it.title.clone(), sandbox.scenario(index)))
        .collect()
}

/// Returns the default situation at each of its other sizes, with a title.
pub fn other_sizes(sandbox: &Sandbox) -> Vec<(String, Scenario)> {
    let default = sandbox.scenario(0);
    let sizes = sandbox.sizes.iter().filter(|&&size| size != sandbox.size_of(&default));
    sizes.map(|&size| (format!("{size} nodes"), sandbox.resize(&default, size))).collect()
}

/// Returns the run with every knob at its default, which a link or the API starts from, with a title.
pub fn default_knobs(sandbox: &Sandbox) -> Vec<(String, Scenario)> {
    let info = faultline_catalog::describe(&sandbox.protocol);
    info.iter().map(|info| ("default knobs".to_owned(), default_scenario(info))).collect()
}

/// Plays `scenario` with every tool, and draws it in each of `rooms`.
///
/// # Errors
///
/// Fails if the scenario can't be played.
pub fn draw(sandbox: &Sandbox, scenario: &Scenario, rooms: &[Room]) -> Result<Vec<Picture>, PrepareError> {
    let lesson = Arc::new(adapt(sandbox, scenario));
    let driver = Driver::new(&lesson, 0)?;
    let mut tour = Tour {
        sandbox,
        clocks: ClockUse::of(sandbox),
        needs: driver.player.staged_scene(&driver.timeline).0.requirements,
        rooms: rooms.iter().map(|&room| (room, Planner::default())).collect(),
        pictures: vec![],
        lesson,
        driver,
    };
    for (turn, tool) in TOUR.into_iter().enumerate() {
        tour.make_request(turn)?;
        tour.play(if tool == Tool::Drop { TICK_MS } else { MOVE_MS })?;
        tour.capture(Some(tool));
        tour.use_tool(tool)?;
    }
    tour.play(2.0 * MOVE_MS)?;
    tour.capture(None);
    Ok(tour.pictures)
}

/// Merges the defects of `pictures`.
pub fn defects(pictures: &[Picture]) -> Vec<DefectGroup> {
    let mut groups = vec![];
    for Picture { name, window, defects, .. } in pictures {
        defects.iter().for_each(|defect| add_defect(&mut groups, defect.clone(), *window, name));
    }
    groups
}

struct Tour<'s> {
    sandbox: &'s Sandbox,
    lesson: Arc<Lesson>,
    clocks: ClockUse,
    driver: Driver,
    needs: Requirements,
    rooms: Vec<(Room, Planner)>,
    pictures: Vec<Picture>,
}

impl Tour<'_> {
    fn view(&self) -> WorldView {
        let mut view = self.driver.timeline.world().stage_view();
        self.lesson.labels_at(0).apply(&mut view);
        view
    }

    fn toolbox<'a>(&'a self, tool: Option<Tool>, view: &'a WorldView) -> Toolbox<'a> {
        Toolbox {
            tool,
            clocks: &self.clocks,
            casting: &self.lesson.casting,
            timeline: &self.driver.timeline,
            view,
        }
    }

    fn scene(&self, tool: Option<Tool>) -> Scene {
        let (view, timeline) = (self.view(), &self.driver.timeline);
        let Staging { casting, mut overlay, .. } = self.driver.player.staging(timeline, &view);
        self.toolbox(tool, &view).draw(&mut overlay);
        Scene { has_menus: true, ..describe(&view, Some(timeline.world()), &casting, &overlay) }
    }

    /// Lets screen time pass. As on the page, the scenes along the way make room for themselves.
    fn play(&mut self, duration_ms: f64) -> Result<(), PrepareError> {
        for _ in 0..(duration_ms / TICK_MS) as usize {
            self.driver.execute(vec![Command::Play])?;
            self.driver.tick(TICK_MS)?;
            self.needs.include(&self.scene(None));
        }
        Ok(())
    }

    fn make_request(&mut self, turn: usize) -> Result<(), PrepareError> {
        let gestures = self.scene(None).handles.into_iter().map(|handle| handle.gesture);
        let request =
            gestures.filter(|it| matches!(it, Gesture::Request(..) | Gesture::TimeOut(_))).cycle().nth(turn);
        request.map_or(Ok(()), |gesture| self.driver.send(Touch::Use(OpenMove { gesture, stop: 0 })))
    }

    /// Crashes or pauses the first running machine, or skews or isolates the last. Nothing is dropped, so that the first
    /// request fills the figures.
    fn use_tool(&mut self, tool: Tool) -> Result<(), PrepareError> {
        let view = self.view();
        let toolbox = self.toolbox(Some(tool), &view);
        let handles = toolbox
            .handles()
            .into_iter()
            .filter(|it| it.gesture.node().is_some() && !it.gesture.undoes_fault());
        let mut presses = handles.map(|it| Touch::Use(OpenMove { gesture: it.gesture, stop: it.stop }));
        let touch = match tool {
            Tool::Drop => None,
            Tool::Crash | Tool::Pause => presses.next(),
            Tool::Skew => presses.next_back(),
            Tool::Partition => toolbox.machines().last().map(|node| Touch::Partition(vec![node.node])),
        };
        if let Some(Response::Act(action)) = touch.map(|touch| toolbox.respond(&touch)) {
            self.driver.execute(vec![Command::Act(action)])?;
        }
        Ok(())
    }

    fn capture(&mut self, tool: Option<Tool>) {
        let (scene, view, casting) = (self.scene(tool), self.view(), &self.lesson.casting);
        let name = tool.map_or_else(|| "end".to_owned(), |tool| format!("{tool:?}").to_lowercase());
        let needs_more_room = self.needs.include(&scene);
        for (Room { window, stage, figure_width }, planner) in &mut self.rooms {
            let layout = planner.plan(&self.needs, &self.lesson.layout, *stage);
            let frame = frame(&layout, &scene, scene.time.0 as f64);
            let mut defects = stage_defects(&frame, &scene);
            defects.extend(needs_more_room.then(|| "choosing the tool lays the stage out again".to_owned()));
            self.pictures.push(Picture { name: name.clone(), window: *window, frame, defects });

            for (number, (title, kind)) in (1..).zip(&self.sandbox.figures) {
                let frame = panel_figure(&view, self.driver.timeline.world(), casting, *kind, *figure_width);
                let defects = match &frame {
                    Some(frame) => check(frame).iter().map(|defect| format!("{title}: {defect}")).collect(),
                    None => vec![format!("the panel can't draw {title}")],
                };
                let name = format!("{name}-figure-{number}");
                self.pictures.push(Picture {
                    name,
                    window: *window,
                    frame: frame.unwrap_or_default(),
                    defects,
                });
            }
        }
    }
}

fn stage_defects(frame: &Frame, scene: &Scene) -> Vec<String> {
    let mut defects: Vec<String> = check(frame).iter().map(ToString::to_string).collect();
    defects.extend(frame.misfit.map(|template| format!("the cast doesn't fit `layout: {template}`")));
    let is_overlay = matches!(scene.figure, Some(Figure::Network(_)));
    if scene.nodes.len() <= if is_overlay { MAX_OVERLAY_NODES } else { MAX_FULL_SIZE_NODES } {
        let is_drawn = |gesture| frame.items.iter().any(|item| item.key == Key::Handle(gesture));
        let undrawn = scene.handles.iter().filter(|it| it.text.is_empty() && !is_drawn(it.gesture));
        let nodes = undrawn.filter_map(|handle| scene.node(handle.gesture.node()?));
        defects.extend(nodes.map(|node| format!("{} has no room for the tool's handle", node.key)));
    }
    defects
}
