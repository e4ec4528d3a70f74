//! The playback speed and its names.

use crate::ui::tr;

/// The playback speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Speed {
    /// Simulated seconds per real second.
    Scaled(f64),
    /// A fixed real time per event, regardless of the simulated time between events.
    ByEvent,
    /// Lesson pacing, which lingers on important events and skips idle time.
    Guided,
}

impl Default for Speed {
    fn default() -> Speed {
        Speed::Scaled(0.05)
    }
}

impl Speed {
    /// The options in the speed menu.
    pub const CHOICES: [Speed; 11] = [
        Speed::Guided,
        Speed::ByEvent,
        Speed::Scaled(0.001),
        Speed::Scaled(0.005),
        Speed::Scaled(0.01),
        Speed::Scaled(0.02),
        Speed::Scaled(0.05),
        Speed::Scaled(0.1),
        Speed::Scaled(0.5),
        Speed::Scaled(1.0),
        Speed::Scaled(10.0),
    ];

    /// Returns the URL parameter value, such as "0.05" or "event".
    pub fn to_param(self) -> String {
        match self {
            Speed::Scaled(factor) => factor.to_string(),
            Speed::ByEvent => "event".to_owned(),
            Speed::Guided => "story".to_owned(),
        }
    }

    /// Returns the display label, such as "×0.05".
    pub fn label(self) -> String {
        match self {
            Speed::Scaled(factor) => format!("×{factor}"),
            Speed::ByEvent => tr!("By event").to_owned(),
            Speed::Guided => tr!("Normal").to_owned(),
        }
    }

    /// Parses the output of [`Speed::to_param`]. Accepts any factor from 0.001 to 10.
    pub fn parse(text: &str) -> Option<Speed> {
        match text {
            "event" => return Some(Speed::ByEvent),
            "story" => return Some(Speed::Guided),
            _ => {}
        }
        let factor = faultline_model::parse_decimal(text.trim_start_matches('×'))?;
        (0.001..=10.0).contains(&factor).then_some(Speed::Scaled(factor))
    }
}
