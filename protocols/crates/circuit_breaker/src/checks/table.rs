//! Per-request storage for the checks.

use sim_protocol_parts::prelude::*;

/// A value for every request, initially `V::default()`.
///
/// Clients and their requests are numbered consecutively, so both numbers serve as indices, and lookups stay O(1)
/// however long the run is.
#[derive(Clone, Default, Hash, Debug)]
pub(super) struct RequestTable<V>(Vec<Vec<V>>);

impl<V: Copy + Default> RequestTable<V> {
    pub(super) fn get(&self, id: RequestId) -> V {
        let row = self.0.get(id.client.index());
        row.and_then(|row| row.get(id.number as usize)).copied().unwrap_or_default()
    }

    pub(super) fn get_mut(&mut self, id: RequestId) -> &mut V {
        slot(slot(&mut self.0, id.client.index()), id.number as usize)
    }
}

/// Returns the element at `index`, growing `values` if necessary.
fn slot<T: Default>(values: &mut Vec<T>, index: usize) -> &mut T {
    if values.len() <= index {
        values.resize_with((index + 1).next_multiple_of(32), T::default);
    }
    &mut values[index]
}
