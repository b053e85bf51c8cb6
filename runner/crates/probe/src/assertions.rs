//! The assertions of programs, as a machine reports them.
//!
//! A program only declares its assertions while it runs, so they cannot be among the engine's properties. Like warnings,
//! they are not effects of a step, and do not change the run's fingerprint.

use std::collections::BTreeMap;

/// What an assertion claims.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum AssertionKind {
    /// The condition is evaluated, and is never false.
    Always,
    /// The condition is never false.
    AlwaysOrUnreachable,
    /// The condition is true at least once.
    Sometimes,
    /// The line is reached at least once.
    Reachable,
    /// The line is never reached.
    Unreachable,
}

impl AssertionKind {
    /// Whether the claim needs a run that reaches the assertion.
    #[must_use]
    pub const fn must_be_reached(self) -> bool {
        matches!(self, Self::Always | Self::Sometimes | Self::Reachable)
    }
}

/// What became of an assertion in one run. A later variant takes precedence over an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum AssertionOutcome {
    /// The assertion was only declared, or is a `sometimes` that was false.
    Unreached,
    /// The assertion was true during the installation, from which the run started.
    HeldInInstallation,
    /// The assertion was true.
    Held,
    /// The assertion failed.
    Violated,
}

/// The state of one assertion.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct AssertionState {
    /// What became of it.
    pub outcome: AssertionOutcome,
    /// Whether the scenario accepts that it is never reached, on every node that has it.
    pub is_optional: bool,
    /// Whether it has failed without ending the run, because the scenario lists it as a known failure.
    pub is_known_failure: bool,
}

/// What the programs of one machine, run or installation have reported.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct RunAssertions {
    /// Whether some machine listens to an SDK.
    pub are_expected: bool,
    /// Whether an SDK has written anything, if only its version.
    pub has_output: bool,
    /// The assertions, by their message and kind.
    pub states: BTreeMap<(String, AssertionKind), AssertionState>,
}

impl RunAssertions {
    /// Records a declaration or an evaluation.
    pub fn add(
        &mut self,
        key: (String, AssertionKind),
        outcome: AssertionOutcome,
        is_optional: bool,
    ) {
        let state = self.states.entry(key).or_insert(AssertionState {
            outcome,
            is_optional,
            is_known_failure: false,
        });
        state.outcome = state.outcome.max(outcome);
        state.is_optional &= is_optional;
    }

    /// Records that the scenario accepts the failure of an assertion that has been added.
    pub fn mark_known_failure(&mut self, key: &(String, AssertionKind)) {
        self.states.get_mut(key).into_iter().for_each(|state| state.is_known_failure = true);
    }

    /// Adds the assertions of another machine.
    pub fn merge(&mut self, other: &Self) {
        self.are_expected |= other.are_expected;
        self.has_output |= other.has_output;
        for (key, state) in &other.states {
            self.add(key.clone(), state.outcome, state.is_optional);
            if state.is_known_failure {
                self.mark_known_failure(key);
            }
        }
    }

    /// Adds the assertions of a successful installation.
    pub fn add_installation(&mut self, installation: &Self) {
        for (key, state) in installation.states.iter().filter(|(_, it)| !it.is_known_failure) {
            let outcome = state.outcome.min(AssertionOutcome::HeldInInstallation);
            self.add(key.clone(), outcome, state.is_optional);
        }
    }

    /// Whether the run itself checked an assertion. An `unreachable` is checked by running the program that declares it.
    #[must_use]
    pub fn has_checked_any(&self) -> bool {
        self.has_output
            && self.states.iter().any(|((_, kind), state)| {
                !state.is_known_failure
                    && (*kind == AssertionKind::Unreachable
                        || state.outcome >= AssertionOutcome::Held)
            })
    }
}
