//! Checkers for the standard Jepsen and Maelstrom workloads.
//!
//! Unlike the checks for linearizability and transaction isolation, these checks do not search for an order of all
//! operations, so they scale to long histories. They are also suitable for stores with weak guarantees. For example,
//! they can check that no write is permanently lost, that a counter stays within bounds, or that the total amount of
//! money does not change.
//!
//! * [`GrowOnlySetChecker`]: a grow-only set, or broadcast messages.
//! * [`QueueChecker`]: everything that is enqueued is eventually dequeued.
//! * [`KafkaLogChecker`]: messages in partitions with offsets, as in Apache Kafka.
//! * [`CounterChecker`]: additions, and reads of the sum.
//! * [`BankChecker`]: transfers between accounts, and reads of all balances.
//! * [`LongForkChecker`]: all reads of multiple registers agree on the order of the writes.
//! * [`UniqueIdChecker`]: unique ID generation.
//! * [`EchoReplyChecker`]: each reply contains the same value as its request.
//!
//! The checkers are independent of any protocol or file format. As in [`consistency`](super::consistency), values and
//! objects are integers, and operations are identified by index, in the order in which they were added. The verdicts
//! match `jepsen.checker` and `jepsen.tests` (<https://github.com/jepsen-io/jepsen>), unless a checker's documentation
//! says otherwise.

mod bank;
mod counter;
mod echoes;
mod elements;
mod forks;
mod ids;
mod log;
mod queue;
#[cfg(test)]
mod tests;

pub use self::bank::BankChecker;
pub use self::counter::CounterChecker;
pub use self::echoes::EchoReplyChecker;
pub use self::elements::GrowOnlySetChecker;
pub use self::forks::LongForkChecker;
pub use self::ids::UniqueIdChecker;
pub use self::log::{KafkaLogChecker, Message};
pub use self::queue::QueueChecker;

/// The anomalies that a workload checker found in a history.
///
/// ```
/// use sim_core::internal::check::workload::{Anomaly, UniqueIdChecker};
///
/// let mut ids = UniqueIdChecker::default();
/// [7, 8, 7].into_iter().for_each(|id| ids.add(id));
/// let report = ids.report();
/// assert_eq!(report.violations[0].anomaly, Anomaly::Repeated { value: 7 });
/// assert_eq!(report.violations[0].among, [0, 2]);
/// ```
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Report {
    /// Anomalies that violate the guarantee.
    pub violations: Vec<Finding>,
    /// Anomalies that the guarantee allows, but that may still be of interest.
    pub notes: Vec<Finding>,
    /// If the history is inconclusive, this explains why.
    pub untested: Option<&'static str>,
}

/// An anomaly, and the operations that show it.
///
/// ```
/// use sim_core::internal::check::consistency::CommitStatus;
/// use sim_core::internal::check::workload::GrowOnlySetChecker;
///
/// // 7 was added, and a later read lacks it.
/// let mut set = GrowOnlySetChecker::default();
/// set.add(CommitStatus::Committed, 0..1, 7);
/// set.read(2..3, &[], false);
/// let lost = &set.report().violations[0];
/// let words = lost.words(&|value| value.to_string(), &|index| format!("operation {index}"));
/// assert_eq!(words, "operation 0 added 7, but it is missing from operation 1 and from every later read");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Finding {
    /// The kind of anomaly.
    pub anomaly: Anomaly,
    /// The indexes of the operations involved.
    pub among: Vec<u32>,
}

/// A kind of unexpected behaviour in a history, together with the values that it affects.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum Anomaly {
    /// A value was known to have been added, but later disappeared permanently.
    Lost {
        /// The lost value.
        value: u32,
    },
    /// A value was enqueued but never dequeued.
    LeftBehind {
        /// The enqueued value.
        value: u32,
    },
    /// A value is missing from one of the reads made at the end of the test.
    MissingAtLast {
        /// The missing value.
        value: u32,
    },
    /// A read returned a value that was never added.
    Unexpected {
        /// The unexpected value.
        value: u32,
    },
    /// A value appears more often than it was added.
    Repeated {
        /// The duplicated value.
        value: u32,
    },
    /// A read missed a value that had been acknowledged. A later read found it.
    Stale {
        /// The value that was missed.
        value: u32,
    },
    /// A value could not be checked, because no read started after it was acknowledged.
    NeverRead {
        /// The unchecked value.
        value: u32,
    },
    /// A read returned `seen` but not `value`, even though `value` had been acknowledged before `seen` was written.
    OutOfOrder {
        /// The value that is missing.
        value: u32,
        /// The later value, which was seen.
        seen: u32,
    },
    /// A read of a counter returned a value that could not have resulted from the additions.
    OutOfBounds {
        /// The value that was read.
        found: i64,
        /// The lowest possible value.
        least: i64,
        /// The highest possible value.
        most: i64,
    },
    /// The balances do not add up to the expected total.
    WrongTotal {
        /// The sum of the balances that were read.
        found: i64,
        /// The expected total. This is the configured total if there is one, and otherwise the sum of the balances in
        /// the first read.
        expected: i64,
    },
    /// An account is overdrawn.
    Negative {
        /// The overdrawn account.
        account: u32,
        /// The negative balance.
        balance: i64,
    },
    /// Either a read lists an account without a balance, or an account is missing from some reads even though it holds
    /// money and is not involved in any transfer.
    WrongAccount {
        /// The affected account.
        account: u32,
    },
    /// Two reads disagree about the order of two writes: each read saw one write but not the other.
    Fork {
        /// A register whose new value was seen by the first read but not by the second.
        one: u32,
        /// A register whose new value was seen by the second read but not by the first.
        other: u32,
    },
    /// Two messages have the same offset.
    SameOffset {
        /// The partition that contains both messages.
        key: u32,
        /// The offset that the messages share.
        offset: u64,
        /// The two conflicting messages.
        values: [u32; 2],
    },
    /// The same message appears at more than one offset.
    SeveralOffsets {
        /// The partition that contains the message.
        key: u32,
        /// The duplicated message.
        value: u32,
        /// Two of the message's offsets.
        offsets: [u64; 2],
    },
    /// A consumer skipped messages or moved backwards, within a poll or between two polls.
    Polled {
        /// The partition that was polled.
        key: u32,
        /// The last message that the consumer received before it skipped ahead or moved backwards.
        from: u32,
        /// The first message that the consumer received after it skipped ahead or moved backwards.
        to: u32,
        /// Whether the consumer moved backwards rather than skipping ahead.
        is_back: bool,
    },
    /// A producer's messages are stored in a different order than it sent them.
    SentBack {
        /// The partition that both messages were sent to.
        key: u32,
        /// The message that was sent first.
        from: u32,
        /// The message that was sent second, but has the lower offset.
        to: u32,
    },
    /// A message was polled even though the send failed.
    Aborted {
        /// The partition that was polled.
        key: u32,
        /// The message whose send failed.
        value: u32,
    },
    /// A transaction polled its own message before committing.
    Uncommitted {
        /// The partition that was polled.
        key: u32,
        /// The uncommitted message.
        value: u32,
    },
    /// No consumer received this message, even though later messages in the same partition were polled.
    Skipped {
        /// The partition that the message was sent to.
        key: u32,
        /// The message that was skipped.
        value: u32,
    },
    /// A message was acknowledged and never polled.
    Unseen {
        /// The partition that the message was sent to.
        key: u32,
        /// The message that was never polled.
        value: u32,
    },
    /// Sends and polls form a dependency cycle, or a message was polled before it was sent.
    Circle,
    /// The reply to an echo request contains a different value than the request.
    WrongEcho {
        /// The value that was sent.
        request: u32,
        /// The value that was returned.
        reply: u32,
    },
}

impl Anomaly {
    /// Returns a short name for this kind of anomaly.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Lost { .. } | Self::LeftBehind { .. } => "lost element",
            Self::MissingAtLast { .. } => "element missing at the end",
            Self::Unexpected { .. } => "unexpected element",
            Self::Repeated { .. } => "duplicate",
            Self::Stale { .. } => "stale read",
            Self::NeverRead { .. } => "element that was never read",
            Self::OutOfOrder { .. } => "write seen without an earlier one",
            Self::OutOfBounds { .. } => "counter out of bounds",
            Self::WrongTotal { .. } => "wrong total",
            Self::Negative { .. } => "negative balance",
            Self::WrongAccount { .. } => "wrong accounts",
            Self::Fork { .. } => "long fork",
            Self::SameOffset { .. } => "inconsistent offsets",
            Self::SeveralOffsets { .. } => "duplicated message",
            Self::Polled { is_back: true, .. } => "non-monotonic poll",
            Self::Polled { .. } => "poll skip",
            Self::SentBack { .. } => "non-monotonic send",
            Self::Aborted { .. } => "aborted read (G1a)",
            Self::Uncommitted { .. } => "precommitted read",
            Self::Skipped { .. } => "lost message",
            Self::Unseen { .. } => "unseen message",
            Self::Circle => "circular information flow (G1c)",
            Self::WrongEcho { .. } => "wrong echo",
        }
    }
}

impl Finding {
    fn new(anomaly: Anomaly, among: impl IntoIterator<Item = u32>) -> Self {
        Self { anomaly, among: among.into_iter().collect() }
    }

    /// Explains the anomaly in one sentence, using the callbacks to format values and operations.
    #[must_use]
    pub fn words(
        &self,
        value: &dyn Fn(u32) -> String,
        operation: &dyn Fn(u32) -> String,
    ) -> String {
        let at = |index: usize| self.among.get(index).map_or_else(String::new, |it| operation(*it));
        let (first, last) = (at(0), at(self.among.len().saturating_sub(1)));
        match self.anomaly {
            Anomaly::Lost { value: it } => format!(
                "{first} added {}, but it is missing from {last} and from every later read",
                value(it)
            ),
            Anomaly::LeftBehind { value: it } if self.among.len() == 1 => {
                format!("{first} enqueued {}, but it was never dequeued", value(it))
            }
            Anomaly::LeftBehind { value: it } => format!(
                "{first} enqueued {}, but it was never dequeued, although {last} drained the queue",
                value(it)
            ),
            Anomaly::MissingAtLast { value: it } => {
                format!("{first} added {}, but it is missing from {last}, a final read", value(it))
            }
            Anomaly::Unexpected { value: it } => {
                format!("{last} returned {}, which no operation added", value(it))
            }
            Anomaly::Repeated { value: it } if self.among.len() == 1 => {
                format!("{first} returned {} more than once", value(it))
            }
            Anomaly::Repeated { value: it } => {
                format!("{first} and {last} both returned {}", value(it))
            }
            Anomaly::Stale { value: it } => {
                format!("{first} added {}, but it is missing from {last}, a later read", value(it))
            }
            Anomaly::NeverRead { value: it } => {
                format!("no read started after {first} added {}", value(it))
            }
            Anomaly::OutOfOrder { value: it, seen } => format!(
                "{last} returned {} but not {}, which had been acknowledged earlier",
                value(seen),
                value(it)
            ),
            Anomaly::OutOfBounds { found, least, most } if least == most => {
                format!("{last} read {found}, but the counter must have been {least}")
            }
            Anomaly::OutOfBounds { found, least, most } if (least..=most).contains(&found) => {
                format!("{last} read {found}, which no combination of the additions can produce")
            }
            Anomaly::OutOfBounds { found, least, most } => {
                format!(
                    "{last} read {found}, but the counter must have been between {least} and {most}"
                )
            }
            Anomaly::WrongTotal { found, expected } if self.among.len() == 1 => {
                format!("the balances in {last} add up to {found} instead of {expected}")
            }
            Anomaly::WrongTotal { found, expected } => format!(
                "the balances in {last} add up to {found}, but those in {first} add up to {expected}"
            ),
            Anomaly::Negative { account, balance } => {
                format!("{last} read a balance of {balance} for account {}", value(account))
            }
            Anomaly::WrongAccount { account } => format!(
                "{last} returned account {}, which either has no balance or is missing from other reads although no \
                 transfer involves it",
                value(account)
            ),
            Anomaly::Fork { one, other } => format!(
                "{first} saw the write to {} but not the write to {}, while {last} saw the opposite",
                value(one),
                value(other)
            ),
            Anomaly::SameOffset { key, offset, values: [one, two] } => format!(
                "offset {offset} of partition {} holds {} according to {first}, but {} according to {last}",
                value(key),
                value(one),
                value(two)
            ),
            Anomaly::SeveralOffsets { key, value: it, offsets: [one, two] } => format!(
                "message {} of partition {} is at offset {one} according to {first}, but at offset {two} according \
                 to {last}",
                value(it),
                value(key)
            ),
            Anomaly::Polled { key, from, to, is_back } => {
                let what = if is_back { "moved backwards" } else { "skipped messages" };
                format!(
                    "in {last}, the consumer {what} in partition {}, going from message {} to message {}",
                    value(key),
                    value(from),
                    value(to)
                )
            }
            Anomaly::SentBack { key, from, to } => format!(
                "{last} sent {} to partition {} after {}, but the later message has the lower offset",
                value(to),
                value(key),
                value(from)
            ),
            Anomaly::Aborted { key, value: it } => format!(
                "{last} polled {} from partition {}, but {first}, which sent it, failed",
                value(it),
                value(key)
            ),
            Anomaly::Uncommitted { key, value: it } => {
                format!("{first} polled its own uncommitted message {} from partition {}", value(it), value(key))
            }
            Anomaly::Skipped { key, value: it } => format!(
                "{first} sent {} to partition {}, but it was never polled, although {last} polled a later message",
                value(it),
                value(key)
            ),
            Anomaly::Unseen { key, value: it } => {
                format!("{first} sent {} to partition {}, but it was never polled", value(it), value(key))
            }
            Anomaly::WrongEcho { request, reply } => {
                format!("{last} returned {} in reply to {}", value(reply), value(request))
            }
            Anomaly::Circle => {
                "these operations form a cycle: each one polled a message that the previous one sent, or started \
                 after it returned"
                    .to_owned()
            }
        }
    }
}
