//! The ways in which a guest ends, and in which a system call does not return a value.

use std::fmt;

use nix::sys::signal::Signal;
use sim_os::{Errno, Limit};

use crate::thread::Wait;

/// Why a process, or a whole guest, does not continue.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum End {
    /// It exited with this code.
    Exited(u8),
    /// It was killed by this signal.
    Killed(i32),
    /// The guest exceeded a limit, as this clause describes.
    Failed(String),
    /// The simulation cannot continue, for the reason in this clause. That says nothing about
    /// whether the program is correct.
    Unsupported(String),
}

/// A clause whose subject is "it".
impl fmt::Display for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exited(code) => write!(f, "it exited with code {code}"),
            Self::Killed(number) => match Signal::try_from(*number) {
                Ok(signal) => write!(f, "it was killed by {signal}"),
                Err(_) => write!(f, "it was killed by signal {number}"),
            },
            Self::Failed(clause) | Self::Unsupported(clause) => f.write_str(clause),
        }
    }
}

impl From<Limit> for End {
    fn from(limit: Limit) -> Self {
        Self::Failed(limit.to_string())
    }
}

/// The result of a system call, or of a part of one.
pub(crate) type Reply<T = u64> = Result<T, Abort>;

/// Why a system call has no value.
#[derive(Debug)]
pub(crate) enum Abort {
    /// It fails with this error number.
    Errno(i32),
    /// It is tried again when the wait is over.
    Wait(Wait),
    /// A signal handler runs, and the program then makes the call again.
    Restart,
    /// The calling thread has ended.
    ThreadExit,
    /// It is not implemented with the option that this phrase names, such as `with O_PATH`.
    Unsupported(String),
    /// The process or the guest has ended.
    End(End),
}

impl Abort {
    /// The end of a guest in which an operation has failed outside a system call. `describe` gets the
    /// text of the error.
    pub(crate) fn into_end(self, describe: impl FnOnce(&str) -> String) -> End {
        match self {
            Self::End(end) => end,
            Self::Errno(errno) => {
                End::Unsupported(describe(nix::errno::Errno::from_raw(errno).desc()))
            }
            Self::Unsupported(option) => End::Unsupported(describe(&option)),
            other => unreachable!("only a system call can end with {other:?}"),
        }
    }
}

/// Fails a system call with an error number.
pub(crate) const fn fail<T>(errno: i32) -> Reply<T> {
    Err(Abort::Errno(errno))
}

/// Ends the guest because of an option that is not implemented.
pub(crate) fn unsupported<T>(option: impl Into<String>) -> Reply<T> {
    Err(Abort::Unsupported(option.into()))
}

impl From<End> for Abort {
    fn from(end: End) -> Self {
        Self::End(end)
    }
}

impl From<Limit> for Abort {
    fn from(limit: Limit) -> Self {
        Self::End(limit.into())
    }
}

impl From<sim_os::Error> for Abort {
    fn from(error: sim_os::Error) -> Self {
        let errno = match error {
            sim_os::Error::Errno(errno) => errno,
            sim_os::Error::Limit(limit) => return limit.into(),
        };
        Self::Errno(match errno {
            Errno::AddrInUse => libc::EADDRINUSE,
            Errno::AddrNotAvail => libc::EADDRNOTAVAIL,
            Errno::Again => libc::EAGAIN,
            Errno::BadF => libc::EBADF,
            Errno::Busy => libc::EBUSY,
            Errno::ConnRefused => libc::ECONNREFUSED,
            Errno::ConnReset => libc::ECONNRESET,
            Errno::Exist => libc::EEXIST,
            Errno::FBig => libc::EFBIG,
            Errno::HostUnreach => libc::EHOSTUNREACH,
            Errno::Inval => libc::EINVAL,
            Errno::Io => libc::EIO,
            Errno::IsDir => libc::EISDIR,
            Errno::Loop => libc::ELOOP,
            Errno::MsgSize => libc::EMSGSIZE,
            Errno::NameTooLong => libc::ENAMETOOLONG,
            Errno::NoEnt => libc::ENOENT,
            Errno::NotConn => libc::ENOTCONN,
            Errno::NotDir => libc::ENOTDIR,
            Errno::NotEmpty => libc::ENOTEMPTY,
            Errno::NotSock => libc::ENOTSOCK,
            Errno::Perm => libc::EPERM,
            Errno::Pipe => libc::EPIPE,
            Errno::RoFs => libc::EROFS,
            Errno::SPipe => libc::ESPIPE,
            Errno::TimedOut => libc::ETIMEDOUT,
            Errno::XDev => libc::EXDEV,
        })
    }
}
