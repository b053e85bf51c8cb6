//! The arguments that select a scenario and override its values.

use std::path::PathBuf;

use clap::Args;

/// The scenario that a command operates on, with its overrides.
#[derive(Args, Debug)]
pub(crate) struct ScenarioArgs {
    /// A scenario file, or the name of a built-in scenario. `sim replay`, `shrink` and `explain`
    /// also accept a failure saved by `sim run`
    #[arg(value_name = "SCENARIO")]
    path: PathBuf,

    #[command(flatten)]
    pub(crate) changes: OverrideArgs,
}

impl ScenarioArgs {
    /// The path as the user typed it.
    pub(crate) fn path(&self) -> &std::path::Path {
        &self.path
    }
}

/// The options that override values in a scenario.
#[derive(Args, Debug)]
pub(crate) struct OverrideArgs {
    /// Override a value in the scenario, such as `config.flaw=vote_not_durable`
    #[arg(long = "set", value_name = "KEY=VALUE")]
    set: Vec<String>,

    /// The length of each run in simulated time, such as `20s`. Short for `--set run.for=20s`. If
    /// the scenario generates random faults (it has a `swarm` section), this sets `run.chaos`
    /// instead: the period in which faults occur. The recovery period that follows is unchanged
    #[arg(long = "for", value_name = "DURATION")]
    run_length: Option<String>,

    /// The executable, script or WASI module that each node runs in a `maelstrom` scenario. Short
    /// for `--set config.program=FILE`
    #[arg(long, value_name = "FILE")]
    program: Option<String>,
}

impl OverrideArgs {
    /// Returns the overrides given with `--set`, each in the form `key=value`.
    pub(crate) fn set(&self) -> &[String] {
        &self.set
    }

    /// Returns the value of `--program` as a quoted YAML string.
    pub(crate) fn program(&self) -> Option<String> {
        self.program.as_ref().map(|file| serde_json::Value::from(file.as_str()).to_string())
    }

    /// The value of `--for`.
    pub(crate) fn run_length(&self) -> Option<&str> {
        self.run_length.as_deref()
    }
}
