//! Tables with one row for each node, client or log entry, which grow on demand.

/// The row of this number. A shorter table is first filled up with default rows.
#[inline]
pub fn grow_to<T: Default>(table: &mut Vec<T>, row: usize) -> &mut T {
    if table.len() <= row {
        table.resize_with(row + 1, T::default);
    }
    &mut table[row]
}
