//! Presentation mode, in which two keys take a class through a whole lesson.
//!
//! A lesson becomes a sequence of [`Slide`]s, and each press of the forward key performs one [`Beat`]. The
//! presenter does whatever a learner would have to do, such as making the moves of a task's solution, but only
//! when asked. Every beat is preceded by a snapshot, so the back key undoes exactly one.
//!
//! This is separate from [`Player::update`] so that only pages that present a lesson download it.

use faultline_course::{Goal, Lesson, RuleCard, Step};
use faultline_sim::Timeline;

use crate::activity::{Activity, OrderingState, PlaygroundState};
use crate::demonstration::dial_order;
use crate::moves::{Move, move_keys};
use crate::playback::{Animation, SavedRun};
use crate::prepare::{find_outcome, prepare_attempt};
use crate::runner::{LessonRunner, Phase, Screen};
use crate::{
    AttemptInput, Command, DesignInput, DialInput, Input, LessonProgress, Navigation, Player, PrimaryAction,
    Result, RunId, Transport,
};

/// One screen of a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slide {
    /// The step with this index.
    Step(usize),
    /// The takeaway and the lesson's terms.
    Takeaway,
    /// The page of the summary's rule card with this index.
    Rules(usize),
    /// The requirements of a real implementation that the simulation leaves out.
    Omissions,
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
        if lesson.has_summary() && !lesson.card.is_empty() {
            slides.extend((0..rule_pages(lesson)).map(Slide::Rules).chain([Slide::Omissions]));
        }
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

/// Returns the number of slides among which the summary's rule card is divided. Each has at most as many lines as a step.
pub fn rule_pages(lesson: &Lesson) -> usize {
    lesson.summary_rules.lines.len().div_ceil(RuleCard::MAX_LINES).max(1)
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
    /// Takes a design step forward.
    Design(DesignInput),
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
    activity: Activity,
    run: Option<SavedRun>,
}

/// A presentation in progress. It steers a [`Player`], whose driver carries out the returned commands.
pub struct Presenter {
    state: SlideState,
    history: Vec<Snapshot>,
}

impl Presenter {
    /// Starts presenting at the player's screen. The player forgets its answers, which would give outcomes away.
    pub fn start(player: &mut Player) -> (Presenter, Vec<Command>) {
        let slide = match player.cx.runner.screen() {
            Screen::Step(step) => Slide::Step(step),
            Screen::End => Slide::Takeaway,
        };
        let mut presenter = Presenter { state: SlideState::new(slide), history: vec![] };
        let result = presenter.open(slide, player);
        (presenter, player.cx.take_commands(result))
    }

    pub fn state(&self) -> &SlideState {
        &self.state
    }

    /// Marks the class's answer to the open question, or clears it if it's already marked. Returns `false` if
    /// no open question has such an option.
    pub fn vote(&mut self, option: usize, player: &Player) -> bool {
        let count = match (self.state.slide, player.cx.step(), player.cx.runner.phase()) {
            (Slide::Quiz(index), ..) if !self.state.is_revealed => player.cx.lesson.quiz[index].options.len(),
            (Slide::Step(_), Step { prediction: Some(it), .. }, Phase::Predict) => it.options.len(),
            (Slide::Step(_), Step { dial: Some(dial), .. }, Phase::Adjust) if dial.buttons => {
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
        let (step, playback) = (player.cx.step(), player.run()?);
        if let Some(design) = player.activity.design() {
            return design.presenters_input().map(Beat::Design);
        }
        match (player.cx.runner.phase(), player.primary_action(Transport::Paused)) {
            (Phase::Predict, _) => Some(Beat::Reveal),
            (_, Some(PrimaryAction::FollowUp(index))) => Some(Beat::FollowUp(index)),
            (_, Some(PrimaryAction::Watch)) => Some(Beat::Watch),
            // A move was paused or rewound.
            (Phase::Solve, _) if playback.end.is_some() && !playback.is_at_end(timeline) => Some(Beat::Watch),
            (Phase::Adjust, _) => {
                let count = step.dial.as_ref().map_or(0, |dial| dial.values.len());
                let mut values = self.state.vote.into_iter().chain(dial_order(&player.cx));
                let untried = values.find(|&value| {
                    value < count && player.activity.dial().is_some_and(|it| it.result(value).is_none())
                });
                Some(untried.map_or(Beat::Solve, Beat::Try))
            }
            (Phase::Solve, _) => self.goal_beat(player, open_goal(player)?),
            _ => None,
        }
    }

    /// Returns the next beat of a goal's solution, or `None` if the solution fails, as it may in a draft.
    fn goal_beat(&self, player: &Player, goal: &Goal) -> Option<Beat> {
        if player.cx.step().task.is_none() {
            return (self.state.solutions < player.cx.step().goals.len()).then_some(Beat::Solve);
        }
        let solution = move_keys(&goal.solution);
        let Some(task) = player.task() else { return Some(Beat::StartOver) };
        let mut remaining = solution.iter();
        if !task.moves_made().all(|made| remaining.next().is_some_and(|key| Move::is_named(made, key))) {
            return Some(Beat::StartOver);
        }
        Some(Beat::Move(Move::find(task.moves(), remaining.next()?)?.key))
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
                let has_started = player.run().is_some_and(|run| timeline.cursor() > run.start());
                // Resuming or skipping a run belongs to the beat that started it.
                if beat != Beat::SkipAhead && !(beat == Beat::Watch && has_started) {
                    self.save(player, timeline);
                }
                self.perform(beat, player, timeline)
            }
            Turn::Back => match self.history.pop() {
                Some(snapshot) => self.restore(snapshot, player),
                None => self.open(self.neighbor(&player.cx.lesson, -1)?, player),
            },
            Turn::NextSlide => {
                let slide = self.neighbor(&player.cx.lesson, 1)?;
                self.save(player, timeline);
                self.open(slide, player)
            }
            Turn::SkipExperiments => {
                let slide = self.state.slide.after_experiments(&player.cx.lesson)?;
                self.save(player, timeline);
                self.open(slide, player)
            }
            Turn::PreviousSlide => {
                let (current, slide) = (self.state.slide, self.neighbor(&player.cx.lesson, -1)?);
                self.history.retain(|snapshot| ![current, slide].contains(&snapshot.state.slide));
                self.open(slide, player)
            }
        };
        Some(player.cx.take_commands(result))
    }

    /// Returns the slide at `offset` from the current one.
    fn neighbor(&self, lesson: &Lesson, offset: isize) -> Option<Slide> {
        let slides = Slide::all(lesson);
        let index = slides.iter().position(|slide| *slide == self.state.slide)?;
        slides.get(index.checked_add_signed(offset)?).copied()
    }

    fn open(&mut self, slide: Slide, player: &mut Player) -> Result {
        self.state = SlideState::new(slide);
        player.cx.runner = LessonRunner::new(player.cx.lesson.clone(), LessonProgress::default());
        player.cx.commands.push(Command::Pause);
        if let Slide::Step(step) = slide {
            player.cx.runner.go_to(step);
            return player.load_step();
        }
        player.cx.runner.open_screen(Screen::End);
        player.start_visit()
    }

    fn perform(&mut self, beat: Beat, player: &mut Player, timeline: &Timeline) -> Result {
        let send = |player: &mut Player, input: Input| player.handle(input, timeline, Transport::Paused);
        match beat {
            Beat::Reveal if matches!(self.state.slide, Slide::Step(_)) => {
                // The class's vote answers the question, if there is one.
                self.state.vote.take().and_then(|vote| player.cx.runner.predict(vote));
                player.cx.runner.skip_predictions();
                player.watch()?;
            }
            Beat::Reveal | Beat::Measure => self.state.is_revealed = true,
            Beat::Watch if player.run_id() == Some(RunId::Attempt) => player.cx.commands.push(Command::Play),
            Beat::Watch | Beat::FollowUp(_) => send(player, Navigation::Primary.into())?,
            Beat::SkipAhead => player.skip_ahead(timeline)?,
            Beat::Try(value) => {
                self.state.vote.take_if(|vote| *vote == value);
                send(player, DialInput::Choose(value).into())?;
            }
            Beat::Design(input) => send(player, input.into())?,
            Beat::StartOver => {
                self.state.moves.clear();
                send(player, AttemptInput::Reset.into())?;
            }
            Beat::Move(key) => {
                if let Some(task) = player.task() {
                    self.state.moves.truncate(task.moves_made().count());
                    self.state.moves.extend(Move::find(task.moves(), &key).map(|it| it.label));
                }
                send(player, AttemptInput::Move(key).into())?;
            }
            Beat::Solve if player.activity.ordering().is_some() => {
                player.activity = Activity::of(OrderingState::Revealed);
                send(player, Input::Ordered)?;
            }
            // In a draft, every repair may fail.
            Beat::Solve if player.activity.repair().is_some() => player.cx.runner.finish(Phase::Adjust),
            Beat::Solve if player.activity.dial().is_some() => send(player, DialInput::ChooseNone.into())?,
            Beat::Solve => self.solve_dare(player)?,
            Beat::Next => {
                self.neighbor(&player.cx.lesson, 1).map_or(Ok(()), |slide| self.open(slide, player))?
            }
        }
        Ok(())
    }

    fn solve_dare(&mut self, player: &mut Player) -> Result {
        let Some(goal) = open_goal(player) else { return Ok(()) };
        let mut run = prepare_attempt(&player.cx.lesson, player.cx.runner.step_index(), &goal.solution)?;
        // A solution may run on after its goal is met, but skipping ahead has to stop there, as playback does.
        let (start, end) = (run.timeline.cursor(), run.timeline.len());
        run.outcome = Some(find_outcome(&mut run.timeline, &goal.predicate, end));
        run.timeline.seek(start);
        self.state.solutions += 1;
        if let Some(playground) = player.activity.get_mut::<PlaygroundState>() {
            playground.present_next(&player.cx);
        }
        player.cx.load(RunId::Attempt, run);
        player.cx.commands.push(Command::Play);
        Ok(())
    }

    fn save(&mut self, player: &Player, timeline: &Timeline) {
        self.history.push(Snapshot {
            state: self.state.clone(),
            runner: player.cx.runner.clone(),
            activity: player.activity.clone(),
            run: player.run().cloned().map(|playback| SavedRun { inputs: timeline.to_run(), playback }),
        });
    }

    fn restore(&mut self, snapshot: Snapshot, player: &mut Player) -> Result {
        let Snapshot { state, runner, activity, run } = snapshot;
        player.start_visit()?;
        (self.state, player.cx.runner, player.activity) = (state, runner, activity);
        match run.map(SavedRun::restore) {
            Some(Some((playback, timeline))) => {
                player.cx.put_on_stage(playback, timeline).animation = Animation::default()
            }
            Some(None) => self.open(self.state.slide, player)?,
            None => player.cx.commands.push(Command::Pause),
        }
        Ok(())
    }
}

/// Returns the step's first goal that hasn't been met.
fn open_goal(player: &Player) -> Option<&Goal> {
    player.cx.step().goals.get(player.cx.runner.open_goal()?)
}
