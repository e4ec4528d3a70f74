//! The exercises that ship with Faultline, and the blank page.

use super::Exercise;

/// The slug of the blank page.
pub const BLANK: &str = "blank";

const BLANK_MARKDOWN: &str = include_str!("../../../../content/exercises/blank/exercise.md");

/// A built-in exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Builtin {
    /// The position in the list, starting at 1.
    pub number: u8,
    /// The identifier in addresses and on the command line.
    pub slug: &'static str,
    /// The exercise's file.
    pub markdown: &'static str,
    /// The reference solution.
    pub solution: &'static str,
    /// A hash of what the judge observes in the starter code, the reference solution and the wrong solutions. That takes
    /// too long to compute when it's needed, so a test pins it.
    pub digest: &'static str,
}

/// Defines [`BUILTINS`] from the folders in `content/exercises/`, which are named `<number>-<slug>`.
macro_rules! builtins {
    ($($number:literal $slug:literal in $folder:literal;)+) => {
        /// The built-in exercises, in order.
        pub const BUILTINS: &[Builtin] = &[$(Builtin {
            number: $number,
            slug: $slug,
            markdown: include_str!(concat!("../../../../content/exercises/", $folder, "/exercise.md")),
            solution: include_str!(concat!("../../../../content/exercises/", $folder, "/solution.js")),
            digest: include_str!(concat!("../../../../content/exercises/", $folder, "/DIGEST")).trim_ascii(),
        }),+];
    };
}

builtins! {
    1 "echo" in "01-echo";
    2 "unique-ids" in "02-unique-ids";
    3 "broadcast" in "03-broadcast";
    4 "exactly-once" in "04-exactly-once";
    5 "counter" in "05-counter";
    6 "causal-chat" in "06-causal-chat";
    7 "register" in "07-register";
    8 "fenced-lock" in "08-fenced-lock";
    9 "two-phase-commit" in "09-two-phase-commit";
    10 "leader-election" in "10-leader-election";
    11 "paxos" in "11-paxos";
    12 "replicated-log" in "12-replicated-log";
}

/// The solutions that take another approach than a [`Builtin::solution`].
const OTHER_SOLUTIONS: &[&str] = &[
    include_str!("../../../../content/exercises/02-unique-ids/solution-epochs.js"),
    include_str!("../../../../content/exercises/02-unique-ids/solution-random.js"),
    include_str!("../../../../content/exercises/03-broadcast/solution-anti-entropy.js"),
    include_str!("../../../../content/exercises/03-broadcast/solution-backoff.js"),
    include_str!("../../../../content/exercises/05-counter/solution-acknowledged-deltas.js"),
    include_str!("../../../../content/exercises/06-causal-chat/solution-full-history.js"),
    include_str!("../../../../content/exercises/06-causal-chat/solution-sequencer.js"),
    include_str!("../../../../content/exercises/08-fenced-lock/solution-polling.js"),
    include_str!("../../../../content/exercises/09-two-phase-commit/solution-unsolicited-votes.js"),
    include_str!("../../../../content/exercises/10-leader-election/solution-pre-vote.js"),
    include_str!("../../../../content/exercises/10-leader-election/solution-roles.js"),
    include_str!("../../../../content/exercises/11-paxos/solution-pseudocode.js"),
    include_str!("../../../../content/exercises/11-paxos/solution-rejections.js"),
    include_str!("../../../../content/exercises/12-replicated-log/solution-backtracking.js"),
    include_str!("../../../../content/exercises/12-replicated-log/solution-no-op.js"),
    include_str!("../../../../content/exercises/12-replicated-log/solution-pipelined.js"),
];

/// Returns every published solution to every built-in exercise.
pub fn reference_solutions() -> impl Iterator<Item = &'static str> {
    BUILTINS.iter().map(|builtin| builtin.solution).chain(OTHER_SOLUTIONS.iter().copied())
}

impl Builtin {
    /// Parses the exercise's file.
    ///
    /// # Panics
    ///
    /// Panics if the file is invalid, which the crate's tests rule out.
    pub fn exercise(&self) -> Exercise {
        parse(self.slug, self.markdown)
    }
}

fn parse(slug: &str, markdown: &str) -> Exercise {
    Exercise::parse(markdown).unwrap_or_else(|error| panic!("the exercise `{slug}` is invalid: {error}"))
}

/// Looks up a built-in exercise by its slug. The blank page isn't one; see [`blank`].
pub fn builtin(slug: &str) -> Option<&'static Builtin> {
    BUILTINS.iter().find(|builtin| builtin.slug == slug)
}

/// Returns the blank page for one of [`blank_workloads`], or for the first of them if `workload` is `None`.
///
/// The first leaves the requests and the checks to the learner. Any other comes with the description, starter code
/// and stages of the exercise that uses it.
pub fn blank(workload: Option<&str>) -> Option<Exercise> {
    let page = parse(BLANK, BLANK_MARKDOWN);
    let Some(workload) = workload.filter(|workload| *workload != page.workload) else { return Some(page) };
    let exercise = BUILTINS.iter().map(Builtin::exercise).find(|exercise| exercise.workload == workload)?;
    Some(Exercise { slug: page.slug, title: page.title, lesson: None, hints: vec![], ..exercise })
}

/// Returns the names of the workloads that the blank page offers.
pub fn blank_workloads() -> Vec<String> {
    let exercises = blank(None).into_iter().chain(BUILTINS.iter().map(Builtin::exercise));
    exercises.map(|exercise| exercise.workload).collect()
}
