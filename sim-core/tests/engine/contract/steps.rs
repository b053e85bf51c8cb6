//! Tests the semantics of steps, effects, flushes, crashes and timers (rules 1 to 5 in the crate docs).

use std::cell::Cell;
use std::collections::BTreeSet;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::ProcessStatus;
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::protocol::{RecoveredEntry, SyncOutcome, Tag};
use sim_core::{Context, MachineId, NodeId, Time};

use crate::common::*;

const N0: NodeId = NodeId(0);
const N1: NodeId = NodeId(1);

thread_local! {
    static INSIDE: Cell<bool> = const { Cell::new(false) };
}

#[test]
fn rule_1_a_handler_runs_alone_and_to_completion() {
    fn handler(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        assert!(!INSIDE.replace(true), "a handler was called from within another");
        match input {
            Input::Start if me.me == N0 => (1..=3).for_each(|number| cx.send(N1, number)),
            Input::Message(from, number) if number < 30 => {
                cx.send(from, number + 3);
                cx.send(me.me, 100);
            }
            _ => {}
        }
        INSIDE.set(false);
    }
    // With zero latency everything happens at the same time, but the steps must still not overlap.
    let log = log_of(1, &plan(2, ms(0), 10), handler);
    assert_eq!(log.when("s0! stepped").last(), Some(&0), "no time passed");
    let mut open = false;
    for (_, line) in log.lines() {
        let input = [" <- ", " timer ", "! starts"].iter().any(|mark| line.contains(mark));
        assert!(!(open && input), "{line} came before the last step was complete: {log:?}");
        open = (open || input) && !line.ends_with("stepped");
    }
    assert!(!open);
    assert!(log.starting("s1 <- s0").len() > 10, "{log:?}");
}

#[test]
fn rule_2_effects_take_place_in_the_order_recorded() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.send(N0, 1);
            cx.write(2);
            cx.set_timer(3, ms(3));
            cx.flush();
            cx.broadcast(4);
            cx.cancel_timer(3);
            cx.reached("five");
            cx.sync(Tag(6));
            cx.checkpoint(vec![7]);
            cx.persist(8);
            cx.multicast([N0].into_iter().collect(), 9);
        }
    }
    let mut slow = plan(1, ms(1), 100);
    slow.disk.fsync = ms(5).into();
    let log = log_of(1, &slow, handler);
    let expected = [
        "s0: -> n0 1",
        "s0: write 2",
        "s0: timer 3 in 3ms",
        "s0: flush",
        "s0: -> * 4",
        "s0: cancel 3",
        "s0: reached five",
        "s0: sync 6",
        "s0: checkpoint [7]",
        "s0: write 8",
        "s0: flush",
        "s0: -> {n0} 9",
    ];
    assert_eq!(log.starting("s0: "), expected);
}

#[test]
fn rule_2_a_crash_may_fall_between_any_two_effects() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => cx.set_timer(0, ms(10)),
            Input::Timer(_) if cx.me() == N0 => (1..=4).for_each(|number| cx.send(N1, number)),
            _ => {}
        }
    }
    let plan = with_permanent(plan(2, ms(1), 100), 5, crash_mid_step(0));
    let mut seen = [0; 5];
    for seed in 0..500 {
        let (run, log) = simulate(test_setup(seed, &plan, handler));
        let arrived = log.starting("s1 <- s0");
        let prefix: Vec<_> =
            (1..=arrived.len()).map(|number| format!("s1 <- s0 {number}")).collect();
        assert_eq!(arrived, prefix, "seed {seed}");
        assert_eq!(run.status(MachineId(0)), ProcessStatus::Down);
        assert_eq!(run.counters().cut_steps, 1);
        assert!(log.has(&format!("s0! crashes after {} of 4", arrived.len())), "{log:?}");
        seen[arrived.len()] += 1;
    }
    // Each of the five crash points is expected to occur 100 times, with a standard deviation of 9. Allow five standard
    // deviations either way.
    assert!(seen.iter().all(|count| (55..=145).contains(count)), "of 500 seeds: {seen:?}");
}

/// Makes n0 send a message, write a record, wait until the record is durable, and then send a second message.
fn persists(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if cx.me() == N0 => {
            cx.send(N1, 1);
            cx.persist(7);
            cx.send(N1, 2);
            cx.set_timer(0, ms(10));
        }
        Input::Start => (1..=3).for_each(|timer| cx.set_timer(timer, ms(timer.into()))),
        Input::Timer(timer) if cx.me() == N1 => cx.send(N0, timer.into()),
        _ => {}
    }
}

fn slow_disk() -> Plan {
    let mut plan = plan(2, ms(1), 100);
    plan.disk.fsync = ms(50).into();
    plan
}

#[test]
fn rule_3_effects_after_a_barrier_happen_when_the_record_is_durable() {
    let log = log_of(1, &slow_disk(), persists);
    assert_eq!(log.when("s1 <- s0 1"), [1_000], "before the barrier: at once");
    assert_eq!(log.when("s0! durable"), [50_000]);
    assert_eq!(log.when("s1 <- s0 2"), [51_000], "behind it: when the record is durable");
}

#[test]
fn rule_3_meanwhile_the_node_is_busy_and_its_inputs_wait() {
    let log = log_of(1, &slow_disk(), persists);
    let handled: Vec<_> = (1..=3).map(|number| log.when(&format!("s0 <- s1 {number}"))).collect();
    assert_eq!(handled, [[50_000]; 3], "they arrived at 2, 3 and 4 ms");
    let order = ["s0 <- s1 1", "s0 <- s1 2", "s0 <- s1 3"];
    assert_eq!(log.starting("s0 <-"), order, "and are handled in the order in which they arrived");
    let stepped = log.when("s0! stepped");
    assert_eq!(stepped[0], 50_000, "the step that waited is complete before they are");
}

#[test]
fn rule_3_a_timer_counts_from_when_its_effect_takes_place() {
    let log = log_of(1, &slow_disk(), persists);
    assert_eq!(log.when("s0 timer 0"), [60_000]);
}

#[test]
fn rule_3_if_the_disk_fails_at_a_barrier_the_process_crashes() {
    for fsync in [0, 50] {
        let mut plan = slow_disk();
        plan.disk.fsync = ms(fsync).into();
        let broken = disk_fault(0, DiskFault::Fails);
        let plan = with_fault(plan, 0, 80, broken);
        let (run, log) = simulate(test_setup(1, &plan, persists));
        assert_eq!(log.when("s1 <- s0 1"), [1_000, 81_000], "of both processes");
        let crashes = log.when("s0! crashes after 2 of 5");
        assert_eq!(crashes, [fsync * 1_000], "after the message and the write: {log:?}");
        assert!(!log.has("s1 <- s0 2") || log.when("s1 <- s0 2")[0] > 80_000);
        assert_eq!(
            run.process(MachineId(0)).unwrap().found,
            [],
            "the record never reached the disk"
        );
    }
}

#[test]
fn rule_3_a_sync_that_fails_during_a_barrier_crashes_the_process() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start if cx.me() == N0 => {
                cx.write(7);
                cx.sync(Tag(1));
                cx.set_timer(0, ms(2));
            }
            Input::Timer(_) => {
                cx.flush();
                cx.send(N1, 2);
            }
            _ => {}
        }
    }
    // The sync fails at 50 ms. The flush would complete at 52 ms, after the disk has recovered.
    let broken = disk_fault(0, DiskFault::Fails);
    let plan = with_fault(slow_disk(), 49, 51, broken);
    let log = log_of(1, &plan, handler);
    assert_eq!(log.when("s0! crashes after 0 of 2"), [50_000], "{log:?}");
    assert!(log.when("s1 <- s0 2").iter().all(|&when| when > 100_000), "{log:?}");
}

#[test]
fn rule_3_a_barrier_over_nothing_written_takes_no_time() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.flush();
            cx.broadcast(1);
        }
    }
    let (run, log) = simulate(test_setup(1, &slow_disk(), handler));
    assert_eq!(log.when("s1 <- s0 1"), [1_000]);
    assert_eq!(run.counters().syncs, 0);
}

#[test]
fn rule_3_a_crash_at_a_barrier_drops_the_effects_behind_it() {
    let plan = with_fault(slow_disk(), 30, 60, crash(0));
    let (run, log) = simulate(test_setup(1, &plan, persists));
    assert_eq!(log.when("s0! crashes after 2 of 5"), [30_000], "{log:?}");
    assert_eq!(run.process(MachineId(0)).unwrap().found, []);
    // The new process repeats the step, but its flush would only complete at 110 ms, after the run ends.
    assert!(!log.has("s1 <- s0 2"));
    assert!(!log.has("s0 timer 0"));
    assert!(log.starting("s0 <- s1").is_empty(), "waiting inputs are lost with the process");
}

#[test]
fn rule_3_the_disk_works_on_while_the_process_is_paused() {
    let pause = || FaultKind::Pause { machines: vec![MachineId(0)] };
    let over_the_end = log_of(1, &with_fault(slow_disk(), 40, 70, pause()), persists);
    assert_eq!(over_the_end.when("s1 <- s0 2"), [71_000], "durable at 50 ms, resumed at 70 ms");
    assert_eq!(over_the_end.when("s0 <- s1 1"), [70_000]);
    let before_it = log_of(1, &with_fault(slow_disk(), 10, 20, pause()), persists);
    assert_eq!(before_it.when("s1 <- s0 2"), [51_000], "resumed at 20 ms, durable at 50 ms");
    assert_eq!(before_it.when("s0 <- s1 1"), [50_000]);
}

/// Writes three records without waiting for the disk. Only the first record is synced.
fn writes(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.found.is_empty() => {
            cx.write(1);
            cx.sync(Tag(9));
            cx.write(2);
            cx.write(3);
            cx.broadcast(4);
        }
        Input::Disk(SyncOutcome::Synced(Tag(9))) => cx.broadcast(5),
        _ => {}
    }
}

#[test]
fn rule_3_write_and_sync_do_not_wait() {
    let log = log_of(1, &slow_disk(), writes);
    assert_eq!(log.when("s1 <- s0 4"), [1_000]);
    assert_eq!(log.when("s0 disk Synced(Tag(9))"), [50_000]);
    assert_eq!(log.when("s1 <- s0 5"), [51_000]);
}

#[test]
fn rule_3_a_crash_may_lose_tear_or_keep_unsynced_writes() {
    let mut plan = with_fault(slow_disk(), 60, 70, crash(0));
    plan.disk.lose_unsynced = Probability::from_percent(50);
    plan.disk.torn_write = Probability::from_percent(50);
    let found = |seed| {
        let (run, _) = simulate(test_setup(seed, &plan, writes));
        format!("{:?}", run.process(MachineId(0)).unwrap().found)
    };
    let seen: BTreeSet<String> = (0..200).map(found).collect();
    let possible = [
        "[Record(1), Record(2), Record(3)]",
        "[Record(1), Record(2), Torn]",
        "[Record(1), Record(2)]",
        "[Record(1), Torn]",
        "[Record(1)]",
    ];
    assert_eq!(seen, possible.map(String::from).into(), "the synced one is always there");
}

/// On the first start, sets a timer, changes the node's in-memory state and writes to disk. Does nothing after a
/// restart.
fn lives_once(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.found.is_empty() => {
            me.memory.push(1);
            cx.persist(2);
            cx.write(3);
            cx.set_timer(4, ms(50));
        }
        Input::Timer(_) => me.memory.push(4),
        _ => {}
    }
}

#[test]
fn rule_4_only_what_reached_the_disk_survives_a_crash() {
    for seed in 0..10 {
        let plan = with_fault(plan(1, ms(1), 100), 5, 10, crash(0));
        let (run, log) = simulate(test_setup(seed, &plan, lives_once));
        let process = run.process(MachineId(0)).unwrap();
        assert_eq!(process.memory, [], "its memory is gone");
        assert_eq!(process.found, [RecoveredEntry::Record(2)], "and so is what it did not sync");
        assert_eq!(log.when("s0! crashes"), [5_000]);
        assert_eq!(log.when("s0! restarts"), [10_000]);
    }
}

#[test]
fn rule_4_a_crashed_node_has_no_process() {
    let (run, _) =
        simulate(test_setup(1, &with_permanent(plan(1, ms(1), 100), 5, crash(0)), lives_once));
    assert!(run.process(MachineId(0)).is_none());
    assert_eq!(run.status(MachineId(0)), ProcessStatus::Down);
}

#[test]
fn rule_5_timers_die_with_the_process() {
    let plan = plan(1, ms(1), 100);
    let alive = log_of(1, &plan, lives_once);
    assert_eq!(alive.when("s0 timer 4"), [50_000]);
    let restarted = log_of(1, &with_fault(plan, 5, 10, crash(0)), lives_once);
    assert!(!restarted.has("s0 timer 4"), "{restarted:?}");
}

#[test]
fn rule_5_setting_a_timer_again_replaces_it() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => {
                cx.set_timer(1, ms(10));
                cx.set_timer(2, ms(10));
                cx.set_timer(3, ms(10));
                cx.set_timer(9, ms(5));
            }
            Input::Timer(9) => {
                cx.set_timer(1, ms(20));
                cx.set_timer(2, ms(2));
                cx.cancel_timer(3);
                cx.cancel_timer(4);
            }
            _ => {}
        }
    }
    let (run, log) = simulate(test_setup(1, &plan(1, ms(1), 100), handler));
    assert_eq!(log.when("s0 timer 1"), [25_000], "later");
    assert_eq!(log.when("s0 timer 2"), [7_000], "earlier");
    assert!(!log.has("s0 timer 3"), "cancelled");
    assert_eq!(run.counters().timers, 3, "cancelled and replaced timers do not count");
}

#[test]
fn rule_5_timers_of_one_instant_fire_in_the_order_in_which_they_were_last_set() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start => {
                // Timer 1 is set for 4 ms, and moved to 10 ms before timer 2 is set.
                cx.set_timer(1, ms(4));
                cx.set_timer(1, ms(10));
                cx.set_timer(2, ms(10));
                cx.set_timer(3, ms(10));
                cx.set_timer(9, ms(5));
            }
            // Reset timers 3 and 2 without changing their deadline. They now fire after the other timers with that
            // deadline, with timer 3 before timer 2.
            Input::Timer(9) => {
                cx.set_timer(3, ms(5));
                cx.set_timer(2, ms(5));
            }
            _ => {}
        }
    }
    let log = log_of(1, &plan(1, ms(1), 100), handler);
    let order = ["s0 timer 9", "s0 timer 1", "s0 timer 3", "s0 timer 2"];
    assert_eq!(log.starting("s0 timer"), order);
}

#[test]
fn rule_5_a_timer_that_waits_for_a_busy_node_can_still_be_cancelled() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.set_timer(1, ms(10));
            cx.set_timer(2, ms(10));
            cx.persist(7);
            cx.cancel_timer(1);
        }
    }
    let log = log_of(1, &slow_disk(), handler);
    assert_eq!(log.starting("s0 timer"), ["s0 timer 2"], "both fired while the node was busy");
    assert_eq!(log.when("s0 timer 2"), [50_000]);
}

#[test]
fn a_delay_of_a_timer_is_drawn_within_its_range() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start | Input::Timer(_) = input {
            cx.set_timer(1, DelayDistribution::Uniform { from: ms(1), to: ms(3) });
        }
    }
    let log = log_of(1, &plan(1, ms(1), 10_000), handler);
    let fired = log.when_nanos("s0 timer 1");
    let gaps: Vec<u64> = fired.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert!(gaps.iter().all(|gap| (1_000_000..=3_000_000).contains(gap)));
    let different: BTreeSet<u64> = gaps.iter().copied().collect();
    assert!(different.len() > gaps.len() / 2, "each setting draws a new delay");
    assert_eq!(log.when("s0! starts"), [Time::ZERO.as_nanos()]);
}
