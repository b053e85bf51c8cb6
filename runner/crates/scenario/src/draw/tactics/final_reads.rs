//! Ends a run by reading every key through each node in turn.
//!
//! A replica that has diverged goes unnoticed by clients until it answers a read of the damaged key. Before its turn,
//! each node is isolated for a while, so that the leader changes and other replicas get to answer. The reads are
//! ordinary script lines, which can be saved and shrunk like any others.

use std::collections::BTreeMap;

use sim_core::internal::client::ScriptedTask;
use sim_core::internal::engine::{ProtocolMetadata, ValueStore};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::Plan;
use sim_core::subject::ArgumentLimits;
use sim_core::{Duration, MachineId, NodeId, Time};

use super::substitutes::Substitutes;
use crate::draw::{Case, GeneratedRequest, ends};
use crate::model::durations::percent;
use crate::model::swarm::SwarmSettings;

/// With more keys than this, the reads would cost more than the rest of the run.
const MAX_KEYS: u32 = 100;

#[derive(Clone, Debug)]
pub(super) struct FinalReads {
    /// The index of the operation that reads.
    pub(super) operation: usize,
    /// The index of the operation that reads instead in some runs.
    substitute: Option<usize>,
    /// The requests of one turn, for each of these operations and each number of keys that a run can have.
    requests: BTreeMap<(usize, u32), Vec<(TaskId, String)>>,
    latency: Duration,
}

/// One node's part of the final reads.
struct Turn {
    node: u32,
    begins: Time,
    reads_at: Time,
    ends: Time,
}

impl FinalReads {
    /// Returns `None` unless the clients send an operation called `get` or `read`, whose requests can be repeated.
    pub(super) fn new(
        metadata: &ProtocolMetadata,
        swarm: &SwarmSettings,
        base: &Plan,
        substitutes: &Substitutes,
        values: &mut dyn ValueStore,
    ) -> Option<Self> {
        let mut mix = metadata.operations.iter().zip(&base.clients.mix);
        let operation =
            mix.position(|(name, weight)| ["get", "read"].contains(name) && *weight > 0)?;
        let substitute = substitutes.of(operation);
        let nodes = swarm.node_count.iter().copied().min().unwrap_or(base.nodes);
        let mut requests = BTreeMap::new();
        for &keys in swarm.keys.iter().chain([&base.clients.keys]) {
            if keys > MAX_KEYS {
                return None;
            }
            for read in substitute.into_iter().chain([operation]) {
                let lines = values.distinct_requests(read, ArgumentLimits { keys, nodes });
                let parse = |line: String| Some((values.task(&line, &|_| None).ok()?, line));
                let parsed: Option<Vec<_>> = lines.into_iter().map(parse).collect();
                requests.insert((read, keys), parsed.filter(|parsed| !parsed.is_empty())?);
            }
        }
        Some(Self { operation, substitute, requests, latency: metadata.fault_model.latency })
    }

    /// Stops the workload at the end of a run, and extends the run by as many turns as end by `limit`.
    pub(super) fn extend(&self, run: &mut Case, limit: Time, may_isolate: bool) {
        run.plan.clients.until = run.plan.end;
        for Turn { node, begins, reads_at, ends: end } in self.turns(&run.plan, limit) {
            let (alone, rest): (Vec<_>, Vec<_>) =
                (0..run.plan.nodes).map(MachineId).partition(|machine| machine.0 == node);
            if may_isolate && !rest.is_empty() {
                let kind = FaultKind::Partition { groups: vec![ends(&alone), ends(&rest)] };
                run.add(begins, Some(reads_at), kind);
            }
            run.plan.end = end;
        }
    }

    /// Returns the reads of a run that has been [extended](Self::extend).
    pub(super) fn script(&self, plan: &Plan) -> Vec<GeneratedRequest<'_>> {
        let mut script = Vec::new();
        for turn in self.turns(plan, plan.end) {
            let (at, through) = (turn.reads_at, NodeId(turn.node));
            for (task, text) in self.requests_in(plan) {
                script.push((ScriptedTask { at, through, task: *task, expect: None }, &**text));
            }
        }
        script
    }

    fn requests_in(&self, plan: &Plan) -> &[(TaskId, String)] {
        let substitute = self.substitute.filter(|read| plan.clients.mix[*read] > 0);
        &self.requests[&(substitute.unwrap_or(self.operation), plan.clients.keys)]
    }

    fn turns(&self, plan: &Plan, limit: Time) -> Vec<Turn> {
        // The isolation outlasts a typical election timeout. The rest allows for another election, and for a few
        // messages on a healthy network for each read.
        let isolation = percent(self.latency, 600);
        let reads = self.requests_in(plan).len() as u64;
        let reading = percent(self.latency, 300 + 30 * reads);
        let turns = (0..plan.nodes).scan(plan.clients.until, |now, node| {
            let (begins, reads_at) = (*now, now.saturating_add(isolation));
            *now = reads_at.saturating_add(reading);
            (*now <= limit).then_some(Turn { node, begins, reads_at, ends: *now })
        });
        turns.collect()
    }
}
