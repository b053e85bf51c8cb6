//! Messages that a Byzantine replica can forge. The replica can only sign with its own key, so it cannot fabricate a
//! request signed by a client.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::authenticator::SignedStatement;
use super::statements::{Batch, Certificate, NewView, Phase, Proposal, ViewChange, Vote};
use super::wire::Message;
use super::{Pbft, PbftSubject};

/// The forgeries that a scenario can select by name.
pub(super) const FORGERIES: &[MessageForgery<PbftSubject>] = &[
    MessageForgery {
        name: "null_request",
        about: "proposes and votes for a no-op request at every sequence number",
        forge: null_request,
    },
    MessageForgery {
        name: "conceals_prepared",
        about: "claims in view changes that nothing was prepared",
        forge: conceals_prepared,
    },
    MessageForgery {
        name: "commits_at_once",
        about: "sends `Commit` for a batch that is not prepared yet",
        forge: commits_at_once,
    },
    MessageForgery {
        name: "far_ahead",
        about: "proposes batches at sequence numbers far beyond the water marks",
        forge: far_ahead,
    },
    MessageForgery {
        name: "relabels",
        about: "resends other replicas' signed votes as if they were for the next sequence number",
        forge: relabels,
    },
    MessageForgery {
        name: "half_proven",
        about: "authenticates its votes and checkpoints with MACs that only half of the nodes \
                    can verify",
        forge: half_proven,
    },
    MessageForgery {
        name: "swaps_the_batch",
        about: "sends valid votes for one batch, but attaches a no-op request instead of that \
                    batch",
        forge: swaps_the_batch,
    },
];

/// Replaces the batch in a proposal or vote with the null request (a no-op). All Byzantine nodes substitute the same
/// batch, which has the same effect as collusion.
fn null_request<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    let batch = Batch::null();
    let digest = batch.digest();
    match message {
        Message::PrePrepare(proposal) => {
            let vote = proposal.vote.reseal(cx, Vote { digest, ..*proposal.vote });
            Some(Message::PrePrepare(Proposal { vote, batch }))
        }
        Message::Vote(vote) => Some(Message::Vote(vote.reseal(cx, Vote { digest, ..**vote }))),
        _ => None,
    }
}

/// Omits the prepared batches from a `ViewChange` or `NewView` message.
fn conceals_prepared<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    match message {
        Message::ViewChange(change) => {
            let (stable, prepared) = (Rc::clone(&change.stable), Vec::new());
            let concealed = ViewChange::<M::Command> { view: change.view, stable, prepared };
            Some(Message::ViewChange(Rc::new(change.reseal(cx, concealed))))
        }
        Message::NewView(new_view) => {
            let (changes, proposals) = (new_view.changes.clone(), Vec::new());
            let concealed = NewView { view: new_view.view, changes, proposals };
            Some(Message::NewView(Rc::new(new_view.reseal(cx, concealed))))
        }
        _ => None,
    }
}

fn commits_at_once<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    match message {
        Message::Vote(vote) if vote.phase == Phase::Prepare => {
            Some(Message::Vote(vote.reseal(cx, Vote { phase: Phase::Commit, ..**vote })))
        }
        _ => None,
    }
}

fn far_ahead<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    let Message::PrePrepare(proposal) = message else { return None };
    let sequence = proposal.vote.sequence.plus(1_000);
    let vote = proposal.vote.reseal(cx, Vote { sequence, ..*proposal.vote });
    Some(Message::PrePrepare(Proposal { vote, batch: proposal.batch.clone() }))
}

fn relabels<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    match message {
        Message::Committed(certificate) => Some(Message::Committed(relabelled(certificate))),
        Message::ViewChange(change) => {
            let prepared = change.prepared.iter().map(|original| relabelled(original)).collect();
            let (view, stable) = (change.view, Rc::clone(&change.stable));
            let relabelled = ViewChange { view, stable, prepared };
            Some(Message::ViewChange(Rc::new(change.reseal(cx, relabelled))))
        }
        _ => None,
    }
}

fn relabelled<C: Clone>(certificate: &Certificate<C>) -> Rc<Certificate<C>> {
    let relabel = |vote: &SignedStatement<Vote>| {
        vote.with_statement(Vote { sequence: vote.sequence.next(), ..**vote })
    };
    let votes = certificate.votes.iter().map(relabel).collect();
    Rc::new(Certificate { batch: certificate.batch.clone(), votes })
}

/// Corrupts the message authentication codes (MACs) intended for odd-numbered replicas. As a result, even-numbered
/// replicas accept a proof that odd-numbered replicas reject.
fn half_proven<M: StateMachine>(
    _: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    let can_verify = |node: NodeId| node.0.is_multiple_of(2);
    match message {
        Message::Vote(vote) => vote.verifiable_only_by(can_verify).map(Message::Vote),
        Message::Checkpoint(mark) => mark.verifiable_only_by(can_verify).map(Message::Checkpoint),
        _ => None,
    }
}

/// Replaces the batch of requests but keeps the genuine votes. A receiver can only detect the forgery by checking the
/// batch against the digest in the votes.
fn swaps_the_batch<M: StateMachine>(
    cx: &mut Context<Pbft<M>>,
    message: &Message<M>,
) -> Option<Message<M>> {
    let proposal = |original: &Proposal<M::Command>| Proposal {
        vote: original.vote.clone(),
        batch: Batch::null(),
    };
    let certificate = |original: &Rc<Certificate<M::Command>>| {
        Rc::new(Certificate { batch: Batch::null(), votes: original.votes.clone() })
    };
    Some(match message {
        Message::PrePrepare(original) => Message::PrePrepare(proposal(original)),
        Message::Committed(original) => Message::Committed(certificate(original)),
        Message::ViewChange(original) => {
            let (stable, prepared) =
                (Rc::clone(&original.stable), original.prepared.iter().map(certificate).collect());
            Message::ViewChange(Rc::new(
                original.reseal(cx, ViewChange { view: original.view, stable, prepared }),
            ))
        }
        Message::NewView(original) => {
            let (changes, proposals) =
                (original.changes.clone(), original.proposals.iter().map(proposal).collect());
            Message::NewView(Rc::new(
                original.reseal(cx, NewView { view: original.view, changes, proposals }),
            ))
        }
        _ => return None,
    })
}
