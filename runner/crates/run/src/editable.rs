//! Interactive runs. Each change by the user adds an entry to the scenario, which is then rerun from the start.

mod earlier_events;

use std::fmt;

use sim_core::internal::check::builtin;
use sim_core::{Duration, Time};
use sim_scenario::{AddedScenarioEntry, ScenarioErrors, ScenarioSource};
use sim_text::durations;

use crate::catalogue::Catalogue;
use crate::scenario::RunnableScenario;
use crate::standalone::{RunIdentity, Standalone, WrongStandalone};

/// How long a fault lasts unless the user makes it permanent.
pub const FAULT_DURATION: Duration = Duration::from_secs(2);

/// A run to which the user can interactively add faults, requests and decisions.
pub struct EditableRun<'a> {
    catalogue: &'a Catalogue,
    /// The original scenario, rewritten to list explicitly the faults and settings that the seed generated.
    written: ScenarioSource,
    /// The same scenario, compiled.
    unchanged: RunnableScenario,
    /// The keys of `expect` that it has lost, because they apply to a sweep.
    sweep_expectations: Vec<&'static str>,
    /// The seed of the run.
    pub seed: u64,
}

/// The scenario that results from applying the user's changes to a run.
pub struct EditedScenario {
    /// The changes, oldest first.
    pub changes: Vec<AddedScenarioEntry>,
    /// The scenario's text, with the changes applied.
    pub source: ScenarioSource,
    /// The changed scenario, ready to run.
    pub scenario: RunnableScenario,
    /// How its expectations differ from those of the original scenario.
    pub adjustments: Vec<Adjustment>,
}

/// An expectation that was dropped or relaxed, because a correct system need not meet it in an edited run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Adjustment {
    /// These keys of `expect` were dropped, because they apply to a sweep.
    SweepExpectations(Vec<&'static str>),
    /// The `expect` of this many scripted requests was dropped, because a change may alter their replies.
    Replies(usize),
    /// The time limits of the liveness properties have grown by this much, so that they count from the last change.
    LongerLimits(Duration),
    /// Liveness properties were dropped.
    Liveness {
        /// Their names.
        properties: Vec<&'static str>,
        /// The user's faults that keep them from holding.
        faults: Vec<AddedScenarioEntry>,
        /// Whether enough nodes remain to answer a request.
        has_quorum: bool,
    },
}

/// Why a change cannot be made.
#[derive(Debug)]
pub enum RefusedChange {
    /// The change is malformed, or makes the scenario invalid.
    Invalid(ScenarioErrors),
    /// The change falls into the ending, which begins at this time.
    InEnding(Time),
    /// The run would already differ at this time, which is before the change.
    AltersEarlierEvents(Time),
}

impl fmt::Display for RefusedChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = |time: &Time| durations::length(time.since(Time::ZERO));
        match self {
            Self::Invalid(errors) => f.write_str(&errors.first()),
            Self::InEnding(began) => write!(
                f,
                "the ending, which begins at {}, cannot be changed: choose an earlier time, or lengthen the run with --for",
                shown(began)
            ),
            Self::AltersEarlierEvents(time) => write!(
                f,
                "this would also alter the run at {}, before the change: choose an earlier time, or write the change into the scenario",
                shown(time)
            ),
        }
    }
}

impl<'a> EditableRun<'a> {
    /// Prepares the run of a scenario with the given seed for interactive editing.
    ///
    /// # Errors
    /// Fails if the scenario that is written for the seed is invalid.
    pub fn new(
        catalogue: &'a Catalogue,
        (source, scenario): (&ScenarioSource, &RunnableScenario),
        seed: u64,
    ) -> Result<Self, ScenarioErrors> {
        let text = scenario.as_editable_scenario(&source.text, seed);
        let written = ScenarioSource { text, ..source.clone() };
        let (mut sweep_expectations, kept) =
            (source.sweep_expectations(), written.sweep_expectations());
        sweep_expectations.retain(|key| !kept.contains(key));
        Ok(Self {
            catalogue,
            unchanged: catalogue.prepare(&written)?,
            written,
            sweep_expectations,
            seed,
        })
    }

    /// Applies `changes` to the original run, and drops the expectations that they make meaningless.
    ///
    /// # Errors
    /// Fails if a change is malformed, or makes the scenario invalid.
    pub fn with(&self, changes: &[AddedScenarioEntry]) -> Result<EditedScenario, ScenarioErrors> {
        let mut dropped = Vec::new();
        let (mut edited, mut liveness) = match self.compile(changes, &dropped) {
            Ok(edited) => (edited, Vec::new()),
            // The compiler refuses to expect replies from a cluster that has lost its quorum for good.
            Err(refused) => {
                let limits = &self.unchanged.settings().expect.eventually;
                dropped.extend(limits.iter().map(|(property, _)| *property));
                let Ok(edited) = self.compile(changes, &dropped) else { return Err(refused) };
                let faults = blame(changes, false, |changes| self.compile(changes, &[]).is_ok());
                let properties = dropped.clone();
                (edited, vec![Adjustment::Liveness { properties, faults, has_quorum: false }])
            }
        };
        while let Some((property, faults)) = self.blocked(&edited, &dropped) {
            dropped.push(property);
            edited = self.compile(changes, &dropped)?;
            let properties = vec![property];
            liveness.push(Adjustment::Liveness { properties, faults, has_quorum: true });
        }
        edited.adjustments.splice(0..0, liveness);
        Ok(edited)
    }

    /// Makes one more change.
    ///
    /// # Errors
    /// Fails if the change is invalid, or if the run would not stay the same until it takes effect.
    pub fn add(
        &self,
        edited: &EditedScenario,
        change: &AddedScenarioEntry,
    ) -> Result<EditedScenario, RefusedChange> {
        let changes = [edited.changes.as_slice(), std::slice::from_ref(change)].concat();
        let next = self.with(&changes).map_err(RefusedChange::Invalid)?;
        earlier_events::compare([&edited.scenario, &next.scenario], self.seed, change.start())?;
        Ok(next)
    }

    /// Writes an edited run as a standalone scenario with this description, and checks that the text is that run.
    ///
    /// # Errors
    /// Fails if it is another run, which is a bug in `sim`.
    pub fn standalone(
        &self,
        edited: &EditedScenario,
        about: &str,
    ) -> Result<String, WrongStandalone> {
        let text =
            edited.scenario.as_scenario(&edited.source.with_about(about).text, self.seed, None);
        let source = ScenarioSource { text, ..edited.source.clone() };
        let standalone =
            Standalone::compile(self.catalogue, (&edited.scenario, self.seed), &source)?;
        let run = |scenario: &RunnableScenario| RunIdentity::of(&scenario.worker().run(self.seed));
        standalone.compare(run(&edited.scenario), run(standalone.scenario()))?;
        Ok(source.text)
    }

    /// Compiles the scenario with `changes`, and without the liveness properties in `dropped`.
    fn compile(
        &self,
        changes: &[AddedScenarioEntry],
        dropped: &[&str],
    ) -> Result<EditedScenario, ScenarioErrors> {
        let (mut source, mut adjustments) = (self.written.clone(), Vec::new());
        if let Some(first) = changes.iter().map(AddedScenarioEntry::start).min() {
            let timeout = self.unchanged.settings().plan.clients.timeout;
            let (shorter, replies) = source.without_replies_from(first, timeout);
            let (more, end) = self.time_to_recover(changes, dropped);
            source = shorter.with_added(changes)?.with_more_time(more, end);
            adjustments.extend((replies > 0).then_some(Adjustment::Replies(replies)));
            adjustments.extend((!more.is_zero()).then_some(Adjustment::LongerLimits(more)));
        }
        if !dropped.is_empty() {
            source = source.without_liveness(dropped);
        }
        if !self.sweep_expectations.is_empty() {
            adjustments.push(Adjustment::SweepExpectations(self.sweep_expectations.clone()));
        }
        let scenario = self.catalogue.prepare(&source)?;
        Ok(EditedScenario { changes: changes.to_vec(), source, scenario, adjustments })
    }

    /// Returns how much the time limits must grow, and when the run must end, for the system to recover from `changes`.
    ///
    /// The limits count from the last fault. Any other change can disturb a system just as much, as a timer that starts an
    /// election does.
    fn time_to_recover(
        &self,
        changes: &[AddedScenarioEntry],
        dropped: &[&str],
    ) -> (Duration, Time) {
        const MILLISECOND: u64 = 1_000_000;
        let settings = self.unchanged.settings();
        let faults = changes.iter().filter(|change| change.to == "faults");
        let calm = faults.map(AddedScenarioEntry::end).fold(settings.plan.calm_from(), Time::max);
        let last = changes.iter().map(AddedScenarioEntry::end).fold(Time::ZERO, Time::max);
        let limits = settings.expect.eventually.iter().filter(|(name, _)| !dropped.contains(name));
        let limit = limits.map(|(_, within)| *within).max();
        let more = limit.map_or(0, |_| last.max(calm).since(calm).as_nanos().div_ceil(MILLISECOND));
        let more = Duration::from_nanos(more.saturating_mul(MILLISECOND));
        // Dropping a property must not shorten the run, because a later change may rely on its length.
        let longest = settings.expect.eventually.iter().map(|(_, within)| *within).max();
        let needed = last.saturating_add(longest.unwrap_or_default());
        let needed = needed.saturating_add(Duration::from_nanos(MILLISECOND));
        if needed <= settings.plan.end {
            return (more, settings.plan.end);
        }
        let second = 1_000 * MILLISECOND;
        (more, Time::from_nanos(needed.as_nanos().div_ceil(second).saturating_mul(second)))
    }

    /// If the run violates a liveness property only because of faults that the user has added, returns it with them.
    ///
    /// The property must hold once those faults are made temporary. If the protocol does not recover even then, it has a bug.
    /// `answered_within` applies during faults too, so for that property the faults are removed instead.
    fn blocked(
        &self,
        edited: &EditedScenario,
        dropped: &[&str],
    ) -> Option<(&'static str, Vec<AddedScenarioEntry>)> {
        edited.changes.iter().find(|change| change.to == "faults")?;
        let violated =
            |it: &EditedScenario| Some(it.scenario.worker().run(self.seed).violated()?.0);
        let (property, expect) = (violated(edited)?, &edited.scenario.settings().expect);
        let is_removed = property == builtin::ANSWERED_WITHIN;
        if !is_removed && expect.within(property).is_none() || expect.violated.contains(&property) {
            return None;
        }
        let faults = blame(&edited.changes, is_removed, |changes| {
            self.compile(changes, dropped).is_ok_and(|other| violated(&other) != Some(property))
        });
        (!faults.is_empty()).then_some((property, faults))
    }
}

/// Returns a minimal set of permanent faults that must end for `changes` to become acceptable, or none if that does not help.
/// With `is_removed`, any fault is a candidate, and is removed instead.
fn blame(
    changes: &[AddedScenarioEntry],
    is_removed: bool,
    is_acceptable: impl Fn(&[AddedScenarioEntry]) -> bool,
) -> Vec<AddedScenarioEntry> {
    let is_acceptable_without = |faults: &[AddedScenarioEntry]| {
        let relieve = |change: &AddedScenarioEntry| match faults.contains(change) {
            true => change.ending_after(FAULT_DURATION).filter(|_| !is_removed),
            false => Some(change.clone()),
        };
        is_acceptable(&Vec::from_iter(changes.iter().filter_map(relieve)))
    };
    let is_suspect = |change: &&AddedScenarioEntry| match is_removed {
        true => change.to == "faults",
        false => change.ending_after(FAULT_DURATION).is_some(),
    };
    let mut blamed = Vec::from_iter(changes.iter().filter(is_suspect).cloned());
    if blamed.is_empty() || !is_acceptable_without(&blamed) {
        return Vec::new();
    }
    // Try to rule out the oldest faults first. If progress is blocked only by the combination of two faults, the
    // more recent fault is the one that gets reported.
    for fault in blamed.clone() {
        let others = Vec::from_iter(blamed.iter().filter(|other| **other != fault).cloned());
        if !others.is_empty() && is_acceptable_without(&others) {
            blamed = others;
        }
    }
    blamed
}
