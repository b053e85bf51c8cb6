//! The members of the ring, as the keeper announces them.

use sim_protocol_parts::prelude::*;

/// The members of the ring, each with its number of places.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Membership {
    /// Counted from one. Zero before a node has heard of any ring.
    pub epoch: u64,
    /// A number that decides on the places, beside the names of the nodes.
    pub salt: u64,
    /// The present members.
    pub members: BTreeMap<NodeId, u32>,
    /// The members after the change that is under way.
    pub next: Option<BTreeMap<NodeId, u32>>,
    /// The members that the keeper took off because they were silent. They join again when they return.
    pub absent: NodeSet,
}

impl Membership {
    /// The members once no change is under way.
    #[must_use]
    pub fn target(&self) -> &BTreeMap<NodeId, u32> {
        self.next.as_ref().unwrap_or(&self.members)
    }
}

/// `3: {n0, n1, n2} to {n0, n1, n2, n3}`.
impl fmt::Debug for Membership {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |nodes: &BTreeMap<NodeId, u32>| nodes.keys().copied().collect::<NodeSet>();
        write!(f, "{}: {:?}", self.epoch, names(&self.members))?;
        self.next.as_ref().map_or(Ok(()), |next| write!(f, " to {:?}", names(next)))
    }
}
