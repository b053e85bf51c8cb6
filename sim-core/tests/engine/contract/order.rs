//! Tests the order in which events are processed (rule 7 in the crate docs).

use sim_core::{Context, MachineId, NodeId};

use crate::common::*;

/// Makes nodes n1 and n2 each send three messages to n0, all at the same simulated time.
fn all_at_once(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.me != NodeId(0) => {
            (1..=3).for_each(|number| cx.send(NodeId(0), u64::from(me.me.0) * 10 + number));
        }
        Input::Message(_, number) => me.memory.push(number),
        _ => {}
    }
}

fn order(seed: u64, seeded: bool) -> Vec<u64> {
    let mut plan = plan(3, ms(1), 10);
    plan.seeded_ties = seeded;
    let (run, _) = simulate(test_setup(seed, &plan, all_at_once));
    run.process(MachineId(0)).unwrap().memory.clone()
}

#[test]
fn rule_7_equal_instants_are_first_come_first_served() {
    for seed in 0..5 {
        assert_eq!(order(seed, false), [11, 12, 13, 21, 22, 23]);
    }
}

#[test]
fn rule_7_or_equal_instants_have_an_order_drawn_from_the_seed() {
    let orders: Vec<_> = (0..20).map(|seed| order(seed, true)).collect();
    assert_eq!(
        orders,
        (0..20).map(|seed| order(seed, true)).collect::<Vec<_>>(),
        "the order repeats"
    );
    let different: std::collections::BTreeSet<_> = orders.iter().cloned().collect();
    assert!(different.len() > 15, "of 720 orders: {different:?}");
    for mut order in orders {
        order.sort_unstable();
        assert_eq!(order, [11, 12, 13, 21, 22, 23], "nothing is lost or happens twice");
    }
}

#[test]
fn rule_7_earlier_times_come_first_whatever_was_planned_first() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            (1..=50u8).rev().for_each(|timer| cx.set_timer(timer, us(u64::from(timer) * 37 % 53)));
        }
    }
    let log = log_of(1, &plan(3, ms(1), 10), handler);
    let times: Vec<_> = log.lines().into_iter().map(|(time, _)| time).collect();
    assert!(times.is_sorted());
    assert_eq!(log.starting("s2 timer").len(), 50);
}

#[test]
fn rule_7_at_one_instant_faults_come_before_events_planned_later() {
    // The messages would arrive at 1 ms, the instant at which their receiver crashes.
    let plan = with_permanent(plan(3, ms(1), 10), 1, crash(0));
    let (run, log) = simulate(test_setup(1, &plan, all_at_once));
    assert_eq!(run.counters().to_the_down, 6);
    assert!(log.starting("s0 <- ").is_empty());
}

#[test]
fn rule_7_the_seed_may_order_timers_and_connections_after_a_pause() {
    fn handler(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => (1..=3).for_each(|timer| cx.set_timer(timer, ms(1 + u64::from(timer)))),
            Input::Timer(timer) => me.memory.push(timer.into()),
            _ => {}
        }
        all_at_once(me, cx, input);
    }
    let pause = sim_core::internal::fault::FaultKind::Pause { machines: vec![MachineId(0)] };
    let plan = with_fault(plan(3, ms(5), 10), 1, 8, pause);
    let order = |seed, seeded| {
        let mut setup = test_setup(seed, &plan, handler);
        setup.plan.seeded_resume = seeded;
        let mut run = sim_core::internal::Simulation::new(setup);
        run.run();
        run.process(MachineId(0)).unwrap().memory.clone()
    };
    let sources = [[1, 2, 3], [11, 12, 13], [21, 22, 23]];
    assert!((0..5).all(|seed| order(seed, false) == sources.concat()));
    let orders: std::collections::BTreeSet<_> = (0..60).map(|seed| order(seed, true)).collect();
    assert_eq!(orders.len(), 6, "every order of three sources: {orders:?}");
    for order in orders {
        let mut groups: Vec<_> = order.chunks(3).collect();
        groups.sort_unstable();
        assert_eq!(groups, sources, "each source stays in order");
    }
}
