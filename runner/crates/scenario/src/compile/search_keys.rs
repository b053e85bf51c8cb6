//! Determines what the keys of a scenario mean for an exhaustive search.

use sim_core::chance::Probability;
use sim_core::internal::explore::LinkOrder;
use sim_yaml::Node;

use crate::draw::CompiledScenario;
use crate::read::source::ScenarioSource;
use crate::read::yaml;

impl CompiledScenario {
    /// The orders in which a search must deliver messages to cover the scenario's network.
    pub fn link_order(&self) -> LinkOrder {
        let network = &self.settings.plan.network;
        let mut links = network.overrides.values().chain([&network.link]);
        if !self.settings.plan.traffic.ordered {
            LinkOrder::Any
        } else if self.settings.plan.traffic.resets.is_some()
            || links.any(|it| it.loss != Probability::NEVER)
        {
            LinkOrder::LossyFifo
        } else {
            LinkOrder::Fifo
        }
    }
}

/// Returns the written keys that have no effect on a search. A key counts as ignored unless it is listed here as used,
/// so that a new key of the language is never ignored silently.
pub fn ignored_by_search(source: &ScenarioSource, order: LinkOrder) -> Vec<String> {
    const USED: [&str; 9] =
        ["about", "protocol", "nodes", "groups", "config", "script", "explore", "expect", "matrix"];
    let Ok(tree) = yaml::parse(&source.text) else { return Vec::new() };
    let has_copies = tree.get("explore").is_some_and(|explore| explore.get("copies").is_some());
    let is_used = |key: &str| {
        key == "ordered"
            || key == "duplicate" && !has_copies
            || order != LinkOrder::Any && ["loss", "resets"].contains(&key)
    };
    let mut ignored = Vec::new();
    for (key, value) in entries(&tree).filter(|(key, _)| !USED.contains(key)) {
        if key != "network" {
            ignored.push(key.to_owned());
            continue;
        }
        for (key, value) in entries(value).filter(|(key, _)| !is_used(key)) {
            if key == "links" {
                let keys = entries(value).flat_map(|(_, link)| entries(link));
                let keys = keys.filter(|(key, _)| !is_used(key));
                ignored.extend(keys.map(|(key, _)| format!("network.links.*.{key}")));
            } else {
                ignored.push(format!("network.{key}"));
            }
        }
    }
    for (key, _) in tree.get("nodes").map_or(&[][..], Node::items).iter().flat_map(entries) {
        if !["name", "role", "region", "start", "config"].contains(&key) {
            ignored.push(format!("nodes.*.{key}"));
        }
    }
    ignored.sort();
    ignored.dedup();
    ignored
}

fn entries(map: &Node) -> impl Iterator<Item = (&str, &Node)> {
    map.entries().iter().filter_map(|(key, value)| Some((key.text()?, value)))
}
