//! Tests `faults: each` in a `sim_runner::Test`.

use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_protocols::two_phase_commit::TwoPhaseCommitSubject;
use sim_runner::prelude::*;
use sim_runner::{TestError, TestErrorKind};
use sim_workloads::counter::{self, Reply, Request};

fn try_run(test: Test) -> Result<(), TestError> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    test.seeds(2).regressions(&folder).try_run()
}

fn table() -> Test {
    Test::of::<TwoPhaseCommitSubject>().scenario("faults: each")
}

#[test]
fn a_test_runs_every_row_and_names_the_one_that_fails() {
    try_run(table()).expect("the protocol survives each fault");
    let error = try_run(table().set("expect.answered_within=1s")).expect_err("it blocks");
    assert_eq!(error.kind(), TestErrorKind::Violated("answered_within"));
    assert!(error.to_string().contains("(coordinator, kill), seed 0"), "{error}");
}

#[test]
fn a_table_without_a_fault_does_not_pass() {
    let nodes = "nodes=[{ name: A, no_random_faults: true }, { name: B, no_random_faults: true }]";
    let error = try_run(table().set(nodes)).expect_err("no fault was tried");
    assert_eq!(error.kind(), TestErrorKind::Inconclusive);
    assert!(error.to_string().contains("every fault was skipped"), "{error}");
}

/// A service whose second host cannot be restarted.
#[derive(Subject)]
#[subject(name = "service", protocol = Process<Self>, workload = counter, guarantees = [fresh_reads])]
struct Service;

impl Program for Service {
    type Config = ();
    type Message = ();
    type Request = Request;
    type Reply = Reply;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        assert!(node.me() == NodeId(0) || node.now() < Time::ZERO + Duration::from_secs(1));
        node.broadcast(());
        loop {
            let (id, request) = node.request().await;
            let reply = match request {
                Request::Add(amount) => Reply::Added(amount),
                Request::Read => Reply::Value(0),
            };
            node.reply(id, reply);
        }
    }
}

#[test]
fn each_host_of_a_service_has_its_own_rows() {
    let test = Test::of::<Service>().scenario("faults: each").set("nodes=[web, store]");
    let error = try_run(test.set("clients.mix={ read: 1 }")).expect_err("a host cannot restart");
    assert!(error.to_string().contains("(store, kill), seed 0"), "{error}");
}
