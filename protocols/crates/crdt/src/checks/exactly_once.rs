//! Checks that every update is applied exactly once and is never lost.

use sim_core::check::Subscription;
use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::prelude::*;

use crate::{Command, Dot, DotSet, Replica, Reply};

/// `unique_update_ids`: no two updates have the same dot (node and sequence number).
///
/// If two updates have the same dot, two replicas are writing to the same entry of the counter. Merging their states
/// then keeps only the higher count, so updates are lost.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniqueUpdateIds {
    updates: BTreeMap<Dot, RequestId>,
}

impl Invariant<Replica> for UniqueUpdateIds {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        for update in step.records().filter_map(|record| record.update) {
            let (node, id, dot) = (step.node, update.id, update.dot);
            let first = *self.updates.entry(dot).or_insert(id);
            if first != id {
                return Err(format!(
                    "{node} assigned the update ID {dot:?} to {id}, but that ID \
                     already belonged to {first}"
                ));
            }
        }
        Ok(())
    }
}

/// `at_most_once_updates`: a request is applied once, no matter how often its client retries it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtMostOnceUpdates {
    done: BTreeSet<RequestId>,
}

impl Invariant<Replica> for AtMostOnceUpdates {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        for update in step.records().filter_map(|record| record.update) {
            if !self.done.insert(update.id) {
                return Err(format!("{} applied {} a second time", step.node, update.id));
            }
        }
        Ok(())
    }
}

/// `updates_durable`: a restarted replica still has every update that it had before, so no
/// acknowledged update is lost.
///
/// In particular, clients of one replica never see a grow-only counter decrease.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UpdateDurability {
    replicas: SortedMap<NodeId, (u32, DotSet)>,
}

impl Invariant<Replica> for UpdateDurability {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let (incarnation, known) = self.replicas.entry(step.node).or_default();
        if let Some(state) = step.state
            && *incarnation != step.incarnation
        {
            let known_now = &state.state().known;
            if let Some(dot) = known.missing_in(known_now).next() {
                let node = step.node;
                return Err(format!("{node} lost update {dot:?} in a crash"));
            }
            (*incarnation, *known) = (step.incarnation, known_now.clone());
        }
        for record in step.records() {
            known.join(&record.delta.known);
        }
        Ok(())
    }
}

/// `counter_within_bounds`: a counter read returns at most the sum of the increments requested so far, and at least the
/// negated sum of the decrements.
pub(crate) fn counter_bounds_checker() -> Box<dyn HistoryChecker<Command, Reply>> {
    Box::new(CounterBoundsChecker)
}

/// Checks that every counter read lies within the range that the requested updates allow.
struct CounterBoundsChecker;

impl HistoryChecker<Command, Reply> for CounterBoundsChecker {
    fn check(&mut self, history: &History<Command, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        // Collect the reads and sort them by completion time. They must be checked in that order, but the history is
        // ordered by invocation time.
        let operations = history.operations();
        let mut reads: Vec<_> = operations
            .iter()
            .filter_map(|operation| {
                match (operation.request, &operation.outcome, operation.ended) {
                    (Command::Count, Outcome::Ok(Reply::Number(value)), Some(ended)) => {
                        Some((ended, operation.id, *value))
                    }
                    _ => None,
                }
            })
            .collect();
        reads.sort_unstable();
        let mut updates = operations.iter().peekable();
        let (mut least, mut most) = (0, 0);
        for (ended, id, value) in reads {
            while let Some(update) = updates.next_if(|operation| operation.invoked < ended) {
                let amount = update.request.amount();
                least += amount.min(0);
                most += amount.max(0);
            }
            if !(least..=most).contains(&value) {
                return Evidence::wrong_reply(
                    id,
                    format!(
                        "{id} read {value}, but the updates requested by then allow \
                     only values from {least} to {most}"
                    ),
                )
                .into();
            }
        }
        PropertyResult::Held
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{Duration, Time};

    use super::*;
    use crate::Flaw;
    use crate::testing::TestCluster;
    use sim_protocol_parts::testing::request;

    #[test]
    fn update_ids_are_unique() {
        for (flaw, expected) in [
            (None, None),
            (
                Some(Flaw::DuplicateReplicaId),
                Some(
                    "n1 assigned the update ID 1/n0 to c1#2, but that ID already belonged to c1#1",
                ),
            ),
        ] {
            let mut cluster = TestCluster::<UniqueUpdateIds>::new(flaw);
            cluster.submit(0, Command::Increment(4)).expect("the first update is valid");
            assert_eq!(cluster.submit(1, Command::Increment(3)).err().as_deref(), expected);
        }
    }

    #[test]
    fn a_request_that_is_sent_again_is_done_once() {
        for (flaw, expected) in [
            (None, None),
            (Some(Flaw::RetryNotDeduplicated), Some("n0 applied c1#1 a second time")),
        ] {
            let mut cluster = TestCluster::<AtMostOnceUpdates>::new(flaw);
            cluster.submit(0, Command::Increment(4)).expect("the first update is valid");
            assert_eq!(cluster.retry(0, Command::Increment(4)).err().as_deref(), expected);
        }
    }

    #[test]
    fn updates_lost_with_a_disk_are_detected() {
        let mut cluster = TestCluster::<UpdateDurability>::new(None);
        cluster.restart_empty(0).expect("an empty replica has nothing to lose");
        cluster.submit(0, Command::Increment(4)).expect("the first update is valid");
        let expected = "n0 lost update 1/n0 in a crash";
        assert_eq!(cluster.restart_empty(0), Err(expected.into()));
    }

    #[test]
    fn a_counter_reads_no_more_than_was_asked_for() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let check = |read: i64| {
            let mut history = History::default();
            history.invoke(request(1), Command::Increment(5), at(1));
            history.complete(request(1).client, Outcome::Unknown, at(2));
            history.invoke(request(2), Command::Count, at(3));
            history.complete(request(2).client, Outcome::Ok(Reply::Number(read)), at(4));
            history.invoke(request(3), Command::Increment(9), at(5));
            counter_bounds_checker().check(&history, CheckLimits::default())
        };
        assert_eq!([0, 5].map(check), [PropertyResult::Held, PropertyResult::Held]);
        let expected =
            "c1#2 read 6, but the updates requested by then allow only values from 0 to 5";
        assert_eq!(check(6), Evidence::wrong_reply(request(2), expected).into());
        assert_ne!(check(-1), PropertyResult::Held);
    }
}
