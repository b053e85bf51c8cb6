//! The states of processes, as the changes of each step.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::state;

/// A part of a state that is new, changed or gone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Part {
    /// Its path in the state: `commit`, `log[3].term`.
    pub path: Rc<str>,
    /// Its value now; `None` if it is gone.
    pub is: Option<Rc<str>>,
}

/// The state of one process.
#[derive(Default)]
pub(super) struct State {
    printed: String,
    parts: BTreeMap<Rc<str>, Rc<str>>,
}

impl State {
    /// Takes the printed state, and returns the parts that differ from the last one, in the order of the print.
    pub(super) fn becomes(&mut self, printed: String) -> Vec<Part> {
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
                    changed.push(Part { path: Rc::clone(&path), is: Some(Rc::clone(&is)) });
                    (path, is)
                }
            };
            parts.insert(path, is);
        }
        let gone = std::mem::replace(&mut self.parts, parts);
        changed.extend(gone.into_keys().map(|path| Part { path, is: None }));
        changed
    }
}
