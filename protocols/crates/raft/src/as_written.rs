//! Flaws that reproduce the versions of Raft found in three teaching texts (an exercise, a lecture and a lab),
//! including their mistakes. Anything that a text leaves unspecified is implemented correctly. These variants
//! illustrate common mistakes, and should not be used as a model.
//!
//! The *exercise* describes the term, vote and log as persistent, but keeps them in memory. It also counts votes
//! without checking their term, and replies to a client as soon as the leader has the entry.
//!
//! The *lecture* computes a majority from the number of *other* nodes, so half of an even-sized cluster counts as a
//! majority. Its vote replies also carry no term.
//!
//! In the *lab*, nodes send no messages: votes are random, heartbeats are only printed, and entries are never
//! replicated.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Raft;
use super::flaw::Flaw;

impl Flaw {
    /// Returns whether enabling this flaw enables `other`.
    #[cold]
    pub(super) fn includes(self, other: Self) -> bool {
        self == other || self.components().contains(&other)
    }

    /// Returns the simpler flaws that this flaw also enables.
    const fn components(self) -> &'static [Self] {
        match self {
            Self::VolatileVotesAndEarlyReplies => {
                &[Self::VoteNotDurable, Self::StaleVoteReply, Self::AcknowledgedBeforeCommitted]
            }
            Self::MajorityOffByOne => {
                &[Self::VoteNotDurable, Self::StaleVoteReply, Self::HalfCountsAsMajority]
            }
            Self::RandomVotesNoHeartbeats => {
                &[Self::VoteNotDurable, Self::AcknowledgedBeforeCommitted]
            }
            _ => &[],
        }
    }
}

impl<M: StateMachine> Raft<M> {
    /// Returns the votes that a candidate has when it starts an election. Normally, this is just its own vote. With the
    /// `random_votes_no_heartbeats` flaw, each peer also has a 70% chance of being counted as having voted for it.
    pub(super) fn first_votes(&self, cx: &mut Context<Self>) -> NodeSet {
        let own = [self.me].into_iter();
        if !self.has_flaw(Flaw::RandomVotesNoHeartbeats) {
            return own.collect();
        }
        let peers = self.members.others(self.me);
        own.chain(peers.iter().filter(|_| cx.chance(Probability::from_percent(70)))).collect()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::testing::{cx, flawed, node};
    use super::super::{Term, Timer};
    use super::*;

    #[test]
    fn in_the_lab_two_nodes_lead_one_term() {
        let lead = |first_vote| {
            let mut node = flawed(Flaw::RandomVotesNoHeartbeats, node(&[]));
            let mut cx = cx();
            // Exactly one of the two peers grants its vote.
            cx.script(vec![first_vote, 1 - first_vote]);
            node.on_timer(&mut cx, Timer::Election);
            let sent = cx.effects().iter().any(|effect| format!("{effect:?}").starts_with("->"));
            (node.role(), node.term(), sent)
        };
        assert_eq!([lead(0), lead(1)], [("leader", Term(1), false); 2]);
    }
}
