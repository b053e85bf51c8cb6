//! Serializable types that are shared by all result file formats.

use std::fmt;

use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use sim_text::PROGRAM;

/// The name and version of the program that wrote a result file.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct BuildInfo {
    pub(crate) name: String,
    pub(crate) version: String,
}

/// Identifies the scenario of a sweep.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct ScenarioIdentity {
    /// The scenario's name, which is also the name of its results folder.
    pub name: String,
    /// The path of the scenario's file.
    pub path: String,
    /// The protocol's name.
    pub protocol: String,
    /// The scenario's description.
    pub about: String,
    /// The scenario settings that were overridden on the command line, each in the form `key=value`.
    pub overrides: Vec<String>,
}

/// A property violation, in the form in which result files store it.
#[derive(Serialize, Deserialize)]
pub struct StoredViolation {
    /// The seed, in decimal.
    pub seed: String,
    /// The run's fingerprint, in hexadecimal.
    pub fingerprint: String,
    /// The simulated time at which the violation was detected.
    pub time_ns: u64,
    /// The number of the engine's event at which it was detected.
    pub event: u64,
    /// The node at which it was detected, if any.
    pub node: Option<String>,
    /// The checker's message.
    pub message: String,
}

impl BuildInfo {
    /// Returns the name and version of the running program.
    pub fn this() -> Self {
        Self { name: PROGRAM.into(), version: env!("CARGO_PKG_VERSION").into() }
    }
}

impl fmt::Display for BuildInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.name, self.version)
    }
}

impl StoredViolation {
    /// Parses the run's seed, which is stored as a string.
    pub fn seed(&self) -> anyhow::Result<u64> {
        self.seed.parse().context("its seed is not a number")
    }
}
