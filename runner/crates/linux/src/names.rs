//! Gives flags and options their names from the manual pages, for use in messages.

mod tables;

use syscalls::Sysno;

pub(crate) use self::tables::*;

/// The named values of one argument.
pub(crate) struct Names(&'static [(&'static str, u32)]);

impl Names {
    /// Returns the name of a value, or the number if it has none.
    pub(crate) fn of(&self, value: i32) -> String {
        let found = self.0.iter().find(|(_, known)| *known == value.cast_unsigned());
        found.map_or_else(|| format!("{value:#x}"), |(name, _)| (*name).into())
    }

    /// Returns a phrase such as "with F_NOTIFY", to follow the name of a call.
    pub(crate) fn with(&self, value: i32) -> String {
        format!("with {}", self.of(value))
    }
}

/// Returns a phrase such as "with CLONE_NEWNS|CLONE_NEWUSER" for the flags of a call.
pub(crate) fn with_flags(call: Option<Sysno>, flags: i32) -> String {
    use Sysno::*;
    let names = match call {
        Some(open | openat | fcntl | pipe2) => OPEN_FLAGS,
        Some(newfstatat | linkat | fchownat | utimensat) => AT_FLAGS,
        Some(renameat2) => RENAME_FLAGS,
        Some(clone) => CLONE_FLAGS,
        Some(mmap) => MAP_FLAGS,
        Some(mremap) => REMAP_FLAGS,
        Some(sendto | sendmsg | sendmmsg | recvfrom | recvmsg | recvmmsg) => MESSAGE_FLAGS,
        Some(wait4 | waitid) => WAIT_FLAGS,
        Some(shmget | shmat) => SEGMENT_FLAGS,
        Some(timerfd_settime) => TIMERFD_FLAGS,
        Some(close_range) => CLOSE_FLAGS,
        _ => return format!("with the flags {flags:#x}"),
    };
    let bits = (0..i32::BITS).map(|bit| 1 << bit).filter(|bit| flags & bit != 0);
    format!("with {}", bits.map(|bit| names.of(bit)).collect::<Vec<_>>().join("|"))
}

/// Returns a phrase such as "with TCP_REPAIR" for a socket option.
pub(crate) fn with_socket_option([level, option]: [i32; 2]) -> String {
    match level {
        libc::SOL_SOCKET => SOCKET_OPTIONS.with(option),
        libc::IPPROTO_IP => IP_OPTIONS.with(option),
        libc::IPPROTO_IPV6 => IPV6_OPTIONS.with(option),
        libc::IPPROTO_TCP => TCP_OPTIONS.with(option),
        libc::IPPROTO_UDP => UDP_OPTIONS.with(option),
        _ => format!("with option {option} of level {level}"),
    }
}
