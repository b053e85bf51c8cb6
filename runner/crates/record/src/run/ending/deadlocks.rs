//! Looks for deadlocked threads, which the work of a program's other threads would otherwise hide.

use sim_core::NodeId;
use sim_probe::programs::{MutexDeadlock, MutexDeadlockKind, RunningMachine};
use sim_text::durations::length;

use super::cluster::{ClusterState, stopped_clock};
use super::completion::{machine, with_programs};
use super::prober::Stopped;
use super::problem::{Stuck, Symptom};
use super::{Ending, EndingRemark};

const ADVICE: &str = "if it waits by design, as in an idle pool, make `config.allowed_lock_waits` match the thread's \
                      name, or your function that takes the lock (an inlined one needs debug information)";

/// Returns the first of `nodes` on whose machine `examine` finds something.
fn find<T>(
    nodes: &[NodeId],
    examine: impl Fn(&dyn RunningMachine) -> Option<T>,
) -> Option<(NodeId, T)> {
    nodes.iter().find_map(|&node| Some((node, examine(&*machine(node)?)?)))
}

/// Prefers a cycle, which is a proof, to a doubt about an earlier node.
fn find_deadlock(nodes: &[NodeId]) -> Option<(NodeId, MutexDeadlock)> {
    let found = nodes.iter().filter_map(|node| find(&[*node], |it| it.find_mutex_deadlock()));
    found.min_by_key(|(_, it)| it.kind != MutexDeadlockKind::Cycle)
}

impl Ending<'_> {
    pub(super) fn check_locks(&mut self) -> Result<(), Stopped> {
        if !self.needs_evidence() {
            return Ok(());
        }
        let mut nodes = Vec::from_iter((0..self.prober.run.world().nodes).map(NodeId));
        nodes.retain(|node| !self.rule.ignored.contains(node));
        let mut deadlock = find_deadlock(&nodes);
        if deadlock.is_none() && self.findings.doubt.is_none() {
            self.await_locks(&nodes)?;
            deadlock = find_deadlock(&nodes);
        }
        if let Some((node, deadlock)) = deadlock {
            self.record_deadlock(node, &deadlock);
        }
        Ok(())
    }

    /// Continues the run until each lock for which a thread is waiting has been released.
    fn await_locks(&mut self, nodes: &[NodeId]) -> Result<(), Stopped> {
        let machines = nodes.iter().filter_map(|node| machine(*node));
        machines.for_each(|machine| machine.watch_lock_waits());
        let has_waits = || find(nodes, |machine| machine.has_lock_waits().then_some(())).is_some();
        if !has_waits() {
            return Ok(());
        }
        with_programs(|programs| programs.are_awaited = true);
        let (began, limit) = (self.prober.run.now(), self.prober.patience());
        self.prober.run_while(limit, |_| has_waits())?;
        if has_waits() {
            // The owner may be waiting for a node that is down, or for the next request.
            self.prober.end_all_faults(self.rule)?;
            self.recheck_readiness()?;
            self.recheck_requests()?;
            self.prober.run_while(limit, |_| has_waits())?;
        }
        self.record_failed_program();
        let waiting = find(nodes, |it| it.has_lock_waits().then(|| it.stacks_of_lock_waits()));
        let is_excused = ClusterState::of(self.prober.run, self.rule).has_lost_node_to_damage();
        match (waiting, stopped_clock(self.prober.run)) {
            (None, _) => {}
            (Some(_), _) if is_excused => self.findings.remark(EndingRemark::DamagedDisks),
            (Some(_), Some(node)) => self.record_stopped_clock(node),
            (Some((node, stacks)), None) => {
                self.findings.doubt = Some(format!(
                    "a thread on {} may have deadlocked: its lock was not released in {} (`run.ending.limit` extends \
                     that); {ADVICE}{stacks}",
                    self.scenario.names().node(node),
                    length(self.prober.run.now().since(began))
                ));
            }
        }
        Ok(())
    }

    /// Only a cycle is a violation, because a thread may be using its lock to sleep.
    fn record_deadlock(
        &mut self,
        node: NodeId,
        MutexDeadlock { kind, stacks, .. }: &MutexDeadlock,
    ) {
        let name = self.scenario.names().node(node);
        self.findings.doubt = match kind {
            MutexDeadlockKind::Cycle => {
                let state = format!("has a deadlock: these threads wait for each other{stacks}");
                let symptom = Symptom::NotReady { node, state };
                self.findings.stuck = Some(Stuck { symptom, among: None, is_declared: true });
                None
            }
            MutexDeadlockKind::Abandoned => Some(format!(
                "a thread on {name} may have deadlocked: it had long been waiting for a lock when its process \
                 ended; join the thread or, {ADVICE}{stacks}"
            )),
            _ => Some(format!("the threads on {name} could not be checked for deadlocks{stacks}")),
        };
    }
}
