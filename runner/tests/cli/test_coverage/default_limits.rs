//! Tests what a `Test` says when correct code is slower than a default limit.

use sim_runner::prelude::*;

const MODEL: FaultModel = FaultModel::CRASH_RECOVERY.without(&[FaultClass::Restarts]);

/// Greets each peer until it answers, waiting 3, 6, 12 and then 24 seconds.
#[derive(Debug, Subject)]
#[subject(eventually = [all_answered], fault_model = MODEL)]
struct Node {
    waiting: BTreeSet<NodeId>,
    seconds: u64,
}

/// The same protocol, with the declaration that the report suggests.
#[derive(Subject)]
#[subject(protocol = Node, eventually = [all_answered])]
#[subject(fault_model = MODEL.settles_within(1, Duration::from_secs(44)))]
struct Declared;

/// The same protocol, with a property that no amount of time satisfies.
#[derive(Subject)]
#[subject(protocol = Node, eventually = [greets_quickly], fault_model = MODEL)]
struct Hopeless;

impl Protocol for Node {
    type Config = ();
    type Message = bool;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<()>) -> Self {
        Self { waiting: cluster.peers(me).into_iter().collect(), seconds: 3 }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        for &peer in &self.waiting {
            cx.send(peer, false);
            cx.set_timer((), Duration::from_secs(self.seconds));
        }
        self.seconds = 24.min(2 * self.seconds);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, is_answer: bool) {
        if is_answer {
            self.waiting.remove(&from);
        } else {
            cx.send(from, true);
        }
    }
}

fn all_answered(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    match nodes.iter().find(|(_, node)| !node.waiting.is_empty()) {
        Some((id, _)) => Err(format!("{id} is waiting")),
        None => Ok(()),
    }
}

fn greets_quickly(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    match nodes.iter().find(|(_, node)| node.seconds > 1) {
        Some((id, _)) => Err(format!("{id} is slow")),
        None => Ok(()),
    }
}

/// Returns the report of a test that must fail, on one line.
fn report(test: Test, regressions: &tempfile::TempDir) -> String {
    let error = test.seeds(200).regressions(regressions).try_run().expect_err("the test must fail");
    Vec::from_iter(error.to_string().split_whitespace()).join(" ")
}

#[test]
fn a_missed_default_limit_names_the_declaration_that_makes_the_test_pass() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    // The second report is that of the saved regression.
    for _ in 0..2 {
        let report = report(Test::of::<Node>(), &folder);
        assert!(report.contains("all_answered missed a default limit of 11s"), "{report}");
        assert!(report.contains(".settles_within(1, Duration::from_secs(44))"), "{report}");
        assert!(!report.contains("should_stop_workload"), "{report}");
    }
    let report = report(Test::of::<Declared>(), &folder);
    assert!(report.contains("but the test now allows 44s, so delete its file"), "{report}");
    assert!(!report.contains("default limit"), "{report}");
    Test::of::<Declared>().seeds(200).run();
}

#[test]
fn a_longer_limit_is_not_advised_if_the_run_misses_it_too() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let report = report(Test::of::<Hopeless>(), &folder);
    assert!(
        report.contains("VIOLATED: greets_quickly") && !report.contains("default limit"),
        "{report}"
    );
}

#[test]
fn a_written_limit_is_not_called_a_default() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let report = report(Test::of::<Node>().set("expect.eventually.all_answered=11s"), &folder);
    assert!(
        report.contains("VIOLATED: all_answered") && !report.contains("default limit"),
        "{report}"
    );
}
