//! Host name resolution.

use std::ffi::{CStr, c_char, c_int};
use std::net::Ipv4Addr;
use std::ptr;

use libc::{addrinfo, sockaddr_in};

use super::original::original;
use crate::with_system;

/// The value of `ai_canonname` in every simulated `addrinfo`. `freeaddrinfo` compares against this pointer to tell
/// simulated lists from real lists.
static CANONICAL_NAME: &CStr = c"simulated";

/// An `addrinfo` list entry and the socket address that it points to, in a single allocation.
#[repr(C)]
struct AddrInfoEntry {
    info: addrinfo,
    address: sockaddr_in,
}

/// Replaces getaddrinfo(3) so that simulated code resolves simulated host names. Other callers get the real function.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn getaddrinfo(
    host: *const c_char,
    service: *const c_char,
    hints: *const addrinfo,
    into: *mut *mut addrinfo,
) -> c_int {
    // SAFETY: getaddrinfo(3) requires a C string or null.
    let name = (!host.is_null()).then(|| unsafe { CStr::from_ptr(host) });
    let name = name.and_then(|name| name.to_str().ok());
    let Some(addresses) = with_system(|system| system.addresses(name.unwrap_or_default())) else {
        return original!(getaddrinfo(
            host: *const c_char, service: *const c_char, hints: *const addrinfo, into: *mut *mut addrinfo
        ) -> c_int);
    };
    // SAFETY: getaddrinfo(3) requires a C string or null.
    let port = (!service.is_null()).then(|| unsafe { CStr::from_ptr(service) });
    let port = port.map_or(Some(0), |port| port.to_str().ok()?.parse().ok());
    let Some(port) = port else { return libc::EAI_SERVICE };
    if addresses.is_empty() {
        return libc::EAI_NONAME;
    }
    // SAFETY: getaddrinfo(3) requires `hints` to be valid or null.
    let kind = unsafe { hints.as_ref() }.map_or(0, |hints| hints.ai_socktype);
    let mut list = ptr::null_mut();
    for address in addresses.into_iter().rev() {
        list = entry(address, port, kind, list);
    }
    // SAFETY: getaddrinfo(3) requires `into` to be writable.
    unsafe { into.write(list) };
    0
}

fn entry(address: Ipv4Addr, port: u16, kind: c_int, next: *mut addrinfo) -> *mut addrinfo {
    // SAFETY: these C structures contain only integers and pointers, for which zero is valid.
    let mut entry: Box<AddrInfoEntry> = Box::new(unsafe { std::mem::zeroed() });
    entry.address.sin_family = libc::AF_INET as _;
    entry.address.sin_port = port.to_be();
    entry.address.sin_addr.s_addr = u32::from(address).to_be();
    #[cfg(target_os = "macos")]
    {
        entry.address.sin_len = size_of::<sockaddr_in>() as u8;
    }
    entry.info.ai_family = libc::AF_INET;
    entry.info.ai_socktype = if kind == 0 { libc::SOCK_STREAM } else { kind };
    entry.info.ai_addrlen = size_of::<sockaddr_in>() as _;
    entry.info.ai_canonname = CANONICAL_NAME.as_ptr().cast_mut();
    entry.info.ai_next = next;
    let entry = Box::into_raw(entry);
    // SAFETY: the entry was allocated above, and there are no other references to it.
    let entry = unsafe { &mut *entry };
    entry.info.ai_addr = (&raw mut entry.address).cast();
    ptr::from_mut(entry).cast()
}

/// Replaces freeaddrinfo(3) so that it can also free the lists returned by the simulated `getaddrinfo`.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn freeaddrinfo(list: *mut addrinfo) {
    let mut list = list;
    // SAFETY: freeaddrinfo(3) requires a list returned by getaddrinfo(3), or null.
    let is_simulated = unsafe { list.as_ref() }
        .is_some_and(|first| ptr::eq(first.ai_canonname, CANONICAL_NAME.as_ptr()));
    if !is_simulated {
        return original!(freeaddrinfo(list: *mut addrinfo) -> ());
    }
    while !list.is_null() {
        // SAFETY: this pointer came from `Box::into_raw` in `entry`, and the caller frees the list only once.
        let first = unsafe { Box::from_raw(list.cast::<AddrInfoEntry>()) };
        list = first.info.ai_next;
    }
}
