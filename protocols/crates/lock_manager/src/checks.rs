//! The lock manager's invariants and liveness property. Serializability is checked separately, using the history of
//! client requests and replies.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::queues::ArrivalOrderTracker;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::wire::{FencingToken, LockOwner, Record};
use super::{LockManagerNode, Manager};

/// Returns the state after `step` if the node is the manager.
fn manager<'a>(step: &Step<'a, LockManagerNode>) -> Option<&'a Manager> {
    match step.state {
        Some(LockManagerNode::Manager(manager)) => Some(manager),
        _ => None,
    }
}

/// Returns the lock grants that were written to disk during `step`.
fn granted_locks<'a>(
    step: &Step<'a, LockManagerNode>,
) -> impl Iterator<Item = (Key, LockOwner, FencingToken)> + use<'a> {
    step.records().filter_map(|record| match *record {
        Record::Granted { key, owner, token } => Some((key, owner, token)),
        _ => None,
    })
}

/// `monotonic_fencing_tokens`: every lock grant has a higher fencing token than all earlier grants.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicFencingTokens {
    latest: FencingToken,
}

impl Invariant<LockManagerNode> for MonotonicFencingTokens {
    fn observe(&mut self, step: &Step<'_, LockManagerNode>) -> Result<(), String> {
        for (key, owner, token) in granted_locks(step) {
            if token <= self.latest {
                return Err(format!(
                    "{owner:?} was granted lock {key:?} with fencing token {token:?}, \
                     although token {:?} had already been issued",
                    self.latest
                ));
            }
            self.latest = token;
        }
        Ok(())
    }
}

/// The last observed length of each of the manager's wait queues. Invariants use this to skip steps that change
/// nothing, which are common because every waiting worker periodically repeats its request.
#[derive(Clone, Default, Hash, Debug)]
struct QueueLengths(Vec<(Key, usize)>);

impl QueueLengths {
    /// Returns whether the step changed any lock's holder or wait queue. A change of holder always writes a disk
    /// record. Any other change affects just one waiter, so it shows up in the queue lengths.
    fn have_changed(&mut self, manager: &Manager, step: &Step<'_, LockManagerNode>) -> bool {
        let lengths = || manager.waiting().map(|(key, queue)| (key, queue.len()));
        if lengths().eq(self.0.iter().copied()) {
            return step.records().next().is_some();
        }
        self.0.clear();
        self.0.extend(lengths());
        true
    }
}

/// `first_come_first_served`: each lock is granted in the order in which it was requested.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstComeFirstServed {
    waiting: ArrivalOrderTracker<Key, LockOwner>,
    queues: QueueLengths,
}

impl Invariant<LockManagerNode> for FirstComeFirstServed {
    fn observe(&mut self, step: &Step<'_, LockManagerNode>) -> Result<(), String> {
        let Some(manager) = manager(step) else { return Ok(()) };
        if !self.queues.have_changed(manager, step) {
            return Ok(());
        }
        let in_queues = || {
            let queues = manager.waiting();
            queues.flat_map(|(key, queue)| queue.iter().map(move |owner| (key, *owner)))
        };
        for (key, owner, _) in granted_locks(step) {
            let still = in_queues().filter(|(waiting_for, _)| *waiting_for == key).collect();
            if let Some(other) = self.waiting.passed_over(key, owner, &still) {
                return Err(format!(
                    "{owner:?} was granted lock {key:?} before {other:?}, which had waited longer"
                ));
            }
        }
        self.waiting.update(in_queues());
        Ok(())
    }
}

/// `no_deadlock`: the wait-for graph of the workers has no cycle.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoDeadlock;

impl Invariant<LockManagerNode> for NoDeadlock {
    fn observe(&mut self, step: &Step<'_, LockManagerNode>) -> Result<(), String> {
        let Some(manager) = manager(step) else { return Ok(()) };
        // Only check the holders of locks that have waiters, because every worker in a deadlock cycle must hold such a
        // lock.
        let mut holders = manager.waiting().filter_map(|(key, _)| manager.holder(key));
        match holders.find(|owner| manager.waits_for(*owner).any(|other| other == *owner)) {
            Some(owner) => {
                Err(format!("deadlock: {owner:?} is part of a cycle of waiting workers"))
            }
            None => Ok(()),
        }
    }
}

/// `all_locks_released`: eventually there is a moment when no lock is held.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualLockRelease {
    waiting: BlockedNodeTracker<(Key, LockOwner)>,
}

impl LivenessChecker<LockManagerNode> for EventualLockRelease {
    fn observe(&mut self, step: &Step<'_, LockManagerNode>) {
        if let Some(manager) = manager(step) {
            self.waiting.see(step.time, step.node, manager.first_held());
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.waiting.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.waiting.nobody_since()
    }

    fn waiting_for(&self) -> String {
        let first_held = self.waiting.nodes().next();
        first_held.map_or_else(String::new, |(_, (key, owner))| {
            format!("{owner:?} still holds lock {key:?}")
        })
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.waiting.nodes().next().is_some() { "lock held" } else { "too late" })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Effect;

    use super::super::MANAGER;
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, X, Y, node, owner};
    use super::super::wire::Message;
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    fn passes(
        check: &mut impl Invariant<LockManagerNode>,
        state: &LockManagerNode,
        effects: &[Effect<LockManagerNode>],
    ) -> bool {
        check.observe(&step(MANAGER.0, state, effects)).is_ok()
    }

    fn grants(worker: u32, token: u64) -> [Effect<LockManagerNode>; 1] {
        let record = Record::Granted { key: X, owner: owner(worker), token: FencingToken(token) };
        [Effect::Write { record }]
    }

    #[test]
    fn locks_are_granted_in_the_order_of_the_requests() {
        let mut manager = node(MANAGER, None);
        let acquire = |node: &mut Node, worker| {
            node.deliver_message(
                worker,
                Message::Acquire { id: request(worker), locks: vec![], key: X },
            );
        };
        let mut check = FirstComeFirstServed::default();
        for worker in 2..=4 {
            acquire(&mut manager, worker);
            assert!(passes(&mut check, &manager, &[]));
        }
        assert!(!passes(&mut check.clone(), &manager, &grants(4, 2)), "3 has waited longer");
        manager.deliver_message(2, Message::Release { id: request(2) });
        assert!(passes(&mut check, &manager, &grants(3, 2)));
    }

    #[test]
    fn tokens_must_grow_and_a_deadlock_is_found() {
        let mut manager = node(MANAGER, Some(Flaw::NoDeadlockDetection));
        let mut check = MonotonicFencingTokens::default();
        assert!(passes(&mut check, &manager, &grants(2, 1)));
        assert!(!passes(&mut check, &manager, &grants(3, 1)));
        let mut acquires = |worker, locks, key| {
            manager.deliver_message(worker, Message::Acquire { id: request(worker), locks, key });
            passes(&mut NoDeadlock, &manager, &[])
        };
        assert!(acquires(2, vec![], X) && acquires(3, vec![], Y) && acquires(4, vec![], X));
        assert!(acquires(2, vec![(X, FencingToken(1))], Y));
        assert!(!acquires(3, vec![(Y, FencingToken(2))], X));
    }
}
