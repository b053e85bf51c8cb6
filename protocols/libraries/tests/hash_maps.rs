//! Tests `Test::seed_hash_maps`. In the main workspace, its feature would also change the `sim` binary under test.

#![expect(clippy::disallowed_types, reason = "the order of a hash set is what is tested")]

use std::collections::HashSet;
use std::sync::Mutex;

use sim_runner::internal::{RunOptions, ScenarioSource, TraceCaptureOptions};
use sim_runner::prelude::*;
use sim_runner::{Catalogue, TestErrorKind};

static ORDERS: Mutex<BTreeSet<Vec<u8>>> = Mutex::new(BTreeSet::new());

#[derive(Debug, Subject)]
struct Node;

impl Protocol for Node {
    type Config = ();
    type Message = Encoded;
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let order = Vec::from_iter((0..32).collect::<HashSet<u8>>());
        cx.broadcast(Encoded::new(&order, |it| {
            it.iter().collect::<HashSet<_>>().len().to_string()
        }));
        ORDERS.lock().unwrap().insert(order);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Encoded) {}
}

const SCENARIO: &str =
    "{ protocol: node, nodes: 2, run: { for: 1s }, expect: { always: [no_panic] } }";

#[test]
fn the_seed_decides_the_order_only_if_the_test_asks_for_it() {
    let test = || Test::of::<Node>().scenario(SCENARIO).seeds(10);
    test().seed_hash_maps().run();
    assert_eq!(test().try_run().unwrap_err().kind(), TestErrorKind::Nondeterministic);

    let catalogue = Catalogue::empty().with::<Node>().seed_hash_maps();
    let scenario = catalogue.prepare(&ScenarioSource::new("node.yaml", SCENARIO)).unwrap();

    // The threads of a `Test` run ahead of the seeds that it counts, so a single worker runs these.
    let mut worker = scenario.worker();
    ORDERS.lock().unwrap().clear();
    for seed in (0..10).chain(0..10) {
        assert!(worker.run(seed).has_passed());
    }
    assert_eq!(ORDERS.lock().unwrap().len(), 20, "one order for each seed and node");

    // A trace decodes the messages, which creates further hash sets.
    let traced = scenario.run(1, RunOptions::capturing(TraceCaptureOptions::default())).report;
    assert_eq!(traced.fingerprint, scenario.worker().run(1).fingerprint);
}
