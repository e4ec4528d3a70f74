//! Checks every protocol's sandbox, and how a sandbox follows a run with other settings.

mod tasks;

mod tools;

use std::sync::{Arc, LazyLock};

use faultline_catalog as catalog;
use faultline_course::content::SandboxSource;
use faultline_course::moves::Spent;
use faultline_course::runs::{new_timeline, run_script};
use faultline_course::sandbox::Sandbox;
use faultline_course::{Lesson, Settings, content, sandbox};
use faultline_model::Kind;
use faultline_player::prepare::{prepare_setup, prepare_step};
use faultline_player::runner::LessonRunner;
use faultline_player::sandbox::{adapt, broken_assumptions, default_scenario, of_step};
use faultline_player::{Command, Feedback, LessonProgress, Navigation, Player, Transport, evaluate_along};
use faultline_scene::{Gesture, Tone};
use faultline_sim::{Action, Scenario, Timeline, perform};

static SOURCES: LazyLock<Vec<SandboxSource>> = LazyLock::new(|| {
    let lessons = [content::lessons().unwrap(), content::playgrounds().unwrap()].concat();
    content::sandbox_sources(lessons.iter()).unwrap_or_else(|error| panic!("{error}"))
});

/// Every sandbox, in each of its languages.
static VERSIONS: LazyLock<Vec<Sandbox>> = LazyLock::new(|| {
    let (files, mut versions) = (content::translations().unwrap(), vec![]);
    for source in SOURCES.iter().filter(|it| crate::is_selected(&it.sandbox.protocol)) {
        versions.push(source.sandbox.clone());
        for (translated, problems) in source.translate(&files).unwrap() {
            for problem in problems {
                assert!(!problem.is_error(), "{}: {problem}", translated.protocol);
                println!("warning: the sandbox of {}: {problem}", translated.protocol);
            }
            versions.push(translated);
        }
    }
    versions
});

fn load(protocol: &str) -> &'static Sandbox {
    SOURCES.iter().map(|source| &source.sandbox).find(|it| it.protocol == protocol).unwrap()
}

/// Runs `check` on every version of every sandbox, and reports all failures.
fn check_all(check: impl Fn(&Sandbox) -> Result<(), String> + Sync) {
    let failure =
        |it: &Sandbox| Some(format!("{} {}: {}", it.protocol, it.situations[0].lang, check(it).err()?));
    let failures: Vec<String> = content::in_parallel(&VERSIONS, failure).into_iter().flatten().collect();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns the actions of the requests that are on offer.
fn requests(lesson: &Lesson, timeline: &Timeline) -> Vec<Action> {
    let (rules, world) = (lesson.steps[0].rules().unwrap(), timeline.world());
    let mut moves = rules.legal_moves(world, &Spent::default());
    moves.retain(|it| matches!(it.gesture, Gesture::Request(..) | Gesture::Slide(..)));
    moves.into_iter().flat_map(|it| rules.actions(world, it)).collect()
}

fn setup(lesson: &Lesson) -> Timeline {
    prepare_setup(lesson, 0, &Settings::default()).unwrap().timeline
}

fn adopt(lesson: Lesson, timeline: &Timeline) -> Player {
    let mut player = Player::new(LessonRunner::new(Arc::new(lesson), LessonProgress::default()), None);
    let commands = player.update(Navigation::Adopt(None).into(), timeline, Transport::Paused);
    assert!(
        !commands
            .iter()
            .any(|command| matches!(command, Command::Load(_) | Command::Show(Feedback::Error(_))))
    );
    player
}

#[test]
fn every_protocol_has_one_playground_with_three_dares() {
    let (lessons, playgrounds) = (content::lessons().unwrap(), content::playgrounds().unwrap());
    for slug in catalog::protocols().iter().map(|entry| entry.slug) {
        let found = [sandbox::find(slug, &lessons), sandbox::find(slug, &playgrounds)];
        if found.iter().flatten().any(|lesson| lesson.draft) {
            continue;
        }
        let dares: Vec<usize> = found.iter().flatten().map(|lesson| lesson.steps[0].goals.len()).collect();
        assert_eq!(dares, [3], "{slug} needs a playground, in either a lesson or content/playgrounds/");
    }
}

#[test]
fn standalone_playgrounds_pass_all_checks() {
    crate::assert_all_pass(&content::playgrounds().unwrap(), crate::sampling_checker);
}

#[test]
fn every_situation_and_size_starts_and_takes_its_requests() {
    check_all(|sandbox| {
        let resized = sandbox.sizes.iter().map(|&size| sandbox.resize(&sandbox.scenario(0), size));
        for scenario in (0..sandbox.situations.len()).map(|index| sandbox.scenario(index)).chain(resized) {
            let lesson = adapt(sandbox, &scenario);
            let fail = |problem: &dyn std::fmt::Display| {
                format!("{} with {} nodes: {problem}", lesson.title, lesson.nodes)
            };
            let timeline = prepare_setup(&lesson, 0, &Settings::default()).map_err(|it| fail(&it))?.timeline;
            if sandbox.situation_of(timeline.scenario()) != sandbox.situation_of(&scenario) {
                return Err(fail(&"a link wouldn't name the situation"));
            }
            for action in requests(&lesson, &timeline) {
                timeline.world().fork().apply(&action).map_err(|it| fail(&it))?;
            }
            if let Some((title, _)) =
                sandbox.figures.iter().find(|it| timeline.world().figure(it.1).is_none())
            {
                return Err(fail(&format!("the figure “{title}” is missing")));
            }
        }
        Ok(())
    });
}

#[test]
fn resizing_and_going_back_restores_the_dares() {
    check_all(|sandbox| {
        let default = sandbox.scenario(0);
        let has_dares = |scenario: &Scenario| adapt(sandbox, scenario).steps[0].has_dares();
        let default_size = sandbox.size_of(&default);
        for &size in sandbox.sizes.iter().filter(|&&size| size != default_size) {
            let resized = sandbox.resize(&default, size);
            if catalog::cast(&resized) == catalog::cast(&default) {
                return Err(format!("a size of {size} changes nothing"));
            }
            if has_dares(&resized) || !has_dares(&sandbox.resize(&resized, default_size)) {
                return Err(format!("by way of {size} servers"));
            }
        }
        Ok(())
    });
}

#[test]
fn every_default_situation_is_ready_to_play() {
    check_all(|sandbox| {
        let (lesson, timeline) = (&sandbox.situations[0], setup(&sandbox.situations[0]));
        let takes_requests =
            catalog::describe(&sandbox.protocol).unwrap().operations.iter().any(|it| it.client);
        // A sandbox without a `sandbox` key has only what its playground has.
        let is_authored = !sandbox.clocks.is_empty();
        let problems = [
            (is_authored && !(2..=4).contains(&sandbox.situations.len()), "expected two to four situations"),
            (
                is_authored && takes_requests && requests(lesson, &timeline).is_empty(),
                "no request is on offer",
            ),
            (
                !sandbox.sizes.is_empty() && !sandbox.sizes.contains(&sandbox.size_of(timeline.scenario())),
                "`sizes` lacks the default",
            ),
            (!sandbox.offsets.is_empty() && !sandbox.offsets.contains(&0), "`offsets` lacks 0"),
            (!broken_assumptions(sandbox, &timeline).is_empty(), "an assumption is already broken"),
        ];
        problems.iter().find(|it| it.0).map_or(Ok(()), |it| Err(it.1.to_owned()))
    });
}

#[test]
fn every_dare_is_met_by_its_solution() {
    check_all(|sandbox| {
        for dare in &sandbox.situations[0].steps[0].goals {
            let mut timeline = setup(&sandbox.situations[0]);
            let start = timeline.cursor();
            run_script(&mut timeline, &dare.solution).map_err(|error| format!("{}: {error}", dare.id))?;
            let end = timeline.cursor();
            timeline.seek(start);
            let met = evaluate_along(&dare.predicate, &mut timeline, end).find(|(_, holds)| *holds);
            met.filter(|(position, _)| *position > start).ok_or(format!("{} isn't earned", dare.id))?;
        }
        Ok(())
    });
}

#[test]
fn no_banner_reassures_while_nothing_can_work() {
    for sandbox in SOURCES.iter().map(|source| &source.sandbox) {
        let lesson = adapt(sandbox, &sandbox.scenario(0));
        let cast = catalog::cast(&sandbox.scenario(0)).unwrap();
        let servers = || cast.iter().filter(|(_, it)| it.kind == Kind::Server).map(|(node, _)| node);
        let loss = vec![Action::Tune("loss".to_owned(), "100%".to_owned())];
        let player = adopt(lesson.clone(), &setup(&lesson));
        for faults in [servers().map(Action::Crash).collect(), servers().map(Action::Pause).collect(), loss] {
            let mut timeline = setup(&lesson);
            // A server may be down already.
            faults.into_iter().for_each(|fault| _ = timeline.act(fault));
            let banner = player.staged_scene(&timeline).1.banner.unwrap();
            assert!(matches!(banner.tone, Tone::Warn | Tone::Bad), "{}: {}", sandbox.protocol, banner.text);
        }
    }
}

#[test]
fn a_translation_covers_the_protocols_own_names_and_the_noun_of_the_size() {
    let leases = content::sandbox("lease-lock", "es").unwrap().unwrap();
    let lesson = adapt(&leases, &leases.scenario(0));
    let timeline = setup(&lesson);
    let (_, scene) = adopt(lesson, &timeline).staged_scene(&timeline);
    assert_eq!(Vec::from_iter(scene.nodes.iter().map(|it| &it.name)), ["Bloqueos", "Almacén", "A", "B"]);
    assert_eq!(leases.counts, ["trabajador", "trabajadores"]);
}

#[test]
fn dares_survive_another_seed_but_not_another_knob() {
    let (raft, scenario) = (load("raft"), load("raft").scenario(0));
    let reseeded = adapt(raft, &Scenario { seed: 99, ..scenario.clone() });
    assert!(reseeded.steps[0].has_dares());

    let mut weakened = scenario;
    weakened.overrides.push(("persist-vote".to_owned(), "off".to_owned()));
    let adapted = adapt(raft, &weakened);
    assert!(adapted.steps[0].goals.is_empty() && adapted.is_run_of(0, &weakened));
    assert_eq!((&adapted.casting, adapted.setup()), (&reseeded.casting, reseeded.setup()));
}

#[test]
fn any_run_gets_a_picture_and_a_verdict() {
    for own in SOURCES.iter().map(|source| &source.sandbox) {
        let scenario = default_scenario(&catalog::describe(&own.protocol).unwrap());
        for sandbox in [own, load("raft")] {
            let adapted = adapt(sandbox, &scenario);
            let timeline = setup(&adapted);
            assert_eq!((timeline.scenario(), timeline.len()), (&scenario, 0));
            let (_, scene) = adopt(adapted, &timeline).staged_scene(&timeline);
            assert!(!scene.nodes.is_empty() && scene.banner.is_some(), "{}", own.protocol);
        }
    }
}

#[test]
fn a_run_without_the_lessons_names_keeps_its_screens_and_requests() {
    let scenario = default_scenario(&catalog::describe("quorum-register").unwrap());
    let (lesson, timeline) = (adapt(load("quorum-register"), &scenario), new_timeline(scenario).unwrap());
    let reader = timeline.world().cast().find("C2").unwrap();
    assert_eq!(requests(&lesson, &timeline), [Action::Invoke(reader, "read x".to_owned())]);
    assert!(lesson.casting.part(&timeline.world().node(reader).unwrap()).screen.is_some());
}

#[test]
fn a_run_without_the_lessons_names_offers_alternative_requests_one_at_a_time() {
    let scenario = default_scenario(&catalog::describe("cache-aside").unwrap());
    let (lesson, timeline) = (adapt(load("cache-aside"), &scenario), new_timeline(scenario).unwrap());
    let database = timeline.world().cast().find("D").unwrap();
    assert_eq!(requests(&lesson, &timeline), [Action::Invoke(database, "write 2–0".to_owned())]);
}

fn assert_steps_open_in_the_sandbox(lesson: &Lesson) {
    for step in 0..lesson.steps.len() {
        let timeline = prepare_step(lesson, step, &Settings::default()).unwrap().timeline;
        let playground = of_step(lesson, step, &timeline);
        assert!(playground.steps[0].goals.is_empty());
        let player = adopt(playground, &timeline);
        assert!(player.playground().is_some() && player.staged_scene(&timeline).1.banner.is_some());
    }
}

#[test]
fn a_lessons_steps_open_in_the_sandbox() {
    assert_steps_open_in_the_sandbox(&content::lesson("raft-elections").unwrap().unwrap());
}

#[test]
#[ignore = "slow"]
fn full_plays_open_every_step_in_the_sandbox() {
    let all = [content::lessons(), content::puzzles(), content::incidents()].map(Result::unwrap).concat();
    content::in_parallel(&all, assert_steps_open_in_the_sandbox);
}

#[test]
fn a_situation_starts_its_controls_where_its_script_left_them() {
    let promises = |situation: usize| {
        let control = &load("paxos").situations[situation].steps[0].playground.as_ref().unwrap().controls[1];
        control.values[control.start].label.as_str()
    };
    assert_eq!([0, 3].map(promises), ["Kept", "Broken"]);
}

#[test]
fn linked_run_continues_with_its_controls() {
    let authored = load("raft").situations[0].clone();
    let control = &authored.steps[0].playground.as_ref().unwrap().controls[0];
    let other = (control.start + 1) % control.values.len();
    let mut timeline = setup(&authored);
    (0..50).for_each(|_| _ = timeline.step());
    perform(&mut timeline, &control.run.replace('$', &control.values[other].value)).unwrap();

    let player = adopt(authored.clone(), &timeline);
    assert!(player.playground().is_some());
    assert_eq!(player.playground().unwrap().control_value(0, &timeline), Some(other));
    timeline.step_back();
    assert_eq!(player.playground().unwrap().control_value(0, &timeline), Some(control.start));
}
