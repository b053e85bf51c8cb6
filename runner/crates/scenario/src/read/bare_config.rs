//! Examines a protocol's `config` without a scenario around it.

use sim_core::internal::engine::{ConfigId, ValueStore};

use crate::read::de;
use crate::read::shape;
use crate::read::written_text::WrittenText;
use crate::read::yaml;

/// Returns the keys that a protocol's config accepts.
pub fn config_keys(values: &mut dyn ValueStore) -> Vec<&'static str> {
    shape::config_shape(values).keys.into_iter().map(|(key, _)| key).collect()
}

/// Parses and stores a config. Returns `None` if it is invalid.
pub fn parse_config(text: &str, values: &mut dyn ValueStore) -> Option<ConfigId> {
    let (tree, mut problems) = (yaml::parse(text).ok()?, Vec::new());
    let text = &WrittenText::new(text, &tree);
    let config = de::read_part(text, &tree, "config", &mut problems, |part| values.config(part));
    config.filter(|_| problems.is_empty())
}
