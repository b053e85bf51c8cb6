//! Starts the servers of a cluster in the order of their dependencies, says when all are ready, and stops them in reverse.

use std::ops::Deref;

use sim_compose::Condition;
use sim_core::subject::Readiness;
use sim_core::{Duration, NodeId};

use super::LaunchPlan;
use super::host::{Host, ServerPhase};

const START_LIMIT: Duration = Duration::from_secs(300);

/// Returns how long the servers of a node's cluster may take to become ready. Each may wait for the health check of another.
pub(super) fn start_limit(plan: &LaunchPlan) -> Duration {
    START_LIMIT + plan.cluster.health_intervals
}

/// Remembers which servers have been started.
pub(super) struct StartOrder {
    has_started: Vec<bool>,
}

impl StartOrder {
    pub(super) fn new(nodes: usize) -> Self {
        Self { has_started: vec![false; nodes] }
    }

    /// Returns the nodes whose dependencies have just been met. The caller must start them.
    pub(super) fn take_startable(&mut self, hosts: &[impl Deref<Target = Host>]) -> Vec<usize> {
        let mut startable = Vec::new();
        for (node, host) in hosts.iter().enumerate() {
            let is_met = |(other, condition): &(NodeId, Condition)| match condition {
                _ if hosts[other.index()].awaits_post_start() => false,
                Condition::Started => self.has_started[other.index()],
                Condition::Healthy => hosts[other.index()].is_ready(),
                Condition::Completed => hosts[other.index()].has_completed(),
            };
            if !self.has_started[node]
                && host.plan.service.iter().flat_map(|it| &it.dependencies).all(is_met)
            {
                self.has_started[node] = true;
                host.announce_start();
                startable.push(node);
            }
        }
        startable
    }

    pub(super) fn are_ready(hosts: &[impl Deref<Target = Host>]) -> bool {
        hosts.iter().all(|host| host.is_ready())
            && (!hosts[0].plan.cluster.awaits_setup_complete
                || hosts.iter().any(|host| host.is_setup_complete))
    }

    /// Says why the servers are not ready after the [`start_limit`].
    pub(super) fn obstacle(&self, hosts: &[impl Deref<Target = Host>]) -> String {
        let mut started =
            hosts.iter().zip(&self.has_started).filter(|(_, has_started)| **has_started);
        let waiting = started.find_map(|(host, _)| match host.readiness() {
            Readiness::Waiting(state) => Some(format!("{} {state}", host.plan.host())),
            _ => None,
        });
        let obstacle = waiting.unwrap_or_else(|| {
            "no program had reported `setup_complete`; if none does, set `config.setup_complete: false`".into()
        });
        format!("after {}, {obstacle}", start_limit(&hosts[0].plan))
    }
}

/// Remembers which servers have been asked to stop.
pub(super) struct StopOrder {
    is_asked: Vec<bool>,
}

impl StopOrder {
    pub(super) fn new(nodes: usize) -> Self {
        Self { is_asked: vec![false; nodes] }
    }

    /// Returns the nodes whose dependants have just stopped, as in `stop` of Compose's `pkg/compose/stop.go`. The caller must
    /// stop them.
    pub(super) fn take_stoppable(&mut self, hosts: &[Host]) -> Vec<usize> {
        let is_needed = |node: usize| {
            let mut running = hosts.iter().zip(&self.is_asked);
            running.any(|(host, is_asked)| {
                let mut dependencies = host.plan.service.iter().flat_map(|it| &it.dependencies);
                (!is_asked || host.phase != ServerPhase::Stopped)
                    && dependencies.any(|(other, _)| other.index() == node)
            })
        };
        let stoppable =
            Vec::from_iter((0..hosts.len()).filter(|it| !self.is_asked[*it] && !is_needed(*it)));
        stoppable.iter().for_each(|node| self.is_asked[*node] = true);
        stoppable
    }
}
