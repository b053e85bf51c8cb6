//! The environment of the process that reads a project, which supplies secrets.

use std::collections::BTreeMap;
use std::ffi::OsString;

/// The variables that a project can inherit.
///
/// It only inherits one that nothing else sets, and to which it has a reference without a default. A setting that happens to be
/// exported in a shell therefore changes no run.
#[derive(Clone, Default)]
pub struct HostEnvironment {
    /// The values, by name.
    pub values: BTreeMap<OsString, OsString>,
    /// The variables without which the project is refused, because a stored run has inherited them.
    pub required: Vec<String>,
}

impl HostEnvironment {
    pub(crate) fn get(&self, name: &str) -> Option<&OsString> {
        self.values.get(&OsString::from(name)).filter(|_| can_be_inherited(name))
    }
}

/// Compose's own variables choose the files and the services, which only the scenario and the project may do.
fn can_be_inherited(name: &str) -> bool {
    !name.starts_with("COMPOSE_")
}

/// Says where to set a variable that has no value.
pub(crate) fn how_to_set(name: &str) -> &'static str {
    match can_be_inherited(name) {
        true => "set it in the environment, or in `.env` beside the compose file",
        false => "set it in `.env` beside the compose file, or in the scenario's `config.vars`",
    }
}
