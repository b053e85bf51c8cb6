//! Validates and resolves `config.actions`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use glob::Pattern;
use sim_core::Duration;
use sim_linux::Command;

use super::container::Container;
use super::{ACTION_LOG, ConfigError, LaunchPlanBuilder};
use crate::linux::config::{ActionConfig, UpgradeConfig};

const KEY: &str = "actions";
const LONGEST_OUTAGE: Duration = Duration::from_secs(86_400);

#[derive(Debug)]
pub(crate) struct Action {
    pub(crate) config: ActionConfig,
    pub(crate) work: Option<Work>,
    /// The server that runs after the action.
    pub(crate) upgrade: Option<Command>,
}

#[derive(Debug)]
pub(crate) enum Work {
    Script(Box<Command>),
    Damage(Pattern),
}

impl LaunchPlanBuilder<'_> {
    /// Scripts get the `PATH` of `main`.
    pub(super) fn actions(
        &self,
        main: &Command,
        container: Option<&Container>,
    ) -> Result<BTreeMap<&'static str, Action>, ConfigError> {
        let mut actions = BTreeMap::new();
        for (name, config) in &self.config.actions {
            let is_taken =
                self.config.operations.contains(name) || self.config.points.contains_key(name.0);
            let clash = is_taken
                .then_some(("has the name of an operation or a coverage point", "rename it"));
            if let Some((what, fix)) = clash.or_else(|| mistake(config)) {
                return Err(self.error(KEY, format!("the action `{}` {what}", name.0), fix));
            }
            let upgrade =
                config.upgrade.as_ref().map_or(Ok(None), |it| self.upgrade(it, container))?;
            actions.insert(
                name.0,
                Action { config: config.clone(), work: self.work(config, main)?, upgrade },
            );
        }
        Ok(actions)
    }

    fn work(&self, config: &ActionConfig, main: &Command) -> Result<Option<Work>, ConfigError> {
        if let Some(script) = &config.run {
            // Keep the output away from the patterns for the server's log.
            let script = format!("exec >{ACTION_LOG} 2>&1; {}", self.render(KEY, script)?);
            return Ok(Some(Work::Script(
                self.command(main.executable.shell(), vec![script], true)?.into(),
            )));
        }
        let Some(template) = &config.damage else { return Ok(None) };
        let files = self.render(KEY, template)?;
        let pattern =
            Pattern::new(files.strip_prefix("/data/").unwrap_or(&files)).map_err(|error| {
                let what = format!("`{files}` is not a valid pattern: {}", error.msg);
                self.error(KEY, what, "write a path under /data, with `*` for any text")
            })?;
        Ok(Some(Work::Damage(pattern)))
    }

    fn upgrade(
        &self,
        upgrade: &UpgradeConfig,
        container: Option<&Container>,
    ) -> Result<Option<Command>, ConfigError> {
        if let Some(container) = container {
            if upgrade.path.is_some() {
                return Err(self.error(
                    KEY,
                    "`path` does not apply to a container",
                    "give the upgrade a `command`",
                ));
            }
            return self.main_program(container, upgrade.command.as_deref()).map(Some);
        }
        let Some(old) = &self.config.command else { return Ok(None) };
        let path = upgrade.path.as_ref().unwrap_or(&self.config.path);
        let new = self.server(KEY, upgrade.command.as_ref().unwrap_or(old), path)?;
        // Falling back to `PATH` would test an upgrade to a version that nobody chose.
        let has_program = |directory: &PathBuf| {
            directory
                .canonicalize()
                .is_ok_and(|it| Path::new(new.executable.path()).starts_with(it))
        };
        if upgrade.command.is_none() && !self.directories(path)?.iter().any(has_program) {
            let what = "the upgrade's `path` does not contain the server";
            return Err(self.error(KEY, what, "correct the path, or give the upgrade a `command`"));
        }
        Ok(Some(new))
    }
}

/// Returns what is wrong with an action, and a suggested fix.
fn mistake(config: &ActionConfig) -> Option<(&'static str, &'static str)> {
    let ActionConfig { run, damage, pause, restart, signal, grace, upgrade } = config;
    let kinds =
        usize::from(run.is_some()) + usize::from(damage.is_some()) + usize::from(pause.is_some());
    Some(if restart.is_none() && (signal.is_some() || grace.is_some() || upgrade.is_some()) {
        ("has `upgrade`, `signal` or `grace`, but does not stop the server", "add `restart: 100ms`")
    } else if kinds == 0 && restart.is_none() {
        ("does nothing", "give it `run`, `restart`, `pause` or `damage`")
    } else if kinds > 1 || pause.is_some() && restart.is_some() {
        ("does several things", "split it; only `restart` can be combined, with `run` or `damage`")
    } else if upgrade.as_ref() == Some(&UpgradeConfig::default()) {
        ("has an `upgrade` that changes nothing", "give that a `path` or a `command`")
    } else if config.longest_outage(None) > LONGEST_OUTAGE {
        ("can last for more than a day", "write a range such as `100ms..2s`")
    } else {
        return None;
    })
}
