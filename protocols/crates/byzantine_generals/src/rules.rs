//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{COMMANDER, General, Order};

impl General {
    /// Returns the number of rounds, which is one more than the number of traitors to tolerate. An order that is
    /// relayed in every round then passes through at least one loyal general. The number of traitors must be
    /// configured, because it does not follow from the number of generals.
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
    pub(super) fn record_order(&mut self, from: NodeId, path: Vec<NodeId>, order: Order) {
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

    /// Returns whether an order has at least one signature for each round so far. An order with fewer must be rejected,
    /// because a traitor may have withheld it until it was too late to relay.
    pub(super) fn has_enough_signatures(&self, signers: &NodeSet) -> bool {
        signers.len() >= self.round as usize || self.flaw == Some(Flaw::SignaturesNotCounted)
    }
}
