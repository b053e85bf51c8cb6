//! Confirms a pass on an earlier revision of the simulated kernel with a control run on the latest one.
//!
//! An earlier revision exists to repeat stored failures exactly. It therefore lacks every later check that can alter a run,
//! such as those for hung programs, buffered lines and the assertions of SDKs.

use std::sync::OnceLock;

use sim_core::check::builtin::{ASSERTIONS, NO_PANIC};
use sim_core::report::{PropertyResult, ReasonKind};
use sim_scenario::{LATEST_KERNEL, ParsedScenario, ScenarioErrors, ScenarioSource};

use super::hidden::unobserved;
use crate::run::findings::{Doubt, DoubtKind};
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

    /// Repeats a passing run of `original` on the latest revision, and returns a doubt for each result that this does not
    /// confirm. `report` gets the assertions of the control run.
    pub(super) fn examine(
        &self,
        report: &mut RunReport,
        original: &RunnableScenario,
    ) -> Vec<Doubt> {
        let control = match unobserved(|| self.run(report.seed, original)) {
            Ok(control) => control,
            Err(errors) => {
                let text = format!("the scenario is invalid:\n{errors}");
                return vec![unconfirmed(
                    NO_PANIC,
                    DoubtKind::Untested(ReasonKind::Undecided),
                    &text,
                )];
            }
        };
        if let Some((property, evidence)) = control.violated() {
            // This is only a doubt, because the trace and the replay of the original run would show no violation.
            let is_expected = original.outline().expect.violated.contains(&property);
            let doubt =
                (!is_expected).then(|| unconfirmed(property, DoubtKind::Failure, &evidence.text));
            return Vec::from_iter(doubt);
        }
        let unchecked =
            control.results.iter().rev().filter_map(|(property, result)| match result {
                PropertyResult::NotChecked(why) => {
                    Some(unconfirmed(property, DoubtKind::Untested(why.kind), &why.text))
                }
                _ => None,
            });
        let mut doubts = Vec::from_iter(unchecked);
        report.evidence.assertions = control.evidence.assertions;
        if self.source.is_earlier_regression() {
            doubts.extend(require_each_always(report));
        }
        doubts
    }

    fn run(&self, seed: u64, original: &RunnableScenario) -> Result<RunReport, &ScenarioErrors> {
        let compiled = self.compiled.get_or_init(|| {
            self.protocol.compile(
                &ParsedScenario::new(&self.source)?.on_latest_kernel(original.scenario.kind()),
            )
        });
        Ok(SeedRunner::new(compiled.as_ref()?).run(seed))
    }
}

/// A regression of an earlier release does not record which `always` had failed, so its run must reach all of them.
fn require_each_always(report: &mut RunReport) -> Option<Doubt> {
    report.evidence.assertions.require_only_always();
    let has_missed = report
        .assertions()
        .any(|it| !it.is_optional && it.status(has_fault(report)) == AssertionStatus::Unreached);
    // A sweep also examines the tallies, but a replay only looks at the results.
    let kind = DoubtKind::Untested(ReasonKind::NothingToCheck);
    has_missed.then(|| unconfirmed(ASSERTIONS, kind, "a declared `always` was not reached"))
}

fn unconfirmed(property: &'static str, kind: DoubtKind, why: &str) -> Doubt {
    let text =
        format!("in a control run on the latest kernel (`config.kernel: {LATEST_KERNEL}`), {why}");
    Doubt { kind, property, text }
}
