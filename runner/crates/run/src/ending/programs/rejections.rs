//! Finds a server that has begun to reject requests which its peers still serve.
//!
//! A rejection alone shows nothing, because a replica rejects writes, and so does a former primary. But if two nodes have served
//! a kind of request at the same time, and no fault can have promoted either, that kind does not depend on a role. Nor does
//! one in `run.ending.served_by`. A swarm measures that in its start-up, which also covers a seed whose own start-up is slower.

use std::collections::BTreeMap;

use sim_core::internal::engine::{Continuation, ProbeRequest};
use sim_core::{NodeId, Time};
use sim_probe::programs::home_node;

use crate::ending::cluster::{ClusterState, first_fault};
use crate::ending::prober::{Probe, Route, Stopped};
use crate::ending::survey::is_required;
use crate::ending::{Ending, EndingRule};
use crate::findings::DoubtKind;
use crate::scenario::RunnableScenario;

/// A node is examined if one of this many of its latest requests of a kind has failed. As many earlier ones are then repeated,
/// because the failures may depend on the key.
const WINDOW: usize = 12;

/// How one node has handled one kind of request.
#[derive(Default)]
struct Service {
    /// Whether `run.ending.served_by` lists this node for this kind.
    is_listed: bool,
    /// The indexes of its first consecutive successes.
    first_successes: Vec<usize>,
    /// Whether it returned an error before them.
    has_early_error: bool,
    /// The number of successes since the latest failure that followed them.
    since_failure: Option<usize>,
}

impl Service {
    fn is_peer_of(&self, other: &Self) -> bool {
        let (own, others) = (&self.first_successes, &other.first_successes);
        self.is_listed && other.is_listed
            || own.first().max(others.first()) < own.last().min(others.last())
    }
}

/// Returns the services of each kind of request.
fn services(
    run: &dyn Continuation,
    rule: &EndingRule,
    scenario: &RunnableScenario,
) -> Vec<BTreeMap<NodeId, Service>> {
    let served_by = rule.served_by.as_ref();
    let listed_nodes = |kind: usize| served_by?.get(scenario.metadata.operations[kind]);
    let (plan, first_fault) = (run.plan(), first_fault(run).unwrap_or(Time::MAX));
    let mut kinds = BTreeMap::<_, BTreeMap<NodeId, Service>>::new();
    for (index, request) in (0..run.operation_count()).map(|it| (it, run.operation(it))) {
        let is_of_workload =
            is_required(&request, rule) && request.id.client.0 < plan.clients.count;
        // A node can break after the load has stopped, and then only the ending sees it fail.
        if let Some(node) = request.node.filter(|_| request.invoked.time >= rule.end)
            && !request.is_success()
        {
            let services = kinds.values_mut().filter_map(|services| services.get_mut(&node));
            services.for_each(|service| service.since_failure = Some(0));
        }
        let Some(ended) = request.ended.filter(|_| is_of_workload) else { continue };
        let node = home_node(request.id.client, plan.nodes);
        let service = kinds.entry(request.kind).or_default().entry(node).or_default();
        service.is_listed =
            request.kind.and_then(listed_nodes).is_some_and(|it| it.contains(&node));
        // In a swarm, a fault can promote a replica before it has rejected any request, so there may be no early error.
        let may_be_promoted = !service.is_listed
            && ended.time >= first_fault
            && (served_by.is_some() || service.has_early_error);
        if request.is_success() && service.is_listed && service.first_successes.is_empty() {
            // Its failures so far belong to the start-up.
            service.since_failure = None;
        }
        match (request.is_success(), &mut service.since_failure) {
            (true, Some(count)) => *count += 1,
            (true, None) if !may_be_promoted => service.first_successes.push(index),
            (false, count) if service.is_listed || !service.first_successes.is_empty() => {
                *count = Some(0);
            }
            (false, _) => service.has_early_error |= request.error.is_some(),
            (true, None) => {}
        }
    }
    kinds.into_values().collect()
}

impl Ending<'_> {
    pub(crate) fn check_rejections(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence() || !self.machines.have_booted() {
            return Ok(());
        }
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if cluster.has_outage() || cluster.is_damaged() {
            return Ok(());
        }
        let serving = self.serving(cluster.core);
        for mut services in services(self.prober.run, self.rule, self.scenario) {
            services.retain(|node, _| serving.contains(node));
            for (node, service) in &services {
                let peers =
                    services.iter().filter(|(peer, it)| *peer != node && it.is_peer_of(service));
                let peers = Vec::from_iter(peers.map(|(peer, _)| *peer));
                // A node that has had no success of its own is given those of a peer.
                let mut successes =
                    [node].into_iter().chain(&peers).map(|it| &services[it].first_successes);
                let has_failed = service.since_failure.is_some_and(|count| count < WINDOW);
                if has_failed
                    && !peers.is_empty()
                    && self.findings.doubts.is_empty()
                    && let Some(earlier) = successes.find(|it| !it.is_empty())
                    && let Some(text) = self.find_rejection(*node, earlier, &peers)?
                {
                    self.findings.doubt(DoubtKind::Failure, text);
                }
            }
        }
        Ok(())
    }

    /// Describes a request that `node` has served before, and that now only one of its `peers` serves. `earlier` are the
    /// operations to repeat.
    fn find_rejection(
        &mut self,
        node: NodeId,
        earlier: &[usize],
        peers: &[NodeId],
    ) -> Result<Option<String>, Stopped> {
        let repeat = |index: usize, node: NodeId| {
            Probe::fixed(ProbeRequest::Repeat(index)).with_route(Route::PinnedSuccess(node))
        };
        let probes = Vec::from_iter(earlier.iter().take(WINDOW).map(|it| repeat(*it, node)));
        let Some(miss) = self.prober.send_all(&probes)?.pop() else { return Ok(None) };
        for &peer in peers {
            let first = self.prober.run.activity().requests.len();
            let is_served = self.prober.send_all(&[repeat(earlier[miss.probe], peer)])?.is_empty();
            // A node without a client only redirects requests, so it was never a peer.
            if is_served
                && self.prober.run.activity().requests[first..].iter().all(|it| it.1 == peer)
            {
                let [name, peer] = [node, peer].map(|it| self.scenario.names().node(it));
                return Ok(Some(format!(
                    "{name} no longer serves a request that it served earlier, and that {peer} still does: {}; raise \
                     `run.ending.limit` if it needs more time, or list it under `run.ending.ignore` if it has retired",
                    self.describe_miss(&miss, Route::AnyNode)
                )));
            }
        }
        Ok(None)
    }
}
