//! Tests for client pacing and retries, and for the deadlines on replies and liveness properties.

use std::cell::RefCell;
use std::rc::Rc;

use crate::common::*;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::client::SingleReplyClient;
use sim_core::history::{Operation, Outcome};
use sim_core::internal::check::{Violation, builtin};
use sim_core::internal::client::{Expectation, ScriptedTask};
use sim_core::internal::fault::{DiskFault, FaultKind};
use sim_core::internal::plan::{Endpoint, Plan, RequestPacing};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::{ClientId, Context, Duration, NodeId, RequestId, Time};

/// A handler that replies to each request with the request's value plus one.
fn answers(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let Input::Request(id, asked) = input {
        cx.reply(id, asked + 1);
    }
}

/// Redirects each client to the next node.
fn redirects(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let Input::Request(id, _) = input {
        let next = NodeId((cx.me().0 + 1) % 3);
        cx.redirect(id, Some(next));
    }
}

/// A handler in which n0 redirects every request, and the other nodes never answer.
fn only_one_redirects(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    if let (NodeId(0), Input::Request(id, _)) = (me.me, input) {
        cx.redirect(id, None);
    }
}

/// A handler that ignores all inputs, so no request is ever answered.
fn silent(_: &mut TestNode, _: &mut Context<TestNode>, _: Input) {}

/// Returns a test setup with `count` clients, whose requests are timed according to `pace`.
fn with_clients(mut plan: Plan, count: u32, pace: RequestPacing, handler: Handler) -> TestSetup {
    plan.clients.count = count;
    plan.clients.pace = pace;
    let mut setup = test_setup(1, &plan, handler);
    setup.workload = Some(Rc::new(|id, _| u64::from(id.number)));
    setup
}

fn scripted(
    plan: &Plan,
    handler: Handler,
    script: Vec<ScriptedTask<u64, u64>>,
) -> (TestSimulation, EventLog) {
    let mut setup = test_setup(1, plan, handler);
    setup.script = script;
    simulate(setup)
}

fn operations(run: &TestSimulation) -> Vec<Operation<u64, u64>> {
    run.history().operations().to_vec()
}

const CLOSED: RequestPacing =
    RequestPacing::Closed { think: DelayDistribution::Fixed(Duration::from_millis(10)) };

#[test]
fn in_an_open_loop_operations_arrive_at_the_configured_rate_whatever_the_answers() {
    let pace = RequestPacing::Open { every: ms(20) };
    let (run, _) = simulate(with_clients(plan(1, us(10), 100_000), 4, pace, answers));
    // Four clients each send a request every 20 ms on average for 100 s, so expect 20,000 requests. Allow five standard
    // deviations (σ = 141).
    let count = run.history().operations().len();
    assert!((19_293..20_707).contains(&count), "{count} operations");
    let arrivals: Vec<Time> = operations(&run).iter().map(|one| one.invoked.time).collect();
    let long = arrivals.windows(2).filter(|pair| pair[1].since(pair[0]) > ms(5)).count();
    // The gaps between requests are exponentially distributed, so each exceeds the 5 ms mean with probability 1/e.
    // Expect about 7,358 of the 20,000 gaps to do so (σ = 68).
    assert!((6_750..7_970).contains(&long), "{long} long gaps");
}

#[test]
fn in_a_closed_loop_the_next_operation_follows_the_last_answer() {
    let (run, _) = simulate(with_clients(plan(1, ms(1), 1_000), 1, CLOSED, answers));
    let times: Vec<u64> =
        operations(&run).iter().map(|one| one.invoked.time.as_nanos() / 1_000_000).collect();
    // Each cycle is 10 ms of think time plus a 2 ms round trip.
    let expected: Vec<u64> = (0..83).map(|number| 10 + 12 * number).collect();
    assert_eq!(times, expected);
}

#[test]
fn clients_start_and_stop_at_their_configured_times() {
    let mut setup = with_clients(plan(1, ms(1), 1_000), 3, CLOSED, answers);
    setup.plan.clients.from = at(300);
    setup.plan.clients.until = at(500);
    let (run, _) = simulate(setup);
    let operations = operations(&run);
    assert_eq!(operations.first().unwrap().invoked.time, at(310));
    assert!(operations.last().unwrap().invoked.time < at(500));
    assert_eq!(operations.len(), 3 * 16);
}

#[test]
fn operations_of_a_busy_client_wait_and_run_in_order() {
    let script = (0..4).map(|line| request(10 + line, 1, 100 + line)).collect();
    let mut slow = plan(2, ms(1), 1_000);
    slow.clients.timeout = ms(200);
    // The client is co-located with n1. Both nodes are down, so every operation times out.
    let (run, _) = scripted(
        &with_permanent(
            slow,
            0,
            FaultKind::Crash {
                machines: vec![sim_core::MachineId(0), sim_core::MachineId(1)],
                mid_step: false,
            },
        ),
        answers,
        script,
    );
    let seen: Vec<(u64, u64, u32)> = operations(&run)
        .iter()
        .map(|one| (one.request, one.invoked.time.as_nanos() / 1_000_000, one.id.number))
        .collect();
    assert_eq!(seen, [(100, 10, 1), (101, 210, 2), (102, 410, 3), (103, 610, 4)]);
}

#[test]
fn an_unanswered_operation_ends_unknown_at_its_timeout() {
    let (run, log) = simulate(with_clients(plan(3, ms(1), 2_000), 1, CLOSED, silent));
    let first = &operations(&run)[0];
    assert_eq!(first.outcome, Outcome::Unknown);
    assert_eq!(first.ended.unwrap().time, at(10) + ms(1_000));
    assert_eq!(log.when("c1#1 -> n0"), [10_000, 760_000], "each retry goes to the next node");
    assert_eq!(log.when("c1#1 -> n1"), [260_000]);
    assert_eq!(log.when("c1#1 -> n2"), [510_000]);
}

#[test]
fn every_attempt_carries_the_same_id() {
    let (_, log) = simulate(with_clients(plan(3, ms(1), 1_000), 1, CLOSED, silent));
    let reached: Vec<String> =
        (0..3).flat_map(|machine| log.starting(&format!("s{machine} <= "))).collect();
    let expected = ["s0 <= c1#1 1", "s0 <= c1#1 1", "s1 <= c1#1 1", "s2 <= c1#1 1"];
    assert_eq!(reached, expected);
}

#[test]
fn an_answer_to_a_finished_operation_is_ignored() {
    let late = DelayDistribution::Fixed(ms(600));
    let mut plan = plan(2, ms(1), 5_000);
    plan.network.overrides.insert(
        (Endpoint::Machine(sim_core::MachineId(0)), Endpoint::Client(ClientId(0))),
        sim_core::internal::plan::LinkSettings { latency: late, ..plan.network.link },
    );
    let (run, log) = simulate(with_clients(plan, 1, CLOSED, answers));
    // The client retries at n1 after 250 ms, so n1's reply arrives before n0's.
    assert_eq!(log.when("c1#1 ends 2"), [262_000]);
    assert_eq!(log.starting("c1#1 <- ").len(), 2);
    assert!(
        operations(&run)
            .iter()
            .all(|one| one.ended.is_none() || one.outcome == Outcome::Ok(one.request + 1))
    );
}

#[test]
fn an_operation_is_refused_only_if_every_attempt_was_redirected() {
    let outcome = |handler| {
        operations(&simulate(with_clients(plan(3, ms(1), 1_100), 1, CLOSED, handler)).0)[0]
            .outcome
            .clone()
    };
    assert_eq!(outcome(redirects), Outcome::Refused, "redirected in a circle");
    assert_eq!(
        outcome(only_one_redirects),
        Outcome::Unknown,
        "the other nodes may have executed it"
    );
    let mut asked_once = with_clients(plan(3, ms(1), 1_100), 1, CLOSED, silent);
    asked_once.plan.clients.timeout = ms(100);
    assert_eq!(
        operations(&simulate(asked_once).0)[0].outcome,
        Outcome::Unknown,
        "and so may a single node"
    );
    let run = simulate(with_clients(plan(3, ms(1), 1_100), 1, CLOSED, redirects)).0;
    assert!(
        run.counters().events < 2_000,
        "a client pauses between redirections: {:?}",
        run.counters()
    );
}

#[test]
fn a_client_follows_a_redirection_and_keeps_to_the_node_that_answered() {
    fn n2_leads(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Request(id, asked) = input {
            if me.me == NodeId(2) { cx.reply(id, asked) } else { cx.redirect(id, Some(NodeId(2))) }
        }
    }
    let (_, log) = simulate(with_clients(plan(3, ms(1), 100), 1, CLOSED, n2_leads));
    assert_eq!(log.starting("c1#1 -> "), ["c1#1 -> n0", "c1#1 -> n2"]);
    assert_eq!(log.when("c1#1 ends 1"), [14_000]);
    assert_eq!(log.starting("c1#2 -> "), ["c1#2 -> n2"]);
}

fn violated(run: &TestSimulation) -> Option<&'static str> {
    run.violation().map(|violation| violation.property)
}

#[test]
fn a_scripted_request_must_end_as_expected() {
    let line =
        |expect: Expectation<u64>| vec![ScriptedTask { expect: Some(expect), ..request(10, 0, 7) }];
    type Case = (Handler, Expectation<u64>, Option<&'static str>);
    let cases: [Case; 10] = [
        (answers, Expectation::Success, None),
        (answers, Expectation::Reply(8), None),
        (answers, Expectation::Reply(7), Some(builtin::SCRIPT)),
        (answers, Expectation::NotOk, Some(builtin::SCRIPT)),
        (answers, Expectation::Refused, Some(builtin::SCRIPT)),
        (redirects, Expectation::Refused, None),
        (redirects, Expectation::NotOk, None),
        (silent, Expectation::NotOk, None),
        (silent, Expectation::Refused, Some(builtin::SCRIPT)),
        (silent, Expectation::Success, Some(builtin::SCRIPT)),
    ];
    for (number, (handler, expect, violation)) in cases.into_iter().enumerate() {
        let (run, _) = scripted(&plan(3, ms(1), 2_000), handler, line(expect));
        assert_eq!(violated(&run), violation, "case {number}: {:?}", run.violation());
    }
    let (run, _) = scripted(&plan(3, ms(1), 2_000), silent, line(Expectation::Success));
    let Violation { message, .. } = run.violation().unwrap();
    assert_eq!(message, "c1#1 7: expected ok, got no reply");
}

#[test]
fn a_scripted_request_that_has_not_ended_violates_the_script() {
    let run = |at, expect, handler| {
        let line = ScriptedTask { expect: Some(expect), ..request(at, 0, 7) };
        scripted(&plan(3, ms(1), 500), handler, vec![request(5, 0, 1), line]).0
    };
    let under_way = run(10, Expectation::Success, silent);
    assert_eq!(violated(&under_way), Some(builtin::SCRIPT));
    assert_eq!(under_way.violation().unwrap().message, "7: expected ok, but it did not complete");
    assert_eq!(
        violated(&run(600, Expectation::Reply(1), answers)),
        Some(builtin::SCRIPT),
        "due after the end"
    );
    assert_eq!(violated(&run(10, Expectation::NotOk, silent)), None, "it was never acknowledged");
    assert_eq!(violated(&run(10, Expectation::Success, answers)), None);
}

#[test]
fn a_co_located_client_reaches_its_node_at_once_and_shares_its_partitions() {
    let alone = FaultKind::Partition { groups: vec![machines(&[0]), machines(&[1, 2])] };
    let apart = with_permanent(plan(3, ms(5), 2_000), 0, alone);
    let script = || vec![request(10, 0, 1), request(10, 1, 2)];
    let (_, log) = scripted(&apart, answers, script());
    assert_eq!(log.when("c1#1 ends 2"), [10_000], "no network between them");
    // When n0 does not answer, the client co-located with n0 tries the other nodes. It cannot reach them, because it is
    // on n0's side of the partition.
    let (run, log) = scripted(
        &apart,
        |me, cx, input| {
            if me.me != NodeId(0) {
                answers(me, cx, input)
            }
        },
        script(),
    );
    assert_eq!(operations(&run)[0].outcome, Outcome::Unknown);
    assert!(log.starting("s1 <= c1#1").is_empty() && log.starting("s2 <= c1#1").is_empty());
    assert_eq!(log.when("c2#1 ends 3"), [10_000]);
    let (_, together) = scripted(
        &plan(3, ms(5), 2_000),
        |me, cx, input| {
            if me.me != NodeId(0) {
                answers(me, cx, input)
            }
        },
        script(),
    );
    assert_eq!(together.when("c1#1 ends 2"), [270_000], "without the partition n1 answers");
}

#[test]
fn one_client_sends_all_scripted_requests_of_its_node() {
    let (run, _) = scripted(
        &plan(3, ms(1), 100),
        answers,
        vec![request(1, 2, 1), request(2, 0, 2), request(3, 2, 3)],
    );
    let ids: Vec<String> = operations(&run).iter().map(|one| one.id.to_string()).collect();
    assert_eq!(ids, ["c2#1", "c1#1", "c2#2"]);
}

/// Runs a simulation in which all nodes crash at 100 ms. They restart at 500 ms, unless `permanent` is set.
fn outage(permanent: bool, within: u64) -> TestSimulation {
    let down =
        FaultKind::Crash { machines: (0..3).map(sim_core::MachineId).collect(), mid_step: false };
    let mut plan = plan(3, ms(1), 4_000);
    plan =
        if permanent { with_permanent(plan, 100, down) } else { with_fault(plan, 100, 500, down) };
    let mut setup = with_clients(plan, 2, CLOSED, answers);
    setup.plan.reply_within = Some(ms(within));
    simulate(setup).0
}

#[test]
fn requests_must_be_answered_in_time_after_the_last_fault() {
    let kept = outage(false, 1_000);
    assert_eq!(kept.violation(), None, "requests may stay unanswered during the outage");
    assert_eq!(kept.checked_liveness().collect::<Vec<_>>(), [builtin::REPLY]);
    let broken = outage(true, 1_000);
    let violation = broken.violation().unwrap();
    assert_eq!(violation.property, builtin::REPLY);
    assert!(violation.time > at(1_100) && violation.time < at(2_200), "{violation:?}");
    assert!(
        violation
            .message
            .ends_with("was not answered (outcome: no reply); `clients.timeout` is 1s"),
        "{violation:?}"
    );
}

#[test]
fn a_request_given_up_after_its_answer_was_due_is_a_violation() {
    let down =
        FaultKind::Crash { machines: (0..3).map(sim_core::MachineId).collect(), mid_step: false };
    let mut setup =
        with_clients(with_permanent(plan(3, ms(1), 1_900), 100, down), 2, CLOSED, answers);
    setup.plan.clients.timeout = ms(1_500);
    setup.plan.reply_within = Some(ms(1_000));
    let violation = simulate(setup).0.violation().cloned().unwrap();
    assert_eq!((violation.property, violation.time), (builtin::REPLY, at(1_900)), "{violation:?}");
    assert!(
        violation
            .message
            .ends_with("was not answered (outcome: no reply); `clients.timeout` is 1500ms"),
        "{violation:?}"
    );
}

#[test]
fn an_answer_before_the_last_fault_does_not_count() {
    let down =
        FaultKind::Crash { machines: (0..3).map(sim_core::MachineId).collect(), mid_step: false };
    let mut setup = test_setup(1, &with_permanent(plan(3, ms(1), 4_000), 100, down), answers);
    setup.script = vec![request(1, 0, 7)];
    setup.plan.reply_within = Some(ms(1_000));
    let run = simulate(setup).0;
    assert!(operations(&run)[0].ended.is_some(), "it is answered");
    assert_eq!((run.violation(), run.checked_liveness().count()), (None, 0));
}

#[test]
fn a_request_still_open_at_the_end_is_a_violation() {
    let mut setup = with_clients(plan(3, ms(1), 4_000), 1, CLOSED, silent);
    setup.plan.clients.timeout = Duration::from_secs(100);
    setup.plan.reply_within = Some(ms(1_000));
    let (run, _) = simulate(setup);
    let violation = run.violation().unwrap();
    assert_eq!((violation.property, violation.time), (builtin::REPLY, at(4_000)));
    assert_eq!(
        violation.message,
        "c1#1 was not answered: it had been waiting for 3990ms when the run ended"
    );
}

#[test]
fn an_answer_after_it_was_due_is_a_violation() {
    let late = |within| {
        let mut setup = with_clients(plan(3, ms(700), 8_000), 1, CLOSED, answers);
        setup.plan.clients.timeout = Duration::from_secs(100);
        setup.plan.clients.retry = Duration::from_secs(100);
        setup.plan.reply_within = Some(ms(within));
        simulate(setup).0.violation().cloned()
    };
    assert_eq!(late(1_500), None, "a round trip takes 1,400 ms");
    let violation = late(1_300).unwrap();
    assert_eq!(violation.property, builtin::REPLY);
    assert!(violation.message.contains("was answered only after 1400ms"), "{violation:?}");
}

#[test]
fn replies_are_not_checked_if_the_run_ends_before_they_are_due() {
    let run = outage(true, 5_000);
    assert_eq!(run.violation(), None);
    assert_eq!(run.checked_liveness().count(), 0, "and the property does not count as checked");
}

#[test]
fn a_request_that_is_expected_to_fail_needs_no_answer() {
    let mut setup = test_setup(1, &plan(3, ms(1), 4_000), silent);
    setup.script = vec![ScriptedTask { expect: Some(Expectation::NotOk), ..request(1_500, 0, 7) }];
    setup.plan.reply_within = Some(ms(1_000));
    assert_eq!(simulate(setup).0.violation(), None);
}

/// A handler that stores the value 1 in the node's memory at 600 ms, and removes it at 900 ms.
fn remembers(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => (1..=9).for_each(|timer| cx.set_timer(timer, ms(100 * u64::from(timer)))),
        Input::Timer(6) => me.memory.push(1),
        Input::Timer(9) => me.memory.clear(),
        _ => {}
    }
}

fn liveness(within: u64, lasting: bool, until: u64) -> (Option<Violation>, usize) {
    let mut plan = plan(1, ms(1), until);
    plan = with_permanent(plan, 200, FaultKind::Heal);
    let mut setup = test_setup(1, &plan, remembers);
    let liveness = StoredValueChecker { what: 1, since: None, lasting };
    setup.liveness_checks.push(("remembered", ms(within), Box::new(liveness)));
    let run = simulate(setup).0;
    (run.violation().cloned(), run.checked_liveness().count())
}

#[test]
fn a_liveness_property_must_be_reached_in_time_after_the_last_fault() {
    assert_eq!(liveness(500, false, 2_000), (None, 1), "reached at 600 ms, due at 700 ms");
    let (missed, checked) = liveness(350, false, 2_000);
    let missed = missed.unwrap();
    assert_eq!(
        (missed.property, missed.time, checked),
        ("remembered", at(600), 1),
        "due at 550 ms"
    );
    assert_eq!(
        missed.message,
        "not satisfied within 350ms of the last fault: no node has stored 1"
    );
    assert_eq!(liveness(500, false, 550), (None, 0), "not checked, because the run ended first");
    assert_eq!(liveness(500, false, 650), (None, 1), "reached before it was due");
}

#[test]
fn under_a_permanent_fault_a_liveness_property_must_also_hold_at_the_end() {
    let cut = FaultKind::Cut { from: machines(&[0]), to: machines(&[1]) };
    let checked = |kind: &FaultKind, heals_at: Option<u64>, within, until| {
        let mut plan = with_permanent(plan(2, ms(1), until), 200, kind.clone());
        plan.faults[0].until = heals_at.map(at);
        let mut setup = test_setup(1, &plan, remembers);
        let liveness = StoredValueChecker { what: 1, since: None, lasting: false };
        setup.liveness_checks.push(("remembered", ms(within), Box::new(liveness)));
        simulate(setup).0.violation().map(|violation| violation.message.clone())
    };
    let lost = |length| {
        Some(format!("not satisfied in the last {length} of the run: no node has stored 1"))
    };
    assert_eq!(checked(&cut, None, 500, 2_000), lost("500ms"), "it was lost at 900 ms");
    assert_eq!(checked(&cut, None, 500, 1_300), None, "it held 400 ms before the end");
    assert_eq!(checked(&cut, Some(300), 500, 2_000), None, "the cut ended");
    // The property must hold at least once during a window at the end of the run. In a short run, that window is
    // reduced to half the time between the last fault and the end.
    assert_eq!(checked(&cut, None, 1_000, 2_000), lost("900ms"));
    assert_eq!(checked(&cut, None, 1_300, 1_700), lost("750ms"));
    let never =
        Some("not satisfied within 300ms of the last fault: no node has stored 1".to_owned());
    assert_eq!(checked(&cut, None, 300, 500), never, "both windows end with the run");
    let (machines, disk_fault) =
        (vec![sim_core::MachineId(1)], DiskFault::Slow { fsync: ms(10).into() });
    for kind in
        [FaultKind::Leave { machines: machines.clone() }, FaultKind::Disk { machines, disk_fault }]
    {
        assert_eq!(checked(&kind, None, 500, 2_000), lost("500ms"), "{kind:?}");
    }
}

#[test]
fn a_liveness_property_that_must_last_is_checked_at_the_end() {
    assert_eq!(liveness(500, true, 850), (None, 1), "it lasts from 600 ms on");
    let (lost, _) = liveness(500, true, 2_000);
    assert_eq!(lost.unwrap().property, "remembered", "it was lost at 900 ms");
    let (late, _) = liveness(350, true, 850);
    assert_eq!(late.unwrap().time, at(850), "reached at 600 ms and due at 550 ms");
}

#[test]
fn a_liveness_property_is_notified_of_crashes() {
    let lost = |crashes_at| {
        let plan = with_permanent(plan(1, ms(1), 850), crashes_at, crash(0));
        let mut setup = test_setup(1, &plan, remembers);
        let liveness = StoredValueChecker { what: 1, since: None, lasting: true };
        setup.liveness_checks.push(("remembered", ms(100), Box::new(liveness)));
        simulate(setup).0.violation().map(|violation| violation.property)
    };
    assert_eq!(lost(700), Some("remembered"), "stored at 600 ms, and lost with the process");
    assert_eq!(liveness(500, true, 850).0, None, "without a crash it lasts");
}

#[test]
fn messages_between_clients_and_nodes_are_never_duplicated() {
    // Requests must not be duplicated. Otherwise, one copy could take effect while the other was redirected, which
    // tells the client that the request was not executed.
    let mut setup = with_clients(plan(3, ms(1), 1_000), 3, CLOSED, answers);
    setup.plan.network.link.duplicate = Probability::ALWAYS;
    let (run, log) = simulate(setup);
    let asked = run.history().operations().len();
    let handled: usize = (0..3).map(|machine| log.starting(&format!("s{machine} <= ")).len()).sum();
    assert!(asked > 100 && handled <= asked, "{handled} of {asked}");
    assert_eq!(run.counters().duplicated, 0);
}

#[test]
fn a_workload_is_drawn_for_each_client_and_operation() {
    let drawn = Rc::new(RefCell::new(Vec::new()));
    let notes = Rc::clone(&drawn);
    let mut setup: SimulationSetup<TestNode, SingleReplyClient<TestNode>> =
        with_clients(plan(1, ms(1), 300), 2, CLOSED, answers);
    setup.workload = Some(Rc::new(move |id: RequestId, draw| {
        let task = draw.below(1 << 30);
        notes.borrow_mut().push((id.to_string(), task));
        task
    }));
    let mut run = Simulation::new(setup);
    run.run();
    let drawn = drawn.borrow();
    let different: std::collections::BTreeSet<u64> = drawn.iter().map(|drawn| drawn.1).collect();
    assert!(drawn.len() > 40 && different.len() == drawn.len());
    assert_eq!(drawn.iter().filter(|drawn| drawn.0 == "c2#3").count(), 1);
    let request: Vec<u64> = operations(&run).iter().map(|one| one.request).collect();
    assert_eq!(request, drawn.iter().map(|drawn| drawn.1).collect::<Vec<_>>());
}

#[test]
fn retries_make_up_for_lost_requests_and_answers() {
    let mut lossy = plan(3, ms(1), 10_000);
    lossy.network.link.loss = Probability::from_percent(20);
    let (run, _) = simulate(with_clients(lossy, 3, CLOSED, answers));
    let operations = operations(&run);
    let unknown = operations
        .iter()
        .filter(|one| one.ended.is_some() && one.outcome == Outcome::Unknown)
        .count();
    // An attempt fails with probability 1 − 0.8² = 36%, so four in a row fail with probability 1.7%.
    assert!(operations.len() > 150, "{}", operations.len());
    assert!(unknown * 100 <= operations.len() * 5, "{unknown} of {}", operations.len());
    assert!(
        operations
            .iter()
            .any(|one| one.ended.is_some_and(|end| end.time.since(one.invoked.time) > ms(250)))
    );
}
