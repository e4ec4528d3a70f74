//! Runs all checks on every lesson, and verifies specific claims that lessons make.

use faultline_catalog as catalog;
use faultline_course::content::{self, LessonFile};
use faultline_course::{
    Block, Inline, Lesson, LessonPart, Note, NoteAnchor, Provenance, RepairOutcome, Settings,
};
use faultline_player::rehearsal::rehearse;
use faultline_scene::Tone;
use faultline_sim::{Action, Predicate, Scenario, Script, Status, Timeline, Tree};
use faultline_verify::{Checker, LessonCheck, Report};

/// Returns the checks that apply to `lesson` but have no findings, and so prove nothing.
pub fn vacuous_checks(lesson: &Lesson, report: &Report) -> Vec<LessonCheck> {
    let applies = |kind: &LessonCheck| match kind {
        LessonCheck::FixesHold | LessonCheck::AnswersMatchPictures => false,
        LessonCheck::TasksNeedThought | LessonCheck::VerdictsMatchFrames | LessonCheck::FirstMovesAreFair => {
            lesson.steps.iter().any(|step| step.task.is_some())
        }
        LessonCheck::DesignsAreSound | LessonCheck::AttacksAreStored => {
            lesson.steps.iter().any(|step| step.design.is_some())
        }
        LessonCheck::RuleCard => !lesson.card.is_empty(),
        LessonCheck::AimsCompete => {
            lesson.steps.iter().flat_map(|step| &step.dial).any(|dial| !dial.aims.is_empty())
        }
        LessonCheck::WrongBeliefsFail => lesson.steps.iter().any(faultline_course::Step::has_prediction),
        _ => true,
    };
    let has_findings = |kind: &LessonCheck| report.findings.iter().any(|finding| finding.check == *kind);
    LessonCheck::ALL.iter().copied().filter(|kind| applies(kind) && !has_findings(kind)).collect()
}

/// Returns the reason a lesson fails, if it does.
fn failure(file: &LessonFile) -> Option<String> {
    let lesson = match file.compile() {
        Ok(lesson) => lesson,
        Err(error) => return Some(error.to_string()),
    };
    if !lesson.protocols(LessonPart::All).into_iter().any(crate::is_selected) {
        return None;
    }
    let report = crate::sampling_checker(&lesson).finish();
    for finding in report.failures().filter(|_| report.passed()) {
        println!("warning: draft {}: {}: {}", lesson.slug, finding.subject, finding.detail);
    }
    let vacuous = vacuous_checks(&lesson, &report);
    let passed = report.passed() && (lesson.draft || vacuous.is_empty());
    (!passed).then(|| format!("{}: checks without findings: {vacuous:?}\n{report}", file.slug()))
}

/// To check one lesson, run `faultline verify <slug>`.
#[test]
fn all_lessons_pass_all_checks() {
    let files = content::files().unwrap();
    let failures: Vec<String> = content::in_parallel(&files, failure).into_iter().flatten().collect();
    assert!(!files.is_empty() && failures.is_empty(), "\n{}", failures.join("\n"));
}

/// A term must be in plain sight. The target of a link and the summary's list of terms don't count.
#[test]
fn lessons_teach_their_required_terms() {
    let normalize =
        |text: &str| text.to_lowercase().replace('-', " ").split_whitespace().collect::<Vec<_>>().join(" ");
    for file in content::files().unwrap() {
        let prefix = format!("{}: ", file.slug());
        let terms = include_str!("required_terms.txt").lines().find_map(|line| line.strip_prefix(&prefix));
        let lesson = file.compile().unwrap();
        assert!(lesson.draft || lesson.has_summary(), "{} has no summary", file.slug());
        let Some(terms) = terms else { continue };
        let body = file.text.lines().skip_while(|line| !line.starts_with("## "));
        let body = body.take_while(|line| *line != "## Quiz");
        let heading =
            file.text.lines().filter(|line| line.starts_with("title:") || line.starts_with("takeaway:"));
        let source =
            heading.chain(body).filter(|line| !line.starts_with("terms:")).collect::<Vec<_>>().join(" ");
        let parts = source.split("](word:").enumerate();
        let visible =
            parts.map(|(index, part)| part.split_once(')').filter(|_| index > 0).map_or(part, |it| it.1));
        let text = normalize(&visible.collect::<String>());
        for term in terms.split("; ") {
            assert!(
                term.split('|').any(|it| text.contains(&normalize(it))),
                "{} never says “{term}”",
                file.slug()
            );
        }
    }
}

/// The page must fetch every protocol that a step, answer or quiz question uses, not just the lesson's
/// default.
#[test]
fn lists_protocols_of_all_runs() {
    assert_eq!(load("leases-and-fencing").protocols(LessonPart::All), ["lease-lock", "raft"]);
    assert_eq!(load("byzantine").protocols(LessonPart::All), ["oral-messages", "pbft"]);
    assert_eq!(load("byzantine").protocols(LessonPart::Step(0)), ["oral-messages"]);
    assert_eq!(load("chord").protocols(LessonPart::Step(0)), ["flooding"]);
    let mut lesson = load("leases-and-fencing");
    lesson.quiz[0].options[0].belief.as_mut().expect("a run").settings.protocol = Some("paxos".to_owned());
    assert!(lesson.protocols(LessonPart::All).contains(&"paxos"));
}

#[test]
fn a_solved_step_ends_with_the_banner_that_makes_its_point() {
    for (slug, step, tone, text) in [
        ("availability", 2, Tone::Bad, "One fuse took the shop down"),
        ("crdts", 0, Tone::Bad, "Eggs added: 2. Ana sees 1, and Bo 1"),
        ("crdts", 1, Tone::Good, "Both eggs are on both phones"),
        ("overload", 0, Tone::Bad, "Working flat out, for users who have left"),
    ] {
        let rehearsal = rehearse(&load(slug).into(), step).unwrap();
        let run = rehearsal.runs.iter().rfind(|run| run.goal_met).unwrap();
        let banner = run.banner.as_ref().unwrap();
        assert_eq!((banner.tone, &*banner.text), (tone, text), "{slug}");
        // The overload outlasts the pause that set it off.
        assert!(run.cues.last().unwrap().nodes.iter().all(|node| node.status != Status::Paused), "{slug}");
    }
}

fn load(slug: &str) -> Lesson {
    content::lesson(slug).expect("the lesson should exist").expect("the lesson should compile")
}

/// Mutates the authoring guide's example and verifies that the responsible check fails. A defect in one step needs
/// only that step's checks.
#[test]
fn each_check_catches_its_defect() {
    type Mutation = fn(&mut Lesson);
    let cases: [(LessonCheck, Option<usize>, Mutation); 10] = [
        (LessonCheck::WrongBeliefsFail, Some(0), |lesson| {
            let options = &mut lesson.steps[0].prediction.as_mut().unwrap().options;
            options.iter_mut().for_each(|option| option.correct = !option.correct);
        }),
        (LessonCheck::GoalsCanBeReached, Some(2), |lesson| {
            goal(lesson).predicate = Predicate::Before(faultline_model::Time(1 << 50));
        }),
        (LessonCheck::GoalsCanBeReached, Some(2), |lesson| {
            goal(lesson).wrong_path = goal(lesson).solution.clone();
        }),
        (LessonCheck::StepsAreReversible, Some(0), |lesson| {
            lesson.steps[0].stage.as_mut().unwrap().script = "expect violated election-safety".to_owned();
        }),
        (LessonCheck::SizesAreWithinLimits, None, |lesson| {
            lesson.steps[0].prose.push(Block::Paragraph(vec![Inline::Text("word ".repeat(56))]));
        }),
        (LessonCheck::SizesAreWithinLimits, None, |lesson| drop(lesson.quiz.pop())),
        (LessonCheck::NumbersAreSourced, None, |lesson| {
            lesson.sources[0].number.as_mut().unwrap().value.push('1');
        }),
        (LessonCheck::NumbersAreSourced, None, |lesson| {
            lesson.sources = load("leases-and-fencing").sources;
            lesson.sources.iter_mut().for_each(|source| source.status = Provenance::Primary);
        }),
        (LessonCheck::FaultsAreOnPalette, Some(0), |lesson| {
            lesson.palette.clear();
        }),
        (LessonCheck::RunsAreWatchable, Some(0), |lesson| {
            let when = Predicate::Violated("election-safety".to_owned());
            let anchor = NoteAnchor::Node("S3".to_owned());
            lesson.steps[0].notes.push(Note { anchor, when, text: "Never seen.".to_owned() });
        }),
    ];
    for (index, (expected, step, mutate)) in cases.into_iter().enumerate() {
        let mut lesson = crate::authoring::edited_example("", "");
        mutate(&mut lesson);
        let checker = Checker::new(lesson).without_searches();
        let report = match step {
            Some(step) => checker.only_step(step).finish(),
            None => checker.finish(),
        };
        let caught: Vec<LessonCheck> = report.failures().map(|finding| finding.check).collect();
        assert!(caught.contains(&expected), "case {index}: {expected:?} missed the defect; {report}");
        assert!(report.to_string().contains('✗'));
    }
}

#[test]
fn a_repair_must_have_the_outcome_that_it_declares() {
    let mut lesson = load("message-loss");
    let step = lesson.steps.iter().position(|step| step.repairs().is_some()).unwrap();
    let repairs = lesson.steps[step].dial.as_mut().unwrap().repairs.as_mut().unwrap();
    repairs.options.iter_mut().for_each(|option| option.outcome = RepairOutcome::Fixed);
    let report = Checker::new(lesson).only_step(step).finish();
    assert!(report.failures().any(|finding| finding.check == LessonCheck::FixesHold), "{report}");
}

/// Returns the reason why a step fails a check, or nothing if it passes.
fn reason(lesson: &Lesson, step: usize, check: LessonCheck) -> String {
    let report = Checker::new(lesson.clone()).only_step(step).only_check(check).finish();
    report.failures().map(|finding| finding.detail.as_str()).collect()
}

#[test]
fn a_handle_needs_its_subject_on_the_stage() {
    let mut lesson = load("bitcoin");
    lesson.steps[2].task.as_mut().unwrap().hidden.clear();
    assert!(reason(&lesson, 2, LessonCheck::VerdictsMatchFrames).contains("contradicts the picture"));
}

/// Returns a lesson whose second step is lost without a word by tapping its bubble first.
fn lesson_with_a_trap() -> Lesson {
    let mut lesson = load("partial-failure");
    let step = &mut lesson.steps[1];
    step.goals[0].mistakes.clear();
    step.task.as_mut().unwrap().requests.iter_mut().for_each(|it| (it.times, it.when) = (1, None));
    lesson
}

#[test]
fn a_prominent_move_must_not_lose_without_feedback() {
    assert!(reason(&lesson_with_a_trap(), 1, LessonCheck::FirstMovesAreFair).contains("`send` loses"));
}

/// Returns the first goal.
fn goal(lesson: &mut Lesson) -> &mut faultline_course::Goal {
    lesson.steps.iter_mut().flat_map(|step| &mut step.goals).next().expect("a goal")
}

fn run(set: &[(&str, &str)], script: &str) -> Timeline {
    let scenario = Scenario {
        protocol: "unreliable-link".to_owned(),
        seed: 7,
        overrides: set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
        ..Scenario::default()
    };
    let world = catalog::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    Script::parse(script).unwrap().run(&mut timeline).unwrap();
    timeline
}

fn state_of_b(timeline: &Timeline) -> Tree {
    let world = timeline.world();
    world.node_state(world.cast().find("B").unwrap()).unwrap()
}

/// Verifies the central claim of the first lesson.
#[test]
fn lost_late_and_unsent_messages_are_indistinguishable() {
    let lost = run(&[], "at 11ms drop A->B Message\nat 40ms expect B.received.len = 2");
    let late = run(&[], "at 11ms delay A->B Message by 1s\nat 40ms expect B.received.len = 2");
    let never = run(&[("messages", "1")], "at 20ms invoke A send m3\nat 40ms expect B.received.len = 2");
    assert_eq!(state_of_b(&lost), state_of_b(&late));
    assert_eq!(state_of_b(&lost), state_of_b(&never));
    // Control: receiving all three messages leads to a different state.
    assert_ne!(state_of_b(&lost), state_of_b(&run(&[], "run 40ms")));
}

/// The two generals goal needs two drops: no single drop makes one general attack alone.
#[test]
fn generals_agree_after_any_single_drop() {
    for depth in ["1", "2", "3"] {
        let set = [("mode", "generals"), ("ack-depth", depth), ("retries", "1")];
        let lossless = run(&set, "run 2s");
        let messages = lossless.world().event_count();
        for nth in 0..messages {
            let mut timeline = run(&set, "run 0s");
            let mut seen = std::collections::BTreeSet::new();
            loop {
                for message in timeline.world().view().in_flight {
                    if seen.insert(message.id) && seen.len() as u32 == nth + 1 {
                        timeline.act(Action::Drop(message.msg_id)).unwrap();
                    }
                }
                if timeline.step().is_none() {
                    break;
                }
            }
            let decided = |node: &str| {
                let world = timeline.world();
                let state = world.node_state(world.cast().find(node).unwrap()).unwrap();
                state.get("decided", world.cast()).unwrap().text(world.cast())
            };
            assert_eq!(decided("A"), decided("B"), "depth {depth}, message {}", nth + 1);
        }
    }
}

#[test]
fn settings_overrides_compose() {
    let lesson = load("leases-and-fencing");
    let step = lesson.settings_at(3);
    let overrides = Settings { nodes: Some(3), ..Settings::default() };
    let merged = step.with(&overrides);
    assert_eq!((merged.nodes, merged.set.len()), (Some(3), step.set.len()));
    let scenario = lesson.scenario(&merged);
    assert_eq!((scenario.nodes, scenario.protocol.as_str()), (3, "lease-lock"));
    let other = Settings { protocol: Some("unreliable-link".to_owned()), ..Settings::default() };
    assert!(
        lesson.scenario(&step.with(&other)).overrides.is_empty(),
        "changing the protocol discards the knobs"
    );
}

/// Verifies that the claims of `raft-elections` about identical and randomized timeouts hold for any seed.
#[test]
fn only_randomized_timeouts_elect_a_leader() {
    for (max_timeout, expectation) in
        [("150ms", "run 10s\nexpect not leader"), ("200ms", "run 2s\nexpect leader")]
    {
        for seed in 0..20 {
            let set = [
                ("clients", "0"),
                ("start", "shorter-logs"),
                ("election-min", "150ms"),
                ("election-max", max_timeout),
                ("heartbeat", "75ms"),
                ("latency", "constant 2750us"),
                ("disk", "9500us"),
            ];
            let scenario = Scenario {
                protocol: "raft".to_owned(),
                nodes: 5,
                seed,
                overrides: set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
                ..Scenario::default()
            };
            let world = catalog::build(&scenario).unwrap();
            let mut timeline = Timeline::new(scenario, world);
            let script = format!("run 1ms\ncrash S1\n{expectation}");
            let result = Script::parse(&script).unwrap().run(&mut timeline);
            assert!(result.is_ok(), "up to {max_timeout}, seed {seed}: {}", result.unwrap_err());
        }
    }
}

/// The summary map at the end of `cap-theorem` is computed from the runs themselves.
#[test]
fn summary_map_evaluates_and_labels_each_run() {
    let mut lesson = load("cap-theorem");
    let step = lesson.steps.iter().position(|step| !step.summary_labels.is_empty()).unwrap();
    let map_finding = |lesson: &Lesson| {
        let findings = Checker::new(lesson.clone()).only_step(step).finish().findings;
        let on_map = findings.into_iter().find(|finding| finding.subject.ends_with("on the map")).unwrap();
        (on_map.passed, on_map.detail)
    };
    let points = "Both wait: 0 of 2 answered, 0 stale; \
                  Only Rome answers: 1 of 2 answered, 0 stale; \
                  Only Oslo answers: 1 of 2 answered, 0 stale; \
                  Both answer: 2 of 2 answered, 1 stale";
    assert_eq!(map_finding(&lesson), (true, points.to_owned()));
    lesson.steps[step].summary_labels.pop();
    assert_eq!(map_finding(&lesson), (false, "expected 4 labels, found 3".to_owned()));
}

#[test]
fn the_holder_of_a_lock_carries_a_padlock() {
    let stills = rehearse(&load("zookeeper").into(), 1).unwrap().stills;
    let holders = stills[0].scene.nodes.iter().filter(|node| node.holds_lock);
    assert_eq!(holders.map(|node| node.name.as_str()).collect::<Vec<_>>(), ["Ana"]);
}
