//! Tests for open-loop requests that arrive while their client is busy.

use std::rc::Rc;

use crate::common::*;
use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse, SingleReplyClient};
use sim_core::history::Outcome;
use sim_core::internal::check::builtin;
use sim_core::internal::plan::{Plan, RequestPacing};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::{Context, NodeId, RequestId, Time};

/// A handler that replies to a request for `n` with `n + 1`.
fn answers(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let Input::Request(id, asked) = input {
        cx.reply(id, asked + 1);
    }
}

/// A client that runs one operation at a time, as a transactional client does. New requests queue while it is busy,
/// instead of being handed to an extra client.
struct SequentialClient;

impl Client<TestNode> for SequentialClient {
    type Task = u64;
    type Request = u64;
    type Reply = u64;

    fn new(_: &ClientSetup) -> Self {
        Self
    }

    fn next(&mut self, cx: &mut ClientContext<TestNode, Self>, task: u64) {
        let id = RequestId { client: cx.setup().me, number: u32::try_from(task).unwrap() };
        cx.invoke(id, task);
        cx.send(NodeId(0), id, task);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<TestNode, Self>,
        _: NodeId,
        _: RequestId,
        answer: NodeResponse<u64>,
    ) {
        let NodeResponse::Reply(told) = answer else { panic!("no node redirects") };
        cx.complete(Outcome::Ok(told));
    }

    fn on_timer(&mut self, _: &mut ClientContext<TestNode, Self>) {}
}

/// Sets up one node and one client, with a latency of 50 ms between them. The client gets a new request every 10 ms on
/// average.
fn busy<C: Client<TestNode, Task = u64>>() -> SimulationSetup<TestNode, C> {
    let mut far: Plan = plan(1, ms(50), 10_000);
    far.clients.count = 1;
    far.clients.pace = RequestPacing::Open { every: ms(10) };
    far.clients.timeout = ms(5_000);
    far.clients.retry = ms(5_000);
    let like = test_setup(1, &far, answers);
    let mut setup = SimulationSetup::new(1, like.plan, like.cluster);
    setup.workload = Some(Rc::new(|id, _| u64::from(id.number)));
    setup
}

fn ran<C: Client<TestNode>>(setup: SimulationSetup<TestNode, C>) -> Simulation<TestNode, C> {
    let mut run = Simulation::new(setup);
    run.run();
    run
}

fn arrivals<C: Client<TestNode>>(run: &Simulation<TestNode, C>) -> Vec<Time> {
    (0..run.history().operations().len()).map(|operation| run.arrived(operation)).collect()
}

#[test]
fn an_extra_client_sends_the_request_as_soon_as_it_arrives() {
    let run = ran(busy::<SingleReplyClient<TestNode>>());
    let operations = run.history().operations();
    // Expect 10 s / 10 ms = 1,000 requests, with a standard deviation of 32. Allow five standard deviations.
    assert!((842..1_158).contains(&operations.len()), "{} requests", operations.len());
    let took = operations.iter().filter_map(|one| Some(one.ended?.time.since(one.invoked.time)));
    assert!(took.into_iter().all(|took| took == ms(100)), "each takes a round trip");
    let clients = operations.iter().map(|one| one.id.client.0).max().unwrap();
    assert!((10..40).contains(&clients), "{clients} at once: ten on average, and used again");
    let invoked: Vec<Time> = operations.iter().map(|one| one.invoked.time).collect();
    assert_eq!((arrivals(&run), run.waiting().count()), (invoked, 0));
}

#[test]
fn a_request_that_waits_for_its_client_counts_from_its_arrival() {
    let mut setup = busy::<SequentialClient>();
    setup.plan.reply_within = Some(ms(1_000));
    let run = ran(setup);
    let violation = run.violation().expect("one request in 100 ms is answered, and ten arrive");
    assert_eq!(violation.property, builtin::REPLY);
    assert!(violation.message.contains("was answered only after 10"), "{violation:?}");

    let run = ran(busy::<SequentialClient>());
    let operations = run.history().operations();
    assert!((98..=100).contains(&operations.len()), "one after another");
    assert!(arrivals(&run).is_sorted());
    let last = operations.len() - 1;
    assert!(operations[last].invoked.time.since(run.arrived(last)) > ms(8_000), "the queue grows");
    let reached = run.counters().reached.iter().find(|(point, _)| *point == builtin::CLIENT_BUSY);
    let waited = reached.expect("requests waited").1;
    assert!(waited as usize >= run.waiting().count() && run.waiting().count() > 700, "{waited}");
}

#[test]
fn a_recorded_run_begins_each_request_when_its_client_is_free() {
    let mut setup = busy::<SingleReplyClient<TestNode>>();
    setup.plan.begins_when_free = true;
    let mut run = Simulation::new(setup);
    run.run();
    let operations = run.history().operations();
    assert!((98..=100).contains(&operations.len()), "one after another");
    let invoked: Vec<Time> = operations.iter().map(|one| one.invoked.time).collect();
    assert_eq!((arrivals(&run), run.waiting().count()), (invoked, 0), "and counts from then");
}
