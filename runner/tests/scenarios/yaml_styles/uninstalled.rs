//! An engine that compiles the scenarios of Linux programs on a host that lacks those programs.

use std::fmt::Debug;

use erased_serde::Deserializer;
use sim_core::explore::Exploration;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::engine::{
    ConfigId, Engine, ProtocolMetadata, ResultId, Simulator, ValueStore,
};
use sim_core::internal::explore::StateSpaceBounds;
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::Plan;
use sim_core::internal::subject::Declarations;
use sim_core::protocol::Cluster;
use sim_core::subject::{FaultModel, NodeByName};

/// Forwards everything that the compiler needs, except for the review of a cluster, which installs and starts its servers.
pub(super) struct Uninstalled<T>(pub(super) T);

impl Engine for Uninstalled<Box<dyn Engine>> {
    fn metadata(&self) -> ProtocolMetadata {
        self.0.metadata()
    }

    fn values(&self) -> Box<dyn ValueStore + Send + Sync> {
        Box::new(Uninstalled(self.0.values()))
    }
}

impl ValueStore for Uninstalled<Box<dyn ValueStore + Send + Sync>> {
    fn declarations(&self) -> Option<&Declarations> {
        self.0.declarations()
    }

    fn usual_config(&mut self) -> ConfigId {
        self.0.usual_config()
    }

    fn config(&mut self, config: &mut dyn Deserializer<'_>) -> erased_serde::Result<ConfigId> {
        self.0.config(config)
    }

    fn mutant(&self, flaw: &str) -> Option<&'static str> {
        self.0.mutant(flaw)
    }

    fn mutate(&mut self, config: ConfigId, mutant: &'static str) {
        self.0.mutate(config, mutant);
    }

    fn task(&mut self, text: &str, node: NodeByName<'_>) -> Result<TaskId, String> {
        self.0.task(text, node)
    }

    fn result(&mut self, text: &str) -> Result<ResultId, String> {
        self.0.result(text)
    }

    fn stored_config(&self, config: ConfigId) -> Option<&dyn Debug> {
        self.0.stored_config(config)
    }

    fn reprint(&self, text: &str, node: NodeByName<'_>) -> Option<String> {
        self.0.reprint(text, node)
    }

    fn quorum(&self, cluster: &Cluster<ConfigId>) -> usize {
        self.0.quorum(cluster)
    }

    fn fault_model(&self, cluster: &Cluster<ConfigId>) -> Option<FaultModel> {
        self.0.fault_model(cluster)
    }

    fn tolerated_byzantine(&self, cluster: &Cluster<ConfigId>) -> usize {
        self.0.tolerated_byzantine(cluster)
    }

    fn prediction(
        &self,
        of: &str,
        plan: &Plan,
        cluster: &Cluster<ConfigId>,
    ) -> Option<(f64, &'static str)> {
        self.0.prediction(of, plan, cluster)
    }

    fn exploration(
        &self,
        cluster: &Cluster<ConfigId>,
        script: &[ScriptedTask<TaskId, ResultId>],
        properties: &[&'static str],
        budget: &StateSpaceBounds,
    ) -> Option<Exploration> {
        self.0.exploration(cluster, script, properties, budget)
    }

    fn simulator(&self) -> Box<dyn Simulator + '_> {
        self.0.simulator()
    }
}
