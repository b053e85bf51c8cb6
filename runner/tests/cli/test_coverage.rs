//! Tests how many seeds a `Test` runs, the coverage that it requires, and nodes that generate their own load.

mod default_limits;
mod slow_replies;

use sim_runner::prelude::*;
use sim_runner::{Catalogue, TestErrorKind, serde};
use sim_scenario::ScenarioSource;

/// Every node keeps raising a number, and adopts the highest that it hears of.
#[derive(Debug, Subject)]
#[subject(eventually = [all_agree], sometimes = [has_adopted], points = Point)]
struct Node {
    config: Config,
    number: u64,
    has_adopted: bool,
}

/// The same protocol, which declares a point but does not require it.
#[derive(Subject)]
#[subject(protocol = Node, points = Point)]
struct OnlyPoints;

#[derive(Clone, Default, Debug, serde::Deserialize)]
#[serde(crate = "sim_runner::serde", default)]
struct Config {
    is_deaf: bool,
    never_stops: bool,
}

#[derive(Points)]
enum Point {
    /// A node adopted a number.
    Adopted,
    /// A node adopted its first number, and then won a lottery.
    Lucky,
}

impl Protocol for Node {
    type Config = Config;
    type Message = u64;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self { config: cluster.config(me).clone(), number: 0, has_adopted: false }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        if self.config.never_stops || !cx.should_stop_workload() {
            self.number += 1 + cx.choose(10);
        }
        cx.broadcast(self.number);
        cx.set_timer((), Duration::from_millis(700));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, number: u64) {
        if number > self.number && !self.config.is_deaf {
            cx.reached(Point::Adopted.name());
            if !self.has_adopted && cx.choose(100) == 0 {
                cx.reached(Point::Lucky.name());
            }
            (self.number, self.has_adopted) = (number, true);
        }
    }
}

fn all_agree(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    let numbers: BTreeSet<u64> = nodes.iter().map(|(_, node)| node.number).collect();
    if numbers.len() == 1 { Ok(()) } else { Err(format!("the nodes have {numbers:?}")) }
}

fn has_adopted(nodes: &RunningNodes<'_, Node>) -> bool {
    nodes.iter().any(|(_, node)| node.has_adopted)
}

#[track_caller]
fn assert_fails(test: Test, kind: TestErrorKind, text: &str) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let error = test.regressions(&folder).try_run().expect_err("the test must fail");
    assert!(error.kind() == kind && error.to_string().contains(text), "{error}");
}

#[test]
fn a_swarm_must_satisfy_the_functions_under_sometimes() {
    let test =
        || Test::of::<Node>().scenario("{ run: { seeds: 10 }, expect: { always: [no_panic] } }");
    test().run();
    assert_fails(test().set("config.is_deaf=true"), TestErrorKind::Unmet, "has_adopted");
}

#[test]
fn a_swarm_must_reach_one_of_its_points() {
    let test = || Test::of::<OnlyPoints>().set("run.seeds=10");
    test().run();
    let deaf = || test().set("config.is_deaf=true");
    assert_fails(deaf(), TestErrorKind::Inconclusive, "adopted");
    deaf().set("expect.evidence=optional").run();
}

#[test]
fn a_test_continues_up_to_a_limit_while_a_point_is_missing() {
    let scenario =
        "{ nodes: 2, run: { for: 1s }, expect: { always: [no_panic], sometimes: [lucky] } }";
    let test = |limit| Test::of::<Node>().scenario(scenario).set(limit).seeds(2);
    assert_fails(test("run.seeds=3"), TestErrorKind::Unmet, "lucky");
    test("run.seeds=1000").run();
}

#[test]
fn nodes_converge_only_if_they_stop_their_workload() {
    let test = || Test::of::<Node>().seeds(30);
    test().run();
    let kind = TestErrorKind::Violated("all_agree");
    assert_fails(test().set("config.never_stops=true"), kind, "`should_stop_workload()`");
}

#[test]
fn the_workload_stops_at_the_same_time_when_the_faults_are_listed() {
    let catalogue = Catalogue::empty().with::<Node>();
    let prepare = |text: &str| catalogue.prepare(&ScenarioSource::new("node.yaml", text)).unwrap();
    let text = "{ protocol: node, swarm: all }";
    let swarm = prepare(text);
    for seed in 0..30 {
        let listed = prepare(&swarm.as_scenario(text, seed, None));
        let [drawn, listed] = [&swarm, &listed].map(|it| it.worker().run(seed).fingerprint);
        assert_eq!(drawn, listed, "seed {seed}");
    }
}
