//! Determines which nodes are up and connected, whether they should be enough, and how to bring back the others.

use sim_core::chance::Probability;
use sim_core::internal::engine::{Continuation, NodeView, Simulator};
use sim_core::internal::fault::{DiskFault, Fault, FaultKind, FaultTargets};
use sim_core::internal::trigger::TriggeredAction;
use sim_core::internal::{EndingStep, ProcessStatus};
use sim_core::subject::Readiness;
use sim_core::{MachineId, NodeId, Time};
use sim_probe::machine::RunLink;
use sim_text::names::NodeNames;

use super::rule::EndingRule;
use crate::findings::{Excuse, ExcuseKind};
use crate::measures::faults::is_ended_by;
use crate::report::ending::{LastingFault, Needs};

/// Whether a group of nodes has to serve requests.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Sufficiency {
    Insufficient,
    /// The group is a majority, but nothing says whether that is enough.
    Undeclared,
    Sufficient,
}

/// The nodes and links at one moment.
pub(crate) struct ClusterState {
    nodes: Vec<NodeView>,
    /// For each node, whether a fault may have destroyed data on its disk.
    damaged: Vec<bool>,
    has_cut_links: bool,
    /// The best group of working nodes that can all reach each other.
    pub(crate) core: Vec<NodeId>,
    pub(crate) sufficiency: Sufficiency,
    /// Whether the core is only enough because the run has had no other fault than the loss of one node.
    pub(crate) has_sole_loss: bool,
}

impl ClusterState {
    pub(crate) fn of(run: &dyn Continuation, rule: &EndingRule) -> Self {
        let ids = (0..run.plan().nodes).map(NodeId);
        let nodes = Vec::from_iter(ids.clone().map(|node| run.node(node)));
        let mut state = Self {
            damaged: damaged_disks(run),
            nodes,
            has_cut_links: active_faults(run).any(|(_, fault)| cuts_links(&fault.kind)),
            core: Vec::new(),
            sufficiency: Sufficiency::Insufficient,
            has_sole_loss: false,
        };
        let working: Vec<NodeId> =
            ids.filter(|node| is_working(&state.nodes[node.index()])).collect();
        let network = &run.plan().network;
        let may_be_split =
            !network.overrides.is_empty() || network.link.loss == Probability::ALWAYS;
        let groups = match state.has_cut_links || may_be_split {
            true => connected_groups(&working, |from, to| run.delivers(from, to)),
            false => vec![working],
        };
        let rated = groups.into_iter().map(|group| (state.sufficiency_of(&group, rule), group));
        if let Some(best) = rated.max_by_key(|(sufficiency, group)| (*sufficiency, group.len())) {
            (state.sufficiency, state.core) = best;
        }
        if state.sufficiency != Sufficiency::Sufficient && state.is_sole_loss(run, rule) {
            (state.sufficiency, state.has_sole_loss) = (Sufficiency::Sufficient, true);
        }
        state
    }

    /// Whether the only fault of the run has taken away one node, whose loss the system is declared to survive.
    fn is_sole_loss(&self, run: &dyn Continuation, rule: &EndingRule) -> bool {
        let Some((declared, lost)) = rule.sole_loss.as_ref().zip(self.missing().next()) else {
            return false;
        };
        let is_lost =
            matches!(self.nodes[lost.index()].status, ProcessStatus::Down | ProcessStatus::Paused)
                || self.core.iter().all(|node| !run.delivers(*node, lost))
                || self.core.iter().all(|node| !run.delivers(lost, *node));
        is_lost
            && self.core.len() + 1 == self.nodes.len()
            && declared.nodes.contains(&lost)
            && only_fault(run).is_some_and(|fault| fault.at >= declared.from)
    }

    /// Describes the outage, for the remark that it has excused a problem.
    pub(super) fn lasting_fault(
        &self,
        run: &dyn Continuation,
        rule: &EndingRule,
        names: &NodeNames,
    ) -> LastingFault {
        let missing = Vec::from_iter(self.missing());
        let active = active_faults(run).map(|(_, fault)| fault);
        let fault = active.filter(|fault| !is_degradation(&fault.kind)).max_by_key(|fault| {
            let is_target = |node: &NodeId| fault.kind.machines().contains(&MachineId(node.0));
            (missing.first().is_some_and(is_target), cuts_links(&fault.kind), fault.at)
        });
        let needed = match &rule.needs {
            Needs::Nodes { named, .. } => named.iter().map(|node| names.node(*node)).collect(),
            Needs::Undeclared => Vec::new(),
        };
        LastingFault {
            fault: fault.map(|fault| (fault.kind.category(), fault.at)),
            missing: missing.iter().map(|node| names.node(*node)).collect(),
            survives_sole_loss: (rule.sole_loss.as_ref())
                .is_some_and(|it| matches!(missing[..], [node] if it.nodes.contains(&node))),
            needs: rule.needs.clone(),
            needed,
            cluster_size: self.nodes.len(),
        }
    }

    fn sufficiency_of(&self, group: &[NodeId], rule: &EndingRule) -> Sufficiency {
        let intact = || group.iter().filter(|node| !self.has_damaged_disk(**node));
        let started = self.nodes.iter().filter(|node| node.status != ProcessStatus::Absent).count();
        if intact().count() == self.nodes.len() {
            return Sufficiency::Sufficient;
        }
        let is_member =
            |node: &&NodeId| self.nodes[node.index()].readiness != Some(Readiness::Removed);
        let members: Vec<NodeId> = intact().filter(is_member).copied().collect();
        match &rule.needs {
            _ if members.len() < rule.quorum.max(1) => Sufficiency::Insufficient,
            Needs::Nodes { count, named, .. }
                if members.len() >= *count && named.iter().all(|node| members.contains(node)) =>
            {
                Sufficiency::Sufficient
            }
            Needs::Undeclared if members.len() > started / 2 && !self.is_damaged() => {
                Sufficiency::Undeclared
            }
            _ => Sufficiency::Insufficient,
        }
    }

    /// Whether a node is not working, or a link is cut.
    pub(crate) fn has_outage(&self) -> bool {
        self.has_cut_links || self.core.len() < self.nodes.len()
    }

    /// Returns the working nodes that a fault separates from the core.
    pub(crate) fn cut_off(&self) -> Vec<NodeId> {
        let working = (0..)
            .map(NodeId)
            .zip(&self.nodes)
            .filter(|(_, view)| self.has_cut_links && is_working(view));
        working
            .map(|(node, _)| node)
            .filter(|node| self.core.binary_search(node).is_err())
            .collect()
    }

    /// Returns the circumstances that may excuse a problem now. Damage comes before an outage, which it may have caused.
    pub(crate) fn excuses(&self) -> Vec<Excuse> {
        let damaged = || (0..).map(NodeId).zip(&self.damaged).filter(|it| *it.1).map(|it| it.0);
        let halted = damaged().find(|node| self.core.binary_search(node).is_err());
        let are_too_few = self.sufficiency == Sufficiency::Insufficient;
        let excuses = [
            damaged().next().map(|node| ExcuseKind::DamagedDisk.of(node)),
            halted.map(|node| ExcuseKind::HaltedOnDamage.of(node)),
            damaged().next().filter(|_| are_too_few).map(|node| ExcuseKind::TooFewIntact.of(node)),
            self.has_outage().then(|| ExcuseKind::Outage.of_cluster()),
            are_too_few.then(|| ExcuseKind::TooFewUp.of_cluster()),
        ];
        excuses.into_iter().flatten().collect()
    }

    fn missing(&self) -> impl Iterator<Item = NodeId> {
        let nodes = (0..).map(NodeId).take(self.nodes.len());
        nodes.filter(|node| self.core.binary_search(node).is_err())
    }

    pub(crate) fn has_damaged_disk(&self, node: NodeId) -> bool {
        self.damaged[node.index()]
    }

    pub(crate) fn is_damaged(&self) -> bool {
        self.damaged.contains(&true)
    }

    /// Whether the process of some node is down.
    pub(crate) fn has_crashed_node(&self) -> bool {
        self.nodes.iter().any(|node| node.status == ProcessStatus::Down)
    }

    /// Whether a node is down in a run that has not restarted any.
    pub(crate) fn needs_first_restart(&self) -> bool {
        self.nodes.iter().all(|node| node.restarts == 0) && self.has_crashed_node()
    }

    /// Returns the steps that end the crashes, pauses and outages.
    pub(crate) fn repairs(&self, run: &dyn Continuation, rule: &EndingRule) -> Vec<EndingStep> {
        let with_status = |status: ProcessStatus| {
            let machines = (0..run.plan().nodes).map(MachineId);
            let found: Vec<_> = machines.filter(|machine| run.status(*machine) == status).collect();
            Some(found).filter(|found| !found.is_empty())
        };
        let restarts = with_status(ProcessStatus::Down).filter(|_| rule.tolerates_restarts);
        let injected = [
            self.has_cut_links.then_some(FaultKind::Heal),
            with_status(ProcessStatus::Paused).map(|machines| FaultKind::Resume { machines }),
            restarts.map(|machines| FaultKind::Restart { machines }),
        ];
        let disks = active_faults(run).filter(
            |(_, fault)| matches!(fault.kind, FaultKind::Disk { disk_fault, .. } if disk_fault.may_refuse()),
        );
        let ended = disks.map(|(index, _)| EndingStep::EndFault(index));
        ended.chain(injected.into_iter().flatten().map(EndingStep::Inject)).collect()
    }
}

/// Returns a node whose clock is stopped. No repair ends that fault.
pub(crate) fn stopped_clock(run: &dyn Continuation) -> Option<NodeId> {
    (0..run.plan().nodes).map(NodeId).find(|node| run.node(*node).is_clock_stopped)
}

/// Returns the time of the first fault that has happened. The late start of a node is not one.
pub(crate) fn first_fault(run: &dyn Simulator) -> Option<Time> {
    let faults = run.plan().faults.iter().filter(|it| !matches!(it.kind, FaultKind::Start { .. }));
    faults.map(|fault| fault.at).min().filter(|time| *time <= run.now())
}

/// Returns the fault of a run that has had exactly one. A lost message counts as a fault too.
fn only_fault(run: &dyn Continuation) -> Option<&Fault> {
    let (plan, counters) = (run.plan(), run.counters());
    let mut faults = plan.faults.iter().filter(|fault| fault.at <= run.now());
    let has_unlisted = counters.lost + counters.cut_steps > 0
        || plan.triggers.iter().any(|trigger| matches!(trigger.action, TriggeredAction::Tamper(_)));
    faults.next().filter(|_| !has_unlisted && faults.next().is_none())
}

fn is_working(node: &NodeView) -> bool {
    node.status == ProcessStatus::Up
        && !(node.is_byzantine || node.is_disk_failing || node.is_clock_stopped)
        && node.readiness != Some(Readiness::Halted)
}

fn damaged_disks(run: &dyn Continuation) -> Vec<bool> {
    let by_action =
        |node| run.supervision(node).is_some_and(|it| RunLink::of(&it).report().is_damaged);
    let mut damaged = Vec::from_iter((0..run.plan().nodes).map(NodeId).map(by_action));
    damaged.resize(run.plan().machines() as usize, false);
    for fault in run.plan().faults.iter().filter(|fault| fault.at <= run.now()) {
        if let FaultKind::Disk {
            machines,
            disk_fault: DiskFault::Rots { .. } | DiskFault::Forgets,
        } = &fault.kind
        {
            machines.iter().for_each(|machine| damaged[machine.index()] = true);
        }
    }
    damaged
}

/// Returns the faults that have begun and that nothing has ended, with their indexes.
pub(crate) fn active_faults(run: &dyn Simulator) -> impl Iterator<Item = (u32, &Fault)> {
    let (faults, now) = (&run.plan().faults, run.now());
    (0..).zip(faults).filter(move |&(index, fault): &(u32, &Fault)| {
        let ends_it = |(other, later): (u32, &Fault)| {
            (later.at, other) > (fault.at, index)
                && later.at <= now
                && is_ended_by(&fault.kind, &later.kind)
        };
        fault.at <= now
            && fault.until.is_none_or(|until| until > now)
            && fault.kind.has_an_end()
            && !(0..).zip(faults).any(ends_it)
    })
}

/// Whether a fault only makes the system slower, or loses some of its messages.
pub(crate) fn is_degradation(kind: &FaultKind) -> bool {
    match kind {
        FaultKind::Link { link, .. } => link.loss != Probability::ALWAYS,
        FaultKind::Disk { disk_fault: DiskFault::Slow { .. }, .. }
        | FaultKind::DiskStalls { .. }
        | FaultKind::Buggify { .. } => true,
        _ => false,
    }
}

fn cuts_links(kind: &FaultKind) -> bool {
    matches!(kind.targets(), FaultTargets::Sides(_) | FaultTargets::Link { .. })
        && !is_degradation(kind)
}

/// Covers `nodes` with groups in which every node can reach every other. Finding the largest such group is NP-hard, so
/// each is grown greedily. This is exact for partitions. Otherwise it may miss a group, which never blames a system.
fn connected_groups(
    nodes: &[NodeId],
    delivers: impl Fn(NodeId, NodeId) -> bool,
) -> Vec<Vec<NodeId>> {
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    for &first in nodes {
        if groups.iter().any(|group| group.binary_search(&first).is_ok()) {
            continue;
        }
        let mut group = vec![first];
        for &node in nodes.iter().filter(|node| **node != first) {
            if group.iter().all(|&member| delivers(member, node) && delivers(node, member)) {
                group.push(node);
            }
        }
        group.sort_unstable();
        groups.push(group);
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(cut: &[(u32, u32)]) -> Vec<Vec<u32>> {
        let nodes = [0, 1, 2].map(NodeId);
        let found = connected_groups(&nodes, |from, to| !cut.contains(&(from.0, to.0)));
        found.iter().map(|group| group.iter().map(|node| node.0).collect()).collect()
    }

    #[test]
    fn a_link_that_is_cut_in_one_direction_separates_its_ends() {
        assert_eq!(groups(&[]), [[0, 1, 2]]);
        assert_eq!(groups(&[(0, 1), (0, 2)]), [vec![0], vec![1, 2]]);
        assert_eq!(groups(&[(2, 0)]), [[0, 1], [1, 2]]);
    }
}
