//! Serializable types that are shared by all result file formats.

use std::fmt;

use anyhow::Context as _;
use serde::{Deserialize, Serialize};

use crate::verdict::summary::Failure;
use sim_text::PROGRAM;
use sim_text::words::hex;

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
    pub(crate) seed: String,
    pub(crate) fingerprint: String,
    pub(crate) time_ns: u64,
    pub(crate) event: u64,
    pub(crate) node: Option<String>,
    pub(crate) message: String,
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
    pub(crate) fn seed(&self) -> anyhow::Result<u64> {
        self.seed.parse().context("its seed is not a number")
    }

    /// Converts the violation of a failing run to the format used in result files.
    pub fn new(failure: &Failure) -> Self {
        let violation = &failure.violation;
        Self {
            seed: failure.seed.to_string(),
            fingerprint: hex(failure.fingerprint),
            time_ns: violation.time.as_nanos(),
            event: violation.event,
            node: failure.culprit.clone(),
            message: violation.message.clone(),
        }
    }
}
