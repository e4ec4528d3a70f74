//! The definition of an experiment.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::{Claim, Curve, Results, Trial, Unit};

/// A published figure, table, or formula, and the procedure that reproduces it.
#[derive(Debug)]
pub struct Experiment {
    /// The identifier used in URLs and on the command line, such as "raft-figure-16".
    pub slug: &'static str,
    /// The slug of the protocol under test.
    pub protocol: &'static str,
    /// The human-readable title.
    pub title: &'static str,
    /// A short description of one trial, including any assumptions that go beyond the source.
    pub description: &'static str,
    /// The citation: authors, title, venue, and year.
    pub source: &'static str,
    /// The configurations to compare. Must not be empty.
    pub arms: &'static [Arm],
    /// The names of the values that a trial returns, in order.
    pub measures: &'static [&'static str],
    /// The default number of trials per arm.
    pub trials: u32,
    /// The default seed.
    pub seed: u64,
    /// Runs one trial. Must be a pure function of the trial's arm and seed.
    pub trial: fn(&Trial<'_>) -> Vec<f64>,
    /// The horizontal axis.
    pub x: Axis,
    /// The vertical axis.
    pub y: Axis,
    /// Builds the measured curves. The list is empty if the experiment only reproduces a table.
    pub curves: fn(&Results) -> Vec<Curve>,
    /// Builds the reference curves from the source's formulas or data points.
    pub references: fn() -> Vec<Curve>,
    /// The published values to check.
    pub claims: &'static [Claim],
}

/// One of the configurations that an experiment compares.
#[derive(Debug)]
pub struct Arm {
    /// The label, such as "150–155 ms".
    pub name: &'static str,
    /// The repetition policy for this arm's trials.
    pub repeat: Repeat,
}

/// The number of trials that an arm runs, relative to the requested number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeat {
    /// A single trial, for a deterministic arm.
    Once,
    /// This multiple of the requested number of trials.
    Times(u32),
}

impl Arm {
    /// Creates an arm that runs the requested number of trials.
    pub const fn new(name: &'static str) -> Arm {
        Arm { name, repeat: Repeat::Times(1) }
    }

    /// Creates a deterministic arm, which runs a single trial.
    pub const fn once(name: &'static str) -> Arm {
        Arm { name, repeat: Repeat::Once }
    }

    /// Creates an arm that runs a multiple of the requested number of trials, to measure a rare outcome.
    pub const fn times(name: &'static str, times: u32) -> Arm {
        Arm { name, repeat: Repeat::Times(times) }
    }
}

/// An axis of a figure.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Axis {
    /// The label, such as "time without a leader".
    pub name: Cow<'static, str>,
    /// The unit of the plotted values.
    pub unit: Unit,
    /// The lower and upper bounds. Values outside them are clamped when drawn.
    pub range: (f64, f64),
    /// Whether the scale is logarithmic, in which case the lower bound must be positive.
    pub log: bool,
}

impl Axis {
    /// Creates an axis with a linear scale.
    pub const fn linear(name: &'static str, unit: Unit, range: (f64, f64)) -> Axis {
        Axis { name: Cow::Borrowed(name), unit, range, log: false }
    }

    /// Creates an axis with a logarithmic scale.
    pub const fn logarithmic(name: &'static str, unit: Unit, range: (f64, f64)) -> Axis {
        Axis { name: Cow::Borrowed(name), unit, range, log: true }
    }

    /// The vertical axis of a cumulative distribution.
    pub const CDF: Axis =
        Axis::linear(faultline_i18n::msg!("cumulative percent"), Unit::Fraction, (0.0, 1.0));
}
