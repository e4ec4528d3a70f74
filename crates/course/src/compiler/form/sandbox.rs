//! The YAML syntax of a presentation's `sandbox` key.

use serde::Deserialize;

use super::{
    ControlForm, FigureName, HueName, KnobsForm, LabelsForm, PartForm, RequestForm, SpannedMap, SpannedText,
};
use crate::Arrangement;

/// A `presentation.yaml`, without the keys that lessons use.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(in crate::compiler) struct SandboxFile {
    pub sandbox: SandboxForm,
}

/// A protocol's sandbox. The keys from `nodes` on change its playground, and mean what they do in a lesson.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
pub(in crate::compiler) struct SandboxForm {
    pub clocks: String,
    /// Defaults to the playground's `clocks`, or else to a few seconds either way.
    pub offsets: Vec<String>,
    /// Whether a clock's handle sets its rate even though the protocol reads the time of day.
    pub skews_rate: bool,
    pub sizes: Vec<u16>,
    /// The singular and the plural of the noun that they count. Defaults to servers.
    pub counts: Option<[String; 2]>,
    /// The knob that they set. Defaults to `nodes`.
    pub size_knob: Option<String>,
    /// The changes that some of those sizes need, in ascending order.
    pub resized: Vec<SizeForm>,
    /// The panel's figures by their titles. Defaults to the playground's, unless that belongs on the stage.
    pub figures: SpannedMap<FigureName>,
    /// The title of the default situation. Defaults to the playground's.
    pub title: Option<String>,
    /// Its first caption. Defaults to the playground's text.
    pub about: Option<SpannedText>,
    /// The names of golden scripts that turn off a rule and end in a violation.
    pub failures: Vec<String>,
    /// The other situations.
    pub situations: Vec<SituationForm>,

    pub nodes: Option<u16>,
    pub set: KnobsForm,
    pub layout: Option<Arrangement>,
    pub cast: SpannedMap<PartForm>,
    pub colors: SpannedMap<HueName>,
    pub words: LabelsForm,
    pub before: Option<SpannedText>,
    pub per_second: Option<String>,
    pub dots: Option<bool>,
    pub requests: Option<Vec<RequestForm>>,
    pub controls: Option<Vec<ControlForm>>,
    pub rules: Option<Vec<String>>,
}

/// Changes to the default situation from a number of servers on. The keys are those of [`SandboxForm`].
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct SizeForm {
    pub nodes: u16,
    about: Option<SpannedText>,
    #[serde(default)]
    set: KnobsForm,
    layout: Option<Arrangement>,
    #[serde(default)]
    cast: SpannedMap<PartForm>,
    before: Option<SpannedText>,
    requests: Option<Vec<RequestForm>>,
    controls: Option<Vec<ControlForm>>,
}

impl From<SizeForm> for SandboxForm {
    fn from(SizeForm { about, set, layout, cast, before, requests, controls, .. }: SizeForm) -> SandboxForm {
        SandboxForm { about, set, layout, cast, before, requests, controls, ..Self::default() }
    }
}

/// A starting point other than the default one.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::compiler) struct SituationForm {
    pub title: SpannedText,
    /// The first caption.
    pub about: Option<SpannedText>,
    /// The ID of a dare, whose solution follows the default situation's setup.
    pub dare: Option<String>,
    /// The name of a golden script, which replaces that setup and brings its own settings.
    pub script: Option<String>,
    /// The beginning of the line of the solution or the script before which it stops.
    pub until: Option<String>,
    /// The commands to run afterward.
    #[serde(default)]
    pub then: Vec<SpannedText>,
    /// Knobs that take precedence over the script's.
    #[serde(default)]
    pub set: KnobsForm,
}
