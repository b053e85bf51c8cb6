//! The copy of a key: the writes that no later one has replaced.

use sim_causal_store::Dot;
use sim_protocol_parts::prelude::*;

use super::{Flaw, Write, rules};

/// The latest writes of a key; more than one if they were concurrent. A deletion is one of them, so that it can be the
/// last of several writes.
///
/// A write names those that it replaces, and comes after them. So two nodes that have applied the same writes have the
/// same siblings, and a node need not remember what was replaced.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Siblings(BTreeMap<Dot, Rc<Write>>);

impl Siblings {
    /// The writes.
    pub fn iter(&self) -> impl Iterator<Item = &Write> {
        self.0.values().map(AsRef::as_ref)
    }

    /// Whether a write is one of them.
    #[must_use]
    pub fn has(&self, dot: Dot) -> bool {
        self.0.contains_key(&dot)
    }

    /// The last of the writes, by their stamps.
    #[must_use]
    pub fn newest(&self) -> Option<&Write> {
        self.iter().max_by_key(|write| write.stamp())
    }

    /// Whether the key has several values.
    pub(super) fn are_several(&self) -> bool {
        self.iter().filter(|write| write.value.is_some()).nth(1).is_some()
    }

    /// Adds a write in place of those that it replaces.
    pub(super) fn apply(&mut self, write: &Rc<Write>, flaw: Option<Flaw>) {
        self.0.retain(|_, other| !rules::replaces(write, other, flaw));
        self.0.insert(write.dot, Rc::clone(write));
    }

    /// Stores the result of a conflict as if it had been written.
    pub(super) fn settle(&mut self, value: Option<u64>) {
        let Some(newest) = self.newest() else { return };
        let settled = Write { value, ..newest.clone() };
        self.0 = BTreeMap::from([(settled.dot, Rc::new(settled))]);
    }
}

/// `5 (2/n0), deleted (1/n2)`: each value with the dot of its write.
impl fmt::Debug for Siblings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut writes = self.iter().map(|write| match write.value {
            Some(value) => format!("{value} ({:?})", write.dot),
            None => format!("deleted ({:?})", write.dot),
        });
        f.write_str(&writes.join(", "))
    }
}
