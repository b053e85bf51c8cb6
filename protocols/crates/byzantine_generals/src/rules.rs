//! The rules that the correctness of Byzantine agreement depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{COMMANDER, General, Order};

impl General {
    /// Returns m + 1, so that an order relayed in every round passes through at least one loyal general. The generals
    /// must agree on m, which cannot be derived from their number.
    pub(super) fn rounds(&self) -> u32 {
        let traitors = if self.flaw != Some(Flaw::TraitorsByNumber) {
            self.config.traitors
        } else {
            (self.nodes - 1) / 3
        };
        traitors + 1
    }

    /// The last general on a path must be the sender. The receiver can verify this, because channels are authenticated.
    pub(super) fn is_relayed_by(&self, from: NodeId, path: &[NodeId]) -> bool {
        path.last() == Some(&from) || self.flaw == Some(Flaw::SenderNotChecked)
    }

    /// Stores the first order received along each path. Orders that one general relays along different paths are
    /// separate pieces of evidence.
    pub(super) fn keep(&mut self, from: NodeId, path: Vec<NodeId>, order: Order) {
        if self.flaw != Some(Flaw::OverwritesRelays) || path.len() <= 2 {
            self.received.entry(path).or_insert(order);
        } else {
            self.received.insert(vec![COMMANDER, from], order);
        }
    }

    /// Returns the maximum length of a path, which grows by one general per round.
    pub(super) fn longest_path(&self) -> usize {
        let rounds = if self.flaw != Some(Flaw::OverwritesRelays) { self.rounds() } else { 2 };
        rounds as usize
    }

    /// An order needs one signature for each round so far. With fewer, a traitor may have withheld it until it is too
    /// late to relay.
    pub(super) fn is_in_time(&self, signers: &NodeSet) -> bool {
        signers.len() >= self.round as usize || self.flaw == Some(Flaw::SignaturesNotCounted)
    }
}
