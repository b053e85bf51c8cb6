//! Flaws that reproduce Raft as three teaching texts present it, including their mistakes. Anything a text leaves
//! unspecified is implemented correctly. These variants show how Raft is often copied, not how it should be written.
//!
//! The *exercise* describes the term, vote and log as persistent but keeps them in memory, counts votes without
//! checking their term, and replies to a client as soon as the leader has the entry. The *lecture* computes a majority
//! from the number of *other* nodes, which is only half of an even-sized cluster, and its vote replies carry no term.
//! In the *lab*, nodes send no messages: votes are random, heartbeats are only printed, and entries are never
//! replicated.

use sim_protocol_parts::machine::Machine;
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
            Self::ExerciseAsWritten => {
                &[Self::VoteNotDurable, Self::StaleVoteReply, Self::AcknowledgedBeforeCommitted]
            }
            Self::LectureAsWritten => {
                &[Self::VoteNotDurable, Self::StaleVoteReply, Self::HalfQuorumOfEven]
            }
            Self::LabAsWritten => &[Self::VoteNotDurable, Self::AcknowledgedBeforeCommitted],
            _ => &[],
        }
    }
}

impl<M: Machine> Raft<M> {
    /// Returns the votes that a candidate starts with, normally just its own. With `LabAsWritten`, each peer's vote is
    /// added with a probability of 70 %.
    pub(super) fn first_votes(&self, cx: &mut Context<Self>) -> NodeSet {
        let own = [self.me].into_iter();
        if !self.has_flaw(Flaw::LabAsWritten) {
            return own.collect();
        }
        let peers = self.members.others(self.me);
        own.chain(peers.iter().filter(|_| cx.chance(Chance::from_percent(70)))).collect()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Protocol;

    use super::super::testing::{cx, flawed, node};
    use super::super::{Term, Timer};
    use super::*;

    #[test]
    fn in_the_lab_two_nodes_lead_one_term() {
        let lead = |first_vote| {
            let mut node = flawed(Flaw::LabAsWritten, node(&[]));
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
