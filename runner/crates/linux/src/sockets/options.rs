//! The options of sockets; see socket(7), tcp(7), ip(7) and ipv6(7).

use std::collections::BTreeMap;

use libc::{IPPROTO_IP, IPPROTO_TCP, SOL_SOCKET};
use sim_core::Duration;
use sim_os::FileHandle;
use sim_os::net::{KeepaliveSettings, TcpTimeouts};

use super::{SocketAddress, SocketProtocol, SocketState, SocketTable};
use crate::abi::{CStructBuilder, MICROSECOND, SECOND, field, int};
use crate::names;
use crate::termination::{SyscallError, SyscallResult, decline, fail, unsupported};

const SO_INCOMING_NAPI_ID: i32 = 56;

/// Identifies a socket option by its protocol level and option number.
type OptionName = [i32; 2];

/// The type of an option's value.
#[derive(Clone, Copy)]
enum SocketOptionType {
    /// A boolean `int`, which defaults to 0.
    Switch,
    /// An `int` with a default and a minimum.
    Number { default: u64, minimum: i32 },
    /// A buffer size. Linux stores twice the value that the program requests.
    Size,
    /// A `timeval`, which is stored as nanoseconds.
    Time,
    /// A `struct linger`.
    Linger,
    /// A switch that only a privileged process can switch on.
    Privileged,
}

/// Returns the value type of a settable option.
fn option_type(name: OptionName) -> SyscallResult<SocketOptionType> {
    Ok(match name {
        [SOL_SOCKET, libc::SO_REUSEADDR | libc::SO_REUSEPORT | libc::SO_KEEPALIVE] => {
            SocketOptionType::Switch
        }
        [SOL_SOCKET, libc::SO_RCVTIMEO | libc::SO_SNDTIMEO] => SocketOptionType::Time,
        [SOL_SOCKET, libc::SO_LINGER] => SocketOptionType::Linger,
        [IPPROTO_TCP, libc::TCP_KEEPIDLE] => {
            SocketOptionType::Number { default: 7_200, minimum: 1 }
        }
        [IPPROTO_TCP, libc::TCP_KEEPINTVL] => SocketOptionType::Number { default: 75, minimum: 1 },
        [IPPROTO_TCP, libc::TCP_KEEPCNT] => SocketOptionType::Number { default: 9, minimum: 1 },
        [IPPROTO_TCP, libc::TCP_USER_TIMEOUT] => {
            SocketOptionType::Number { default: 0, minimum: 0 }
        }
        // These ask for ancillary data.
        [SOL_SOCKET, libc::SO_PASSCRED | libc::SO_TIMESTAMP | libc::SO_TIMESTAMPNS]
        | [IPPROTO_IP, libc::IP_PKTINFO | libc::IP_RECVERR | libc::IP_RECVORIGDSTADDR]
        | [IPPROTO_IP, libc::IP_RECVTOS | libc::IP_RECVTTL] => SocketOptionType::Switch,
        // These ask for security labels and IP options, which no message has.
        [SOL_SOCKET, libc::SO_PASSSEC] | [IPPROTO_IP, libc::IP_RECVOPTS | libc::IP_RETOPTS] => {
            SocketOptionType::Switch
        }
        // These options are stored but have no effect. They tune performance, or only apply to what is refused elsewhere:
        // broadcasts, multicasts, urgent data and foreign addresses.
        [SOL_SOCKET, libc::SO_RCVBUF | libc::SO_SNDBUF] => SocketOptionType::Size,
        [SOL_SOCKET, libc::SO_BROADCAST | libc::SO_OOBINLINE | libc::SO_DONTROUTE]
        | [IPPROTO_IP, libc::IP_FREEBIND | libc::IP_BIND_ADDRESS_NO_PORT]
        | [IPPROTO_TCP, libc::TCP_NODELAY | libc::TCP_CORK | libc::TCP_QUICKACK]
        | [IPPROTO_TCP, libc::TCP_THIN_LINEAR_TIMEOUTS | libc::TCP_THIN_DUPACK] => {
            SocketOptionType::Switch
        }
        [SOL_SOCKET, libc::SO_PRIORITY | libc::SO_BUSY_POLL | libc::SO_NO_CHECK]
        | [IPPROTO_IP, libc::IP_TOS]
        | [IPPROTO_TCP, libc::TCP_DEFER_ACCEPT | libc::TCP_FASTOPEN]
        | [IPPROTO_TCP, libc::TCP_NOTSENT_LOWAT | libc::TCP_WINDOW_CLAMP] => {
            SocketOptionType::Number { default: 0, minimum: 0 }
        }
        [IPPROTO_IP, libc::IP_MTU_DISCOVER | libc::IP_MULTICAST_ALL]
        | [IPPROTO_IP, libc::IP_MULTICAST_TTL | libc::IP_MULTICAST_LOOP] => {
            SocketOptionType::Number { default: 1, minimum: 0 }
        }
        [IPPROTO_IP, libc::IP_MULTICAST_IF] => {
            SocketOptionType::Number { default: 0, minimum: i32::MIN }
        }
        [SOL_SOCKET, libc::SO_INCOMING_CPU | libc::SO_MAX_PACING_RATE] => {
            SocketOptionType::Number { default: u32::MAX.into(), minimum: i32::MIN }
        }
        [IPPROTO_IP, libc::IP_TTL] => SocketOptionType::Number { default: 64, minimum: 1 },
        [IPPROTO_TCP, libc::TCP_MAXSEG] => SocketOptionType::Number { default: 536, minimum: 0 },
        [IPPROTO_TCP, libc::TCP_LINGER2] => SocketOptionType::Number { default: 60, minimum: -1 },

        // These need privileges, in the case of `SO_BINDTODEVICE` only before Linux 5.7.
        [SOL_SOCKET, libc::SO_DEBUG] => SocketOptionType::Privileged,
        [SOL_SOCKET, libc::SO_SNDBUFFORCE | libc::SO_RCVBUFFORCE | libc::SO_MARK]
        | [SOL_SOCKET, libc::SO_BINDTODEVICE]
        | [IPPROTO_IP, libc::IP_TRANSPARENT]
        | [IPPROTO_TCP, libc::TCP_REPAIR] => {
            return decline(libc::EPERM, names::with_socket_option(name));
        }
        // These are optional or recent features of the kernel.
        [SOL_SOCKET, libc::SO_PEERSEC | libc::SO_MEMINFO..]
        | [IPPROTO_TCP, libc::TCP_CONGESTION | libc::TCP_MD5SIG | libc::TCP_CC_INFO..]
        | [libc::IPPROTO_UDP, libc::UDP_SEGMENT | libc::UDP_GRO]
        | [libc::SOL_NETLINK, _] => {
            return decline(libc::ENOPROTOOPT, names::with_socket_option(name));
        }
        [libc::IPPROTO_IPV6, libc::IPV6_V6ONLY] => SocketOptionType::Switch,
        // No IPv6 packet leaves the machine, so these have no effect.
        [libc::IPPROTO_IPV6, libc::IPV6_RECVERR | libc::IPV6_MULTICAST_LOOP] => {
            SocketOptionType::Switch
        }
        [
            libc::IPPROTO_IPV6,
            libc::IPV6_TCLASS
            | libc::IPV6_UNICAST_HOPS
            | libc::IPV6_MULTICAST_HOPS
            | libc::IPV6_MULTICAST_ALL,
        ] => SocketOptionType::Number { default: 0, minimum: -1 },
        // These ask for ancillary data.
        [
            libc::IPPROTO_IPV6,
            libc::IPV6_RECVPKTINFO
            | libc::IPV6_RECVHOPLIMIT
            | libc::IPV6_RECVTCLASS
            | libc::IPV6_RECVORIGDSTADDR,
        ] => SocketOptionType::Switch,
        // These have no effect, because datagrams are not divided into fragments.
        [libc::IPPROTO_IPV6, libc::IPV6_DONTFRAG] => SocketOptionType::Switch,
        [libc::IPPROTO_IPV6, libc::IPV6_MTU] => SocketOptionType::Number { default: 0, minimum: 0 },
        [libc::IPPROTO_IPV6, libc::IPV6_MTU_DISCOVER] => {
            SocketOptionType::Number { default: 1, minimum: 0 }
        }
        [libc::IPPROTO_IPV6, _] => {
            return decline(libc::ENOPROTOOPT, names::with_socket_option(name));
        }
        _ => return unsupported(names::with_socket_option(name)),
    })
}

/// The options that have been set on a socket.
#[derive(Clone, Default)]
pub(crate) struct SocketOptions(BTreeMap<OptionName, u64>);

impl SocketOptions {
    fn value(&self, name: OptionName) -> u64 {
        self.0.get(&name).copied().unwrap_or_else(|| match option_type(name) {
            Ok(SocketOptionType::Number { default, .. }) => default,
            Ok(SocketOptionType::Size) => 128 << 10,
            _ => 0,
        })
    }

    pub(super) fn has(&self, name: OptionName) -> bool {
        self.value(name) != 0
    }

    pub(super) fn binds_freely(&self) -> bool {
        self.has([IPPROTO_IP, libc::IP_FREEBIND])
    }

    /// Returns the options that a Unix socket inherits from a listener with these options.
    pub(super) fn of_accepted_unix_socket(&self) -> Self {
        let name = [SOL_SOCKET, libc::SO_PASSCRED];
        Self([(name, self.value(name))].into())
    }

    pub(super) fn is_on(&self, option: i32) -> bool {
        self.has([SOL_SOCKET, option])
    }

    /// Returns the value of the given timeout option (`SO_RCVTIMEO` or `SO_SNDTIMEO`) in nanoseconds, or `None` if it
    /// is not set.
    pub(crate) fn timeout(&self, option: i32) -> Option<u64> {
        self.is_on(option).then(|| self.value([SOL_SOCKET, option]))
    }

    fn timeouts(&self) -> TcpTimeouts {
        let tcp = |option| self.value([IPPROTO_TCP, option]);
        TcpTimeouts {
            keepalive: self.is_on(libc::SO_KEEPALIVE).then(|| KeepaliveSettings {
                idle: Duration::from_secs(tcp(libc::TCP_KEEPIDLE)),
                interval: Duration::from_secs(tcp(libc::TCP_KEEPINTVL)),
                probes: tcp(libc::TCP_KEEPCNT) as u32,
            }),
            user: Some(Duration::from_millis(tcp(libc::TCP_USER_TIMEOUT)))
                .filter(|it| !it.is_zero()),
        }
    }
}

impl SocketTable {
    pub(crate) fn option(
        &mut self,
        handle: FileHandle,
        name: OptionName,
    ) -> SyscallResult<CStructBuilder> {
        let socket = self.get(handle)?;
        let (empty, value) = (CStructBuilder::default(), socket.options.value(name));
        let number = match (name, socket.protocol) {
            ([SOL_SOCKET, libc::SO_TYPE], _) => socket.kind(),
            ([SOL_SOCKET, libc::SO_DOMAIN], _) if socket.is_ipv6 => libc::AF_INET6,
            ([libc::IPPROTO_IPV6, _], _) if !socket.is_ipv6 => return fail(libc::ENOPROTOOPT),
            ([SOL_SOCKET, libc::SO_DOMAIN], protocol) => protocol.family(),
            ([SOL_SOCKET, libc::SO_PROTOCOL], SocketProtocol::Tcp) => IPPROTO_TCP,
            ([SOL_SOCKET, libc::SO_PROTOCOL], SocketProtocol::Udp) => libc::IPPROTO_UDP,
            ([SOL_SOCKET, libc::SO_PROTOCOL], SocketProtocol::Netlink(family)) => family,
            ([SOL_SOCKET, libc::SO_PROTOCOL], _) => 0,
            // Java uses this option to ask which of the network card's receive queues serves the socket. Return 0,
            // which means no queue.
            ([SOL_SOCKET, SO_INCOMING_NAPI_ID], _) => 0,
            ([SOL_SOCKET, libc::SO_ACCEPTCONN], _) => {
                matches!(socket.state, SocketState::Listener(_) | SocketState::UnixListener { .. })
                    .into()
            }
            (
                [SOL_SOCKET, libc::SO_PEERCRED],
                SocketProtocol::Unix | SocketProtocol::UnixDatagram,
            ) => {
                let process = socket.process;
                return Ok(self.credentials(process));
            }
            ([SOL_SOCKET, libc::SO_PEERCRED], _) => {
                return Ok(empty.u32(0).u32(u32::MAX).u32(u32::MAX));
            }
            ([IPPROTO_IP, libc::IP_MTU], _) => match self.peer(handle)? {
                SocketAddress::Internet(peer) => {
                    self.interface_to(*peer).mtu.min(u16::MAX.into()).cast_signed()
                }
                _ => return fail(libc::EOPNOTSUPP),
            },
            ([libc::IPPROTO_IPV6, libc::IPV6_MTU], _) => match self.peer(handle)? {
                SocketAddress::Internet(peer) => self.interface_to(*peer).mtu.cast_signed(),
                _ => return fail(libc::EOPNOTSUPP),
            },
            ([SOL_SOCKET, libc::SO_ERROR], _) => match self.take_error(handle) {
                Err(SyscallError::Errno(errno)) => errno,
                other => other.map(|()| 0)?,
            },
            ([IPPROTO_TCP, _], protocol) if protocol != SocketProtocol::Tcp => {
                return fail(libc::EOPNOTSUPP);
            }
            ([IPPROTO_TCP, libc::TCP_INFO], _) => return Ok(self.tcp_info(&socket.state)),
            ([SOL_SOCKET, libc::SO_RCVLOWAT | libc::SO_SNDLOWAT], _) => 1,
            ([SOL_SOCKET, libc::SO_BINDTODEVICE] | [IPPROTO_IP, libc::IP_OPTIONS], _) => {
                return Ok(empty);
            }
            _ => match option_type(name)? {
                SocketOptionType::Time => return Ok(empty.time(value, MICROSECOND)),
                SocketOptionType::Linger => return Ok(empty.u64(value)),
                _ => int(value),
            },
        };
        Ok(empty.u32(number.cast_unsigned()))
    }

    /// Returns a `struct tcp_info` with the state of the connection and its segment sizes. All statistics are 0.
    fn tcp_info(&self, state: &SocketState) -> CStructBuilder {
        const SIZE: usize = 232;
        const SEGMENT: u32 = 1_448;
        let info = CStructBuilder::default()
            .bytes(&[self.tcp_state(state) as u8])
            .pad_to(std::mem::offset_of!(libc::tcp_info, tcpi_snd_mss));
        info.u32(SEGMENT).u32(SEGMENT).pad_to(SIZE)
    }

    pub(crate) fn set_option(
        &mut self,
        handle: FileHandle,
        name: OptionName,
        bytes: &[u8],
    ) -> SyscallResult<()> {
        /// The default of `net.core.rmem_max` and `wmem_max`.
        const LARGEST_BUFFER: u64 = 212_992;
        let socket = self.change(handle)?;
        match (name[0], socket.protocol) {
            (libc::IPPROTO_IPV6, _) if !socket.is_ipv6 => return fail(libc::ENOPROTOOPT),
            (libc::IPPROTO_IPV6, _) if name[1] == libc::IPV6_V6ONLY && socket.local.is_some() => {
                return fail(libc::EINVAL);
            }
            (IPPROTO_TCP, SocketProtocol::Udp) => return fail(libc::ENOPROTOOPT),
            (IPPROTO_TCP | IPPROTO_IP, SocketProtocol::Unix | SocketProtocol::UnixDatagram) => {
                return fail(libc::EOPNOTSUPP);
            }
            _ => {}
        }
        let read = |offset, size| {
            // The options of IP can also be given as a single byte.
            let is_byte = name[0] == IPPROTO_IP && bytes.len() < size;
            let size = if is_byte { 1 } else { size };
            if offset + size <= bytes.len() {
                Ok(field(bytes, offset, size))
            } else {
                fail(libc::EINVAL)
            }
        };
        match name {
            // These settings repeat the defaults.
            [SOL_SOCKET, libc::SO_RCVLOWAT] if read(0, 4)? <= 1 => return Ok(()),
            [SOL_SOCKET, libc::SO_BINDTODEVICE] | [IPPROTO_IP, libc::IP_OPTIONS]
                if bytes.is_empty() =>
            {
                return Ok(());
            }
            // The kernel need not explain an error.
            [libc::SOL_NETLINK, libc::NETLINK_EXT_ACK] => return Ok(()),
            [SOL_SOCKET, libc::SO_SNDLOWAT | libc::SO_TYPE | libc::SO_ERROR] => {
                return fail(libc::ENOPROTOOPT);
            }
            _ => {}
        }
        let value = match option_type(name)? {
            SocketOptionType::Privileged if read(0, 4)? != 0 => {
                return decline(libc::EACCES, names::with_socket_option(name));
            }
            SocketOptionType::Privileged | SocketOptionType::Switch => read(0, 4)?.min(1),
            SocketOptionType::Number { minimum, .. } if int(read(0, 4)?) < minimum => {
                return fail(libc::EINVAL);
            }
            SocketOptionType::Number { .. } => read(0, 4)?,
            SocketOptionType::Size => 2 * read(0, 4)?.min(LARGEST_BUFFER),
            SocketOptionType::Time if read(8, 8)? >= SECOND / MICROSECOND => {
                return fail(libc::EDOM);
            }
            SocketOptionType::Time => {
                read(0, 8)?.saturating_mul(SECOND).saturating_add(read(8, 8)? * MICROSECOND)
            }
            SocketOptionType::Linger => read(0, 4)?.min(1) | read(4, 4)? << 32,
        };
        socket.options.0.insert(name, value);
        self.apply_options(handle)
    }

    /// Passes on the options that the network stack implements.
    pub(super) fn apply_options(&mut self, handle: FileHandle) -> SyscallResult<()> {
        /// The stored value of `SO_LINGER` when it is enabled with a timeout of 0, which makes `close` reset the
        /// connection.
        const RESET: u64 = 1;
        let socket = self.get(handle)?;
        if let SocketState::Stream(stream) = socket.state {
            let resets = socket.options.value([SOL_SOCKET, libc::SO_LINGER]) == RESET;
            self.network.set_timeouts(stream, socket.options.timeouts());
            self.network.set_resets_on_close(stream, resets);
        } else if let SocketState::Datagram(binding) = socket.state {
            let queues = socket.options.has([IPPROTO_IP, libc::IP_RECVERR]);
            self.network.set_queues_refusals(binding, queues);
        }
        Ok(())
    }
}
