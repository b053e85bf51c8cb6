//! Runs unmodified x86-64 Linux programs on the simulated operating system of [`sim_os`].
//!
//! A [`Guest`] is a simulated machine whose processes run natively under `ptrace`. Three rules ensure that its
//! behaviour depends only on its files and the seed:
//!
//! 1. **Every system call is intercepted** (`PTRACE_SYSEMU`) and emulated by this crate. An unsupported call never
//!    reaches the host, and instead terminates the guest with [`Termination::Unsupported`]. The real kernel is only
//!    used to fork processes, and to map memory at addresses that the simulator chooses.
//! 2. **Only one real thread runs at a time.** Each guest thread is represented by a saved set of registers. At every
//!    system call, a seeded random choice determines which thread runs next.
//! 3. **Instructions whose results depend on the host are trapped.** These are `rdtsc` and `cpuid`, which is rewritten
//!    if the processor cannot trap it. The host's vDSO is replaced with a simulated version.
//!
//! This isolation is not a security boundary.
//!
//! | module | job |
//! |---|---|
//! | `executable`, `image` | how a program is started, and which of the host's files it sees |
//! | `container` | the files, users and process 1 of a container |
//! | `tracee` | the real process; the only module with `unsafe` code |
//! | `loader`, `address_space`, `shared_memory` | `execve`, and the layout of memory |
//! | `holes` | what a full disk does to a store into a mapped file |
//! | `guest`, `process`, `thread`, `scheduler` | the state of a guest, and which thread runs when |
//! | `children` | when a job ends whose main process has exited |
//! | `buffering` | how runtimes are made to flush each line |
//! | `start` | what a program sees while it loads, so that later runs can skip that |
//! | `deadlock`, `notices` | what the simulation is told about a program that has not exited |
//! | `debug` | stack traces and core files |
//! | `sdk` | the library and the files through which Antithesis's SDKs report |
//! | `sockets` | the sockets of a guest, on the network stack of [`sim_os::net`] |
//! | `kernel_network` | what that stack does without any process: during a pause, or when connections break |
//! | `calls`, `names` | the system calls, and the names of their options |
//! | `procfs` | the files of `/proc` and `/sys` |
//! | `cpu`, `rewriting`, `vdso` | the trapped instructions, and the clock that needs no system call |
//! | `code`, `pauses` | where traps can be set, and the pauses of threads between system calls |
//!
//! This crate is internal to `sim`, and its API can change in any release.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod abi;
mod address_space;
mod buffering;
mod calls;
mod children;
mod code;
mod container;
mod cpu;
mod cpu_time;
mod deadlock;
mod debug;
mod executable;
mod guest;
mod holes;
mod image;
mod kernel_network;
mod loader;
mod names;
mod notices;
mod pauses;
mod process;
mod procfs;
mod restart;
mod rewriting;
mod scheduler;
mod sdk;
mod shared_memory;
mod sockets;
mod start;
mod termination;
mod test_files;
mod thread;
mod tracee;
mod vdso;

pub use self::children::Leftover;
pub use self::container::{ContainerRoot, ContainerUser, FileTree};
pub use self::cpu_time::host_cpu_time;
pub use self::executable::Executable;
pub use self::guest::{Command, Guest, GuestOptions, JobExit, JobId};
pub use self::image::{HostFileSystemView, HostLookups};
pub use self::notices::Notice;
pub use self::sdk::{SDK_DIRECTORY, SDK_VARIABLES, STOP_FAULTS};
pub use self::sockets::attempts::ConnectionAttempts;
pub use self::start::StartKind;
pub use self::termination::Termination;
