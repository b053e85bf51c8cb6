//! Describes `libc` calls that would escape the simulation and affect the real machine.

use std::net::SocketAddr;
use std::path::Path;

/// The effect that an intercepted `libc` call would have on the real machine if it were allowed to proceed.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum SimulationEscape<'a> {
    /// Open a file for reading.
    Read(&'a Path),
    /// Create, change or remove a file or directory.
    Write(&'a Path),
    /// Bind a socket to a local address.
    Bind(&'a RealSocketAddress),
    /// Connect or send to an address.
    Send(&'a RealSocketAddress),
    /// Start a thread.
    Thread,
    /// Start a process. Contains the path of the program, if the call specifies it.
    Process(Option<&'a Path>),
    /// Block the thread for a limited time. If the simulator does not allow the call, it times out immediately.
    Sleep,
    /// Ask whether a path exists, read its metadata, or list a directory.
    Lookup(&'a Path),
    /// Sync an open file or directory.
    Sync(&'a Path),
}

/// The address of a real socket.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum RealSocketAddress {
    /// An IP address and a port.
    Internet(SocketAddr),
    /// The path of a Unix socket, or a description of another kind of address.
    Other(String),
}

impl std::fmt::Display for RealSocketAddress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Internet(address) => address.fmt(f),
            Self::Other(text) => text.fmt(f),
        }
    }
}

/// A `libc` call that ends the simulation. It cannot be turned into a recoverable panic, because panics cannot unwind
/// through C functions.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum FatalCall {
    /// The thread has been blocked waiting for another thread for this much real time.
    Blocked(std::time::Duration),
    /// The program called libc's `exit` with this code.
    Exit(i32),
    /// The program called `abort`.
    Abort,
}
