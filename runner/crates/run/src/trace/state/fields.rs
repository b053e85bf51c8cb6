//! Splits the successive states of a process into fields, and repeats that work only where their text has changed.

mod edit;

use std::ops::Range;
use std::rc::Rc;

use sim_core::internal::debug_tree::DebugTree;

use self::edit::Edit;
use super::{child_path, unsplit};

/// The path and the value of a field that is not split any further.
pub(crate) type Part = (Rc<str>, Rc<str>);

/// The parts of the latest state.
#[derive(Default)]
pub(crate) struct SplitState {
    printed: String,
    root: Option<Field>,
}

/// The parts that an update has replaced. Their values need not differ.
#[derive(Default)]
pub(crate) struct Replaced {
    /// The paths of the parts that were discarded.
    pub(crate) old: Vec<Rc<str>>,
    /// The parts that were computed, in the order in which they were printed.
    pub(crate) new: Vec<Part>,
}

struct Field {
    name: Box<str>,
    path: Rc<str>,
    /// The position of the field's source within that of its parent.
    source: Range<usize>,
    is_map: bool,
    content: Content,
}

enum Content {
    Value(Rc<str>),
    Fields(Vec<Field>),
}

impl SplitState {
    /// Moves on to the next state, given as its `{:#?}` output. Returns `None` if that is the same text.
    pub(crate) fn update(&mut self, printed: String) -> Option<Replaced> {
        if printed == self.printed {
            return None;
        }
        let (mut replaced, old) = (Replaced::default(), self.root.take());
        let edit = old.as_ref().and_then(|old| Edit::of_state(old, &self.printed, &printed));
        self.root = Some(match (edit, old) {
            (Some(edit), Some(old)) => replaced.apply((edit, &printed), old, &self.printed),
            (_, old) => {
                let tree = DebugTree::parse(&printed);
                replaced.field(Rc::from(""), (&tree, &printed), old, &self.printed)
            }
        });
        self.printed = printed;
        Some(replaced)
    }

    /// Returns all parts, in the order in which they were printed.
    pub(crate) fn parts(&self) -> Vec<Part> {
        let mut parts = Vec::new();
        if let Some(root) = &self.root {
            root.visit(&mut |path, value| parts.push((Rc::clone(path), Rc::clone(value))));
        }
        parts
    }
}

impl Field {
    fn visit(&self, part: &mut impl FnMut(&Rc<str>, &Rc<str>)) {
        match &self.content {
            Content::Value(value) => part(&self.path, value),
            Content::Fields(fields) => fields.iter().for_each(|field| field.visit(part)),
        }
    }
}

impl Replaced {
    /// Applies an edit whose source is a part of `parent` to `old`, which was a part of `old_parent`.
    fn apply(&mut self, (edit, parent): (Edit<'_>, &str), old: Field, old_parent: &str) -> Field {
        match edit {
            Edit::Unchanged(source) => Field { source: position(source, parent), ..old },
            Edit::Parsed(value) => {
                self.field(Rc::clone(&old.path), (&value, parent), Some(old), old_parent)
            }
            Edit::Inside(source, edits) => {
                let Content::Fields(fields) = old.content else {
                    unreachable!("only a field that was split has edits inside it")
                };
                let old_source = &old_parent[old.source];
                let fields = fields.into_iter().zip(edits);
                let fields = fields.map(|(old, edit)| self.apply((edit, source), old, old_source));
                let content = Content::Fields(fields.collect());
                Field { source: position(source, parent), content, ..old }
            }
        }
    }

    /// Splits `value`, which was parsed from a part of `parent`. `old` had the same path, and was a part of `old_parent`.
    fn field(
        &mut self,
        path: Rc<str>,
        (value, parent): (&DebugTree<'_>, &str),
        old: Option<Field>,
        old_parent: &str,
    ) -> Field {
        let source = position(value.source, parent);
        let old_source = old.as_ref().map_or("", |old| &old_parent[old.source.clone()]);
        let (name, old_fields) = match old {
            Some(old) if old_source == value.source => return Field { source, ..old },
            Some(Field { name, content: Content::Fields(fields), .. }) => (name, fields),
            Some(Field { name, path, .. }) => {
                self.old.push(path);
                (name, Vec::new())
            }
            None => ((*value.name).into(), Vec::new()),
        };
        let mut old_fields: Vec<Option<Field>> = old_fields.into_iter().map(Some).collect();
        let content = match unsplit(&path, value) {
            Some(text) => {
                let text = Rc::from(text);
                self.new.push((Rc::clone(&path), Rc::clone(&text)));
                Content::Value(text)
            }
            None => {
                let fields = value.children.iter().enumerate().map(|(index, child)| {
                    let old = take_same_path(&mut old_fields, &value.children, index);
                    let path = match &old {
                        Some(old) => Rc::clone(&old.path),
                        None => child_path(&path, child, index).into(),
                    };
                    self.field(path, (child, value.source), old, old_source)
                });
                Content::Fields(fields.collect())
            }
        };
        for gone in old_fields.iter().flatten() {
            gone.visit(&mut |path, _| self.old.push(Rc::clone(path)));
        }
        Field { name, path, source, is_map: value.head == "{", content }
    }
}

/// The position of a slice of `parent`.
fn position(part: &str, parent: &str) -> Range<usize> {
    let start = part.as_ptr().addr() - parent.as_ptr().addr();
    start..start + part.len()
}

/// Takes the old field that has the path of `new[index]`. When a map gains or loses an entry, those before it keep their
/// distance from the start, and those after it their distance from the end.
fn take_same_path(old: &mut [Option<Field>], new: &[DebugTree<'_>], index: usize) -> Option<Field> {
    let name = &*new[index].name;
    let from_end = old.len().checked_sub(new.len() - index).filter(|_| !name.is_empty());
    let mut take = |at: usize| old.get_mut(at)?.take_if(|field| *field.name == *name);
    take(index).or_else(|| take(from_end?))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn state(keys: impl IntoIterator<Item = u32>, log: Range<u64>) -> String {
        let map = BTreeMap::from_iter(keys.into_iter().map(|key| (key, [key; 2])));
        format!("{:#?}", (map, Vec::from_iter(log)))
    }

    #[test]
    fn only_the_fields_that_changed_are_split_again() {
        let mut split = SplitState::default();
        let mut update = |printed| {
            let Replaced { old, new } = split.update(printed)?;
            Some((old.len(), new.len()))
        };
        assert_eq!(update(state(1..=500, 0..500)), Some((0, 1_000)));
        assert_eq!(update(state(1..=500, 0..500)), None);
        assert_eq!(update(state(0..=500, 0..501)), Some((0, 2)));
        assert_eq!(update(state((0..=500).filter(|key| *key != 250), 0..501)), Some((1, 0)));
    }

    #[test]
    fn any_edit_of_a_line_gives_the_parts_of_the_edited_text() {
        let long = "a text that is long enough for the values around it to be split";
        let map = BTreeMap::from([((1, 'x'), (long, Some(2))), ((3, 'y'), (long, None))]);
        let before = format!("{:#?}", (0, [(long, 5), ("short", 6)], map, [1_234_567; 9]));
        let lines: Vec<&str> = before.lines().collect();
        for (index, line) in lines.iter().enumerate() {
            let (indentation, text) = line.split_at(line.len() - line.trim_start().len());
            let texts = ["", "7,", "a: 7,", "a: [", "),", " 7,", "7, ", &format!("{text}7")];
            let texts = texts.map(|text| format!("{indentation}{text}"));
            let added = texts.iter().map(|text| vec![*line, text]);
            for edited in texts.iter().map(|text| vec![&**text]).chain(added).chain([vec![]]) {
                let after = [&lines[..index], &edited, &lines[index + 1..]].concat().join("\n");
                let mut split = SplitState::default();
                for printed in [&before, &after, &before] {
                    split.update(printed.clone());
                    let parts = split.parts().into_iter();
                    let parts = parts.map(|(path, value)| (path.to_string(), value.to_string()));
                    assert_eq!(Vec::from_iter(parts), super::super::parts(printed), "{after}");
                }
            }
        }
    }

    #[test]
    fn the_parts_do_not_depend_on_earlier_states() {
        let strange = ["", "\n", "}", "a {\n", "    x\ny: 1\n}", "a: b: c,\n  ]\n,"];
        let usual = [state(0..2, 0..40), state(0..30, 0..3), state((0..60).step_by(2), 5..45)];
        let states = [usual.as_slice(), &strange.map(String::from)].concat();
        let parts_after = |history: [&String; 2]| {
            let mut split = SplitState::default();
            history.into_iter().for_each(|printed| _ = split.update(printed.clone()));
            let parts = split.parts().into_iter();
            Vec::from_iter(parts.map(|(path, value)| (path.to_string(), value.to_string())))
        };
        for before in &usual {
            for after in &states {
                assert_eq!(parts_after([before, after]), super::super::parts(after));
            }
        }
    }
}
