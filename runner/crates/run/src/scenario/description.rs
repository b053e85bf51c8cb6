//! What reports and searches ask about a scenario without running it.

use std::ops::Range;

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_core::subject::FaultModel;
use sim_scenario::regression::RegressionSettings;
use sim_scenario::rules::RunRules;
use sim_scenario::vocabulary::ProtocolVocabulary;

use super::RunnableScenario;
use crate::process::panics;
use crate::scenario::expectations::Expectations;

impl RunnableScenario {
    /// The range of seeds that the scenario runs by default.
    pub fn seeds(&self) -> Range<u64> {
        self.settings().seeds.clone()
    }

    /// The properties, coverage points and measurements that the scenario expects.
    pub fn expectations(&self) -> Expectations {
        let words = ProtocolVocabulary::new(&self.metadata);
        super::settings::expectations(&self.scenario, words, self.measures(), self.scripted())
    }

    /// The scenario's invariants, which are checked after every step and not only at the end of a run.
    pub fn invariants(&self) -> Vec<&'static str> {
        let mut invariants = self.step_properties();
        invariants.retain(|property| *property != builtin::SCRIPT);
        invariants
    }

    /// If the nodes do not all start in the same role, returns a description of their roles, such as
    /// `A as database; B and C as cache`.
    pub fn roles(&self) -> Option<String> {
        if self.metadata.roles.len() < 2 {
            return None;
        }
        let plan = &self.settings().plan;
        let cluster = self.scenario.configs.cluster(plan.nodes);
        let cluster = cluster.with_regions(&plan.network.regions.of);
        let mut roles = None;
        // If a node panics while starting, ignore the panic here. Every run of the scenario will report it as a
        // violation.
        panics::quietly(|| {
            let start = || sim_scenario::InitialRoles::announced(&*self.values, &cluster);
            roles = std::panic::catch_unwind(std::panic::AssertUnwindSafe(start)).ok();
        });
        roles?.describe(self.names())
    }

    /// The clients' timeout, if they give up before the limit of `reply`. A request that a fault leaves stuck then never
    /// becomes overdue.
    pub fn timeout_below_reply_limit(&self) -> Option<Duration> {
        let timeout = self.settings().plan.clients.timeout;
        (timeout <= self.settings().expect.within(builtin::REPLY)?).then_some(timeout)
    }

    /// The kinds of requests whose replies no property checks. There are none if the scenario sends no requests.
    pub fn unchecked_replies(&self) -> Vec<&'static str> {
        let requests = self.metadata.unchecked_replies.iter().filter(|_| self.clients() > 0);
        requests.map(|request| request.name).collect()
    }

    /// The scenario's `regression` section.
    pub fn regression(&self) -> Option<&RegressionSettings> {
        self.scenario.regression.as_ref()
    }

    /// The rules of a seed's run.
    pub fn rules_of(&self, seed: u64) -> RunRules {
        self.scenario.rules_of(&self.scenario.draw(seed), &self.metadata)
    }

    /// The fault model of the written cluster.
    pub fn configured_fault_model(&self) -> FaultModel {
        let cluster = self.scenario.configs.cluster(self.settings().plan.nodes);
        self.values.fault_model(&cluster).unwrap_or(self.metadata.fault_model)
    }

    /// The cluster sizes that the scenario's swarm draws from, which may be none. `None` if it has no swarm.
    pub fn drawn_sizes(&self) -> Option<Vec<u32>> {
        Some(self.settings().swarm.as_ref()?.node_count.clone())
    }

    /// Describes the cluster size and the protocol settings that a seed draws, if they vary.
    pub fn drawn(&self, seed: u64) -> Option<String> {
        let sizes = &self.settings().swarm.as_ref()?.node_count;
        let size = sim_text::words::many(self.scenario.draw(seed).plan.nodes.into(), "node");
        match self.settings().config_variations.describe(seed).as_str() {
            "" => (sizes.len() > 1).then_some(size),
            settings => Some(format!("{size}, {settings}")),
        }
    }

    /// The IDs of the clients that send the script's requests `through` a node, and exist from the start.
    pub fn local_clients(&self) -> Range<u32> {
        let first = self.settings().plan.clients.count;
        let count = u32::try_from(self.nodes_with_local_client().len()).unwrap_or(u32::MAX);
        first..first.saturating_add(count)
    }

    /// Whether any node runs a program directly on the host's processor.
    pub fn runs_natively(&self) -> bool {
        !self.scenario.config_usage.native_programs.is_empty()
    }
}
