//! Helpers for vectors that are indexed by node, client or log position, and that grow on demand.

/// Returns the element at index `row`, first extending the table with default values if necessary.
#[inline]
pub fn grow_to<T: Default>(table: &mut Vec<T>, row: usize) -> &mut T {
    if row < table.len() { &mut table[row] } else { grow(table, row) }
}

#[cold]
#[inline(never)]
fn grow<T: Default>(table: &mut Vec<T>, row: usize) -> &mut T {
    table.resize_with(row + 1, T::default);
    &mut table[row]
}
