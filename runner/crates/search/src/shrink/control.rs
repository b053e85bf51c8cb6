//! Selects the *control*, a correct implementation that must pass every shrunk scenario. If the control also fails,
//! then the scenario's expectations cannot be met, and the scenario no longer demonstrates the bug.

use sim_scenario::ScenarioSource;

use super::draft::{CandidateScenario, path};

/// The `config` keys that select a program and configure its runtime.
const KEYS_OF_A_PROGRAM: [&str; 7] =
    ["program", "args", "runtime", "env", "fsync", "image", "strace"];

/// A correct implementation to compare the failing implementation against.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReferenceImplementation {
    /// No correct implementation is available, or the user has disabled the comparison.
    None,
    /// The same protocol with its known bug (`config.flaw`) switched off.
    WithoutFlaw,
    /// The built-in solution for the scenario's Maelstrom workload, in place of the user's program.
    BuiltInSolution,
    /// The same scenario with these overrides, as `key=value`.
    Overrides(Vec<String>),
}

impl ReferenceImplementation {
    /// Chooses the default reference implementation for a scenario, based on the scenario's config.
    pub fn of_scenario(text: &str) -> Self {
        let draft = CandidateScenario::new(text, 0);
        let has = |key: &str| draft.at(&path(&["config", key])).is_some();
        if draft.flaw().is_some() {
            Self::WithoutFlaw
        } else if has("program") && has("workload") {
            Self::BuiltInSolution
        } else {
            Self::None
        }
    }

    /// Returns whether the reference implementation runs the same code as the failing implementation, apart from the
    /// bug.
    ///
    /// If the code is the same, a passing reference run proves that the scenario will pass once the bug is fixed. A
    /// different implementation may pass only because it is faster than the user's code. In that case, the shrinker
    /// must also preserve the original scenario's preconditions.
    pub fn is_same_code(&self) -> bool {
        match self {
            Self::None | Self::BuiltInSolution => false,
            Self::WithoutFlaw => true,
            Self::Overrides(overrides) => {
                overrides.iter().all(|setting| !setting.starts_with("config.program="))
            }
        }
    }

    /// Rewrites a scenario's text to run the correct implementation instead of the failing one.
    pub fn scenario(&self, text: &str, seed: u64) -> Option<String> {
        Some(self.replacing(&CandidateScenario::new(text, seed))?.text())
    }

    /// Returns a copy of the scenario that runs the correct implementation instead of the failing one.
    pub(super) fn replacing(&self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        match self {
            Self::None => None,
            Self::WithoutFlaw => draft.without_flaw(),
            Self::BuiltInSolution => {
                let without =
                    |draft: CandidateScenario, key| draft.with_at(&path(&["config", key]), None);
                Some(
                    KEYS_OF_A_PROGRAM.into_iter().fold(super::pauses::switched_off(draft), without),
                )
            }
            Self::Overrides(overrides) => {
                let source = ScenarioSource::new("control.yaml", draft.text())
                    .with_typed_overrides(overrides);
                Some(draft.reparsed(&source.ok()?.text))
            }
        }
    }
}

/// The result of running the shrunk scenario against a correct implementation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReferenceRunResult {
    /// No correct implementation was available for comparison.
    Absent,
    /// The built-in solution was not used for comparison, because it does not pass the original scenario either.
    Unsuitable,
    /// The correct implementation passed on the given number of seeds. This may be fewer than planned if the time limit
    /// was reached.
    Passed(u64),
    /// Running the correct implementation with the scenario's own seed was inconclusive. Contains the reason.
    Inconclusive(String),
    /// The correct implementation did not pass with the given seed.
    Failed(u64),
}
