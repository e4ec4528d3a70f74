//! Every lesson through every gate, and what single lessons say.

use std::sync::atomic::{AtomicUsize, Ordering};

use faultline_catalogue as catalogue;
use faultline_lessons::check::{Gate, check};
use faultline_lessons::content::{self, LessonFile};
use faultline_lessons::{Block, Fix, Inline, Lesson, Mark, Note, NotePlace, Par, Searched, Settings};
use faultline_sim::{Action, Predicate, Scenario, Script, Timeline, Tree};

/// Why a lesson does not pass.
fn failure(file: &LessonFile) -> Option<String> {
    let lesson = match file.compile() {
        Ok(lesson) => lesson,
        Err(error) => return Some(error.to_string()),
    };
    let report = check(&lesson);
    // A gate that looked at nothing has shown nothing. Only stories are read, and not each of them has a rule as its
    // remedy.
    let looked_at = |gate: &Gate| report.findings.iter().any(|finding| finding.gate == *gate);
    let demanded = |gate: &Gate| match gate {
        Gate::LanguageIsPlain => lesson.is_story(),
        Gate::MendedResists => !lesson.is_story(),
        // Where the learner does everything himself no run is shown.
        Gate::StoriesAreTold => lesson.steps.iter().any(|step| step.prediction.is_some()),
        _ => true,
    };
    let idle = |gate: &Gate| demanded(gate) && !looked_at(gate);
    let idle: Vec<Gate> = Gate::ALL.into_iter().filter(idle).collect();
    let passed = report.passed() && idle.is_empty();
    (!passed).then(|| format!("{}: nothing to look at for {idle:?}\n{report}", file.slug()))
}

/// On all cores: the slowest lesson has searches of some seconds. `faultline verify <slug>` plays one of them.
#[test]
fn every_lesson_passes_every_gate() {
    let files = content::files().unwrap();
    let next = AtomicUsize::new(0);
    let check_some = || {
        let taken = std::iter::from_fn(|| files.get(next.fetch_add(1, Ordering::Relaxed)));
        taken.filter_map(failure).collect::<Vec<String>>()
    };
    let failures: Vec<String> = std::thread::scope(|scope| {
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(check_some)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("gates that end")).collect()
    });
    assert!(!files.is_empty() && failures.is_empty(), "\n{}", failures.join("\n"));
}

/// What a page has to fetch before it can play a lesson: a step, a belief or a question may use another
/// protocol than the lesson's own.
#[test]
fn a_lesson_names_all_its_protocols() {
    assert_eq!(written("leases-and-fencing").protocols(), ["lease-lock", "raft"]);
    assert_eq!(written("total-order").protocols(), ["state-machine", "ben-or"]);
    assert_eq!(written("total-order").protocols_to_begin(), ["state-machine"]);
    let mut lesson = written("leases-and-fencing");
    lesson.quiz[0].options[0].belief.as_mut().expect("a run").settings.protocol = Some("paxos".to_owned());
    assert!(lesson.protocols().contains(&"paxos"));
}

fn written(slug: &str) -> Lesson {
    content::lesson(slug).expect("it is listed").expect("it compiles")
}

/// A gate that lets everything through is worth nothing: each of these faults must be caught by its own.
#[test]
fn every_gate_catches_what_it_is_for() {
    type Damage = fn(&mut Lesson);
    let cases: [(Gate, Damage); 15] = [
        (Gate::WrongBeliefsFail, |lesson| {
            let options = &mut lesson.steps[0].prediction.as_mut().unwrap().options;
            options.iter_mut().for_each(|option| option.right = !option.right);
        }),
        (Gate::GoalsCanBeReached, |lesson| {
            goal(lesson).par = Some(Par::Steps(3));
        }),
        (Gate::GoalsCanBeReached, |lesson| {
            goal(lesson).predicate = Predicate::Before(faultline_model::Time(1 << 50));
        }),
        (Gate::GoalsCanBeReached, |lesson| {
            goal(lesson).wrong = goal(lesson).solution.clone();
        }),
        (Gate::MendedResists, |lesson| {
            goal(lesson).resists = Some(Fix::default());
        }),
        (Gate::StepsAreReversible, |lesson| {
            lesson.steps[0].until = Some(Predicate::Violated("exclusion-of-effect".to_owned()));
        }),
        (Gate::SizesAreKept, |lesson| {
            lesson.steps[0].prose.push(Block::Paragraph(vec![Inline::Text("word ".repeat(41))]));
        }),
        (Gate::SizesAreKept, |lesson| drop(lesson.quiz.pop())),
        (Gate::NumbersAreSourced, |lesson| {
            lesson
                .sources
                .iter_mut()
                .filter_map(|source| source.number.as_mut())
                .for_each(|n| n.value.push('1'));
        }),
        (Gate::NumbersAreSourced, |lesson| {
            lesson.sources.iter_mut().for_each(|source| source.status = Mark::P);
        }),
        (Gate::ToolsAreOffered, |lesson| {
            lesson.steps.iter_mut().for_each(|step| step.palette = Some(vec![]));
        }),
        (Gate::StoriesAreTold, |lesson| {
            let when = Predicate::Violated("exclusion-of-effect".to_owned());
            let at = NotePlace::Node("C1".to_owned());
            lesson.steps[0].notes.push(Note { at, when, says: "Never seen.".to_owned() });
        }),
        // Within bounds without a timer that fires a lease never ends.
        (Gate::GoalsCanBeReached, |lesson| {
            searched(lesson).bounds.timeouts = 0;
        }),
        (Gate::MendedResists, |lesson| {
            searched(lesson).states = Some(7);
        }),
        (Gate::MendedResists, |lesson| {
            goal(lesson).resists = Some(Fix::default());
            searched(lesson).states = None;
        }),
    ];
    for (number, (gate, damage)) in cases.into_iter().enumerate() {
        let mut lesson = written("leases-and-fencing");
        damage(&mut lesson);
        let report = check(&lesson);
        let caught: Vec<Gate> = report.failures().map(|finding| finding.gate).collect();
        assert!(caught.contains(&gate), "case {number}: {gate:?} let it through; {report}");
        assert!(report.to_string().contains('✗'));
    }
}

/// A matching in which a wrong pair would come true, or a right one would not, is caught.
#[test]
fn every_pair_of_a_matching_is_run() {
    let at = |lesson: &mut Lesson, cause: usize, shows: &str| {
        let matching = lesson.steps.iter_mut().find_map(|step| step.matching.as_mut()).expect("a matching");
        shows.clone_into(&mut matching.pairs[cause].shows);
    };
    let wrong = |lesson: &Lesson| -> Vec<String> {
        let pairs = |finding: &&faultline_lessons::check::Finding| finding.what.contains("” makes “");
        check(lesson).failures().filter(pairs).map(|finding| finding.what.clone()).collect()
    };
    let mut lesson = written("eight-fallacies");
    at(&mut lesson, 3, "expect holds no-error");
    let found = wrong(&lesson);
    assert!(found.len() >= 3, "a page without an error comes of more than one dial: {found:?}");
    let mut lesson = written("eight-fallacies");
    at(&mut lesson, 4, "expect Browser.operation = 13 likes");
    assert_eq!(wrong(&lesson).len(), 1);
}

/// The goal that is searched for a shorter way, and in the mended system for any.
fn goal(lesson: &mut Lesson) -> &mut faultline_lessons::Goal {
    let mut goals = lesson.steps.iter_mut().flat_map(|step| &mut step.goals);
    goals.find(|goal| goal.search.is_some() && goal.resists.is_some()).expect("one that is searched")
}

fn searched(lesson: &mut Lesson) -> &mut Searched {
    goal(lesson).search.as_mut().expect("a search")
}

fn run(set: &[(&str, &str)], script: &str) -> Timeline {
    let scenario = Scenario {
        protocol: "unreliable-link".to_owned(),
        seed: 7,
        set: set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
        ..Scenario::default()
    };
    let world = catalogue::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    Script::parse(script).unwrap().run(&mut timeline).unwrap();
    timeline
}

fn state_of_b(timeline: &Timeline) -> Tree {
    let world = timeline.world();
    world.detail(world.cast().find("B").unwrap()).unwrap()
}

/// What the first lesson says and the learner is to see.
#[test]
fn b_is_in_the_same_state_whether_m2_was_lost_is_late_or_was_never_sent() {
    let lost = run(&[], "at 11ms drop A->B Message\nat 40ms expect B.received.len = 2");
    let late = run(&[], "at 11ms delay A->B Message by 1s\nat 40ms expect B.received.len = 2");
    let never = run(&[("messages", "1")], "at 20ms invoke A send m3\nat 40ms expect B.received.len = 2");
    assert_eq!(state_of_b(&lost), state_of_b(&late));
    assert_eq!(state_of_b(&lost), state_of_b(&never));
    // With all three messages it is another state: the comparison can fail.
    assert_ne!(state_of_b(&lost), state_of_b(&run(&[], "run 40ms")));
}

/// Par for the generals is 2 drops: with one, whichever message it hits, nobody attacks alone.
#[test]
fn one_captured_messenger_parts_no_generals() {
    for depth in ["1", "2", "3"] {
        let set = [("mode", "generals"), ("ack-depth", depth), ("retries", "1")];
        let all = run(&set, "run 2s");
        let messages = all.world().events();
        for nth in 0..messages {
            let mut timeline = run(&set, "run 0s");
            let mut seen = std::collections::BTreeSet::new();
            loop {
                for flight in timeline.world().view().flights {
                    if seen.insert(flight.id) && seen.len() as u32 == nth + 1 {
                        timeline.act(Action::Drop(flight.msg)).unwrap();
                    }
                }
                if timeline.step().is_none() {
                    break;
                }
            }
            let decided = |node: &str| {
                let world = timeline.world();
                let state = world.detail(world.cast().find(node).unwrap()).unwrap();
                state.get("decided", world.cast()).unwrap().text(world.cast())
            };
            assert_eq!(decided("A"), decided("B"), "depth {depth}, message {}", nth + 1);
        }
    }
}

#[test]
fn settings_lie_on_top_of_each_other() {
    let lesson = written("leases-and-fencing");
    let step = lesson.settings_at(3);
    let over = Settings { nodes: Some(3), ..Settings::default() };
    let both = step.with(&over);
    assert_eq!((both.nodes, both.set.len()), (Some(3), step.set.len()));
    let scenario = lesson.scenario(&both);
    assert_eq!((scenario.nodes, scenario.protocol.as_str()), (3, "lease-lock"));
    let other = Settings { protocol: Some("unreliable-link".to_owned()), ..Settings::default() };
    assert!(lesson.scenario(&step.with(&other)).set.is_empty(), "another protocol has other knobs");
}

/// What L31 says of equal timeouts and of fifty milliseconds of spread holds whatever the seed.
#[test]
fn equal_timeouts_never_converge_and_a_spread_does_whatever_the_seed() {
    for (longest, ends) in [("150ms", "run 10s\nexpect not leader"), ("200ms", "run 2s\nexpect leader")] {
        for seed in 0..20 {
            let set = [
                ("clients", "0"),
                ("start", "shorter-logs"),
                ("election-min", "150ms"),
                ("election-max", longest),
                ("heartbeat", "75ms"),
                ("latency", "constant 2750us"),
                ("disk", "9500us"),
            ];
            let scenario = Scenario {
                protocol: "raft".to_owned(),
                nodes: 5,
                seed,
                set: set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
                ..Scenario::default()
            };
            let world = catalogue::build(&scenario).unwrap();
            let mut timeline = Timeline::new(scenario, world);
            let script = format!("run 1ms\ncrash S1\n{ends}");
            let played = Script::parse(&script).unwrap().run(&mut timeline);
            assert!(played.is_ok(), "up to {longest}, seed {seed}: {}", played.unwrap_err());
        }
    }
}

/// A translation shows what its original shows: it has the same steps, and passes the gates by itself.
#[test]
fn a_translation_differs_in_its_words_alone() {
    for file in content::translations().unwrap() {
        let translated = file.compile().unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(Some(&*translated.lang), file.language(), "{}", file.path);
        let shape = |lesson: &Lesson| {
            let right = |step: &faultline_lessons::Step| {
                let options = step.prediction.iter().flat_map(|asked| &asked.options);
                let dialled = step.dial.as_ref().map_or(0, |dial| dial.values.len());
                let goals: Vec<_> = step.goals.iter().map(|goal| (goal.id.clone(), goal.par)).collect();
                (options.map(|option| option.right).collect::<Vec<_>>(), dialled, goals, step.challenge)
            };
            lesson.steps.iter().map(right).collect::<Vec<_>>()
        };
        assert_eq!(shape(&translated), shape(&written(file.slug())), "{}", file.path);
        let report = check(&translated);
        assert!(report.passed(), "{}\n{report}", file.path);
    }
}

/// What the map at the end of "The cable is cut" rests on: the runs themselves.
#[test]
fn runs_on_the_map_are_judged_and_each_has_its_name() {
    let mut lesson = written("choose-two");
    let found = |lesson: &Lesson| -> Vec<(bool, String)> {
        let findings = check(lesson).findings;
        let on_map = findings.into_iter().filter(|finding| finding.what.ends_with("on the map"));
        on_map.map(|finding| (finding.passed, finding.why)).collect()
    };
    let points = "Only Oslo answers: 1 of 2 answered, 0 old; \
                  Only Rome answers: 1 of 2 answered, 0 old";
    assert_eq!(found(&lesson)[2], (true, points.to_owned()));
    lesson.steps[2].map.pop();
    assert_eq!(found(&lesson)[2], (false, "1 names for 2 runs".to_owned()));
}
