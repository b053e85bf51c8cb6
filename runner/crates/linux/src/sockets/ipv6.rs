//! The IPv6 sockets of a container, whose network has no IPv6 addresses; see ipv6(7).
//!
//! As with `net.ipv6.conf.all.disable_ipv6`, such a socket can only bind `::` and use IPv4-mapped addresses. It is therefore an
//! IPv4 socket that writes its addresses differently, unless `IPV6_V6ONLY` leaves it without any peer.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddrV4};

use libc::{AF_INET, AF_INET6};
use sim_os::FileHandle;

use super::{Socket, SocketAddress, SocketProtocol, SocketState, SocketTable};
use crate::abi::{CStructBuilder, field, int};
use crate::termination::{SyscallResult, fail};

/// Linux also accepts the `sockaddr_in6` of RFC 2133, which has no scope.
const SHORTEST_ADDRESS: usize = 24;

/// What a program does with an address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AddressRole {
    Local,
    Peer,
}

impl Socket {
    pub(super) fn is_ipv6_only(&self) -> bool {
        self.options.has([libc::IPPROTO_IPV6, libc::IPV6_V6ONLY])
    }

    pub(super) const fn has_ipv6_wildcard(&self) -> bool {
        self.is_ipv6 && !self.is_mapped
    }

    /// Decodes a `sockaddr` that a program has passed for this socket.
    pub(crate) fn decode(&self, bytes: &[u8], role: AddressRole) -> SyscallResult<SocketAddress> {
        if !self.is_ipv6 {
            return SocketAddress::decode(self.protocol.family(), bytes);
        }
        let family = bytes.get(..2).map(|it| int(field(it, 0, 2)));
        let (ip, port) = match (family, role) {
            (Some(AF_INET), AddressRole::Peer)
                if self.protocol == SocketProtocol::Udp && !self.is_ipv6_only() =>
            {
                return SocketAddress::decode(AF_INET, bytes);
            }
            _ if bytes.len() < SHORTEST_ADDRESS => return fail(libc::EINVAL),
            (Some(AF_INET6), _) => {
                let octets: [u8; 16] = bytes[8..24].try_into().expect("the slice has 16 bytes");
                (Ipv6Addr::from(octets), u16::from_be_bytes([bytes[2], bytes[3]]))
            }
            _ => return fail(libc::EAFNOSUPPORT),
        };
        let ip = match (ip.to_ipv4_mapped(), role) {
            (Some(_), AddressRole::Local) if self.is_ipv6_only() => return fail(libc::EINVAL),
            (Some(_), AddressRole::Peer) if self.is_ipv6_only() => return fail(libc::ENETUNREACH),
            (Some(ip), _) => ip,
            (None, AddressRole::Local) if ip.is_unspecified() => Ipv4Addr::UNSPECIFIED,
            (None, _) => return fail(libc::EADDRNOTAVAIL),
        };
        Ok(SocketAddress::Internet(SocketAddrV4::new(ip, port)))
    }

    /// Encodes an address as a program expects it from this socket.
    pub(crate) fn encode(&self, address: &SocketAddress) -> CStructBuilder {
        let (SocketAddress::Internet(at), true) = (address, self.is_ipv6) else {
            return address.encode();
        };
        let is_wildcard = at.ip().is_unspecified() && !self.is_mapped;
        let ip = if is_wildcard { Ipv6Addr::UNSPECIFIED } else { at.ip().to_ipv6_mapped() };
        let start = CStructBuilder::default().u16(AF_INET6 as u16).bytes(&at.port().to_be_bytes());
        start.u32(0).bytes(&ip.octets()).u32(0)
    }
}

impl SocketTable {
    pub(crate) fn use_ipv6(&mut self, handle: FileHandle) -> SyscallResult<()> {
        self.change(handle)?.is_ipv6 = true;
        Ok(())
    }

    /// Call this with the decodable `sockaddr` to which a program is about to bind a socket.
    pub(crate) fn note_local_address(
        &mut self,
        handle: FileHandle,
        bytes: &[u8],
    ) -> SyscallResult<()> {
        if self.get(handle)?.is_ipv6 && self.get(handle)?.local.is_none() {
            self.change(handle)?.is_mapped = bytes[8..24].iter().any(|byte| *byte != 0);
        }
        Ok(())
    }

    /// Binds a socket with `IPV6_V6ONLY`. It takes no port of the network stack, and only conflicts with other IPv6 sockets.
    pub(super) fn bind_ipv6_only(
        &mut self,
        handle: FileHandle,
        at: SocketAddrV4,
    ) -> SyscallResult<()> {
        let (socket, local) = (self.get(handle)?, Some(SocketAddress::Internet(at)));
        let conflicts = |other: &Socket| {
            let both = |option| socket.options.is_on(option) && other.options.is_on(option);
            let is_listening =
                matches!(other.state, SocketState::Listener(_) | SocketState::Ipv6Listener);
            other.has_ipv6_wildcard()
                && (other.protocol, &other.local) == (socket.protocol, &local)
                && !both(libc::SO_REUSEPORT)
                && (is_listening || !both(libc::SO_REUSEADDR))
        };
        if self.open.values().any(conflicts) {
            return fail(libc::EADDRINUSE);
        }
        self.change(handle)?.local = local;
        Ok(())
    }
}
