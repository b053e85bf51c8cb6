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
    /// A record for each operation, in the order of the history.
    pub(crate) operations: Vec<RequestRecord>,
    /// The error reply to each operation. This list ends at the last operation that has one.
    pub(crate) errors: Vec<Option<ErrorReply>>,
}

/// The details of one operation.
pub(crate) struct RequestRecord {
    /// When its task was handed to the client.
    pub(crate) arrived: Time,
    /// The index of its task among those of the workload, if it came from there.
    pub(crate) task: Option<u32>,
    /// Its line of the script, if it came from there.
    pub(crate) line: Option<u32>,
    /// The last node that has responded to it or that it was sent to.
    pub(crate) node: Option<NodeId>,
    /// Whether the script expects an outcome for it.
    pub(crate) has_expectation: bool,
}

impl RequestLog {
    /// Returns the index of a task that the workload has just produced.
    pub(super) const fn next_task(&mut self) -> u32 {
        self.generated += 1;
        self.generated - 1
    }

    #[cold]
    pub(super) fn set_error(&mut self, operation: usize, error: ErrorReply) {
        self.errors.resize(self.errors.len().max(operation + 1), None);
        self.errors[operation] = Some(error);
    }

    pub(super) fn clear(&mut self) {
        self.generated = 0;
        self.operations.clear();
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
            self.state.requests.operations[operation].node = Some(node);
        }
    }

    /// Returns the last time at which a fault began or ended.
    pub(crate) const fn last_fault(&self) -> Time {
        self.state.last_fault
    }
}
