//! Records when a crash, a kill or an action ends the programs of a machine.

use sim_core::{NodeId, Time};

use crate::machine::MachineReport;

/// The forced end of the programs of one machine, or an error of its disk after which they may give up.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct Interruption {
    /// The node of the machine.
    pub node: NodeId,
    /// The time of the interruption, or `None` if it came after the scheduled end.
    pub time: Option<Time>,
    /// The number of the last step before it; see [`Program::steps`](super::Program::steps).
    pub last_step: u64,
    /// Whether it needs a control run in every seed. Otherwise, it only gets one in the seeds that choose it.
    pub needs_control_run: bool,
}

impl MachineReport {
    /// Records that the current event interrupts the programs of the machine, which is that of `node`.
    pub fn interrupt(&mut self, node: NodeId, needs_control_run: bool) {
        let last_step = self.program.as_ref().map_or(0, |it| it.steps);
        self.interruptions.push(Interruption { node, time: None, last_step, needs_control_run });
    }

    /// Records the time of the latest event, its interruptions and its action. A machine cannot do that, because it only knows its own clock, and
    /// executes no step when it crashes.
    pub fn finish_event(&mut self, now: Time) {
        for interruption in self.interruptions.iter_mut().rev().take_while(|it| it.time.is_none()) {
            interruption.time = Some(now);
        }
        if std::mem::take(&mut self.has_new_action) {
            self.action_times.push(now);
        }
        if let Some(program) = self.program.as_mut().filter(|it| it.state.is_running()) {
            program.last_running = now;
        }
        self.server.finish_event(now, self.boot.as_ref().is_some_and(|it| it.strong_count() > 0));
    }
}
