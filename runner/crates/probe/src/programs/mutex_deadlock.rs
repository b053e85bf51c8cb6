//! A deadlock that may involve only some threads of a machine.

/// Threads that did not get the lock that they were waiting for.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct MutexDeadlock {
    /// What is known about them.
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

/// What is known about a possible deadlock.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MutexDeadlockKind {
    /// Several threads wait for each other.
    Cycle,
    /// A process ended while one of its threads had long been waiting for a lock.
    Abandoned,
    /// The memory of a process could not be read. The error takes the place of the stack traces.
    Unreadable,
}
