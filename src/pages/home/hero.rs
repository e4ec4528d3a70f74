//! The live demo on the home page: a Raft cluster that keeps Ana's grocery list, with three of the sandbox's tools.

use std::rc::Rc;

use faultline_catalog::{self as catalog, ScenarioError};
use faultline_chunk::fetch_all;
use faultline_course::Labels;
use faultline_model::{Body, Duration, Hue, NodeId, SystemVerdict, Time};
use faultline_player::tools::Tool;
use faultline_player::{Input, Touch};
use faultline_scene::{
    Arrangement, Banner, Casting, Gesture, Handle, Overlay, Part, Requirements, ScreenSpec, Staging, Tone,
    chunks_for, describe,
};
use faultline_sim::{Action, AnyWorld, Scenario, Timeline, system_verdict};

use crate::session::{
    self, Flow, Speed, use_controller, use_editor, use_playback, use_run, use_stage_effects, use_stage_setup,
    use_view_mode,
};
use crate::stage::{ClockUse, Stage, ToolButton, Tools};
use crate::ui::widgets::{Icon, LazyPane, PaneFuture, lazy_from};
use crate::ui::*;

const PROTOCOL: &str = "raft";
/// A seed with which [`FIRST_LEADER`], the server at the top, wins the first election.
const SEED: u64 = 1;
/// The tools that the headline names, in its order.
const TOOLS: [Tool; 3] = [Tool::Drop, Tool::Skew, Tool::Crash];
const FIRST_LEADER: NodeId = NodeId(0);
const CLIENT: NodeId = NodeId(3);
/// The items that Ana adds, in turn. The first is already saved when the demo opens.
const GROCERIES: [&str; 6] =
    [msg!("milk"), msg!("eggs"), msg!("jam"), msg!("tea"), msg!("rice"), msg!("bread")];
/// Enough events to save an item.
const WRITE_EVENTS: usize = 20;
/// Enough events for the other servers to elect a new leader, and to save another item.
const REHEARSED_EVENTS: usize = 70;
/// The time at which Ana adds her first item, after the first election.
const FIRST_WRITE: Time = Time(Duration::millis(400).0);
/// The time at which the demo opens.
const START: Time = Time(Duration::millis(520).0);
/// Playback speeds relative to real time. A message takes 0.9 s, and the wait for a timeout passes faster.
const MESSAGE_SPEED: f64 = 0.022;
const IDLE_SPEED: f64 = 0.07;

/// Returns the run at [`START`].
fn start() -> Result<Timeline, ScenarioError> {
    let overrides = [("client-timeout", "150ms"), ("latency", "constant 20ms"), ("heartbeat", "60ms")];
    let overrides = overrides.map(|(knob, value)| (knob.to_owned(), value.to_owned())).to_vec();
    let scenario =
        Scenario { protocol: PROTOCOL.to_owned(), nodes: 3, seed: SEED, overrides, ..Scenario::default() };
    let world = catalog::build(&scenario)?;
    let mut timeline = Timeline::new(scenario, world);
    run_until(&mut timeline, FIRST_WRITE);
    add_item(&mut timeline);
    run_until(&mut timeline, START);
    Ok(timeline)
}

fn run_until(timeline: &mut Timeline, time: Time) {
    while timeline.next_due().is_some_and(|due| due <= time) {
        timeline.step();
    }
}

/// Returns the operation that adds Ana's next item.
fn next_operation(timeline: &Timeline) -> String {
    let writes = timeline.interventions().iter().filter(|it| matches!(it.action, Action::Invoke(..))).count();
    format!("append list {}", GROCERIES[writes % GROCERIES.len()])
}

fn add_item(timeline: &mut Timeline) {
    let operation = next_operation(timeline);
    // The client is running, and the operation is valid.
    let _ = timeline.act(Action::Invoke(CLIENT, operation));
}

fn is_saving(timeline: &Timeline) -> bool {
    timeline.world().history_of(CLIENT, 1).iter().any(|operation| operation.result.is_none())
}

/// Returns the button on Ana's screen.
fn add_button() -> Handle {
    Handle { text: tr!("Add item").to_owned(), ..Handle::new(Gesture::Request(CLIENT, 0)) }
}

/// Returns an experiment to try with a tool, for someone who has never heard of Raft.
fn caption(tool: Tool) -> &'static str {
    match tool {
        Tool::Drop => tr!("Add an item, and tap an ✕ to lose a message. Is the item still saved?"),
        Tool::Skew => {
            tr!("Tap a follower’s clock twice to speed it up. It will give up on the leader too soon.")
        }
        _ => tr!("The server with the crown is the leader. Crash it, and watch the others elect a new one."),
    }
}

/// Returns the protocol's verdict, in words that do without terms and commits.
fn plain_verdict(world: &dyn AnyWorld) -> SystemVerdict {
    let mut verdict = system_verdict(world);
    let view = world.stage_view();
    let leader = view.nodes.iter().filter(|node| node.is_leader).max_by_key(|node| node.epoch);
    if let Some(leader) = leader.filter(|_| verdict.tone == Tone::Good) {
        verdict.text = tr!("{server} is the leader, so Ana can save items", server = leader.id);
    }
    verdict
}

/// Returns labels that leave out logs and terms.
fn labels() -> Labels {
    let messages = [
        ("RequestVote", tr!("Vote?")),
        ("ask", "{value}"),
        ("append", tr!("Copy")),
        ("store", ""),
        ("refuse", ""),
        ("answer", tr!("Saved")),
        ("not leader", tr!("Not me")),
    ];
    let messages = messages.map(|(verb, label)| (verb.to_owned(), label.to_owned())).to_vec();
    // Listing any cell hides all others, and the term along with them.
    Labels { messages, cells: vec![Default::default()], ..Labels::default() }
}

fn casting() -> Casting {
    let server = Part { shows: Some(vec![]), ..Part::default() };
    let ana = Part {
        drawing: Some(Body::Ana),
        color: Some(Hue::Pink),
        name: Some("Ana".to_owned()),
        screen: Some(Box::new(ScreenSpec { title: tr!("Groceries").to_owned(), ..ScreenSpec::default() })),
        ..server.clone()
    };
    let parts = vec![("server".to_owned(), server), ("client".to_owned(), ana)];
    Casting { parts, has_tools: true, ..Casting::default() }
}

/// Returns the staging. It rehearses a write and a failover to reserve room, so that the servers never move.
fn staging() -> Result<Staging, ScenarioError> {
    let casting = casting();
    let (mut timeline, mut requirements) = (start()?, Requirements::default());
    add_item(&mut timeline);
    for event in 0..WRITE_EVENTS + REHEARSED_EVENTS {
        let mut view = timeline.view();
        labels().apply(&mut view);
        let overlay =
            Overlay { banner: Some(Banner::default()), handles: vec![add_button()], ..Overlay::default() };
        requirements.include(&describe(&view, Some(timeline.world()), &casting, &overlay));
        if event == WRITE_EVENTS {
            // Crashing a running node can't fail.
            let _ = timeline.act(Action::Crash(FIRST_LEADER));
            add_item(&mut timeline);
        } else {
            timeline.step();
        }
    }
    Ok(Staging { casting, arrangement: Arrangement::Cluster, requirements, ..Staging::default() })
}

/// Renders the demo, with a placeholder while its protocol loads.
#[component]
pub fn LiveDemo() -> impl IntoView {
    let fetch = || -> PaneFuture {
        Box::pin(async {
            catalog::fetch(PROTOCOL).await.map_err(|error| error.to_string())?;
            fetch_all(&chunks_for(&casting())).await.map_err(|error| error.to_string())?;
            request_animation_frame(prefetch_lesson);
            // The pane is rendered inside a reactive closure, which must not subscribe to the run.
            let stage: LazyPane = Rc::new(|| untrack(render_stage));
            Ok(stage)
        })
    };
    view! { <div class="live">{lazy_from(tr!("The stage"), fetch)}</div> }
}

/// Prefetches the page that the main button leads to.
fn prefetch_lesson() {
    if let Ok(Some(link)) = document().query_selector("body > :not(#first) .hero-start") {
        prerender::prefetch_page(&link.get_attribute("href").unwrap_or_default());
    }
}

fn render_stage() -> View {
    session::provide();
    let (run, playback, editor) = (use_run(), use_playback(), use_editor());
    let (mode, setup, effects) = (use_view_mode(), use_stage_setup(), use_stage_effects());
    let tools = Tools::provide(ClockUse::default());
    tools.choose(Some(Tool::Crash));
    let (timeline, staging) = match start().and_then(|timeline| Ok((timeline, staging()?))) {
        Ok(demo) => demo,
        Err(error) => return view! { <p class="lazy" role="alert">{error.to_string()}</p> },
    };
    mode.set_details(false);
    setup.update_config(|config| config.labels = labels());
    let opening_moves = timeline.interventions().len();
    editor.open(timeline);
    setup.set_staging(staging);
    let on_input = move |input| {
        if let Input::Touch(Touch::Use(_)) = input
            && let Some(operation) = untrack(|| run.with_timeline(next_operation))
        {
            editor.act_or_warn(Action::Invoke(CLIENT, operation));
        }
        Flow::Continue
    };
    use_controller().attach(on_input, |_| false);
    session::start_clock();

    let move_count = Memo::new(move |_| {
        run.with_timeline(|it| it.interventions().len().saturating_sub(opening_moves)).unwrap_or(0)
    });
    effect(move |_| {
        if move_count.get() > 0 {
            playback.play();
        }
    });
    let verdict = Memo::new(move |_| {
        run.with_timeline(|it| plain_verdict(it.world())).filter(|_| move_count.get() > 0)
    });
    effect(move |_| {
        let invitation =
            || SystemVerdict::new(Tone::Neutral, tr!("Three servers keep copies of Ana’s list"), &[]);
        let SystemVerdict { tone, text, nodes } = verdict.get().unwrap_or_else(invitation);
        let overlay = Overlay {
            banner: Some(Banner { tone, text, ..Banner::default() }),
            outlines: nodes.into_iter().map(|node| (node, tone)).collect(),
            handles: vec![add_button()],
            ..Overlay::default()
        };
        setup.update_staging(|staging| staging.overlay = overlay);
    });
    let is_idle = Memo::new(move |_| run.view().in_flight.iter().all(|message| message.caught.is_some()));
    effect(move |_| {
        playback.set_speed(Speed::Scaled(if is_idle.get() { IDLE_SPEED } else { MESSAGE_SPEED }))
    });
    // With reduced motion, the cluster only runs for as long as it takes to react to a move.
    playback.set_playing(!untrack(|| playback.reduces_motion()));
    effect(move |settled: Option<usize>| {
        let (settled, count) = (settled.unwrap_or(0), move_count.get());
        let is_final = |verdict: SystemVerdict| match verdict.tone {
            Tone::Good => run.with_timeline(is_saving) != Some(true),
            tone => tone != Tone::Warn,
        };
        let is_settled = is_idle.get() && verdict.get().is_some_and(is_final);
        if is_settled && count != settled && playback.reduces_motion() {
            playback.set_playing(false);
        }
        if is_settled { count } else { settled }
    });

    let label = move || if playback.is_playing() { tr!("Pause") } else { tr!("Play") };
    // Announcing every heartbeat would drown out the page, so only remarks and verdicts are spoken.
    let announcement =
        move || effects.remark().map(|it| it.text.clone()).or_else(|| Some(verdict.get()?.text));
    view! {
        <Stage/>
        <p class="live-caption" role="status">{move || tools.chosen().map(caption)}</p>
        <div class="live-tools" role="toolbar" aria-label=tr!("Faults")>
            {TOOLS.into_iter().map(|tool| view! { <ToolButton tool toggles=false/> }).collect_view()}
        </div>
        <button type="button" class="btn square quiet live-toggle" aria-label=label title=label on:click=move |_| playback.toggle()>
            {move || if playback.is_playing() { Icon::Pause } else { Icon::Play }.view()}
        </button>
        <div class="sr" aria-live="polite" aria-atomic="true">{announcement}</div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rehearsal_covers_a_failover() {
        let mut timeline = start().unwrap();
        assert!(timeline.view().nodes[FIRST_LEADER.index()].is_leader);
        timeline.act(Action::Crash(FIRST_LEADER)).unwrap();
        assert_eq!(system_verdict(timeline.world()).tone, Tone::Warn);
        add_item(&mut timeline);
        for _ in 2..REHEARSED_EVENTS {
            timeline.step();
        }
        assert_eq!(system_verdict(timeline.world()).tone, Tone::Good);
        assert_eq!(timeline.world().history()[1].result.as_deref(), Some("milk,eggs"));
    }
}
