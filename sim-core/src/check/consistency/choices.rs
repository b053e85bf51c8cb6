//! Resolves ambiguous reads, whose value was written more than once or is also the initial value.
//!
//! Such a read may have observed any of those writes. The history is valid if it is valid under some assignment of
//! writers to reads. The most likely writer is tried first: the last one to be invoked before the read returned.

use super::Transaction;
use super::reads::CandidateWriters;

/// The currently assumed writer for each ambiguous read.
pub(super) struct WriterAssignment(Vec<AmbiguousRead>);

/// A read with several possible writers, and the one that is currently assumed.
struct AmbiguousRead {
    /// The index of the read.
    read: usize,
    /// The candidate writers. `None` stands for the initial value.
    sources: Vec<Option<u32>>,
    chosen: usize,
}

impl WriterAssignment {
    pub(super) fn new(sources: &CandidateWriters<'_>, transactions: &[Transaction]) -> Self {
        let mut choices = Vec::new();
        for (index, read) in sources.reads() {
            let is_initial = sources.may_be_initial(read);
            // In the common case, the value has a single source.
            if sources.is_written_once(index) && !is_initial || !sources.is_written(index) {
                continue;
            }
            let returned = transactions[read.transaction as usize].returned;
            let initial = is_initial.then_some(None);
            let mut found: Vec<Option<u32>> =
                initial.into_iter().chain(sources.writers(index).map(Some)).collect();
            if found.is_empty() {
                continue;
            }
            found.sort_by_key(|source| {
                let invoked = source.map_or(0, |it| transactions[it as usize].invoked);
                let is_late = invoked > returned;
                (is_late, if is_late { invoked } else { u64::MAX - invoked })
            });
            choices.push(AmbiguousRead { read: index, sources: found, chosen: 0 });
        }
        Self(choices)
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Yields the index of each ambiguous read and its assumed writer.
    pub(super) fn iter(&self) -> impl Iterator<Item = (usize, Option<u32>)> {
        self.0.iter().map(|choice| (choice.read, choice.sources[choice.chosen]))
    }

    /// Moves to the next combination. Returns `false` if all have been tried.
    pub(super) fn advance(&mut self) -> bool {
        for choice in &mut self.0 {
            choice.chosen += 1;
            if choice.chosen < choice.sources.len() {
                return true;
            }
            choice.chosen = 0;
        }
        false
    }
}
