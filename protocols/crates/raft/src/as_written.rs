//! Raft as three teaching texts have it: this Raft with the mistakes of the text. Where a text is
//! silent, its reader is assumed to be right. It shows how Raft is often copied, not how it should
//! be written.
//!
//! The *exercise* calls term, vote and log persistent but keeps them in memory, counts votes
//! without checking their term, and replies to a client as soon as the leader has the entry. The
//! *lecture* takes more than half of the number of *other* nodes for a majority, which in a cluster
//! of even size is only half of all; and its vote replies carry no term. In the *lab* nodes send no
//! messages: votes are random, heartbeats are printed, and entries reach no other log.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::Raft;
use super::flaw::Flaw;

impl Flaw {
    /// The flaws that a text combines, besides those that are its own.
    pub(super) const fn components(self) -> &'static [Self] {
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
    /// The vote with which a candidate begins: its own. In the lab, `request_vote(peer)` is true in seven of ten calls,
    /// for any peer.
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
        let lead = |seat| {
            let mut node = flawed(Flaw::LabAsWritten, node(&[]));
            let mut cx = cx();
            // One peer grants its vote, the other one does not.
            cx.script(vec![seat, 1 - seat]);
            node.on_timer(&mut cx, Timer::Election);
            let sent = cx.effects().iter().any(|effect| format!("{effect:?}").starts_with("->"));
            (node.role(), node.term(), sent)
        };
        assert_eq!([lead(0), lead(1)], [("leader", Term(1), false); 2]);
    }
}
