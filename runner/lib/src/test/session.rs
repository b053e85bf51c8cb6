//! Runs a test's regressions and seeds, and decides its verdict.

use std::ops::Range;
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::{env, fs};

use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{
    Conclusion, DerivedScenario, NondeterministicSeed, Sweep, SweepLength, VariationPolicy,
};
use sim_search::sweep::SweepSettings;
use sim_search::verdict::lines::ListLength;
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::paths;
use sim_text::words::{WIDTH, wrapped};

use super::alerts::Alerts;
use super::location::TestLocation;
use super::variables::TestVariables;
use super::{Test, TestError, TestErrorKind, notes, table};
use crate::input::{cells, variations};
use crate::lock_file;

/// The number of seeds that run twice, in addition to a failing one. One run may happen not to depend on a hash map.
const REPEATED_SEEDS: u64 = 3;

/// One execution of a [`Test`].
pub(super) struct TestSession<'a> {
    pub(super) test: &'a Test,
    pub(super) location: TestLocation,
    pub(super) variables: TestVariables,
    pub(super) alerts: Alerts,
}

/// The result of a sweep that stops at its first failure.
pub(super) enum TestResult {
    Violated(FailingSeed),
    /// The scenario's own seeds do not fail, but this variation does.
    VariationViolated(Box<DerivedScenario>, FailingSeed),
    Finished {
        verdict: Verdict,
        notes: notes::Notes,
        undecided_seed: Option<u64>,
    },
}

#[derive(Clone, Copy)]
pub(super) struct FailingSeed {
    pub(super) seed: u64,
    pub(super) property: &'static str,
}

impl TestSession<'_> {
    pub(super) fn run(&self) -> Result<(), TestError> {
        let scenarios = self.scenarios()?;
        let regressions = self.saved_regressions()?;
        if self.variables.seed.is_none() {
            self.run_regressions(&regressions, &scenarios)?;
        }
        let budget = TimeBudget::new(self.variables.budget);
        for (index, (source, scenario)) in scenarios.iter().enumerate() {
            match self.sweep_own_seeds(source, scenario, budget.share(scenarios.len() - index))? {
                TestResult::Violated(failure) => {
                    return Err(self.diagnose_new(source, scenario, failure));
                }
                TestResult::VariationViolated(variation, failure) => {
                    return Err(self.diagnose_variation(&variation, failure));
                }
                TestResult::Finished { verdict, mut notes, undecided_seed } => {
                    if scenarios.len() > 1 {
                        notes.name_scenario(&title(source));
                    }
                    notes.print();
                    if let Some(seed) = self.variables.seed {
                        notes::print(&self.show_passing(source, scenario, seed));
                        if index == 0 && !regressions.is_empty() {
                            notes::print(&["warning: SIM_SEED skips the saved regressions".into()]);
                        }
                    }
                    let seed = undecided_seed.filter(|_| self.variables.seed.is_none());
                    require_pass(source, &verdict)
                        .map_err(|error| with_replay_hint(error, seed))?;
                }
            }
        }
        if !self.test.has_own_clocks {
            notes::mention_real_clock();
        }
        Ok(())
    }

    /// Returns the property that the first failing seed violates.
    pub(super) fn first_violation(&self) -> Result<Option<&'static str>, TestError> {
        self.alerts.expect_violation();
        for (source, scenario) in self.scenarios()? {
            match self.sweep_own_seeds(&source, &scenario, TimeBudget::new(None))? {
                TestResult::Violated(failure) | TestResult::VariationViolated(_, failure) => {
                    return Ok(Some(failure.property));
                }
                TestResult::Finished { verdict, .. } => require_pass(&source, &verdict)?,
            }
        }
        Ok(None)
    }

    /// Prepares the test's scenario, each configuration of its `matrix`, or each row of its table.
    fn scenarios(&self) -> Result<Vec<Configuration>, TestError> {
        if self.test.seeds == Some(0) {
            return Err(TestError::new(TestErrorKind::InvalidInput, "`seeds` must be at least 1"));
        }
        if self.test.is_service {
            check_lock_file()?;
        }
        let runs_variations = self.variables.seed.is_none();
        let prepare = |source| {
            let scenario = variations::prepare(&self.test.catalogue, &source, runs_variations)?;
            Ok((source, scenario))
        };
        let source = self.test.source()?;
        let sources = match table::rows(&self.test.catalogue, &source)? {
            Some(rows) => rows,
            None => cells(source)?,
        };
        sources.into_iter().map(prepare).collect()
    }

    /// Runs the seeds that the test, its scenario and the environment choose.
    fn sweep_own_seeds(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        budget: TimeBudget,
    ) -> Result<TestResult, TestError> {
        let own = scenario.seeds();
        let sweep_exactly = |seeds, policy| {
            self.sweep((source, scenario), seeds, policy, |sweep| sweep.run_and_conclude(budget))
        };
        let written = source.has(&["run", "seeds"]).then_some(own.end - own.start);
        let (first, count) = match &self.variables {
            TestVariables { seed: Some(seed), .. } => {
                return sweep_exactly(
                    *seed..seed.saturating_add(1),
                    VariationPolicy::SkippedBy("SIM_SEED"),
                );
            }
            // A scenario with one seed, such as a shrunk one, describes a particular run.
            _ if written == Some(1) && self.test.seeds.is_none() => {
                return sweep_exactly(own, VariationPolicy::Written);
            }
            TestVariables { seeds: Some(seeds), .. } => {
                let seeds = seeds.starting_at(own.start);
                (seeds.start, Some(seeds.end - seeds.start))
            }
            TestVariables { budget: Some(_), .. } => (own.start, Some(u64::MAX)),
            _ => (own.start, self.test.seeds.or(written)),
        };
        let length = match count {
            Some(count) => SweepLength::Seeds(count),
            None if self.test.is_service => SweepLength::DEFAULT_OF_SERVICE,
            None => SweepLength::DEFAULT,
        };
        // The threads run ahead of the count, so give them no seeds that the sweep cannot need.
        let end =
            count.map_or(u64::MAX, |count| first.saturating_add(count.max(own.end - own.start)));
        self.sweep((source, scenario), first..end, VariationPolicy::Written, |sweep| {
            sweep.run_until_covered(length, budget)
        })
    }

    /// Prepares a sweep of `seeds`, and lets `run` conclude it.
    pub(super) fn sweep(
        &self,
        (source, scenario): (&ScenarioSource, &RunnableScenario),
        seeds: Range<u64>,
        variations: VariationPolicy,
        run: impl FnOnce(&Sweep<'_>) -> Result<Conclusion, ScenarioErrors>,
    ) -> Result<TestResult, TestError> {
        let settings = SweepSettings {
            seeds,
            jobs: self.variables.jobs,
            fail_fast: true,
            remembered: 1,
            notes: WorkerOptions::default(),
            stop: &AtomicBool::new(false),
        };
        let mut sweep = Sweep::new(&self.test.catalogue, (source, scenario), settings)
            .observed_by(&self.alerts);
        sweep.variations = variations;
        sweep.verified_seeds = Some(REPEATED_SEEDS);
        sweep.may_add_seeds = self.variables.seed.is_some();
        let conclusion = run(&sweep)?;
        if let Some(difference) = conclusion.difference() {
            return Err(nondeterminism(difference.clone()));
        }
        let Conclusion { verdict, summary, unfinished, derived, .. } = conclusion;
        let counted = summary.failures.keys().filter_map(|&it| Some((summary.shown(it)?.seed, it)));
        let failures = counted.chain(unfinished.uncounted());
        Ok(match failures.filter(|(_, property)| !summary.is_lesson(property)).min() {
            Some((seed, property)) => {
                notes::print_warnings_of_failure(&summary);
                let failure = FailingSeed { seed, property };
                match derived {
                    Some(variation) => TestResult::VariationViolated(Box::new(variation), failure),
                    None => TestResult::Violated(failure),
                }
            }
            None => TestResult::Finished {
                notes: notes::Notes::of_sweep(&self.location.name, scenario, &summary, &verdict),
                verdict,
                undecided_seed: summary.undecided_seed(),
            },
        })
    }
}

pub(super) type Configuration = (ScenarioSource, RunnableScenario);

/// Checks the lock file of the workspace whose tests Cargo is running.
fn check_lock_file() -> Result<(), TestError> {
    let Some(package) = env::var_os("CARGO_MANIFEST_DIR") else { return Ok(()) };
    let mut folders = Path::new(&package).ancestors();
    let lock = folders.find_map(|folder| fs::read_to_string(folder.join("Cargo.lock")).ok());
    lock_file::check(&lock.unwrap_or_default())
        .map_err(|report| TestError::new(TestErrorKind::InvalidInput, report))
}

/// Prints a passing verdict, or turns any other into an error.
#[expect(clippy::print_stdout, reason = "the test harness only captures the printing macros")]
pub(super) fn require_pass(source: &ScenarioSource, verdict: &Verdict) -> Result<(), TestError> {
    let label = verdict.kind().name().to_uppercase();
    let lines = verdict.lines(&label, ListLength::Bounded, str::to_owned);
    let report = format!("{}\n{}", title(source), lines.join("\n"));
    match verdict.kind() {
        VerdictKind::Passed => {
            println!("{report}");
            Ok(())
        }
        VerdictKind::Unmet => Err(TestError::new(TestErrorKind::Unmet, report)),
        _ => Err(TestError::new(TestErrorKind::Inconclusive, report)),
    }
}

/// Names a scenario and its overrides.
pub(super) fn title(source: &ScenarioSource) -> String {
    match &source.overrides[..] {
        [] => paths::anywhere(&source.path),
        overrides => format!("{} with {}", paths::anywhere(&source.path), overrides.join(", ")),
    }
}

fn with_replay_hint(mut error: TestError, seed: Option<u64>) -> TestError {
    error.report.extend(
        seed.map(|seed| format!("\n\nTo see the run, repeat this test with SIM_SEED={seed}.")),
    );
    error
}

fn nondeterminism(NondeterministicSeed { seed, parting }: NondeterministicSeed) -> TestError {
    let mut lines = vec![format!("INCONCLUSIVE: two runs of seed {seed} differ")];
    if let Some(parting) = parting {
        lines.push(format!("They diverge at event {}:", parting.event));
        for event in [parting.first, parting.second] {
            lines.push(format!("  {}", event.as_deref().unwrap_or("(no more events)")));
        }
    }
    let advice = "If the code iterates over a `HashMap` or takes random bytes from the operating \
                  system, enable the feature `seed-hash-maps` and call `Test::seed_hash_maps`. \
                  That feature also simulates `Instant::now()`. Otherwise, look for a thread or a \
                  static variable.";
    lines.extend(wrapped(advice, WIDTH));
    TestError::new(TestErrorKind::Nondeterministic, lines.join("\n"))
}
