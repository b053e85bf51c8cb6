//! A client that does not trust any individual node. It sends each request to all nodes, and accepts an answer once f +
//! 1 nodes agree on it (PBFT §4.1).

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;
use sim_core::internal::plan::RequestPacing;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::{Context, NodeId, NodeSet, RequestId};

use crate::common::*;

#[derive(Default)]
struct QuorumClient {
    operations: u32,
    /// Maps each answer received for the current operation to the nodes that gave that answer.
    answers: BTreeMap<u64, NodeSet>,
}

impl Client<TestNode> for QuorumClient {
    type Task = u64;
    type Request = u64;
    type Reply = u64;

    fn new(_: &ClientSetup) -> Self {
        Self::default()
    }

    fn next(&mut self, cx: &mut ClientContext<TestNode, Self>, task: u64) {
        self.operations += 1;
        self.answers.clear();
        let id = RequestId { client: cx.setup().me, number: self.operations };
        cx.invoke(id, task);
        cx.send_to_all(id, &task);
        cx.set_timer(cx.setup().timeout);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<TestNode, Self>,
        from: NodeId,
        request: RequestId,
        answer: NodeResponse<u64>,
    ) {
        let f = (cx.setup().nodes as usize - 1) / 3;
        let NodeResponse::Reply(reply) = answer else { return };
        if request.number != self.operations || self.answers.values().any(|nodes| nodes.len() > f) {
            return;
        }
        let agree = self.answers.entry(reply).or_default();
        agree.insert(from);
        if agree.len() == f + 1 {
            cx.cancel_timer();
            cx.complete(Outcome::Ok(reply));
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<TestNode, Self>) {
        self.operations += 1;
        cx.complete(Outcome::Unknown);
    }
}

/// Replies with twice the number in the request, except on node n3, which deliberately gives a wrong answer.
fn doubles(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let Input::Request(id, asked) = input {
        cx.reply(id, if me.me == NodeId(3) { 666 } else { 2 * asked });
    }
}

fn outcomes(up: u32) -> Vec<Outcome<u64>> {
    let mut plan = plan(4, ms(1), 1_000);
    plan.clients.count = 2;
    plan.clients.pace = RequestPacing::Closed { think: ms(10).into() };
    plan.clients.until = at(500);
    plan.clients.timeout = ms(50);
    for machine in up..3 {
        plan = with_permanent(plan, 0, crash(machine));
    }
    let cluster = sim_core::protocol::Cluster::new(vec![doubles as Handler; 4]);
    let mut setup = SimulationSetup::<TestNode, QuorumClient>::new(1, plan, cluster);
    setup.workload = Some(Rc::new(|id, _| u64::from(id.number)));
    let mut run = Simulation::new(setup);
    run.run();
    assert_eq!(run.violation(), None);
    run.history().operations().iter().map(|operation| operation.outcome.clone()).collect()
}

#[test]
fn two_equal_answers_of_four_nodes_are_accepted_and_a_single_wrong_one_is_not() {
    for up in [2, 3] {
        let outcomes = outcomes(up);
        assert!(outcomes.len() > 50, "{}", outcomes.len());
        assert!(outcomes.iter().all(|end| matches!(end, Outcome::Ok(reply) if *reply != 666)));
    }
}

#[test]
fn with_too_few_correct_nodes_no_answer_is_accepted() {
    let outcomes = outcomes(1);
    assert!(
        outcomes.len() > 10 && outcomes.iter().all(|end| *end == Outcome::Unknown),
        "{outcomes:?}"
    );
}
