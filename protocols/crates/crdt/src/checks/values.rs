//! Whether each type has the value that follows from the updates of which a replica has heard.

use sim_protocol_parts::prelude::*;

use super::heard::{Heard, asked};
use crate::{Command, Dot, Register, Replica};

/// `counts_what_it_knows`: a counter equals the sum of the updates that its replica has received.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CountsWhatItKnows {
    heard: Heard,
    sums: BTreeMap<NodeId, i64>,
}

impl Invariant<Replica> for CountsWhatItKnows {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let news = self.heard.learn(step);
        let sum = self.sums.entry(step.node).or_default();
        if news.is_restart {
            *sum = 0;
        }
        for (update, _) in news.updates {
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

/// `additions_win`: an element stays in the set until every addition of it has been observed by a removal (add wins).
///
/// The converse holds too.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AdditionsWin {
    heard: Heard,
    /// The additions that each removal had seen.
    seen: BTreeMap<Dot, Vec<Dot>>,
    replicas: BTreeMap<NodeId, Additions>,
}

/// The additions of which a replica has heard, or has heard that they were removed.
#[derive(Clone, Default, Hash, Debug)]
struct Additions {
    standing: BTreeSet<(Key, Dot)>,
    removed: BTreeSet<Dot>,
}

impl Additions {
    fn of(&self, element: Key) -> impl Iterator<Item = Dot> + '_ {
        let first = Dot { by: NodeId(0), number: 0 };
        let all = self.standing.range((element, first)..);
        all.take_while(move |(key, _)| *key == element).map(|(_, dot)| *dot)
    }
}

impl Invariant<Replica> for AdditionsWin {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let additions = self.replicas.entry(step.node).or_default();
        for (update, _) in asked(step) {
            if let Command::Remove(element) = update.command {
                self.seen.insert(update.dot, additions.of(element).collect());
            }
        }
        let news = self.heard.learn(step);
        if news.is_restart {
            *additions = Additions::default();
        }
        let mut touched = BTreeSet::new();
        for (update, _) in news.updates {
            match update.command {
                Command::Add(element) => {
                    touched.insert(element);
                    if !additions.removed.contains(&update.dot) {
                        additions.standing.insert((element, update.dot));
                    }
                }
                Command::Remove(element) => {
                    touched.insert(element);
                    for &addition in self.seen.get(&update.dot).into_iter().flatten() {
                        additions.removed.insert(addition);
                        additions.standing.remove(&(element, addition));
                    }
                }
                _ => {}
            }
        }
        let Some(state) = step.state else { return Ok(()) };
        // A removed element may come back in a step that brings no other news.
        let records = step.records().flat_map(|record| record.delta.set.iter());
        for element in records.chain(touched) {
            let stands = additions.of(element).next();
            let (node, is_member) = (step.node, state.state().set.contains(element));
            match stands {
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
        }
        Ok(())
    }
}

/// `last_write_wins`: the register holds the latest write that its replica has received.
///
/// The latest write is the one with the latest stamp.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LastWriteWins {
    heard: Heard,
    last: BTreeMap<NodeId, Register>,
}

impl Invariant<Replica> for LastWriteWins {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let news = self.heard.learn(step);
        let last = self.last.entry(step.node).or_default();
        if news.is_restart {
            *last = Register::default();
        }
        for (_, record) in news.updates {
            last.0 = last.0.max(record.delta.register.0);
        }
        match step.state.map(|state| state.state().register) {
            Some(has) if has != *last => Err(format!(
                "the register on {} holds {has:?}, although that node has \
                 received the later write {last:?}",
                step.node
            )),
            _ => Ok(()),
        }
    }
}

/// `writes_take_effect`: a write replaces the value that its replica held.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WritesTakeEffect;

impl Invariant<Replica> for WritesTakeEffect {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        for (update, record) in asked(step) {
            let (wrote, has) = (record.delta.register, state.state().register);
            if wrote.0.is_some() && wrote != has {
                let (node, id) = (step.node, update.id);
                return Err(format!(
                    "{id} wrote {wrote:?} to the register on {node}, but the register \
                     kept the old value {has:?}"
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
    use crate::testing::{Watched, X};

    #[test]
    fn a_decrement_is_lost_where_the_higher_number_is_known() {
        for (flaw, says) in [
            (None, None),
            (
                Some(Flaw::DecrementsInPlace),
                Some("n1 has a count of 5, but the updates that it has received sum to 3"),
            ),
            (
                Some(Flaw::MergesBalances),
                Some("n1 has a count of 5, but the updates that it has received sum to 3"),
            ),
        ] {
            let mut watched = Watched::<CountsWhatItKnows>::new(flaw);
            watched.ask(0, Command::Increment(5)).expect("one update");
            watched.tell(0, 1).expect("5 is known");
            watched.ask(0, Command::Decrement(2)).expect("its own number is right");
            assert_eq!(watched.tell(0, 1).err().as_deref(), says, "{flaw:?}");
        }
    }

    #[test]
    fn what_is_told_twice_counts_once() {
        for (flaw, holds) in [(None, true), (Some(Flaw::AddsUpTallies), false)] {
            let mut watched = Watched::<CountsWhatItKnows>::new(flaw);
            watched.ask(0, Command::Increment(5)).expect("one update");
            watched.tell(0, 1).expect("it is told once");
            assert_eq!(watched.tell(0, 1).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn an_addition_outlasts_a_removal_that_had_not_seen_it() {
        for (flaw, holds) in [(None, true), (Some(Flaw::IgnoresAddingAgain), false)] {
            let mut watched = Watched::<AdditionsWin>::new(flaw);
            watched.ask(0, Command::Add(X)).expect("it is there");
            watched.tell(0, 1).expect("and here");
            watched.ask(0, Command::Remove(X)).expect("it is gone");
            watched.ask(1, Command::Add(X)).expect("it is still here");
            assert_eq!(watched.tell(0, 1).is_ok(), holds, "{flaw:?}");
            assert_eq!(watched.tell(1, 0).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn a_removed_element_stays_away() {
        for (flaw, says) in [
            (None, None),
            (
                Some(Flaw::RemovedComesBack),
                Some("x is still in the set on n0, although n0 has received its removal"),
            ),
        ] {
            let mut watched = Watched::<AdditionsWin>::new(flaw);
            watched.ask(0, Command::Add(X)).expect("it is there");
            watched.tell(0, 1).expect("and here");
            watched.ask(0, Command::Remove(X)).expect("it is gone");
            assert_eq!(watched.tell(1, 0).err().as_deref(), says);
        }
    }

    #[test]
    fn the_later_write_is_kept_and_the_node_decides_a_tie() {
        for (flaw, holds) in [(None, true), (Some(Flaw::TieByArrival), false)] {
            let mut watched = Watched::<LastWriteWins>::new(flaw);
            watched.ask(0, Command::Write(7)).expect("one write");
            watched.ask(1, Command::Write(8)).expect("another, at the same time");
            watched.tell(0, 1).expect("the one at n1 is the later one");
            assert_eq!(watched.tell(1, 0).is_ok(), holds, "{flaw:?}");
        }
    }

    #[test]
    fn a_write_takes_the_place_of_what_its_node_had() {
        for (flaw, says) in [
            (None, None),
            (
                Some(Flaw::StampsByClock),
                Some(
                    "c1#2 wrote 8 @0/n0 to the register on n0, but the register kept \
                     the old value 7 @0/n1",
                ),
            ),
        ] {
            let mut watched = Watched::<WritesTakeEffect>::new(flaw);
            watched.ask(1, Command::Write(7)).expect("one write");
            watched.tell(1, 0).expect("it is known");
            assert_eq!(watched.ask(0, Command::Write(8)).err().as_deref(), says);
        }
    }
}
