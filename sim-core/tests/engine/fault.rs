//! Tests for crashes, pauses, upgrades, departures, late starts and runaway detection.

use crate::common::*;
use sim_core::internal::ProcessStatus;
use sim_core::internal::check::builtin;
use sim_core::internal::fault::{DiskFault, FaultCategory, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::{Context, MachineId, NodeId};

/// Broadcasts a heartbeat every ten milliseconds, and counts them in memory.
fn heartbeats(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Timer(_)) {
        me.memory.push(0);
        cx.broadcast(me.memory.len() as u64);
    }
    if let Input::Start | Input::Timer(_) = input {
        cx.set_timer(1, ms(10));
    }
}

fn two(until: u64) -> Plan {
    plan(2, ms(1), until)
}

fn at_machine(machine: u32, kind: fn(Vec<MachineId>) -> FaultKind) -> FaultKind {
    kind(vec![MachineId(machine)])
}

fn pause(machines: Vec<MachineId>) -> FaultKind {
    FaultKind::Pause { machines }
}

fn resume(machines: Vec<MachineId>) -> FaultKind {
    FaultKind::Resume { machines }
}

fn restart(machines: Vec<MachineId>) -> FaultKind {
    FaultKind::Restart { machines }
}

fn leave(machines: Vec<MachineId>) -> FaultKind {
    FaultKind::Leave { machines }
}

fn start(machines: Vec<MachineId>) -> FaultKind {
    FaultKind::Start { machines }
}

#[test]
fn a_crashed_process_sends_and_receives_nothing_until_it_restarts() {
    let (run, log) = simulate(test_setup(1, &with_fault(two(100), 35, 55, crash(0)), heartbeats));
    assert_eq!(log.timed("s1 <- s0").len(), 3 + 4, "until 30 ms, and from 65 ms on");
    assert_eq!(log.when("s1 <- s0 1"), [11_000, 66_000], "after the restart it counts from one");
    assert_eq!(run.counters().to_the_down, 2, "the messages of 41 and 51 ms");
    assert_eq!(run.counters().faults[FaultCategory::Crash as usize], 1);
}

#[test]
fn the_end_of_one_outage_does_not_end_another() {
    let disk = disk_fault(0, DiskFault::Fails);
    let plan = with_fault(two(100), 35, 75, crash(0));
    let plan = with_fault(with_fault(plan, 40, 50, crash(0)), 45, 60, disk);
    let (run, log) = simulate(test_setup(1, &plan, heartbeats));
    assert_eq!(log.when("s0! restarts"), [75_000]);
    assert_eq!(
        run.counters().faults[FaultCategory::Crash as usize],
        1,
        "the process was already down"
    );
}

#[test]
fn overlapping_crashes_end_with_the_last_one() {
    let plan = with_fault(with_fault(two(100), 35, 55, crash(0)), 45, 75, crash(0));
    let (_, log) = simulate(test_setup(1, &plan, heartbeats));
    assert_eq!(log.when("s0! restarts"), [75_000]);
}

#[test]
fn overlapping_pauses_end_with_the_last_one() {
    let plan = with_fault(two(100), 25, 55, at_machine(0, pause));
    let (_, log) =
        simulate(test_setup(1, &with_fault(plan, 45, 75, at_machine(0, pause)), heartbeats));
    assert_eq!(log.when("s1 <- s0 3"), [76_000], "the beat that was due at 30 ms");
}

#[test]
fn a_crash_without_an_end_lasts_until_a_restart() {
    let plan = with_permanent(with_permanent(two(100), 35, crash(0)), 71, at_machine(0, restart));
    let (run, log) = simulate(test_setup(1, &plan, heartbeats));
    assert_eq!(log.when("s0! restarts"), [71_000]);
    assert_eq!(run.status(MachineId(0)), ProcessStatus::Up);
    assert_eq!(run.counters().faults[FaultCategory::Restart as usize], 1);
}

#[test]
fn restarting_a_running_process_changes_nothing() {
    let calm = log_of(1, &two(100), heartbeats);
    for fault in [at_machine(0, restart), at_machine(0, start), at_machine(0, resume)] {
        let (run, log) = simulate(test_setup(1, &with_permanent(two(100), 35, fault), heartbeats));
        assert_eq!(log.starting("s1 <- s0"), calm.starting("s1 <- s0"));
        assert_eq!(run.counters().faults.iter().sum::<u64>(), 0, "it did not count");
    }
}

#[test]
fn the_end_of_a_crash_does_not_restart_a_running_process() {
    let plan = with_permanent(with_fault(two(100), 35, 75, crash(0)), 45, at_machine(0, restart));
    let log = log_of(1, &plan, heartbeats);
    assert_eq!(log.when("s0! restarts"), [45_000]);
}

#[test]
fn faults_at_time_zero_take_effect() {
    let (_, crashed) = simulate(test_setup(1, &with_fault(two(100), 0, 55, crash(0)), heartbeats));
    assert_eq!(crashed.when("s1 <- s0 1"), [66_000]);
    let (_, paused) =
        simulate(test_setup(1, &with_fault(two(100), 0, 55, at_machine(0, pause)), heartbeats));
    assert_eq!(paused.when("s1 <- s0 1"), [56_000]);
}

#[test]
fn a_paused_process_does_nothing_and_its_inputs_wait_in_order() {
    let (run, log) =
        simulate(test_setup(1, &with_fault(two(100), 15, 45, at_machine(0, pause)), heartbeats));
    assert_eq!(log.when("s0 timer 1"), [10_000, 45_000, 55_000, 65_000, 75_000, 85_000, 95_000]);
    let waited: Vec<_> =
        log.timed("s0 <- s1").into_iter().filter(|beat| beat.0 == at(45).as_nanos()).collect();
    let order: Vec<String> = waited.into_iter().map(|beat| beat.1).collect();
    assert_eq!(order, ["s0 <- s1 2", "s0 <- s1 3", "s0 <- s1 4"]);
    let after = log.starting("s0 ");
    let timer = after.iter().skip_while(|line| *line != "s0 <- s1 1").nth(1);
    assert_eq!(
        timer.map(String::as_str),
        Some("s0 timer 1"),
        "its timer fired before they arrived"
    );
    assert_eq!(run.counters().to_the_down, 0);
}

#[test]
fn a_pause_without_an_end_lasts_until_it_is_resumed() {
    let plan = with_permanent(
        with_permanent(two(100), 15, at_machine(0, pause)),
        45,
        at_machine(0, resume),
    );
    assert_eq!(log_of(1, &plan, heartbeats).when("s0 timer 1")[1], 45_000);
    let forever = with_permanent(two(100), 15, at_machine(0, pause));
    let (run, log) = simulate(test_setup(1, &forever, heartbeats));
    assert_eq!(
        (log.when("s0 timer 1").len(), run.status(MachineId(0))),
        (1, ProcessStatus::Paused)
    );
}

#[test]
fn a_crash_during_a_pause_drops_the_waiting_inputs_and_ends_the_pause() {
    let plan = with_fault(two(100), 15, 60, at_machine(0, pause));
    let (_, log) = simulate(test_setup(1, &with_fault(plan, 35, 75, crash(0)), heartbeats));
    assert_eq!(log.when("s0! crashes"), [35_000]);
    assert_eq!(log.when("s0! restarts"), [75_000]);
    let heard: Vec<u64> = log.timed("s0 <- s1").iter().map(|beat| beat.0 / 1_000_000).collect();
    assert_eq!(heard, [11, 81, 91], "the waiting messages are lost");
}

#[test]
fn the_end_of_a_pause_cut_short_by_a_crash_does_not_end_a_later_pause() {
    let plan = with_fault(with_fault(two(100), 15, 60, at_machine(0, pause)), 20, 30, crash(0));
    let log = log_of(1, &with_fault(plan, 45, 85, at_machine(0, pause)), heartbeats);
    assert_eq!(log.when("s0 timer 1"), [10_000, 40_000, 85_000, 95_000]);
}

#[test]
fn a_node_that_left_never_returns() {
    let plan = with_permanent(two(100), 35, at_machine(0, leave));
    let plan =
        with_permanent(with_permanent(plan, 50, at_machine(0, restart)), 60, at_machine(0, start));
    let (run, log) = simulate(test_setup(1, &with_fault(plan, 70, 80, crash(0)), heartbeats));
    assert_eq!(run.status(MachineId(0)), ProcessStatus::Left);
    assert_eq!(log.timed("s1 <- s0").len(), 3);
    assert!(!log.has("s0! restarts"));
}

#[test]
fn a_crashed_node_can_leave_too() {
    let plan = with_permanent(with_fault(two(100), 35, 80, crash(0)), 50, at_machine(0, leave));
    let (run, log) = simulate(test_setup(1, &plan, heartbeats));
    assert_eq!(run.status(MachineId(0)), ProcessStatus::Left);
    assert!(!log.has("s0! restarts"), "the end of the crash has no effect");
}

/// Like `heartbeats`, but adds 100 to the number that is sent in each heartbeat.
fn upgraded_heartbeats(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Timer(_)) {
        me.memory.push(0);
        cx.broadcast(100 + me.memory.len() as u64);
    }
    if let Input::Start | Input::Timer(_) = input {
        cx.set_timer(1, ms(10));
    }
}

/// Simulates two nodes that start with the `heartbeats` handler and can be upgraded to `upgraded_heartbeats`.
fn upgraded(plan: &Plan) -> (TestSimulation, EventLog) {
    let mut setup = test_setup(1, plan, heartbeats);
    setup.upgrades = vec![upgraded_heartbeats];
    simulate(setup)
}

fn upgrade() -> FaultKind {
    FaultKind::Upgrade { machines: vec![MachineId(0)], configs: [(NodeId(0), 0)].into() }
}

#[test]
fn an_upgraded_node_restarts_with_the_new_version_and_keeps_it() {
    let plan = with_fault(with_fault(two(100), 35, 45, upgrade()), 61, 65, crash(0));
    let (run, log) = upgraded(&plan);
    assert_eq!(log.when("s0! crashes"), [35_000, 61_000]);
    assert_eq!(log.when("s0! restarts"), [45_000, 65_000]);
    assert_eq!(log.when("s1 <- s0 101"), [56_000, 76_000], "after the crash too");
    assert_eq!(log.when("s1 <- s0 1"), [11_000], "the old version, before the upgrade");
    assert!(!log.has("s0 <- s1 101"), "the other node keeps the old version");
    assert_eq!(run.counters().faults[FaultCategory::Upgrade as usize], 1);
    assert_eq!(
        run.counters().faults[FaultCategory::Crash as usize],
        1,
        "an upgrade does not count as a crash"
    );
}

#[test]
fn an_upgrade_without_an_end_is_over_at_once() {
    let (_, log) = upgraded(&with_permanent(two(100), 35, upgrade()));
    assert_eq!(log.when("s0! restarts"), [35_000]);
    assert_eq!(log.when("s1 <- s0 101"), [46_000]);
}

#[test]
fn an_upgrade_of_a_crashed_node_takes_effect_at_its_restart() {
    let plan = with_fault(two(100), 15, 45, crash(0));
    let (_, log) = upgraded(&with_permanent(plan, 25, upgrade()));
    assert_eq!(log.when("s0! restarts"), [45_000]);
    assert_eq!(log.when("s1 <- s0 101"), [56_000]);
}

#[test]
fn the_next_run_starts_with_the_old_version_again() {
    let plan = with_permanent(two(100), 35, upgrade());
    let setup = || {
        let mut setup = test_setup(1, &plan, heartbeats);
        setup.upgrades = vec![upgraded_heartbeats];
        setup
    };
    let (mut simulation, _) = simulate(setup());
    let first = simulation.fingerprint();
    simulation.restart(setup());
    simulation.run();
    assert_eq!(simulation.fingerprint(), first);
}

#[test]
fn a_mid_step_crash_waits_for_a_step_with_effects() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start if cx.me() == NodeId(0) => cx.set_timer(1, ms(40)),
            Input::Start => {
                (1..=9).for_each(|timer| cx.set_timer(timer, ms(u64::from(timer) * 10)))
            }
            Input::Timer(_) => cx.broadcast(1),
            _ => {}
        }
    }
    // n0 receives a message every 10 ms, but those steps produce no effects. The first step that the crash can
    // interrupt is at 40 ms, when n0's timer fires.
    let (run, log) =
        simulate(test_setup(1, &with_permanent(two(100), 15, crash_mid_step(0)), handler));
    assert_eq!(log.timed("s0! crashes after").len(), 1);
    assert_eq!(log.timed("s0! crashes after")[0].0, at(40).as_nanos());
    assert_eq!(run.counters().cut_steps, 1);
}

#[test]
fn a_mid_step_crash_without_such_a_step_happens_at_the_end_of_the_fault() {
    fn idle(_: &mut TestNode, _: &mut Context<TestNode>, _: Input) {}
    let (run, log) =
        simulate(test_setup(1, &with_fault(two(100), 15, 60, crash_mid_step(0)), idle));
    assert_eq!(log.when("s0! crashes"), [60_000]);
    assert_eq!(log.when("s0! restarts"), [60_000]);
    assert_eq!((run.counters().cut_steps, run.status(MachineId(0))), (0, ProcessStatus::Up));
}

#[test]
fn a_fault_of_several_machines_affects_all_of_them() {
    let both = FaultKind::Crash { machines: vec![MachineId(0), MachineId(1)], mid_step: false };
    let (run, log) = simulate(test_setup(1, &with_fault(two(100), 35, 55, both), heartbeats));
    assert_eq!(log.when("s1! restarts"), log.when("s0! restarts"));
    assert_eq!(run.counters().faults[FaultCategory::Crash as usize], 2);
}

#[test]
fn more_events_at_one_instant_than_allowed_are_a_runaway() {
    fn forever(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => cx.set_timer(1, ms(5)),
            Input::Timer(_) => cx.set_timer(1, ms(0)),
            _ => {}
        }
    }
    let mut plan = two(100);
    plan.limits.events_at_one_instant = 1_000;
    let (run, _) = simulate(test_setup(1, &plan, forever));
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.time), (builtin::NO_RUNAWAY, at(5)));
    let remedy = "if this is expected, raise limits.events_at_one_instant";
    let (cause, limit) = violation.message.split_once('\n').unwrap();
    assert!(cause.contains("keeps setting its timer `1` again for the same instant"), "{cause}");
    assert_eq!(limit, format!("more than 1000 events at one instant; {remedy}"));
    assert_eq!(run.counters().events, 2 + 1_001);
}

#[test]
fn more_events_than_a_run_may_have_are_a_runaway() {
    let mut plan = two(10_000);
    plan.limits.events = 500;
    let (run, _) = simulate(test_setup(1, &plan, heartbeats));
    let violation = run.violation().unwrap();
    assert_eq!(violation.property, builtin::NO_RUNAWAY);
    let remedy = "if this is expected, raise limits.events";
    assert_eq!(violation.message, format!("more than 500 events in one run; {remedy}"));
    plan.limits.events = 5_000;
    assert_eq!(simulate(test_setup(1, &plan, heartbeats)).0.violation(), None, "within the limit");
}
