//! Describes calls that would affect the real machine.

use std::net::SocketAddr;
use std::path::Path;

/// What a call would do on the real machine.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Escape<'a> {
    /// Open a file for reading.
    Read(&'a Path),
    /// Create, change or remove a file or directory.
    Write(&'a Path),
    /// Give a socket a local address.
    Bind(&'a Address),
    /// Connect or send to an address.
    Send(&'a Address),
    /// Start a thread.
    Thread,
    /// Start a process, with its program if the call names one.
    Process(Option<&'a Path>),
    /// Block the thread for a limited time. If refused, the call times out immediately.
    Sleep,
}

/// The address of a real socket.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Address {
    /// An IP address and a port.
    Internet(SocketAddr),
    /// The path of a Unix socket, or a description of another kind of address.
    Other(String),
}

impl std::fmt::Display for Address {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Internet(address) => address.fmt(f),
            Self::Other(text) => text.fmt(f),
        }
    }
}

/// A call after which the simulation cannot continue, because C functions cannot unwind.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum FatalCall {
    /// The thread has waited this long for another one, in real time.
    Blocked(std::time::Duration),
    /// The program called libc's `exit` with this code.
    Exit(i32),
    /// The program called `abort`.
    Abort,
}
