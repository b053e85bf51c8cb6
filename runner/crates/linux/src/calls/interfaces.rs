//! The `ioctl` requests that describe network interfaces; see netdevice(7).

use std::net::Ipv4Addr;

use bytemuck::{Pod, Zeroable};

use crate::abi::{CStructBuilder, GuestPtr, int};
use crate::guest::Guest;
use crate::names;
use crate::sockets::SocketAddress;
use crate::sockets::interfaces::{Interface, NETMASK};
use crate::termination::{SyscallResult, decline, fail, unsupported};

/// `struct ifconf`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
pub(super) struct InterfaceList {
    length: u32,
    padding: u32,
    entries: u64,
}

/// `struct ifreq`.
#[derive(Clone, Copy, Default, Pod, Zeroable)]
#[repr(C)]
pub(super) struct InterfaceRequest {
    name: [u8; libc::IFNAMSIZ],
    value: [u8; 24],
}

const _: () = assert!(size_of::<InterfaceRequest>() == size_of::<libc::ifreq>());

impl InterfaceRequest {
    fn new(interface: &Interface, value: &CStructBuilder) -> Self {
        let mut request = Self::default();
        request.name[..interface.name.len()].copy_from_slice(interface.name.as_bytes());
        request.value[..value.0.len()].copy_from_slice(&value.0);
        request
    }
}

fn encode(address: Ipv4Addr) -> CStructBuilder {
    SocketAddress::Internet((address, 0).into()).encode()
}

impl Guest {
    pub(super) fn list_interfaces(&self, at: GuestPtr<InterfaceList>) -> SyscallResult {
        let (list, mut count) = (self.tracee.load(at)?, self.sockets.interfaces.len());
        if let Some(entries) = GuestPtr::from(list.entries).non_null() {
            count = count.min(list.length as usize / size_of::<InterfaceRequest>());
            for (index, it) in self.sockets.interfaces[..count].iter().enumerate() {
                self.tracee.store(
                    entries.element(index),
                    InterfaceRequest::new(it, &encode(it.address)),
                )?;
            }
        }
        self.tracee.store(
            at,
            InterfaceList { length: (count * size_of::<InterfaceRequest>()) as u32, ..list },
        )
    }

    pub(super) fn query_interface(
        &self,
        request: u64,
        at: GuestPtr<InterfaceRequest>,
    ) -> SyscallResult {
        let InterfaceRequest { name, value } = self.tracee.load(at)?;
        let found = self.sockets.interfaces.iter().find(|it| match request {
            libc::SIOCGIFNAME => value.starts_with(&it.index.to_le_bytes()),
            _ => name.starts_with(it.name.as_bytes()) && name[it.name.len()] == 0,
        });
        let (Some(it), empty) = (found, CStructBuilder::default()) else {
            return fail(libc::ENODEV);
        };
        let value = match request {
            libc::SIOCGIFNAME | libc::SIOCGIFINDEX => empty.u32(it.index),
            libc::SIOCGIFFLAGS => empty.u16(it.flags as u16),
            libc::SIOCGIFADDR | libc::SIOCGIFDSTADDR => encode(it.address),
            libc::SIOCGIFBRDADDR => encode(it.broadcast.unwrap_or(Ipv4Addr::UNSPECIFIED)),
            libc::SIOCGIFNETMASK => encode(NETMASK),
            libc::SIOCGIFMTU => empty.u32(it.mtu),
            libc::SIOCGIFHWADDR => empty.u16(it.hardware_type).bytes(&it.hardware_address),
            libc::SIOCGIFTXQLEN => empty.u32(1_000),
            libc::SIOCGIFMETRIC | libc::SIOCGIFMAP => empty,
            libc::SIOCETHTOOL => return decline(libc::EOPNOTSUPP, "with SIOCETHTOOL"),
            _ => return unsupported(names::IOCTL.with(int(request))),
        };
        self.tracee.store(at, InterfaceRequest::new(it, &value))
    }
}
