//! The WASI preview 1 error numbers that a simulated program can encounter
//! (<https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md#errno>).

/// An error number. Zero is success.
pub(crate) type Errno = u16;

pub(crate) const OK: Errno = 0;
pub(crate) const AGAIN: Errno = number(sim_os::Errno::Again);
pub(crate) const BADF: Errno = number(sim_os::Errno::BadF);
pub(crate) const INVAL: Errno = number(sim_os::Errno::Inval);
pub(crate) const NOSPC: Errno = 51;
pub(crate) const NOTDIR: Errno = number(sim_os::Errno::NotDir);
pub(crate) const NOTSUP: Errno = 58;

/// Converts an error from the simulated operating system to the corresponding WASI error number.
pub(crate) const fn number(errno: sim_os::Errno) -> Errno {
    use sim_os::Errno::*;
    match errno {
        Access => 2,
        AddrInUse => 3,
        AddrNotAvail => 4,
        Again => 6,
        BadF => 8,
        Busy => 10,
        ConnRefused => 14,
        ConnReset => 15,
        Exist => 20,
        FBig => 22,
        HostUnreach => 23,
        Inval => 28,
        Io => 29,
        IsDir => 31,
        Loop => 32,
        MsgSize => 35,
        NameTooLong => 37,
        NoEnt => 44,
        NotConn => 53,
        NotDir => 54,
        NotEmpty => 55,
        NotSock => 57,
        Perm => 63,
        Pipe => 64,
        RoFs => 69,
        SPipe => 70,
        TimedOut => 73,
        XDev => 75,
    }
}
