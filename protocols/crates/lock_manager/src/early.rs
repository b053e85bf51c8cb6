//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash and which timers
//! must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::{LockManagerNode, Record, Timer};

impl DurableProtocol for LockManagerNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Manager(manager) => {
                state.part("token counter", &manager.token);
                state.part("locks", &manager.holders);
            }
            Self::Store(store) => {
                state.part("fences", &store.fences);
                state.part("lists", &store.lists);
                state.part("client sessions", &store.done);
            }
            Self::Worker(_) => {}
        }
    }

    /// Allows the record of a lock release to be lost in a crash. The lock then appears to be held after recovery, but
    /// it is released again when its lease expires.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Freed(_))
    }
}

impl TimerRequirements for LockManagerNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Manager(manager) => {
                manager.holders.values().for_each(|(owner, _)| needs(Timer::Lease(*owner)));
            }
            Self::Worker(worker) => {
                worker.transactions.keys().for_each(|id| needs(Timer::Retry(*id)))
            }
            Self::Store(_) => {}
        }
    }
}
