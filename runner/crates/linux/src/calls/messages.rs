//! `sendmsg` and `recvmsg`, which can pass descriptors between processes; see cmsg(3) and unix(7).

use std::mem::offset_of;

use bytemuck::{Pod, Zeroable, bytes_of};
use libc::{MSG_CMSG_CLOEXEC, SCM_RIGHTS, SOL_SOCKET};
use sim_os::FileHandle;

use super::io::IoBuffers;
use crate::abi::{CStructBuilder, GuestPtr};
use crate::guest::Guest;
use crate::sockets::SocketProtocol;
use crate::sockets::ancillary::ControlMessage;
use crate::termination::{SyscallResult, fail, unsupported};

/// `SCM_MAX_FD`.
const MAX_FILES: usize = 253;

/// The default of `net.core.optmem_max`.
const LONGEST_CONTROL: usize = 20_480;

/// `struct msghdr`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
pub(super) struct MessageHeader {
    name: u64,
    name_length: u32,
    padding: u32,
    buffers: u64,
    buffer_count: u64,
    control: u64,
    control_length: usize,
    flags: i32,
    end_padding: u32,
}

/// `struct cmsghdr`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
struct ControlHeader {
    length: usize,
    level: i32,
    kind: i32,
}

const CONTROL_HEADER: usize = size_of::<ControlHeader>();
const _: () = assert!(size_of::<MessageHeader>() == size_of::<libc::msghdr>());

impl Guest {
    pub(super) fn send_message(
        &mut self,
        descriptor: u64,
        at: GuestPtr<MessageHeader>,
        flags: i32,
    ) -> SyscallResult {
        let (socket, header) = (self.handle(descriptor)?, self.tracee.load(at)?);
        // The files travel with the first bytes, which may have been sent before the call blocked.
        let files = if self.thread().call.written == 0 {
            self.files_to_send(socket, &header)?
        } else {
            Vec::new()
        };
        let buffers = IoBuffers::Many(header.buffers, header.buffer_count);
        let result =
            self.send(descriptor, buffers, flags, [header.name, header.name_length.into()]);
        let written = self.thread().call.written;
        if result.is_ok() && self.sockets.get(socket)?.protocol == SocketProtocol::UnixDatagram {
            self.sockets.attach_to_datagram(&mut self.machine, socket, files);
        } else if written > 0 && !files.is_empty() {
            self.sockets.attach(&mut self.machine, socket, written, &files)?;
        }
        result
    }

    fn files_to_send(
        &self,
        socket: FileHandle,
        header: &MessageHeader,
    ) -> SyscallResult<Vec<FileHandle>> {
        if header.control_length > LONGEST_CONTROL {
            return fail(libc::ENOBUFS);
        }
        let control = self.tracee.read(header.control, header.control_length)?;
        let (mut rest, mut files) = (&control[..], Vec::new());
        while let Some(bytes) = rest.get(..CONTROL_HEADER) {
            let ControlHeader { length, level, kind } = bytemuck::pod_read_unaligned(bytes);
            let Some(data) = rest.get(CONTROL_HEADER..length) else { return fail(libc::EINVAL) };
            match (level, kind, self.sockets.get(socket)?.protocol.family()) {
                (SOL_SOCKET, SCM_RIGHTS, libc::AF_UNIX) => {
                    for descriptor in data.as_chunks().0 {
                        files.push(self.handle(u32::from_le_bytes(*descriptor).into())?);
                    }
                }
                // Without privileges, a process can only state what the receiver learns anyway.
                (SOL_SOCKET, libc::SCM_CREDENTIALS, libc::AF_UNIX) => {
                    if data.len() != size_of::<libc::ucred>() {
                        return fail(libc::EINVAL);
                    }
                    let owner = self.process.credentials.effective();
                    if data != bytes_of(&[self.process.pid, owner.user, owner.group]) {
                        return fail(libc::EPERM);
                    }
                }
                // Each destination has only one route and source address, and no routers lie between the nodes.
                (
                    libc::IPPROTO_IP,
                    libc::IP_PKTINFO | libc::IP_TOS | libc::IP_TTL,
                    libc::AF_INET,
                ) => {}
                (
                    libc::IPPROTO_IPV6,
                    libc::IPV6_PKTINFO | libc::IPV6_TCLASS | libc::IPV6_HOPLIMIT,
                    libc::AF_INET,
                ) => {}
                _ => {
                    return unsupported(format!(
                        "with ancillary data of level {level} and type {kind}"
                    ));
                }
            }
            rest = rest.get(length.next_multiple_of(8)..).unwrap_or_default();
        }
        if files.len() > MAX_FILES { fail(libc::EINVAL) } else { Ok(files) }
    }

    pub(super) fn receive_message(
        &mut self,
        descriptor: u64,
        at: GuestPtr<MessageHeader>,
        flags: i32,
    ) -> SyscallResult {
        let MessageHeader { name, buffers, buffer_count, .. } = self.tracee.load(at)?;
        let sender = [name, at.address + offset_of!(MessageHeader, name_length) as u64];
        let received =
            self.receive(descriptor, IoBuffers::Many(buffers, buffer_count), flags, sender)?;
        let mut header = self.tracee.load(at)?;
        header.flags = flags & MSG_CMSG_CLOEXEC | received.flags;
        let capacity = std::mem::take(&mut header.control_length);
        for message in received.control {
            self.append_control(&mut header, capacity, message)?;
        }
        self.receive_files(&mut header, capacity)?;
        self.tracee.store(at, header).map(|_| received.length)
    }

    /// Appends as much of a message as fits into a control buffer of `capacity` bytes, like Linux's `put_cmsg`.
    fn append_control(
        &self,
        header: &mut MessageHeader,
        capacity: usize,
        ControlMessage { level, kind, data }: ControlMessage,
    ) -> SyscallResult<()> {
        let (room, whole) = (capacity - header.control_length, CONTROL_HEADER + data.0.len());
        if room < whole {
            header.flags |= libc::MSG_CTRUNC;
        }
        if room >= CONTROL_HEADER {
            let length = whole.min(room);
            let bytes = [bytes_of(&ControlHeader { length, level, kind }), &data.0].concat();
            self.tracee.write(header.control + header.control_length as u64, &bytes[..length])?;
            header.control_length += length.next_multiple_of(8).min(room);
        }
        Ok(())
    }

    /// Gives descriptors to the files that have just arrived, as far as the control buffer has room for them.
    fn receive_files(&mut self, header: &mut MessageHeader, capacity: usize) -> SyscallResult<()> {
        let (room, arrived) = (capacity - header.control_length, self.sockets.received_files.len());
        let count = arrived.min(room.saturating_sub(CONTROL_HEADER) / size_of::<u32>());
        let mut descriptors = Vec::new();
        for file in self.sockets.received_files.drain(..count).collect::<Vec<_>>() {
            let descriptor =
                self.process.descriptors.insert(file, header.flags & MSG_CMSG_CLOEXEC != 0)?;
            descriptors.extend(self.keep_within_limit(descriptor).map(|_| descriptor));
        }
        if descriptors.len() < arrived {
            header.flags |= libc::MSG_CTRUNC;
        }
        if !descriptors.is_empty() {
            let data = CStructBuilder::default().bytes(bytemuck::cast_slice(&descriptors));
            self.append_control(
                header,
                capacity,
                ControlMessage { level: SOL_SOCKET, kind: SCM_RIGHTS, data },
            )?;
        }
        Ok(())
    }

    /// Implements `sendmmsg`. It only sends the first message, since callers must be prepared to retry the others.
    pub(super) fn send_messages(
        &mut self,
        descriptor: u64,
        first: GuestPtr<MessageHeader>,
        count: u32,
        flags: i32,
    ) -> SyscallResult {
        if count == 0 {
            return Ok(0);
        }
        let length = self.send_message(descriptor, first, flags)?;
        self.tracee.store(length_field(first), length as u32).map(|_| 1)
    }

    /// Implements `recvmmsg`, unless it would have to wait more than once.
    pub(super) fn receive_messages(
        &mut self,
        descriptor: u64,
        first: GuestPtr<MessageHeader>,
        count: u32,
        flags: i32,
    ) -> SyscallResult {
        let socket = self.handle(descriptor)?;
        if count > 1
            && flags & (libc::MSG_WAITFORONE | libc::MSG_DONTWAIT) == 0
            && !self.machine.flags(socket).nonblocking
        {
            return unsupported("to wait for several messages");
        }
        for index in 0..u64::from(count) {
            if index > 0
                && (self.sockets.next_datagram(socket).is_none()
                    || !self.sockets.received_files.is_empty())
            {
                return Ok(index);
            }
            self.thread_mut().call.written = 0;
            let header = (first.address + index * size_of::<libc::mmsghdr>() as u64).into();
            let length = self.receive_message(descriptor, header, flags & !libc::MSG_WAITFORONE)?;
            self.tracee.store(length_field(header), length as u32)?;
        }
        Ok(count.into())
    }
}

/// Returns the `msg_len` of the `struct mmsghdr` that starts with this header.
fn length_field(header: GuestPtr<MessageHeader>) -> GuestPtr<u32> {
    header.element(1).address.into()
}
