//! Determines which write each ambiguous read observed. A read is ambiguous if the value that it returned was written
//! more than once, or was written and also equals the initial value.
//!
//! An ambiguous read may have observed any write of that value. The history is valid if at least one way of matching
//! reads to writers makes it valid. For each read, we first try the most likely writer, which is the last writer
//! invoked before the read returned.

use super::reads::CandidateWriters;
use super::{Transaction, conditions};

/// Records which writer each ambiguous read is currently assumed to have read from.
pub(super) struct WriterAssignment(Vec<AmbiguousRead>);

/// A read whose value could have come from several writers, together with the writer that is currently being tried.
struct AmbiguousRead {
    /// The index of the read.
    read: usize,
    /// The transactions that may have written the value that was read. `None` stands for the object's initial value.
    sources: Vec<Option<u32>>,
    chosen: usize,
    reader: u32,
    /// Whether the reader took effect in any assignment that was tried since `chosen` last changed. If it did not,
    /// another writer would give the same results.
    is_relevant: bool,
}

impl WriterAssignment {
    pub(super) fn new(sources: &CandidateWriters<'_>, transactions: &[Transaction]) -> Self {
        // Without these writers, no choice can lead to an invalid read that another choice avoids.
        let unsatisfiable = conditions::unsatisfiable(sources);
        let mut choices = Vec::new();
        for (index, read) in sources.reads() {
            let is_initial = sources.may_be_initial(read);
            // Skip reads that are not ambiguous. Most values can only have come from one source.
            if sources.is_written_once(index) && !is_initial || !sources.is_written(index) {
                continue;
            }
            let returned = transactions[read.transaction as usize].returned;
            let initial = is_initial.then_some(None);
            let writers = sources.writers(index).filter(|writer| !unsatisfiable.contains(writer));
            let mut found: Vec<Option<u32>> =
                initial.into_iter().chain(writers.map(Some)).collect();
            if found.is_empty() {
                continue;
            }
            found.sort_by_key(|source| {
                let invoked = source.map_or(0, |it| transactions[it as usize].invoked);
                let is_late = invoked > returned;
                (is_late, if is_late { invoked } else { u64::MAX - invoked })
            });
            choices.push(AmbiguousRead {
                read: index,
                sources: found,
                chosen: 0,
                reader: read.transaction,
                is_relevant: false,
            });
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

    /// Advances to the next assignment of writers to reads. Returns `false` if every assignment has been tried.
    /// `happened` says which transactions take effect under the current assignment.
    pub(super) fn advance(&mut self, happened: &[bool]) -> bool {
        for choice in &mut self.0 {
            choice.is_relevant |= happened[choice.reader as usize];
        }
        for choice in &mut self.0 {
            choice.chosen += 1;
            if std::mem::take(&mut choice.is_relevant) && choice.chosen < choice.sources.len() {
                return true;
            }
            choice.chosen = 0;
        }
        false
    }
}
