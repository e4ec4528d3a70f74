//! Live charts below the stage.

use faultline_model::Duration;
use serde::{Deserialize, Serialize};

/// A chart of a protocol metric.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Chart {
    pub title: String,
    /// The name of the metric, or a prefix of it, such as "response time".
    #[serde(rename = "of")]
    pub metric: String,
    #[serde(rename = "shows")]
    pub statistic: Statistic,
    /// A limit that is drawn as a line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub above: Option<Duration>,
    #[serde(rename = "across")]
    #[serde(default)]
    pub x_axis: XAxis,
    /// The labels of the step's runs, in order. Earlier runs stay on the chart.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    /// Additional metrics of the same run.
    #[serde(rename = "also")]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_series: Vec<ExtraSeries>,
}

/// A metric that a chart plots beside its main one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtraSeries {
    pub label: String,
    /// The name of the metric, or a prefix of it.
    pub metric: String,
}

/// The statistic that a chart plots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Statistic {
    /// The running mean.
    Mean,
    /// One dot per sample.
    Each,
    /// The number of samples per time window or, with a dial on the x-axis, in total.
    Count,
    /// The number of samples in the last second. The time axis scrolls, which suits a run without an end.
    Rate,
    /// The value as reported by the protocol.
    Value,
}

/// The x-axis of a chart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum XAxis {
    #[default]
    Time,
    /// The values of the step's dial, with a dot for each value tried.
    Dial,
}
