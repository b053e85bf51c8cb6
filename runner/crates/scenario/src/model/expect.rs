//! The properties and coverage points under `expect`.

use std::fmt;

use sim_core::Duration;
use sim_core::chance::Probability;
use sim_text::words::many;

/// The properties and coverage points that a scenario expects.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct ExpectedProperties {
    /// Invariants that must hold in every run.
    pub always: Vec<&'static str>,
    /// Liveness properties and their deadlines. Each deadline is measured from the end of the last fault.
    pub eventually: Vec<(&'static str, Duration)>,
    /// Coverage points that at least one run must reach.
    pub sometimes: Vec<&'static str>,
    /// Coverage points that a minimum number or percentage of runs must reach.
    pub often: Vec<(&'static str, CoverageThreshold)>,
    /// Properties that must be violated in at least one run. This is for scenarios that demonstrate a failure.
    pub violated: Vec<&'static str>,
}

impl ExpectedProperties {
    /// Returns whether a property is listed under `always` or `violated`. Such properties are checked in every run.
    #[must_use]
    pub fn checks(&self, property: &str) -> bool {
        self.always.contains(&property) || self.violated.contains(&property)
    }

    /// Returns the time limit of the liveness property `liveness`, or `None` if the scenario does not check it.
    #[must_use]
    pub fn within(&self, liveness: &str) -> Option<Duration> {
        self.eventually.iter().find(|(name, _)| *name == liveness).map(|(_, within)| *within)
    }
}

/// How many runs of a sweep must reach a coverage point.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CoverageThreshold {
    /// A minimum number of runs.
    Runs(u32),
    /// A minimum fraction of the runs.
    Share(Probability),
}

impl CoverageThreshold {
    /// Returns whether the minimum is met. `runs` is the number of runs that reached the coverage point, and `of` is
    /// the total number of runs.
    #[must_use]
    pub fn is_met(self, runs: u64, of: u64) -> bool {
        match self {
            Self::Runs(least) => runs >= u64::from(least),
            Self::Share(share) => {
                let needed = u128::from(of) * u128::from(share.ppm());
                u128::from(runs) * u128::from(Probability::ALWAYS.ppm()) >= needed
            }
        }
    }
}

impl fmt::Display for CoverageThreshold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Runs(least) => f.write_str(&many(u64::from(*least), "run")),
            Self::Share(share) => write!(f, "{share} of the runs"),
        }
    }
}
