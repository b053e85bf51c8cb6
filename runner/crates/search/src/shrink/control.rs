//! The control is a correct implementation that must pass every shrunk scenario. If it fails too, the scenario demands
//! the impossible and no longer demonstrates the bug.

use sim_scenario::Source;

use super::draft::{CandidateScenario, path};

/// The `config` keys that select a program and configure its runtime.
const KEYS_OF_A_PROGRAM: [&str; 7] =
    ["program", "args", "runtime", "env", "fsync", "image", "strace"];

/// A correct implementation with which the failing one is compared.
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
    /// Chooses the correct implementation to compare with by default, based on the scenario's config.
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

    /// Whether the correct implementation is the same code as the failing one, apart from the bug.
    ///
    /// Only in that case does a pass prove that the fixed code will pass too. A different implementation may be faster
    /// than the user's, so the shrinker must then also preserve the original scenario's preconditions.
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
                Some(KEYS_OF_A_PROGRAM.into_iter().fold(draft.clone(), without))
            }
            Self::Overrides(overrides) => {
                let source = Source::new("control.yaml", draft.text()).with_overrides(overrides);
                Some(CandidateScenario::new(&source.ok()?.text, draft.seed))
            }
        }
    }
}

/// The result of running the shrunk scenario against a correct implementation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReferenceRunResult {
    /// No correct implementation was available for comparison.
    Absent,
    /// The built-in solution does not pass the original run, so it was not used.
    Unsuitable,
    /// The correct implementation passed this many seeds, which may be fewer than planned if the time ran out.
    Passed(u64),
    /// The correct implementation's run of the scenario's seed was inconclusive, for the given reason.
    Inconclusive(String),
    /// The correct implementation did not pass with the given seed.
    Failed(u64),
}
