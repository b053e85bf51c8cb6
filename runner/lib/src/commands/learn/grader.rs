//! Tests a solution against an exercise's scenarios.

use std::ops::{ControlFlow, Range};
use std::path::Path;
use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};
use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{Conclusion, Sweep};
use sim_search::sweep::{SummaryDetail, SweepSettings};
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::Failure;

use super::course::Exercise;
use super::language::PythonRuntime;
use crate::commands::run::salted;
use crate::input::variations;

/// Runs an exercise's scenarios against a compiled solution.
#[derive(Clone, Copy)]
pub(super) struct Grader<'a> {
    pub(super) catalogue: &'a Catalogue,
    pub(super) jobs: usize,
    pub(super) salt: Option<&'a str>,
    /// The number of seeds to run per scenario, unless their result is inconclusive.
    pub(super) max_seeds: u64,
    pub(super) python: PythonRuntime,
}

/// The result of running one scenario against a solution.
pub(super) enum ScenarioVerdict {
    /// The scenario passed on all of its seeds. Contains the number of seeds.
    Passed(u64),
    /// All runs passed, but `--seeds` skipped some of the scenario's seeds. Contains the number of runs.
    PassedSome(u64),
    Failed(SolutionFailure),
    /// The caller cancelled the sweep before any run failed.
    Cancelled,
}

/// The first failure found when running a solution against a scenario.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SolutionFailure {
    pub(super) scenario: String,
    /// The name of the violated property. If no individual run failed, this is the overall verdict instead, such as
    /// `inconclusive`.
    pub(super) breaks: String,
    pub(super) seed: Option<u64>,
    pub(super) message: String,
}

/// Returns the configuration overrides that make a scenario's nodes run `program`. WebAssembly programs are interpreted
/// rather than compiled, so that the learner sees the first results sooner.
pub(super) fn overrides(program: &Path) -> Vec<String> {
    let is_wasm = program.extension().is_some_and(|extension| extension == "wasm");
    let runtime = is_wasm.then(|| String::from("config.runtime=interpreter"));
    let program = serde_json::Value::from(program.to_string_lossy());
    [format!("config.program={program}")].into_iter().chain(runtime).collect()
}

/// Checks that this machine can simulate Linux programs, by preparing a scenario that runs `/usr/bin/env`.
pub(super) fn check_linux_programs(catalogue: &Catalogue) -> anyhow::Result<()> {
    let probe = "{ protocol: maelstrom, nodes: [n0], config: { program: /usr/bin/env }, \
                 run: { for: 1s }, expect: { always: [no_panic] } }";
    anyhow::ensure!(
        catalogue.prepare(&ScenarioSource::new("probe.yaml", probe)).is_ok(),
        "`--python native` needs x86-64 Linux, and permission to use ptrace: use `--python wasi`"
    );
    Ok(())
}

impl Grader<'_> {
    pub(super) fn prepare(
        &self,
        source: ScenarioSource,
        program: &Path,
    ) -> anyhow::Result<RunnableScenario> {
        Ok(self.catalogue.prepare(&source.with_overrides(&overrides(program))?)?)
    }

    /// Runs a scenario with each of its seeds, stopping early if a run fails or `should_continue` returns `false`.
    /// `should_continue` is called with the number of runs so far.
    pub(super) fn sweep(
        &self,
        (name, source): (&str, ScenarioSource),
        program: &Path,
        mut should_continue: impl FnMut(u64) -> bool,
    ) -> anyhow::Result<ScenarioVerdict> {
        let source = source.with_overrides(&overrides(program))?;
        let scenario = variations::prepare(self.catalogue, &source, true)?;
        let seeds = salted(&scenario, self.salt);
        let mut sample = self.max_seeds;
        let Conclusion { verdict, summary, .. } = loop {
            let end = seeds.end.min(seeds.start.saturating_add(sample));
            let conclusion =
                self.conclude((&source, &scenario), seeds.start..end, &mut should_continue)?;
            // In a few seeds of a swarm, even a correct solution may have no chance to answer.
            if conclusion.verdict.kind() != VerdictKind::Inconclusive || end == seeds.end {
                break conclusion;
            }
            sample = sample.saturating_mul(2);
        };
        let failed = |breaks: &str, seed, message| {
            ScenarioVerdict::Failed(SolutionFailure {
                scenario: name.into(),
                breaks: breaks.into(),
                seed,
                message,
            })
        };
        let first_failure = summary.failures.values().find_map(|all| all.lowest.first());
        Ok(match (verdict.kind(), first_failure) {
            (VerdictKind::Passed, _) if summary.seeds == seeds => {
                ScenarioVerdict::Passed(summary.ran)
            }
            (VerdictKind::Passed, _) => ScenarioVerdict::PassedSome(summary.ran),
            (VerdictKind::Interrupted, _) => ScenarioVerdict::Cancelled,
            (VerdictKind::Failed, Some(Failure { seed, violation, .. })) => {
                failed(violation.property, Some(*seed), violation.message.clone())
            }
            (kind, _) => failed(kind.name(), None, verdict.why().join("; ")),
        })
    }

    fn conclude(
        &self,
        scenario: (&ScenarioSource, &RunnableScenario),
        seeds: Range<u64>,
        mut should_continue: impl FnMut(u64) -> bool,
    ) -> Result<Conclusion, ScenarioErrors> {
        let plan = SweepSettings {
            seeds,
            jobs: self.jobs,
            fail_fast: true,
            remembered: 1,
            notes: WorkerOptions::default(),
            stop: &AtomicBool::new(false),
        };
        let sweep = Sweep::new(self.catalogue, scenario, plan);
        let result = sweep.run(TimeBudget::new(None), SummaryDetail::Totals, |summary, _| {
            if should_continue(summary.ran) {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        });
        sweep.conclude(result, |_, _| {})
    }

    /// Runs an exercise's scenarios in order, stopping at the first failure. Returns the number of scenarios that
    /// passed, and the failure, if any. The `max_seeds` limit is ignored for scenarios for which `all_seeds` returns
    /// `true`.
    pub(super) fn first_failure(
        &self,
        exercise: &Exercise,
        program: &Path,
        all_seeds: impl Fn(&str) -> bool,
    ) -> anyhow::Result<(usize, Option<SolutionFailure>)> {
        let mut passed = 0;
        for (name, source) in exercise.sources() {
            let grader =
                if all_seeds(name) { Self { max_seeds: u64::MAX, ..*self } } else { *self };
            match grader.sweep((name, source), program, |_| true)? {
                ScenarioVerdict::Passed(_) | ScenarioVerdict::PassedSome(_) => passed += 1,
                ScenarioVerdict::Failed(failure) => return Ok((passed, Some(failure))),
                ScenarioVerdict::Cancelled => {
                    anyhow::bail!("the scenario {name} did not run all its seeds")
                }
            }
        }
        Ok((passed, None))
    }
}

impl SolutionFailure {
    /// Returns a one-line summary of the failure, such as `seed 3 violates one_holder`.
    pub(super) fn headline(&self) -> String {
        self.seed.map_or_else(
            || self.breaks.clone(),
            |seed| format!("seed {seed} violates {}", self.breaks),
        )
    }
}

/// Runs one scenario as the grader of an exercise does. The error is the message that the learner would see.
#[cfg(test)]
pub(crate) fn grade(
    catalogue: &Catalogue,
    source: ScenarioSource,
    program: &Path,
) -> Result<(), String> {
    let python = PythonRuntime::Wasi;
    let grader = Grader { catalogue, jobs: 1, salt: None, max_seeds: u64::MAX, python };
    match grader.sweep(("scenario", source), program, |_| true).expect("the scenario is valid") {
        ScenarioVerdict::Passed(_) => Ok(()),
        ScenarioVerdict::Failed(failure) => Err(failure.message),
        ScenarioVerdict::PassedSome(_) | ScenarioVerdict::Cancelled => panic!("seeds were skipped"),
    }
}
