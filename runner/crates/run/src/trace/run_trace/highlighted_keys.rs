//! Finds the changes among the keys that a process highlights.
//!
//! A process reports dozens of keys after every step, and a step rarely changes one. Each report is therefore first
//! compared with the one at the same position after the previous step, which needs no allocation and no node names.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::rc::Rc;

use super::StateFieldChange;

/// The keys of one process, in the order in which it reported them.
#[derive(Default)]
pub(super) struct HighlightedKeys {
    keys: Vec<HighlightedKey>,
    /// The number of reports since the last step.
    reported: usize,
    /// The positions of those that differ from the previous step.
    changed: Vec<usize>,
    /// The paths and values that they have replaced.
    replaced: BTreeMap<Rc<str>, Rc<str>>,
    buffer: String,
}

struct HighlightedKey {
    /// The key and its value, as the protocol prints them.
    printed: String,
    path: Rc<str>,
    value: Rc<str>,
}

impl HighlightedKeys {
    /// Takes the next key. `entry` returns its path and its value, and is only called if `printed` has changed.
    pub(super) fn report(
        &mut self,
        printed: fmt::Arguments<'_>,
        entry: impl FnOnce() -> (String, String),
    ) {
        let position = self.reported;
        self.reported += 1;
        self.buffer.clear();
        let is_printed = self.buffer.write_fmt(printed).is_ok();
        if is_printed && self.keys.get(position).is_some_and(|key| key.printed == self.buffer) {
            return;
        }
        let (path, value) = entry();
        let key =
            HighlightedKey { printed: self.buffer.clone(), path: path.into(), value: value.into() };
        self.changed.push(position);
        match self.keys.get_mut(position) {
            Some(old) => {
                let old = std::mem::replace(old, key);
                self.replaced.insert(old.path, old.value);
            }
            None => self.keys.push(key),
        }
    }

    /// Ends a step, and adds its changes to `changes`.
    pub(super) fn finish(&mut self, changes: &mut Vec<StateFieldChange>) {
        let gone = self.keys.drain(std::mem::take(&mut self.reported)..);
        self.replaced.extend(gone.map(|key| (key.path, key.value)));
        for position in self.changed.drain(..) {
            let HighlightedKey { path, value, .. } = &self.keys[position];
            if self.replaced.remove(path).as_ref() != Some(value) {
                changes
                    .push(StateFieldChange { path: Rc::clone(path), is: Some(Rc::clone(value)) });
            }
        }
        for path in std::mem::take(&mut self.replaced).into_keys() {
            // A process may have reported a key twice, and still report it once.
            let is =
                self.keys.iter().rfind(|key| key.path == path).map(|key| Rc::clone(&key.value));
            changes.push(StateFieldChange { path, is });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_that_only_moves_has_not_changed() {
        let mut keys = HighlightedKeys::default();
        let mut step = |entries: &[(char, u8)]| {
            let mut changes = Vec::new();
            for (key, value) in entries {
                keys.report(format_args!("{key} {value}"), || (key.to_string(), value.to_string()));
            }
            keys.finish(&mut changes);
            let line = |it: &StateFieldChange| {
                format!("{} {}", it.path, it.is.as_deref().unwrap_or("gone"))
            };
            changes.iter().map(line).collect::<Vec<_>>()
        };
        assert_eq!(step(&[('b', 1), ('c', 2)]), ["b 1", "c 2"]);
        assert_eq!(step(&[('a', 0), ('b', 1), ('c', 3)]), ["a 0", "c 3"]);
        assert_eq!(step(&[('b', 1), ('c', 3)]), ["a gone"]);
        assert_eq!(step(&[('b', 1), ('c', 3)]), [""; 0]);
    }
}
