//! The defaults of the protocol's own settings. They are added as YAML, because only the protocol knows their types.

use std::ops::Range;

use sim_core::internal::engine::ProtocolMetadata;
use sim_core::subject::FaultModel;
use sim_yaml::{Node, Value, list, map, scalar, with_span};

use crate::compile::{MAX_COMBINATIONS, MAX_NODES};
use crate::model::config_variations::ConfigVariations;
use crate::model::preset::{EXTENDS, requested};
use crate::model::tree::at;

/// Returns the scenario with the model's `config` and the long form of `swarm: all`, or `None` if it has no preset.
/// `model_of` returns the model of the written cluster, given its size.
pub(crate) fn configured(
    written: &Node,
    metadata: &ProtocolMetadata,
    model_of: impl FnOnce(u32) -> Option<FaultModel>,
) -> Option<Node> {
    let (word, mut tree) = (requested(written)?, written.clone());
    if written.get("swarm")?.text().is_some() {
        tree.set("swarm", Some(with_span(map([(EXTENDS, word.clone())]), &word.span)));
    }
    let size = written.get("nodes").and_then(|nodes| {
        nodes.text().map_or_else(|| nodes.items().len().try_into().ok(), |count| count.parse().ok())
    });
    // The only default of programs, `pauses`, depends on the program, so it needs a cluster even if none is written.
    let size = size.or_else(|| metadata.runs_programs.then_some(1));
    let model = size
        .filter(|size| (1..=MAX_NODES).contains(size))
        .and_then(model_of)
        .unwrap_or(metadata.fault_model);
    if !model.config.is_empty() {
        let config = map(model.config.iter().map(|(key, value)| (*key, scalar(*value))));
        overlay(&mut tree, &with_span(map([("config", config)]), &word.span));
    }
    Some(tree)
}

/// Adds the model's variations to `swarm.config` in `tree`, and returns those that `written` pins. A value is left out
/// if `times_out` holds for the scenario that has it in `config`.
pub(super) fn vary(
    tree: &mut Node,
    written: &Node,
    model: &FaultModel,
    span: &Range<usize>,
    mut times_out: impl FnMut(&Node) -> bool,
) -> Vec<String> {
    let mut combinations = ConfigVariations::of(written).combinations();
    let (mut varied, mut pinned) = (Vec::new(), Vec::new());
    let own = at(written, &["swarm", "config"]);
    for &(key, values) in model.settings {
        let range =
            own.and_then(|own| if own.value == Value::Null { Some(own) } else { own.get(key) });
        let more = combinations.saturating_mul(values.len() + 1);
        match (range, at(written, &["config", key])) {
            (None, Some(_)) => {
                pinned.push(format!("config.{key}"));
                continue;
            }
            // The scenario's own variations take precedence if there is not room for all.
            (None, None) if more > MAX_COMBINATIONS => {
                pinned.push(format!("config.{key} (too many combinations)"));
                continue;
            }
            (None, None) => combinations = more,
            (Some(range), Some(_)) if range.value != Value::Null => {
                pinned.push(format!("config.{key} (in runs that draw none)"));
            }
            (Some(_), _) => {}
        }
        let (left_out, kept): (Vec<&str>, Vec<&str>) = values.iter().partition(|&&value| {
            let mut candidate = tree.clone();
            overlay(&mut candidate, &map([("config", map([(key, scalar(value))]))]));
            range.is_none() && times_out(&candidate)
        });
        if !left_out.is_empty() {
            let values = left_out.join(" or ");
            pinned
                .push(format!("config.{key} (never {values}, since a round trip would time out)"));
        }
        if !kept.is_empty() {
            varied.push((key, list(kept.into_iter().map(scalar).collect())));
        }
    }
    overlay(tree, &with_span(map([("swarm", map([("config", map(varied))]))]), span));
    pinned
}

/// Recursively copies into `written` the entries of `defaults` that it does not already have. If `written` sets a key
/// to `~` (null), that key is removed instead of getting its default.
pub(super) fn overlay(written: &mut Node, defaults: &Node) {
    let Value::Map(entries) = &mut written.value else { return };
    for (key, default) in defaults.entries() {
        match entries.iter().position(|(known, _)| known.text() == key.text()) {
            Some(place) if entries[place].1.value == Value::Null => drop(entries.remove(place)),
            Some(place) => overlay(&mut entries[place].1, default),
            None => entries.push((key.clone(), default.clone())),
        }
    }
}
