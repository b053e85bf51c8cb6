//! The Kafka workload: messages are appended to partitions and identified by offset.
//!
//! The order of the messages in a partition is reconstructed from the offsets returned by sends and polls. The offsets
//! need not be consecutive. A send with an unknown outcome is treated as committed if a consumer polled any message
//! sent by the same operation.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::{Anomaly, Finding, Report};
use crate::consistency::{
    Access, CommitStatus, ConsistencyModel, RequiredOrder, TransactionHistory, Verdict,
};

/// Checks producers and consumers, like the `kafka` workloads in Jepsen and Maelstrom.
///
/// No message may be lost, duplicated or left unpolled. Consumers must not skip messages or move backwards, unless
/// their partitions are reassigned, either explicitly or by a consumer group (`subscribe`).
///
/// ```
/// use sim_core::internal::check::consistency::CommitStatus;
/// use sim_core::internal::check::workload::{Anomaly, KafkaLogChecker, Message};
///
/// // The consumer finds the second message, and not the first one.
/// let mut log = KafkaLogChecker::default();
/// let (key, of) = (0, |offset, value| Message { key: 0, offset: Some(offset), value });
/// log.add(0, CommitStatus::Committed, 0..1, &[of(0, 70), of(1, 71)], &[]);
/// log.add(1, CommitStatus::Committed, 2..3, &[], &[of(1, 71)]);
/// assert!(log.report().violations.iter().any(|it| it.anomaly == Anomaly::Skipped { key, value: 70 }));
/// ```
#[derive(Debug, Default)]
pub struct KafkaLogChecker {
    operations: Vec<Operation>,
    is_subscribed: bool,
}

/// A message that a producer sent or a consumer polled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Message {
    /// The partition that the message belongs to.
    pub key: u32,
    /// The offset within the partition, if known.
    pub offset: Option<u64>,
    /// The content, which must be unique within the partition.
    pub value: u32,
}

#[derive(Debug)]
struct Operation {
    client: u32,
    status: CommitStatus,
    open: Range<u64>,
    sent: Vec<Message>,
    polled: Vec<Message>,
    /// If the operation changes the client's assignment, the partitions that the client reads afterwards.
    assigned: Option<Vec<u32>>,
    /// The partitions that were assigned to or revoked from the client during the operation.
    rebalanced: Vec<u32>,
}

/// The order of the messages of a partition.
#[derive(Default)]
struct Partition {
    /// Maps each offset to the messages observed there, as `(message, observing operation)` pairs. A correct log has
    /// only one message at each offset.
    offsets: BTreeMap<u64, Vec<(u32, u32)>>,
    /// Maps each message to its position in the partition, ignoring gaps in the offsets. The first and last positions
    /// differ only if the message was duplicated.
    indexes: BTreeMap<u32, PositionRange>,
}

/// A first and a last position in a partition's message order.
struct PositionRange {
    first: usize,
    last: usize,
}

/// Identifies a message by (partition, content).
type MessageId = (u32, u32);

/// Maps each message to the operation that sent it.
type Senders = BTreeMap<MessageId, u32>;

impl KafkaLogChecker {
    /// Records an operation, with the messages that it sent and polled in order.
    pub fn add(
        &mut self,
        client: u32,
        status: CommitStatus,
        open: Range<u64>,
        sent: &[Message],
        polled: &[Message],
    ) {
        let (sent, polled) = (sent.to_vec(), polled.to_vec());
        let (assigned, rebalanced) = (None, Vec::new());
        self.operations.push(Operation {
            client,
            status,
            open,
            sent,
            polled,
            assigned,
            rebalanced,
        });
    }

    /// Records that these partitions were assigned to or revoked from the client during the most recently added
    /// operation. The client is then allowed to skip messages or move backwards in these partitions.
    pub fn rebalance(&mut self, keys: &[u32]) {
        if let Some(last) = self.operations.last_mut() {
            last.rebalanced.extend_from_slice(keys);
        }
    }

    /// Records that a client now consumes these partitions. If `is_subscription` is true, the consumer group may
    /// reassign the partitions at any time.
    pub fn assign(
        &mut self,
        client: u32,
        status: CommitStatus,
        keys: &[u32],
        is_subscription: bool,
    ) {
        self.is_subscribed |= is_subscription;
        let assigned = Some(keys.to_vec()).filter(|_| status != CommitStatus::Undone);
        let (open, sent, polled, rebalanced) = (0..0, Vec::new(), Vec::new(), Vec::new());
        self.operations.push(Operation {
            client,
            status,
            open,
            sent,
            polled,
            assigned,
            rebalanced,
        });
    }

    /// Checks that all messages were delivered, in order.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut report = Report::default();
        let senders = self.senders();
        let seen = self.seen();
        let partitions = self.partitions(&seen);
        find_offsets(&partitions, &mut report.violations);
        self.find_wrong_reads(&senders, &mut report.violations);
        self.find_lost(&partitions, &seen, &mut report.violations);
        self.find_jumps(&partitions, &mut report);
        self.find_cycle(&senders, &mut report.violations);
        let is_tested = self
            .operations
            .iter()
            .any(|it| it.status == CommitStatus::Committed && !it.polled.is_empty());
        if !is_tested && report.violations.is_empty() {
            report.untested = Some("no message was polled");
        }
        report
    }

    fn numbered(&self) -> impl Iterator<Item = (u32, &Operation)> {
        (0..).zip(&self.operations)
    }

    fn senders(&self) -> Senders {
        let sent = |(index, operation): (u32, &Operation)| {
            let names: Vec<(MessageId, u32)> =
                operation.sent.iter().map(|it| ((it.key, it.value), index)).collect();
            names
        };
        self.numbered().flat_map(sent).collect()
    }

    /// Returns the messages that were polled by successful operations.
    fn seen(&self) -> BTreeSet<MessageId> {
        let answered = self.operations.iter().filter(|it| it.status == CommitStatus::Committed);
        answered.flat_map(|it| it.polled.iter().map(|it| (it.key, it.value))).collect()
    }

    /// Whether an operation is known to have taken effect.
    fn has_happened(operation: &Operation, seen: &BTreeSet<MessageId>) -> bool {
        match operation.status {
            CommitStatus::Committed => true,
            CommitStatus::Undone => false,
            CommitStatus::Unknown => {
                operation.sent.iter().any(|it| seen.contains(&(it.key, it.value)))
            }
        }
    }

    /// Reconstructs the order of the messages in each partition. Messages polled by failed operations are included,
    /// because consumers only ever receive committed messages.
    fn partitions(&self, seen: &BTreeSet<MessageId>) -> BTreeMap<u32, Partition> {
        let mut partitions: BTreeMap<u32, Partition> = BTreeMap::new();
        for (index, operation) in self.numbered() {
            let sent = operation.sent.iter().filter(|_| Self::has_happened(operation, seen));
            for &Message { key, offset, value } in sent.chain(&operation.polled) {
                let Some(offset) = offset else { continue };
                let partition = partitions.entry(key).or_default();
                let there = partition.offsets.entry(offset).or_default();
                if there.iter().all(|(other, _)| *other != value) {
                    there.push((value, index));
                }
            }
        }
        for Partition { offsets, indexes } in partitions.values_mut() {
            for (index, (message, _)) in offsets
                .values()
                .enumerate()
                .flat_map(|(index, it)| it.iter().map(move |it| (index, it)))
            {
                indexes
                    .entry(*message)
                    .or_insert(PositionRange { first: index, last: index })
                    .last = index;
            }
        }
        partitions
    }

    /// Finds messages that were polled although they had not been committed.
    fn find_wrong_reads(&self, senders: &Senders, violations: &mut Vec<Finding>) {
        for (index, operation) in self.numbered() {
            for &Message { key, value, .. } in &operation.polled {
                let sender = senders.get(&(key, value)).copied();
                let anomaly = match sender.map(|sender| &self.operations[sender as usize]) {
                    None => Anomaly::Unexpected { value },
                    Some(_) if sender == Some(index) => Anomaly::Uncommitted { key, value },
                    Some(it)
                        if it.status == CommitStatus::Undone
                            && operation.status == CommitStatus::Committed =>
                    {
                        Anomaly::Aborted { key, value }
                    }
                    Some(_) => continue,
                };
                let mut among: Vec<u32> = sender.into_iter().chain([index]).collect();
                among.dedup();
                violations.push(Finding::new(anomaly, among));
            }
        }
    }

    /// Finds messages that no consumer received.
    fn find_lost(
        &self,
        partitions: &BTreeMap<u32, Partition>,
        seen: &BTreeSet<MessageId>,
        violations: &mut Vec<Finding>,
    ) {
        // The furthest position that was polled in each partition, and the operation that polled it.
        let mut read: BTreeMap<u32, (usize, u32)> = BTreeMap::new();
        for (index, operation) in
            self.numbered().filter(|(_, it)| it.status == CommitStatus::Committed)
        {
            for message in &operation.polled {
                let of = partitions.get(&message.key).and_then(|of| of.indexes.get(&message.value));
                if let Some(PositionRange { first, .. }) = of {
                    let last = read.entry(message.key).or_insert((*first, index));
                    *last = (*last).max((*first, index));
                }
            }
        }
        for (index, operation) in self.numbered() {
            if !Self::has_happened(operation, seen) {
                continue;
            }
            for &Message { key, value, .. } in &operation.sent {
                if seen.contains(&(key, value)) {
                    continue;
                }
                let of = partitions.get(&key).and_then(|of| of.indexes.get(&value));
                let is_passed = |until: usize| of.is_some_and(|of| of.last <= until);
                let later = read.get(&key).filter(|(until, _)| is_passed(*until));
                if let Some((_, reader)) = later {
                    let anomaly = Anomaly::Skipped { key, value };
                    violations.push(Finding::new(anomaly, [index, *reader]));
                } else if operation.status == CommitStatus::Committed {
                    violations.push(Finding::new(Anomaly::Unseen { key, value }, [index]));
                }
            }
        }
    }

    /// Finds consumers that skip messages or move backwards, and producers whose messages were reordered.
    fn find_jumps(&self, partitions: &BTreeMap<u32, Partition>, report: &mut Report) {
        // For each client and partition, track the last message polled and the last message sent.
        let mut polled: BTreeMap<(u32, u32), (u32, u32)> = BTreeMap::new();
        let mut sent: BTreeMap<(u32, u32), (u32, u32)> = BTreeMap::new();
        let step = |key: u32, from: u32, to: u32| {
            let indexes = &partitions.get(&key)?.indexes;
            let [from, to] = [from, to].map(|value| i64::try_from(indexes.get(&value)?.last).ok());
            Some(to? - from?)
        };
        for (index, operation) in self.numbered() {
            let client = operation.client;
            if let Some(keys) = &operation.assigned {
                let stays = |(of, key): &(u32, u32)| *of != client || keys.contains(key);
                polled.retain(|name, _| stays(name));
                sent.retain(|name, _| stays(name));
                continue;
            }
            let mut within: BTreeMap<u32, u32> = BTreeMap::new();
            for &Message { key, value: to, .. } in &operation.polled {
                let (from, before) = match within.insert(key, to) {
                    Some(from) => (from, index),
                    None => match polled.get(&(client, key)) {
                        Some(last) => *last,
                        None => continue,
                    },
                };
                let is_back = match step(key, from, to) {
                    Some(1) | None => continue,
                    Some(step) => step < 1,
                };
                if before == index && operation.rebalanced.contains(&key) {
                    continue;
                }
                let mut among = vec![before, index];
                among.dedup();
                let finding = Finding::new(Anomaly::Polled { key, from, to, is_back }, among);
                // A member of a consumer group may skip ahead or move backwards between two polls, because the
                // partition may have been assigned to another consumer in the meantime.
                let is_allowed = self.is_subscribed && before != index;
                if is_allowed { &mut report.notes } else { &mut report.violations }.push(finding);
            }
            // A failed operation does not advance the consumer's position.
            if operation.status == CommitStatus::Committed {
                polled.extend(within.into_iter().map(|(key, last)| ((client, key), (last, index))));
            }
            if operation.status == CommitStatus::Undone {
                continue;
            }
            for &Message { key, value: to, .. } in &operation.sent {
                if let Some((from, before)) = sent.insert((client, key), (to, index))
                    && step(key, from, to).is_some_and(|step| step < 1)
                {
                    let mut among = vec![before, index];
                    among.dedup();
                    let finding = Finding::new(Anomaly::SentBack { key, from, to }, among);
                    report.violations.push(finding);
                }
            }
        }
    }

    /// Finds messages that were polled before they were sent, and dependency cycles between operations that send and
    /// poll messages.
    fn find_cycle(&self, senders: &Senders, violations: &mut Vec<Finding>) {
        let mut names: BTreeMap<MessageId, u32> = BTreeMap::new();
        let mut name = |message: &Message| {
            let next = u32::try_from(names.len()).expect("fewer than 2^32 messages");
            *names.entry((message.key, message.value)).or_insert(next)
        };
        let mut history = TransactionHistory::default();
        let has_messages = |(_, it): &(u32, &Operation)| it.sent.len() + it.polled.len() > 0;
        let operations: Vec<(u32, &Operation)> = self.numbered().filter(has_messages).collect();
        for (_, operation) in &operations {
            let own = |message: &Message| {
                operation.sent.iter().any(|it| (it.key, it.value) == (message.key, message.value))
            };
            let is_sent = |message: &&Message| {
                let sender = senders.get(&(message.key, message.value));
                let sender = sender.map(|sender| self.operations[*sender as usize].status);
                sender.is_some_and(|status| status != CommitStatus::Undone) && !own(message)
            };
            // Model each message as a separate write-once register.
            let polled: Vec<u32> = operation.polled.iter().filter(is_sent).map(&mut name).collect();
            let sent: Vec<u32> = operation.sent.iter().map(&mut name).collect();
            let polled = polled.into_iter().map(|object| Access::Read { object, value: Some(0) });
            let sent = sent.into_iter().map(|object| Access::Write { object, value: 0 });
            let accesses: Vec<Access<'_>> = polled.chain(sent).collect();
            history.add(operation.client, operation.status, operation.open.clone(), &accesses);
        }
        let verdict =
            history.check_keeping(ConsistencyModel::ReadCommitted, RequiredOrder::Time, 1 << 20);
        if let Verdict::Violated(found) = verdict {
            let among = found.among.iter().map(|index| operations[*index as usize].0);
            violations.push(Finding::new(Anomaly::Circle, among));
        }
    }
}

/// Finds offsets that hold more than one message, and messages that appear at more than one offset.
fn find_offsets(partitions: &BTreeMap<u32, Partition>, violations: &mut Vec<Finding>) {
    for (&key, partition) in partitions {
        let mut first: BTreeMap<u32, (u64, u32)> = BTreeMap::new();
        for (&offset, messages) in &partition.offsets {
            if let [(one, index), (other, other_place), ..] = messages[..] {
                let anomaly = Anomaly::SameOffset { key, offset, values: [one, other] };
                violations.push(Finding::new(anomaly, [index, other_place]));
            }
            for &(value, index) in messages {
                let (before, of) = *first.entry(value).or_insert((offset, index));
                if before != offset {
                    let offsets = [before, offset];
                    let anomaly = Anomaly::SeveralOffsets { key, value, offsets };
                    violations.push(Finding::new(anomaly, [of, index]));
                }
            }
        }
    }
}
