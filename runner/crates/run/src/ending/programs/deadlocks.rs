//! Reports threads that wait for each other's locks, which the work of a program's other threads would otherwise hide.

use crate::ending::Ending;
use crate::findings::symptom::{Stuck, Symptom};

impl Ending<'_> {
    pub(crate) fn check_lock_cycles(&mut self) {
        if !self.needs_evidence() {
            return;
        }
        let mut machines =
            self.machines.all_running().filter(|(node, _)| !self.rule.ignored.contains(node));
        if let Some((node, stacks)) =
            machines.find_map(|(node, it)| Some((node, it.find_lock_cycle()?)))
        {
            let state = format!("has a deadlock: these threads wait for each other{stacks}");
            let symptom = Symptom::NotReady { node, state };
            self.findings.stuck = Some(Stuck { symptom, among: None, is_declared: true });
        }
    }
}
