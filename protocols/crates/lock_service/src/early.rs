//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash, how replies are
//! counted towards a quorum and which timers must be running.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::embed::HostProtocol;
use sim_protocol_parts::prelude::*;
use sim_raft::{Raft, Term};

use super::{LockServiceNode, Timer};

impl DurableProtocol for LockServiceNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Store(store) => state.part("tokens", &store.written),
            Self::Manager(manager) => manager.raft.must_survive(state),
        }
    }
}

impl QuorumProtocol for LockServiceNode {
    type Round = (Term, u64);

    fn exchange(message: &Self::Message) -> Option<RoundMessageKind<Self::Round>> {
        Raft::exchange(Self::unwrap_message(message)?.1)
    }

    fn tally(&self, from: NodeId, reply: &Self::Message) -> Option<ReplyTally<Self::Round>> {
        let (guest, reply) = Self::unwrap_message(reply)?;
        self.guests().nth(guest)?.tally(from, reply)
    }
}

impl TimerRequirements for LockServiceNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        let Self::Manager(manager) = self else { return };
        manager.raft.needed_timers(&mut |timer| needs(Timer::Raft(timer)));
        if manager.raft.is_leader() {
            manager.raft.machine().owners().for_each(|(id, _)| needs(Timer::Lease(id.client)));
        }
    }
}
