//! The control: a correct implementation that must pass every smaller scenario. If it fails too, the scenario has
//! become unfair, and no longer shows the bug.

use sim_scenario::Source;

use super::draft::{Draft, path};

/// The `config` keys that select a program and configure its runtime.
const KEYS_OF_A_PROGRAM: [&str; 7] =
    ["program", "args", "runtime", "env", "fsync", "image", "strace"];

/// A correct implementation with which the failing one is compared.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Control {
    /// No control is available, or the user has disabled it.
    None,
    /// The same protocol without its flaw.
    WithoutFlaw,
    /// The built-in solution for the scenario's Maelstrom workload, in place of the user's program.
    BuiltInSolution,
    /// The same scenario with these overrides, as `key=value`.
    Overrides(Vec<String>),
}

impl Control {
    /// Returns the default control for a scenario.
    pub fn of_scenario(text: &str) -> Self {
        let draft = Draft::new(text, 0);
        let has = |key: &str| draft.at(&path(&["config", key])).is_some();
        if draft.flaw().is_some() {
            Self::WithoutFlaw
        } else if has("program") && has("workload") {
            Self::BuiltInSolution
        } else {
            Self::None
        }
    }

    /// Whether the control is the same code as the failing implementation, apart from the bug.
    ///
    /// Only such a control shows that any scenario it passes is fair. Another implementation may be faster than the
    /// user's will be once it is fixed, so the shrinker must still keep the original's preconditions.
    pub fn is_same_code(&self) -> bool {
        match self {
            Self::None | Self::BuiltInSolution => false,
            Self::WithoutFlaw => true,
            Self::Overrides(overrides) => {
                overrides.iter().all(|it| !it.starts_with("config.program="))
            }
        }
    }

    /// The text of a scenario in which the control takes the place of the failing implementation.
    pub fn scenario(&self, text: &str, seed: u64) -> Option<String> {
        Some(self.replacing(&Draft::new(text, seed))?.text())
    }

    /// The same scenario with the control in place of the failing implementation.
    pub(super) fn replacing(&self, draft: &Draft) -> Option<Draft> {
        match self {
            Self::None => None,
            Self::WithoutFlaw => draft.without_flaw(),
            Self::BuiltInSolution => {
                let without = |draft: Draft, key| draft.with_at(&path(&["config", key]), None);
                Some(KEYS_OF_A_PROGRAM.into_iter().fold(draft.clone(), without))
            }
            Self::Overrides(overrides) => {
                let source = Source::new("control.yaml", draft.text()).with_overrides(overrides);
                Some(Draft::new(&source.ok()?.text, draft.seed))
            }
        }
    }
}

/// The result of running the control on the shrunk scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ControlResult {
    /// There is no control.
    Absent,
    /// The built-in solution does not pass the original run, so it was not used.
    Unsuitable,
    /// The control passed on this many seeds, which may be fewer than planned if the time ran out.
    Passed(u64),
    /// The control's run of the scenario's own seed was inconclusive, for this reason.
    Inconclusive(String),
    /// The control did not pass on this seed.
    Failed(u64),
}
