//! The commands that Compose runs in a container after starting it, and before stopping it.

use std::collections::BTreeMap;

use crate::context::Context;
use crate::definition::Definition;
use crate::{Diagnostic, command, environment, keys};

/// An entry of `post_start` or `pre_stop`.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Hook {
    /// The program and its arguments. There is at least one word.
    pub command: Vec<String>,
    /// Replaces the user of the service.
    pub user: Option<String>,
    /// Replaces its working directory.
    pub working_directory: Option<String>,
    /// Overrides its variables.
    pub environment: BTreeMap<String, String>,
}

pub(crate) fn read(
    cx: &mut Context,
    service: &Definition,
    key: &str,
) -> Result<Vec<Hook>, Diagnostic> {
    let mut hooks = Vec::new();
    for item in service.items(key)? {
        keys::HOOK.check(cx, item)?;
        let hook =
            Definition { name: service.name.clone(), at: item.at.clone(), keys: item.clone() };
        let command = command::read(cx, &hook, "command")?.filter(|words| !words.is_empty());
        let missing =
            || item.at.diagnostic(format!("this `{key}` hook runs nothing"), "set `command`");
        hooks.push(Hook {
            command: command.ok_or_else(missing)?,
            user: hook.text("user")?,
            working_directory: hook.text("working_dir")?,
            environment: environment::read(cx, &hook)?,
        });
    }
    Ok(hooks)
}
