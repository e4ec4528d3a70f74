//! Code shared by the `xtask` and `site` binaries.

pub mod shell;

/// The environment variable that passes `--site` through Trunk to the page generator.
pub const SITE_URL_ENV: &str = "FAULTLINE_SITE";
