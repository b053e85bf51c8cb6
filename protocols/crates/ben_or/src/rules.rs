//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rounds::{PhaseMessages, count};
use super::wire::{BinaryValue, Phase};
use super::{BenOrNode, TerminationStrategy, quorum};

impl BenOrNode {
    /// Starts the node with no initial value. The node must not report a value until it has received one from a client
    /// or a peer.
    #[track_caller]
    pub(super) fn start(&mut self, cx: &mut Context<Self>) {
        if self.config.termination == TerminationStrategy::Detector {
            self.start_failure_detector(cx);
        }
        if self.config.flaw == Some(Flaw::ReportsUnproposedValue) {
            self.begin(cx, BinaryValue::One);
        }
    }

    /// Returns the number of nodes to wait for in each phase. This is n − f, because up to f of the n nodes may have
    /// crashed.
    pub(super) fn messages_needed(&self) -> usize {
        if self.config.flaw != Some(Flaw::WaitsForAll) { quorum(self.nodes) } else { self.nodes }
    }

    /// Given the round and phase in which a message was sent, returns the round and phase in which to count it. Returns
    /// `None` if this node has already finished that phase.
    pub(super) fn effective_phase(&self, phase: (u32, Phase)) -> Option<(u32, Phase)> {
        let present = (self.round, self.phase);
        if self.config.flaw != Some(Flaw::StaleMessagesCounted) {
            (phase >= present).then_some(phase)
        } else {
            Some(phase.max(present))
        }
    }

    /// Returns the value that a majority of nodes reported, if any. A majority of just the reports received so far is
    /// not enough, because two different values could then win the same round.
    pub(super) fn majority(&self, reports: &PhaseMessages) -> Option<BinaryValue> {
        let majority_of =
            |total| BinaryValue::BOTH.into_iter().find(|value| 2 * count(reports, *value) > total);
        let majority = majority_of(self.nodes);
        match self.config.flaw {
            Some(Flaw::MajorityOfRespondersOnly) => majority_of(reports.len()),
            Some(Flaw::HalfCountsAsMajority) => majority_of(self.nodes - 1),
            _ => majority,
        }
    }

    /// Votes for the majority value. The node must not decide yet, because other nodes may not see the same majority.
    #[track_caller]
    pub(super) fn cast_vote(&mut self, cx: &mut Context<Self>, winner: Option<BinaryValue>) {
        if self.config.flaw != Some(Flaw::DecidesInFirstPhase) || winner.is_none() {
            self.enter_phase(cx, Phase::Vote, winner);
        } else if let Some(value) = winner {
            self.decide(cx, value);
        }
    }

    /// Returns the number of matching votes needed to decide a value. This is f + 1, where f of the n nodes may crash.
    /// Every other node waits for n − f votes, so it sees at least one vote for the decided value and adopts that
    /// value.
    pub(super) fn votes_to_decide(&self) -> usize {
        let enough = self.nodes - quorum(self.nodes) + 1;
        if self.config.flaw == Some(Flaw::DecidesByOneVote) { 1 } else { enough }
    }

    /// Picks a random binary value. The adversarial scheduler cannot predict the result.
    #[track_caller]
    pub(super) fn toss(&self, cx: &mut Context<Self>) -> BinaryValue {
        let toss = BinaryValue::BOTH[usize::from(cx.choose(2) == 1)];
        if self.config.flaw == Some(Flaw::CoinIgnored) { BinaryValue::One } else { toss }
    }
}

/// Records a message in `received`, ignoring duplicates so that each sender is counted only once. Returns whether the
/// message was new.
pub(super) fn receive(
    received: &mut PhaseMessages,
    from: NodeId,
    value: Option<BinaryValue>,
    nodes: usize,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = !received.contains_key(&from);
    if is_new {
        received.insert(from, value);
    } else if flaw == Some(Flaw::DuplicatesCounted) {
        let silent = (0..).map(NodeId).take(nodes).find(|node| !received.contains_key(node));
        silent.map(|silent| received.insert(silent, value));
    }
    is_new
}
