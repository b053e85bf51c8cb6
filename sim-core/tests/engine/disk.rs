//! Tests for disks: when records become durable, what survives a crash, and what happens when a disk fails.

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::protocol::{RecoveredEntry, Tag};
use sim_core::{Context, MachineId, NodeId};

fn disk(fsync: impl Into<DelayDistribution>) -> Plan {
    let mut plan = plan(1, ms(1), 1_000);
    plan.disk.fsync = fsync.into();
    plan
}

/// A handler that writes a record each time a timer fires. It syncs asynchronously for timers 1 and 2, writes a
/// checkpoint for timer 3, and flushes for timer 4.
fn saves(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.found.is_empty() => {
            (1..=4).for_each(|timer| cx.set_timer(timer, ms(10 * u64::from(timer))));
        }
        Input::Timer(timer @ 1..=2) => {
            cx.write(timer.into());
            cx.sync(Tag(timer.into()));
        }
        Input::Timer(3) => {
            cx.checkpoint(vec![30, 31]);
            cx.sync(Tag(3));
        }
        Input::Timer(4) => cx.persist(4),
        _ => {}
    }
}

/// Returns the records that are recovered after a crash at `at` milliseconds.
fn found_after_a_crash(seed: u64, at: u64) -> Vec<u64> {
    let plan = with_fault(disk(ms(5)), at, at + 1, crash(0));
    let (run, _) = simulate(test_setup(seed, &plan, saves));
    let found = run.process(MachineId(0)).unwrap().found.iter();
    found
        .map(|found| if let RecoveredEntry::Record(record) = found { *record } else { 0 })
        .collect()
}

#[test]
fn a_record_is_durable_when_its_fsync_is_over() {
    let table = [
        (9, vec![]),
        (14, vec![]),
        (16, vec![1]),
        (24, vec![1]),
        (26, vec![1, 2]),
        (34, vec![1, 2]),
        (36, vec![30, 31]),
        (44, vec![30, 31]),
        (46, vec![30, 31, 4]),
    ];
    for (at, found) in table {
        for seed in 0..10 {
            assert_eq!(found_after_a_crash(seed, at), found, "seed {seed}, a crash at {at} ms");
        }
    }
}

#[test]
fn a_process_that_never_wrote_is_restored_from_an_empty_disk() {
    assert_eq!(found_after_a_crash(1, 1), []);
}

#[test]
fn each_sync_reports_its_own_tag_and_covers_the_writes_before_it() {
    let log = log_of(1, &disk(ms(15)), saves);
    assert_eq!(log.when("s0 disk Synced(Tag(1))"), [25_000]);
    assert_eq!(
        log.when("s0 disk Synced(Tag(2))"),
        [35_000],
        "the first sync does not cover the second write"
    );
    assert_eq!(log.when("s0! durable"), [55_000]);
    assert_eq!(log.when("s0 disk Synced(Tag(3))"), [55_000], "it waited for the barrier");
}

#[test]
fn each_fsync_draws_its_own_duration() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start | Input::Disk(_) = input {
            cx.sync(Tag(0));
        }
    }
    let log = log_of(1, &disk(DelayDistribution::Uniform { from: ms(1), to: ms(3) }), handler);
    let ends = log.when_nanos("s0 disk Synced(Tag(0))");
    let lengths: Vec<u64> = ends.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert!(lengths.len() > 400);
    assert!(lengths.iter().all(|length| (1_000_000..=3_000_000).contains(length)));
    let mean = lengths.iter().sum::<u64>() / lengths.len() as u64;
    // The mean should be close to 2 ms. With about 500 samples, its standard deviation is 26 µs.
    assert!((1_870_000..2_130_000).contains(&mean), "{mean} ns");
}

#[test]
fn a_torn_record_is_found_in_its_share_of_crashes() {
    let mut plan = with_fault(disk(ms(50)), 15, 16, crash(0));
    plan.disk.torn_write = Probability::from_percent(30);
    let torn = |seed: &u64| {
        let (run, _) = simulate(test_setup(*seed, &plan, saves));
        run.process(MachineId(0)).unwrap().found == [RecoveredEntry::Torn]
    };
    let torn = (0..1_000).filter(torn).count();
    // About 30% of the 1,000 crashes should leave a partially written record. Allow five standard deviations (σ =
    // 14.5).
    assert!((227..=373).contains(&torn), "{torn} of 1,000");
}

#[test]
fn a_failing_disk_reports_the_failed_sync_and_drops_its_writes() {
    let broken = disk_fault(0, DiskFault::Fails);
    let plan = with_fault(disk(ms(5)), 12, 18, broken);
    let (run, log) = simulate(test_setup(1, &with_fault(plan, 50, 51, crash(0)), saves));
    assert_eq!(log.when("s0 disk Failed(Tag(1))"), [15_000]);
    assert_eq!(log.when("s0 disk Synced(Tag(2))"), [25_000], "it works again");
    assert!(!log.has("s0! crashes after 1 of 2"));
    let found = &run.process(MachineId(0)).unwrap().found;
    assert_eq!(*found, [30, 31, 4].map(RecoveredEntry::Record));
    let only_two = with_fault(disk(ms(5)), 12, 18, disk_fault(0, DiskFault::Fails));
    let (run, _) = simulate(test_setup(1, &with_fault(only_two, 28, 29, crash(0)), saves));
    assert_eq!(
        run.process(MachineId(0)).unwrap().found,
        [RecoveredEntry::Record(2)],
        "the next sync does not bring it back"
    );
}

#[test]
fn a_process_that_crashed_on_a_failing_disk_restarts_when_the_disk_works_again() {
    let broken = disk_fault(0, DiskFault::Fails);
    let (run, log) = simulate(test_setup(1, &with_fault(disk(ms(5)), 38, 90, broken), saves));
    assert_eq!(log.when("s0! crashes after 1 of 2"), [45_000]);
    assert_eq!(log.when("s0! restarts"), [90_000]);
    assert_eq!(run.process(MachineId(0)).unwrap().found, [30, 31].map(RecoveredEntry::Record));
}

#[test]
fn overlapping_disk_failures_end_with_the_last_one() {
    let broken = || disk_fault(0, DiskFault::Fails);
    let plan = with_fault(disk(ms(5)), 38, 60, broken());
    let log = log_of(1, &with_fault(plan, 50, 90, broken()), saves);
    assert_eq!(log.when("s0! restarts"), [90_000]);
}

#[test]
fn a_disk_belongs_to_its_machine() {
    let mut plan = with_fault(disk(ms(0)), 50, 51, crash(0));
    plan.nodes = 2;
    plan.twins = vec![NodeId(0)];
    fn saves_its_draw(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if matches!(input, Input::Start) && me.found.is_empty() {
            let record = cx.choose(1 << 40);
            cx.persist(record);
        }
    }
    plan = with_fault(
        plan,
        50,
        51,
        FaultKind::Crash { machines: vec![MachineId(1), MachineId(2)], mid_step: false },
    );
    let (run, _) = simulate(test_setup(1, &plan, saves_its_draw));
    let found: Vec<_> =
        (0..3).map(|machine| run.process(MachineId(machine)).unwrap().found.clone()).collect();
    assert!(found.iter().all(|found| found.len() == 1), "{found:?}");
    assert!(found[0] != found[1] && found[0] != found[2], "twins share a name but no disk");
}

#[test]
fn a_slow_disk_is_slow_for_a_while() {
    let slow = disk_fault(0, DiskFault::Slow { fsync: ms(12).into() });
    let log = log_of(1, &with_fault(disk(ms(5)), 15, 25, slow), saves);
    assert_eq!(log.when("s0 disk Synced(Tag(1))"), [15_000], "begun before");
    assert_eq!(log.when("s0 disk Synced(Tag(2))"), [25_000], "in progress at the end");
    assert_eq!(log.when("s0 disk Synced(Tag(3))"), [35_000], "begun afterwards");

    let slow = disk_fault(0, DiskFault::Slow { fsync: ms(12).into() });
    let log = log_of(1, &with_fault(disk(ms(5)), 15, 33, slow), saves);
    assert_eq!(log.when("s0 disk Synced(Tag(2))"), [32_000], "within the fault");
    assert_eq!(log.when("s0 disk Synced(Tag(3))"), [33_000]);
}

#[test]
fn a_slow_sync_waits_for_a_stall_that_outlasts_the_slowness() {
    let slow = disk_fault(0, DiskFault::Slow { fsync: ms(500).into() });
    let stall = FaultKind::DiskStalls { machines: vec![MachineId(0)] };
    let log = log_of(1, &with_fault(with_fault(disk(ms(5)), 15, 25, slow), 22, 28, stall), saves);
    assert_eq!(log.when("s0 disk Synced(Tag(2))"), [28_000]);
}

#[test]
fn a_full_disk_accepts_a_checkpoint_that_needs_no_more_room() {
    let full = disk_fault(0, DiskFault::Full);
    let (run, log) = simulate(test_setup(1, &with_fault(disk(ms(5)), 26, 60, full), saves));
    assert!(log.has("s0 disk Synced(Tag(3))"), "two records in the place of two");
    assert_eq!(log.when("s0! crashes after 1 of 2"), [45_000], "no room for a third");
    assert_eq!(log.when("s0! restarts"), [60_000]);
    assert_eq!(run.process(MachineId(0)).unwrap().found, [30, 31].map(RecoveredEntry::Record));
}

#[test]
fn bit_rot_leaves_a_corrupt_record_and_a_lost_disk_is_found_empty() {
    let found = |fault| {
        let plan = with_permanent(disk(ms(5)), 50, disk_fault(0, fault));
        let (run, _) = simulate(test_setup(1, &with_fault(plan, 60, 61, crash(0)), saves));
        run.process(MachineId(0)).unwrap().found.clone()
    };
    let rotten = found(DiskFault::Rots { place: Probability::from_percent(50) });
    assert_eq!(
        rotten,
        [RecoveredEntry::Record(30), RecoveredEntry::Corrupt, RecoveredEntry::Record(4)]
    );
    assert_eq!(found(DiskFault::Forgets), []);
}

#[test]
fn writes_of_a_failed_sync_may_still_reach_the_disk() {
    fn writes_two(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if matches!(input, Input::Start) && me.found.is_empty() {
            cx.write(1);
            cx.write(2);
            cx.sync(Tag(1));
        }
    }
    let mut plan = with_fault(disk(ms(5)), 1, 9, disk_fault(0, DiskFault::Fails));
    plan.disk.lose_unsynced = Probability::NEVER;
    let plan = with_fault(plan, 20, 21, crash(0));
    let found = |seed| {
        let (run, log) = simulate(test_setup(seed, &plan, writes_two));
        assert!(log.has("s0 disk Failed(Tag(1))"));
        run.process(MachineId(0)).unwrap().found.len()
    };
    let mut lengths: Vec<usize> = (0..50).map(found).collect();
    lengths.sort_unstable();
    lengths.dedup();
    assert_eq!(lengths, [0, 1, 2]);
}

#[test]
fn a_halted_process_is_down_until_a_restart() {
    fn halts(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        match input {
            Input::Start if me.found.is_empty() => {
                cx.persist(1);
                cx.set_timer(1, ms(10));
            }
            Input::Timer(_) => {
                cx.broadcast(1);
                cx.halt();
                cx.broadcast(2);
            }
            _ => {}
        }
    }
    let restart = FaultKind::Restart { machines: vec![MachineId(0)] };
    let mut plan = with_permanent(disk(ms(0)), 50, restart);
    plan.nodes = 2;
    let (run, log) = simulate(test_setup(1, &plan, halts));
    assert!(log.has("s0: -> * 1") && !log.has("s0: -> * 2"));
    assert_eq!(log.when("s0! restarts"), [50_000]);
    assert_eq!(run.process(MachineId(0)).unwrap().found, [RecoveredEntry::Record(1)]);
}
