//! A background job with a progress bar and a Cancel button.

use crate::platform::worker::{SimulateRequest, SimulateResponse, WorkerTask, start_simulation};
use crate::ui::*;

/// A slot for one job at a time.
#[derive(Clone, Copy)]
pub struct Job {
    task: StoredValue<Option<WorkerTask>>,
    /// The share of the work that is done, or `None` while idle.
    progress: RwSignal<Option<f64>>,
}

impl Job {
    pub fn new() -> Job {
        Job { task: StoredValue::new(None), progress: RwSignal::new(None) }
    }

    /// Cancels any job in progress and starts another. `on_done` receives its result or its failure.
    pub fn start(self, request: &SimulateRequest, on_done: impl Fn(SimulateResponse) + 'static) {
        self.cancel();
        self.progress.set(Some(0.0));
        self.task.set_value(Some(start_simulation(request, move |response| match response {
            SimulateResponse::Progress(share) => self.progress.set(Some(share)),
            result => {
                self.cancel();
                on_done(result);
            }
        })));
    }

    pub fn cancel(self) {
        self.task.set_value(None);
        self.progress.set(None);
    }

    /// Returns `true` while a job is in progress. Reactive.
    pub fn is_running(self) -> bool {
        self.progress.with(Option::is_some)
    }

    /// Renders the progress bar and `label` while a job is in progress. The bar is indeterminate until the worker has
    /// started.
    pub fn progress_view(self, label: &'static str) -> View {
        view! {
            <label class="design-progress" hidden=move || !self.is_running()>
                {label}
                <progress max="1" value=move || self.progress.get().filter(|it| *it > 0.0).map(|it| it.to_string())></progress>
            </label>
        }
    }

    /// Renders a button that calls `start`, or cancels the job in progress. It's one element, so it keeps the focus.
    pub fn button(self, label: &'static str, start: impl Fn() + 'static) -> View {
        let on_click = move |_| if untrack(|| self.is_running()) { self.cancel() } else { start() };
        view! {
            <button type="button" class="btn" class:p=move || !self.is_running() on:click=on_click>
                {move || if self.is_running() { tr!("Cancel") } else { label }}
            </button>
        }
    }
}
