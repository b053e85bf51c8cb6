//! Checks that a stale reply never counts towards the quorum of a later request.

use sim_core::check::{HandlerInput, UpcomingStep};

use crate::prelude::*;
use crate::rows::grow_to;

/// A protocol that sends requests in rounds, and counts the replies.
pub trait QuorumProtocol: Protocol {
    /// Identifies a round of requests, for example by a Raft term or a Paxos ballot. A later round must compare greater
    /// than an earlier round.
    type Round: Copy + Ord + Hash + fmt::Debug;

    /// Classifies a message as a request or a reply, or returns `None` if it is not part of a round.
    fn exchange(message: &Self::Message) -> Option<RoundMessageKind<Self::Round>>;

    /// Returns the process's current count of replies for the quorum that `reply` would contribute to, or `None` if it
    /// is not collecting such replies.
    ///
    /// Also return `None` for a reply that is allowed to end the current round, such as a reply with a higher term.
    fn tally(&self, from: NodeId, reply: &Self::Message) -> Option<ReplyTally<Self::Round>>;
}

/// The role of a message in a round.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum RoundMessageKind<R> {
    /// A request that belongs to the given round.
    Request(R),
    /// A reply that may count towards a quorum.
    Reply,
}

/// The number of replies that a process has counted in its current round.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReplyTally<R> {
    round: R,
    count: usize,
}

impl<R> ReplyTally<R> {
    /// Creates a tally of `count` replies in `round`. A reply to a request from an earlier round must not change the
    /// tally.
    pub const fn new(round: R, count: usize) -> Self {
        Self { round, count }
    }
}

/// `replies_are_fresh`: a reply never counts towards the quorum of a later request.
///
/// The checker assigns each reply to the round of the request that was being handled when the reply was sent. It
/// ignores any round number in the reply itself, so it also catches replies that are labelled with the wrong round.
/// Replies that are not sent while handling a request are not checked.
#[derive(CustomDebug, Described)]
pub struct NoStaleQuorumReplies<P: QuorumProtocol> {
    /// Maps each reply, identified by `(sender, receiver, hash)`, to the round of the request that it answered, if
    /// known. If identical replies were sent in several rounds, they cannot be told apart, so the latest round is
    /// stored.
    answered: BTreeMap<(NodeId, NodeId, u64), Option<P::Round>>,
    /// The request or stale reply that each process is currently handling, indexed by process.
    inputs: Vec<Option<PendingInput<P::Message, P::Round>>>,
}

/// A message that a process has started to handle, in a step that the checker has not observed yet.
#[derive(Clone, Hash, Debug)]
enum PendingInput<M, R> {
    Request { from: NodeId, round: R },
    StaleReply { from: NodeId, reply: M, answered: R, before: ReplyTally<R> },
}

impl<P: QuorumProtocol> NoStaleQuorumReplies<P> {
    /// Records the replies that were sent in this step. If the step handled a stale reply, checks that the reply was
    /// not counted towards a quorum.
    #[inline(never)]
    fn check(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let input = self.inputs.get_mut(step.machine.index()).and_then(Option::take);
        for effect in step.effects {
            if let Effect::Send { to: Destination::One(to), message } = effect
                && P::exchange(message) == Some(RoundMessageKind::Reply)
            {
                let round = match input {
                    Some(PendingInput::Request { from, round }) if from == *to => Some(round),
                    _ => None,
                };
                let known =
                    self.answered.entry((step.node, *to, content(message))).or_insert(round);
                *known = known.zip(round).map(|(known, round)| known.max(round));
            }
        }
        match (input, step.state) {
            (Some(PendingInput::StaleReply { from, reply, answered, before }), Some(state))
                if state.tally(from, &reply) != Some(before) =>
            {
                Err(format!(
                    "{} counted {reply:?} from {from} towards round {:?}, but it is the reply to a \
                     request of round {answered:?}",
                    step.node, before.round
                ))
            }
            _ => Ok(()),
        }
    }

    /// Returns `PendingInput::StaleReply` if `reply` belongs to an earlier round than the round for which the receiver
    /// is currently counting replies.
    fn stale(
        &self,
        step: &UpcomingStep<'_, P>,
        from: NodeId,
        reply: &P::Message,
    ) -> Option<PendingInput<P::Message, P::Round>> {
        let before = step.state.tally(from, reply)?;
        let answered = (*self.answered.get(&(from, step.node, content(reply)))?)?;
        // Do not treat the reply as stale if its sender is in the middle of handling another request from this node.
        // The checker does not see that step while it is blocked on the disk, but the step may already have sent an
        // identical, fresh reply.
        let is_being_answered = matches!(
            self.inputs.get(from.index()),
            Some(Some(PendingInput::Request { from: asker, .. })) if *asker == step.node
        );
        (answered < before.round && !is_being_answered).then(|| PendingInput::StaleReply {
            from,
            reply: reply.clone(),
            answered,
            before,
        })
    }
}

impl<P: QuorumProtocol> Invariant<P> for NoStaleQuorumReplies<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        let HandlerInput::Message { from, message } = step.cause else { return };
        let from = NodeId(from.0);
        let input = match P::exchange(message) {
            Some(RoundMessageKind::Request(round)) => Some(PendingInput::Request { from, round }),
            Some(RoundMessageKind::Reply) => self.stale(step, from, message),
            None => return,
        };
        *grow_to(&mut self.inputs, step.machine.index()) = input;
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let is_reply = |message| P::exchange(message) == Some(RoundMessageKind::Reply);
        let has_input = matches!(self.inputs.get(step.machine.index()), Some(Some(_)));
        if has_input || step.messages().any(is_reply) { self.check(step) } else { Ok(()) }
    }

    fn corrupted(&mut self, node: NodeId) {
        self.answered.retain(|(from, ..), _| *from != node);
    }
}

impl<P: QuorumProtocol> Default for NoStaleQuorumReplies<P> {
    fn default() -> Self {
        Self { answered: BTreeMap::new(), inputs: Vec::new() }
    }
}

impl<P: QuorumProtocol> Clone for NoStaleQuorumReplies<P> {
    fn clone(&self) -> Self {
        Self { answered: self.answered.clone(), inputs: self.inputs.clone() }
    }
}

impl<P: QuorumProtocol> Hash for NoStaleQuorumReplies<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.answered, &self.inputs).hash(state);
    }
}
