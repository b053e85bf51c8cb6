//! A counter that starts at 0 and only grows.

use std::collections::BTreeSet;
use std::fmt;

use sim_core::check::{CheckLimits, HistoryChecker, Verified};
use sim_core::history::{History, Outcome};
use sim_core::internal::check::consistency::CommitStatus;
use sim_core::internal::check::workload::CounterChecker;
use sim_core::report::{Evidence, FailureKind, PropertyResult};
use sim_core::subject::{OperationTable, Property, Subject};
use sim_core::{Protocol, RequestId};
use sim_protocol_parts::client::ReadWriteRequest;

use crate::WorkloadSubject;
use crate::convergence::{AcknowledgedUpdates, Convergence, Replica};
use crate::history::{ReadFreshness, ReplyKindChecker, answered_at, describe_operation};
pub use crate::read_back::{counter_accesses as data_accesses, read_counter as read_request};

/// A request to the counter.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// `add 3`: increases the counter by the given amount. Randomly generated requests use an amount between 1 and 5.
    Add(u64),
    /// `read`: returns the counter's current value.
    Read,
}

/// A reply from the counter.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// `added 3`: the reply to an `add` request. It echoes the amount that was added.
    Added(u64),
    /// `7`: the reply to a read.
    Value(u64),
}

/// The operations `add` and `read`.
pub const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["add", "read"],
    draw: |kind, _, _, draw| {
        if kind == 0 { Request::Add(1 + draw.below(5)) } else { Request::Read }
    },
    // Limiting amounts to `u32` keeps the sum from overflowing.
    parse: |text, _| match *text.split_whitespace().collect::<Vec<_>>() {
        ["add", amount] => (amount.parse::<u32>().map(|amount| Request::Add(amount.into())))
            .map_err(|_| format!("`{amount}` is not an amount: write 0 to {}", u32::MAX)),
        ["read"] => Ok(Request::Read),
        _ => Err("write `add 3` or `read`".into()),
    },
    parse_reply: |text| {
        let reply = match text.trim().strip_prefix("added ") {
            Some(amount) => amount.parse().map(Reply::Added),
            None => text.trim().parse().map(Reply::Value),
        };
        reply.map_err(|_| "write `added 3` or a sum, such as `7`".into())
    },
    ..OperationTable::NONE
};

/// `fresh_reads`: a read includes every addition that was acknowledged before the read began, and does not exceed the
/// sum of the additions requested before it ended. This is Jepsen's `counter` checker.
#[must_use]
pub const fn fresh_reads<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "a read counts every acknowledged addition, and no more than were requested";
    Property::of_the_history("fresh_reads", about, || checker(ReadFreshness::Fresh))
}

/// `valid_reads`: a read may be stale, but never exceeds the sum of the additions requested before the read ended.
#[must_use]
pub const fn valid_reads<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "a read counts no more than was requested";
    Property::of_the_history("valid_reads", about, || checker(ReadFreshness::MayBeStale))
}

/// `converges`: all running nodes end up with the same [sum](Replica), which is no less than the total of the
/// acknowledged additions.
#[must_use]
pub const fn converges<S: Subject<Protocol: Replica<Value = u64, Reply = Reply>>>() -> Property<S> {
    let about = "all running nodes end up with the same sum, and no acknowledged addition is lost";
    Property::eventually::<Convergence<S::Protocol, AcknowledgedAdditions>>("converges", about)
}

/// A sequential implementation of the counter, for use as a replicated state machine.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(u64);

impl StateMachine {
    /// Executes a request.
    pub const fn apply(&mut self, _: RequestId, request: &Request) -> Reply {
        match *request {
            Request::Add(amount) => {
                self.0 += amount;
                Reply::Added(amount)
            }
            Request::Read => Reply::Value(self.0),
        }
    }
}

fn checker(reads: ReadFreshness) -> Box<dyn HistoryChecker<Request, Reply>> {
    let answers = |request: &Request, reply: &Reply| match request {
        Request::Add(amount) => *reply == Reply::Added(*amount),
        Request::Read => matches!(reply, Reply::Value(_)),
    };
    Box::new(ReplyKindChecker { answers, inner: Box::new(CounterReadChecker(reads)) })
}

/// Checks that the result of each read is no more than the sum of the requested additions. If stale reads are not
/// allowed, the result must also be at least the sum of the acknowledged additions.
struct CounterReadChecker(ReadFreshness);

impl HistoryChecker<Request, Reply> for CounterReadChecker {
    fn check(&mut self, history: &History<Request, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        let signed = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
        let (mut counter, mut checked) = (CounterChecker::default(), Vec::new());
        for operation in history.operations() {
            let open = operation.invoked.order..answered_at(operation);
            match (operation.request, &operation.outcome) {
                (_, Outcome::Refused) => continue,
                (Request::Add(amount), Outcome::Ok(_)) if self.0 == ReadFreshness::Fresh => {
                    counter.add(CommitStatus::Committed, open, signed(amount));
                }
                (Request::Add(amount), _) => {
                    counter.add(CommitStatus::Unknown, open, signed(amount))
                }
                (Request::Read, Outcome::Ok(Reply::Value(sum))) => {
                    counter.read(open, signed(*sum), false);
                }
                (Request::Read, _) => continue,
            }
            checked.push(operation);
        }
        counter.within_bounds().violations.first().map_or(PropertyResult::Held, |finding| {
            let operation = |place: u32| describe_operation(checked[place as usize]);
            let text = finding.words(&|value| value.to_string(), &operation);
            let requests = finding.among.iter().map(|&place| checked[place as usize].id);
            Evidence::new(FailureKind::WrongReply, text).with_requests(requests).into()
        })
    }

    fn verified(&self, history: &History<Request, Reply>) -> Option<Verified> {
        let (mut verified, mut largest_amount, mut largest_sum) = (Verified::NOTHING, 1, 0);
        for operation in history.operations() {
            match operation.request {
                Request::Add(amount) => {
                    verified.count_write(matches!(operation.outcome, Outcome::Ok(_)));
                    largest_amount = amount.max(largest_amount);
                }
                Request::Read => verified.reads += 1,
            }
            if let Outcome::Ok(Reply::Value(sum)) = operation.outcome {
                largest_sum = sum.max(largest_sum);
            }
        }
        // A sum does not say which additions it includes, but it takes at least this many.
        verified.observed_writes = largest_sum.div_ceil(largest_amount);
        Some(verified)
    }
}

/// The additions that were acknowledged to clients, and their sum.
#[derive(Default)]
struct AcknowledgedAdditions {
    requests: BTreeSet<RequestId>,
    sum: u64,
}

impl<P: Replica<Value = u64> + Protocol<Reply = Reply>> AcknowledgedUpdates<P>
    for AcknowledgedAdditions
{
    fn note(&mut self, id: RequestId, reply: &Reply) {
        if let Reply::Added(amount) = reply
            && self.requests.insert(id)
        {
            self.sum = self.sum.saturating_add(*amount);
        }
    }

    fn missing_from(&self, value: &u64) -> Option<String> {
        let sum = self.sum;
        (*value < sum)
            .then(|| format!("they have {value}, and additions of {sum} were acknowledged"))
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
            Self::Add(amount) => write!(f, "add {amount}"),
            Self::Read => f.write_str("read"),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Added(amount) => write!(f, "added {amount}"),
            Self::Value(sum) => write!(f, "{sum}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts, unmet};

    type TestNode = StubReplica<Request, Reply, u64>;

    #[test]
    fn the_sequential_counter_has_fresh_reads() {
        assert_sound::<TestNode, _>(
            &OPERATIONS,
            StateMachine::apply,
            &[fresh_reads(), valid_reads()],
        );
    }

    #[test]
    fn only_fresh_reads_forbids_a_stale_sum() {
        for (property, allows_stale) in [(fresh_reads(), false), (valid_reads(), true)] {
            let cases = [
                ("add 3 => added 3; read => 0", allows_stale),
                ("add 3 => ?; read => 0; read => 3", true),
                ("add 3 => added 3; read => 6", false),
                ("add 3 => refused; read => 3", false),
                ("read => 3; add 3 => added 3", false),
                ("add 3 => added 2", false),
            ];
            assert_verdicts::<TestNode>(&OPERATIONS, &property, &cases);
        }
    }

    #[test]
    fn replicas_must_agree_on_a_sum_that_includes_what_was_acknowledged() {
        let unmet = |sums: [u64; 2]| unmet::<Request, _, _>(&converges(), Reply::Added(3), sums);
        assert_eq!(unmet([3, 3]), None);
        assert_eq!(unmet([3, 0]).as_deref(), Some("n0 has 3; n1 has 0"));
        let lost = "all nodes agree, but they have 0, and additions of 3 were acknowledged";
        assert_eq!(unmet([0, 0]).as_deref(), Some(lost));
    }
}
