//! A server's persistent state: a state machine, client sessions, and a digest of the applied operations.

use crate::machine::StateMachine;
use crate::prelude::*;
use crate::sessions::Sessions;

/// A command together with its request ID.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {command:?}")]
pub struct Operation<C> {
    /// The ID of the client's request.
    pub id: RequestId,
    /// The command to apply.
    pub command: C,
}

/// A state machine with its client sessions.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ReplicatedStateMachine<M: StateMachine> {
    length: u64,
    /// A hash of all applied operations, which lets checkers compare states without storing the operations. Servers
    /// never read it.
    digest: u64,
    machine: M,
    sessions: Sessions<M::Output>,
}

impl<M: StateMachine> Default for ReplicatedStateMachine<M> {
    fn default() -> Self {
        Self { length: 0, digest: 0, machine: M::default(), sessions: Sessions::default() }
    }
}

impl<M: StateMachine> ReplicatedStateMachine<M> {
    /// The number of operations applied so far.
    #[must_use]
    pub const fn length(&self) -> u64 {
        self.length
    }

    /// Returns a hash of all operations applied so far. Barring collisions, two states have the same hash only if they
    /// applied the same operations in the same order.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns the state machine that the operations were applied to.
    #[must_use]
    pub const fn machine(&self) -> &M {
        &self.machine
    }

    /// Returns the client sessions, which hold each client's latest request and its output.
    #[must_use]
    pub const fn sessions(&self) -> &Sessions<M::Output> {
        &self.sessions
    }

    /// Rebuilds a state from its parts. `length` and `digest` describe the operations applied so far.
    pub const fn restored(
        (length, digest): (u64, u64),
        machine: M,
        sessions: Sessions<M::Output>,
    ) -> Self {
        Self { length, digest, machine, sessions }
    }

    /// Applies an operation and returns its output. If this request or a later request from the same client has already
    /// been applied, only updates the length and digest, and returns `None`.
    pub fn apply(&mut self, operation: &Operation<M::Command>) -> Option<M::Output> {
        self.length += 1;
        self.digest = operation.digest(self.digest);
        self.sessions.apply(&mut self.machine, operation.id, &operation.command)
    }
}

impl<C: Hash> Operation<C> {
    /// Returns the running digest after this operation. `before` is the digest of all preceding operations.
    pub fn digest(&self, before: u64) -> u64 {
        content(&(before, self))
    }
}
