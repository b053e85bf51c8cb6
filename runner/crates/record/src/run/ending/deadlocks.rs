//! Looks for deadlocked threads, which the work of a program's other threads would otherwise hide.

use sim_core::NodeId;
use sim_probe::programs::{MutexDeadlock, MutexDeadlockKind};

use super::Ending;
use super::completion::with_programs;
use super::problem::{Stuck, Symptom};

impl Ending<'_> {
    pub(super) fn check_mutexes(&mut self) {
        if self.findings.stuck.is_some() || self.findings.loss.is_some() || self.rule.may_be_stuck {
            return;
        }
        let nodes = (0..self.prober.run.world().nodes).map(NodeId);
        for node in nodes.filter(|node| !self.rule.ignored.contains(node)) {
            let machine = with_programs(|programs| programs.machine(node));
            if let Some(deadlock) = machine.and_then(|it| it.find_mutex_deadlock()) {
                self.record_deadlock(node, &deadlock);
            }
        }
    }

    /// Only a cycle is a violation, because a single thread may be using its mutex to sleep.
    fn record_deadlock(
        &mut self,
        node: NodeId,
        MutexDeadlock { kind, stacks, .. }: &MutexDeadlock,
    ) {
        if *kind == MutexDeadlockKind::Cycle {
            let state = format!("has a deadlock: these threads wait for each other{stacks}");
            let symptom = Symptom::NotReady { node, state };
            self.findings.stuck = Some(Stuck { symptom, among: None, is_declared: true });
            self.findings.unfinished = None;
        } else if self.findings.stuck.is_none() && self.findings.unfinished.is_none() {
            let which = match kind {
                MutexDeadlockKind::Relocked => "that it holds itself",
                _ => "whose owner has exited, or held it during a `fork`",
            };
            self.findings.unfinished = Some(format!(
                "a thread on {} waits for a mutex {which}; if that is not a deadlock, use a semaphore instead, or list \
                 the node under `run.ending.ignore`{stacks}",
                self.scenario.names().node(node)
            ));
        }
    }
}
