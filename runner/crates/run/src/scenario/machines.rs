//! The runner's view of the machines of one run.

use std::cell::RefMut;
use std::rc::Rc;

use sim_core::internal::engine::Continuation;
use sim_core::{ClientId, Duration, NodeId, Time};
use sim_probe::machine::{FinalCheck, MachineReport, Orders, RunLink};
use sim_probe::programs::{Interruption, Program, Role, RunningMachine};
use sim_probe::stalls::RunStalls;
use sim_probe::test_load::TestLoad;

/// A link to each node that runs programs, in the order of the nodes. It is empty if the nodes run in process.
///
/// The methods return a report or a program exclusively, so drop one before asking for another of the same node.
#[derive(Default)]
pub(crate) struct Machines(Vec<RunLink>);

impl Machines {
    pub(crate) fn of(run: &dyn Continuation) -> Self {
        let supervisions = (0..run.plan().nodes).map_while(|node| run.supervision(NodeId(node)));
        Self(supervisions.map(|it| RunLink::of(&it)).collect())
    }

    /// Changes the orders, which all machines share.
    pub(crate) fn order(&self, change: impl FnOnce(&mut Orders)) {
        if let Some(link) = self.0.first() {
            link.order(change);
        }
    }

    /// Returns what the machines know about declined calls so far.
    pub(crate) fn stalls(&self) -> RunStalls {
        self.0.first().map(|link| link.stalls().clone()).unwrap_or_default()
    }

    /// Returns the load of the test commands, which all machines share.
    pub(crate) fn load(&self) -> Option<RefMut<'_, TestLoad>> {
        self.0.first().map(RunLink::load)
    }

    pub(crate) fn report(&self, node: NodeId) -> Option<RefMut<'_, MachineReport>> {
        Some(self.0.get(node.index())?.report())
    }

    pub(crate) fn reports(&self) -> impl Iterator<Item = (NodeId, RefMut<'_, MachineReport>)> {
        (0..).map(NodeId).zip(self.0.iter().map(RunLink::report))
    }

    /// Call this after each event until the scheduled end.
    pub(crate) fn finish_event(&self, now: Time) {
        self.reports().for_each(|(_, mut report)| report.finish_event(now));
    }

    /// Whether the nodes are Linux machines, and one has booted.
    pub(crate) fn have_booted(&self) -> bool {
        self.reports().any(|(_, report)| report.boot.is_some())
    }

    /// Returns the machine of a node, unless it is down.
    pub(crate) fn running(&self, node: NodeId) -> Option<Rc<dyn RunningMachine>> {
        self.report(node)?.boot.as_ref()?.upgrade()
    }

    /// Iterates over the machines that are up.
    pub(crate) fn all_running(&self) -> impl Iterator<Item = (NodeId, Rc<dyn RunningMachine>)> {
        self.reports().filter_map(|(node, report)| Some((node, report.boot.as_ref()?.upgrade()?)))
    }

    /// Returns the program of a node, if it has one that has taken a step.
    pub(crate) fn program(&self, node: NodeId) -> Option<RefMut<'_, Program>> {
        RefMut::filter_map(self.report(node)?, |report| report.program.as_mut()).ok()
    }

    /// Whether a node has a program that meets the condition.
    pub(crate) fn has_program(&self, node: NodeId, condition: impl Fn(&Program) -> bool) -> bool {
        self.program(node).is_some_and(|program| condition(&program))
    }

    pub(crate) fn programs(&self) -> impl Iterator<Item = (NodeId, RefMut<'_, Program>)> {
        (0..).map(NodeId).take(self.0.len()).filter_map(|node| Some((node, self.program(node)?)))
    }

    /// Returns the interruptions of all machines in order. Those after the scheduled end come last.
    pub(crate) fn interruptions(&self) -> Vec<Interruption> {
        let mut all = Vec::from_iter(self.reports().flat_map(|(_, it)| it.interruptions.clone()));
        all.sort_by_key(|it| it.time.unwrap_or(Time::MAX));
        all
    }

    /// Returns the node that has handled the latest request of a client, if any has arrived.
    pub(crate) fn receiver_of(&self, client: ClientId) -> Option<NodeId> {
        let latest =
            self.reports().filter_map(|(node, it)| Some((*it.latest_requests.get(&client)?, node)));
        latest.max().map(|(_, node)| node)
    }

    /// Is set if the run has test commands or services, which the ending checks last.
    pub(crate) fn final_check(&self) -> Option<FinalCheck> {
        self.reports().find_map(|(_, report)| report.final_check)
    }

    /// Returns how long restart policies can delay a recovery. Each service may only succeed once another has.
    pub(crate) fn restart_delays(&self) -> Duration {
        self.reports().fold(Duration::ZERO, |sum, (_, it)| sum.saturating_add(it.restart_delay))
    }

    /// Returns how long the health checks of these nodes can delay the proof of a recovery. Each may only start after another.
    pub(crate) fn health_intervals(&self, nodes: impl Iterator<Item = NodeId>) -> Duration {
        let intervals = nodes.filter_map(|node| Some(self.report(node)?.health_interval));
        intervals.fold(Duration::ZERO, Duration::saturating_add)
    }

    /// Whether there are servers that only other programs test, all of which had finished before `time`.
    pub(crate) fn were_servers_untested_from(&self, time: Time) -> bool {
        let (servers, tests): (Vec<_>, Vec<_>) =
            self.programs().map(|(_, it)| it).partition(|it| it.role == Role::Server);
        servers.iter().any(|it| !it.works_unasked())
            && tests.iter().any(|it| it.tests_servers())
            && tests.iter().all(|it| it.last_running < time)
    }
}
