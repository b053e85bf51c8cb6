//! Runs a scenario with one seed after another, and checks each run.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::Time;
use sim_core::decide::SharedDecider;
use sim_core::engine::{RunPlan, Simulator};
use sim_core::events::Observer;
use sim_core::id::MachineId;
use sim_core::report::ReasonKind;
use sim_core::report::{Warning, WarningKind};
use sim_core::schedule::DecisionSchedule;
use sim_probe::machine::Stage;
use sim_scenario::LongOutage;
use sim_text::durations::rough;

use crate::measures::coverage::CoverageRecorder;
use crate::run::controls::FinishedRun;
use crate::run::ending::{EndingRule, RunResults};
use crate::run::files::recording::{DecisionLog, Recording};
use crate::run::findings::weigh;
use crate::run::process::{panics, watch};
use crate::run::programs::{Machines, reports};
use crate::run::report::{DetectionPoint, RunReport};
use crate::run::scenario::prepared::{SimulationWorker, WorkerOptions};
use crate::run::scenario::runnable::RunnableScenario;
use crate::run::scenario::variation::RunVariation;
use crate::run::seed::chained::chained;
use crate::run::seed::checks::{CheckedRun, PropertyChecks};
use crate::run::seed::recovery;
use crate::run::seed::signature::{CausalStepRecorder, FailureGroupKey};
use crate::run::seed::statistics::Statistics;
use crate::verdict::summary::over_time::RunTimeSeries;

/// Runs a scenario with one seed at a time, reusing the same buffers for every run.
pub(crate) struct SeedRunner<'a> {
    runs: &'a RunnableScenario,
    simulation: Box<dyn Simulator + 'a>,
    /// The decisions that override random choices in the current run, or `None` if there are no such decisions.
    schedule: Option<Rc<RefCell<DecisionSchedule>>>,
    /// The source location of the run's panic, if any.
    place: Option<String>,
    /// The settings for the ending of the current run, if it has one.
    ending: Option<Box<EndingRule>>,
    long_outage: Option<LongOutage>,
    /// The time up to which the last run counts for statistics.
    ended: Time,
    checks: PropertyChecks<'a>,
    statistics: Statistics<'a>,
    /// The optional data to collect about each run.
    notes: WorkerOptions,
    /// Whether a run that passes gets control runs.
    has_control_runs: bool,
    /// Warnings about calls that were made during one-time initialisation and could not be simulated. These warnings
    /// are added to every run.
    warnings: Vec<Warning>,
}

impl SimulationWorker for SeedRunner<'_> {
    #[expect(clippy::disallowed_types, reason = "the signature is released")]
    fn run(&mut self, seed: u64) -> crate::released::RunOutcome {
        self.report(seed).into()
    }

    #[expect(clippy::disallowed_types, reason = "the signature is released")]
    fn run_otherwise(
        &mut self,
        seed: u64,
        variation: &RunVariation,
    ) -> crate::released::RunOutcome {
        self.report_variation(seed, variation).into()
    }

    #[expect(clippy::disallowed_types, reason = "the signature is released")]
    fn run_swapped(&mut self, seed: u64) -> (crate::released::RunOutcome, Option<String>) {
        let (report, request) = self.report_swapped(seed);
        (report.into(), request)
    }

    fn report(&mut self, seed: u64) -> RunReport {
        let runs = self.runs;
        runs.without_endless_steps(|| self.attempt(seed))
    }

    fn seek_only_violations(&mut self) {
        self.has_control_runs = false;
    }

    fn over_time(&self) -> Option<RunTimeSeries> {
        Some(RunTimeSeries::of(&*self.simulation, self.ended))
    }

    fn report_variation(&mut self, seed: u64, variation: &RunVariation) -> RunReport {
        let _seed_guard = panics::enter_seed(seed);
        // A control run would repeat the seed without the variation.
        let usual = std::mem::replace(&mut self.has_control_runs, false);
        let runs = self.runs;
        let report = runs.without_endless_steps(|| {
            self.begin_variation(seed, variation);
            self.finish(seed)
        });
        self.has_control_runs = usual;
        report
    }

    fn report_swapped(&mut self, seed: u64) -> (RunReport, Option<String>) {
        let _seed_guard = panics::enter_seed(seed);
        let runs = self.runs;
        let outcome = runs.without_endless_steps(|| {
            let mut plan = runs.plan(seed);
            plan.swaps_a_reply = true;
            self.begin_plan(plan, None, runs.schedule(), None);
            self.finish(seed)
        });
        (outcome, self.simulation.swapped().map(str::to_owned))
    }
}

impl<'a> SeedRunner<'a> {
    pub(crate) fn new(runs: &'a RunnableScenario) -> Self {
        let simulation = runs.simulator();
        Self {
            runs,
            simulation,
            schedule: None,
            ending: None,
            long_outage: None,
            ended: Time::ZERO,
            checks: PropertyChecks::new(runs),
            statistics: Statistics::new(runs),
            place: None,
            notes: WorkerOptions::default(),
            has_control_runs: true,
            warnings: runs.warm_up(),
        }
    }

    /// Selects the optional data, such as coverage, to collect about each run.
    pub(crate) fn with_options(self, notes: WorkerOptions) -> Self {
        Self { notes, ..self }
    }

    /// Runs a seed once, and collects the optional data.
    fn attempt(&mut self, seed: u64) -> RunReport {
        let _seed_guard = panics::enter_seed(seed);
        let recorder = || Rc::new(RefCell::new(CoverageRecorder::new(self.runs.facts.messages)));
        let coverage = self.notes.coverage.then(recorder);
        let mut observers: Vec<Box<dyn Observer>> = Vec::new();
        if let Some(coverage) = &coverage {
            observers.push(Box::new(Rc::clone(coverage)));
        }
        // Repeating a run of Linux programs would delay the news of its failure by far more than recording it costs.
        let causes = (self.notes.signatures && self.runs.scenario.kind().is_linux())
            .then(|| self.causal_step_recorder());
        if let Some(causes) = &causes {
            observers.push(Box::new(Rc::clone(causes)));
        }
        observers.extend(self.statistics.observer());
        let simulation = self.begin(seed);
        if !observers.is_empty() {
            simulation.follow(Box::new(observers));
        }
        let mut outcome = self.finish(seed);
        outcome.coverage = coverage.map(|coverage| coverage.borrow_mut().coverage());
        if self.notes.signatures && outcome.violated().is_some() {
            outcome.signature = Some(self.signature(seed, outcome.detected.machine, causes));
        }
        outcome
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
        let tape = recording.map(|recording| self.runs.tape(seed).replaying(&recording.decisions));
        self.begin_with(seed, tape.map(|tape| Rc::new(RefCell::new(tape))))
    }

    /// Like `begin`, but records the random decisions in `tape`, or replays them from it.
    pub(crate) fn begin_with(
        &mut self,
        seed: u64,
        tape: Option<Rc<RefCell<DecisionLog>>>,
    ) -> &mut dyn Simulator {
        let tape = tape.map(|tape| tape as SharedDecider);
        self.begin_plan(self.runs.plan(seed), None, self.runs.schedule(), tape)
    }

    /// Like `begin`, but applies the changes in `variation`.
    pub(crate) fn begin_variation(
        &mut self,
        seed: u64,
        variation: &RunVariation,
    ) -> &mut dyn Simulator {
        let schedule = self.runs.schedule_with(&variation.chosen);
        let mut plan = self.runs.plan(seed);
        plan.reseeds.clone_from(&variation.reseeds);
        self.begin_plan(plan, variation.until, schedule, None)
    }

    /// Sets up a run from a plan. Each random decision in the run is passed first to `schedule` and then to `decider`,
    /// either of which may override it. The run, including its ending, stops no later than `until`.
    pub(crate) fn begin_plan(
        &mut self,
        mut plan: RunPlan,
        until: Option<Time>,
        schedule: Option<Rc<RefCell<DecisionSchedule>>>,
        decider: Option<SharedDecider>,
    ) -> &mut dyn Simulator {
        plan.decider = chained(schedule.clone().map(|schedule| schedule as SharedDecider), decider);
        self.schedule = schedule;
        let cutoff = until.unwrap_or(Time::MAX);
        self.ending = EndingRule::of(self.runs, &plan, cutoff);
        self.long_outage = plan.faults.as_ref().and_then(LongOutage::of);
        plan.world.end = plan.world.end.min(cutoff);
        self.simulation.begin(plan);
        &mut *self.simulation
    }

    /// Returns the simulation of the last run.
    pub(crate) fn simulation(&mut self) -> &mut dyn Simulator {
        &mut *self.simulation
    }

    /// Runs the simulation that has been set up, including its ending, and checks it.
    pub(crate) fn finish(&mut self, seed: u64) -> RunReport {
        self.finish_unless(seed, &|| false).expect("the run is never abandoned")
    }

    /// Like `finish`, but abandons the run if `is_enough` returns true before its scheduled end.
    pub(crate) fn finish_unless(
        &mut self,
        seed: u64,
        is_enough: &dyn Fn() -> bool,
    ) -> Option<RunReport> {
        let runs = self.runs;
        let run = self.simulation.continuation().filter(|_| runs.facts.runs_programs);
        let machines = run.map(|run| Machines::of(run)).unwrap_or_default();
        // The results are large, so they are not passed back through each layer of the session.
        let mut finished = None;
        let ((), mut warnings) = watch::session(&mut *self.simulation, |simulation| {
            let finish_event = |now| machines.finish_event(now);
            let after_event = runs.scenario.kind().is_linux().then_some(&finish_event as _);
            let place = watch::resume_until(simulation, is_enough, after_event);
            if is_enough() {
                return;
            }
            let mut report = self.statistics.measure(simulation, seed);
            if runs.row_start.is_some() {
                report.service.recovery = recovery::measure(simulation, &machines);
            }
            let has_reply = !report.operations.latencies.is_empty();
            let mut checked = self.checks.check(simulation, place, has_reply);
            let results = RunResults::new(&self.checks, &mut checked);
            machines.order(|orders| orders.stage = Stage::Ending);
            let run = simulation.continuation();
            let ending = run
                .and_then(|run| results.conclude(runs, self.ending.as_deref(), (run, &machines)));
            finished = Some((report, checked, ending));
        });
        let (mut report, CheckedRun { results, origin, verified }, ending) = finished?;
        (self.place, self.ended) = (origin.panic, report.ended);
        report.results = results;
        report.evidence.set_verified(verified);
        warnings.extend_from_slice(&self.warnings);
        report.warnings = warnings;
        if let Some(schedule) = &self.schedule {
            report.taken = schedule.borrow().taken().to_vec();
        }
        let (simulation, rule) = (&*self.simulation, self.ending.as_deref());
        report.detected = DetectionPoint {
            time: simulation.now(),
            event: simulation.counters().events,
            machine: origin.machine,
        };

        let (outcome, findings) = ending.unzip();
        let mut findings = findings.unwrap_or_default();
        if runs.outline().world.clients.count == 0 {
            recovery::continue_into_ending(&mut report, findings.readiness);
        }
        if let Some((outcome, rule)) = outcome.as_ref().zip(rule) {
            outcome.record(runs, rule, &mut report, &mut findings);
        }
        findings.add_escapes(&report.warnings);
        if runs.facts.runs_programs {
            reports::read(&machines, runs, &mut report, &mut findings);
            let has_ended = outcome.is_some_and(|it| !it.was_stopped);
            let run =
                FinishedRun { scenario: runs, simulation, machines: &machines, rule, has_ended };
            run.examine_stalls(&report, &mut findings);
            if self.has_control_runs {
                run.challenge_pass(&mut report, &mut findings);
            }
        }
        weigh(&mut report, &findings, runs, rule);

        // The reason already describes the call.
        if report.undecided().is_some_and(|(_, reason)| reason.kind == ReasonKind::Escape) {
            report.warnings.clear();
        }
        if report.violated().is_none() {
            report.warnings.retain(|warning| warning.kind != WarningKind::ViolationContext);
            report.warnings.extend(crate::run::seed::restore_check::unused_exemptions(simulation));
        } else if self.runs.facts.runs_programs {
            report.offenders =
                crate::run::seed::offenders::look_up(simulation, report.offending_requests());
        }
        if report.violated().is_some() {
            let outage = self.long_outage.filter(|outage| simulation.now() > outage.start);
            report.warnings.extend(outage.map(|outage| long_outage_context(seed, outage)));
        }
        let culprit = report.violated().and(origin.machine);
        report.culprit = culprit.map(|machine| self.runs.names().seat(machine, simulation.world()));
        Some(report)
    }

    /// Computes the key that is used to group the most recent run's failure with similar failures. This repeats the run,
    /// unless it was `recorded`.
    fn signature(
        &mut self,
        seed: u64,
        machine: Option<MachineId>,
        recorded: Option<Rc<RefCell<CausalStepRecorder>>>,
    ) -> FailureGroupKey {
        if let Some(place) = self.place.take() {
            return FailureGroupKey::Panic(place);
        }
        if machine.is_none() {
            let simulation = &*self.simulation;
            let seats = (0..simulation.world().seats()).map(MachineId);
            let seats = seats.map(|seat| (simulation.status(seat), simulation.role(seat)));
            return FailureGroupKey::of_the_end(seats);
        }
        let recorder = recorded.unwrap_or_else(|| {
            let recorder = self.causal_step_recorder();
            self.begin(seed).follow(Box::new(Rc::clone(&recorder)));
            self.finish(seed);
            recorder
        });
        recorder.borrow().signature()
    }

    fn causal_step_recorder(&self) -> Rc<RefCell<CausalStepRecorder>> {
        Rc::new(RefCell::new(CausalStepRecorder::new(self.runs.facts.messages)))
    }
}

/// Names the declaration that rules out a long outage, for a system that fails after one by design.
fn long_outage_context(seed: u64, outage: LongOutage) -> Warning {
    let text = format!(
        "seed {seed} takes a node away for {}. If the shrunk run still has that outage, and the protocol \
         need not survive it, declare `faults_end_within` in its fault model, and delete any regression that has it",
        rough(outage.length)
    );
    Warning::new("long outage", text).with_kind(WarningKind::ViolationContext)
}

#[cfg(test)]
pub(super) mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;
    use sim_core::check::{HistoryChecker, HistoryVerdict};
    use sim_core::engine::{self, RunnableSubject};
    use sim_core::history::History;
    use sim_core::subject::{OperationsOf, Property, Subject};
    use sim_protocols::raft::RaftSubject;
    use sim_scenario::{ParsedScenario, ScenarioSource};

    const SCENARIO: &str = "\
        { protocol: raft, nodes: [A, B, C], run: { for: 2s, seeds: 0..2 }, \
        clients: { count: 1, rate: 20/s, timeout: 1s, mix: { put: 1, get: 1 } }, \
        expect: { always: [linearizable] } }";

    pub(in crate::run) fn runs<S: RunnableSubject>(scenario: &str) -> RunnableScenario {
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
    fn a_panic_in_one_of_our_checkers_makes_only_its_own_seed_inconclusive() {
        panics::install();
        let runs = runs::<RaftWithPanickingChecker>(SCENARIO);
        let mut runner = SeedRunner::new(&runs);
        let broken = runner.report(0);
        let (property, reason) = broken.undecided().unwrap();
        assert_eq!((property, reason.kind), ("linearizable", ReasonKind::CheckerPanic));
        let message = &reason.text;
        assert!(
            message.starts_with("the checker for linearizable panicked: I give up"),
            "{message}"
        );
        let next = runner.report(1);
        assert!(next.has_passed(), "{next:?}");
        assert_eq!(Vec::from_iter(next.held()), ["linearizable"]);
    }

    #[test]
    fn an_empty_history_proves_nothing() {
        let clients = SCENARIO.find("clients:").unwrap()..SCENARIO.find("expect:").unwrap();
        let mut scenario = SCENARIO.to_owned();
        scenario.replace_range(clients, "");
        let runs = runs::<RaftSubject>(&scenario);
        let outcome = SeedRunner::new(&runs).report(0);
        assert!(outcome.has_passed(), "{outcome:?}");
        assert_eq!(outcome.held().next(), None);
    }
}
