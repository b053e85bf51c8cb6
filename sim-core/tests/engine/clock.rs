//! Tests for clock drift, skew, jumps and stops.

use crate::common::*;
use sim_core::internal::Simulation;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{ClockDeviation, Plan};
use sim_core::{Context, Duration, MachineId};

/// A handler that records the node's monotonic and wall clocks every 100 ms.
fn records_clocks(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let Input::Start | Input::Timer(_) = input {
        me.memory.extend([cx.now().as_nanos(), cx.wall().as_nanos()]);
        cx.set_timer(1, ms(100));
    }
}

fn with_clock(drift_ppm: i32, offset_nanos: i64) -> Plan {
    let mut plan = plan(1, ms(1), 1_050);
    plan.clocks.fixed.insert(MachineId(0), ClockDeviation { offset_nanos, drift_ppm });
    plan
}

/// Runs the simulation and returns a tuple for each time that the node read its clocks: the true simulated time, the
/// value of `now` and the value of `wall`. All three are in microseconds.
fn readings(plan: &Plan) -> Vec<(u64, u64, u64)> {
    let (run, log) = simulate(test_setup(1, plan, records_clocks));
    let times = std::iter::once(0).chain(log.when_nanos("s0 timer 1"));
    let shown = run.process(MachineId(0)).unwrap().memory.chunks(2);
    times
        .zip(shown)
        .map(|(time, shown)| (time / 1_000, shown[0] / 1_000, shown[1] / 1_000))
        .collect()
}

#[test]
fn a_clock_without_error_shows_the_time() {
    let readings = readings(&plan(1, ms(1), 1_050));
    assert_eq!(readings.len(), 11);
    assert!(readings.iter().all(|(time, now, wall)| time == now && time == wall));
}

#[test]
fn timers_fire_early_on_a_fast_clock_and_late_on_a_slow_one() {
    let fast = readings(&with_clock(100_000, 0));
    // The clock runs 10% fast, so it shows 100 ms after 90.909 ms of simulated time. Each timer's duration is rounded
    // up to a whole nanosecond.
    assert_eq!(fast[1], (90_909, 100_000, 100_000));
    assert_eq!((fast[10].0, fast.len()), (909_090, 12));
    let slow = readings(&with_clock(-100_000, 0));
    assert_eq!(slow[1], (111_111, 100_000, 100_000));
    assert_eq!(slow.len(), 10);
    for (time, now, _) in [fast, slow].concat() {
        assert!(now % 100_000 < 2, "on time by its own clock: {now} at {time}");
    }
}

#[test]
fn an_offset_moves_the_wall_clock_only() {
    let ahead = readings(&with_clock(0, 5_000_000));
    assert!(ahead.iter().all(|(time, now, wall)| time == now && *wall == time + 5_000));
    let behind = readings(&with_clock(0, -150_000_000));
    let shown: Vec<u64> = behind.iter().map(|reading| reading.2).take(4).collect();
    assert_eq!(shown, [0, 0, 50_000, 150_000], "never before time zero");
}

#[test]
fn a_jump_moves_the_wall_clock_but_no_timer() {
    let jump = |by_nanos| FaultKind::ClockJump { machines: vec![MachineId(0)], by_nanos };
    let plan = with_permanent(plan(1, ms(1), 1_050), 250, jump(1_000_000_000));
    let readings = readings(&with_permanent(plan, 550, jump(-1_300_000_000)));
    let expected = |time: u64| match time {
        0..250_000 => time,
        250_000..550_000 => time + 1_000_000,
        _ => time - 300_000,
    };
    assert_eq!(readings.len(), 11, "the timers fire as before");
    assert!(
        readings.iter().all(|(time, now, wall)| time == now && *wall == expected(*time)),
        "{readings:?}"
    );
}

#[test]
fn timers_wait_while_their_clock_is_stopped() {
    let stops = || FaultKind::ClockStops { machines: vec![MachineId(0)] };
    let readings = readings(&with_fault(plan(1, ms(1), 640), 250, 300, stops()));
    let expected = [0, 100, 200, 350, 450, 550].map(|time| {
        let shown = if time > 250 { time - 50 } else { time };
        (time * 1_000, shown * 1_000, shown * 1_000)
    });
    assert_eq!(readings, expected);
    // A timer that is set while the clock is stopped waits until the clock runs again, if it ever
    // does.
    fn restarts(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.set_timer(1, ms(20));
        }
    }
    let down = with_fault(plan(1, ms(1), 650), 110, 120, crash(0));
    let log = log_of(1, &with_fault(down.clone(), 100, 200, stops()), restarts);
    assert_eq!(log.when("s0 timer 1"), [20_000, 220_000]);
    let log = log_of(1, &with_permanent(down, 100, stops()), restarts);
    assert_eq!(log.when("s0 timer 1"), [20_000]);
}

#[test]
fn a_clock_runs_on_while_its_process_is_down_or_paused() {
    let (run, _) = simulate(test_setup(
        1,
        &with_fault(plan(1, ms(1), 450), 250, 400, crash(0)),
        records_clocks,
    ));
    assert_eq!(
        run.process(MachineId(0)).unwrap().memory,
        [at(400).as_nanos(); 2],
        "read by a new process"
    );
    let pause = FaultKind::Pause { machines: vec![MachineId(0)] };
    let (run, log) =
        simulate(test_setup(1, &with_fault(plan(1, ms(1), 450), 250, 380, pause), records_clocks));
    assert_eq!(log.when("s0 timer 1"), [100_000, 200_000, 380_000]);
    assert_eq!(
        run.process(MachineId(0)).unwrap().memory[6],
        at(380).as_nanos(),
        "the timer fires after the pause"
    );
}

#[test]
fn skews_and_drifts_are_drawn_for_each_machine_and_stay_constant() {
    let mut plan = plan(50, ms(1), 250);
    plan.clocks.skew = (ms(1), ms(30));
    plan.clocks.drift_ppm = (100, 10_000);
    let errors = |seed| -> Vec<(i64, i64)> {
        let mut run: TestSimulation = Simulation::new(test_setup(seed, &plan, records_clocks));
        run.run();
        let error = |machine| {
            let memory = &run.process(MachineId(machine)).unwrap().memory;
            (memory[5].cast_signed() - memory[4].cast_signed(), machine)
        };
        (0..50).map(error).map(|(skew, machine)| (skew, i64::from(machine))).collect()
    };
    let drawn = errors(1);
    assert!(
        drawn.iter().all(|(skew, _)| (1_000_000..=30_000_000).contains(&skew.abs())),
        "{drawn:?}"
    );
    let ahead = drawn.iter().filter(|(skew, _)| *skew > 0).count();
    // About half of the 50 clocks should be ahead, with a standard deviation of 3.5. Allow four standard deviations
    // either way.
    assert!((11..=39).contains(&ahead), "{ahead} of 50 are ahead");
    assert_eq!(drawn, errors(1));
    assert_ne!(drawn, errors(2));
    let log = log_of(1, &plan, records_clocks);
    let first: Vec<u64> =
        (0..50).map(|machine| log.when_nanos(&format!("s{machine} timer 1"))[0]).collect();
    let longest = Duration::from_millis(100).as_nanos();
    let within =
        |nanos: &u64| nanos.abs_diff(longest) <= longest / 98 && nanos.abs_diff(longest) >= 9_000;
    assert!(first.iter().all(within), "{first:?}");
}
