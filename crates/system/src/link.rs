//! The contents of a link to a design. It's encoded as a run without events, which gives it the checksum and the size
//! limits of every other link.

use faultline_sim::{Run, Scenario, link};

use crate::{SLUG, Simulation, System};

const SYSTEM: &str = "system";
const BASELINE: &str = "baseline";
const BASELINE_NAME: &str = "baseline-name";
const DIGEST: &str = "digest";

/// The number of events that a link's digest covers. The editor's run has no end, and the page waits for these.
const DIGEST_EVENTS: u32 = 20_000;

/// A system file with its seed, and the file that it's compared with. The files are untrusted text, with their comments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedDesign {
    /// The system file.
    pub text: String,
    /// The seed.
    pub seed: u64,
    /// The earlier design, if the link opens a comparison.
    pub baseline: Option<Baseline>,
}

/// The design that another is compared with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Baseline {
    /// Its file.
    pub text: String,
    /// The name that the user gave it.
    pub name: Option<String>,
}

impl SharedDesign {
    /// Returns the text that follows `#s=`, or `None` if the files are too large for a link.
    pub fn encode(&self) -> Option<String> {
        let mut overrides = vec![(SYSTEM.to_owned(), self.text.clone())];
        if let Some(Baseline { text, name }) = self.baseline.clone() {
            overrides.push((BASELINE.to_owned(), text));
            overrides.extend(name.map(|name| (BASELINE_NAME.to_owned(), name)));
        }
        overrides.extend(self.digest().map(|digest| (DIGEST.to_owned(), digest)));
        let scenario =
            Scenario { protocol: SLUG.to_owned(), lesson: None, nodes: 0, seed: self.seed, overrides };
        let run = Run::new(scenario);
        run.validate().ok()?;
        Some(link::encode(&run)).filter(|text| text.len() <= link::MAX_LINK_BYTES)
    }

    /// Returns the design in a decoded link, or `None` if the link is to something else.
    pub fn from_run(run: &Run) -> Option<SharedDesign> {
        let baseline = find(run, BASELINE).map(|text| Baseline { text, name: find(run, BASELINE_NAME) });
        Some(SharedDesign { text: find(run, SYSTEM)?, seed: run.scenario.seed, baseline })
    }

    /// Returns `true` if the design starts to run differently than it did when its link, `run`, was made.
    pub fn differs_from(&self, run: &Run) -> bool {
        find(run, DIGEST).is_some_and(|shared| self.digest().is_some_and(|digest| digest != shared))
    }

    /// Returns the digest of the first [`DIGEST_EVENTS`] events, or `None` if the file is invalid.
    fn digest(&self) -> Option<String> {
        let mut simulation = Simulation::new(&System::parse(&self.text).ok()?, self.seed);
        simulation.advance(DIGEST_EVENTS);
        Some(format!("{:016x}", simulation.digest()))
    }
}

fn find(run: &Run, key: &str) -> Option<String> {
    run.scenario.overrides.iter().find(|(name, _)| name == key).map(|(_, text)| text.clone())
}
