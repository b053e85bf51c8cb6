//! Varies what the clients send in runs that check only safety. Whatever the scenario sets is left alone.

use sim_core::chance::KeyedRng;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::plan::ClientSettings;
use sim_yaml::Node;

use crate::draw::pick;
use crate::model::durations::percent;
use crate::model::swarm::SwarmSettings;
use crate::model::tree::at;

#[derive(Clone, Debug)]
pub(super) struct WorkloadVariations {
    /// Whether the weights of the operations may change.
    may_reweigh: bool,
    /// Whether the clients' timeout and retry interval may change.
    may_retime: bool,
    /// The number of ordinary operations, which precede the administrative ones.
    ordinary: usize,
}

impl WorkloadVariations {
    pub(super) fn new(
        written: &Node,
        metadata: &ProtocolMetadata,
        swarm: Option<&SwarmSettings>,
    ) -> Self {
        let lacks = |key| at(written, &["clients", key]).is_none();
        Self {
            may_reweigh: lacks("mix") && swarm.is_some_and(|swarm| swarm.some_operations),
            may_retime: lacks("timeout") && lacks("retry"),
            ordinary: metadata.usual_operations,
        }
    }

    /// In a third of the runs, changes the weights of the operations, so that a rare one can be the most frequent.
    pub(super) fn reweigh(&self, mix: &mut [u32], draw: &mut KeyedRng) {
        if !self.may_reweigh || draw.below(3) > 0 {
            return;
        }
        for weight in mix.iter_mut().filter(|weight| **weight > 0) {
            *weight = pick(&[1, 4, 16], draw);
        }
    }

    /// Chooses a workload that is unlikely to hide a lost write before the final reads. It has many keys, and favours
    /// the operation `read` and the protocol's first one, which is usually a plain write, over others such as deletions.
    ///
    /// In three quarters of the runs, clients also give up after two retry intervals instead of retrying. A retry would
    /// deliver a write to the replicas that lost it, and a client that waits sends nothing for the replicas to disagree
    /// about.
    pub(super) fn preserve_damage(
        &self,
        read: usize,
        swarm: &mut SwarmSettings,
        clients: &mut ClientSettings,
        draw: &mut KeyedRng,
    ) {
        swarm.some_operations = false;
        swarm.keys.sort_unstable();
        swarm.keys.drain(..swarm.keys.len().saturating_sub(2));
        if !self.may_reweigh || read == 0 {
            return;
        }
        let gives_up = self.may_retime && draw.below(4) < 3;
        for (operation, weight) in clients.mix.iter_mut().enumerate().take(self.ordinary) {
            if operation == 0 || operation == read {
                *weight *= 4;
            } else if gives_up {
                // Many unknown outcomes are only cheap to check if each write has a unique value.
                *weight = 0;
            }
        }
        if gives_up {
            clients.timeout = clients.timeout.min(percent(clients.retry, 200));
            clients.retry = clients.timeout;
        }
    }
}
