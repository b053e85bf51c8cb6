//! The interface for reading and writing the traces of other implementations of a protocol.

use erased_serde::{Deserializer, Serialize as Writable};

use crate::observe::events::ProcessView;
use crate::values::id::NodeId;

/// Reads and writes the traces of one protocol.
pub trait TraceCodec {
    /// Returns the invariants that can be checked from a trace. See
    /// [`StateReconstructor::CHECKS`](crate::engine::StateReconstructor::CHECKS).
    fn checks(&self) -> &'static [[&'static str; 2]];

    /// Reads one of a node's events and returns the invariants that it violates, each with an explanation. An invariant
    /// is no longer checked after its first violation.
    ///
    /// # Errors
    ///
    /// Returns an error if the event is malformed or is inconsistent with earlier events.
    fn read(
        &mut self,
        node: NodeId,
        event: &mut dyn Deserializer<'_>,
        named: &mut dyn FnMut(&str) -> NodeId,
    ) -> Result<Vec<(&'static str, String)>, String>;

    /// Writes trace events that describe how a node changed from its previous state to its current state, `process`.
    fn write(
        &mut self,
        node: NodeId,
        process: &ProcessView<'_>,
        has_restarted: bool,
        name: &dyn Fn(NodeId) -> String,
        out: &mut dyn FnMut(&dyn Writable),
    );
}
