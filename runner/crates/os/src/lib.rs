//! The simulated operating system of one node: files, pipes, descriptors, readiness, TCP and UDP.
//!
//! This crate is used by a *front end*, which translates a program's system calls into method calls on a [`Machine`].
//! The machine has no notion of programs, threads or faults, and it never blocks. An operation that would have to wait
//! fails with [`Errno::Again`], and the front end retries it once the [`Machine::changes`] counter has increased.
//! A front end with many threads can instead [wait for particular files](Machine::enable_wait_queues).
//! Anything that the rest of the simulation can observe, such as a line of output or a disk write, is recorded as an
//! [`Effect`].
//!
//! As in Unix, files are accessed through three layers:
//!
//! | layer | type | belongs to |
//! |---|---|---|
//! | descriptor | an index into [`DescriptorTable`] | a process |
//! | open file description, with its position and flags | [`FileHandle`] | the machine |
//! | file or directory | [`InodeId`] | the machine's [`FileSystem`] |
//!
//! What survives a killed process or a power cut is decided by the machine's [`Disk`].
//!
//! A node's sockets belong to a [`net::NetworkStack`], which also never blocks. To give a socket a descriptor, the
//! front end registers it as an [external file](Machine::external).
//!
//! This crate is internal to `sim`, and its API can change in any release.

#![forbid(unsafe_code)]

mod console;
mod descriptors;
mod disk;
mod error;
mod external;
mod fs;
mod journal;
mod limits;
mod locks;
mod machine;
pub mod net;
mod pause_mode;
mod pipe;
mod poll;
mod syncs;
mod wait_queues;

pub use self::descriptors::DescriptorTable;
pub use self::disk::{CrashModel, Disk, Snapshot};
pub use self::error::{Errno, Error, Result};
pub use self::fs::{
    Access, BuiltinFsEntry, Caller, Device, DirEntry, EmptyImage, FileKind, FileSystem,
    FileSystemSettings, ImageEntry, InodeId, LayerEntry, LayerKind, Metadata, MountMode,
    OpenOptions, Owner, ReadOnlyImage, SharedPages, SharedVolume, SyncScope, VolumeConflict,
    VolumeMount, VolumeUse, VolumeView,
};
pub use self::journal::{Effect, SyncTicket};
pub use self::limits::ResourceLimit;
pub use self::locks::{LockMode, LockOwner, RecordLock};
pub use self::machine::{FileHandle, Machine, OpenFlags, OpenMode, SeekOrigin};
pub use self::pause_mode::PauseMode;
pub use self::pipe::SOCKET_CAPACITY;
pub use self::poll::{PollInterest, Readiness, TriggerMode};

/// The wall clock at the start of every run, in nanoseconds since 1970: 1 January 2026, 0:00 UTC.
pub const START_DATE: u64 = 1_767_225_600_000_000_000;
