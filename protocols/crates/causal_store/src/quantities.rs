//! Metrics that measure the network cost of anti-entropy.

use sim_protocol_parts::prelude::*;

use super::{CausalStore, CausalStoreSubject};

/// Counters for the anti-entropy traffic that a node sends.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct AntiEntropyMetrics {
    /// The number of entries that this node would have sent if every exchange transferred all keys.
    full: u64,
    /// The number of key-value entries that this node actually sent during anti-entropy.
    sent: u64,
    /// The number of hashes sent.
    hashes: u64,
    /// The number of exchanges in which the root hashes differed.
    unequal: u64,
    /// The number of messages used by anti-entropy exchanges in which the two nodes' data differed. This includes the
    /// first message of each such exchange, which carries the root hash.
    messages: u64,
}

impl AntiEntropyMetrics {
    /// Records that this node started an exchange by sending its root hash. `copies` is the number of keys that the
    /// node stores.
    pub(super) const fn record_exchange(&mut self, copies: usize) {
        self.full += copies as u64;
        self.hashes += 1;
    }

    /// Records that a peer's root hash differed from the local one.
    pub(super) const fn record_root_mismatch(&mut self) {
        self.unequal += 1;
        self.messages += 1;
    }

    /// Records a message that carries the given number of key-value entries.
    pub(super) const fn record_copies(&mut self, copies: usize) {
        self.sent += copies as u64;
        self.messages += 1;
    }

    /// Records a message that carries the given number of hashes.
    pub(super) const fn record_hashes(&mut self, hashes: usize) {
        self.hashes += hashes as u64;
        self.messages += 1;
    }

    /// Returns two byte counts: how much was actually sent, and how much would have been sent if every exchange had
    /// transferred all keys.
    const fn bytes(&self) -> [u64; 2] {
        [self.sent * COPY + self.hashes * HASH, self.full * COPY]
    }

    #[cfg(test)]
    pub(super) const fn sent(&self) -> u64 {
        self.sent
    }
}

/// The assumed size of an entry in bytes: a key, a small value and a version.
const COPY: u64 = 100;
/// The assumed size in bytes of a hash and its position in the tree.
const HASH: u64 = 16;

pub(super) const QUANTITIES: &[MetricDefinition<CausalStoreSubject>] = &[
    MetricDefinition {
        name: "copies_sent",
        about: "the number of values that anti-entropy sends, as a fraction of sending all \
                values in every exchange",
        gauge: MeasurementFn::Share(|run| {
            share(run, |node| [node.metrics.sent, node.metrics.full])
        }),
    },
    MetricDefinition {
        name: "bytes_sent",
        about: "the bytes that anti-entropy sends, as a fraction of sending all values (16 bytes \
                per hash, 100 per value)",
        gauge: MeasurementFn::Share(|run| share(run, |node| node.metrics.bytes())),
    },
    MetricDefinition {
        name: "messages_each",
        about: "the messages per anti-entropy exchange that finds a \
             difference, as a percentage (400% means four)",
        gauge: MeasurementFn::Share(|run| {
            share(run, |node| [node.metrics.messages, node.metrics.unequal])
        }),
    },
];

/// Computes a cluster-wide ratio. `counts` returns one node's numerator and denominator, and each of them is summed
/// over all nodes.
fn share(run: &RunOf<CausalStoreSubject>, counts: fn(&CausalStore) -> [u64; 2]) -> (u64, u64) {
    run.processes().map(counts).fold((0, 0), |(part, whole), [more, of]| (part + more, whole + of))
}
