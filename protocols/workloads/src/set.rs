//! A set of numbers that starts empty and only grows. This workload can also test a broadcast protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use sim_core::check::{CheckLimits, HistoryChecker, Verified};
use sim_core::history::{History, Operation, Outcome};
use sim_core::report::{Evidence, PropertyResult};
use sim_core::subject::{OperationTable, Property, Subject};
use sim_core::{Protocol, RequestId};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::{parse_value, value_of};

use crate::WorkloadSubject;
use crate::convergence::{AcknowledgedUpdates, Convergence, Replica};
use crate::history::{ReadFreshness, ReplyKindChecker, answered_at, describe_operation};
use crate::numbers;
pub use crate::read_back::{read_set as read_request, set_accesses as data_accesses};

/// A request to the set.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// `add 7`: inserts an element. Randomly generated requests never add the same element twice.
    Add(u64),
    /// `read`: returns all elements.
    Read,
}

/// A reply from the set.
#[derive(Clone, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// `added 7`: confirms that the given element has been added.
    Added(u64),
    /// `[3 7]`: the reply to a read.
    Elements(BTreeSet<u64>),
}

/// The operations `add` and `read`.
pub const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["add", "read"],
    draw: |kind, _, id, _| if kind == 0 { Request::Add(value_of(id)) } else { Request::Read },
    parse: |text, _| match *text.split_whitespace().collect::<Vec<_>>() {
        ["add", element] => parse_value(element).map(Request::Add),
        ["read"] => Ok(Request::Read),
        _ => Err("write `add 7` or `read`".into()),
    },
    parse_reply: |text| match text.trim().strip_prefix("added ") {
        Some(element) => parse_value(element).map(Reply::Added),
        None => (numbers::parse(text).map(Reply::Elements))
            .ok_or_else(|| "write `added 7` or the elements, such as `[3 7]`".into()),
    },
    ..OperationTable::NONE
};

/// `fresh_reads`: a read returns every element whose addition was acknowledged before the read began, and only elements
/// whose addition was requested before it ended.
#[must_use]
pub const fn fresh_reads<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "a read returns every acknowledged element, and only elements that were added";
    Property::of_the_history("fresh_reads", about, || checker(ReadFreshness::Fresh))
}

/// `valid_reads`: a read may be stale, but returns only elements whose addition was requested before the read ended.
#[must_use]
pub const fn valid_reads<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "a read returns only elements that were added";
    Property::of_the_history("valid_reads", about, || checker(ReadFreshness::MayBeStale))
}

/// `converges`: all running nodes end up with the same [set](Replica), which has every
/// acknowledged element.
#[must_use]
pub const fn converges<S>() -> Property<S>
where
    S: Subject<Protocol: Replica<Value = BTreeSet<u64>, Reply = Reply>>,
{
    let about = "all running nodes end up with the same set, and no acknowledged element is lost";
    Property::eventually::<Convergence<S::Protocol, AcknowledgedAdditions>>("converges", about)
}

/// A sequential implementation of the set, for use as a replicated state machine.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(BTreeSet<u64>);

impl StateMachine {
    /// Executes a request.
    pub fn apply(&mut self, _: RequestId, request: &Request) -> Reply {
        match *request {
            Request::Add(element) => {
                self.0.insert(element);
                Reply::Added(element)
            }
            Request::Read => Reply::Elements(self.0.clone()),
        }
    }
}

fn checker(reads: ReadFreshness) -> Box<dyn HistoryChecker<Request, Reply>> {
    let answers = |request: &Request, reply: &Reply| match request {
        Request::Add(element) => *reply == Reply::Added(*element),
        Request::Read => matches!(reply, Reply::Elements(_)),
    };
    Box::new(ReplyKindChecker { answers, inner: Box::new(SetReadChecker(reads)) })
}

/// Checks that each read returns only elements that a client asked to add. If reads must be fresh, also checks that
/// each read includes every element whose addition had already been acknowledged.
struct SetReadChecker(ReadFreshness);

impl HistoryChecker<Request, Reply> for SetReadChecker {
    fn check(&mut self, history: &History<Request, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        // Find when each element was first submitted, and sort the additions by when they were acknowledged.
        let mut requested: BTreeMap<u64, u64> = BTreeMap::new();
        let mut acknowledged: Vec<(u64, &Operation<Request, Reply>)> = Vec::new();
        for add in history.operations().iter().filter(|item| item.outcome != Outcome::Refused) {
            if let Request::Add(element) = add.request {
                requested.entry(element).or_insert(add.invoked.order);
                acknowledged.extend((self.0 == ReadFreshness::Fresh).then_some((element, add)));
            }
        }
        acknowledged.sort_by_key(|(_, add)| answered_at(add));
        let violation = history.operations().iter().find_map(|read| {
            let Outcome::Ok(Reply::Elements(found)) = &read.outcome else { return None };
            let is_new = |item: &&u64| requested.get(item).is_none_or(|at| *at > answered_at(read));
            if let Some(element) = found.iter().find(is_new) {
                return Some(Evidence::wrong_reply(
                    read.id,
                    format!(
                        "{} returned {element}, which had not been added",
                        describe_operation(read)
                    ),
                ));
            }
            let mut earlier =
                acknowledged.iter().take_while(|(_, add)| answered_at(add) < read.invoked.order);
            let (element, add) = earlier.find(|(element, _)| !found.contains(element))?;
            let text = format!(
                "{} did not return {element}, although {} had been acknowledged",
                describe_operation(read),
                describe_operation(add)
            );
            Some(Evidence::wrong_reply(read.id, text).with_requests([add.id]))
        });
        violation.map_or(PropertyResult::Held, PropertyResult::Violated)
    }

    fn verified(&self, history: &History<Request, Reply>) -> Option<Verified> {
        let mut verified = Verified::NOTHING;
        for operation in history.operations() {
            match operation.request {
                Request::Add(_) => {
                    verified.count_write(matches!(operation.outcome, Outcome::Ok(_)))
                }
                Request::Read => verified.reads += 1,
            }
            if let Outcome::Ok(Reply::Elements(found)) = &operation.outcome {
                verified.observed_writes = verified.observed_writes.max(found.len() as u64);
            }
        }
        Some(verified)
    }
}

/// The elements whose addition was acknowledged to a client.
#[derive(Default)]
struct AcknowledgedAdditions(BTreeSet<u64>);

impl<P: Replica<Value = BTreeSet<u64>> + Protocol<Reply = Reply>> AcknowledgedUpdates<P>
    for AcknowledgedAdditions
{
    fn note(&mut self, _: RequestId, reply: &Reply) {
        if let Reply::Added(element) = reply {
            self.0.insert(*element);
        }
    }

    fn missing_from(&self, value: &BTreeSet<u64>) -> Option<String> {
        let element = self.0.difference(value).next()?;
        Some(format!("they lack {element}, which was acknowledged"))
    }
}

impl ReadWriteRequest for Request {
    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(element) => write!(f, "add {element}"),
            Self::Read => f.write_str("read"),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Added(element) => write!(f, "added {element}"),
            Self::Elements(elements) => numbers::print(f, elements),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts, unmet};

    type TestNode = StubReplica<Request, Reply, BTreeSet<u64>>;

    #[test]
    fn the_sequential_set_has_fresh_reads() {
        assert_sound::<TestNode, _>(
            &OPERATIONS,
            StateMachine::apply,
            &[fresh_reads(), valid_reads()],
        );
    }

    #[test]
    fn only_fresh_reads_forbids_a_missing_element() {
        for (property, allows_stale) in [(fresh_reads(), false), (valid_reads(), true)] {
            let cases = [
                ("add 3 => added 3; read => []", allows_stale),
                ("add 3 => ?; read => []; read => [3]", true),
                ("add 3 => added 3; read => [3 4]", false),
                ("add 3 => refused; read => [3]", false),
                ("read => [3]; add 3 => added 3", false),
                ("read => added 3", false),
            ];
            assert_verdicts::<TestNode>(&OPERATIONS, &property, &cases);
        }
    }

    #[test]
    fn replicas_must_agree_on_a_set_that_has_what_was_acknowledged() {
        let unmet = |elements: [u64; 2]| {
            let sets = elements.map(|element| BTreeSet::from([element]));
            unmet::<Request, _, _>(&converges(), Reply::Added(3), sets)
        };
        assert_eq!(unmet([3, 3]), None);
        assert_eq!(unmet([3, 4]).as_deref(), Some("n0 has {3}; n1 has {4}"));
        let lost = "all nodes agree, but they lack 3, which was acknowledged";
        assert_eq!(unmet([4, 4]).as_deref(), Some(lost));
    }
}
