//! Tests that schedules and deciders can override individual decisions without affecting any others.

use std::cell::RefCell;
use std::rc::Rc;

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::DeliveryOutcome;
use sim_core::internal::decide::{
    DecisionHook, MidStepCrash, PacketHeader, PacketKind, SurvivingWrites,
};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan, RequestPacing};
use sim_core::internal::schedule::{
    DecisionSchedule, ScheduledDecision, ScheduledDelivery, StepKind,
};
use sim_core::protocol::MessageKindId;
use sim_core::{ClientId, Context, Duration, MachineId, NodeId};

/// n0 sends a random number to n1 about every ten milliseconds; n1 persists it and sends it back.
fn beats(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.me == NodeId(0) => cx.set_timer(1, ms(10)),
        Input::Timer(_) => {
            let said = cx.choose(1_000);
            cx.send(NodeId(1), said);
            cx.set_timer(1, DelayDistribution::Uniform { from: ms(10), to: ms(12) });
        }
        Input::Message(_, received) => {
            cx.persist(received);
            me.memory.push(received);
            cx.send(NodeId(0), received);
        }
        _ => {}
    }
}

fn two() -> Plan {
    let latency = DelayDistribution::Uniform { from: ms(1), to: ms(2) };
    with_link(plan(2, ms(1), 100), LinkSettings { latency, ..LinkSettings::default() })
}

fn scheduled(
    plan: &Plan,
    decisions: &[ScheduledDecision],
) -> (TestSimulation, EventLog, Vec<bool>) {
    let schedule = Rc::new(RefCell::new(DecisionSchedule::new(decisions)));
    let mut setup = test_setup(3, plan, beats);
    setup.decider = Some(schedule.clone());
    let (run, log) = simulate(setup);
    let taken = schedule.borrow().taken().to_vec();
    (run, log, taken)
}

fn message(nth: u64, delivery: ScheduledDelivery) -> ScheduledDecision {
    let (from, to) = (Endpoint::Machine(MachineId(0)), Endpoint::Machine(MachineId(1)));
    ScheduledDecision::Message {
        sent: PacketHeader { from, to, what: PacketKind::Message(MessageKindId(0)) },
        nth,
        delivery,
    }
}

/// The messages that n1 received from n0, with their times.
fn received(log: &EventLog) -> Vec<(u64, String)> {
    log.timed("s1 <- s0")
}

#[test]
fn an_empty_schedule_changes_nothing() {
    let (run, _, _) = scheduled(&two(), &[]);
    let (plain, _) = simulate(test_setup(3, &two(), beats));
    assert_eq!(run.fingerprint(), plain.fingerprint());
}

#[test]
fn a_decision_loses_delays_or_duplicates_one_message_and_no_other() {
    let usual = received(&scheduled(&two(), &[]).1);
    let (_, log, taken) = scheduled(&two(), &[message(3, ScheduledDelivery::Lost)]);
    let mut without = usual.clone();
    let third = without.remove(2);
    assert_eq!((received(&log), taken), (without.clone(), vec![true]));

    let late = ScheduledDelivery::Arrives { after: Some(ms(5)), copy: None };
    let (_, log, _) = scheduled(&two(), &[message(3, late)]);
    let sent = log.when_nanos("s0 timer 1")[2];
    let mut expected = without;
    expected.insert(2, (sent + 5_000_000, third.1.clone()));
    assert_eq!(received(&log), expected);

    let twice = ScheduledDelivery::Arrives { after: None, copy: Some(ms(6)) };
    let (_, log, _) = scheduled(&two(), &[message(3, twice)]);
    let mut expected = usual;
    expected.insert(3, (sent + 6_000_000, third.1));
    assert_eq!(received(&log), expected);
}

#[test]
fn a_decision_delivers_a_message_that_was_drawn_as_lost() {
    let mut plan = two();
    plan.network.link.loss = Probability::ALWAYS;
    let arrives = ScheduledDelivery::Arrives { after: Some(ms(3)), copy: None };
    let copied = ScheduledDelivery::Arrives { after: None, copy: Some(ms(4)) };
    let (_, log, taken) = scheduled(&plan, &[message(1, arrives), message(2, copied)]);
    assert_eq!((received(&log).len(), taken), (2, vec![true, true]));
}

#[test]
fn a_cut_link_stays_cut_and_the_decision_is_not_taken() {
    let groups = vec![machines(&[0]), machines(&[1])];
    let plan = with_fault(two(), 0, 200, FaultKind::Partition { groups });
    let late = ScheduledDelivery::Arrives { after: Some(ms(5)), copy: None };
    let (_, log, taken) = scheduled(&plan, &[message(1, late)]);
    assert_eq!((received(&log).len(), taken), (0, vec![false]));
}

#[test]
fn the_nth_length_of_a_timer_and_the_nth_choice_are_as_chosen() {
    let timer =
        |nth, is| ScheduledDecision::Timer { machine: MachineId(0), timer: "1".into(), nth, is };
    let choice = |nth, is| ScheduledDecision::Choice { machine: MachineId(0), nth, is };
    let decisions = [timer(2, ms(20)), choice(2, 7), choice(3, 1_000), timer(99, ms(1))];
    let (_, log, taken) = scheduled(&two(), &decisions);
    assert_eq!(log.when("s0 timer 1")[..2], [10_000, 30_000]);
    assert_eq!(received(&log)[1].1, "s1 <- s0 7");
    assert_eq!(
        taken,
        [true, true, false, false],
        "1,000 is out of range, and there is no 99th timer"
    );
}

#[test]
fn the_nth_sync_and_the_nth_gap_are_as_chosen() {
    let sync = |nth, is| ScheduledDecision::Sync { machine: MachineId(1), nth, is };
    let mut plan = two();
    plan.disk.fsync = ms(1).into();
    let (_, log, taken) = scheduled(&plan, &[sync(2, ms(5)), sync(99, ms(5))]);
    let durable = log.when("s1! durable");
    let written: Vec<u64> = received(&log).iter().map(|(at, _)| at / 1_000).collect();
    assert_eq!([durable[0] - written[0], durable[1] - written[1]], [1_000, 5_000]);
    assert_eq!(taken, [true, false]);

    plan.clients.count = 1;
    plan.clients.pace = RequestPacing::Open { every: ms(10) };
    let gap = |nth, is| ScheduledDecision::Gap { client: ClientId(0), nth, is };
    let decisions = [gap(1, ms(30)), gap(2, ms(7)), gap(3, Duration::MAX)];
    let schedule = Rc::new(RefCell::new(DecisionSchedule::new(&decisions)));
    let mut setup = test_setup(3, &plan, beats);
    setup.workload = Some(Rc::new(|_, draw| draw.below(100)));
    setup.decider = Some(schedule.clone());
    let (_, log) = simulate(setup);
    let invoked: Vec<u64> = log.timed("c1#1 invokes").iter().map(|(at, _)| *at).collect();
    assert_eq!(invoked, [30_000_000]);
    assert_eq!(schedule.borrow().taken(), [true; 3], "with no request after the third gap");
}

#[test]
fn a_crash_happens_between_the_chosen_effects() {
    let crash = |after, lasting| ScheduledDecision::Crash {
        machine: MachineId(1),
        step: StepKind::Message(MessageKindId(0)),
        nth: 3,
        crash: MidStepCrash { after, lasting },
    };
    let mut plan = two();
    plan.disk.fsync = ms(1).into();
    let (_, log, taken) = scheduled(&plan, &[crash(2, Some(ms(15)))]);
    assert_eq!(taken, [true]);
    let crashed = log.when("s1! crashes after 2 of 3");
    assert_eq!(crashed.len(), 1, "after the barrier and before the answer: {log:?}");
    assert_eq!(log.when("s1! restarts"), [crashed[0] + 15_000]);
    assert_eq!(log.starting("s0 <- s1").len(), received(&log).len() - 1);

    let (_, log, _) = scheduled(&plan, &[crash(0, None)]);
    assert_eq!(log.when("s1! crashes after 0 of 3").len(), 1);
    assert!(!log.has("s1! restarts"), "the fault is permanent");
    let (_, log, taken) = scheduled(&plan, &[crash(4, None)]);
    assert_eq!((taken, log.starting("s1! crashes").len()), (vec![false], 0));
}

#[test]
fn a_chosen_crash_is_a_fault_after_which_liveness_properties_have_their_time() {
    let liveness = |setup: &mut TestSetup| {
        let liveness = StoredValueChecker { what: 5, since: None, lasting: false };
        setup.liveness_checks.push(("five", ms(30), Box::new(liveness)));
        let choice = ScheduledDecision::Choice { machine: MachineId(0), nth: 4, is: 5 };
        let step = StepKind::Message(MessageKindId(0));
        let crash = MidStepCrash { after: 1, lasting: Some(ms(1)) };
        let crash = ScheduledDecision::Crash { machine: MachineId(1), step, nth: 2, crash };
        let schedule = DecisionSchedule::new(&[choice, crash]);
        setup.decider = Some(Rc::new(RefCell::new(schedule)));
    };
    let mut setup = test_setup(3, &two(), beats);
    liveness(&mut setup);
    let (run, _) = simulate(setup);
    assert_eq!(
        run.violation(),
        None,
        "the fourth number is sent more than 30 ms after the beginning"
    );
}

/// A hook that records some of the decisions that it is asked about, and overrides several with fixed values:
/// - A crash happens after all the effects of its step. One unsynced write survives, and the next is torn.
/// - An fsync takes 7 ms.
/// - A client waits 40 ms between tasks.
#[derive(Default)]
struct FixedDecisionHook {
    seen: Vec<String>,
}

impl DecisionHook for FixedDecisionHook {
    fn delivery(&mut self, sent: &PacketHeader, drawn: DeliveryOutcome) -> DeliveryOutcome {
        self.seen.push(format!("{sent:?}"));
        drawn
    }

    fn left(&mut self, _: MachineId, drawn: SurvivingWrites) -> SurvivingWrites {
        self.seen.push(format!("{drawn:?}"));
        SurvivingWrites { kept: 1, torn: true }
    }

    fn crash_point(&mut self, _: MachineId, effects: usize, _: usize) -> usize {
        effects
    }

    fn fsync(&mut self, _: MachineId, _: Duration) -> Duration {
        ms(7)
    }

    fn entropy(&mut self, _: MachineId, _: u64) -> u64 {
        self.seen.push("entropy".into());
        1
    }

    fn gap(&mut self, _: ClientId, _: Duration) -> Duration {
        ms(40)
    }
}

#[test]
fn disks_clients_and_the_point_of_a_crash_can_be_decided_too() {
    let handler = |_: &mut TestNode, cx: &mut Context<TestNode>, input: Input| match input {
        Input::Start => {
            let _ = cx.entropy();
            cx.set_timer(1, ms(50));
            cx.persist(9);
        }
        Input::Timer(_) => (1..=2).for_each(|record| cx.write(record)),
        Input::Request(id, _) => cx.reply(id, 1),
        _ => {}
    };
    let mut plan = with_fault(plan(1, ms(1), 100), 45, 60, crash_mid_step(0));
    plan.clients.count = 1;
    plan.clients.mix = vec![1];
    let decider = Rc::new(RefCell::new(FixedDecisionHook::default()));
    let mut setup = test_setup(3, &plan, handler);
    setup.workload = Some(Rc::new(|_, draw| draw.below(100)));
    setup.decider = Some(decider.clone());
    let (_, log) = simulate(setup);
    assert_eq!(log.when("s0! durable")[0], 7_000);
    assert_eq!(log.when("s0! crashes after 2 of 2"), [50_000]);
    assert_eq!(log.timed("c1#1 invokes").first().unwrap().0, 40_000_000);
    let restarted = log.when("s0! restarts");
    assert_eq!(restarted.len(), 1);
    let seen = decider.borrow().seen.join("\n");
    for part in
        ["SurvivingWrites { kept: 0, torn: false }", "entropy", "what: Request", "what: Reply"]
    {
        assert!(seen.contains(part), "{part}: {seen}");
    }
}
