//! The trial of a candidate: it counts if it violates the same property, and its control passes.

use std::cell::OnceCell;

use sim_core::Duration;
use sim_core::check::builtin;
use sim_yaml::{list, map, scalar};

use crate::budget::Deadline;
use sim_record::outcome::{Outcome, Verdict};
use sim_record::run::catalogue::Catalogue;
use sim_record::run::prepared::{Notes, Prepared, Worker};
use sim_scenario::Source;

use super::control::{Control, ControlResult};
use super::draft::Draft;
use super::preconditions::Preconditions;
use super::reason::{Detail, Reason};
use super::recovery;

/// The seeds on which a candidate must fail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Seeds {
    /// Its own seed.
    Own,
    /// Its own seed, or one of several others: removing something may change the remaining random choices.
    Any {
        /// The first of the others.
        from: u64,
        /// Their number.
        others: u64,
    },
    /// Each of this many seeds: the failure then depends on no random choice.
    Every(u64),
}

/// The longest series of seeds on which a run may miss a goal by chance.
const UNLUCKY: u64 = 8;

/// Tries candidates.
#[derive(Clone, Copy)]
pub(super) struct Judge<'a> {
    pub(super) catalogue: &'a Catalogue,
    /// The property that they must violate.
    pub(super) property: &'a str,
    /// The reason of the violation, which must be the same.
    pub(super) reason: Reason,
    /// The correct implementation that must pass them.
    pub(super) control: &'a Control,
    pub(super) preconditions: Preconditions<'a>,
    /// Unless the control is the same code: the number of seeds on which the same scenario without faults may be tried.
    /// It must pass on one of them. 0 if the original fails without its faults too.
    pub(super) control_seeds: u64,
    /// Whether they must pass without their faults: then the faults are a part of the bug.
    pub(super) needs_faults: bool,
    /// Whether one of their requests must be answered, if they have any. Otherwise a correct system could not pass
    /// them: a sweep without a single reply is inconclusive.
    pub(super) needs_a_reply: bool,
    /// The length that the original scenario gives its runs.
    pub(super) original_length: Duration,
    /// The most events of a candidate: one that runs much longer than the original is not smaller.
    pub(super) most_events: u64,
    /// From then on no run begins, and a trial that is not complete does not count.
    pub(super) deadline: Deadline<'a>,
}

/// The result of a trial.
pub(super) struct Trial {
    /// The number of runs that it took.
    pub(super) runs: u64,
    /// The run that failed as it must, if there is one.
    pub(super) failed: Option<Outcome>,
}

/// A variant of a candidate that must pass.
struct Comparison {
    draft: Draft,
    /// The number of seeds on which it may be tried.
    tries: u64,
    /// Loaded on first use, because most candidates do not fail and need no comparison.
    scenario: OnceCell<Option<Box<dyn Prepared>>>,
}

impl Comparison {
    fn passes(&self, judge: &Judge<'_>, seed: u64, runs: &mut u64) -> bool {
        let scenario = self.scenario.get_or_init(|| judge.load(&self.draft));
        let Some(scenario) = scenario else { return false };
        let mut worker = scenario.worker();
        (0..self.tries).take_while(|_| !judge.deadline.is_over()).any(|further| {
            *runs += 1;
            judge.passes_as_control(&self.draft, &worker.run(seed.wrapping_add(further)))
        })
    }
}

impl Judge<'_> {
    /// Tries a candidate.
    pub(super) fn attempt(&self, draft: &Draft, seeds: Seeds) -> Trial {
        let mut trial = Trial { runs: 1, failed: None };
        let Some(scenario) = self.load(draft) else { return trial };
        if self.must_recover() && !scenario.quorum_remains() {
            return trial;
        }
        let comparisons = self.comparisons(draft);
        let mut worker = self.worker(&*scenario);
        let mut fails = |seed: u64, trial: &mut Trial| {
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
            Seeds::Own => trial.failed = fails(draft.seed, &mut trial),
            Seeds::Any { from, others } => {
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
            Seeds::Every(number) => {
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

    /// The number of seeds, from 0 on, on which a scenario fails; `None` if there is no time for all of them.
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

    /// The number of seeds on which the control must be tried until it passes, if the run misses a goal or an expected
    /// result of its script: without faults it may miss that by chance too. 0 if faults are not the cause.
    pub(super) fn control_seeds(&self, draft: &Draft) -> u64 {
        let control = draft.without_faults();
        let recovers = || self.load(draft).is_some_and(|scenario| scenario.quorum_remains());
        let is_missed = self.is_scripted() || (draft.has_goal(self.property) && recovers());
        if self.control.is_same_code() || !is_missed {
            return 0;
        }
        let Some(scenario) = self.load(&control) else { return 0 };
        let mut worker = scenario.worker();
        let mut reaches = |tries: &u64| {
            self.passes_as_control(&control, &worker.run(draft.seed.wrapping_add(tries - 1)))
        };
        let mut tries = (1..=UNLUCKY).take_while(|_| !self.deadline.is_over());
        tries.find(|tries| reaches(tries)).unwrap_or(0)
    }

    /// Whether a failing run has no requests, or answers one of them: before the violation, or else in the
    /// [time that the result is given afterwards](recovery::with_time_to_recover).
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

    /// Whether a scenario that fails passes without its faults.
    pub(super) fn needs_faults(&self, draft: &Draft) -> bool {
        let control = draft.without_faults();
        let run = |scenario: Box<dyn Prepared>| scenario.worker().run(control.seed);
        self.load(&control).is_some_and(|it| self.passes_as_control(&control, &run(it)))
    }

    /// Whether faults must end and leave a quorum: a goal that is missed while faults last shows nothing.
    pub(super) fn must_recover(&self) -> bool {
        self.control_seeds > 0 && !self.is_scripted()
    }

    /// Whether a line of the script has another result than expected. Without a control, a run that ends before that
    /// result would count too.
    fn is_scripted(&self) -> bool {
        self.property == builtin::SCRIPT
    }

    /// The variants of a candidate that must pass: with the control, and without faults if these are the cause.
    fn comparisons(&self, draft: &Draft) -> Vec<Comparison> {
        let comparison = |draft, tries| Comparison { draft, tries, scenario: OnceCell::new() };
        let with_control = self.control.replacing(draft).map(|control| comparison(control, 1));
        let without_faults = (self.needs_faults || self.control_seeds > 0)
            .then(|| comparison(draft.without_faults(), self.control_seeds.max(1)));
        with_control.into_iter().chain(without_faults).collect()
    }

    /// Runs the control on the scenario's own seed and on others, this many in all, as far as there is time.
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

    /// A candidate that is ready to run; `None` if the loader rejects it.
    pub(super) fn load(&self, draft: &Draft) -> Option<Box<dyn Prepared>> {
        let text = if self.bounds(draft) { self.bounded(draft).text() } else { draft.text() };
        self.catalogue.prepare(&Source::new("shrunk.yaml", text)).ok()
    }

    /// Whether a candidate gets a limit of events, because its scenario has none.
    fn bounds(&self, draft: &Draft) -> bool {
        !draft.has("limits") && self.property != builtin::NO_RUNAWAY
    }

    fn bounded(&self, draft: &Draft) -> Draft {
        let most = || scalar(self.most_events.to_string());
        let limits = map([("events", most()), ("events_at_one_instant", most())]);
        draft.with("limits", Some(limits))
    }

    /// Runs the seeds of a scenario, and records what the reason needs.
    fn worker<'s>(&self, scenario: &'s dyn Prepared) -> Box<dyn Worker + 's> {
        let signatures = self.reason.detail == Detail::Moment;
        scenario.worker_noting(Notes { signatures, ..Notes::default() })
    }

    /// The same judge for a run that breaks its script with and without faults. A smaller scenario must have more in
    /// common with it: otherwise any cluster that is not ready yet would do.
    pub(super) fn without_control(self, draft: &Draft, outcome: &Outcome) -> Self {
        if !self.is_scripted() || self.control_seeds > 0 || self.control.is_same_code() {
            return self;
        }
        let strict = Self { reason: Reason::of(outcome, Detail::Result), ..self };
        let control_seeds = strict.control_seeds(draft);
        if control_seeds > 0 {
            return Self { control_seeds, ..strict };
        }
        let noting = Self { reason: Reason::of(outcome, Detail::Moment), ..self };
        let Some(scenario) = self.load(draft) else { return strict };
        let outcome = noting.worker(&*scenario).run(draft.seed);
        Self { reason: Reason::of(&outcome, Detail::Moment), ..self }
    }

    /// The same scenario without its flaw, with its outcome, if its script fails in the same way without it.
    pub(super) fn without_idle_flaw(&self, draft: &Draft) -> Option<(Draft, Outcome)> {
        let correct =
            draft.without_flaw().filter(|_| self.is_scripted() && self.control.is_same_code())?;
        let outcome = self.load(&correct)?.worker().run(correct.seed);
        self.has_failed(&outcome).then_some((correct, outcome))
    }

    /// Whether a run violated the property for the same reason.
    pub(super) fn has_failed(&self, outcome: &Outcome) -> bool {
        let Verdict::Violated(violation) = &outcome.verdict else { return false };
        violation.property == self.property && self.reason.is_that_of(outcome)
    }

    /// Whether the run of a control passed, to its end or to its limit of events. A flaw often ends a run that would be
    /// long without it.
    fn passes_as_control(&self, control: &Draft, outcome: &Outcome) -> bool {
        match &outcome.verdict {
            Verdict::Passed => true,
            Verdict::Violated(it) if it.property == builtin::NO_RUNAWAY => self.bounds(control),
            // Without its faults, the original fails too, but for another reason.
            Verdict::Violated(_) => {
                self.reason.detail == Detail::Result && !self.reason.is_that_of(outcome)
            }
            Verdict::Inconclusive { .. } => false,
        }
    }
}
