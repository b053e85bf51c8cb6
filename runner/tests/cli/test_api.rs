//! Tests `sim_runner::Test`, and the helpers with which a test wraps a library.

use std::fs;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Instant, SystemTime};

use sim_core::process::{Node, Process, Program};
use sim_runner::prelude::*;
use sim_runner::{Catalogue, TestError, TestErrorKind};
use sim_scenario::ScenarioSource;

/// Stands for an edit to the library. Only `Bug::UntilFixed` reads it.
static IS_FIXED: AtomicBool = AtomicBool::new(false);
static GLOBAL_COUNTER: AtomicU64 = AtomicU64::new(0);

/// The first node holds a lock for one second, and the second node takes it after two.
#[derive(Debug, Subject)]
#[subject(always = [one_holder], eventually = [has_holder], messages = Message, roles = Role)]
struct Lock {
    config: Config,
    created: Time,
    holds: bool,
}

/// The same protocol without any property.
#[derive(Subject)]
#[subject(protocol = Lock)]
struct OnlyAssertions;

#[derive(Clone, Default, Debug, serde::Deserialize)]
struct Config {
    bug: Option<Bug>,
}

#[derive(Clone, Copy, PartialEq, Debug, serde::Deserialize)]
enum Bug {
    UntilFixed,
    Nondeterminism,
    Panic,
}

#[derive(Clone, Hash, Debug, Named)]
enum Message {
    Started,
    Expired(u64),
}

#[derive(Roles)]
#[expect(dead_code, reason = "the protocol deliberately omits `role`")]
enum Role {
    Holder,
}

impl Protocol for Lock {
    type Config = Config;
    type Message = Message;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        assert_ne!(cluster.seed(NodeId(0)), cluster.seed(NodeId(1)));
        Self { config: cluster.config(me).clone(), created: cluster.now(), holds: me == NodeId(0) }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        assert_eq!(self.created, cx.now());
        let wait = std::time::Duration::from_secs(1 + u64::from(cx.me().0));
        cx.set_timer_at((), Instant::from(cx.now()) + wait);
        cx.broadcast(Message::Started);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.holds = cx.me() == NodeId(1);
        let mut number = 0;
        match self.config.bug {
            Some(Bug::UntilFixed) => self.holds |= !IS_FIXED.load(Ordering::Relaxed),
            Some(Bug::Nondeterminism) => number = GLOBAL_COUNTER.fetch_add(1, Ordering::Relaxed),
            Some(Bug::Panic) => panic!("a deliberate bug"),
            None => {}
        }
        cx.broadcast(Message::Expired(number));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Message) {}
}

fn one_holder(nodes: &RunningNodes<'_, Lock>) -> Result<(), String> {
    let count = nodes.iter().filter(|(_, node)| node.holds).count();
    if count <= 1 { Ok(()) } else { Err(format!("{count} nodes hold the lock")) }
}

fn has_holder(nodes: &RunningNodes<'_, Lock>) -> Result<(), String> {
    if nodes.iter().any(|(_, node)| node.holds) { Ok(()) } else { Err("nobody holds it".into()) }
}

const SCENARIO: &str = "
    nodes: [A, B]
    run: { for: 9s, seeds: 3 }
    expect: { always: all, eventually: { has_holder: 3s } }
";

fn lock(set: &str) -> Test {
    Test::of::<Lock>().scenario(SCENARIO).set(set)
}

fn try_run(test: Test) -> Result<(), TestError> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    test.regressions(&folder).try_run()
}

#[test]
fn a_failure_is_saved_runs_first_and_passes_after_the_fix() {
    let folder = tempfile::tempdir().unwrap();
    let run = |set| lock(set).regressions(&folder).try_run();
    let found = run("config.bug=UntilFixed").unwrap_err();
    assert_eq!(found.kind(), TestErrorKind::Violated("one_holder"));
    let (report, saved) = (found.to_string(), found.regression().unwrap());
    assert!(report.contains("2 nodes hold the lock") && !report.contains("--all"), "{report}");
    let timeline = report.lines().find(|line| line.ends_with("timeline.html")).unwrap();
    let command = " -p sim-runner --test cli -- --exact test_api::a_failure_is_saved_runs";
    for text in [fs::read_to_string(timeline.trim()), fs::read_to_string(saved), Ok(report.clone())]
    {
        assert!(text.unwrap().contains(command), "{report}");
    }

    // This scenario does not have the bug, so only the regression can fail.
    assert_eq!(run("about=correct").unwrap_err().regression(), Some(saved));
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    IS_FIXED.store(true, Ordering::Relaxed);
    run("config.bug=UntilFixed").unwrap();

    fs::write(saved, "<<<<<<< HEAD").unwrap();
    assert_eq!(run("about=correct").unwrap_err().kind(), TestErrorKind::InvalidInput);
}

#[test]
fn a_swarm_that_delivers_no_message_does_not_pass() {
    let test = Test::of::<OnlyAssertions>().set("network.loss=100%").seeds(3);
    assert_eq!(try_run(test).unwrap_err().kind(), TestErrorKind::Inconclusive);
}

#[test]
fn an_invalid_scenario_is_not_blamed_on_the_defaults() {
    let error = try_run(Test::of::<Lock>().scenario("nodes:3")).unwrap_err();
    assert!(
        error.kind() == TestErrorKind::InvalidInput && !error.to_string().contains("--set"),
        "{error}"
    );
}

#[test]
fn a_function_of_the_running_nodes_sees_paused_nodes_but_not_crashed_ones() {
    try_run(lock("faults=[{ crash: A, at: 500ms }]")).unwrap();
    lock("faults=[{ pause: A, at: 500ms, until: 3s }]").assert_violates("one_holder");
    lock("faults=[{ crash: B, at: 3s }]").assert_violates("has_holder");
}

#[test]
fn a_protocol_may_rely_on_assertions_alone() {
    try_run(Test::of::<OnlyAssertions>().seeds(10)).unwrap();
    Test::of::<OnlyAssertions>().scenario("config: { bug: Panic }").assert_violates("no_panic");
}

#[test]
fn a_test_that_proves_nothing_fails_and_saves_nothing() {
    for (test, kind) in [
        (lock("config.bug=Nondeterminism"), TestErrorKind::Nondeterministic),
        (lock("expect={ violated: [one_holder] }"), TestErrorKind::Unmet),
        (lock("nodez=3"), TestErrorKind::InvalidInput),
        (Test::of::<Lock>().seeds(0), TestErrorKind::InvalidInput),
        (Test::of::<Lock>().file("missing.yaml"), TestErrorKind::InvalidInput),
    ] {
        let error = try_run(test).unwrap_err();
        assert_eq!((error.kind(), error.regression()), (kind, None), "{error}");
    }
}

#[test]
fn omitting_kind_and_role_is_reported() {
    let source = ScenarioSource::new("lock.yaml", format!("{SCENARIO}    protocol: lock"));
    let scenario = Catalogue::empty().with::<Lock>().prepare(&source).unwrap();
    let warnings = scenario.worker().run(0).warnings;
    let topics: Vec<_> = warnings.iter().map(|warning| &*warning.topic).collect();
    assert_eq!(topics, ["Protocol::role", "Protocol::kind"]);
}

/// Sets a timer, but has no `on_timer`.
#[derive(Debug, Subject)]
struct Sleeper;

impl Protocol for Sleeper {
    type Config = ();
    type Message = Never;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), Duration::ZERO);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Never) {}
}

#[test]
fn omitting_on_timer_is_reported() {
    let source = ScenarioSource::new("sleeper.yaml", "{ protocol: sleeper, swarm: all }");
    let scenario = Catalogue::empty().with::<Sleeper>().prepare(&source).unwrap();
    assert_eq!(scenario.worker().run(0).warnings[0].topic, "Protocol::on_timer");
}

#[test]
fn times_convert_to_the_standard_types_and_back() {
    let (time, hour) = (Time::from_nanos(1_500), std::time::Duration::from_secs(3_600));
    assert_eq!(Time::from(Instant::from(time) + hour), time + Duration::from_secs(3_600));
    assert_eq!(Time::from(Instant::from(time) - hour), Time::ZERO);
    assert_eq!(Time::from(SystemTime::from(time)), time);
    assert_eq!(Duration::from(std::time::Duration::MAX), Duration::MAX);
}

/// Syncs once at startup. Its config says whether it returns an error even if that succeeds.
#[derive(Subject)]
#[subject(protocol = Process<Self>, eventually = [all_started])]
struct Service;

#[derive(Clone, Default, Debug, serde::Deserialize)]
#[serde(default)]
struct ServiceConfig {
    is_broken: bool,
}

impl Program for Service {
    type Config = ServiceConfig;
    type Message = Never;
    type Request = Never;
    type Reply = Never;
    type Record = ();
    type State = ();

    async fn run(node: Node<Self>) {
        node.write(());
        if node.sync().await.is_err() || node.config().is_broken {
            node.exit_with_error("cannot start");
        }
    }
}

fn all_started(nodes: &RunningNodes<'_, Process<Service>>) -> Result<(), String> {
    nodes.get(NodeId(0)).map(drop).ok_or_else(|| "the first node is down".into())
}

#[test]
fn a_program_may_only_return_an_error_after_a_failed_sync() {
    let scenario = "
        nodes: [A, B]
        faults: [{ disk_fails: A, at: 0s, until: 1s }]
        run: { for: 5s, seeds: 1 }
        expect: { eventually: { all_started: 1s } }
    ";
    let test = || Test::of::<Service>().scenario(scenario);
    try_run(test()).unwrap();
    test().set("config.is_broken=true").assert_violates("no_panic");
}
