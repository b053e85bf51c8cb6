//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{BattleOrder, COMMANDER, General};

impl General {
    /// Returns the number of rounds, which is one more than the number of traitors to tolerate. This ensures that an
    /// order relayed in every round passes through at least one loyal general. The number of traitors comes from the
    /// configuration, because it cannot be derived from the number of generals.
    pub(super) fn rounds(&self) -> u32 {
        let traitors = if self.config.flaw != Some(Flaw::UnderestimatesTraitors) {
            self.config.traitors
        } else {
            (self.nodes - 1) / 3
        };
        traitors + 1
    }

    /// Returns whether the last general on an order's relay path is the node that actually sent the message. The
    /// receiver can check this because channels are authenticated.
    pub(super) fn is_relayed_by(&self, from: NodeId, path: &[NodeId]) -> bool {
        path.last() == Some(&from) || self.config.flaw == Some(Flaw::SenderNotChecked)
    }

    /// Stores an order under the path along which it was relayed, unless that path already has an order. Orders that
    /// arrive along different paths must be stored separately, even if the same general sent them, because each is a
    /// separate piece of evidence.
    pub(super) fn record_order(&mut self, from: NodeId, path: Vec<NodeId>, order: BattleOrder) {
        if self.config.flaw != Some(Flaw::KeepsOneRelayPerSender) || path.len() <= 2 {
            self.received.entry(path).or_insert(order);
        } else {
            self.received.insert(vec![COMMANDER, from], order);
        }
    }

    /// Returns the maximum length of an order's relay path. Each round adds one general to the path.
    pub(super) fn longest_path(&self) -> usize {
        let rounds =
            if self.config.flaw != Some(Flaw::KeepsOneRelayPerSender) { self.rounds() } else { 2 };
        rounds as usize
    }

    /// Returns whether an order has at least one signature for each round so far. An order with fewer signatures must
    /// be rejected, because a traitor may have withheld it until it was too late to relay it to the other generals.
    pub(super) fn has_enough_signatures(&self, signers: &NodeSet) -> bool {
        signers.len() >= self.round as usize || self.config.flaw == Some(Flaw::SignaturesNotCounted)
    }
}
