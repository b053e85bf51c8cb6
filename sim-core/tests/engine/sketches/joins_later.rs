//! Tests a node that joins late. It is configured as a member from the beginning, but starts later, and then asks the
//! other nodes for the messages that it missed.

use sim_core::internal::ProcessStatus;
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::{Context, MachineId, NodeId};

use crate::common::*;

/// n0 broadcasts a sequence of numbers. On startup, each node broadcasts 0 to request the numbers that it has missed.
fn gossips(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => {
            cx.broadcast(0);
            cx.set_timer(1, ms(10));
        }
        Input::Timer(_) if me.me == NodeId(0) && me.memory.len() < 3 => {
            me.memory.push(me.memory.len() as u64 + 1);
            cx.broadcast(me.memory.len() as u64);
            cx.set_timer(1, ms(10));
        }
        Input::Message(newcomer, 0) => {
            me.memory.iter().for_each(|&number| cx.send(newcomer, number))
        }
        Input::Message(_, number) if !me.memory.contains(&number) => me.memory.push(number),
        _ => {}
    }
}

#[test]
fn a_node_that_joins_later_is_down_before_and_then_catches_up() {
    let start = FaultKind::Start { machines: vec![MachineId(2)] };
    let mut plan = with_permanent(plan(3, ms(1), 100), 50, start);
    plan.late = vec![NodeId(2)];
    let (run, log) = simulate(test_setup(1, &plan, gossips));
    assert_eq!(log.when("s2! starts"), [50_000], "for the first time, so nothing is restored");
    assert_eq!(run.counters().to_the_down, 2 + 3, "two requests and three numbers");
    let mut known = run.process(MachineId(2)).unwrap().memory.clone();
    known.sort_unstable();
    assert_eq!(known, [1, 2, 3]);
}

#[test]
fn a_node_that_never_joins_is_absent_and_no_crash_starts_it() {
    let mut plan = with_fault(plan(3, ms(1), 100), 10, 20, crash(2));
    plan = with_fault(plan, 30, 40, disk_fault(2, DiskFault::Fails));
    plan.late = vec![NodeId(2)];
    let (run, _) = simulate(test_setup(1, &plan, gossips));
    assert_eq!(run.status(MachineId(2)), ProcessStatus::Absent);
}
