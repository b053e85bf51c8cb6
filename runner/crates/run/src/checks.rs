//! Determines the result of each property of a finished run.

mod conditions;
pub(crate) mod reply_deadline;
pub(crate) mod restore_check;
mod text_results;

use std::panic::{AssertUnwindSafe, catch_unwind};

use sim_core::MachineId;
use sim_core::check::{CheckLimits, Verified};
use sim_core::internal::check::builtin;
use sim_core::internal::engine::Simulator;
use sim_core::internal::plan::RunLimits;
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};
use sim_scenario::required_point;

use self::conditions::declines_every_cas;
use crate::evidence::verified_by_data_flow;
use crate::process::own_source::OwnSource;
use crate::process::{panics, watch};
use crate::scenario::RunnableScenario;

/// A text that replaces the message of every result. Tests set it to show that no decision depends on a message.
#[cfg(feature = "test-messages")]
#[expect(
    clippy::disallowed_methods,
    reason = "the variable is read after a run, and cannot change it"
)]
static REPLACEMENT: std::sync::LazyLock<Option<String>> =
    std::sync::LazyLock::new(|| std::env::var("SIM_TEST_MESSAGE").ok());

/// The property of programs that is about registers.
const LINEARIZABLE: &str = "linearizable";

/// Checks the properties of a scenario.
pub(crate) struct PropertyChecks<'a> {
    scenario: &'a RunnableScenario,
    /// The properties that are checked after every step.
    invariants: Vec<&'static str>,
    pub(crate) of_history: Vec<&'static str>,
    /// The properties that need counts even if their checker reports none.
    needing_evidence: Vec<&'static str>,
}

/// The results of one run.
#[derive(Default)]
pub(crate) struct CheckedRun {
    pub(crate) results: Vec<(&'static str, PropertyResult)>,
    /// Where the deciding violation came from.
    pub(crate) origin: Origin,
    /// What was verified for each property of the history that held.
    pub(crate) verified: Vec<(&'static str, Verified)>,
}

/// Where a result came from.
#[derive(Default)]
pub(crate) struct Origin {
    /// The machine that was taking a step.
    pub(crate) machine: Option<MachineId>,
    /// The source location of a panic.
    pub(crate) panic: Option<String>,
}

impl CheckedRun {
    pub(crate) fn set(&mut self, property: &'static str, result: PropertyResult) {
        self.results.retain(|(known, _)| *known != property);
        self.results.push((property, result));
    }
}

impl<'a> PropertyChecks<'a> {
    pub(crate) fn new(scenario: &'a RunnableScenario) -> Self {
        Self {
            scenario,
            invariants: scenario.step_properties(),
            of_history: scenario.history_properties(),
            needing_evidence: scenario
                .evidence_rule()
                .map(|rule| rule.properties)
                .unwrap_or_default(),
        }
    }

    /// Checks a finished run. `panic` is the source location of its last panic.
    pub(crate) fn check(
        &self,
        simulation: &mut dyn Simulator,
        panic: Option<String>,
        has_reply: bool,
    ) -> CheckedRun {
        self.check_within(simulation, panic, has_reply, None)
    }

    /// Like [`check`](Self::check), but gives a search of the history this many `steps`, unless the scenario sets its own limit.
    pub(crate) fn check_within(
        &self,
        simulation: &mut dyn Simulator,
        panic: Option<String>,
        has_reply: bool,
        steps: Option<u64>,
    ) -> CheckedRun {
        let mut run = CheckedRun::default();
        for property in self.held_during_run(simulation) {
            let reached = &simulation.counters().reached;
            let result = match self.required_point(property) {
                Some(point) if reached.iter().all(|(name, _)| *name != point) => {
                    PropertyResult::not_checked(
                        ReasonKind::NothingToCheck,
                        format!("the run did not reach `{point}`"),
                    )
                }
                _ if property == builtin::STATE_IS_RESTORED
                    && self.scenario.scenario.restore_check.is_some() =>
                {
                    restore_check::result(simulation)
                }
                _ => simulation.missing_occasion(property).map_or(PropertyResult::Held, |why| {
                    PropertyResult::not_checked(ReasonKind::NothingToCheck, why)
                }),
            };
            run.results.push((property, result));
        }
        if let Some((stop, result)) = simulation.violation().zip(simulation.stopped_by()) {
            let property = stop.property;
            let panic = panic.filter(|_| property == builtin::NO_PANIC);
            run.origin = Origin { machine: stop.machine, panic };
            let result = self.interpret(result, &run.origin);
            let result = text_results::of_stop(result);
            let is_expected = matches!(result, PropertyResult::Violated(_))
                && self.expects_violation_of(property);
            run.set(property, result);
            // An expected violation must not hide an unexpected one in the history.
            if is_expected {
                let mut history = CheckedRun::default();
                self.check_history(simulation, (has_reply, steps), &mut history);
                if let Some((other, result @ PropertyResult::Violated(_))) = history.results.pop()
                    && !self.expects_violation_of(other)
                {
                    run.set(other, result);
                    run.origin = history.origin;
                }
            }
        } else {
            if let Some((property, why)) = simulation.unchecked_liveness() {
                let result = PropertyResult::not_checked(ReasonKind::Precondition, why);
                run.set(property, self.interpret(result, &Origin::default()));
            }
            self.check_history(simulation, (has_reply, steps), &mut run);
        }
        for property in
            self.invariants.iter().chain(&self.of_history).copied().chain(self.liveness())
        {
            if run.results.iter().all(|(known, _)| *known != property) {
                run.set(
                    property,
                    PropertyResult::not_checked(ReasonKind::EndedEarly, "the run ended earlier"),
                );
            }
        }
        run
    }

    /// Returns the coverage point without which a run has not checked `property`.
    fn required_point(&self, property: &str) -> Option<&'static str> {
        match self.scenario.values.declarations() {
            Some(declared) if property == builtin::ASSERTIONS => declared.assertion_point,
            _ => required_point(self.scenario.metadata.name, property),
        }
    }

    fn liveness(&self) -> impl Iterator<Item = &'static str> {
        self.scenario.settings().expect.eventually.iter().map(|(property, _)| *property)
    }

    fn expects_violation_of(&self, property: &str) -> bool {
        self.scenario.settings().expect.violated.contains(&property)
    }

    /// Returns the invariants and liveness properties that held. An invariant only counts if the run reached its end.
    fn held_during_run(&self, simulation: &dyn Simulator) -> Vec<&'static str> {
        let (liveness, is_script_complete) = match simulation.violation() {
            None => (
                simulation.checked_liveness(),
                !self.scenario.ended_before_script_finished(simulation),
            ),
            Some(stop)
                if stop.time == simulation.plan().end
                    && self.liveness().any(|property| property == stop.property) =>
            {
                (Vec::new(), false)
            }
            Some(_) => return Vec::new(),
        };
        let invariants = self.invariants.iter().copied();
        invariants
            .filter(|property| is_script_complete || *property != builtin::SCRIPT)
            .chain(liveness)
            .collect()
    }

    /// Checks the properties of the history, up to the first that is violated.
    fn check_history(
        &self,
        simulation: &mut dyn Simulator,
        (has_reply, steps): (bool, Option<u64>),
        run: &mut CheckedRun,
    ) {
        let mut derived = None;
        for &property in &self.of_history {
            let (evaluated, panic) = watch::check(simulation, |simulation, should_continue| {
                let mut limits = CheckLimits::default();
                limits.configurations = self.scenario.scenario.search_limit.or(steps);
                limits.should_continue = should_continue;
                let evaluate = AssertUnwindSafe(|| match self.scenario.scenario.answered_within {
                    Some(within) if property == builtin::ANSWERED_WITHIN => {
                        reply_deadline::check(simulation, within)
                    }
                    _ => simulation.check(property, limits),
                });
                panics::quietly(|| catch_unwind(evaluate))
            });
            let origin = Origin { machine: None, panic: panic.filter(|_| evaluated.is_err()) };
            let result = match evaluated {
                // A history without replies satisfies any checker.
                Ok(PropertyResult::Held) if !has_reply => PropertyResult::not_checked(
                    ReasonKind::NothingToCheck,
                    "no request was answered",
                ),
                Ok(PropertyResult::Held)
                    if self.scenario.metadata.runs_programs
                        && property == LINEARIZABLE
                        && declines_every_cas(simulation) =>
                {
                    PropertyResult::not_checked(
                        ReasonKind::NoProgress,
                        "`cas` requests kept being refused, although several expected the right value",
                    )
                }
                Ok(result) => result,
                Err(panic) => {
                    let message = panics::payload_message(&*panic);
                    let text = format!("the checker for {property} panicked: {message}");
                    Evidence::new(FailureKind::CheckerPanic, text).into()
                }
            };
            match self.interpret(result, &origin) {
                PropertyResult::Violated(evidence) => {
                    let is_panic = evidence.kind == FailureKind::CheckerPanic;
                    run.origin = origin;
                    return run
                        .set(if is_panic { builtin::NO_PANIC } else { property }, evidence.into());
                }
                PropertyResult::Held => {
                    let verified = simulation.verified(property).or_else(|| {
                        let is_needed = self.needing_evidence.contains(&property);
                        is_needed.then(|| {
                            *derived.get_or_insert_with(|| verified_by_data_flow(simulation))
                        })
                    });
                    run.verified.extend(verified.map(|verified| (property, verified)));
                    run.set(property, PropertyResult::Held);
                }
                result => run.set(property, result),
            }
        }
    }

    /// Completes a result of the engine or a checker, and withdraws a violation for which the simulator is to blame.
    fn interpret(&self, mut result: PropertyResult, origin: &Origin) -> PropertyResult {
        #[cfg(feature = "test-messages")]
        if let PropertyResult::Violated(Evidence { text, .. })
        | PropertyResult::NotChecked(sim_core::report::Reason { text, .. }) = &mut result
            && let Some(replacement) = &*REPLACEMENT
        {
            text.clone_from(replacement);
        }
        if let PropertyResult::NotChecked(reason) = &mut result
            && matches!(reason.kind, ReasonKind::Limit | ReasonKind::Unsupported)
        {
            reason.text = self.scenario.names().rename(&reason.text);
        }
        let PropertyResult::Violated(mut evidence) = result else { return result };
        evidence.text = self.scenario.names().rename(&evidence.text);
        if let Some(place) = &origin.panic {
            evidence.text.push_str(&format!(", at {place}"));
        }
        match evidence.kind {
            // A user's checker may state its property as an assertion. Ours never do.
            FailureKind::CheckerPanic
                if origin.panic.as_deref().and_then(OwnSource::of).is_some() =>
            {
                PropertyResult::not_checked(
                    ReasonKind::CheckerPanic,
                    format!("{evidence}; this is a bug in sim"),
                )
            }
            FailureKind::EventLimit if !self.is_event_limit_required() => {
                PropertyResult::not_checked(ReasonKind::Limit, evidence.text)
            }
            _ => evidence.into(),
        }
    }

    /// Whether the limit on events is a requirement on the system, because the scenario lowers it or names its property.
    /// Otherwise it only protects the simulator.
    fn is_event_limit_required(&self) -> bool {
        let settings = self.scenario.settings();
        settings.plan.limits.events < RunLimits::default().events
            || settings.expect.checks(builtin::NO_RUNAWAY)
    }
}

#[cfg(test)]
mod tests {
    use sim_protocols::raft::RaftSubject;

    use super::*;
    use crate::seed::seed_runner::tests::runs;

    /// Returns the reason for which a violation is withdrawn, if it is.
    fn excuse(keys: &str, kind: FailureKind, panic: Option<&str>) -> Option<ReasonKind> {
        let text =
            format!("{{ protocol: raft, nodes: 3, run: {{ for: 1s, seeds: 0..1 }}, {keys} }}");
        let scenario = runs::<RaftSubject>(&text);
        let origin = Origin { machine: None, panic: panic.map(String::from) };
        match PropertyChecks::new(&scenario).interpret(Evidence::new(kind, "x").into(), &origin) {
            PropertyResult::NotChecked(reason) => Some(reason.kind),
            _ => None,
        }
    }

    #[test]
    fn the_event_limit_is_only_violated_if_the_scenario_requires_it() {
        for (keys, expected) in [
            ("expect: { always: all }", Some(ReasonKind::Limit)),
            ("expect: { always: all }, limits: { events: 90_000_000 }", Some(ReasonKind::Limit)),
            ("expect: { always: all }, limits: { events: 100 }", None),
            ("expect: { always: [no_runaway] }", None),
        ] {
            assert_eq!(excuse(keys, FailureKind::EventLimit, None), expected, "{keys}");
            assert_eq!(excuse(keys, FailureKind::Livelock, None), None, "{keys}");
        }
    }

    #[test]
    fn only_a_panic_in_a_built_in_checker_is_excused() {
        let excuse = |kind, place| excuse("expect: { always: all }", kind, Some(place));
        let ours = "protocols/crates/raft/src/checks.rs:7";
        assert_eq!(excuse(FailureKind::CheckerPanic, ours), Some(ReasonKind::CheckerPanic));
        assert_eq!(excuse(FailureKind::CheckerPanic, "src/checks.rs:7"), None);
        assert_eq!(excuse(FailureKind::Panic, ours), None);
    }
}
