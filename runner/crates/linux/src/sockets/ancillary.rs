//! The ancillary data that options add to a received message; see cmsg(3), ip(7), ipv6(7) and unix(7).

use std::net::SocketAddr;

use libc::{IPPROTO_IP, IPPROTO_IPV6, SOL_SOCKET};
use sim_os::FileHandle;

use super::interfaces::Interface;
use super::{SocketAddress, SocketState, SocketTable};
use crate::abi::{CStructBuilder, MICROSECOND};
use crate::termination::{SyscallResult, fail};

/// Packets carry no IP header, so each arrives with the default time to live and type of service.
const TIME_TO_LIVE: u32 = 64;
const TYPE_OF_SERVICE: u8 = 0;

/// The type and the code of ICMP's "port unreachable" (RFC 792).
const PORT_UNREACHABLE: [u8; 2] = [3, 3];

/// One item of ancillary data.
pub(crate) struct ControlMessage {
    pub(crate) level: i32,
    pub(crate) kind: i32,
    pub(crate) data: CStructBuilder,
}

impl SocketTable {
    /// Returns the interface through which packets travel to and from `peer`.
    pub(super) const fn interface_to(&self, peer: SocketAddr) -> &Interface {
        let [loopback, ethernet] = &self.interfaces;
        if peer.ip().is_loopback() { loopback } else { ethernet }
    }

    /// Returns the ancillary data, apart from files, of the message that a socket has just read. The order is Linux's.
    pub(crate) fn ancillary_data(
        &self,
        handle: FileHandle,
        sender: Option<&SocketAddress>,
        date: u64,
    ) -> Vec<ControlMessage> {
        let (socket, mut messages) = (&self.open[&handle], Vec::new());
        let mut add =
            |[level, option]: [i32; 2], kind, write: &dyn Fn(CStructBuilder) -> CStructBuilder| {
                if socket.options.has([level, option]) {
                    messages.push(ControlMessage {
                        level,
                        kind,
                        data: write(CStructBuilder::default()),
                    });
                }
            };
        if matches!(socket.kind(), libc::SOCK_DGRAM | libc::SOCK_SEQPACKET) {
            add([SOL_SOCKET, libc::SO_TIMESTAMP], libc::SCM_TIMESTAMP, &|it| {
                it.time(date, MICROSECOND)
            });
            add([SOL_SOCKET, libc::SO_TIMESTAMPNS], libc::SCM_TIMESTAMPNS, &|it| it.time(date, 1));
        }
        if socket.protocol.family() == libc::AF_UNIX {
            add([SOL_SOCKET, libc::SO_PASSCRED], libc::SCM_CREDENTIALS, &|_| {
                self.credentials(socket.unix.writer)
            });
        }
        if let (Some(SocketAddress::Internet(sender)), SocketState::Datagram(_)) =
            (sender, &socket.state)
        {
            let (index, destination) = (self.interface_to(*sender).index, socket.last_destination);
            // This is the only option of IPv6 that also describes IPv4 packets; see `udpv6_recvmsg` in Linux.
            add([IPPROTO_IPV6, libc::IPV6_RECVPKTINFO], libc::IPV6_PKTINFO, &|it| {
                let address = match destination {
                    SocketAddr::V4(at) => at.ip().to_ipv6_mapped(),
                    SocketAddr::V6(at) => *at.ip(),
                };
                it.bytes(&address.octets()).u32(index)
            });
            let encoded = &|_| SocketAddress::Internet(destination).encode();
            if let SocketAddr::V4(at) = destination {
                add([IPPROTO_IP, libc::IP_PKTINFO], libc::IP_PKTINFO, &|it| {
                    it.u32(index).bytes(&at.ip().octets()).bytes(&at.ip().octets())
                });
                add([IPPROTO_IP, libc::IP_RECVTTL], libc::IP_TTL, &|it| it.u32(TIME_TO_LIVE));
                add([IPPROTO_IP, libc::IP_RECVTOS], libc::IP_TOS, &|it| {
                    it.bytes(&[TYPE_OF_SERVICE])
                });
                add([IPPROTO_IP, libc::IP_RECVORIGDSTADDR], libc::IP_ORIGDSTADDR, encoded);
            } else {
                add([IPPROTO_IPV6, libc::IPV6_RECVHOPLIMIT], libc::IPV6_HOPLIMIT, &|it| {
                    it.u32(TIME_TO_LIVE)
                });
                add([IPPROTO_IPV6, libc::IPV6_RECVTCLASS], libc::IPV6_TCLASS, &|it| {
                    it.u32(TYPE_OF_SERVICE.into())
                });
                add([IPPROTO_IPV6, libc::IPV6_RECVORIGDSTADDR], libc::IPV6_ORIGDSTADDR, encoded);
            }
        }
        messages
    }

    /// Removes the oldest entry of a socket's error queue. Returns the destination that refused a datagram, and a
    /// `struct sock_extended_err`. There is no payload, because an ICMP message need not quote it.
    pub(crate) fn take_queued_error(
        &mut self,
        handle: FileHandle,
    ) -> SyscallResult<(SocketAddress, ControlMessage)> {
        let SocketState::Datagram(binding) = self.change(handle)?.state else {
            return fail(libc::EAGAIN);
        };
        let Some(destination) = self.network.take_refusal(binding) else {
            return fail(libc::EAGAIN);
        };
        let destination = self.network.address_of(destination);
        let mut offender = destination;
        offender.set_port(0);
        let data = CStructBuilder::default()
            .u32(libc::ECONNREFUSED.cast_unsigned())
            .bytes(&[libc::SO_EE_ORIGIN_ICMP])
            .bytes(&PORT_UNREACHABLE)
            .pad_to(size_of::<libc::sock_extended_err>())
            .bytes(&SocketAddress::from(offender).encode().0);
        Ok((destination.into(), ControlMessage { level: IPPROTO_IP, kind: libc::IP_RECVERR, data }))
    }
}
