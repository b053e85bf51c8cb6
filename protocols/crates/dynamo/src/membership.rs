//! The membership of the hash ring.

use sim_protocol_parts::prelude::*;

/// The members of the ring, each with its number of virtual nodes.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Membership {
    /// The version of the ring, starting at 1. Zero means that no ring has been received yet.
    pub epoch: u64,
    /// A value that is hashed with the node IDs to determine ring positions.
    pub salt: u64,
    /// The current members.
    pub members: BTreeMap<NodeId, u32>,
    /// The members that the ring will have after the current membership change, or `None` if no change is in progress.
    pub next: Option<BTreeMap<NodeId, u32>>,
    /// The nodes that were removed for being unresponsive. They rejoin when they recover.
    pub absent: NodeSet,
}

impl Membership {
    /// Returns the members that the ring will have once any change in progress completes.
    #[must_use]
    pub fn target(&self) -> &BTreeMap<NodeId, u32> {
        self.next.as_ref().unwrap_or(&self.members)
    }
}

/// Formats the epoch, the members and any pending change, as in `3: {n0, n1, n2} to {n0, n1, n2, n3}`.
impl fmt::Debug for Membership {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |nodes: &BTreeMap<NodeId, u32>| nodes.keys().copied().collect::<NodeSet>();
        write!(f, "{}: {:?}", self.epoch, names(&self.members))?;
        self.next.as_ref().map_or(Ok(()), |next| write!(f, " to {:?}", names(next)))
    }
}
