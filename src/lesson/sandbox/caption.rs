//! The sandbox's caption: what has just been decided and why, and which assumption the learner has broken.

use faultline_course::moves::last_move;
use faultline_course::{Block, plain_text};
use faultline_model::format;
use faultline_player::AttemptInput;
use faultline_player::caption::sentences;
use faultline_player::sandbox::broken_assumptions;
use faultline_sim::Timeline;

use super::Sandbox;
use crate::session::{CurrentRun, use_stage_effects, use_stage_setup};
use crate::ui::widgets::hand_off_focus;
use crate::ui::*;
use crate::workbench::transport::Violation;

/// The least time for which a caption stays while the run plays, unless the learner acts.
const READING_MS: f64 = 1_000.0;
/// The wait before looking for news again, after the learner's own move or when there was none.
const RECHECK_MS: f64 = 350.0;
/// The same for the introduction, which tells the learner what to try.
const INTRODUCTION_MS: f64 = 6_000.0;

/// A caption, and the moment that it describes.
#[derive(Clone, Default, PartialEq)]
struct Caption {
    sentences: Vec<String>,
    /// The most serious of the assumptions that the run has broken.
    broken_assumption: Option<String>,
    revision: u64,
    /// The number of the learner's interventions.
    moves: usize,
    stays_until_ms: f64,
}

pub fn view(sandbox: Sandbox, violations: Memo<Vec<Violation>>) -> View {
    let caption = follow_run(sandbox);
    let sentences = Memo::new(move |_| caption.read().sentences.clone());
    let broken = Memo::new(move |_| caption.read().broken_assumption.clone());
    let headline = Memo::new(move |_| sentences.read().first().cloned());
    effect(move |_| headline.get().filter(|_| untrack(|| sandbox.playback.is_playing())).map(announce));
    let text = move || match &sentences.read()[..] {
        [] if sandbox.demonstrated_dare().is_none() => view! { <p>{introduction(sandbox)}</p> },
        sentences => sentences.iter().map(|text| view! { <p>{text.clone()}</p> }).collect_view(),
    };
    let demonstrated = Memo::new(move |_| Some(sandbox.dares().get(sandbox.demonstrated_dare()?)?.0.clone()));
    let demonstration = move || {
        let take_over = move |event| {
            hand_off_focus(&event, ".sandbox", ".play");
            sandbox.player.send(AttemptInput::Reset);
        };
        let dare = demonstrated.get()?;
        Some(
            view! { <button type="button" id="go" class="btn p" on:click=take_over>{tr!("Your turn")}</button> <p><b>{dare}</b></p> },
        )
    };
    view! {
        <div class="sandbox-caption">
            // Focusing it unfolds a text that is too long for its box.
            <section aria-label=tr!("Caption") tabindex="0">
                {demonstration}
                {violation(sandbox, violations)}
                {move || broken.get().map(|text| view! { <p class="broken-assumption">{text}</p> })}
                {text}
                {new_star(sandbox, caption)}
            </section>
        </div>
    }
}

/// Renders the latest violation since the learner's last move, even if it's over, and pauses at the first.
fn violation(sandbox: Sandbox, violations: Memo<Vec<Violation>>) -> impl IntoView {
    let run = sandbox.run;
    let text = Memo::new(move |_| {
        let latest = violations.read().iter().rfind(|it| it.number <= run.cursor())?.clone();
        let is_recent = latest.number > run.with_timeline(|it| last_move(it, run.start_cursor()))?;
        is_recent.then(|| {
            tr!(
                "Violated at {time}: {reason}",
                time = format::timestamp(latest.event.at),
                reason = latest.reason
            )
        })
    });
    let (playback, effects) = (sandbox.playback, use_stage_effects());
    effect(move |was_violated: Option<bool>| {
        let is_violated = text.with(Option::is_some);
        // Two holders of a lease, say, would be gone before anyone had seen them.
        if is_violated && was_violated == Some(false) && untrack(|| playback.is_playing()) {
            playback.set_playing(false);
            effects.show_remark(None, tr!("Paused at a violation. Press Play to go on").to_owned());
        }
        is_violated
    });
    move || text.get().map(|text| view! { <p class="violated-at">{text}</p> })
}

/// Renders the dare that has just been met, until the learner's next move.
fn new_star(sandbox: Sandbox, caption: Memo<Caption>) -> impl IntoView {
    let earned = RwSignal::new(None);
    effect(move |before: Option<Vec<(String, bool)>>| {
        let (before, dares) = (before.unwrap_or_default(), sandbox.dares());
        if let Some((dare, _)) =
            dares.iter().find(|(dare, is_met)| *is_met && before.contains(&(dare.clone(), false)))
        {
            earned.set(Some((dare.clone(), caption.with_untracked(|it| it.moves))));
        }
        dares
    });
    effect(move |_| {
        let moves = caption.read().moves;
        earned.maybe_update(|earned| earned.take_if(|it| it.1 != moves).is_some());
    });
    move || earned.get().map(|(dare, _)| view! { <p>"★ "{tr!("Dare met: {dare}")}</p> })
}

fn follow_run(sandbox: Sandbox) -> Memo<Caption> {
    let (run, playback, setup) = (sandbox.run, sandbox.playback, use_stage_setup());
    let last_cursor = StoredValue::new(None::<u32>);
    Memo::new(move |shown: Option<&Caption>| {
        let (revision, cursor, now_ms) = (run.revision(), run.cursor(), js_sys::Date::now());
        let has_stepped = last_cursor.get_value().is_some_and(|last| last.abs_diff(cursor) == 1);
        let has_rewound =
            last_cursor.get_value().is_some_and(|last| cursor < last || cursor == run.start_cursor());
        last_cursor.set_value(Some(cursor));
        let moves = run.with_timeline(|timeline| timeline.interventions().len()).unwrap_or(0);
        match shown.filter(|shown| playback.is_playing() && shown.moves == moves && !has_rewound) {
            Some(shown) if shown.revision == revision => return shown.clone(),
            Some(shown) if now_ms < shown.stays_until_ms => {
                // Reading the time makes this run again in the next frame.
                playback.time_us();
                return shown.clone();
            }
            _ => {}
        }
        let write = |timeline: &Timeline| Caption {
            sentences: match run.narrate(cursor).filter(|_| has_stepped && !playback.is_playing()) {
                Some(event) => vec![event.text],
                None => sentences(timeline, &run.names(), &setup.config().labels.reasons, run.start_cursor()),
            },
            broken_assumption: broken_assumptions(&sandbox.definition.read_value(), timeline)
                .into_iter()
                .next(),
            revision,
            moves,
            stays_until_ms: now_ms,
        };
        // Details keeps its introduction until the copy differs from the step's run, or while a question is open.
        let digest = |run: CurrentRun| run.with_timeline(Timeline::digest);
        let is_untouched = sandbox.step.is_some_and(|step| digest(step.player.run) == digest(run));
        if is_untouched || sandbox.player.refusal.get_value().is_some() {
            return Caption::default();
        }
        let mut caption = run.with_timeline(write).unwrap_or_default();
        caption.stays_until_ms += match shown {
            // A replay, such as a counterexample, has a story of its own to tell.
            _ if run.len() == run.start_cursor() => INTRODUCTION_MS,
            Some(shown) if shown.moves == moves && shown.sentences != caption.sentences => READING_MS,
            _ => RECHECK_MS,
        };
        caption
    })
}

/// Returns the text for a run in which nothing has been decided yet. Reactive.
fn introduction(sandbox: Sandbox) -> String {
    sandbox.refitted.track();
    if sandbox.step.is_some() {
        let invitation = tr!("This is a copy of the step’s run. Nothing that you do here changes the step.");
        return sandbox.player.refusal.get_value().unwrap_or(invitation).to_owned();
    }
    match sandbox.player.lesson().steps[0].prose.first() {
        Some(Block::Paragraph(line)) => plain_text(line),
        _ => sandbox.player.lesson().title.clone(),
    }
}
