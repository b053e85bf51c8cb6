//! Detects cheaply whether something about a node has changed since its previous step.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

/// The most recently observed value for each node.
#[derive(Clone, Default, Hash, Debug)]
pub(super) struct LastSeen<T>(Vec<Option<T>>);

impl<T: Copy + PartialEq> LastSeen<T> {
    /// Records `value` for `node`, and returns whether it differs from the previous value or is the first.
    pub(super) fn update(&mut self, node: NodeId, value: T) -> bool {
        grow_to(&mut self.0, node.index()).replace(value) != Some(value)
    }
}
