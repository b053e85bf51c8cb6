//! Runs a scenario with one seed after another, and checks each run.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use sim_core::check::{HistoryVerdict, Violation, builtin};
use sim_core::decide::SharedDecider;
use sim_core::engine::{RunPlan, Simulator};
use sim_core::events::Observer;
use sim_core::history::Outcome as OperationOutcome;
use sim_core::id::MachineId;
use sim_core::process::host::Caveat;
use sim_core::schedule::DecisionSchedule;

use super::runnable::RunnableScenario;
use super::{caveats, reply_deadline};
use crate::chained::chained;
use crate::coverage::CoverageRecorder;
use crate::outcome::{AvailabilitySamples, OperationStats, RunOutcome, Verdict};
use crate::recording::{DecisionLog, Recording};
use crate::round_trips::RoundTripRecorder;
use crate::run::meter::{QuantitySource, RunMeasurements};
use crate::run::prepared::{SimulationWorker, WorkerOptions};
use crate::run::{panics, watch};
use crate::signature::{CausalStepRecorder, FailureGroupKey};
use crate::summary::over_time::RunTimeSeries;
use crate::variation::RunVariation;

/// Runs a scenario with one seed at a time, reusing the same buffers for every run.
pub(crate) struct SeedRunner<'a> {
    runs: &'a RunnableScenario,
    simulation: Box<dyn Simulator + 'a>,
    /// The decisions that override random choices in the current run, or `None` if there are no such decisions.
    schedule: Option<Rc<RefCell<DecisionSchedule>>>,
    /// The source location of the run's panic, if any.
    place: Option<String>,
    /// The properties that are checked against the history.
    judged: Vec<&'static str>,
    /// A reader for each quantity that the scenario measures.
    meters: Vec<QuantitySource>,
    /// Records round trips if the scenario measures them.
    round_trips: Rc<RefCell<RoundTripRecorder>>,
    /// The names of the invariants. Invariants are checked after every step, so if a run reaches its end, all of them
    /// held.
    invariants: Vec<&'static str>,
    /// The optional data to collect about each run.
    notes: WorkerOptions,
    /// Warnings about calls that were made during one-time initialisation and could not be simulated. These warnings
    /// are added to every run.
    caveats: Vec<Caveat>,
}

impl SimulationWorker for SeedRunner<'_> {
    fn run(&mut self, seed: u64) -> RunOutcome {
        let _seed_guard = panics::enter_seed(seed);
        let recorder = || Rc::new(RefCell::new(CoverageRecorder::new(self.runs.facts.messages)));
        let coverage = self.notes.coverage.then(recorder);
        let round_trips = Rc::clone(&self.round_trips);
        let mut observers: Vec<Box<dyn Observer>> = Vec::new();
        if let Some(coverage) = &coverage {
            observers.push(Box::new(Rc::clone(coverage)));
        }
        if self.meters.iter().any(|meter| matches!(meter, QuantitySource::RoundTrips)) {
            round_trips.take();
            observers.push(Box::new(round_trips));
        }
        let simulation = self.begin(seed);
        if !observers.is_empty() {
            simulation.follow(Box::new(observers));
        }
        let mut outcome = self.finish(seed);
        outcome.coverage = coverage.map(|coverage| coverage.borrow_mut().coverage());
        if let (true, Verdict::Violated(violation)) = (self.notes.signatures, &outcome.verdict) {
            outcome.signature = Some(self.signature(seed, violation));
        }
        outcome
    }

    fn over_time(&self) -> Option<RunTimeSeries> {
        Some(RunTimeSeries::of(&*self.simulation))
    }

    fn run_otherwise(&mut self, seed: u64, variation: &RunVariation) -> RunOutcome {
        let _seed_guard = panics::enter_seed(seed);
        self.begin_variation(seed, variation);
        self.finish(seed)
    }

    fn run_swapped(&mut self, seed: u64) -> (RunOutcome, Option<String>) {
        let _seed_guard = panics::enter_seed(seed);
        let mut plan = self.runs.plan(seed);
        plan.swaps_a_reply = true;
        let schedule = self.runs.schedule();
        self.begin_plan(plan, schedule, None);
        let outcome = self.finish(seed);
        (outcome, self.simulation.swapped().map(str::to_owned))
    }
}

impl<'a> SeedRunner<'a> {
    pub(crate) fn new(runs: &'a RunnableScenario) -> Self {
        let simulation = runs.simulator();
        let (judged, invariants) = (runs.history_properties(), runs.step_properties());
        let measure = runs.outline().measure.iter();
        let meters = measure.map(|name| QuantitySource::of(name, &runs.facts)).collect();
        let (place, notes, round_trips) = (None, WorkerOptions::default(), Rc::default());
        Self {
            runs,
            simulation,
            schedule: None,
            judged,
            meters,
            round_trips,
            invariants,
            place,
            notes,
            caveats: runs.warm_up(),
        }
    }

    /// Selects the optional data, such as coverage, to collect about each run.
    pub(crate) fn with_options(self, notes: WorkerOptions) -> Self {
        Self { notes, ..self }
    }

    /// Sets up a run without executing any events.
    pub(crate) fn begin(&mut self, seed: u64) -> &mut dyn Simulator {
        self.begin_with(seed, None)
    }

    /// Like `begin`, but replays the decisions in `recording`, if given.
    pub(crate) fn begin_replay(
        &mut self,
        seed: u64,
        recording: Option<&Recording>,
    ) -> &mut dyn Simulator {
        let tape = recording.map(|recording| self.runs.tape().replaying(&recording.decisions));
        self.begin_with(seed, tape.map(|tape| Rc::new(RefCell::new(tape))))
    }

    /// Like `begin`, but records the random decisions in `tape`, or replays them from it.
    pub(crate) fn begin_with(
        &mut self,
        seed: u64,
        tape: Option<Rc<RefCell<DecisionLog>>>,
    ) -> &mut dyn Simulator {
        let tape = tape.map(|tape| tape as SharedDecider);
        self.begin_plan(self.runs.plan(seed), self.runs.schedule(), tape)
    }

    /// Like `begin`, but applies the changes in `variation`.
    pub(crate) fn begin_variation(
        &mut self,
        seed: u64,
        variation: &RunVariation,
    ) -> &mut dyn Simulator {
        let schedule = self.runs.schedule_with(&variation.chosen);
        self.begin_plan(self.runs.plan_variation(seed, variation), schedule, None)
    }

    /// Sets up a run from a plan. Each random decision in the run is passed first to `schedule` and then to `decider`,
    /// either of which may override it.
    fn begin_plan(
        &mut self,
        mut plan: RunPlan,
        schedule: Option<Rc<RefCell<DecisionSchedule>>>,
        decider: Option<SharedDecider>,
    ) -> &mut dyn Simulator {
        plan.decider = chained(schedule.clone().map(|schedule| schedule as SharedDecider), decider);
        self.schedule = schedule;
        self.simulation.begin(plan);
        &mut *self.simulation
    }

    pub(crate) fn finish(&mut self, seed: u64) -> RunOutcome {
        let simulation = &mut *self.simulation;
        let watch::RunDiagnostics { place, mut caveats } = watch::run(simulation);
        caveats.extend_from_slice(&self.caveats);
        // Invariants only count as checked if the run reached its end. A run with a liveness violation did reach its
        // end, because that is when liveness is checked.
        let goals = &self.runs.outline().expect.eventually;
        let mut judged = Vec::new();
        match simulation.violation() {
            None => {
                judged.extend_from_slice(&self.invariants);
                judged.extend(simulation.judged_goals());
                if self.runs.ended_before_script_finished(simulation) {
                    judged.retain(|property| *property != builtin::SCRIPT);
                }
            }
            Some(Violation { property, time, .. })
                if *time == simulation.world().end
                    && goals.iter().any(|(goal, _)| goal == property) =>
            {
                let steps = self.invariants.iter().filter(|property| **property != builtin::SCRIPT);
                judged.extend(steps);
            }
            Some(_) => {}
        }
        let operations = operations(simulation);
        let has_reply = !operations.latencies.is_empty();
        let is_expected = |violation: &Violation| {
            self.runs.outline().expect.violated.contains(&violation.property)
        };
        let (mut verdict, mut place) = match simulation.violation().cloned() {
            Some(Violation { property: property @ builtin::NO_PANIC, message: why, .. })
                if why.starts_with(NOT_SIMULATED) =>
            {
                (Verdict::Inconclusive { property, why }, None)
            }
            // Check the history even if the run ended with an expected violation. Otherwise, an unexpected violation in
            // the history could go unnoticed.
            Some(violation) if is_expected(&violation) => {
                let history = || {
                    check_history(self.runs, simulation, &self.judged, &mut Vec::new(), has_reply)
                };
                match panics::quietly(history) {
                    (Verdict::Violated(other), place) if !is_expected(&other) => {
                        (Verdict::Violated(other), place)
                    }
                    _ => (Verdict::Violated(violation), place),
                }
            }
            Some(violation) => (Verdict::Violated(violation), place),
            None => panics::quietly(|| {
                check_history(self.runs, simulation, &self.judged, &mut judged, has_reply)
            }),
        };
        if let (Verdict::Passed, Some((property, why))) = (&verdict, simulation.unchecked_goal()) {
            verdict = Verdict::Inconclusive { property, why };
        }
        if let Some(inconclusive) = caveats::overrule(&verdict, &caveats) {
            verdict = inconclusive;
            judged.clear();
        }
        if !matches!(&verdict, Verdict::Inconclusive { why, .. } if why.starts_with(caveats::UNSIMULATED_CALL_PREFIX))
        {
            self.runs.warnings.put(seed, caveats);
        }
        let names = &self.runs.outline().names;
        let mut culprit = None;
        if let Verdict::Violated(violation) = &mut verdict {
            violation.message = names.rename(&violation.message);
            place = place.filter(|_| violation.property == builtin::NO_PANIC);
            if let Some(place) = &place {
                violation.message.push_str(&format!(", at {place}"));
            }
            culprit = violation.seat.map(|seat| names.seat(seat, simulation.world()));
        }
        self.place = place;
        let meters = self.meters.iter();
        let round_trips = self.round_trips.borrow().round_trips();
        let known = RunMeasurements { asked: &operations, round_trips };
        let readings = meters.map(|meter| meter.read(simulation, &known)).collect();
        RunOutcome {
            seed,
            fingerprint: simulation.fingerprint(),
            verdict,
            culprit,
            signature: None,
            coverage: None,
            ended: simulation.now(),
            counters: simulation.counters().clone(),
            operations,
            readings,
            taken: self
                .schedule
                .as_ref()
                .map_or_else(Vec::new, |schedule| schedule.borrow().taken().to_vec()),
            judged,
        }
    }

    /// Computes the key that is used to group the most recent run's failure with similar failures.
    fn signature(&mut self, seed: u64, violation: &Violation) -> FailureGroupKey {
        if let Some(place) = self.place.take() {
            return FailureGroupKey::Panic(place);
        }
        if violation.seat.is_none() {
            let simulation = &*self.simulation;
            let seats = (0..simulation.world().seats()).map(MachineId);
            let seats = seats.map(|seat| (simulation.status(seat), simulation.role(seat)));
            return FailureGroupKey::of_the_end(seats);
        }
        let recorder = Rc::new(RefCell::new(CausalStepRecorder::new(self.runs.facts.messages)));
        let simulation = self.begin(seed);
        simulation.follow(Box::new(Rc::clone(&recorder)));
        watch::run(simulation);
        recorder.borrow().signature()
    }
}

/// The prefix of the panic message that a node uses when its program needs an unsimulated feature. Such a panic does
/// not indicate a bug in the program.
const NOT_SIMULATED: &str = "sim cannot simulate ";

/// Checks `properties` against a run's history. Each property that holds is appended to `judged`.
fn check_history(
    runs: &RunnableScenario,
    simulation: &mut dyn Simulator,
    properties: &[&'static str],
    judged: &mut Vec<&'static str>,
    has_reply: bool,
) -> Verdict {
    let mut verdict = Verdict::Passed;
    for &property in properties {
        let said = catch_unwind(AssertUnwindSafe(|| match runs.scenario.answered_within {
            Some(within) if property == builtin::ANSWERED_WITHIN => {
                reply_deadline::check(runs, simulation, within)
            }
            _ => Some(simulation.judge(property)),
        }));
        let judgement = match said {
            Ok(Some(judgement)) => judgement,
            Ok(None) => continue,
            Err(panic) => {
                let message = format!(
                    "the checker for {property} panicked: {}",
                    panics::payload_message(&*panic)
                );
                let violation = simulation.violation_at_end(builtin::NO_PANIC, message);
                return Verdict::Violated(violation);
            }
        };
        match judgement {
            // A history without replies satisfies any checker trivially, so do not count the property as checked.
            HistoryVerdict::Holds if !has_reply => {}
            HistoryVerdict::Holds => judged.push(property),
            HistoryVerdict::Violated(message) => {
                let violation = simulation.violation_at_end(property, message);
                return Verdict::Violated(violation);
            }
            HistoryVerdict::Unknown(why) => verdict = Verdict::Inconclusive { property, why },
        }
    }
    verdict
}

/// Collects statistics about the results of the clients' operations, visiting the operations in the order in which they
/// were requested.
fn operations(simulation: &dyn Simulator) -> OperationStats {
    const TENTH: u64 = 100_000_000;
    let mut operations = OperationStats::default();
    let (mut first, mut last) = (None, 0);
    // `served` lists the 100 ms intervals in which a reply arrived, numbered from the time of the first request.
    // Consecutive replies usually fall in the same interval, so `before` remembers the last interval to avoid adding it
    // again.
    let (mut served, mut before) = (Vec::new(), u64::MAX);
    simulation.operations(&mut |operation| {
        let invoked = operation.invoked.time.as_nanos() / TENTH;
        let first = *first.get_or_insert(invoked);
        last = invoked;
        match (&operation.outcome, operation.ended) {
            (OperationOutcome::Ok(_), Some(ended)) => {
                operations.latencies.push(ended.time.since(operation.arrived));
                let answered = ended.time.as_nanos() / TENTH - first;
                if answered != before {
                    served.push(answered);
                    before = answered;
                }
            }
            (OperationOutcome::Refused, _) => operations.refused += 1,
            _ => operations.unknown += 1,
        }
    });
    served.sort_unstable();
    served.dedup();
    let of = last - first.unwrap_or(0) + 1;
    let tenths = served.iter().filter(|tenth| **tenth < of).count() as u64;
    operations.served = AvailabilitySamples { of, tenths };
    operations
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;
    use sim_core::check::HistoryChecker;
    use sim_core::engine::{self, RunnableSubject};
    use sim_core::history::History;
    use sim_core::subject::{OperationsOf, Property, Subject};
    use sim_protocols::raft::RaftSubject;
    use sim_scenario::{ParsedScenario, ScenarioSource};

    const SCENARIO: &str = "\
        { protocol: raft, nodes: [A, B, C], run: { for: 2s, seeds: 0..2 }, \
        clients: { count: 1, rate: 20/s, timeout: 1s, mix: { put: 1, get: 1 } }, \
        expect: { always: [linearizable] } }";

    fn runs<S: RunnableSubject>(scenario: &str) -> RunnableScenario {
        let engine = engine::of::<S>();
        let (facts, mut terms) = (engine.facts(), engine.terms());
        let source = ScenarioSource::new("x.yaml", scenario);
        let scenario = ParsedScenario::new(&source)
            .and_then(|parsed| sim_scenario::compile(&parsed, &facts, &mut *terms));
        RunnableScenario::new(scenario.unwrap_or_else(|errors| panic!("{errors}")), terms, facts)
    }

    /// Raft with a checker that panics on its first history.
    struct RaftWithPanickingChecker;

    impl Subject for RaftWithPanickingChecker {
        type Protocol = <RaftSubject as Subject>::Protocol;
        type Client = <RaftSubject as Subject>::Client;
        const NAME: &'static str = RaftSubject::NAME;
        const PROMISE: &'static str = RaftSubject::PROMISE;
        const OPERATIONS: OperationsOf<Self> = RaftSubject::OPERATIONS;
        const PROPERTIES: &'static [Property<Self>] =
            &[Property::of_the_history("linearizable", "panics once", || {
                Box::new(PanickingChecker)
            })];
    }

    struct PanickingChecker;

    impl<O, R> HistoryChecker<O, R> for PanickingChecker {
        fn judge(&mut self, _: &History<O, R>) -> HistoryVerdict {
            static HAS_PANICKED: AtomicBool = AtomicBool::new(false);
            assert!(HAS_PANICKED.swap(true, Ordering::Relaxed), "I give up");
            HistoryVerdict::Holds
        }
    }

    #[test]
    fn a_checker_panic_only_fails_its_own_seed() {
        let runs = runs::<RaftWithPanickingChecker>(SCENARIO);
        let mut runner = SeedRunner::new(&runs);
        let broken = runner.run(0);
        let Verdict::Violated(violation) = broken.verdict else { panic!("{broken:?}") };
        assert_eq!(violation.property, builtin::NO_PANIC);
        let message = violation.message;
        assert!(
            message.starts_with("the checker for linearizable panicked: I give up"),
            "{message}"
        );
        let next = runner.run(1);
        assert!(matches!(next.verdict, Verdict::Passed), "{next:?}");
        assert_eq!(next.judged, ["linearizable"]);
    }

    #[test]
    fn an_empty_history_proves_nothing() {
        let clients = SCENARIO.find("clients:").unwrap()..SCENARIO.find("expect:").unwrap();
        let mut scenario = SCENARIO.to_owned();
        scenario.replace_range(clients, "");
        let runs = runs::<RaftSubject>(&scenario);
        let outcome = SeedRunner::new(&runs).run(0);
        assert!(matches!(outcome.verdict, Verdict::Passed), "{outcome:?}");
        assert_eq!(outcome.judged, [""; 0]);
    }
}
