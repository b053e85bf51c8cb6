//! Per-request storage for the checks.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

/// A table that stores a value for each request. Every value starts out as `V::default()`.
///
/// Clients and their requests are numbered consecutively, so the table is indexed directly by client number and request
/// number. Lookups therefore take constant time, no matter how long the run is.
#[derive(Clone, Default, Hash, Debug)]
pub(super) struct RequestTable<V>(Vec<Vec<V>>);

impl<V: Copy + Default> RequestTable<V> {
    pub(super) fn get(&self, id: RequestId) -> V {
        let row = self.0.get(id.client.index());
        row.and_then(|row| row.get(id.number as usize)).copied().unwrap_or_default()
    }

    pub(super) fn get_mut(&mut self, id: RequestId) -> &mut V {
        let (row, index) = (grow_to(&mut self.0, id.client.index()), id.number as usize);
        // Grow the row 32 elements at a time, so that most new requests do not have to resize it.
        grow_to(row, index | 31);
        &mut row[index]
    }
}
