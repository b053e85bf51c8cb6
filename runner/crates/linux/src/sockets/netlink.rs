//! Answers the netlink requests that list interfaces, addresses and routes; see netlink(7) and rtnetlink(7).

use std::collections::VecDeque;
use std::net::Ipv6Addr;

use bytemuck::{Pod, Zeroable, bytes_of, pod_read_unaligned};
use sim_os::{FileHandle, Machine, Readiness};

use super::diagnostics::SOCK_DIAG_BY_FAMILY;
use super::interfaces::{Interface, NETMASK, PREFIX};
use super::{SocketAddress, SocketProtocol, SocketState, SocketTable};
use crate::abi::CStructBuilder;
use crate::termination::{SyscallResult, fail, unsupported};

const IPV4: u8 = libc::AF_INET as u8;
const IPV6: u8 = libc::AF_INET6 as u8;

/// The number of unread datagrams at which a socket refuses further requests.
const MAX_REPLIES: usize = 64;

/// This many entries fit into a page, which is the smallest buffer that programs offer.
const ENTRIES_PER_DATAGRAM: usize = 20;

/// `struct nlmsghdr`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
struct Header {
    length: u32,
    kind: u16,
    flags: u16,
    sequence: u32,
    port: u32,
}

impl SocketTable {
    /// Gives a socket the port ID `wanted`, or a free one if that is 0.
    pub(crate) fn bind_netlink(&mut self, handle: FileHandle, wanted: u32) -> SyscallResult<u32> {
        let is_free = |port: &u32| {
            self.open.values().all(|it| it.local != Some(SocketAddress::Netlink(*port)))
        };
        let port = match wanted {
            0 => [self.get(handle)?.process].into_iter().chain((0..u32::MAX).rev()).find(is_free),
            _ => Some(wanted).filter(is_free),
        };
        let Some(port) = port else { return fail(libc::EADDRINUSE) };
        self.change(handle)?.local = Some(SocketAddress::Netlink(port));
        self.set_state(handle, SocketState::Netlink(VecDeque::new())).map(|()| port)
    }

    pub(super) fn send_netlink(
        &mut self,
        machine: &Machine,
        handle: FileHandle,
        bytes: &[u8],
    ) -> SyscallResult<usize> {
        let port = match self.get(handle)?.local {
            Some(SocketAddress::Netlink(port)) => port,
            _ => self.bind_netlink(handle, 0)?,
        };
        let Some((header, body @ [family, ..])) = bytes.split_at_checked(size_of::<Header>())
        else {
            return unsupported("with an incomplete netlink request");
        };
        let request: Header = pod_read_unaligned(header);
        let is_dump = i32::from(request.flags) & libc::NLM_F_DUMP != 0;
        let of_family = self.interfaces.iter().filter(|_| [0, IPV4].contains(family));
        let (kind, entries): (u16, Vec<_>) = match request.kind {
            kind if self.get(handle)?.protocol
                == SocketProtocol::Netlink(libc::NETLINK_SOCK_DIAG) =>
            {
                if kind != SOCK_DIAG_BY_FAMILY || !is_dump {
                    return unsupported("with a netlink request other than to list sockets");
                }
                (kind, self.diagnose(machine, body)?)
            }
            libc::RTM_GETLINK if is_dump => {
                (libc::RTM_NEWLINK, self.interfaces.iter().map(link).collect())
            }
            libc::RTM_GETADDR if is_dump => {
                let has_ipv6 = [0, IPV6].contains(family);
                let ipv6 = has_ipv6.then(|| ipv6_address(&self.interfaces[0]));
                (libc::RTM_NEWADDR, of_family.map(address).chain(ipv6).collect())
            }
            libc::RTM_GETROUTE if is_dump => (
                libc::RTM_NEWROUTE,
                of_family.filter(|it| it.broadcast.is_some()).map(route).collect(),
            ),
            _ => {
                return unsupported(
                    "with a netlink request other than to list links, addresses or routes",
                );
            }
        };
        let message = |kind, body: &[u8]| {
            let (length, flags) =
                ((size_of::<Header>() + body.len()) as u32, libc::NLM_F_MULTI as u16);
            [bytes_of(&Header { length, kind, flags, port, ..request }), body].concat()
        };
        let datagrams = entries
            .chunks(ENTRIES_PER_DATAGRAM)
            .map(|part| part.iter().flat_map(|entry| message(kind, &entry.0)).collect())
            .chain([message(libc::NLMSG_DONE as u16, &[0; 4])]);
        match &mut self.change(handle)?.state {
            SocketState::Netlink(replies) if replies.len() < MAX_REPLIES => {
                replies.extend(datagrams)
            }
            _ => return fail(libc::ENOBUFS),
        }
        self.changed.push((handle, Readiness::READ));
        Ok(bytes.len())
    }
}

impl CStructBuilder {
    /// Appends a `struct rtattr` and its value.
    pub(super) fn attribute(self, kind: u16, value: &[u8]) -> Self {
        let end = self.0.len() + 4 + value.len().next_multiple_of(4);
        self.u16(4 + value.len() as u16).u16(kind).bytes(value).pad_to(end)
    }
}

/// Returns a `struct ifinfomsg` with its attributes.
fn link(it: &Interface) -> CStructBuilder {
    let header = CStructBuilder::default().u16(0).u16(it.hardware_type).u32(it.index);
    header
        .u32((it.flags | libc::IFF_LOWER_UP).cast_unsigned())
        .u32(0)
        .attribute(libc::IFLA_IFNAME, format!("{}\0", it.name).as_bytes())
        .attribute(libc::IFLA_MTU, bytes_of(&it.mtu))
        .attribute(libc::IFLA_ADDRESS, &it.hardware_address)
}

/// Returns a `struct ifaddrmsg` with its attributes.
fn address(it: &Interface) -> CStructBuilder {
    let scope =
        if it.address.is_loopback() { libc::RT_SCOPE_HOST } else { libc::RT_SCOPE_UNIVERSE };
    let message = CStructBuilder::default()
        .bytes(&[IPV4, PREFIX, libc::IFA_F_PERMANENT as u8, scope])
        .u32(it.index)
        .attribute(libc::IFA_ADDRESS, &it.address.octets())
        .attribute(libc::IFA_LOCAL, &it.address.octets())
        .attribute(libc::IFA_LABEL, format!("{}\0", it.name).as_bytes());
    match it.broadcast {
        Some(broadcast) => message.attribute(libc::IFA_BROADCAST, &broadcast.octets()),
        None => message,
    }
}

/// Returns the `struct ifaddrmsg` of `::1`.
fn ipv6_address(loopback: &Interface) -> CStructBuilder {
    CStructBuilder::default()
        .bytes(&[IPV6, Ipv6Addr::BITS as u8, libc::IFA_F_PERMANENT as u8, libc::RT_SCOPE_HOST])
        .u32(loopback.index)
        .attribute(libc::IFA_ADDRESS, &Ipv6Addr::LOCALHOST.octets())
}

/// Returns a `struct rtmsg` with its attributes.
fn route(it: &Interface) -> CStructBuilder {
    CStructBuilder::default()
        .bytes(&[IPV4, PREFIX, 0, 0, libc::RT_TABLE_MAIN])
        .bytes(&[libc::RTPROT_KERNEL, libc::RT_SCOPE_LINK, libc::RTN_UNICAST])
        .u32(0)
        .attribute(libc::RTA_DST, &(it.address & NETMASK).octets())
        .attribute(libc::RTA_PREFSRC, &it.address.octets())
        .attribute(libc::RTA_OIF, bytes_of(&it.index))
}
