//! The context passed to each trial.

use faultline_model::{Purpose, Rng};
use faultline_sim::{AnyWorld, Scenario, Script, ScriptFailure, Timeline};

/// A function that builds the initial world for a scenario, typically by calling the catalog's `build`.
pub type Build = fn(&Scenario) -> Result<Box<dyn AnyWorld>, String>;

/// One trial of one arm.
#[derive(Debug)]
pub struct Trial<'a> {
    /// The arm's index in [`crate::Experiment::arms`].
    pub arm: usize,
    /// The seed for all randomness in the trial. It fits in a link, so any trial can be opened as a run.
    pub seed: u64,
    /// The experiment's declared protocol, which is the only one that the web app loads for it.
    pub(crate) protocol: &'static str,
    pub(crate) build: &'a Build,
}

impl Trial<'_> {
    /// Returns a scenario with this trial's seed. If `nodes` is 0, the protocol's default is used.
    pub fn scenario(&self, protocol: &str, nodes: u16, knobs: &[(&str, &str)]) -> Scenario {
        let overrides = knobs.iter().map(|&(knob, value)| (knob.to_owned(), value.to_owned())).collect();
        Scenario { protocol: protocol.to_owned(), lesson: None, nodes, seed: self.seed, overrides }
    }

    /// Builds a world in its initial state.
    ///
    /// # Panics
    ///
    /// Panics if the protocol or a knob setting is invalid.
    pub fn world(&self, protocol: &str, nodes: u16, knobs: &[(&str, &str)]) -> Box<dyn AnyWorld> {
        self.build_world(&self.scenario(protocol, nodes, knobs))
    }

    fn build_world(&self, scenario: &Scenario) -> Box<dyn AnyWorld> {
        assert_eq!(scenario.protocol, self.protocol, "trial uses an undeclared protocol");
        (self.build)(scenario).unwrap_or_else(|error| panic!("{}: {error}", scenario.protocol))
    }

    /// Runs a script, including its header, until it ends or a check fails.
    ///
    /// # Panics
    ///
    /// Panics if the script doesn't parse or its header is invalid.
    pub fn run_script(&self, script: &str) -> (Timeline, Result<(), ScriptFailure>) {
        let script = Script::parse(script).unwrap_or_else(|error| panic!("{error}"));
        let scenario = script.scenario(self.scenario("", 0, &[]));
        let world = self.build_world(&scenario);
        let mut timeline = Timeline::new(scenario, world);
        let result = script.run(&mut timeline).map(|_| ());
        (timeline, result)
    }

    /// Returns a generator for the experiment's own random choices, such as the time of a crash. `ordinal`
    /// distinguishes generators with the same purpose.
    pub fn rng(&self, purpose: Purpose, ordinal: u64) -> Rng {
        Rng::new(self.seed, purpose, 0, ordinal)
    }
}
