//! Confines administrative requests to the first part of a run, so that liveness can be checked after them.

use std::rc::Rc;

use super::drawn::RequestGeneratorArgs;
use super::inputs::RunInputs;
use crate::environment::plan::AdminRequests;
use crate::run::sim::AdminTasks;

impl AdminRequests {
    /// Whether a line of a script was generated as one of the operations, or begins with the name of one. `names` lists
    /// all operations of the protocol.
    #[must_use]
    pub fn includes_line(&self, line: &str, names: &[&str]) -> bool {
        let begins_with = |name: &str| {
            let mut words = line.split_whitespace();
            name.split(' ').all(|word| words.next() == Some(word))
        };
        let named = (0..names.len()).filter(|&kind| begins_with(names[kind]));
        RequestGeneratorArgs::kind_of(line)
            .or_else(|| named.max_by_key(|&kind| names[kind].len()))
            .is_some_and(|kind| self.operations.contains(&kind))
    }
}

/// The part of a run's workload that concerns its [`AdminRequests`].
pub(super) struct AdminWorkload {
    pub(super) requests: AdminRequests,
    pub(super) tasks: Rc<AdminTasks>,
    /// The weights of the operations once the administrative ones have stopped.
    pub(super) later_mix: Vec<u32>,
}

impl AdminWorkload {
    /// Takes the settings out of the plan. Clients that have nothing else to send stop with the administrative requests.
    pub(super) fn take_from(inputs: &mut RunInputs) -> Option<Self> {
        let (requests, clients) = (inputs.plan.admin.take()?, &mut inputs.plan.clients);
        let mut later_mix = clients.mix.clone();
        requests.operations.iter().for_each(|&kind| later_mix[kind] = 0);
        if later_mix.iter().all(|weight| *weight == 0) {
            clients.until = clients.until.min(requests.until);
        }
        let lines = inputs.script.iter().map(|line| requests.scripted.contains(&line.task));
        let tasks = Rc::new(AdminTasks::new(requests.until, lines.collect()));
        Some(Self { requests, tasks, later_mix })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::time::Time;

    #[test]
    fn a_line_is_recognised_by_its_longest_name_or_by_what_drew_it() {
        let admin = AdminRequests::new(vec![1], Time::MAX);
        let operations = ["put", "add", "add all"];
        assert!(admin.includes_line("add B", &operations));
        assert!(admin.includes_line("Join(n1) [drawn 1-0-7-3-5-9f3a]", &operations));
        assert!(!admin.includes_line("add all 7", &operations));
    }
}
