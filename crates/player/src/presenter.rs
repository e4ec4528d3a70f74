//! Presentation mode, in which two keys take a class through a whole lesson.
//!
//! A lesson becomes a sequence of [`Slide`]s, and each press of the forward key performs one [`Beat`]. The
//! presenter does whatever a learner would have to do, such as making the moves of a task's solution, but only
//! when asked. Every beat is preceded by a snapshot, so the back key undoes exactly one.
//!
//! This is separate from [`Player::update`] so that only pages that present a lesson download it.

use faultline_catalog as catalog;
use faultline_course::runs::PrepareError;
use faultline_course::{Goal, Lesson, Step};
use faultline_sim::{Run, Timeline};

use super::playback::Playback;
use super::runs::{move_keys, prepare_attempt};
use super::{Command, Input, Move, Player, PrimaryAction, RunId, Transport, Visit};
use crate::LessonProgress;
use crate::runner::{LessonRunner, Phase, Screen, find_outcome};

/// One screen of a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slide {
    /// The step with this index.
    Step(usize),
    /// The takeaway and the lesson's terms.
    Takeaway,
    /// The summary's code listing.
    Code,
    /// The real systems that use the idea.
    Systems,
    /// The experiment with this index.
    Experiment(usize),
    /// The quiz question with this index.
    Quiz(usize),
    /// The last slide, which links to the lesson.
    End,
}

impl Slide {
    /// Returns a lesson's slides in order.
    pub fn all(lesson: &Lesson) -> Vec<Slide> {
        let mut slides: Vec<Slide> = (0..lesson.steps.len()).map(Slide::Step).collect();
        slides.extend((!lesson.is_playground()).then_some(Slide::Takeaway));
        slides.extend((!lesson.recap.code.is_empty()).then_some(Slide::Code));
        slides.extend((!lesson.recap.systems.is_empty()).then_some(Slide::Systems));
        slides.extend((0..lesson.experiments.len()).map(Slide::Experiment));
        slides.extend((0..lesson.quiz.len()).map(Slide::Quiz));
        slides.push(Slide::End);
        slides
    }

    /// Returns the slide that follows the lesson's experiments, if this one is an experiment or leads to the first.
    pub fn after_experiments(self, lesson: &Lesson) -> Option<Slide> {
        let is_experiment = |slide: &Slide| matches!(slide, Slide::Experiment(_));
        let mut later = Slide::all(lesson).into_iter().skip_while(|slide| *slide != self).skip(1).peekable();
        let can_skip = is_experiment(&self) || later.peek().is_some_and(is_experiment);
        later.find(|slide| can_skip && !is_experiment(slide))
    }
}

/// The effect of the forward key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Beat {
    /// Settles the open question: plays a prediction's run, or marks a quiz question's correct answer.
    Reveal,
    /// Starts or resumes the run on the stage.
    Watch,
    /// Jumps to the end of the run that is playing.
    SkipAhead,
    /// Runs the dial value with this index.
    Try(usize),
    /// Starts a new attempt, because the run on the stage doesn't lead to the solution.
    StartOver,
    /// Makes the solution's next move, which has this key.
    Move(String),
    /// Solves an ordering exercise or a goal in running time, or concludes that no dial value works.
    Solve,
    /// Starts the follow-up run with this index.
    FollowUp(usize),
    /// Starts the slide's experiment.
    Measure,
    /// Opens the next slide.
    Next,
}

/// A request to move through a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    /// Performs the next beat.
    Forward,
    /// Undoes the last beat or, if there is none, opens the previous slide.
    Back,
    /// Opens the next slide, skipping the rest of this one.
    NextSlide,
    /// Opens [`Slide::after_experiments`], if there is one.
    SkipExperiments,
    /// Opens the previous slide at its start.
    PreviousSlide,
}

/// The state of one visit to a slide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlideState {
    pub slide: Slide,
    /// The index of the answer that the class voted for. Voting reveals nothing.
    pub vote: Option<usize>,
    /// Whether the quiz answer is marked, or the experiment has started.
    pub is_revealed: bool,
    /// The number of goals in running time whose solutions have been played.
    solutions: usize,
    /// The labels of the moves that the presenter made in this attempt.
    pub moves: Vec<String>,
}

impl SlideState {
    fn new(slide: Slide) -> SlideState {
        SlideState { slide, vote: None, is_revealed: false, solutions: 0, moves: vec![] }
    }
}

/// Everything that a beat can change.
struct Snapshot {
    state: SlideState,
    runner: LessonRunner,
    visit: Visit,
    /// The run on the stage. Only its inputs are kept, and it's replayed when it's restored.
    run: Option<(Run, Playback)>,
}

/// A presentation in progress. It steers a [`Player`], whose driver carries out the returned commands.
pub struct Presenter {
    state: SlideState,
    history: Vec<Snapshot>,
}

impl Presenter {
    /// Starts presenting at the player's screen. The player forgets its answers, which would give outcomes away.
    pub fn start(player: &mut Player) -> (Presenter, Vec<Command>) {
        let slide = match player.runner.screen() {
            Screen::Step(step) => Slide::Step(step),
            Screen::End => Slide::Takeaway,
        };
        let mut presenter = Presenter { state: SlideState::new(slide), history: vec![] };
        let result = presenter.open(slide, player);
        (presenter, player.take_commands(result))
    }

    pub fn state(&self) -> &SlideState {
        &self.state
    }

    /// Marks the class's answer to the open question, or clears it if it's already marked. Returns `false` if
    /// no open question has such an option.
    pub fn vote(&mut self, option: usize, player: &Player) -> bool {
        let count = match (self.state.slide, player.step(), player.runner.phase()) {
            (Slide::Quiz(index), ..) if !self.state.is_revealed => player.lesson.quiz[index].options.len(),
            (Slide::Step(_), Some(Step { prediction: Some(it), .. }), Phase::Predict) => it.options.len(),
            (Slide::Step(_), Some(Step { dial: Some(dial), .. }), Phase::Adjust) if dial.buttons => {
                dial.values.len() + usize::from(!dial.no_solution_label.is_empty())
            }
            _ => 0,
        };
        if option < count {
            self.state.vote = (self.state.vote != Some(option)).then_some(option);
        }
        option < count
    }

    /// Returns the effect of [`Turn::Forward`], or `None` on the last slide.
    pub fn next_beat(&self, player: &Player, timeline: &Timeline, transport: Transport) -> Option<Beat> {
        match self.state.slide {
            Slide::Step(_) if transport != Transport::Paused => Some(Beat::SkipAhead),
            Slide::Step(_) => Some(self.step_beat(player, timeline).unwrap_or(Beat::Next)),
            Slide::Quiz(_) if !self.state.is_revealed => Some(Beat::Reveal),
            Slide::Experiment(_) if !self.state.is_revealed => Some(Beat::Measure),
            Slide::End => None,
            _ => Some(Beat::Next),
        }
    }

    /// Returns the next beat of a paused step, or `None` if the step is over.
    fn step_beat(&self, player: &Player, timeline: &Timeline) -> Option<Beat> {
        let (step, playback) = (player.step()?, player.playback.as_ref()?);
        match (player.runner.phase(), player.primary_action(Transport::Paused)) {
            (Phase::Predict, _) => Some(Beat::Reveal),
            (_, Some(PrimaryAction::FollowUp(index))) => Some(Beat::FollowUp(index)),
            (_, Some(PrimaryAction::Watch)) => Some(Beat::Watch),
            // A move was paused or rewound.
            (Phase::Solve, _) if playback.end.is_some() && !playback.is_at_end(timeline) => Some(Beat::Watch),
            (Phase::Adjust, _) => {
                let count = step.dial.as_ref().map_or(0, |dial| dial.values.len());
                let mut values = self.state.vote.into_iter().chain(player.dial_order());
                let untried = values.find(|&value| value < count && player.dial_result(value).is_none());
                Some(untried.map_or(Beat::Solve, Beat::Try))
            }
            (Phase::Solve, _) => self.goal_beat(player, open_goal(player)?),
            _ => None,
        }
    }

    /// Returns the next beat of a goal's solution, or `None` if the solution fails, as it may in a draft.
    fn goal_beat(&self, player: &Player, goal: &Goal) -> Option<Beat> {
        if player.step()?.task.is_none() {
            return (self.state.solutions < player.step()?.goals.len()).then_some(Beat::Solve);
        }
        let (solution, made) = (move_keys(&goal.solution), &player.visit.moves_made);
        let is_on_track = player.is_task()
            && made.len() <= solution.len()
            && made.iter().zip(&solution).all(|((made, _), key)| Move::is_named(&made.key, key));
        if !is_on_track {
            return Some(Beat::StartOver);
        }
        Some(Beat::Move(Move::find(player.moves(), solution.get(made.len())?)?.key))
    }

    /// Moves through the presentation. Returns `None`, and changes nothing, if there's nowhere to go.
    pub fn turn(
        &mut self,
        turn: Turn,
        player: &mut Player,
        timeline: &Timeline,
        transport: Transport,
    ) -> Option<Vec<Command>> {
        let result = match turn {
            Turn::Forward => {
                let beat = self.next_beat(player, timeline, transport)?;
                let has_started = player.start().is_some_and(|(start, _)| timeline.cursor() > start);
                // Resuming or skipping a run belongs to the beat that started it.
                if beat != Beat::SkipAhead && !(beat == Beat::Watch && has_started) {
                    self.save(player, timeline);
                }
                self.perform(beat, player, timeline)
            }
            Turn::Back => match self.history.pop() {
                Some(snapshot) => self.restore(snapshot, player),
                None => self.open(self.neighbor(&player.lesson, -1)?, player),
            },
            Turn::NextSlide => {
                let slide = self.neighbor(&player.lesson, 1)?;
                self.save(player, timeline);
                self.open(slide, player)
            }
            Turn::SkipExperiments => {
                let slide = self.state.slide.after_experiments(&player.lesson)?;
                self.save(player, timeline);
                self.open(slide, player)
            }
            Turn::PreviousSlide => {
                let (current, slide) = (self.state.slide, self.neighbor(&player.lesson, -1)?);
                self.history.retain(|snapshot| ![current, slide].contains(&snapshot.state.slide));
                self.open(slide, player)
            }
        };
        Some(player.take_commands(result))
    }

    /// Returns the slide at `offset` from the current one.
    fn neighbor(&self, lesson: &Lesson, offset: isize) -> Option<Slide> {
        let slides = Slide::all(lesson);
        let index = slides.iter().position(|slide| *slide == self.state.slide)?;
        slides.get(index.checked_add_signed(offset)?).copied()
    }

    fn open(&mut self, slide: Slide, player: &mut Player) -> Result<(), PrepareError> {
        self.state = SlideState::new(slide);
        player.runner = LessonRunner::new(player.lesson.clone(), LessonProgress::default());
        player.overrides.set.clear();
        player.commands.push(Command::Pause);
        if let Slide::Step(step) = slide {
            player.runner.go_to(step);
            return player.enter();
        }
        player.runner.open_screen(Screen::End);
        (player.visit, player.playback) = (Visit::default(), None);
        Ok(())
    }

    fn perform(&mut self, beat: Beat, player: &mut Player, timeline: &Timeline) -> Result<(), PrepareError> {
        match beat {
            Beat::Reveal if matches!(self.state.slide, Slide::Step(_)) => return self.reveal(player),
            Beat::Reveal | Beat::Measure => self.state.is_revealed = true,
            Beat::Watch if player.run_id() == Some(RunId::Attempt) => player.commands.push(Command::Play),
            Beat::Watch => return player.handle(Input::Primary, timeline, Transport::Paused),
            Beat::SkipAhead => return player.skip_ahead(timeline),
            Beat::Try(value) => {
                self.state.vote.take_if(|vote| *vote == value);
                return player.choose(value);
            }
            Beat::StartOver => {
                self.state.moves.clear();
                return player.begin_attempt();
            }
            Beat::Move(key) => {
                self.state.moves.truncate(player.visit.moves_made.len());
                self.state.moves.extend(Move::find(player.moves(), &key).map(|it| it.label));
                return player.make_move(&key, timeline);
            }
            Beat::Solve => return self.solve(player),
            Beat::FollowUp(index) => return player.play_follow_up(index, timeline),
            Beat::Next => {
                return self.neighbor(&player.lesson, 1).map_or(Ok(()), |slide| self.open(slide, player));
            }
        }
        Ok(())
    }

    /// Answers the step's question with the class's vote, if there is one, and plays its run.
    fn reveal(&mut self, player: &mut Player) -> Result<(), PrepareError> {
        if let Some(count) = player.step().and_then(|step| Some(step.matching.as_ref()?.pairs.len())) {
            let mut pairing = Pairing::new(count);
            (0..count).for_each(|cause| pairing.pair(cause, Some(cause)));
            player.runner.submit_pairing(&pairing);
        }
        self.state.vote.take().and_then(|vote| player.runner.predict(vote));
        player.runner.skip_predictions();
        player.watch()
    }

    fn solve(&mut self, player: &mut Player) -> Result<(), PrepareError> {
        if player.runner.phase() == Phase::Adjust {
            player.visit.shows_order = true;
            return player.choose_none();
        }
        let Some(goal) = open_goal(player) else { return Ok(()) };
        let mut run = prepare_attempt(&player.lesson, player.runner.step_index(), &goal.solution)?;
        // A solution may run on after its goal is met, but skipping ahead has to stop there, as playback does.
        let (start, end) = (run.timeline.cursor(), run.timeline.len());
        run.outcome = Some(find_outcome(&mut run.timeline, &goal.predicate, end));
        run.timeline.seek(start);
        self.state.solutions += 1;
        player.load(RunId::Attempt, run);
        player.commands.push(Command::Play);
        Ok(())
    }

    fn save(&mut self, player: &Player, timeline: &Timeline) {
        self.history.push(Snapshot {
            state: self.state.clone(),
            runner: player.runner.clone(),
            visit: player.visit.clone(),
            run: player.playback.clone().map(|playback| (timeline.to_run(), playback)),
        });
    }

    fn restore(&mut self, snapshot: Snapshot, player: &mut Player) -> Result<(), PrepareError> {
        let Snapshot { state, runner, visit, run } = snapshot;
        (self.state, player.runner, player.visit, player.playback) = (state, runner, visit, None);
        let Some((run, mut playback)) = run else {
            player.commands.push(Command::Pause);
            return Ok(());
        };
        let Ok(timeline) = Timeline::restore(&run, catalog::build(&run.scenario)?) else {
            return self.open(self.state.slide, player);
        };
        playback.restart_clock();
        player.playback = Some(playback);
        player.commands.push(Command::Load(Box::new(timeline)));
        Ok(())
    }
}

/// Returns the step's first goal that hasn't been met.
fn open_goal(player: &Player) -> Option<&Goal> {
    player.step()?.goals.iter().find(|goal| player.runner.goal_cost(&goal.id).is_none())
}
