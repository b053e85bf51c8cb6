//! Helpers for implementing flaws, which are deliberate bugs that a scenario can enable.

use crate::prelude::*;

/// Simulates a bug in which a duplicate reply is counted twice. A set cannot contain the sender twice, so this instead
/// adds a node that has not replied yet.
pub fn count_silent(counted: &mut NodeSet, all: impl IntoIterator<Item = NodeId>) {
    if let Some(silent) = all.into_iter().find(|node| !counted.contains(*node)) {
        counted.insert(silent);
    }
}
