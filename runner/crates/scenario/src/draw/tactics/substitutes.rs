//! Replaces the operations of some runs with the substitutes that the protocol declares, such as `put` with `append`.

use sim_core::Duration;
use sim_core::chance::KeyedRng;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::plan::{Plan, RequestPacing};
use sim_yaml::Node;

use crate::model::durations::percent;
use crate::model::tree::at;

/// A run that may send more requests than this keeps its operations. Appends make the state grow, so a protocol that
/// often takes snapshots would need quadratic time for them.
const MAX_REQUESTS: u64 = 10_000;

#[derive(Clone, Debug)]
pub(super) struct Substitutes {
    /// The index of each operation that is replaced, and that of its substitute.
    pairs: Vec<(usize, usize)>,
    /// About the shortest time that a request takes.
    round_trip: Duration,
}

impl Substitutes {
    pub(super) fn new(written: &Node, metadata: &ProtocolMetadata) -> Self {
        // Scripted requests are meant to meet the random ones, so both must use the same objects.
        let choices = [&["clients", "mix"][..], &["swarm", "clients", "mix"], &["script"]];
        let applies = choices.iter().all(|path| at(written, path).is_none());
        let index = |name| metadata.operations.iter().position(|it| *it == name);
        let declared = metadata.fault_model.substitutes.iter().filter(|_| applies);
        Self {
            pairs: declared.filter_map(|&(from, to)| index(from).zip(index(to))).collect(),
            round_trip: percent(metadata.fault_model.latency, 10),
        }
    }

    /// Returns the substitute of an operation, if it has one.
    pub(super) fn of(&self, operation: usize) -> Option<usize> {
        self.pairs.iter().find(|(from, _)| *from == operation).map(|(_, to)| *to)
    }

    /// In half of the runs, gives the weight of each operation to its substitute. This preserves the shares of reads,
    /// writes and administrative requests that the seed has drawn.
    pub(super) fn apply(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        if draw.below(2) == 0 || !(1..=MAX_REQUESTS).contains(&self.estimated_requests(plan)) {
            return;
        }
        for &(from, to) in &self.pairs {
            let weight = std::mem::take(&mut plan.clients.mix[from]);
            plan.clients.mix[to] += weight;
        }
    }

    fn estimated_requests(&self, plan: &Plan) -> u64 {
        let interval = match &plan.clients.pace {
            RequestPacing::Open { every } => *every,
            RequestPacing::Closed { think } => think.shortest().saturating_add(self.round_trip),
        };
        let each = plan.clients.until.min(plan.end).as_nanos() / interval.as_nanos().max(1);
        each.saturating_mul(plan.clients.count.into())
    }
}
