//! Handles compare-and-set operations whose outcome is unknown.
//!
//! Such an operation has a *condition*: if it took effect, it read its expected value. It counts as having taken effect
//! if its write was read by a committed transaction, or by another compare-and-set that took effect.

use std::collections::{BTreeMap, BTreeSet};

use super::CommitStatus;
use super::reads::CandidateWriters;

/// Returns the transactions that cannot have taken effect, because nothing can have written the value that they expect.
pub(super) fn unsatisfiable(sources: &CandidateWriters<'_>) -> BTreeSet<u32> {
    let mut found = BTreeSet::new();
    loop {
        let count = found.len();
        for (index, read) in sources.reads() {
            if sources.status(read.transaction) == CommitStatus::Unknown
                && !sources.may_be_initial(read)
                && sources.writers(index).all(|writer| found.contains(&writer))
            {
                found.insert(read.transaction);
            }
        }
        if found.len() == count {
            return found;
        }
    }
}

/// Marks each writer that a transaction which took effect has read from, directly or through conditions. `reads` yields
/// (reader, writer) pairs.
pub(super) fn mark_observed(happened: &mut [bool], reads: impl Iterator<Item = (u32, u32)>) {
    // A transaction has at most one condition.
    let mut conditions: BTreeMap<u32, u32> = BTreeMap::new();
    for (reader, writer) in reads {
        if !happened[reader as usize] {
            conditions.insert(reader, writer);
            continue;
        }
        let mut next = Some(writer);
        while let Some(writer) = next {
            happened[writer as usize] = true;
            next = conditions.remove(&writer);
        }
    }
}
