//! Tests two ways to make a node send conflicting messages (equivocate). The first is a stateful adversary that sends
//! conflicting votes and delays messages. The second is to run twins, which are two correct processes with the same
//! node ID (Bano et al. 2021).

use sim_core::internal::Simulation;
use sim_core::internal::adversary::Adversary;
use sim_core::protocol::{Destination, Effect};
use sim_core::{Context, MachineId, NodeId};

use crate::common::*;

/// Each node broadcasts one random vote at startup. It then broadcasts the number 0 every 10 ms as a heartbeat.
fn votes(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => {
            let vote = 1 + cx.choose(1_000);
            cx.broadcast(vote);
            cx.set_timer(1, ms(10));
        }
        Input::Timer(_) => {
            cx.broadcast(0);
            cx.set_timer(1, ms(10));
        }
        Input::Message(from, vote) if vote > 0 => me.memory.extend([u64::from(from.0), vote]),
        _ => {}
    }
}

/// Sends a different vote to each node, and holds back the last vote until the second heartbeat.
#[derive(Default)]
struct Equivocator {
    held: Option<Effect<TestNode>>,
    beats: u32,
}

impl Adversary<TestNode> for Equivocator {
    fn rewrite(&mut self, cx: &mut Context<TestNode>) {
        let mut rewritten = Vec::new();
        for effect in cx.take_effects() {
            match effect {
                Effect::Send { to: Destination::Others, message: 1.. } => {
                    for peer in cx.peers() {
                        let forged = 10_000 + u64::from(peer.0);
                        rewritten
                            .push(Effect::Send { to: Destination::One(peer), message: forged });
                    }
                    self.held = rewritten.pop();
                }
                Effect::Send { message: 0, .. } => {
                    self.beats += 1;
                    let held = if self.beats == 2 { self.held.take() } else { None };
                    rewritten.extend([Some(effect), held].into_iter().flatten());
                }
                honest => rewritten.push(honest),
            }
        }
        *cx.effects_mut() = rewritten;
    }
}

#[test]
fn a_byzantine_node_sends_another_vote_to_each_node_and_delays_the_last() {
    let mut run: TestSimulation = Simulation::new(test_setup(1, &plan(4, ms(1), 100), votes));
    let log = EventLog::default();
    run.follow(Box::new(log.clone()));
    run.corrupt(MachineId(1), Box::new(Equivocator::default()));
    run.run();
    assert_eq!(log.when("s0 <- s1 10000"), [1_000]);
    assert_eq!(log.when("s2 <- s1 10002"), [1_000]);
    assert_eq!(log.when("s3 <- s1 10003"), [21_000], "delayed until the second heartbeat");
    let honest = log_of(1, &plan(4, ms(1), 100), votes);
    for machine in [0, 2, 3] {
        let sends = format!("s{machine}: -> *");
        assert_eq!(
            log.starting(&sends),
            honest.starting(&sends),
            "the correct nodes draw the same votes"
        );
    }
}

#[test]
fn the_next_run_has_no_byzantine_node() {
    let mut run: TestSimulation = Simulation::new(test_setup(1, &plan(4, ms(1), 100), votes));
    run.corrupt(MachineId(1), Box::new(Equivocator::default()));
    run.run();
    let byzantine = run.fingerprint();
    run.restart(test_setup(1, &plan(4, ms(1), 100), votes));
    run.run();
    assert_ne!(run.fingerprint(), byzantine);
    assert_eq!(
        run.fingerprint(),
        simulate(test_setup(1, &plan(4, ms(1), 100), votes)).0.fingerprint()
    );
}

#[test]
fn twins_are_two_processes_of_one_name_that_both_receive_and_both_send() {
    let mut plan = plan(3, ms(1), 15);
    plan.twins = vec![NodeId(1)];
    let (run, log) = simulate(test_setup(1, &plan, votes));
    let (one, other) = (run.process(MachineId(1)).unwrap(), run.process(MachineId(3)).unwrap());
    assert_eq!((one.me, other.me), (NodeId(1), NodeId(1)));
    assert_eq!(one.memory, other.memory, "both receive the messages to n1");
    assert_eq!(one.memory.len(), 4, "from n0 and n2, and not from each other: {one:?}");
    let received = &run.process(MachineId(0)).unwrap().memory;
    let of_n1: Vec<_> =
        received.chunks(2).filter(|pair| pair[0] == 1).map(|pair| pair[1]).collect();
    assert_eq!(of_n1.len(), 2, "two votes under one name: {received:?}");
    assert_ne!(of_n1[0], of_n1[1], "each machine has its own draws");
    assert_eq!(log.starting("s0 <- s3").len(), 2, "a vote and a heartbeat");
}

#[test]
fn a_partition_may_run_between_twins() {
    let apart = sim_core::internal::fault::FaultKind::Partition {
        groups: vec![machines(&[0, 1]), machines(&[2, 3])],
    };
    let mut plan = with_permanent(plan(3, ms(1), 15), 0, apart);
    plan.twins = vec![NodeId(1)];
    let log = log_of(1, &plan, votes);
    assert_eq!(log.starting("s0 <- s1").len(), 2);
    assert_eq!(log.starting("s0 <- s3").len(), 0);
    assert_eq!(log.starting("s2 <- s3").len(), 2);
    assert_eq!(log.starting("s2 <- s1").len(), 0);
}
