//! Keeps code that someone else wrote from running without a click.
//!
//! Links, files and API calls never open a run that [needs consent](needs_consent). They pass it to the code lab's
//! pages, which show its code and ask first.

use faultline_sim::{Run, Scenario, link};

use crate::platform::location::page_id;
use crate::ui::*;

/// The path under `embed/` of the lab's embed.
pub const EMBED_SLUG: &str = "free/lab";

/// Returns `true` if runs of `scenario` contain code.
pub fn needs_consent(scenario: &Scenario) -> bool {
    scenario.protocol == faultline_lab::SLUG
}

/// Leaves for the code lab if the run in this page's fragment needs consent. The lab's pages stay, and ask.
pub fn forward_linked_run(run: &Run) {
    if needs_consent(&run.scenario) && !is_lab_page() {
        // Replacing the history entry keeps the Back button working. It only fails for an invalid URL.
        let _ = window().location().replace(&lab_link(run));
    }
}

/// Passes a run to the lab, which asks the user whether to run its code.
pub fn ask_for_consent(run: &Run) {
    let location = window().location();
    // This only fails for an invalid URL.
    let _ = match is_lab_page() {
        true => location.set_hash(&format!("s={}", link::encode(run))),
        false => location.assign(&lab_link(run)),
    };
}

fn is_lab_page() -> bool {
    let page = page_id();
    page == "lab" || page.starts_with("lab:") || page.strip_prefix("embed:") == Some(EMBED_SLUG)
}

/// Returns the URL that opens a run: in the lab's embed if this page is an embed, and otherwise in the list of
/// exercises, which forwards it to the right one.
fn lab_link(run: &Run) -> String {
    let page = if page_id().starts_with("embed:") { "embed/free/lab/" } else { "lab/" };
    format!("{page}#s={}", link::encode(run))
}

#[cfg(test)]
mod tests {
    use faultline_lab::exercise::builtin;

    use super::*;

    #[test]
    fn only_runs_with_code_need_consent() {
        assert!(needs_consent(&builtin("echo").unwrap().exercise().scenario("")));
        assert!(!needs_consent(&Scenario { protocol: "raft".to_owned(), ..Scenario::default() }));
    }
}
