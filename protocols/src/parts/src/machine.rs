//! The state machine that a consensus protocol replicates.

use std::fmt;
use std::hash::Hash;

/// A deterministic state machine: the same commands in the same order lead to the same state and
/// the same outputs on every replica. It knows neither clients nor replicas.
///
/// Its snapshot is a clone.
pub trait Machine: Default + Clone + Eq + Hash + fmt::Debug + 'static {
    /// A command.
    type Command: Clone + Eq + Hash + fmt::Debug;
    /// The result of a command.
    type Output: Clone + Eq + Hash + fmt::Debug;

    /// Applies a command in any state: an invalid command has an output that says so.
    fn apply(&mut self, command: &Self::Command) -> Self::Output;

    /// The output of a read-only command; `None` for a command that may change the state.
    fn read(&self, command: &Self::Command) -> Option<Self::Output>;
}
