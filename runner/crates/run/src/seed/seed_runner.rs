//! Runs a scenario with one seed after another, and checks each run.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::MachineId;
use sim_core::internal::engine::Simulator;

use crate::choices::variation::RunVariation;
use crate::measures::coverage::CoverageRecorder;
use crate::measures::over_time::RunTimeSeries;
use crate::report::RunReport;
use crate::report::signature::{CausalStepRecorder, FailureGroupKey};
use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::checker::{BegunRun, RunChecker};

/// Runs a scenario with one seed at a time, reusing the same buffers for every run.
pub struct SeedRunner<'a> {
    runs: &'a RunnableScenario,
    simulation: Box<dyn Simulator + 'a>,
    checker: RunChecker<'a>,
    /// The optional data to collect about each run.
    notes: WorkerOptions,
}

/// Optional data for a worker to collect about each run.
#[derive(Clone, Copy, Default, Debug)]
pub struct WorkerOptions {
    /// Whether to compute a signature for each failure, which is used to group similar failures. This requires running
    /// each failing seed a second time.
    pub signatures: bool,
    /// Whether to record coverage, which slows down every run.
    pub coverage: bool,
}

impl RunnableScenario {
    /// Creates a worker that runs seeds one after another.
    pub fn worker(&self) -> SeedRunner<'_> {
        SeedRunner::new(self)
    }
}

impl<'a> SeedRunner<'a> {
    pub(crate) fn new(runs: &'a RunnableScenario) -> Self {
        let (simulation, checker) = (runs.simulator(), RunChecker::new(runs));
        Self { runs, simulation, checker, notes: WorkerOptions::default() }
    }

    /// Selects the optional data, such as coverage, to collect about each run.
    #[must_use]
    pub fn with_options(self, notes: WorkerOptions) -> Self {
        Self { notes, ..self }
    }

    /// Runs the scenario with this seed, and checks its properties.
    pub fn run(&mut self, seed: u64) -> RunReport {
        let (runs, notes) = (self.runs, self.notes);
        let (mut report, (coverage, causes)) = self.run_with(seed, |setup| {
            let coverage = notes
                .coverage
                .then(|| setup.observe(CoverageRecorder::new(runs.metadata.messages)));
            // Repeating a run of Linux programs would delay the news of its failure by far more than recording it costs.
            let causes = (notes.signatures && runs.scenario.kind().is_linux())
                .then(|| setup.observe(CausalStepRecorder::new(runs.metadata.messages)));
            (coverage, causes)
        });
        report.coverage = coverage.map(|coverage| coverage.borrow_mut().coverage());
        if notes.signatures && report.violated().is_some() {
            report.signature = Some(self.signature(seed, report.detected.machine, causes));
        }
        report
    }

    /// Lets later runs skip the expensive checks that can only turn a pass into an inconclusive result.
    pub fn seek_only_violations(&mut self) {
        self.checker.has_control_runs = false;
    }

    /// Returns a time series of the requests and faults in the most recent run.
    pub fn over_time(&self) -> RunTimeSeries {
        RunTimeSeries::of(&*self.simulation, self.checker.ended)
    }

    /// Runs the scenario with the given seed and the changes in `variation`, such as overridden decisions or an earlier
    /// end time.
    pub fn run_variation(&mut self, seed: u64, variation: &RunVariation) -> RunReport {
        // A control run would repeat the seed without the variation.
        let usual = std::mem::replace(&mut self.checker.has_control_runs, false);
        let runs = self.runs;
        let (report, ()) = self.run_with(seed, |setup| setup.vary(runs, variation));
        self.checker.has_control_runs = usual;
        report
    }

    /// Runs the scenario with the given seed, but injects one wrong reply by substituting an earlier reply to the same
    /// type of request. Returns the report and, if a reply was replaced, the type of its request.
    pub fn run_swapped(&mut self, seed: u64) -> (RunReport, Option<String>) {
        let (report, ()) = self.run_with(seed, |setup| setup.inputs.plan.swaps_a_reply = true);
        (report, self.simulation.swapped().map(str::to_owned))
    }

    /// Returns the simulation of the last run.
    pub(crate) fn simulation(&mut self) -> &mut dyn Simulator {
        &mut *self.simulation
    }

    /// Runs and checks a seed, which `adjust` may change as in [`RunnableScenario::start`]. Returns the report, and what
    /// `adjust` has attached.
    pub(crate) fn run_with<A>(
        &mut self,
        seed: u64,
        adjust: impl FnMut(&mut RunSetup) -> A,
    ) -> (RunReport, A) {
        let (report, attached) = self.run_unless(seed, adjust, |_| false);
        (report.expect("the run is never abandoned"), attached)
    }

    /// Like [`run_with`](Self::run_with), but abandons the run if `is_enough` returns true before its scheduled end.
    pub(crate) fn run_unless<A>(
        &mut self,
        seed: u64,
        mut adjust: impl FnMut(&mut RunSetup) -> A,
        is_enough: impl Fn(&A) -> bool,
    ) -> (Option<RunReport>, A) {
        let Self { runs, simulation, checker, .. } = self;
        let measure = checker.statistics.observers();
        let adjust = |setup: &mut RunSetup| {
            let attached = adjust(setup);
            measure().into_iter().for_each(|observer| setup.add_observer(observer));
            (BegunRun::of(runs, setup), attached)
        };
        runs.start(simulation, seed, adjust, |simulation, (begun, attached)| {
            (checker.finish_unless(simulation, begun, &|| is_enough(&attached)), attached)
        })
    }

    /// Computes the key that is used to group the most recent run's failure with similar failures. This repeats the run,
    /// unless it was `recorded`.
    fn signature(
        &mut self,
        seed: u64,
        machine: Option<MachineId>,
        recorded: Option<Rc<RefCell<CausalStepRecorder>>>,
    ) -> FailureGroupKey {
        if let Some(place) = self.checker.place.take() {
            return FailureGroupKey::Panic(place);
        }
        if machine.is_none() {
            let simulation = &*self.simulation;
            let machines = (0..simulation.plan().machines()).map(MachineId);
            let machines =
                machines.map(|machine| (simulation.status(machine), simulation.role(machine)));
            return FailureGroupKey::of_the_end(machines);
        }
        let messages = self.runs.metadata.messages;
        let recorder = recorded.unwrap_or_else(|| {
            self.run_with(seed, |setup| setup.observe(CausalStepRecorder::new(messages))).1
        });
        recorder.borrow().signature()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;
    use crate::process::panics;
    use sim_core::RunnableSubject;
    use sim_core::check::{CheckLimits, HistoryChecker};
    use sim_core::history::History;
    use sim_core::internal::engine;
    use sim_core::report::{PropertyResult, ReasonKind};
    use sim_core::subject::{OperationsOf, Property, Subject};
    use sim_protocols::raft::RaftSubject;
    use sim_scenario::{ParsedScenario, ScenarioSource};

    const SCENARIO: &str = "\
        { protocol: raft, nodes: [A, B, C], run: { for: 2s, seeds: 0..2 }, \
        clients: { count: 1, rate: 20/s, timeout: 1s, mix: { put: 1, get: 1 } }, \
        expect: { always: [linearizable] } }";

    pub(crate) fn runs<S: RunnableSubject>(scenario: &str) -> RunnableScenario {
        let engine = engine::of::<S>();
        let (metadata, mut values) = (engine.metadata(), engine.values());
        let source = ScenarioSource::new("x.yaml", scenario);
        let scenario = ParsedScenario::new(&source)
            .and_then(|parsed| sim_scenario::compile(&parsed, &metadata, &mut *values));
        RunnableScenario::new(
            scenario.unwrap_or_else(|errors| panic!("{errors}")),
            values,
            metadata,
        )
    }

    /// Raft with a checker that panics on its first history.
    struct RaftWithPanickingChecker;

    impl Subject for RaftWithPanickingChecker {
        type Protocol = <RaftSubject as Subject>::Protocol;
        type Client = <RaftSubject as Subject>::Client;
        const NAME: &'static str = RaftSubject::NAME;
        const GUARANTEE: &'static str = RaftSubject::GUARANTEE;
        const OPERATIONS: OperationsOf<Self> = RaftSubject::OPERATIONS;
        const PROPERTIES: &'static [Property<Self>] =
            &[Property::of_the_history("linearizable", "panics once", || {
                Box::new(PanickingChecker)
            })];
    }

    struct PanickingChecker;

    impl<O, R> HistoryChecker<O, R> for PanickingChecker {
        fn check(&mut self, _: &History<O, R>, _: CheckLimits<'_>) -> PropertyResult {
            static HAS_PANICKED: AtomicBool = AtomicBool::new(false);
            assert!(HAS_PANICKED.swap(true, Ordering::Relaxed), "I give up");
            PropertyResult::Held
        }
    }

    #[test]
    fn a_panic_in_one_of_our_checkers_makes_only_its_own_seed_inconclusive() {
        panics::install();
        let runs = runs::<RaftWithPanickingChecker>(SCENARIO);
        let mut runner = SeedRunner::new(&runs);
        let broken = runner.run(0);
        let (property, reason) = broken.undecided().unwrap();
        assert_eq!((property, reason.kind), ("linearizable", ReasonKind::CheckerPanic));
        let message = &reason.text;
        assert!(
            message.starts_with("the checker for linearizable panicked: I give up"),
            "{message}"
        );
        let next = runner.run(1);
        assert!(next.has_passed(), "{next:?}");
        assert_eq!(Vec::from_iter(next.held()), ["linearizable"]);
    }

    #[test]
    fn an_empty_history_proves_nothing() {
        let clients = SCENARIO.find("clients:").unwrap()..SCENARIO.find("expect:").unwrap();
        let mut scenario = SCENARIO.to_owned();
        scenario.replace_range(clients, "");
        let runs = runs::<RaftSubject>(&scenario);
        let outcome = SeedRunner::new(&runs).run(0);
        assert!(outcome.has_passed(), "{outcome:?}");
        assert_eq!(outcome.held().next(), None);
    }
}
