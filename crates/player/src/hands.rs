//! The learner's hands on the stage: the handles of open tasks, playgrounds and clock dials, and what each does.

use faultline_course::moves::{OpenMove, Spent, only_split};
use faultline_course::runs::{PrepareError, run_script};
use faultline_course::{Choice, Dial, LabeledValue, Playground, Rules};
use faultline_i18n::tr;
use faultline_model::{NodeId, Offset};
use faultline_scene::{Face, Gesture, Handle, Target};
use faultline_sim::{AnyWorld, Timeline, WorldView};

use super::{Command, Player, RunId};
use crate::runner::Phase;

/// Returns a machine's metrics, if the protocol publishes them as the observable `metrics.<machine>`.
fn metrics(world: &dyn AnyWorld, node: NodeId) -> Option<String> {
    let name = ["metrics.", world.cast().name(node)].concat();
    world.observables_of("metrics").into_iter().find(|it| it.name == name).map(|it| it.value)
}

/// Returns the handle of a dial at the value with index `stop`, if that handle is a clock.
pub(super) fn clock_handle(dial: &Dial, world: &dyn AnyWorld, stop: usize) -> Option<Handle> {
    let node = world.cast().find(dial.clock.as_ref()?)?;
    let offset = |value: &LabeledValue| Some((value.value.parse::<Offset>().ok()?.0, value.label.clone()));
    Some(Handle {
        stops: dial.values.iter().map(offset).collect::<Option<_>>()?,
        stop,
        ..Handle::new(Gesture::Skew(node))
    })
}

/// Finds the changes that `run` has made to a playground's controls since `setup`, by the interventions that each value
/// makes. Returns them as [`Visit::controls`](super::Visit::controls) has them.
pub(super) fn control_changes(
    playground: &Playground,
    mut setup: Timeline,
    run: &Timeline,
) -> Vec<(u32, usize, usize)> {
    let (start, known, mut changes) = (setup.len(), setup.interventions().len(), vec![]);
    let made = run.interventions().get(known..).unwrap_or_default();
    for (index, control) in playground.controls.iter().enumerate().filter(|_| !made.is_empty()) {
        for (value, setting) in control.values.iter().enumerate() {
            setup.seek(start);
            setup.fork();
            _ = run_script(&mut setup, &control.run.replace('$', &setting.value));
            let wanted = &setup.interventions()[known..];
            for window in made.windows(wanted.len().max(1)).filter(|_| !wanted.is_empty()) {
                if window.iter().zip(wanted).all(|(a, b)| a.action == b.action) {
                    let cursor = window[0].after + 1;
                    changes.insert(
                        changes.partition_point(|it: &(u32, _, _)| it.0 < cursor),
                        (cursor, index, value),
                    );
                }
            }
        }
    }
    changes
}

impl Player {
    /// Returns the step's playground, while it's the run on the stage.
    pub fn playground(&self) -> Option<&Playground> {
        self.step()?.playground.as_ref().filter(|_| self.run_id() == Some(RunId::Attempt))
    }

    /// Starts playback if a playground is on the stage. Other runs wait for the learner.
    pub(super) fn start_playground(&mut self) {
        self.commands.extend(self.playground().map(|_| Command::Play));
    }

    /// Returns the rules of the open task or playground on the stage.
    pub fn rules(&self) -> Option<&Rules> {
        self.step()?.rules().filter(|_| self.run_id() == Some(RunId::Attempt))
    }

    /// Returns the faults and requests that this attempt has used.
    pub fn spent(&self) -> Spent {
        self.history().last().map(|made| made.spent).unwrap_or_default()
    }

    /// Returns the legal moves. While one move of a task plays out, those are the moves that will follow it.
    fn open_moves(&self, timeline: &Timeline) -> Vec<OpenMove> {
        match self.playground() {
            Some(playground) => playground.rules.legal_moves(timeline.world(), &Spent::default()),
            None if self.moves().is_empty() || self.winning_length().is_some() => vec![],
            None => {
                self.visit.next_moves.as_deref().unwrap_or(self.moves()).iter().map(|it| it.open).collect()
            }
        }
    }

    /// Returns the handle of the step's dial, if that's a clock.
    fn dial_handle(&self, timeline: &Timeline) -> Option<Handle> {
        let dial = self.step()?.dial.as_ref().filter(|_| matches!(self.run_id(), Some(RunId::Dial(_))))?;
        clock_handle(dial, timeline.world(), self.visit.value?)
    }

    /// Returns the handles to draw. `view` has only the messages that are visible.
    pub fn handles(&self, timeline: &Timeline, view: &WorldView) -> Vec<Handle> {
        let Some(rules) = self.rules().filter(|_| !self.is_demonstrating) else {
            return self.dial_handle(timeline).filter(|_| !self.is_demonstrating).into_iter().collect();
        };
        let mut moves = self.open_moves(timeline);
        let is_playing_out = self.is_task() && !self.awaits_move(timeline);
        moves.retain(|it| match it.gesture {
            Gesture::Deliver(id) | Gesture::Catch(id) | Gesture::Drop(id) => {
                view.in_flight.iter().any(|message| message.msg_id == id)
            }
            // A machine's new handles appear along with the state that they belong to.
            _ => !is_playing_out || self.moves().iter().any(|earlier| earlier.open == *it),
        });
        let (mut handles, hinted) =
            (rules.handles(timeline.world(), &moves), self.hinted_move().map(|it| it.open));
        for handle in &mut handles {
            handle.is_hinted = hinted.is_some_and(|it| it.gesture == handle.gesture);
            handle.stop = self
                .visit
                .dragged
                .filter(|it| it.gesture == handle.gesture)
                .map_or(handle.stop, |it| it.stop);
        }
        handles
    }

    /// Previews a knob at one of its stops. A dial's clock shows the outcome for that stop.
    pub(super) fn drag(&mut self, dragged: OpenMove, timeline: &Timeline) -> Result<(), PrepareError> {
        if self.dial_handle(timeline).is_none() {
            self.visit.dragged = Some(dragged);
        } else if self.visit.value != Some(dragged.stop) {
            self.load_dial(dragged.stop)?;
            let count = self.start().zip(self.end()).map(|((start, _), end)| end.saturating_sub(start));
            self.commands.extend(count.map(Command::Step));
        }
        Ok(())
    }

    /// Makes the move of a handle, or says why it isn't allowed.
    pub(super) fn use_handle(&mut self, chosen: OpenMove, timeline: &Timeline) -> Result<(), PrepareError> {
        self.visit.dragged = None;
        if self.dial_handle(timeline).is_some_and(|handle| handle.gesture == chosen.gesture) {
            return self.drag(chosen, timeline);
        }
        let Some(rules) = self.rules().cloned() else {
            self.remark(None, self.idle_reason().to_owned());
            return Ok(());
        };
        let moves = self.open_moves(timeline);
        let has_gesture = moves.iter().any(|it| it.gesture == chosen.gesture);
        if chosen == (OpenMove { gesture: Gesture::Split, stop: 0 }) && has_gesture {
            return match only_split(&moves) {
                Some(only) => self.use_handle(only, timeline),
                None => self.pick_sides(timeline),
            };
        }
        if !moves.contains(&chosen) {
            let reason = match chosen.gesture {
                _ if moves.is_empty() => self.idle_reason().to_owned(),
                Gesture::Skew(_) if has_gesture => tr!("Drag the knob farther around the clock").to_owned(),
                gesture => rules.refusal(gesture, &self.spent()),
            };
            self.remark(chosen.gesture.node().map(Target::Node), reason);
            return Ok(());
        }
        self.visit.picked = None;
        if self.playground().is_some() {
            self.commands.extend(rules.actions(timeline.world(), chosen).into_iter().map(Command::Act));
            // Someone who has paused to handle a message may want to handle the next one too.
            let is_on_message =
                matches!(chosen.gesture, Gesture::Catch(_) | Gesture::Deliver(_) | Gesture::Drop(_));
            self.commands.extend((!is_on_message).then_some(Command::Play));
            return Ok(());
        }
        self.visit.queued_move = Some(chosen);
        if !self.awaits_move(timeline) {
            // An animation never makes the learner wait.
            self.skip_ahead(timeline)?;
        }
        self.make_queued_move(timeline)
    }

    /// Handles the Split button, which first lets the learner tap the machines of one side, and then parts them.
    fn pick_sides(&mut self, timeline: &Timeline) -> Result<(), PrepareError> {
        match self.visit.picked.take() {
            Some(side) => return self.split(&side, timeline),
            None => self.visit.picked = Some(vec![]),
        }
        self.remark(None, tr!("Tap the machines on one side, then Split again").to_owned());
        Ok(())
    }

    /// Partitions the network into `side` and the rest.
    pub(super) fn split(&mut self, side: &[NodeId], timeline: &Timeline) -> Result<(), PrepareError> {
        match self.rules().map(|rules| (rules.split(timeline.world().cast(), side), rules)) {
            Some((chosen, _)) if chosen.stop > 0 => return self.use_handle(chosen, timeline),
            Some((_, rules)) => self.remark(None, rules.refusal(Gesture::Split, &self.spent())),
            None => self.remark(None, self.idle_reason().to_owned()),
        }
        Ok(())
    }

    /// Handles a tap. It makes a move if the target has exactly one.
    pub(super) fn tap(&mut self, target: Target, timeline: &Timeline) -> Result<(), PrepareError> {
        if let (Target::Node(node), Some(picked)) = (target, &mut self.visit.picked) {
            let (was_picked, name) = (picked.contains(&node), timeline.world().cast().name(node));
            picked.retain(|other| *other != node);
            picked.extend((!was_picked).then_some(node));
            let text =
                if was_picked { tr!("{name} stays with the rest") } else { tr!("{name} will be cut off") };
            self.commands.push(Command::Announce(text));
            return Ok(());
        }
        let is_on_target = |it: &OpenMove| it.gesture.is_on(target);
        match self.open_moves(timeline).into_iter().filter(is_on_target).collect::<Vec<_>>()[..] {
            [only] if !matches!(only.gesture, Gesture::Skew(_)) => return self.use_handle(only, timeline),
            _ => self.explain(Some(target), timeline),
        }
        Ok(())
    }

    /// Answers a tap that makes no move: a machine says what it's doing, and anything else why it stays as it is.
    pub(super) fn explain(&mut self, target: Option<Target>, timeline: &Timeline) {
        let (scene, moves) = (self.scene(timeline), self.open_moves(timeline));
        if let Some(Target::Node(id)) = target
            && scene.node(id).is_some_and(|node| !matches!(node.face, Face::Crashed | Face::Paused))
            && let Some(metrics) = metrics(timeline.world(), id)
        {
            return self.remark(target, metrics);
        }
        let text = match (target, self.rules().filter(|_| !moves.is_empty())) {
            (Some(Target::Node(id)), _) if self.runner.phase() != Phase::Predict => {
                let has_handles = moves.iter().any(|it| it.gesture.node() == Some(id));
                match scene.node(id).map(|node| (node.face, node.status.as_str())) {
                    _ if self.dial_handle(timeline).is_some_and(|it| it.gesture == Gesture::Skew(id)) => {
                        tr!("Drag the hand to set the clock").to_owned()
                    }
                    _ if has_handles => tr!("Use one of the buttons beside me").to_owned(),
                    Some((Face::Crashed, _)) => tr!("This machine is down").to_owned(),
                    Some((Face::Paused, _)) => tr!("This machine is paused").to_owned(),
                    Some((Face::Overloaded, _)) => tr!("I have more work than I can handle").to_owned(),
                    Some((Face::Busy | Face::Worried, "")) => tr!("I’m waiting").to_owned(),
                    Some((_, "")) | None => tr!("I have nothing to do until a message arrives").to_owned(),
                    Some((_, status)) => tr!("Right now: {status}"),
                }
            }
            (_, None) => self.idle_reason().to_owned(),
            (Some(Target::Link(a, b)), Some(rules)) => rules.refusal(Gesture::Cut(a, b), &self.spent()),
            (Some(_), Some(_)) => tr!("This message arrives by itself").to_owned(),
            (None, Some(_)) if moves.iter().any(|it| it.gesture == Gesture::Split) => {
                tr!("Swipe between the machines to split the network").to_owned()
            }
            (None, Some(_)) => tr!("Tap a message, a bubble or a button").to_owned(),
        };
        self.remark(target, text);
    }

    /// Says why the stage has no moves at the moment.
    fn idle_reason(&self) -> &'static str {
        let is_on_stage = self.step().is_some_and(|step| step.kind() == "stage-prediction");
        match self.runner.phase() {
            _ if self.is_demonstrating => tr!("This run plays by itself"),
            Phase::Predict if is_on_stage => tr!("Answer by tapping one of the marked machines"),
            Phase::Predict => tr!("Answer the question first"),
            Phase::Watch => tr!("This run plays by itself"),
            Phase::Adjust => tr!("Make your choice beside the text"),
            Phase::Solve if self.visit.result.is_some() => tr!("This attempt is over. Undo a move, or reset"),
            Phase::Solve => tr!("That isn’t one of your moves in this step"),
            Phase::Done => tr!("This step is done"),
        }
    }

    fn remark(&mut self, target: Option<Target>, text: String) {
        self.commands.push(Command::Remark(target, text));
    }

    /// Returns the machines to mark: those picked for one side of a partition, or those that answer the question.
    pub(super) fn marked_nodes(&self, timeline: &Timeline, view: &WorldView) -> Vec<Target> {
        let is_marked = |node: &NodeId| match &self.visit.picked {
            Some(picked) => picked.contains(node),
            None => self.answer_at(Target::Node(*node), timeline).is_some(),
        };
        view.nodes.iter().map(|node| node.node).filter(is_marked).map(Target::Node).collect()
    }

    /// Returns the index of the answer that tapping `target` gives to the open question, if any.
    pub fn answer_at(&self, target: Target, timeline: &Timeline) -> Option<usize> {
        let prediction =
            self.step()?.prediction.as_ref().filter(|_| self.runner.phase() == Phase::Predict)?;
        let node = |option: &Choice| timeline.world().cast().find(option.node.as_ref()?).map(Target::Node);
        prediction.options.iter().position(|option| node(option) == Some(target))
    }

    /// Returns the index of the value that a playground's control has at the cursor.
    pub fn control_value(&self, control: usize, timeline: &Timeline) -> Option<usize> {
        let start = self.step()?.playground.as_ref()?.controls.get(control)?.start;
        let mut changes =
            self.visit.controls.iter().filter(|it| it.0 <= timeline.cursor() && it.1 == control);
        Some(changes.next_back().map_or(start, |it| it.2))
    }

    /// Sets a control of the running system.
    pub(super) fn set_control(&mut self, index: usize, value: usize, timeline: &Timeline) {
        let control = self.playground().and_then(|playground| playground.controls.get(index));
        let Some(script) = control.and_then(|it| Some(it.run.replace('$', &it.values.get(value)?.value)))
        else {
            return;
        };
        // A script such as `heal` fails if it has nothing to change.
        if self.control_value(index, timeline) == Some(value) {
            return self.commands.push(Command::Play);
        }
        self.visit.controls.retain(|(cursor, ..)| *cursor <= timeline.cursor());
        self.visit.controls.push((timeline.cursor() + 1, index, value));
        self.commands
            .extend(super::move_keys(&script).into_iter().map(|line| Command::Perform(line.to_owned())));
        self.commands.push(Command::Play);
    }
}
