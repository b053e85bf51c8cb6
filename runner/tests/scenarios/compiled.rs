//! Compiles a scenario for one protocol, so that a test can inspect the plan and the typed values behind it.

use serde::de::DeserializeOwned;
use sim_core::NodeId;
use sim_core::internal::engine::{ProtocolMetadata, TypedValueStore};
use sim_core::subject::{ConfigOf, Subject};
use sim_scenario::{CompiledScenario, ParsedScenario, ScenarioErrors, ScenarioSource, compile};

pub(crate) struct Compiled<S: Subject> {
    pub(crate) plan: CompiledScenario,
    pub(crate) values: TypedValueStore<S>,
}

impl<S: Subject> Compiled<S> {
    pub(crate) fn config_of(&self, node: NodeId) -> &ConfigOf<S> {
        self.values.config_of(*self.plan.configs.of(node))
    }
}

pub(crate) fn compiled<S>(source: &ScenarioSource) -> Result<Compiled<S>, ScenarioErrors>
where
    S: Subject,
    ConfigOf<S>: DeserializeOwned + Default,
{
    let mut values = TypedValueStore::<S>::default();
    let plan = compile(&ParsedScenario::new(source)?, &ProtocolMetadata::of::<S>(), &mut values)?;
    Ok(Compiled { plan, values })
}
