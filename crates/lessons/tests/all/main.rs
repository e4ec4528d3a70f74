//! Integration tests, built as one binary to avoid linking the simulator and every protocol repeatedly.

mod answers;
mod authoring;
mod compiler;
mod editor;
mod incidents;
mod lessons;
mod puzzles;
mod sandbox;
mod schema;
mod translation;
mod untrusted;

/// Returns `false` if `cargo xtask test <slug>` is testing some other protocol.
fn is_selected(protocol: &str) -> bool {
    std::env::var_os("FAULTLINE_PROTOCOL").is_none_or(|selected| selected == protocol)
}
