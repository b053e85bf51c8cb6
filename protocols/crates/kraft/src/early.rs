//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash, how replies are
//! counted towards a quorum and which timers must be running.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::embed::HostProtocol;
use sim_protocol_parts::prelude::*;
use sim_raft::{Raft, Term};

use super::{KraftNode, Record, Timer};

impl DurableProtocol for KraftNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Controller(controller) => controller.raft.must_survive(state),
            Self::Broker(broker) => {
                state.part("metadata", &broker.partition);
                broker.log.must_survive(state);
            }
        }
    }

    fn may_lose(&self, record: &Record) -> bool {
        matches!((self, record), (Self::Broker(broker), Record::Broker(record)) if broker.log.may_lose(record))
    }
}

impl QuorumProtocol for KraftNode {
    type Round = (Term, u64);

    fn exchange(message: &Self::Message) -> Option<RoundMessageKind<Self::Round>> {
        Raft::exchange(Self::unwrap_message(message)?.1)
    }

    fn tally(&self, from: NodeId, reply: &Self::Message) -> Option<ReplyTally<Self::Round>> {
        let (guest, reply) = Self::unwrap_message(reply)?;
        self.guests().nth(guest)?.tally(from, reply)
    }
}

impl TimerRequirements for KraftNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Controller(controller) => {
                controller.raft.needed_timers(&mut |timer| needs(Timer::Quorum(timer)));
                controller.alive.iter().map(Timer::Silence).for_each(needs);
            }
            Self::Broker(broker) => {
                broker.log.needed_timers(&mut |timer| needs(Timer::Broker(timer)))
            }
        }
    }
}
