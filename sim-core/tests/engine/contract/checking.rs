//! Tests how the engine recovers from a panic, and at what point it passes a step to the invariants (rules 12 and 13 in
//! the crate docs).

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::check::Step;
use sim_core::internal::Simulation;
use sim_core::internal::check::builtin;
use sim_core::internal::plan::Plan;
use sim_core::{Context, MachineId, NodeId, Time};

use crate::common::*;

/// The details of a step that was passed to an invariant.
#[derive(Clone, PartialEq, Eq, Debug)]
struct ObservedStep {
    time: Time,
    machine: u32,
    incarnation: u32,
    memory: Option<Vec<u64>>,
    effects: Vec<String>,
}

/// Runs a simulation and returns every step that was passed to the invariants.
fn observed_steps(seed: u64, plan: &Plan, handler: Handler) -> Vec<ObservedStep> {
    let seen = Rc::new(RefCell::new(Vec::new()));
    let notes = Rc::clone(&seen);
    let watch = InvariantFn(move |step: &Step<'_, TestNode>| {
        notes.borrow_mut().push(ObservedStep {
            time: step.time,
            machine: step.machine.0,
            incarnation: step.incarnation,
            memory: step.state.map(|node| node.memory.clone()),
            effects: step.effects.iter().map(|effect| format!("{effect:?}")).collect(),
        });
        Ok(())
    });
    let mut setup = test_setup(seed, plan, handler);
    setup.invariants.push(("watch", Box::new(watch)));
    let _ = simulate(setup);
    seen.take()
}

/// A handler in which node n0 casts a single vote. It records the vote in memory, then persists it, and only then sends
/// it to n1.
fn votes(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Start) && me.me == NodeId(0) && me.found.is_empty() {
        me.memory.push(7);
        cx.reached("voted");
        cx.persist(7);
        cx.broadcast(7);
    }
}

fn slow_disk() -> Plan {
    let mut plan = plan(2, ms(1), 100);
    plan.disk.fsync = ms(50).into();
    plan
}

#[test]
fn rule_13_a_step_is_checked_after_its_barrier_and_not_before() {
    let seen = observed_steps(1, &slow_disk(), votes);
    let of_n0: Vec<_> = seen.iter().filter(|step| step.machine == 0).collect();
    assert_eq!(of_n0.len(), 1, "once");
    assert_eq!(of_n0[0].time, at(50));
    assert_eq!(of_n0[0].memory, Some(vec![7]));
    assert_eq!(of_n0[0].effects, ["reached voted", "write 7", "flush", "-> * 7"]);
}

#[test]
fn rule_13_a_step_that_a_crash_cut_is_checked_without_state_and_by_what_took_place() {
    let seen = observed_steps(1, &with_fault(slow_disk(), 30, 40, crash(0)), votes);
    let first = seen.iter().find(|step| step.machine == 0).unwrap();
    assert_eq!(first.time, at(30));
    assert_eq!(first.memory, None, "the vote in memory never took effect");
    assert_eq!(first.effects, ["reached voted", "write 7"], "the barrier was not over");
    assert_eq!(first.incarnation, 0);
}

/// A handler that chooses a random vote and persists it. A restarted process gets a new stream of random numbers, so if
/// it votes again after a crash, it chooses a different value.
fn draws_a_vote(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Start) && me.me == NodeId(0) && me.found.is_empty() {
        let vote = cx.choose(1 << 40);
        me.memory.push(vote);
        cx.persist(vote);
    }
}

/// Like `draws_a_vote`, but keeps the vote only in memory.
fn forgets_to_save(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Start) && me.me == NodeId(0) {
        let vote = cx.choose(1 << 40);
        me.memory.push(vote);
    }
}

#[test]
fn rule_13_a_vote_whose_barrier_was_not_over_is_not_checked() {
    let violation = |handler| {
        let mut voted = Vec::new();
        let one_vote = InvariantFn(move |step: &Step<'_, TestNode>| {
            voted.extend(step.state.into_iter().flat_map(|node| node.memory.clone()));
            voted.dedup();
            if voted.len() > 1 { Err(format!("voted for {voted:?}")) } else { Ok(()) }
        });
        let mut setup = test_setup(1, &with_fault(slow_disk(), 30, 35, crash(0)), handler);
        setup.invariants.push(("one_vote", Box::new(one_vote)));
        simulate(setup).0.violation().map(|violation| violation.property)
    };
    assert_eq!(violation(draws_a_vote), None, "the first vote was lost with the process");
    assert_eq!(violation(forgets_to_save), Some("one_vote"), "the first vote was complete");
}

#[test]
fn rule_13_wherever_a_crash_falls_only_the_effects_before_it_are_checked() {
    fn handler(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => cx.set_timer(0, ms(10)),
            Input::Timer(_) if me.me == NodeId(0) => {
                me.memory.push(1);
                cx.broadcast(1);
                cx.persist(2);
                cx.broadcast(3);
            }
            _ => {}
        }
    }
    let all = ["-> * 1", "write 2", "flush", "-> * 3"];
    let plan = with_permanent(slow_disk(), 5, crash_mid_step(0));
    let mut lengths = [0; 5];
    for seed in 0..200 {
        let seen = observed_steps(seed, &plan, handler);
        let cut = seen.iter().rfind(|step| step.machine == 0).unwrap();
        assert_eq!(cut.memory, None, "even if all effects took place");
        assert_eq!(cut.effects, all[..cut.effects.len()]);
        // If the crash point comes after the flush in the step's effects, the crash does not happen until the flush has
        // completed.
        let when = if cut.effects.len() < 3 { at(10) } else { at(60) };
        assert_eq!(cut.time, when, "{cut:?}");
        lengths[cut.effects.len()] += 1;
    }
    assert!(lengths.iter().all(|&count| count > 15), "of 200: {lengths:?}");
}

#[test]
fn rule_13_a_violation_names_the_step() {
    let mut setup = test_setup(1, &slow_disk(), votes);
    let never = InvariantFn(|step: &Step<'_, TestNode>| {
        if step.effects.is_empty() { Ok(()) } else { Err("something happened".to_owned()) }
    });
    setup.invariants.push(("calm", Box::new(never)));
    let (run, log) = simulate(setup);
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.machine), ("calm", Some(MachineId(0))));
    assert_eq!((violation.time, violation.message.as_str()), (at(50), "something happened"));
    assert!(log.has("violated calm: something happened"));
    let last = log.events.borrow().last().map(|event| event.0);
    assert_eq!(last, Some(violation.event), "the run ends with it");
}

#[test]
fn rule_12_after_a_caught_panic_the_buffers_are_thrown_away() {
    fn panics(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        cx.broadcast(1);
        cx.persist(2);
        me.memory.push(3);
        assert!(!matches!(input, Input::Message(..)), "a message arrived");
    }
    let fresh = simulate(test_setup(1, &slow_disk(), votes)).0.fingerprint();
    let mut run: TestSimulation = Simulation::new(test_setup(1, &slow_disk(), panics));
    run.run();
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.machine), (builtin::NO_PANIC, Some(MachineId(0))));
    assert_eq!(violation.message, "a handler panicked: a message arrived");
    run.restart(test_setup(1, &slow_disk(), votes));
    run.run();
    assert_eq!(run.violation(), None);
    assert_eq!(run.fingerprint(), fresh);
}
