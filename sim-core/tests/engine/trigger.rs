//! Tests for triggers, which inject ordinary faults when a protocol event occurs.

use std::cell::RefCell;
use std::rc::Rc;

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::ProcessStatus;
use sim_core::internal::decide::DecisionHook;
use sim_core::internal::fault::{Fault, FaultCategory, FaultKind};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::rng::RngKey;
use sim_core::internal::schedule::StepKind;
use sim_core::internal::trigger::{
    IT, MessageTampering, RECEIVER, Trigger, TriggeredAction, TriggeredFault,
};
use sim_core::protocol::MessageKindId;
use sim_core::{Context, MachineId, NodeId, Time};

/// n0 sends a message every ten milliseconds; n1 persists it, and then answers.
fn sends(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start if me.me == NodeId(0) => cx.set_timer(1, ms(10)),
        Input::Timer(_) => {
            cx.send(NodeId(1), 1);
            cx.set_timer(1, ms(10));
        }
        Input::Message(_, heard) if me.me == NodeId(1) => {
            cx.persist(heard);
            cx.reached("kept");
            cx.send(NodeId(0), 2);
        }
        _ => {}
    }
}

fn two() -> Plan {
    let mut plan = plan(2, ms(1), 100);
    plan.disk.fsync = ms(2).into();
    plan
}

fn crash(machines: &[MachineId]) -> TriggeredAction {
    TriggeredAction::Fault(FaultKind::Crash { machines: machines.to_vec(), mid_step: false })
}

fn triggered(triggers: &[TriggeredFault]) -> (TestSimulation, EventLog) {
    let mut plan = two();
    plan.triggers = triggers.to_vec();
    simulate(test_setup(3, &plan, sends))
}

fn started() -> Trigger {
    Trigger::Step(StepKind::Timer("1".into()))
}

#[test]
fn a_trigger_fires_after_its_event_and_its_fault_ends() {
    let set = TriggeredFault::set(Trigger::Reached("kept"), crash(&[IT]), at(90));
    let (after, lasting) = (ms(4).into(), Some(ms(5).into()));
    let (run, log) = triggered(&[TriggeredFault { after, lasting, times: 1, ..set }]);
    // The message is sent at 10 ms and received at 11 ms. The coverage point is reached when the write is durable, at
    // 13 ms.
    assert_eq!(log.when("s1! springs a trap"), [13_000]);
    assert_eq!((log.when("crash begins"), log.when("crash ends")), (vec![17_000], vec![22_000]));
    assert_eq!(run.counters().faults[FaultCategory::Crash as usize], 1);
    assert_eq!(run.counters().sprung, [1]);
}

#[test]
fn a_fault_without_delay_begins_after_the_step() {
    let set = TriggeredFault::set(Trigger::Reached("kept"), crash(&[IT]), at(90));
    let (_, log) = triggered(&[TriggeredFault { nth: Some(1), ..set }]);
    assert_eq!(log.when_nanos("s1! crashes"), [13_000_001]);
    assert!(log.has("s0 <- s1 2") || log.has("s1: -> n0 2"), "{log:?}");
}

#[test]
fn a_mid_step_crash_comes_right_after_the_effect_that_triggered_it() {
    let cut = |when| {
        let (_, log) = triggered(&[TriggeredFault {
            nth: Some(1),
            ..TriggeredFault::set(when, TriggeredAction::CutStep, at(90))
        }]);
        log.starting("s1! crashes")
    };
    // The step has four effects: a write, a flush, a coverage point and a message.
    assert_eq!(cut(Trigger::Persisted), ["s1! crashes after 2 of 4"]);
    assert_eq!(cut(Trigger::Reached("kept")), ["s1! crashes after 3 of 4"]);
    assert_eq!(cut(Trigger::Role("node")).len(), 0, "the first step of n1 has no effects");
}

#[test]
fn a_trigger_finds_the_node_that_has_a_role_already_or_else_the_next_to_take_it() {
    let crashes = |nth, until: Option<Time>| {
        let set = TriggeredFault::set(Trigger::Role("node"), crash(&[IT]), at(90));
        let mut plan = two();
        plan.triggers = vec![TriggeredFault { nth, from: at(50), times: 1, ..set }];
        // Crash both nodes at 40 ms, and keep them down until the time given by `until`.
        let down = FaultKind::Crash { machines: vec![MachineId(0), MachineId(1)], mid_step: false };
        let down = until.map(|until| Fault::new(at(40), Some(until), down));
        plan.faults.extend(down);
        simulate(test_setup(3, &plan, sends)).1.when_nanos("crash begins")
    };
    assert_eq!(crashes(None, None), [], "no node takes the role after 50 ms");
    assert_eq!(crashes(Some(0), None), [50_000_001]);
    assert_eq!(crashes(Some(0), Some(at(60))), [40_000_000, 60_000_001]);
}

#[test]
fn the_message_that_fires_a_trigger_can_be_lost_delayed_or_duplicated() {
    let with = |tampering, nth| {
        let set = TriggeredFault::set(
            Trigger::Message(MessageKindId(0)),
            TriggeredAction::Tamper(tampering),
            at(90),
        );
        triggered(&[TriggeredFault { nth: Some(nth), ..set }])
    };
    let (run, log) = with(MessageTampering::Drop, 1);
    assert_eq!(log.when("s1 <- s0 1")[0], 21_000, "the first is lost");
    assert_eq!(run.counters().faults[FaultCategory::Drop as usize], 1);
    let (run, log) = with(MessageTampering::Delay(ms(5).into()), 1);
    assert_eq!(log.when("s1 <- s0 1")[0], 15_000);
    assert_eq!(run.counters().faults[FaultCategory::Delay as usize], 1);
    let (run, log) = with(MessageTampering::Copy(ms(5).into()), 3);
    assert_eq!(log.when("s1 <- s0 1")[..3], [11_000, 21_000, 25_000]);
    assert_eq!(
        (run.counters().duplicated, run.counters().faults[FaultCategory::Copy as usize]),
        (1, 1)
    );
}

#[test]
fn a_trigger_respects_its_limit_cooldown_and_window() {
    let sprung = |trigger: TriggeredFault| {
        triggered(&[trigger]).0.counters().sprung.first().copied().unwrap_or(0)
    };
    let pause = FaultKind::Pause { machines: vec![MachineId(1)] };
    let set = TriggeredFault::set(started(), TriggeredAction::Fault(pause), at(1_000));
    let set = TriggeredFault { lasting: Some(ms(1).into()), ..set };
    // The timer fires at 10, 20, …, 90 and 100 ms.
    assert_eq!(sprung(set.clone()), 10);
    assert_eq!(sprung(TriggeredFault { times: 3, ..set.clone() }), 3);
    assert_eq!(sprung(TriggeredFault { rest: ms(25), ..set.clone() }), 4, "at 10, 40, 70 and 100");
    assert_eq!(sprung(TriggeredFault { from: at(35), until: at(75), ..set.clone() }), 4);
    assert_eq!(sprung(TriggeredFault { chance: Probability::NEVER, ..set.clone() }), 0);
    let late = TriggeredFault { after: ms(50).into(), until: at(75), ..set };
    assert_eq!(sprung(late), 2, "no fault begins after the end of its trap");
}

#[test]
fn the_faults_of_a_trigger_end_with_it() {
    let set = TriggeredFault::set(started(), crash(&[MachineId(1)]), at(40));
    let (_, log) = triggered(&[TriggeredFault { lasting: Some(ms(500).into()), times: 1, ..set }]);
    assert_eq!(log.when_nanos("crash ends"), [39_999_999]);
}

#[test]
fn a_node_crashed_mid_step_restarts_before_the_next_fault_begins() {
    let cut = TriggeredFault::set(Trigger::Reached("kept"), TriggeredAction::CutStep, at(40));
    let mut plan = two();
    plan.triggers = vec![TriggeredFault { lasting: Some(ms(500).into()), times: 1, ..cut }];
    let kind = FaultKind::Pause { machines: vec![MachineId(1)] };
    plan.faults = vec![Fault::new(at(40), None, kind)];
    let (run, log) = simulate(test_setup(3, &plan, sends));
    assert_eq!(log.starting("s1! crashes").len(), 1);
    assert_eq!(run.status(MachineId(1)), ProcessStatus::Paused, "the fault is permanent");
}

#[test]
fn a_trigger_can_affect_the_receiver_of_the_message() {
    let ends = |machine| vec![Endpoint::Machine(machine)];
    let cut = FaultKind::Cut { from: ends(RECEIVER), to: ends(IT) };
    let set = TriggeredFault::set(
        Trigger::Message(MessageKindId(0)),
        TriggeredAction::Fault(cut),
        at(90),
    );
    let (run, log) = triggered(&[TriggeredFault { nth: Some(1), ..set }]);
    assert_eq!(log.when("s0 <- s1 2").len(), 0);
    assert_eq!(run.counters().faults[FaultCategory::Cut as usize], 1);
}

#[test]
fn a_trigger_changes_nothing_that_it_does_not_touch() {
    let set = TriggeredFault::set(started(), crash(&[IT]), at(1_000));
    let never = triggered(&[TriggeredFault { nth: Some(1_000), ..set }]).1;
    assert_eq!(never.lines(), triggered(&[]).1.lines());
}

#[test]
fn the_faults_of_a_trigger_give_the_same_run_when_they_are_planned() {
    let mut plan = plan(2, ms(1), 100);
    let latency = DelayDistribution::Uniform { from: ms(1), to: ms(7) };
    plan.network.link.latency = latency;
    let pause = FaultKind::Pause { machines: vec![IT] };
    let set = TriggeredFault::set(
        Trigger::Message(MessageKindId(0)),
        TriggeredAction::Fault(pause),
        at(90),
    );
    let (after, lasting) =
        (DelayDistribution::Uniform { from: ms(0), to: ms(9) }, Some(ms(3).into()));
    plan.triggers =
        vec![TriggeredFault { after, lasting, chance: Probability::from_percent(60), ..set }];
    let (run, triggered) = simulate(test_setup(3, &plan, sends));
    let faults: Vec<Fault> = run.plan().faults.clone();
    assert!(faults.len() > 1, "{faults:?}");
    plan.triggers.clear();
    plan.faults = faults;
    plan.faults.sort_by_key(|fault| fault.at);
    let planned = simulate(test_setup(3, &plan, sends)).1;
    let without = |log: &EventLog| {
        let lines = log.lines();
        let sprung = |line: &String| line.ends_with("springs a trap");
        lines.into_iter().filter(|(_, line)| !sprung(line)).collect::<Vec<_>>()
    };
    assert_eq!(without(&planned), without(&triggered));
}

#[test]
fn a_decider_sees_and_replaces_the_draws_of_a_trigger() {
    /// Records the trigger's random keys, and replaces them with a constant.
    struct FixedRngKeyHook(Vec<RngKey>);

    impl DecisionHook for FixedRngKeyHook {
        fn trigger(&mut self, trigger: usize, drawn: RngKey) -> RngKey {
            assert_eq!(trigger, 0);
            self.0.push(drawn);
            RngKey::new(7)
        }
    }

    let mut plan = two();
    let set = TriggeredFault::set(started(), crash(&[MachineId(1)]), at(90));
    plan.triggers = vec![TriggeredFault { chance: Probability::from_percent(50), ..set }];
    let mut setup = test_setup(3, &plan, sends);
    let decider = Rc::new(RefCell::new(FixedRngKeyHook(Vec::new())));
    setup.decider = Some(decider.clone());
    let (run, _) = simulate(setup);
    let likely = RngKey::new(7).draw().chance(Probability::from_percent(50));
    let sprung = run.counters().sprung.first().copied().unwrap_or(0);
    assert_eq!(sprung, if likely { 8 } else { 0 });
    assert_eq!(decider.borrow().0.len(), 8);
}
