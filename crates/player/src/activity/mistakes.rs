//! The author's feedback on an attempt's mistakes, which waits until their results are on screen.

use faultline_course::Inline;

/// A mistake. Its moments are numbers of moves made.
#[derive(Clone)]
struct Mistake {
    feedback: Vec<Inline>,
    made_at: usize,
    told_at: Option<usize>,
}

/// The mistakes of one attempt, oldest first. A later one supersedes those before it.
#[derive(Clone, Default)]
pub(super) struct Mistakes(Vec<Mistake>);

impl Mistakes {
    pub fn add(&mut self, feedback: Vec<Inline>, moves_made: usize) {
        self.0.push(Mistake { feedback, made_at: moves_made, told_at: None });
    }

    /// Returns the feedback that the learner has yet to get.
    pub fn pending(&self) -> Option<&[Inline]> {
        self.0.last().filter(|it| it.told_at.is_none()).map(|it| &it.feedback[..])
    }

    /// Like [`Mistakes::pending`], and records that the learner gets it now.
    pub fn tell(&mut self, moves_made: usize) -> Option<Vec<Inline>> {
        let mistake = self.0.last_mut().filter(|it| it.told_at.is_none())?;
        mistake.told_at = Some(moves_made);
        Some(mistake.feedback.clone())
    }

    /// Forgets whatever happened after the first `moves_made` moves.
    pub fn rewind(&mut self, moves_made: usize) {
        self.0.retain(|it| it.made_at <= moves_made);
        for mistake in &mut self.0 {
            mistake.told_at.take_if(|told_at| *told_at > moves_made);
        }
    }
}
