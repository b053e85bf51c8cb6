//! Tests a solution against an exercise's scenarios.

use std::ops::ControlFlow;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};

use super::course::Exercise;
use super::language::PythonRuntime;
use crate::commands::run::salted;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::prepared::{Notes, PreparedScenario};
use sim_scenario::Source;
use sim_search::sweep::{Plan, sweep};
use sim_view::report::{FinalVerdict, VerdictKind};

#[derive(Clone, Copy)]
pub(super) struct Grader<'a> {
    pub(super) catalogue: &'a Catalogue,
    pub(super) jobs: usize,
    pub(super) salt: Option<&'a str>,
    /// The maximum number of seeds to run per scenario.
    pub(super) most: u64,
    pub(super) python: PythonRuntime,
}

pub(super) enum Verdict {
    /// All of the scenario's seeds passed. Contains their number.
    Passed(u64),
    /// This many runs passed, and `--seeds` left out the others.
    PassedSome(u64),
    Failed(Failure),
    /// The caller cancelled the sweep before any run failed.
    Ended,
}

/// The first failure of a sweep.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Failure {
    pub(super) scenario: String,
    /// The violated property, or the sweep's verdict if no single seed failed.
    pub(super) breaks: String,
    pub(super) seed: Option<u64>,
    pub(super) message: String,
}

/// The overrides that make a scenario's nodes run `program`. The interpreter is used because it finishes the first runs
/// before compilation would.
pub(super) fn overrides(program: &Path) -> [String; 2] {
    let program = serde_json::Value::from(program.to_string_lossy());
    [format!("config.program={program}"), "config.runtime=interpreter".into()]
}

/// Checks that this machine can run Linux programs, by preparing a scenario with one that every system has.
pub(super) fn check_linux_programs(catalogue: &Catalogue) -> anyhow::Result<()> {
    let probe = "{ protocol: maelstrom, nodes: [n0], config: { program: /usr/bin/env }, \
                 run: { for: 1s }, expect: { always: [no_panic] } }";
    anyhow::ensure!(
        catalogue.prepare(&Source::new("probe.yaml", probe)).is_ok(),
        "`--python native` needs x86-64 Linux, and permission to use ptrace: use `--python wasi`"
    );
    Ok(())
}

impl Grader<'_> {
    pub(super) fn prepare(
        &self,
        source: Source,
        program: &Path,
    ) -> anyhow::Result<Box<dyn PreparedScenario>> {
        Ok(self.catalogue.prepare(&source.with_overrides(&overrides(program))?)?)
    }

    /// Sweeps a scenario until the first failure, or until `goes_on` returns false. `goes_on` receives the number of
    /// runs so far.
    pub(super) fn sweep(
        &self,
        (name, source): (&str, Source),
        program: &Path,
        mut goes_on: impl FnMut(u64) -> bool,
    ) -> anyhow::Result<Verdict> {
        let scenario = self.prepare(source, program)?;
        let seeds = salted(&*scenario, self.salt);
        let plan = Plan {
            seeds: seeds.start..seeds.end.min(seeds.start.saturating_add(self.most)),
            jobs: self.jobs,
            fail_fast: true,
            remembered: 1,
            notes: Notes::default(),
            stop: &AtomicBool::new(false),
        };
        let summary = sweep(&*scenario, &plan, |summary, _| {
            if goes_on(summary.ran) { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        let failed = |breaks: &str, seed, message| {
            Verdict::Failed(Failure { scenario: name.into(), breaks: breaks.into(), seed, message })
        };
        if let Some(found) = summary.failures.values().find_map(|all| all.lowest.first()) {
            let violation = &found.violation;
            return Ok(failed(violation.property, Some(found.seed), violation.message.clone()));
        }
        if !summary.is_complete() {
            return Ok(Verdict::Ended);
        }
        Ok(match FinalVerdict::of(&summary, None, false) {
            FinalVerdict { word: VerdictKind::Passed, .. } if plan.seeds != seeds => {
                Verdict::PassedSome(summary.ran)
            }
            FinalVerdict { word: VerdictKind::Passed, .. } => Verdict::Passed(summary.ran),
            FinalVerdict { word, why, .. } => failed(word.name(), None, why.join("; ")),
        })
    }

    /// Sweeps the course's scenarios in order, ignoring the seed limit for those selected by `all_seeds`. Returns how
    /// many passed before the first failure, and that failure.
    pub(super) fn first_failure(
        &self,
        exercise: &Exercise,
        program: &Path,
        all_seeds: impl Fn(&str) -> bool,
    ) -> anyhow::Result<(usize, Option<Failure>)> {
        let mut passed = 0;
        for (name, source) in exercise.sources() {
            let judge = if all_seeds(name) { Self { most: u64::MAX, ..*self } } else { *self };
            match judge.sweep((name, source), program, |_| true)? {
                Verdict::Passed(_) | Verdict::PassedSome(_) => passed += 1,
                Verdict::Failed(failure) => return Ok((passed, Some(failure))),
                Verdict::Ended => anyhow::bail!("the scenario {name} did not run all its seeds"),
            }
        }
        Ok((passed, None))
    }
}

impl Failure {
    /// A short description, such as `seed 3 violates one_holder`.
    pub(super) fn briefly(&self) -> String {
        self.seed.map_or_else(
            || self.breaks.clone(),
            |seed| format!("seed {seed} violates {}", self.breaks),
        )
    }
}
