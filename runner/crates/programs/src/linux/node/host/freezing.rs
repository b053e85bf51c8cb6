//! Freezes all programs of a machine during a pause, while its kernel keeps working.
//!
//! The supervisor is frozen with them, so it starts nothing and enforces no deadline until the pause is over.

use sim_core::{NodeId, Time};
use sim_os::net::Packet;

use super::{Host, HostInput};

/// Whether a pause has frozen the programs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FreezeState {
    Running,
    Frozen,
    /// The pause has ended, but the programs have not run since.
    Thawed,
}

impl Host {
    pub(in crate::linux::node) fn freeze(&mut self) {
        self.freeze = FreezeState::Frozen;
    }

    pub(in crate::linux::node) fn is_frozen(&self) -> bool {
        self.freeze == FreezeState::Frozen
    }

    /// Ends a pause. Returns `true` if the programs were frozen, in which case they need a step.
    pub(in crate::linux::node) fn thaw(&mut self) -> bool {
        let was_frozen = self.is_frozen();
        if was_frozen {
            self.freeze = FreezeState::Thawed;
        }
        was_frozen
    }

    /// Returns whether the step that begins is the first one after a pause.
    pub(super) fn take_thaw(&mut self) -> bool {
        let is_first = self.freeze == FreezeState::Thawed;
        if is_first {
            self.freeze = FreezeState::Running;
        }
        is_first
    }

    /// Takes the place of [`Self::step`] while the programs are frozen. Returns the packets to send, and the next deadline.
    pub(in crate::linux::node) fn step_kernel(
        &mut self,
        now: Time,
        wall: Time,
        input: HostInput,
    ) -> (Vec<(NodeId, Packet)>, Option<Time>) {
        self.guest.set_clocks(now, wall.saturating_add(self.plan.date_offset));
        match input {
            HostInput::Packet(from, packet) => self.receive_packet(from, packet),
            HostInput::Timer => {}
            _ => unreachable!("other inputs wait for the end of a pause"),
        }
        self.guest.run_network();
        (self.take_packets(), self.guest.network_deadline())
    }
}
