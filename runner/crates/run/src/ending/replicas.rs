//! Compares the nodes of a cluster that works as a whole, to find one that has stopped serving or stays behind.
//!
//! Both are facts for the report. A stale read only becomes a violation through a property that the scenario checks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use sim_core::internal::engine::{Continuation, ProbeRequest};
use sim_core::internal::events::EndingPhase;
use sim_core::{Duration, NodeId, Time};

use super::Ending;
use super::cluster::ClusterState;
use super::prober::{Probe, Route, Stopped};
use super::read_back::{requests_for, value_read};
use super::stored::{StoredData, Unread};
use super::survey::newest_first;
use crate::report::ending::NodeFact;

/// The objects that were written last are read through all nodes, as far as this many reads allow.
const MAX_READS: usize = 128;

/// Each node that stays behind costs the whole limit, so the search stops after this many.
const MAX_LAGGING: usize = 3;

/// Fewer failures than this do not show that a node has stopped serving.
const FAILURES_OF_STOPPED_NODE: usize = 3;

/// The shortest time after a write or a fault from which the checkers of programs take a read as final.
const FINAL_READ_PAUSE: Duration = Duration::from_secs(1);

impl Ending<'_> {
    pub(super) fn compare_nodes(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence() || self.outcome.never_worked || self.survey.kinds.is_empty() {
            return Ok(());
        }
        let may_read = self.rule.reads_each_node && self.trusts_data;
        let mut cluster = ClusterState::of(self.prober.run, self.rule);
        // A restart could lose the data of a system that was never meant to survive one.
        if may_read
            && cluster.has_outage()
            && !cluster.has_crashed_node()
            && self.results.needs_reads()
        {
            self.prober.end_all_faults(self.rule)?;
            cluster = ClusterState::of(self.prober.run, self.rule);
        }
        let (mut readers, mut failing) = (Vec::new(), Vec::new());
        let recent = has_recent_success(self.prober.run, self.survey.recent);
        for node in self.serving(cluster.core.clone()) {
            match recent.get(&node) {
                Some(true) => readers.push(node),
                Some(false) => failing.push(node),
                None => {}
            }
        }
        let stopped = failing
            .into_iter()
            .filter_map(|node| Some((node, last_service(self.prober.run, node, self.rule.end)?)));
        self.outcome.stopped = self.fact(&Vec::from_iter(stopped));
        // The read-back has already covered a node that serves all requests.
        let has_replicas = readers.len() > 1 || self.results.needs_reads();
        if may_read && has_replicas && !cluster.has_outage() && !cluster.is_damaged() {
            self.read_through_each(&readers)?;
        }
        Ok(())
    }

    fn read_through_each(&mut self, nodes: &[NodeId]) -> Result<(), Stopped> {
        let run = &*self.prober.run;
        let mut objects = StoredData::of(run).into_unread(run, self.rule, true);
        objects.sort_by_key(|it| Reverse(it.contents.last_write()));
        let finals = objects.iter().map(|it| ProbeRequest::FinalRead(it.object.clone()));
        let finals: Vec<_> = finals.filter(|read| run.preview(read).is_some()).collect();
        // An object that one node has returned in full has nothing left to compare, but its checker still needs a final read.
        objects.retain(|it| it.contents.last_write().is_some());
        objects.truncate((MAX_READS / nodes.len().max(1)).max(1));
        let reads = requests_for(&mut objects, run, &self.survey.kinds);

        let settled = run.now().saturating_add(self.rule.limit.max(FINAL_READ_PAUSE));
        let lagging = self.await_current_reads(nodes, &objects, &reads)?;
        self.outcome.behind = self.fact(&lagging);
        if finals.is_empty() || lagging.is_empty() && !self.results.needs_reads() {
            return Ok(());
        }
        self.prober.pause(settled.max(self.prober.run.now()).since(self.prober.run.now()))?;
        for node in nodes {
            let probe = |read: &ProbeRequest| {
                Probe::fixed(read.clone()).with_route(Route::PinnedSuccess(*node))
            };
            let probes: Vec<Probe> = finals.iter().map(probe).collect();
            self.prober.send(EndingPhase::ReadBack, &probes, &mut |_, _, _| true)?;
        }
        self.check_again()
    }

    /// Sends the `reads` of the `objects` through each node until they are current. Returns the nodes for which they never
    /// are, each with the time of a write that it lacks.
    fn await_current_reads(
        &mut self,
        nodes: &[NodeId],
        objects: &[Unread],
        reads: &[ProbeRequest],
    ) -> Result<Vec<(NodeId, Time)>, Stopped> {
        let pairs = nodes.iter().flat_map(|node| (0..objects.len()).map(|index| (*node, index)));
        let (mut open, mut lagging) = (Vec::from_iter(pairs), Vec::new());
        for _ in 0..MAX_LAGGING {
            let probe = |&(node, index): &(NodeId, usize)| {
                Probe::fixed(reads[index].clone()).with_route(Route::PinnedSuccess(node))
            };
            let probes: Vec<Probe> = open.iter().map(probe).collect();
            let (mut missing, mut is_plain) = (vec![None; open.len()], true);
            let mut accept = |run: &dyn Continuation, probe: usize, read: usize| {
                let Unread { object, contents, .. } = &objects[open[probe].1];
                let found = value_read(run.data_accesses(read), object);
                is_plain &= found.as_ref().is_some_and(|found| contents.is_plainly(found));
                missing[probe] = found.and_then(|found| contents.clone().missing_after(&found));
                missing[probe].is_none()
            };
            let miss = self.prober.send(EndingPhase::ReadBack, &probes, &mut accept)?.pop();
            self.prober.has_unchecked_replies |= !is_plain;
            let Some(miss) = miss else { break };
            let (node, _) = open[miss.probe];
            // Without a missing write, the node has returned nothing, and so does not serve reads.
            let write = missing[miss.probe].map(|write| self.prober.run.operation(write));
            lagging.extend(write.map(|write| (node, write.invoked.time)));
            open.retain(|(other, _)| *other != node);
        }
        lagging.sort_unstable();
        Ok(lagging)
    }

    fn fact(&self, nodes: &[(NodeId, Time)]) -> Option<NodeFact> {
        let since_ns = nodes.iter().map(|(_, since)| since.as_nanos()).min()?;
        let nodes = nodes.iter().map(|(node, _)| self.scenario.names().node(*node)).collect();
        Some(NodeFact { nodes, since_ns })
    }
}

/// Returns the nodes that have ended a request that was sent from `recent` on, and whether any of theirs succeeded.
fn has_recent_success(run: &dyn Continuation, recent: Time) -> BTreeMap<NodeId, bool> {
    let mut nodes = BTreeMap::new();
    for (_, request) in newest_first(run).take_while(|(_, it)| it.invoked.time >= recent) {
        if let Some(node) = request.node.filter(|_| request.ended.is_some()) {
            *nodes.entry(node).or_default() |= request.is_success();
        }
    }
    nodes
}

/// Returns the time of a node's last success, if it has failed several requests since, while another node went on serving
/// before the scheduled `end`.
fn last_service(run: &dyn Continuation, node: NodeId, end: Time) -> Option<Time> {
    let (mut failures, mut has_other_served, mut is_alone) = (0, false, false);
    for (_, request) in newest_first(run) {
        if request.node != Some(node) {
            has_other_served |= request.is_success() && request.invoked.time < end;
        } else if request.is_success() {
            let has_stopped = is_alone && failures >= FAILURES_OF_STOPPED_NODE;
            return Some(request.ended?.time).filter(|_| has_stopped);
        } else {
            (failures, is_alone) = (failures + 1, has_other_served);
        }
    }
    None
}
