//! Prepares the exhaustive search of a small scenario.

use sim_core::explore::Exploration;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata, ValueStore};
use sim_scenario::CompiledScenario;

use crate::scenario::RunnableScenario;

impl RunnableScenario {
    /// The properties of the scenario that an exhaustive search can check.
    pub fn explorable(&self) -> Vec<&'static str> {
        let mut properties: Vec<&str> = self
            .checked_properties(PropertyKind::EachStep)
            .chain(self.checked_properties(PropertyKind::History))
            .collect();
        // Leave out the early-warning invariants. They need to see the input of each step, and the exhaustive search
        // does not provide that.
        properties.retain(|name| !builtin::EARLY_WARNINGS.contains(name));
        let inapplicable = self.inapplicable();
        properties.retain(|property| !inapplicable.contains(property));
        properties.extend((self.scripted() > 0).then_some(builtin::SCRIPT));
        properties
    }

    /// Sets up an exhaustive search that checks the given [explorable](Self::explorable) properties. Returns the search
    /// and the maximum depth to explore.
    ///
    /// # Errors
    /// Fails if the scenario does not support exhaustive search.
    pub fn exploration(&self, properties: &[&'static str]) -> Result<(Exploration, u32), String> {
        exploration(&self.scenario, &self.metadata, &*self.values, properties)
    }
}

/// Sets up an exhaustive search for violations of `properties`. Returns the search and the maximum depth to explore.
fn exploration(
    scenario: &CompiledScenario,
    metadata: &ProtocolMetadata,
    values: &dyn ValueStore,
    properties: &[&'static str],
) -> Result<(Exploration, u32), String> {
    if !metadata.is_explorable {
        let name = metadata.name;
        return Err(format!(
            "{name} cannot be explored: its states cannot be copied and compared.\n\
             If it is your own state machine, add `#[derive(Clone, PartialEq, Eq, Hash)]` to the type\n\
             that implements `Protocol`, and `explore` to its `#[subject(…)]`. In a handwritten\n\
             `impl Subject`, set `EXPLORE` to `Some(Exploration::of)` instead."
        ));
    }
    let Some(bounds) = &scenario.settings.explore else {
        let timer = metadata.timers.first().map(|timer| format!("timers: {{ {timer}: 2 }}, "));
        let example = format!("explore: {{ {}crashes: 1 }}", timer.unwrap_or_default());
        return Err(format!(
            "the scenario has no `explore` section; add one, for example:\n{example}"
        ));
    };
    if properties.is_empty() {
        return Err(
            "an exhaustive search needs a safety property: list one under `expect.always`".into()
        );
    }
    if !scenario.client_expectations.is_empty() {
        return Err("an exhaustive search has no `clients`, so it cannot check the `expect` of a request with `by`: use `through`".into());
    }
    let plan = &scenario.settings.plan;
    let cluster = scenario.configs.cluster(plan.nodes).with_regions(&plan.network.regions.of);
    if let Some(name) = properties.iter().find(|name| values.is_cluster_invariant(name, &cluster)) {
        return Err(format!(
            "`{name}` looks at all nodes at once, which an exhaustive search cannot do.\n\
             Implement `Invariant` instead, or leave it out with `always: [all, not {name}]`."
        ));
    }
    let exploration = values.exploration(&cluster, &scenario.script, properties, &bounds.budget);
    let exploration = exploration.expect("the protocol is explorable");
    Ok((exploration.with_link_order(scenario.link_order()), bounds.depth.unwrap_or(u32::MAX)))
}
