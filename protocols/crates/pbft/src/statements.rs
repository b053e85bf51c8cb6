//! The statements that nodes sign, and their components.

use sim_protocol_parts::prelude::*;

use super::authenticator::{SignableStatement, SignedStatement};

/// A view number, starting at 0. Each view has one primary.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct View(pub u64);

/// A sequence number: a position in the execution order, starting at 1.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct SequenceNumber(pub u64);

/// The digest of a batch or a state. Digests are assumed not to collide.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{:04x}", self.0 >> 48)]
#[display("{self:?}")]
pub struct Digest(pub u64);

/// A client's signed request. It can only be constructed when a client's message arrives, so a Byzantine replica can
/// omit, repeat and reorder requests, but cannot fabricate them.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {command:?}")]
pub struct Request<C> {
    id: RequestId,
    command: C,
}

/// The requests that are executed at one sequence number. An empty batch is the null request
/// (§4.4).
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Batch<C>(Rc<[Request<C>]>);

/// The three phases in which replicas vote.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Phase {
    /// The primary assigns a sequence number to a batch.
    PrePrepare,
    /// A backup has accepted this batch, and no other, for this view and sequence number.
    Prepare,
    /// A replica has prepared the batch.
    Commit,
}

/// A replica's vote for a batch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{phase:?}(view {view}, seq {sequence}: {digest})")]
pub struct Vote {
    /// The phase in which the vote is cast.
    pub phase: Phase,
    /// The view in which the vote is cast.
    pub view: View,
    /// The sequence number assigned to the batch.
    pub sequence: SequenceNumber,
    /// The digest of the batch.
    pub digest: Digest,
}

/// A checkpoint message, which carries the digest of a replica's state at a sequence number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("Checkpoint(seq {sequence}: {digest})")]
pub struct CheckpointVote {
    /// The last sequence number that the checkpoint includes.
    pub sequence: SequenceNumber,
    /// The digest of the state.
    pub digest: Digest,
}

/// A batch of requests, together with the `PrePrepare` vote in which the primary proposed it.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
// Traces show only a digest for each vote, so the proposal also prints the batch that the digest stands for.
#[debug("(view {}, seq {}: {} = {batch:?})", vote.view, vote.sequence, vote.digest)]
pub struct Proposal<C> {
    /// The primary's `PrePrepare`.
    pub vote: SignedStatement<Vote>,
    /// The proposed batch of requests.
    pub batch: Batch<C>,
}

/// The proof that a batch is prepared, or that it is committed.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Certificate<C> {
    /// The batch that the votes are for.
    pub batch: Batch<C>,
    /// In a prepare certificate, the primary's `PrePrepare` followed by enough `Prepare` votes. In a commit
    /// certificate, a quorum of `Commit` votes.
    pub votes: Vec<SignedStatement<Vote>>,
}

/// A replica's request for a new view, with its stable checkpoint and prepared batches (§4.4).
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("ViewChange(to {view}, stable {}, {} prepared)", self.stable(), prepared.len())]
pub struct ViewChange<C> {
    /// The requested view.
    pub view: View,
    /// The proof of the replica's stable checkpoint. It is empty for the initial state.
    pub stable: Rc<[SignedStatement<CheckpointVote>]>,
    /// The latest prepare certificate for each sequence number after the checkpoint.
    pub prepared: Vec<Rc<Certificate<C>>>,
}

/// The message with which a primary starts its view, including proof that a quorum requested it (§4.4).
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("NewView({view}, after {}, up to {})", self.begins(), self.reaches())]
pub struct NewView<C> {
    /// The view that is starting.
    pub view: View,
    /// The view-change messages from a quorum of replicas.
    pub changes: Vec<Rc<SignedStatement<ViewChange<C>>>>,
    /// Proposals that carry batches over into the new view. They cover every batch that, according to `changes`, may
    /// already have been executed.
    pub proposals: Vec<Proposal<C>>,
}

impl View {
    /// The view after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Returns the primary of this view in a cluster of `nodes` nodes.
    #[must_use]
    pub fn primary(self, nodes: usize) -> NodeId {
        NodeId(u32::try_from(self.0 % nodes as u64).expect("node IDs fit in a u32"))
    }
}

impl SequenceNumber {
    /// Returns the next sequence number.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Adds `numbers` to this sequence number, saturating on overflow.
    #[must_use]
    pub const fn plus(self, numbers: u64) -> Self {
        Self(self.0.saturating_add(numbers))
    }
}

impl<C> Request<C> {
    /// Creates a request that was received directly from its client.
    pub(super) const fn from_client(id: RequestId, command: C) -> Self {
        Self { id, command }
    }

    /// Returns the ID of the request.
    #[must_use]
    pub const fn id(&self) -> RequestId {
        self.id
    }

    /// The command that the client sent.
    #[must_use]
    pub const fn command(&self) -> &C {
        &self.command
    }
}

impl<C> Batch<C> {
    pub(super) fn new(requests: Vec<Request<C>>) -> Self {
        Self(requests.into())
    }

    /// Returns an empty batch, which has no effect when executed. The paper calls this the null request.
    #[must_use]
    pub fn null() -> Self {
        Self::new(Vec::new())
    }

    /// The requests, in the order of execution.
    #[must_use]
    pub fn requests(&self) -> &[Request<C>] {
        &self.0
    }
}

impl<C: Hash> Batch<C> {
    /// The digest of the batch.
    #[must_use]
    pub fn digest(&self) -> Digest {
        Digest(content(self))
    }
}

impl<C> Certificate<C> {
    /// Returns the first vote. In a valid certificate, all other votes agree with it.
    #[must_use]
    pub fn about(&self) -> Option<Vote> {
        self.votes.first().map(|vote| **vote)
    }
}

impl<C> ViewChange<C> {
    /// The sequence number of the replica's stable checkpoint.
    #[must_use]
    pub fn stable(&self) -> SequenceNumber {
        self.stable.first().map_or(SequenceNumber(0), |mark| mark.sequence)
    }
}

impl<C> NewView<C> {
    /// Returns the sequence number of the latest stable checkpoint in any of the view-change messages. The paper calls
    /// this *min-s*.
    #[must_use]
    pub fn begins(&self) -> SequenceNumber {
        self.changes.iter().map(|change| change.stable()).max().unwrap_or_default()
    }

    /// Returns the highest sequence number that the new view inherits from earlier views. The paper calls this *max-s*.
    #[must_use]
    pub fn reaches(&self) -> SequenceNumber {
        self.proposals.last().map_or_else(|| self.begins(), |proposal| proposal.vote.sequence)
    }
}

impl SignableStatement for Vote {
    fn digest(&self) -> Digest {
        self.digest
    }
}

impl SignableStatement for CheckpointVote {
    fn digest(&self) -> Digest {
        self.digest
    }
}

impl<C: Hash> SignableStatement for ViewChange<C> {
    fn digest(&self) -> Digest {
        Digest(content(self))
    }
}

impl<C: Hash> SignableStatement for NewView<C> {
    fn digest(&self) -> Digest {
        Digest(content(self))
    }
}

impl<C: fmt::Debug> fmt::Debug for Batch<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.requests() {
            [] => f.write_str("null"),
            [request] => request.fmt(f),
            [first, rest @ ..] => write!(f, "{first:?} and {} more", rest.len()),
        }
    }
}

impl<C: fmt::Debug> fmt::Debug for Certificate<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.about() {
            Some(vote) => {
                write!(f, "(seq {}: {:?}, {} votes)", vote.sequence, self.batch, self.votes.len())
            }
            None => write!(f, "({:?}, no votes)", self.batch),
        }
    }
}
