//! Tests determinism in many randomly generated environments. A run must depend only on the build, the environment and
//! the seed, and must not affect later runs that reuse the same `Simulation`.
//!
//! These tests of the engine are in this crate because they draw their environments from a swarm.

// This attribute tells Clippy that the helper functions are test code too, so that they may use `unwrap`.
#![cfg(test)]

#[allow(dead_code, reason = "the engine's own tests use the other helpers")]
#[path = "../../../../sim-core/tests/engine/common.rs"]
mod common;

use std::cell::Cell;
use std::rc::Rc;

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::Simulation;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{AffectedNodeLimit, Plan, RequestPacing, SeedChange};
use sim_core::internal::rng::RootRngKeys;
use sim_core::internal::trigger::Trigger;
use sim_core::protocol::{Cluster, SyncOutcome, Tag};
use sim_core::{Context, MachineId, NodeId};
use sim_scenario::swarm::{
    ByzantineSettings, DataLossSettings, DiskFaultSettings, LinkStallSettings,
    MessagePrioritySettings, OutageSettings, OutageTarget, PartitionSettings, PartitionShape,
    SwarmSettings, TriggeredFaultSettings,
};

/// An input handler that exercises nearly every method of `Context`.
fn everything(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => {
            cx.broadcast(7);
            cx.set_timer(1, DelayDistribution::Uniform { from: ms(5), to: ms(20) });
            cx.set_timer(2, DelayDistribution::exponential(ms(30)));
        }
        Input::Timer(1) => {
            cx.set_timer(1, DelayDistribution::Uniform { from: ms(5), to: ms(20) });
            let some = cx.sample(2);
            cx.multicast(some, cx.now().as_nanos() % 97);
            cx.reached("beat");
            if cx.buggify("hasty") {
                cx.broadcast(me.found.len() as u64);
            }
        }
        Input::Timer(timer) => {
            cx.set_timer(timer, DelayDistribution::exponential(ms(30)));
            cx.persist(me.memory.len() as u64);
            cx.broadcast(cx.wall().as_nanos() % 89);
        }
        Input::Message(from, number) if number % 3 == 0 => {
            me.memory.push(number);
            cx.write(number);
            cx.sync(Tag(number));
            cx.send(from, number + 1);
        }
        Input::Message(..) if cx.chance(Probability::from_percent(10)) => cx.cancel_timer(2),
        Input::Message(..) => cx.set_timer(2, ms(15)),
        Input::Request(id, asked) if me.me == NodeId(0) => {
            cx.persist(asked);
            cx.reply(id, asked);
        }
        Input::Request(id, _) => cx.redirect(id, Some(NodeId(0))),
        Input::Disk(SyncOutcome::Failed(_)) => me.memory.clear(),
        Input::Disk(SyncOutcome::Synced(_)) => {}
    }
    if DIVERGES_AT.get().is_some_and(|time| cx.now() >= time && me.me == NodeId(1)) {
        cx.broadcast(1_000);
        DIVERGES_AT.set(None);
    }
}

thread_local! {
    /// The time at which n1 broadcasts one extra message, to make two runs diverge.
    static DIVERGES_AT: Cell<Option<sim_core::Time>> = const { Cell::new(None) };
}

/// Generates a random environment from a seed.
fn drawn(seed: u64) -> Plan {
    let span = |from, to| Some((ms(from), ms(to)));
    let ppm = |most| Some((Probability::NEVER, Probability::from_percent(most)));
    let outages = |at_most| OutageSettings {
        every: (ms(100), ms(400)),
        lasting: (ms(10), ms(200)),
        at_most,
        mid_step: Probability::from_percent(50),
        aims: OutageTarget::ALL.map(|(_, aim)| aim).to_vec(),
        permanent: Probability::from_percent(5),
    };
    let swarm = SwarmSettings {
        enable_chance: Probability::from_percent(60),
        node_count: vec![3, 4, 7],
        latency: span(1, 30),
        loss: ppm(20),
        duplicate: ppm(20),
        reorder: ppm(20),
        fsync: span(0, 20),
        skew: span(0, 50),
        drift_ppm: Some((0, 5_000)),
        partition: Some(PartitionSettings {
            every: (ms(50), ms(300)),
            lasting: (ms(20), ms(300)),
            shapes: PartitionShape::ALL.map(|(_, shape)| shape).to_vec(),
        }),
        crash: Some(outages(AffectedNodeLimit::Any)),
        pause: Some(outages(AffectedNodeLimit::Minority)),
        clog: Some(LinkStallSettings {
            every: (ms(50), ms(300)),
            lasting: (ms(20), ms(300)),
            swizzle: Probability::from_percent(50),
        }),
        clock_stops: Some(outages(AffectedNodeLimit::Any)),
        disks: DiskFaultSettings {
            fails: Some(outages(AffectedNodeLimit::Minority)),
            full: Some(outages(AffectedNodeLimit::Minority)),
            slow: Some(outages(AffectedNodeLimit::Any)),
            slow_fsync: (ms(20), ms(90)),
            rots: Some(DataLossSettings {
                every: (ms(100), ms(400)),
                at_most: AffectedNodeLimit::Minority,
            }),
            forgets: Some(DataLossSettings {
                every: (ms(100), ms(400)),
                at_most: AffectedNodeLimit::One,
            }),
            torn_write: ppm(50),
            lose_unsynced: ppm(100),
        },
        sites: vec!["hasty"],
        think: span(5, 50),
        keys: vec![1, 9],
        some_operations: true,
        corrupt: Some(ByzantineSettings {
            at_most: vec![(3, 1), (4, 1), (7, 2)],
            at_least: 0,
            how: ByzantineBehaviour::PLAIN
                .into_iter()
                .chain([ByzantineBehaviour::Late(ms(50))])
                .collect(),
            late: (ms(1), ms(100)),
        }),
        priorities: Some(MessagePrioritySettings { latency: (ms(1), ms(50)), changes: 2 }),
        triggers: Some(TriggeredFaultSettings {
            at: vec![Trigger::Role("node")],
            count: 3,
            after: (ms(0), ms(50)),
            lasting: (ms(10), ms(200)),
        }),
        remains: Probability::from_percent(30),
        excess: Probability::from_percent(10),
        chaos: at(1_000),
    };
    let mut base = plan(3, ms(1), 1_500);
    base.clients.count = 2;
    base.clients.pace = RequestPacing::Open { every: ms(20) };
    base.seeded_ties = seed.is_multiple_of(2);
    base.disk.lose_unsynced = Probability::from_percent(50);
    base.disk.torn_write = Probability::from_percent(50);
    let mut plan = swarm.draw(&base, &RootRngKeys::new(seed));
    if seed.is_multiple_of(3) {
        plan.twins = vec![NodeId(1)];
        plan.late = vec![NodeId(2)];
        plan = with_permanent(plan, 300, FaultKind::Start { machines: vec![MachineId(2)] });
        let clog = FaultKind::Clog { from: machines(&[0]), to: machines(&[1, 2]) };
        plan = with_fault(plan, 50, 700, clog);
    }
    plan
}

fn drawn_setup(seed: u64) -> TestSetup {
    let plan = drawn(seed);
    let cluster = Cluster::new(vec![everything as Handler; plan.nodes as usize]);
    let mut setup = TestSetup::new(seed, plan, cluster);
    setup.workload = Some(Rc::new(|_, draw| draw.below(1_000)));
    setup.script = vec![request(100, 0, 1), request(200, 2, 2)];
    setup
}

/// Runs a simulation with the given seed and with tracing disabled.
fn run(seed: u64) -> TestSimulation {
    let mut run = Simulation::new(drawn_setup(seed));
    run.run();
    assert_eq!(run.violation(), None, "seed {seed}");
    run
}

#[test]
fn a_run_of_one_seed_is_the_same_twice_in_many_plans() {
    let mut different = std::collections::BTreeSet::new();
    for seed in 0..50 {
        let (first, second) = (run(seed), run(seed));
        assert_eq!(first.fingerprint(), second.fingerprint(), "seed {seed}");
        assert_eq!(first.counters(), second.counters(), "seed {seed}");
        assert_eq!(first.history(), second.history(), "seed {seed}");
        different.insert(first.fingerprint());
    }
    assert_eq!(different.len(), 50);
}

#[test]
fn the_plans_of_these_tests_contain_every_kind_of_event() {
    let mut sum = [0; 8];
    for seed in 0..60 {
        let run = run(seed);
        let counted = run.counters();
        let counts = [
            counted.lost,
            counted.cut,
            counted.duplicated,
            counted.to_the_down,
            counted.cut_steps,
            counted.faults.iter().sum(),
            counted.syncs,
            counted.reached.len() as u64,
        ];
        sum.iter_mut().zip(counts).for_each(|(sum, count)| *sum += count);
    }
    assert!(sum.iter().all(|&sum| sum > 20), "{sum:?}");
}

#[test]
fn a_reused_simulation_runs_like_a_new_one() {
    let mut served: TestSimulation = Simulation::new(drawn_setup(1_000));
    for seed in 0..60 {
        // First start an unrelated run and abandon it after a varying number of events. For some seeds, make that run
        // panic.
        let left_after = [0, 5, 0, 300, 100][seed as usize % 5];
        served.restart(drawn_setup(seed + 500));
        (0..left_after).for_each(|_| assert!(served.next_event()));
        if seed % 30 == 0 {
            served.restart(test_setup(1, &plan(2, ms(1), 10), |_, _, _| panic!("on purpose")));
            served.run();
        }
        served.restart(drawn_setup(seed));
        served.run();
        let fresh = run(seed);
        assert_eq!(served.fingerprint(), fresh.fingerprint(), "seed {seed}");
        assert_eq!(served.counters(), fresh.counters(), "seed {seed}");
        assert_eq!(served.history(), fresh.history(), "seed {seed}");
    }
}

/// Runs a simulation that starts with `seed` and switches to a new seed at each of the times in `reseeds`.
fn reseeded(seed: u64, reseeds: &[SeedChange]) -> (TestSimulation, EventLog) {
    let mut setup = drawn_setup(seed);
    setup.plan.reseeds = reseeds.to_vec();
    simulate(setup)
}

#[test]
fn reseeding_changes_nothing_before_its_time_and_much_after_it() {
    for seed in 0..20 {
        let (straight, as_drawn) = simulate(drawn_setup(seed));
        let own = reseeded(seed, &[SeedChange { at: at(400), seed }]).0;
        assert_eq!(own.fingerprint(), straight.fingerprint(), "seed {seed}: reseeded with itself");
        let (other, otherwise) = reseeded(seed, &[SeedChange { at: at(400), seed: seed + 1_000 }]);
        assert_ne!(other.fingerprint(), straight.fingerprint(), "seed {seed}");
        // Compare only the faults that were scheduled in advance, since triggered faults are appended during the run.
        let planned = drawn(seed).faults.len();
        let plans = [&other, &straight].map(|run| {
            let mut plan = run.plan().clone();
            plan.faults.truncate(planned);
            plan.reseeds.clear();
            format!("{plan:?}")
        });
        assert_eq!(plans[0], plans[1], "seed {seed}: the plan stays the same");
        let (as_drawn, otherwise) = (as_drawn.events.borrow(), otherwise.events.borrow());
        let same = as_drawn.iter().zip(&*otherwise).take_while(|(one, other)| one == other);
        let diverged_at = otherwise[same.count()].1;
        assert!(
            diverged_at >= at(400) && diverged_at < at(600),
            "seed {seed}: the runs diverge at {diverged_at}"
        );
        let late = reseeded(seed, &[SeedChange { at: at(5_000), seed: seed + 1_000 }]).0;
        assert_eq!(late.fingerprint(), straight.fingerprint(), "seed {seed}: after its end");
    }
}

#[test]
fn of_several_reseeds_at_one_instant_the_last_one_counts() {
    for seed in 0..10 {
        let to = |millis, seed| SeedChange { at: at(millis), seed };
        let straight = run(seed).fingerprint();
        let twice = reseeded(seed, &[to(300, seed + 7), to(300, seed)]).0;
        assert_eq!(twice.fingerprint(), straight, "seed {seed}");
        let one = reseeded(seed, &[to(300, seed + 7)]).0.fingerprint();
        let both = [to(300, seed + 7), to(500, seed + 8)];
        assert_ne!(reseeded(seed, &both).0.fingerprint(), one, "seed {seed}");
    }
}

#[test]
fn tracing_does_not_change_a_run() {
    for seed in 0..20 {
        assert_eq!(run(seed).fingerprint(), simulate(drawn_setup(seed)).0.fingerprint());
    }
}

#[test]
fn fingerprints_differ_from_the_first_different_event_on() {
    let mut seeds = 0;
    for (seed, millis) in (0..16).zip([200, 400, 700, 900].into_iter().cycle()) {
        let (_, straight) = simulate(drawn_setup(seed));
        DIVERGES_AT.set(Some(at(millis)));
        let (_, diverging) = simulate(drawn_setup(seed));
        DIVERGES_AT.set(None);
        // Skip this seed if the extra message was never sent, which can happen if the node crashed or was Byzantine.
        let Some(&sent_at) = diverging.when_nanos("s1: -> * 1000").first() else { continue };
        seeds += 1;
        let (straight, diverging) = (straight.events.borrow(), diverging.events.borrow());
        let same = straight.iter().zip(&*diverging).take_while(|(one, other)| one == other).count();
        let (number, time, _) = diverging[same];
        assert_eq!(number, same as u64 + 1, "the trace contains every event");
        assert_eq!(time.as_nanos(), sent_at, "seed {seed}: from the event in which n1 sent it");
        let rest = straight[same..].iter().zip(&diverging[same..]);
        assert_eq!(rest.filter(|(one, other)| one.2 == other.2).count(), 0, "and stay different");
    }
    assert!(seeds >= 8, "n1 sent it in {seeds} of 16 runs");
}

#[test]
fn the_fingerprints_of_these_plans_never_change() {
    let prints = [0, 1, 2, 3].map(|seed| run(seed).fingerprint());
    assert_eq!(prints, GOLDEN, "update them only for an intended change of the engine");
}

const GOLDEN: [u64; 4] = [
    13_051_138_434_464_214_733,
    14_446_961_460_061_537_111,
    3_236_864_136_066_162_555,
    14_947_278_618_227_259_640,
];
