//! `faultline run`: simulates a scenario and prints one line per event, followed by the trace digest.

use std::path::PathBuf;

use faultline_catalog as catalog;
use faultline_course::content::{self, LessonFile};
use faultline_model::{Duration, Time};
use faultline_sim::{
    Chaos, MAX_EVENTS, Run, RunFile, Scenario, Script, ScriptError, ScriptFailure, Timeline,
};
use miette::{IntoDiagnostic, LabeledSpan, MietteDiagnostic, NamedSource, Report, Result, WrapErr, miette};
use serde::Serialize;

use crate::input;
use crate::outcome::{Outcome, print, print_json};

/// The arguments of `faultline run`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// A lesson or protocol slug. Optional if the script has a `protocol` line.
    slug: Option<String>,
    /// The random seed.
    #[arg(long)]
    seed: Option<u64>,
    /// The number of servers.
    #[arg(long)]
    nodes: Option<u16>,
    /// Set a knob, such as `election-min=150ms`. Can be repeated.
    #[arg(long = "set", value_name = "KNOB=VALUE", value_parser = parse_knob)]
    set: Vec<(String, String)>,
    /// A script to run, or `-` for standard input.
    #[arg(long, value_name = "FILE")]
    script: Option<PathBuf>,
    /// Replay an exported run, such as one saved by `faultline lab check`.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["slug", "seed", "nodes", "set", "script"])]
    replay: Option<PathBuf>,
    /// Inject random faults, such as
    /// "10/min crash partition down 1 within 5s until 30s seed 7".
    #[arg(long, value_name = "CHAOS", value_parser = parse_chaos)]
    chaos: Option<Chaos>,
    /// Run until this simulated time.
    #[arg(long, value_name = "TIME", value_parser = str::parse::<Duration>, conflicts_with = "events")]
    until: Option<Duration>,
    /// Run this many events.
    #[arg(long, value_parser = clap::value_parser!(u32).range(0..=i64::from(MAX_EVENTS)))]
    events: Option<u32>,
}

/// Parses the `KNOB=VALUE` argument of `--set`.
pub fn parse_knob(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((name, value)) => Ok((name.trim().to_owned(), value.trim().to_owned())),
        None => Err("expected KNOB=VALUE, such as election-min=150ms".to_owned()),
    }
}

/// Parses the argument of `--chaos`, which has the same syntax as a script's `chaos` command.
fn parse_chaos(text: &str) -> Result<Chaos, String> {
    text.parse().map_err(|error: ScriptError| match error.help.as_str() {
        "" => error.message,
        help => format!("{}; {help}", error.message),
    })
}

#[derive(Serialize)]
struct JsonOutput {
    scenario: Scenario,
    events: Vec<TraceLine>,
    failure: Option<String>,
    trace: String,
    algorithm: &'static str,
}

#[derive(Serialize)]
struct TraceLine {
    event: u32,
    time: u64,
    node: String,
    text: String,
    source: String,
}

/// The simulated time to run for when there is no script, `--until` or `--events`.
const DEFAULT_END: Time = Time(1_000_000);

/// Runs the scenario and prints its trace. Returns [`Outcome::Fail`] if the script fails.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let script = args.script.as_ref().map(|path| read_script(path)).transpose()?;
    let mut timeline = match &args.replay {
        Some(path) => replay(path)?,
        None => {
            let scenario = build_scenario(args, script.as_ref())?;
            let world = catalog::build(&scenario).into_diagnostic()?;
            Timeline::new(scenario, world)
        }
    };
    if let Some(chaos) = &args.chaos {
        timeline.plan_chaos(chaos).into_diagnostic()?;
    }
    // The header is part of the scenario by now, and the arguments may have overridden it.
    let script = script.map(Script::without_header);
    let failure = script.as_ref().and_then(|script| script.run(&mut timeline).err());
    if failure.is_none() {
        run_to_limit(args, script.is_some() || args.replay.is_some(), &mut timeline)?;
    }
    if json {
        print_json(&json_output(&timeline, failure.as_ref()))?;
    } else {
        print_trace(&timeline, failure.as_ref());
    }
    Ok(Outcome::from_passed(failure.is_none()))
}

/// Replays an exported run, with or without the file header, and leaves the cursor at its end.
fn replay(path: &std::path::Path) -> Result<Timeline> {
    let text = input::read(path)?;
    let run = serde_json::from_str(&text)
        .map(|file: RunFile| file.run)
        .or_else(|_| serde_json::from_str::<Run>(&text));
    let run = run.into_diagnostic().wrap_err_with(|| format!("{} is not an exported run", path.display()))?;
    run.validate().into_diagnostic()?;
    let world = catalog::build(&run.scenario).into_diagnostic()?;
    Timeline::restore(&Run { cursor: run.length, ..run }, world).into_diagnostic()
}

fn run_to_limit(args: &Args, scripted: bool, timeline: &mut Timeline) -> Result<()> {
    let until = match (args.until, args.events) {
        (_, Some(events)) => {
            while timeline.len() < events && timeline.step().is_some() {}
            return Ok(());
        }
        (Some(duration), None) => Time(duration.0),
        (None, None) if scripted => return Ok(()),
        (None, None) => DEFAULT_END,
    };
    if timeline.world().now() < until && !timeline.run_to(until, MAX_EVENTS) {
        return Err(miette!("the run reaches the limit of {MAX_EVENTS} events before {until}"));
    }
    Ok(())
}

/// Builds the scenario. Arguments override the script's header, which overrides the lesson's settings.
fn build_scenario(args: &Args, script: Option<&Script>) -> Result<Scenario> {
    let with_header = |base: Scenario| script.map_or(base.clone(), |script| script.scenario(base));
    let header = with_header(Scenario::default());
    // An exported run names its lesson too, but its header has all of the settings.
    let lesson_slug = header.lesson.as_ref().filter(|_| header.protocol.is_empty());
    let base = match args.slug.as_ref().or(lesson_slug) {
        Some(slug) if args.slug.is_some() && catalog::find(slug).is_ok() => {
            Scenario { protocol: slug.clone(), ..Scenario::default() }
        }
        Some(slug) => match content::lesson(slug) {
            Some(lesson) => {
                let lesson = lesson.into_diagnostic()?;
                lesson.scenario(&lesson.settings_at(0))
            }
            None => return Err(unknown_slug_error(slug)),
        },
        None => Scenario::default(),
    };
    let mut scenario = with_header(base);
    if scenario.protocol.is_empty() {
        return Err(miette!(
            "nothing to run: name a lesson or protocol, or pass a script that starts with `protocol …`"
        ));
    }
    scenario.nodes = args.nodes.unwrap_or(scenario.nodes);
    scenario.seed = args.seed.unwrap_or(scenario.seed);
    scenario.overrides.extend(args.set.iter().cloned());
    if scenario.nodes == 0 {
        scenario.nodes = catalog::describe(&scenario.protocol).into_diagnostic()?.nodes as u16;
    }
    Ok(scenario)
}

fn unknown_slug_error(slug: &str) -> Report {
    let protocols = catalog::protocols().iter().map(|entry| entry.slug);
    let lessons = content::files().unwrap_or_default();
    let known: Vec<&str> = lessons.iter().map(LessonFile::slug).chain(protocols).collect();
    miette!("unknown lesson or protocol `{slug}`; expected one of: {}", known.join(", "))
}

fn read_script(path: &std::path::Path) -> Result<Script> {
    let text = input::read(path)?;
    parse_script(&path.display().to_string(), &text)
}

/// Parses a script. Errors point to the offending span of `text`.
pub fn parse_script(file: &str, text: &str) -> Result<Script> {
    Script::parse(text).map_err(|error| {
        let mut diagnostic = MietteDiagnostic::new(error.to_string())
            .with_label(LabeledSpan::at(error.span.clone(), error.message.clone()));
        if !error.help.is_empty() {
            diagnostic = diagnostic.with_help(error.help.clone());
        }
        Report::new(diagnostic).with_source_code(NamedSource::new(file, text.to_owned()))
    })
}

fn trace_lines(timeline: &Timeline) -> impl Iterator<Item = TraceLine> + '_ {
    timeline.events().numbered().filter_map(|(event, record)| {
        let narration = timeline.narrate(event)?;
        Some(TraceLine {
            event,
            time: record.at.0,
            node: timeline.world().cast().name(record.node).to_owned(),
            text: narration.text,
            source: narration.source,
        })
    })
}

fn json_output(timeline: &Timeline, failure: Option<&ScriptFailure>) -> JsonOutput {
    JsonOutput {
        scenario: timeline.scenario().clone(),
        events: trace_lines(timeline).collect(),
        failure: failure.map(ToString::to_string),
        trace: timeline.digest_hex(),
        algorithm: Timeline::DIGEST,
    }
}

fn print_trace(timeline: &Timeline, failure: Option<&ScriptFailure>) {
    for TraceLine { event, time, text, source, .. } in trace_lines(timeline) {
        let source = if source.is_empty() { source } else { format!("  [{source}]") };
        print(&format!("{event:>7}  {:>12}  {text}{source}\n", Time(time).to_string()));
    }
    if let Some(failure) = failure {
        print(&format!("failed: {failure}\n"));
    }
    print(&format!("trace {}\n", timeline.digest_hex()));
}
