//! The simulated operating system of one node: files, pipes, descriptors, readiness, TCP and UDP.
//!
//! A *front end* translates the system calls of a program into calls of a [`Machine`]. The machine
//! knows nothing about programs, threads or faults, and it never blocks: an operation that would
//! have to wait fails with [`Errno::Again`], and the front end tries again when
//! [`Machine::changes`] has advanced. Whatever the rest of the simulation can observe, such as a
//! line of output or a write to the disk, is recorded as an [`Effect`].
//!
//! The layers are those of Unix:
//!
//! | layer | type | belongs to |
//! |---|---|---|
//! | descriptor | an index into [`Descriptors`] | a process |
//! | open file description, with its position and flags | [`Handle`] | the machine |
//! | file or directory | [`Ino`] | the machine's [`FileSystem`] |
//!
//! The sockets of a node are in a [`net::Network`], which does not block either. A front end gives
//! them descriptors as [external files](Machine::external).
//!
//! This crate is internal to `sim`, and its API can change in any release.

#![forbid(unsafe_code)]

mod console;
mod descriptors;
mod error;
mod external;
mod fs;
mod journal;
mod limits;
mod locks;
mod machine;
pub mod net;
mod pipe;
mod poll;

pub use self::descriptors::Descriptors;
pub use self::error::{Errno, Error, Result};
pub use self::fs::{
    Builtin, Device, DirEntry, EmptyImage, FileSystem, Image, ImageEntry, Ino, Kind, Metadata,
    OpenOptions, Settings, SharedPages,
};
pub use self::journal::{Effect, Ticket};
pub use self::limits::Limit;
pub use self::locks::{Lock, LockOwner, RecordLock};
pub use self::machine::{Flags, Handle, Machine, Seek};
pub use self::poll::{Interest, Ready, Trigger};

/// The wall clock at the start of every run, in nanoseconds since 1970: 1 January 2026, 0:00 UTC.
pub const START_DATE: u64 = 1_767_225_600_000_000_000;
