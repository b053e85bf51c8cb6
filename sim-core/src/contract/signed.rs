//! Signatures that cannot be forged (rule 9 in the crate docs).

use std::fmt;
use std::ops::Deref;

use crate::values::id::NodeId;

/// A value signed by a node. It can only be created by [`Context::sign`](crate::Context::sign), which signs as the
/// running node. Any node may forward a copy.
///
/// ```
/// use sim_core::protocol::Signed;
/// use sim_core::{Context, NodeId};
/// # use sim_core::internal::example::MaxGossipNode;
///
/// /// A vote counts for its signer, whichever node forwards it.
/// fn voter(vote: &Signed<u64>, view: u64) -> Option<NodeId> {
///     (**vote == view).then(|| vote.by())
/// }
/// # let cx = Context::<MaxGossipNode>::bare(NodeId(2), 4);
/// let vote = cx.sign(5);
/// assert_eq!(voter(&vote, 5), Some(NodeId(2)));
/// assert_eq!(voter(&vote, 6), None);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Signed<T> {
    by: NodeId,
    value: T,
}

impl<T> Signed<T> {
    pub(crate) const fn new(by: NodeId, value: T) -> Self {
        Self { by, value }
    }

    /// Returns the node that signed the value.
    #[must_use]
    pub const fn by(&self) -> NodeId {
        self.by
    }
}

impl<T> Deref for Signed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T: fmt::Debug> fmt::Debug for Signed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} signed {}", self.value, self.by)
    }
}
