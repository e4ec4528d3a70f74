//! Opens a shared link that differs from the current URL only in its fragment. The browser doesn't reload the
//! page for such a link.

use faultline_chunk::chunk;
use faultline_sim::{Run, Timeline};

use super::Exchange;
use crate::platform::lab::needs_consent;
use crate::platform::page_url::PageUrl;
use crate::session;
use crate::ui::*;

chunk! { links: fn fragment_opener() -> fn(Exchange) { open_fragment } }

/// Opens the run in the URL fragment whenever the fragment changes.
pub fn watch(exchange: Exchange) {
    on_window(leptos::ev::hashchange, move |_| {
        leptos::task::spawn_local(async move {
            match fragment_opener().await {
                Ok(open) => open(exchange),
                Err(error) => exchange.warn(error.to_string()),
            }
        });
    });
}

fn open_fragment(exchange: Exchange) {
    let is_run = window().location().hash().is_ok_and(|hash| hash.starts_with("#s="));
    let Some(host) = exchange.host.filter(|_| is_run) else { return };
    let job = exchange.start_job();
    dismiss_notice(session::changed_run_notice());
    leptos::task::spawn_local(async move {
        let PageUrl { startup, step, mut warnings, .. } = PageUrl::current().await;
        // The code lab watches the fragment for its own runs.
        if let Some(run) = startup.run.as_ref().filter(|run| !needs_consent(&run.scenario)) {
            match replay(exchange, run).await {
                _ if exchange.is_canceled(job) => return,
                // The page is still loading and will pick the run up when it starts.
                Ok(_) if exchange.on_run_replaced.with_value(Option::is_none) => {
                    host.startup.set_options(startup)
                }
                Ok(timeline) => exchange.replace_run(timeline, step),
                Err(reason) => warnings.push(tr!("The linked run cannot be opened: {reason}.")),
            }
        }
        if !warnings.is_empty() {
            notify(Severity::Warning, warnings.join(" "));
        }
    });
}

async fn replay(exchange: Exchange, run: &Run) -> Result<Timeline, String> {
    exchange.fetch_code(&run.scenario.protocol).await?;
    session::replay(run).map_err(|error| error.0)
}
