//! Uses every tool on every protocol.

use faultline_catalog as catalog;
use faultline_course::Casting;
use faultline_course::moves::OpenMove;
use faultline_course::sandbox::Sandbox;
use faultline_model::NodeId;
use faultline_player::Touch;
use faultline_player::sandbox::{adapt, max_servers};
use faultline_player::tools::{ClockUse, Response, Tool, Toolbox};
use faultline_scene::{Gesture, Target};
use faultline_sim::{Action, Status, Timeline, system_verdict};

use super::{check_all, load, requests, setup};

/// The number of events that follow each fault.
const EVENTS_PER_FAULT: usize = 12;

struct Bench {
    timeline: Timeline,
    casting: Casting,
    clocks: ClockUse,
}

impl Bench {
    /// Starts the default situation with `nodes` servers, and makes its requests.
    fn new(sandbox: &Sandbox, nodes: u16) -> Bench {
        let lesson = adapt(sandbox, &sandbox.resize(&sandbox.scenario(0), nodes));
        let mut timeline = setup(&lesson);
        let mut requests = requests(&lesson, &timeline);
        if requests.is_empty() {
            // A new protocol has no buttons yet, only the examples under "Request…".
            let world = timeline.world();
            let example = |node| Some(Action::Invoke(node, world.forms(node).first()?.example.clone()));
            requests.extend(world.cast().iter().find_map(|(node, _)| example(node)));
        }
        requests.into_iter().for_each(|request| _ = timeline.act(request));
        Bench { timeline, casting: lesson.casting_at(0), clocks: ClockUse::of(sandbox) }
    }

    fn with<T>(&self, tool: Tool, read: impl FnOnce(Toolbox<'_>) -> T) -> T {
        let (Bench { timeline, casting, clocks }, view) = (self, &self.timeline.world().stage_view());
        read(Toolbox { tool: Some(tool), clocks, casting, timeline, view })
    }

    /// Returns the touches that inject the tool's fault, or else those that undo any fault.
    fn touches(&self, tool: Tool, undoes: bool) -> Vec<Touch> {
        self.with(tool, |toolbox| {
            if tool == Tool::Partition && !undoes {
                return toolbox.machines().map(|it| Touch::Tap(Target::Node(it.node))).collect();
            }
            let handles = toolbox.handles().into_iter();
            let handles =
                handles.filter(|it| it.gesture != Gesture::Partition && it.gesture.undoes_fault() == undoes);
            handles.map(|it| Touch::Use(OpenMove { gesture: it.gesture, stop: it.stop })).collect()
        })
    }

    /// Carries out a touch. Returns `false` if it's refused, after checking that this has a reason and no effect.
    fn touch(&mut self, tool: Tool, touch: &Touch) -> bool {
        let state =
            |timeline: &Timeline| (timeline.len(), timeline.world().digest(), timeline.world().stage_view());
        let before = state(&self.timeline);
        let reason = match self.with(tool, |toolbox| toolbox.respond(touch)) {
            Response::Act(action) => self.timeline.act(action).err().map(|error| error.0),
            Response::Refuse(reason) => Some(reason.to_owned()),
            other => panic!("{touch:?} is answered with {other:?}"),
        };
        reason
            .inspect(|reason| assert!(!reason.is_empty() && state(&self.timeline) == before, "{touch:?}"))
            .is_none()
    }

    fn run(&mut self) {
        (0..EVENTS_PER_FAULT).for_each(|_| _ = self.timeline.step());
        assert!(!system_verdict(self.timeline.world()).text.is_empty());
    }

    /// Returns `true` if every machine is running and no link is cut.
    fn is_healthy(&self, tool: Tool) -> bool {
        self.with(tool, |toolbox| {
            let has_stopped = toolbox.machines().any(|it| matches!(it.status, Status::Down | Status::Paused));
            !has_stopped && !toolbox.view.links.iter().any(|link| link.cut)
        })
    }

    /// Uses a tool on its first and last targets, and undoes that. Returns `false` if it was never accepted.
    fn try_tool(&mut self, tool: Tool) -> bool {
        const MAX_WAITED_EVENTS: usize = 100;
        for _ in 0..MAX_WAITED_EVENTS {
            if !self.touches(tool, false).is_empty() || self.timeline.step().is_none() {
                break;
            }
        }
        let (touches, mut is_accepted) = (self.touches(tool, false), false);
        // The first touch is repeated when it's out of date, as a double tap would be.
        for touch in [touches.first(), touches.last(), touches.first()].into_iter().flatten() {
            is_accepted |= self.touch(tool, touch);
            self.run();
        }
        let protocol = self.timeline.scenario().protocol.clone();
        for touch in self.touches(tool, true) {
            assert!(self.touch(tool, &touch), "{protocol} refuses {touch:?}");
        }
        assert!(self.is_healthy(tool), "{protocol} offers no way to undo {tool:?}");
        self.run();
        is_accepted
    }
}

#[test]
fn every_tool_works_or_says_why_not_at_every_end_of_the_range() {
    check_all(|sandbox| {
        let default = sandbox.size_of(&sandbox.scenario(0));
        for &nodes in [sandbox.sizes.first(), Some(&default), sandbox.sizes.last()].into_iter().flatten() {
            let Bench { timeline, casting, clocks } = Bench::new(sandbox, nodes);
            for tool in Tool::ALL {
                let (casting, clocks) = (casting.clone(), clocks.clone());
                let mut bench = Bench { timeline: timeline.copy_until(timeline.cursor()), casting, clocks };
                let obstacle = tool.obstacle(timeline.world(), &bench.casting);
                if bench.try_tool(tool) != obstacle.is_none() {
                    return Err(format!("{tool:?} with {nodes} servers, whose obstacle is {obstacle:?}"));
                }
            }
        }
        Ok(())
    });
}

#[test]
#[ignore = "slow"]
fn full_plays_use_every_tool_at_the_limits_of_settings() {
    check_all(|sandbox| {
        let is_valid = |&nodes: &u16| catalog::cast(&sandbox.resize(&sandbox.scenario(0), nodes)).is_ok();
        let sizes = || (1..=max_servers(&sandbox.protocol)).filter(is_valid);
        for nodes in [sizes().next(), sizes().next_back()].into_iter().flatten() {
            let mut bench = Bench::new(sandbox, nodes);
            Tool::ALL.into_iter().for_each(|tool| _ = bench.try_tool(tool));
        }
        Ok(())
    });
}

#[test]
fn an_all_to_all_protocol_refuses_hundreds_of_servers() {
    let cast = |protocol| catalog::cast(&load(protocol).resize(&load(protocol).scenario(0), 200));
    assert_eq!(cast("ben-or"), Err(catalog::ScenarioError::TooManyNodes { nodes: 200, max: 25 }));
    assert!(cast("gossip").is_ok());
}

#[test]
fn only_partition_acts_on_a_tapped_machine() {
    let (bench, target) = (Bench::new(load("raft"), 5), Target::Node(NodeId(1)));
    for tool in Tool::ALL {
        let response = bench.with(tool, |toolbox| toolbox.respond(&Touch::Tap(target)));
        assert_eq!(response == Response::Inspect(Some(target)), tool != Tool::Partition);
    }
}

#[test]
fn taps_move_machines_between_the_sides_until_one_is_empty() {
    let mut bench = Bench::new(load("raft"), 5);
    let mut tap = |node| {
        assert!(bench.touch(Tool::Partition, &Touch::Tap(Target::Node(NodeId(node)))));
        bench.timeline.interventions().last().unwrap().action.clone()
    };
    let sides = |a: &[u16], b: &[u16]| {
        Action::Partition([a, b].map(|it| it.iter().copied().map(NodeId).collect()).to_vec())
    };
    assert_eq!(tap(0), sides(&[0], &[1, 2, 3, 4]), "the client reaches both sides");
    assert_eq!(tap(3), sides(&[0, 3], &[1, 2, 4]));
    assert_eq!(tap(0), sides(&[3], &[1, 2, 4, 0]));
    assert_eq!(tap(3), Action::HealAll);
}

#[test]
fn taps_on_a_clock_go_through_its_rates() {
    let mut bench = Bench::new(load("raft"), 5);
    let drifts = [(); 5].map(|()| {
        assert!(bench.touch(Tool::Skew, &bench.touches(Tool::Skew, false)[0]));
        bench.timeline.view().nodes[0].drift
    });
    assert_eq!(drifts, [1_000_000, 3_000_000, -750_000, -500_000, 0]);
}
