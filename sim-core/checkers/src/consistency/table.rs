//! A compact multimap with dense integer keys, used for each transaction's reads and each vertex's edges.

/// Rows grouped by key, in compressed sparse row format. Rows with the same key keep their original order.
pub(super) struct MultiMap<T> {
    /// The index of each key's first row.
    first: Vec<u32>,
    rows: Vec<T>,
}

impl<T: Copy + Default> MultiMap<T> {
    /// Groups the rows with a counting sort. All keys must be less than `count`.
    pub(super) fn new(count: usize, rows: impl Iterator<Item = (u32, T)> + Clone) -> Self {
        let mut first = vec![0_u32; count + 2];
        for (number, _) in rows.clone() {
            first[number as usize + 2] += 1;
        }
        for number in 2..first.len() {
            first[number] += first[number - 1];
        }
        let mut sorted = vec![T::default(); first[count + 1] as usize];
        for (number, row) in rows {
            let next = &mut first[number as usize + 1];
            sorted[*next as usize] = row;
            *next += 1;
        }
        first.pop();
        Self { first, rows: sorted }
    }

    /// Returns the rows with the given key.
    pub(super) fn of(&self, number: u32) -> &[T] {
        let number = number as usize;
        &self.rows[self.first[number] as usize..self.first[number + 1] as usize]
    }
}
