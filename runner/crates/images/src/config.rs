//! How an image asks to be run.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

/// How an image asks to be run. Everything is empty for a plain folder.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[non_exhaustive]
pub struct ImageConfig {
    /// The program and its first arguments.
    pub entrypoint: Vec<String>,
    /// The default arguments, or the whole command if there is no entrypoint.
    pub command: Vec<String>,
    /// Variables, as `NAME=value`.
    pub environment: Vec<String>,
    /// `USER` or `USER:GROUP`, as names or numbers.
    pub user: Option<String>,
    /// The directory in which the program starts.
    pub working_directory: Option<String>,
    /// The paths that are declared as volumes, sorted.
    pub volumes: Vec<String>,
    /// The name or number of the signal that stops the program.
    pub stop_signal: Option<String>,
    /// The health check, unless it is absent or disabled.
    pub health_check: Option<HealthCheck>,
}

/// A command that succeeds when a container is healthy. A setting is `None` if the image leaves it at its default.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct HealthCheck {
    /// The program and its arguments, including the shell if it needs one.
    pub command: Vec<String>,
    /// The time between checks.
    pub interval: Option<Duration>,
    /// How long a check may take.
    pub timeout: Option<Duration>,
    /// How long failures are ignored after the start.
    pub start_period: Option<Duration>,
    /// The time between checks during the start period.
    pub start_interval: Option<Duration>,
    /// How many consecutive failures make the container unhealthy.
    pub retries: Option<u32>,
}

/// The object `config` of an image, with Docker's additions to the OCI specification.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct DockerConfig {
    entrypoint: Option<Vec<String>>,
    cmd: Option<Vec<String>>,
    env: Option<Vec<String>>,
    user: Option<String>,
    working_dir: Option<String>,
    volumes: Option<BTreeMap<String, IgnoredAny>>,
    stop_signal: Option<String>,
    healthcheck: Option<DockerCheck>,
    shell: Option<Vec<String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct DockerCheck {
    test: Option<Vec<String>>,
    interval: Option<u64>,
    timeout: Option<u64>,
    start_period: Option<u64>,
    start_interval: Option<u64>,
    retries: Option<u32>,
}

impl DockerConfig {
    pub(crate) fn resolve(self) -> ImageConfig {
        let text = |text: Option<String>| text.filter(|text| !text.is_empty());
        let shell = self.shell.unwrap_or_default();
        ImageConfig {
            entrypoint: self.entrypoint.unwrap_or_default(),
            command: self.cmd.unwrap_or_default(),
            environment: self.env.unwrap_or_default(),
            user: text(self.user),
            working_directory: text(self.working_dir),
            volumes: self.volumes.unwrap_or_default().into_keys().collect(),
            stop_signal: text(self.stop_signal),
            health_check: self.healthcheck.and_then(|check| check.resolve(shell)),
        }
    }
}

impl DockerCheck {
    fn resolve(self, shell: Vec<String>) -> Option<HealthCheck> {
        let (form, words) =
            self.test.as_ref()?.split_first().filter(|(_, words)| !words.is_empty())?;
        let mut command = match form.as_str() {
            "CMD" => Vec::new(),
            "CMD-SHELL" if shell.is_empty() => vec!["/bin/sh".to_owned(), "-c".to_owned()],
            "CMD-SHELL" => shell,
            _ => return None,
        };
        command.extend_from_slice(words);
        let duration = |time: Option<u64>| time.filter(|&time| time > 0).map(Duration::from_nanos);
        Some(HealthCheck {
            command,
            interval: duration(self.interval),
            timeout: duration(self.timeout),
            start_period: duration(self.start_period),
            start_interval: duration(self.start_interval),
            retries: self.retries.filter(|&retries| retries > 0),
        })
    }
}
