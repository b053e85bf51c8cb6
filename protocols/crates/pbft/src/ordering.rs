//! Normal-case operation: the primary assigns a sequence number to a batch, and a quorum ensures that no other batch
//! gets the same number (§4.2).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Pbft;
use super::authenticator::SignedStatement;
use super::statements::{Batch, Certificate, Phase, Proposal, Request, SequenceNumber, Vote};
use super::wire::{Message, Record, Reply};

/// The proposal, votes and certificates for one sequence number.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct LogSlot<C> {
    /// The latest proposal accepted from a primary.
    pub(super) proposal: Option<Proposal<C>>,
    /// Each replica's vote in each phase, from the highest view in which it voted.
    votes: SortedMap<(Phase, NodeId), SignedStatement<Vote>>,
    /// The prepare certificate from the latest view in which a batch was prepared.
    pub(super) prepared: Option<Rc<Certificate<C>>>,
    /// The proof that a batch is committed at this sequence number, or `None` if this replica has no such proof yet.
    pub(super) committed: Option<Rc<Certificate<C>>>,
}

impl<C> Default for LogSlot<C> {
    fn default() -> Self {
        Self { proposal: None, votes: SortedMap::new(), prepared: None, committed: None }
    }
}

impl<M: StateMachine> Pbft<M> {
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, command: M::Command) {
        if let Some(output) = self.state.output(id).filter(|_| self.recognises_retries()) {
            cx.reached("duplicate_request_answered");
            return cx.reply(id, Reply { view: self.view, output: output.clone() });
        }
        let request = Request::from_client(id, command);
        if self.entered && !self.is_primary() {
            cx.send(self.view.primary(self.nodes), Message::Request(request.clone()));
        }
        self.admit(cx, request);
    }

    /// Queues a request for execution, and proposes it if this replica is the primary.
    pub(super) fn admit(&mut self, cx: &mut Context<Self>, request: Request<M::Command>) {
        self.wait_for(request);
        self.propose(cx);
        self.update_timer(cx);
    }

    fn wait_for(&mut self, request: Request<M::Command>) {
        let id = request.id();
        let known = self.waiting.iter().position(|other| other.id().client == id.client);
        let latest = known.map_or(0, |place| self.waiting[place].id().number);
        let is_past = self.state.is_past(id) && self.recognises_retries();
        if !is_past && latest < id.number {
            // Remove any earlier request from this client. The client has sent a newer request, so it is no longer
            // waiting for the earlier reply.
            known.map(|place| self.waiting.remove(place));
            self.waiting.push(request);
        }
    }

    /// If this replica is the primary, assigns sequence numbers to the waiting requests and proposes them.
    pub(super) fn propose(&mut self, cx: &mut Context<Self>) {
        while let Some(batch) = self.next_batch() {
            let sequence = self.last_assigned().next();
            if !self.is_in_window(sequence) {
                return cx.reached("window_full");
            }
            let (phase, view, digest) = (Phase::PrePrepare, self.view, batch.digest());
            let vote = self.authenticator.seal(cx, Vote { phase, view, sequence, digest });
            let proposal = Proposal { vote, batch };
            self.persist(cx, &proposal);
            cx.broadcast(Message::PrePrepare(proposal.clone()));
            self.accept(cx, proposal);
        }
    }

    fn next_batch(&self) -> Option<Batch<M::Command>> {
        let in_flight = || self.last_assigned().0 - self.state.executed().0;
        if self.waiting.is_empty()
            || !self.is_primary()
            || in_flight() >= self.config.max_in_flight.get()
        {
            return None;
        }
        let given = self.proposals().flat_map(|proposal| proposal.batch.requests());
        let given: SortedSet<RequestId> = given.map(Request::id).collect();
        let waiting = self.waiting.iter().filter(|request| !given.contains(&request.id()));
        let requests: Vec<_> = waiting.take(self.config.max_batch.get()).cloned().collect();
        (!requests.is_empty()).then(|| Batch::new(requests))
    }

    /// Returns the proposals in the current view that have not been executed yet.
    fn proposals(&self) -> impl DoubleEndedIterator<Item = &Proposal<M::Command>> {
        let slots = self.slots.range(self.state.executed().next()..);
        let proposals = slots.filter_map(|(_, slot)| slot.proposal.as_ref());
        proposals.filter(|proposal| proposal.vote.view == self.view)
    }

    /// Returns the highest sequence number that is in use in this view.
    fn last_assigned(&self) -> SequenceNumber {
        let carried =
            self.new_view.as_ref().map_or(SequenceNumber(0), |new_view| new_view.reaches());
        let proposed =
            self.proposals().next_back().map_or(SequenceNumber(0), |last| last.vote.sequence);
        self.state.executed().max(carried).max(proposed)
    }

    pub(super) fn on_pre_prepare(
        &mut self,
        cx: &mut Context<Self>,
        proposal: Proposal<M::Command>,
    ) {
        let vote = *proposal.vote;
        let is_from_primary = vote.phase == Phase::PrePrepare
            && self.authenticator.author(&proposal.vote) == Some(vote.view.primary(self.nodes))
            && vote.digest == proposal.batch.digest();
        if !is_from_primary || !self.entered || vote.view != self.view {
            return;
        }
        if !self.is_in_window(vote.sequence) {
            return cx.reached("beyond_water_marks");
        }
        let known = self.slots.get(&vote.sequence).and_then(|slot| slot.proposal.as_ref());
        match known.map(|known| *known.vote).filter(|known| known.view == vote.view) {
            Some(known) if known != vote => cx.reached("conflicting_proposals"),
            Some(_) => {}
            None => {
                // Persist the proposal before accepting it. Otherwise, after a crash, the replica could prepare a
                // different batch for the same sequence number.
                cx.persist(Record::Accepted(proposal.clone()));
                self.accept(cx, proposal);
                self.update_timer(cx);
            }
        }
    }

    /// Accepts a proposal. From then on, the replica will not prepare any other batch with the same sequence number in
    /// this view.
    pub(super) fn accept(&mut self, cx: &mut Context<Self>, proposal: Proposal<M::Command>) {
        let about = *proposal.vote;
        for request in proposal.batch.requests() {
            self.wait_for(request.clone());
        }
        self.slots.entry(about.sequence).or_default().proposal = Some(proposal);
        if !self.is_primary() {
            self.vote(cx, Phase::Prepare, about);
        }
        self.advance(cx, about.sequence);
    }

    /// Broadcasts a vote and counts it locally.
    fn vote(&mut self, cx: &mut Context<Self>, phase: Phase, about: Vote) {
        let vote = self.authenticator.seal(cx, Vote { phase, ..about });
        let slot = self.slots.entry(about.sequence).or_default();
        slot.votes.insert((phase, self.me), vote.clone());
        cx.broadcast(Message::Vote(vote));
    }

    /// Counts a vote. For each replica, only its vote from the highest view is kept, so that a Byzantine node cannot
    /// exhaust this node's memory by voting in many views.
    pub(super) fn on_vote(&mut self, cx: &mut Context<Self>, vote: SignedStatement<Vote>) {
        let Some(author) = self.authenticator.author(&vote) else { return };
        let sequence = vote.sequence;
        if !self.is_in_window(sequence) {
            return;
        }
        let votes = &mut self.slots.entry(sequence).or_default().votes;
        let known = votes.get(&(vote.phase, author));
        if known.is_none_or(|known| known.view < vote.view) {
            votes.insert((vote.phase, author), vote);
            self.advance(cx, sequence);
        }
    }

    /// Prepares and commits the proposal for `sequence`, if it has enough votes.
    fn advance(&mut self, cx: &mut Context<Self>, sequence: SequenceNumber) {
        let Some(slot) = self.slots.get(&sequence) else { return };
        let Some(proposal) = &slot.proposal else { return };
        let about = *proposal.vote;
        let is_committed = slot.committed.is_some();
        let prepared = slot.prepared.as_ref().and_then(|known| known.about()).map(|vote| vote.view);
        // Do not prepare batches during a view change, because the replica has already reported which batches it has
        // prepared.
        if self.entered && about.view == self.view && prepared < Some(self.view) {
            self.prepare(cx, about);
        }
        if !is_committed {
            self.commit(cx, about);
        }
    }

    /// Prepares a batch once a quorum has accepted it. No conflicting batch can then be prepared in this view.
    fn prepare(&mut self, cx: &mut Context<Self>, about: Vote) {
        let Some(slot) = self.slots.get(&about.sequence) else { return };
        let Some(proposal) = &slot.proposal else { return };
        let preparers = self.preparers(slot.votes_in(Phase::Prepare), about);
        if preparers.len() < self.prepare_quorum() {
            return;
        }
        let certificate =
            slot.build_certificate(proposal, Phase::Prepare, |node| preparers.contains(node));
        // Persist the certificate before voting to commit. Otherwise, crashes could erase the evidence for a batch that
        // a quorum has committed, and a later primary would not find that batch.
        cx.persist(Record::Prepared(Rc::clone(&certificate)));
        self.slots.entry(about.sequence).or_default().prepared = Some(certificate);
        self.vote(cx, Phase::Commit, about);
    }

    /// Commits a batch once a quorum has prepared it, which guarantees that every later primary will find it.
    fn commit(&mut self, cx: &mut Context<Self>, about: Vote) {
        let Some(slot) = self.slots.get(&about.sequence) else { return };
        let Some(proposal) = &slot.proposal else { return };
        let voters = self.voters(slot.votes_in(Phase::Commit), Phase::Commit, about);
        if voters.len() >= self.commit_quorum() {
            let certificate =
                slot.build_certificate(proposal, Phase::Commit, |node| voters.contains(node));
            self.slots.entry(about.sequence).or_default().committed = Some(certificate);
            if about.sequence > self.state.executed().next() {
                cx.reached("committed_out_of_order");
            }
            self.execute(cx);
        }
    }

    /// Resends this replica's votes in the current view after a restart.
    pub(super) fn resend_votes(&mut self, cx: &mut Context<Self>) {
        let proposals: Vec<Vote> = self.proposals().map(|proposal| *proposal.vote).collect();
        for &about in &proposals {
            if !self.is_primary() {
                self.vote(cx, Phase::Prepare, about);
            }
            let prepared = self.slots[&about.sequence].prepared.as_ref();
            if prepared.and_then(|known| known.about()).is_some_and(|vote| vote.view == self.view) {
                self.vote(cx, Phase::Commit, about);
            }
        }
        // Votes are counted when one arrives, and a replica without peers receives none.
        if self.nodes == 1 {
            proposals.iter().for_each(|about| self.advance(cx, about.sequence));
        }
        self.update_timer(cx);
    }
}

impl<C: Clone> LogSlot<C> {
    /// Returns the votes in `phase` with their authors. Their signatures were already verified on arrival.
    fn votes_in(&self, phase: Phase) -> impl Iterator<Item = (NodeId, &Vote)> {
        let votes = self.votes.iter().filter(move |((of, _), _)| *of == phase);
        votes.map(|((_, node), vote)| (*node, &**vote))
    }

    /// Builds a certificate for `proposal` from the votes cast in `phase` by the nodes for which `counts` returns
    /// `true`.
    fn build_certificate(
        &self,
        proposal: &Proposal<C>,
        phase: Phase,
        counts: impl Fn(NodeId) -> bool,
    ) -> Rc<Certificate<C>> {
        let mut votes = Vec::with_capacity(self.votes.len() + 1);
        votes.extend((phase == Phase::Prepare).then(|| proposal.vote.clone()));
        let counted = self.votes.iter().filter(|((of, node), _)| *of == phase && counts(*node));
        votes.extend(counted.map(|(_, vote)| vote.clone()));
        Rc::new(Certificate { batch: proposal.batch.clone(), votes })
    }

    /// Returns the votes that `node` has cast.
    pub(super) fn votes_of(&self, node: NodeId) -> impl Iterator<Item = &SignedStatement<Vote>> {
        self.votes.iter().filter(move |((_, of), _)| *of == node).map(|(_, vote)| vote)
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{batch_of, deliver, flawed, node, pre_prepare, vote};
    use super::*;

    #[test]
    fn a_quorum_prepares_and_commits_a_batch_before_it_is_executed() {
        let (mut node, batch) = (node(1), batch_of(1));
        let accepted = ["write Accepted", "flush", "-> * Prepare", "timer Patience in 400ms"];
        assert_eq!(deliver(&mut node, pre_prepare(0, 1, &batch)), accepted);
        let prepared = ["write Prepared", "flush", "-> * Commit"];
        assert_eq!(deliver(&mut node, vote(2, Phase::Prepare, 0, 1, &batch)), prepared);
        assert!(deliver(&mut node, vote(0, Phase::Commit, 0, 1, &batch)).is_empty());
        let executed = deliver(&mut node, vote(3, Phase::Commit, 0, 1, &batch));
        assert_eq!(executed, ["=> c1#1 done", "cancel Patience"]);
    }

    #[test]
    fn neither_votes_for_another_batch_count_nor_those_of_the_primary() {
        let (batch, other) = (batch_of(1), Batch::null());
        let other_vote = || vote(2, Phase::Prepare, 0, 1, &other);
        let primary_vote = || vote(0, Phase::Prepare, 0, 1, &batch);
        let mut correct = node(1);
        deliver(&mut correct, pre_prepare(0, 1, &batch));
        assert!(deliver(&mut correct, other_vote()).is_empty());
        assert!(deliver(&mut correct, primary_vote()).is_empty());
        let mut with_flaw = flawed(1, Flaw::VotesNotPerDigest);
        deliver(&mut with_flaw, pre_prepare(0, 1, &batch));
        assert_eq!(deliver(&mut with_flaw, other_vote())[0], "write Prepared");
        let mut with_flaw = flawed(1, Flaw::PrimaryCountsAsPreparer);
        let effects = deliver(&mut with_flaw, pre_prepare(0, 1, &batch));
        assert!(effects.contains(&"write Prepared".to_owned()), "no other node has seen it");
    }

    #[test]
    fn a_number_has_one_batch_in_a_view_and_lies_between_the_water_marks() {
        let mut node = node(1);
        deliver(&mut node, pre_prepare(0, 1, &batch_of(1)));
        assert_eq!(
            deliver(&mut node, pre_prepare(0, 1, &batch_of(2))),
            ["reached conflicting_proposals"]
        );
        let beyond = pre_prepare(0, 33, &batch_of(2));
        assert_eq!(deliver(&mut node, beyond), ["reached beyond_water_marks"]);
    }
}
