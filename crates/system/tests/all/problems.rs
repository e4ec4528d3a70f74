//! The design problems and their rules.

use faultline_system::{Problem, simulate};

fn problems() -> impl Iterator<Item = Problem> {
    Problem::slugs().map(|slug| Problem::find(slug).unwrap())
}

#[test]
fn every_problem_has_two_solutions() {
    for problem in problems() {
        assert!(problem.solutions.len() >= 2, "{}", problem.title);
        for solution in &problem.solutions {
            let report = problem.judge(&problem.design(&solution.changes).unwrap()).unwrap();
            assert!(report.passed, "{}: {}\n{report}", problem.title, solution.idea);
        }
    }
}

#[test]
fn adding_servers_solves_nothing_even_without_a_limit_on_machines() {
    for problem in problems() {
        let file = &problem.system;
        let scaled = file.services.keys().chain(file.balancers.keys()).chain(file.caches.keys());
        let mut more: Vec<String> = scaled.map(|name| format!("{name}.instances=12")).collect();
        more.extend(file.databases.keys().map(|name| format!("{name}.replicas=5")));
        more.push("objectives.machines=null".to_owned());
        for changes in [vec![], more] {
            let report = simulate(&problem.design(&changes).unwrap(), 1);
            assert!(!report.passed, "{}: {changes:?}\n{report}", problem.title);
        }
    }
}

#[test]
fn every_lesson_exists() {
    let chapters = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/content")).unwrap();
    let chapters: Vec<_> = chapters.map(|entry| entry.unwrap().path()).collect();
    for lesson in problems().flat_map(|problem| problem.lessons) {
        assert!(chapters.iter().any(|chapter| chapter.join(format!("{lesson}.md")).exists()), "{lesson}");
    }
}

#[test]
fn a_design_cannot_change_the_problem() {
    let problem = Problem::find("hot-key").unwrap();
    for (changes, message) in [
        (&["fans.rate=1"][..], "`clients.fans.rate` is part of the problem"),
        (&["db.time=0s"], "`databases.db.time` is part of the problem"),
        (&["objectives.p99=null"], "`objectives` is part of the problem"),
        (&["databases.fast={}"], "`fast` isn't allowed"),
        (&["web.calls=[]"], "must still reach `db`"),
        (&["web.calls.db.optional=true"], "must still reach `db`"),
        (&["web.calls.db.share=1%"], "must still reach `db`"),
        (&["web.calls.db.access=read"], "each `write` at `web` must still reach `db`"),
        (
            &["queues.later={ calls: [{ to: db }] }", "web.calls.db.to=later"],
            "each `read` at `web` must still reach `db`",
        ),
    ] {
        let error = problem.check(&problem.design(changes).unwrap()).unwrap_err().to_string();
        assert!(error.contains(message), "{changes:?}: {error}");
    }
}
