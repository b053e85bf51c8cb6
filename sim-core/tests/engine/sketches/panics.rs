//! Tests that a panic in a handler ends the run with a violation that identifies the node, and that the simulation can
//! be reused afterwards.

use sim_core::internal::Simulation;
use sim_core::internal::check::builtin;
use sim_core::{Context, MachineId, NodeId};

use crate::common::*;

fn breaks(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => cx.set_timer(1, ms(10)),
        Input::Timer(_) if me.me == NodeId(1) => {
            cx.broadcast(1);
            let nothing: Option<u64> = me.memory.first().copied();
            cx.send(NodeId(0), nothing.expect("it remembers nothing"));
        }
        _ => {}
    }
}

/// n2 sends to a node that does not exist.
fn misses(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Start) && cx.me() == NodeId(2) {
        cx.send(NodeId(3), 1);
    }
}

fn nothing(_: &mut TestNode, _: &mut Context<TestNode>, _: Input) {}

#[test]
fn a_panic_is_a_violation_that_names_the_node_and_the_message() {
    let (run, log) = simulate(test_setup(1, &plan(3, ms(1), 100), breaks));
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.machine), (builtin::NO_PANIC, Some(MachineId(1))));
    assert_eq!(violation.message, "a handler panicked: it remembers nothing");
    assert_eq!(violation.time, at(10));
    assert!(log.has("violated no_panic: a handler panicked: it remembers nothing"));
    assert!(!log.has("s0 <- s1 1"), "nothing of the step took place");
}

#[test]
fn a_message_to_a_node_that_does_not_exist_is_a_violation_of_its_sender() {
    let mut plan = plan(3, ms(1), 100);
    plan.twins = vec![NodeId(0)];
    let (run, _) = simulate(test_setup(1, &plan, misses));
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.machine), (builtin::NO_PANIC, Some(MachineId(2))));
    assert_eq!(
        violation.message,
        "a handler panicked: a message was sent to n3, which does not exist"
    );
}

#[test]
fn after_a_panic_the_simulation_serves_the_next_run() {
    let mut run: TestSimulation = Simulation::new(test_setup(1, &plan(3, ms(1), 100), breaks));
    for _ in 0..3 {
        run.run();
        assert_eq!(run.violation().map(|violation| violation.property), Some(builtin::NO_PANIC));
        run.restart(test_setup(2, &plan(5, ms(1), 100), nothing));
        run.run();
        assert_eq!(run.violation(), None);
        assert_eq!(run.counters().events, 5);
        run.restart(test_setup(1, &plan(3, ms(1), 100), breaks));
    }
}
