//! Finds a request whose handler has hung, while the server keeps serving all others.
//!
//! Either the client program is still waiting for such a request, or it has given up and left an open connection on a server.

use std::collections::BTreeSet;

use sim_core::client::ErrorReply;
use sim_core::internal::engine::{Continuation, OperationView};
use sim_core::{NodeId, Time};
use sim_probe::programs::home_node;

use crate::ending::Ending;
use crate::ending::cluster::{ClusterState, Sufficiency};
use crate::ending::prober::Stopped;
use crate::ending::survey::{is_required, median_latency};
use crate::findings::DoubtKind;
use crate::scenario::machines::Machines;

/// A request that got no response.
#[derive(Clone, Copy)]
pub(crate) struct OpenRequest {
    /// The index of its operation.
    pub(crate) index: usize,
    pub(crate) node: NodeId,
    pub(crate) sent: Time,
}

impl OpenRequest {
    /// `first` is the node to which the client sends its first request. One without a client program redirects it.
    pub(crate) fn new(
        index: usize,
        operation: &OperationView<'_>,
        first: NodeId,
        machines: &Machines,
    ) -> Self {
        let node = machines.receiver_of(operation.id.client).unwrap_or(first);
        Self { index, node, sent: operation.invoked.time }
    }

    fn is_pending(&self, run: &dyn Continuation, machines: &Machines) -> bool {
        machines.running(self.node).is_some_and(|it| it.is_pending(run.operation(self.index).id))
    }
}

pub(crate) const fn has_response(operation: &OperationView<'_>) -> bool {
    operation.is_answered() || matches!(operation.error, Some(ErrorReply::Failed(_)))
}

fn has_abandoned_request(machines: &Machines, node: NodeId) -> bool {
    machines.running(node).is_some_and(|it| it.has_abandoned_request())
}

impl Ending<'_> {
    /// Counts the current connections as unanswered, because a handler may have hung in the middle of its reply.
    ///
    /// Send further requests after this, because some servers only close a connection when they accept the next one.
    pub(crate) fn forget_replies(&self, requests: &[OpenRequest], nodes: &[NodeId]) {
        for peer in BTreeSet::from_iter(requests.iter().map(|it| it.node)) {
            let machines = nodes.iter().filter_map(|node| self.machines.running(*node));
            machines.for_each(|it| it.forget_replies_to(peer));
        }
    }

    /// Examines the requests of the workload, of test commands and of other programs. The run only continues if one is open.
    pub(crate) fn check_handlers(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence()
            || !self.findings.doubts.is_empty()
            || !self.machines.have_booted()
        {
            return Ok(());
        }
        let mut requests = self.timed_out_requests();
        let all = Vec::from_iter((0..self.prober.run.plan().nodes).map(NodeId));
        self.forget_replies(&requests, &all);
        // If the history has every request and none has timed out, an open connection has merely been leaked.
        let has_hidden_requests = !self.scenario.scenario.kind().programs().has_client
            || self.machines.final_check().is_some();
        let may_have_timeout = has_hidden_requests || !requests.is_empty();
        let is_open = requests.iter().any(|it| it.is_pending(self.prober.run, self.machines))
            || may_have_timeout
                && all.into_iter().any(|node| has_abandoned_request(self.machines, node));
        if !is_open {
            return Ok(());
        }
        // A handler may be waiting for a node that is down.
        self.prober.end_all_faults(self.rule)?;
        let nodes = self.await_responsible_nodes()?;
        requests.retain(|it| nodes.contains(&it.node));
        if let Some(text) = self.await_handlers(&requests, &nodes)? {
            let doubt = format!(
                "a server may have hung on one request: {text}; if it is only slow, raise `run.ending.limit`"
            );
            self.findings.doubt(DoubtKind::Hang, doubt);
        }
        self.record_failed_program();
        Ok(())
    }

    /// Returns the generated requests that got no response, and that took longer than the median successful request.
    fn timed_out_requests(&self) -> Vec<OpenRequest> {
        let (run, rule) = (&*self.prober.run, self.rule);
        let median = median_latency(run, rule).unwrap_or_default();
        let is_slow = |it: &OperationView<'_>| {
            it.ended.is_none_or(|ended| ended.time.since(it.invoked.time) > median)
        };
        let all = (0..run.operation_count()).map(|index| (index, run.operation(index)));
        let found = all.filter(|(_, it)| is_required(it, rule) && !has_response(it) && is_slow(it));
        let home = |it: &OperationView<'_>| home_node(it.id.client, run.plan().nodes);
        found.map(|(index, it)| OpenRequest::new(index, &it, home(&it), self.machines)).collect()
    }

    /// Lets the nodes start, and returns those that have to finish their requests.
    pub(crate) fn await_responsible_nodes(&mut self) -> Result<Vec<NodeId>, Stopped> {
        self.recheck_readiness()?;
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if cluster.sufficiency == Sufficiency::Insufficient {
            return Ok(Vec::new());
        }
        let mut nodes = cluster.core.clone();
        nodes.retain(|node| !(cluster.has_damaged_disk(*node) || self.rule.ignored.contains(node)));
        Ok(nodes)
    }

    /// Waits until the servers on `nodes` have finished or cancelled the `requests`, and all others whose clients have
    /// left. Describes one that remains open.
    pub(crate) fn await_handlers(
        &mut self,
        requests: &[OpenRequest],
        nodes: &[NodeId],
    ) -> Result<Option<String>, Stopped> {
        // After a crash of its peer, a correct program can wait for hours on a connection.
        let machines = self.machines;
        nodes
            .iter()
            .filter_map(|node| machines.running(*node))
            .for_each(|it| it.detect_dead_connections());
        // These requests wake up the machines, so that they send their keepalive probes.
        self.recheck_requests()?;
        let find_pending =
            |run: &dyn Continuation| requests.iter().find(|it| it.is_pending(run, machines));
        self.prober.wait_until(|run| find_pending(run).is_none())?;
        if let Some(OpenRequest { node, sent, .. }) = find_pending(self.prober.run) {
            let state = format!("was still waiting for the result of the request at {sent}");
            return Ok(Some(self.describe_now(*node, &state)));
        }
        // A client program may report its failure before the server learns that the connection is closed.
        self.prober.pause(self.rule.timeout)?;
        let mut suspects = nodes.to_vec();
        self.prober.wait_until(|_| {
            suspects.retain(|node| has_abandoned_request(machines, *node));
            suspects.is_empty()
        })?;
        let state = "had still not closed a connection whose client had given up";
        Ok(suspects.first().map(|node| self.describe_now(*node, state)))
    }

    fn describe_now(&self, node: NodeId, state: &str) -> String {
        format!("at {}, {} {state}", self.prober.run.now(), self.scenario.names().node(node))
    }
}
