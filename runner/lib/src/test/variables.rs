//! Reads the environment variables of a test.

use std::fmt::Display;

use sim_core::Duration;

use super::{TestError, TestErrorKind};
use crate::args::{SeedSelection, threads, values};

const DEFAULT_SHRINK_BUDGET: Duration = Duration::from_secs(30);

/// The settings that [`Test`](super::Test) documents.
pub(super) struct TestVariables {
    pub(super) seed: Option<u64>,
    pub(super) seeds: Option<SeedSelection>,
    pub(super) budget: Option<Duration>,
    pub(super) shrink_budget: Duration,
    /// Whether the user chose `shrink_budget`.
    pub(super) has_shrink_budget: bool,
    pub(super) jobs: usize,
}

impl TestVariables {
    pub(super) fn read() -> Result<Self, TestError> {
        Ok(Self {
            seed: variable("SIM_SEED", values::seed)?,
            seeds: variable("SIM_SEEDS", str::parse)?,
            budget: variable("SIM_BUDGET", values::duration)?,
            shrink_budget: variable("SIM_SHRINK_BUDGET", values::duration)?
                .unwrap_or(DEFAULT_SHRINK_BUDGET),
            has_shrink_budget: variable("SIM_SHRINK_BUDGET", values::duration)?.is_some(),
            jobs: threads(variable("SIM_JOBS", values::jobs)?),
        })
    }

    pub(super) const fn without_seeds(self) -> Self {
        Self { seed: None, seeds: None, budget: None, ..self }
    }
}

/// Parses a variable. An empty one counts as unset, because that is how CI systems pass an omitted input.
fn variable<T, E: Display>(
    name: &str,
    parse: impl Fn(&str) -> Result<T, E>,
) -> Result<Option<T>, TestError> {
    let Some(value) = std::env::var_os(name).filter(|value| !value.is_empty()) else {
        return Ok(None);
    };
    parse(&value.to_string_lossy()).map(Some).map_err(|error| {
        TestError::new(TestErrorKind::InvalidInput, format!("invalid {name}={value:?}: {error}"))
    })
}
