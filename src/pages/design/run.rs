//! The page's side of the running system: pacing its worker, and the playback controls.

use std::cell::Cell;
use std::rc::Rc;

use faultline_design::remote::{Command, Reply, Request};
use faultline_design::{Graph, Verdict};
use faultline_model::{Duration, Time, format};
use faultline_system::System;
use faultline_system::live::Snapshot;
use faultline_system::report::Trace;

use super::state::Page;
use crate::platform::worker::LiveWorker;
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The interval between snapshots. Numbers that change any faster can't be read.
const INTERVAL_MS: f64 = 200.0;
/// The most screen time that one request makes up for, so that a hidden tab doesn't owe any.
const MAX_OWED_MS: f64 = 1_000.0;
const SPEEDS: [f64; 5] = [0.25, 1.0, 2.0, 5.0, 10.0];

/// The latest news from the worker, and the commands that wait for it.
#[derive(Clone, Copy)]
pub struct Run {
    pub snapshot: RwSignal<Snapshot>,
    pub verdict: Memo<Verdict>,
    /// The traces as of the last [`Command::Traces`].
    pub traces: RwSignal<Option<Vec<Trace>>>,
    /// The failed request that was tapped, for as long as the Traces tab shows it.
    pub opened: RwSignal<Option<Trace>>,
    /// The simulated time per unit of screen time.
    pub speed: RwSignal<f64>,
    commands: StoredValue<Vec<Command>>,
    /// Whether the worker has crashed, so that it takes a new one to start again.
    is_dead: StoredValue<bool>,
}

impl Run {
    pub fn new(system: RwSignal<Rc<System>>, graph: Memo<Graph>) -> Run {
        let snapshot = RwSignal::new(Snapshot::default());
        Run {
            snapshot,
            verdict: Memo::new(move |_| Verdict::new(&snapshot.read(), system.read().file(), &graph.read())),
            traces: RwSignal::new(None),
            opened: RwSignal::new(None),
            speed: RwSignal::new(1.0),
            commands: StoredValue::new(vec![]),
            is_dead: StoredValue::new(false),
        }
    }

    pub fn send(self, command: Command) {
        self.commands.update_value(|commands| commands.push(command));
    }

    /// Starts a new run, which makes any waiting commands pointless.
    pub fn start(self, text: String, seed: u64) {
        self.commands.set_value(vec![Command::Start(text, seed)]);
    }
}

/// Returns `true` if simulated time is passing.
pub fn is_advancing(page: Page) -> bool {
    page.is_playing.get()
        && page.cover.with(Option::is_none)
        && page.run.snapshot.with(|it| it.stopped.is_none())
}

/// Runs the page's system until the current owner is cleaned up.
pub fn drive(page: Page) {
    let (run, is_waiting, owed_ms) = (page.run, StoredValue::new(false), Cell::new(0.0));
    let worker = StoredValue::new(LiveWorker::new(move |reply| {
        is_waiting.set_value(false);
        untrack(|| receive(page, reply));
    }));
    effect(move |_| run.start(page.valid_text.get_untracked(), page.seed.get()));
    every_frame(move |elapsed_ms| {
        owed_ms.set(if is_advancing(page) { (owed_ms.get() + elapsed_ms).min(MAX_OWED_MS) } else { 0.0 });
        if is_waiting.get_value() || run.commands.with_value(Vec::is_empty) && owed_ms.get() < INTERVAL_MS {
            return;
        }
        if run.is_dead.try_update_value(std::mem::take) == Some(true) {
            worker.update_value(LiveWorker::reset);
            page.restart();
        }
        let commands = run.commands.try_update_value(std::mem::take).unwrap_or_default();
        let advance = Duration((owed_ms.take() * run.speed.get() * 1e3) as u64);
        is_waiting.set_value(true);
        worker.update_value(|worker| worker.send(&Request { commands, advance }));
    });
}

fn receive(page: Page, reply: Result<Reply, String>) {
    let run = page.run;
    let reply = match reply {
        Ok(reply) => reply,
        Err(reason) => {
            run.is_dead.set_value(true);
            return run.snapshot.update(|snapshot| snapshot.stopped = Some(reason));
        }
    };
    match reply.error {
        Some(reason) => page.notify(tr!("Couldn’t do that: {reason}.")),
        None if reply.has_restarted && page.notice.with(Option::is_none) => {
            page.notify(
                tr!("That changed the machines, the calls or the faults, so the run restarted.").to_owned(),
            );
        }
        None => {}
    }
    if reply.traces.is_some() {
        run.traces.set(reply.traces);
    }
    run.snapshot.set(reply.snapshot);
}

/// Renders the playback controls.
pub fn transport(page: Page) -> View {
    let run = page.run;
    let seconds = move |time: fn(&Snapshot) -> Time| {
        Memo::new(move |_| time(&run.snapshot.read()).0.div_ceil(1_000_000))
    };
    let (first, last, now) = (seconds(|it| it.window.0), seconds(|it| it.window.1), seconds(|it| it.now));
    let clock = Memo::new(move |_| format::seconds(run.snapshot.read().now.0, 0));
    let rewind = move |event| {
        page.is_playing.set(false);
        run.send(Command::Rewind(Time(event_target_value(&event).parse::<u64>().unwrap_or(0) * 1_000_000)));
    };
    let speed =
        |speed: f64| view! { <option value=speed selected={speed == 1.0}>{format!("{speed}×")}</option> };
    view! {
        <div class="design-transport" role="group" aria-label=tr!("Playback")>
            <button type="button" class="btn p square" on:click=move |_| page.is_playing.update(|it| *it = !*it)
                aria-label=move || if page.is_playing.get() { tr!("Pause") } else { tr!("Play") }>
                {move || if page.is_playing.get() { Icon::Pause } else { Icon::Play }.view()}
            </button>
            <button type="button" class="btn square" aria-label=tr!("Restart the run") title=tr!("Restart the run")
                on:click=move |_| page.restart()>{Icon::Restart.view()}</button>
            <input type="range" aria-label=tr!("Rewind") title=tr!("Rewind") min=first max=last prop:value=now
                aria-valuetext=clock on:pointerdown=move |_| page.is_playing.set(false) on:input=rewind/>
            <span class="design-clock">{move || clock.get()}</span>
            <select class="select" aria-label=tr!("Speed")
                on:change=move |event| run.speed.set(event_target_value(&event).parse().unwrap_or(1.0))>
                {SPEEDS.map(speed)}
            </select>
        </div>
    }
}
