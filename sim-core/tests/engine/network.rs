//! Tests for the network: which messages arrive, and when, under each fault.

use std::collections::BTreeSet;

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan};
use sim_core::{ClientId, Context, Duration, MachineId, NodeId};

/// A handler that increments a counter and broadcasts its value every millisecond.
fn heartbeats(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if matches!(input, Input::Timer(_)) {
        me.memory.push(0);
        cx.broadcast(me.memory.len() as u64);
    }
    if let Input::Start | Input::Timer(_) = input {
        cx.set_timer(1, ms(1));
    }
}

/// A handler in which node 0 sends 10,000 messages to node 1, at a rate of one per microsecond.
fn streams(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start | Input::Timer(_) if cx.me() == NodeId(0) && me.memory.len() < 10_000 => {
            me.memory.push(0);
            cx.send(NodeId(1), me.memory.len() as u64);
            cx.set_timer(1, us(1));
        }
        Input::Message(_, number) => me.memory.push(number),
        _ => {}
    }
}

/// Runs the `streams` handler with the given link settings. Returns the numbers that node 1 received, in order of
/// arrival, together with the run's counters.
fn stream(link: LinkSettings) -> (Vec<u64>, sim_core::internal::counters::RunCounters) {
    let plan = with_link(plan(2, Duration::ZERO, 1_000), link);
    let (run, _) = simulate(test_setup(1, &plan, streams));
    (run.process(MachineId(1)).unwrap().memory.clone(), run.counters().clone())
}

/// Runs `streams`, and returns each message's latency in nanoseconds.
fn latencies(latency: DelayDistribution) -> Vec<u64> {
    let plan = with_link(
        plan(2, Duration::ZERO, 1_000),
        LinkSettings { latency, ..LinkSettings::default() },
    );
    let log = log_of(1, &plan, streams);
    let arrived = log.timed("s1 <- s0 ");
    let number = |line: &str| line.rsplit(' ').next().unwrap().parse::<u64>().unwrap();
    arrived.iter().map(|(time, line)| time - (number(line) - 1) * 1_000).collect()
}

/// Returns the (sender, receiver) pairs for which a message arrives between `from` and `to` milliseconds.
fn links(plan: &Plan, from: u64, to: u64) -> BTreeSet<(u32, u32)> {
    let log = log_of(1, plan, heartbeats);
    let mut seen = BTreeSet::new();
    for (time, line) in log.lines() {
        if time <= at(from) || time > at(to) {
            continue;
        }
        if let Some((receiver, rest)) = line.split_once(" <- s") {
            let sender = rest.split(' ').next().unwrap();
            seen.insert((sender.parse().unwrap(), receiver[1..].parse().unwrap()));
        }
    }
    seen
}

fn all_but(nodes: u32, not: &[(u32, u32)]) -> BTreeSet<(u32, u32)> {
    let all = (0..nodes).flat_map(|from| (0..nodes).map(move |to| (from, to)));
    all.filter(|link| link.0 != link.1 && !not.contains(link)).collect()
}

#[test]
fn a_latency_lies_within_the_bounds_of_its_model() {
    let lasting = |latency| {
        let mut all = latencies(latency);
        assert_eq!(all.len(), 10_000);
        all.sort_unstable();
        all
    };
    let (shortest, longest) = (us(500).as_nanos(), ms(3).as_nanos());
    assert!(lasting(ms(3).into()).iter().all(|&nanos| nanos == longest), "fixed");
    let uniform = lasting(DelayDistribution::Uniform { from: us(500), to: ms(3) });
    assert!(uniform[0] >= shortest && uniform[9_999] <= longest);
    // With 10,000 samples over a 2.5 ms range, the extremes should be within 10 µs of the bounds.
    assert!(uniform[0] < shortest + 10_000 && uniform[9_999] > longest - 10_000);
    let exponential = lasting(DelayDistribution::Exponential { mean: us(500), max: ms(3) });
    assert_eq!(exponential[9_999], longest, "limited to the maximum");
    let mean = exponential.iter().sum::<u64>() / 10_000;
    // Latencies are capped at six times the 500 µs mean, so their expected mean is 500 µs · (1 − e⁻⁶) = 498.8 µs. Allow
    // five standard errors of 5 µs each.
    assert!((473_800..523_800).contains(&mean), "a mean of {mean} ns");
    let log_normal =
        lasting(DelayDistribution::LogNormal { median: us(500), p99: ms(2), max: ms(3) });
    // The sample median should be within five standard errors of 500 µs. The standard error is 500 µs · 1.253 · σ /
    // √10,000 = 3.7 µs, where σ = ln 4 / 2.326 is the shape parameter of the log-normal distribution.
    assert!((481_000..519_000).contains(&log_normal[5_000]), "{} ns", log_normal[5_000]);
    assert!(log_normal[9_999] <= longest);
}

#[test]
fn the_share_of_messages_lost_is_what_the_link_says() {
    let (received, counted) =
        stream(LinkSettings { loss: Probability::from_percent(20), ..LinkSettings::default() });
    // With 20% loss, about 8,000 of the 10,000 messages should arrive. Allow five standard deviations (σ = 40).
    assert!((7_800..8_200).contains(&received.len()), "{} of 10,000", received.len());
    assert_eq!(counted.lost as usize + received.len(), 10_000);
    assert!(received.is_sorted());
}

#[test]
fn the_share_of_duplicated_messages_is_what_the_link_says() {
    let link = LinkSettings { duplicate: Probability::from_percent(20), ..LinkSettings::default() };
    let (received, counted) = stream(link);
    let different: BTreeSet<u64> = received.iter().copied().collect();
    assert_eq!(different.len(), 10_000, "nothing is lost");
    let twice = received.len() - 10_000;
    assert!((1_800..2_200).contains(&twice), "{twice} of 10,000 arrived twice");
    assert_eq!(counted.duplicated as usize, twice);
}

#[test]
fn a_reordered_message_takes_ten_times_as_long_and_others_overtake_it() {
    let some = Probability::from_percent(10);
    let (received, _) =
        stream(LinkSettings { latency: ms(1).into(), reorder: some, ..LinkSettings::default() });
    assert_eq!(received.len(), 10_000);
    assert!(!received.is_sorted());
    let calm: Vec<u64> =
        stream(LinkSettings { latency: ms(1).into(), ..LinkSettings::default() }).0;
    assert!(calm.is_sorted(), "without reordering they arrive in order");
    // Count the messages that were overtaken by later messages, which only happens if the network delayed them. Expect
    // about 1,000, with a standard deviation of 30.
    let ahead =
        received.iter().enumerate().filter(|(place, number)| **number < *place as u64).count();
    assert!((850..1_150).contains(&ahead), "{ahead} of 10,000 were overtaken");
}

#[test]
fn a_partition_separates_its_groups_and_no_other_node() {
    let groups = vec![machines(&[0, 1]), machines(&[2]), machines(&[3])];
    let plan = with_fault(plan(5, us(100), 60), 20, 40, FaultKind::Partition { groups });
    let separated = [(0, 2), (0, 3), (1, 2), (1, 3), (2, 3)];
    let both_ways: Vec<_> = separated.into_iter().flat_map(|(a, b)| [(a, b), (b, a)]).collect();
    assert_eq!(links(&plan, 0, 19), all_but(5, &[]));
    assert_eq!(links(&plan, 20, 40), all_but(5, &both_ways), "n4 is in no group");
    assert_eq!(links(&plan, 41, 60), all_but(5, &[]));
}

#[test]
fn overlapping_partitions_add_up() {
    let first = FaultKind::Partition { groups: vec![machines(&[0]), machines(&[1, 2])] };
    let second = FaultKind::Partition { groups: vec![machines(&[0, 1]), machines(&[2])] };
    let plan = with_fault(plan(3, us(100), 60), 10, 30, first);
    let plan = with_fault(plan, 20, 40, second);
    let n0_alone = [(0, 1), (1, 0), (0, 2), (2, 0)];
    let n2_alone = [(0, 2), (2, 0), (1, 2), (2, 1)];
    assert_eq!(links(&plan, 10, 19), all_but(3, &n0_alone));
    assert_eq!(links(&plan, 20, 29), all_but(3, &[n0_alone, n2_alone].concat()));
    assert_eq!(links(&plan, 31, 39), all_but(3, &n2_alone), "the second outlasts the first");
}

#[test]
fn a_cut_is_one_way() {
    let cut = FaultKind::Cut { from: machines(&[0]), to: machines(&[1, 2]) };
    let plan = with_fault(plan(3, us(100), 60), 20, 40, cut);
    assert_eq!(links(&plan, 20, 40), all_but(3, &[(0, 1), (0, 2)]));
}

#[test]
fn messages_in_flight_when_a_cut_begins_are_lost_too() {
    let cut = FaultKind::Cut { from: machines(&[0]), to: machines(&[1]) };
    let plan = with_fault(plan(2, ms(5), 60), 20, 40, cut);
    let (run, log) = simulate(test_setup(1, &plan, heartbeats));
    let arrivals = |from, to| {
        let heartbeats = log.timed("s1 <- s0");
        heartbeats
            .into_iter()
            .filter(|beat| (at(from)..=at(to)).contains(&sim_core::Time::from_nanos(beat.0)))
            .count()
    };
    assert_eq!(arrivals(0, 19), 14, "sent from 1 ms to 14 ms");
    assert_eq!(arrivals(20, 44), 0, "neither messages in flight nor new ones");
    assert_eq!(arrivals(45, 60), 16, "sent from 40 ms on");
    assert_eq!(log.starting("undelivered s0 -> s1 Cut").len(), 5);
    assert_eq!(run.counters().cut, 5 + 20, "in flight, and new");
}

#[test]
fn a_clog_holds_messages_and_releases_them_in_order() {
    let clog = FaultKind::Clog { from: machines(&[0]), to: machines(&[1]) };
    let plan = with_fault(plan(2, us(100), 60), 20, 40, clog);
    let (run, log) = simulate(test_setup(1, &plan, heartbeats));
    let received = log.timed("s1 <- s0");
    let numbers: Vec<String> = received.iter().map(|beat| beat.1.clone()).collect();
    let expected: Vec<String> = (1..=59).map(|beat| format!("s1 <- s0 {beat}")).collect();
    assert_eq!(numbers, expected, "none is lost, and none overtakes another");
    let at_the_end = received.iter().filter(|beat| beat.0 == at(40).as_nanos()).count();
    assert_eq!(at_the_end, 20);
    assert_eq!(run.counters().held, 20);
    assert_eq!(log.starting("s0 <- s1").len(), 59, "the way back is free");
}

#[test]
fn overlapping_clogs_release_their_messages_with_the_last_one() {
    let clog = || FaultKind::Clog { from: machines(&[0]), to: machines(&[1]) };
    let plan = with_fault(with_fault(plan(2, us(100), 60), 20, 30, clog()), 25, 40, clog());
    let log = log_of(1, &plan, heartbeats);
    let at_the_end =
        log.timed("s1 <- s0").iter().filter(|beat| beat.0 == at(40).as_nanos()).count();
    assert_eq!(at_the_end, 20);
}

#[test]
fn one_link_may_differ_from_all_others() {
    let mut plan = plan(3, ms(1), 50);
    let ends = (Endpoint::Machine(MachineId(0)), Endpoint::Machine(MachineId(1)));
    let slow = LinkSettings { latency: ms(20).into(), ..LinkSettings::default() };
    plan.network.overrides.insert(ends, slow);
    let log = log_of(1, &plan, heartbeats);
    let first = |line| log.when(line)[0];
    assert_eq!(first("s1 <- s0 1"), 21_000);
    assert_eq!([first("s0 <- s1 1"), first("s2 <- s0 1"), first("s1 <- s2 1")], [2_000; 3]);
}

#[test]
fn latencies_between_regions_come_from_their_matrix() {
    let mut plan = plan(4, ms(1), 100);
    plan.network.regions.of = vec![Some(0), Some(0), Some(1)];
    plan.network.regions.latency =
        [((0, 0), ms(2).into()), ((0, 1), ms(30).into()), ((1, 0), ms(40).into())].into();
    let log = log_of(1, &plan, heartbeats);
    let first = |line| log.when(line)[0];
    assert_eq!(first("s1 <- s0 1"), 3_000, "within a region");
    assert_eq!(first("s2 <- s0 1"), 31_000, "to the other region");
    assert_eq!(first("s0 <- s2 1"), 41_000, "and back");
    assert_eq!(first("s3 <- s0 1"), 2_000, "a node without a region has the default latency");
}

#[test]
fn a_link_fault_changes_how_messages_travel_and_ends() {
    let lossy = LinkSettings { loss: Probability::ALWAYS, ..LinkSettings::default() };
    let slow = LinkSettings { latency: us(700).into(), ..LinkSettings::default() };
    let from_to = |link| FaultKind::Link { from: machines(&[0]), to: machines(&[1]), link };
    let plan = with_fault(plan(2, us(100), 60), 10, 40, from_to(slow));
    let plan = with_fault(plan, 20, 30, from_to(lossy));
    let log = log_of(1, &plan, heartbeats);
    let sent_at = |millis: u64| log.when(&format!("s1 <- s0 {millis}"));
    assert_eq!(sent_at(5), [5_100]);
    assert_eq!(sent_at(15), [15_700]);
    assert_eq!(sent_at(25), [], "the later of two faults counts");
    assert_eq!(sent_at(35), [35_700]);
    assert_eq!(sent_at(45), [45_100]);
    assert_eq!(log.when("s0 <- s1 25"), [25_100]);
}

#[test]
fn healing_ends_every_fault_of_the_network() {
    let faults = [
        FaultKind::Partition { groups: vec![machines(&[0]), machines(&[1, 2])] },
        FaultKind::Cut { from: machines(&[0]), to: machines(&[2]) },
        FaultKind::Clog { from: machines(&[1]), to: machines(&[2]) },
        FaultKind::Link {
            from: machines(&[2]),
            to: machines(&[1]),
            link: LinkSettings { loss: Probability::ALWAYS, ..LinkSettings::default() },
        },
    ];
    let faulty = faults
        .into_iter()
        .fold(plan(3, us(100), 60), |plan, fault| with_permanent(plan, 10, fault));
    assert_eq!(links(&faulty, 10, 60), BTreeSet::new());
    let healed = with_permanent(faulty, 30, FaultKind::Heal);
    assert_eq!(links(&healed, 11, 29), BTreeSet::new());
    assert_eq!(links(&healed, 30, 60), all_but(3, &[]));
    let log = log_of(1, &healed, heartbeats);
    assert!(log.has("s2 <- s1 15"), "clogged messages arrive");
}

#[test]
fn a_partition_may_name_clients() {
    fn answers(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Request(id, asked) = input {
            cx.reply(id, asked);
        }
    }
    let alone = vec![vec![Endpoint::Client(ClientId(0))], machines(&[0])];
    let plan = with_fault(plan(1, us(100), 2_000), 0, 500, FaultKind::Partition { groups: alone });
    let mut setup = test_setup(1, &plan, answers);
    setup.plan.clients.count = 2;
    setup.plan.clients.until = at(1);
    setup.workload = Some(std::rc::Rc::new(|id, _| u64::from(id.number)));
    let (run, _) = simulate(setup);
    let first =
        |client| run.history().operations().iter().find(|one| one.id.client == ClientId(client));
    let ended = |client| first(client).and_then(|one| one.ended).unwrap().time;
    assert_eq!(ended(1), sim_core::Time::ZERO + us(200));
    assert!(ended(0) > at(500) && ended(0) < at(760), "a retry succeeds after the partition");
}

#[test]
fn a_node_reaches_itself_over_the_network() {
    fn sends_to_itself(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start = input {
            cx.send(cx.me(), 1);
        }
    }
    let log = log_of(1, &plan(2, ms(3), 60), sends_to_itself);
    assert_eq!(log.when("s0 <- s0 1"), [3_000]);
}
