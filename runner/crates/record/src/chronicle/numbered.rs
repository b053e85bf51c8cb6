//! Lists of a chronicle that is not always kept.

/// Items that are numbered from zero. A list that does not keep them takes no memory.
pub(super) struct Numbered<T> {
    count: usize,
    kept: Option<Vec<T>>,
}

impl<T> Numbered<T> {
    pub(super) fn new(are_kept: bool) -> Self {
        Self { count: 0, kept: are_kept.then(Vec::new) }
    }

    /// The number that the next item gets.
    pub(super) const fn next(&self) -> usize {
        self.count
    }

    pub(super) fn push(&mut self, item: T) {
        self.count += 1;
        if let Some(kept) = &mut self.kept {
            kept.push(item);
        }
    }

    /// The item of this number, if items are kept.
    pub(super) fn get(&mut self, number: usize) -> Option<&mut T> {
        self.kept.as_mut()?.get_mut(number)
    }

    /// The items that are kept.
    pub(super) fn into_vec(self) -> Vec<T> {
        self.kept.unwrap_or_default()
    }
}
