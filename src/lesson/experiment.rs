//! A lesson's experiments, which reproduce a published figure or table while the learner watches.
//!
//! The trials run in a web worker. This module starts and cancels them, and displays the results.

mod figure;

use std::rc::Rc;
use std::sync::Arc;

use faultline_chunk::chunk;
use faultline_course::ExperimentSummary;
use faultline_model::format;

use self::figure::{Figure, Measurements};
use super::player::LessonPlayer;
use crate::platform::worker::{self, ExperimentProgress, ExperimentRequest, WorkerTask};
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;

chunk! {
    panels: fn show_experiments(player: LessonPlayer, open: Memo<bool>) -> LazyPane {
        Rc::new(move || view! { <Experiments player open/> })
    }
}

/// Renders the lesson's experiments while `open` is set. Their code is loaded when they first appear.
pub fn view(player: LessonPlayer, open: Memo<bool>) -> View {
    if player.lesson().experiments.is_empty() {
        return ().into_view();
    }
    let was_opened = Memo::new(move |previous| previous == Some(&true) || open.get());
    let experiments = move || lazy(tr!("The experiments"), move || show_experiments(player, open));
    (move || was_opened.get().then(experiments)).into_view()
}

/// Renders an experiment for presentation mode. It runs while `is_started` is set.
pub fn slide(info: &ExperimentSummary, is_started: Memo<bool>) -> View {
    let (info, about) = (StoredValue::new(info.clone()), translate(&info.about).to_owned());
    let body = move || {
        if !is_started.get() {
            return view! { <p class="lesson-prose">{about.clone()}</p> };
        }
        let experiment = Experiment::new(&info.read_value());
        untrack(|| experiment.toggle());
        view! { <div class="measured">{experiment.progress_bar()}{experiment.results()}</div> }
    };
    body.into_view()
}

#[component]
fn Experiments(player: LessonPlayer, open: Memo<bool>) -> impl IntoView {
    let lesson = player.lesson();
    let experiments: Vec<Experiment> = lesson.experiments.iter().map(Experiment::new).collect();
    let experiments = StoredValue::new(experiments);
    view! {
        <Show when=move || open.get()>
            {experiments.get_value().into_iter().map(Experiment::view).collect_view()}
        </Show>
    }
}

/// The state of one experiment. It outlives its view, so leaving the summary for a step doesn't cancel it.
#[derive(Clone, Copy)]
struct Experiment {
    info: StoredValue<ExperimentSummary>,
    task: StoredValue<Option<WorkerTask>>,
    /// The latest results, or `None` if no trial has finished.
    progress: RwSignal<Option<Arc<ExperimentProgress>>>,
    running: RwSignal<bool>,
    error: RwSignal<Option<String>>,
    expanded: RwSignal<bool>,
}

impl Experiment {
    fn new(info: &ExperimentSummary) -> Experiment {
        Experiment {
            info: StoredValue::new(info.clone()),
            task: StoredValue::new(None),
            progress: RwSignal::new(None),
            running: RwSignal::new(false),
            error: RwSignal::new(None),
            expanded: RwSignal::new(false),
        }
    }

    /// Starts the experiment, or cancels it if it's running.
    fn toggle(self) {
        if self.running.get_untracked() {
            self.task.set_value(None);
            self.running.set(false);
            return announce(tr!("The experiment was canceled."));
        }
        let info = self.info.get_value();
        self.running.set(true);
        self.error.set(None);
        self.progress.set(None);
        let request = ExperimentRequest { slug: info.slug, trials: None, seed: None };
        self.task.set_value(Some(worker::start_experiment(request, move |update| self.on_progress(update))));
    }

    fn on_progress(self, update: Result<ExperimentProgress, String>) {
        match update {
            Ok(progress) => {
                if progress.done == progress.count {
                    self.running.set(false);
                    announce(summary(&progress));
                }
                self.progress.set(Some(Arc::new(progress)));
            }
            Err(error) => {
                self.running.set(false);
                announce(tr!("The experiment failed: {reason}.", reason = error));
                self.error.set(Some(error));
            }
        }
    }

    fn view(self) -> View {
        let ExperimentSummary { slug, title, about, trials } = self.info.get_value();
        let run_label = if trials == 1 {
            tr!("Run it").to_owned()
        } else {
            tr!("Run {count} trials per curve", count = format::thousands(trials))
        };
        let label = move || if self.running.get() { tr!("Cancel").to_owned() } else { run_label.clone() };
        view! {
            <details
                class="lesson-experiment" id=format!("experiment-{slug}") prop:open=self.expanded.get_untracked()
                on:toggle=move |event| self.expanded.set(is_open(&event))
            >
                <summary>{tr!("Measure it: {title}", title = translate(&title))}</summary>
                <p>{translate(&about).to_owned()}</p>
                <div class="experiment-way">
                    <button type="button" class="btn" on:click=move |_| self.toggle()>{label}</button>
                    {self.progress_bar()}
                </div>
                {self.results()}
            </details>
        }
    }

    fn progress_bar(self) -> View {
        let progress_bar = move || {
            let progress = self.progress.get();
            let (done, count) = progress.map_or((0, 0), |progress| (progress.done, progress.count));
            self.running.get().then(|| {
                view! {
                    <label>{progress_label(done, count)}<progress max=count.max(1) value=done></progress></label>
                }
            })
        };
        progress_bar.into_view()
    }

    /// Renders the measurements so far, or the reason that the experiment failed.
    fn results(self) -> View {
        let results = Memo::new(move |_| {
            let progress = self.progress.get()?;
            Some(Measurements {
                report: Arc::new(progress.report.clone()),
                done: progress.done == progress.count,
            })
        });
        let outcome = move || {
            let progress = self.progress.get().filter(|progress| progress.done == progress.count)?;
            Some(summary(&progress))
        };
        view! {
            {move || self.error.get().map(|error| view! { <p class="error" role="alert">{tr!("The experiment failed: {reason}.", reason = error)}</p> })}
            <Figure results/>
            <p class="lesson-quiet">{outcome}</p>
            {move || results.get().map(|results| view! { <cite class="experiment-source">{translate(&results.report.source).to_owned()}</cite> })}
        }
    }
}

fn is_open(event: &leptos::ev::Event) -> bool {
    use wasm_bindgen::JsCast;
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    target.is_some_and(|target| target.has_attribute("open"))
}

fn progress_label(done: u64, count: u64) -> String {
    let number = |number: u64| format::thousands(u32::try_from(number).unwrap_or(u32::MAX));
    if count == 0 {
        format!("{} ", tr!("Starting…"))
    } else {
        tr!("{done} of {total} trials", done = number(done), total = number(count)) + " "
    }
}

/// Summarizes a finished experiment in one sentence.
fn summary(progress: &ExperimentProgress) -> String {
    let rows = &progress.report.rows;
    let agreeing = rows.iter().filter(|row| row.within_tolerance).count();
    let agree =
        tr!("{count} of {total} numbers agree with the source.", count = agreeing, total = rows.len());
    if progress.report.trials == 1 {
        return tr!("Nothing in it is left to chance: {result}", result = agree);
    }
    let count = format::thousands(u32::try_from(progress.count).unwrap_or(u32::MAX));
    tr!(
        "{count} trials with seed {seed} in {seconds} s: {result}",
        seed = progress.report.seed,
        seconds = format!("{:.1}", progress.millis / 1_000.0),
        result = agree
    )
}
