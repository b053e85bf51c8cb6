//! Socket addresses, and how they are encoded in a guest's memory. See ip(7) and unix(7).

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use libc::{AF_INET, AF_INET6, AF_NETLINK, AF_UNIX};
use sim_os::InodeId;

use crate::abi::{CStructBuilder, field, int};
use crate::termination::{SyscallResult, fail, unsupported};

/// The wildcard address, `0.0.0.0:0`.
pub(super) const ANY: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum SocketAddress {
    /// An IPv4 address, even if a program has written it as an IPv4-mapped one, or else `::` or `::1`.
    Internet(SocketAddr),
    /// The address of a Unix domain socket. This is either a NUL-terminated path or an abstract name, which starts with
    /// a NUL byte. It is empty if the socket is unnamed.
    Unix(Vec<u8>),
    /// The port ID of a netlink socket, or 0 for the kernel. Groups are ignored, because interfaces never change.
    Netlink(u32),
}

/// A resolved Unix socket address.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum UnixSocketName {
    File(InodeId),
    Abstract(Vec<u8>),
}

impl SocketAddress {
    pub(super) const fn unnamed(family: i32) -> Self {
        match family {
            AF_INET => Self::Internet(ANY),
            AF_NETLINK => Self::Netlink(0),
            _ => Self::Unix(Vec::new()),
        }
    }

    /// Decodes a `sockaddr` that a program passed for a socket in the given address family.
    pub(crate) fn decode(family: i32, bytes: &[u8]) -> SyscallResult<Self> {
        let Some((written, rest)) = bytes.split_at_checked(2) else { return fail(libc::EINVAL) };
        match (family, int(field(written, 0, 2)), rest) {
            (_, libc::AF_UNSPEC, _) => unsupported("with AF_UNSPEC"),
            (AF_INET, ..) if bytes.len() < size_of::<libc::sockaddr_in>() => fail(libc::EINVAL),
            (AF_INET, AF_INET, &[high, low, a, b, c, d, ..]) => Ok(Self::Internet(
                SocketAddr::new([a, b, c, d].into(), u16::from_be_bytes([high, low])),
            )),
            (AF_INET, ..) => fail(libc::EAFNOSUPPORT),
            (AF_NETLINK, AF_NETLINK, &[_, _, a, b, c, d, ..]) => {
                Ok(Self::Netlink(u32::from_le_bytes([a, b, c, d])))
            }
            (AF_NETLINK, ..) => fail(libc::EINVAL),
            (_, AF_UNIX, [] | [0, ..]) => Ok(Self::Unix(rest.into())),
            (_, AF_UNIX, _) => Ok(Self::Unix(
                rest.iter().copied().take_while(|byte| *byte != 0).chain([0]).collect(),
            )),
            _ => fail(libc::EINVAL),
        }
    }

    pub(crate) fn encode(&self) -> CStructBuilder {
        match self {
            Self::Internet(SocketAddr::V4(at)) => {
                let start =
                    CStructBuilder::default().u16(AF_INET as u16).bytes(&at.port().to_be_bytes());
                start.bytes(&at.ip().octets()).pad_to(size_of::<libc::sockaddr_in>())
            }
            Self::Internet(SocketAddr::V6(at)) => {
                let start =
                    CStructBuilder::default().u16(AF_INET6 as u16).bytes(&at.port().to_be_bytes());
                start.u32(0).bytes(&at.ip().octets()).u32(0)
            }
            Self::Netlink(port) => {
                CStructBuilder::default().u32(AF_NETLINK as u32).u32(*port).u32(0)
            }
            Self::Unix(name) => CStructBuilder::default().u16(AF_UNIX as u16).bytes(name),
        }
    }
}

impl From<SocketAddr> for SocketAddress {
    fn from(address: SocketAddr) -> Self {
        Self::Internet(address)
    }
}
