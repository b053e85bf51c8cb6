//! Records how each step changes the state of a process.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::trace::state;

/// A field of a node's state that was added, changed or removed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateFieldChange {
    /// The path of the field, such as `commit` or `log[3].term`.
    pub path: Rc<str>,
    /// The new value, or `None` if the field was removed.
    pub is: Option<Rc<str>>,
}

/// The former name of [`StateFieldChange`], kept for backward compatibility.
#[doc(hidden)]
pub use self::StateFieldChange as Part;

/// Remembers the last state of one process, in order to report which fields each step changes.
#[derive(Default)]
pub(super) struct StateTracker {
    printed: String,
    parts: BTreeMap<Rc<str>, Rc<str>>,
}

impl StateTracker {
    /// Records the process's new state, given as its `Debug` output. Returns the fields that changed, in the order in
    /// which they were printed.
    pub(super) fn becomes(&mut self, printed: String) -> Vec<StateFieldChange> {
        if printed == self.printed {
            return Vec::new();
        }
        let now = state::parts(&printed);
        self.printed = printed;
        let mut changed = Vec::new();
        let mut parts = BTreeMap::new();
        for (path, is) in now {
            let (path, is) = match self.parts.remove_entry(path.as_str()) {
                Some((path, was)) if *was == is => (path, was),
                known => {
                    let path = known.map_or_else(|| path.into(), |(path, _)| path);
                    let is: Rc<str> = is.into();
                    changed.push(StateFieldChange {
                        path: Rc::clone(&path),
                        is: Some(Rc::clone(&is)),
                    });
                    (path, is)
                }
            };
            parts.insert(path, is);
        }
        let gone = std::mem::replace(&mut self.parts, parts);
        changed.extend(gone.into_keys().map(|path| StateFieldChange { path, is: None }));
        changed
    }
}
