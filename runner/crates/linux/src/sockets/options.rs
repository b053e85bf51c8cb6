//! The options of sockets; see socket(7), tcp(7) and ip(7).

use std::collections::BTreeMap;

use libc::{IPPROTO_IP, IPPROTO_TCP, SOL_SOCKET};
use sim_core::Duration;
use sim_os::FileHandle;
use sim_os::net::{KeepaliveSettings, TcpTimeouts};

use super::{SocketProtocol, SocketState, SocketTable};
use crate::abi::{CStructBuilder, MICROSECOND, SECOND, field, int};
use crate::guest::USER;
use crate::termination::{SyscallError, SyscallResult, fail, unsupported};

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
        // The remaining options are stored but have no effect. They either tune performance or enable broadcasts, which
        // are not simulated.
        [SOL_SOCKET, libc::SO_RCVBUF | libc::SO_SNDBUF] => SocketOptionType::Size,
        [SOL_SOCKET, libc::SO_BROADCAST]
        | [IPPROTO_TCP, libc::TCP_NODELAY | libc::TCP_CORK | libc::TCP_QUICKACK] => {
            SocketOptionType::Switch
        }
        [SOL_SOCKET, libc::SO_PRIORITY]
        | [IPPROTO_IP, libc::IP_TOS]
        | [IPPROTO_TCP, libc::TCP_DEFER_ACCEPT | libc::TCP_FASTOPEN] => {
            SocketOptionType::Number { default: 0, minimum: 0 }
        }
        [level, option] => return unsupported(format!("with option {option} of level {level}")),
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

    pub(super) fn is_on(&self, option: i32) -> bool {
        self.value([SOL_SOCKET, option]) != 0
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
            unacknowledged: Some(Duration::from_millis(tcp(libc::TCP_USER_TIMEOUT)))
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
            ([SOL_SOCKET, libc::SO_TYPE], SocketProtocol::Tcp | SocketProtocol::Unix) => {
                libc::SOCK_STREAM
            }
            ([SOL_SOCKET, libc::SO_TYPE], _) => libc::SOCK_DGRAM,
            ([SOL_SOCKET, libc::SO_DOMAIN], protocol) => protocol.family(),
            ([SOL_SOCKET, libc::SO_PROTOCOL], SocketProtocol::Tcp) => IPPROTO_TCP,
            ([SOL_SOCKET, libc::SO_PROTOCOL], SocketProtocol::Udp) => libc::IPPROTO_UDP,
            ([SOL_SOCKET, libc::SO_PROTOCOL], _) => 0,
            // Java uses this option to ask which of the network card's receive queues serves the socket. Return 0,
            // which means no queue.
            ([SOL_SOCKET, SO_INCOMING_NAPI_ID], _) => 0,
            ([SOL_SOCKET, libc::SO_ACCEPTCONN], _) => {
                matches!(socket.state, SocketState::Listener(_) | SocketState::UnixListener { .. })
                    .into()
            }
            ([SOL_SOCKET, libc::SO_PEERCRED], SocketProtocol::Unix) => {
                return Ok(empty.u32(socket.process).u32(USER).u32(USER));
            }
            ([SOL_SOCKET, libc::SO_ERROR], _) => match self.take_error(handle) {
                Err(SyscallError::Errno(errno)) => errno,
                other => other.map(|()| 0)?,
            },
            ([IPPROTO_TCP, _], protocol) if protocol != SocketProtocol::Tcp => {
                return fail(libc::EOPNOTSUPP);
            }
            _ => match option_type(name)? {
                SocketOptionType::Time => return Ok(empty.time(value, MICROSECOND)),
                SocketOptionType::Linger => return Ok(empty.u64(value)),
                _ => int(value),
            },
        };
        Ok(empty.u32(number.cast_unsigned()))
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
            (IPPROTO_TCP, SocketProtocol::Udp) => return fail(libc::ENOPROTOOPT),
            (IPPROTO_TCP | IPPROTO_IP, SocketProtocol::Unix | SocketProtocol::UnixDatagram) => {
                return fail(libc::EOPNOTSUPP);
            }
            _ => {}
        }
        let read = |offset, size| {
            if offset + size <= bytes.len() {
                Ok(field(bytes, offset, size))
            } else {
                fail(libc::EINVAL)
            }
        };
        let value = match option_type(name)? {
            SocketOptionType::Switch => read(0, 4)?.min(1),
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

    /// Applies a socket's timeout and linger options to its TCP connection, if it is connected.
    pub(super) fn apply_options(&mut self, handle: FileHandle) -> SyscallResult<()> {
        /// The stored value of `SO_LINGER` when it is enabled with a timeout of 0, which makes `close` reset the
        /// connection.
        const RESET: u64 = 1;
        let socket = self.get(handle)?;
        if let SocketState::Stream(stream) = socket.state {
            let resets = socket.options.value([SOL_SOCKET, libc::SO_LINGER]) == RESET;
            self.network.set_timeouts(stream, socket.options.timeouts());
            self.network.set_resets_on_close(stream, resets);
        }
        Ok(())
    }
}
