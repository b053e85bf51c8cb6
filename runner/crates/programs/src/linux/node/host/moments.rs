//! Supports the engine while it counts the effects of a request, in order to choose the moment of a fault.

use super::{Host, HostOutput};

impl Host {
    /// Sets whether a step ends after the first system call that has an effect.
    pub(in crate::linux::node) const fn divide_steps(&mut self, divides: bool) {
        self.guest.stop_after_each_effect(divides);
    }

    /// Whether a test began a request in the step that had these outputs. Each start of a command is one. A command that runs
    /// only once may send any number, so everything that its machine does counts.
    pub(in crate::linux::node) fn take_begun_request(&mut self, outputs: &[HostOutput]) -> bool {
        let is_work = |output: &HostOutput| match output {
            HostOutput::Send(_, packet) => !packet.bytes().is_empty(),
            output => matches!(output, HostOutput::Write(_)),
        };
        std::mem::take(&mut self.tests.has_started_command)
            || self.tests.has_single_driver() && outputs.iter().any(is_work)
    }
}
