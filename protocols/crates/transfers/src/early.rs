//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart,
//! how replies count towards a quorum, and which timers must be running.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::embed::HostProtocol;
use sim_protocol_parts::prelude::*;
use sim_raft::{Raft, Term};

use super::{BankNode, Timer};

impl DurableProtocol for BankNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        self.guests().for_each(|raft| raft.must_survive(state));
    }
}

impl QuorumProtocol for BankNode {
    type Round = (Term, u64);

    fn exchange(message: &Self::Message) -> Option<RoundMessageKind<Self::Round>> {
        Raft::exchange(Self::unwrap_message(message)?.1)
    }

    fn tally(&self, from: NodeId, reply: &Self::Message) -> Option<ReplyTally<Self::Round>> {
        let (guest, reply) = Self::unwrap_message(reply)?;
        self.guests().nth(guest)?.tally(from, reply)
    }
}

impl TimerRequirements for BankNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        needs(Timer::Resend);
        for (shard, raft) in self.shards().zip(self.guests()) {
            raft.needed_timers(&mut |timer| needs(Timer::Raft(shard, timer)));
        }
    }
}
