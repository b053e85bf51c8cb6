//! Intercepts the use of real sockets. Creating a real socket is allowed, because it is harmless and HTTP clients do it
//! to set options. Only binding, connecting or sending to an address counts as escaping the simulation.

use std::ffi::{c_int, c_void};
use std::net::IpAddr;

use libc::{msghdr, socklen_t};

use super::refusal;
use crate::{RealSocketAddress, SimulationEscape};

replace! {
    fn bind(socket: c_int, at: *const c_void, length: socklen_t) -> c_int {
        // SAFETY: bind(2) requires `at` to point to a socket address of `length` bytes.
        unsafe { address(at, length) }.and_then(|at| refusal(NAME, SimulationEscape::Bind(&at)))
    }
    fn connect(socket: c_int, to: *const c_void, length: socklen_t) -> c_int {
        // SAFETY: connect(2) requires `to` to point to a socket address of `length` bytes.
        unsafe { address(to, length) }.and_then(|to| refusal(NAME, SimulationEscape::Send(&to)))
    }
    fn sendto(
        socket: c_int, bytes: *const c_void, count: usize, flags: c_int, to: *const c_void, length: socklen_t
    ) -> isize {
        // SAFETY: sendto(2) requires `to` to be null or to point to a socket address of `length` bytes.
        unsafe { address(to, length) }.and_then(|to| refusal(NAME, SimulationEscape::Send(&to))).map(|_| -1)
    }
    fn sendmsg(socket: c_int, message: Option<&msghdr>, flags: c_int) -> isize {
        // SAFETY: sendmsg(2) requires `msg_name` to be null or to point to a socket address of `msg_namelen` bytes.
        let to = message.and_then(|it| unsafe { address(it.msg_name, it.msg_namelen) });
        to.and_then(|to| refusal(NAME, SimulationEscape::Send(&to))).map(|_| -1)
    }
}

/// Decodes a `sockaddr`: see ip(7), ipv6(7) and unix(7).
///
/// # Safety
/// `pointer` must be null, or valid for reads of `length` bytes.
unsafe fn address(pointer: *const c_void, length: socklen_t) -> Option<RealSocketAddress> {
    if pointer.is_null() {
        return None;
    }
    // SAFETY: `pointer` is not null, so the caller guarantees that it is valid for reads of `length` bytes.
    let bytes: &[u8] = unsafe { std::slice::from_raw_parts(pointer.cast(), length as usize) };
    let (family, rest) = bytes.split_first_chunk()?;
    let ip = match c_int::from(u16::from_ne_bytes(*family)) {
        libc::AF_INET => IpAddr::from(*rest.get(2..)?.first_chunk::<4>()?),
        libc::AF_INET6 => IpAddr::from(*rest.get(6..)?.first_chunk::<16>()?),
        libc::AF_UNIX => {
            let path = rest.split(|byte| *byte == 0).find(|part| !part.is_empty());
            return Some(RealSocketAddress::Other(
                String::from_utf8_lossy(path.unwrap_or_default()).into(),
            ));
        }
        libc::AF_NETLINK => return Some(RealSocketAddress::Other("a netlink address".into())),
        family => return Some(RealSocketAddress::Other(format!("an address of family {family}"))),
    };
    Some(RealSocketAddress::Internet((ip, u16::from_be_bytes(*rest.first_chunk()?)).into()))
}
