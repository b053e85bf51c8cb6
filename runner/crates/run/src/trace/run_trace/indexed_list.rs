//! A list that can assign indices without storing its items.

/// Assigns consecutive indices to items, and optionally stores them.
pub(super) struct CountingList<T> {
    count: usize,
    kept: Option<Vec<T>>,
}

impl<T> CountingList<T> {
    pub(super) fn new(are_kept: bool) -> Self {
        Self { count: 0, kept: are_kept.then(Vec::new) }
    }

    /// The index that the next item will get.
    pub(super) const fn next(&self) -> usize {
        self.count
    }

    pub(super) fn push(&mut self, item: T) {
        self.count += 1;
        if let Some(kept) = &mut self.kept {
            kept.push(item);
        }
    }

    /// Returns the item at an index, or `None` if items are not stored.
    pub(super) fn get(&mut self, number: usize) -> Option<&mut T> {
        self.kept.as_mut()?.get_mut(number)
    }

    /// Returns the latest item, or `None` if items are not stored.
    pub(super) fn last(&mut self) -> Option<&mut T> {
        self.kept.as_mut()?.last_mut()
    }

    pub(super) fn into_vec(self) -> Vec<T> {
        self.kept.unwrap_or_default()
    }
}
