//! A deadlock that may involve only some threads of a machine.

/// Threads that can never get the mutex that they are waiting for.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct MutexDeadlock {
    /// Why the mutex is not released.
    pub kind: MutexDeadlockKind,
    /// The stack traces of the threads, as lines to append to a message.
    pub stacks: String,
}

impl MutexDeadlock {
    /// Describes a deadlock.
    #[must_use]
    pub const fn new(kind: MutexDeadlockKind, stacks: String) -> Self {
        Self { kind, stacks }
    }
}

/// Why a mutex is not released.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MutexDeadlockKind {
    /// Several threads wait for each other.
    Cycle,
    /// A thread waits for a mutex that it holds itself.
    Relocked,
    /// The owner has exited, or only exists in the parent of a forked process.
    Abandoned,
}
