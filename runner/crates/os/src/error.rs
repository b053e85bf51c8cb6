//! Error types.

use crate::Limit;

/// The result of an operation.
pub type Result<T> = std::result::Result<T, Error>;

/// Why an operation failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Error {
    /// An error that the program sees.
    Errno(Errno),
    /// The program exceeded a limit, and must not continue.
    Limit(Limit),
}

/// A POSIX error. Each front end maps these to its own error numbers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "POSIX defines them")]
pub enum Errno {
    AddrInUse,
    AddrNotAvail,
    Again,
    BadF,
    Busy,
    ConnRefused,
    ConnReset,
    Exist,
    FBig,
    HostUnreach,
    Inval,
    Io,
    IsDir,
    Loop,
    MsgSize,
    NameTooLong,
    NoEnt,
    NotConn,
    NotDir,
    NotEmpty,
    NotSock,
    Perm,
    Pipe,
    RoFs,
    SPipe,
    TimedOut,
    XDev,
}

impl From<Errno> for Error {
    fn from(errno: Errno) -> Self {
        Self::Errno(errno)
    }
}

impl From<Limit> for Error {
    fn from(limit: Limit) -> Self {
        Self::Limit(limit)
    }
}
