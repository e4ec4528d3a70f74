//! Code that `cargo xtask` shares with `tools/split` and with the test of the generated files.

pub mod files;
pub mod locales;
pub mod shell;
