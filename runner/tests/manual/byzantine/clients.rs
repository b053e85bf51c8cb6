//! Tests that a swarm tells a careless client from a correct one, and that the example's forgery can cause a fork.

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_runner::prelude::*;
use sim_runner::workloads::appends::{self, Reply, Request};

use super::Node;

/// A `VotingClient` with one of two mistakes: it counts each reply as a new node, or else it only waits for f nodes.
struct CarelessClient<const COUNTS_COPIES: bool> {
    operations: u32,
    is_waiting: bool,
    replies: Vec<(NodeId, Reply)>,
}

impl<const COUNTS_COPIES: bool> Client<Node> for CarelessClient<COUNTS_COPIES> {
    type Task = Request;
    type Request = Request;
    type Reply = Reply;

    fn new(_: &ClientSetup) -> Self {
        Self { operations: 0, is_waiting: false, replies: Vec::new() }
    }

    fn next(&mut self, cx: &mut ClientContext<Node, Self>, request: Request) {
        *self = Self { operations: self.operations + 1, is_waiting: true, replies: Vec::new() };
        let id = RequestId { client: cx.setup().me, number: self.operations };
        cx.invoke(id, request);
        cx.send_to_all(id, &request);
        cx.set_timer(cx.setup().timeout);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<Node, Self>,
        from: NodeId,
        id: RequestId,
        answer: NodeResponse<Reply>,
    ) {
        let NodeResponse::Reply(reply) = answer else { return };
        if !self.is_waiting || id.number != self.operations {
            return;
        }
        self.replies.retain(|(node, _)| COUNTS_COPIES || *node != from);
        self.replies.push((from, reply.clone()));
        let needed = cx.setup().tolerated_byzantine as usize + usize::from(COUNTS_COPIES);
        if self.replies.iter().filter(|(_, other)| *other == reply).count() >= needed {
            self.is_waiting = false;
            cx.cancel_timer();
            cx.complete(sim_core::history::Outcome::Ok(reply));
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<Node, Self>) {
        self.is_waiting = false;
        cx.complete(sim_core::history::Outcome::Unknown);
    }
}

#[derive(Subject)]
#[subject(protocol = Node, client = CarelessClient<COUNTS_COPIES>, fault_model = FaultModel::BYZANTINE)]
#[subject(workload = appends, guarantees = [linearizable])]
struct Careless<const COUNTS_COPIES: bool>;

/// With f = 2, neither mistake shows unless both Byzantine nodes send the same reply.
const SEVEN_NODES: &str = "
    nodes: 7
    swarm: all
    run: { chaos: 2s }
    expect: { always: [linearizable] }
";

#[test]
fn a_client_that_waits_for_f_replies_fails() {
    Test::of::<Careless<false>>().scenario(SEVEN_NODES).seeds(100).assert_violates("linearizable");
}

#[test]
fn a_client_that_counts_a_node_twice_fails() {
    Test::of::<Careless<true>>().scenario(SEVEN_NODES).seeds(100).assert_violates("linearizable");
}

/// Returns a scenario without other faults, in which some of seven nodes are Byzantine.
fn with_byzantine(nodes: &str, how: &str, expect: &str) -> String {
    format!(
        "nodes: [A, B, C, D, E, F, G]
network: {{ latency: 1ms..10ms }}
clients: {{ count: 2, think: 50ms }}
faults: [{{ byzantine: [{nodes}], how: {how}, at: 0s }}]
run: {{ for: 1s }}
expect: {{ {expect} }}"
    )
}

#[test]
fn the_voting_client_outvotes_f_nodes_and_no_more() {
    let test = |nodes, expect| {
        Test::of::<Node>().scenario(&with_byzantine(nodes, "false_replies", expect)).seeds(5).run();
    };
    test("A, B", "always: [linearizable]");
    test("A, B, C", "violated: [linearizable]");
}

#[test]
fn progress_is_not_required_with_too_many_silent_nodes() {
    let scenario =
        "{ nodes: 7, swarm: all, faults: [{ byzantine: [A, B, C], how: mute, at: 0s }] }";
    let Err(error) = Test::of::<Node>().scenario(scenario).seeds(5).try_run() else {
        panic!("the scenario was accepted");
    };
    assert!(error.to_string().contains("3 nodes are Byzantine"), "{error}");
}

#[test]
fn too_many_equivocating_nodes_violate_agreement() {
    let scenario =
        with_byzantine("A, B, C, D", "equivocate, towards: [E]", "violated: [agreement]");
    Test::of::<Node>().scenario(&scenario).seeds(5).run();
}
