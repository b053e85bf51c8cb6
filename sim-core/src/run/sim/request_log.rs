//! Records where each client operation came from, and why it failed.

use super::Simulation;
use crate::contract::client::{Client, ErrorReply};
use crate::contract::protocol::Protocol;
use crate::values::id::{ClientId, NodeId};
use crate::values::time::Time;

/// The details of a run's operations that are not part of its history, because no checker may depend on them.
#[derive(Default)]
pub(crate) struct RequestLog {
    /// The number of tasks that the workload has produced.
    generated: u32,
    /// For each operation, the index of its task among those of the workload, or `None` if it came from the script.
    pub(crate) tasks: Vec<Option<u32>>,
    /// For each operation, the last node that has responded to it or that it was sent to.
    pub(crate) nodes: Vec<Option<NodeId>>,
    /// The index of each scripted operation, with its line of the script.
    pub(super) lines: Vec<(usize, u32)>,
    /// The indexes of the operations for which the script expects an outcome, in ascending order.
    pub(crate) expected: Vec<usize>,
    /// The error reply to each operation. This list ends at the last operation that has one.
    pub(crate) errors: Vec<Option<ErrorReply>>,
}

impl RequestLog {
    /// Returns the index of a task that the workload has just produced.
    pub(super) const fn next_task(&mut self) -> u32 {
        self.generated += 1;
        self.generated - 1
    }

    /// Returns the line of the script that an operation came from, if any.
    pub(crate) fn line_of(&self, operation: usize) -> Option<usize> {
        let index = self.lines.binary_search_by_key(&operation, |entry| entry.0).ok()?;
        Some(self.lines[index].1 as usize)
    }

    #[cold]
    pub(super) fn set_error(&mut self, operation: usize, error: ErrorReply) {
        self.errors.resize(self.errors.len().max(operation + 1), None);
        self.errors[operation] = Some(error);
    }

    pub(super) fn clear(&mut self) {
        self.generated = 0;
        self.tasks.clear();
        self.nodes.clear();
        self.lines.clear();
        self.expected.clear();
        self.errors.clear();
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    pub(crate) const fn request_log(&self) -> &RequestLog {
        &self.state.requests
    }

    /// Records that the operation of a client is now in the hands of `node`.
    #[inline]
    pub(super) fn log_node(&mut self, client: ClientId, node: NodeId) {
        if let Some(operation) = self.history.open_index(client) {
            self.state.requests.nodes[operation] = Some(node);
        }
    }

    /// Returns the last time at which a fault began or ended.
    pub(crate) const fn last_fault(&self) -> Time {
        self.state.last_fault
    }
}
