//! Checks, for each data type, that a replica's value is consistent with the updates that the replica has received.

use sim_core::check::Subscription;
use sim_protocol_parts::prelude::*;

use super::received::{UpdateTracker, client_updates};
use crate::{Command, Dot, Register, Replica};

/// `counter_matches_updates`: a counter equals the sum of the updates that its replica has received.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CounterCorrectness {
    received: UpdateTracker,
    sums: SortedMap<NodeId, i64>,
}

impl Invariant<Replica> for CounterCorrectness {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let received = self.received.learn(step);
        let sum = self.sums.entry(step.node).or_default();
        if received.is_restart {
            *sum = 0;
        }
        for (update, _) in received.updates {
            *sum += update.command.amount();
        }
        let (node, sum) = (step.node, *sum);
        match step.state.map(|state| state.state().counter.value()) {
            Some(value) if value != sum => Err(format!(
                "{node} has a count of {value}, but the updates that it has received sum to {sum}"
            )),
            _ => Ok(()),
        }
    }
}

/// `add_wins`: an element stays in the set until every addition of it has been observed by a removal (add wins).
///
/// Conversely, an element must be absent once all of its additions have been removed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AddWinsSemantics {
    received: UpdateTracker,
    /// Maps the ID of each removal to the IDs of the additions that it cancels. These are the additions that its
    /// replica had received at the time.
    seen: BTreeMap<Dot, Vec<Dot>>,
    replicas: SortedMap<NodeId, ReceivedAdditions>,
}

/// The additions that a replica has received, grouped by whether a removal has cancelled them.
#[derive(Clone, Default, Hash, Debug)]
struct ReceivedAdditions {
    live: SortedSet<(Key, Dot)>,
    removed: BTreeSet<Dot>,
}

impl ReceivedAdditions {
    fn of(&self, element: Key) -> impl Iterator<Item = Dot> + '_ {
        let first = Dot { by: NodeId(0), number: 0 };
        let all = self.live.range((element, first)..);
        all.take_while(move |(key, _)| *key == element).map(|(_, dot)| *dot)
    }
}

impl Invariant<Replica> for AddWinsSemantics {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let additions = self.replicas.entry(step.node).or_default();
        for (update, _) in client_updates(step) {
            if let Command::Remove(element) = update.command {
                self.seen.insert(update.dot, additions.of(element).collect());
            }
        }
        let received = self.received.learn(step);
        if received.is_restart {
            *additions = ReceivedAdditions::default();
        }
        let mut touched = SortedSet::new();
        for (update, _) in received.updates {
            match update.command {
                Command::Add(element) => {
                    touched.insert(element);
                    if !additions.removed.contains(&update.dot) {
                        additions.live.insert((element, update.dot));
                    }
                }
                Command::Remove(element) => {
                    touched.insert(element);
                    for &addition in self.seen.get(&update.dot).into_iter().flatten() {
                        additions.removed.insert(addition);
                        additions.live.remove(&(element, addition));
                    }
                }
                _ => {}
            }
        }
        let Some(state) = step.state else { return Ok(()) };
        // Also check every element in the deltas that this step wrote, because a removed element can reappear even in a
        // step that delivers no new update.
        let records = step.records().flat_map(|record| record.delta.set.iter());
        records.chain(touched).try_for_each(|element| {
            let addition = additions.of(element).next();
            let (node, is_member) = (step.node, state.state().set.contains(element));
            match addition {
                Some(dot) if !is_member => {
                    return Err(format!(
                        "{element:?} is missing from the set on {node}, although no \
                         removal received there cancels its addition ({dot:?})"
                    ));
                }
                None if is_member => {
                    return Err(format!(
                        "{element:?} is still in the set on {node}, although {node} has \
                         received its removal"
                    ));
                }
                _ => {}
            }
            Ok(())
        })
    }
}

/// `last_write_wins`: the register holds the latest write that its replica has received.
///
/// The latest write is the one with the highest timestamp.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LastWriteWins {
    received: UpdateTracker,
    last: SortedMap<NodeId, Register>,
}

impl Invariant<Replica> for LastWriteWins {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let received = self.received.learn(step);
        let last = self.last.entry(step.node).or_default();
        if received.is_restart {
            *last = Register::default();
        }
        for (_, register) in received.updates {
            last.0 = last.0.max(register.0);
        }
        match step.state.map(|state| state.state().register) {
            Some(actual) if actual != *last => Err(format!(
                "the register on {} holds {actual:?}, although that node has \
                 received the later write {last:?}",
                step.node
            )),
            _ => Ok(()),
        }
    }
}

/// `writes_take_effect`: a write replaces the value that its replica held.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LocalWriteVisibility;

impl Invariant<Replica> for LocalWriteVisibility {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        for (update, record) in client_updates(step) {
            let (wrote, actual) = (record.delta.register, state.state().register);
            if wrote.0.is_some() && wrote != actual {
                let (node, id) = (step.node, update.id);
                return Err(format!(
                    "{id} wrote {wrote:?} to the register on {node}, but the register \
                     kept the old value {actual:?}"
                ));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Flaw;
    use crate::testing::{TestCluster, X};

    #[test]
    fn a_decrement_lost_in_a_merge_is_detected() {
        for (flaw, expected) in [
            (None, None),
            (
                Some(Flaw::NonMonotonicDecrement),
                Some("n1 has a count of 5, but the updates that it has received sum to 3"),
            ),
            (
                Some(Flaw::MergeLosesDecrements),
                Some("n1 has a count of 5, but the updates that it has received sum to 3"),
            ),
        ] {
            let mut cluster = TestCluster::<CounterCorrectness>::new(flaw);
            cluster.submit(0, Command::Increment(5)).expect("the first update is valid");
            cluster.sync(0, 1).expect("replicating the increment is valid");
            cluster.submit(0, Command::Decrement(2)).expect("the local count is correct");
            assert_eq!(cluster.sync(0, 1).err().as_deref(), expected, "{flaw:?}");
        }
    }

    #[test]
    fn a_duplicated_state_is_counted_once() {
        for (flaw, holds) in [(None, true), (Some(Flaw::MergeNotIdempotent), false)] {
            let mut cluster = TestCluster::<CounterCorrectness>::new(flaw);
            cluster.submit(0, Command::Increment(5)).expect("the first update is valid");
            cluster.sync(0, 1).expect("the first delivery is valid");
            assert_eq!(cluster.sync(0, 1).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn an_addition_outlasts_a_removal_that_had_not_seen_it() {
        for (flaw, holds) in [(None, true), (Some(Flaw::IgnoresRepeatedAdd), false)] {
            let mut cluster = TestCluster::<AddWinsSemantics>::new(flaw);
            cluster.submit(0, Command::Add(X)).expect("adding the element is valid");
            cluster.sync(0, 1).expect("replicating the addition is valid");
            cluster.submit(0, Command::Remove(X)).expect("removing the element is valid");
            cluster.submit(1, Command::Add(X)).expect("adding the element again is valid");
            assert_eq!(cluster.sync(0, 1).is_ok(), holds, "{flaw:?}");
            assert_eq!(cluster.sync(1, 0).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn a_removed_element_does_not_reappear() {
        for (flaw, expected) in [
            (None, None),
            (
                Some(Flaw::ResurrectsRemovedElements),
                Some("x is still in the set on n0, although n0 has received its removal"),
            ),
        ] {
            let mut cluster = TestCluster::<AddWinsSemantics>::new(flaw);
            cluster.submit(0, Command::Add(X)).expect("adding the element is valid");
            cluster.sync(0, 1).expect("replicating the addition is valid");
            cluster.submit(0, Command::Remove(X)).expect("removing the element is valid");
            assert_eq!(cluster.sync(1, 0).err().as_deref(), expected);
        }
    }

    #[test]
    fn the_later_write_is_kept_and_the_node_decides_a_tie() {
        for (flaw, holds) in [(None, true), (Some(Flaw::TiesBrokenByArrival), false)] {
            let mut cluster = TestCluster::<LastWriteWins>::new(flaw);
            cluster.submit(0, Command::Write(7)).expect("the first write is valid");
            cluster.submit(1, Command::Write(8)).expect("a concurrent write is valid");
            cluster.sync(0, 1).expect("n1 wins the tie");
            assert_eq!(cluster.sync(1, 0).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn a_write_replaces_the_local_value() {
        for (flaw, expected) in [
            (None, None),
            (
                Some(Flaw::TrustsWallClocks),
                Some(
                    "c1#2 wrote 8 @0/n0 to the register on n0, but the register kept \
                     the old value 7 @0/n1",
                ),
            ),
        ] {
            let mut cluster = TestCluster::<LocalWriteVisibility>::new(flaw);
            cluster.submit(1, Command::Write(7)).expect("the first write is valid");
            cluster.sync(1, 0).expect("replicating the write is valid");
            assert_eq!(cluster.submit(0, Command::Write(8)).err().as_deref(), expected);
        }
    }
}
