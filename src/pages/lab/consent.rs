//! Asks before running code that someone else wrote.

use std::rc::Rc;

use faultline_lab::Config;
use faultline_sim::Run;
use wasm_bindgen::JsValue;

use super::on_linked_run;
use super::run_player::RunPlayer;
use crate::platform::worker::LabError;
use crate::session::{Feature, use_restrictions, use_run, use_stage_setup};
use crate::ui::*;

/// Renders all the code in `run`, with an explanation of what it can do. None of it is executed.
pub fn describe(run: &Run) -> View {
    let config = Config::from_scenario(&run.scenario);
    let code = config.map(|config| format!("{}\n{}", config.source, config.invariant)).unwrap_or_default();
    view! {
        <p>{tr!("This run comes with JavaScript. It runs in a sandbox that can’t reach this page, the network or your data.")}</p>
        <pre class="lab-code" tabindex="0">{code.trim_end()}</pre>
    }
}

/// Removes the run from the URL, so that reloading the page doesn't ask again.
pub fn clear_fragment() {
    let location = window().location();
    let url = location.pathname().unwrap_or_default() + &location.search().unwrap_or_default();
    // A sandboxed frame may refuse, which only leaves the fragment in place.
    let _ =
        window().history().and_then(|history| history.replace_state_with_url(&JsValue::NULL, "", Some(&url)));
}

/// Renders an embedded run: its code with a button that runs it, and from then on `player`.
pub fn embedded(run: Option<Run>, player: impl Fn() -> View + 'static) -> View {
    let current = use_run();
    let (offered, error) = (RwSignal::new(run.map(Rc::new)), RwSignal::new(None::<String>));
    let run_player = RunPlayer::new();
    on_linked_run(move |run| offered.set(Some(Rc::new(run))));
    if use_restrictions().disables(Feature::Faults) {
        use_stage_setup().update_config(|config| *config = config.clone().read_only());
    }
    let accept = move |run: Rc<Run>| {
        run_player.rehearse(Run::clone(&run), move |result| match result {
            Ok(()) => {
                run_player.open(&run);
                offered.set(None);
            }
            Err(LabError::Code(failure)) => error.set(Some(failure.message)),
            Err(LabError::Other(reason)) => error.set(Some(tr!("The run cannot be opened: {reason}."))),
        });
    };
    let is_loaded = Memo::new(move |_| current.is_loaded());
    let render = move || match offered.get() {
        Some(run) => view! {
            <main class="lab-embed">
                <h1>{tr!("Run this code?")}</h1>
                {describe(&run)}
                <p class="error" role="alert">{move || error.get()}</p>
                <div class="lab-actions">
                    <button type="button" class="btn p" on:click=move |_| accept(run.clone())>{tr!("Run this code")}</button>
                </div>
            </main>
        },
        None if is_loaded.get() => untrack(&player),
        None => {
            view! { <main class="lab-embed"><h1>{tr!("This embed has no run. Create one with Embed in the code lab.")}</h1></main> }
        }
    };
    render.into_view()
}
