//! The rules on which the ring rests. Each begins with its reason and the correct line; the flaws that break it follow.

use super::Flaw;
use super::ring::{Ring, Server};

impl Ring {
    /// The search for a key begins at the first virtual node from its place on. That does not depend on the number of virtual
    /// nodes, so a new server takes keys and moves no others.
    pub(super) fn first_of(&self, place: u128) -> usize {
        if self.config.flaw == Some(Flaw::HashesModulo) {
            let remainder = place.checked_rem(self.virtual_nodes.len() as u128).unwrap_or(0);
            return usize::try_from(remainder).expect("below a length");
        }
        self.virtual_nodes.partition_point(|(other, _)| *other < place)
    }

    /// A second virtual node of a server is no further replica: both copies would be lost together.
    pub(super) fn is_further(&self, server: &Server, replicas: &[Server]) -> bool {
        !replicas.contains(server) || self.config.flaw == Some(Flaw::CountsVirtualNodes)
    }
}
