//! The rules on which the agreement rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{COMMANDER, General, Order};

impl General {
    /// m + 1: among so many generals who relay an order, one is loyal. The generals must agree on m; it does not follow
    /// from their number.
    pub(super) fn rounds(&self) -> u32 {
        let by_number = self.flaw == Some(Flaw::TraitorsByNumber);
        let traitors = if by_number { (self.nodes - 1) / 3 } else { self.config.traitors };
        traitors + 1
    }

    /// The last general on a path is the one who relays the order: the receiver knows from whom a message comes.
    pub(super) fn is_relayed_by(&self, from: NodeId, path: &[NodeId]) -> bool {
        path.last() == Some(&from) || self.flaw == Some(Flaw::SenderNotChecked)
    }

    /// Keeps the first order that came on a path. An order that a general relayed on another path is evidence of its own.
    pub(super) fn keep(&mut self, from: NodeId, path: Vec<NodeId>, order: Order) {
        if path.len() > 2 && self.flaw == Some(Flaw::OverwritesRelays) {
            self.received.insert(vec![COMMANDER, from], order);
        } else {
            self.received.entry(path).or_insert(order);
        }
    }

    /// The length of the longest paths: an order takes one more step in each round.
    pub(super) fn longest_path(&self) -> usize {
        let rounds = if self.flaw == Some(Flaw::OverwritesRelays) { 2 } else { self.rounds() };
        rounds as usize
    }

    /// An order counts with as many signatures as there were rounds. With fewer, a traitor may have kept it back until it
    /// cannot reach the others.
    pub(super) fn is_in_time(&self, signers: &NodeSet) -> bool {
        signers.len() >= self.round as usize || self.flaw == Some(Flaw::SignaturesNotCounted)
    }
}
