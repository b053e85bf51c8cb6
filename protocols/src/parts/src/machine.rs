//! The state machine that a consensus protocol replicates.

use std::fmt;
use std::hash::Hash;

/// A deterministic state machine: applying the same commands in the same order gives the same state and outputs on
/// every replica. It is unaware of clients and replication.
///
/// Snapshots are taken by cloning.
pub trait Machine: Default + Clone + Eq + Hash + fmt::Debug + 'static {
    /// An input to the state machine.
    type Command: Clone + Eq + Hash + fmt::Debug;
    /// The result of a command.
    type Output: Clone + Eq + Hash + fmt::Debug;

    /// Applies a command. This must work in any state, and report an invalid command through its output.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// The output of a read-only command; `None` for a command that may change the state.
    fn read(&self, command: &Self::Command) -> Option<Self::Output>;
}
