//! The statements that nodes sign, and their parts.

use sim_protocol_parts::prelude::*;

use super::authenticator::{Sealed, Statement};

/// A view: the period of one primary. The first is 0.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct View(pub u64);

/// A sequence number: a place in the order of execution. The first is 1.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct Sequence(pub u64);

/// The digest of a batch or a state. Digests do not collide.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{:04x}", self.0 >> 48)]
#[display("{self:?}")]
pub struct Digest(pub u64);

/// A client's signed request. It is constructed only where a client's message arrives, so a
/// Byzantine replica can omit, repeat and reorder requests, but not invent them.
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
    /// A backup has accepted no other batch at this number in this view.
    Prepare,
    /// A replica has the batch prepared.
    Commit,
}

/// A replica's vote for a batch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{phase:?}(view {view}, seq {sequence}: {digest})")]
pub struct Vote {
    /// The phase.
    pub phase: Phase,
    /// The view.
    pub view: View,
    /// The sequence number.
    pub sequence: Sequence,
    /// The digest of the batch.
    pub digest: Digest,
}

/// A checkpoint message: the state of a replica after it executed everything up to a sequence
/// number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("Checkpoint(seq {sequence}: {digest})")]
pub struct Mark {
    /// The sequence number.
    pub sequence: Sequence,
    /// The digest of the state.
    pub digest: Digest,
}

/// A batch with the primary's `PrePrepare`.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
// Votes have only the digest; the batch is shown here.
#[debug("(view {}, seq {}: {} = {batch:?})", vote.view, vote.sequence, vote.digest)]
pub struct Proposal<C> {
    /// The primary's `PrePrepare`.
    pub vote: Sealed<Vote>,
    /// The batch.
    pub batch: Batch<C>,
}

/// The proof that a batch is prepared, or that it is committed.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Certificate<C> {
    /// The batch.
    pub batch: Batch<C>,
    /// Prepared: the primary's `PrePrepare`, then the `Prepare`s of enough backups. Committed: the
    /// `Commit`s of a quorum.
    pub votes: Vec<Sealed<Vote>>,
}

/// A replica's message that it wants another primary, with what it knows (§4.4).
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("ViewChange(to {view}, stable {}, {} prepared)", self.stable(), prepared.len())]
pub struct ViewChange<C> {
    /// The view that it wants.
    pub view: View,
    /// The proof of its stable checkpoint; empty for the initial state.
    pub stable: Rc<[Sealed<Mark>]>,
    /// For each later batch that is prepared at the replica: the proof of the latest view.
    pub prepared: Vec<Rc<Certificate<C>>>,
}

/// A primary's message that begins its view, and proves that it may (§4.4).
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("NewView({view}, after {}, up to {})", self.begins(), self.reaches())]
pub struct NewView<C> {
    /// The view.
    pub view: View,
    /// The view changes of a quorum.
    pub changes: Vec<Rc<Sealed<ViewChange<C>>>>,
    /// The proposals that follow from them: batches that may have been executed are proposed again.
    pub proposals: Vec<Proposal<C>>,
}

impl View {
    /// The view after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The primary of this view, in a cluster of so many nodes.
    #[must_use]
    pub fn primary(self, nodes: usize) -> NodeId {
        NodeId(u32::try_from(self.0 % nodes as u64).expect("fewer than there are nodes"))
    }
}

impl Sequence {
    /// The number after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The sequence number that is so many after this one.
    #[must_use]
    pub const fn plus(self, numbers: u64) -> Self {
        Self(self.0.saturating_add(numbers))
    }
}

impl<C> Request<C> {
    /// A request as it arrived from its client.
    pub(super) const fn from_client(id: RequestId, command: C) -> Self {
        Self { id, command }
    }

    /// The client, and the number of its request.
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

    /// The null request: it changes nothing.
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
    /// The first vote. The others agree with it in a valid certificate.
    #[must_use]
    pub fn about(&self) -> Option<Vote> {
        self.votes.first().map(|vote| **vote)
    }
}

impl<C> ViewChange<C> {
    /// The sequence number of the replica's stable checkpoint.
    #[must_use]
    pub fn stable(&self) -> Sequence {
        self.stable.first().map_or(Sequence(0), |mark| mark.sequence)
    }
}

impl<C> NewView<C> {
    /// The sequence number of the latest stable checkpoint that a view change proves (*min-s*).
    #[must_use]
    pub fn begins(&self) -> Sequence {
        self.changes.iter().map(|change| change.stable()).max().unwrap_or_default()
    }

    /// The last sequence number that the new view starts with (*max-s*).
    #[must_use]
    pub fn reaches(&self) -> Sequence {
        self.proposals.last().map_or_else(|| self.begins(), |proposal| proposal.vote.sequence)
    }
}

impl Statement for Vote {
    fn digest(&self) -> Digest {
        self.digest
    }
}

impl Statement for Mark {
    fn digest(&self) -> Digest {
        self.digest
    }
}

impl<C: Hash> Statement for ViewChange<C> {
    fn digest(&self) -> Digest {
        Digest(content(self))
    }
}

impl<C: Hash> Statement for NewView<C> {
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
