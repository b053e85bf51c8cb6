//! The quantities that a sweep can measure: the cost of comparisons.

use sim_protocol_parts::prelude::*;

use super::{CausalKv, CausalStore};

/// Counts of a node for the quantities of a sweep.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Figures {
    /// The copies that this node would have sent if it always sent all.
    full: u64,
    /// The copies that it sent in comparisons.
    sent: u64,
    /// The hashes that it sent.
    hashes: u64,
    /// The comparisons in which it found that another node differs.
    unequal: u64,
    /// The messages that followed from these, the first hash included.
    messages: u64,
}

impl Figures {
    /// Notes a new comparison by a node with so many copies, which sends one hash.
    pub(super) const fn begins(&mut self, copies: usize) {
        self.full += copies as u64;
        self.hashes += 1;
    }

    /// Notes that the hashes of all copies differ.
    pub(super) const fn differs(&mut self) {
        self.unequal += 1;
        self.messages += 1;
    }

    /// Notes a message of a comparison with so many copies.
    pub(super) const fn sends(&mut self, copies: usize) {
        self.sent += copies as u64;
        self.messages += 1;
    }

    /// Notes a message of a comparison with so many hashes.
    pub(super) const fn sends_hashes(&mut self, hashes: usize) {
        self.hashes += hashes as u64;
        self.messages += 1;
    }

    /// The bytes that comparisons took, and those of nodes that always send all copies.
    const fn bytes(&self) -> [u64; 2] {
        [self.sent * COPY + self.hashes * HASH, self.full * COPY]
    }

    #[cfg(test)]
    pub(super) const fn sent(&self) -> u64 {
        self.sent
    }
}

/// The bytes of a copy: a key and a small value, with their version.
const COPY: u64 = 100;
/// The bytes of a hash, with its place in the tree.
const HASH: u64 = 16;

pub(super) const QUANTITIES: &[Quantity<CausalKv>] = &[
    Quantity {
        name: "copies_sent",
        about: "the number of values that anti-entropy sends, as a fraction of sending all \
                values in every exchange",
        gauge: Gauge::Share(|run| share(run, |node| [node.figures.sent, node.figures.full])),
    },
    Quantity {
        name: "bytes_sent",
        about: "the bytes that anti-entropy sends, as a fraction of sending all values (16 bytes \
                per hash, 100 per value)",
        gauge: Gauge::Share(|run| share(run, |node| node.figures.bytes())),
    },
    Quantity {
        name: "messages_each",
        about: "the messages per anti-entropy exchange that finds a \
             difference, as a percentage (400% means four)",
        gauge: Gauge::Share(|run| share(run, |it| [it.figures.messages, it.figures.unequal])),
    },
];

/// The sums of two counts over all nodes.
fn share(run: &RunOf<CausalKv>, counts: fn(&CausalStore) -> [u64; 2]) -> (u64, u64) {
    run.processes().map(counts).fold((0, 0), |(part, whole), [more, of]| (part + more, whole + of))
}
