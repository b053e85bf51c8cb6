//! The stored state of a key: the writes that have not been overwritten.

use sim_causal_store::Dot;
use sim_protocol_parts::prelude::*;

use super::{Flaw, Write, rules};

/// The writes to a key that have not been overwritten. There can be several if they were concurrent. Deletions are
/// stored as writes too, so that a deletion can win a conflict.
///
/// Each write lists the earlier writes that it replaces, and a node always applies those earlier writes first. As a
/// result, nodes that have applied the same writes have the same siblings, and they do not need to keep a record of
/// replaced writes.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Siblings(Rc<SortedMap<Dot, Rc<Write>>>);

impl Siblings {
    /// Iterates over the writes.
    pub fn iter(&self) -> impl Iterator<Item = &Write> {
        self.0.values().map(AsRef::as_ref)
    }

    /// Returns whether the write `dot` is among the siblings.
    #[must_use]
    pub fn has(&self, dot: Dot) -> bool {
        self.0.contains_key(&dot)
    }

    /// Returns the write with the latest timestamp.
    #[must_use]
    pub fn newest(&self) -> Option<&Write> {
        self.iter().max_by_key(|write| write.stamp())
    }

    /// Returns whether the key has several values.
    pub(super) fn has_conflict(&self) -> bool {
        self.iter().filter(|write| write.value.is_some()).nth(1).is_some()
    }

    /// Adds `write` and removes the siblings that it replaces.
    pub(super) fn apply(&mut self, write: &Rc<Write>, flaw: Option<Flaw>) {
        let writes = Rc::make_mut(&mut self.0);
        writes.retain(|_, other| !rules::replaces(write, other, flaw));
        writes.insert(write.dot, Rc::clone(write));
    }

    /// Replaces all siblings with `value`, stored under the newest write's ID.
    pub(super) fn collapse_to(&mut self, value: Option<u64>) {
        let Some(newest) = self.newest() else { return };
        let settled = Write { value, ..newest.clone() };
        self.0 = Rc::new([(settled.dot, Rc::new(settled))].into());
    }
}

/// Formats each value with the ID of its write, as in `5 (2/n0), deleted (1/n2)`.
impl fmt::Debug for Siblings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut writes = self.iter().map(|write| match write.value {
            Some(value) => format!("{} ({:?})", StoredValue::of(value), write.dot),
            None => format!("deleted ({:?})", write.dot),
        });
        f.write_str(&writes.join(", "))
    }
}
