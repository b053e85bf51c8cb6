//! The rules that the correctness of PBFT depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{
    Batch, Certificate, Pbft, Proposal, Record, SequenceNumber, SignedStatement, View, ViewChange,
    Vote, quorum, tolerated,
};

/// Quorums and votes.
impl<M: StateMachine> Pbft<M> {
    /// Returns the quorum size, which is 2f + 1 in a cluster of 3f + 1 nodes with at most f Byzantine nodes. Any two
    /// quorums have more than f nodes in common, so they share at least one honest node. The size is also small enough
    /// for the honest nodes to form a quorum on their own.
    pub(super) fn quorum(&self) -> usize {
        let quorum = quorum(self.nodes);
        let is_fixed = self.config.flaw == Some(Flaw::Quorum2fPlus1);
        if is_fixed { 2 * tolerated(self.nodes) + 1 } else { quorum }
    }

    /// Returns whether `vote` matches the expected vote. The digests must match too, so that a vote for one batch never
    /// counts for another.
    pub(super) fn vote_matches(&self, vote: Vote, expected: Vote) -> bool {
        vote == expected
            || self.config.flaw == Some(Flaw::VotesNotPerDigest)
                && Vote { digest: expected.digest, ..vote } == expected
    }

    /// Removes the primary from `preparers`. Its proposal already counts as its vote, so it must not be counted twice
    /// (§4.2).
    pub(super) fn backups(&self, mut preparers: NodeSet, primary: NodeId) -> NodeSet {
        preparers.remove(primary);
        if self.config.flaw == Some(Flaw::PrimaryCountsAsPreparer) {
            preparers.insert(primary);
        }
        preparers
    }

    /// Returns the number of votes needed to commit a batch, which is a full quorum. With fewer votes, a later quorum
    /// might not include any honest node that voted for the batch.
    pub(super) fn commit_quorum(&self) -> usize {
        let quorum = self.quorum();
        if self.config.flaw == Some(Flaw::CommitQuorum2f) { quorum - 1 } else { quorum }
    }

    /// Returns whether `sequence` is in the window that starts after `low`. Without this bound, a Byzantine primary
    /// could exhaust the sequence numbers and the replicas' memory (§4.2).
    pub(super) fn is_between(&self, low: SequenceNumber, sequence: SequenceNumber) -> bool {
        let is_between = low < sequence && sequence <= self.high_mark(low);
        is_between || self.config.flaw == Some(Flaw::NoWaterMarks)
    }
}

/// Returns whether signatures wrongly cover only the digest. They must cover the whole statement, or a vote could be
/// reused for a different phase or sequence number.
pub(super) fn signs_digest_only(flaw: Option<Flaw>) -> bool {
    flaw == Some(Flaw::SignsDigestOnly)
}

/// Rules for ordering and executing batches.
impl<M: StateMachine> Pbft<M> {
    /// Persists a proposal before it is sent, so that the primary does not reuse its sequence number after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, proposal: &Proposal<M::Command>) {
        if self.config.flaw != Some(Flaw::SequenceReuse) {
            cx.persist(Record::Accepted(proposal.clone()));
        }
    }

    /// Returns whether the replica detects retried requests. A correct replica remembers each client's last request,
    /// and answers a retry with the cached reply instead of executing it again. Clients have to retry because they
    /// cannot tell a lost reply from a lost request (§4.1).
    pub(super) fn recognises_retries(&self) -> bool {
        self.config.flaw != Some(Flaw::RetryNotDeduplicated)
    }

    /// Returns the next batch to execute, if it is committed. All replicas must execute batches in sequence order.
    pub(super) fn next_committed(&self) -> Option<(SequenceNumber, Rc<Certificate<M::Command>>)> {
        let next = self.state.executed().next();
        let committed = |sequence: SequenceNumber| {
            let certificate = self.slots.get(&sequence)?.committed.as_ref()?;
            Some((sequence, Rc::clone(certificate)))
        };
        if self.config.flaw != Some(Flaw::ExecutesOutOfOrder) {
            return committed(next);
        }
        self.slots.range(next..).find_map(|(&sequence, _)| committed(sequence))
    }
}

/// View changes.
impl<M: StateMachine> Pbft<M> {
    /// Returns whether this replica is the primary of a view that has started.
    pub(super) fn is_primary(&self) -> bool {
        let view =
            if self.config.flaw != Some(Flaw::PrimaryNeverRotates) { self.view } else { View(0) };
        self.entered && view.primary(self.nodes) == self.me
    }

    /// Returns whether the replica runs a timer while it has pending requests. This timer is how it detects that the
    /// primary has crashed.
    pub(super) fn times_requests(&self) -> bool {
        self.entered && self.config.flaw != Some(Flaw::NoViewChangeTimer)
    }

    /// Called when a message arrives from `from`. Does nothing unless the `any_message_resets_timeout` flaw is enabled.
    ///
    /// Receiving a message must not restart the view-change timer, because a faulty primary can keep sending messages
    /// without serving any requests. Only executing a request counts as progress (§4.5.2).
    #[track_caller]
    pub(super) fn note_sender(&mut self, cx: &mut Context<Self>, from: NodeId) {
        if self.config.flaw == Some(Flaw::AnyMessageResetsTimeout)
            && from == self.view.primary(self.nodes)
            && let Some(awaited) = self.awaited.take()
        {
            self.start_timer(cx, awaited);
        }
    }

    /// Returns the count of consecutive timeouts after a request has been executed, which must be zero. The view-change
    /// timeout grows with this count, so without the reset, each fault would make recovery from the next fault slower.
    pub(super) fn timeouts_after_execution(&self) -> u32 {
        if self.config.flaw != Some(Flaw::TimeoutNeverResets) { 0 } else { self.timeouts }
    }

    /// Returns the batches that some replica may already have executed, according to the certificates in `changes`. For
    /// each sequence number, this picks the batch that was prepared in the highest view, because the primary of that
    /// view had already taken the earlier views' batches into account.
    pub(super) fn may_be_executed<'a>(
        &self,
        changes: &'a [Rc<SignedStatement<ViewChange<M::Command>>>],
        after: SequenceNumber,
    ) -> SortedMap<SequenceNumber, (View, &'a Batch<M::Command>)> {
        let mut latest = SortedMap::new();
        for certificate in changes.iter().flat_map(|change| &change.prepared) {
            let Some(about) = certificate.about().filter(|about| about.sequence > after) else {
                continue;
            };
            let known = latest.entry(about.sequence).or_insert((about.view, &certificate.batch));
            let is_later = if self.config.flaw != Some(Flaw::OldestCertificateWins) {
                known.0 < about.view
            } else {
                about.view < known.0
            };
            if is_later {
                *known = (about.view, &certificate.batch);
            }
        }
        if self.config.flaw == Some(Flaw::NewViewIgnoresCertificates) {
            latest.clear();
        }
        latest
    }
}
