//! Sockets. Only pairs of Unix stream sockets can carry data.
//!
//! Other sockets can be created, because runtimes do that to probe the system. The C library, for
//! example, tries to reach the name service cache before it reads `/etc/passwd`.

use libc::{
    AF_UNIX, MSG_DONTWAIT, MSG_NOSIGNAL, SOCK_CLOEXEC, SOCK_NONBLOCK, SOCK_STREAM, SOL_SOCKET,
};
use sim_os::{Handle, Kind};

use super::check_flags;
use super::io::{Buffers, Transfer};
use crate::abi::{Struct, field};
use crate::end::{Reply, fail, unsupported};
use crate::guest::Guest;

const NETWORK: &str = "to use the network";

/// The bits of a socket's type that are flags of its descriptor.
const TYPE_FLAGS: i32 = SOCK_CLOEXEC | SOCK_NONBLOCK;

impl Guest {
    pub(super) fn socket(&mut self, domain: i32, kind: i32) -> Reply {
        match domain {
            AF_UNIX | libc::AF_INET => {
                let socket = self.machine.socket();
                self.add_descriptor(socket, kind)
            }
            // The machine has no IPv6, like many real ones.
            libc::AF_INET6 => fail(libc::EAFNOSUPPORT),
            _ => unsupported(format!("with the address family {domain}")),
        }
    }

    pub(super) fn socket_pair(&mut self, domain: i32, kind: i32, array: u64) -> Reply {
        if (domain, kind & !TYPE_FLAGS) != (AF_UNIX, SOCK_STREAM) {
            return unsupported("for anything but Unix stream sockets");
        }
        let pair = self.machine.socket_pair();
        self.add_pair(pair, kind, array)
    }

    pub(super) fn connect(&mut self, descriptor: u64, address: u64, length: u64) -> Reply {
        self.socket_handle(descriptor)?;
        let length = length as u32 as usize;
        if !(3..=size_of::<libc::sockaddr_storage>()).contains(&length) {
            return fail(libc::EINVAL);
        }
        let address = self.tracee.read(address, length)?;
        if field(&address, 0, 2) != AF_UNIX as u64 {
            return unsupported(NETWORK);
        }
        // No socket has a name, so nothing listens at any path.
        let path = address[2..].split(|byte| *byte == 0).next().unwrap_or_default();
        if !path.is_empty() {
            self.machine.fs().resolve(
                self.process.directory,
                &String::from_utf8_lossy(path),
                true,
            )?;
        }
        fail(libc::ECONNREFUSED)
    }

    pub(super) fn send(
        &mut self,
        descriptor: u64,
        from: Buffers,
        flags: i32,
        address: u64,
    ) -> Reply {
        let handle = self.paired_socket(descriptor)?;
        if address != 0 {
            return fail(libc::EISCONN);
        }
        check_flags(flags, MSG_DONTWAIT | MSG_NOSIGNAL)?;
        self.write_with(handle, from, Transfer { offset: None, flags })
    }

    /// `address_length` receives 0, because the peer has no name.
    pub(super) fn receive_from(
        &mut self,
        descriptor: u64,
        to: Buffers,
        flags: i32,
        address_length: u64,
    ) -> Reply {
        let handle = self.paired_socket(descriptor)?;
        check_flags(flags, MSG_DONTWAIT | MSG_NOSIGNAL | libc::MSG_PEEK | libc::MSG_CMSG_CLOEXEC)?;
        let length = self.read_with(handle, to, Transfer { offset: None, flags })?;
        self.put_zeros(address_length, 4)?;
        Ok(length)
    }

    pub(super) fn send_message(&mut self, descriptor: u64, header: u64, flags: i32) -> Reply {
        let [address, _, buffers, count, _, control_length] = self.tracee.read_words(header)?;
        if control_length != 0 {
            return unsupported("with ancillary data");
        }
        self.send(descriptor, Buffers::Many(buffers, count), flags, address)
    }

    pub(super) fn receive_message(&mut self, descriptor: u64, header: u64, flags: i32) -> Reply {
        let [_, _, buffers, count] = self.tracee.read_words(header)?;
        let length =
            self.receive_from(descriptor, Buffers::Many(buffers, count), flags, header + 8)?;
        // `msg_controllen` and `msg_flags`.
        self.put_zeros(header + 40, 12)?;
        Ok(length)
    }

    pub(super) fn shut_down(&mut self, descriptor: u64, how: i32) -> Reply {
        let handle = self.paired_socket(descriptor)?;
        if !(libc::SHUT_RD..=libc::SHUT_RDWR).contains(&how) {
            return fail(libc::EINVAL);
        }
        self.machine.shut_down(handle, how != libc::SHUT_WR, how != libc::SHUT_RD)?;
        Ok(0)
    }

    pub(super) fn socket_name(&mut self, descriptor: u64, to: u64, length: u64) -> Reply {
        self.paired_socket(descriptor)?;
        self.put_sized(to, length, Struct::default().u16(AF_UNIX as u16))
    }

    pub(super) fn socket_option(
        &mut self,
        descriptor: u64,
        name: [i32; 2],
        to: u64,
        length: u64,
    ) -> Reply {
        self.paired_socket(descriptor)?;
        let value = match name {
            [SOL_SOCKET, libc::SO_TYPE] => SOCK_STREAM,
            [SOL_SOCKET, libc::SO_DOMAIN] => AF_UNIX,
            [SOL_SOCKET, libc::SO_ERROR | libc::SO_PROTOCOL] => 0,
            [level, option] => {
                return unsupported(format!("with option {option} of level {level}"));
            }
        };
        self.put_sized(to, length, Struct::default().u32(value.cast_unsigned()))
    }

    pub(super) fn set_socket_option(&mut self, descriptor: u64, name: [i32; 2]) -> Reply {
        self.socket_handle(descriptor)?;
        match name {
            // These only affect `bind`, which ends the guest anyway.
            [SOL_SOCKET, libc::SO_REUSEADDR | libc::SO_REUSEPORT] => Ok(0),
            [level, option] => unsupported(format!("with option {option} of level {level}")),
        }
    }

    /// Writes a value to a buffer whose size is at `length`, and replaces that by the value's size.
    fn put_sized(&self, to: u64, length: u64, value: Struct) -> Reply {
        let room = self.tracee.read_u32(length)? as usize;
        self.tracee.write(to, &value.0[..room.min(value.0.len())])?;
        self.tracee.put(length, Struct::default().u32(value.0.len() as u32))
    }

    fn socket_handle(&self, descriptor: u64) -> Reply<Handle> {
        let handle = self.handle(descriptor)?;
        if self.machine.metadata(handle).kind == Kind::Socket {
            Ok(handle)
        } else {
            fail(libc::ENOTSOCK)
        }
    }

    fn paired_socket(&self, descriptor: u64) -> Reply<Handle> {
        let handle = self.socket_handle(descriptor)?;
        if self.machine.is_connected(handle) { Ok(handle) } else { unsupported(NETWORK) }
    }
}
