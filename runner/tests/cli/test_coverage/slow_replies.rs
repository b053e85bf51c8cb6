//! Tests which declarations a `Test` suggests when requests are answered too late, or never.

use sim_runner::prelude::*;
use sim_runner::workloads::register::{self, Reply, Request, StateMachine};

const MODEL: FaultModel =
    FaultModel::CRASH_RECOVERY.without(&[FaultClass::Restarts]).cluster_sizes(&[1]);

/// Answers each request `DELAY` seconds after its arrival, and ignores those of the first `START` seconds.
#[derive(Debug, Subject)]
#[subject(name = "server", workload = register, guarantees = [linearizable], fault_model = MODEL)]
struct Server<const START: u64, const DELAY: u64> {
    state: StateMachine,
    replies: BTreeMap<RequestId, Reply>,
    /// The requests whose timer is set.
    delayed: BTreeSet<RequestId>,
}

impl<const START: u64, const DELAY: u64> Protocol for Server<START, DELAY> {
    type Config = ();
    type Message = Never;
    type Timer = RequestId;
    type Request = Request;
    type Reply = Reply;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { state: StateMachine::default(), replies: BTreeMap::new(), delayed: BTreeSet::new() }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if cx.now().since(Time::ZERO) >= Duration::from_secs(START) && self.delayed.insert(id) {
            self.replies.entry(id).or_insert_with(|| self.state.apply(id, &request));
            cx.set_timer(id, Duration::from_secs(DELAY));
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, id: RequestId) {
        self.delayed.remove(&id);
        cx.reply(id, self.replies[&id].to_owned());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Never) {}
}

/// Returns the report of a test that must fail, on one line.
fn report(test: Test) -> String {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let error = test.seeds(32).regressions(&folder).try_run().expect_err("the test must fail");
    Vec::from_iter(error.to_string().split_whitespace()).join(" ")
}

#[test]
fn a_slow_recovery_only_needs_a_later_deadline() {
    let report = report(Test::of::<Server<22, 0>>());
    assert!(
        report.contains(".recovers_within(") && !report.contains(".answers_within("),
        "{report}"
    );
}

#[test]
fn slow_replies_need_a_longer_timeout() {
    let report = report(Test::of::<Server<0, 3>>());
    assert!(report.contains(".answers_within("), "{report}");
}

#[test]
fn a_server_that_never_answers_gets_no_advice() {
    let report = report(Test::of::<Server<1_000_000, 0>>());
    assert!(report.contains("was violated") && !report.contains("default limit"), "{report}");
}
