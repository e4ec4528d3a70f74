use faultline_design::remote::{Command, Host, Reply, Request};
use faultline_design::{
    FailureMark, Kind, Verdict, charts, describe_call, document, edit, explain_failure, face, time_window,
};
use faultline_model::{Duration, Time, Tone};
use faultline_scene::Face;
use faultline_system::live::InjectionKind;
use faultline_system::simulate;

use crate::{graph, parse};

const SHOP: &str = "duration: 5s
clients:
  users: { rate: 100, calls: [{ to: web, timeout: 1s }] }
services:
  web: { instances: 2, time: 1ms, calls: [{ to: db, timeout: 200ms, retries: 2 }] }
databases:
  db: { time: 6ms }
objectives: { success: 90% }
";

struct Run(Host, String);

impl Run {
    fn new(text: &str) -> Run {
        let mut run = Run(Host::default(), text.to_owned());
        run.after(Command::Start(text.to_owned(), 1), 0);
        run
    }

    fn after(&mut self, command: impl Into<Option<Command>>, seconds: u64) -> Reply {
        self.0.begin(Request { commands: Vec::from_iter(command.into()), advance: Duration::secs(seconds) });
        while !self.0.advance(1_000) {}
        self.0.reply()
    }

    fn verdict(&mut self, command: impl Into<Option<Command>>, seconds: u64) -> Verdict {
        Verdict::new(&self.after(command, seconds).snapshot, parse(&self.1).file(), &graph(&self.1))
    }
}

fn inject(kind: InjectionKind, target: &str, is_start: bool) -> Command {
    Command::Inject(kind, target.to_owned(), is_start)
}

#[test]
fn retries_keep_an_outage_alive_and_a_budget_ends_it_without_a_restart() {
    let mut run = Run::new(SHOP);
    assert_eq!(run.verdict(None, 4).tone, Tone::Good);
    run.after(inject(InjectionKind::Slow, "db", true), 1);
    let melted = run.verdict(inject(InjectionKind::Slow, "db", false), 6);
    assert_eq!(melted.lesson, Some("retries-and-backoff"));
    assert_eq!(melted.headline, "The last fault ended 6 s ago, but retries are keeping the outage alive");
    assert_eq!(
        melted.reason.replace(char::is_numeric, "#"),
        "Bottleneck: db's cores are ###% busy. Calls to db time out, so web retries them, which turns ##/s into ###/s \
         (#.#×). db can serve only ###/s, which would be enough without the retries."
    );

    let Reply { snapshot, traces, .. } = run.after(Command::Traces, 0);
    assert!((snapshot.components["db"].served - 1e3 / 6.0).abs() < 2.0, "a request takes 6 ms");
    let call = snapshot.components["web"].calls[0];
    assert_eq!([call.repeated / call.first, call.failed / call.first].map(f64::round), [2.0, 3.0]);
    assert!(traces.unwrap()[0].spans.iter().any(|span| span.has_failed && span.text.contains("retry 2")));
    let scheduled = edit::schedule(SHOP, parse(SHOP).file(), &snapshot.injections).unwrap();
    assert!(
        scheduled.contains("duration: 31s") && scheduled.contains("- { at: 10s, slow: db, for: 1s }"),
        "{scheduled}"
    );
    assert!(!simulate(&parse(&scheduled), 1).passed);

    let reply = run.after(Command::Redesign(SHOP.replace("retries: 2", "retries: 2, budget: 10%")), 6);
    assert_eq!((reply.has_restarted, reply.snapshot.now), (false, Time(17_000_000)));
    assert!(run.verdict(None, 0).reason.contains("The backlog is shrinking"));
    run.after(None, 30);
    assert_eq!(run.verdict(None, 0).tone, Tone::Good);
    let overloaded = run.verdict(Command::Redesign(SHOP.replace("rate: 100", "rate: 200")), 5);
    assert_eq!(overloaded.headline, "100% of requests fail", "the old fault isn't to blame");
    assert!(!overloaded.reason.contains("would be enough"), "nor are the retries: {overloaded:?}");
    let reply = run.after(Command::Redesign(SHOP.replace("instances: 2", "instances: 3")), 0);
    assert_eq!((reply.has_restarted, reply.snapshot.now), (true, Time::ZERO));
}

#[test]
fn retries_are_blamed_only_if_the_bottleneck_could_keep_up_without_them() {
    let verdict = Run::new(SHOP).verdict(inject(InjectionKind::Slow, "db", true), 5);
    assert_eq!(verdict.headline, "100% of requests fail");
    assert!(verdict.reason.contains("so web retries them") && verdict.reason.ends_with("/s."), "{verdict:?}");
    let mut run = Run::new(SHOP);
    run.after(inject(InjectionKind::Slow, "db", true), 1);
    assert!(run.verdict(inject(InjectionKind::Slow, "db", false), 4).headline.starts_with("Retry storm: "));
}

#[test]
fn an_outage_has_a_failed_request_to_show_even_between_samples() {
    let mut run = Run::new(
        "clients: { users: { rate: 30, calls: [{ to: db }] } }\ndatabases: { db: { errors: 100% } }",
    );
    run.after(None, 2);
    let age_ms = |_| {
        let snapshot = run.after(None, 1).snapshot;
        snapshot.now.0 as f64 / 1_000.0 - snapshot.components["db"].failure.as_ref().unwrap().start_ms
    };
    assert!((0..60).map(age_ms).fold(0.0, f64::max) > 4_000.0, "the run should have a gap between samples");
}

#[test]
fn a_failed_request_is_shown_where_it_failed_and_holds_still() {
    let (mut run, mut mark) = (Run::new(SHOP), FailureMark::default());
    let mut step = |command: Option<Command>, seconds, speed, is_pointed_at| {
        let snapshot = run.after(command, seconds).snapshot;
        assert_eq!(snapshot.components["web"].failure, None);
        mark.update(snapshot.components["db"].failure.as_ref(), snapshot.now, speed, is_pointed_at);
        mark.trace.clone()
    };
    assert_eq!(step(None, 2, 1.0, false), None);
    let first = step(Some(inject(InjectionKind::Fail, "db", true)), 4, 1.0, false);
    assert_eq!(first.as_ref().unwrap().failure.as_deref(), Some("db returned an error"));
    assert_eq!(step(None, 6, 10.0, false), first, "that was 0.6 s on the screen");
    assert_eq!(step(None, 4, 1.0, true), first, "the pointer is on it");
    let second = step(None, 1, 1.0, false);
    assert!(second.as_ref().unwrap().start_ms > 13_000.0);
    assert_eq!(step(Some(Command::Rewind(Time(6_000_000))), 0, 1.0, true), first);
    assert_eq!(step(Some(inject(InjectionKind::Fail, "db", false)), 5, 1.0, false), None);
}

#[test]
fn rewinding_is_exact_and_bounded_and_keeps_the_latest_settings() {
    let mut run = Run::new(&SHOP.replace("rate: 100", "rate: 10"));
    let early = run.after(None, 60).snapshot;
    let late = run.after(inject(InjectionKind::Crash, "web-1", true), 10).snapshot;
    assert_eq!((late.window.0, late.history.len()), (Time(41_000_000), 60));
    assert_eq!(run.after(Command::Rewind(early.now), 0).snapshot.components, early.components);
    assert_eq!(run.after(Command::Rewind(late.now), 0).snapshot, late);
    run.after(Command::Redesign(SHOP.to_owned()), 0);
    let replayed = run.after(Command::Rewind(Time::ZERO), 5).snapshot;
    assert_eq!(replayed.window, (Time(41_000_000), Time(46_000_000)));
    assert!(replayed.injections.is_empty() && replayed.figures.requests > 50.0, "{:?}", replayed.figures);
}

#[test]
fn settings_that_depend_on_each_other_change_together() {
    let hedged = SHOP.replace("retries: 2", "hedge-after: 5ms, tied: true");
    let mut run = Run::new(&hedged);
    assert!(!run.after(Command::Redesign(SHOP.to_owned()), 1).has_restarted);
}

#[test]
fn a_crash_is_explained_by_its_failures_or_by_the_requests_that_wait() {
    // The clients give up first, so all that they see is that `web` is late.
    let mut run = Run::new(&SHOP.replace("timeout: 1s", "timeout: 100ms"));
    let verdict = run.verdict(inject(InjectionKind::Crash, "db", true), 4);
    assert!(verdict.reason.starts_with("db is down, and "), "{verdict:?}");
    let snapshot = run.after(None, 0).snapshot;
    let failure = snapshot.components["db"].failure.as_ref().unwrap();
    assert_eq!(failure.failure.as_deref(), Some("web didn't reply in time"));
    assert_eq!(explain_failure(failure, &snapshot).unwrap(), "db didn't reply in time, because it’s down");
    run.after(inject(InjectionKind::Crash, "db", false), 1);
    // A later crash says nothing about that request.
    let failure =
        explain_failure(failure, &run.after(inject(InjectionKind::Crash, "db", true), 1).snapshot).unwrap();
    assert!(failure.starts_with("db didn't reply in time, and hasn’t worked on it"), "{failure}");
    let verdict =
        Run::new(&format!("zones: [a, b]\n{SHOP}")).verdict(inject(InjectionKind::Crash, "a", true), 3);
    assert!(verdict.reason.starts_with("Zone a is down."), "{verdict:?}");
    let mut run = Run::new(&SHOP.replace("databases:", "databases:\n  spare: {}"));
    assert_eq!(run.verdict(None, 1).reason, "Nothing calls spare.");
    let mut run = Run::new(&SHOP.replace("time: 6ms", "time: 6ms, errors: 100%"));
    let expected = "Most failures are because db returned an error. Calls to db fail, so web retries them";
    assert!(run.verdict(None, 2).reason.starts_with(expected));
    assert!(run.after(inject(InjectionKind::Crash, "nobody", true), 0).error.is_some());

    let mut run = Run::new(&SHOP.replace(", timeout: 1s", ""));
    let verdict = run.verdict(inject(InjectionKind::Crash, "web-1", true), 4);
    assert!(
        verdict.headline.starts_with("Requests are piling up") && verdict.reason.contains("timeout"),
        "{verdict:?}"
    );
}

#[test]
fn a_call_to_an_overloaded_component_fails_or_waits() {
    let describe = |text: &str| {
        let snapshot = Run::new(text).after(None, 4).snapshot;
        let summary = describe_call(&snapshot, &document::read(text), graph(text).get("web").unwrap(), 0);
        summary.unwrap().split_once("/s").unwrap().1.replace(char::is_numeric, "")
    };
    let patient = SHOP.replace(", timeout: 200ms, retries: 2", "");
    assert_eq!(describe(&patient), ", with . attempts for each call. % of attempts fail.");
    assert_eq!(
        describe(&patient.replace("6ms", "20ms")),
        ". This call has no timeout, so it waits instead of failing.  requests are waiting at db."
    );
    assert!(describe(&SHOP.replace("6ms", "20ms")).contains("of attempts fail. "));
}

#[test]
fn the_component_closest_to_capacity_is_the_one_with_the_highest_gauge() {
    let mut run = Run::new(
        "clients: { a: { rate: 400, calls: [{ to: many, balancing: random }, { to: one }] } }
services: { many: { instances: 8, time: 8ms }, one: { time: 1050us } }",
    );
    assert!((0..5).all(|_| run.verdict(None, 3).reason.starts_with("Closest to capacity: one's")));
}

#[test]
fn a_run_that_reaches_a_limit_says_so() {
    let text =
        "clients: { a: { rate: 1000, calls: [{ to: b, fan-out: 1000 }] } }\nservices: { b: { time: 1s } }";
    let verdict = Run::new(text).verdict(None, 60);
    assert_eq!(
        verdict.headline,
        "The run stopped because more than 250000 requests were in progress at once"
    );
}

#[test]
fn slow_requests_at_a_low_rate_are_not_a_pile() {
    let mut run = Run::new(
        "clients: { a: { rate: 10, calls: [{ to: b }] } }\nservices: { b: { cores: 99, time: 1s } }",
    );
    assert!((0..60).all(|_| run.verdict(None, 1).tone != Tone::Bad));
}

const API: &str = "clients: { users: { rate: 100, mix: { browse: 9, pay: 1 }, calls: [{ to: api, timeout: 1s }] } }
services:
  api: { time: 1ms, calls: [{ to: redis, timeout: 10ms }, { to: db, on-miss: true }, { to: bank, only: [pay] }] }
caches: { redis: { warm: true } }
databases: { db: {} }
externals: { bank: { latency: 10ms } }";

#[test]
fn the_verdict_names_a_failing_type_degraded_requests_and_a_lost_cache() {
    let verdict = |text: &str, fault, target| Run::new(text).verdict(inject(fault, target, true), 3);
    assert_eq!(verdict(API, InjectionKind::Fail, "bank").headline, "100% of pay requests fail");
    let optional = API.replace("[pay]", "[pay], optional: true");
    assert!(verdict(&optional, InjectionKind::Fail, "bank").headline.contains("are degraded"));
    let Verdict { reason, lesson, .. } = verdict(API, InjectionKind::Crash, "redis");
    assert_eq!((&*reason, lesson), ("redis is down, so every read goes to db.", Some("caching")));
}

#[test]
fn the_figures_cover_the_last_two_points_of_the_charts_which_mark_each_action() {
    let mut run = Run::new(API);
    run.after(inject(InjectionKind::Crash, "redis", true), 2);
    run.after(inject(InjectionKind::Crash, "redis", false), 1);
    let commands = vec![Command::Redesign(API.replace("timeout: 10ms", "timeout: 5ms"))];
    run.0.begin(Request { commands, advance: Duration::millis(1_600) });
    while !run.0.advance(1_000) {}
    let snapshot = run.0.reply().snapshot;
    assert_eq!(time_window(&snapshot), "Last 2 s");
    let charted: f64 = snapshot.samples[2..].iter().map(|it| it.received["db"]).sum();
    assert_eq!(snapshot.components["db"].requests, charted / 2.0);
    let expected = [(0.0, "crash redis"), (2.0, "restart redis"), (3.0, "api → redis timeout = 5ms")];
    assert_eq!(
        charts::events(&snapshot, parse(API).file()),
        expected.map(|(at, text)| (at, text.to_owned()))
    );
}

#[test]
fn the_advice_for_a_slow_dependency_saves_the_other_requests() {
    let slow = API
        .replace("time: 1ms", "time: 1ms, workers: 6, blocking: true")
        .replace("latency: 10ms", "latency: 2s");
    let advice = Run::new(&slow).verdict(None, 6).advice.unwrap();
    assert!(advice.text.contains("bulkhead") && Some(advice.part) == graph(API).call("api", "bank"));
    let fixed = slow.replace("[pay]", "[pay], pool: 3, pool-timeout: 10ms");
    assert_eq!(Run::new(&fixed).verdict(None, 6).headline, "100% of pay requests fail");
}

#[test]
fn a_service_whose_calls_hang_does_not_smile() {
    let mut run = Run::new(&API.replace(", only: [pay]", ""));
    let tone = run.verdict(inject(InjectionKind::Crash, "bank", true), 4).tone;
    assert_eq!(face(Kind::Service, &run.after(None, 0).snapshot.components["api"], tone), Face::Worried);
}

#[test]
fn a_half_idle_primary_does_not_hide_saturated_replicas() {
    let text =
        "clients: { a: { rate: 300, mix: { read: 5, write: 1 }, calls: [{ to: db, read-from: replicas }] } }
databases: { db: { replicas: 2, time: 10ms } }";
    let reason = Run::new(text).verdict(None, 5).reason;
    assert!(reason.contains("100% busy on 2 of its machines"), "{reason}");
}

#[test]
fn a_busy_queue_is_not_blamed_for_its_blocked_producer() {
    let text = "clients: { a: { rate: 50, calls: [{ to: api }] } }
services: { api: { blocking: true, calls: [{ to: bank }, { to: jobs }] } }
queues: { jobs: { workers: 1, calls: [{ to: mail }] } }
externals: { bank: { latency: 100ms }, mail: { latency: 1s } }";
    assert_eq!(Run::new(text).verdict(None, 5).bottleneck.as_deref(), Some("api"));
}

#[test]
fn the_first_requests_to_finish_are_not_taken_for_all() {
    let swamped = "clients: { a: { rate: 200, calls: [{ to: b }] } }\nservices: { b: { time: 50ms } }";
    let headline = Run::new(swamped).verdict(None, 1).headline;
    assert!(headline.starts_with("Requests are piling up"), "{headline}");

    let mut run =
        Run::new(&API.replace("pay: 1", "pay: 9").replace("latency: 10ms", "latency: 800ms, errors: 30%"));
    run.0.begin(Request { commands: vec![], advance: Duration::millis(700) });
    while !run.0.advance(1_000) {}
    let headline = run.verdict(None, 0).headline;
    assert!(headline.ends_with("% of requests fail"), "{headline}");
}

#[test]
fn a_queue_with_idle_workers_is_not_called_a_limit() {
    let text = "clients: { a: { rate: 50, calls: [{ to: jobs }] } }
queues: { jobs: { calls: [{ to: mail }] } }
externals: { mail: { latency: 100ms } }";
    let reason = Run::new(text).verdict(None, 3).reason;
    assert!(reason.ends_with("occupied with deliveries."), "{reason}");
}
