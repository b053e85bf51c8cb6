//! Reports threads that wait for each other's locks, which the work of a program's other threads would otherwise hide.

use sim_core::NodeId;

use super::Ending;
use super::completion::machine;
use super::problem::{Stuck, Symptom};

impl Ending<'_> {
    pub(super) fn check_lock_cycles(&mut self) {
        if !self.needs_evidence() {
            return;
        }
        let nodes = (0..self.prober.run.world().nodes).map(NodeId);
        let mut nodes = nodes.filter(|node| !self.rule.ignored.contains(node));
        if let Some((node, stacks)) =
            nodes.find_map(|it| Some((it, machine(it)?.find_lock_cycle()?)))
        {
            let state = format!("has a deadlock: these threads wait for each other{stacks}");
            let symptom = Symptom::NotReady { node, state };
            self.findings.stuck = Some(Stuck { symptom, among: None, is_declared: true });
        }
    }
}
