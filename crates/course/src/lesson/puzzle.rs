//! Puzzles: lessons that consist of one open task with a par, followed by its repair. A *defense* puzzle is one design
//! step instead.

use serde::{Deserialize, Serialize};

use super::{DesignTask, Lesson};

/// The parts that a puzzle has beyond those of a [`Lesson`], whose `summary` states the weakened rule or the threat.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Puzzle {
    /// The slug of the lesson that teaches the subject. May be empty.
    pub lesson: String,
    /// The fewest moves that win after the `opening`. A defense puzzle has no par.
    pub par: Option<u32>,
    /// The moves that have been made when the player takes over, one per line. Only a variant has any.
    pub opening: String,
    /// Other starting positions, so that each student can get their own.
    pub variants: Vec<Variant>,
    /// Whether the puzzle is played for marks instead of stars.
    pub is_homework: bool,
}

/// A later position in a puzzle's task. Its opening uses up the same budget as the player's moves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variant {
    /// The fewest moves that win from this position.
    pub par: u32,
    /// The moves that lead to this position, one per line.
    pub opening: String,
}

/// A puzzle's entry in the campaign, which the site publishes as `puzzles/campaign.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PuzzleEntry {
    pub slug: String,
    /// The slug of the lesson that teaches the subject.
    pub lesson: String,
    /// `None` for a defense puzzle.
    pub par: Option<u32>,
    /// The number of variants.
    pub variants: usize,
    /// The language code and the title of each version, starting with English, whose code is empty.
    pub titles: Vec<(String, String)>,
}

impl PuzzleEntry {
    /// The site-relative URL of the campaign, a JSON array of entries in playing order.
    pub const CAMPAIGN_URL: &str = "puzzles/campaign.json";

    /// Returns the site-relative URL of the compiled puzzle in `language`, or else in English.
    pub fn url(&self, language: &str) -> String {
        let is_translated = !language.is_empty() && self.titles.iter().any(|(code, _)| code == language);
        let suffix = if is_translated { format!(".{language}") } else { String::new() };
        format!("puzzles/{}/lesson{suffix}.json", self.slug)
    }

    /// Returns the title in `language`, or else in English.
    pub fn title(&self, language: &str) -> &str {
        let version = self.titles.iter().find(|(code, _)| code == language).or(self.titles.first());
        version.map_or(&self.slug, |(_, title)| title)
    }
}

impl Puzzle {
    /// The heading of a puzzle file's last section, which is generated.
    pub const VARIANTS_HEADING: &str = "\n## Variants\n";
    /// The most stars that a win can earn.
    pub const MAX_STARS: u8 = 3;
    /// The most extra moves or attempts that still earn the second star.
    pub const SECOND_STAR_MARGIN: u32 = 2;

    /// Returns the stars for a win in `count` moves or, in a defense puzzle, attempts: one for winning, two for being
    /// near the fewest possible, and three for the fewest without hints.
    pub fn stars(&self, count: u32, used_hint: bool) -> u8 {
        let fewest = self.par.unwrap_or(1);
        1 + u8::from(count <= fewest + Puzzle::SECOND_STAR_MARGIN) + u8::from(count <= fewest && !used_hint)
    }
}

impl Lesson {
    /// Returns the design step of a defense puzzle, or `None` for any other lesson.
    pub fn defense(&self) -> Option<&DesignTask> {
        self.steps.first()?.design.as_ref().filter(|_| self.puzzle.is_some())
    }

    /// Returns this puzzle, starting from its variant at `index`, or `None` if it has no such variant.
    pub fn variant(&self, index: usize) -> Option<Lesson> {
        let puzzle = self.puzzle.as_ref()?;
        let Variant { par, opening } = puzzle.variants.get(index)?.clone();
        let puzzle = Puzzle { par: Some(par), opening, variants: vec![], ..puzzle.clone() };
        let mut variant = Lesson { puzzle: Some(puzzle), ..self.clone() };
        // The author's explanations of mistakes assume the puzzle's own start.
        variant.steps.first_mut()?.goals.iter_mut().for_each(|goal| goal.mistakes.clear());
        Some(variant)
    }

    /// Returns the moves that have been made when the learner takes over at `step`, one per line.
    pub fn opening(&self, step: usize) -> &str {
        self.puzzle.as_ref().filter(|_| step == 0).map_or("", |puzzle| &puzzle.opening)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stars_reward_par_without_hints() {
        let puzzle = Puzzle { par: Some(4), ..Puzzle::default() };
        assert_eq!([4, 5, 6, 7].map(|moves| puzzle.stars(moves, false)), [3, 2, 2, 1]);
        assert_eq!([4, 6, 7].map(|moves| puzzle.stars(moves, true)), [2, 2, 1]);
    }

    #[test]
    fn without_a_par_stars_reward_the_first_attempt() {
        assert_eq!([1, 2, 3, 4].map(|attempts| Puzzle::default().stars(attempts, false)), [3, 2, 2, 1]);
    }
}
