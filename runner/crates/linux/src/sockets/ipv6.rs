//! IPv6 sockets, on a machine whose only IPv6 address is `::1`; see ipv6(7).
//!
//! Such a socket reaches other machines through IPv4-mapped addresses. It is therefore an ordinary TCP or UDP socket that
//! writes its addresses differently.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use libc::{AF_INET, AF_INET6};
use sim_os::FileHandle;

use super::{Socket, SocketAddress, SocketProtocol, SocketTable};
use crate::abi::{CStructBuilder, field, int};
use crate::termination::{SyscallResult, fail};

/// Linux also accepts the `sockaddr_in6` of RFC 2133, which has no scope.
const SHORTEST_ADDRESS: usize = 24;

/// The wildcard address, `[::]:0`.
pub(super) const ANY: SocketAddr = SocketAddr::new(IpAddr::V6(Ipv6Addr::UNSPECIFIED), 0);

/// What a program does with an address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AddressRole {
    Local,
    Peer,
}

impl Socket {
    fn is_ipv6_only(&self) -> bool {
        self.options.has([libc::IPPROTO_IPV6, libc::IPV6_V6ONLY])
    }

    /// Returns the address at which this socket receives if it is bound to `at`. The wildcard `::` includes IPv4, unless
    /// `IPV6_V6ONLY` leaves it only the machine's one IPv6 address.
    pub(super) fn effective_address(&self, at: SocketAddr) -> SocketAddr {
        if self.is_ipv6_only() { (Ipv6Addr::LOCALHOST, at.port()).into() } else { at }
    }

    /// Encodes an address as a program expects it from this socket.
    pub(crate) fn encode(&self, address: &SocketAddress) -> CStructBuilder {
        match address {
            SocketAddress::Internet(SocketAddr::V4(at)) if self.is_ipv6 => {
                SocketAddress::Internet((at.ip().to_ipv6_mapped(), at.port()).into()).encode()
            }
            _ => address.encode(),
        }
    }
}

impl SocketTable {
    pub(crate) fn use_ipv6(&mut self, handle: FileHandle) -> SyscallResult<()> {
        let socket = self.change(handle)?;
        (socket.is_ipv6, socket.requested) = (true, ANY);
        Ok(())
    }

    /// Decodes a `sockaddr` that a program has passed for a socket.
    pub(crate) fn decode(
        &self,
        handle: FileHandle,
        bytes: &[u8],
        role: AddressRole,
    ) -> SyscallResult<SocketAddress> {
        let socket = self.get(handle)?;
        if !socket.is_ipv6 {
            return SocketAddress::decode(socket.protocol.family(), bytes);
        }
        let is_ipv6_only = socket.is_ipv6_only();
        let family = bytes.get(..2).map(|it| int(field(it, 0, 2)));
        let (ip, port) = match (family, role) {
            (Some(AF_INET), AddressRole::Peer)
                if socket.protocol == SocketProtocol::Udp && !is_ipv6_only =>
            {
                return SocketAddress::decode(AF_INET, bytes);
            }
            _ if bytes.len() < SHORTEST_ADDRESS => return fail(libc::EINVAL),
            (Some(AF_INET6), _) => {
                let octets: [u8; 16] = bytes[8..24].try_into().expect("the slice has 16 bytes");
                (Ipv6Addr::from(octets).to_canonical(), u16::from_be_bytes([bytes[2], bytes[3]]))
            }
            _ => return fail(libc::EAFNOSUPPORT),
        };
        match (ip, role) {
            (IpAddr::V4(_), AddressRole::Local) if is_ipv6_only => return fail(libc::EINVAL),
            (IpAddr::V4(_), AddressRole::Peer) if is_ipv6_only => return fail(libc::ENETUNREACH),
            (IpAddr::V4(_) | IpAddr::V6(Ipv6Addr::UNSPECIFIED | Ipv6Addr::LOCALHOST), _) => {}
            (_, AddressRole::Peer) => return fail(libc::ENETUNREACH),
            (_, AddressRole::Local) => return fail(libc::EADDRNOTAVAIL),
        }
        Ok(SocketAddress::Internet(SocketAddr::new(ip, port)))
    }
}
