//! Tests whether a candidate reproduces the failure: it must violate the same property, and the control must pass it.

use std::cell::OnceCell;

use sim_core::Duration;
use sim_core::check::builtin;
use sim_yaml::{list, map, scalar};

use crate::budget::Deadline;
use sim_record::outcome::{Outcome, Verdict};
use sim_record::run::catalogue::Catalogue;
use sim_record::run::prepared::{Notes, PreparedScenario, Worker};
use sim_scenario::Source;

use super::control::{Control, ControlResult};
use super::draft::Draft;
use super::preconditions::Preconditions;
use super::recovery;
use super::signature::{FailureSignature, Strictness};

/// The seeds on which a candidate must fail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SeedPolicy {
    /// The candidate must fail on its own seed.
    Own,
    /// The candidate may fail on its own seed or on an alternative one, because removing something can shift the
    /// remaining random choices.
    Any {
        /// The first alternative seed.
        from: u64,
        /// The number of alternative seeds.
        others: u64,
    },
    /// The candidate must fail on each of this many seeds, which shows that the failure does not depend on random
    /// choices.
    Every(u64),
}

/// The maximum number of seeds to try without faults, because a run can also miss a deadline by chance.
const MAX_FAULT_FREE_SEEDS: u64 = 8;

/// Decides whether a candidate scenario reproduces the original failure.
#[derive(Clone, Copy)]
pub(super) struct Oracle<'a> {
    pub(super) catalogue: &'a Catalogue,
    /// The property that a candidate must violate.
    pub(super) property: &'a str,
    /// The signature that a candidate's failure must match.
    pub(super) signature: FailureSignature,
    /// The correct implementation that must pass each candidate.
    pub(super) control: &'a Control,
    pub(super) preconditions: Preconditions<'a>,
    /// A candidate with its faults removed must pass on one of this many seeds. Zero disables the check, for example if
    /// the control is the same code or the original also fails without faults.
    pub(super) control_seeds: u64,
    /// Whether a candidate must pass when its faults are removed, which shows that the bug depends on them.
    pub(super) needs_faults: bool,
    /// Whether a candidate with requests must get at least one reply. Otherwise a correct system could not pass it,
    /// because a sweep without any reply is inconclusive.
    pub(super) needs_a_reply: bool,
    /// The run duration of the original scenario.
    pub(super) original_length: Duration,
    /// The event limit for a candidate. A run that is much longer than the original is no improvement.
    pub(super) max_events: u64,
    /// No run starts after this deadline, and a partly tested candidate is rejected.
    pub(super) deadline: Deadline<'a>,
}

/// The result of testing one candidate.
pub(super) struct TrialResult {
    /// The number of runs that the test took.
    pub(super) runs: u64,
    /// The run that reproduced the failure, if any.
    pub(super) failed: Option<Outcome>,
}

/// A variant of a candidate that must pass.
struct ControlScenario {
    draft: Draft,
    /// The number of seeds to try, of which one must pass.
    tries: u64,
    /// Loaded on first use, because most candidates do not fail and need no comparison.
    scenario: OnceCell<Option<Box<dyn PreparedScenario>>>,
}

impl ControlScenario {
    fn passes(&self, oracle: &Oracle<'_>, seed: u64, runs: &mut u64) -> bool {
        let scenario = self.scenario.get_or_init(|| oracle.load(&self.draft));
        let Some(scenario) = scenario else { return false };
        let mut worker = scenario.worker();
        (0..self.tries).take_while(|_| !oracle.deadline.is_over()).any(|further| {
            *runs += 1;
            oracle.passes_as_control(&self.draft, &worker.run(seed.wrapping_add(further)))
        })
    }
}

impl Oracle<'_> {
    /// Tries a candidate.
    pub(super) fn attempt(&self, draft: &Draft, seeds: SeedPolicy) -> TrialResult {
        let mut trial = TrialResult { runs: 1, failed: None };
        let Some(scenario) = self.load(draft) else { return trial };
        if self.must_recover() && !scenario.quorum_remains() {
            return trial;
        }
        let comparisons = self.comparisons(draft);
        let mut worker = self.worker(&*scenario);
        let mut fails = |seed: u64, trial: &mut TrialResult| {
            let outcome = worker.run(seed);
            if !self.has_failed(&outcome) {
                return None;
            }
            // If the control fails too, the failure has another cause.
            let counts = comparisons.iter().all(|it| it.passes(self, seed, &mut trial.runs))
                && (!self.needs_a_reply || self.gets_a_reply(draft, &outcome, &mut trial.runs));
            counts.then_some(outcome)
        };
        match seeds {
            SeedPolicy::Own => trial.failed = fails(draft.seed, &mut trial),
            SeedPolicy::Any { from, others } => {
                let others = (from..from + others).filter(|seed| *seed != draft.seed);
                for (tried, seed) in [draft.seed].into_iter().chain(others).enumerate() {
                    if self.deadline.is_over() {
                        break;
                    }
                    trial.runs += u64::from(tried > 0);
                    trial.failed = fails(seed, &mut trial);
                    if trial.failed.is_some() {
                        break;
                    }
                }
            }
            SeedPolicy::Every(number) => {
                for seed in (0..number).rev() {
                    trial.runs += u64::from(seed > 0);
                    trial.failed = None;
                    if !self.deadline.is_over() {
                        trial.failed = fails(seed, &mut trial);
                    }
                    if trial.failed.is_none() {
                        break;
                    }
                }
            }
        }
        trial
    }

    /// Counts the seeds in `0..of` on which a scenario fails. Returns `None` if the time runs out.
    pub(super) fn failing_seeds(
        &self,
        draft: &Draft,
        of: u64,
        deadline: &Deadline<'_>,
    ) -> Option<u64> {
        let Some(scenario) = self.load(draft) else { return Some(0) };
        let mut worker = scenario.worker();
        let mut fails = |seed| match &worker.run(seed).verdict {
            Verdict::Violated(violation) => u64::from(violation.property == self.property),
            Verdict::Passed | Verdict::Inconclusive { .. } => 0,
        };
        (0..of).map(|seed| (!deadline.is_over()).then(|| fails(seed))).sum()
    }

    /// For a liveness violation or an unexpected script result, returns how many seeds it takes until the scenario
    /// passes without its faults. More than one may be needed, because such a run can also fail by chance. Returns 0 if
    /// the faults are not the cause.
    pub(super) fn control_seeds(&self, draft: &Draft) -> u64 {
        let control = draft.without_faults();
        let recovers = || self.load(draft).is_some_and(|scenario| scenario.quorum_remains());
        let is_missed =
            self.is_scripted() || (draft.has_liveness_property(self.property) && recovers());
        if self.control.is_same_code() || !is_missed {
            return 0;
        }
        let Some(scenario) = self.load(&control) else { return 0 };
        let mut worker = scenario.worker();
        let mut reaches = |tries: &u64| {
            self.passes_as_control(&control, &worker.run(draft.seed.wrapping_add(tries - 1)))
        };
        let mut tries = (1..=MAX_FAULT_FREE_SEEDS).take_while(|_| !self.deadline.is_over());
        tries.find(|tries| reaches(tries)).unwrap_or(0)
    }

    /// Whether a failing run has no requests or answers at least one, either before the violation or in the [recovery
    /// period added afterwards](recovery::with_time_to_recover).
    pub(super) fn gets_a_reply(&self, draft: &Draft, failed: &Outcome, runs: &mut u64) -> bool {
        let is_answered = |outcome: &Outcome| !outcome.operations.latencies.is_empty();
        if is_answered(failed) || !(draft.has("script") || draft.has("clients")) {
            return true;
        }
        *runs += 1;
        let unchecked = map([("always", list(vec![scalar(builtin::NO_PANIC)]))]);
        let continued = recovery::with_time_to_recover(draft, failed, self.original_length);
        let continued = self.load(&continued.with("expect", Some(unchecked)));
        continued.is_some_and(|scenario| is_answered(&scenario.worker().run(failed.seed)))
    }

    /// Whether a failing scenario passes when its faults are removed.
    pub(super) fn needs_faults(&self, draft: &Draft) -> bool {
        let control = draft.without_faults();
        let run = |scenario: Box<dyn PreparedScenario>| scenario.worker().run(control.seed);
        self.load(&control).is_some_and(|it| self.passes_as_control(&control, &run(it)))
    }

    /// Whether faults must end and leave a quorum. A lack of progress while faults are active does not indicate a bug.
    pub(super) fn must_recover(&self) -> bool {
        self.control_seeds > 0 && !self.is_scripted()
    }

    /// Whether the failure is an unexpected result of a scripted request. These need extra checks, because a run that
    /// simply ends before the reply fails too.
    fn is_scripted(&self) -> bool {
        self.property == builtin::SCRIPT
    }

    /// The variants of a candidate that must pass: with the control, and without faults if these are the cause.
    fn comparisons(&self, draft: &Draft) -> Vec<ControlScenario> {
        let comparison = |draft, tries| ControlScenario { draft, tries, scenario: OnceCell::new() };
        let with_control = self.control.replacing(draft).map(|control| comparison(control, 1));
        let without_faults = (self.needs_faults || self.control_seeds > 0)
            .then(|| comparison(draft.without_faults(), self.control_seeds.max(1)));
        with_control.into_iter().chain(without_faults).collect()
    }

    /// Runs the control on up to `seeds` seeds, starting with the scenario's own, until the deadline.
    pub(super) fn try_control(
        &self,
        draft: &Draft,
        seeds: u64,
        deadline: &Deadline<'_>,
    ) -> ControlResult {
        let Some(control) = self.control.replacing(draft) else { return ControlResult::Absent };
        let Some(scenario) = self.load(&control) else { return ControlResult::Failed(draft.seed) };
        let mut worker = scenario.worker();
        let others = (0..).filter(|seed| *seed != draft.seed);
        let mut passed = 0;
        for seed in [draft.seed].into_iter().chain(others) {
            if passed == seeds || deadline.is_over() {
                break;
            }
            let outcome = worker.run(seed);
            if !self.passes_as_control(&control, &outcome) {
                return ControlResult::Failed(seed);
            }
            // The file names only this seed, so `sim run` has no other run in which to check a property.
            if seed == draft.seed
                && let Some(why) = scenario.doubts(&outcome).into_iter().next()
            {
                return ControlResult::Inconclusive(why);
            }
            passed += 1;
        }
        ControlResult::Passed(passed)
    }

    /// Compiles a candidate. Returns `None` if the loader rejects it.
    pub(super) fn load(&self, draft: &Draft) -> Option<Box<dyn PreparedScenario>> {
        let text = if self.bounds(draft) { self.bounded(draft).text() } else { draft.text() };
        self.catalogue.prepare(&Source::new("shrunk.yaml", text)).ok()
    }

    /// Whether to add an event limit to a candidate that has none of its own.
    fn bounds(&self, draft: &Draft) -> bool {
        !draft.has("limits") && self.property != builtin::NO_RUNAWAY
    }

    fn bounded(&self, draft: &Draft) -> Draft {
        let most = || scalar(self.max_events.to_string());
        let limits = map([("events", most()), ("events_at_one_instant", most())]);
        draft.with("limits", Some(limits))
    }

    /// Creates a worker that records whatever the failure signature needs.
    fn worker<'s>(&self, scenario: &'s dyn PreparedScenario) -> Box<dyn Worker + 's> {
        let signatures = self.signature.strictness == Strictness::Moment;
        scenario.worker_noting(Notes { signatures, ..Notes::default() })
    }

    /// Returns a stricter oracle if the script fails both with and without faults. Candidates must then match the
    /// original more closely, or any cluster that is still starting up would be accepted.
    pub(super) fn without_control(self, draft: &Draft, outcome: &Outcome) -> Self {
        if !self.is_scripted() || self.control_seeds > 0 || self.control.is_same_code() {
            return self;
        }
        let strict = Self { signature: FailureSignature::of(outcome, Strictness::Result), ..self };
        let control_seeds = strict.control_seeds(draft);
        if control_seeds > 0 {
            return Self { control_seeds, ..strict };
        }
        let noting = Self { signature: FailureSignature::of(outcome, Strictness::Moment), ..self };
        let Some(scenario) = self.load(draft) else { return strict };
        let outcome = noting.worker(&*scenario).run(draft.seed);
        Self { signature: FailureSignature::of(&outcome, Strictness::Moment), ..self }
    }

    /// If the script fails in the same way without the flaw, returns the scenario without it and that run's outcome.
    pub(super) fn without_irrelevant_flaw(&self, draft: &Draft) -> Option<(Draft, Outcome)> {
        let correct =
            draft.without_flaw().filter(|_| self.is_scripted() && self.control.is_same_code())?;
        let outcome = self.load(&correct)?.worker().run(correct.seed);
        self.has_failed(&outcome).then_some((correct, outcome))
    }

    /// Whether a run violated the property for the same reason.
    pub(super) fn has_failed(&self, outcome: &Outcome) -> bool {
        let Verdict::Violated(violation) = &outcome.verdict else { return false };
        violation.property == self.property && self.signature.matches(outcome)
    }

    /// Whether a control run passed. Reaching the event limit that we added counts as a pass, because a flaw often cuts
    /// short a run that would otherwise be long.
    fn passes_as_control(&self, control: &Draft, outcome: &Outcome) -> bool {
        match &outcome.verdict {
            Verdict::Passed => true,
            Verdict::Violated(it) if it.property == builtin::NO_RUNAWAY => self.bounds(control),
            // Without its faults, the original fails too, but for another reason.
            Verdict::Violated(_) => {
                self.signature.strictness == Strictness::Result && !self.signature.matches(outcome)
            }
            Verdict::Inconclusive { .. } => false,
        }
    }
}
