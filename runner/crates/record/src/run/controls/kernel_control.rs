//! Confirms a pass on an earlier revision of the simulated kernel with a control run on the latest one.
//!
//! An earlier revision exists to repeat stored failures exactly. It therefore lacks every later check that can alter a run,
//! such as those for hung programs, buffered lines and the assertions of SDKs.

use std::sync::OnceLock;

use sim_core::check::builtin::{ASSERTIONS, NO_PANIC};
use sim_core::report::{PropertyResult, ReasonKind};
use sim_scenario::{ParsedScenario, ScenarioErrors, ScenarioSource};

use crate::run::controls::hidden::unobserved;
use crate::run::report::RunReport;
use crate::run::scenario::catalogue::RegisteredProtocol;
use crate::run::scenario::prepared::SimulationWorker as _;
use crate::run::scenario::runnable::RunnableScenario;
use crate::run::seed::seed_runner::SeedRunner;
use crate::verdict::assertions::AssertionStatus;
use crate::verdict::unchecked::has_fault;

/// A scenario as it runs on the latest revision.
pub(crate) struct KernelControl {
    protocol: RegisteredProtocol,
    source: ScenarioSource,
    /// Compiling can install servers, so it is put off until a run passes.
    compiled: OnceLock<Result<RunnableScenario, ScenarioErrors>>,
}

impl KernelControl {
    pub(crate) const fn new(protocol: RegisteredProtocol, source: ScenarioSource) -> Self {
        Self { protocol, source, compiled: OnceLock::new() }
    }

    /// Repeats a passing run of `original` on the latest revision, and withdraws each result that this does not confirm.
    pub(crate) fn overrule(&self, report: &mut RunReport, original: &RunnableScenario) {
        if !report.has_passed() {
            return;
        }
        let control = match unobserved(|| self.run(report.seed, original)) {
            Ok(control) => control,
            Err(errors) => {
                let text = format!("the scenario is invalid:\n{errors}");
                return report.set(NO_PANIC, unconfirmed(ReasonKind::Undecided, &text));
            }
        };
        if let Some((property, evidence)) = control.violated() {
            // The result is only inconclusive, because the trace and the replay of the original run would show no violation.
            if !original.outline().expect.violated.contains(&property) {
                report.set(property, unconfirmed(ReasonKind::Undecided, &evidence.text));
            }
            return;
        }
        for (property, result) in control.results {
            if let PropertyResult::NotChecked(reason) = result {
                report.set(property, unconfirmed(reason.kind, &reason.text));
            }
        }
        report.evidence.assertions = control.evidence.assertions;
        if self.source.is_earlier_regression() {
            require_each_always(report);
        }
    }

    fn run(&self, seed: u64, original: &RunnableScenario) -> Result<RunReport, &ScenarioErrors> {
        let compiled = self.compiled.get_or_init(|| {
            let mut scenario =
                self.protocol.compile(&ParsedScenario::new(&self.source)?.on_latest_kernel())?;
            scenario.relies_on_variations = original.relies_on_variations;
            Ok(scenario)
        });
        Ok(SeedRunner::new(compiled.as_ref()?).report(seed))
    }
}

/// A regression of an earlier release does not record which `always` had failed, so its run must reach all of them.
fn require_each_always(report: &mut RunReport) {
    report.evidence.assertions.require_only_always();
    let has_missed = report
        .assertions()
        .any(|it| !it.is_optional && it.status(has_fault(report)) == AssertionStatus::Unreached);
    // A sweep also examines the tallies, but a replay only looks at the results.
    if has_missed && report.has_passed() {
        report.set(
            ASSERTIONS,
            unconfirmed(ReasonKind::NothingToCheck, "a declared `always` was not reached"),
        );
    }
}

fn unconfirmed(kind: ReasonKind, why: &str) -> PropertyResult {
    PropertyResult::not_checked(
        kind,
        format!("in a control run on the latest kernel (`config.kernel: 2`), {why}"),
    )
}
