//! A property whose precondition is not met must be reported as not checked, rather than as violated.

use sim_core::check::{LivenessChecker, Step};
use sim_core::{Context, Time};

use crate::common::*;

/// A handler that treats each request's value as a number of milliseconds, and keeps the request pending for that long.
fn works(node: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Request(id, millis) => {
            node.memory.push(millis);
            cx.set_timer(0, ms(millis));
            cx.reply(id, 0);
        }
        Input::Timer(_) => node.memory.clear(),
        _ => {}
    }
}

/// A liveness property that is met when no request is pending.
#[derive(Default)]
struct QuiescenceChecker {
    since: Option<Time>,
    is_undone_by_requests: bool,
    lacks: Option<&'static str>,
}

impl LivenessChecker<TestNode> for QuiescenceChecker {
    fn observe(&mut self, step: &Step<'_, TestNode>) {
        let is_idle = step.state.is_some_and(|node| node.memory.is_empty());
        self.since = is_idle.then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn is_undone_by_requests(&self) -> bool {
        self.is_undone_by_requests
    }

    fn unmet_precondition(&self) -> Option<String> {
        self.lacks.map(String::from)
    }

    fn waiting_for(&self) -> String {
        "a request is pending".into()
    }
}

/// Runs a 1000 ms simulation with one request, in which `liveness` has a deadline of 100 ms. Returns the verdict as
/// text.
fn result(liveness: QuiescenceChecker, sent_at: u64, takes: u64) -> String {
    let mut setup = test_setup(0, &plan(1, ms(1), 1_000), works);
    setup.script.push(request(sent_at, 0, takes));
    setup.liveness_checks.push(("idle", ms(100), Box::new(liveness)));
    let (run, _) = simulate(setup);
    match (run.violation(), run.unchecked_liveness()) {
        (Some(violation), _) => format!("violated: {}", violation.message),
        (None, Some((_, why))) => format!("not checked: {why}"),
        (None, None) => format!("held: {}", run.checked_liveness().count()),
    }
}

#[test]
fn a_liveness_property_that_requests_undo_gets_its_time_after_the_last_one() {
    let liveness =
        || QuiescenceChecker { is_undone_by_requests: true, ..QuiescenceChecker::default() };
    assert_eq!(result(liveness(), 500, 100), "held: 1");
    assert_eq!(
        result(liveness(), 500, 101),
        "violated: not satisfied within 100ms of the last request: a request is pending"
    );
    assert!(
        result(liveness(), 950, 60).starts_with("not checked: the run ended 50ms after the last")
    );
}

#[test]
fn other_liveness_properties_get_no_more_time_after_a_request() {
    let expected = "violated: not satisfied within 100ms of the start: a request is pending";
    assert_eq!(result(QuiescenceChecker::default(), 500, 1), expected);
}

#[test]
fn a_liveness_property_that_cannot_be_reached_is_not_checked() {
    let liveness =
        || QuiescenceChecker { lacks: Some("there is no worker"), ..QuiescenceChecker::default() };
    assert_eq!(result(liveness(), 0, 5_000), "not checked: there is no worker");
    assert_eq!(result(liveness(), 0, 10), "held: 1");
}

#[test]
fn a_history_knows_when_the_faults_ended() {
    let ended = |plan| simulate(test_setup(0, &plan, works)).0.history().faults_ended();
    let calm = || plan(1, ms(1), 1_000);
    assert_eq!(ended(calm()), Some(Time::ZERO));
    assert_eq!(ended(with_fault(calm(), 100, 300, crash(0))), Some(at(300)));
    assert_eq!(ended(with_permanent(calm(), 100, crash(0))), None);
}
