//! The workloads of Jepsen and Maelstrom: what their checkers ask of a test.
//!
//! Linearizability and the promises to transactions need an order of all operations. These need none, so they are judged in
//! a time that grows with the history, and a store can keep them that promises little more: that nothing is lost in the
//! end, that a counter stays within its bounds, that money is neither made nor lost.
//!
//! * [`Elements`]: a set that grows, or messages that are broadcast.
//! * [`Queue`]: what goes in comes out.
//! * [`Log`]: messages in partitions with offsets, as in Apache Kafka.
//! * [`Counter`]: additions, and reads of the sum.
//! * [`Bank`]: transfers between accounts, and reads of all balances.
//! * [`Forks`]: whether reads of several registers see the writes in one order.
//! * [`Ids`]: identifiers that are unique, and [`Echoes`]: requests that are echoed.
//!
//! The checkers know neither a protocol nor a file. Values and objects are numbers, as in
//! [`consistency`](super::consistency), and each operation is named by its place in the order in which they were added. The
//! verdicts are those of `jepsen.checker` and `jepsen.tests` (<https://github.com/jepsen-io/jepsen>), but for what the
//! checkers say otherwise.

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

pub use self::bank::Bank;
pub use self::counter::Counter;
pub use self::echoes::Echoes;
pub use self::elements::Elements;
pub use self::forks::Forks;
pub use self::ids::Ids;
pub use self::log::{Log, Message};
pub use self::queue::Queue;

/// The result of a checker.
///
/// ```
/// use sim_core::check::workload::{Anomaly, Ids};
///
/// let mut ids = Ids::default();
/// [7, 8, 7].into_iter().for_each(|id| ids.add(id));
/// let report = ids.report();
/// assert_eq!(report.violations[0].anomaly, Anomaly::Repeated { value: 7 });
/// assert_eq!(report.violations[0].among, [0, 2]);
/// ```
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Report {
    /// Anomalies that break the promise.
    pub violations: Vec<Finding>,
    /// Anomalies that the promise allows, and a user may want to know.
    pub notes: Vec<Finding>,
    /// Why the operations tell nothing, if they do not.
    pub untested: Option<&'static str>,
}

/// An anomaly, and the operations that show it.
///
/// ```
/// use sim_core::check::consistency::Fate;
/// use sim_core::check::workload::Elements;
///
/// // 7 was added, and a later read lacks it.
/// let mut set = Elements::default();
/// set.add(Fate::Committed, 0..1, 7);
/// set.read(2..3, &[], false);
/// let lost = &set.report().violations[0];
/// let words = lost.words(&|value| value.to_string(), &|place| format!("operation {place}"));
/// assert_eq!(words, "operation 0 added 7, but it is missing from operation 1 and from every later read");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Finding {
    /// Which anomaly.
    pub anomaly: Anomaly,
    /// The operations that show it, by their places.
    pub among: Vec<u32>,
}

/// An anomaly, with the values that are wrong.
///
/// ```
/// use sim_core::check::workload::Anomaly;
///
/// assert_eq!(Anomaly::Lost { value: 7 }.name(), "lost element");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum Anomaly {
    /// A value that was acknowledged is gone.
    Lost {
        /// Which.
        value: u32,
    },
    /// A value that was put into a queue never came out.
    LeftBehind {
        /// Which.
        value: u32,
    },
    /// One of the reads with which the test ended lacks a value.
    MissingAtLast {
        /// Which.
        value: u32,
    },
    /// A value that no operation put there.
    Unexpected {
        /// Which.
        value: u32,
    },
    /// A value that is there more often than it was put there.
    Repeated {
        /// Which.
        value: u32,
    },
    /// A read missed a value that had been acknowledged. A later read found it.
    Stale {
        /// Which.
        value: u32,
    },
    /// A value that no read could have found, because none began after it had been acknowledged.
    NeverRead {
        /// Which.
        value: u32,
    },
    /// A value was seen without one that had been acknowledged before it was written.
    OutOfOrder {
        /// The value that is missing.
        value: u32,
        /// The later one.
        seen: u32,
    },
    /// A counter has a value that no additions give.
    OutOfBounds {
        /// The value.
        found: i64,
        /// The least and the most that it could have.
        least: i64,
        /// The most.
        most: i64,
    },
    /// The balances do not add up to the expected total.
    WrongTotal {
        /// The sum.
        found: i64,
        /// The total that was set, or else the sum in the first read.
        expected: i64,
    },
    /// An account is overdrawn.
    Negative {
        /// Which.
        account: u32,
        /// Its balance.
        balance: i64,
    },
    /// An account has no balance, or is missing from some reads although it holds money and no transfer involves it.
    WrongAccount {
        /// Which.
        account: u32,
    },
    /// Two reads saw two writes in different orders.
    Fork {
        /// A register whose write the first read saw, and the second one did not.
        one: u32,
        /// The other way round.
        other: u32,
    },
    /// Two messages have one offset.
    SameOffset {
        /// The partition.
        key: u32,
        /// The offset.
        offset: u64,
        /// The messages.
        values: [u32; 2],
    },
    /// A message has several offsets.
    SeveralOffsets {
        /// The partition.
        key: u32,
        /// The message.
        value: u32,
        /// Two of its offsets.
        offsets: [u64; 2],
    },
    /// A consumer skipped a message, or went back, in one operation or between two.
    Polled {
        /// The partition.
        key: u32,
        /// From which message on.
        from: u32,
        /// To which.
        to: u32,
        /// Whether it went back, and did not skip any.
        is_back: bool,
    },
    /// A producer's messages lie in another order than it sent them.
    SentBack {
        /// The partition.
        key: u32,
        /// The message that was sent first.
        from: u32,
        /// The message that was sent then.
        to: u32,
    },
    /// A message was polled whose sending had failed.
    Aborted {
        /// The partition.
        key: u32,
        /// The message.
        value: u32,
    },
    /// A transaction polled what it had sent itself, before it had committed.
    Uncommitted {
        /// The partition.
        key: u32,
        /// The message.
        value: u32,
    },
    /// A message was skipped by all consumers, although later ones of its partition were polled.
    Skipped {
        /// The partition.
        key: u32,
        /// The message.
        value: u32,
    },
    /// A message was acknowledged and never polled.
    Unseen {
        /// The partition.
        key: u32,
        /// The message.
        value: u32,
    },
    /// Messages were polled in a circle, or before they were sent.
    Circle,
    /// A reply does not repeat its request.
    WrongEcho {
        /// The request.
        request: u32,
        /// The reply.
        reply: u32,
    },
}

impl Anomaly {
    /// A short name, which all anomalies of a kind share.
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

    /// A sentence that says why the operations show the anomaly. Values and operations are named by the caller.
    #[must_use]
    pub fn words(
        &self,
        value: &dyn Fn(u32) -> String,
        operation: &dyn Fn(u32) -> String,
    ) -> String {
        let at = |place: usize| self.among.get(place).map_or_else(String::new, |it| operation(*it));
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
