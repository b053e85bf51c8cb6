//! Turns a sweep into a verdict. `sim run`, grids, `sim merge`, `sim learn`, `Test` and `assert_passes` all get theirs
//! from [`Sweep::conclude`], so a pass means the same in each of them.

mod control_runs;
mod further_seeds;
mod leads;
mod log_patterns;
mod open_ended;
mod repetition;
mod variations;

use std::ops::{ControlFlow, Range};
use std::sync::atomic::Ordering;

use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::{ScenarioErrors, ScenarioSource};

use crate::verdict::VerdictReasonKind::{
    Budget, Interrupted, NoViolation, Nondeterministic, UncountedViolation,
};
use crate::verdict::summary::SweepSummary;
use crate::verdict::{Verdict, VerdictReason};

pub use self::open_ended::SweepLength;
use self::repetition::Repetition;
pub use self::repetition::{DeterminismResult, NondeterministicSeed};
pub use self::variations::VariationPolicy;
use crate::budget::TimeBudget;
use crate::progress::so_far;
use crate::sweep::{
    FinishedRun, Reruns, SeedProgress, SummaryDetail, SweepEvent, SweepSettings,
    describe_slow_seeds, within,
};
use crate::unfinished::UnfinishedSeeds;

/// A scenario, the seeds to run it on, and the runs to repeat afterwards.
#[non_exhaustive]
pub struct Sweep<'a> {
    catalogue: &'a Catalogue,
    /// The text of the scenario, from which its variations are drawn.
    source: &'a ScenarioSource,
    /// The scenario to run.
    pub scenario: &'a RunnableScenario,
    /// The seeds, and how to run them.
    pub settings: SweepSettings<'a>,
    observer: Option<&'a dyn SweepObserver>,
    /// The number of seeds that the caller asks to run twice. By default, only the first one does.
    pub verified_seeds: Option<u64>,
    /// Whether to skip the second run of the first seed, because a similar sweep was deterministic. Failures still run twice.
    pub trusts_determinism: bool,
    /// The number of failures of each property that the caller will save.
    pub saved_failures: usize,
    /// Whether the following seeds of a swarm run too, if the only seed is not enough for a verdict.
    pub may_add_seeds: bool,
    /// Which variations run after the seeds.
    pub variations: VariationPolicy,
}

/// Learns of a sweep's runs as they finish, before there is a verdict.
pub trait SweepObserver {
    /// Receives an event and the summary so far.
    fn observe(&self, summary: &SweepSummary, event: &SweepEvent<'_>);
    /// Whether a failure that it has observed is to be reported without checking determinism.
    fn skips_repetition(&self) -> bool;
}

/// The runs of a sweep that has no verdict yet.
pub struct SweepResult {
    summary: SweepSummary,
    unfinished: UnfinishedSeeds,
    /// The fingerprints of the first runs, which are to be repeated.
    fingerprints: Vec<u64>,
    /// The remark about seeds that were added.
    further_seeds: Option<VerdictReason>,
    /// The budget and the detail of the sweep, which apply to its variations too.
    limits: (TimeBudget, SummaryDetail),
}

/// The verdict of a sweep, and what it is based on.
#[non_exhaustive]
pub struct Conclusion {
    /// The verdict, with its reasons.
    pub verdict: Verdict,
    /// The aggregated results of the runs.
    pub summary: SweepSummary,
    /// The seeds that the time budget stopped.
    pub unfinished: UnfinishedSeeds,
    /// The result of repeating seeds, if the caller asked for it or two runs differ.
    pub determinism: Option<DeterminismResult>,
    /// The scenario that has failed although the swept one did not. The other fields then describe its run.
    pub derived: Option<DerivedScenario>,
}

/// A variation of a regression, or a control run.
#[non_exhaustive]
pub struct DerivedScenario {
    /// The scenario's text. It has the path of the swept scenario, and the overrides that derive it from that one.
    pub source: ScenarioSource,
    /// The compiled scenario.
    pub scenario: RunnableScenario,
    /// The number of the variation, if it is one.
    pub variation: Option<u32>,
}

impl<'a> Sweep<'a> {
    /// Creates a sweep that repeats no more runs than every verdict needs.
    #[must_use]
    pub const fn new(
        catalogue: &'a Catalogue,
        (source, scenario): (&'a ScenarioSource, &'a RunnableScenario),
        settings: SweepSettings<'a>,
    ) -> Self {
        Self {
            catalogue,
            source,
            scenario,
            settings,
            observer: None,
            verified_seeds: None,
            trusts_determinism: false,
            saved_failures: 1,
            may_add_seeds: false,
            variations: VariationPolicy::Written,
        }
    }

    /// Shows the events of [`run`](Self::run) to `observer` as well.
    #[must_use]
    pub const fn observed_by(self, observer: &'a dyn SweepObserver) -> Self {
        Self { observer: Some(observer), ..self }
    }

    /// Runs each seed once, until the budget is used up or `on_event` returns `Break`.
    pub fn run(
        &self,
        budget: TimeBudget,
        detail: SummaryDetail,
        on_event: impl FnMut(&SweepSummary, SweepEvent<'_>) -> ControlFlow<()>,
    ) -> SweepResult {
        self.run_after(Vec::new(), budget, detail, on_event)
    }

    /// What each run has to record.
    pub(crate) fn notes(&self) -> WorkerOptions {
        let mut notes = self.settings.notes;
        notes.coverage |= log_patterns::need_coverage(self.scenario);
        notes
    }

    /// Like [`run`](Self::run), if the runs of the first seeds are already `finished`.
    pub(crate) fn run_after(
        &self,
        finished: Vec<FinishedRun>,
        budget: TimeBudget,
        detail: SummaryDetail,
        mut on_event: impl FnMut(&SweepSummary, SweepEvent<'_>) -> ControlFlow<()>,
    ) -> SweepResult {
        let mut on_event = |summary: &SweepSummary, event: SweepEvent<'_>| {
            if let Some(observer) = self.observer {
                observer.observe(summary, &event);
            }
            on_event(summary, event)
        };
        let (seeds, notes) = (self.settings.seeds.clone(), self.notes());
        let settings = SweepSettings { seeds, notes, ..self.settings };
        let repeated = self.verified_seeds.unwrap_or(0).max((!self.trusts_determinism).into());
        let mut fingerprints = Vec::new();
        let reruns = Reruns::new(repeated, self.saved_failures);
        let (mut summary, unfinished) = within(
            budget,
            (&reruns, finished),
            self.scenario,
            &settings,
            detail,
            |summary, event| {
                if let SweepEvent::Counted(run) = event
                    && summary.ran <= repeated
                {
                    fingerprints.push(run.fingerprint);
                }
                on_event(summary, event)
            },
        );
        let further_seeds = self.add_further_seeds(
            &mut summary,
            (&settings, budget, &reruns, detail),
            &mut on_event,
        );
        SweepResult { summary, unfinished, fingerprints, further_seeds, limits: (budget, detail) }
    }

    /// Decides the verdict. This runs some seeds again, and then any variations or control run. `on_repetition` receives the progress of
    /// the repeated runs.
    ///
    /// # Errors
    /// Fails if a variation is not a valid scenario.
    pub fn conclude(
        &self,
        result: SweepResult,
        mut on_repetition: impl FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Result<Conclusion, ScenarioErrors> {
        let limits = result.limits;
        let conclusion = self.conclude_seeds(result, &mut on_repetition);
        let conclusion = self.with_variations(conclusion, limits, &mut on_repetition)?;
        Ok(self.with_control_run(conclusion, limits.1, &mut on_repetition))
    }

    /// Sweeps a derived scenario, so that its failure can be reported and saved like any other.
    fn conclude_derived(
        &self,
        derived: DerivedScenario,
        seeds: Range<u64>,
        detail: SummaryDetail,
        on_wait: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Conclusion {
        let sweep = Sweep {
            source: &derived.source,
            scenario: &derived.scenario,
            settings: SweepSettings { seeds, ..self.settings },
            ..*self
        };
        let mut on_event = |summary: &SweepSummary, event: SweepEvent<'_>| {
            if !matches!(event, SweepEvent::Counted(_)) {
                on_wait(summary, event);
            }
        };
        let result = sweep.run(TimeBudget::new(None), detail, |summary, event| {
            on_event(summary, event);
            ControlFlow::Continue(())
        });
        let conclusion = sweep.conclude_seeds(result, &mut on_event);
        Conclusion { derived: Some(derived), ..conclusion }
    }

    /// Decides what the sweep's own seeds show.
    fn conclude_seeds(
        &self,
        result: SweepResult,
        mut on_repetition: &mut dyn FnMut(&SweepSummary, SweepEvent<'_>),
    ) -> Conclusion {
        let SweepResult { mut summary, unfinished, fingerprints, further_seeds, limits } = result;
        log_patterns::review(&mut summary, self.scenario, self.settings.notes.coverage);
        let repetition = match self.was_stopped(&summary) {
            true => Repetition::Interrupted { seeds: 0 },
            false => self.repeat(&summary, &fingerprints, &mut on_repetition),
        };
        if matches!(repetition, Repetition::Identical { .. }) {
            self.add_leads(&mut summary, limits.0);
        }
        let (mut verdict, seeds, difference) = match repetition {
            Repetition::Interrupted { seeds } => (interrupted(&summary), seeds, None),
            Repetition::Different { seeds, difference } => {
                (nondeterministic(&summary, difference.seed), seeds, Some(difference))
            }
            Repetition::Identical { seeds } => (of_runs(&summary, &unfinished), seeds, None),
        };
        add_uncounted_failures(&mut verdict, &unfinished);
        verdict.add_remarks(further_seeds);
        let verdict = verdict.with_warnings(summary.warnings());
        let is_reported = self.verified_seeds.is_some() || difference.is_some();
        let determinism = is_reported.then_some(DeterminismResult { seeds, difference });
        Conclusion { verdict, summary, unfinished, determinism, derived: None }
    }

    /// Runs the sweep and decides its verdict, without reporting any progress.
    ///
    /// # Errors
    /// See [`conclude`](Self::conclude).
    pub fn run_and_conclude(&self, budget: TimeBudget) -> Result<Conclusion, ScenarioErrors> {
        let result = self.run(budget, SummaryDetail::Totals, |_, _| ControlFlow::Continue(()));
        self.conclude(result, |_, _| {})
    }

    /// Whether a signal or the caller ended the sweep early.
    fn was_stopped(&self, summary: &SweepSummary) -> bool {
        let failed_fast = self.settings.fail_fast && summary.has_failed();
        !summary.is_complete() && (!failed_fast || self.settings.stop.load(Ordering::Relaxed))
    }
}

impl SweepResult {
    /// Creates the result of a sweep that ran elsewhere. `first_fingerprint` is that of its first run, if it has one.
    #[must_use]
    pub fn of_shards(summary: SweepSummary, first_fingerprint: Option<u64>) -> Self {
        assert_eq!(first_fingerprint.is_some(), summary.ran > 0, "the first run must be repeated");
        let fingerprints = Vec::from_iter(first_fingerprint);
        Self {
            summary,
            unfinished: UnfinishedSeeds::default(),
            fingerprints,
            further_seeds: None,
            limits: (TimeBudget::new(None), SummaryDetail::OverTime),
        }
    }

    /// Skips the second run of the first seed, as [`Sweep::trusts_determinism`] does for a sweep that runs here.
    #[must_use]
    pub fn trusting_determinism(self) -> Self {
        Self { fingerprints: Vec::new(), ..self }
    }

    /// The aggregated results of the runs.
    #[must_use]
    pub const fn summary(&self) -> &SweepSummary {
        &self.summary
    }

    /// The number of seeds, from the first one, that [`Sweep::conclude`] will repeat.
    #[must_use]
    pub const fn seeds_to_repeat(&self) -> u64 {
        self.fingerprints.len() as u64
    }
}

impl Conclusion {
    /// Gives up on an interrupted sweep, without waiting for the `overdue` seeds.
    #[must_use]
    pub fn abandoned(summary: &SweepSummary, overdue: &[SeedProgress]) -> Self {
        let (mut verdict, seeds) = (interim_verdict(summary), describe_slow_seeds(overdue));
        if !seeds.is_empty() {
            verdict.add_reasons([Interrupted.with_text(format!("still running: {seeds}"))]);
        }
        let unfinished = UnfinishedSeeds::default();
        Self { verdict, summary: summary.clone(), unfinished, determinism: None, derived: None }
    }

    /// Concludes from the runs that were finished when their grid ended early, without repeating any.
    #[must_use]
    pub fn of_first_runs(mut summary: SweepSummary) -> Self {
        if summary.ran == 0 {
            return Self::abandoned(&summary, &[]);
        }
        let remark = (!summary.is_complete())
            .then(|| Interrupted.with_text("not all seeds ran, because the table ended early"));
        summary.seeds.end = summary.seeds.start + summary.ran;
        let mut verdict = summary.verdict().with_warnings(summary.warnings());
        verdict.add_remarks(remark);
        let unfinished = UnfinishedSeeds::default();
        Self { verdict, summary, unfinished, determinism: None, derived: None }
    }

    /// Returns the scenario that this describes, given the one that was swept.
    #[must_use]
    pub fn scenario<'a>(
        &'a self,
        swept: (&'a ScenarioSource, &'a RunnableScenario),
    ) -> (&'a ScenarioSource, &'a RunnableScenario) {
        self.derived.as_ref().map_or(swept, |it| (&it.source, &it.scenario))
    }

    /// The seed whose two runs differ, if there is one.
    #[must_use]
    pub fn difference(&self) -> Option<&NondeterministicSeed> {
        self.determinism.as_ref()?.difference.as_ref()
    }
}

/// Returns the verdict to store while a sweep is running, which remains if the process is killed.
#[must_use]
pub fn interim_verdict(summary: &SweepSummary) -> Verdict {
    interrupted(summary).with_warnings(summary.warnings())
}

fn interrupted(summary: &SweepSummary) -> Verdict {
    let mut verdict = Verdict::interrupted(vec![
        Interrupted.with_text(format!("after {}", so_far(summary))),
        summary.violation_reason().unwrap_or_else(|| NoViolation.with_text("no violation so far")),
    ]);
    verdict.add_remarks(summary.system_failures().map(|(_, reason)| reason));
    verdict
}

/// A violation that cannot be replayed is mentioned, but does not decide the verdict.
fn nondeterministic(summary: &SweepSummary, seed: u64) -> Verdict {
    let reason = Nondeterministic.with_text(format!("two runs of seed {seed} differ"));
    Verdict::inconclusive([reason].into_iter().chain(summary.violation_reason()).collect())
}

fn of_runs(summary: &SweepSummary, unfinished: &UnfinishedSeeds) -> Verdict {
    if summary.ran == 0 && unfinished.stopped().is_some() {
        return Verdict::inconclusive(vec![Budget.with_text(format!(
            "the first seed did not finish within the budget and a further {}, so raise --budget",
            TimeBudget::GRACE
        ))]);
    }
    summary.verdict()
}

/// Prevents a pass if a seed failed too late to be included in the summary.
fn add_uncounted_failures(verdict: &mut Verdict, unfinished: &UnfinishedSeeds) {
    for (seed, property) in unfinished.uncounted() {
        verdict.prevent_pass(UncountedViolation.with_text(format!(
            "seed {seed} violated {property}, but the budget was over before it was counted, so run it \
             with --seed {seed}"
        )));
    }
    if let Some((seed, kind)) = unfinished.uncounted_system_failure() {
        verdict.prevent_pass(kind.with_text(format!(
            "seed {seed} failed in its ending; the budget was over before it was counted, so run it with --seed {seed}"
        )));
    }
}
