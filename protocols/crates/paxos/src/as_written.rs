//! Two flawed versions of Paxos, taken from an exercise and a lecture, with only the additions needed to make them run.
//! They illustrate common mistakes and should not be used as a model.
//!
//! In both texts, each proposer numbers its ballots with a local counter, promises and acceptances are kept only in
//! memory, and replies are counted without checking their sender or ballot.
//!
//! The *exercise* does not define an acceptor, so a correct acceptor is used here. Its `propose` function reports
//! success instead of returning the chosen value. The *lecture* does define an acceptor. It tests for an accepted
//! ballot with `if accepted`, so the first ballot, number 0, is treated as if no ballot had been accepted.
//!
//! Three changes were needed to run the code: function calls become messages, a proposer continues as soon as enough
//! acceptors have replied, and the client retries after a timeout.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::learner::AcceptanceTally;
use super::proposer::BallotAttempt;
use super::{Ballot, Message, Paxos, Proposal, Value};

impl Paxos {
    pub(super) fn is_as_written(&self) -> bool {
        matches!(self.config.flaw, Some(Flaw::ReplySendersNotChecked | Flaw::IgnoresBallotZero))
    }

    /// Sends the prepare requests. This is the first part of `propose(value)` in the teaching texts.
    pub(super) fn propose_as_written(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        value: Value,
    ) {
        let first = u32::from(self.config.flaw == Some(Flaw::ReplySendersNotChecked));
        let round = first + self.last_round_used;
        self.last_round_used += 1;
        let ballot = Ballot { round, proposer: NodeId(0) };
        self.waiting = vec![(id, value)];
        self.tally = None;
        self.attempt = Some(BallotAttempt { ballot, promises: NodeSet::new(), highest: None });
        self.multicast(cx, self.roles.acceptors.clone(), Message::Prepare { ballot });
    }

    pub(super) fn on_message_as_written(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        message: &Message,
    ) {
        match *message {
            // Corresponds to `handle_prepare` in the teaching text.
            Message::Prepare { ballot } if Some(ballot) > self.promised => {
                self.promised = Some(ballot);
                let accepted = self.accepted;
                self.send(cx, from, Message::Promise { ballot, accepted });
            }
            // Corresponds to `handle_accept` in the teaching text.
            Message::Accept { proposal } if Some(proposal.ballot) >= self.promised => {
                self.promised = Some(proposal.ballot);
                self.accepted = Some(proposal);
                self.send(cx, from, Message::Accepted { proposal });
            }
            Message::Promise { accepted, .. } => self.on_promise_as_written(cx, accepted),
            Message::Accepted { .. } => self.on_accepted_as_written(cx),
            // The teaching texts ignore refusals and have no learners, so all other messages are dropped.
            Message::Prepare { .. }
            | Message::Accept { .. }
            | Message::Refused { .. }
            | Message::Ask
            | Message::Chosen { .. } => {}
        }
    }

    /// Counts a promise, and sends the accept requests once there are enough promises. This is the second part of
    /// `propose(value)` in the teaching texts.
    fn on_promise_as_written(&mut self, cx: &mut Context<Self>, accepted: Option<Proposal>) {
        let majority = self.majority();
        let counts = |accepted: &Proposal| {
            self.config.flaw != Some(Flaw::IgnoresBallotZero) || accepted.ballot.round != 0
        };
        let Some(attempt) =
            self.attempt.as_mut().filter(|attempt| attempt.promises.len() < majority)
        else {
            return;
        };
        count_silent(&mut attempt.promises, self.roles.acceptors.iter());
        attempt.highest = attempt.highest.max(accepted.filter(counts));
        if attempt.promises.len() < majority {
            return;
        }
        let Some(&(_, own)) = self.waiting.first() else { return };
        let value = attempt.highest.map_or(own, |highest| highest.value);
        let proposal = Proposal { ballot: attempt.ballot, value };
        self.tally = Some(AcceptanceTally { latest: proposal, by: NodeSet::new() });
        self.multicast(cx, self.roles.acceptors.clone(), Message::Accept { proposal });
    }

    /// Counts an acceptance, and replies to the client once there are enough acceptances. This is the last part of
    /// `propose(value)` in the teaching texts.
    fn on_accepted_as_written(&mut self, cx: &mut Context<Self>) {
        let majority = self.majority();
        let Some(tally) = &mut self.tally else { return };
        count_silent(&mut tally.by, self.roles.acceptors.iter());
        if tally.by.len() < majority {
            return;
        }
        let value = tally.latest.value;
        (self.tally, self.attempt) = (None, None);
        for (request, asked) in std::mem::take(&mut self.waiting) {
            // In the exercise version, `propose` only returns `True`, so the client assumes that its own value was
            // chosen. Model this by replying with the value that the client proposed.
            let returns_chosen = self.config.flaw == Some(Flaw::IgnoresBallotZero);
            cx.reply(request, if returns_chosen { value } else { asked });
        }
    }
}
