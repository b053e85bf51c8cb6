//! Tests that random decisions are independent, arithmetic is exact and runs are reproducible (rules 6, 8 and 11 in the
//! crate docs).

use std::cell::Cell;
use std::collections::BTreeSet;
use std::hint::black_box;
use std::rc::Rc;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::Simulation;
use sim_core::internal::adversary::Adversary;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::internal::plan::{LinkSettings, Plan, RequestPacing};
use sim_core::internal::rng::RngKey;
use sim_core::protocol::Tag;
use sim_core::{ClientId, Context, MachineId, NodeId, RequestId};

use crate::common::*;

thread_local! {
    /// A message that `random_sender` should skip instead of sending.
    static UNSENT: Cell<u64> = const { Cell::new(0) };
}

/// A handler that sends a message to a random node each time its timer fires. Incoming messages are ignored, so the
/// nodes do not influence each other. Each message encodes its sender and a sequence number.
fn random_sender(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => cx.set_timer(1, DelayDistribution::Uniform { from: ms(1), to: ms(4) }),
        Input::Timer(_) => {
            me.memory.push(0);
            let name = u64::from(cx.me().0) * 1_000 + me.memory.len() as u64;
            let to = NodeId(u32::try_from(cx.choose(3)).unwrap());
            cx.write(name);
            cx.sync(Tag(name));
            cx.set_timer(1, DelayDistribution::Uniform { from: ms(1), to: ms(4) });
            cx.send(to, name * 10);
            if UNSENT.get() != name * 10 + 1 {
                cx.broadcast(name * 10 + 1);
            }
        }
        _ => {}
    }
}

/// Like `random_sender`, but n0 makes an extra random choice at the end of each step.
fn random_sender_with_extra_choice(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    random_sender(me, cx, input);
    if cx.me() == NodeId(0) {
        cx.choose(2);
    }
}

/// Like `random_sender`, but n0 has a second timer.
fn random_sender_with_second_timer(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if !matches!(input, Input::Timer(2)) {
        random_sender(me, cx, input);
    }
    if cx.me() == NodeId(0) {
        cx.set_timer(2, DelayDistribution::Uniform { from: ms(1), to: ms(2) });
    }
}

fn unreliable_plan() -> Plan {
    let mut plan = plan(3, ms(0), 100);
    plan.network.link = LinkSettings {
        latency: DelayDistribution::Uniform { from: ms(1), to: ms(20) },
        loss: Probability::from_percent(10),
        duplicate: Probability::from_percent(10),
        reorder: Probability::from_percent(10),
    };
    plan.disk.fsync = DelayDistribution::Uniform { from: ms(1), to: ms(5) };
    plan
}

/// Extracts the timestamped events that depend on randomness: message arrivals, timers, fsyncs and chosen destinations.
fn facts(log: &EventLog) -> BTreeSet<(u64, String)> {
    let telling = [" <- ", " timer ", " disk ", ": -> "];
    let lines = log.lines().into_iter();
    let tells = |line: &str| telling.iter().any(|mark| line.contains(mark));
    let facts = lines.filter(|(_, line)| tells(line) && !line.contains(": timer"));
    facts.map(|(time, line)| (time.as_nanos(), line)).collect()
}

#[test]
fn rule_6_taking_a_message_away_changes_no_other() {
    for seed in 0..20 {
        let all = facts(&log_of(seed, &unreliable_plan(), random_sender));
        UNSENT.set(91);
        let fewer = facts(&log_of(seed, &unreliable_plan(), random_sender));
        UNSENT.set(0);
        assert!(fewer.is_subset(&all), "seed {seed}");
        let gone: Vec<_> = all.difference(&fewer).collect();
        assert!(!gone.is_empty());
        assert!(gone.iter().all(|(_, line)| line.ends_with(" 91")), "seed {seed}: {gone:?}");
    }
}

#[test]
fn rule_6_taking_a_message_away_changes_none_of_the_same_step() {
    thread_local! { static TO_N1_TOO: Cell<bool> = const { Cell::new(true) } }
    fn sends(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let (Input::Start, NodeId(0)) = (input, cx.me()) {
            if TO_N1_TOO.get() {
                cx.send(NodeId(1), 1);
            }
            cx.send(NodeId(2), 2);
        }
    }
    for seed in 0..20 {
        TO_N1_TOO.set(true);
        let both = facts(&log_of(seed, &unreliable_plan(), sends));
        TO_N1_TOO.set(false);
        let one = facts(&log_of(seed, &unreliable_plan(), sends));
        assert!(
            one.is_subset(&both),
            "seed {seed}: the message to n2 is as it was with the one to n1"
        );
    }
}

#[test]
fn rule_6_taking_a_fault_away_changes_nothing_that_it_did_not_touch() {
    // Compare only the events that involve just n0 and n1, since faults on n2 should not affect them.
    let between = |facts: BTreeSet<(u64, String)>| -> BTreeSet<(u64, String)> {
        facts.into_iter().filter(|(_, line)| !line.contains("s2")).collect()
    };
    let faults = [
        crash(2),
        crash_mid_step(2),
        FaultKind::Pause { machines: vec![MachineId(2)] },
        disk_fault(2, DiskFault::Fails),
        disk_fault(2, DiskFault::Full),
        disk_fault(2, DiskFault::Slow { fsync: ms(9).into() }),
        disk_fault(2, DiskFault::Rots { place: Probability::ALWAYS }),
        disk_fault(2, DiskFault::Forgets),
        FaultKind::ClockJump { machines: vec![MachineId(2)], by_nanos: 5 },
        FaultKind::ClockStops { machines: vec![MachineId(2)] },
        FaultKind::Partition { groups: vec![machines(&[0, 1]), machines(&[2])] },
        FaultKind::Cut { from: machines(&[2]), to: machines(&[0]) },
        FaultKind::Clog { from: machines(&[0]), to: machines(&[2]) },
        FaultKind::Link { from: machines(&[1]), to: machines(&[2]), link: LinkSettings::default() },
    ];
    for (seed, fault) in (0..).zip(faults) {
        let calm = between(facts(&log_of(seed, &unreliable_plan(), random_sender)));
        let plan = with_fault(unreliable_plan(), 30, 60, fault.clone());
        let faulty = between(facts(&log_of(seed, &plan, random_sender)));
        assert!(calm.len() > 200, "{} facts", calm.len());
        assert_eq!(calm, faulty, "{fault:?}");
    }
}

#[test]
fn rule_6_taking_a_fault_away_does_not_move_a_mid_step_crash() {
    let crashes = |seed, plan: &Plan| log_of(seed, plan, random_sender).timed("s2! crashes after");
    for seed in 0..50 {
        let plan = with_fault(unreliable_plan(), 30, 60, crash_mid_step(2));
        let jump = FaultKind::ClockJump { machines: vec![MachineId(0)], by_nanos: 7 };
        let mut behind_another = with_permanent(unreliable_plan(), 10, jump);
        behind_another.faults.extend(plan.faults.clone());
        assert_eq!(crashes(seed, &plan).len(), 1);
        assert_eq!(crashes(seed, &plan), crashes(seed, &behind_another), "seed {seed}");
    }
}

#[test]
fn rule_6_an_extra_draw_does_not_affect_other_nodes_timers_or_fsyncs() {
    for seed in 0..20 {
        let few = facts(&log_of(seed, &unreliable_plan(), random_sender));
        let many = facts(&log_of(seed, &unreliable_plan(), random_sender_with_extra_choice));
        assert_ne!(few, many, "n0 chooses other receivers");
        let untouched = |facts: &BTreeSet<(u64, String)>| -> BTreeSet<(u64, String)> {
            let by_n0 = |line: &str| line.contains("<- s0") || line.contains("s0: ->");
            facts.iter().filter(|(_, line)| !by_n0(line)).cloned().collect()
        };
        assert!(untouched(&few).iter().any(|(_, line)| line.contains("s0 timer")));
        assert!(untouched(&few).iter().any(|(_, line)| line.contains("s0 disk")));
        assert_eq!(untouched(&few), untouched(&many), "seed {seed}");
    }
}

#[test]
fn rule_6_an_extra_timer_does_not_affect_other_timers() {
    for seed in 0..20 {
        let one = facts(&log_of(seed, &unreliable_plan(), random_sender));
        let mut two = facts(&log_of(seed, &unreliable_plan(), random_sender_with_second_timer));
        let before = two.len();
        two.retain(|(_, line)| line != "s0 timer 2");
        assert!(before > two.len(), "the second timer fired");
        assert_eq!(one, two, "seed {seed}");
    }
}

#[test]
fn rule_6_each_timer_of_each_node_has_lengths_of_its_own() {
    fn handler(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            let delay = DelayDistribution::Uniform { from: ms(1), to: ms(90) };
            (0..10).for_each(|timer| cx.set_timer(timer, delay));
        }
    }
    let log = log_of(1, &with_fault(unreliable_plan(), 95, 96, crash(0)), handler);
    // Consider only timers that fired before the crash, so as to exclude those of the restarted process.
    let first = |&time: &u64| time < ms(95).as_nanos();
    let fired: BTreeSet<u64> = (0..3)
        .flat_map(|machine| log.timed(&format!("s{machine} timer")))
        .map(|fired| fired.0)
        .filter(first)
        .collect();
    assert_eq!(fired.len(), 30, "of 89 million lengths");
}

#[test]
fn rule_6_an_absent_fault_draws_nothing() {
    let calm = LinkSettings {
        latency: DelayDistribution::Uniform { from: ms(1), to: ms(20) },
        ..LinkSettings::default()
    };
    let some = Probability::from_percent(20);
    let arrivals = |link| facts(&log_of(3, &with_link(unreliable_plan(), link), random_sender));
    let all = arrivals(calm);
    let lossy = arrivals(LinkSettings { loss: some, ..calm });
    assert!(
        lossy.is_subset(&all) && lossy.len() < all.len(),
        "messages that are not lost keep their times"
    );
    let copied = arrivals(LinkSettings { duplicate: some, ..calm });
    assert!(all.is_subset(&copied) && all.len() < copied.len(), "the originals keep their times");
    let late = arrivals(LinkSettings { reorder: some, ..calm });
    let on_time = all.intersection(&late).count();
    // About 20% of the messages are delayed, and some of these do not arrive before the run ends. All other messages
    // must arrive at their original times.
    assert!(on_time * 10 > all.len() * 8 && on_time < all.len(), "{on_time} of {}", all.len());
}

#[test]
fn rule_6_no_two_messages_share_a_draw() {
    let log = log_of(1, &unreliable_plan(), random_sender);
    let deliveries = log.starting("fate to");
    let after = deliveries
        .iter()
        .filter_map(|delivery| delivery.split("after: ").nth(1)?.split(',').next());
    let latencies: Vec<&str> = after.collect();
    let different: BTreeSet<&str> = latencies.iter().copied().collect();
    assert!(latencies.len() > 200, "{} messages", latencies.len());
    assert_eq!(different.len(), latencies.len(), "of 19 million latencies");
}

/// An adversary that makes random choices but leaves all messages unchanged.
struct PassiveAdversary;

impl Adversary<TestNode> for PassiveAdversary {
    fn rewrite(&mut self, cx: &mut Context<TestNode>) {
        cx.choose(1_000);
        cx.chance(Probability::from_percent(50));
    }
}

#[test]
fn rule_6_an_adversary_draws_from_a_stream_of_its_own() {
    let without = log_of(7, &unreliable_plan(), random_sender);
    let mut simulation = Simulation::new(test_setup(7, &unreliable_plan(), random_sender));
    let log = EventLog::default();
    simulation.follow(Box::new(log.clone()));
    simulation.corrupt(MachineId(1), Box::new(PassiveAdversary));
    simulation.run();
    assert_eq!(facts(&without), facts(&log));
}

#[test]
fn rule_6_an_extra_client_does_not_affect_other_clients() {
    fn answers(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Request(id, asked) = input {
            cx.reply(id, asked + 1);
        }
    }
    let told = |count| {
        let mut plan = plan(3, ms(0), 200);
        plan.network.link.latency = DelayDistribution::Uniform { from: us(100), to: ms(2) };
        let mut setup = test_setup(5, &plan, answers);
        setup.plan.clients.count = count;
        setup.plan.clients.pace = RequestPacing::Open { every: ms(5) };
        setup.workload =
            Some(Rc::new(|id: RequestId, draw| u64::from(id.number) << 32 | draw.below(1 << 20)));
        setup.script = vec![ScriptedTask { at: at(50), through: NodeId(0), task: 1, expect: None }];
        let (run, _) = simulate(setup);
        let of_first = |id: RequestId| id.client == ClientId(0);
        let operations = run.history().operations().iter().filter(|one| of_first(one.id));
        operations
            .map(|one| (one.request, one.invoked.time, one.ended.map(|end| end.time)))
            .collect::<Vec<_>>()
    };
    assert!(told(1).len() > 20);
    assert_eq!(told(1), told(4));
}

#[test]
fn rule_8_overflow_checks_are_on_in_this_profile() {
    // Without overflow checks, these additions would wrap silently. `black_box` stops the compiler from rejecting them
    // at compile time.
    let sum = std::panic::catch_unwind(|| black_box(u8::MAX) + black_box(1));
    assert!(sum.is_err(), "an overflow in a test");
    let late = std::panic::catch_unwind(|| sim_core::Time::MAX + black_box(ms(1)));
    assert!(late.is_err(), "an overflow in the engine");
}

#[test]
fn rule_8_distributions_give_the_same_draws_on_every_platform() {
    let delays = [
        DelayDistribution::Fixed(ms(3)),
        DelayDistribution::Uniform { from: ms(1), to: ms(9) },
        DelayDistribution::exponential(ms(5)),
        DelayDistribution::LogNormal { median: ms(2), p99: ms(20), max: ms(50) },
    ];
    let drawn = delays.map(|delay| {
        let mut draw = RngKey::new(2026).draw();
        [0; 3].map(|_| delay.draw(&mut draw).as_nanos())
    });
    assert_eq!(drawn, GOLDEN_DELAYS);
}

#[test]
fn rule_11_the_same_seed_has_the_same_fingerprint_on_any_thread() {
    let fingerprint =
        |seed| simulate(test_setup(seed, &unreliable_plan(), random_sender)).0.fingerprint();
    let here: Vec<u64> = (0..8).map(fingerprint).collect();
    let there = std::thread::scope(|scope| {
        let threads: Vec<_> = (0..8).map(|seed| scope.spawn(move || fingerprint(seed))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect::<Vec<_>>()
    });
    assert_eq!(here, there);
    assert_eq!(here.iter().collect::<BTreeSet<_>>().len(), 8, "another seed, another run");
}

#[test]
fn rule_11_a_fingerprint_covers_sender_receiver_and_content_of_lost_messages() {
    fn sends(from: u32, to: u32, message: u64) -> impl Fn(&mut Context<TestNode>, Input) {
        move |cx, input| {
            if matches!(input, Input::Timer(_)) && cx.me() == NodeId(from) {
                cx.send(NodeId(to), message);
            }
        }
    }
    fn always(cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.set_timer(1, ms(3));
        }
    }
    fn first(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        always(cx, input);
        sends(0, 1, 7)(cx, input);
    }
    fn another_message(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        always(cx, input);
        sends(0, 1, 8)(cx, input);
    }
    fn another_receiver(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        always(cx, input);
        sends(0, 2, 7)(cx, input);
    }
    fn another_sender(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        always(cx, input);
        sends(2, 1, 7)(cx, input);
    }
    let nothing_arrives = LinkSettings { loss: Probability::ALWAYS, ..LinkSettings::default() };
    let plan = with_link(plan(3, ms(1), 50), nothing_arrives);
    let acts: [Handler; 4] = [first, another_message, another_receiver, another_sender];
    let prints = acts.map(|handler| simulate(test_setup(1, &plan, handler)).0.fingerprint());
    assert_eq!(prints.iter().collect::<BTreeSet<_>>().len(), 4);
}

#[test]
fn rule_11_the_fingerprints_of_these_runs_never_change() {
    let prints = [0, 1, 2]
        .map(|seed| simulate(test_setup(seed, &unreliable_plan(), random_sender)).0.fingerprint());
    assert_eq!(
        prints, GOLDEN_FINGERPRINTS,
        "update them only for an intended change of the engine"
    );
}

const GOLDEN_DELAYS: [[u64; 3]; 4] = [
    [3_000_000, 3_000_000, 3_000_000],
    [7_862_834, 4_773_019, 6_338_760],
    [766_605, 3_757_830, 2_022_240],
    [1_166_184, 1_026_580, 1_809_757],
];
const GOLDEN_FINGERPRINTS: [u64; 3] =
    [13_990_207_914_029_712_255, 9_881_737_213_134_596_736, 3_605_874_581_612_046_571];
