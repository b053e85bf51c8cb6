//! The routes from one address of a node to another, such as from `127.0.0.1` to `127.0.0.2`.
//!
//! The stack knows a peer by its node ID. Each such route therefore gets a reserved ID, which holds the numbers of both
//! addresses. Connections and packets then need no addresses of their own.

use std::collections::BTreeMap;
use std::net::IpAddr;

use sim_core::NodeId;

use crate::{Errno, Result};

/// No node has an ID as high as this.
pub(super) const FIRST_RESERVED: u32 = 1 << 31;

/// The width of an address's number. Two of them leave the highest IDs free for other uses.
const NUMBER_BITS: u32 = 15;
const NUMBER_MASK: u32 = (1 << NUMBER_BITS) - 1;

/// The addresses that a node's local routes have used so far.
#[derive(Default)]
pub(super) struct LocalRoutes {
    addresses: Vec<IpAddr>,
    numbers: BTreeMap<IpAddr, u32>,
}

impl LocalRoutes {
    /// Returns the ID under which a socket at `local` knows the sockets at `remote`.
    pub(super) fn peer(&mut self, local: IpAddr, remote: IpAddr) -> Result<NodeId> {
        Ok(join(self.number_of(local)?, self.number_of(remote)?))
    }

    /// Returns the local and the remote address of a peer, if it is such a route.
    pub(super) fn ends(&self, peer: NodeId) -> Option<[IpAddr; 2]> {
        Some(split(peer)?.map(|number| self.addresses[number as usize]))
    }

    fn number_of(&mut self, address: IpAddr) -> Result<u32> {
        if let Some(number) = self.numbers.get(&address) {
            return Ok(*number);
        }
        let number = self.addresses.len() as u32;
        if number > NUMBER_MASK {
            return Err(Errno::AddrNotAvail.into());
        }
        self.addresses.push(address);
        self.numbers.insert(address, number);
        Ok(number)
    }
}

/// Returns the ID under which the local peer `to` knows its sender. Any other local ID is the same at both ends.
pub(super) fn reversed(to: NodeId) -> NodeId {
    split(to).map_or(to, |[local, remote]| join(remote, local))
}

const fn join(local: u32, remote: u32) -> NodeId {
    NodeId(FIRST_RESERVED | local << NUMBER_BITS | remote)
}

fn split(peer: NodeId) -> Option<[u32; 2]> {
    let numbers = peer.0.checked_sub(FIRST_RESERVED).filter(|it| it >> (2 * NUMBER_BITS) == 0)?;
    Some([numbers >> NUMBER_BITS, numbers & NUMBER_MASK])
}
