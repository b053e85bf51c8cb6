//! Validation of certificates, checkpoints, view changes and new views.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Pbft;
use super::authenticator::{SignableStatement, SignedStatement};
use super::statements::{
    Batch, Certificate, CheckpointVote, NewView, Phase, Proposal, SequenceNumber, ViewChange, Vote,
};

impl<M: StateMachine> Pbft<M> {
    /// Returns the nodes that voted in `phase` for the same view, sequence number and batch as `about`.
    pub(super) fn voters<'a>(
        &self,
        votes: impl Iterator<Item = (NodeId, &'a Vote)>,
        phase: Phase,
        about: Vote,
    ) -> NodeSet {
        let expected = Vote { phase, ..about };
        votes
            .filter(|(_, vote)| self.vote_matches(**vote, expected))
            .map(|(voter, _)| voter)
            .collect()
    }

    /// Returns the backups that sent a `Prepare` matching `about`.
    pub(super) fn preparers<'a>(
        &self,
        votes: impl Iterator<Item = (NodeId, &'a Vote)>,
        about: Vote,
    ) -> NodeSet {
        let preparers = self.voters(votes, Phase::Prepare, about);
        self.backups(preparers, about.view.primary(self.nodes))
    }

    /// Returns the number of `Prepare` votes needed in addition to the primary's proposal.
    pub(super) fn prepare_quorum(&self) -> usize {
        self.quorum() - 1
    }

    /// Whether a certificate proves that its batch is prepared.
    pub(super) fn is_prepared(&self, certificate: &Certificate<M::Command>) -> bool {
        let Some((first, prepares)) = certificate.votes.split_first() else { return false };
        first.phase == Phase::PrePrepare
            && first.digest == certificate.batch.digest()
            && self.authenticator.author(first) == Some(first.view.primary(self.nodes))
            && self.preparers(self.verified(prepares), **first).len() >= self.prepare_quorum()
    }

    /// Whether a certificate proves that its batch is committed.
    pub(super) fn is_committed(&self, certificate: &Certificate<M::Command>) -> bool {
        certificate.about().is_some_and(|about| {
            let voters = self.voters(self.verified(&certificate.votes), Phase::Commit, about);
            about.digest == certificate.batch.digest() && voters.len() >= self.commit_quorum()
        })
    }

    /// Returns whether the signed votes in `proof` show that the checkpoint `mark` is stable.
    pub(super) fn is_stable(
        &self,
        mark: CheckpointVote,
        proof: &[SignedStatement<CheckpointVote>],
    ) -> bool {
        let same = self.verified(proof).filter(|(_, signed)| **signed == mark);
        same.map(|(author, _)| author).collect::<NodeSet>().len() >= self.quorum()
    }

    /// Returns whether the checkpoint and all certificates in a view-change message are valid (§4.4).
    pub(super) fn is_valid_view_change(&self, change: &ViewChange<M::Command>) -> bool {
        let low = change.stable();
        let is_stable =
            change.stable.first().is_none_or(|mark| self.is_stable(**mark, &change.stable));
        is_stable
            && change.prepared.iter().all(|certificate| {
                certificate.about().is_some_and(|about| {
                    about.view < change.view && self.is_between(low, about.sequence)
                }) && self.is_prepared(certificate)
            })
    }

    /// Returns the batches that the primary of a new view must propose again, given view-change messages from a quorum.
    /// The result includes every batch that may have been executed. This is because such a batch was prepared by a
    /// quorum, so at least one honest replica reports it in its view-change message (§4.5.1).
    pub(super) fn carried_over(
        &self,
        changes: &[Rc<SignedStatement<ViewChange<M::Command>>>],
    ) -> Vec<(SequenceNumber, Batch<M::Command>)> {
        let begins = changes.iter().map(|change| change.stable()).max().unwrap_or_default();
        let latest = self.may_be_executed(changes, begins);
        let reaches = latest.keys().next_back().copied().unwrap_or(begins);
        let batch = |sequence| {
            latest.get(&sequence).map_or_else(Batch::null, |prepared| prepared.1.clone())
        };
        (begins.0 + 1..=reaches.0)
            .map(SequenceNumber)
            .map(|number| (number, batch(number)))
            .collect()
    }

    /// Validates a new-view message. A quorum must have requested the view, and the new primary must propose exactly
    /// the batches that have to be carried over from earlier views.
    pub(super) fn is_valid_new_view(
        &self,
        new_view: &SignedStatement<NewView<M::Command>>,
    ) -> bool {
        let view = new_view.view;
        let primary = Some(view.primary(self.nodes));
        let by = self.verified(new_view.changes.iter().map(|change| &**change));
        let by: NodeSet = by.map(|(author, _)| author).collect();
        let are_valid = || {
            new_view
                .changes
                .iter()
                .all(|change| change.view == view && self.is_valid_view_change(change))
        };
        if self.authenticator.author(new_view) != primary
            || by.len() < self.quorum()
            || !are_valid()
        {
            return false;
        }
        // Only compute this list after the view-change messages have been validated. Otherwise a Byzantine node could
        // make it arbitrarily long.
        let carried = self.carried_over(&new_view.changes);
        let is_expected =
            |proposal: &Proposal<M::Command>, (sequence, batch): &(SequenceNumber, Batch<_>)| {
                let (sequence, digest) = (*sequence, batch.digest());
                *proposal.vote == Vote { phase: Phase::PrePrepare, view, sequence, digest }
                    && proposal.batch.digest() == digest
                    && self.authenticator.author(&proposal.vote) == primary
            };
        new_view.proposals.len() == carried.len()
            && new_view
                .proposals
                .iter()
                .zip(&carried)
                .all(|(proposal, carried)| is_expected(proposal, carried))
    }

    /// Returns the statements whose signature or MAC is valid, each with its author.
    fn verified<'a, T: SignableStatement + 'a>(
        &self,
        signed: impl IntoIterator<Item = &'a SignedStatement<T>>,
    ) -> impl Iterator<Item = (NodeId, &'a T)> {
        signed
            .into_iter()
            .filter_map(|signed| Some((self.authenticator.author(signed)?, &**signed)))
    }
}
