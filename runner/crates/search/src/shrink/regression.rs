//! Runs the [variations](super::variation) of a saved regression.
//!
//! A variation may well miss its faults or end without an answer, so it needs no evidence. It is enough that
//! the scenario's own seed, some variation or a run without faults shows that the system works. Like any other run, however, a
//! variation prevents a pass if it is stuck, loses data or cannot be simulated. If an assertion of an SDK had failed, some run
//! must also reach that assertion. If the variations replace the exact faults with triggers, each kind of fault must
//! occur in some variation. A race whose pauses no longer fit the program needs enough variations for its measured rate.

use std::ops::Range;
use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_core::internal::check::builtin::ASSERTIONS;
use sim_core::internal::fault::FaultCategory;
use sim_core::report::{PropertyResult, Reason, ReasonKind};
use sim_run::catalogue::Catalogue;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_scenario::regression::RegressionSettings;
use sim_scenario::{ScenarioErrors, ScenarioSource};

use super::draft::CandidateScenario;
use super::pauses;
use super::variation::Variations;
use crate::budget::{Deadline, TimeBudget};
use crate::threads::in_parallel;
use crate::verdict::single_run;

/// The variations of one scenario.
pub struct RegressionSweep<'a> {
    catalogue: &'a Catalogue,
    source: &'a ScenarioSource,
    variations: Variations,
    numbers: Range<u32>,
    /// Whether the scenario is a crash test that relies on its variations.
    needs_evidence: bool,
    /// Whether to look for a variation that would pass on its own.
    pub(crate) seeks_evidence: bool,
    is_race: bool,
    /// The exact case and the number of variations that its race needs, if there are fewer.
    shortfall: Option<(CandidateScenario, u32)>,
    assertion: Option<String>,
    /// The kinds of faults that some variation must inject.
    required_faults: Vec<FaultCategory>,
}

/// A variation as a scenario of its own.
pub struct Variation {
    /// The value of `regression.only` that selects it.
    pub number: u32,
    /// The seed to run.
    pub seed: u64,
    /// Its text, under the path of the regression.
    pub source: ScenarioSource,
    /// The compiled scenario.
    pub scenario: RunnableScenario,
}

/// The result of a [`RegressionSweep`].
pub enum RegressionResult {
    /// This is the first variation with a violation that the scenario does not expect.
    Violated(Box<Variation>),
    /// No variation violated a property, but the result is inconclusive. Contains the reason.
    Undecided(String),
    /// All variations ran.
    Held {
        /// Their number.
        count: u32,
        /// A run that has checked every property on its own, if the caller asked for one.
        evidence: Option<EvidenceSource>,
    },
    /// The budget or a signal stopped the sweep after this many variations.
    Stopped(u32),
}

/// A run that shows that the system works, although the exact case does not.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub enum EvidenceSource {
    /// The variation with this number.
    Variation(u32),
    /// The scenario without its faults.
    WithoutFaults,
}

impl<'a> RegressionSweep<'a> {
    /// Prepares the variations of `scenario`, which was compiled from `source`.
    ///
    /// # Errors
    /// Fails if `regression.unpinned` makes the scenario invalid.
    pub fn new(
        catalogue: &'a Catalogue,
        (source, scenario): (&'a ScenarioSource, &RunnableScenario),
        settings: &RegressionSettings,
    ) -> Result<Self, ScenarioErrors> {
        let draft =
            CandidateScenario::new(&source.text, scenario.seeds().end - 1).with_kind_of(scenario);
        let variations =
            Variations::new(&draft, settings, scenario.compiled().ending_section().is_some())?;
        let name = format!("{} with regression.unpinned", source.path.display());
        catalogue.prepare(&ScenarioSource::new(name, variations.unpinned.text()))?;
        let numbers = settings.only.map_or(0..settings.variations, |it| it..it.saturating_add(1));
        let needs_evidence = settings.variations > 0 && draft.kind.programs().has_crash_test;
        let assertion = settings.assertion.clone();
        let restores_triggers = variations.unpinned.has_triggers() && !draft.has_triggers();
        let mut required_faults = Vec::new();
        if restores_triggers && settings.variations > 0 && settings.only.is_none() {
            required_faults.extend(scenario.expectations().planned);
        }
        let too_few =
            |needed: &u32| settings.only.is_none() && (1..*needed).contains(&settings.variations);
        let shortfall = settings.needed_variations().filter(too_few).map(|needed| (draft, needed));
        Ok(Self {
            catalogue,
            source,
            variations,
            numbers,
            needs_evidence,
            seeks_evidence: false,
            is_race: scenario.rules().evidence.needs_variations,
            shortfall,
            assertion,
            required_faults,
        })
    }

    /// Returns the variation with this number.
    ///
    /// # Errors
    /// Fails if the scenario no longer compiles, for example because its program has been deleted.
    pub fn variation(&self, number: u32) -> Result<Variation, ScenarioErrors> {
        let compile = |draft: CandidateScenario| {
            let seed = draft.seed;
            let source = ScenarioSource { text: draft.text(), ..self.source.clone() };
            Ok(Variation { number, seed, scenario: self.catalogue.prepare(&source)?, source })
        };
        // A change can be invalid, for example if it makes the run longer than the simulator allows.
        compile(self.variations.draw(number)).or_else(|_| compile(self.variations.reseeded(number)))
    }

    /// Returns a variation that runs without the others. It keeps a `regression` section if that can prevent a pass,
    /// which is the case for a race and for a required assertion.
    ///
    /// # Errors
    /// See [`variation`](Self::variation).
    pub fn single_variation(&self, number: u32) -> Result<ScenarioSource, ScenarioErrors> {
        let Variation { mut source, seed, .. } = self.variation(number)?;
        if self.is_race || self.assertion.is_some() {
            let mut settings = RegressionSettings::of_seeds(0);
            settings.first_seed = self.is_race.then_some(seed);
            settings.assertion.clone_from(&self.assertion);
            source.text = CandidateScenario::new(&source.text, seed)
                .with("regression", Some(settings.section()))
                .text();
        }
        Ok(source)
    }

    /// Runs the variations until one fails. The result does not depend on the number of threads.
    ///
    /// # Errors
    /// See [`variation`](Self::variation).
    pub fn run(
        &self,
        jobs: usize,
        budget: TimeBudget,
        stop: &AtomicBool,
    ) -> Result<RegressionResult, ScenarioErrors> {
        /// Bounds the memory for results.
        const BATCH: usize = 1_024;
        let deadline = Deadline::new(budget.left().unwrap_or(Duration::MAX), stop);
        let (mut undecided, mut why_unchecked, mut has_evidence) =
            (None, None, !self.needs_evidence);
        let (mut has_reached_assertion, mut missing_faults) = (false, self.required_faults.clone());
        let mut evidence = None;
        for first in self.numbers.clone().step_by(BATCH) {
            let numbers: Vec<u32> = (first..self.numbers.end).take(BATCH).collect();
            let task = |index: usize| deadline.run(|| self.outcome(numbers[index]));
            let is_enough = |it: &Result<_, _>| matches!(it, Ok((Outcome::Violated, _)) | Err(_));
            let results = in_parallel(jobs, numbers.len(), || task, is_enough);
            for (&number, result) in numbers.iter().zip(results) {
                let Some((outcome, reached)) = result.transpose()? else {
                    return Ok(RegressionResult::Stopped(number - self.numbers.start));
                };
                evidence = evidence
                    .or_else(|| reached.is_conclusive.then_some(EvidenceSource::Variation(number)));
                has_reached_assertion |= reached.assertion;
                missing_faults.retain(|kind| !reached.faults.contains(kind));
                match outcome {
                    Outcome::Passed => has_evidence = true,
                    Outcome::Unchecked(why) => why_unchecked = why_unchecked.or(Some(why)),
                    Outcome::Undecided(why) => undecided = undecided.or(Some(why)),
                    Outcome::Violated => {
                        return self
                            .variation(number)
                            .map(Box::new)
                            .map(RegressionResult::Violated);
                    }
                }
            }
        }
        let mut undecided = undecided.or_else(|| why_unchecked.filter(|_| !has_evidence)).or_else(|| {
            Some(format!(
                "no variation injected a `{}` fault; check the triggers under `regression.unpinned`, or raise \
                 `run.for` or `regression.variations`",
                missing_faults.first()?.name()
            ))
        });
        if undecided.is_none() && !has_reached_assertion {
            undecided = self.unreached_assertion()?;
        }
        if undecided.is_none() {
            undecided = self.too_few_for_race()?;
        }
        if self.seeks_evidence && evidence.is_none() && self.works_without_faults() {
            evidence = Some(EvidenceSource::WithoutFaults);
        }
        let count = self.numbers.end - self.numbers.start;
        Ok(undecided
            .map_or(RegressionResult::Held { count, evidence }, RegressionResult::Undecided))
    }

    /// Returns the reason for an inconclusive verdict, if neither the exact case nor the variations would have found the race.
    fn too_few_for_race(&self) -> Result<Option<String>, ScenarioErrors> {
        let Some((exact, needed)) = &self.shortfall else { return Ok(None) };
        let scenario = self.catalogue.prepare(self.source)?;
        Ok((!pauses::still_fit(exact, &scenario)).then(|| {
            format!(
                "the exact case has no pauses that fit this build, and the race is too rare to be ruled out by {} \
                 variations; set `regression.variations` to at least {needed}",
                self.numbers.end
            )
        }))
    }

    /// A corrected system may rightly answer nothing under the faults of any variation.
    fn works_without_faults(&self) -> bool {
        let unpinned = &self.variations.unpinned;
        let draft = unpinned.with("faults", None).with("schedule", None);
        draft.prepare(self.catalogue).is_some_and(|scenario| {
            let report = scenario.worker().run(draft.seed);
            report.has_passed() && single_run::doubts(&scenario, &report).is_empty()
        })
    }

    /// Called if no variation has reached the required assertion. Unless the exact case reaches it, returns the reason
    /// for an inconclusive verdict.
    fn unreached_assertion(&self) -> Result<Option<String>, ScenarioErrors> {
        let Some(message) = &self.assertion else { return Ok(None) };
        let scenario = self.catalogue.prepare(self.source)?;
        let report = scenario.worker().run(scenario.seeds().end - 1);
        Ok((!self.reaches_assertion(&report)).then(|| {
            format!(
                "no run reached the assertion {message:?}, for which this scenario was shrunk; if that is intended, \
                 change or remove `regression.assertion`"
            )
        }))
    }

    fn reaches_assertion(&self, report: &RunReport) -> bool {
        self.assertion.as_ref().is_some_and(|message| report.has_reached_assertion(message))
    }

    /// Runs a variation. Also returns which of the requirements it has met.
    fn outcome(&self, number: u32) -> Result<(Outcome, Reached), ScenarioErrors> {
        let draft = self.variations.draw(number);
        // Parsing the text would take longer than most of these runs.
        let scenario = match draft.prepare(self.catalogue) {
            Some(scenario) => scenario,
            None => self.variation(number)?.scenario,
        };
        let report = scenario.worker().run(draft.seed);
        let outcome = match (report.violated(), obstacle(&report)) {
            (Some((name, _)), _) if !scenario.expectations().violated.contains(&name) => {
                Outcome::Violated
            }
            (_, Some(reason)) => Outcome::Undecided(format!(
                "the variation `regression.only={number}` is inconclusive: {}",
                reason.text
            )),
            _ => match report.results.iter().find(|(property, _)| *property == ASSERTIONS) {
                Some((_, PropertyResult::NotChecked(reason))) => Outcome::Unchecked(format!(
                    "no variation checked anything, because {}",
                    reason.text
                )),
                _ if report.counters.faults.iter().all(|count| *count == 0) => {
                    Outcome::Unchecked("no variation had a crash".into())
                }
                _ => Outcome::Passed,
            },
        };
        let mut faults = self.required_faults.clone();
        faults.retain(|kind| report.counters.faults[*kind as usize] > 0);
        let is_conclusive =
            self.seeks_evidence && single_run::doubts(&scenario, &report).is_empty();
        Ok((outcome, Reached { assertion: self.reaches_assertion(&report), faults, is_conclusive }))
    }
}

/// Whether a variation has reached the required assertion, and which of the required faults it has injected.
struct Reached {
    assertion: bool,
    faults: Vec<FaultCategory>,
    /// Whether it has checked every property.
    is_conclusive: bool,
}

/// The result of one variation.
enum Outcome {
    Passed,
    /// The run passed, but it had no fault or checked no assertion. A crash test needs at least one run that did both.
    Unchecked(String),
    Violated,
    Undecided(String),
}

/// Returns why a run without a violation prevents a pass, if other runs provide the evidence.
#[must_use]
pub fn obstacle(report: &RunReport) -> Option<&Reason> {
    let (_, reason) = report.undecided()?;
    let lacks_evidence = matches!(reason.kind, ReasonKind::NoProgress | ReasonKind::Precondition);
    (!lacks_evidence).then_some(reason)
}
