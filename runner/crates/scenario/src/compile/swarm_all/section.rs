//! Adds defaults to the fields of a typed scenario.

use std::cell::RefCell;
use std::ops::Range;

use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;
use crate::read::de::{MapEntries, OneOrMore, Spanned};
use crate::read::schema::OptionalField;

/// A field of the section `S`. Create one with [`key`].
pub(super) struct Key<S, T> {
    pub(super) name: &'static str,
    pub(super) field: fn(&mut S) -> &mut OptionalField<T>,
}

/// Refers to a field of a section, so that the compiler checks its name and the type of its default.
macro_rules! key {
    ($name:ident) => {
        $crate::compile::swarm_all::section::Key {
            name: stringify!($name),
            field: |it| &mut it.$name,
        }
    };
}
pub(super) use key;

/// A section that accepts defaults. A written value is kept, and a key that is set to `~` stays absent.
pub(super) struct Section<'a, S> {
    /// `None` if the section is removed or invalid, in which case defaults are discarded.
    spec: Option<&'a mut S>,
    /// The section as written, because its type does not distinguish `~` from an absent key.
    written: Option<&'a Node>,
    /// The source position of every default.
    span: &'a Range<usize>,
    /// The errors from reading the scenario. A null that turns out to remove a default is not one.
    problems: &'a RefCell<Vec<ScenarioDiagnostic>>,
}

impl<'a, S> Section<'a, S> {
    pub(super) const fn new(
        spec: &'a mut S,
        written: &'a Node,
        span: &'a Range<usize>,
        problems: &'a RefCell<Vec<ScenarioDiagnostic>>,
    ) -> Self {
        Self { spec: Some(spec), written: Some(written), span, problems }
    }

    /// Gives a field its default.
    pub(super) fn fill<T>(&mut self, key: Key<S, T>, default: T) -> &mut Self {
        let (is_removed, default) = (self.accept_removal(key.name), self.located(default));
        if let Some(field) = self.field(&key) {
            *field = field.take().or(Some(default)).filter(|_| !is_removed);
        }
        self
    }

    /// Gives a field its default if `applies` is true.
    pub(super) fn fill_if<T>(&mut self, applies: bool, key: Key<S, T>, default: T) -> &mut Self {
        if applies { self.fill(key, default) } else { self }
    }

    /// Gives a list its default items.
    pub(super) fn fill_list<T>(
        &mut self,
        key: Key<S, OneOrMore<Spanned<T>>>,
        items: impl IntoIterator<Item = T>,
    ) -> &mut Self {
        self.fill(key, self.list(items))
    }

    /// Opens a nested section, and creates it if it is absent.
    pub(super) fn section<T: Default>(&mut self, key: Key<S, T>) -> Section<'_, T> {
        self.fill(key, T::default());
        let Self { written, span, problems, .. } = *self;
        let written = written.and_then(|section| section.get(key.name));
        Section { spec: self.value(key), written, span, problems }
    }

    /// Returns the valid value of a field, whether written or a default.
    pub(super) fn value<T>(&mut self, key: Key<S, T>) -> Option<&mut T> {
        self.field(&key)?.as_mut()?.value.as_mut()
    }

    /// Whether a field has a valid value so far.
    pub(super) fn has<T>(&mut self, key: Key<S, T>) -> bool {
        self.value(key).is_some()
    }

    pub(super) fn clear<T>(&mut self, key: Key<S, T>) {
        self.field(&key).map(Option::take);
    }

    /// Whether the scenario removes this field, or a section around it.
    pub(super) fn removes<T>(&self, key: Key<S, T>) -> bool {
        self.spec.is_none() || self.null(key.name).is_some()
    }

    pub(super) fn list<T>(&self, items: impl IntoIterator<Item = T>) -> OneOrMore<Spanned<T>> {
        OneOrMore(items.into_iter().map(|item| self.located(item)).collect())
    }

    fn located<T>(&self, value: T) -> Spanned<T> {
        Spanned { span: self.span.clone(), value: Some(value) }
    }

    fn field<T>(&mut self, key: &Key<S, T>) -> Option<&mut OptionalField<T>> {
        self.spec.as_deref_mut().map(key.field)
    }

    fn null(&self, name: &str) -> Option<&Node> {
        self.written?.get(name).filter(|node| node.value == Value::Null)
    }

    /// Returns whether a key is null, and withdraws any error about that.
    fn accept_removal(&self, name: &str) -> bool {
        let Some(null) = self.null(name) else { return false };
        self.problems.borrow_mut().retain(|problem| problem.span.as_ref() != Some(&null.span));
        true
    }
}

impl<T> Section<'_, MapEntries<T>> {
    /// Appends an entry that the map does not have yet.
    pub(super) fn push(&mut self, name: &str, value: T) {
        let entry = (self.located(name.to_owned()), self.located(value));
        if let Some(MapEntries(entries)) = self.spec {
            entries.push(entry);
        }
    }

    /// Returns whether the scenario removes this entry or the whole map, and drops the entry if so.
    pub(super) fn take_removal(&mut self, name: &str) -> bool {
        let is_removed = self.accept_removal(name);
        let Some(MapEntries(entries)) = self.spec else { return true };
        entries.retain(|(key, _)| !is_removed || key.value.as_deref() != Some(name));
        is_removed
    }
}

impl<S, T> Clone for Key<S, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S, T> Copy for Key<S, T> {}
