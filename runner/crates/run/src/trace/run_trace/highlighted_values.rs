//! Finds the changes among the single values that a process highlights, such as its term.
//!
//! A process reports all of them after every step, so a value that has not changed costs only a look-up.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::StateFieldChange;

/// The values of one process.
#[derive(Default)]
pub(super) struct HighlightedValues {
    values: BTreeMap<Rc<str>, HighlightedValue>,
    /// A buffer for the path of a report.
    path: String,
}

struct HighlightedValue {
    path: Rc<str>,
    /// The value, as the protocol prints it.
    printed: String,
    shown: Rc<str>,
    /// Whether the process has reported it since the last step.
    is_reported: bool,
}

impl HighlightedValues {
    /// Takes the value of a path, which is given in two parts, and returns the change if there is one. `show` converts
    /// the value for display.
    pub(super) fn report(
        &mut self,
        path: [&str; 2],
        printed: &str,
        show: impl FnOnce(&str) -> Rc<str>,
    ) -> Option<StateFieldChange> {
        self.path.clear();
        self.path.extend(path);
        let Some(value) = self.values.get_mut(&*self.path) else {
            let (path, shown) = (Rc::from(&*self.path), show(printed));
            let value =
                HighlightedValue { path, printed: printed.into(), shown, is_reported: true };
            let change = value.as_change();
            self.values.insert(Rc::clone(&value.path), value);
            return Some(change);
        };
        let mut has_changed = std::mem::replace(&mut value.is_reported, true);
        if value.printed != printed {
            printed.clone_into(&mut value.printed);
            has_changed |= std::mem::replace(&mut value.shown, show(printed)) != value.shown;
        }
        has_changed.then(|| value.as_change())
    }

    /// Reports that the value of a path, if it has one, has not changed.
    pub(super) fn keep(&mut self, path: &str) {
        if let Some(value) = self.values.get_mut(path) {
            value.is_reported = true;
        }
    }

    /// Ends a step, and adds the removal of each value that it has not reported to `changes`.
    pub(super) fn finish(&mut self, changes: &mut Vec<StateFieldChange>) {
        self.values.retain(|path, value| {
            if !value.is_reported {
                changes.push(StateFieldChange { path: Rc::clone(path), is: None });
            }
            std::mem::take(&mut value.is_reported)
        });
    }
}

impl HighlightedValue {
    fn as_change(&self) -> StateFieldChange {
        StateFieldChange { path: Rc::clone(&self.path), is: Some(Rc::clone(&self.shown)) }
    }
}
