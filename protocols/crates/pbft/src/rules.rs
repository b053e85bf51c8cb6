//! The rules on which PBFT rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{
    Batch, Certificate, Pbft, Proposal, Record, Sealed, Sequence, View, ViewChange, Vote, quorum,
    tolerated,
};

/// Quorums and votes.
impl<M: Machine> Pbft<M> {
    /// Two sets of this size share more than f nodes, and so an honest one, and the honest nodes alone are enough: 2f + 1,
    /// if there are 3f + 1 nodes.
    pub(super) fn quorum(&self) -> usize {
        let quorum = quorum(self.nodes);
        let is_fixed = self.flaw == Some(Flaw::Quorum2fPlus1);
        if is_fixed { 2 * tolerated(self.nodes) + 1 } else { quorum }
    }

    /// A vote is for one batch.
    pub(super) fn is_for(&self, vote: Vote, meant: Vote) -> bool {
        let any_batch = self.flaw == Some(Flaw::VotesNotPerDigest);
        vote == meant || any_batch && Vote { digest: meant.digest, ..vote } == meant
    }

    /// The backups among the nodes that prepared a batch. The primary's proposal is its vote, and it has no second one
    /// (§4.2).
    pub(super) fn backups(&self, mut preparers: NodeSet, primary: NodeId) -> NodeSet {
        preparers.remove(primary);
        if self.flaw == Some(Flaw::PrimaryCountsAsPreparer) {
            preparers.insert(primary);
        }
        preparers
    }

    /// The replicas that make a batch committed: with fewer, the honest ones among them are too few to be in every quorum.
    pub(super) fn commit_quorum(&self) -> usize {
        let quorum = self.quorum();
        if self.flaw == Some(Flaw::CommitQuorumTooSmall) { quorum - 1 } else { quorum }
    }

    /// Whether a sequence number lies above a low water mark, and not too far: a Byzantine primary could use up all numbers,
    /// and fill the memory (§4.2).
    pub(super) fn is_between(&self, low: Sequence, sequence: Sequence) -> bool {
        let is_between = low < sequence && sequence <= self.high_mark(low);
        is_between || self.flaw == Some(Flaw::NoWaterMarks)
    }
}

/// A proof covers its whole statement: otherwise a prepare would count as a commit, and one sequence number as another.
pub(super) fn covers_digest_alone(flaw: Option<Flaw>) -> bool {
    flaw == Some(Flaw::SignsDigestOnly)
}

/// The order of batches.
impl<M: Machine> Pbft<M> {
    /// A proposal is on disk before a backup hears of it: after a crash, the primary must not give its number to another
    /// batch.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, proposal: &Proposal<M::Command>) {
        if self.flaw != Some(Flaw::SequenceReuse) {
            cx.persist(Record::Accepted(proposal.clone()));
        }
    }

    /// A replica knows the last request of each client, and repeats its reply instead of executing it again: a client cannot
    /// tell a lost reply from a lost request (§4.1).
    pub(super) fn recognises_retries(&self) -> bool {
        self.flaw != Some(Flaw::ExecutesAgain)
    }

    /// The next batch to execute, if it is committed: all replicas execute the batches in the order of their numbers.
    pub(super) fn next_committed(&self) -> Option<(Sequence, Rc<Certificate<M::Command>>)> {
        let next = self.state.executed().next();
        let committed = |sequence: Sequence| {
            let certificate = self.slots.get(&sequence)?.committed.as_ref()?;
            Some((sequence, Rc::clone(certificate)))
        };
        if self.flaw == Some(Flaw::ExecutesOutOfOrder) {
            return self.slots.range(next..).find_map(|(&sequence, _)| committed(sequence));
        }
        committed(next)
    }
}

/// View changes.
impl<M: Machine> Pbft<M> {
    /// Whether this is the primary of a view that has begun.
    pub(super) fn is_primary(&self) -> bool {
        let view = if self.flaw == Some(Flaw::RoleIsFixed) { View(0) } else { self.view };
        self.entered && view.primary(self.nodes) == self.me
    }

    /// A backup that waits for a request suspects the primary after a time: it may have crashed.
    pub(super) fn suspects(&self) -> bool {
        self.entered && self.flaw != Some(Flaw::NeverSuspects)
    }

    /// Only the execution of a request gives the primary more time, and no other message: it may answer, and serve no
    /// request (§4.5.2).
    #[track_caller]
    pub(super) fn hear(&mut self, cx: &mut Context<Self>, from: NodeId) {
        if self.flaw == Some(Flaw::SignOfLifeSuffices)
            && from == self.view.primary(self.nodes)
            && let Some(awaited) = self.awaited.take()
        {
            self.start_timer(cx, awaited);
        }
    }

    /// The timeouts by which a backup prolongs its patience. They end with the execution of a request: otherwise each fault
    /// would make the next one last longer.
    pub(super) fn timeouts_after_execution(&self) -> u32 {
        if self.flaw == Some(Flaw::StaysPatient) { self.timeouts } else { 0 }
    }

    /// The batches that may have been executed, by these certificates: of each sequence number the one that was prepared
    /// last, because the primary of that view knew the earlier ones.
    pub(super) fn may_be_executed<'a>(
        &self,
        changes: &'a [Rc<Sealed<ViewChange<M::Command>>>],
        after: Sequence,
    ) -> BTreeMap<Sequence, (View, &'a Batch<M::Command>)> {
        let mut latest = BTreeMap::new();
        if self.flaw == Some(Flaw::NewViewIgnoresCertificates) {
            return latest;
        }
        for certificate in changes.iter().flat_map(|change| &change.prepared) {
            let Some(about) = certificate.about().filter(|about| about.sequence > after) else {
                continue;
            };
            let known = latest.entry(about.sequence).or_insert((about.view, &certificate.batch));
            let is_later = match self.flaw {
                Some(Flaw::OldestCertificateWins) => about.view < known.0,
                _ => known.0 < about.view,
            };
            if is_later {
                *known = (about.view, &certificate.batch);
            }
        }
        latest
    }
}
