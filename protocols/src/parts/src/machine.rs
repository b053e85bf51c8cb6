//! The state machine that a consensus protocol replicates.

use std::fmt;
use std::hash::Hash;

/// A deterministic state machine. Applying the same commands in the same order must produce the same state and outputs
/// on every replica. An implementation does not need to handle clients or replication.
///
/// Snapshots are taken by cloning.
pub trait StateMachine: Default + Clone + Eq + Hash + fmt::Debug + 'static {
    /// An input to the state machine.
    type Command: Clone + Eq + Hash + fmt::Debug;
    /// The result of a command.
    type Output: Clone + Eq + Hash + fmt::Debug;

    /// Applies a command and returns its output. This method must accept any command in any state. If the command is
    /// invalid, it must report that in the output.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// Evaluates a read-only command and returns its output. Returns `None` if the command may change the state.
    fn read(&self, command: &Self::Command) -> Option<Self::Output>;
}
