//! The settings of programs that `swarm: all` ties to the kind of a seed's run.

use sim_yaml::{Node, scalar};

use super::run_kinds::SeedPattern;
use crate::model::config_variations::SeedSetting;
use crate::model::tree::{at, has_config_key};

/// Returns the settings for a scenario of programs. `tree` has the defaults that `written` lacks.
pub(crate) fn of(written: &Node, tree: &Node) -> Vec<SeedSetting> {
    let is_open = |key| {
        at(written, &["config", key]).is_none() && at(written, &["swarm", "config", key]).is_none()
    };
    let setting =
        |key, value, applies| SeedSetting { key: scalar(key), value: scalar(value), applies };
    let mut settings = Vec::new();
    // Pauses take a third of the time of a run, and mostly matter under load.
    let has_pauses = at(tree, &["config", "pauses"]).is_some();
    if has_pauses && is_open("pauses") && !has_config_key(written, "pause_only") {
        settings.push(setting(
            "pauses",
            "false",
            (|seed| !SeedPattern::BUSY.has(seed)) as fn(u64) -> bool,
        ));
    }
    if has_config_key(tree, "client") && is_open("large_values") {
        settings.push(setting("large_values", "5", |seed| {
            let is_calm = SeedPattern::CALM.has(seed) || SeedPattern::AIMED.has(seed);
            is_calm && !SeedPattern::BUSY.has(seed)
        }));
    }
    settings
}
