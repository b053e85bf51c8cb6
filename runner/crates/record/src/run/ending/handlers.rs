//! Finds a request whose handler has hung, while the server keeps serving all others.
//!
//! Either the client program is still waiting for such a request, or it has given up and left an open connection on a server.

use std::collections::BTreeSet;

use sim_core::client::ErrorReply;
use sim_core::engine::{Continuation, OperationView};
use sim_core::{NodeId, Time};
use sim_probe::programs::{Programs, home_node};

use super::Ending;
use super::cluster::{ClusterState, Sufficiency};
use super::completion::{machine, with_programs};
use super::prober::Stopped;
use super::survey::{is_required, median_latency};
use super::suspects::had_recent_fault;

/// A request that got no response.
#[derive(Clone, Copy)]
pub(super) struct OpenRequest {
    /// The index of its operation.
    pub(super) index: usize,
    pub(super) node: NodeId,
    pub(super) sent: Time,
}

impl OpenRequest {
    /// `first` is the node to which the client sends its first request. One without a client program redirects it.
    pub(super) fn new(
        index: usize,
        operation: &OperationView<'_>,
        first: NodeId,
        programs: &Programs,
    ) -> Self {
        let node = programs.receivers.get(&operation.id.client).copied().unwrap_or(first);
        Self { index, node, sent: operation.invoked.time }
    }

    fn is_pending(&self, run: &dyn Continuation) -> bool {
        machine(self.node).is_some_and(|it| it.is_pending(run.operation(self.index).id))
    }
}

/// The time of a request that the server seems to ignore, and what has been observed.
pub(super) type Ignored = (Time, String);

pub(super) const fn has_response(operation: &OperationView<'_>) -> bool {
    operation.is_answered() || matches!(operation.error, Some(ErrorReply::Failed(_)))
}

fn has_abandoned_request(node: NodeId) -> bool {
    machine(node).is_some_and(|it| it.has_abandoned_request())
}

/// Counts the current connections as unanswered, because a handler may have hung in the middle of its reply.
///
/// Send further requests after this, because some servers only close a connection when they accept the next one.
pub(super) fn forget_replies(requests: &[OpenRequest], nodes: &[NodeId]) {
    for peer in BTreeSet::from_iter(requests.iter().map(|it| it.node)) {
        nodes.iter().filter_map(|node| machine(*node)).for_each(|it| it.forget_replies_to(peer));
    }
}

impl Ending<'_> {
    /// Examines the generated requests that have timed out without a fault. The run only continues if one is still open.
    pub(super) fn check_handlers(&mut self) -> Result<(), Stopped> {
        let has_servers = self.scenario.scenario.ending.has_real_servers;
        if !has_servers || !self.needs_evidence() || self.findings.doubt.is_some() {
            return Ok(());
        }
        let mut requests = self.unexplained_timeouts();
        let all = Vec::from_iter((0..self.prober.run.world().nodes).map(NodeId));
        forget_replies(&requests, &all);
        let is_open = requests.iter().any(|it| it.is_pending(self.prober.run))
            || !requests.is_empty() && all.into_iter().any(has_abandoned_request);
        if !is_open {
            return Ok(());
        }
        // A handler may be waiting for a node that is down.
        self.prober.end_all_faults(self.rule)?;
        let nodes = self.await_responsible_nodes()?;
        requests.retain(|it| nodes.contains(&it.node));
        self.try_each_kind_on_each_node(&ClusterState::of(self.prober.run, self.rule))?;
        self.findings.doubt = self.await_handlers(&requests, &nodes)?.map(|(sent, text)| {
            format!(
                "the server may have hung on a request: the one at {sent} got no response, although there was no fault, and \
                 {text}; if the server is only slow, raise `run.ending.limit`"
            )
        });
        Ok(())
    }

    /// A request that fails at once has not hung. After a fault, a correct handler may wait for hours on a dead connection.
    fn unexplained_timeouts(&self) -> Vec<OpenRequest> {
        let (run, rule) = (&*self.prober.run, self.rule);
        let median = median_latency(run, rule).unwrap_or_default();
        let is_unexplained = |operation: &OperationView<'_>| {
            let overdue = operation.invoked.time.saturating_add(median.saturating_add(median));
            operation.ended.is_none_or(|it| it.time > overdue)
                && !had_recent_fault(overdue, rule.limit, run)
        };
        let all = (0..run.operation_count()).map(|index| (index, run.operation(index)));
        let found =
            all.filter(|(_, it)| is_required(it, rule) && !has_response(it) && is_unexplained(it));
        with_programs(|programs| {
            let home = |it: &OperationView<'_>| home_node(it.id.client, run.world().nodes);
            found.map(|(index, it)| OpenRequest::new(index, &it, home(&it), programs)).collect()
        })
    }

    /// Lets the nodes start, and returns those that have to finish their requests, whether or not they have become ready.
    pub(super) fn await_responsible_nodes(&mut self) -> Result<Vec<NodeId>, Stopped> {
        self.await_readiness(&ClusterState::of(self.prober.run, self.rule).core)?;
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if cluster.sufficiency == Sufficiency::Insufficient {
            return Ok(Vec::new());
        }
        let mut nodes = cluster.core.clone();
        nodes.retain(|node| !(cluster.has_damaged_disk(*node) || self.rule.ignored.contains(node)));
        Ok(nodes)
    }

    /// Waits until the servers on `nodes` have finished or cancelled the `requests`, and describes one that remains open.
    pub(super) fn await_handlers(
        &mut self,
        requests: &[OpenRequest],
        nodes: &[NodeId],
    ) -> Result<Option<Ignored>, Stopped> {
        let Some(first) = requests.first() else { return Ok(None) };
        let find_pending = |run: &dyn Continuation| requests.iter().find(|it| it.is_pending(run));
        self.prober.wait_until(|run| find_pending(run).is_none())?;
        if let Some(OpenRequest { node, sent, .. }) = find_pending(self.prober.run) {
            return Ok(Some((*sent, self.describe_now(*node, "was still waiting for its result"))));
        }
        // A client program may report its failure before the server learns that the connection is closed.
        self.prober.pause(self.rule.timeout)?;
        let mut suspects = nodes.to_vec();
        self.prober.wait_until(|_| {
            suspects.retain(|node| has_abandoned_request(*node));
            suspects.is_empty()
        })?;
        let state = "had still not closed a connection whose client had given up";
        Ok(suspects.first().map(|node| (first.sent, self.describe_now(*node, state))))
    }

    fn describe_now(&self, node: NodeId, state: &str) -> String {
        format!("at {}, {} {state}", self.prober.run.now(), self.scenario.names().node(node))
    }
}
