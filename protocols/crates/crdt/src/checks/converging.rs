//! Whether replicas come to the same.

use sim_protocol_parts::prelude::*;

use super::heard::Heard;
use crate::{Command, Register, Replica};

/// A summary of the values that a replica shows to clients and of the updates that it has heard of. A step changes only
/// a few of its numbers.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Shown {
    /// How many updates it has heard of, and the sum of their hashes.
    updates: usize,
    heard: u64,
    count: i64,
    /// The sum of the hashes of the elements.
    members: u64,
    register: Register,
}

/// The summaries of all replicas.
#[derive(Clone, Default, Hash, Debug)]
struct Replicas {
    heard: Heard,
    shown: BTreeMap<NodeId, (Shown, BTreeSet<Key>)>,
}

impl Replicas {
    /// The summary of a replica after a step that has changed it.
    fn after(&mut self, step: &Step<'_, Replica>) -> Option<Shown> {
        let news = self.heard.learn(step);
        let state = step.state?.state();
        if !news.is_restart && step.records().next().is_none() {
            return None;
        }
        let (shown, members) = self.shown.entry(step.node).or_default();
        if news.is_restart {
            *members = state.set.iter().collect();
            let sum = |sum: u64, key: &Key| sum.wrapping_add(content(key));
            *shown = Shown { members: members.iter().fold(0, sum), ..Shown::default() };
        }
        let mut touched: BTreeSet<Key> =
            step.records().flat_map(|record| record.delta.set.iter()).collect();
        for (update, _) in news.updates {
            shown.updates += 1;
            shown.heard = shown.heard.wrapping_add(content(&update.dot));
            if let Command::Add(element) | Command::Remove(element) = update.command {
                touched.insert(element);
            }
        }
        for element in touched {
            let hash = content(&element);
            if state.set.contains(element) {
                if members.insert(element) {
                    shown.members = shown.members.wrapping_add(hash);
                }
            } else if members.remove(&element) {
                shown.members = shown.members.wrapping_sub(hash);
            }
        }
        (shown.count, shown.register) = (state.counter.value(), state.register);
        Some(shown.clone())
    }
}

/// `same_updates_same_state`: replicas that have received the same updates have the same state,
/// whatever the order of arrival.
///
/// This is *strong eventual consistency* (Shapiro et al. 2011).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SameUpdatesSameState {
    replicas: Replicas,
    /// By the updates that were heard of: the first replica that had heard of just these, and what it showed.
    first: BTreeMap<u64, (NodeId, Shown)>,
}

impl Invariant<Replica> for SameUpdatesSameState {
    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let Some(shown) = self.replicas.after(step) else { return Ok(()) };
        let node = step.node;
        let (other, first) = self.first.entry(shown.heard).or_insert_with(|| (node, shown.clone()));
        if *first == shown {
            return Ok(());
        }
        let same = if node == *other {
            format!("{node} has received no new update")
        } else {
            format!("{node} and {other} have received the same updates")
        };
        if first.members == shown.members {
            Err(format!("{same}, but the states differ: {shown:?} and {first:?}"))
        } else {
            Err(format!("{same}, but the sets differ"))
        }
    }
}

/// `same_state`: all running replicas have received the same updates and have the same state.
#[derive(Default, Debug, Described)]
pub struct SameState {
    replicas: Replicas,
    up: BTreeMap<NodeId, Shown>,
    /// How many replicas show the same thing, by its hash.
    alike: BTreeMap<u64, usize>,
    since: Option<Time>,
}

impl SameState {
    fn set(&mut self, time: Time, node: NodeId, shown: Option<Shown>) {
        if let Some(shown) = &shown {
            *self.alike.entry(content(shown)).or_default() += 1;
        }
        let before = match shown {
            Some(shown) => self.up.insert(node, shown),
            None => self.up.remove(&node),
        };
        if let Some(before) = before.as_ref().map(content)
            && let Some(count) = self.alike.get_mut(&before)
        {
            *count -= 1;
            if *count == 0 {
                self.alike.remove(&before);
            }
        }
        self.since = if self.alike.len() == 1 { self.since.or(Some(time)) } else { None };
    }
}

impl Goal<Replica> for SameState {
    fn observe(&mut self, step: &Step<'_, Replica>) {
        if let Some(shown) = self.replicas.after(step) {
            self.set(step.time, step.node, Some(shown));
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.set(time, node, None);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let shown = |(node, shown): (&NodeId, &Shown)| {
            let elements = self.replicas.shown.get(node).map_or(0, |(_, members)| members.len());
            let updates = match shown.updates {
                1 => "1 update".into(),
                updates => format!("{updates} updates"),
            };
            format!("{node} has received {updates}: {shown:?}, set size {elements}")
        };
        self.up.iter().map(shown).join("; ")
    }
}

/// `count 5, register 7 @1200/n1`.
impl fmt::Debug for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "count {}", self.count)?;
        self.register.0.map_or(Ok(()), |write| write!(f, ", register {write:?}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Flaw;
    use crate::testing::{Watched, X};

    #[test]
    fn replicas_that_have_heard_of_the_same_show_the_same() {
        for (flaw, says) in [
            (None, None),
            (
                Some(Flaw::TieByArrival),
                Some(
                    "n0 and n1 have received the same updates, but the states differ: count 0, register 7 @0/n0 and count 0, register 8 @0/n1",
                ),
            ),
        ] {
            let mut watched = Watched::<SameUpdatesSameState>::new(flaw);
            watched.ask(0, Command::Write(7)).expect("one write");
            watched.ask(1, Command::Write(8)).expect("another one");
            watched.tell(0, 1).expect("the first to know both");
            assert_eq!(watched.tell(1, 0).err().as_deref(), says);
        }
    }

    #[test]
    fn sets_are_compared_too() {
        let mut watched = Watched::<SameUpdatesSameState>::new(Some(Flaw::RemovedComesBack));
        watched.ask(0, Command::Add(X)).expect("it is there");
        watched.tell(0, 1).expect("and here");
        watched.ask(0, Command::Remove(X)).expect("it is gone");
        let says = "n0 has received no new update, but the sets differ";
        assert_eq!(watched.tell(1, 0), Err(says.into()));
    }

    #[test]
    fn all_that_are_up_come_to_the_same() {
        let mut goal = SameState::default();
        let shown = |count| Some(Shown { count, ..Shown::default() });
        let at = Time::from_nanos;
        goal.set(at(1), NodeId(0), shown(5));
        assert_eq!(goal.since, Some(at(1)));
        goal.set(at(2), NodeId(1), shown(3));
        assert_eq!((goal.since, goal.alike.len()), (None, 2));
        assert_eq!(
            goal.waiting_for(),
            "n0 has received 0 updates: count 5, set size 0; n1 has received 0 updates: count 3, set size 0"
        );
        goal.set(at(3), NodeId(1), shown(5));
        goal.set(at(4), NodeId(0), shown(5));
        assert_eq!((goal.since, goal.alike.len()), (Some(at(3)), 1));
        goal.set(at(5), NodeId(1), shown(3));
        goal.crashed(at(6), NodeId(1));
        assert_eq!(goal.since, Some(at(6)));
    }
}
