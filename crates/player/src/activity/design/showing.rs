//! Plays the gremlin's attacks on one design, a turn at a time.

use std::rc::Rc;

use faultline_course::moves::Spent;
use faultline_course::{DesignTask, Rules, Verdict};
use faultline_i18n::tr;
use faultline_scene::{Banner, Gremlin, Mood, Overlay, Tone};
use faultline_sim::Timeline;

use crate::attack::{Attack, Turn};
use crate::context::Context;
use crate::prepare::PreparedRun;
use crate::{Command, Feedback, Playback, Result, RunId};

/// The screen time in which the gremlin gets to its target, before the fault.
const APPROACH_MS: f64 = 600.0;
/// The screen time for reading the last turn's caption, which the verdict replaces.
const READING_MS: f64 = 1_100.0;

/// The learner's place in the attack that breaks a design, or in those that it withstands.
#[derive(Clone)]
pub(super) struct Showing {
    attacks: Rc<[Attack]>,
    pub survives: bool,
    pub is_unproven: bool,
    /// The index of the attack on the stage.
    index: usize,
    /// The index of its turn that was played last.
    pub turn: usize,
    /// The number of its turns up to the furthest that has been played.
    pub played: usize,
    /// The number of attacks that have been seen to their end.
    judged: usize,
}

impl Showing {
    pub fn new(cx: &Context, verdict: &Verdict) -> Result<Showing> {
        Ok(Showing {
            attacks: Attack::replay_all(&cx.lesson, cx.step_index(), verdict)?.into(),
            survives: verdict.survives(),
            is_unproven: verdict.is_unproven,
            index: 0,
            turn: 0,
            played: 0,
            judged: 0,
        })
    }

    pub fn attack(&self) -> &Attack {
        &self.attacks[self.index]
    }

    /// Returns whether an aim holds, once the attack on it has been seen.
    pub fn tick(&self, aim: usize) -> Option<bool> {
        self.attacks[..self.judged].iter().any(|attack| attack.aim == aim).then_some(self.survives)
    }

    pub fn shows_verdict(&self) -> bool {
        self.judged > self.index && self.turn + 1 == self.attack().turns.len()
    }

    /// Returns `false` if the learner has run the system past a turn, or changed it, under Details.
    pub fn is_on_stage(&self, timeline: &Timeline) -> bool {
        timeline.event(timeline.cursor()) == self.attack().timeline.event(timeline.cursor())
    }

    /// Records that the attack has been seen, along with any that would only repeat it. Returns `true` if none is left.
    pub fn judge(&mut self) -> bool {
        let is_same =
            |other: &&Attack| other.timeline.interventions() == self.attack().timeline.interventions();
        let seen = self.index + self.attacks[self.index..].iter().take_while(is_same).count();
        self.judged = self.judged.max(seen);
        self.judged == self.attacks.len()
    }

    /// Plays the next turn, which may open the next attack. Returns `false` if a verdict is due first.
    pub fn play_next(&mut self, cx: &mut Context) -> bool {
        if self.shows_verdict() {
            (self.index, self.played) = (self.judged, 0);
            self.play(0, cx);
        } else if self.turn + 1 < self.attack().turns.len() {
            self.play(self.turn + 1, cx);
        } else {
            return false;
        }
        true
    }

    /// Plays a turn from its start.
    pub fn play(&mut self, index: usize, cx: &mut Context) {
        let Some(turn) = self.attack().turns.get(index).cloned() else { return };
        let lead_in_ms = match turn.target {
            _ if index + 1 == self.attack().turns.len() => READING_MS,
            Some(_) => APPROACH_MS,
            None => 0.0,
        };
        let timeline = self.excerpt(turn.start, turn.end);
        self.playback(cx).play_turn(&timeline, turn.end, lead_in_ms);
        cx.commands.extend([Command::Load(Box::new(timeline)), Command::Play]);
        cx.show(Feedback::Announcement(turn.caption().to_owned()));
        (self.turn, self.played) = (index, self.played.max(index + 1));
    }

    /// Jumps to the last frame of the attack on the stage.
    pub fn skip_attack(&mut self, cx: &mut Context) {
        let end = self.attack().timeline.len();
        let timeline = self.excerpt(end, end);
        self.wait(self.attack().turns.len() - 1, cx, &timeline);
        cx.commands.push(Command::Load(Box::new(timeline)));
    }

    /// Jumps to the last frame of the attack on the stage, and counts the rest as seen. The end of another attack would
    /// seem to undo what this one has shown.
    pub fn skip_all(&mut self, cx: &mut Context) {
        self.judged = self.attacks.len();
        self.skip_attack(cx);
    }

    /// Loads the attack as one run, for a stage that has no buttons.
    pub fn load_whole(&self, cx: &mut Context) {
        let end = self.attack().timeline.len();
        self.playback(cx).play_until(end);
        cx.commands.push(Command::Load(Box::new(self.excerpt(self.attack().start(), end))));
    }

    /// Follows a linked run. Returns `false` unless it has got partway through one of the attacks.
    pub fn adopt(&mut self, cx: &mut Context, timeline: &Timeline) -> bool {
        let place = self.attacks.iter().enumerate().find_map(|(index, attack)| {
            let turn =
                attack.turns.iter().position(|it| (it.start + 1..=it.end).contains(&timeline.cursor()))?;
            attack.timeline.interventions().starts_with(timeline.interventions()).then_some((index, turn))
        });
        let Some((index, turn)) = place else { return false };
        (self.index, self.judged) = (index, index);
        self.wait(turn, cx, timeline);
        true
    }

    /// Stands still at the cursor, which is in the given turn.
    fn wait(&mut self, turn: usize, cx: &mut Context, timeline: &Timeline) {
        let playback = self.playback(cx);
        playback.wait_at(timeline.cursor());
        playback.seek(timeline);
        (self.turn, self.played) = (turn, turn + 1);
    }

    /// Returns the run up to position `end`, with the cursor at `start`. The rest stays secret.
    fn excerpt(&self, start: u32, end: u32) -> Timeline {
        let mut timeline = self.attack().timeline.copy_until(end);
        timeline.seek(start);
        timeline
    }

    /// Returns the attack's playback, which is planned before its first turn or if another run has taken the stage.
    fn playback<'c>(&self, cx: &'c mut Context) -> &'c mut Playback {
        let (id, attack) = (RunId::Attack { survives: self.survives }, self.attack());
        let playback = cx.run.take().filter(|run| run.id == id && self.played > 0).unwrap_or_else(|| {
            let (timeline, notes) =
                (self.excerpt(attack.start(), attack.timeline.len()), cx.step().notes.clone());
            cx.plan(id, PreparedRun { timeline, outcome: None, notes }).0
        });
        cx.run.insert(playback)
    }

    /// Captions the frame at the cursor, and places the gremlin.
    pub fn annotate(&self, overlay: &mut Overlay, task: &DesignTask, timeline: &Timeline) {
        let (attack, cursor) = (self.attack(), timeline.cursor());
        // Neighboring turns share a position, which belongs to the one that was played last.
        let mut turns = [&attack.turns[self.turn]].into_iter().chain(&attack.turns);
        let Some(turn) = turns.find(|turn| (turn.start..=turn.end).contains(&cursor)) else { return };
        let Turn { target, spent, .. } = *turn;
        let (banner, gremlin) = if cursor == attack.timeline.len() {
            let mood = if self.survives { Mood::Defeated } else { Mood::Gleeful };
            (self.verdict(task), Gremlin { mood, ..Gremlin::default() })
        } else {
            let text = if cursor == turn.end { turn.caption() } else { &turn.action }.to_owned();
            let (tone, mood, budget) = match target {
                Some(_) => (Tone::Warn, Mood::Gleeful, vec![]),
                None => (Tone::Neutral, Mood::Scheming, faults_left(&task.rules_against(attack.aim), &spent)),
            };
            (Banner { tone, text, ..Banner::default() }, Gremlin { mood, target, budget })
        };
        overlay.outlines.retain(|(_, tone)| banner.is_final && *tone == banner.tone);
        (overlay.banner, overlay.gremlin) = (Some(banner), Some(gremlin));
    }

    /// Returns the banner of the attack's last frame.
    fn verdict(&self, task: &DesignTask) -> Banner {
        let aim = &task.aims[self.attack().aim];
        let (tone, text) = match self.attack().failure {
            _ if self.survives => (Tone::Good, aim.banner.clone()),
            Some(failure) => (Tone::Bad, task.failures[failure].banner.clone()),
            None => (Tone::Bad, tr!("The gremlin breaks “{aim}”", aim = aim.text)),
        };
        Banner { tone, text, is_final: true, ..Banner::default() }
    }
}

/// Returns the faults that aren't used up, in words.
pub(super) fn faults_left(rules: &Rules, spent: &Spent) -> Vec<String> {
    rules.remaining(spent).into_iter().filter(|(_, is_spent)| !is_spent).map(|(words, _)| words).collect()
}
