//! Implements the traits behind the [early warnings](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState, Exchange, Quorums, Tally, Timers};
use sim_protocol_parts::embed::Host;
use sim_protocol_parts::prelude::*;
use sim_raft::{Raft, Term};

use super::{Bank, Timer};

impl Durable for Bank {
    fn must_survive(&self, state: &mut DurableState) {
        self.guests().for_each(|raft| raft.must_survive(state));
    }
}

impl Quorums for Bank {
    type Round = (Term, u64);

    fn exchange(message: &Self::Message) -> Option<Exchange<Self::Round>> {
        Raft::exchange(Self::unwrap_message(message)?.1)
    }

    fn tally(&self, from: NodeId, reply: &Self::Message) -> Option<Tally<Self::Round>> {
        let (guest, reply) = Self::unwrap_message(reply)?;
        self.guests().nth(guest)?.tally(from, reply)
    }
}

impl Timers for Bank {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        needs(Timer::Resend);
        for (shard, raft) in self.shards().zip(self.guests()) {
            raft.needed_timers(&mut |timer| needs(Timer::Raft(shard, timer)));
        }
    }
}
