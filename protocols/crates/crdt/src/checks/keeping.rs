//! Whether each update counts, once, and for good.

use sim_core::history::Outcome;
use sim_protocol_parts::prelude::*;

use crate::{Command, Dot, Dots, Replica, Reply};

/// `one_update_per_dot`: no two updates have the same dot (node and sequence number).
///
/// Two replicas that count under one name lose the lower number.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneUpdatePerDot {
    updates: BTreeMap<Dot, RequestId>,
}

impl Invariant<Replica> for OneUpdatePerDot {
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

/// `counted_once`: a request is applied once, no matter how often its client retries it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CountedOnce {
    done: BTreeSet<RequestId>,
}

impl Invariant<Replica> for CountedOnce {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        for update in step.records().filter_map(|record| record.update) {
            if !self.done.insert(update.id) {
                return Err(format!("{} applied {} a second time", step.node, update.id));
            }
        }
        Ok(())
    }
}

/// `nothing_is_forgotten`: a restarted replica still has every update that it had before, so no
/// acknowledged update is lost.
///
/// So a counter that only grows does not fall for the clients that read it here.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NothingIsForgotten {
    replicas: BTreeMap<NodeId, (u32, Dots)>,
}

impl Invariant<Replica> for NothingIsForgotten {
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
        for dot in step.records().flat_map(|record| record.delta.known.iter()) {
            known.insert(dot);
        }
        Ok(())
    }
}

/// `within_what_was_asked`: the counter that a client reads is at most the sum of the increments that were asked for until
/// then, and at least that of the decrements, below zero.
pub(crate) fn within_what_was_asked() -> Box<dyn Judge<Command, Reply>> {
    Box::new(WithinWhatWasAsked)
}

struct WithinWhatWasAsked;

impl Judge<Command, Reply> for WithinWhatWasAsked {
    fn judge(&mut self, history: &History<Command, Reply>) -> Judgement {
        // Operations are in the order in which they were asked for; reads are judged in the order of their replies.
        let operations = history.operations();
        let mut reads: Vec<_> = operations
            .iter()
            .filter_map(|it| match (it.asked, &it.outcome, it.ended) {
                (Command::Count, Outcome::Ok(Reply::Number(value)), Some(ended)) => {
                    Some((ended, it.id, *value))
                }
                _ => None,
            })
            .collect();
        reads.sort_unstable();
        let mut updates = operations.iter().peekable();
        let (mut least, mut most) = (0, 0);
        for (ended, id, value) in reads {
            while let Some(asked) = updates.next_if(|it| it.invoked < ended) {
                let amount = asked.asked.amount();
                least += amount.min(0);
                most += amount.max(0);
            }
            if !(least..=most).contains(&value) {
                return Judgement::Violated(format!(
                    "{id} read {value}, but the updates requested by then allow \
                     only values from {least} to {most}"
                ));
            }
        }
        Judgement::Holds
    }
}

#[cfg(test)]
mod tests {
    use sim_core::time::{Duration, Time};

    use super::*;
    use crate::Flaw;
    use crate::testing::Watched;
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_name_is_given_once_and_by_one_replica() {
        for (flaw, says) in [
            (None, None),
            (
                Some(Flaw::SharesAnIdentity),
                Some(
                    "n1 assigned the update ID 1/n0 to c1#2, but that ID already belonged to c1#1",
                ),
            ),
        ] {
            let mut watched = Watched::<OneUpdatePerDot>::new(flaw);
            watched.ask(0, Command::Increment(4)).expect("one update");
            assert_eq!(watched.ask(1, Command::Increment(3)).err().as_deref(), says);
        }
    }

    #[test]
    fn a_request_that_is_sent_again_is_done_once() {
        for (flaw, says) in
            [(None, None), (Some(Flaw::CountsRetries), Some("n0 applied c1#1 a second time"))]
        {
            let mut watched = Watched::<CountedOnce>::new(flaw);
            watched.ask(0, Command::Increment(4)).expect("one update");
            assert_eq!(watched.ask_again(0, Command::Increment(4)).err().as_deref(), says);
        }
    }

    #[test]
    fn a_replica_that_has_lost_its_disk_has_forgotten_something() {
        let mut watched = Watched::<NothingIsForgotten>::new(None);
        watched.forget(0).expect("there was nothing");
        watched.ask(0, Command::Increment(4)).expect("one update");
        let says = "n0 lost update 1/n0 in a crash";
        assert_eq!(watched.forget(0), Err(says.into()));
    }

    #[test]
    fn a_counter_reads_no_more_than_was_asked_for() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let judge = |read: i64| {
            let mut history = History::default();
            history.invoke(request(1), Command::Increment(5), at(1));
            history.complete(request(1).client, Outcome::Unknown, at(2));
            history.invoke(request(2), Command::Count, at(3));
            history.complete(request(2).client, Outcome::Ok(Reply::Number(read)), at(4));
            history.invoke(request(3), Command::Increment(9), at(5));
            within_what_was_asked().judge(&history)
        };
        assert_eq!([0, 5].map(judge), [Judgement::Holds, Judgement::Holds]);
        let says = "c1#2 read 6, but the updates requested by then allow only values from 0 to 5";
        assert_eq!(judge(6), Judgement::Violated(says.into()));
        assert_ne!(judge(-1), Judgement::Holds);
    }
}
